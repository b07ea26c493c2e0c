//! Transactions and named locks that end when their node falls silent.
//!
//! A server keeps the locks of a connection until that ends. If the node has lost power, is paused or is cut off, the server does
//! not notice for eight hours (`wait_timeout`), and the next leader can write nothing. So a session that holds locks lowers its own
//! `wait_timeout`. A session without locks may idle as long as the server allows.

use std::time::Duration;

use super::error::DatabaseError;
use super::session::Session;

impl Session {
    /// Shorter than another session waits for a lock.
    pub(super) fn silence_limit(&self) -> Duration {
        self.settings.statement_timeout / 3
    }

    /// Begins a transaction whose statements follow one another at once.
    pub async fn begin(&mut self) -> Result<(), DatabaseError> {
        self.begin_with("", self.silence_limit()).await
    }

    /// Begins a transaction that the server rolls back after so long without a statement.
    pub async fn begin_with(&mut self, characteristics: &str, silence: Duration) -> Result<(), DatabaseError> {
        self.allow_silence(Some(silence)).await?;
        self.execute(format!("START TRANSACTION {characteristics}").trim_end()).await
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
