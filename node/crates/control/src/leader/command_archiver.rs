//! Commands that are over: late ones are ended, and ended ones move from the replicated state to the table `command`.
//!
//! ```text
//!   replicated state -- ended long enough --> CommandArchiver -- History --> write loop --> table command
//!          ^                                        |
//!          +------- removed, after the commit ------+
//! ```
//!
//! Without a database there is no history: ended commands are removed after `commands.keep_ended`.

use std::time::Duration;

use base::clock::cluster_now;
use cluster::Cluster;
use mysql::CommandRow;
use protocol::meter::CommandId;
use raft_store::state::command::{Command, Phase};
use raft_store::state::{Entry, State, UnixMillis};
use tokio_util::sync::CancellationToken;

use super::Ticks;
use super::history::{History, HistoryError, HistoryRows};

/// How often the leader looks for late and ended commands.
const LOOK_EVERY: Duration = Duration::from_millis(500);
/// Commands removed in one entry, at most.
const REMOVED_AT_ONCE: usize = 1_000;

#[derive(Debug)]
pub(super) struct CommandArchiver {
    cluster: Cluster,
    history: History,
    keep_ended: Duration,
}

impl CommandArchiver {
    pub(super) const fn new(cluster: Cluster, history: History, keep_ended: Duration) -> Self {
        Self { cluster, history, keep_ended }
    }

    pub(super) async fn run(self, stop: CancellationToken) {
        let mut ticks = Ticks::every(LOOK_EVERY);
        while ticks.next(&stop).await {
            let state = self.cluster.state().state;
            tokio::select! {
                () = stop.cancelled() => return,
                () = self.archive(&state) => {}
            }
        }
    }

    async fn archive(&self, state: &State) {
        let now = cluster_now();
        if state.commands.has_late(now) {
            self.propose(Entry::ExpireCommands { at: now }).await;
        }
        let ended = ended_long_enough(state, now, self.keep_ended.as_millis());
        if ended.is_empty() {
            return;
        }
        let row = |command: &Command| CommandRow::of(command, state.commands.batch_of(command.id));
        let rows = ended.iter().filter_map(row).collect();
        match self.history.store(HistoryRows::Commands(rows)).await {
            Ok(()) | Err(HistoryError::NoDatabase) => {
                let commands: Vec<CommandId> = ended.iter().map(|command| command.id).collect();
                self.propose(Entry::ForgetCommands { at: now, commands }).await;
            }
            Err(error) => tracing::debug!(%error, "ended commands stay in the replicated state until they are stored"),
        }
    }

    async fn propose(&self, entry: Entry) {
        if let Err(error) = self.cluster.propose(entry).await {
            tracing::warn!(%error, "ended commands cannot be updated in the replicated state: it is tried again");
        }
    }
}

/// The oldest first.
fn ended_long_enough(state: &State, now: UnixMillis, keep_ms: u128) -> Vec<Command> {
    let keep = u64::try_from(keep_ms).unwrap_or(u64::MAX);
    let is_old = |command: &&Command| matches!(command.phase, Phase::Ended { at, .. } if at.plus(keep) <= now);
    state.commands.commands.values().filter(is_old).take(REMOVED_AT_ONCE).cloned().collect()
}
