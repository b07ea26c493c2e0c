//! The only thread that writes the spool's file. Everything that waits in its queue becomes durable in one commit, and is
//! answered after it. While several lines write, commits keep a distance: each costs as much CPU as dozens of records.
//!
//! After a failed write nothing is tried again, because nobody knows what a failed fsync left behind: every job is answered
//! with that error until the node is restarted.

use std::sync::Arc;
use std::time::Duration;

use base::clock::Moment;
use base::metrics::Metrics;
use tokio::sync::{mpsc, oneshot, watch};

use super::error::{catch_panic, is_damage};
use super::store::{ChangeResult, CursorChange, RecordKind, SpoolContents, Store, StoreChange};
use super::{SpoolError, recovery};

/// From the beginning of one commit to that of the next, while several lines write. An exchange on a bus takes ten times as long.
const COMMIT_GAP: Duration = Duration::from_millis(10);
/// The gap is so many times as long, at most, while few records come.
const GAPS_MAX: u32 = 3;
/// So many records are worth a commit.
const ENOUGH_RECORDS: usize = 16;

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
    queue: mpsc::Receiver<CommitJob>,
    batch_records: usize,
    metrics: Metrics,
    contents: watch::Sender<SpoolContents>,
    failure: watch::Sender<Option<SpoolError>>,
}

/// What the spool holds, and the error after which it accepts nothing any more.
type CommitterStatus = (watch::Receiver<SpoolContents>, watch::Receiver<Option<SpoolError>>);

impl Committer {
    pub(super) fn new(
        store: Store,
        queue: mpsc::Receiver<CommitJob>,
        batch_records: usize,
        metrics: Metrics,
    ) -> (Self, CommitterStatus) {
        let (contents, watch_contents) = watch::channel(store.contents());
        let (failure, watch_failure) = watch::channel(None);
        let committer = Self { store, queue, batch_records, metrics, contents, failure };
        committer.publish_contents();
        (committer, (watch_contents, watch_failure))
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
            Ok(results) => batch.into_iter().zip(results).for_each(|(job, result)| job.answer(result)),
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
        let begun = Moment::now();
        let results = catch_panic(|| self.store.commit(&changes)).map_err(|error| self.fail(&error))?;
        self.metrics.spool_written(Moment::now().since(begun));
        self.publish_contents();
        Ok(results)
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
            Self::Close { .. } | Self::Damaged { .. } => None,
        }
    }

    fn damage(&self) -> Option<String> {
        if let Self::Damaged { cause } = self { Some(cause.clone()) } else { None }
    }

    // Whoever asked may have stopped waiting: failed sends are ignored here and below.
    fn answer(self, result: ChangeResult) {
        match (self, result) {
            (Self::Append { done, .. }, ChangeResult::Appended(sequence)) => drop(done.send(Ok(sequence))),
            (Self::Cursor { done, .. }, ChangeResult::CursorMoved) => drop(done.send(Ok(()))),
            (job, ChangeResult::Refused(error)) => job.fail(&error),
            (job, ChangeResult::Appended(_) | ChangeResult::CursorMoved) => job.fail(&SpoolError::Closed),
        }
    }

    fn fail(self, error: &SpoolError) {
        match self {
            Self::Append { done, .. } => drop(done.send(Err(error.clone()))),
            Self::Cursor { done, .. } => drop(done.send(Err(error.clone()))),
            Self::Close { done } => drop(done.send(())),
            Self::Damaged { .. } => {}
        }
    }
}
