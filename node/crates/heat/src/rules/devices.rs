//! The room sensors and heat meters at one place.

use std::collections::BTreeMap;

use metering_model::place::{BUILDING, PlaceRef};

use super::window::Window;
use crate::finding::Kind;
use crate::physics::KELVIN;
use crate::statistics::mean;
use crate::summary::DaySummary;

/// Of a day of the heating season without weather, °C. A kelvin indoors is then 6 % of the heat.
const USUAL_OUTDOOR: f64 = 4.0;

/// With its number among all meters.
pub(super) type Device<'a> = (usize, &'a Window<'a>);

#[derive(Debug, Default)]
pub(super) struct PlaceDevices<'a> {
    pub sensors: Vec<Device<'a>>,
    pub meters: Vec<Device<'a>>,
}

pub(super) struct Building<'a> {
    /// Otherwise it only gathers homes that lack that level.
    pub is_named: bool,
    pub own: PlaceDevices<'a>,
    /// And units.
    pub homes: Vec<PlaceDevices<'a>>,
}

/// Those that have a room sensor.
pub(super) fn buildings<'a>(windows: &'a [Window<'a>]) -> Vec<Building<'a>> {
    let building_of = |window: &Window<'a>| window.meter.place.top(BUILDING);
    let sensors = windows.iter().filter(|window| window.meter.is_room_sensor());
    let mut all =
        BTreeMap::from_iter(sensors.map(|sensor| (building_of(sensor), BTreeMap::<_, PlaceDevices<'_>>::new())));
    for (number, window) in windows.iter().enumerate() {
        let Some(within) = all.get_mut(&building_of(window)) else { continue };
        let devices = within.entry(window.meter.place).or_default();
        if window.meter.has_energy() {
            devices.meters.push((number, window));
        } else if window.meter.is_room_sensor() {
            devices.sensors.push((number, window));
        }
    }
    let building = |(place, mut within): (PlaceRef<'a>, BTreeMap<PlaceRef<'a>, _>)| Building {
        is_named: place.has_building(),
        own: within.remove(&place).unwrap_or_default(),
        homes: within.into_values().collect(),
    };
    all.into_iter().map(building).collect()
}

/// K below the target: a home is cold.
pub(super) const COLD: f64 = 2.5;

/// m°C.
#[derive(Debug, Clone, Copy)]
pub(super) struct Room {
    pub temperature: f64,
    pub target: f64,
}

impl Room {
    /// K.
    pub fn above_target(self) -> f64 {
        (self.temperature - self.target) / KELVIN
    }

    /// How much more or less than `energy` would keep it at its target. Losses go by the difference to `outdoor`, °C.
    pub fn heat_off_target(self, energy: f64, outdoor: Option<f64>) -> f64 {
        let difference = self.temperature / KELVIN - outdoor.unwrap_or(USUAL_OUTDOOR);
        energy.max(0.0) * (self.above_target().abs() / difference.max(1.0)).min(1.0)
    }
}

impl PlaceDevices<'_> {
    pub fn room(&self, day: usize) -> Option<Room> {
        let rooms = || self.sensors.iter().filter_map(|(_, sensor)| sensor.day(day)?.room);
        let (temperatures, targets) = (rooms().map(|room| room.mean.into()), rooms().map(|room| room.target.into()));
        Some(Room { temperature: mean(temperatures)?, target: mean(targets)? })
    }

    pub fn energy(&self, day: usize) -> Option<f64> {
        self.meters.iter().filter_map(|(_, meter)| Some(meter.day(day)?.energy? as f64)).reduce(|sum, more| sum + more)
    }

    /// Whether it is neither vacant, suspended nor shut off.
    pub fn is_heated(&self, day: usize) -> bool {
        let is_off = |(_, it): &Device<'_>| {
            let is_unused = it.meter.is_vacant || it.meter.is_suspended(it.date(day));
            is_unused || it.day(day).is_some_and(DaySummary::is_mostly_closed)
        };
        !self.sensors.iter().chain(&self.meters).any(is_off)
    }
}

/// The one that has the open finding of `kind`, or else the first.
pub(super) fn holder<'a>(mut devices: impl Iterator<Item = Device<'a>> + Clone, kind: Kind) -> Option<Device<'a>> {
    devices.clone().find(|(_, device)| device.open(kind).is_some()).or_else(|| devices.next())
}
