//! Flow through a closed valve: the volume rises while the valve is read as closed.

use super::check::{Check, Verdict};
use super::cooling::WATER_COST;
use super::window::Window;
use crate::finding::Kind;
use crate::physics::{self, LITRE};

const CLOSED_MINUTES_MIN: u16 = 2 * 60;
/// mL an hour. About 1 % of the nominal flow of the smallest meters, below which they do not measure.
const FLOW_MAX: f64 = 5.0 * LITRE;
const STEPS_MAX: f64 = 2.0;
/// A valve that has been open for longer wastes nothing any more. One that is closed at weekends is still watched.
const OPEN_DAYS: usize = 7;

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    if !window.is_suspect(Kind::ValveLeak, |_, day| day.closed_volume > 0) {
        return Vec::new();
    }
    let is_open = |day: usize| window.day(day).is_some_and(|day| day.intervals > 0 && day.closed_minutes == 0);
    window.checks(|number, day| {
        day.counted_volume?;
        let water = day.closed_volume as f64;
        if day.closed_minutes < CLOSED_MINUTES_MIN {
            let stays_open = number.checked_sub(OPEN_DAYS).is_some_and(|first| (first..=number).all(is_open));
            return Some(Check::new(stays_open.then_some(Verdict::Good), water, None, 0.0));
        }
        let tolerated = (FLOW_MAX * f64::from(day.closed_minutes) / 60.0).max(STEPS_MAX * window.volume_step);
        let cost = physics::energy(water, day.difference().unwrap_or(0.0)).max(water * WATER_COST);
        let verdict = Verdict::of(water > tolerated, water <= tolerated / 2.0);
        Some(Check { water, ..Check::new(Some(verdict), water, Some(tolerated), cost) })
    })
}
