//! The leader's connection for writing, and whose turn it is on it.
//!
//! ```text
//!   connect --> preparation --> wait for --+-- batches of readings        --> write_loop
//!      ^                          ^        +-- ended commands, audit rows --> archive
//!      |                          |        +-- changed lines and meters   --> registry_sync
//!      +-- pause <-- an error <---+---------------------------------------------+
//! ```
//!
//! They share one connection because a checkpoint vouches for everything that was written before it on its connection.

use std::future::ready;
use std::time::Duration;

use base::backoff::Backoff;
use base::clock::cluster_now;
use base::config;
use base::metrics::Metrics;
use cluster::Applied;
use plant_state::level::FeatureLevel;
use plant_state::planted::Bug;
use reading_store::recovery::raise_marks;
use reading_store::{ActRow, CheckpointRows, Clocks, DatabaseError, RecordWriter, Session};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, sleep_until};
use tokio_util::sync::CancellationToken;

use super::checkpoints::{Checkpoints, commit};
use super::database_report::DatabaseReport;
use super::preparation::{self, Preparation};
use super::registry_sync::RegistrySync;
use super::retries::tolerate_refused_rows;
use super::write_loop::WriteLoop;
use crate::audit_log::storable_acts;
use crate::history::{HistoryError, HistoryJob, HistoryRows, Stored};

/// The interval at which the database's checkpoint and clock are checked, also while nothing is written.
const CHECK_EVERY: Duration = Duration::from_secs(5);

pub(super) struct Connection {
    config: config::Mysql,
    metrics: Metrics,
    report: DatabaseReport,
    applied: watch::Receiver<Applied>,
    readings: WriteLoop,
    archive: mpsc::Receiver<HistoryJob>,
    registry: RegistrySync,
    /// The preparation of each new connection. It and `checkpoints` are `None` without a replicated log.
    preparation: Option<Preparation>,
    checkpoints: Option<Checkpoints>,
    backoff: Backoff,
}

impl Connection {
    pub(super) fn new(
        config: &config::Mysql,
        report: DatabaseReport,
        metrics: Metrics,
        readings: WriteLoop,
        archive: mpsc::Receiver<HistoryJob>,
        applied: watch::Receiver<Applied>,
    ) -> Self {
        let (registry, preparation, checkpoints) = Default::default();
        let backoff = Backoff::new(config.retry_min, config.retry_max);
        let config = config.clone();
        Self { config, metrics, report, applied, readings, archive, registry, preparation, checkpoints, backoff }
    }

    pub(super) fn with_cluster(self, preparation: Preparation, checkpoints: Checkpoints) -> Self {
        Self { preparation: Some(preparation), checkpoints: Some(checkpoints), ..self }
    }

    /// Writes until `stop`. The server rolls back what is under way then, and the next leader pulls it again.
    pub(super) async fn run(mut self, stop: CancellationToken) {
        stop.run_until_cancelled(self.reconnect_and_write()).await;
    }

    async fn reconnect_and_write(&mut self) {
        loop {
            let Err(error) = self.write_on_one_connection().await else { return };
            self.metrics.write_failed();
            self.report.away(&error);
            if Bug::NeverReconnects.is_planted() && self.report.has_committed() {
                return std::future::pending().await;
            }
            if Bug::SlowReconnect.is_planted() && self.report.has_committed() {
                sleep(Duration::from_secs(40)).await;
            }
            let pause = self.backoff.next_pause();
            sleep(if error.needs_person() { self.config.retry_max } else { pause }).await;
        }
    }

