//! The durable queue between this node's meters and the database. A record is safe once [`Spool::append`] has returned, and
//! stays until the leader acknowledges that the database has it, and then for the replay window.
//!
//! ```text
//!   polling -- append ------> committer -----> spool.redb     one durable commit for all that waits
//!   leader  -- acknowledge -> committer -----> spool.redb     what the database has enters the replay window
//!   leader  -- rewind ------> committer -----> spool.redb     what it has lost waits again
//!   leader  <- pull ---------------------------- spool.redb   records, oldest first
//!   leader  <- pull_chunk --- sorted chunk <---- spool.redb   a backlog, sorted by meter
//! ```
//!
//! The leader calls over gRPC (`service`). Sequences grow and are never used again. `capacity` says how much the spool may hold, and
//! `pressure` what it still accepts as it fills up. `window` moves acknowledged records on into `segments`; `recovery` takes over what is intact in a damaged file,
//! and `opening` counts the rest by the high-water `mark`.

mod acceptance_log;
mod capacity;
mod committer;
mod contents;
mod error;
mod file_format;
mod mark;
mod opening;
mod pressure;
mod reading;
mod recovery;
mod sectors;
mod segments;
pub mod service;
mod sorted_chunks;
mod store;
#[cfg(test)]
mod tests;
mod window;

use std::path::{Path, PathBuf};
use std::sync::{Arc, Weak};
use std::time::Duration;

use api_messages::peer::spool_record::Content;
use api_messages::peer::{RewindReply, SpoolRecord};
use base::clock::cluster_now;
use base::config;
use base::metrics::Metrics;
use bytes::Bytes;
use capacity::Capacity;
use committer::{CommitJob, Committer, CommitterStatus};
use contents::SpoolContents;
pub use error::SpoolError;
use error::{catch_panic, is_damage};
pub use file_format::checksum;
use mark::MarkFile;
use opening::Opened;
use plant_state::spools::SpoolTally;
use pressure::PressureGauge;
pub use pressure::{Pressure, SpoolLevel};
use prost::Message;
pub use reading::{spooled, spooled_values};
use redb::Database;
use sorted_chunks::{ChunkCache, SortedChunk};
pub use sorted_chunks::{ChunkCursor, ChunkProgress, SortKey};
pub use store::Keep;
use store::{CursorChange, ReadRecords, RecordKind, Store, read_records};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{Instant, timeout, timeout_at};
use window::RECORDS_PER_STEP;

/// Records for the leader.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pulled {
    pub spool_id: u64,
    /// Sequence and bytes of each, as they were stored. A damaged record is replaced: its slot is marked as missed; where the
    /// slot is unknown, there are no bytes.
    pub records: Vec<(u64, Bytes)>,
    /// The bytes that were found in place of damaged records.
    pub damaged: Vec<(u64, Bytes)>,
    /// The last sequence given to any record.
    pub last: u64,
    /// Records not acknowledged, these among them.
    pub backlog_records: u64,
    pub backlog_bytes: u64,
    /// Where these are of a sorted chunk.
    pub chunk: Option<ChunkProgress>,
}

/// A handle to the spool; clones share it.
#[derive(Debug, Clone)]
pub struct Spool {
    jobs: mpsc::Sender<CommitJob>,
    // Weak, so that the file is closed when the committer ends, whoever still holds a handle.
    database: Weak<Database>,
    contents: watch::Receiver<SpoolContents>,
    tally: watch::Receiver<SpoolTally>,
    failure: watch::Receiver<Option<SpoolError>>,
    shared: Arc<Shared>,
    metrics: Metrics,
}

#[derive(Debug)]
struct Shared {
    path: PathBuf,
    spool_id: u64,
    max_record_bytes: u64,
    capacity: Arc<Capacity>,
    pressure: PressureGauge,
    chunks: ChunkCache,
}

impl Spool {
    /// Opens the spool in `dir`, or makes a new one with an identity of its own.
    pub fn open(dir: &Path, config: &config::Spool, metrics: Metrics) -> Result<Self, SpoolError> {
        let Opened { store, mark, lost } = opening::open(dir, config)?;
        metrics.spool_damaged(lost);
        Self::start(store, mark, config, metrics)
    }

    fn start(store: Store, mark: MarkFile, config: &config::Spool, metrics: Metrics) -> Result<Self, SpoolError> {
        let shared = Arc::new(Shared {
            path: store.path().to_owned(),
            spool_id: store.spool_id(),
            max_record_bytes: config.pull_bytes.as_u64(),
            capacity: store.capacity(),
            pressure: PressureGauge::new(config),
            chunks: ChunkCache::new(config.sorted_bytes.as_u64()),
        });
        let database = store.database();
        let (jobs, queue) = mpsc::channel(config.queue);
        let committer = Committer::new(store, mark, queue, config.batch_records, metrics.clone());
        let CommitterStatus { contents, tally, failure } = committer.status();
        let thread = std::thread::Builder::new().name("spool".to_owned()).spawn(move || committer.run());
        thread.map_err(|error| SpoolError::unusable(&shared.path, &error))?;
        let spool = Self { jobs, database, contents, tally, failure, shared, metrics };
        spool.pressure();
        Ok(spool)
    }

