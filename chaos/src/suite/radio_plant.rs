//! The radio meters of every run, and the gateways that hear them.

use api_messages::admin::MeterSpec;
use test_support::wmbus::{self, HEAT};

use super::history::Ms;
use crate::judge::schedules::Slot;
use crate::ledger::Values;
use crate::radio::{Source, Telegram, Transmitter, message};
use crate::random::mix;

pub const SOURCE: &str = "radio";
/// The line that subscribes, and delivers to [`SOURCE`].
pub const BROKER_LINE: &str = "radio-broker";
/// Behind it stands the number of the telegram.
pub const TOPIC: &str = "radio/";

/// Posts all the time.
pub const EAST: &str = "east";
/// Posts, and has outages.
pub const WEST: &str = "west";
/// Publishes to the broker.
pub const MAST: &str = "mast";

/// Its telegrams are all late, and it is none of [`meters`].
pub const BACKLOG_METER: &str = "backlog";
pub const BACKLOG_INTERVAL_S: u32 = 300;

/// The meter whose profile changes throughout the run. It is none of [`meters`], and its profile has the same name.
pub const SCALED_METER: &str = "scaled";
const SCALED_INTERVAL_S: u32 = 2;

/// From one telegram of a meter to its next.
pub const TRANSMIT_EVERY: Ms = 1_500;
const INTERVAL_S: u32 = 4;
const FIRST_SERIAL: u32 = 70_000_000;
/// How many meters these gateways hear. Nobody hears the last one.
const RECEPTION: [(usize, &[&str]); 6] =
    [(4, &[EAST]), (4, &[WEST]), (4, &[MAST]), (7, &[EAST, WEST]), (4, &[EAST, WEST, MAST]), (1, &[])];
/// A gateway misses one of so many telegrams.
const MISSES_ONE_IN: u64 = 6;

#[derive(Debug, Clone)]
pub struct RadioMeter {
    pub name: String,
    pub gateways: &'static [&'static str],
    serial: u32,
}

pub fn meters() -> Vec<RadioMeter> {
    let reception = RECEPTION.into_iter().flat_map(|(count, gateways)| std::iter::repeat_n(gateways, count));
    let meter = |(number, gateways)| RadioMeter {
        name: format!("{SOURCE}-m{number:03}"),
        gateways,
        serial: FIRST_SERIAL + number,
    };
    (1..).zip(reception).map(meter).collect()
}

pub fn source(seed: u64) -> Source {
    let meters = meters();
    let spec = |meter: &RadioMeter| MeterSpec {
        offset_s: meter.offset_s(),
        ..meter.transmitter(seed).spec(&meter.name, SOURCE, INTERVAL_S)
    };
    let backlog = backlog_transmitter(seed);
    let scaled = scaled_transmitter(seed);
    let others = [
        backlog.spec(BACKLOG_METER, SOURCE, BACKLOG_INTERVAL_S),
        MeterSpec { profile: SCALED_METER.to_owned(), ..scaled.spec(SCALED_METER, SOURCE, SCALED_INTERVAL_S) },
    ];
    let keys = meters.iter().map(|meter| meter.transmitter(seed).key()).chain([backlog.key(), scaled.key()]).collect();
    let meters = meters.iter().map(spec).chain(others).collect();
    Source { name: SOURCE, meters, keys }
}

/// An odd serial number gives it a counter that does not wrap.
pub fn backlog_transmitter(seed: u64) -> Transmitter {
    Transmitter::new(seed, FIRST_SERIAL + 999, HEAT)
}

pub fn scaled_transmitter(seed: u64) -> Transmitter {
    Transmitter::new(seed, FIRST_SERIAL + 997, HEAT)
}

/// Returns the text of the profile of [`SCALED_METER`] that multiplies its energy by `scale`. The folder of the nodes has that of 1.
pub fn scaled_profile(scale: u32) -> String {
    format!(
        r#"name = "{SCALED_METER}"
dialect = "mbus"
source = "invented"
column = [{{ quantity = "energy", record = "energy", scale = "{scale}" }}]

[[golden]]
action = "read-now"
telegrams = [["1040014116", "E5"], ["107B017C16", "68151568080172010000003A630104000000000406010000002916"]]
values = {{ energy = {} }}
"#,
        u64::from(scale) * 3_600_000
    )
}

impl RadioMeter {
    fn transmitter(&self, seed: u64) -> Transmitter {
        Transmitter::new(seed, self.serial, HEAT)
    }

    /// Each security mode has both offsets.
    const fn offset_s(&self) -> u32 {
        self.serial & 2
    }

    pub fn slot_at(&self, moment: Ms) -> Slot {
        let (interval, offset) = (Ms::from(INTERVAL_S) * 1_000, Ms::from(self.offset_s()) * 1_000);
        let begin = moment - (moment - offset).rem_euclid(interval);
        Slot { begin, end: begin + interval }
    }

    /// Its telegram with this counter, and the same as a message. No two have the same values.
    pub fn transmit(&self, seed: u64, counter: u32, at: Ms) -> (Telegram, String) {
        let base = self.serial % 1_000 * 1_000_000;
        let (watt_hours, litres) = (base + 20 * counter, base / 10 + counter);
        let values = Values {
            energy_joule: Some(i64::from(watt_hours) * 3_600),
            volume_millilitre: Some(i64::from(litres) * 1_000),
            ..Values::default()
        };
        let records = [wmbus::Record::watt_hours(watt_hours), wmbus::Record::litres(litres)];
        let message = message(&self.transmitter(seed).telegram(counter, &records), at, -80);
        (Telegram { meter: self.name.clone(), at, values, ..Telegram::default() }, message)
    }

    /// Those that receive its telegram with this counter.
    pub fn heard_by(&self, seed: u64, counter: u32) -> impl Iterator<Item = &'static str> {
        let telegram = mix(seed ^ u64::from(self.serial) << 32 ^ u64::from(counter));
        let gateways = (0..).zip(self.gateways);
        gateways.filter(move |(place, _)| !mix(telegram ^ place).is_multiple_of(MISSES_ONE_IN)).map(|(_, name)| *name)
    }
}
