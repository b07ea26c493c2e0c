//! A JSON line of rtl_433. Its `data` has no CRCs between the blocks; the rest depends on the release.
//!
//! | release        | format A                             | format B                        |
//! |----------------|--------------------------------------|---------------------------------|
//! | 20.11 to 23.11 | L is 2 too small, the last CRC stays | sound                           |
//! | 24.10          | sound                                | lacks its last 2 bytes: refused |
//! | from 25.02     | sound                                | L still counts the CRC          |
//!
//! All of them put the second block of a long frame B in the wrong place, so such a frame is refused.

use super::{Heard, Reception, Refusal, Source, Time, json, text};
use crate::bytes::crc16;
use crate::wmbus::Framing;

/// Bytes of format A's first block, and of each further one, without the CRC.
const FIRST_A: usize = 10;
const BLOCK_A: usize = 16;
/// The highest L of a frame B of one block.
const SHORT_B: u8 = 127;

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let event = json::parse(message)?;
    for (name, wanted) in [("model", "Wireless-MBus"), ("mic", "CRC")] {
        let value = json::required(&event, name)?;
        if value != wanted {
            return Err(Refusal::wrong(name, value, wanted));
        }
    }
    let time = match json::text(&event, "time")? {
        // When it reads a file, it tells the position in it: `@0.25s`.
        Some(time) if !time.starts_with('@') => Time::parse_unix(time).map_or_else(|| text::time("time", time), Ok)?,
        _ => Time::Unknown,
    };
    let (level, snr_db) = (json::decibels(&event, "rssi")?, json::decibels(&event, "snr")?);
    let reception = Reception { heard_at: time, level, snr_db, ..Reception::default() };
    Heard::wmbus(Source::Rtl433, telegram(json::required(&event, "data")?)?, Framing::Stripped, time, reception)
}

/// The telegram without a CRC, and with a length byte that fits.
fn telegram(digits: &str) -> Result<Vec<u8>, Refusal> {
    let unfit =
        || Refusal::wrong("data", digits, "a whole telegram; rtl_433 spoils some of format B, rtl_wmbus does not");
    let data = text::bytes("data", digits)?;
    let (length, rest) = data.split_first().ok_or_else(unfit)?;
    let rest = match rest.len().cast_signed() - isize::from(*length) {
        0 => rest,
        -2 if *length <= SHORT_B => rest,
        4 => without_crc(rest)?,
        _ => return Err(unfit()),
    };
    Ok([&[u8::try_from(rest.len()).map_err(|_| unfit())?], rest].concat())
}

/// What follows L in format A, without the CRC of the last block.
fn without_crc(rest: &[u8]) -> Result<&[u8], Refusal> {
    let sound = rest.split_last_chunk().filter(|(data, crc)| {
        let last = data.get(FIRST_A - 1..).and_then(|blocks| blocks.chunks(BLOCK_A).next_back());
        last.is_some_and(|block| crc16(block) == u16::from_be_bytes(**crc))
    });
    sound.map(|(data, _)| data).ok_or(crate::wmbus::Refusal::BadCrc(rest.len().saturating_sub(1)).into())
}