    /// The identity that was made with the file.
    pub fn id(&self) -> u64 {
        self.shared.spool_id
    }

    /// What this node's spools have lost so far.
    pub fn tally(&self) -> watch::Receiver<SpoolTally> {
        self.tally.clone()
    }

    /// Stores `record` and returns its sequence once it is durable. Missed slots are accepted longer than readings are.
    pub async fn append(&self, record: &SpoolRecord) -> Result<u64, SpoolError> {
        self.check_not_failed()?;
        let record_bytes = record.encode_to_vec();
        let (bytes, limit) = (record_bytes.len() as u64, self.shared.max_record_bytes);
        if bytes > limit {
            return Err(SpoolError::TooLarge { bytes, limit });
        }
        if matches!(record.content, Some(Content::Miss(_))) {
            return self.append_bytes(record_bytes, RecordKind::MissedSlot).await;
        }
        let pressure = self.pressure();
        if pressure.level == SpoolLevel::MissedSlotsOnly {
            return Err(SpoolError::NoReadings(Box::new(pressure)));
        }
        let stored = self.append_bytes(record_bytes, RecordKind::Reading).await;
        if matches!(stored, Err(SpoolError::Full { .. })) {
            self.shared.pressure.reading_refused();
        }
        stored
    }

    async fn append_bytes(&self, bytes: Vec<u8>, kind: RecordKind) -> Result<u64, SpoolError> {
        self.commit(|done| CommitJob::Append { bytes, kind, done }).await
    }

    /// The database has everything up to and including `upto`. Asking again changes nothing.
    pub async fn acknowledge(&self, spool_id: u64, upto: u64) -> Result<(), SpoolError> {
        self.advance(spool_id, upto, None).await
    }

    /// The same, and the records stay for the replay window.
    pub async fn acknowledge_and_keep(&self, spool_id: u64, upto: u64, keep: Keep) -> Result<(), SpoolError> {
        self.advance(spool_id, upto, Some(keep)).await
    }

    /// The records after `after` wait for the database again, as far as the replay window has them.
    pub async fn rewind(&self, after: u64, generation: u64) -> Result<RewindReply, SpoolError> {
        let before = self.contents.borrow().last_acknowledged();
        loop {
            self.commit(|done| CommitJob::Cursor { change: CursorChange::Rewind { after, generation }, done }).await?;
            let contents = *self.contents.borrow();
            let acknowledged = contents.last_acknowledged();
            if acknowledged <= after || contents.replayable().records == 0 {
                self.shared.chunks.rewound().await;
                let records = before.saturating_sub(acknowledged);
                return Ok(RewindReply { spool: self.id(), acknowledged, last: contents.last, records });
            }
        }
    }

    async fn advance(&self, spool_id: u64, upto: u64, keep: Option<Keep>) -> Result<(), SpoolError> {
        self.check_not_failed()?;
        if spool_id != self.id() {
            return Err(SpoolError::WrongSpool { asked: spool_id, own: self.id() });
        }
        let contents = *self.contents.borrow();
        for upto in acknowledge_steps(contents, upto) {
            self.commit(|done| CommitJob::Cursor { change: CursorChange::Acknowledge { upto, keep }, done }).await?;
        }
        self.shared.chunks.acknowledged(upto);
        Ok(())
    }

    /// Records after sequence `after`, oldest first, within both bounds; but at least one, unless `max_records` is 0. Waits up
    /// to `wait` for the first one.
    pub async fn pull(
        &self,
        after: u64,
        max_records: usize,
        max_bytes: u64,
        wait: Duration,
    ) -> Result<Pulled, SpoolError> {
        if max_records > 0 {
            self.wait_for_record_after(after, wait).await?;
        }
        let records = self.read(move |database| read_records(database, after, max_records, max_bytes)).await?;
        self.pulled(records, None).await
    }

    /// The next records of a sorted chunk, within both bounds but at least one. Where sorting takes longer than `patience`
    /// there are none and more to come: sorting continues, and a later pull finds it done.
    pub async fn pull_chunk(
        &self,
        cursor: ChunkCursor,
        max_records: usize,
        max_bytes: u64,
        patience: Duration,
    ) -> Result<Pulled, SpoolError> {
        let Ok(chunk) = timeout(patience, self.chunk(cursor)).await else {
            let progress = ChunkProgress { upto: cursor.upto, given: cursor.given, has_more: true };
            return self.pulled(ReadRecords::default(), Some(progress)).await;
        };
        let chunk = chunk?;
        let (records, progress) = chunk.next_records(cursor.given, max_records, max_bytes);
        self.shared.chunks.given(cursor, &chunk, progress.has_more);
        self.pulled(records, Some(progress)).await
    }

