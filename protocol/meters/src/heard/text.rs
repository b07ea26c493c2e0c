//! The parts that the messages of several sources have.

use super::{Refusal, Sender, Time};
use metering_model::meter::Address;

/// The longest frame with its CRCs, and what a receiver adds.
const MOST_BYTES: usize = 300;
/// The longest id of a gateway.
const MOST_ID: usize = 64;

/// The `N` columns of a line.
pub(super) fn columns<'a, const N: usize>(line: &'a str, expected: &'static str) -> Result<[&'a str; N], Refusal> {
    let columns: Vec<_> = line.splitn(N + 1, ';').collect();
    columns.try_into().map_err(|_| Refusal::wrong("the line", line, expected))
}

/// The bytes of a frame in hex digits.
pub(super) fn bytes(name: &'static str, digits: &str) -> Result<Vec<u8>, Refusal> {
    hex(digits, MOST_BYTES).ok_or_else(|| Refusal::wrong(name, digits, "at most 300 pairs of hex digits"))
}

/// The bytes of at `most` so many pairs of hex digits.
pub(super) fn hex(digits: &str, most: usize) -> Option<Vec<u8>> {
    let digit = |sign: u8| char::from(sign).to_digit(16).map(|digit| digit as u8);
    let (pairs, []) = digits.as_bytes().as_chunks() else { return None };
    (pairs.len() <= most).then(|| pairs.iter().map(|[high, low]| Some(digit(*high)? << 4 | digit(*low)?)).collect())?
}

pub(super) fn time(name: &'static str, text: &str) -> Result<Time, Refusal> {
    Time::parse(text).ok_or_else(|| Refusal::wrong(name, text, "a time such as 2026-11-03T06:15:07Z"))
}

/// The same, or a number that counts from 1970.
pub(super) fn any_time(name: &'static str, text: &str) -> Result<Time, Refusal> {
    let time = Time::parse(text).or_else(|| Time::parse_count(text));
    time.ok_or_else(|| {
        Refusal::wrong(name, text, "a time such as 2026-11-03T06:15:07Z, or Unix seconds or milliseconds")
    })
}

pub(super) fn decibels(name: &'static str, text: &str) -> Result<f64, Refusal> {
    let number = text.parse::<f64>().ok().filter(|number| number.abs() <= 255.0);
    number.ok_or_else(|| Refusal::wrong(name, text, "a number from -255 to 255"))
}

/// A LoRaWAN device by the hex digits of its DevEUI.
pub(super) fn device(name: &'static str, digits: &str) -> Result<Sender, Refusal> {
    let eui = hex(digits, size_of::<u64>()).and_then(|bytes| bytes.try_into().ok()).map(u64::from_be_bytes);
    eui.map(Sender::Device).ok_or_else(|| Refusal::wrong(name, digits, "16 hex digits"))
}

/// The id of a meter.
pub(super) fn id(name: &'static str, digits: &str) -> Result<u32, Refusal> {
    let id = hex(digits, size_of::<u32>()).and_then(|bytes| bytes.try_into().ok());
    id.map(u32::from_be_bytes).ok_or_else(|| Refusal::wrong(name, digits, "8 hex digits"))
}

/// A meter of which only the id is known.
pub(super) fn meter(name: &'static str, digits: &str) -> Result<Sender, Refusal> {
    let id = id(name, digits)?;
    Ok(Sender::Meter(Address::MbusSecondary { id, manufacturer: 0xFFFF, version: 0xFF, medium: 0xFF }))
}

/// A gateway's id, which is safe to show.
pub(super) fn gateway(name: &'static str, id: &str) -> Result<String, Refusal> {
    let is_sound = (1..=MOST_ID).contains(&id.len()) && id.bytes().all(|sign| sign.is_ascii_graphic());
    is_sound.then(|| id.to_owned()).ok_or_else(|| Refusal::wrong(name, id, "1 to 64 ASCII characters without spaces"))
}
