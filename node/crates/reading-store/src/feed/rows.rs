//! Readings by their keys, from the table or the archive.

use std::collections::{BTreeMap, BTreeSet};

use sql::connection::{Cell, DatabaseError, Session, civil_moment, push_literal};

use crate::ExportedRow;
use crate::archive::{ArchiveQuery, archived, merged};
use crate::read::export_page::{archived_row, exported_row, reading_columns};
use crate::slot_key::SlotKey;

pub(crate) const DAY_MS: u64 = 86_400_000;
/// With more, a server may give up the list's ranges and scan the day.
const KEYS_AT_ONCE: usize = 1_000;
/// Fewer keys of one slot are not worth a round trip.
const KEYS_OF_SLOT_MIN: usize = 100;
const ARCHIVED_AT_ONCE: usize = 20_000;

/// In key order, each once. A reading that was deleted is left out.
pub async fn readings_with(session: &mut Session, keys: &BTreeSet<SlotKey>) -> Result<Vec<ExportedRow>, DatabaseError> {
    let mut days: BTreeMap<u64, Vec<SlotKey>> = BTreeMap::new();
    for key in keys {
        days.entry(key.slot / DAY_MS * DAY_MS).or_default().push(*key);
    }
    let mut rows = Vec::with_capacity(keys.len());
    for (day, keys) in days {
        let mut stored = Vec::with_capacity(keys.len());
        for keys in lookups(&keys) {
            stored.extend(from_table(session, day, &keys).await?);
        }
        rows.extend(merged(from_archive(session, day, &keys).await?, stored, ExportedRow::key));
    }
    rows.sort_by_cached_key(ExportedRow::key);
    Ok(rows)
}

/// The keys of each statement. Those of a slot that has many get statements of their own.
pub(crate) fn lookups(keys: &[SlotKey]) -> Vec<Vec<SlotKey>> {
    let mut by_slot = keys.to_vec();
    by_slot.sort_by_key(|key| (key.slot, key.kind));
    let mut lookups = Vec::new();
    let mut scattered = Vec::new();
    for keys in by_slot.chunk_by(have_same_slot) {
        if keys.len() < KEYS_OF_SLOT_MIN {
            scattered.extend_from_slice(keys);
        } else {
            lookups.extend(keys.chunks(KEYS_AT_ONCE).map(<[SlotKey]>::to_vec));
        }
    }
    lookups.extend(scattered.chunks(KEYS_AT_ONCE).map(<[SlotKey]>::to_vec));
    lookups
}

const fn have_same_slot(one: &SlotKey, other: &SlotKey) -> bool {
    one.slot == other.slot && one.kind == other.kind
}

async fn from_table(session: &mut Session, day: u64, keys: &[SlotKey]) -> Result<Vec<ExportedRow>, DatabaseError> {
    let condition = key_condition(day, keys).map_err(|text| DatabaseError::BadRow(session.fault(text)))?;
    let sql = format!("SELECT {} FROM reading t FORCE INDEX (PRIMARY) WHERE {condition}", reading_columns());
    let rows = session.query_text(sql).await?;
    session.read_all("reading", &rows, |row| exported_row(row, false))
}

/// The condition for the rows of `t` with these `keys`. A list of meters takes the server half the time of a list of whole keys.
pub(crate) fn key_condition(day: u64, keys: &[SlotKey]) -> Result<String, String> {
    if let Some(first) = keys.first().filter(|first| keys.iter().all(|key| have_same_slot(first, key))) {
        let slot = slot_literal(first.slot)?;
        let meters = Vec::from_iter(keys.iter().map(|key| key.meter.to_string())).join(",");
        return Ok(format!("t.slot = {slot} AND t.kind = {} AND t.meter_id IN ({meters})", first.kind));
    }
    let key_literal = |key: &SlotKey| Ok(format!("({},{},{})", key.meter, slot_literal(key.slot)?, key.kind));
    let keys = keys.iter().map(key_literal).collect::<Result<Vec<_>, String>>()?.join(",");
    // The bounds of the day keep the server to one partition.
    let first = slot_literal(day)?;
    let last = slot_literal(day + DAY_MS - 1)?;
    Ok(format!("t.slot BETWEEN {first} AND {last} AND (t.meter_id, t.slot, t.kind) IN ({keys})"))
}

fn slot_literal(slot: u64) -> Result<String, String> {
    let mut literal = Vec::new();
    push_literal(&mut literal, Cell::Moment(civil_moment("slot", slot)?));
    Ok(String::from_utf8_lossy(&literal).into_owned())
}

/// `keys` are in order.
async fn from_archive(session: &mut Session, day: u64, keys: &[SlotKey]) -> Result<Vec<ExportedRow>, DatabaseError> {
    let mut meters: Vec<u64> = keys.iter().map(|key| key.meter).collect();
    meters.dedup();
    let mut query = ArchiveQuery { limit: ARCHIVED_AT_ONCE, ..ArchiveQuery::of(&meters, (day, day + DAY_MS)) };
    let mut rows = Vec::new();
    loop {
        let readings = archived(session, &query).await?;
        rows.extend(readings.iter().map(archived_row).filter(|row| keys.binary_search(&row.key()).is_ok()));
        if readings.len() < ARCHIVED_AT_ONCE {
            return Ok(rows);
        }
        query.after = readings.last().map(archive::Reading::key);
    }
}
