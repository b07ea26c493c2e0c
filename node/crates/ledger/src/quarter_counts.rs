//! The slots of the whole plant, counted by quarter of an hour and block of meters: rows of `slot_total`.
//!
//! ```text
//!   the horizon has passed a quarter --> its blocks are outdated --+
//!   writer: a record for a past quarter --> its block is outdated -+--> counted, once all slots of the quarter are closed
//! ```
//!
//! Each change gives `outdated` a random number, and a count is stored only if that is still the one it began with. So a count that
//! missed a record is either refused, or outdated by that record afterwards.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Range, RangeInclusive};

use mysql_async::{Row, Value};
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, NamedRow, OnDuplicate, Session, Table, as_ms, cell, millis, only};
use sql::row;

use super::slot_outcome::{BACKFILLED, LATE, ON_TIME, is_closed};
use crate::begun_slots::BegunSlots;
use crate::packs;
use reading_store::count_marks::{BLOCK, quarter_of, quarters};
use reading_store::rollup::requests::random_number;
use reading_store::{PlantZone, QUARTER_MS};

/// The most blocks that one step counts. Other maintenance waits for a step.
const BLOCKS_PER_STEP: usize = 10;

const QUARTERS: Table = Table { name: "slot_total", on_duplicate: OnDuplicate::Keep };

/// The counts of the slots of one moment or quarter that have the same reason.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct TimeCount {
    /// The beginning of the slots, or of their quarter, in Unix ms.
    pub slot: u64,
    /// The reason why the slots were missed; empty if they were not.
    pub reason: String,
    /// The end of the slots, in Unix ms; 0 if they are all closed.
    pub ends: u64,
    /// The numbers of due, on-time, late, backfilled and missed slots.
    pub counts: [u64; 5],
}

impl TimeCount {
    pub fn from_row(row: &Row) -> Option<Self> {
        Some(Self {
            slot: cell(row, "slot_ms")?,
            reason: cell(row, "missed_for")?,
            ends: cell(row, "ends_ms")?,
            counts: counts(row)?,
        })
    }
}

/// Returns the SQL columns that count slots by outcome, for a statement of [`BegunSlots`].
pub fn count_columns() -> String {
    format!(
        "COUNT(*) AS due, CAST(COALESCE({ON_TIME}, 0) AS UNSIGNED) AS on_time, CAST(COALESCE({LATE}, 0) AS UNSIGNED) AS late, \
         CAST(COALESCE({BACKFILLED}, 0) AS UNSIGNED) AS backfilled, COUNT(x.meter_id) AS missed"
    )
}

/// Reads the columns of [`count_columns`] from `row`.
pub fn counts(row: &Row) -> Option<[u64; 5]> {
    Some([cell(row, "due")?, cell(row, "on_time")?, cell(row, "late")?, cell(row, "backfilled")?, cell(row, "missed")?])
}

/// A block of a quarter that has to be counted.
#[derive(Debug, Clone, Copy)]
pub struct OutdatedBlock {
    pub quarter: u64,
    pub block: u64,
    number: u64,
}

fn time_counts(session: &Session, rows: &[Row]) -> Result<Vec<TimeCount>, DatabaseError> {
    rows.iter().map(TimeCount::from_row).collect::<Option<_>>().ok_or_else(|| session.unexpected("table", "slot_total"))
}

/// Counts the slots that begin within `span` one by one, as the view `slot_ledger` does.
pub async fn count_slots(
    session: &mut Session,
    span: Range<u64>,
    blocks: RangeInclusive<u64>,
) -> Result<Vec<TimeCount>, DatabaseError> {
    let columns =
        format!("{}, COALESCE(x.reason, '') AS missed_for, {}, {}", as_ms("s.slot"), as_ms("s.ends"), count_columns());
    let meters = blocks.start() * BLOCK..=blocks.end().saturating_mul(BLOCK).saturating_add(BLOCK - 1);
    let mut slots = BegunSlots::find(session, span, meters).await?;
    let mut all = BTreeMap::new();
    while let Some(rows) = slots.next(session, &columns, "GROUP BY s.slot, s.ends, x.reason").await? {
        for count in time_counts(session, &rows)? {
            add(all.entry((count.slot, count.ends, count.reason)).or_default(), count.counts);
        }
    }
    Ok(all.into_iter().map(|((slot, ends, reason), counts)| TimeCount { slot, reason, ends, counts }).collect())
}

