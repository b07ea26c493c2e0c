//! A line of rtl_wmbus, or of ESPHome in its form. The telegram has no CRCs, and its length byte fits.
//!
//! ```text
//!   [algorithm;]mode;CRC ok;3-of-6 ok;local time;packet RSSI;current RSSI;id;0xHEX[;0xHEX]     rtl_wmbus
//!   mode;1;1;UTC;dBm;;;0xHEX                                                                  ESPHome
//! ```

use super::{Heard, Reception, Refusal, Sender, Source, hex, text};
use crate::wmbus::Framing;

const FORM: &str = "the 8 columns of rtl_wmbus, with one telegram";
const COLUMNS: usize = 8;

/// The line from its mode on. With `-v` the demodulator's name stands before it.
fn from_mode(line: &str) -> &str {
    ["rla;", "t2a;"].into_iter().find_map(|algorithm| line.strip_prefix(algorithm)).unwrap_or(line)
}

pub(super) fn has_form(line: &str) -> bool {
    let [mode, b'1', b';', b'0' | b'1', b';', b'0' | b'1', b';', ..] = from_mode(line).as_bytes() else { return false };
    b"CSTcst".contains(mode)
}

/// The line up to the end of its first telegram, and the further ones.
pub(super) fn telegrams(line: &str) -> (&str, impl Iterator<Item = &str>) {
    let further = from_mode(line).splitn(COLUMNS + 1, ';').nth(COLUMNS);
    let first = further.and_then(|further| line.strip_suffix(further)?.strip_suffix(';')).unwrap_or(line);
    (first, further.unwrap_or_default().split(';').filter(|telegram| !telegram.is_empty()))
}

pub(super) fn parse(line: &str) -> Result<Heard, Refusal> {
    let [.., telegram] = text::columns::<COLUMNS>(from_mode(line), FORM)?;
    parse_with(line, telegram)
}

/// A `telegram` that was heard as the `line` tells.
pub(super) fn parse_with(line: &str, telegram: &str) -> Result<Heard, Refusal> {
    let [_mode, crc, coding, time, signal, _noise, _id, _] = text::columns(from_mode(line), FORM)?;
    for (check, result) in [("CRC", crc), ("3-of-6", coding)] {
        if result != "1" {
            return Err(Refusal::FailedCheck(check));
        }
    }
    let heard_at = text::time("the time", time)?.if_set();
    let reception = Reception { heard_at, ..reception(signal)? };
    Heard::wmbus(Source::RtlWmbus, hex::bytes("the telegram", telegram)?, Framing::Stripped, heard_at, reception)
}

pub(super) fn sender(line: &str) -> Option<Sender> {
    let columns: Vec<_> = from_mode(line).split(';').take(COLUMNS).collect();
    let [_mode, "1", "1", _time, _signal, _noise, id, rest @ ..] = columns.as_slice() else { return None };
    rest.first().and_then(|telegram| hex::sender(telegram)).or_else(|| text::meter("the id", id).ok())
}

/// The level of an SDR is never negative, and dBm always are.
fn reception(signal: &str) -> Result<Reception, Refusal> {
    if signal.is_empty() {
        return Ok(Reception::default());
    }
    let number = signal.parse::<f64>().ok().filter(|number| (-255.0..=f64::from(u32::MAX)).contains(number));
    let number = number.ok_or_else(|| Refusal::wrong("the packet RSSI", signal, "a level or dBm"))?;
    let rssi_dbm = Some(number).filter(|number| *number < 0.0);
    Ok(Reception { rssi_dbm, level: rssi_dbm.is_none().then_some(number), ..Reception::default() })
}
