//! Ends commands that are past their deadline. It does not wait for the database.

use std::time::Duration;

use base::clock::cluster_now;
use cluster::Cluster;
use cluster::ticks::Ticks;
use raft_store::planted::Bug;
use raft_store::state::Entry;
use tokio_util::sync::CancellationToken;

const CHECK_EVERY: Duration = Duration::from_millis(500);

pub(super) async fn run(cluster: Cluster, stop: CancellationToken) {
    let mut ticks = Ticks::every(CHECK_EVERY);
    while ticks.next(&stop).await {
        let at = cluster_now();
        if cluster.state().state.commands.has_late(at)
            && !Bug::DeadlineIgnored.is_planted()
            && let Some(Err(error)) = stop.run_until_cancelled(cluster.propose(Entry::ExpireCommands { at })).await
        {
            tracing::warn!(%error, "late commands were not ended: retrying");
        }
    }
}
