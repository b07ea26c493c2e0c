//! The bytes of the spool's file `spool.redb`: the numbers in table `meta`, and each record behind two checksums.
//!
//! ```text
//!   table "meta"       name -> u64
//!     version            1; 2 once it keeps acknowledged records
//!     spool              random, not zero: cursors and acknowledgements name the spool they belong to
//!     first              the first sequence not acknowledged; `next` where there is none
//!     next               the next sequence to give; only grows, also while the spool is empty
//!     bytes              bytes of the records not acknowledged, without their checksums
//!     kept, kept_bytes   version 2: the acknowledged records before `first` that are kept for replay
//!     check              crc32c of all other names and numbers
//!
//!   table "records"    sequence u64 -> checksums and one SpoolRecord
//!     0            4            8      9                       9 + head                  end
//!     +------------+------------+------+-----------------------+--------------------------+
//!     | crc32c of  | crc32c of  | head | meter, line, epoch,   | the reading, or why the  |
//!     | the record | the head   |      | node, slot, kind      | slot was missed          |
//!     +------------+------------+------+-----------------------+--------------------------+
//! ```
//!
//! Both checksums of a record begin with its sequence. The second one is for a record that is damaged behind its head: its
//! slot is still known, and can be marked as missed.

use api_messages::peer::spool_record::Content;
use api_messages::peer::{SpoolRecord, SpooledMiss};
use bytes::Bytes;
use prost::Message;
use redb::{Error, ReadableTable, Table, TableDefinition};

pub(super) const META: TableDefinition<&str, u64> = TableDefinition::new("meta");
pub(super) const RECORDS: TableDefinition<u64, &[u8]> = TableDefinition::new("records");
pub(super) const VERSION: u64 = 1;
/// The version of a file with a replay window. Only a leader at feature level 3 asks for one.
pub(super) const WINDOW_VERSION: u64 = 2;
pub(super) type Records<'t> = Table<'t, u64, &'static [u8]>;
/// The name of the checksum in table `meta`.
const CHECK: &str = "check";

/// Bytes before a record: two checksums and the length of its head.
const HEADER_BYTES: usize = 9;
/// Why a slot was missed whose record was damaged.
const SPOOL_DAMAGED: &str = meter_protocols::MissReason::SpoolDamaged.name();

/// The numbers in table `meta`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Meta {
    pub(super) version: u64,
    pub(super) spool: u64,
    pub(super) first: u64,
    pub(super) next: u64,
    pub(super) bytes: u64,
    pub(super) window: ReplayWindow,
}

/// Acknowledged records that are still kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct ReplayWindow {
    pub(super) records: u64,
    pub(super) bytes: u64,
}

impl ReplayWindow {
    pub(super) const fn plus(self, other: Self) -> Self {
        Self { records: self.records.saturating_add(other.records), bytes: self.bytes.saturating_add(other.bytes) }
    }

    pub(super) const fn minus(self, other: Self) -> Self {
        Self { records: self.records.saturating_sub(other.records), bytes: self.bytes.saturating_sub(other.bytes) }
    }
}

impl Meta {
    pub(super) const fn of_new_file(spool: u64) -> Self {
        Self { version: VERSION, spool, first: 1, next: 1, bytes: 0, window: ReplayWindow { records: 0, bytes: 0 } }
    }

    pub(super) fn load(table: &impl ReadableTable<&'static str, u64>) -> Result<Self, Error> {
        let damaged = || Error::Corrupted("the numbers in its table meta are not as written".to_owned());
        let numbers = numbers(table)?;
        if numbers.iter().map(|(name, _)| name).eq(["bytes", "next", "spool", "version"]) {
            let text = "it is of release 0.1.0: run `hearth convert` on the data directory that it belongs to";
            return Err(Error::Io(std::io::Error::other(text)));
        }
        Self::from_numbers(&numbers).ok_or_else(damaged)
    }

    /// `numbers` are in the order of their names. `None` where their checksum does not hold.
    pub(super) fn from_numbers(numbers: &[(String, u64)]) -> Option<Self> {
        let number = |name: &str| numbers.iter().find(|(known, _)| known == name).map(|(_, number)| *number);
        let known = |name: &str| number(name).unwrap_or(0);
        let meta = Self {
            version: known("version"),
            spool: known("spool"),
            first: known("first"),
            next: known("next"),
            bytes: known("bytes"),
            window: ReplayWindow { records: known("kept"), bytes: known("kept_bytes") },
        };
        (number(CHECK) == Some(check_of(numbers))).then_some(meta)
    }

