//! The only thread that writes the spool's file. Everything that waits in its queue becomes durable in one commit, and is
//! answered after it. While several lines write, commits keep a distance: each costs as much CPU as dozens of records.
//!
//! After a failed write nothing is tried again, because nobody knows what a failed fsync left behind: every job is answered
//! with that error until the node is restarted.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use base::clock::Moment;
use base::metrics::Metrics;
use plant_state::spools::SpoolTally;
use tokio::sync::{mpsc, oneshot, watch};

use super::acceptance_log::AcceptanceLog;
use super::contents::SpoolContents;
use super::error::{catch_panic, is_damage};
use super::mark::{Mark, MarkFile};
use super::store::{ChangeResult, CursorChange, RecordKind, Store, StoreChange};
use super::{SpoolError, recovery};

/// From the beginning of one commit to that of the next, while several lines write. An exchange on a bus takes ten times as long.
const COMMIT_GAP: Duration = Duration::from_millis(10);
/// The gap is so many times as long, at most, while few records come.
const GAPS_MAX: u32 = 3;
/// So many records are worth a commit.
const ENOUGH_RECORDS: usize = 16;
/// Damaged records that are remembered, so that each is counted once. Further ones are counted whenever they are pulled.
const DAMAGED_REMEMBERED: usize = 100_000;

#[derive(Debug)]
pub(super) enum CommitJob {
    Append {
        bytes: Vec<u8>,
        kind: RecordKind,
        done: oneshot::Sender<Result<u64, SpoolError>>,
    },
    Cursor {
        change: CursorChange,
        done: oneshot::Sender<Result<(), SpoolError>>,
    },
    /// A reader found these records damaged: they are counted as lost.
    Lost {
        sequences: Vec<u64>,
        done: oneshot::Sender<Result<(), SpoolError>>,
    },
    Close {
        done: oneshot::Sender<()>,
    },
    /// A reader found the file damaged: it is set aside.
    Damaged {
        cause: String,
    },
}

pub(super) struct Committer {
    store: Store,
    mark: MarkFile,
    log: AcceptanceLog,
    queue: mpsc::Receiver<CommitJob>,
    batch_records: usize,
    metrics: Metrics,
    /// The damaged records that were counted.
    counted: BTreeSet<u64>,
    contents: watch::Sender<SpoolContents>,
    tally: watch::Sender<SpoolTally>,
    failure: watch::Sender<Option<SpoolError>>,
}

/// What the committer tells the spool's handles.
pub(super) struct CommitterStatus {
    pub(super) contents: watch::Receiver<SpoolContents>,
    pub(super) tally: watch::Receiver<SpoolTally>,
    /// The error after which it accepts nothing any more.
    pub(super) failure: watch::Receiver<Option<SpoolError>>,
}

impl Committer {
    pub(super) fn new(
        store: Store,
        mark: MarkFile,
        queue: mpsc::Receiver<CommitJob>,
        batch_records: usize,
        metrics: Metrics,
    ) -> Self {
        let contents = watch::Sender::new(store.contents());
        let tally = watch::Sender::new(mark.mark().tally);
        let failure = watch::Sender::new(None);
        let counted = BTreeSet::new();
        let log = AcceptanceLog::from_environment();
        let committer = Self { store, mark, log, queue, batch_records, metrics, counted, contents, tally, failure };
        committer.publish_contents();
        committer
    }

    pub(super) fn status(&self) -> CommitterStatus {
        CommitterStatus {
            contents: self.contents.subscribe(),
            tally: self.tally.subscribe(),
            failure: self.failure.subscribe(),
        }
    }

    /// Runs until the spool is closed or its last handle is gone.
    pub(super) fn run(mut self) {
        let mut closing = None;
        while closing.is_none() {
            let Some(first) = self.queue.blocking_recv() else { break };
            let mut batch = vec![first];
            while batch.len() < self.batch_records {
                let Ok(job) = self.queue.try_recv() else { break };
                batch.push(job);
            }
            closing = take_close(&mut batch);
            let (begun, jobs) = (Moment::now(), batch.len());
            let appends = batch.iter().filter(|job| matches!(job, CommitJob::Append { .. })).count();
            let others_wait = self.commit(batch);
            if (appends > 1 || others_wait) && jobs < self.batch_records {
                self.gather(begun, appends.min(ENOUGH_RECORDS));
            }
        }
        self.queue.close();
        // Releases the file before the caller of close() goes on.
        drop(self);
        if let Some(done) = closing {
            // The caller may have stopped waiting.
            let _ = done.send(());
        }
    }

    /// Waits for `wanted` jobs. More than the last commit had are not waited for: those may be all the lines there are.
    fn gather(&self, last_commit: Moment, wanted: usize) {
        for gaps in 1..=GAPS_MAX {
            std::thread::sleep((COMMIT_GAP * gaps).saturating_sub(Moment::now().since(last_commit)));
            if self.queue.len() >= wanted {
                return;
            }
        }
    }

    /// Returns whether more jobs came before these were answered.
    fn commit(&mut self, batch: Vec<CommitJob>) -> bool {
        let results = self.store_durably(&batch);
        let others_wait = !self.queue.is_empty();
        match results {
            Ok(results) => {
                let mut results = results.into_iter();
                batch.into_iter().for_each(|job| job.answer(&mut results));
            }
            Err(error) => batch.into_iter().for_each(|job| job.fail(&error)),
        }
        others_wait
    }

