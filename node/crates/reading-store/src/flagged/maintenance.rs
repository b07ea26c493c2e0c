//! Indexes the rows that are older than the index, and deletes the bitmaps of days that have left their table. The summaries
//! of archived days stay.
//!
//! In `keeper_progress`, `day` is the first day of UTC that is complete. `after_meter` is the meter id at which indexing the day
//! before goes on, or 0 once no earlier day is left.

use base::clock::cluster_now;
use jiff::ToSpan as _;
use jiff::civil::Date;
use mysql_async::Row;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, day_cell, millis, only};
use sql::schema::{progress, set_progress};

use super::IndexedTable;
use super::bitmaps::{Bitmaps, DELETE, Summary};
use crate::meter_sets::list;
use crate::plant_zone::PlantZone;

/// The key of `keeper_progress` with the first archived day that has its summaries.
pub const ARCHIVE_KEY: &str = "archive-summary";
/// Where indexing begins: a wrong clock may have dated rows in the future.
const LAST_DAY: Date = Date::constant(9000, 1, 1);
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

/// Has all days indexed again, unless that is under way.
pub async fn rebuild(session: &mut Session, table: IndexedTable) -> Result<(), DatabaseError> {
    let sql = format!(
        "UPDATE keeper_progress SET day = '{LAST_DAY}', after_meter = {FIRST_METER} WHERE duty = ? AND after_meter = {ALL_INDEXED}"
    );
    session.execute_with(&sql, vec![table.progress_key().into()]).await
}

/// The moment from which the summaries have every flag in the archive, Unix ms.
pub async fn archive_summarised_from(session: &mut Session) -> Result<Option<u64>, DatabaseError> {
    Ok(progress(session, ARCHIVE_KEY).await?.map(|first| PlantZone::utc().bounds(first.day).0))
}

pub(super) async fn archived_before(session: &mut Session) -> Result<Option<Date>, DatabaseError> {
    let days = session.select("SELECT before_day FROM archive_state", Vec::new(), |row| day_cell(row, "before_day"));
    Ok(days.await?.pop())
}

/// Indexes some meters of the day before `first`, and returns the new progress.
async fn index_before(
    session: &mut Session,
    table: IndexedTable,
    (first, meter): (Date, u64),
) -> Result<(Date, u64), DatabaseError> {
    let day = first.saturating_sub(1.day());
    let rows = format!("slot >= '{day}' AND slot < '{first}' AND meter_id >= ?");
    let sql =
        format!("SELECT meter_id FROM {} FORCE INDEX (PRIMARY) WHERE {rows} ORDER BY meter_id LIMIT 1", table.name());
    let Some(from) = session.select(&sql, vec![meter.into()], only::<u64>).await?.pop() else {
        let earlier = day_with_rows(session, table, day, "DESC").await?;
        let done = (day.min(PlantZone::utc().day_of(cluster_now())), ALL_INDEXED);
        return Ok(earlier.map_or(done, |earlier| (earlier.saturating_add(1.day()), FIRST_METER)));
    };
    let (rows, to) = (format!("{rows} AND meter_id < ?"), from.saturating_add(session.settings.rollup_meters as u64));
    let bitmaps = Bitmaps::of_table(session, table, (&rows, vec![from.into(), to.into()])).await?;
    bitmaps.with_summaries().set(session).await?;
    Ok((first, to))
}

async fn prune(
    session: &mut Session,
    table: IndexedTable,
    first: Date,
    now: UnixMillis,
) -> Result<bool, DatabaseError> {
    let mut offsets = vec![0];
    match archived_before(session).await?.filter(|_| table == IndexedTable::Reading) {
        None => offsets.extend(Summary::ALL.map(|summary| summary.offset)),
        Some(day) if archive_summarised_from(session).await?.is_none() => {
            set_progress(session, ARCHIVE_KEY, (day.max(first), ALL_INDEXED), "UTC").await?;
        }
        Some(_) => {}
    }
    let flags = table.flags(u32::MAX).into_iter().flat_map(|flag| offsets.iter().map(move |offset| flag + offset));
    let flags = list(&Vec::from_iter(flags.map(u64::from)));
    let (last, mut kept) = (PlantZone::utc().day_of(now).saturating_sub(DAYS_KEPT.days()), first);
    // The first day mostly has rows, which saves opening the partitions of all others.
    if first < last && day_with_rows(session, table, first.saturating_add(1.day()), "ASC").await?.is_none() {
        kept = day_with_rows(session, table, last, "ASC").await?.unwrap_or(last).max(first);
        set_progress(session, &table.progress_key(), (kept, ALL_INDEXED), "UTC").await?;
    }
    let sql = format!(
        "SELECT {} FROM flag_bitmap FORCE INDEX (by_slot) WHERE flag IN ({flags}) AND slot < '{kept}' LIMIT {}",
        DELETE.key.join(", "),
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