    pub(super) fn save(&self, table: &mut Table<'_, &'static str, u64>) -> Result<(), Error> {
        let Self { version, spool, first, next, bytes, window } = *self;
        table.insert("version", version)?;
        table.insert("spool", spool)?;
        table.insert("first", first)?;
        table.insert("next", next)?;
        table.insert("bytes", bytes)?;
        if version >= WINDOW_VERSION {
            table.insert("kept", window.records)?;
            table.insert("kept_bytes", window.bytes)?;
        }
        let check = check_of(&numbers(table)?);
        table.insert(CHECK, check)?;
        Ok(())
    }
}

fn numbers(table: &impl ReadableTable<&'static str, u64>) -> Result<Vec<(String, u64)>, Error> {
    let number = |row: Result<(redb::AccessGuard<'_, &'static str>, redb::AccessGuard<'_, u64>), _>| {
        row.map(|(name, value)| (name.value().to_owned(), value.value()))
    };
    Ok(table.iter()?.map(number).collect::<Result<_, redb::StorageError>>()?)
}

/// Over every name but its own, so that a later version may add names.
fn check_of(numbers: &[(String, u64)]) -> u64 {
    let add = |check, (name, number): &(String, u64)| {
        crc32c::crc32c_append(crc32c::crc32c_append(check, name.as_bytes()), &number.to_le_bytes())
    };
    numbers.iter().filter(|(name, _)| name != CHECK).fold(0, add).into()
}

/// The first fields of a `SpoolRecord`, which are also its first bytes.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub(super) struct RecordHead {
    #[prost(uint64, tag = "1")]
    pub(super) meter: u64,
    #[prost(uint64, tag = "2")]
    line: u64,
    #[prost(uint64, tag = "3")]
    epoch: u64,
    #[prost(uint64, tag = "4")]
    node: u64,
    #[prost(uint64, tag = "5")]
    pub(super) slot: u64,
    #[prost(int32, tag = "6")]
    kind: i32,
}

/// The checksum of a record with its sequence. The leader checks the same one after a pull.
pub fn checksum(sequence: u64, record: &[u8]) -> u32 {
    crc32c::crc32c_append(crc32c::crc32c(&sequence.to_le_bytes()), record)
}

/// The value that is stored under `sequence` for `record`.
pub(super) fn with_checksums(sequence: u64, record: &[u8]) -> Vec<u8> {
    // Six numbers of at most eleven bytes each fit a u8.
    let length = RecordHead::decode(record).map_or(0, |head| u8::try_from(head.encoded_len()).unwrap_or(0));
    let head = record.get(..usize::from(length)).unwrap_or_default();
    let mut value = Vec::with_capacity(HEADER_BYTES + record.len());
    value.extend_from_slice(&checksum(sequence, record).to_le_bytes());
    value.extend_from_slice(&checksum(sequence, head).to_le_bytes());
    value.push(length);
    value.extend_from_slice(record);
    value
}

/// The length of the record in a stored value.
pub(super) const fn record_bytes(value: &[u8]) -> u64 {
    value.len().saturating_sub(HEADER_BYTES) as u64
}

/// A stored value after its checksums were compared.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum CheckedRecord<'v> {
    /// The record as it was accepted.
    Intact(&'v [u8]),
    /// With its head, where that is intact.
    Damaged(Option<RecordHead>),
}

impl<'v> CheckedRecord<'v> {
    pub(super) fn check(sequence: u64, value: &'v [u8]) -> Self {
        let Some((&[a, b, c, d, e, f, g, h, length], record)) = value.split_first_chunk::<HEADER_BYTES>() else {
            return Self::Damaged(None);
        };
        if checksum(sequence, record) == u32::from_le_bytes([a, b, c, d]) {
            return Self::Intact(record);
        }
        let head = record.get(..usize::from(length)).filter(|head| !head.is_empty());
        let head = head.filter(|head| checksum(sequence, head) == u32::from_le_bytes([e, f, g, h]));
        Self::Damaged(head.and_then(|head| RecordHead::decode(head).ok()))
    }
}

