//! The slots of a large plant that are not closed yet, counted in advance: rows of `open_total`. Counting a million takes seconds.
//!
//! A count is the ledger of a moment ago. It also has the slots that begin during its life, as due.

use std::ops::Range;

use mysql_async::{Row, Value};

use super::plant_totals::PlantTotals;
use super::summary::LedgerClock;
use crate::connection::{DatabaseError, Insert, OnDuplicate, Session, cell, if_table_exists, millis};
use crate::rollup::slot_total::{self, QUARTER_MS, SlotTotal, quarter_of};

/// An older count is not used.
const LIFE_MS: u64 = 3 * 60_000;
/// The quarter of a daily slot stays open for as long.
const REACH_MS: u64 = 26 * 4 * QUARTER_MS;

const TOTALS: Insert = Insert {
    table: "open_total",
    columns: &[
        "counted_at",
        "number",
        "counted_from",
        "slot",
        "reason",
        "ends",
        "due",
        "on_time",
        "late",
        "backfilled",
        "missed",
    ],
    on_duplicate: OnDuplicate::Keep,
};

/// The end of a span, from the last count.
#[derive(Debug)]
pub(super) struct OpenTotals {
    /// Unix ms.
    pub(super) from: u64,
    pub(super) totals: Vec<SlotTotal>,
}

impl OpenTotals {
    /// `None` unless there is a recent count, and `span` reaches up to it.
    pub(super) async fn of(
        session: &mut Session,
        span: &Range<u64>,
        clock: LedgerClock,
    ) -> Result<Option<Self>, DatabaseError> {
        let sql = format!(
            "SELECT {}, reason, {}, due, on_time, late, backfilled, missed, {}, {} FROM open_total \
             WHERE counted_at = (SELECT MAX(counted_at) FROM open_total)",
            millis("slot"),
            millis("ends"),
            millis("counted_at"),
            millis("counted_from")
        );
        let rows = if_table_exists(session.query(&sql, ()).await)?.unwrap_or_default();
        let moments = |row: &Row| cell::<u64>(row, 8).zip(cell::<u64>(row, 9));
        let Some((counted_at, counted_from)) = rows.first().and_then(moments) else { return Ok(None) };
        // Closed quarters are one row each, which cannot be cut.
        let from = counted_from.max(span.start.next_multiple_of(QUARTER_MS));
        let is_recent = (counted_at..counted_at + LIFE_MS).contains(&clock.now);
        if !is_recent || span.end < quarter_of(counted_at) || span.end <= from {
            return Ok(None);
        }
        let totals: Option<Vec<_>> = rows.iter().map(SlotTotal::from_row).collect();
        let mut totals = totals.ok_or_else(|| session.unexpected("table", "open_total"))?;
        totals.retain(|total| (from..span.end).contains(&total.slot));
        // Slots that were closed since then are waiting, not unaccounted for.
        for total in totals.iter_mut().filter(|total| total.ends > 0) {
            total.ends = total.ends.max(clock.horizon + 1);
        }
        Ok(Some(Self { from, totals }))
    }
}

/// Replaces the last count.
pub async fn count_open_slots(session: &mut Session) -> Result<(), DatabaseError> {
    session.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ").await?;
    session.begin_with("WITH CONSISTENT SNAPSHOT, READ ONLY", session.settings.statement_timeout).await?;
    let rows = counted_rows(session).await;
    let rows = session.end_transaction(rows).await?;
    if rows.is_empty() {
        return Ok(());
    }
    session.begin().await?;
    let stored = async {
        session.execute("DELETE FROM open_total").await?;
        TOTALS.insert(session, rows).await
    };
    let stored = stored.await;
    if_table_exists(session.end_transaction(stored).await).map(drop)
}

/// None while `slot_total` is far behind.
async fn counted_rows(session: &mut Session) -> Result<Vec<Vec<Value>>, DatabaseError> {
    let Some(clock) = LedgerClock::read(session).await? else { return Ok(Vec::new()) };
    let reach = quarter_of(clock.now.saturating_sub(REACH_MS));
    let outdated = if_table_exists(slot_total::outdated_blocks(session).await)?.unwrap_or_default();
    let first_outdated = outdated.iter().map(|block| block.quarter).find(|quarter| *quarter >= reach);
    let uncounted = slot_total::quarters(session).await?.map_or(reach, |quarters| quarters.end);
    let from = first_outdated.unwrap_or(uncounted);
    let plant = PlantTotals::exact(session, from..clock.now + LIFE_MS).await?;
    if !plant.rest.is_empty() {
        return Ok(Vec::new());
    }
    let row = |(number, total): (u32, SlotTotal)| {
        let ends = if total.ends > clock.horizon { total.ends } else { 0 };
        let mut row = vec![session.moment(clock.now)?, number.into(), session.moment(from)?];
        row.extend([session.moment(total.slot)?, total.reason.into(), session.moment(ends)?]);
        row.extend(total.counts.map(Value::from));
        Ok(row)
    };
    (0..).zip(plant.totals).map(row).collect()
}
