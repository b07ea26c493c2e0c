//! The payload of GWF's modules for water and gas meters, as a header and standard records.
//!
//! ```text
//!   type | manufacturer(2) id(4) medium status | age(2) | VIF volume(4) | alarms battery | CRC(2)
//! ```

use super::Refusal;
use super::records::Records;
use crate::mbus::header::{Header, Status};
use metering_model::meter::Quality;

/// Bytes before the CRC, which may be left out.
const LENGTH: usize = 18;
/// The module sends the last volume that it could read. Beyond so many minutes, the time of the uplink is not that of the value.
const MOST_AGE: u16 = 60;
/// The bit of the alarms.
const LOW_BATTERY: u8 = 0x20;

/// The records, and the doubts that they cannot hold.
pub(super) fn records(payload: &[u8]) -> Result<(Records, Quality), Refusal> {
    let (data, crc) = payload.split_first_chunk::<LENGTH>().ok_or(Refusal::Truncated(payload.len()))?;
    let [kind, m0, m1, i0, i1, i2, i3, medium, status, a0, a1, vif, v0, v1, v2, v3, alarms, _battery] = *data;
    let is_invalid = match kind {
        1 => status & 0x10 != 0,
        2 => matches!(status & 0x03, 1 | 2),
        _ => return Err(Refusal::Kind(0, kind)),
    };
    if !(0x10..=0x17).contains(&vif) {
        return Err(Refusal::Corrupt("its volume has no unit of volume"));
    }
    let header = Header {
        id: u32::from_le_bytes([i0, i1, i2, i3]),
        manufacturer: u16::from_le_bytes([m0, m1]),
        version: 0,
        medium,
        access: 0,
        status: Status(status),
    };
    let dif = if is_invalid { 0x34 } else { 0x04 };
    let is_damaged = !crc.is_empty() && crc != crc16_ccitt(data).to_le_bytes();
    let doubts = [
        (is_damaged, Quality::IMPLAUSIBLE),
        (u16::from_le_bytes([a0, a1]) > MOST_AGE, Quality::CLOCK_OFF),
        (alarms & LOW_BATTERY != 0, Quality::LOW_BATTERY),
    ];
    let doubts = doubts.into_iter().filter(|(is_so, _)| *is_so).fold(Quality::default(), |all, (_, one)| all.with(one));
    let data = vec![dif, vif, v0, v1, v2, v3, 0x02, 0x75, a0, a1];
    Ok((Records { meter: Some(header), status: header.status, data }, doubts))
}

/// Polynomial 1021, from FFFF, not reflected.
fn crc16_ccitt(bytes: &[u8]) -> u16 {
    let shift = |crc: u16, _| if crc & 0x8000 == 0 { crc << 1 } else { crc << 1 ^ 0x1021 };
    bytes.iter().fold(0xFFFF, |crc, byte| (0..8).fold(crc ^ u16::from(*byte) << 8, shift))
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_crc_has_the_check_value_of_its_catalogue_entry() {
        assert_eq!(super::crc16_ccitt(b"123456789"), 0x29B1);
    }
}
