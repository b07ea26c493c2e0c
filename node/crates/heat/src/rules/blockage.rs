//! A blocked valve or strainer, told from one that somebody has turned down.
//!
//! A thermostat that is turned down first shuts, until the room has cooled, and then holds the room there by changing the water.
//! A blocked valve passes the same little water throughout, and the room floats with the weather.

use super::cold::LITTLE_WATER;
use super::devices::Room;
use super::window::Window;
use crate::physics;
use crate::statistics::{mean, median};

/// The water has been scarce for longer than a long weekend. After more days it is no longer told from a home that was left.
const DAYS: std::ops::RangeInclusive<usize> = 4..=6;
/// The level of the water, and the room's movement, are taken from so many of the newest days.
const LATE_DAYS: usize = 3;
/// People who turn a valve down mostly leave more water, or none. With at most this share of the usual water left, the room has
/// to have fallen by so many K.
const SCARCE: [(f64, f64); 3] = [(0.25, 2.0), (0.4, 4.5), (LITTLE_WATER, 7.0)];
/// With less than this share left, it is the neighbours that hold the room.
const TRICKLE: f64 = 0.1;
/// No day had less than this share of the level.
const DIP_MIN: f64 = 0.7;
/// A thermostat holds the room within so many K, and changes the water by more than this factor.
const HELD: f64 = 0.55;
const CONTROLLED: f64 = 1.05;
/// Water that is cooled by less than this share of what it was only keeps a pipe warm.
const COOLED_MIN: f64 = 0.5;

/// Of a blockage that lasts until now. `water` is a multiple of the usual volume.
pub(super) fn first_day(meter: &Window<'_>, water: &[Option<f64>], rooms: &[Option<Room>]) -> Option<usize> {
    let first = water.iter().rposition(|water| water.is_some_and(|water| water > LITTLE_WATER))? + 1;
    let volumes = meter.series(|_, day| day.daily_volume());
    let coolings = meter.series(|_, day| physics::cooling(day.counted_energy? as f64, day.counted_volume? as f64));
    let rooms = Vec::from_iter(rooms.iter().map(|room| room.map(Room::above_target)));
    let since = |series: &[Option<f64>]| Vec::from_iter(series.iter().skip(first).flatten().copied());
    let late = |series| Vec::from_iter(since(series).into_iter().rev().take(LATE_DAYS));
    let before = |series: &[Option<f64>]| median(series.iter().take(first).flatten().copied());
    let range = |series| {
        let late = late(series);
        late.iter().copied().reduce(f64::min).zip(late.iter().copied().reduce(f64::max))
    };
    let (level, (least, most), (coldest, warmest)) = (median(late(&volumes))?, range(&volumes)?, range(&rooms)?);
    let left = median(late(water)).filter(|_| since(water).len() >= LATE_DAYS && level > 0.0)?;
    let fallen = before(&rooms)? - coldest;
    let is_starved = SCARCE.iter().any(|(left_max, fallen_min)| left < *left_max && fallen >= *fallen_min);
    let has_shut = since(&volumes).iter().any(|volume| *volume < DIP_MIN * level);
    let is_held = warmest - coldest < HELD && most > CONTROLLED * least && left > TRICKLE;
    let is_heating = mean(since(&coolings))? > COOLED_MIN * before(&coolings)?;
    (DAYS.contains(&(water.len() - first)) && is_starved && !has_shut && !is_held && is_heating).then_some(first)
}