pub fn add(sums: &mut [u64; 5], counts: [u64; 5]) {
    sums.iter_mut().zip(counts).for_each(|(sum, count)| *sum += count);
}

/// Returns the counts of the quarters that begin within `span`, without the blocks that are outdated.
pub async fn counted(session: &mut Session, span: Range<u64>) -> Result<Vec<TimeCount>, DatabaseError> {
    let counts = ["due", "on_time", "late", "backfilled", "missed"]
        .map(|name| format!("CAST(SUM(t.{name}) AS UNSIGNED) AS {name}"));
    let sql = format!(
        "SELECT STRAIGHT_JOIN {} AS slot_ms, t.reason AS missed_for, 0 AS ends_ms, {} FROM slot_total t \
         JOIN slot_total b FORCE INDEX (PRIMARY) ON b.begins = t.begins AND b.block = t.block AND b.reason = '' \
         WHERE t.begins >= ? AND t.begins < ? AND b.outdated = 0 GROUP BY t.begins, t.reason",
        millis("t.begins"),
        counts.join(", ")
    );
    let rows = session.query(&sql, vec![session.moment(span.start)?, session.moment(span.end)?]).await?;
    time_counts(session, &rows)
}

/// Returns the stored counts of `block` for the quarters that begin within `span`, in order; `None` if it is outdated in one of them.
pub async fn of_block(
    session: &mut Session,
    span: Range<u64>,
    block: u64,
) -> Result<Option<Vec<TimeCount>>, DatabaseError> {
    let sql = format!(
        "SELECT {} AS slot_ms, reason AS missed_for, 0 AS ends_ms, due, on_time, late, backfilled, missed, outdated FROM slot_total \
         WHERE begins >= ? AND begins < ? AND block = ? ORDER BY begins, reason",
        millis("begins")
    );
    let rows = session.query(&sql, vec![session.moment(span.start)?, session.moment(span.end)?, block.into()]).await?;
    rows.iter().all(|row| cell(row, "outdated") == Some(0_u64)).then(|| time_counts(session, &rows)).transpose()
}

/// Returns all outdated blocks, in the order of quarters and blocks.
pub async fn outdated_blocks(session: &mut Session) -> Result<Vec<OutdatedBlock>, DatabaseError> {
    let sql = format!(
        "SELECT {}, block, outdated FROM slot_total FORCE INDEX (by_outdated) WHERE outdated > 0 ORDER BY begins, block",
        as_ms("begins")
    );
    let block = |row: &Row| {
        Some(OutdatedBlock {
            quarter: cell(row, "begins_ms")?,
            block: cell(row, "block")?,
            number: cell(row, "outdated")?,
        })
    };
    let rows = session.query(&sql, ()).await?;
    rows.iter().map(block).collect::<Option<_>>().ok_or_else(|| session.unexpected("table", "slot_total"))
}

/// Marks `block` as outdated in the stored quarters that overlap `time`, because other slots are due now. It may have had no due slots, and
/// so no rows: these are then added.
pub async fn outdate_block(session: &mut Session, block: u64, time: Range<u64>) -> Result<(), DatabaseError> {
    let known = quarters(session).await?.unwrap_or_default();
    let number = random_number().max(1);
    let quarters = (quarter_of(time.start).max(known.start)..time.end.min(known.end)).step_by(QUARTER_MS as usize);
    let rows = quarters.map(|quarter| Ok(quarter_row(&session.moment(quarter)?, block, String::new(), number, [0; 5])));
    let rows = rows.collect::<Result<_, DatabaseError>>()?;
    Table { on_duplicate: OnDuplicate::Replace { key_columns: 3 }, ..QUARTERS }.insert(session, rows).await
}

/// Deletes the quarters that are not over at `horizon`, and the packs that rest on them.
pub async fn forget_after(session: &mut Session, horizon: u64) -> Result<(), DatabaseError> {
    let first = vec![session.moment(quarter_of(horizon))?];
    session.execute_with("DELETE FROM slot_pack WHERE ends > ?", first.clone()).await?;
    session.execute_with("DELETE FROM slot_total WHERE begins >= ?", first).await
}

