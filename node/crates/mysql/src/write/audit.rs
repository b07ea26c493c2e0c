//! The table `audit`: who changed what, and who was refused.

use mysql_async::Value;
use raft_store::state::UnixMillis;
use raft_store::state::record::RecordedAct;
use sql::connection::{DatabaseError, Insert, OnDuplicate, Session, moment};

/// Rows deleted at once.
const DROPPED_AT_ONCE: u64 = 10_000;

const COLUMNS: [&str; 13] = [
    "act_id",
    "at",
    "user",
    "address",
    "what",
    "reason",
    "is_done",
    "result",
    "times",
    // The table has these from the feature level on at which acts have codes.
    "what_code",
    "what_parameters",
    "result_code",
    "result_parameters",
];
const CODE_COLUMNS: usize = 4;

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
        for text in self.act.texts() {
            let code = [text.code.clone(), serde_json::json!(text.parameters).to_string()];
            values.extend(code.map(|value| Value::from((!text.code.is_empty()).then_some(value))));
        }
        Ok(values)
    }
}

/// Stores acts. Storing one again changes nothing.
pub async fn write_acts(session: &mut Session, acts: &[ActRow]) -> Result<(), DatabaseError> {
    let rows = acts.iter().map(ActRow::values).collect::<Result<Vec<_>, _>>();
    let mut rows = rows.map_err(|text| DatabaseError::BadRow(session.fault(text)))?;
    let has_codes = acts.iter().flat_map(|row| row.act.texts()).any(|text| !text.code.is_empty());
    let (columns, _) = COLUMNS.split_at(COLUMNS.len() - if has_codes { 0 } else { CODE_COLUMNS });
    rows.iter_mut().for_each(|row| row.truncate(columns.len()));
    // What was recorded never changes.
    Insert { table: "audit", columns, on_duplicate: OnDuplicate::Keep }.insert(session, rows).await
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
