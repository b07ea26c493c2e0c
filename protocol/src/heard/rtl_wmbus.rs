//! A line of rtl_wmbus. The telegram has no CRCs, and its length byte fits.
//!
//! ```text
//!   [algorithm;]mode;CRC ok;3-of-6 ok;local time;packet RSSI;current RSSI;id;0xHEX
//! ```

use super::{Heard, Reception, Refusal, Source, text};
use crate::wmbus::Framing;

const FORM: &str = "the 8 columns of rtl_wmbus, with one telegram";

/// The line from its mode on. With `-v` the demodulator's name stands before it.
fn from_mode(line: &str) -> &str {
    ["rla;", "t2a;"].into_iter().find_map(|algorithm| line.strip_prefix(algorithm)).unwrap_or(line)
}

pub(super) fn has_form(line: &str) -> bool {
    matches!(from_mode(line).as_bytes(), [b'C' | b'S' | b'T', b'1', b';', b'0' | b'1', b';', b'0' | b'1', b';', ..])
}

pub(super) fn parse(line: &str) -> Result<Heard, Refusal> {
    let [_mode, crc, coding, time, level, _noise, _id, telegram] = text::columns(from_mode(line), FORM)?;
    for (check, result) in [("CRC", crc), ("3-of-6", coding)] {
        if result != "1" {
            return Err(Refusal::FailedCheck(check));
        }
    }
    let level: u32 = level.parse().map_err(|_| Refusal::wrong("the packet RSSI", level, "a whole number"))?;
    let bytes = text::bytes("the telegram", telegram.strip_prefix("0x").unwrap_or(telegram))?;
    let reception = Reception { level: Some(level.into()), ..Reception::default() };
    Heard::wmbus(Source::RtlWmbus, bytes, Framing::Stripped, text::time("the time", time)?, reception)
}
