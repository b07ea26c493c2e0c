//! Heat in a home whose heating is suspended: somebody has opened its valve, or the valve does not close.

use super::check::{Check, DayGrade};
use super::window::Window;
use crate::finding::Kind;
use crate::physics::KWH;

/// The most that creeps in from the risers, J a day.
const TOLERATED: f64 = 2.0 * KWH;

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    let is_suspended = |day: usize| window.meter.is_suspended(window.date(day));
    if window.meter.suspensions.is_empty() && window.open(Kind::HeatWhileSuspended).is_none() {
        return Vec::new();
    }
    let check = |day: usize| {
        if !is_suspended(day) {
            return Some(Check::good());
        }
        let energy = window.day(day)?.measured_energy()?;
        let grade = DayGrade::of(energy > TOLERATED, energy <= TOLERATED / 2.0);
        Some(Check::new(Some(grade), energy, Some(TOLERATED), energy))
    };
    (0..window.len()).map(|day| check(day).unwrap_or_default()).collect()
}
