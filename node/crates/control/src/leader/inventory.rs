//! Compares the database with the inventory: when the leadership begins, after a rollback, while something is missing, and every hour.
//!
//! ```text
//!   went back? --> archive files --> views --> changes to adopt --> to be put back? --no--> runs and counts --> the log
//! ```

use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::database_status::State as DatabaseState;
use base::clock::cluster_now;
use base::config::Config;
use billing_store::BillingStore;
use cluster::Cluster;
use message_codes::counted;
use plant_state::inventory::{Inventory, InventoryChange, JournalEntry, Missing};
use plant_state::{Entry, State};
use reading_store::inventory::{COUNTED, issued_runs, last_change, skip_changes};
use reading_store::{DatabaseError, Session, SessionPurpose};
use status::leader_status::LeaderStatus;
use status::names::utc_text;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use writer::reading_archiver;

use crate::journal::{adoption, is_awaited};

const LOOK_EVERY: Duration = Duration::from_secs(1);
/// A dump makes its views after its last table, and fails if one is there by then.
const VIEWS_AFTER: Duration = Duration::from_secs(2);
const VIEWS_EVERY: Duration = Duration::from_secs(10);
/// While something is missing, counting takes at most one part in so many of the time.
const REST_FACTOR: u32 = 10;
/// Changes that are named one by one.
const NAMED: usize = 10;

pub(super) struct Comparison {
    cluster: Cluster,
    status: LeaderStatus,
    config: Arc<Config>,
    term: u64,
    session: Option<Session>,
    /// The last rollback after which the archive's files were taken back.
    repaired: u64,
    views_due: Instant,
    /// When rows were last counted, and how long that took.
    counted: Option<(Instant, Duration)>,
}

impl Comparison {
    pub(super) fn new(cluster: Cluster, status: LeaderStatus, config: Arc<Config>) -> Self {
        let term = cluster.leadership().borrow().term;
        Self { cluster, status, config, term, session: None, repaired: 0, views_due: Instant::now(), counted: None }
    }

    /// `archived` tells of each day that has moved to the archive.
    pub(super) async fn run(mut self, archived: Arc<Notify>, stop: CancellationToken) {
        let work = async {
            loop {
                if let Err(error) = self.look().await {
                    tracing::debug!(%error, "the database was not compared with the inventory: retrying");
                }
                if tokio::time::timeout(LOOK_EVERY, archived.notified()).await.is_ok() {
                    self.counted = None;
                }
            }
        };
        stop.run_until_cancelled(work).await;
    }

    async fn look(&mut self) -> anyhow::Result<()> {
        let (state, kept) = (self.cluster.state().state, self.session.take());
        if self.status.database().state() != DatabaseState::Ok {
            return Ok(());
        }
        let mut session = match kept {
            Some(session) => session,
            None => reading_store::connect(&self.config.mysql, SessionPurpose::Maintain).await?,
        };
        let rollback = state.database.rollback.as_ref().map_or(0, |rollback| rollback.number);
        if state.awaits_comparison() && self.repaired != rollback {
            // The counts then name the days that are missing.
            is_done(self.take_back_files(&mut session, &state).await, "the archive's files are not listed again")?;
            (self.repaired, self.counted, self.views_due) = (rollback, None, Instant::now());
        }
        if self.views_due <= Instant::now() {
            let is_sound = is_done(mend_views(&mut session, &state).await, "the views cannot be made again")?;
            self.views_due = Instant::now() + if is_sound { VIEWS_EVERY } else { self.config.mysql.compare_every };
        }
        let last = last_change(&mut session, state.inventory.last_change).await?;
        if adoption::is_due(&state, last) {
            let mut store = BillingStore::from(session);
            store.require_checkpoint(state.database.checkpoint.number).await?;
            adoption::adopt(&self.cluster, &mut store).await?;
            session = store.session;
        }
        let change = if last < state.inventory.last_change {
            self.counted = None;
            self.await_changes(&mut session, &state, last).await?
        } else if self.is_due(&state) {
            let began = Instant::now();
            let compared = compare(&mut session, &state.inventory, rollback).await?;
            self.counted = Some((Instant::now(), began.elapsed()));
            Some(compared)
        } else {
            None
        };
        if let Some(change) = change.filter(|change| is_news(&state.inventory, change)) {
            // What was found in a database that is being restored says nothing.
            reading_store::require_checkpoint(&mut session, state.database.checkpoint.number).await?;
            self.cluster.propose(Entry::ChangeInventory { term: Some(self.term), change }).await?;
        }
        self.session = Some(session);
        Ok(())
    }

    fn is_due(&self, state: &State) -> bool {
        let is_urgent = state.awaits_comparison() || !state.inventory.missing.is_empty();
        self.counted.is_none_or(|(at, took)| {
            at.elapsed() >= if is_urgent { took * REST_FACTOR } else { self.config.mysql.compare_every }
        })
    }

