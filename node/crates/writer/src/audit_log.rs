//! Copies the record of what users did to the table `audit`, and then removes it from the replicated state.
//!
//! Without a database the newest acts stay in the state, where `hearth audit` finds them.

use std::time::Duration;

use cluster::Cluster;
use cluster::ticks::Ticks;
use raft_store::state::Entry;
use reading_store::ActRow;
use tokio_util::sync::CancellationToken;

use crate::history::{History, HistoryError, HistoryRows};

const LOOK_EVERY: Duration = Duration::from_millis(500);
/// The most acts that are copied at once.
const COPIED_AT_ONCE: usize = 5_000;
/// The number of acts that stay in the replicated state without a database.
const KEPT: u64 = 10_000;

pub(super) async fn run(cluster: Cluster, history: History, stop: CancellationToken) {
    let mut ticks = Ticks::every(LOOK_EVERY);
    while ticks.next(&stop).await {
        if let Some(Err(error)) = stop.run_until_cancelled(move_acts(&cluster, &history)).await {
            tracing::debug!(%error, "the record stays in the replicated state until it is stored");
        }
    }
}

/// Moves the oldest acts to the database.
pub(super) async fn move_acts(cluster: &Cluster, history: &History) -> Result<(), HistoryError> {
    let state = cluster.state().state;
    // A restored state may have given numbers that the database has already: they are corrected first.
    if !cluster.cold_start().is_over() || state.recovery.unverified.is_some() {
        return Err(HistoryError::Unavailable("the cluster is not compared with its database yet".to_owned()));
    }
    let record = &state.record;
    let rows: Vec<ActRow> =
        record.acts.iter().take(COPIED_AT_ONCE).map(|(number, act)| ActRow::of(*number, act)).collect();
    let Some(last) = rows.last().map(|row| row.number) else { return Ok(()) };
    let upto = match history.store(HistoryRows::Acts(rows)).await {
        Ok(()) => last,
        Err(HistoryError::NoDatabase) => record.next.saturating_sub(KEPT),
        Err(error) => return Err(error),
    };
    if record.acts.range(..=upto).next().is_some() {
        cluster.propose(Entry::ForgetActs { upto }).await?;
    }
    Ok(())
}
