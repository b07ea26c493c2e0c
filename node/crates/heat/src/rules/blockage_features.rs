//! The [features](crate::classifier) of a home whose water and room have fallen, as they do with a [blockage](super::blockage).

use super::step::{Step, average, change, least, log, most, rises, share_of_zeros, unsteadiness};
use super::window::Window;
use crate::classifier::{Description, Feature, features};
use crate::physics::{self, KELVIN, ROOM};
use crate::statistics::{deviation, median};
use crate::summary::DaySummary;

/// On so many of the newest days a thermostat should hold the room again.
const LATE_DAYS: usize = 4;
/// Spreads the small shares by which a thermostat moves the water.
const MAGNIFIED: f64 = 8.0;

/// From day `first` on. `water` and `heat` are multiples of the usual ones, and `rooms` K above the target. `volumes` are the former
/// and the present mL a day.
pub(super) fn describe(
    meter: &Window<'_>,
    first: usize,
    [water, heat, rooms]: [&[Option<f64>]; 3],
    volumes: [f64; 2],
) -> Description {
    let [water, heat, room] = [water, heat, rooms].map(|series| Step::at(first, series));
    let of_use = features! {
        days: (meter.len() - first) as f64,
        is_sparse: meter.is_sparse(first..meter.len()),
        water_left: log(water.level()?),
        water_before: water.before()?,
        heat_left: heat.level()?,
        heat_before: heat.before()?,
    };
    let features = [of_use, of_room(&room), of_water(meter, first, volumes), of_cooling(meter, first, rooms)];
    Description { features: features.concat(), days: of_days(meter, first, rooms, volumes), first }
}

fn of_days(meter: &Window<'_>, first: usize, rooms: &[Option<f64>], [was, level]: [f64; 2]) -> Vec<Vec<Feature>> {
    let step = |figure: &dyn Fn(usize) -> Option<f64>| Step::at(first, &meter.series(|number, _| figure(number)));
    let cooling_before = step(&|day| meter.throughput(day)?.cooling()).before();
    let index_now = step(&|day| meter.neighbours.on(day).volume_index).level();
    let outdoor_now = step(&|day| meter.outdoor(day)).level();
    let [room_before, room_now] = [Step::before, Step::level].map(|figure| figure(&Step::at(first, rooms)));
    let of_day = |number| {
        let (day, passed, possible) = (meter.day(number), meter.throughput(number), meter.cooling_max(number));
        let room = rooms.get(number).copied().flatten();
        features! {
            volume: log(passed?.volume / was),
            volume_off: (MAGNIFIED * (passed?.volume - level) / (level + 3.0 * meter.volume_step)).asinh(),
            base: log(day?.daily_base_volume()? / was),
            base_off: (MAGNIFIED * (day?.daily_base_volume()? / level - 1.0)).asinh(),
            neighbours: log(meter.neighbours.on(number).volume_index? / index_now?),
            outdoor: meter.outdoor(number)? - outdoor_now?,
            room_off: (room? - room_now?).asinh(),
            room_fall: (room? - room_before?) / (room_before? - room_now? + 0.5),
            cooling_share: passed?.cooling()? / possible?,
            cooling_gain: log(passed?.cooling()? / cooling_before?),
            supply_warmth: (f64::from(day?.supply.or(day?.still_supply)?) - ROOM) / possible?,
            return_warmth: (f64::from(day?.return_.or(day?.still_return)?) - ROOM - room.or(room_now)? * KELVIN) / possible?,
            is_in_gap: passed?.is_shared,
        }
    };
    (0..meter.len()).map(of_day).collect()
}

/// In K above its target.
fn of_room(room: &Step) -> Vec<Feature> {
    let fallen = || Some(room.before()? - room.level()?);
    let late = Vec::from_iter(room.settled.iter().rev().take(LATE_DAYS).copied());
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
