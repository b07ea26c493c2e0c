//! The slots of a large plant that are not closed yet, counted in advance: rows of `open_total`. Counting a million takes seconds.
//!
//! A count is the ledger of a moment ago. It also has the slots that begin in the next minutes, as due.

use std::ops::Range;

use mysql_async::Row;
use sql::connection::{DatabaseError, Session, as_ms, cell, if_table_exists};

use super::clock::LedgerClock;
use crate::rollup::slot_total::{QUARTER_MS, SlotTotal, quarter_of};

/// A count has the slots that begin so long after it. The next one is usually there by then.
pub(super) const AHEAD_MS: u64 = 3 * 60_000;

/// The end of a span, from the last count.
#[derive(Debug)]
pub(super) struct OpenTotals {
    /// Unix ms.
    pub(super) from: u64,
    pub(super) counted_at: u64,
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
            "SELECT {}, reason AS missed_for, {}, due, on_time, late, backfilled, missed, {}, {} FROM open_total \
             WHERE counted_at = (SELECT MAX(counted_at) FROM open_total)",
            as_ms("slot"),
            as_ms("ends"),
            as_ms("counted_at"),
            as_ms("counted_from")
        );
        let rows = if_table_exists(session.query(&sql, ()).await)?.unwrap_or_default();
        let moments = |row: &Row| cell::<u64>(row, "counted_at_ms").zip(cell::<u64>(row, "counted_from_ms"));
        let Some((counted_at, counted_from)) = rows.first().and_then(moments) else { return Ok(None) };
        // Closed quarters are one row each, which cannot be cut.
        let from = counted_from.max(span.start.next_multiple_of(QUARTER_MS));
        if !clock.is_recent(counted_at) || span.end < quarter_of(counted_at) || span.end <= from {
            return Ok(None);
        }
        let totals: Option<Vec<_>> = rows.iter().map(SlotTotal::from_row).collect();
        let mut totals = totals.ok_or_else(|| session.unexpected("table", "open_total"))?;
        totals.retain(|total| (from..span.end).contains(&total.slot));
        // Slots that were closed since then are waiting, not unaccounted for.
        for total in totals.iter_mut().filter(|total| total.ends > 0) {
            total.ends = total.ends.max(clock.horizon + 1);
        }
        Ok(Some(Self { from, counted_at, totals }))
    }
}