    /// Connects, prepares the database, and writes until an error occurs. Ends without an error only if every puller is gone.
    async fn write_on_one_connection(&mut self) -> Result<(), DatabaseError> {
        let mut writer = RecordWriter::connect(&self.config).await?;
        let mut level = self.open(&mut writer).await?;
        self.readings.write_pending(&mut writer, &mut self.checkpoints, &mut self.report).await?;
        self.report.back(&writer.session);
        self.backoff.reset();
        let mut check_at = Instant::now() + CHECK_EVERY;
        loop {
            let state = self.applied.borrow().state.clone();
            if state.level > level || state.database.is_resumed(cluster_now()) {
                level = self.open(&mut writer).await?;
            }
            drop(state);
            // A job that has waited for the last write goes next: nothing replays an audit row that a promoted replica lacks.
            if let Ok(job) = self.archive.try_recv() {
                self.store(&mut writer, job).await?;
            }
            self.report.write_ended();
            tokio::select! {
                has_batches = self.readings.receive() => if !has_batches {
                    return Ok(());
                },
                Some(job) = self.archive.recv() => self.store(&mut writer, job).await?,
                Ok(()) = self.applied.changed() => self.follow_state(&mut writer).await?,
                () = ready(()), if self.registry.has_more() => self.follow_state(&mut writer).await?,
                () = sleep_until(check_at) => {
                    self.report.write_begins();
                    self.readings.update_latest(&mut writer.session, &mut self.checkpoints).await?;
                    self.check_clocks(&mut writer.session).await?;
                    check_at = Instant::now() + CHECK_EVERY;
                }
            }
            self.readings.write_pending(&mut writer, &mut self.checkpoints, &mut self.report).await?;
        }
    }

    /// Prepares the database, and forgets what was known of its tables. Returns the feature level that it was prepared for.
    async fn open(&mut self, writer: &mut RecordWriter) -> Result<FeatureLevel, DatabaseError> {
        self.registry.forget();
        self.readings.forget_database();
        let level = self.applied.borrow().state.level;
        let prepared = match self.preparation.as_ref().zip(self.checkpoints.as_mut()) {
            Some((preparation, checkpoints)) => preparation.run(&mut writer.session, checkpoints).await?,
            None => preparation::without_cluster(&mut writer.session, level).await?,
        };
        if prepared.is_new_generation {
            self.readings.forget_unconfirmed();
        }
        self.check_clocks(&mut writer.session).await?;
        self.follow_state(writer).await?;
        Ok(prepared.level)
    }

    async fn check_clocks(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        let clocks = Clocks::read(session).await?;
        if let Some(checkpoints) = &self.checkpoints {
            checkpoints.set_clocks(clocks);
        }
        self.readings.repair_latest(session, clocks).await
    }

    async fn store(&mut self, writer: &mut RecordWriter, job: HistoryJob) -> Result<(), DatabaseError> {
        if job.is_abandoned() {
            return Ok(());
        }
        self.report.write_begins();
        let mut stored = Stored::default();
        let committed = match job.rows() {
            HistoryRows::Commands(commands) => {
                commit(&mut self.checkpoints, &mut writer.session, CheckpointRows::Commands(commands)).await
            }
            HistoryRows::Acts => {
                let state = self.applied.borrow().state.clone();
                let acts: Vec<ActRow> = match storable_acts(&state) {
                    Ok(acts) => acts.collect(),
                    Err(error) => {
                        job.answer(Err(error));
                        return Ok(());
                    }
                };
                stored.last_act = acts.last().map(|act| act.number);
                commit(&mut self.checkpoints, &mut writer.session, CheckpointRows::Acts(&acts)).await
            }
            HistoryRows::Checkpoint => {
                self.follow_state(writer).await?;
                if self.registry.has_changes() {
                    job.answer(Err(HistoryError::RegistryBehind));
                    return Ok(());
                }
                self.end_flush(&mut writer.session).await
            }
        };
        job.answer(committed.as_ref().map(|()| stored).map_err(HistoryError::from));
        tolerate_refused_rows(committed).map(drop)
    }

    async fn end_flush(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        self.readings.update_latest(session, &mut self.checkpoints).await?;
        if let Some(checkpoints) = &mut self.checkpoints {
            checkpoints.log_written_rows(session).await?;
        }
        let applied = self.applied.borrow().clone();
        raise_marks(session, &applied).await.map(drop)
    }

    async fn follow_state(&mut self, writer: &mut RecordWriter) -> Result<(), DatabaseError> {
        let state = self.applied.borrow_and_update().state.clone();
        writer.set_zone(&state.plant.calendar.zone);
        self.registry.copy(&mut writer.session, &state, &mut self.report).await
    }
}
