//! A node that leads without having followed another leader may have been started from an old copy of its data directory. It marks
//! the state as unverified with its first proposal, and holds back leases and users' changes until the database has been tried.

use std::sync::Arc;
use std::time::Duration;

use message_codes::coded;
use plant_state::recovery::Held;
use plant_state::{Entry, Refused, State};
use raft_store::runtime::timeout;
use tokio::sync::OnceCell;
use tokio_util::sync::CancellationToken;

use super::ProposeError;

/// How long leases and changes wait for a database that neither answers nor refuses.
pub const DATABASE_WAIT: Duration = Duration::from_secs(5);

/// Clones share it.
#[derive(Debug, Clone, Default)]
pub struct ColdStart {
    marked: Arc<OnceCell<()>>,
    over: CancellationToken,
}

impl ColdStart {
    /// There is nothing to verify: another node leads, the cluster is new, or it has no database.
    pub fn skip(&self) {
        // It may be set already.
        let _ = self.marked.set(());
        self.end();
    }

    /// The database has been tried, with whatever result.
    pub fn end(&self) {
        self.over.cancel();
    }

    pub fn is_over(&self) -> bool {
        self.over.is_cancelled()
    }

    /// Runs `mark` until it has succeeded once.
    pub(super) async fn mark_once(
        &self,
        mark: impl Future<Output = Result<(), ProposeError>>,
    ) -> Result<(), ProposeError> {
        self.marked.get_or_try_init(|| mark).await.copied()
    }

    pub(super) async fn wait(&self) {
        // `refuse_held` decides what may happen without the database.
        let _ = timeout(DATABASE_WAIT, self.over.cancelled()).await;
    }
}

/// Refuses what an unverified state must not do.
pub(super) fn refuse_held(state: &State, entry: &Entry) -> Result<(), ProposeError> {
    match state.holds(entry) {
        None => Ok(()),
        // After this error the line's owner retries.
        Some(Held::OldCommand) => Err(ProposeError::NoLeader("the command waits for the database".to_owned())),
        Some(Held::NewId) => Err(Refused::Conflict(coded!(error::IdsUnverified)).into()),
    }
}
