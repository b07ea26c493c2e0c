//! Writes batches of readings.
//!
//! ```text
//!   receive --> sort --> compare with the last readings --> write --> reading_latest, checkpoint --> tell the pullers
//! ```
//!
//! Batches stay pending until they are committed. `reading_latest` is updated when no batch waits, or every second. The pullers
//! are told after that: where a leader stops between the two, the next one writes the same records again, and misses nothing.

use std::collections::HashSet;
use std::time::Duration;

use api_messages::peer::SpoolRecord;
use base::change_limits::ChangeLimits;
use base::clock::cluster_now;
use base::config::{self, Config};
use base::metrics::Metrics;
use cluster::Applied;
use message_codes::coded;
use reading_store::{
    CLOCK_TOLERANCE_MS, CheckpointRows, Clocks, DatabaseError, RecordWriter, Session, UnreadableRecord, WriteResult,
};
use status::meter_marks::MeterMarks;
use tokio::sync::{OwnedSemaphorePermit, oneshot, watch};
use tokio::time::Instant;

use super::batch_queue::{Batch, BatchReceiver, WriteSize};
use super::checkpoints::{Checkpoints, commit};
use super::database_report::DatabaseReport;
use super::last_readings::LastReadings;
use super::retries::{Retries, tolerate_refused_rows};

/// How often `reading_latest` is updated while batches wait.
const LATEST_EVERY: Duration = Duration::from_secs(1);

pub(super) struct WriteLoop {
    config: config::Mysql,
    change_limits: ChangeLimits,
    metrics: Metrics,
    batches: BatchReceiver,
    applied: watch::Receiver<Applied>,
    is_latest_repaired: bool,
    last_readings: LastReadings,
    pending: Option<PendingWrite>,
    written: WrittenBatches,
    write_size: WriteSize,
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
        metrics: Metrics,
        batches: BatchReceiver,
        applied: watch::Receiver<Applied>,
    ) -> Self {
        Self {
            config: config.mysql.clone(),
            change_limits: (&config.sanity).into(),
            metrics,
            batches,
            applied,
            is_latest_repaired: false,
            last_readings: LastReadings::default(),
            pending: None,
            written: WrittenBatches::default(),
            write_size: WriteSize::new(&config.mysql),
        }
    }

    pub(super) fn with_marks(mut self, marks: MeterMarks) -> Self {
        self.last_readings = LastReadings::telling(marks);
        self
    }

    /// Waits for batches; false if every puller is gone. Nothing is lost if the wait is cancelled.
    pub(super) async fn receive(&mut self) -> bool {
        self.pending = self.batches.next(self.write_size.records()).await.map(PendingWrite::new);
        self.pending.is_some()
    }

    /// Forgets the last readings, and that `reading_latest` was repaired. The database may be another one than before, or have gone back.
    pub(super) fn forget_database(&mut self) {
        self.last_readings.forget();
        self.is_latest_repaired = false;
    }

    /// Drops the written batches whose pullers were not told yet. No checkpoint covers them, so they may be lost. A new generation pulls
    /// them again.
    pub(super) fn forget_unconfirmed(&mut self) {
        self.written = WrittenBatches::default();
        self.last_readings.clear_changed();
    }

    /// Takes readings from the future out of `reading_latest`, once the clocks agree.
    pub(super) async fn repair_latest(&mut self, session: &mut Session, clocks: Clocks) -> Result<(), DatabaseError> {
        if !self.is_latest_repaired && reading_store::repair_latest(session, clocks).await? {
            self.last_readings.forget();
        }
        self.is_latest_repaired = clocks.agreed().is_some();
        Ok(())
    }

    /// Writes the batches that were received and are not yet committed, if there are any.
    pub(super) async fn write_pending(
        &mut self,
        writer: &mut RecordWriter,
        checkpoints: &mut Option<Checkpoints>,
        report: &mut DatabaseReport,
    ) -> Result<(), DatabaseError> {
        if let Some(pending) = &mut self.pending {
            report.write_begins();
            let began = Instant::now();
            let mut records = reading_store::in_key_order(pending.batches.iter_mut().flatten());
            let unknown = self.last_readings.unknown(records.iter().map(|record| record.meter));
            let found = reading_store::last_readings(&mut writer.session, &unknown).await?;
            self.last_readings.learn(unknown, found);
            let state = self.applied.borrow().state.clone();
            self.last_readings.refuse_other_kinds(&mut records, &state.registry);
            self.last_readings.mark_changes(&mut records, &self.change_limits);
            let mut records: Vec<&SpoolRecord> = records.into_iter().map(|record| &*record).collect();
            self.last_readings.drop_copies(&mut records);
            let retries = Retries::new(&self.config, &self.metrics);
            let result = write(writer, &records, &self.last_readings, retries).await?;
            for unreadable in &pending.unreadable {
                if let Some(error) =
                    tolerate_refused_rows(reading_store::reject_unreadable(&mut writer.session, unreadable).await)?
                {
                    let text = format!("not even set aside: {}: {error}", unreadable.why);
                    report.event(coded!(event::RecordLost { error }), text);
                }
            }
            let rejected: HashSet<_> = result.rejected.iter().collect();
            let stored = records.iter().enumerate().filter(|(index, _)| !rejected.contains(index));
            let stored = stored.map(|(_, record)| *record);
            // A spool may still have readings from a start with a wrong clock.
            let future = cluster_now().0 + CLOCK_TOLERANCE_MS;
            self.last_readings.written_last_first(stored.clone().rev().filter(|record| record.at <= future));
            if let Some(checkpoints) = checkpoints {
                checkpoints.written(stored.clone());
            }
            let rejected = result.rejected.len().saturating_add(pending.unreadable.len()) as u64;
            let state = self.applied.borrow().state.clone();
            report.committed(result.rows, rejected);
            report.leader_status().committed(stored, &state);
            self.metrics.rows_written(result.rows, began.elapsed());
            self.metrics.rows_rejected(rejected);
            self.write_size.adjust(records.len(), began.elapsed());
            let PendingWrite { committed, .. } = self.pending.take().unwrap_or_default();
            self.written.committed.extend(committed);
            self.written.since.get_or_insert_with(Instant::now);
        }
        if self.is_latest_due() { self.update_latest(&mut writer.session, checkpoints).await } else { Ok(()) }
    }

    fn is_latest_due(&self) -> bool {
        let waited_long = |since: Instant| since.elapsed() >= LATEST_EVERY;
        self.written.since.is_some_and(|since| self.batches.is_empty() || waited_long(since))
    }

    /// Updates `reading_latest`, and tells the pullers that their records are in the database.
    pub(super) async fn update_latest(
        &mut self,
        session: &mut Session,
        checkpoints: &mut Option<Checkpoints>,
    ) -> Result<(), DatabaseError> {
        let changed = self.last_readings.changed();
        let mut retries = Retries::new(&self.config, &self.metrics);
        while let Err(error) = commit(checkpoints, session, CheckpointRows::Latest(&changed)).await {
            retries.pause_after(error).await?;
        }
        self.last_readings.clear_changed();
        for committed in std::mem::take(&mut self.written).committed {
            // A puller may be gone: its spool still has the records.
            let _ = committed.send(());
        }
        Ok(())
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
