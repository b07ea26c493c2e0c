//! Notices a database that went back (docs/operate/recovery.md).
//!
//! ```text
//!   connected --> tables of one checkpoint? --no--> held, until they are or a person resumes
//!                   `--> as new as the last one written? --no--> rollback, recorded in the log
//!                          `--> new generation: its first checkpoint with the commands to replay, then the pullers rewind their spools
//! ```
//!
//! A checkpoint goes to the database first and to the log afterwards, so a sound database is never behind the log.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Content;
use base::clock::cluster_now;
use base::metrics::Metrics;
use cluster::ProposeError;
use metering_model::meter::NodeId;
use plant_state::database::{Checkpoint, DatabaseChange};
use plant_state::level::FeatureLevel;
use plant_state::membership::Membership;
use plant_state::{State, UnixMillis};
use reading_store::{
    CLOCK_TOLERANCE_MS, CheckpointRows, Clocks, CommandRow, DatabaseError, LoadWatch, SampleRow, Session,
    StoredCheckpoint,
};
use tokio::sync::watch;
use tokio::time::Instant;

use super::database_log::DatabaseLog;
use super::replay::{Generation, Generations};

/// The step between the checkpoint numbers of generations. A generation begins at the next multiple, above every number that a former
/// primary may have reached unseen.
const GENERATION_STEP: u64 = 1_000_000_000;
/// The interval at which a checkpoint goes to the log while readings are written. An idle cluster logs none.
const LOG_EVERY: Duration = Duration::from_secs(10);
/// The most ids of nodes that a rollback lists as joined since its checkpoint. A restore skips billions, and one node that has left is
/// enough to show that records may be lost.
const JOINED_NODES_MAX: usize = 100;

pub(super) struct Checkpoints {
    log: DatabaseLog,
    generation: watch::Sender<Option<Arc<Generation>>>,
    /// The last checkpoint that this leader committed, with the witness for the next.
    last: StoredCheckpoint,
    has_unlogged_rows: bool,
    logged_at: Instant,
    load_watch: LoadWatch,
}

/// A database that may be written to.
pub(super) struct CheckedDatabase {
    /// The number of the checkpoint that the database has; `None` if it is accepted in any state.
    found: Option<u64>,
    first: StoredCheckpoint,
    /// The commands that are written again after a rollback. `first` counts them.
    replayed: Vec<CommandRow>,
}

impl Checkpoints {
    pub(super) fn new(log: DatabaseLog) -> (Self, Generations) {
        let (generation, generations) = watch::channel(None);
        let last = StoredCheckpoint::default();
        (
            Self {
                log,
                generation,
                last,
                has_unlogged_rows: false,
                logged_at: Instant::now(),
                load_watch: LoadWatch::default(),
            },
            generations,
        )
    }

    /// Checks the database of a new connection. Returns the feature level, and how to go on.
    pub(super) async fn check(
        &mut self,
        session: &mut Session,
        metrics: &Metrics,
    ) -> Result<(FeatureLevel, CheckedDatabase), DatabaseError> {
        let state = self.log.read().await.map_err(|error| not_logged(session, &error))?;
        let written = state.database.checkpoint.number.max(self.last.number);
        let is_resumed = state.database.is_resumed(cluster_now());
        let is_accepted = is_resumed || written == 0;
        self.load_watch.look(session).await?;
        let inspection = reading_store::inspect(session).await?;
        let mut found = if is_accepted {
            StoredCheckpoint { witness: None, ..inspection.checkpoint }
        } else {
            inspection.at_least(0, session)?
        };
        let mut replayed = Vec::new();
        if is_resumed || found.number < written {
            replayed.extend(state.command_replay.commands.iter().filter_map(CommandRow::of));
            // They come back, so the rollback does not count them as lost.
            found.command_rows += reading_store::count_new_commands(session, &replayed).await?;
            self.log_rollback(&state, &found, is_resumed).await.map_err(|error| not_logged(session, &error))?;
            metrics.database_rolled_back();
        }
        let number = (written.max(found.number) / GENERATION_STEP + 1) * GENERATION_STEP;
        let first = of_members(StoredCheckpoint { number, at: cluster_now().0, ..found.clone() }, &state.membership);
        Ok((state.level, CheckedDatabase { found: (!is_accepted).then_some(found.number), first, replayed }))
    }

    /// Begins a generation in a database that is checked and migrated.
    pub(super) async fn begin(
        &mut self,
        session: &mut Session,
        CheckedDatabase { found, first, replayed }: CheckedDatabase,
    ) -> Result<(), DatabaseError> {
        if found.is_none() {
            reading_store::create_checkpoint_tables(session).await?;
        }
        reading_store::first_checkpoint(session, found, &first, &replayed).await?;
        self.load_watch.look(session).await?;
        self.last = first;
        self.begin_generation().await.map_err(|error| not_logged(session, &error))
    }

    async fn log_rollback(
        &self,
        state: &State,
        found: &StoredCheckpoint,
        is_resumed: bool,
    ) -> Result<(), ProposeError> {
        let logged = state.database.checkpoint;
        let unlogged_ms = u64::try_from(LOG_EVERY.as_millis()).unwrap_or(0);
        let until =
            if self.last.number >= logged.number { UnixMillis(self.last.at) } else { logged.at.plus(unlogged_ms) };
        tracing::warn!(
            found = found.number,
            logged = logged.number,
            is_resumed,
            "the spools are replayed into the database"
        );
        let nodes = may_have_delivered_since(found, &state.membership);
        self.log.propose(DatabaseChange::RolledBack { found: summary(found), until, nodes, is_resumed }).await
    }

