//! A blocked valve or strainer, told from one that somebody has turned down.
//!
//! A thermostat that is turned down first shuts, until the room has cooled, and then holds the room there by changing the water.
//! A blocked valve passes the same little water throughout, and the room floats with the weather. No one sign decides, so the
//! [classifier](crate::classifier) weighs them.

use super::devices::Room;
use super::step::{Step, average, change, least, log, most, rises, share_of_zeros, unsteadiness};
use super::window::{RECENT_DAYS, Window};
use crate::classifier::{Feature, Suspicion, features};
use crate::physics::{self, KELVIN, ROOM};
use crate::statistics::{deviation, median};
use crate::summary::DaySummary;

/// Water is scarce below this share of the usual volume.
pub(super) const SCARCE: f64 = 0.8;
/// It has been so for longer than a long weekend. After more days it is no longer told from a home that was left.
const DAYS: std::ops::RangeInclusive<usize> = 4..=7;
/// They begin once no more than this share of the water's fall is left to go.
const FALL_LEFT: f64 = 0.4;
/// The room has fallen by so many K.
const FALLEN_MIN: f64 = 0.7;
/// A blockage is plain if the room is so many K below its target, and less than this share of the water is left.
const PLAIN: (f64, f64) = (3.5, 0.35);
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
    // Water that has stopped is how a home is shut off.
    let level = recent.level().filter(|level| *level > 0.0 && *level < SCARCE * was)?;
    let first = volumes.iter().rposition(|volume| *volume > Some(level + FALL_LEFT * (was - level)))? + 1;
    // Without a figure of the newest day, the water may be back. That day alone may lack with few readings: one that is
    // taken just after midnight is not yet there when its day is judged.
    let unknown = volumes.iter().rev().take_while(|volume| volume.is_none()).count();
    let rooms = Vec::from_iter(rooms.iter().map(|room| room.map(Room::above_target)));
    let [water, heat, room] = [water, heat, &rooms].map(|series| Step::at(first, series));
    // A thermostat may have moved unseen on a day without readings, so that counts half.
    let unread = (first..meter.len()).filter(|day| !meter.day(*day).is_some_and(DaySummary::is_whole)).count();
    if !DAYS.contains(&(meter.len() - first))
        || meter.len() - first - unread / 2 < *DAYS.start()
        || unknown > usize::from(meter.is_sparse(first..meter.len()))
        || water.level()? > SCARCE
        || room.before()? - room.level()? < FALLEN_MIN
    {
        return None;
    }
    let of_use = features! {
        days: (meter.len() - first) as f64,
        is_sparse: meter.is_sparse(first..meter.len()),
        water_left: log(water.level()?),
        water_before: water.before()?,
        heat_left: heat.level()?,
        heat_before: heat.before()?,
    };
    let features = [of_use, of_room(&room), of_water(meter, first, [was, level]), of_cooling(meter, first, &rooms)];
    let is_starved = room.level()? < -PLAIN.0 && water.level()? < PLAIN.1;
    let is_plain = is_starved && unread == 0 && has_seized(meter, first, &volumes) == Some(true);
    meter.is_fault(Suspicion::Blockage, is_plain, features.concat()).then_some(first)
}

/// The same water passes on every day from `first` on, though it used to change. It is cooled as well as before, which a trickle that
/// only keeps a pipe warm is not.
fn has_seized(meter: &Window<'_>, first: usize, volumes: &[Option<f64>]) -> Option<bool> {
    let volume = Step::at(first, volumes);
    let cooling = Step::at(first, &meter.series(|number, _| meter.throughput(number)?.cooling()));
    Some(
        least(&volume.since)? > (1.0 - SAME) * most(&volume.since)?
            && change(&volume.earlier)? > SAME * average(&volume.earlier)?
            && average(&cooling.since)? > (1.0 - SAME) * cooling.before()?,
    )
}

/// In K above its target.
fn of_room(room: &Step) -> Vec<Feature> {
    let fallen = || Some(room.before()? - room.level()?);
    let late = Vec::from_iter(room.settled.iter().rev().take(*DAYS.start()).copied());
    features! {
        room: room.level()?,
        room_fall: fallen()?.sqrt(),
        room_below_earlier: (room.quantile(0.1)? - room.level()?).asinh(),
        room_earlier_scatter: log(deviation(&room.earlier)),
        room_earlier_change: log(change(&room.earlier)?),
        room_late_range: log(most(&late)? - least(&late)?),
        room_late_fall: (room.settled.first()? - room.settled.last()?).asinh(),
        room_first_fall: (room.before()? - room.since.first()?) / fallen()?,
        room_steepest_fall: least(&rises(&room.with_onset))? / fallen()?,
    }
}

