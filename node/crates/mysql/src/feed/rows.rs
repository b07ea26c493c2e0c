//! Readings by their keys, from the table or the archive.

use std::collections::{BTreeMap, BTreeSet};

use sql::connection::{Cell, DatabaseError, Session, civil_moment, push_literal};

use crate::archive::{ArchiveQuery, archived, merged};
use crate::read::export_page::{archived_row, exported_row, reading_columns};
use crate::slot_key::SlotKey;
use crate::{ExportedRow, Reader, last_readings};

const DAY_MS: u64 = 86_400_000;
/// With more, a server may give up the list's ranges and scan the day.
const KEYS_AT_ONCE: usize = 1_000;
const ARCHIVED_AT_ONCE: usize = 20_000;

impl Reader {
    /// In key order, each once. A reading that was deleted is left out.
    pub async fn readings_with(&self, keys: &BTreeSet<SlotKey>) -> Result<Vec<ExportedRow>, DatabaseError> {
        if keys.is_empty() {
            return Ok(Vec::new());
        }
        let rows = self.connection.run(async |session| readings_with(session, keys).await).await?;
        if rows.len() < keys.len() {
            // This fails if they are missing because the load of a dump has begun meanwhile.
            self.connection.run(async |_| Ok(())).await?;
        }
        Ok(rows)
    }

    /// The key of the newest reading of each of `meters` that has one. It can be a second behind the feed.
    pub async fn newest_keys(&self, meters: &[u64]) -> Result<Vec<SlotKey>, DatabaseError> {
        let found = self.connection.run(async |session| last_readings(session, meters).await).await?;
        Ok(found.into_iter().map(|(meter, last)| SlotKey { meter, slot: last.slot, kind: last.kind }).collect())
    }
}

async fn readings_with(session: &mut Session, keys: &BTreeSet<SlotKey>) -> Result<Vec<ExportedRow>, DatabaseError> {
    let mut days: BTreeMap<u64, Vec<SlotKey>> = BTreeMap::new();
    for key in keys {
        days.entry(key.slot / DAY_MS * DAY_MS).or_default().push(*key);
    }
    let mut rows = Vec::with_capacity(keys.len());
    for (day, keys) in days {
        let mut stored = Vec::with_capacity(keys.len());
        for keys in keys.chunks(KEYS_AT_ONCE) {
            stored.extend(from_table(session, day, keys).await?);
        }
        rows.extend(merged(from_archive(session, day, &keys).await?, stored, ExportedRow::key));
    }
    rows.sort_by_key(ExportedRow::key);
    Ok(rows)
}

/// The bounds of the `day` keep the server to one partition.
async fn from_table(session: &mut Session, day: u64, keys: &[SlotKey]) -> Result<Vec<ExportedRow>, DatabaseError> {
    let push_slot = |sql: &mut Vec<u8>, slot: u64| {
        let slot = civil_moment("slot", slot).map_err(|text| DatabaseError::BadRow(session.fault(text)))?;
        push_literal(sql, Cell::Moment(slot));
        Ok::<_, DatabaseError>(())
    };
    let mut sql =
        format!("SELECT {} FROM reading t FORCE INDEX (PRIMARY) WHERE t.slot BETWEEN ", reading_columns()).into_bytes();
    push_slot(&mut sql, day)?;
    sql.extend_from_slice(b" AND ");
    push_slot(&mut sql, day + DAY_MS - 1)?;
    sql.extend_from_slice(b" AND (t.meter_id, t.slot, t.kind) IN (");
    for key in keys {
        sql.push(b'(');
        push_literal(&mut sql, Cell::UInt(key.meter));
        sql.push(b',');
        push_slot(&mut sql, key.slot)?;
        sql.push(b',');
        push_literal(&mut sql, Cell::UInt(key.kind.into()));
        sql.extend_from_slice(b"),");
    }
    sql.pop();
    sql.push(b')');
    let rows = session.query_text(String::from_utf8_lossy(&sql).into_owned()).await?;
    session.read_all("reading", &rows, |row| exported_row(row, false))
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
