//! A cold home. Most cold homes are so by choice, so its heat meter has to show that it is not, or it has to last.

use super::blockage;
use super::check::{Check, DayGrade};
use super::conclusion::conclude;
use super::devices::{COLD, PlaceDevices, Room, holder};
use super::past::OwnPast;
use super::window::Window;
use crate::finding::{Finding, Indication, Kind};
use crate::neighbours::Medians;
use crate::physics::KELVIN;
use crate::statistics::median;
use crate::throughput::Throughput;

/// K below the target: a cold home is warm again. A blocked one is not warm until it has its target.
const WARM: f64 = 1.0;
/// mK below the usual supply, and the share of the usual volume.
pub(super) const COOL_WATER: f64 = 5.0 * KELVIN;
pub(super) const LITTLE_WATER: f64 = 0.55;
/// The water of a blocked home is back from this share of the usual volume on.
const WATER_BACK: f64 = 0.8;
/// It takes water if it has this share of its neighbours', and this share of the heat of its own warm days.
const ENOUGH_WATER: f64 = 0.7;
const ENOUGH_HEAT: f64 = 0.9;
/// Samples are typical of their day if it has counted at most this multiple of the energy that they imply.
const TYPICAL: f64 = 1.2;
/// With a cause in its meter; and without, longer than most holidays.
const EXPLAINED_DAYS: usize = 3;
pub(super) const UNEXPLAINED_DAYS: usize = 14;

struct Home<'a> {
    devices: &'a PlaceDevices<'a>,
    sensor: &'a Window<'a>,
    meter: Option<&'a Window<'a>>,
    rooms: Vec<Option<Room>>,
    /// The first day of a blockage that lasts until now.
    blocked_from: Option<usize>,
    /// Its heat has fallen with its temperature; or it has not been warm, and its valves are not wide open.
    is_turned_down: bool,
    /// As a multiple of the usual volume.
    water: Vec<Option<f64>>,
}

/// With the number of the sensor that has it.
pub(super) fn finding(devices: &PlaceDevices<'_>) -> Option<(usize, Finding)> {
    let (number, sensor) = holder(devices.sensors.iter().copied(), Kind::ColdHome)?;
    let rooms = Vec::from_iter((0..sensor.len()).map(|day| devices.room(day)));
    let is_cool = |room: &Room| room.above_target() < 0.0;
    if sensor.open(Kind::ColdHome).is_none() && !rooms.iter().flatten().next_back().is_some_and(is_cool) {
        return None;
    }
    let meter = devices.meters.first().map(|(_, meter)| *meter);
    let past = meter.map(|meter| OwnPast::of(meter, Kind::ColdHome));
    let (water, heat) = past.map(|past| (past.volume(), past.energy())).unwrap_or_default();
    let heat_if = |is_taken: fn(f64) -> bool| {
        let days = rooms.iter().zip(&heat).filter_map(|(room, heat)| room.zip(*heat));
        median(days.filter(|(room, _)| is_taken(room.above_target())).map(|(_, heat)| heat))
    };
    let is_turned_down = match heat_if(|above| above < -COLD).zip(heat_if(|above| above >= -WARM)) {
        Some((cold, warm)) => cold < ENOUGH_HEAT * warm,
        None => meter.is_some_and(is_throttled),
    };
    let blocked_from = meter.and_then(|meter| blockage::first_day(meter, &water, &rooms));
    let home = Home { devices, sensor, meter, rooms, blocked_from, is_turned_down, water };
    let checks =
        home.rooms.iter().enumerate().map(|(day, room)| room.map(|it| home.check(day, it)).unwrap_or_default());
    Some((number, conclude(Kind::ColdHome, &Vec::from_iter(checks), sensor)?))
}

/// Valves that are wide open pass more water than the neighbours', and cool it less.
fn is_throttled(meter: &Window<'_>) -> bool {
    let usual = |share: fn(Throughput, Medians) -> Option<f64>| {
        median((0..meter.len()).filter_map(|day| share(meter.throughput(day)?, meter.neighbours.on(day))))
    };
    usual(|own, around| Some(own.volume / around.volume?)).is_some_and(|share| share < 1.0)
        || usual(|own, around| Some(own.cooling()? / around.cooling?)).is_some_and(|share| share > 1.0)
}

impl Home<'_> {
    fn check(&self, day: usize, room: Room) -> Check {
        let (open, (indication, days_needed)) = (self.sensor.open(Kind::ColdHome), self.cause(day));
        let warm = if self.is_blocked(day) || self.stays_blocked(day) { 0.0 } else { WARM };
        let is_good = !self.devices.is_heated(day) || room.above_target() >= -warm;
        let is_cold = room.above_target() < -COLD || self.is_blocked(day);
        let is_bad = !is_good && is_cold && (days_needed.is_some() || open.is_some());
        let energy = self.meter.and_then(|meter| meter.neighbours.on(day).energy).or(self.devices.energy(day));
        let cost = room.heat_off_target(energy.unwrap_or(0.0), self.sensor.outdoor(day));
        Check {
            indication: open.and_then(|open| open.indication).or(indication),
            days_needed: days_needed.unwrap_or(UNEXPLAINED_DAYS),
            ..Check::new(Some(DayGrade::of(is_bad, is_good)), room.temperature, Some(room.target), cost)
        }
    }

    /// And after how many days it is worth a visit; `None`: it may be empty.
    fn cause(&self, number: usize) -> (Option<Indication>, Option<usize>) {
        if self.is_blocked(number) {
            return (Some(Indication::LittleWater), Some(1));
        }
        let Some((meter, day)) = self.meter.and_then(|meter| Some((meter, meter.day(number)?))) else {
            return (None, Some(UNEXPLAINED_DAYS));
        };
        let is_scarce = self.water.get(number).copied().flatten().is_some_and(|water| water < LITTLE_WATER);
        let around = day.volume.zip(meter.neighbours.on(number).volume);
        let takes_water =
            !is_scarce && around.map_or(day.energy > Some(0), |(own, usual)| own as f64 >= ENOUGH_WATER * usual);
        let is_cool =
            day.supply.zip(meter.supply_around(number)).is_some_and(|(own, usual)| f64::from(own) < usual - COOL_WATER);
        // A single sample may be of the night's setback, or of standing water. Then it does not explain the day's heat.
        let is_typical = day
            .counted_energy
            .zip(day.implied_energy)
            .is_some_and(|(counted, implied)| counted as f64 <= TYPICAL * implied as f64);
        if !takes_water {
            (Some(Indication::LittleWater), self.sensor.meter.has_account.then_some(UNEXPLAINED_DAYS))
        } else if is_cool && (is_typical || !day.is_sparse()) {
            (Some(Indication::CoolWater), Some(EXPLAINED_DAYS))
        } else {
            (None, (self.sensor.meter.has_account || !self.is_turned_down).then_some(UNEXPLAINED_DAYS))
        }
    }

    fn is_blocked(&self, day: usize) -> bool {
        self.blocked_from.is_some_and(|first| day >= first)
    }

    /// Its open finding is of too little water, and that has not come back.
    fn stays_blocked(&self, day: usize) -> bool {
        self.sensor.open(Kind::ColdHome).is_some_and(|open| open.indication == Some(Indication::LittleWater))
            && self.water.get(day).copied().flatten().is_some_and(|water| water <= WATER_BACK)
    }
}
