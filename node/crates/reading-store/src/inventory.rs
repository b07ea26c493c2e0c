//! What the database has of the data that the cluster's inventory lists.

use std::collections::BTreeMap;

use message_codes::coded;
use mysql_async::Row;
use plant_state::inventory::{Count, IssuedRun};
use sql::connection::{DatabaseError, Session, cell, day_cell, only};

/// Data whose rows are only added, so that fewer of them are a loss.
#[derive(Debug, Clone, Copy)]
pub struct Counted {
    /// Durable, and the noun of its rows for people.
    pub name: &'static str,
    /// A number that rises with later rows.
    key: &'static str,
    from: &'static str,
}

/// Whatever else has to last is added here.
pub const COUNTED: [Counted; 10] = [
    Counted { name: "edit", key: "edit_id", from: "billing_edit" },
    Counted { name: "withdrawal", key: "edit_id", from: "billing_edit WHERE withdrawn_at IS NOT NULL" },
    Counted { name: "imported reading", key: "edit_id", from: "imported_reading" },
    Counted { name: "household change", key: "entry_id", from: "household_entry" },
    Counted { name: "tariff change", key: "entry_id", from: "tariff_entry" },
    Counted { name: "cost change", key: "entry_id", from: "cost_entry" },
    Counted { name: "advance", key: "entry_id", from: "advance_entry" },
    Counted { name: "issuer change", key: "entry_id", from: "issuer_entry" },
    Counted { name: "outdoor temperature", key: "TO_DAYS(day)", from: "outdoor_day" },
    Counted {
        name: "archived day",
        key: "TO_DAYS(day)",
        from: "(SELECT DISTINCT day FROM archive_file WHERE is_verified = 1) d",
    },
];

async fn select<T>(
    session: &mut Session,
    table: &str,
    sql: &str,
    read: impl Fn(&Row) -> Option<T>,
) -> Result<Vec<T>, DatabaseError> {
    let rows = session.query_within(session.settings.migrate_timeout, sql, ()).await?;
    rows.iter().map(read).collect::<Option<_>>().ok_or_else(|| session.unexpected("table", table))
}

impl Counted {
    /// What there is now, and how many rows of `expected` are missing.
    pub async fn compare(self, session: &mut Session, expected: Count) -> Result<(Count, u64), DatabaseError> {
        let Self { name, key, from } = self;
        let sql = format!(
            "SELECT COALESCE(MAX({key}), 0) AS upto, COUNT(*) AS count, COUNT(CASE WHEN {key} <= {} THEN 1 END) AS older FROM {from}",
            expected.upto
        );
        let read = |row: &Row| {
            Some((
                Count { upto: cell(row, "upto")?, rows: cell(row, "count")? },
                expected.rows.saturating_sub(cell(row, "older")?),
            ))
        };
        Ok(select(session, name, &sql, read).await?.pop().unwrap_or_default())
    }
}

/// With the rows and statements that they have.
pub async fn issued_runs(session: &mut Session) -> Result<BTreeMap<u64, IssuedRun>, DatabaseError> {
    let count = |table| format!("(SELECT COUNT(*) FROM {table} t WHERE t.run_id = r.run_id)");
    let sql = format!(
        "SELECT run_id, from_day, to_day, {} AS row_total, {} AS statements FROM billing_run r WHERE state = 'issued'",
        count("billing_row"),
        count("billing_statement")
    );
    let read = |row: &Row| {
        let (from, to, rows, statements) = (
            day_cell(row, "from_day")?.to_string(),
            day_cell(row, "to_day")?.to_string(),
            cell(row, "row_total")?,
            cell(row, "statements")?,
        );
        Some((cell(row, "run_id")?, IssuedRun { from, to, rows, statements, is_lost: false }))
    };
    Ok(select(session, "billing_run", &sql, read).await?.into_iter().collect())
}

/// The number of the last change of billing data that the database has. If that is below `expected`, this waits for a change
/// that is being committed.
pub async fn last_change(session: &mut Session, expected: u64) -> Result<u64, DatabaseError> {
    let last = read_last_change(session, "").await?;
    if last >= expected { Ok(last) } else { read_last_change(session, " LOCK IN SHARE MODE").await }
}

pub async fn read_last_change(session: &mut Session, lock: &str) -> Result<u64, DatabaseError> {
    let rows = session.query(&format!("SELECT last_change FROM billing_journal WHERE id = 1{lock}"), ()).await?;
    rows.first().and_then(only).ok_or_else(|| session.unexpected("table", "billing_journal"))
}

/// The texts of at most `limit` redecodes in the audit log from `since` on.
pub async fn redecodes_since(session: &mut Session, since: u64, limit: usize) -> Result<Vec<String>, DatabaseError> {
    let sql = format!("SELECT DISTINCT what FROM audit WHERE at >= ? AND is_done AND what LIKE ? LIMIT {limit}");
    let pattern = coded!(act::ReadingsRedecoded { selection: "%" }).text;
    session.select(&sql, vec![session.moment(since)?, pattern.into()], only).await
}

/// Passes over changes that are lost, if the database still has change `from`.
pub async fn skip_changes(session: &mut Session, from: u64, to: u64) -> Result<(), DatabaseError> {
    let sql = "UPDATE billing_journal SET last_change = ? WHERE id = 1 AND last_change = ?";
    session.execute_with(sql, vec![to.into(), from.into()]).await
}
