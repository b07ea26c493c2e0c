//! Keeps the slot ledger: the database learns which slots were due, and every slot that nobody read or marked is marked as
//! missed (docs/reference/ledger.md).
//!
//! ```text
//!   replicated state --> duties --> slots of their schedules --> close: missed, where there is neither reading nor mark
//!                                                                  |
//!                                                                  `- up to the close limit: no spool may still have a record
//! ```
//!
//! No slot is forgotten: the state is read through the log before every update, so whatever is decided later names a moment
//! that is older by a clock's error and a proposal's time at most. That is less than `ledger.grace`, and a slot is closed only
//! when it was over for longer. Of two leaders at once, the database accepts only the one whose duties it has.

mod duties;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::LedgerStatus;
use api_messages::admin::database_status::State as DatabaseState;
use base::clock::{Moment, cluster_now, millis};
use base::config::{self, Config};
use base::timetable::{NoSuchZone, Timetable, Zone};
use cluster::heartbeat_table::NodeSilence;
use cluster::ticks::Ticks;
use cluster::{Applied, Cluster};
use duties::StoredDuties;
use ledger::{GeneratedSlots, LedgerError, LedgerState, SlotRow, SweepLimits};
use metering_model::meter::NodeId;
use plant_state::database::DatabaseChange;
use plant_state::plant::duty::ZonedSchedule;
use plant_state::{Entry, State, UnixMillis};
use reading_store::{Clocks, DatabaseError, Retention, SessionPurpose};
use status::leader_status::LeaderStatus;
use status::leader_status::recent_slots::{EndedSlot, Outcome};
use tokio_util::sync::CancellationToken;

/// The approximate number of rows of `duty` that are in memory at once.
const DUTIES_AT_ONCE: usize = 10_000;
/// The most sweeps, or parts of a large one, at one look.
const SWEEPS_PER_LOOK: u32 = 100;
/// How far back from the horizon closed slots are counted once more.
const CHECK_SPAN: Duration = Duration::from_secs(3600);
/// How often closed slots are counted once more.
const CHECK_EVERY: Duration = Duration::from_secs(600);

#[derive(Debug, thiserror::Error)]
enum UpdateError {
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    #[error(transparent)]
    Zone(#[from] NoSuchZone),
    #[error("the log cannot be read: {0}")]
    Log(String),
}

impl From<DatabaseError> for UpdateError {
    fn from(error: DatabaseError) -> Self {
        Self::Ledger(error.into())
    }
}

#[derive(Debug)]
pub(super) struct LedgerUpdater {
    cluster: Cluster,
    leader_status: LeaderStatus,
    config: Arc<Config>,
    open: Option<OpenLedger>,
    status: LedgerStatus,
}

/// The ledger in the database, and what this leader knows of it. Moments are Unix ms.
#[derive(Debug)]
struct OpenLedger {
    ledger: ledger::Ledger,
    state: LedgerState,
    duties: StoredDuties,
    /// The moment at which slots have to be generated again.
    generate_at: u64,
    /// The moment up to which the slots of all schedules are generated.
    generated_to: u64,
    checked_at: Option<Moment>,
    /// The number of the database's last rollback before the ledger was opened.
    rollback: Option<u64>,
}

impl LedgerUpdater {
    pub(super) fn new(cluster: Cluster, leader_status: LeaderStatus, config: Arc<Config>) -> Self {
        Self { cluster, leader_status, config, open: None, status: LedgerStatus::default() }
    }

    pub(super) async fn run(mut self, stop: CancellationToken) {
        let leader_status = self.leader_status.clone();
        leader_status.set_ledger(self.status.clone());
        if self.config.mysql.endpoints.is_empty() {
            return stop.cancelled().await;
        }
        let mut ticks = Ticks::every(self.config.ledger.every);
        while ticks.next(&stop).await {
            // The writer creates the tables.
            if leader_status.database().state() != DatabaseState::Ok {
                self.open = None;
                self.status.error.clear();
                leader_status.set_ledger(self.status.clone());
                continue;
            }
            let Some(result) = stop.run_until_cancelled(self.update()).await else { return };
            self.status.error = result.err().map(|error| self.failed(&error)).unwrap_or_default();
            leader_status.set_ledger(self.status.clone());
        }
    }

