//! What leaves the replicated state for the database: ended commands, and what users did.

use std::time::Duration;

use base::config;
use cluster::ProposeError;
use plant_state::planted::Bug;
use reading_store::{CommandRow, DatabaseError};
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

/// The most jobs that wait for the leader's connection.
const QUEUE: usize = 16;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(super) enum HistoryError {
    #[error("no database is configured in mysql.endpoints")]
    NoDatabase,
    /// The database did not take the rows this time.
    #[error("{0}")]
    Unavailable(String),
    #[error("lines and meters are still being copied to the database")]
    RegistryBehind,
    #[error("the cluster is not compared with its database yet")]
    Unverified,
}

impl From<ProposeError> for HistoryError {
    fn from(error: ProposeError) -> Self {
        Self::Unavailable(error.to_string())
    }
}

impl From<&DatabaseError> for HistoryError {
    fn from(error: &DatabaseError) -> Self {
        Self::Unavailable(error.to_string())
    }
}

/// The rows that a job copies to the database.
#[derive(Debug)]
pub(super) enum HistoryRows {
    /// Ended commands, for the table `command`.
    Commands(Vec<CommandRow>),
    /// What users did, for the table `audit`. The acts are taken from the replicated state when the job has its turn, so that
    /// those recorded while it waited need no second turn.
    Acts,
    /// What ends a flush: changed lines and meters, `reading_latest`, a logged checkpoint, and the high-water marks.
    Checkpoint,
}

/// What a job has committed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct Stored {
    /// The number of the last act; `None` if the job has stored no act.
    pub(super) last_act: Option<u64>,
}

/// Rows for the leader's connection.
#[derive(Debug)]
pub(super) struct HistoryJob {
    rows: HistoryRows,
    done: oneshot::Sender<Result<Stored, HistoryError>>,
}

impl HistoryJob {
    /// Returns whether nobody waits for the job any more. Its rows will be sent again.
    pub(super) fn is_abandoned(&self) -> bool {
        self.done.is_closed()
    }

    pub(super) const fn rows(&self) -> &HistoryRows {
        &self.rows
    }

    pub(super) fn answer(self, stored: Result<Stored, HistoryError>) {
        // Who asked may have stopped waiting, and will ask again.
        let _ = self.done.send(stored);
    }
}

/// The queue that hands rows to the leader's connection; clones share it.
#[derive(Debug, Clone)]
pub(super) struct History {
    queue: mpsc::Sender<HistoryJob>,
    has_database: bool,
    limit: Duration,
}

impl History {
    pub(super) fn new(config: &config::Mysql) -> (Self, mpsc::Receiver<HistoryJob>) {
        let (queue, jobs) = mpsc::channel(QUEUE);
        (Self { queue, has_database: !config.endpoints.is_empty(), limit: config.statement_timeout }, jobs)
    }

    pub(super) const fn has_database(&self) -> bool {
        self.has_database
    }

    /// Stores `rows`, and returns after the commit, or fails within `mysql.statement_timeout`. Storing a row again changes nothing.
    pub(super) async fn store(&self, rows: HistoryRows) -> Result<Stored, HistoryError> {
        if !self.has_database {
            return Err(HistoryError::NoDatabase);
        }
        let gone = || HistoryError::Unavailable("this node does not lead any more".to_owned());
        let (done, answer) = oneshot::channel();
        let is_hasty = Bug::EarlyDeletion.is_planted() && matches!(rows, HistoryRows::Commands(_));
        let stored = async {
            self.queue.send(HistoryJob { rows, done }).await.map_err(|_| gone())?;
            answer.await.map_err(|_| gone())?
        };
        if is_hasty {
            let _ = timeout(Duration::from_secs(1), stored).await;
            return Ok(Stored::default());
        }
        let late = || HistoryError::Unavailable(format!("the database took longer than {:?}", self.limit));
        timeout(self.limit, stored).await.unwrap_or_else(|_| Err(late()))
    }
}
