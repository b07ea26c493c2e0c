//! Readings as they are committed, for `hearth reading watch` and the console.
//!
//! ```text
//!   committed readings --> [ queue of a watcher, WATCH_RECORDS ] --> CommitWatcher::next
//!                             full: this watcher gets what is in its queue, then the error WatchEnd::Behind
//! ```

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use api_messages::peer::SpoolRecord;
use metering_model::meter::MeterId;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;

#[derive(Debug)]
pub(super) struct CommitWatchers {
    queues: Mutex<Vec<WatcherQueue>>,
    queue_size: usize,
}

#[derive(Debug)]
struct WatcherQueue {
    meter: Option<MeterId>,
    records: mpsc::Sender<Arc<SpoolRecord>>,
    /// Records that found the queue full.
    lost: Arc<AtomicU64>,
}

/// Gets records in the order in which they were committed.
#[derive(Debug)]
pub struct CommitWatcher {
    records: mpsc::Receiver<Arc<SpoolRecord>>,
    lost: Arc<AtomicU64>,
}

/// Why a watcher gets no more records.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum WatchEnd {
    #[error("{0} records of one commit found its queue full")]
    Behind(u64),
    #[error("nothing is committed here any more")]
    Over,
}

impl CommitWatchers {
    pub(super) fn new(queue_size: usize) -> Self {
        Self { queues: Mutex::default(), queue_size: queue_size.max(1) }
    }

    pub(super) fn watch(&self, meter: Option<MeterId>) -> CommitWatcher {
        let (sender, records) = mpsc::channel(self.queue_size);
        let lost = Arc::<AtomicU64>::default();
        self.with(|queues| {
            queues.retain(|queue| !queue.records.is_closed());
            queues.push(WatcherQueue { meter, records: sender, lost: Arc::clone(&lost) });
        });
        CommitWatcher { records, lost }
    }

    pub(super) fn committed<'r>(&self, records: impl Iterator<Item = &'r SpoolRecord>) {
        self.with(|queues| {
            if queues.is_empty() {
                return;
            }
            for record in records {
                let wants = |queue: &WatcherQueue| queue.meter.is_none_or(|meter| meter.0 == record.meter);
                if queues.iter().any(wants) {
                    let shared = Arc::new(record.clone());
                    queues.iter().filter(|queue| wants(queue)).for_each(|queue| queue.push(&shared));
                }
            }
            queues.retain(WatcherQueue::is_in_use);
        });
    }

    fn with<T>(&self, act: impl FnOnce(&mut Vec<WatcherQueue>) -> T) -> T {
        act(&mut self.queues.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

impl WatcherQueue {
    /// A watcher that lost one record gets none after it: it must not see a gap.
    fn push(&self, record: &Arc<SpoolRecord>) {
        let has_lost = self.lost.load(Ordering::Acquire) > 0;
        if has_lost || matches!(self.records.try_send(Arc::clone(record)), Err(TrySendError::Full(_))) {
            self.lost.fetch_add(1, Ordering::AcqRel);
        }
    }

    fn is_in_use(&self) -> bool {
        !self.records.is_closed() && self.lost.load(Ordering::Acquire) == 0
    }
}

impl CommitWatcher {
    pub async fn next(&mut self) -> Result<Arc<SpoolRecord>, WatchEnd> {
        self.records.recv().await.ok_or_else(|| match self.lost.load(Ordering::Acquire) {
            0 => WatchEnd::Over,
            lost => WatchEnd::Behind(lost),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(meter: u64, slot: u64) -> SpoolRecord {
        SpoolRecord { meter, slot, ..SpoolRecord::default() }
    }

    fn received(meter: u64, slot: u64) -> Result<Arc<SpoolRecord>, WatchEnd> {
        Ok(Arc::new(record(meter, slot)))
    }

    #[tokio::test]
    async fn a_watcher_gets_the_commits_of_its_meter_in_order() {
        let watchers = CommitWatchers::new(10);
        watchers.committed([record(1, 0)].iter());
        let (mut all, mut one) = (watchers.watch(None), watchers.watch(Some(MeterId(1))));
        watchers.committed([record(1, 1), record(2, 1), record(1, 2)].iter());
        drop(watchers);
        let mut seen = [Vec::new(), Vec::new()];
        for (watcher, seen) in [&mut all, &mut one].into_iter().zip(&mut seen) {
            while let Ok(record) = watcher.next().await {
                seen.push((record.meter, record.slot));
            }
            assert_eq!(watcher.next().await, Err(WatchEnd::Over));
        }
        assert_eq!(seen, [vec![(1, 1), (2, 1), (1, 2)], vec![(1, 1), (1, 2)]]);
    }

    #[tokio::test]
    async fn a_slow_watcher_gets_what_its_queue_holds_then_an_error_and_others_lose_nothing() {
        let watchers = CommitWatchers::new(2);
        let (mut all, mut one) = (watchers.watch(None), watchers.watch(Some(MeterId(3))));
        let records: Vec<_> = (1..=5).map(|meter| record(meter, 1)).collect();
        watchers.committed(records.iter());
        watchers.committed(records.iter());
        assert_eq!([all.next().await, all.next().await], [received(1, 1), received(2, 1)]);
        assert_eq!(all.next().await, Err(WatchEnd::Behind(3)));
        assert_eq!([one.next().await, one.next().await], [received(3, 1), received(3, 1)]);
    }

    #[test]
    fn a_watcher_that_was_dropped_is_forgotten() {
        let watchers = CommitWatchers::new(1);
        drop(watchers.watch(None));
        watchers.committed([].iter());
        assert_eq!(watchers.with(|queues| queues.len()), 0);
    }
}
