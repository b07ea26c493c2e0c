//! A blocked valve or strainer, told from a thermostat that somebody has turned down.
//!
//! A thermostat that is turned down first shuts, until the room has cooled, and then holds the room there by changing the water.
//! A blocked valve passes the same little water on every day, and the radiators cool it at least as well as before.

use std::ops::RangeInclusive;

use super::devices::{COLD, Room};
use super::step::{Step, average, change, least, most};
use super::window::{RECENT_DAYS, Window};
use crate::summary::DaySummary;

/// At most this share of the usual water is left.
const WATER_LEFT: f64 = 0.5;
/// Water has been scarce for longer than a long weekend. After more days it is no longer told from a home that was left.
const DAYS: RangeInclusive<usize> = 4..=7;
/// The room has fallen by so many K.
const FALLEN_MIN: f64 = 1.5;
/// Figures within this share of each other are the same.
const SAME: f64 = 0.1;

/// Of a blockage that lasts until now. `water` has multiples of the usual volume.
pub(super) fn first_day(meter: &Window<'_>, water: &[Option<f64>], rooms: &[Option<Room>]) -> Option<usize> {
    let volumes = meter.series(|number, _| Some(meter.throughput(number)?.volume));
    let recent = Step::at(meter.len().checked_sub(RECENT_DAYS)?, &volumes);
    let halfway = recent.before()?.midpoint(recent.level()?);
    let first = volumes.iter().rposition(|volume| *volume > Some(halfway))? + 1;
    let rooms = Vec::from_iter(rooms.iter().map(|room| room.map(Room::above_target)));
    let room = Step::at(first, &rooms);
    let is_scarce = Step::at(first, water).level()? < WATER_LEFT;
    let has_become_cold = room.level()? < -COLD && room.before()? - room.level()? > FALLEN_MIN;
    let is_blocked = is_scarce && has_become_cold && is_read_since(meter, first) && has_seized(meter, first, &volumes)?;
    is_blocked.then_some(first)
}

/// A thermostat may have moved unseen on a day without readings. With few readings the newest day may lack: one that is taken just
/// after midnight is not yet there when its day is judged.
fn is_read_since(meter: &Window<'_>, first: usize) -> bool {
    let is_read = |day: &usize| meter.day(*day).is_some_and(DaySummary::is_whole);
    let read = (first..meter.len()).take_while(is_read).count();
    let may_lack = usize::from(meter.is_sparse(first..meter.len()));
    DAYS.contains(&read) && first + read + may_lack >= meter.len()
}

/// The same water passes on every day from `first` on, though it used to change. It is cooled as well as before, which a trickle that
/// only keeps a pipe warm is not.
fn has_seized(meter: &Window<'_>, first: usize, volumes: &[Option<f64>]) -> Option<bool> {
    let volume = Step::at(first, volumes);
    let cooling = Step::at(first, &meter.series(|number, _| meter.throughput(number)?.cooling()));
    let is_constant = least(&volume.since)? > (1.0 - SAME) * most(&volume.since)?;
    let used_to_change = change(&volume.earlier)? > SAME / 2.0 * average(&volume.earlier)?;
    let is_well_cooled = average(&cooling.since)? > (1.0 - SAME / 2.0) * cooling.before()?;
    Some(is_constant && used_to_change && is_well_cooled)
}