/// Its volume `was` so many mL a day, and has fallen to a `level`.
fn of_water(meter: &Window<'_>, first: usize, [was, level]: [f64; 2]) -> Vec<Feature> {
    let step = |figure: &dyn Fn(usize, &DaySummary) -> Option<f64>| Step::at(first, &meter.series(figure));
    let (volume, base) = (step(&|_, day| day.daily_volume()), step(&|_, day| day.daily_base_volume()));
    let around = step(&|number, _| meter.neighbours.on(number).volume);
    let index = step(&|number, _| meter.neighbours.on(number).volume_index);
    let still = step(&|_, day| day.is_whole().then_some(day.still_supply.is_some().into()));
    let flowing = step(&|_, day| day.is_whole().then(|| f64::from(day.flow_minutes) / f64::from(day.observed_minutes)));
    let unlike = step(&|number, day| {
        let (base, volume) = (day.daily_base_volume()?, meter.throughput(number)?.volume);
        Some(1.0 - base.min(volume) / base.max(volume).max(1.0))
    });
    features! {
        unread_days: (meter.len() - first - volume.since.len()) as f64,
        volume_left: level / volume.before()?,
        volume_by_neighbours: log(level / around.level()?),
        volume_step: log(meter.volume_step / level),
        volume_dip: log((level - least(&volume.since)? - meter.volume_step) / level),
        volume_rise: (5.0 * (volume.settled.last()? - volume.settled.first()?) / (level + meter.volume_step)).asinh(),
        volume_change: log((change(&volume.settled)? - meter.volume_step / 2.0) / level),
        volume_change_by_former: log(change(&volume.settled)? / was),
        volume_earlier_change: unsteadiness(&volume.earlier)?,
        volume_earlier_low: volume.quantile(0.1)? / was,
        neighbours_change: unsteadiness(&index.settled)?,
        neighbours_rise: log(index.settled.last()? / index.settled.first()?),
        still_days: average(&still.since)?,
        flowing_least: least(&flowing.since)?,
        base_pauses: share_of_zeros(&base.since)?,
        base_earlier_pauses: share_of_zeros(&base.earlier)?,
        base_unlike_volume: log(median(unlike.since.iter().copied())?),
        base_earlier_unlike_volume: log(average(&unlike.earlier)?),
        base_change: unsteadiness(&base.since)?,
        base_earlier_change: unsteadiness(&base.earlier)?,
        base_dip: least(&base.with_onset)? / base.level()?.max(1.0),
        base_left: log(base.level()? / was),
    }
}

/// Water that is held back is cooled more from the first day on, and leaves about as cool as the room.
fn of_cooling(meter: &Window<'_>, first: usize, rooms: &[Option<f64>]) -> Vec<Feature> {
    let step = |figure: &dyn Fn(usize, &DaySummary) -> Option<f64>| Step::at(first, &meter.series(figure));
    let room = |number: usize| Some(rooms.get(..=number)?.iter().flatten().next_back()? * KELVIN);
    let warmth = |number| Some(meter.cooling_max(number)? - room(number)?);
    let settled = || (first + 1..meter.len()).filter_map(|day| meter.throughput(day));
    let now = physics::cooling(settled().map(|day| day.energy).sum(), settled().map(|day| day.volume).sum());
    let (cooling, possible) =
        (step(&|number, _| meter.throughput(number)?.cooling()), step(&|number, _| warmth(number)));
    let at_best = step(&|number, _| {
        let day = meter.throughput(number)?;
        Some(physics::cooling(day.energy + meter.energy_step / 2.0, day.volume).unwrap_or(0.0))
    });
    let supply =
        step(&|number, day| Some((f64::from(day.supply.or(day.still_supply)?) - ROOM) / meter.cooling_max(number)?));
    let return_ = step(&|number, day| Some((f64::from(day.return_?) - ROOM - room(number)?) / warmth(number)?));
    let sampled = step(&|_, day| Some(log(day.difference()? / now?).abs()));
    features! {
        cooling_gain: now? / cooling.before()?,
        cooling_share: now? / possible.level()?,
        cooling_earlier_share: cooling.before()? / possible.before()?,
        cooling_least_gain: least(&at_best.since)? / cooling.before()?,
        cooling_dip: least(&at_best.since)? / now?,
        cooling_unlike_samples: log(average(&sampled.settled)?),
        supply_least: least(&supply.since)?,
        supply_range: log(most(&supply.settled)? - least(&supply.since)?),
        return_warmth: return_.level()?,
        return_range: log(most(&return_.settled)? - least(&return_.settled)?),
    }
}
