//! A cold home. Most cold homes are so by choice, so its heat meter has to show that it is not, or it has to last.
//!
//! A thermostat that is turned down first shuts, until the room has cooled. A blocked valve passes the same little water throughout.

use super::check::{Check, Verdict};
use super::past::Past;
use super::site::{Room, Site, holder};
use super::verdict::conclude;
use super::window::Window;
use crate::finding::{Finding, Indication, Kind};
use crate::physics::KELVIN;
use crate::statistics::median;

/// K below the target: a home is cold, so cold that a cause in its meter is urgent, and warm again.
const COLD: f64 = 2.5;
const VERY_COLD: f64 = 3.0;
const WARM: f64 = 1.0;
/// K below its own past: it has begun to cool, and it has fallen.
const COOLING: f64 = 1.0;
const FALLEN: f64 = 2.0;
/// mK below the usual supply, and the share of the usual volume.
pub(super) const COOL_WATER: f64 = 5.0 * KELVIN;
pub(super) const LITTLE_WATER: f64 = 0.55;
/// No day since the home began to cool had less than this share of the last days' water.
const STEADY: f64 = 0.8;
/// It takes water if it has this share of its neighbours'.
const ENOUGH_WATER: f64 = 0.7;
/// With a cause in its meter; and without, longer than most holidays.
const EXPLAINED_DAYS: usize = 3;
const UNEXPLAINED_DAYS: usize = 14;

struct Home<'a> {
    site: &'a Site<'a>,
    sensor: &'a Window<'a>,
    meter: Option<&'a Window<'a>>,
    rooms: Vec<Option<Room>>,
    /// K above the target.
    usual: Option<f64>,
    /// As a multiple of the usual volume.
    water: Vec<Option<f64>>,
}

/// With the number of the sensor that has it.
pub(super) fn finding(site: &Site<'_>) -> Option<(usize, Finding)> {
    let (number, sensor) = holder(site.sensors.iter().copied(), Kind::ColdHome)?;
    let rooms = Vec::from_iter((0..sensor.len()).map(|day| site.room(day)));
    let usual =
        Past::of(sensor, Kind::ColdHome).usual(&Vec::from_iter(rooms.iter().map(|room| room.map(Room::above_target))));
    let meter = site.meters.first().map(|(_, meter)| *meter);
    let water = meter.map(|meter| Past::of(meter, Kind::ColdHome).volume()).unwrap_or_default();
    let home = Home { site, sensor, meter, rooms, usual, water };
    let checks =
        home.rooms.iter().enumerate().map(|(day, room)| room.map(|it| home.check(day, it)).unwrap_or_default());
    Some((number, conclude(Kind::ColdHome, &Vec::from_iter(checks), sensor)?))
}

impl Home<'_> {
    fn check(&self, day: usize, room: Room) -> Check {
        let (open, (indication, days_needed)) = (self.sensor.open(Kind::ColdHome), self.cause(day, room));
        let is_good = !self.site.is_heated(day) || room.above_target() >= -WARM;
        let is_bad = !is_good && room.above_target() < -COLD && (days_needed.is_some() || open.is_some());
        let energy = self.meter.and_then(|meter| meter.neighbours.on(day).energy).or(self.site.energy(day));
        let cost = room.heat_off_target(energy.unwrap_or(0.0), self.sensor.outdoor(day));
        Check {
            indication: open.and_then(|open| open.indication).or(indication),
            days_needed: days_needed.filter(|_| room.above_target() < -VERY_COLD).unwrap_or(UNEXPLAINED_DAYS),
            ..Check::new(Some(Verdict::of(is_bad, is_good)), room.temperature, Some(room.target), cost)
        }
    }

    /// And after how many days it is worth a visit; `None`: it may be empty.
    fn cause(&self, number: usize, room: Room) -> (Option<Indication>, Option<usize>) {
        let Some((meter, day)) = self.meter.and_then(|meter| Some((meter, meter.day(number)?))) else {
            return (None, Some(UNEXPLAINED_DAYS));
        };
        let has_fallen = self.usual.is_some_and(|usual| room.above_target() < usual - FALLEN);
        let is_scarce = self.water.get(number).copied().flatten().is_some_and(|water| water < LITTLE_WATER);
        let around = day.volume.zip(meter.neighbours.on(number).volume);
        let takes_water =
            !is_scarce && around.map_or(day.energy > Some(0), |(own, usual)| own as f64 >= ENOUGH_WATER * usual);
        let is_cool =
            day.supply.zip(meter.supply_around(number)).is_some_and(|(own, usual)| f64::from(own) < usual - COOL_WATER);
        if has_fallen && is_scarce && self.is_steady(meter, number) {
            (Some(Indication::LittleWater), Some(EXPLAINED_DAYS))
        } else if !takes_water {
            (Some(Indication::LittleWater), self.sensor.meter.has_account.then_some(UNEXPLAINED_DAYS))
        } else if is_cool {
            (Some(Indication::CoolWater), Some(EXPLAINED_DAYS))
        } else {
            (None, Some(UNEXPLAINED_DAYS))
        }
    }

    fn is_steady(&self, meter: &Window<'_>, day: usize) -> bool {
        let was_warm = |room: &Option<Room>| {
            room.zip(self.usual).is_some_and(|(room, usual)| room.above_target() > usual - COOLING)
        };
        let first = self.rooms.iter().take(day).rposition(was_warm).unwrap_or(0);
        let since = Vec::from_iter((first..=day).filter_map(|day| meter.day(day)?.daily_volume()));
        let lately = median(since.iter().rev().take(EXPLAINED_DAYS).copied()).unwrap_or(0.0);
        lately > 0.0 && since.iter().all(|volume| *volume >= STEADY * lately)
    }
}