    /// Logs `error`, and closes the ledger unless the error is one to retry, such as a lock. Returns the text for the status, which is
    /// empty for errors that pass by themselves.
    fn failed(&mut self, error: &UpdateError) -> String {
        tracing::debug!(%error, "the slot ledger is not updated: it is tried again");
        let is_lock = matches!(error, UpdateError::Ledger(LedgerError::Database(DatabaseError::Retry(_))));
        if !is_lock {
            self.open = None;
        }
        if is_lock || matches!(error, UpdateError::Log(_)) { String::new() } else { error.to_string() }
    }

    async fn update(&mut self) -> Result<(), UpdateError> {
        let applied = self.cluster.read().await.map_err(|error| UpdateError::Log(error.to_string()))?;
        let read_at = cluster_now().0;
        let mut open = match self.open.take().filter(|open| open.rollback == rollback_number(&applied)) {
            Some(open) => open,
            None => self.open_ledger(&applied).await?,
        };
        let clocks = Clocks::read(open.ledger.session()).await?;
        reading_store::require_checkpoint(open.ledger.session(), applied.state.database.checkpoint.number).await?;
        if open.ledger.return_from_future(open.state, clocks).await? {
            tracing::warn!("the slot ledger was ahead of the clocks, and goes on from now");
            return Ok(());
        }
        let result = self.update_open(&mut open, &applied, clocks.reached().0.min(read_at)).await;
        self.open = Some(open);
        result
    }

    async fn open_ledger(&self, applied: &Applied) -> Result<OpenLedger, UpdateError> {
        // Opening inserts a row, which a dump that is being loaded would collide with.
        let mut session = reading_store::connect(&self.config.mysql, SessionPurpose::Write).await?;
        reading_store::require_checkpoint(&mut session, applied.state.database.checkpoint.number).await?;
        let now = Clocks::read(&mut session).await?.reached().0;
        let cluster = &applied.state.membership.cluster_id;
        let (mut ledger, state) = ledger::Ledger::open(&self.config.mysql, &self.config.ledger, cluster, now).await?;
        let duties = StoredDuties::load(&mut ledger, state.applied, &applied.state).await?;
        Ok(OpenLedger {
            ledger,
            state,
            duties,
            generate_at: 0,
            generated_to: 0,
            checked_at: None,
            rollback: rollback_number(applied),
        })
    }

    async fn update_open(&mut self, open: &mut OpenLedger, applied: &Applied, now: u64) -> Result<(), UpdateError> {
        store_duties(open, applied, now).await?;
        if open.generate_at <= now {
            generate_slots(open, &duties::plans(&applied.state), now, &self.config.ledger).await?;
        }
        self.settle_duties(open, &applied.state, now).await;
        self.close_slots(open, applied, now).await?;
        self.prune_and_check(open, &applied.state, now).await
    }

    /// Removes ended duties from the replicated state once the database has them and all their slots. Like the readings of those slots,
    /// they first stay for the replay window: a database that goes back would take the schedule before them to have gone on.
    async fn settle_duties(&self, open: &OpenLedger, state: &State, now: u64) {
        let before = now.saturating_sub(millis(self.config.spool.replay_window));
        let Some(upto) = open.duties.last_ended(state, before).filter(|_| open.generate_at > 0) else { return };
        if let Err(error) = self.cluster.propose(Entry::ForgetEndedDuties { upto }).await {
            tracing::debug!(%error, "ended duties stay in the replicated state: it is tried again");
        }
    }

