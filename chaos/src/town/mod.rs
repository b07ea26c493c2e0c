//! A town for a simulated field: a building on each line, homes that follow the weather, and some planted faults.
//!
//! ```text
//!   Town::settle --+--> the field's meters measure its buildings
//!                  +--> with_district: further buildings, whose devices send by radio
//!                  +--> labels, households, outdoor temperatures and a tariff, as hearth imports them
//!                  +--> history: what the same meters showed in the past, as rows of `reading`
//! ```
//!
//! The town's time zone is UTC. Times are Unix seconds.

pub mod analysis;
mod building;
pub mod district;
pub mod faults;
mod files;
pub mod history;
mod names;
mod office;
mod tariffs;
#[cfg(test)]
mod tests;
mod weather;

use std::collections::HashMap;
use std::ops::Range;
use std::sync::Arc;

use api_messages::admin::{LineSpec, MeterSpec};

use crate::clock::{MICROS_PER_SECOND, Stamp};
use crate::field::calendar::Civil;
use crate::field::config::Config;
use crate::field::curve::Curve;
use crate::field::import;
use crate::field::supply::Supply;
use crate::radio::Source;
use crate::random::Random;
use building::{Builder, Site};
use district::{Device, Kind, Registration};
use faults::Fault;
pub use weather::Climate;
use weather::Weather;

pub const DAY_S: i64 = 86_400;
/// Before the history begins. Older main meters would outgrow the eight digits of CJ/T 188.
const INSTALLED_DAYS_BEFORE: i64 = 100;
/// Of a meter with [`Fault::Calibration`], and of the others at least and at most: days from today.
const CALIBRATION_ENDS_SOON: i64 = 21;
const CALIBRATION_ENDS: Range<f64> = 400.0..1_800.0;

#[derive(Debug, Clone)]
pub struct Town {
    /// Each line's meters are those of one building.
    pub config: Config,
    /// The last midnight.
    pub today: i64,
    /// Empty if it has none.
    pub district: Vec<Device>,
    weather: Weather,
    /// When all meters showed zero.
    installed: f64,
    /// Those of the lines, and then those of the district.
    buildings: Vec<Vec<Site>>,
}

/// A substation.
#[derive(Debug)]
pub struct Station {
    pub name: String,
    /// Its place.
    pub labels: HashMap<String, String>,
    pub supply: Arc<Supply>,
    /// °C
    pub outdoor: Curve,
}

/// A fault that hearth should find.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Planted<'a> {
    pub fault: Fault,
    pub meter: &'a str,
    /// The building's last meter, which a faulty home shows in, too.
    pub main_meter: &'a str,
}

impl Town {
    /// One building of each station gets a fault, which began so many `days_ago`, counted from the last midnight.
    pub fn settle(mut config: Config, climate: Climate, now: Stamp, history_days: u32, days_ago: Range<f64>) -> Self {
        let today = (now.wall / MICROS_PER_SECOND).div_euclid(DAY_S) * DAY_S;
        let mut random = Random::new(config.seed);
        let weather = Weather::new(climate, &mut random);
        let installed = (today - (i64::from(history_days) + INSTALLED_DAYS_BEFORE) * DAY_S) as f64;
        let mut builder = Builder::new(random, &weather, today, installed);
        let mut faults = Fault::ALL.into_iter().cycle();
        let mut buildings = Vec::new();
        for (number, line) in config.lines.iter_mut().enumerate() {
            let (station, in_station) = (number / names::STATION_BUILDINGS, number % names::STATION_BUILDINGS);
            let fault = (in_station == station % names::STATION_BUILDINGS).then(|| faults.next()).flatten();
            let from = today as f64 - builder.random.within(days_ago.clone()) * weather::DAY;
            let from = from - fault.map_or(0.0, Fault::days_earlier) * weather::DAY;
            let sites = builder.building(number, line.named.len(), fault.map(|fault| (fault, from)));
            for (meter, site) in line.named.iter_mut().zip(&sites) {
                meter.mbus.kilowatt_hours = meter.dialect == "mbus";
                meter.load = Some(Arc::clone(&site.load));
                meter.valve |= meter.is_closed();
            }
            buildings.push(sites);
        }
        Self { config, today, district: Vec::new(), weather, installed, buildings }
    }

