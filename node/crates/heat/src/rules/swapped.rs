//! Swapped sensors: while water flows, the return is warmer than the supply. In standing water that is common, and means nothing.

use super::check::{Check, Verdict};
use super::window::Window;
use crate::physics::{self, KELVIN};

const FLOW_MINUTES_MIN: u16 = 3 * 60;

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    window.checks(|_, day| {
        let difference = day.difference()?;
        let is_bad = day.reversed_minutes >= FLOW_MINUTES_MIN && difference < -KELVIN;
        let verdict = Verdict::of(is_bad, difference > KELVIN || day.reversed_minutes == 0);
        // Most calculators count nothing then, so all of the heat is at stake.
        let heat = day.counted_volume.map(|volume| physics::energy(volume as f64, difference.abs()));
        let check = Check::new(
            (day.flow_minutes >= FLOW_MINUTES_MIN).then_some(verdict),
            day.supply?.into(),
            day.return_.map(f64::from),
            heat.unwrap_or(day.counted_energy.unwrap_or(0) as f64),
        );
        Some(check.urgent_if_costly())
    })
}
