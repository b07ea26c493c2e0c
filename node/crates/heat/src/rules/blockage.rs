//! A blocked valve or strainer, told from one that somebody has turned down.
//!
//! A thermostat that is turned down first shuts, until the room has cooled, and then holds the room there by changing the water.
//! A blocked valve passes the same little water throughout, and the room floats with the weather. No one sign decides, so the
//! [classifier](crate::classifier) weighs them.

use std::ops::{Range, RangeInclusive};

use super::blockage_features::describe;
use super::devices::{COLD, Room};
use super::step::{Step, average, change, least, most};
use super::window::{RECENT_DAYS, Window};
use crate::classifier::Suspicion;
use crate::physics::ROOM;
use crate::summary::DaySummary;

/// Water is scarce below this share of the usual volume.
pub(super) const SCARCE: f64 = 0.8;
/// A cold spell raises the usual one, so it only has to be below this share of the former volume.
const LESS: f64 = 0.9;
/// Water that is too slow to be counted keeps such a share of its warmth on the way to the meter.
const TRICKLE_WARMTH: Range<f64> = 0.4..0.97;
/// Water has been scarce for longer than a long weekend. After more days it is no longer told from a home that was left.
const DAYS: RangeInclusive<usize> = 4..=7;
/// They begin once no more than this share of the water's fall is left to go.
const FALL_LEFT: f64 = 0.4;
/// The room has fallen by so many K.
const FALLEN_MIN: f64 = 0.7;
/// A blockage is plain if the room is so many K below its target, and less than this share of the water is left.
const PLAIN: (f64, f64) = (3.5, 0.35);
/// Radiators could cool their water further if it gives off less than this share of its warmth.
const COOLED: f64 = 0.7;
/// Figures within this share of each other are the same.
const SAME: f64 = 0.05;

/// Of a blockage that lasts until now. `water` and `heat` are multiples of the usual ones.
pub(super) fn first_day(
    meter: &Window<'_>,
    [water, heat]: [&[Option<f64>]; 2],
    rooms: &[Option<Room>],
) -> Option<usize> {
    let volumes = meter.series(|number, _| Some(meter.throughput(number)?.volume));
    let recent = Step::at(meter.len().checked_sub(RECENT_DAYS)?, &volumes);
    let was = recent.before()?.max(recent.quantile(0.5)?);
    let level = recent.level().filter(|level| *level < LESS * was)?;
    let first = volumes.iter().rposition(|volume| *volume > Some(level + FALL_LEFT * (was - level)))? + 1;
    // Without a figure of the newest day, the water may be back. That day alone may lack with few readings: one that is
    // taken just after midnight is not yet there when its day is judged.
    let unknown = volumes.iter().rev().take_while(|volume| volume.is_none()).count();
    let rooms = Vec::from_iter(rooms.iter().map(|room| room.map(Room::above_target)));
    let (water_left, room) = (Step::at(first, water).level()?, Step::at(first, &rooms));
    // A thermostat may have moved unseen on a day without readings, so that counts half.
    let unread = (first..meter.len()).filter(|day| !meter.day(*day).is_some_and(DaySummary::is_whole)).count();
    if !DAYS.contains(&(meter.len() - first))
        || meter.len() - first - unread / 2 < *DAYS.start()
        || unknown > usize::from(meter.is_sparse(first..meter.len()))
        || water_left > SCARCE
        || level == 0.0 && !is_trickling(meter, first)
        || room.before()? - room.level()? < FALLEN_MIN
        || room.level()? > -COLD && water_left < PLAIN.1 && is_cooled_as_before(meter, first) == Some(true)
    {
        return None;
    }
    let is_starved = room.level()? < -PLAIN.0 && water_left < PLAIN.1;
    let is_plain = is_starved && unread == 0 && has_seized(meter, first, &volumes) == Some(true);
    let description = describe(meter, first, [water, heat, &rooms], [was, level]);
    meter.is_fault(Suspicion::Blockage, is_plain, description).then_some(first)
}

/// Of a meter that counts no water. In a home that is shut off, its pipes cool down.
fn is_trickling(meter: &Window<'_>, first: usize) -> bool {
    let warmth = meter.series(|number, day| Some((f64::from(day.still_supply?) - ROOM) / meter.cooling_max(number)?));
    least(&Step::at(first, &warmth).since).is_some_and(|warmth| TRICKLE_WARMTH.contains(&warmth))
}

fn cooling(meter: &Window<'_>, first: usize) -> Step {
    Step::at(first, &meter.series(|number, _| meter.throughput(number)?.cooling()))
}

/// Water that is held back is cooled more. If far less of it is not, its valve opens fully now and then.
fn is_cooled_as_before(meter: &Window<'_>, first: usize) -> Option<bool> {
    let cooling = cooling(meter, first);
    let now = average(&cooling.settled)?;
    Some((now / cooling.before()? - 1.0).abs() < SAME && now < COOLED * meter.cooling_max(first)?)
}

/// The same water passes on every day from `first` on, though it used to change. It is cooled as well as before, which a trickle that
/// only keeps a pipe warm is not.
fn has_seized(meter: &Window<'_>, first: usize, volumes: &[Option<f64>]) -> Option<bool> {
    let volume = Step::at(first, volumes);
    let cooling = cooling(meter, first);
    Some(
        least(&volume.since)? > (1.0 - SAME) * most(&volume.since)?
            && change(&volume.earlier)? > SAME * average(&volume.earlier)?
            && average(&cooling.since)? > (1.0 - SAME) * cooling.before()?,
    )
}
