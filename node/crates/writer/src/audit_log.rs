//! Copies the record of what users did to the table `audit`, and then removes it from the replicated state.
//!
//! Without a database the newest acts stay in the state, where `hearth audit` finds them.

use std::time::Duration;

use cluster::Cluster;
use plant_state::{Entry, State};
use reading_store::ActRow;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

use crate::history::{History, HistoryError, HistoryRows};

/// The longest pause between two copies.
const LOOK_EVERY: Duration = Duration::from_millis(500);
/// The shortest pause, in which the acts of a burst gather.
const GATHER_TIME: Duration = Duration::from_millis(20);
/// The most acts that are copied at once.
const COPIED_AT_ONCE: usize = 5_000;
/// The number of acts that stay in the replicated state without a database.
const KEPT: u64 = 10_000;

pub(super) async fn run(cluster: Cluster, history: History, stop: CancellationToken) {
    stop.run_until_cancelled(move_new_acts(&cluster, &history)).await;
}

/// Moves each act as soon as it is recorded, because a replica that lacks an act loses it when it is promoted.
async fn move_new_acts(cluster: &Cluster, history: &History) {
    let mut applied = cluster.applied();
    loop {
        let last_act = cluster.state().state.record.next;
        let moved = move_acts(cluster, history).await;
        if let Err(error) = &moved {
            tracing::debug!(%error, "the record stays in the replicated state until it is stored");
        }
        if moved.is_ok() && history.has_database() {
            sleep(GATHER_TIME).await;
            let _ = timeout(LOOK_EVERY, applied.wait_for(|applied| applied.state.record.next != last_act)).await;
        } else {
            sleep(LOOK_EVERY).await;
        }
    }
}

/// Moves the oldest acts to the database.
pub(super) async fn move_acts(cluster: &Cluster, history: &History) -> Result<(), HistoryError> {
    if !cluster.cold_start().is_over() {
        return Err(HistoryError::Unverified);
    }
    let state = cluster.state().state;
    let Some(first) = storable_acts(&state)?.next() else { return Ok(()) };
    let upto = match history.store(HistoryRows::Acts).await {
        Ok(stored) => stored.last_act,
        Err(HistoryError::NoDatabase) => Some(state.record.next.saturating_sub(KEPT)),
        Err(error) => return Err(error),
    };
    if let Some(upto) = upto.filter(|upto| *upto >= first.number) {
        cluster.propose(Entry::ForgetActs { upto }).await?;
    }
    Ok(())
}

/// Returns the rows of the oldest acts of `state`, as many as are copied at once.
pub(super) fn storable_acts(state: &State) -> Result<impl Iterator<Item = ActRow>, HistoryError> {
    // A restored state may have given numbers that the database has already: they are corrected first.
    if state.recovery.unverified.is_some() {
        return Err(HistoryError::Unverified);
    }
    Ok(state.record.acts.iter().take(COPIED_AT_ONCE).map(|(number, act)| ActRow::of(*number, act)))
}
