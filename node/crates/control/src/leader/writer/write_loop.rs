//! The write loop: everything that the leader writes to the database, but for table maintenance and the slot ledger.
//!
//! ```text
//!   connect --> check   --> copy lines and meters --> wait for batches, ended commands, or changes of lines and meters
//!      ^                                                 ^  |
//!      |                                                 |  v
//!      +-- pause <------ an error that lasts <---------- write
//!
//!   batches:  sort --> compare with the last readings --> write --> reading_latest, checkpoint --> tell the pullers
//! ```
//!
//! Batches stay pending until they are committed. `reading_latest` is updated when no batch waits, or every second. The pullers
//! are told after that: where a leader stops between the two, the next one writes the same records again, and misses nothing.

use std::collections::HashSet;
use std::time::Duration;

use base::clock::cluster_now;
use base::codes::coded;
use base::config::{self, Config};
use base::metrics::Metrics;
use cluster::{Applied, Cluster};
use mysql::{
    CLOCK_TOLERANCE_MS, CheckpointRows, Clocks, DatabaseError, RecordWriter, Session, UnreadableRecord, WriteResult,
};
use protocol::api::peer::SpoolRecord;
use raft_store::state::level::FeatureLevel;
use tokio::sync::{OwnedSemaphorePermit, mpsc, oneshot, watch};
use tokio::time::{Instant, sleep, sleep_until};
use tokio_util::sync::CancellationToken;

use super::batch_queue::{Batch, BatchReceiver, WriteSize};
use super::checkpoints::Checkpoints;
use super::database_report::DatabaseReport;
use super::last_readings::LastReadings;
use super::registry_sync::RegistrySync;
use super::slot_outcomes::SlotOutcomes;
use crate::change_marks::ChangeLimits;
use crate::leader::alarms::meter_marks::MeterMarks;
use crate::leader::history::{HistoryError, HistoryRows, StoreHistory};
use crate::leader::reconcile;

/// How often `reading_latest` is updated while batches wait.
const LATEST_EVERY: Duration = Duration::from_secs(1);
/// How often the database's checkpoint and clock are looked at, also while nothing is written.
const CHECK_EVERY: Duration = Duration::from_secs(5);

pub(super) struct WriteLoop {
    /// Whose state is compared with the database; tests of the loop have no cluster.
    cluster: Option<Cluster>,
    config: config::Mysql,
    change_limits: ChangeLimits,
    metrics: Metrics,
    report: DatabaseReport,
    batches: BatchReceiver,
    commands: mpsc::Receiver<StoreHistory>,
    applied: watch::Receiver<Applied>,
    registry: RegistrySync,
    /// `None` without a replicated log.
    checkpoints: Option<Checkpoints>,
    is_latest_repaired: bool,
    last_readings: LastReadings,
    slot_outcomes: SlotOutcomes,
    pending: Option<PendingWrite>,
    written: WrittenBatches,
    write_size: WriteSize,
    pause: Duration,
}

/// Batches that are written together.
#[derive(Default)]
struct PendingWrite {
    batches: Vec<Vec<SpoolRecord>>,
    unreadable: Vec<UnreadableRecord>,
    committed: Vec<oneshot::Sender<()>>,
    memory: Vec<OwnedSemaphorePermit>,
}

/// Batches that are in the database, but `reading_latest` is not up to date with them.
#[derive(Default)]
struct WrittenBatches {
    committed: Vec<oneshot::Sender<()>>,
    since: Option<Instant>,
}

impl PendingWrite {
    fn new(batches: Vec<Batch>) -> Self {
        let mut pending = Self::default();
        for Batch { records, unreadable, committed, memory } in batches {
            // Its puller has started over.
            if committed.is_closed() {
                continue;
            }
            pending.batches.push(records);
            pending.unreadable.extend(unreadable);
            pending.committed.push(committed);
            pending.memory.push(memory);
        }
        pending
    }
}

impl WriteLoop {
    pub(super) fn new(
        config: &Config,
        report: DatabaseReport,
        metrics: Metrics,
        batches: BatchReceiver,
        commands: mpsc::Receiver<StoreHistory>,
        applied: watch::Receiver<Applied>,
    ) -> Self {
        Self {
            cluster: None,
            config: config.mysql.clone(),
            change_limits: (&config.sanity).into(),
            metrics,
            report,
            batches,
            commands,
            applied,
            registry: RegistrySync::default(),
            checkpoints: None,
            is_latest_repaired: false,
            last_readings: LastReadings::default(),
            slot_outcomes: SlotOutcomes::default(),
            pending: None,
            written: WrittenBatches::default(),
            write_size: WriteSize::new(&config.mysql),
            pause: config.mysql.retry_min,
        }
    }

    pub(super) fn with_cluster(self, cluster: Cluster) -> Self {
        Self { cluster: Some(cluster), ..self }
    }

    pub(super) fn with_marks(mut self, marks: MeterMarks) -> Self {
        self.last_readings = LastReadings::telling(marks);
        self
    }

