//! One building: its homes, its main meter, and what each of them draws.

use std::sync::Arc;

use super::faults::Fault;
use super::names::{self, Labels};
use super::weather::{DAY, Weather};
use crate::field::curve::{Curve, Wave};
use crate::field::load::{Amounts, Consumer, Load, Scale};
use crate::field::supply::Supply;
use crate::random::Random;

/// The last of a building's meters is its main meter, if it has so many.
const METERS_FOR_MAIN: usize = 6;
/// A winter's heat is in proportion to the distance of the outdoor temperature from this one.
const BALANCE_CELSIUS: f64 = 20.0;
/// A tenant's habits: share of the mean power, and the shortest and longest period in days. With the mildest weather they
/// leave the power above zero.
const HABITS: [(f64, f64, f64); 3] = [(0.08, 1.0, 1.0), (0.12, 2.0, 4.0), (0.12, 5.0, 9.0)];
/// Of so many homes one is vacated within [`VACATED_WITHIN_DAYS`], and its valve is closed.
const VACANT_ONE_IN: u64 = 80;
const VACATED_WITHIN_DAYS: f64 = 90.0;

#[derive(Debug, Clone)]
pub(super) struct Household {
    pub(super) area_m2: u32,
    pub(super) tenant: String,
    /// A midnight.
    pub(super) vacated: Option<f64>,
}

/// Where a meter is installed.
#[derive(Debug, Clone)]
pub(super) struct Site {
    /// Within the building.
    pub(super) labels: Labels,
    /// None for the main meter.
    pub(super) household: Option<Household>,
    pub(super) load: Arc<Load>,
    pub(super) fault: Option<Fault>,
}

/// Draws buildings.
#[derive(Debug)]
pub(super) struct Builder<'a> {
    pub(super) random: Random,
    weather: &'a Weather,
    /// The supply of the station that is being built.
    supply: Arc<Supply>,
    /// The last midnight.
    today: f64,
    /// When all meters showed zero.
    installed: f64,
}

/// A fault, and when it begins.
pub(super) type Onset = Option<(Fault, f64)>;

impl<'a> Builder<'a> {
    pub(super) fn new(random: Random, weather: &'a Weather, today: i64, installed: f64) -> Self {
        Self { random, weather, supply: Arc::new(Supply::new(weather.supply())), today: today as f64, installed }
    }

    /// A site for each of `meters`, in the building with this number. A fault of the main meter is left out where there is none.
    pub(super) fn building(&mut self, number: usize, meters: usize, onset: Onset) -> Vec<Site> {
        if number.is_multiple_of(names::STATION_BUILDINGS) {
            self.supply = Arc::new(Supply::new(self.weather.supply()));
        }
        let homes = meters - usize::from(meters >= METERS_FOR_MAIN);
        let (watt_per_m2_kelvin, cooling) = (self.random.within(0.9..1.9), self.random.within(29.0..35.0));
        let faulty = self.random.number() as usize % homes.max(1);
        let home = |number| {
            let onset = onset.filter(|(fault, _)| number == faulty && !fault.is_at_main_meter());
            self.home(number, watt_per_m2_kelvin, cooling, onset)
        };
        let mut sites: Vec<_> = (0..homes).map(home).collect();
        if homes < meters {
            let main = self.main_meter(&sites, cooling, onset.filter(|(fault, _)| fault.is_at_main_meter()));
            sites.push(main);
        }
        sites
    }

    fn home(&mut self, number: usize, watt_per_m2_kelvin: f64, cooling: f64, onset: Onset) -> Site {
        let area_m2 = self.random.within(48.0..125.0).round();
        let watt_per_kelvin = area_m2 * watt_per_m2_kelvin * self.random.within(0.75..1.25);
        let is_vacant = self.random.number().is_multiple_of(VACANT_ONE_IN) && onset.is_none();
        let vacated = is_vacant.then(|| self.today - self.random.within(1.0..VACATED_WITHIN_DAYS).floor() * DAY);
        let scale = match (vacated, onset) {
            (Some(from), _) => Scale::change(from, Amounts::NONE),
            (_, Some((fault, from))) => fault.consumed(from),
            _ => Scale::NEUTRAL,
        };
        let power = self.winter_power(watt_per_kelvin);
        let cooling = cooling + self.random.within(-3.0..3.0);
        let consumer = self.consumer(&power, cooling, scale);
        let begin_of = |wanted| onset.filter(|(fault, _)| *fault == wanted).map(|(_, from)| from);
        let load = Load {
            counted: onset.map_or(Scale::NEUTRAL, |(fault, from)| fault.counted(from)),
            swapped_from: begin_of(Fault::Swapped),
            closed_from: vacated.or(begin_of(Fault::LeakingValve)),
            ..Load::new(&self.supply, vec![consumer], self.installed)
        };
        let household = Household { area_m2: area_m2 as u32, tenant: names::tenant(self.random.number()), vacated };
        let fault = onset.map(|(fault, _)| fault);
        Site { labels: names::home(number), household: Some(household), load: Arc::new(load), fault }
    }

    /// A consumer that takes `winter_power`, scaled by the season.
    fn consumer(&self, winter_power: &Curve, cooling: f64, scale: Scale) -> Arc<Consumer> {
        let season = &self.weather.season;
        let usual_power = Curve::constant(winter_power.mean).times(season);
        Arc::new(Consumer { power: winter_power.times(season), usual_power, cooling, scale })
    }

    fn winter_power(&mut self, watt_per_kelvin: f64) -> Curve {
        let outdoor = &self.weather.winter;
        let mut power = outdoor.follower(watt_per_kelvin * (BALANCE_CELSIUS - outdoor.mean), -watt_per_kelvin);
        for (share, shortest, longest) in HABITS {
            let period_s = self.random.within(shortest..longest) * DAY;
            power.waves.push(Wave {
                amplitude: share * power.mean,
                period_s,
                rises_at: self.random.within(0.0..period_s),
            });
        }
        power
    }

    /// It counts the homes and the losses of the pipes.
    fn main_meter(&mut self, homes: &[Site], cooling: f64, onset: Onset) -> Site {
        let mut consumers: Vec<_> = homes.iter().flat_map(|home| home.load.consumers.iter().cloned()).collect();
        let Weather { winter, season } = self.weather;
        let watt: f64 = consumers.iter().map(|home| home.usual_power.mean / season.mean).sum();
        let lost_share = self.random.within(0.05..0.11);
        let like_homes = |watt: f64, scale| {
            self.consumer(&winter.follower(watt, -watt / (BALANCE_CELSIUS - winter.mean)), cooling, scale)
        };
        consumers.push(like_homes(watt * lost_share, Scale::NEUTRAL));
        consumers.extend(onset.and_then(|(fault, from)| fault.added(from)).map(|scale| like_homes(watt, scale)));
        let (load, fault) =
            (Arc::new(Load::new(&self.supply, consumers, self.installed)), onset.map(|(fault, _)| fault));
        Site { labels: Vec::new(), household: None, load, fault }
    }
}
