//! Which meter sends what, and when. All follows from a telegram's number, so nothing is kept.
//!
//! The meters send in turn, round after round. A batch has neighbouring meters, and so the same gateways in every round.

use std::ops::Range;
use std::time::Duration;

use test_support::wmbus::{HEAT, Record};

use super::Options;
use crate::clock::Stamp;
use crate::radio::{LATENCY_MS, Source, Transmitter, message};

const SOURCE: &str = "city";
const FIRST_SERIAL: u32 = 10_000_000;
const METERS_PER_GATEWAY: u64 = 1_000;
/// Fewer than hearth lists.
const GATEWAYS_MAX: u64 = 4_000;

#[derive(Debug)]
pub(super) struct Traffic {
    pub(super) options: Options,
    seed: u64,
    /// The first telegram reaches its gateways.
    pub(super) began: Stamp,
}

/// What one telegram says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Sent {
    /// Unix ms.
    pub(super) at: i64,
    pub(super) watt_hours: u32,
    pub(super) litres: u32,
}

fn transmitter(seed: u64, meter: u32) -> Transmitter {
    Transmitter::new(seed, FIRST_SERIAL + meter, HEAT)
}

/// A meter's name is its number.
pub(super) fn source(options: &Options, seed: u64) -> Source {
    let spec = |meter: u32| transmitter(seed, meter).spec(&format!("m{meter}"), SOURCE, options.interval_s);
    let keys = (0..options.meters).map(|meter| transmitter(seed, meter).key()).collect();
    Source { name: SOURCE, meters: (0..options.meters).map(spec).collect(), keys }
}

impl Traffic {
    /// It begins now.
    pub(super) fn new(options: Options, seed: u64) -> Self {
        Self { options, seed, began: Stamp::now() }
    }

    pub(super) fn telegrams(&self) -> u64 {
        u64::from(self.options.rate) * u64::from(self.options.seconds)
    }

    pub(super) fn batches(&self) -> impl Iterator<Item = Range<u64>> + use<> {
        let (all, size) = (self.telegrams(), self.options.batch);
        (0..all).step_by(size as usize).map(move |first| first..all.min(first + u64::from(size)))
    }

    /// From the beginning until the gateways have this telegram.
    pub(super) fn due(&self, number: u64) -> Duration {
        Duration::from_micros(number * 1_000_000 / u64::from(self.options.rate))
    }

    /// The name of one of the gateways that hear this telegram.
    pub(super) fn gateway(&self, number: u64, copy: u32) -> String {
        format!("g{}", (number % u64::from(self.options.meters) / METERS_PER_GATEWAY + u64::from(copy)) % GATEWAYS_MAX)
    }

    pub(super) fn body(&self, batch: Range<u64>) -> String {
        batch.map(|number| self.message(number)).collect()
    }

    /// The telegrams of one meter that give its readings: the earliest of each slot, with the begin of that.
    pub(super) fn readings(&self, meter: u32) -> impl Iterator<Item = (i64, Sent)> {
        let (interval, mut last) = (i64::from(self.options.interval_s) * 1_000, None);
        let numbers = (u64::from(meter)..self.telegrams()).step_by(self.options.meters as usize);
        let slotted = numbers.map(|number| self.sent(number)).map(move |sent| (sent.at / interval * interval, sent));
        slotted.filter(move |(slot, _)| last.replace(*slot) != Some(*slot))
    }

    fn meter_and_round(&self, number: u64) -> (u32, u32) {
        let meters = u64::from(self.options.meters);
        ((number % meters) as u32, (number / meters) as u32)
    }

    fn sent(&self, number: u64) -> Sent {
        let (meter, round) = self.meter_and_round(number);
        let at = self.began.after(self.due(number)).wall / 1_000 - LATENCY_MS;
        Sent { at, watt_hours: 100 * meter + 10 * round, litres: meter + round }
    }

    fn message(&self, number: u64) -> String {
        let ((meter, round), Sent { at, watt_hours, litres }) = (self.meter_and_round(number), self.sent(number));
        let records = [
            Record::watt_hours(watt_hours),
            Record::litres(litres),
            Record::supply_temp(6_500),
            Record::return_temp(4_000),
        ];
        message(&transmitter(self.seed, meter).telegram(round + 1, &records), at, -60 - i64::from(meter % 40))
    }
}
