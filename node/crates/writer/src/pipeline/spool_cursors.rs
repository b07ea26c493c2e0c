//! Where to pull next from one spool. Beside a large backlog there is a second cursor, so that fresh records do not wait until
//! the backlog is drained.
//!
//! ```text
//!   sequence   deleted .......... after ........... backlog_end ........ fresh.after ........ last
//!                | pulled, not     | the backlog:     | fresh: pulled,      | fresh:
//!                | committed yet   | pulled from here | not deleted yet     | pulled from here
//! ```
//!
//! - More than `backlog_records` behind the cursor are a backlog. What comes after its last record then is fresh: it is pulled
//!   at least every `fresh_every`, in turns with the backlog.
//! - When the backlog is drained, one cursor goes on. When the fresh records have become a backlog themselves, all of it
//!   is one backlog.
//! - A backlog comes in chunks that are sorted by meter. `after` stays before a chunk until all of it was pulled, because the
//!   spool deletes by sequence.

use std::collections::VecDeque;
use std::time::Duration;

use api_messages::peer::SortedKey;
use base::config::{self, Config};
use plant_state::planted::Bug;
use tokio::sync::oneshot;
use tokio::sync::oneshot::error::TryRecvError;
use tokio::time::Instant;

/// The most pulls of a backlog that may still wait to be written when it counts as drained.
const LAST_PULLS: usize = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PullKind {
    /// The oldest records first: all there is, unless the spool has a large backlog.
    InOrder,
    /// New readings ahead of a large backlog.
    Ahead,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct CursorLimits {
    /// The most records in one pull.
    pub(super) records: u32,
    /// The most pulls of each cursor that the spool has not deleted.
    pub(super) undeleted_pulls: usize,
    /// The number of records behind the cursor above which they are a backlog.
    pub(super) backlog_records: u64,
    /// The interval between two pulls of fresh records beside a backlog.
    pub(super) fresh_every: Duration,
}

impl CursorLimits {
    pub(super) fn new(config: &Config) -> Self {
        let config::Mysql { batch_rows, pulls_unacknowledged, backlog_records, fresh_every, .. } = config.mysql;
        let records = config.spool.pull_records.min(u32::try_from(batch_rows).unwrap_or(u32::MAX));
        Self { records, undeleted_pulls: pulls_unacknowledged, backlog_records, fresh_every }
    }
}

/// What to ask the spool for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Pull {
    pub(super) kind: PullKind,
    pub(super) spool: u64,
    pub(super) after: u64,
    pub(super) records: u32,
    /// The sorted chunk that is asked for, if any. The node may refuse it.
    pub(super) chunk: Option<ChunkPosition>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ChunkPosition {
    /// The highest sequence number that the chunk may have.
    pub(super) upto: u64,
    /// The key of the last record that came of the chunk.
    pub(super) given: Option<SortedKey>,
}

/// What the spool answered.
#[derive(Debug)]
pub(super) struct PullAnswer {
    pub(super) spool: u64,
    pub(super) records: usize,
    /// The sequence of the last of these records; 0 where there are none.
    pub(super) upto: u64,
    /// The last sequence in the spool; 0 where it does not say.
    pub(super) last: u64,
    /// The receiver that is told when the records are in the database.
    pub(super) commit: Option<oneshot::Receiver<()>>,
    /// The chunk that the records belong to, and whether it has more.
    pub(super) chunk: Option<(ChunkPosition, bool)>,
}

/// A pull that the spool has not deleted yet.
#[derive(Debug)]
struct UndeletedPull {
    /// The sequence up to which the spool may delete when this pull, and all before it, are committed.
    upto: u64,
    /// The receiver that is told of the pull's commit; `None` once it is committed.
    commit: Option<oneshot::Receiver<()>>,
}

/// The second cursor, which exists while there is a backlog.
#[derive(Debug)]
struct FreshCursor {
    backlog_end: u64,
    after: u64,
    pulls: VecDeque<UndeletedPull>,
    pulled_at: Instant,
    /// Whether the last pull was full, so that more records may wait.
    was_full: bool,
    is_turn_of_backlog: bool,
}

#[derive(Debug)]
pub(super) struct SpoolCursors {
    limits: CursorLimits,
    spool: u64,
    after: u64,
    /// The position in the chunk behind `after`, if one was started.
    chunk: Option<ChunkPosition>,
    deleted: u64,
    pulls: VecDeque<UndeletedPull>,
    fresh: Option<FreshCursor>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct WriteLoopGone;

impl SpoolCursors {
    pub(super) const fn new(limits: CursorLimits) -> Self {
        Self { limits, spool: 0, after: 0, chunk: None, deleted: 0, pulls: VecDeque::new(), fresh: None }
    }

    /// Returns the next pull, with backlog and fresh records in turns; `None` while nothing may be pulled, as when too many pulls are not
    /// deleted.
    pub(super) fn next_pull(&self, now: Instant) -> Option<Pull> {
        let (fresh, backlog) = (self.fresh_pull(now), self.backlog_pull());
        let is_turn_of_backlog = self.fresh.as_ref().is_some_and(|fresh| fresh.is_turn_of_backlog);
        if is_turn_of_backlog { backlog.or(fresh) } else { fresh.or(backlog) }
    }

    /// Returns the next pull of fresh records, if there is a backlog and the pull is due.
    pub(super) fn fresh_pull(&self, now: Instant) -> Option<Pull> {
        let (fresh, at) = (self.fresh.as_ref()?, self.fresh_pull_at()?);
        let pull = Pull { kind: PullKind::Ahead, after: fresh.after, ..self.plain_pull() };
        (fresh.was_full || at <= now).then_some(pull)
    }

    fn backlog_pull(&self) -> Option<Pull> {
        let mut pull = self.plain_pull();
        if let Some(FreshCursor { backlog_end: upto, .. }) = self.fresh {
            let left = u32::try_from(upto.saturating_sub(self.after)).unwrap_or(u32::MAX);
            if left == 0 {
                return None;
            }
            pull.records = pull.records.min(left);
            pull.chunk = Some(self.chunk.unwrap_or(ChunkPosition { upto, given: None }));
        }
        (self.pulls.len() < self.limits.undeleted_pulls).then_some(pull)
    }

    /// Returns a pull of the next records by sequence.
    pub(super) const fn plain_pull(&self) -> Pull {
        let Self { limits, spool, after, .. } = self;
        Pull { kind: PullKind::InOrder, spool: *spool, after: *after, records: limits.records, chunk: None }
    }

    /// Returns when fresh records are to be pulled beside a backlog; `None` without a backlog, or while too many fresh pulls are not
    /// deleted.
    pub(super) fn fresh_pull_at(&self) -> Option<Instant> {
        let fresh = self.fresh.as_ref().filter(|fresh| fresh.pulls.len() < self.limits.undeleted_pulls)?;
        Some(fresh.pulled_at + self.limits.fresh_every)
    }

    /// Advances the cursors by the `answer` to `pull`, which came at `now`. They start over if it is from another spool, or an older copy.
    pub(super) fn answered(&mut self, pull: Pull, mut answer: PullAnswer, now: Instant) {
        let known = pull.chunk.map_or(pull.after, |chunk| chunk.upto);
        let is_older_copy = answer.last > 0 && answer.last.max(answer.upto) < known;
        if answer.spool != self.spool || is_older_copy {
            *self = Self { spool: answer.spool, ..Self::new(self.limits) };
            // Records of a chunk that was asked of the other spool say nothing about the order in this one.
            if answer.chunk.take().is_some() {
                answer.upto = 0;
            }
        }
        match &mut self.fresh {
            Some(fresh) if pull.kind == PullKind::Ahead => {
                fresh.answered(pull, answer, now, self.limits.backlog_records);
            }
            _ => self.backlog_answered(answer, now),
        }
    }

    fn backlog_answered(&mut self, answer: PullAnswer, now: Instant) {
        let PullAnswer { records, last, commit, chunk, .. } = answer;
        self.chunk = None;
        let (upto, is_kept) = match chunk {
            Some((position, true)) => {
                self.chunk = Some(position);
                // Nothing of a chunk may be deleted before its last pull is committed.
                (self.after, records > 0)
            }
            Some((position, false)) => (position.upto, true),
            None if records > 0 => (answer.upto, true),
            // Another leader has written the whole backlog, and the spool has deleted it.
            None => (self.fresh.as_ref().map_or(0, |fresh| fresh.backlog_end), false),
        };
        self.after = self.after.max(upto);
        if is_kept {
            self.pulls.push_back(UndeletedPull { upto, commit });
        }
        if let Some(fresh) = &mut self.fresh {
            fresh.is_turn_of_backlog = false;
        }
        self.join();
        // Where there is a backlog now, a second cursor begins behind it.
        if self.fresh.is_none() && last.saturating_sub(self.after) > self.limits.backlog_records {
            self.fresh = Some(FreshCursor::behind(last, now));
        }
    }

    /// Merges the two cursors into one if the backlog is drained. A backlog that was pulled and still waits to be written is not drained:
    /// fresh records would wait behind it.
    fn join(&mut self) {
        let is_written = self.pulls.len() <= LAST_PULLS;
        let reached = self.fresh.take_if(|fresh| is_written && self.after >= fresh.backlog_end);
        if let Some(FreshCursor { after, pulls, .. }) = reached {
            self.after = self.after.max(after);
            self.pulls.extend(pulls);
        }
    }

    /// Notes that `pull` was not answered. The fresh records have their turn all the same.
    pub(super) const fn failed(&mut self, pull: Pull) {
        if let (PullKind::InOrder, Some(fresh)) = (pull.kind, &mut self.fresh) {
            fresh.is_turn_of_backlog = false;
        }
    }

    /// Returns the spool and the sequence up to which it may delete, if that is more than it has deleted.
    pub(super) fn deletable(&mut self) -> Result<Option<(u64, u64)>, WriteLoopGone> {
        if let Some(fresh) = &mut self.fresh {
            fresh.merge_committed();
        }
        let mut upto = None;
        for pull in &mut self.pulls {
            if !pull.is_committed()? && !Bug::AckBeforeCommit.is_planted() {
                break;
            }
            upto = upto.max(Some(pull.upto));
        }
        // Committed pulls of an incomplete chunk: nothing to delete, and no reason to keep them in mind.
        if upto.is_some_and(|upto| upto <= self.deleted) {
            self.deleted(self.spool, self.deleted);
            return Ok(None);
        }
        Ok(upto.map(|upto| (self.spool, upto)))
    }

    /// Notes that `spool` has deleted everything up to `upto`.
    pub(super) fn deleted(&mut self, spool: u64, upto: u64) {
        if spool != self.spool {
            return;
        }
        self.deleted = self.deleted.max(upto);
        while self.pulls.front().is_some_and(|oldest| oldest.commit.is_none() && oldest.upto <= upto) {
            self.pulls.pop_front();
        }
        self.join();
    }

    /// Returns whether everything that was pulled is deleted, and there is no backlog.
    pub(super) fn is_idle(&self) -> bool {
        self.pulls.is_empty() && self.fresh.is_none()
    }

    /// Waits until the oldest pull is committed; for ever where there is none.
    pub(super) async fn oldest_committed(&mut self) -> Result<(), WriteLoopGone> {
        let Some(oldest) = self.pulls.front_mut() else { return std::future::pending().await };
        if let Some(commit) = &mut oldest.commit {
            commit.await.map_err(|_| WriteLoopGone)?;
        }
        oldest.commit = None;
        Ok(())
    }
}

impl UndeletedPull {
    fn is_committed(&mut self) -> Result<bool, WriteLoopGone> {
        match self.commit.as_mut().map(oneshot::Receiver::try_recv) {
            None => {}
            Some(Ok(())) => self.commit = None,
            Some(Err(TryRecvError::Empty)) => return Ok(false),
            Some(Err(TryRecvError::Closed)) => return Err(WriteLoopGone),
        }
        Ok(true)
    }
}

impl FreshCursor {
    const fn behind(backlog_end: u64, now: Instant) -> Self {
        let pulls = VecDeque::new();
        Self { backlog_end, after: backlog_end, pulls, pulled_at: now, was_full: false, is_turn_of_backlog: false }
    }

    fn answered(&mut self, pull: Pull, answer: PullAnswer, now: Instant, backlog_records: u64) {
        let PullAnswer { records, upto, last, commit, .. } = answer;
        self.pulled_at = now;
        self.is_turn_of_backlog = true;
        self.was_full = records >= pull.records as usize;
        self.after = self.after.max(upto);
        if records > 0 {
            self.pulls.push_back(UndeletedPull { upto, commit });
        }
        if last.saturating_sub(self.after) > backlog_records {
            // The fresh records are a backlog, too. Those that were pulled already are pulled again with it.
            *self = Self { is_turn_of_backlog: true, ..Self::behind(last, now) };
        }
    }

    /// Merges the oldest committed pulls into one, so that more may be pulled. They wait here for the backlog to be deleted.
    fn merge_committed(&mut self) {
        let is_committed = |pull: Option<&mut UndeletedPull>| pull.is_some_and(|pull| pull.is_committed() == Ok(true));
        while self.pulls.len() > 1 && is_committed(self.pulls.get_mut(0)) && is_committed(self.pulls.get_mut(1)) {
            self.pulls.pop_front();
        }
    }
}

#[cfg(test)]
mod tests;
