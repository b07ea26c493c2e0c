//! Runs the heat analysis whenever a day has ended or something is requested, and keeps the alarms of findings up to date.
//!
//! It has a connection and a thread of its own, and shares no lock with the writer, so readings never wait for it.

use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::database_status::State as DatabaseState;
use base::clock::{Moment, cluster_now};
use base::config::Config;
use cluster::Cluster;
use cluster::ticks::Ticks;
use heat_store::{AnalysedDays, HeatStore};
use imbl::OrdMap;
use jiff::ToSpan as _;
use jiff::civil::Date;
use message_codes::coded;
use plant_state::alarms::Alarm;
use plant_state::{Entry, UnixMillis};
use reading_store::{DatabaseError, PlantZone, SessionPurpose};
use status::leader_status::LeaderStatus;
use tokio::runtime::Handle;
use tokio_util::sync::CancellationToken;

use crate::alarms;
use crate::pass::Analysis;

const LOOK_EVERY: Duration = Duration::from_secs(1);
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(5);
/// Alarms are also looked at when nothing has changed: a silence may have ended.
const ALARMS_EVERY: Duration = Duration::from_secs(60);
/// How long after `mysql.rollup_grace` a day waits for its rollup, without which it is slower to analyse, ms.
const ROLLUP_PATIENCE_MS: u64 = 3_600_000;

#[derive(Debug)]
pub struct HeatAnalyser {
    cluster: Cluster,
    leader_status: LeaderStatus,
    config: Arc<Config>,
    /// The alarms as they were when they last fitted the findings.
    alarms_seen: Option<(OrdMap<u64, Alarm>, Moment)>,
    is_failing: bool,
}

impl HeatAnalyser {
    pub const fn new(cluster: Cluster, leader_status: LeaderStatus, config: Arc<Config>) -> Self {
        Self { cluster, leader_status, config, alarms_seen: None, is_failing: false }
    }

    pub async fn run(self, stop: CancellationToken) {
        if self.config.mysql.endpoints.is_empty() {
            return stop.cancelled().await;
        }
        let runtime = Handle::current();
        let ended = tokio::task::spawn_blocking(move || runtime.block_on(stop.run_until_cancelled(self.watch(&stop))));
        if let Err(Ok(panic)) = ended.await.map_err(tokio::task::JoinError::try_into_panic) {
            std::panic::resume_unwind(panic);
        }
    }

    async fn watch(mut self, stop: &CancellationToken) {
        let mut ticks = Ticks::every(LOOK_EVERY);
        let mut store = None;
        while ticks.next(stop).await {
            // The writer creates the tables, and reports a database that is away.
            if self.leader_status.database().state() != DatabaseState::Ok {
                store = None;
                continue;
            }
            let result = self.look(&mut store).await;
            self.report(&result);
            if result.is_err() {
                tokio::time::sleep(PAUSE_AFTER_FAILURE).await;
            }
        }
    }

    async fn look(&mut self, open: &mut Option<HeatStore>) -> Result<(), DatabaseError> {
        // Kept only where everything went well: a connection that failed may be in the middle of anything.
        let mut store = match open.take() {
            Some(store) => store,
            None => billing_store::BillingStore::from(
                reading_store::connect(&self.config.mysql, SessionPurpose::Maintain).await?,
            )
            .into(),
        };
        self.analyse(&mut store).await?;
        self.update_alarms(&mut store).await?;
        *open = Some(store);
        Ok(())
    }

    async fn analyse(&mut self, store: &mut HeatStore) -> Result<(), DatabaseError> {
        let state = self.cluster.state().state;
        let zone = PlantZone::new(&state.plant.calendar.zone);
        let now = store.clocks().await?.reached();
        let days = store.analysed_days().await?.filter(|days| days.zone == zone.name());
        let end = self.end_of_analysis(store, days.as_ref(), &zone, now).await?;
        if days.is_some_and(|days| days.complete_to == Some(end)) && store.waiting_requests().await? == 0 {
            return Ok(());
        }
        store.require_checkpoint(state.database.checkpoint.number).await?;
        self.alarms_seen = None;
        Analysis::begin(store, state, &self.config.sanity, end, now).await?.run(&self.cluster).await
    }

    /// The day after the last one to analyse: today, once the readings of yesterday have come in.
    async fn end_of_analysis(
        &self,
        store: &mut HeatStore,
        days: Option<&AnalysedDays>,
        zone: &PlantZone,
        now: UnixMillis,
    ) -> Result<Date, DatabaseError> {
        let today = zone.day_of(now);
        let Some(end) = days.map(|days| days.requested.to).filter(|end| *end < today) else { return Ok(today) };
        let due = zone.bounds(today).0 + self.config.mysql.rollup_grace.as_millis() as u64;
        let is_ready = now.0 >= due + ROLLUP_PATIENCE_MS
            || now.0 >= due && store.is_rolled_up(today.saturating_sub(1.day())).await?;
        Ok(if is_ready { today } else { end })
    }

    async fn update_alarms(&mut self, store: &mut HeatStore) -> Result<(), DatabaseError> {
        let state = self.cluster.state().state;
        let term = self.cluster.leadership().borrow().term;
        let is_fresh = |(seen, at): &(OrdMap<u64, Alarm>, Moment)| {
            seen.ptr_eq(&state.alarms.alarms) && Moment::now().since(*at) < ALARMS_EVERY
        };
        if self.alarms_seen.as_ref().is_some_and(is_fresh) {
            return Ok(());
        }
        // An emptied or restored database says nothing about what has closed.
        store.require_checkpoint(state.database.checkpoint.number).await?;
        let at = cluster_now();
        let changes = alarms::changes(store, &state, cluster_now()).await?;
        if !changes.is_empty()
            && let Err(error) = self.cluster.propose(Entry::ChangeAlarms { at, term: Some(term), changes }).await
        {
            tracing::debug!(%error, "the alarms of findings are not brought up to date: the next look does it");
            return Ok(());
        }
        self.alarms_seen = Some((state.alarms.alarms.clone(), Moment::now()));
        Ok(())
    }

    /// One event for failures in a row. Tables that wait for an upgrade or a restore are none.
    fn report(&mut self, result: &Result<(), DatabaseError>) {
        if let Err(error) = result
            && !self.is_failing
            && !error.is_missing_table()
            && !matches!(error, DatabaseError::Incomplete(_))
        {
            let text = format!("the heat is not analysed, will try again: {error}");
            self.leader_status.event(coded!(event::HeatNotAnalysed { error }), text);
        }
        self.is_failing = result.is_err();
    }
}
