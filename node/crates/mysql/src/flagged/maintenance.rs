//! Indexes the rows that are older than the index, and deletes the bitmaps of days that have left their table.
//!
//! In `keeper_progress`, `day` is the first day of UTC that is complete. `after_meter` is the meter id at which indexing the day
//! before goes on, or 0 once no earlier day is left.

use jiff::ToSpan as _;
use jiff::civil::Date;
use mysql_async::Row;
use raft_store::state::UnixMillis;
use sql::connection::{DatabaseError, Session, as_ms, cell, millis, only};
use sql::schema::{progress, set_progress};

use super::{Bitmaps, DELETE, IndexedTable, SET};
use crate::meter_sets::MeterBits;
use crate::read::places::list;
use crate::rollup::PlantZone;

const FIRST_METER: u64 = 1;
const ALL_INDEXED: u64 = 0;
/// Whole days that are kept before today even if they have no row, because a backlog may still fill them.
const DAYS_KEPT: i64 = 8;

/// Indexes some rows. Returns false if none were left.
pub async fn index_older_flags(session: &mut Session) -> Result<bool, DatabaseError> {
    let mut has_worked = false;
    for table in IndexedTable::ALL {
        let key = table.progress_key();
        if let Some(first) = progress(session, &key).await?.filter(|first| first.after_meter != ALL_INDEXED) {
            let next = index_before(session, table, (first.day, first.after_meter)).await?;
            set_progress(session, &key, next, "UTC").await?;
            has_worked = true;
        }
    }
    Ok(has_worked)
}

/// Deletes some bitmaps of days before the oldest row of their table. Returns false if there were none.
pub async fn forget_old_flags(session: &mut Session, now: UnixMillis) -> Result<bool, DatabaseError> {
    let mut has_worked = false;
    for table in IndexedTable::ALL {
        if let Some(first) =
            progress(session, &table.progress_key()).await?.filter(|first| first.after_meter == ALL_INDEXED)
        {
            has_worked |= prune(session, table, first.day, now).await?;
        }
    }
    Ok(has_worked)
}

/// Has all days up to today indexed again.
pub async fn rebuild(session: &mut Session, table: IndexedTable, now: UnixMillis) -> Result<(), DatabaseError> {
    let tomorrow = PlantZone::utc().day_of(now).saturating_add(1.day());
    set_progress(session, &table.progress_key(), (tomorrow, FIRST_METER), "UTC").await
}

/// Indexes some meters of the day before `first`, and returns the new progress.
async fn index_before(
    session: &mut Session,
    table: IndexedTable,
    (first, meter): (Date, u64),
) -> Result<(Date, u64), DatabaseError> {
    let day = first.saturating_sub(1.day());
    let rows = format!(
        "{} t FORCE INDEX (PRIMARY) WHERE slot >= '{day}' AND slot < '{first}' AND meter_id >= ?",
        table.name()
    );
    let sql = format!("SELECT meter_id FROM {rows} ORDER BY meter_id LIMIT 1");
    let Some(from) = session.select(&sql, vec![meter.into()], only::<u64>).await?.pop() else {
        let earlier = day_with_rows(session, table, day, "DESC").await?;
        return Ok(earlier.map_or((day, ALL_INDEXED), |earlier| (earlier.saturating_add(1.day()), FIRST_METER)));
    };
    let quality = if table == IndexedTable::Reading { "quality" } else { "(raw IS NOT NULL)" };
    let sql = format!(
        "SELECT {}, {}, kind, {quality} AS marks FROM {rows} AND meter_id < ? AND {quality} <> 0 GROUP BY word, slot, kind, marks",
        MeterBits::columns("t"),
        as_ms("slot")
    );
    let read =
        |row: &Row| Some((cell(row, "marks")?, MeterBits::of(row)?, cell(row, "slot_ms").zip(cell(row, "kind"))?));
    let (to, mut bitmaps) = (from.saturating_add(session.settings.rollup_meters as u64), Bitmaps::default());
    for (quality, meters, slot) in session.select(&sql, vec![from.into(), to.into()], read).await? {
        bitmaps.add(table.flags(quality), meters, slot);
    }
    let rows = bitmaps.into_rows(session);
    SET.insert(session, rows).await?;
    Ok((first, to))
}

async fn prune(
    session: &mut Session,
    table: IndexedTable,
    first: Date,
    now: UnixMillis,
) -> Result<bool, DatabaseError> {
    let (last, mut kept) = (PlantZone::utc().day_of(now).saturating_sub(DAYS_KEPT.days()), first);
    // The first day mostly has rows, which saves opening the partitions of all others.
    if first < last && day_with_rows(session, table, first.saturating_add(1.day()), "ASC").await?.is_none() {
        kept = day_with_rows(session, table, last, "ASC").await?.unwrap_or(last).max(first);
        set_progress(session, &table.progress_key(), (kept, ALL_INDEXED), "UTC").await?;
    }
    let sql = format!(
        "SELECT {} FROM flag_bitmap FORCE INDEX (by_slot) WHERE flag IN ({}) AND slot < '{kept}' LIMIT {}",
        DELETE.key.join(", "),
        list(&Vec::from_iter(table.flags(u32::MAX).into_iter().map(u64::from))),
        session.settings.batch_rows
    );
    let keys = Vec::from_iter(session.query(&sql, ()).await?.into_iter().map(Row::unwrap));
    let has_keys = !keys.is_empty();
    DELETE.delete(session, keys).await.map(|()| has_keys)
}

/// Of the days `before`, the first in this `order`.
async fn day_with_rows(
    session: &mut Session,
    table: IndexedTable,
    before: Date,
    order: &str,
) -> Result<Option<Date>, DatabaseError> {
    let sql = format!(
        "SELECT {} FROM {} WHERE slot < '{before}' ORDER BY slot {order} LIMIT 1",
        millis("slot"),
        table.name()
    );
    let slot = session.select(&sql, Vec::new(), only).await?.pop();
    Ok(slot.map(|slot| PlantZone::utc().day_of(UnixMillis(slot))))
}