    async fn close_slots(&mut self, open: &mut OpenLedger, applied: &Applied, now: u64) -> Result<(), UpdateError> {
        let members = applied.state.membership.members.keys().copied();
        let Some((_, silences)) = self.cluster.heartbeats().silences(members, Moment::now()) else { return Ok(()) };
        let spools = CloseLimit::new(&silences, cluster_now().0, self.config.ledger.silent_node_limit);
        let rollback = applied.state.database.rollback.as_ref();
        let is_awaited = |node: &&NodeId| {
            silences.get(node).is_some_and(|silence| silence.span < self.config.ledger.silent_node_limit)
        };
        if let Some(node) = rollback.and_then(|rollback| rollback.not_replayed.iter().find(is_awaited)) {
            (self.status.horizon, self.status.held_by) = (open.state.horizon, node.0);
            return Ok(());
        }
        let rolled_back =
            rollback.filter(|rollback| !rollback.is_fully_replayed()).map_or(0, |rollback| rollback.until.0);
        let grace = millis(self.config.ledger.grace);
        let limit = spools.until.min(now).saturating_sub(grace).min(open.generated_to);
        let sources = applied.state.registry.sources().map(|line| line.id.0).collect();
        let gateways = self.leader_status.gateways();
        let limits = SweepLimits { limit, lost: spools.lost, grace, rolled_back, sources, gateways };
        for _ in 0..SWEEPS_PER_LOOK {
            let swept = open.ledger.sweep(open.duties.applied(), &limits).await?;
            open.state.horizon = swept.horizon;
            self.status.horizon = swept.horizon;
            self.status.marked += swept.missed.len() as u64;
            let missed = swept.missed.iter().map(|&(meter, slot)| EndedSlot { meter, slot, outcome: Outcome::Missed });
            self.leader_status.recent_slots().add(missed, now);
            self.count_lost(swept.missed.iter().filter(|(_, slot)| *slot < rolled_back).count() as u64).await;
            if swept.horizon >= limits.limit {
                break;
            }
        }
        // A ledger that is still catching up waits for nobody.
        let is_waiting = open.state.horizon >= spools.until.min(now).saturating_sub(grace) && spools.until <= now;
        self.status.held_by = spools.limited_by.filter(|_| is_waiting).map_or(0, |node| node.0);
        Ok(())
    }

    async fn count_lost(&self, slots: u64) {
        let entry = Entry::ChangeDatabase { at: cluster_now(), term: None, change: DatabaseChange::SlotsLost(slots) };
        if slots > 0
            && let Err(error) = self.cluster.propose(entry).await
        {
            tracing::warn!(%error, slots, "slots marked database-rollback are not counted in the status");
        }
    }

