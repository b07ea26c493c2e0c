//! The versions of statements in a run and its corrections, and which of them have reached their accounts.

use std::collections::HashMap;

use billing::{Run, Statement, Version, Versions};
use mysql_async::Row;
use sql::connection::{DatabaseError, cell};

use crate::cells::places_for;
use crate::store::BillingStore;
use crate::stored::Stored as _;

/// Of the contact `c`.
pub(super) const HAS_EMAIL: &str = "COALESCE(c.email, '') <> ''";

/// Returns the condition that the row `p` of the statement `m` in the outbox of `run` meets `condition`.
pub(super) fn in_outbox(run: &Run, condition: &str) -> String {
    format!(
        "EXISTS (SELECT 1 FROM outbox p WHERE p.mailing = '{}' AND p.statement_key = m.statement_key AND ({condition}))",
        run.id
    )
}

/// Returns the condition that the letter of the statement `m` in `run` has reached its account, whose contact is `c`.
pub(super) fn has_reached(run: &Run) -> String {
    let noted = in_outbox(run, "p.state IN ('sent', 'printed') OR p.resent > 0");
    // Only a run of release 0.5.0 or earlier has no zone. Nobody noted then what was printed.
    if run.totals.zone.is_empty() { format!("({noted} OR NOT {HAS_EMAIL})") } else { noted }
}

impl BillingStore {
    /// Returns, by their `keys`, the statements of `run`, of the runs that it corrects, and of the issued ones that correct it. `runs`
    /// are all.
    pub async fn versions(
        &mut self,
        run: &Run,
        runs: &[Run],
        keys: &[impl AsRef<str> + Sync],
    ) -> Result<HashMap<String, Versions>, DatabaseError> {
        let later = std::iter::successors(Some(run), |run| runs.iter().find(|other| other.id == run.corrected_by));
        let chain = Vec::from_iter(run.corrected(runs).into_iter().chain(later));
        let (places, values) = places_for(keys);
        let mut all = HashMap::<String, Versions>::new();
        for run in chain {
            let sql = format!(
                "SELECT m.message, {} AS has_reached FROM billing_statement m FORCE INDEX (by_key) \
                 LEFT JOIN account_contact c ON c.account = m.account WHERE m.run_id = {} AND m.statement_key IN ({places})",
                has_reached(run),
                run.id
            );
            let read = |row: &Row| {
                let has_reached = cell(row, "has_reached")?;
                Some(Version { run: run.id, issued_at: run.issued_at, statement: Statement::of(row)?, has_reached })
            };
            for version in self.select_if_there(&sql, values.clone(), read).await? {
                all.entry(version.statement.key.clone()).or_default().0.push(version);
            }
        }
        Ok(all)
    }
}
