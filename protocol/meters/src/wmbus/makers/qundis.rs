//! The walk-by record of Qundis and Siemens, which has all values of its telegram.
//!
//! ```text
//!   07 79 address                       the meter, where an adapter sends for it
//!   0D FF 5F 35 | 00 82 ACC 00 flag     flag 35: the 48 bytes that follow are encrypted as in mode 5, by the meter's address
//!               | ? ? 07 kind VIF | error date | value | due date | its value | month's end | its value | 12 months, filler
//! ```
//!
//! The device type in the address changes only the last two digits of the decrypted value, so it must be that of the record's kind.

use super::writer::{DUE, NOW, Writer, is_date_or_none, vif};
use crate::bytes::Cursor;
use crate::wmbus::cipher::{self, AesKey};
use crate::wmbus::refusal::Refusal;
use crate::wmbus::sender::{Sender, WireAddress, in_link_order};

const CLEAR: u8 = 0x00;
const ENCRYPTED: u8 = 0x35;
/// The kinds of record.
const ALLOCATOR: u8 = 0xB0;
const HEAT: u8 = 0xC0;
const WATER: u8 = 0xC1;
/// The storage number of the month's end in the same meters' standard telegrams.
const MONTH: u64 = 17;

/// The record, and what stands around it.
#[derive(Debug, Clone, Copy)]
pub(in crate::wmbus) struct WalkBy<'a> {
    /// The meter behind an adapter.
    pub(super) meter: Option<WireAddress>,
    access: u8,
    flag: u8,
    data: [u8; 48],
    /// Standard records.
    behind: &'a [u8],
}

impl<'a> WalkBy<'a> {
    /// The record at the front of `body`, if it is there.
    pub(in crate::wmbus) fn of(sender: &Sender, body: &'a [u8]) -> Option<Self> {
        if !sender.is_by(&[b"QDS", b"LSE"]) {
            return None;
        }
        let mut cursor = Cursor::new(body);
        let mut meter = None;
        if let Some(address) = body.strip_prefix(&[0x07, 0x79]) {
            cursor = Cursor::new(address);
            meter = Some(in_link_order(cursor.array()?));
        }
        let [0x0D, 0xFF, 0x5F, 0x35, 0x00, 0x82, access, _, flag] = cursor.array()? else { return None };
        Some(Self { meter, access, flag, data: cursor.array()?, behind: cursor.rest() })
    }

    pub(in crate::wmbus) const fn is_encrypted(&self) -> bool {
        self.flag == ENCRYPTED
    }

    /// Its values as standard records, and the records behind it. `sender` is the address in the headers.
    pub(super) fn records(mut self, sender: &WireAddress, key: Option<&AesKey>) -> Result<Vec<u8>, Refusal> {
        let meter = self.meter.unwrap_or(*sender);
        let misfit = match (self.flag, key) {
            (CLEAR, _) => Refusal::Layout,
            (ENCRYPTED, Some(key)) => {
                cipher::decrypt_cbc(key, &cipher::mode5_iv(&meter, self.access), &mut self.data);
                Refusal::WrongKey
            }
            (ENCRYPTED, None) => return Err(Refusal::NoKey),
            _ => return Err(Refusal::Layout),
        };
        let mut records = values(&self.data).ok_or(misfit)?;
        if self.is_encrypted() && !is_of_device(&self.data, Sender::of(meter).medium) {
            return Err(Refusal::Layout);
        }
        records.extend_from_slice(self.behind);
        Ok(records)
    }
}

/// The data have no check of their own. Their constant, kind, VIF and three dates fit less than once in a million by chance.
fn values(data: &[u8]) -> Option<Vec<u8>> {
    let mut cursor = Cursor::new(data);
    let [_, _, 0x07, kind, unit] = cursor.array()? else { return None };
    if !matches!((kind, unit), (ALLOCATOR, vif::ALLOCATOR_UNITS) | (HEAT, 0x00..=0x0F) | (WATER, 0x10..=0x17)) {
        return None;
    }
    let mut dated = || Some((cursor.array().filter(|date| is_date_or_none(*date))?, cursor.array()?));
    let (error_date, now) = dated()?;
    let (due_date, due) = dated()?;
    let (month_end, month) = dated()?;
    let writer = Writer::default().bcd(NOW, unit, now).date(DUE, due_date).bcd(DUE, unit, due);
    Some(writer.date(MONTH, month_end).bcd(MONTH, unit, month).error_date(error_date).finish())
}

/// Whether the plain `data` are of the kind that a device of this type sends.
const fn is_of_device(data: &[u8; 48], medium: u8) -> bool {
    let [_, _, _, kind, ..] = *data;
    matches!((kind, medium), (ALLOCATOR, 0x08) | (HEAT, 0x04 | 0x0A..=0x0D) | (WATER, 0x06 | 0x07 | 0x15 | 0x16))
}
