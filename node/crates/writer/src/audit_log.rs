//! Copies the record of what users did to the table `audit`, and then removes it from the replicated state.
//!
//! Without a database the newest acts stay in the state, where `hearth audit` finds them.

use std::time::Duration;

use cluster::Cluster;
use cluster::ticks::Ticks;
use mysql::ActRow;
use raft_store::state::Entry;
use tokio_util::sync::CancellationToken;

use crate::history::{History, HistoryError, HistoryRows};

const LOOK_EVERY: Duration = Duration::from_millis(500);
/// Acts copied at once.
const COPIED_AT_ONCE: usize = 5_000;
/// Acts that are kept without a database.
const KEPT: u64 = 10_000;

pub(super) async fn run(cluster: Cluster, history: History, stop: CancellationToken) {
    Ticks::every(LOOK_EVERY).run(&stop, || move_acts(&cluster, &history)).await;
}

async fn move_acts(cluster: &Cluster, history: &History) {
    let state = cluster.state().state;
    // A restored state may have given numbers that the database has already: they are corrected first.
    if !cluster.cold_start().is_over() || state.recovery.unverified.is_some() {
        return;
    }
    let record = &state.record;
    let rows: Vec<ActRow> =
        record.acts.iter().take(COPIED_AT_ONCE).map(|(number, act)| ActRow::of(*number, act)).collect();
    let Some(last) = rows.last().map(|row| row.number) else { return };
    let upto = match history.store(HistoryRows::Acts(rows)).await {
        Ok(()) => last,
        Err(HistoryError::NoDatabase) => record.next.saturating_sub(KEPT),
        Err(error) => return tracing::debug!(%error, "the record stays in the replicated state until it is stored"),
    };
    let is_kept = record.acts.keys().next().is_none_or(|first| *first > upto);
    if is_kept {
        return;
    }
    if let Err(error) = cluster.propose(Entry::ForgetActs { upto }).await {
        tracing::debug!(%error, "recorded acts are not removed from the replicated state yet");
    }
}
