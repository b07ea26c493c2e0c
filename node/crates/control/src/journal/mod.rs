//! The files with the changes of billing data, and how they return to a database that lacks them.
//!
//! ```text
//!   a change:   rows --> file in journal/ --> copy on another node --> entry in the inventory --> commit
//!   a restore:  the leader names what is missing --> the nodes put the files back, in the order of their numbers
//!
//!   files        the folder of one node
//!   copies       sends files to other nodes, and fetches them
//!   put_back     writes them into the database
//!   withdrawals  repeats what a change took away if its file is gone
//! ```

mod copies;
mod files;
mod put_back;
mod withdrawals;

use std::sync::Arc;
use std::time::Duration;

use base::config::Config;
use cluster::Cluster;
pub use copies::{JournalService, copy_to_another_node};
pub use files::JournalFiles;
use raft_store::state::State;
use tokio::time::{sleep, timeout};

const RETRY_EVERY: Duration = Duration::from_secs(2);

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
