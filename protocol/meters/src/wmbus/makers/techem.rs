//! Techem's layout behind control information A0 to A2.
//!
//! ```text
//!   heat         flags | due date(2) | due value(3) | ? | use since(3)
//!   water        flags | due date(2) | due value(2) | today(2) | use since(2)
//!   version 50   flags | ? | today(2) | total(3)
//!   allocator    the same; versions 69 and 94 go on with room and radiator temperature, one byte later if the flags are 0F
//! ```
//!
//! A meter's total is the sum of both values. An allocator starts again at zero.

use super::writer::{DUE, NOW, Writer, packed_date, vif};
use crate::bytes::Cursor;
use crate::wmbus::sender::{Sender, medium};

/// Techem's own device types.
const HEAT: u8 = 0x43;
const HEAT_IN_JOULES: u8 = 0xC3;
const WARM_WATER: u8 = 0x62;
const COLD_WATER: u8 = 0x72;
const ALLOCATOR: u8 = 0x80;

/// The one version of [`HEAT_IN_JOULES`] whose scale is known.
const IN_MEGAJOULES: u8 = 0x27;
/// The version of water meters that sends its total.
const WITH_TOTAL: u8 = 0x50;

pub(super) fn is_maker(sender: &Sender) -> bool {
    sender.is_by(&[b"TCH"])
}

/// `sender` with the standard's device type in place of Techem's own.
pub(super) fn with_standard_medium(sender: Sender) -> Sender {
    let medium = match sender.medium {
        _ if !is_maker(&sender) => return sender,
        HEAT | HEAT_IN_JOULES => medium::HEAT,
        WARM_WATER => medium::WARM_WATER,
        COLD_WATER => medium::COLD_WATER,
        ALLOCATOR => medium::ALLOCATOR,
        other => other,
    };
    Sender { medium, ..sender }
}

/// The records of `body`; `device` has Techem's own device type.
pub(super) fn records(device: &Sender, body: &[u8]) -> Option<Vec<u8>> {
    let mut cursor = Cursor::new(body);
    let flags = cursor.byte()?;
    if matches!((device.medium, device.version), (WARM_WATER | COLD_WATER, WITH_TOTAL)) {
        let [_, t0, t1, v0, v1, v2] = cursor.array()?;
        let total = u32::from_le_bytes([v0, v1, v2, 0]);
        return packed_date([t0, t1]).map(|_| Writer::default().number(NOW, vif::HECTOLITRES, total).finish());
    }
    let writer = Writer::default().date(DUE, packed_date(cursor.array()?)?);
    let total = |writer: Writer, vif, (due, since)| writer.number(DUE, vif, due).number(NOW, vif, due + since);
    let writer = match (device.medium, device.version) {
        (HEAT, _) => total(writer, vif::KILOWATT_HOURS, long_values(&mut cursor)?),
        (HEAT_IN_JOULES, IN_MEGAJOULES) => total(writer, vif::MEGAJOULES, long_values(&mut cursor)?),
        (WARM_WATER | COLD_WATER, _) => total(writer, vif::HECTOLITRES, short_values(&mut cursor)?),
        (ALLOCATOR, version) => allocator(writer, version, flags, &mut cursor)?,
        _ => return None,
    };
    Some(writer.finish())
}

fn allocator(writer: Writer, version: u8, flags: u8, cursor: &mut Cursor<'_>) -> Option<Writer> {
    let (due, since) = short_values(cursor)?;
    let writer = writer.number(DUE, vif::ALLOCATOR_UNITS, due).number(NOW, vif::ALLOCATOR_UNITS, since);
    if !matches!(version, 0x69 | 0x94) {
        return Some(writer);
    }
    cursor.take(usize::from(flags == 0x0F))?;
    let mut temperature = || cursor.array().map(i16::from_le_bytes);
    Some(writer.number(NOW, vif::EXTERNAL_TEMP, temperature()?).number(NOW, vif::FLOW_TEMP, temperature()?))
}

/// The value at the due date and the use since, of three bytes each.
fn long_values(cursor: &mut Cursor<'_>) -> Option<(u32, u32)> {
    let [d0, d1, d2, _, s0, s1, s2] = cursor.array()?;
    Some((u32::from_le_bytes([d0, d1, d2, 0]), u32::from_le_bytes([s0, s1, s2, 0])))
}

/// The same of two bytes each. Today's date between them has its month in bits 9-12.
fn short_values(cursor: &mut Cursor<'_>) -> Option<(u32, u32)> {
    let [d0, d1, _, _, s0, s1] = cursor.array().filter(|[_, _, _, today, _, _]| today >> 1 & 0x0F <= 12)?;
    Some((u32::from_le_bytes([d0, d1, 0, 0]), u32::from_le_bytes([s0, s1, 0, 0])))
}
