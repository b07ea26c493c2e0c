//! The messages of Elvaco's CMi41xx modules as standard records. The first byte names the format, and records follow.
//!
//! "Scheduled extended" packs several values into one record of the maker:
//!
//! ```text
//!   07 FF A0 scales | supply(2) return(2) flow(2) power(2)      scales: bits 6-4 of power, bits 2-0 of flow, as in their VIFs
//!   06 FF 21        | errors(2) id(4)
//!   07 FF 21        | errors(4) id(4)
//!   0D FF 21 E9     | errors(1) address(8)
//! ```

use super::Refusal;
use super::records::{self, Record};
use crate::bytes::{bcd_decode, bcd_encode};

/// Formats whose record of energy behind the clock is that of last midnight, with or without a storage number.
const DAILY_REDUNDANT: [u8; 6] = [0x03, 0x08, 0x12, 0x18, 0x21, 0x27];
/// Formats that have only the registers of last midnight, in storage 1 and without its date.
const DAILY: [u8; 2] = [0x47, 0x4A];
/// Its time is that of the maximum, although it is written as the clock.
const MAXIMUM_FLOW: u8 = 0x46;

/// Bits of a DIF.
const FUNCTION: u8 = 0x30;
const MAXIMUM: u8 = 0x10;
const STORAGE_1: u8 = 0x40;

const DATE_TIME: u8 = 0x6D;
const ERROR_FLAGS: [u8; 2] = [0xFD, 0x17];

/// The standard records that `payload` stands for.
pub(super) fn records(payload: &[u8]) -> Result<Vec<u8>, Refusal> {
    let Some((format, data @ [_, ..])) = payload.split_first() else { return Err(Refusal::Truncated(payload.len())) };
    let mut standard = Vec::with_capacity(2 * data.len());
    let mut is_behind_clock = false;
    for record in records::split(data)? {
        let is_clock = record.vif == [DATE_TIME];
        let is_of_midnight = DAILY_REDUNDANT.contains(format) && is_behind_clock && record.vif != ERROR_FLAGS;
        let bits = if is_of_midnight {
            STORAGE_1
        } else if is_clock && *format == MAXIMUM_FLOW {
            MAXIMUM
        } else {
            0
        };
        standard.extend(unpacked(&record).unwrap_or_else(|| with_bits(&record, bits)));
        if is_clock && DAILY.contains(format) {
            standard.extend(last_midnight(&record).into_iter().flatten());
        }
        is_behind_clock |= is_clock;
    }
    Ok(standard)
}

fn with_bits(record: &Record<'_>, bits: u8) -> Vec<u8> {
    let mut bytes = [record.dif, record.vif, record.value].concat();
    if let Some(dif) = bytes.first_mut() {
        *dif |= bits;
    }
    bytes
}

/// The date of storage 1 by a valid `clock`. Bit 7 of the minute marks an invalid one, and the hour shares its byte with the century.
fn last_midnight(clock: &Record<'_>) -> Option<[u8; 6]> {
    let (&[dif @ 0x04], &[0..0x80, hour, day, month]) = (clock.dif, clock.value) else { return None };
    Some([dif | STORAGE_1, DATE_TIME, 0, hour & 0xE0, day, month])
}

/// The records that are packed into `record`, if it is such a one. They are in the error state if it is.
fn unpacked(record: &Record<'_>) -> Option<Vec<u8>> {
    let function = record.dif.first()? & FUNCTION;
    let plain = |coding: u8, vif: &[u8], value: &[u8]| [&[function | coding], vif, value].concat();
    match (record.vif, record.value) {
        (&[0xFF, 0xA0, scales], values @ [_, _, _, _, _, _, _, _]) => {
            let vifs = [0x59, 0x5D, 0x38 | scales & 0x07, 0x28 | scales >> 4 & 0x07];
            Some(vifs.into_iter().zip(values.chunks(2)).flat_map(|(vif, value)| plain(0x02, &[vif], value)).collect())
        }
        ([0xFF, 0x21], [0xE9, errors, address @ ..]) => {
            Some([plain(0x01, &ERROR_FLAGS, &[*errors]), plain(0x07, &[0x79], address)].concat())
        }
        ([0xFF, 0x21], value) if matches!(value.len(), 6 | 8) => {
            let (errors, id) = value.split_last_chunk()?;
            Some([plain(errors.len() as u8, &ERROR_FLAGS, errors), plain(0x0C, &[0x78], &id_in_bcd(*id)?)].concat())
        }
        _ => None,
    }
}

/// Only the manual of the CMi4111 says that the id is binary. Bytes that would have more than eight digits so are BCD.
fn id_in_bcd(id: [u8; 4]) -> Option<Vec<u8>> {
    bcd_encode(u32::from_le_bytes(id).into(), id.len()).or_else(|| bcd_decode(&id).map(|_| id.to_vec()))
}
