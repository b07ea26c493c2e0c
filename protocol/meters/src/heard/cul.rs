//! A line of a CUL stick. The telegram has its CRCs. LQI and RSSI follow if the stick was set to `X21`.
//!
//! ```text
//!   b HEX [LQI RSSI]     format A
//!   bY HEX [LQI RSSI]    format B
//! ```

use super::{Heard, Reception, Refusal, Source, Time, text};
use crate::wmbus::Framing;

/// Hex digits of the link header.
const SHORTEST: usize = 20;
/// What the CC1101 adds to the signal strength, dB. It counts in halves.
const RSSI_OFFSET: f64 = 74.0;

/// The signal strength in the RSSI byte of that radio chip.
pub(crate) fn cc1101_dbm(rssi: u8) -> f64 {
    f64::from(rssi.cast_signed()) / 2.0 - RSSI_OFFSET
}

/// The byte that stands for a signal strength.
pub(super) fn cc1101_byte(dbm: f64) -> u8 {
    (((dbm + RSSI_OFFSET) * 2.0) as i8).cast_unsigned()
}

pub(super) fn parts(line: &str) -> Option<(Framing, &str)> {
    let rest = line.strip_prefix('b')?;
    Some(rest.strip_prefix('Y').map_or((Framing::A, rest), |rest| (Framing::B, rest)))
}

/// `b` is a hex digit itself, but with it the digits are no whole bytes.
pub(super) fn has_form(line: &str) -> bool {
    parts(line).is_some_and(|(framing, digits)| {
        let is_hex = digits.len() >= SHORTEST && digits.bytes().all(|sign| sign.is_ascii_hexdigit());
        is_hex && (framing == Framing::B || digits.len().is_multiple_of(2))
    })
}

pub(super) fn parse(line: &str) -> Result<Heard, Refusal> {
    let (framing, digits) = parts(line).ok_or_else(|| Refusal::wrong("the line", line, "b or bY, and hex digits"))?;
    let mut bytes = text::bytes("the telegram", digits)?;
    let mut reception = Reception::default();
    if let Some(length) = framing.length(&bytes)
        && let Some(&[_quality, rssi]) = bytes.get(length..)
    {
        reception.rssi_dbm = Some(cc1101_dbm(rssi));
        bytes.truncate(length);
    }
    Heard::wmbus(Source::Cul, bytes, framing, Time::Unknown, reception)
}
