//! Registers that have stood still for days, in a home that is seldom read. Its pipes may be cold at each reading, and its valve shut,
//! because it is read during the night's setback or between two runs of its thermostat. Other signs have to tell a stuck meter
//! from a home that is off. One has to speak for a stuck meter, and none against it:
//!
//! ```text
//!                      stuck                      off
//!   pipes              warm now and then          always as cold
//!   room               stays warm                 cools down
//!   building's loss    rises by the home's heat   stays
//!   valve                                         closed, where water used to flow at the readings
//! ```

use std::ops::RangeInclusive;

use super::cross_checks::CrossChecks;
use super::shift::level_before;
use super::window::Window;
use crate::physics::{KELVIN, ROOM};
use crate::statistics::{mean, median, range};

/// A room may keep its warmth for a weekend. After a week, the days before tell little.
const DAYS: RangeInclusive<usize> = 3..=7;
/// Pipes through which water has passed differ from day to day: by this share of the supply's warmth, and by so many mK at least.
const PIPES_SHARE: f64 = 0.25;
const PIPES_MIN: f64 = 6.0 * KELVIN;
/// In K. A room that has fallen by less than the first has been heated. One that has fallen by the second has not, nor one that is so
/// far below its target.
const FALLEN_HEATED: f64 = 0.7;
const FALLEN_OFF: f64 = 2.0;
const COLD: f64 = 3.5;
/// A home that took less than this share of its usual heat was being turned off, and one with less than this of its neighbours' may be
/// kept warm by them.
const HEATED: f64 = 0.5;
/// A loss that has risen by more than this multiple of a home's heat has another cause.
const LOSS_MAX: f64 = 3.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Sign {
    Stuck,
    Off,
}

/// The days up to the newest reading on which the meter has counted nothing, if its home was heated on them. `expected` gives the
/// heat of a day.
pub(super) fn heated_days(
    meter: &Window<'_>,
    cross_checks: CrossChecks<'_>,
    expected: impl Fn(usize) -> Option<f64>,
) -> Option<RangeInclusive<usize>> {
    let read =
        (0..meter.len()).rev().filter_map(|number| Some((number, meter.day(number).filter(|day| day.is_whole())?)));
    let still = read.take_while(|(_, day)| day.counted_energy == Some(0) && day.counted_volume.unwrap_or(0) == 0);
    let still = Vec::from_iter(still.map(|(number, _)| number));
    let span = *still.last()?..=*still.first()?;
    let days = Vec::from_iter(span.clone());
    let before = level_before(&days, |day| Some(meter.day(day)?.daily_energy()? / expected(day)?))?;
    if !DAYS.contains(&days.len()) || !meter.is_sparse(still) || before < HEATED {
        return None;
    }
    let heat = mean(days.iter().filter_map(|day| expected(*day)))?;
    let signs = [
        of_valve(meter, &days),
        of_pipes(meter, &days),
        of_room(meter, cross_checks, &days, heat),
        of_loss(meter, cross_checks, &days, heat),
    ];
    (signs.contains(&Some(Sign::Stuck)) && !signs.contains(&Some(Sign::Off))).then_some(span)
}

/// A closed valve explains the standstill, unless the meter was mostly read in a pause before too: then a thermostat may close it.
fn of_valve(meter: &Window<'_>, days: &[usize]) -> Option<Sign> {
    let closed = mean(days.iter().filter_map(|day| Some(f64::from(meter.day(*day)?.is_mostly_closed()))))?;
    let counting = (0..*days.first()?).filter_map(|day| meter.day(day)).filter(|day| day.counted_energy > Some(0));
    let paused = mean(counting.map(|day| f64::from(day.base_flow == Some(0))))?;
    (closed > 0.5 && paused <= 0.5).then_some(Sign::Off)
}

fn of_loss(meter: &Window<'_>, cross_checks: CrossChecks<'_>, days: &[usize], heat: f64) -> Option<Sign> {
    let shift = cross_checks.loss?.shift(meter, days)?;
    let is_its_heat = shift.confirms(heat) && shift.size <= LOSS_MAX * heat;
    if shift.refutes(heat) { Some(Sign::Off) } else { is_its_heat.then_some(Sign::Stuck) }
}

fn of_room(meter: &Window<'_>, cross_checks: CrossChecks<'_>, days: &[usize], heat: f64) -> Option<Sign> {
    let now = days.iter().skip(DAYS.start() - 1).filter_map(|day| cross_checks.room(*day)).next_back()?;
    let fallen = level_before(days, |day| cross_checks.room(day))? - now;
    if fallen > FALLEN_OFF || now < -COLD {
        return Some(Sign::Off);
    }
    let around = mean(days.iter().filter_map(|day| meter.neighbours.on(*day).energy))?;
    let needs_heat = heat >= HEATED * around && !days.iter().any(|day| meter.is_mild(*day));
    (fallen < FALLEN_HEATED && needs_heat).then_some(Sign::Stuck)
}

fn of_pipes(meter: &Window<'_>, days: &[usize]) -> Option<Sign> {
    let samples = Vec::from_iter(days.iter().filter_map(|day| meter.day(*day)?.still_supply.map(f64::from)));
    // The heating may have come on just before the newest one.
    let (newest, earlier) = samples.split_last()?;
    let (coldest, warmest) = range(earlier.iter().copied())?;
    let supply = median(days.iter().filter_map(|day| meter.supply_around(*day))).unwrap_or(warmest);
    let differ = warmest - coldest.min(*newest) > PIPES_MIN.max(PIPES_SHARE * (supply - ROOM));
    differ.then_some(Sign::Stuck)
}
