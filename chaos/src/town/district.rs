//! The town's radio district: buildings without a line, whose devices send encrypted telegrams.
//!
//! Each home has a heat meter, a heat cost allocator and a room sensor, and each building a main meter.

use std::sync::Arc;

use serde_json::Value;
use test_support::wmbus::{ALLOCATOR, HEAT, ROOM_SENSOR, Record};

use super::building::Site;
use super::names::{self, Labels};
use super::{DAY_S, date, stamp};
use crate::field::calendar::Civil;
use crate::field::curve::Curve;
use crate::field::gauge::Gauge;
use crate::field::load::Load;
use crate::field::physics::Resolution;
use crate::ledger::Values;
use crate::radio::{Telegram, Transmitter};

pub const SOURCE: &str = "radio";
/// Five homes and the main meter.
pub(super) const HEAT_METERS: usize = 6;
pub(super) const RESOLUTION: Resolution =
    Resolution { energy: 3_600_000, volume: 1_000, power: 1_000, flow: 1_000, temperature: 10, time: 3_600 };
/// The number of the room sensor whose home is too cold: that of the second home.
const COLD_SENSOR: u32 = 5;
/// What rooms would have without any heating, in hundredths of a degree.
const SUMMER_ROOM: f64 = 2_250.0;
const FIRST_SERIAL: u32 = 61_000_001;
const JOULE_PER_UNIT: f64 = 10.0 * 3_600_000.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    HeatMeter,
    Allocator,
    RoomSensor,
}

/// What hearth is told of a device.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Registration {
    WithKey,
    WithoutKey,
    /// It belongs to a neighbour.
    None,
}

#[derive(Debug, Clone)]
pub struct Device {
    pub name: String,
    pub kind: Kind,
    pub registration: Registration,
    pub transmitter: Transmitter,
    /// Where it is, from 0 at the district's west end to 1 at its east end.
    pub position: f64,
    /// By how much its home is warmer than others that take as much heat, in hundredths of a kelvin.
    room_offset: i16,
    /// The factor on a winter's heat.
    season: Curve,
    pub(super) labels: Labels,
    pub(super) load: Arc<Load>,
}

/// `first` is the number of the first of `buildings` in the town. The first heat meter lacks its key.
pub(super) fn devices(seed: u64, season: &Curve, first: usize, buildings: &[Vec<Site>]) -> Vec<Device> {
    let mut devices = Vec::new();
    let mut add = |kind: Kind, registration, position, labels, site: &Site| {
        let (number, load) = (devices.len() as u32, Arc::clone(&site.load));
        let name = format!("{SOURCE}-{}{:03}", kind.letter(), number + 1);
        let registration = if number == 0 { Registration::WithoutKey } else { registration };
        let transmitter = Transmitter::new(seed, FIRST_SERIAL + number, kind.medium());
        let room_offset = if number == COLD_SENSOR { -500 } else { (number * 7 % 5) as i16 * 50 - 100 };
        let season = season.clone();
        devices.push(Device { name, kind, registration, transmitter, position, room_offset, season, labels, load });
    };
    for (number, sites) in buildings.iter().enumerate() {
        let position = (number as f64 + 0.5) / buildings.len() as f64;
        for site in sites {
            let labels = [names::building(first + number), site.labels.clone()].concat();
            for kind in Kind::ALL.into_iter().filter(|kind| *kind == Kind::HeatMeter || site.household.is_some()) {
                let factor = (kind == Kind::Allocator).then(|| ("rating_factor", "1".to_owned()));
                add(kind, Registration::WithKey, position, labels.iter().cloned().chain(factor).collect(), site);
            }
        }
    }
    for ((kind, position), site) in Kind::ALL.into_iter().zip([0.0, 0.5, 1.0]).zip(buildings.iter().flatten()) {
        add(kind, Registration::None, position, Vec::new(), site);
    }
    devices
}

impl Kind {
    const ALL: [Self; 3] = [Self::HeatMeter, Self::Allocator, Self::RoomSensor];

