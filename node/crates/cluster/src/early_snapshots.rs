//! Takes a snapshot after a large import. A few hundred entries can hold a million meters, and a restart would apply them all again.

use std::time::Duration;

use raft_store::Raft;
use tokio::sync::watch;
use tokio::time::timeout;

/// Meters whose entries take about a second to apply.
const REPLAY_COST_MAX: usize = 100_000;
/// An import is over when no part of it has come for so long.
const QUIET: Duration = Duration::from_secs(5);

/// Runs until the state machine is gone.
pub(super) async fn run(raft: Raft, mut replay_cost: watch::Receiver<usize>) {
    while replay_cost.wait_for(|cost| *cost >= REPLAY_COST_MAX).await.is_ok() {
        while let Ok(Ok(())) = timeout(QUIET, replay_cost.changed()).await {}
        if raft.trigger().snapshot().await.is_err() {
            return;
        }
        // Not at once if another snapshot is being built: then it is asked for again.
        let _ = timeout(QUIET, replay_cost.changed()).await;
    }
}