    /// Adds so many buildings without faults, from a new station on. The others stay as they are.
    #[must_use]
    pub fn with_district(mut self, buildings: usize) -> Self {
        let Self { today, installed, ref weather, config: Config { seed, .. }, .. } = self;
        let mut builder = Builder::new(Random::new(!seed), weather, today, installed);
        let added: Vec<_> =
            (0..buildings).map(|number| builder.building(number, district::HEAT_METERS, None)).collect();
        let first = self.buildings.len().next_multiple_of(names::STATION_BUILDINGS);
        self.district = district::devices(seed, &weather.season, first, &added);
        self.buildings.resize(first, Vec::new());
        self.buildings.extend(added);
        self
    }

    /// Each station that has a meter.
    pub fn stations(&self) -> impl Iterator<Item = Station> {
        self.buildings.chunks(names::STATION_BUILDINGS).enumerate().filter_map(|(number, buildings)| {
            let mut place = names::building(number * names::STATION_BUILDINGS);
            place.retain(|(level, _)| ["region", "station"].contains(level));
            Some(Station {
                name: names::station(number),
                labels: labels(place),
                supply: Arc::clone(&buildings.iter().flatten().next()?.load.supply),
                outdoor: self.weather.outdoor(),
            })
        })
    }

    /// What hearth is told of the district.
    pub fn source(&self) -> Source {
        let spec = |device: &Device| MeterSpec {
            labels: labels(device.labels.clone()),
            ..device.transmitter.spec(&device.name, district::SOURCE, self.config.interval_s)
        };
        let with_key = self.registered().filter(|device| device.registration == Registration::WithKey);
        let keys = with_key.map(|device| device.transmitter.key()).collect();
        Source { name: district::SOURCE, meters: self.registered().map(spec).collect(), keys }
    }

    /// The devices of the district but for the strangers.
    pub fn registered(&self) -> impl Iterator<Item = &Device> {
        self.district.iter().filter(|device| device.registration != Registration::None)
    }

    fn allocators(&self) -> impl Iterator<Item = &Device> {
        self.registered().filter(|device| device.kind == Kind::Allocator)
    }

    fn radio_heat_meters(&self) -> impl Iterator<Item = &Device> {
        self.registered().filter(|device| device.kind == Kind::HeatMeter)
    }

    /// `endpoints` belong to the lines in order.
    pub fn lines(&self, endpoints: &[String]) -> Vec<LineSpec> {
        let lines = import::lines(&self.config, endpoints).into_iter().enumerate();
        lines.map(|(number, line)| LineSpec { labels: labels(names::building(number)), ..line }).collect()
    }

    pub fn meters(&self) -> Vec<MeterSpec> {
        let mut random = Random::new(self.config.seed);
        let meter = |(meter, site): (MeterSpec, &Site)| {
            let days = match site.fault {
                Some(Fault::Calibration) => CALIBRATION_ENDS_SOON,
                _ => random.within(CALIBRATION_ENDS) as i64,
            };
            let calibration = ("calibration_due", date(self.today + days * DAY_S));
            MeterSpec { labels: labels(site.labels.iter().cloned().chain([calibration])), ..meter }
        };
        import::meters(&self.config).into_iter().zip(self.buildings.iter().flatten()).map(meter).collect()
    }

    pub fn planted(&self) -> Vec<Planted<'_>> {
        let buildings = self.config.lines.iter().zip(&self.buildings);
        let planted = buildings.filter_map(|(line, sites)| {
            let (meter, fault) = line.named.iter().zip(sites).find_map(|(meter, site)| Some((meter, site.fault?)))?;
            Some(Planted { fault, meter: &meter.name, main_meter: &line.named.last()?.name })
        });
        planted.collect()
    }
}

fn labels(pairs: impl IntoIterator<Item = (&'static str, String)>) -> HashMap<String, String> {
    pairs.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
}

const fn stamp(at: i64) -> Stamp {
    Stamp { mono: 0, wall: at * MICROS_PER_SECOND }
}

/// The day of a moment, as the API takes it.
pub fn date(at: i64) -> String {
    let Civil { year, month, day, .. } = Civil::of(stamp(at));
    format!("{year:04}-{month:02}-{day:02}")
}
