//! Reads the keys of wireless M-Bus meters from the files that suppliers hand over.
//!
//! ```text
//!   KEM, KEM2, also zipped --> kem -------------------------------------------> KeyList
//!   CSV, XLSX, XLS, ODS ----> rows: blocks below headings --> columns --> list --^
//! ```
//!
//! Any cell may be a key, so no message repeats one.

mod cell;
mod columns;
mod heading;
mod kem;
mod list;
mod rows;
#[cfg(test)]
mod tests;
mod xml;

use std::collections::HashSet;

use cell::{KeyDigits, Serial};
use message_codes::Message;
use message_codes::coded;
use meter_protocols::wmbus::Key;

use crate::UPLOAD_LIMITS;

/// The most keys of a file.
pub const KEYS_MAX: usize = 100_000;

/// The keys of a file, in its order. What it repeats stands once.
#[derive(Debug, Clone, Default)]
pub struct KeyList {
    pub keys: Vec<KeyRow>,
    /// Meters that it lists without a key.
    pub rows_without_key: u32,
}

/// One key of a meter, which may have several.
#[derive(Debug, Clone, Copy)]
pub struct KeyRow {
    /// The serial number as hex digits: 12345678 is `0x1234_5678`.
    pub id: u32,
    /// If the file gives its three letters.
    pub manufacturer: Option<u16>,
    pub key: Key,
}

/// Only a KEM file needs the `password`.
pub fn read(file: &[u8], password: &str) -> Result<KeyList, Message> {
    UPLOAD_LIMITS.check_file(file.len() as u64)?;
    let mut collector = Collector::default();
    if !kem::read(file, password, UPLOAD_LIMITS.file_mib, &mut collector)? {
        list::read(file, &mut collector)?;
    }
    Some(collector.list).filter(|list| !list.keys.is_empty()).ok_or_else(|| coded!(file::KeysNone))
}

#[derive(Default)]
struct Collector {
    list: KeyList,
    seen: HashSet<(Serial, KeyDigits)>,
}

impl Collector {
    /// Adds one meter.
    fn add(&mut self, serial: Serial, keys: &[KeyDigits]) -> Result<(), Message> {
        self.list.rows_without_key += u32::from(keys.is_empty());
        for digits in keys.iter().filter(|digits| self.seen.insert((serial, **digits))) {
            self.list.keys.push(KeyRow { id: serial.id, manufacturer: serial.manufacturer, key: digits.key() });
        }
        check_count(self.list.keys.len())
    }
}

fn check_count(keys: usize) -> Result<(), Message> {
    if keys <= KEYS_MAX { Ok(()) } else { Err(coded!(file::KeysTooMany { most: KEYS_MAX })) }
}
