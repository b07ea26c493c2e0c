//! Flow through a closed valve: the volume rises while the valve is read as closed.
//!
//! Between few readings a thermostat may have opened it. The [summary](crate::summary) leaves out the intervals whose flow or
//! temperatures show that. The other days of the window tell the rest.

use super::check::{Check, DayGrade};
use super::cooling::WATER_COST;
use super::window::Window;
use crate::finding::Kind;
use crate::physics::{self, LITRE, ROOM};
use crate::statistics::range;
use crate::summary::DaySummary;

const CLOSED_MINUTES_MIN: u16 = 2 * 60;
/// mL an hour. About 1 % of the nominal flow of the smallest meters, below which they do not measure.
const FLOW_MAX: f64 = 5.0 * LITRE;
const STEPS_MAX: f64 = 2.0;
/// A valve that has been open for longer wastes nothing any more. One that is closed at weekends is still watched.
const OPEN_DAYS: usize = 7;
/// A leak keeps the supply pipe warm. Below this share of its greatest warmth, the valve has been tight.
const WARM: f64 = 0.7;
/// Few readings without temperatures have to find the valve closed for longer than a thermostat is by chance.
const BLIND_DAYS: usize = 5;

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    if !window.is_suspect(Kind::ValveLeak, |_, day| day.closed_volume > 0) {
        return Vec::new();
    }
    let is_open = |day: usize| window.day(day).is_some_and(|day| day.intervals > 0 && day.closed_minutes == 0);
    let (is_new, was_shut) = (window.open(Kind::ValveLeak).is_none(), was_shut_for_good(window));
    let warmest = range(window.series(|_, day| day.supply.map(f64::from)).into_iter().flatten()).map(|(_, most)| most);
    let has_cooled = |day: &DaySummary| {
        let sides = day.supply.map(f64::from).zip(warmest);
        day.is_sparse() && sides.is_some_and(|(own, flowing)| own - ROOM < WARM * (flowing - ROOM))
    };
    window.checks(|number, day| {
        day.counted_volume?;
        let water = day.closed_volume as f64;
        if day.closed_minutes < CLOSED_MINUTES_MIN {
            let stays_open = number.checked_sub(OPEN_DAYS).is_some_and(|first| (first..=number).all(is_open));
            let grade = (stays_open || has_cooled(day)).then_some(DayGrade::of(false, stays_open));
            return Some(Check::new(grade, water, None, 0.0));
        }
        let tolerated = (FLOW_MAX * f64::from(day.closed_minutes) / 60.0).max(STEPS_MAX * window.volume_step);
        let cost = physics::energy(water, day.difference().unwrap_or(0.0)).max(water * WATER_COST);
        let grade = DayGrade::of(water > tolerated, water <= tolerated / 2.0);
        let check = Check { water, ..Check::new(Some(grade), water, Some(tolerated), cost) };
        Some(match is_new && day.is_sparse() && day.supply.is_none() {
            false => check,
            true if was_shut => Check { days_needed: BLIND_DAYS, ..check },
            true => check.excused(),
        })
    })
}

/// Water began to pass the closed valve within the window, and it has not been read as open since. A thermostat's valve is open at
/// some readings, or closed at all of them.
fn was_shut_for_good(window: &Window<'_>) -> bool {
    let read = Vec::from_iter((0..window.len()).filter_map(|day| window.day(day)).filter(|day| day.is_whole()));
    let first = read.iter().position(|day| day.closed_volume > 0).filter(|first| *first > 0);
    first.is_some_and(|first| read.iter().skip(first).all(|day| day.closed_minutes > 0))
}
