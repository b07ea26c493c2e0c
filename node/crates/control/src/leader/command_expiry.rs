//! Ends commands that are past their deadline, and paused ones that are older than `commands.deadline_max`.
//! It does not wait for the database.

use std::time::Duration;

use base::clock::cluster_now;
use cluster::Cluster;
use cluster::ticks::Ticks;
use plant_state::level::FeatureLevel;
use plant_state::planted::Bug;
use plant_state::{Entry, State, UnixMillis};
use tokio_util::sync::CancellationToken;

const CHECK_EVERY: Duration = Duration::from_millis(500);

pub(super) async fn run(cluster: Cluster, deadline_max: Duration, stop: CancellationToken) {
    let mut ticks = Ticks::every(CHECK_EVERY);
    while ticks.next(&stop).await {
        if let Some(entry) = due_expiry(&cluster.state().state, cluster_now(), deadline_max)
            && !Bug::DeadlineIgnored.is_planted()
            && let Some(Err(error)) = stop.run_until_cancelled(cluster.propose(entry)).await
        {
            tracing::warn!(%error, "late commands were not ended: retrying");
        }
    }
}

/// Returns an entry that ends commands which are late at `at`, if there are any.
fn due_expiry(state: &State, at: UnixMillis, deadline_max: Duration) -> Option<Entry> {
    let age_max_ms = u64::try_from(deadline_max.as_millis()).unwrap_or(u64::MAX);
    let asked_before = UnixMillis(at.0.saturating_sub(age_max_ms));
    if state.level >= FeatureLevel::V9 && state.commands.paused_too_long(asked_before).next().is_some() {
        return Some(Entry::ExpirePaused { at, asked_before });
    }
    state.commands.has_late(at).then_some(Entry::ExpireCommands { at })
}
