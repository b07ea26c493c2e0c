//! A raw message of FHEM's module WMBUS, alone or in a line of its log or of `list`.
//!
//! ```text
//!   b HEX [LQI] ::dBm       of a CUL, with CRCs; bY for format B
//!   bAMB HEX ::dBm          of an Amber, without CRCs; its length byte counts the RSSI byte too
//! ```

use super::{Heard, Reception, Refusal, Sender, Source, Time, cul, hex, text};
use crate::wmbus::Framing;

/// What stands before a message that has no signal strength.
const LABELS: [&str; 3] = ["RAWMSG", "WMBUS raw msg", "WMBUS Unknown device"];
/// Hex digits of the link header.
const SHORTEST: usize = 20;

struct Raw<'a> {
    framing: Framing,
    digits: &'a str,
    signal: Option<&'a str>,
}

fn raw(line: &str) -> Option<Raw<'_>> {
    line.split_whitespace().find_map(|word| {
        let word = word.trim_end_matches(',');
        let (message, signal) = word.split_once("::").map_or((word, None), |(message, dbm)| (message, Some(dbm)));
        let of_amber = message.strip_prefix("bAMB").map(|digits| (Framing::Stripped, digits));
        let (framing, digits) = of_amber.or_else(|| cul::parts(message))?;
        let is_marked = signal.is_some() || of_amber.is_some() || LABELS.iter().any(|label| line.contains(label));
        let is_hex = digits.len() >= SHORTEST && digits.bytes().all(|sign| sign.is_ascii_hexdigit());
        (is_hex && is_marked).then_some(Raw { framing, digits, signal })
    })
}

pub(super) fn has_form(line: &str) -> bool {
    !line.starts_with(['{', '[', '"']) && raw(line).is_some()
}

pub(super) fn parse(line: &str) -> Result<Heard, Refusal> {
    let raw = raw(line).ok_or_else(|| Refusal::wrong("the line", line, "b, hex digits, :: and dBm"))?;
    let rssi_dbm = raw.signal.map(|signal| text::decibels("the RSSI", signal)).transpose()?;
    let mut bytes = text::bytes("the telegram", raw.digits)?;
    if let (Framing::Stripped, Some(length)) = (raw.framing, bytes.first_mut()) {
        *length = length.saturating_sub(1);
    }
    let length = raw.framing.length(&bytes).unwrap_or(bytes.len());
    match (bytes.len().cast_signed() - length.cast_signed(), rssi_dbm) {
        // Of a CUL that adds no RSSI, FHEM has taken the last byte of the CRC for one.
        (-1, Some(dbm)) if raw.framing != Framing::Stripped => bytes.push(cul::cc1101_byte(dbm)),
        (1 | 2, _) => bytes.truncate(length),
        _ => {}
    }
    let is_signal = raw.digits.len() / 2 >= length;
    let heard_at = logged_at(line).unwrap_or_default();
    let reception = Reception { heard_at, rssi_dbm: rssi_dbm.filter(|_| is_signal), ..Reception::default() };
    Heard::wmbus(Source::Fhem, bytes, raw.framing, heard_at, reception)
}

pub(super) fn sender(line: &str) -> Option<Sender> {
    hex::sender(raw(line)?.digits)
}

/// Its logs begin a line with `2026.11.03 07:15:07` or `2026-11-03_07:15:07`.
fn logged_at(line: &str) -> Option<Time> {
    Time::parse(&line.get(..19)?.replace('.', "-").replace('_', " "))
}