    const fn letter(self) -> char {
        match self {
            Self::HeatMeter => 'm',
            Self::Allocator => 'a',
            Self::RoomSensor => 's',
        }
    }

    const fn medium(self) -> u8 {
        match self {
            Self::HeatMeter => HEAT,
            Self::Allocator => ALLOCATOR,
            Self::RoomSensor => ROOM_SENSOR,
        }
    }
}

impl Device {
    /// What it sends `at`, Unix ms, and the bytes of that.
    pub fn transmit(&self, counter: u32, at: i64) -> (Telegram, Vec<u8>) {
        let mut sent = Telegram { meter: self.name.clone(), at, ..Telegram::default() };
        let records = match self.kind {
            Kind::HeatMeter => self.measure_heat(&mut sent),
            Kind::Allocator => self.allocate(&mut sent),
            Kind::RoomSensor => self.measure_room(&mut sent),
        };
        (sent, self.transmitter.telegram(counter, &records))
    }

    fn measure_heat(&self, sent: &mut Telegram) -> Vec<Record> {
        let shown = Gauge::new(Arc::clone(&self.load), RESOLUTION).sample(stamp(sent.at / 1_000), false);
        let Values { energy_joule, volume_millilitre, supply_milli_celsius, return_milli_celsius, .. } = shown;
        sent.values =
            Values { energy_joule, volume_millilitre, supply_milli_celsius, return_milli_celsius, ..Values::default() };
        let steps = |value: Option<i64>, step| value.unwrap_or_default() / step;
        vec![
            Record::kwh(steps(energy_joule, RESOLUTION.energy) as u32),
            Record::litres(steps(volume_millilitre, RESOLUTION.volume) as u32),
            Record::supply_temp(steps(supply_milli_celsius, RESOLUTION.temperature) as i16),
            Record::return_temp(steps(return_milli_celsius, RESOLUTION.temperature) as i16),
        ]
    }

    /// Its due date is the last day of each month, after which it counts from zero.
    fn allocate(&self, sent: &mut Telegram) -> Vec<Record> {
        let month_of = |at: i64| Civil { day: 1, hour: 0, minute: 0, second: 0, ..Civil::of(stamp(at)) }.unix_s();
        let [until, month] = [sent.at / 1_000, month_of(sent.at / 1_000)];
        let heat = |at: i64| self.load.totals(at as f64).heat;
        let [units, due_units] = [(month, until), (month_of(month - DAY_S), month)]
            .map(|(from, to)| ((heat(to) - heat(from)) / JOULE_PER_UNIT) as u16);
        let thousandths = |units: u16| Value::from(i64::from(units) * 1_000);
        let extra = [
            ("allocator_units", thousandths(units)),
            ("due_allocator_units", thousandths(due_units)),
            ("due_date", date(month - DAY_S).into()),
        ];
        sent.extra = extra.map(|(key, value)| (key.to_owned(), value)).into();
        let due = Civil::of(stamp(month - DAY_S));
        vec![
            Record::allocator_units(units),
            Record::allocator_units(due_units).at_due_date(),
            Record::date((due.year % 100) as u8, due.month, due.day).at_due_date(),
        ]
    }

    /// A home is the warmer, the more heat it takes for the season. Towards summer all homes become alike.
    fn measure_room(&self, sent: &mut Telegram) -> Vec<Record> {
        let at = (sent.at / 1_000) as f64;
        let season = self.season.at(at);
        let watt = self.load.wanted(at).heat / season;
        let in_winter = 1_700.0 + 600.0 * watt / (watt + 1_500.0) + f64::from(self.room_offset);
        let hundredths = (in_winter + (SUMMER_ROOM - in_winter) * (1.0 - season).max(0.0)) as i16;
        sent.extra.insert("room_temp".to_owned(), (i64::from(hundredths) * 10).into());
        vec![Record::room_temp(hundredths)]
    }
}
