//! The moments that a count of slots refers to.

use std::ops::Range;

use sql::connection::{DatabaseError, Session, as_ms, cell, millis};

/// The database's time, and the ledger's beginning and horizon, Unix ms.
#[derive(Debug, Clone, Copy)]
pub struct LedgerClock {
    pub now: u64,
    pub begins: u64,
    pub horizon: u64,
}

impl LedgerClock {
    /// Reads the database's time, and the ledger's beginning and horizon. Returns `None` if the ledger has not begun.
    pub async fn read(session: &mut Session) -> Result<Option<Self>, DatabaseError> {
        let sql = format!(
            "SELECT {} AS now_ms, {}, {} FROM ledger_horizon WHERE id = 1",
            millis("UTC_TIMESTAMP(3)"),
            as_ms("begins"),
            as_ms("horizon")
        );
        let rows = session.query(&sql, ()).await?;
        Ok(rows.first().and_then(|row| {
            Some(Self { now: cell(row, "now_ms")?, begins: cell(row, "begins_ms")?, horizon: cell(row, "horizon_ms")? })
        }))
    }

    /// Returns the end class of a slot that `ends` then, as `END_CLASS` does: 0 up to the horizon, 1 up to now, 2 after now.
    pub fn end_class(self, ends: u64) -> usize {
        if ends > self.now { 2 } else { usize::from(ends > self.horizon) }
    }

    /// Returns an SQL expression for the end class of the column `ends`, as [`Self::end_class`] computes it.
    pub fn end_class_sql(self, ends: &str) -> String {
        format!("IF({ends} > {}, 2, {ends} > {})", self.now, self.horizon, ends = millis(ends))
    }

    /// Returns whether a slot of any schedule has begun within `span`.
    pub async fn has_slots(self, session: &mut Session, span: Range<u64>) -> Result<bool, DatabaseError> {
        let bounds = vec![session.moment(span.start.min(self.now + 1))?, session.moment(span.end.min(self.now + 1))?];
        Ok(!session.query("SELECT 1 FROM schedule_slot WHERE slot >= ? AND slot < ? LIMIT 1", bounds).await?.is_empty())
    }
}