    /// Deletes what is older than `ledger.keep`, and counts slots without an outcome: there must be none.
    async fn prune_and_check(&mut self, open: &mut OpenLedger, state: &State, now: u64) -> Result<(), UpdateError> {
        let settings = &self.config.ledger;
        if open.checked_at.is_some_and(|at| Moment::now().since(at) < CHECK_EVERY) {
            return Ok(());
        }
        let approved = &state.database.approved_deletions;
        let before = if settings.keep.is_zero() { 0 } else { now.saturating_sub(millis(settings.keep)) };
        let begins = match Retention::Ledger.held(open.ledger.session(), settings, UnixMillis(now), approved).await? {
            Some(_) => open.state.begins,
            None => open.ledger.prune(open.duties.applied(), before).await?,
        };
        let to = open.state.horizon;
        let from = to.saturating_sub(millis(CHECK_SPAN)).max(begins);
        self.status.unaccounted = open.ledger.count_unaccounted(from, to).await?;
        open.checked_at = Some(Moment::now());
        Ok(())
    }
}

fn rollback_number(applied: &Applied) -> Option<u64> {
    applied.state.database.rollback.as_ref().map(|rollback| rollback.number)
}

async fn store_duties(open: &mut OpenLedger, applied: &Applied, now: u64) -> Result<(), UpdateError> {
    let Some(mut changes) = open.duties.changes(&applied.state, now) else { return Ok(()) };
    let mut written = None;
    while let Some(portion) = open.duties.next_portion(&mut changes, DUTIES_AT_ONCE) {
        let known = written.unwrap_or_else(|| open.duties.applied());
        open.ledger.write_duties(known, applied.index, &portion.schedules, &portion.duties).await?;
        (written, open.generate_at) = (Some(applied.index), 0);
    }
    open.duties.stored(changes, written);
    Ok(())
}

/// Generates the slots of all schedules by which some meter is or was due, as far ahead as `ledger.ahead` says, and no more at
/// once than `ledger.slots_per_look`.
async fn generate_slots(
    open: &mut OpenLedger,
    plans: &BTreeMap<u64, Arc<ZonedSchedule>>,
    now: u64,
    settings: &config::Ledger,
) -> Result<(), UpdateError> {
    let ahead = now.saturating_add(millis(settings.ahead));
    let mut left = settings.slots_per_look;
    open.generated_to = ahead;
    open.generate_at = now.saturating_add(millis(settings.ahead / 2));
    for generated in open.ledger.generated_slots().await? {
        let needed = generated.needed_until.unwrap_or(ahead);
        let Some(plan) = plans.get(&generated.schedule).filter(|_| generated.to < needed) else { continue };
        let (slots, to) = next_slots(plan, &generated, needed, left)?;
        if to > generated.to {
            open.ledger.write_slots(open.duties.applied(), generated.schedule, (generated.to, to), &slots).await?;
        }
        left -= slots.len();
        if to < needed {
            open.generated_to = open.generated_to.min(to);
            open.generate_at = 0;
        }
    }
    Ok(())
}

/// Returns the next slots of `plan` before `needed`, `max` at most, and the moment up to which these are all.
fn next_slots(
    plan: &ZonedSchedule,
    generated: &GeneratedSlots,
    needed: u64,
    max: usize,
) -> Result<(Vec<SlotRow>, u64), NoSuchZone> {
    let calendar = plan.calendar.clone().unwrap_or_default();
    let timetable = Timetable::new(&plan.schedule, &calendar, &Zone::named(&calendar.zone)?);
    let slots: Vec<_> = timetable.between(generated.to, needed).take(max).map(duties::slot_row).collect();
    let to = match slots.last() {
        Some(last) if slots.len() == max => last.begin + 1,
        None if max == 0 => generated.to,
        _ => needed,
    };
    Ok((slots, to))
}

/// The moment up to which slots may be closed, because no spool has a record of them any more. Moments are Unix ms.
///
/// ```text
///   node with records in its spool     when the oldest of them was spooled
///   node with an empty spool           when it was heard the last time: it may have read something since
///   node never heard by this leader    0: nobody knows what it has
///   node silent for silent_node_limit  it is lost, and not waited for
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
struct CloseLimit {
    until: u64,
    /// The node whose spool sets the limit.
    limited_by: Option<NodeId>,
    /// The moment at which each lost node was last heard.
    lost: Vec<u64>,
}

impl CloseLimit {
    fn new(nodes: &BTreeMap<NodeId, NodeSilence>, now: u64, silent_node_limit: Duration) -> Self {
        let mut limit = Self { until: now, limited_by: None, lost: Vec::new() };
        for (node, silence) in nodes {
            let heard_at = now.saturating_sub(millis(silence.span));
            if silence.span >= silent_node_limit {
                limit.lost.push(heard_at);
                continue;
            }
            let until = match silence.report.as_ref().map(|report| report.oldest_spooled_at) {
                None => 0,
                Some(0) => heard_at,
                Some(oldest) => heard_at.min(oldest),
            };
            if until < limit.until {
                (limit.until, limit.limited_by) = (until, Some(*node));
            }
        }
        limit
    }
}
