//! The alarms of rules (docs/operate/alarm-rules.md). The leader keeps how each meter stands with each rule in memory only: it is a
//! function of the stored readings (docs/develop/decisions/heat.md).
//!
//! ```text
//!   feed --> a meter's next reading --------------------------+
//!        --> a late or changed one ---+                       +--> watch --> decision --> replicated state
//!   a new leader, rule or meter ------+--> history: read back until a reading that clears
//! ```

mod backlog;
pub mod curve;
mod decision;
mod history;
mod past;
mod plant;
mod suspensions;
pub mod trial;
mod watch;
pub mod wording;

use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::database_status::State as DatabaseState;
use base::clock::cluster_now;
use base::config::Config;
use cluster::ticks::Ticks;
use cluster::{Cluster, ProposeError};
pub use plant::is_in_place_of;
use plant_state::alarms::AlarmChange;
use plant_state::{Entry, State};
use reading_store::feed::{self, FeedBatches, FeedPosition};
use reading_store::{DatabaseError, ExpectedCheckpoint, Reader, Session};
use status::leader_status::LeaderStatus;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use watch::Watch;

const HOUR_MS: u64 = 3_600_000;
/// The longest duration of a rule.
pub const DURATION_MAX_MS: u64 = 72 * HOUR_MS;
/// How far a rule looks back when it is set, and a dry run too.
const WINDOW_MS: u64 = 7 * 24 * HOUR_MS;
/// An alarm waits until its neighbours and its backlog have been quiet for so long, but not beyond the second time, ms.
const QUIET_MS: u64 = 4_000;
const QUIET_AWAITED_MS: u64 = 120_000;
const ROUND_EVERY: Duration = Duration::from_secs(1);
/// After a rollback of the database, the spools get so long to give its readings back. That of a dead node may never do so.
const REPLAY_AWAITED_MS: u64 = 120_000;
/// A new leader takes the commits of so long before its first round as new.
const TAKEOVER_MS: u64 = 30_000;
/// Keys of the feed that are in memory at once.
const KEYS_AT_ONCE: usize = 10_000;