    async fn begin_generation(&mut self) -> Result<(), ProposeError> {
        self.log_last().await?;
        let generation = Generation {
            number: self.last.number,
            rollback: self.log.read().await?.database.rollback.clone(),
            log: self.log.clone(),
            positions: Mutex::new(self.last.spools.clone()),
            agreed_time: 0.into(),
        };
        self.generation.send_replace(Some(Arc::new(generation)));
        Ok(())
    }

    /// Notes that `records` were written, and makes the youngest reading the witness. That one is the least likely to be in a dump.
    pub(super) fn written<'r>(&mut self, records: impl Iterator<Item = &'r SpoolRecord>) {
        self.has_unlogged_rows = true;
        let future = cluster_now().0 + CLOCK_TOLERANCE_MS;
        let readings = records.filter(|record| matches!(record.content, Some(Content::Reading(_))));
        let witnesses =
            readings.map(|record| SampleRow { meter: record.meter, slot: record.slot, read_at: record.read_at() });
        let witnesses = witnesses.chain(self.last.witness).filter(|witness| witness.read_at <= future);
        self.last.witness = witnesses.max_by_key(|witness| witness.read_at);
    }

    pub(super) fn set_clocks(&self, clocks: Clocks) {
        if let Some(generation) = self.generation.borrow().as_ref() {
            generation.agreed_time.store(clocks.agreed().unwrap_or(0), Ordering::Relaxed);
        }
    }

    /// Commits `rows` with the next checkpoint. Success proves that the database still has everything written before.
    pub(super) async fn commit(
        &mut self,
        session: &mut Session,
        rows: CheckpointRows<'_>,
    ) -> Result<(), DatabaseError> {
        let spools = self.generation.borrow().as_ref().map(|generation| generation.positions().clone());
        let Some(spools) = spools else { return rows.commit(session).await };
        let next = StoredCheckpoint { number: self.last.number + 1, at: cluster_now().0, spools, ..self.last };
        self.last = rows.commit_with(session, of_members(next, &self.log.state().membership), &self.load_watch).await?;
        // Audit rows and commands leave the replicated state after this: only their count is left to miss them by.
        if !matches!(rows, CheckpointRows::Latest(_)) {
            return self.log_last().await.map_err(|error| not_logged(session, &error));
        }
        if self.has_unlogged_rows
            && self.logged_at.elapsed() >= LOG_EVERY
            && let Err(error) = self.log_last().await
        {
            tracing::debug!(%error, "the checkpoint is not logged: a later one will be");
        }
        Ok(())
    }

    /// Logs the last checkpoint now, if it covers readings that no logged one does.
    pub(super) async fn log_written_rows(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        if !self.has_unlogged_rows {
            return Ok(());
        }
        self.log_last().await.map_err(|error| not_logged(session, &error))
    }

    async fn log_last(&mut self) -> Result<(), ProposeError> {
        let logged = self.log.propose(DatabaseChange::Checkpoint(summary(&self.last))).await;
        self.logged_at = Instant::now();
        self.has_unlogged_rows &= logged.is_err();
        logged
    }
}

/// Commits `rows`, with the next checkpoint if there is a replicated log.
pub(super) async fn commit(
    checkpoints: &mut Option<Checkpoints>,
    session: &mut Session,
    rows: CheckpointRows<'_>,
) -> Result<(), DatabaseError> {
    match checkpoints {
        Some(checkpoints) => checkpoints.commit(session, rows).await,
        None => rows.commit(session).await,
    }
}

/// Returns `checkpoint` with a spool for each member, and for nobody else.
fn of_members(mut checkpoint: StoredCheckpoint, membership: &Membership) -> StoredCheckpoint {
    let position = |node: &NodeId| (node.0, checkpoint.spools.get(&node.0).copied().unwrap_or_default());
    checkpoint.spools = membership.members.keys().map(position).collect();
    checkpoint.next_node = membership.next_node;
    checkpoint
}

/// Returns the nodes of `found`, the present members, and the newest ids that were given in between.
fn may_have_delivered_since(found: &StoredCheckpoint, membership: &Membership) -> Vec<NodeId> {
    let next_node = found.next_node.max(found.spools.keys().next_back().map_or(1, |newest| newest + 1));
    let joined_since = (next_node..membership.next_node).rev().take(JOINED_NODES_MAX);
    let mut nodes: BTreeSet<NodeId> = joined_since.chain(found.spools.keys().copied()).map(NodeId).collect();
    nodes.extend(membership.members.keys());
    nodes.into_iter().collect()
}

const fn summary(stored: &StoredCheckpoint) -> Checkpoint {
    let StoredCheckpoint { number, at, audit_rows, command_rows, .. } = *stored;
    Checkpoint { number, at: UnixMillis(at), audit_rows, command_rows }
}

fn not_logged(session: &Session, error: &ProposeError) -> DatabaseError {
    DatabaseError::Lost(session.fault(format!("its checkpoint cannot be compared with the replicated log: {error}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_that_left_before_the_checkpoint_has_delivered_nothing_since() {
        let with_next_node = |next_node| Membership { next_node, ..Membership::default() };
        let spools = [(4, reading_store::SpoolPosition::default())].into();
        let found = of_members(StoredCheckpoint { spools, ..StoredCheckpoint::default() }, &with_next_node(5));
        assert_eq!(may_have_delivered_since(&found, &with_next_node(6)), [NodeId(5)]);
    }
}