    pub(super) fn with_checkpoints(self, checkpoints: Checkpoints) -> Self {
        Self { checkpoints: Some(checkpoints), ..self }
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
            let pause = if error.needs_person() { self.config.retry_max } else { self.pause };
            self.pause = (self.pause * 2).min(self.config.retry_max);
            sleep(pause).await;
        }
    }

    /// Ends without an error only where every puller is gone.
    async fn write_on_one_connection(&mut self) -> Result<(), DatabaseError> {
        let mut writer = RecordWriter::connect(&self.config).await?;
        let mut level = self.open(&mut writer).await?;
        self.write_pending(&mut writer).await?;
        self.report.back(writer.session.endpoint(), writer.session.insert_method());
        self.pause = self.config.retry_min;
        let mut check_at = Instant::now() + CHECK_EVERY;
        loop {
            let state = self.applied.borrow().state.clone();
            if state.level > level || state.database.is_resumed(cluster_now()) {
                level = self.open(&mut writer).await?;
            }
            drop(state);
            self.report.write_ended();
            tokio::select! {
                batches = self.batches.next(self.write_size.records()) => match batches {
                    Some(batches) => self.pending = Some(PendingWrite::new(batches)),
                    None => return Ok(()),
                },
                Some(commands) = self.commands.recv() => self.store_history(&mut writer, commands).await?,
                Ok(()) = self.applied.changed() => self.copy_registry(&mut writer).await?,
                () = sleep_until(check_at) => {
                    self.report.write_begins();
                    self.update_latest(&mut writer).await?;
                    self.check_clocks(&mut writer.session).await?;
                    check_at = Instant::now() + CHECK_EVERY;
                }
            }
            self.write_pending(&mut writer).await?;
        }
    }

    /// Makes the database ready for rows, assuming nothing of what it holds. Returns the feature level it went by.
    async fn open(&mut self, writer: &mut RecordWriter) -> Result<FeatureLevel, DatabaseError> {
        self.registry.forget();
        self.last_readings.forget();
        let level = self.applied.borrow().state.level;
        let (level, found) = match &self.checkpoints {
            Some(checkpoints) => checkpoints.check(&mut writer.session, &self.metrics).await?,
            None => (level, None),
        };
        mysql::migrate_for(&mut writer.session, level).await?;
        if let Some(cluster) = &self.cluster {
            reconcile::with_database(cluster, &mut writer.session).await?;
        }
        if let (Some(checkpoints), Some(found)) = (&mut self.checkpoints, found) {
            checkpoints.begin(&mut writer.session, found).await?;
            // No checkpoint covers these, so they may be lost. The new generation pulls them again.
            self.written = WrittenBatches::default();
            self.last_readings.clear_changed();
        }
        self.is_latest_repaired = false;
        self.check_clocks(&mut writer.session).await?;
        self.copy_registry(writer).await?;
        Ok(level)
    }

    async fn check_clocks(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        let clocks = Clocks::read(session).await?;
        if let Some(checkpoints) = &self.checkpoints {
            checkpoints.set_clocks(clocks);
        }
        if !self.is_latest_repaired && mysql::repair_latest(session, clocks).await? {
            self.last_readings.forget();
        }
        self.is_latest_repaired = clocks.agreed().is_some();
        Ok(())
    }

    async fn write_pending(&mut self, writer: &mut RecordWriter) -> Result<(), DatabaseError> {
        if let Some(pending) = &mut self.pending {
            self.report.write_begins();
            let began = Instant::now();
            let mut records = mysql::in_key_order(pending.batches.iter_mut().flatten());
            let unknown = self.last_readings.unknown(records.iter().map(|record| record.meter));
            let found = mysql::last_readings(&mut writer.session, &unknown).await?;
            self.last_readings.learn(unknown, found);
            self.last_readings.mark_changes(&mut records, &self.change_limits);
            let records: Vec<&SpoolRecord> = records.into_iter().map(|record| &*record).collect();
            let retries = Retries::new(&self.config, &self.metrics);
            let result = write(writer, &records, &self.last_readings, retries).await?;
            for unreadable in &pending.unreadable {
                if let Some(error) =
                    tolerate_refused_rows(mysql::reject_unreadable(&mut writer.session, unreadable).await)?
                {
                    let text = format!("not even set aside: {}: {error}", unreadable.why);
                    self.report.event(coded!("record-lost", error = error), text);
                }
            }
            let rejected: HashSet<_> = result.rejected.iter().collect();
            let stored = records.iter().enumerate().filter(|(index, _)| !rejected.contains(index));
            let stored = stored.map(|(_, record)| *record);
            // A spool may still have readings from a start with a wrong clock.
            let future = cluster_now().0 + CLOCK_TOLERANCE_MS;
            self.last_readings.written_last_first(stored.clone().rev().filter(|record| record.at <= future));
            if let Some(checkpoints) = &mut self.checkpoints {
                checkpoints.written(stored.clone());
            }
            let rejected = result.rejected.len().saturating_add(pending.unreadable.len()) as u64;
            let ended = self.slot_outcomes.of(stored.clone(), &self.applied.borrow().state);
            self.report.committed(stored, &ended, result.rows, rejected);
            self.metrics.rows_written(result.rows, began.elapsed());
            self.metrics.rows_rejected(rejected);
            self.write_size.adjust(records.len(), began.elapsed());
            let PendingWrite { committed, .. } = self.pending.take().unwrap_or_default();
            self.written.committed.extend(committed);
            self.written.since.get_or_insert_with(Instant::now);
        }
        if self.is_latest_due() { self.update_latest(writer).await } else { Ok(()) }
    }

    fn is_latest_due(&self) -> bool {
        let waited_long = |since: Instant| since.elapsed() >= LATEST_EVERY;
        self.written.since.is_some_and(|since| self.batches.is_empty() || waited_long(since))
    }

    /// Updates `reading_latest`, and tells the pullers that their records are in the database.
    async fn update_latest(&mut self, writer: &mut RecordWriter) -> Result<(), DatabaseError> {
        let changed = self.last_readings.changed();
        let mut retries = Retries::new(&self.config, &self.metrics);
        while let Err(error) =
            commit(&mut self.checkpoints, &mut writer.session, CheckpointRows::Latest(&changed)).await
        {
            retries.pause_after(error).await?;
        }
        self.last_readings.clear_changed();
        for committed in std::mem::take(&mut self.written).committed {
            // A puller may be gone: its spool still has the records.
            let _ = committed.send(());
        }
        Ok(())
    }

    async fn store_history(&mut self, writer: &mut RecordWriter, job: StoreHistory) -> Result<(), DatabaseError> {
        if job.done.is_closed() {
            return Ok(());
        }
        let rows = match &job.rows {
            HistoryRows::Commands(commands) => CheckpointRows::Commands(commands),
            HistoryRows::Acts(acts) => CheckpointRows::Acts(acts),
        };
        let stored = commit(&mut self.checkpoints, &mut writer.session, rows).await;
        let answer = stored.as_ref().copied().map_err(|error| HistoryError::Unavailable(error.to_string()));
        // Who asked may have stopped waiting, and will ask again.
        let _ = job.done.send(answer);
        tolerate_refused_rows(stored).map(drop)
    }

    /// Copies what changed of lines and meters. Where the tables refuse it, readings are written all the same.
    async fn copy_registry(&mut self, writer: &mut RecordWriter) -> Result<(), DatabaseError> {
        let state = self.applied.borrow_and_update().state.clone();
        writer.set_zone(&state.plant.calendar.zone);
        let Some((changes, copied)) = self.registry.changes(&state) else { return Ok(()) };
        self.report.write_begins();
        if let Some(error) = tolerate_refused_rows(mysql::update_registry(&mut writer.session, &changes).await)? {
            let text = format!("lines and meters cannot be copied to the database: {error}");
            self.report.event(coded!("registry-not-copied", error = error), text);
        }
        self.registry.copied(copied);
        Ok(())
    }
}