    fn store_durably(&mut self, batch: &[CommitJob]) -> Result<Vec<ChangeResult>, SpoolError> {
        if let Some(error) = self.failure.borrow().clone() {
            return Err(error);
        }
        if let Some(cause) = batch.iter().find_map(CommitJob::damage) {
            return Err(self.fail(&redb::Error::Corrupted(cause)));
        }
        let changes: Vec<_> = batch.iter().filter_map(CommitJob::change).collect();
        self.log.offered(changes.iter().filter_map(StoreChange::record));
        let begun = Moment::now();
        let results = catch_panic(|| self.store.commit(&changes)).map_err(|error| self.fail(&error))?;
        self.move_mark(batch).map_err(|error| self.fail(&redb::Error::Io(error)))?;
        self.metrics.spool_written(Moment::now().since(begun));
        let appended = changes.iter().zip(&results).filter(|(_, result)| matches!(result, ChangeResult::Appended(_)));
        self.log.accepted(appended.filter_map(|(change, _)| change.record()));
        self.publish_contents();
        Ok(results)
    }

    /// Brings the high-water mark up to the commit of `batch`, and adds the records that readers have found damaged.
    fn move_mark(&mut self, batch: &[CommitJob]) -> std::io::Result<()> {
        let damaged = batch.iter().flat_map(CommitJob::lost);
        let lost = damaged.filter(|sequence| self.is_first_sight(**sequence)).count() as u64;
        let mut tally = self.mark.mark().tally;
        tally.lost = tally.lost.saturating_add(lost);
        self.mark.save(Mark { tally, waiting: self.store.contents().waiting() })?;
        if lost > 0 {
            tracing::error!(lost, "records of the spool are damaged: what is left of them goes to the table rejected");
            self.metrics.spool_damaged(lost);
            self.tally.send_replace(tally);
        }
        Ok(())
    }

    /// A record is pulled as often as it takes to store it.
    fn is_first_sight(&mut self, sequence: u64) -> bool {
        if self.counted.len() < DAMAGED_REMEMBERED {
            self.counted.insert(sequence)
        } else {
            !self.counted.contains(&sequence)
        }
    }

    fn publish_contents(&self) {
        let contents = self.store.contents();
        self.metrics.spool_holds(contents.records, contents.bytes, contents.oldest_at);
        self.metrics.spool_keeps(contents.replayable().records, contents.replayable().bytes);
        self.contents.send_replace(contents);
    }

    /// From here on nothing is accepted.
    fn fail(&self, error: &redb::Error) -> SpoolError {
        let (path, cause) = (self.store.path().to_owned(), Arc::from(error.to_string()));
        let error = if is_damage(error) {
            if let Err(error) = recovery::set_aside(&path) {
                tracing::error!(%error, path = %path.display(), "the damaged spool file cannot be renamed: the next start tries again");
            }
            SpoolError::Damaged { path, cause }
        } else {
            SpoolError::Broken { path, cause }
        };
        self.failure.send_replace(Some(error.clone()));
        error
    }
}

/// Takes the request to close out of `batch`, if there is one. Jobs behind it are dropped, and find the spool closed.
fn take_close(batch: &mut Vec<CommitJob>) -> Option<oneshot::Sender<()>> {
    let at = batch.iter().position(|job| matches!(job, CommitJob::Close { .. }))?;
    match batch.split_off(at).into_iter().next() {
        Some(CommitJob::Close { done }) => Some(done),
        _ => None,
    }
}

impl CommitJob {
    fn change(&self) -> Option<StoreChange<'_>> {
        match self {
            Self::Append { bytes, kind, .. } => Some(StoreChange::Append(bytes, *kind)),
            Self::Cursor { change, .. } => Some(StoreChange::Cursor(*change)),
            Self::Lost { .. } | Self::Close { .. } | Self::Damaged { .. } => None,
        }
    }

    fn damage(&self) -> Option<String> {
        if let Self::Damaged { cause } = self { Some(cause.clone()) } else { None }
    }

    fn lost(&self) -> &[u64] {
        if let Self::Lost { sequences, .. } = self { sequences } else { &[] }
    }

    /// Takes the next of `results` if this job is a change. Whoever asked may have stopped waiting, so failed sends are ignored.
    fn answer(self, results: &mut impl Iterator<Item = ChangeResult>) {
        let result = self.change().and_then(|_| results.next());
        match (self, result) {
            (Self::Append { done, .. }, Some(ChangeResult::Appended(sequence))) => drop(done.send(Ok(sequence))),
            (Self::Cursor { done, .. }, Some(ChangeResult::CursorMoved)) | (Self::Lost { done, .. }, _) => {
                drop(done.send(Ok(())));
            }
            (job, Some(ChangeResult::Refused(error))) => job.fail(&error),
            (job, _) => job.fail(&SpoolError::Closed),
        }
    }

    fn fail(self, error: &SpoolError) {
        match self {
            Self::Append { done, .. } => drop(done.send(Err(error.clone()))),
            Self::Cursor { done, .. } | Self::Lost { done, .. } => drop(done.send(Err(error.clone()))),
            Self::Close { done } => drop(done.send(())),
            Self::Damaged { .. } => {}
        }
    }
}
