//! The rows that a change of billing data has written, to be kept outside the database and put back into it.

use mysql_async::Value;
use sql::connection::DatabaseError;
use sql::dump::{DumpError, excerpt, write_excerpt};

use crate::store::BillingStore;
use reading_store::heat_requests::Request;
use reading_store::inventory::{last_change, read_last_change, skip_changes};

/// With the column `run_id`.
const RUN_TABLES: [&str; 4] = ["billing_run", "billing_row", "billing_statement", "billing_balance"];

impl BillingStore {
    /// The open transaction has written these rows of `table`, and they have to last.
    pub(super) fn keep(&mut self, table: &'static str, condition: String) {
        if self.kept.iter().all(|(other, rows)| (*other, rows) != (table, &condition)) {
            self.kept.push((table, condition));
        }
    }

    /// The moment for `column` of the rows that are written next, and have to last.
    pub(super) async fn keep_new(&mut self, table: &'static str, column: &str) -> Result<Value, DatabaseError> {
        let now = self.now().await.and_then(|now| self.session.moment(now))?;
        self.keep(table, format!("{column} = {}", now.as_sql(false)));
        Ok(now)
    }

    /// Begins a transaction for a change that depends on what it reads. No other change commits until it ends.
    pub async fn begin_change(&mut self) -> Result<(), DatabaseError> {
        self.begin().await?;
        self.lock_last_change().await.map(drop)
    }

    /// The number of the last change. No other change commits until the open transaction ends.
    pub async fn lock_last_change(&mut self) -> Result<u64, DatabaseError> {
        read_last_change(&mut self.session, " FOR UPDATE").await
    }

    pub(super) fn keep_run(&mut self, run: u64) {
        RUN_TABLES.into_iter().for_each(|table| self.keep(table, format!("run_id = {run}")));
    }

    /// What the open transaction has written that has to last; `None` if nothing has.
    pub async fn change(&mut self) -> Result<Option<Vec<u8>>, DumpError> {
        if self.kept.is_empty() { Ok(None) } else { excerpt(&mut self.session, &self.kept).await.map(Some) }
    }

    /// The number of the open transaction's change. No other gets one until it ends. On Galera, the second to commit fails.
    pub async fn number_change(&mut self) -> Result<u64, DatabaseError> {
        self.session.execute("UPDATE billing_journal SET last_change = last_change + 1 WHERE id = 1").await?;
        self.lock_last_change().await
    }

    /// Outside a transaction. See [`last_change`].
    pub async fn last_change(&mut self, expected: u64) -> Result<u64, DatabaseError> {
        last_change(&mut self.session, expected).await
    }

    /// Goes from change `from` to change `to`, unless the database has another by now.
    pub async fn pass_changes(&mut self, from: u64, to: u64) -> Result<(), DatabaseError> {
        skip_changes(&mut self.session, from, to).await
    }

    /// Writes `change` again and goes from change `from` to change `to`, unless the database has another by now. `run` is the one
    /// that it issues, or 0.
    pub async fn put_back(&mut self, (from, to): (u64, u64), run: u64, change: &[u8]) -> Result<(), DumpError> {
        self.begin().await?;
        if self.lock_last_change().await? == from {
            if run == 0 {
                self.request_analysis(vec![Request::all_meters(None)]).await?;
            }
            // The database may have it as an earlier draft.
            for table in RUN_TABLES.into_iter().filter(|_| run != 0) {
                self.session.execute_slow(&format!("DELETE FROM {table} WHERE run_id = {run}")).await?;
            }
            let known_renames = self.renames().await?.len();
            write_excerpt(&mut self.session, change).await?;
            for rename in self.renames().await?.iter().skip(known_renames) {
                self.rename_rows(rename).await?;
            }
            // No later change is repeated after it, so renames and erasures have to be.
            if from == to {
                self.rename_again(run).await?;
                self.erase_again(run).await?;
            }
            self.pass_changes(from, to).await?;
        }
        Ok(self.commit().await?)
    }
}
