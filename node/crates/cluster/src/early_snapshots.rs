//! Takes a snapshot after a large import, and purges the import from the log. A few hundred entries can hold a million meters: a
//! restart would apply them all again, and the leader would decode them for each new node, on the threads that send its heartbeats.

use std::time::Duration;

use raft_store::{Raft, ReplayCost};
use tokio::sync::watch;
use tokio::time::timeout;

/// Meters whose entries take about a fifth of a second to apply.
const REPLAY_COST_MAX: usize = 20_000;
/// An import is over when no part of it has come for so long.
const QUIET: Duration = Duration::from_secs(5);
/// If a snapshot takes longer, the log is purged as usual.
const SNAPSHOT_LIMIT: Duration = Duration::from_secs(120);

/// Runs until the state machine is gone.
pub(super) async fn run(raft: Raft, mut replay_cost: watch::Receiver<ReplayCost>) {
    while replay_cost.wait_for(|cost| cost.meters >= REPLAY_COST_MAX).await.is_ok() {
        while let Ok(Ok(())) = timeout(QUIET, replay_cost.changed()).await {}
        let last_import = replay_cost.borrow().last_import;
        if raft.trigger().snapshot().await.is_err() {
            return;
        }
        // Not at once if another snapshot is being built: then it is asked for again.
        let _ = timeout(QUIET, replay_cost.changed()).await;
        if let Some(index) = last_import.filter(|_| replay_cost.borrow().meters < REPLAY_COST_MAX) {
            purge(&raft, index).await;
        }
    }
}

async fn purge(raft: &Raft, index: u64) {
    let wait = raft.wait(Some(SNAPSHOT_LIMIT));
    if wait.metrics(|now| now.snapshot.is_some_and(|last| last.index >= index), "a snapshot").await.is_ok() {
        // It fails only when the consensus has stopped.
        let _ = raft.trigger().purge_log(index).await;
    }
}
