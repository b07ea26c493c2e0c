//! The layouts that format 1 shares with format 2, and a reader that finds where a value of one ends.
//!
//! Such values are copied as bytes. The codec of `raft-store` validates them afterwards; its files `v1_*.rs` name their fields.

use anyhow::{Context as _, Result, bail};

use Layout::{Bytes, Enum, List, Number, Struct, Text};

/// A type in bincode's standard encoding.
#[derive(Debug, Clone, Copy)]
pub enum Layout {
    Bytes(usize),
    Number,
    Text,
    List(&'static Self),
    Struct(&'static [Self]),
    /// Also an option: none is variant 0.
    Enum(&'static [Self]),
}

const UNIT: Layout = Bytes(0);
pub const BYTE: Layout = Bytes(1);
pub const PAIR: Layout = Struct(&[Number, Number]);
pub const LABELS: Layout = List(&Struct(&[Text, Text]));
pub const OPTIONAL_TEXT: Layout = Enum(&[UNIT, Text]);

const POSITION: Layout = Enum(&[UNIT, PAIR]);
const VOTERS: Layout = Struct(&[List(&List(&Number)), List(&Struct(&[Number, Text]))]);
const MEMBER: Layout = Struct(&[Number, Text, Text, LABELS, BYTE, Number]);
const MEMBERSHIP: Layout = Struct(&[Text, Text, Number, List(&MEMBER), Number, List(&Struct(&[Text, Number]))]);
/// What a snapshot has before its registry.
pub const SNAPSHOT_HEAD: Layout = Struct(&[POSITION, POSITION, VOTERS, MEMBERSHIP]);

const HOST_AND_PORT: Layout = Struct(&[Text, Number]);
const ENDPOINT: Layout = Enum(&[HOST_AND_PORT, Text, HOST_AND_PORT, Text]);
/// A line up to its required labels.
pub const LINE: Layout = Struct(&[Text, ENDPOINT, Number, Number, Number, BYTE, LABELS]);
/// Its labels and its schedule.
pub const LINE_DETAIL: Layout = Struct(&[LABELS, OPTIONAL_TEXT]);

const SECONDARY: Layout = Struct(&[Number, Number, BYTE, BYTE]);
const ADDRESS: Layout = Enum(&[BYTE, SECONDARY, Bytes(7), BYTE, Struct(&[SECONDARY, Number])]);
/// A meter up to its profile, in an entry: the line is a name.
pub const IMPORTED_METER: Layout = Struct(&[Text, Text, ADDRESS, OPTIONAL_TEXT]);
/// The same in a snapshot, after the meter's id: the line is an id.
pub const REGISTERED_METER: Layout = Struct(&[Text, Number, ADDRESS, OPTIONAL_TEXT]);

const OWNER: Layout = Enum(&[UNIT, Number, Struct(&[Number, Enum(&[UNIT, Number])])]);
const ASSIGNMENT: Layout = List(&Struct(&[Number, Number, OWNER, BYTE, Number, Text]));
const ACTION: Layout = Enum(&[UNIT; 3]);
const REQUEST: Layout = Struct(&[Number, ACTION, Number, Text]);
const OUTCOME: Layout = Enum(&[Text, UNIT, Struct(&[Number, Text]), Text, UNIT, UNIT, Text]);
const PHASE: Layout = Enum(&[UNIT, UNIT, Struct(&[Number, OUTCOME])]);
const COMMAND: Layout = Struct(&[Number, REQUEST, Number, Number, PHASE, List(&Struct(&[Number; 3]))]);
const KEY_USE: Layout = Struct(&[Text, Number, Number, ACTION, Number]);
pub const ASSIGNMENT_AND_COMMANDS: Layout = Struct(&[ASSIGNMENT, List(&COMMAND), List(&KEY_USE), Number]);
pub const PRESENCE: Layout = List(&Struct(&[Number; 5]));

const DATE: Layout = Struct(&[Number, Bytes(2)]);
const CALENDAR: Layout = Struct(&[Text, Enum(&[UNIT, Bytes(4)]), List(&Struct(&[Number, DATE, DATE]))]);
pub const CALENDAR_AND_POLICIES: Layout = Struct(&[CALENDAR, List(&Struct(&[Text, Text, Number, Text, Text]))]);

/// The bytes that are not read yet.
pub struct Reader<'a>(pub &'a [u8]);

impl<'a> Reader<'a> {
    /// The bytes of the next value.
    pub fn take(&mut self, layout: Layout) -> Result<&'a [u8]> {
        let mut start = Self(self.0);
        match layout {
            Bytes(count) => drop(self.bytes(count)?),
            Number => drop(self.number()?),
            Text => {
                let length = self.number()?;
                self.bytes(length.try_into()?)?;
            }
            List(item) => (0..self.number()?).try_for_each(|_| self.take(*item).map(drop))?,
            Struct(fields) => fields.iter().try_for_each(|field| self.take(*field).map(drop))?,
            Enum(variants) => {
                let number = usize::try_from(self.number()?)?;
                self.take(*variants.get(number).with_context(|| format!("variant {number} is unknown"))?)?;
            }
        }
        start.bytes(start.0.len() - self.0.len())
    }

    pub fn number(&mut self) -> Result<u64> {
        let little_endian = match self.bytes(1)? {
            small @ [..=250] => small,
            [251] => self.bytes(2)?,
            [252] => self.bytes(4)?,
            [253] => self.bytes(8)?,
            _ => bail!("a number is longer than 64 bits"),
        };
        Ok(little_endian.iter().rev().fold(0, |number, byte| number << 8 | u64::from(*byte)))
    }

    /// Every item takes at least one byte, so a false count ends with the input.
    pub fn list<T, C: FromIterator<T>>(&mut self, mut item: impl FnMut(&mut Self) -> Result<T>) -> Result<C> {
        (0..self.number()?).map(|_| item(self)).collect()
    }

    fn bytes(&mut self, count: usize) -> Result<&'a [u8]> {
        self.0.split_off(..count).context("it ends within a value")
    }
}

/// The bytes of a list. Its count has the long form, which a decoder accepts for any number.
pub fn list(items: impl ExactSizeIterator<Item = Vec<u8>>) -> Vec<u8> {
    let count = (items.len() as u64).to_le_bytes();
    [253].into_iter().chain(count).chain(items.flatten()).collect()
}
