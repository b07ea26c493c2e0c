//! Wireless M-Bus, from bytes to values.

mod layers;
mod makers;
mod properties;
mod samples;
mod values;

use meter_protocols::decoded::Values;
use meter_protocols::mbus::compact::Formats;
use meter_protocols::mbus::header::manufacturer;
use meter_protocols::profile::Catalogue;
use meter_protocols::wmbus::{Access, Framing, Key, Message, Refusal, Telegram};

use crate::common::bytes;

/// Joules.
const KWH: i64 = 3_600_000;

/// A frame without CRCs, of the device 90000001 of this maker, version and type.
fn frame(letters: &[u8; 3], [version, medium]: [u8; 2], data: &[u8]) -> Vec<u8> {
    let [m0, m1] = manufacturer(*letters).to_le_bytes();
    let length = u8::try_from(9 + data.len()).expect("a frame");
    [&[length, 0x44, m0, m1, 0x01, 0x00, 0x00, 0x90, version, medium], data].concat()
}

/// The same of a heat meter of no known maker.
fn heat_meter(data: &str) -> Vec<u8> {
    frame(b"XYZ", [1, 0x04], &bytes(data))
}

fn parse(wire: &[u8]) -> Result<Telegram<'_>, Refusal> {
    Telegram::parse(wire, Framing::detect(wire))
}

/// Opens a telegram of a receiver that may decrypt, without any known format.
fn open(wire: &[u8], keys: &[Key]) -> Result<Message, Refusal> {
    parse(wire)?.open(&Access { keys, formats: &Formats::new(), trusts_receiver: true })
}

fn values_of(message: &Message) -> Values {
    message.values(&Catalogue::builtin().mbus(None).expect("profiles")).expect("records")
}

/// Every value by its name.
fn named(message: &Message) -> Vec<(&'static str, i64)> {
    values_of(message).named().collect()
}

/// The values of a telegram that needs no key.
fn read(wire: &[u8]) -> Result<Vec<(&'static str, i64)>, Refusal> {
    open(wire, &[]).map(|message| named(&message))
}

/// The values of [`samples::RECORDS`].
fn sample_values() -> Vec<(&'static str, i64)> {
    vec![("energy", 4711 * KWH), ("volume", 123_456_000), ("supply_temp", 65_430), ("due_energy", 4000 * KWH)]
}