/// Counts some outdated blocks of one quarter, or adds the next quarter. Returns false where there was nothing to do.
pub async fn count_outdated(session: &mut Session, zone: &PlantZone) -> Result<bool, DatabaseError> {
    let outdated = outdated_blocks(session).await?;
    for blocks in outdated.chunk_by(|one, next| one.quarter == next.quarter) {
        let quarter = blocks.first().map_or(0, |block| block.quarter);
        if is_closed(session, quarter, quarter + QUARTER_MS).await? {
            for block in blocks.iter().take(BLOCKS_PER_STEP) {
                count_block(session, *block).await?;
            }
            return Ok(true);
        }
    }
    add_next_quarter(session, zone).await
}

/// Counts the slots of `block` in a closed quarter, and returns its rows of `slot_total`.
pub async fn rows(session: &mut Session, quarter: u64, block: u64) -> Result<Vec<NamedRow>, DatabaseError> {
    let mut by_reason = BTreeMap::from([(String::new(), [0; 5])]);
    for count in count_slots(session, quarter..quarter + QUARTER_MS, block..=block).await? {
        add(by_reason.entry(count.reason).or_default(), count.counts);
    }
    let begins = session.moment(quarter)?;
    Ok(by_reason.into_iter().map(|(reason, counts)| quarter_row(&begins, block, reason, 0, counts)).collect())
}

async fn count_block(session: &mut Session, block: OutdatedBlock) -> Result<(), DatabaseError> {
    let rows = rows(session, block.quarter, block.block).await?;
    let key = vec![session.moment(block.quarter)?, block.block.into()];
    session.begin().await?;
    let stored = async {
        let sql = "SELECT outdated FROM slot_total WHERE begins = ? AND block = ? AND reason = '' FOR UPDATE";
        if session.query(sql, key.clone()).await?.first().and_then(only) != Some(block.number) {
            return Ok(());
        }
        session.execute_with("DELETE FROM slot_total WHERE begins = ? AND block = ?", key.clone()).await?;
        QUARTERS.insert(session, rows).await?;
        packs::outdate(session, block.block, &(block.quarter..block.quarter + QUARTER_MS)).await
    };
    let stored = stored.await;
    session.end_transaction(stored).await
}

fn quarter_row(begins: &Value, block: u64, reason: String, outdated: u64, counts: [u64; 5]) -> NamedRow {
    let [due, on_time, late, backfilled, missed] = counts;
    row! { begins, block, reason, outdated, due, on_time, late, backfilled, missed }
}

/// Adds the next quarter, with all blocks outdated, once the horizon has passed it. Returns whether it did. An empty table begins with the
/// day of the horizon: `slot_tally` serves the days before.
async fn add_next_quarter(session: &mut Session, zone: &PlantZone) -> Result<bool, DatabaseError> {
    let sql = format!("SELECT {}, {} FROM ledger_horizon WHERE id = 1", as_ms("begins"), as_ms("horizon"));
    let rows = session.query(&sql, ()).await?;
    let Some((begins, horizon)) =
        rows.first().and_then(|row| cell::<u64>(row, "begins_ms").zip(cell::<u64>(row, "horizon_ms")))
    else {
        return Ok(false);
    };
    let first = || quarter_of(zone.bounds(zone.day_of(UnixMillis(horizon))).0.max(begins));
    let quarter = quarters(session).await?.map_or_else(first, |quarters| quarters.end);
    if quarter + QUARTER_MS > horizon {
        return Ok(false);
    }
    let blocks = session.select(&format!("SELECT DISTINCT meter_id DIV {BLOCK} FROM duty"), Vec::new(), only).await?;
    // Block 0 stands for a quarter in which no meter was due.
    let blocks: BTreeSet<u64> = blocks.into_iter().chain([0]).collect();
    let quarter = session.moment(quarter)?;
    let row = |block: u64| quarter_row(&quarter, block, String::new(), 1, [0; 5]);
    let rows = blocks.into_iter().map(row).collect();
    session.begin().await?;
    let added = QUARTERS.insert(session, rows).await;
    session.end_transaction(added).await.map(|()| true)
}
