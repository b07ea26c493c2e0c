//! What the replicated state knows of the database, for the leader of one term.

use std::sync::Arc;

use base::clock::cluster_now;
use cluster::{Cluster, ProposeError};
use plant_state::database::DatabaseChange;
use plant_state::{Entry, State};

#[derive(Debug, Clone)]
pub(super) struct DatabaseLog {
    cluster: Cluster,
    term: u64,
}

impl DatabaseLog {
    pub(super) fn new(cluster: Cluster) -> Self {
        let term = cluster.leadership().borrow().term;
        Self { cluster, term }
    }

    /// Returns the replicated state with every change that an earlier leader made.
    pub(super) async fn read(&self) -> Result<Arc<State>, ProposeError> {
        Ok(self.cluster.read().await?.state)
    }

    /// Returns the replicated state as far as this node has applied the log.
    pub(super) fn state(&self) -> Arc<State> {
        self.cluster.state().state
    }

    /// Proposes `change` to the log. It is refused once another term has begun.
    pub(super) async fn propose(&self, change: DatabaseChange) -> Result<(), ProposeError> {
        self.cluster.propose(Entry::ChangeDatabase { at: cluster_now(), term: Some(self.term), change }).await.map(drop)
    }
}
