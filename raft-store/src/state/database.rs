//! What the cluster has written to its database.

use super::{Refused, Reply, UnixMillis};

/// What the cluster has written to its database.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Database {
    /// The number of the last checkpoint.
    pub checkpoint: u64,
}

/// A change of what is known about the database.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DatabaseChange {
    /// The database has committed this checkpoint.
    Checkpoint(u64),
}

impl Database {
    pub(super) fn change(&mut self, _at: UnixMillis, change: &DatabaseChange) -> Result<Reply, Refused> {
        let DatabaseChange::Checkpoint(number) = change;
        self.checkpoint = self.checkpoint.max(*number);
        Ok(Reply::Done)
    }
}
