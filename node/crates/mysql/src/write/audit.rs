//! The table `audit`: who changed what, and who was refused.

use mysql_async::Value;
use raft_store::state::UnixMillis;
use raft_store::state::record::RecordedAct;
use sql::connection::{DatabaseError, Insert, OnDuplicate, Session, moment};

/// Rows deleted at once.
const DROPPED_AT_ONCE: u64 = 10_000;

// What was recorded never changes.
const ACTS: Insert = Insert {
    table: "audit",
    columns: &["act_id", "at", "user", "address", "what", "reason", "is_done", "result", "times"],
    on_duplicate: OnDuplicate::Keep,
};

/// A row of `audit`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActRow {
    pub number: u64,
    pub act: RecordedAct,
}

impl ActRow {
    pub fn of(number: u64, act: &RecordedAct) -> Self {
        Self { number, act: act.clone() }
    }

    fn values(&self) -> Result<Vec<Value>, String> {
        let RecordedAct { at, act, is_done, result, times } = &self.act;
        let text = |text: &str, most: usize| Value::from(text.chars().take(most).collect::<String>());
        let mut values = vec![Value::UInt(self.number), moment("at", at.0)?];
        values.extend([text(&act.by, 128), text(&act.from, 64), text(&act.what, 16_000), text(&act.reason, 1_000)]);
        values.extend([Value::UInt((*is_done).into()), text(result, 16_000), Value::UInt((*times).into())]);
        Ok(values)
    }
}

/// Stores acts. Storing one again changes nothing.
pub async fn write_acts(session: &mut Session, acts: &[ActRow]) -> Result<(), DatabaseError> {
    let rows = acts.iter().map(ActRow::values).collect::<Result<Vec<_>, _>>();
    let rows = rows.map_err(|text| DatabaseError::BadRow(session.fault(text)))?;
    ACTS.insert(session, rows).await
}

/// Deletes some acts that were kept longer than `mysql.audit_retention` at `now`.
pub async fn drop_old_acts(session: &mut Session, now: UnixMillis) -> Result<(), DatabaseError> {
    let kept = u64::try_from(session.settings.audit_retention.as_millis()).unwrap_or(u64::MAX);
    if kept == 0 {
        return Ok(());
    }
    let before = moment("at", now.0.saturating_sub(kept)).map_err(|text| DatabaseError::BadRow(session.fault(text)))?;
    let sql = format!("DELETE FROM audit WHERE at < ? ORDER BY at LIMIT {DROPPED_AT_ONCE}");
    session.query(&sql, vec![before]).await.map(|_| ())
}
