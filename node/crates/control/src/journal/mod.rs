//! The files with the changes of billing data, and how they return to a database that lacks them.
//!
//! ```text
//!   a change:   rows --> file in journal/ --> copy on another node --> entry in the inventory --> commit
//!   a restore:  the leader names what is missing --> the nodes put the files back, in the order of their numbers
//!
//!   adoption     takes in the changes that a restored cluster does not know
//!   files        the folder of one node
//!   copies       sends files to other nodes, and fetches them
//!   put_back     writes them into the database
//!   withdrawals  repeats what a change took away if its file is gone
//! ```

pub(crate) mod adoption;
mod copies;
mod files;
mod put_back;
mod withdrawals;

use std::sync::Arc;
use std::time::Duration;

pub use adoption::{adopt, adopt_in_transaction};
use base::clock::cluster_now;
use base::config::Config;
use billing_store::BillingStore;
use cluster::{Cluster, ProposeError};
pub use copies::{JournalService, copy_to_another_node};
pub use files::JournalFiles;
use plant_state::inventory::{InventoryChange, JournalEntry};
use plant_state::{Entry, State};
use reading_store::DatabaseError;
use tokio::time::{sleep, timeout};

const RETRY_EVERY: Duration = Duration::from_secs(2);

#[derive(Debug, thiserror::Error)]
pub enum JournalError {
    #[error(transparent)]
    Database(#[from] DatabaseError),
    #[error(transparent)]
    Cluster(#[from] ProposeError),
}

/// Journals a change that has no file. A restore that takes it back names it as `what`.
pub async fn note(cluster: &Cluster, store: &mut BillingStore, what: String) -> Result<(), JournalError> {
    store.begin().await?;
    adopt_in_transaction(cluster, store).await?;
    let number = store.number_change().await?;
    let change = InventoryChange::Journal { number, entry: JournalEntry::without_file(cluster_now(), what), run: None };
    cluster.propose(Entry::ChangeInventory { term: None, change }).await?;
    Ok(store.commit().await?)
}

pub(crate) fn is_awaited(state: &State) -> bool {
    state.inventory.missing.iter().any(|missing| missing.is_awaited)
}

pub async fn run(cluster: Cluster, config: Arc<Config>) {
    let files = JournalFiles::of(&config);
    tokio::select! {
        () = put_back_or_tidy(&cluster, &config, &files) => {}
        () = copies::keep(&cluster, &files) => {}
    }
}

async fn put_back_or_tidy(cluster: &Cluster, config: &Config, files: &JournalFiles) {
    let mut applied = cluster.applied();
    loop {
        let waited = timeout(files::TIDY_EVERY, applied.wait_for(|applied| is_awaited(&applied.state))).await;
        let failed = match waited.map(|waited| waited.is_ok()) {
            Ok(false) => return,
            Ok(true) => put_back::run(cluster, config, files).await.err().map(|error| error.to_string()),
            // A stale state may lack its newest files.
            Err(_) => match cluster.read().await {
                Ok(applied) => files.tidy(&applied.state.inventory).err().map(|error| error.to_string()),
                Err(_) => None,
            },
        };
        if let Some(error) = failed {
            tracing::warn!(error, "the journal of billing data failed: retrying");
            sleep(RETRY_EVERY).await;
        }
    }
}
