//! Moves ended commands from the replicated state to the table `command`.
//!
//! ```text
//!   replicated state -- ended long enough -----------------> History --> connection --> table command
//!          ^                                        |
//!          +------- removed, after the commit ------+
//! ```
//!
//! Without a database there is no history: ended commands are removed after `commands.keep_ended`.

use std::time::Duration;

use base::clock::{cluster_now, millis};
use cluster::Cluster;
use cluster::ticks::Ticks;
use metering_model::meter::CommandId;
use plant_state::command::{Command, Phase};
use plant_state::planted::Bug;
use plant_state::{Entry, State, UnixMillis};
use reading_store::CommandRow;
use tokio_util::sync::CancellationToken;

use crate::history::{History, HistoryError, HistoryRows};

/// How often the leader looks for ended commands.
const LOOK_EVERY: Duration = Duration::from_millis(500);
/// The most commands that one log entry removes.
const REMOVED_AT_ONCE: usize = 1_000;

pub(super) async fn run(cluster: Cluster, history: History, keep_ended: Duration, stop: CancellationToken) {
    Ticks::every(LOOK_EVERY).run(&stop, || move_ended(&cluster, &history, keep_ended)).await;
}

async fn move_ended(cluster: &Cluster, history: &History, keep_ended: Duration) {
    let state = &cluster.state().state;
    let now = cluster_now();
    let keep_ended = if Bug::EarlyDeletion.is_planted() { Duration::ZERO } else { keep_ended };
    let ended = ended_long_enough(state, now, millis(keep_ended));
    if ended.is_empty() {
        return;
    }
    let row = |command: &Command| CommandRow::of(&state.commands.detach(command));
    let rows = ended.iter().filter_map(row).collect();
    match history.store(HistoryRows::Commands(rows)).await {
        Ok(_) | Err(HistoryError::NoDatabase) => {
            let commands: Vec<CommandId> = ended.iter().map(|command| command.id).collect();
            if let Err(error) = cluster.propose(Entry::ForgetCommands { at: now, commands }).await {
                tracing::warn!(%error, "stored commands were not removed from the replicated state: retrying");
            }
        }
        Err(error) => tracing::debug!(%error, "ended commands stay in the replicated state until they are stored"),
    }
}

/// Returns the commands that ended at least `keep` ms ago, the oldest first, up to `REMOVED_AT_ONCE`.
fn ended_long_enough(state: &State, now: UnixMillis, keep: u64) -> Vec<Command> {
    let is_old = |command: &&Command| matches!(command.phase, Phase::Ended { at, .. } if at.plus(keep) <= now);
    state.commands.commands.values().filter(is_old).take(REMOVED_AT_ONCE).cloned().collect()
}