    async fn chunk(&self, cursor: ChunkCursor) -> Result<Arc<SortedChunk>, SpoolError> {
        let sorting = self.shared.chunks.lock_sorting().await;
        if let Some(chunk) = self.shared.chunks.find(cursor) {
            return Ok(chunk);
        }
        let max_bytes = self.shared.chunks.max_bytes_of(cursor);
        let (shared, held_bytes) = (Arc::clone(&self.shared), self.contents.borrow().bytes);
        // Runs to its end also where the caller stops waiting.
        self.read(move |database| {
            let chunk = Arc::new(SortedChunk::read(database, cursor.after, cursor.upto, max_bytes, held_bytes)?);
            shared.chunks.insert(&chunk);
            drop(sorting);
            Ok(chunk)
        })
        .await
    }

    /// Counts the damaged records durably before the leader gets them, and can acknowledge them.
    async fn pulled(&self, records: ReadRecords, chunk: Option<ChunkProgress>) -> Result<Pulled, SpoolError> {
        let ReadRecords { records, mut damaged } = records;
        if !damaged.is_empty() {
            let sequences = damaged.iter().map(|(sequence, _)| *sequence).collect();
            self.commit(|done| CommitJob::Lost { sequences, done }).await?;
            damaged.retain(|(_, found)| !found.is_empty());
        }
        self.pressure();
        let SpoolContents { last, records: backlog_records, bytes: backlog_bytes, .. } = *self.contents.borrow();
        Ok(Pulled { spool_id: self.id(), records, damaged, last, backlog_records, backlog_bytes, chunk })
    }

    pub fn pressure(&self) -> Pressure {
        let contents = *self.contents.borrow();
        let max_bytes = self.shared.capacity.limits(&contents).readings;
        let pressure = self.shared.pressure.measure(contents, max_bytes, cluster_now().0);
        self.metrics.spool_pressed(pressure.max_bytes, pressure.percent(), pressure.level.number());
        pressure
    }

    /// Waits until a write fails, and returns its error; for ever, while none does.
    pub async fn failed(&self) -> SpoolError {
        let mut failure = self.failure.clone();
        loop {
            if let Some(error) = failure.borrow_and_update().clone() {
                return error;
            }
            if failure.changed().await.is_err() {
                std::future::pending::<()>().await;
            }
        }
    }

    /// Whether a write failed: nothing is accepted and nothing deleted any more.
    pub fn is_broken(&self) -> bool {
        self.failure.borrow().is_some()
    }

    /// Makes durable what waits, and closes the file. Other handles get [`SpoolError::Closed`].
    pub async fn close(self) {
        let (done, closed) = oneshot::channel();
        if self.jobs.send(CommitJob::Close { done }).await.is_ok() {
            // A committer that is gone has closed the file already.
            let _ = closed.await;
        }
    }

    fn check_not_failed(&self) -> Result<(), SpoolError> {
        self.failure.borrow().clone().map_or(Ok(()), Err)
    }

    async fn commit<T>(
        &self,
        job: impl FnOnce(oneshot::Sender<Result<T, SpoolError>>) -> CommitJob,
    ) -> Result<T, SpoolError> {
        let (done, answer) = oneshot::channel();
        self.jobs.send(job(done)).await.map_err(|_| SpoolError::Closed)?;
        answer.await.map_err(|_| SpoolError::Closed)?
    }

    /// Waits until the leader has acknowledged every record, or until the spool is closed.
    pub async fn until_empty(&self) {
        self.until_at_most(0).await;
    }

    /// The same, until at most so many `records` are left.
    pub async fn until_at_most(&self, records: u64) {
        let _ = self.contents.clone().wait_for(|contents| contents.records <= records).await;
    }

    async fn wait_for_record_after(&self, after: u64, wait: Duration) -> Result<(), SpoolError> {
        let mut contents = self.contents.clone();
        let arrived = contents.wait_for(|contents| contents.records > 0 && contents.last > after);
        match timeout_at(Instant::now() + wait, arrived).await {
            Ok(Err(_)) => Err(SpoolError::Closed),
            Ok(Ok(_)) | Err(_) => Ok(()),
        }
    }

    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Database) -> Result<T, redb::Error> + Send + 'static,
    ) -> Result<T, SpoolError> {
        let database = self.database.upgrade().ok_or(SpoolError::Closed)?;
        let reading = tokio::task::spawn_blocking(move || catch_panic(|| read(&database)));
        let result = reading.await.map_err(|error| SpoolError::unusable(&self.shared.path, &error))?;
        if let Err(error) = &result
            && (is_damage(error) || matches!(error, redb::Error::Io(error) if sectors::is_unreadable(error)))
        {
            // Where the committer is gone the file is closed, and is checked when it is opened again.
            let _ = self.jobs.send(CommitJob::Damaged { cause: error.to_string() }).await;
        }
        result.map_err(|error| SpoolError::of_redb(&self.shared.path, &error))
    }
}

/// Sequences to acknowledge one after another on the way to `upto`, so that appends need not wait for all of it.
fn acknowledge_steps(contents: SpoolContents, upto: u64) -> impl Iterator<Item = u64> {
    // What was never stored is refused in one step.
    let end = if upto > contents.last { 0 } else { upto };
    let step = usize::try_from(RECORDS_PER_STEP).unwrap_or(usize::MAX);
    (contents.last_acknowledged()..end).step_by(step).skip(1).chain([upto])
}
