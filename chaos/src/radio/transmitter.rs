//! One radio meter with its key.

use api_messages::admin::{KeyScope, MeterSpec, NewKey};
use test_support::wmbus::{Key, RadioMeter, Record, hex};

use crate::random::mix;

/// No real maker has these letters.
const MAKER: [u8; 3] = *b"XYZ";

#[derive(Debug, Clone, Copy)]
pub struct Transmitter {
    meter: RadioMeter,
    key: Key,
}

impl Transmitter {
    /// Each `serial` has a key of its own.
    pub fn new(seed: u64, serial: u32, medium: u8) -> Self {
        let half = mix(mix(seed) ^ u64::from(serial));
        let key = (u128::from(half) << 64 | u128::from(mix(half))).to_le_bytes();
        Self { meter: RadioMeter { serial, maker: MAKER, medium }, key }
    }

    pub fn address(&self) -> String {
        self.meter.address()
    }

    pub fn serial_number(&self) -> String {
        format!("{:08}", self.meter.serial)
    }

    /// In security mode 5 if its serial number is even, else in mode 7. `counter` has to rise from telegram to telegram.
    pub fn telegram(&self, counter: u32, records: &[Record]) -> Vec<u8> {
        if self.meter.serial.is_multiple_of(2) {
            self.meter.mode5(&self.key, counter as u8, records)
        } else {
            self.meter.mode7(&self.key, counter, records)
        }
    }

    pub fn spec(&self, name: &str, source: &str, interval_s: u32) -> MeterSpec {
        let [name, line, dialect] = [name, source, "wmbus"].map(str::to_owned);
        MeterSpec { name, line, dialect, address: self.address(), interval_s, ..MeterSpec::default() }
    }

    pub fn key(&self) -> NewKey {
        let scope = KeyScope { serial_number: self.serial_number(), ..KeyScope::default() };
        NewKey { scope: Some(scope), key: hex(&self.key) }
    }
}
