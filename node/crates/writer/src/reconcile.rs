//! Compares the replicated state with the database before anything is written there. If the database is ahead, the cluster was
//! restored from a backup or from a copied data directory, and catches up:
//!
//! ```text
//!   adopt newer lines and meters --> restart duties that changed since --> continue above the database's ids --> verified
//! ```
//!
//! Each step may be repeated, so the next leader goes on after an interruption.

use base::clock::cluster_now;
use cluster::{Applied, Cluster, ProposeError};
use message_codes::coded;
use message_codes::{Message, counted};
use metering_model::meter::{LineId, MeterId};
use plant_state::numbering::LostTime;
use plant_state::planted::Bug;
use plant_state::record::{Act, RecordedAct};
use plant_state::recovery::{LastIds, RecoveryChange};
use plant_state::{Entry, State, UnixMillis};
use reading_store::recovery::{self, HighWaterMarks, StoredRow};
use reading_store::{CLOCK_TOLERANCE_MS, Clocks, DatabaseError, Session, repair_duties};
use status::leader_status::LeaderStatus;

/// The most rows that the audit log names as not adopted; the node's log names all.
const SKIPPED_NAMED: usize = 20;

#[derive(Debug, thiserror::Error)]
enum ReconcileError {
    #[error(transparent)]
    Database(#[from] DatabaseError),
    #[error(transparent)]
    Cluster(#[from] ProposeError),
}

/// Returns whether the state has yet to record that it was compared.
fn is_due(state: &State) -> bool {
    state.recovery.unverified.is_some() || !state.recovery.was_verified
}

/// Compares the state with the database, and returns once it is not behind. If the cluster was recovered without this node, the node stops
/// instead.
pub(super) async fn with_database(
    cluster: &Cluster,
    status: &LeaderStatus,
    session: &mut Session,
) -> Result<(), DatabaseError> {
    reconcile(cluster, status, session).await.map_err(|error| match error {
        ReconcileError::Database(error) => error,
        ReconcileError::Cluster(error) => {
            DatabaseError::Retry(session.fault(format!("it is not compared with the cluster yet: {error}")))
        }
    })
}

/// Marks the state of a cluster without a database as verified: there is nothing to compare with. A restored state first advances its ids.
pub(super) async fn without_database(cluster: &Cluster) -> Result<(), ProposeError> {
    cluster.consensus().mark_cold_start().await?;
    let applied = cluster.read().await?;
    let state = &applied.state;
    if state.recovery.unverified.is_none() {
        return Ok(());
    }
    if is_restored(state) {
        let ids = next_ids(state, LastIds::default());
        change(cluster, &applied, RecoveryChange::Advance { ids, renumber_acts_from: 0 }).await?;
    }
    change(cluster, &applied, RecoveryChange::Verified { generation: next_generation(state, 0) }).await
}

async fn reconcile(cluster: &Cluster, status: &LeaderStatus, session: &mut Session) -> Result<(), ReconcileError> {
    cluster.consensus().mark_cold_start().await?;
    // In this order: whatever a leader of this log has written to the database is then in the state, too.
    let marks = recovery::marks(session).await?;
    let applied = cluster.read().await?;
    let generation = next_generation(&applied.state, marks.generation);
    if generation < marks.generation {
        cluster.superseded().cancel();
        return std::future::pending().await;
    }
    if is_behind(&applied, &marks) {
        catch_up(cluster, status, session, &applied, marks.ids).await?;
        recovery::begin_generation(session, generation).await?;
    }
    if is_due(&cluster.state().state) {
        change(cluster, &applied, RecoveryChange::Verified { generation }).await?;
    }
    rewind_duties(cluster, session, &applied).await?;
    cluster.cold_start().end();
    Ok(())
}

/// Takes duties that change in the future back to the present, in the database and in the state. A meter that was imported or rescheduled
/// under a clock that was ahead would otherwise not be due before that date.
async fn rewind_duties(cluster: &Cluster, session: &mut Session, applied: &Applied) -> Result<(), ReconcileError> {
    let state = &applied.state;
    if !state.plant.duties.changes_after(cluster_now().plus(CLOCK_TOLERANCE_MS)) {
        return Ok(());
    }
    let clocks = Clocks::read(session).await?;
    if repair_duties(session, clocks).await? {
        let (at, change) = (UnixMillis(clocks.cluster), RecoveryChange::RewindDuties);
        cluster.propose(Entry::ChangeRecovery { at, term: applied.term, change }).await?;
    }
    Ok(())
}

fn is_restored(state: &State) -> bool {
    state.recovery.unverified.is_some_and(|unverified| unverified.is_restored)
}

fn is_behind(applied: &Applied, marks: &HighWaterMarks) -> bool {
    let (state, ids) = (&applied.state, applied.state.last_ids());
    is_restored(state)
        || ids.max(marks.ids) != ids
        || marks.applied.max(marks.ledger_applied) > applied.index
        || state.recovery.unverified.is_some_and(|unverified| marks.applied >= unverified.from_index)
}

fn next_generation(state: &State, stored: u64) -> u64 {
    if is_restored(state) { state.recovery.generation.max(stored) + 1 } else { state.recovery.generation }
}

/// Returns the ids above which the cluster continues. They skip those that the database has, and those that were given while it was away or
/// that went back with it.
fn next_ids(state: &State, stored: LastIds) -> LastIds {
    if Bug::RestoreReusesIds.is_planted() {
        return state.last_ids();
    }
    let now = cluster_now();
    let lost_time = if is_restored(state) { state.restores.lost_time(now) } else { LostTime { from: now, to: now } };
    lost_time.last_ids(state.last_ids().max(stored))
}

async fn change(cluster: &Cluster, found_in: &Applied, change: RecoveryChange) -> Result<(), ProposeError> {
    cluster.propose(Entry::ChangeRecovery { at: cluster_now(), term: found_in.term, change }).await.map(drop)
}

async fn catch_up(
    cluster: &Cluster,
    status: &LeaderStatus,
    session: &mut Session,
    applied: &Applied,
    stored: LastIds,
) -> Result<(), ReconcileError> {
    let mut skipped = adopt_lines(cluster, session).await?;
    skipped.extend(adopt_meters(cluster, session).await?);
    restart_duties(cluster, session, applied).await?;
    let state = cluster.state().state;
    let renumber_acts_from = first_unstored_act(&state, session).await?;
    change(cluster, applied, RecoveryChange::Advance { ids: next_ids(&state, stored), renumber_acts_from }).await?;
    Ok(report(cluster, status, &applied.state, &state, &skipped).await?)
}

/// Adopts the database's newer lines into the state. Returns the names of those that were not adopted.
async fn adopt_lines(cluster: &Cluster, session: &mut Session) -> Result<Vec<String>, ReconcileError> {
    let (mut after, mut skipped) = (cluster.state().state.registry.next_line, Vec::new());
    while let rows @ [.., last] = recovery::lines_after(session, after).await?.as_slice() {
        after = last.id;
        adopt(cluster, Entry::AdoptLines { at: cluster_now(), lines: readable(rows, LineId) }).await?;
        let state = cluster.state().state;
        let missing = rows.iter().filter(|row| !state.registry.lines.contains_key(&LineId(row.id)));
        skipped.extend(missing.map(|row| format!("line {}", row.name)));
    }
    Ok(skipped)
}

/// Adopts the database's newer meters into the state. Returns the names of those that were not adopted.
async fn adopt_meters(cluster: &Cluster, session: &mut Session) -> Result<Vec<String>, ReconcileError> {
    let mut state = cluster.state().state;
    let (mut after, mut skipped) = (state.registry.next_meter, Vec::new());
    loop {
        let rows = recovery::meters_after(session, after, &state.registry).await?;
        let Some(last) = rows.last() else { return Ok(skipped) };
        adopt(cluster, Entry::AdoptMeters { at: cluster_now(), meters: readable(&rows, MeterId) }).await?;
        (after, state) = (last.id, cluster.state().state);
        let missing = rows.iter().filter(|row| !state.registry.meters.contains_key(&MeterId(row.id)));
        skipped.extend(missing.map(|row| format!("meter {}", row.name)));
    }
}

/// Proposes `rows`, which only the database has.
async fn adopt(cluster: &Cluster, rows: Entry) -> Result<(), ReconcileError> {
    if Bug::RestoreReusesIds.is_planted() {
        return Ok(());
    }
    cluster.propose(rows).await?;
    Ok(())
}

fn readable<Id, Spec: Clone>(rows: &[StoredRow<Spec>], id: fn(u64) -> Id) -> Vec<(Id, Spec)> {
    rows.iter().filter_map(|row| Some((id(row.id), row.spec.clone()?))).collect()
}

/// Restarts the duties that changed later in the database than in the state. The ledger keeps what was really due. A meter that has its
/// older schedule back is due by that one from now on.
async fn restart_duties(cluster: &Cluster, session: &mut Session, applied: &Applied) -> Result<(), ReconcileError> {
    let (current, mut after) = (&applied.state.plant.duties.current, MeterId(0));
    loop {
        let changes = recovery::duty_changes(session, after).await?;
        let Some((last, _)) = changes.last() else { return Ok(()) };
        after = *last;
        let later = changes.into_iter().filter(|(meter, at)| current.get(meter).is_some_and(|duty| duty.since < *at));
        let meters: Vec<MeterId> = later.map(|(meter, _)| meter).collect();
        if !meters.is_empty() {
            change(cluster, applied, RecoveryChange::RestartDuties(meters)).await?;
        }
    }
}

/// Returns the number of the first act of `state` that the database lacks. Acts that waited when the state was saved have been stored
/// since. Those after them have numbers that may be taken.
async fn first_unstored_act(state: &State, session: &mut Session) -> Result<u64, DatabaseError> {
    let (acts, next) = (&state.record.acts, state.record.next + 1);
    let stored = recovery::act_times(session, acts.keys().next().copied().unwrap_or(next), acts.len()).await?;
    Ok(acts.iter().find(|(number, act)| stored.get(number) != Some(&act.at)).map_or(next, |(number, _)| *number))
}

async fn report(
    cluster: &Cluster,
    status: &LeaderStatus,
    before: &State,
    after: &State,
    skipped: &[String],
) -> Result<(), ProposeError> {
    let lines = after.registry.lines.len().saturating_sub(before.registry.lines.len()) as u64;
    let meters = after.registry.meters.len().saturating_sub(before.registry.meters.len()) as u64;
    let mut result = format!("{} and {} adopted", counted(lines, "line"), counted(meters, "meter"));
    if let Some(named) = skipped.chunks(SKIPPED_NAMED).next() {
        tracing::warn!(rows = skipped.join(", "), "not adopted from the database");
        result += &format!("; {} skipped as unreadable or in conflict: {}", skipped.len(), named.join(", "));
    }
    let coded = coded!(event::StateRestored { lines, meters, skipped: skipped.len() });
    status.event(coded, format!("the cluster was restored, and continues above the ids of its database: {result}"));
    let what = coded!(act::StateRestored);
    let act = Act { by: format!("node {}", cluster.node()), what, ..Act::default() };
    let acts = vec![RecordedAct::done(cluster_now(), act, Message::uncoded(result))];
    cluster.propose(Entry::RecordActs { acts }).await.map(drop)
}
