//! Which columns of a block have the keys and the serial numbers. What is not clear is refused.

use std::collections::BTreeMap;

use message_codes::Message;
use message_codes::coded;

use super::cell::{KeyDigits, Serial, is_near_key, is_rounded};
use super::heading::{Rank, Role};
use super::rows::{Block, Row};
use crate::place;
use crate::table::column_letters;

/// Without a telling heading, a column of smaller numbers counts rows or flats.
const LEAST_SERIAL: u32 = 0x1_0000;

pub(super) struct Columns {
    pub(super) keys: Vec<u32>,
    pub(super) serial: u32,
    pub(super) manufacturer: Option<u32>,
    /// The last column that has a heading.
    last_headed: Option<u32>,
}

impl Columns {
    /// Whether a key has slipped out behind the headings.
    pub(super) fn has_stray_key(&self, row: &Row<'_>) -> bool {
        row.fields.iter().any(|field| Some(field.column) > self.last_headed && is_near_key(field.text))
    }
}

/// How many cells of a column look like what.
#[derive(Default)]
struct Tally {
    aes_keys: usize,
    /// Of Diehl, or rounded by a spreadsheet. Without a heading they are no keys.
    other_keys: usize,
    serials: usize,
    long_serials: usize,
}

/// `None` for a block of titles or notes.
pub(super) fn find(block: &Block<'_>, sheet: &str) -> Result<Option<Columns>, Message> {
    let tallies = tallies(block);
    let keys = key_columns(block, &tallies);
    let keyed = block.rows.iter().find(|row| keys.iter().any(|column| row.get(*column).is_some()));
    let candidates = serial_columns(block, &tallies, &keys);
    let Some((&serial, others)) = candidates.split_first().filter(|_| !keys.is_empty()) else {
        return keyed
            .map_or(Ok(None), |row| Err(coded!(file::KeysSerialColumnMissing { row: place(sheet, row.number) })));
    };
    for other in others {
        if let Some(row) = block.rows.iter().find(|row| id(row, serial) != id(row, *other)) {
            let [one, other] = [serial, *other].map(column_letters);
            return Err(coded!(file::KeysSerialColumnsDiffer { one, other, row: place(sheet, row.number) }));
        }
    }
    let manufacturer = block.headings.iter().find(|(_, role)| *role == Role::Manufacturer).map(|(column, _)| *column);
    Ok(Some(Columns { keys, serial, manufacturer, last_headed: block.headings.last().map(|(column, _)| *column) }))
}

fn id(row: &Row<'_>, column: u32) -> Option<u32> {
    Some(Serial::parse(row.get(column)?.text)?.id)
}

fn tallies(block: &Block<'_>) -> BTreeMap<u32, Tally> {
    let mut tallies = BTreeMap::<_, Tally>::new();
    for field in block.rows.iter().flat_map(|row| &row.fields) {
        let tally = tallies.entry(field.column).or_default();
        if is_near_key(field.text) {
            tally.aes_keys += 1;
        } else if let Some(serial) = Serial::parse(field.text) {
            tally.serials += 1;
            tally.long_serials += usize::from(serial.id >= LEAST_SERIAL);
        } else {
            tally.other_keys += usize::from(is_rounded(field.text) || KeyDigits::parse(field.text).is_some());
        }
    }
    tallies
}

/// The columns that are headed as keys and have some; else any that have AES keys; else those that are only headed so.
fn key_columns(block: &Block<'_>, tallies: &BTreeMap<u32, Tally>) -> Vec<u32> {
    let headed = || block.headings.iter().filter(|(_, role)| *role == Role::Key).map(|(column, _)| *column);
    let has_keys = |column: &u32| tallies.get(column).is_some_and(|tally| tally.aes_keys + tally.other_keys > 0);
    let unheaded =
        tallies.iter().filter(|(column, tally)| tally.aes_keys > 0 && block.role(**column) != Some(Role::Other));
    let choices: [Vec<_>; 3] = [
        headed().filter(has_keys).collect(),
        unheaded.map(|(column, _)| *column).collect(),
        headed().filter(|_| block.names_both_columns()).collect(),
    ];
    choices.into_iter().find(|columns| !columns.is_empty()).unwrap_or_default()
}

/// The columns that may have the serial number, all equally likely.
fn serial_columns(block: &Block<'_>, tallies: &BTreeMap<u32, Tally>, keys: &[u32]) -> Vec<u32> {
    let others = || tallies.iter().filter(|(column, _)| !keys.contains(column));
    for rank in [Rank::Radio, Rank::Meter] {
        let headed = others().filter(|(column, _)| block.role(**column) == Some(Role::Serial(rank)));
        let (sound, unread): (Vec<_>, Vec<_>) = headed.partition(|(_, tally)| tally.serials > 0);
        // A column that is headed so but has other text is refused cell by cell. No weaker one takes its place.
        let columns = if sound.is_empty() { unread } else { sound };
        if !columns.is_empty() {
            return columns.into_iter().map(|(column, _)| *column).collect();
        }
    }
    let is_open = |column: &u32| matches!(block.role(*column), None | Some(Role::Serial(_) | Role::Unknown));
    let long = others().filter(|(_, tally)| tally.long_serials > 0).map(|(column, _)| *column);
    let columns: Vec<_> = long.filter(is_open).collect();
    let is_named = |column: &u32| block.role(*column) != Some(Role::Unknown);
    if columns.iter().any(is_named) { columns } else { Vec::new() }
}
