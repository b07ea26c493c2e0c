//! The table `audit`: who changed what, and who was refused.

use plant_state::UnixMillis;
use plant_state::record::RecordedAct;
use sql::connection::{DatabaseError, NamedRow, OnDuplicate, Session, Table};
use sql::row;

/// Rows deleted at once.
const DROPPED_AT_ONCE: u64 = 10_000;

// What was recorded never changes.
const ACTS: Table = Table { name: "audit", on_duplicate: OnDuplicate::Keep };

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

    fn values(&self, session: &Session, has_codes: bool) -> Result<NamedRow, DatabaseError> {
        let RecordedAct { at, act, is_done, result, times } = &self.act;
        let text = |text: &str, most: usize| text.chars().take(most).collect::<String>();
        let [(what_code, what_parameters), (result_code, result_parameters)] = self.act.texts().map(|text| {
            (!text.code.is_empty()).then(|| (&text.code, serde_json::json!(text.parameters).to_string())).unzip()
        });
        let (columns, mut values) = row! {
            act_id: self.number, at: session.moment(at.0)?, user: text(&act.by, 128), address: text(&act.from, 64),
            what: text(&act.what, 16_000), reason: text(&act.reason, 1_000), is_done: u8::from(*is_done),
            result: text(result, 16_000), times, what_code, what_parameters, result_code, result_parameters,
        };
        // The table has the last four from the feature level on at which acts have codes.
        values.truncate(columns.len() - if has_codes { 0 } else { 4 });
        Ok((columns.split_at(values.len()).0, values))
    }
}

/// Stores acts. Storing one again changes nothing.
pub async fn write_acts(session: &mut Session, acts: &[ActRow]) -> Result<(), DatabaseError> {
    let has_codes = acts.iter().flat_map(|row| row.act.texts()).any(|text| !text.code.is_empty());
    let rows = acts.iter().map(|act| act.values(session, has_codes)).collect::<Result<_, _>>()?;
    ACTS.insert(session, rows).await
}

/// Deletes some acts that were kept longer than `mysql.audit_retention` at `now`.
pub async fn drop_old_acts(session: &mut Session, now: UnixMillis) -> Result<(), DatabaseError> {
    let kept = u64::try_from(session.settings.audit_retention.as_millis()).unwrap_or(u64::MAX);
    if kept == 0 {
        return Ok(());
    }
    let before = session.moment(now.0.saturating_sub(kept))?;
    let sql = format!("DELETE FROM audit WHERE at < ? ORDER BY at LIMIT {DROPPED_AT_ONCE}");
    session.query(&sql, vec![before]).await.map(|_| ())
}
