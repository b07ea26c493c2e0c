//! The moments that a count of slots refers to.

use sql::connection::{DatabaseError, Session, as_ms, cell, millis};

/// The database's time and the ledger's horizon, Unix ms.
#[derive(Debug, Clone, Copy)]
pub struct LedgerClock {
    pub now: u64,
    pub horizon: u64,
}

impl LedgerClock {
    /// `None` where the ledger has not begun.
    pub async fn read(session: &mut Session) -> Result<Option<Self>, DatabaseError> {
        let sql = format!(
            "SELECT {} AS now_ms, {} FROM ledger_horizon WHERE id = 1",
            millis("UTC_TIMESTAMP(3)"),
            as_ms("horizon")
        );
        let rows = session.query(&sql, ()).await?;
        Ok(rows.first().and_then(|row| Some(Self { now: cell(row, "now_ms")?, horizon: cell(row, "horizon_ms")? })))
    }

    /// As `END_CLASS`.
    pub fn end_class(self, ends: u64) -> usize {
        if ends > self.now { 2 } else { usize::from(ends > self.horizon) }
    }
}