/// The field `at` of a `SpoolRecord`.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
struct RecordTime {
    #[prost(uint64, tag = "7")]
    at: u64,
}

/// When the record in a stored value was accepted, Unix ms; `None` where it is damaged.
pub(super) fn accepted_at(sequence: u64, value: &[u8]) -> Option<u64> {
    let CheckedRecord::Intact(record) = CheckedRecord::check(sequence, value) else { return None };
    RecordTime::decode(record).ok().map(|time| time.at)
}

/// The record that is delivered in place of a damaged one: its slot as missed, or no bytes where the slot is unknown.
pub(super) fn replacement(head: Option<RecordHead>, now: u64) -> Bytes {
    let Some(RecordHead { meter, line, epoch, node, slot, kind }) = head else { return Bytes::new() };
    let detail = "its record was damaged on the disk of the node".to_owned();
    let miss = SpooledMiss { reason: SPOOL_DAMAGED.to_owned(), detail, ..SpooledMiss::default() };
    let content = Some(Content::Miss(miss));
    let record = SpoolRecord { meter, line, epoch, node, slot, kind, at: now, content, ..SpoolRecord::default() };
    record.encode_to_vec().into()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::indexing_slicing)]

    use api_messages::peer::SpooledReading;
    use proptest::prelude::*;

    use super::*;

    fn record(meter: u64, slot: u64, raw: Vec<u8>) -> SpoolRecord {
        let reading = SpooledReading { raw, ..SpooledReading::default() };
        SpoolRecord {
            meter,
            line: 7,
            node: 3,
            slot,
            kind: 1,
            content: Some(Content::Reading(reading)),
            ..SpoolRecord::default()
        }
    }

    proptest! {
        #[test]
        fn no_flipped_bit_passes_and_the_slot_is_told_only_where_it_is_right(
            sequence in any::<u64>(),
            meter in 0_u64..u64::MAX,
            slot in any::<u64>(),
            raw in prop::collection::vec(any::<u8>(), 0..200),
            position in any::<prop::sample::Index>(),
            bit in 0_u8..8,
        ) {
            let bytes = record(meter, slot, raw).encode_to_vec();
            let mut value = with_checksums(sequence, &bytes);
            prop_assert_eq!(CheckedRecord::check(sequence, &value), CheckedRecord::Intact(&bytes));
            prop_assert!(matches!(CheckedRecord::check(sequence ^ 1, &value), CheckedRecord::Damaged(None)));
            let position = position.index(value.len());
            value[position] ^= 1 << bit;
            match CheckedRecord::check(sequence, &value) {
                // The checksum of the head or its length was hit, and nothing of the record.
                CheckedRecord::Intact(found) => prop_assert!((4..HEADER_BYTES).contains(&position) && found == bytes),
                CheckedRecord::Damaged(Some(head)) => prop_assert_eq!((head.meter, head.slot, head.line), (meter, slot, 7)),
                CheckedRecord::Damaged(None) => {}
            }
        }
    }

    #[test]
    fn the_bytes_under_a_sequence_are_the_same_in_every_release() {
        let value = with_checksums(5, &record(1, 1_000, vec![0x68]).encode_to_vec());
        let hex: String = value.iter().map(|byte| format!("{byte:02x}")).collect();
        assert_eq!(hex, "b0a9083b8b973dc20b08011007200328e80730014a032a0168");
    }

    #[test]
    fn a_damaged_reading_is_replaced_by_its_slot_as_missed() {
        let mut value = with_checksums(5, &record(1, 1_000, vec![0x68]).encode_to_vec());
        *value.last_mut().unwrap() ^= 1;
        let CheckedRecord::Damaged(head) = CheckedRecord::check(5, &value) else { unreachable!("it is damaged") };
        let missed = SpoolRecord::decode(replacement(head, 2_000)).unwrap();
        assert_eq!(
            (missed.meter, missed.line, missed.node, missed.slot, missed.kind, missed.at),
            (1, 7, 3, 1_000, 1, 2_000)
        );
        assert!(matches!(missed.content, Some(Content::Miss(miss)) if miss.reason == SPOOL_DAMAGED));
        assert!(replacement(None, 2_000).is_empty());
    }
}
