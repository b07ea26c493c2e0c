//! Transactions and named locks that end when their node falls silent.
//!
//! A server keeps the locks of a connection until that ends. If the node has lost power, is paused or is cut off, the server does
//! not notice for eight hours (`wait_timeout`), and the next leader can write nothing. So a session that holds locks lowers its own
//! `wait_timeout`. A session without locks may idle as long as the server allows.
//!
//! Every transaction takes the metadata locks of the partitioned tables before its first read, which makes its snapshot. Otherwise
//! it could meet a partition that is newer than its snapshot. That fails with error 1412, and leaves MariaDB's table handle in a
//! state in which the next query, of any connection, crashes the server or finds no rows. So no transaction begins `WITH CONSISTENT
//! SNAPSHOT`.

use std::time::Duration;

use super::error::{DatabaseError, if_table_exists};
use super::session::{Session, SessionPurpose};

/// The tables that have a partition for each day, in the order in which they are locked.
pub const PARTITIONED_TABLES: [&str; 2] = ["missed", "reading"];

impl Session {
    /// Shorter than another session waits for a lock.
    pub(super) fn silence_limit(&self) -> Duration {
        self.settings.statement_timeout / 3
    }

    /// Begins a transaction whose statements follow one another at once.
    pub async fn begin(&mut self) -> Result<(), DatabaseError> {
        self.begin_within(self.silence_limit()).await
    }

    /// Begins a transaction that the server rolls back after so long without a statement.
    pub async fn begin_within(&mut self, silence: Duration) -> Result<(), DatabaseError> {
        // A writer that had only the lock of a reader would deadlock with a change of partitions that waits for it.
        let lock = if self.purpose == SessionPurpose::Write { " FOR UPDATE" } else { "" };
        self.start_transaction("START TRANSACTION", silence, lock).await
    }

    /// Begins such a transaction for queries, which all see the moment of the first one.
    pub async fn begin_read_only(&mut self, silence: Duration) -> Result<(), DatabaseError> {
        self.start_transaction("START TRANSACTION READ ONLY", silence, "").await
    }

    /// `lock` ends the queries that lock the partitioned tables.
    async fn start_transaction(&mut self, statement: &str, silence: Duration, lock: &str) -> Result<(), DatabaseError> {
        self.allow_silence(Some(silence)).await?;
        self.execute(statement).await?;
        // READ COMMITTED has a snapshot for each statement, which locks its tables first.
        if self.purpose == SessionPurpose::Maintain {
            return Ok(());
        }
        for table in PARTITIONED_TABLES {
            if let Err(error) = if_table_exists(self.lock_definition(table, lock).await) {
                return self.end_transaction(Err(error)).await;
            }
        }
        Ok(())
    }

    /// Keeps `table` from being altered until the transaction ends. This reads no row, and so makes no snapshot.
    pub(crate) async fn lock_definition(&mut self, table: &str, lock: &str) -> Result<(), DatabaseError> {
        self.execute(&format!("SELECT 1 FROM {table} LIMIT 0{lock}")).await
    }

    /// Ends the transaction that is open: commits it where `done` went well, else rolls it back.
    pub async fn end_transaction<T, E: From<DatabaseError>>(&mut self, done: Result<T, E>) -> Result<T, E> {
        match done {
            Ok(done) => Ok(self.end_by("COMMIT").await.map(|()| done)?),
            // The server rolls back what a lost connection had begun.
            Err(error) if self.id().is_none() => Err(error),
            Err(error) => {
                self.roll_back().await?;
                Err(error)
            }
        }
    }

    pub async fn roll_back(&mut self) -> Result<(), DatabaseError> {
        self.end_by("ROLLBACK").await
    }

    async fn end_by(&mut self, statement: &str) -> Result<(), DatabaseError> {
        let ended = self.execute(statement).await;
        // A commit stays one even if the connection is lost now. The next statement finds that out.
        let _ = self.hold_lock(self.holds_lock).await;
        ended
    }

    /// The session takes a lock that outlasts its transactions, or has released it.
    pub async fn hold_lock(&mut self, is_held: bool) -> Result<(), DatabaseError> {
        self.holds_lock = is_held;
        self.allow_silence(is_held.then(|| self.silence_limit())).await
    }

    async fn allow_silence(&mut self, limit: Option<Duration>) -> Result<(), DatabaseError> {
        let seconds = limit.map_or("DEFAULT".to_owned(), |limit| limit.as_secs().max(1).to_string());
        self.execute(&format!("SET SESSION wait_timeout = {seconds}")).await
    }
}
