//! The true times of the slots that `reading_day` names. The rollup notes the late ones in `late_reading`. For days from before
//! that table, the readings themselves tell, as long as the database has them.

use std::collections::BTreeMap;

use metering_model::meter::{PUNCTUAL_MS, Quality, booked_at};
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, OnDuplicate, Session, Table, as_ms, cell, millis, only};
use sql::row;

use crate::meter_sets::list;

const MIGRATION: u32 = 12;
const LATE: Table = Table { name: "late_reading", on_duplicate: OnDuplicate::Assign("read_at = {new:read_at}") };
/// With so many readings a day no slot is open for longer than the hour that a bill allows at a boundary.
pub const HOURLY: u64 = 24;

/// The time at which a reading is booked, from the columns `quality`, `slot_ms` and `read_at_ms`.
pub fn booked(row: &Row) -> Option<u64> {
    Some(booked_at(Quality(cell(row, "quality")?), cell(row, "slot_ms")?, cell(row, "read_at_ms")?))
}

pub fn archived(reading: &archive::Reading) -> u64 {
    booked_at(Quality(reading.unsigned("quality") as u32), reading.key().1, reading.unsigned("read_at"))
}

/// Each with its meter, its slot and its true time.
pub async fn note(session: &mut Session, late: Vec<(u64, u64, u64)>) -> Result<(), DatabaseError> {
    let row = |(meter_id, slot, at)| Ok(row! { meter_id, slot: session.moment(slot)?, read_at: session.moment(at)? });
    let rows = late.into_iter().map(row).collect::<Result<_, DatabaseError>>()?;
    LATE.insert(session, rows).await
}

/// The meters and slots that are noted between two moments, with their times. `meters` is a list for SQL.
pub async fn noted(
    session: &mut Session,
    meters: &str,
    bounds: Vec<Value>,
) -> Result<Vec<(u64, u64, u64)>, DatabaseError> {
    let [slot, read_at] = ["slot", "read_at"].map(as_ms);
    let sql = format!(
        "SELECT meter_id, {slot}, {read_at} FROM late_reading WHERE meter_id IN ({meters}) AND slot >= ? AND slot < ?"
    );
    let rows = session
        .select(&sql, bounds, |row| Some((cell(row, "meter_id")?, cell(row, "slot_ms")?, cell(row, "read_at_ms")?)))
        .await;
    rows.or_else(|error| if error.is_missing_table() { Ok(Vec::new()) } else { Err(error) })
}

/// By meter and slot. `sparse` are those of `meters` that have a day with fewer than [`HOURLY`] readings.
pub async fn times(
    session: &mut Session,
    meters: &[u64],
    sparse: &[u64],
    (from, to): (u64, u64),
) -> Result<BTreeMap<(u64, u64), u64>, DatabaseError> {
    let sql = format!(
        "SELECT {} FROM hearth_migration WHERE version = {MIGRATION} AND done = statements",
        millis("changed_at")
    );
    let noted_since = session.query(&sql, ()).await?.first().and_then(only::<u64>);
    let select = |quality: &str, table: &str, meters: &[u64]| {
        let [slot, read_at] = ["slot", "read_at"].map(as_ms);
        format!(
            "SELECT meter_id, {quality}, {slot}, {read_at} FROM {table} WHERE meter_id IN ({}) AND slot >= ? AND slot < ?",
            list(meters)
        )
    };
    let is_late = format!(" AND read_at > slot + INTERVAL {} SECOND", PUNCTUAL_MS / 1_000);
    let unnoted = to.min(noted_since.unwrap_or(to));
    let queries = [
        (noted_since.is_some() && !meters.is_empty()).then(|| (select("0 AS quality", "late_reading", meters), to)),
        (from < unnoted && !sparse.is_empty())
            .then(|| (select("quality", "reading FORCE INDEX (PRIMARY)", sparse) + &is_late, unnoted)),
    ];
    let mut times = BTreeMap::new();
    for (sql, to) in queries.into_iter().flatten() {
        let bounds = vec![session.moment(from)?, session.moment(to)?];
        for row in session.query(&sql, bounds).await? {
            let late = cell(&row, "meter_id").zip(cell(&row, "slot_ms")).zip(booked(&row));
            times.extend([late.ok_or_else(|| session.unexpected("table", "late_reading"))?]);
        }
    }
    Ok(times)
}