    async fn take_back_files(&self, session: &mut Session, state: &State) -> Result<(), DatabaseError> {
        reading_store::require_checkpoint(session, state.database.checkpoint.number).await?;
        if self.config.archive.url.is_none() { Ok(()) } else { reading_archiver::take_back(session, state).await }
    }

    /// For a database that has only the changes up to `last`.
    async fn await_changes(
        &self,
        session: &mut Session,
        state: &State,
        last: u64,
    ) -> anyhow::Result<Option<InventoryChange>> {
        let inventory = &state.inventory;
        reading_store::require_checkpoint(session, state.database.checkpoint.number).await?;
        // What the journal has forgotten may have revoked any link. Once changes are awaited, this was looked at.
        if !is_awaited(state) && !inventory.reaches_back_to(last) {
            let change = InventoryChange::SuspendLinks { at: cluster_now() };
            self.cluster.propose(Entry::ChangeInventory { term: Some(self.term), change }).await?;
        }
        let Some((number, next)) = inventory.next_change(last) else {
            skip_changes(session, last, inventory.last_change).await?;
            return Ok(None);
        };
        let waiting = inventory.journal.range(number..).filter(|(_, entry)| !entry.is_lost).count() as u64;
        let is_member = state.membership.members.contains_key(&next.node);
        let holder = if is_member { format!("node {}", next.node) } else { "a node with its copy".to_owned() };
        let what =
            format!("{}, of which {holder} has to put back the next: {}", counted(waiting, "change"), named(next));
        let missing = vec![Missing { what, run: 0, is_awaited: true }];
        let rollback = inventory.compared_rollback;
        Ok(Some(InventoryChange::Compared { rollback, missing, runs: Vec::new(), counts: Vec::new() }))
    }
}

/// `false` for an error that no retry mends. A database that is being restored is none.
fn is_done(result: Result<(), DatabaseError>, otherwise: &str) -> Result<bool, DatabaseError> {
    match result {
        Err(error @ DatabaseError::Refused { .. }) => {
            tracing::warn!(%error, "{otherwise}");
            Ok(false)
        }
        other => other.map(|()| true),
    }
}

async fn mend_views(session: &mut Session, state: &State) -> Result<(), DatabaseError> {
    if reading_store::has_views(session).await? {
        return Ok(());
    }
    sleep(VIEWS_AFTER).await;
    reading_store::require_checkpoint(session, state.database.checkpoint.number).await?;
    if reading_store::has_views(session).await? { Ok(()) } else { reading_store::make_views(session).await }
}

fn named(entry: &JournalEntry) -> String {
    format!("\"{}\" of {}", entry.what, utc_text(entry.at.0))
}

fn is_news(inventory: &Inventory, change: &InventoryChange) -> bool {
    let InventoryChange::Compared { rollback, missing, runs, counts } = change else { return true };
    *rollback > inventory.compared_rollback || *missing != inventory.missing || !runs.is_empty() || !counts.is_empty()
}

async fn compare(session: &mut Session, inventory: &Inventory, rollback: u64) -> anyhow::Result<InventoryChange> {
    let (mut found, mut missing, mut counts) = (issued_runs(session).await?, Vec::new(), Vec::new());
    let is_kept = |run: u64| inventory.journal.values().any(|entry| entry.run == run && !entry.is_lost);
    for (number, run) in &inventory.runs {
        let stored = found.remove(number);
        if stored.as_ref().is_some_and(|stored| stored.rows >= run.rows && stored.statements >= run.statements) {
            found.extend(stored.filter(|_| run.is_lost).map(|stored| (*number, stored)));
        } else if !run.is_lost {
            let part = if stored.is_some() { "a part of " } else { "" };
            let what = format!(
                "{part}the issued run {number} ({} to {}, {})",
                run.from,
                run.to,
                counted(run.statements, "statement")
            );
            missing.push(Missing { what, run: *number, is_awaited: is_kept(*number) });
        }
    }
    let gone = |what: String| Missing { what, ..Missing::default() };
    let mut lost: Vec<_> = inventory.journal.values().filter(|entry| entry.is_lost && entry.run == 0).collect();
    // A redecode has one entry for its begin, and one for its end.
    lost.dedup_by(|later, earlier| !later.has_file() && later.what == earlier.what);
    missing.extend(lost.iter().take(NAMED).map(|entry| gone(named(entry))));
    missing.extend((lost.len() > NAMED).then(|| gone(counted((lost.len() - NAMED) as u64, "further change"))));
    for kind in COUNTED {
        let expected = inventory.counts.get(kind.name).copied().unwrap_or_default();
        match kind.compare(session, expected).await? {
            (count, 0) => counts.extend((count != expected).then(|| (kind.name.to_owned(), count))),
            (_, short) => missing.push(gone(counted(short, kind.name))),
        }
    }
    Ok(InventoryChange::Compared { rollback, missing, runs: found.into_iter().collect(), counts })
}
