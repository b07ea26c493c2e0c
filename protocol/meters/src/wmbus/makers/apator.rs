//! Apator's layouts: the radio module AT-WMBUS-16-2 of water meters, and the allocators E-ITN 30 and E-ITN 40.
//!
//! ```text
//!   water        0F | status(7) | tag value | tag value | ..               tag 10: litres(4)
//!   E-ITN 30     A0 | season(3) | due units(2) | day of a broken seal(2) | units(2) | today(2) | two mean temperatures(4)
//!                B6 length bytes, before the same: not read
//!   E-ITN 40     A0 | 2 bytes | season(2) | months(36) | units(2) | due units(2) | earlier years(4) | today(2) | 4 bytes
//! ```

use super::writer::{DUE, NOW, Writer, packed_date, vif};
use crate::bytes::Cursor;
use crate::mbus::encryption::DECRYPTED;
use crate::wmbus::sender::{Sender, medium};

const VOLUME: u8 = 0x10;
const E_ITN_30: u8 = 0x04;
const E_ITN_40: [u8; 2] = [0x09, 0x0D];

pub(super) fn is_water_meter(sender: &Sender, body: &[u8]) -> bool {
    let is_model = matches!((sender.version, sender.medium), (0x05, medium::WARM_WATER | medium::WATER));
    is_model && sender.is_by(&[b"APA"]) && matches!(without_fillers(body), [0x0F | 0x80, ..])
}

fn without_fillers(body: &[u8]) -> &[u8] {
    body.strip_prefix(&DECRYPTED).unwrap_or(body)
}

pub(super) fn water_meter(body: &[u8]) -> Option<Vec<u8>> {
    let mut cursor = Cursor::new(without_fillers(body).get(8..)?);
    loop {
        match cursor.byte()? {
            VOLUME => {
                let litres = u32::from_le_bytes(cursor.array()?);
                return Some(Writer::default().number(NOW, vif::LITRES, litres).finish());
            }
            tag => cursor.take(value_length(tag)?)?,
        };
    }
}

/// The bytes behind a tag. Nothing behind an unknown one can be found.
const fn value_length(tag: u8) -> Option<usize> {
    Some(match tag {
        0xA2 | 0xA5 | 0xA9 | 0xAF => 1,
        0x11 | 0x41 | 0x43 | 0xA7 | 0xA8 | 0xAA..=0xAD | 0xB4 => 2,
        0x01 | 0x44 | 0xA6 | 0xB6..=0xC7 | 0xD0 | 0xD3 => 3,
        0x00 | 0x42 | 0xA0 | 0xA1 | 0xA4 | 0xF0 => 4,
        0xB0 => 5,
        0x40 | 0x8B | 0x8C => 6,
        0x8E | 0xA3 => 7,
        0xB1 | 0xB3 => 8,
        0x8A => 9,
        0x80..=0x84 | 0x86 | 0x87 => 10,
        0x85 | 0x88 | 0x8F => 11,
        0xB2 | 0xB5 => 16,
        // A byte, and the volumes of 2 to 13 months.
        0x71..=0x7C => 1 + 4 * (tag as usize - 0x6F),
        _ => return None,
    })
}

pub(super) fn is_allocator(sender: &Sender) -> bool {
    let is_model = sender.version == E_ITN_30 || E_ITN_40.contains(&sender.version);
    is_model && sender.medium == medium::ALLOCATOR && sender.is_by(&[b"APA", b"APT"])
}

pub(super) fn allocator(sender: &Sender, kind: u8, body: &[u8]) -> Option<Vec<u8>> {
    let data = match (kind, body) {
        (0xB6, [length, rest @ ..]) => rest.get(usize::from(*length)..)?.strip_prefix(&[0xA0])?,
        _ => body,
    };
    if sender.version == E_ITN_30 { e_itn_30(data) } else { e_itn_40(data) }
}

fn e_itn_40(data: &[u8]) -> Option<Vec<u8>> {
    let [.., n0, n1, d0, d1, _, _, _, _, t0, t1, _, _, _, _]: [u8; 54] = data.try_into().ok()?;
    packed_date([t0, t1]).filter(|today| *today != [0, 0])?;
    let writer = Writer::default().number(NOW, vif::ALLOCATOR_UNITS, u16::from_le_bytes([n0, n1]));
    Some(writer.number(DUE, vif::ALLOCATOR_UNITS, u16::from_le_bytes([d0, d1])).finish())
}

fn e_itn_30(data: &[u8]) -> Option<Vec<u8>> {
    let [_, _, _, d0, d1, s0, s1, n0, n1, t0, t1, ..]: [u8; 15] = data.try_into().ok()?;
    packed_date([t0, t1])?;
    let is_seal_broken = packed_date([s0, s1])? != [0, 0];
    let writer =
        Writer::default().errors(is_seal_broken.into()).number(NOW, vif::ALLOCATOR_UNITS, u16::from_le_bytes([n0, n1]));
    Some(writer.number(DUE, vif::ALLOCATOR_UNITS, u16::from_le_bytes([d0, d1])).finish())
}
