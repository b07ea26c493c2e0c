//! What leaves the replicated state for the database: ended commands, and what users did.

use std::time::Duration;

use base::config;
use mysql::{ActRow, CommandRow};
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

/// Jobs that wait for the write loop, at most.
const QUEUE: usize = 16;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(super) enum HistoryError {
    #[error("no database is configured in mysql.endpoints")]
    NoDatabase,
    /// The database did not take them now.
    #[error("history: {0}")]
    Unavailable(String),
}

/// What is copied.
#[derive(Debug)]
pub(super) enum HistoryRows {
    /// Ended commands, for the table `command`.
    Commands(Vec<CommandRow>),
    /// What users did, for the table `audit`.
    Acts(Vec<ActRow>),
}

/// Rows for the write loop.
#[derive(Debug)]
pub(super) struct StoreHistory {
    pub(super) rows: HistoryRows,
    pub(super) done: oneshot::Sender<Result<(), HistoryError>>,
}

/// Hands rows to the write loop; clones share the queue.
#[derive(Debug, Clone)]
pub(super) struct History {
    queue: mpsc::Sender<StoreHistory>,
    has_database: bool,
    limit: Duration,
}

impl History {
    pub(super) fn new(config: &config::Mysql) -> (Self, mpsc::Receiver<StoreHistory>) {
        let (queue, jobs) = mpsc::channel(QUEUE);
        (Self { queue, has_database: !config.endpoints.is_empty(), limit: config.statement_timeout }, jobs)
    }

    /// Returns after the commit, and within `mysql.statement_timeout`. Storing a row again changes nothing.
    pub(super) async fn store(&self, rows: HistoryRows) -> Result<(), HistoryError> {
        if !self.has_database {
            return Err(HistoryError::NoDatabase);
        }
        let gone = || HistoryError::Unavailable("this node does not lead any more".to_owned());
        let (done, answer) = oneshot::channel();
        let stored = async {
            self.queue.send(StoreHistory { rows, done }).await.map_err(|_| gone())?;
            answer.await.map_err(|_| gone())?
        };
        let late = || HistoryError::Unavailable(format!("the database took longer than {:?}", self.limit));
        timeout(self.limit, stored).await.unwrap_or_else(|_| Err(late()))
    }
}