#[derive(Debug, thiserror::Error)]
enum RoundError {
    #[error(transparent)]
    Database(#[from] DatabaseError),
    #[error(transparent)]
    Cluster(#[from] ProposeError),
    #[error("the feed has a gap")]
    FeedGap,
    #[error("the leader has no database: set mysql.endpoints")]
    NoDatabase,
}

/// The leader's task that opens and ends the alarms of rules.
#[derive(Debug)]
pub struct RuleWatcher {
    pub cluster: Cluster,
    pub leader_status: LeaderStatus,
    pub config: Arc<Config>,
}

/// What the task keeps from round to round.
#[derive(Default)]
struct Progress {
    watch: Watch,
    /// `watch` has taken the readings before it.
    position: Option<FeedPosition>,
}

impl RuleWatcher {
    pub async fn run(self, stop: CancellationToken) {
        let mut progress = Progress::default();
        let applied = self.cluster.applied();
        let expected = ExpectedCheckpoint(Arc::new(move || applied.borrow().state.readable_checkpoint()));
        // It follows a switchover, after which the former primary would answer without any new reading.
        let reader = Reader::new(self.config.mysql.clone()).expecting(expected);
        let mut ticks = Ticks::every(ROUND_EVERY);
        while ticks.next(&stop).await {
            let error = stop.run_until_cancelled(self.round(&reader, &mut progress)).await.and_then(Result::err);
            if matches!(error, Some(RoundError::FeedGap)) {
                progress = Progress::default();
            }
            if let Some(error) = error.as_ref().filter(|_| self.leader_status.rules_error().is_none()) {
                tracing::warn!(%error, "alarm rules are not judged: it is tried again");
            }
            self.leader_status.set_rules_error(error.map(|error| error.to_string()));
        }
        self.leader_status.set_rules_error(None);
    }

    async fn round(&self, reader: &Reader, progress: &mut Progress) -> Result<(), RoundError> {
        let state = self.cluster.state().state;
        self.propose(decision::end_outdated(&state)).await?;
        if state.alarm_rules.all.is_empty() {
            *progress = Progress::default();
            return Ok(());
        }
        if self.config.mysql.endpoints.is_empty() {
            return Err(RoundError::NoDatabase);
        }
        // The database has alarms of its own.
        if !self.has_all_readings(&state) {
            return Ok(());
        }
        if !progress.watch.is_arranged_for(&state) {
            let watch = std::mem::take(&mut progress.watch);
            let state = Arc::clone(&state);
            // An empty watch reads all meters again.
            progress.watch = tokio::task::spawn_blocking(move || watch.arranged_for(&state)).await.unwrap_or_default();
        }
        let catch_up = async |session: &mut Session| {
            progress.watch.plant.refresh_suspensions(session).await?;
            let is_whole = follow_feed(session, progress, &state).await?;
            if is_whole {
                history::load(session, &mut progress.watch, &state.alarms, Instant::now() + ROUND_EVERY).await?;
            }
            Ok(is_whole)
        };
        if !reader.in_session(catch_up).await? {
            return Err(RoundError::FeedGap);
        }

        let state = self.cluster.state().state;
        if progress.watch.has_rules_of(&state) && !progress.watch.may_lack_a_rename(&state) {
            self.propose(decision::decide(&mut progress.watch, &state.alarms, cluster_now())).await?;
            progress.watch.forget_ends();
            let state = self.cluster.state().state;
            self.propose(backlog::past_alarms(reader, &mut progress.watch, &state.alarms, cluster_now().0).await?)
                .await?;
        }
        Ok(())
    }

    /// Whether the database answers, and the spools have given back what a restore took from it.
    fn has_all_readings(&self, state: &State) -> bool {
        let rollback = state.database.rollback.as_ref().filter(|it| cluster_now() < it.until.plus(REPLAY_AWAITED_MS));
        self.leader_status.database().state() == DatabaseState::Ok
            && rollback.is_none_or(|rollback| rollback.awaited(&state.membership).next().is_none())
    }

    async fn propose(&self, changes: Vec<AlarmChange>) -> Result<(), ProposeError> {
        if !changes.is_empty() {
            let term = Some(self.cluster.leadership().borrow().term);
            self.cluster.propose(Entry::ChangeAlarms { at: cluster_now(), term, changes }).await?;
        }
        Ok(())
    }
}

/// Gives the watch the readings that were stored until this call. Returns false if the feed has a gap.
async fn follow_feed(session: &mut Session, progress: &mut Progress, state: &State) -> Result<bool, DatabaseError> {
    let end = feed::newest(session).await?;
    loop {
        let start = match progress.position {
            Some(position) => position,
            None => *progress.position.insert(feed::end_at(session, first_commit(state)).await?),
        };
        let Ok(FeedBatches { batches, .. }) = feed::batches(session, start, KEYS_AT_ONCE).await? else {
            return Ok(false);
        };
        let Some(last) = batches.last() else { return Ok(true) };
        let position = FeedPosition { offset: last.start.offset + last.keys.len() as u32, ..last.start };
        let now = cluster_now().0;
        let keys = progress.watch.watched(batches.into_iter().flat_map(|batch| batch.keys), now);
        for row in reading_store::present_rows_with(session, &keys).await? {
            progress.watch.arrive(&row, now);
        }
        progress.position = Some(position);
        if position.batch >= end.batch {
            return Ok(true);
        }
    }
}

/// From when a watch that begins follows the feed, so that it notices the backlog that came with its election or its first rule.
fn first_commit(state: &State) -> u64 {
    let first_rule = state.alarm_rules.all.values().map(|rule| rule.set_at.0).min().unwrap_or(0);
    first_rule.max(cluster_now().0.saturating_sub(TAKEOVER_MS))
}