async fn commit(
    checkpoints: &mut Option<Checkpoints>,
    session: &mut Session,
    rows: CheckpointRows<'_>,
) -> Result<(), DatabaseError> {
    match checkpoints {
        Some(checkpoints) => checkpoints.commit(session, rows).await,
        None => rows.commit(session).await,
    }
}

async fn write(
    writer: &mut RecordWriter,
    records: &[&SpoolRecord],
    last_readings: &LastReadings,
    mut retries: Retries<'_>,
) -> Result<WriteResult, DatabaseError> {
    loop {
        match writer.write(records, |record| last_readings.is_newer(record)).await {
            Ok(written) => return Ok(written),
            Err(error) => retries.pause_after(error).await?,
        }
    }
}

/// Counts how often the same is asked again on one connection, with longer and longer pauses.
struct Retries<'p> {
    metrics: &'p Metrics,
    left: u32,
    pause: Duration,
    pause_max: Duration,
}

impl<'p> Retries<'p> {
    const fn new(config: &config::Mysql, metrics: &'p Metrics) -> Self {
        Self { metrics, left: config.retries, pause: config.retry_min, pause_max: config.retry_max }
    }

    /// Returns `error` where asking again cannot help.
    async fn pause_after(&mut self, error: DatabaseError) -> Result<(), DatabaseError> {
        if !matches!(error, DatabaseError::Retry(_)) || self.left == 0 {
            return Err(error);
        }
        self.metrics.write_failed();
        sleep(self.pause).await;
        self.left -= 1;
        self.pause = (self.pause * 2).min(self.pause_max);
        Ok(())
    }
}

/// A refused row is no reason to reconnect: every connection would refuse it.
fn tolerate_refused_rows(done: Result<(), DatabaseError>) -> Result<Option<DatabaseError>, DatabaseError> {
    match done {
        Ok(()) => Ok(None),
        Err(error @ (DatabaseError::BadRow(_) | DatabaseError::TooLarge(_))) => Ok(Some(error)),
        Err(error) => Err(error),
    }
}
