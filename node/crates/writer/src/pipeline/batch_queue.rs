//! Batches of records on their way from the pullers to the write loop, and how many records are written at once.
//!
//! ```text
//!   puller of node 1 --+--> ahead    --+
//!   puller of node 2 --+               +--> those ahead first --> write loop
//!   puller of node 3 --+--> in order --+
//! ```
//!
//! Usually all records come in order. Only from a node with a large backlog new readings are pulled ahead of it.
//!
//! Both queues are bounded, and so is what each node may have in memory. A puller reserves room before it pulls.

use std::sync::Arc;
use std::time::Duration;

use api_messages::peer::SpoolRecord;
use base::config;
use reading_store::UnreadableRecord;
use tokio::sync::mpsc::OwnedPermit;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};

use super::spool_cursors::{PullKind, WriteLoopGone};

/// The most pulls of all nodes that wait for the write loop, of new readings and of backlogs each.
const QUEUED_PULLS: usize = 60;

/// The records of one pull.
#[derive(Debug)]
pub(super) struct Batch {
    pub(super) records: Vec<SpoolRecord>,
    pub(super) unreadable: Vec<UnreadableRecord>,
    /// The sender that is told when the whole batch is in the database: then the spool may delete it.
    pub(super) committed: oneshot::Sender<()>,
    /// The batch's share of its node's memory limit, held as long as the records are in memory.
    pub(super) memory: OwnedSemaphorePermit,
}

/// The puller's end of the queue, with the limits of one node.
#[derive(Debug)]
pub(super) struct BatchSender {
    ahead: BoundedQueue,
    in_order: BoundedQueue,
}

#[derive(Debug)]
struct BoundedQueue {
    batches: mpsc::Sender<Batch>,
    /// The node's memory limit: a permit for each of its batches that may be in memory, waiting or being written.
    memory: Arc<Semaphore>,
}

/// Room for one batch.
#[derive(Debug)]
pub(super) struct BatchPermit {
    queue: OwnedPermit<Batch>,
    memory: OwnedSemaphorePermit,
}

/// The write loop's end of the queue.
#[derive(Debug)]
pub(super) struct BatchReceiver {
    ahead: WaitingBatches,
    in_order: WaitingBatches,
}

#[derive(Debug)]
struct WaitingBatches {
    batches: mpsc::Receiver<Batch>,
    /// A batch that was received, and did not fit into the last write.
    left_over: Option<Batch>,
}

/// The factory that makes each node's sender.
#[derive(Debug, Clone)]
pub(super) struct BatchSenders {
    ahead: mpsc::Sender<Batch>,
    in_order: mpsc::Sender<Batch>,
    waiting_pulls_ahead: usize,
    waiting_pulls: usize,
}

pub(super) fn batch_queue(config: &config::Mysql) -> (BatchSenders, BatchReceiver) {
    let (ahead, ahead_batches) = mpsc::channel(QUEUED_PULLS);
    let (in_order, in_order_batches) = mpsc::channel(QUEUED_PULLS);
    let senders = BatchSenders {
        ahead,
        in_order,
        waiting_pulls_ahead: config.waiting_pulls_ahead,
        waiting_pulls: config.waiting_pulls,
    };
    let waiting = |batches| WaitingBatches { batches, left_over: None };
    (senders, BatchReceiver { ahead: waiting(ahead_batches), in_order: waiting(in_order_batches) })
}

impl BatchSenders {
    pub(super) fn for_node(&self) -> BatchSender {
        let queue = |batches: &mpsc::Sender<Batch>, in_memory| BoundedQueue {
            batches: batches.clone(),
            memory: Arc::new(Semaphore::new(in_memory)),
        };
        BatchSender {
            ahead: queue(&self.ahead, self.waiting_pulls_ahead),
            in_order: queue(&self.in_order, self.waiting_pulls),
        }
    }
}

impl BatchSender {
    const fn queue(&self, kind: PullKind) -> &BoundedQueue {
        match kind {
            PullKind::Ahead => &self.ahead,
            PullKind::InOrder => &self.in_order,
        }
    }

    /// Reserves room for one batch of `kind`. Returns `None` if there is no room now.
    pub(super) fn try_reserve(&self, kind: PullKind) -> Result<Option<BatchPermit>, WriteLoopGone> {
        let BoundedQueue { batches, memory } = self.queue(kind);
        let queue = match batches.clone().try_reserve_owned() {
            Ok(queue) => queue,
            Err(TrySendError::Full(_)) => return Ok(None),
            Err(TrySendError::Closed(_)) => return Err(WriteLoopGone),
        };
        let memory = Arc::clone(memory).try_acquire_owned().ok();
        Ok(memory.map(|memory| BatchPermit { queue, memory }))
    }

    /// Waits until there seems to be room, or the write loop is gone: `try_reserve` then tells which.
    pub(super) async fn wait_for_room(&self, kind: PullKind) {
        let BoundedQueue { batches, memory } = self.queue(kind);
        let _ = memory.acquire().await;
        let _ = batches.reserve().await;
    }
}

impl BatchPermit {
    /// Queues the records as one batch. Returns a receiver that is told when the batch is in the database.
    pub(super) fn send(self, records: Vec<SpoolRecord>, unreadable: Vec<UnreadableRecord>) -> oneshot::Receiver<()> {
        let (committed, commit) = oneshot::channel();
        self.queue.send(Batch { records, unreadable, committed, memory: self.memory });
        commit
    }
}

impl BatchReceiver {
    /// Waits for the next batches to be written together, of one kind, those ahead first. Returns as many as wait and have no more than
    /// `max_records`, but at least one; `None` if every puller is gone.
    pub(super) async fn next(&mut self, max_records: usize) -> Option<Vec<Batch>> {
        let (first, others) = tokio::select! {
            biased;
            Some(batch) = self.ahead.next() => (batch, &mut self.ahead),
            Some(batch) = self.in_order.next() => (batch, &mut self.in_order),
            else => return None,
        };
        let mut records = first.records.len();
        let mut batches = vec![first];
        while let Some(batch) = others.next_within(max_records.saturating_sub(records)) {
            records += batch.records.len();
            batches.push(batch);
        }
        Some(batches)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.ahead.is_empty() && self.in_order.is_empty()
    }
}

impl WaitingBatches {
    async fn next(&mut self) -> Option<Batch> {
        match self.left_over.take() {
            Some(batch) => Some(batch),
            None => self.batches.recv().await,
        }
    }

    /// Takes the next batch, if it is there already and has at most so many `records`.
    fn next_within(&mut self, records: usize) -> Option<Batch> {
        let next = self.left_over.take().or_else(|| self.batches.try_recv().ok())?;
        if next.records.len() <= records {
            return Some(next);
        }
        self.left_over = Some(next);
        None
    }

    fn is_empty(&self) -> bool {
        self.left_over.is_none() && self.batches.is_empty()
    }
}

/// How many records are written at once: as many as the server took in `mysql.gather_time` the last time, so that fresh
/// records wait no longer for a slow server than for a quick one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct WriteSize {
    records: usize,
    min: usize,
    max: usize,
    time: Duration,
}

impl WriteSize {
    /// Creates the initial size, which is also the least: one transaction for each connection.
    pub(super) fn new(config: &config::Mysql) -> Self {
        let max = config.gather_rows;
        let min = config.batch_rows.saturating_mul(config.connections).min(max);
        Self { records: min, min, max, time: config.gather_time }
    }

    pub(super) const fn records(&self) -> usize {
        self.records
    }

    /// Adapts the size to the last write, which had so many `records` and took so much `time`.
    pub(super) fn adjust(&mut self, records: usize, time: Duration) {
        // Few records that were written quickly say little about how long many take.
        if records.saturating_mul(2) < self.records && time <= self.time {
            return;
        }
        let fitting = (records as u128).saturating_mul(self.time.as_nanos()) / time.as_nanos().max(1);
        self.records = usize::try_from(fitting).unwrap_or(usize::MAX).clamp(self.min, self.max);
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn send(sender: &BatchSender, kind: PullKind, records: usize) {
        let permit = sender.try_reserve(kind).expect("the receiver is there").expect("room");
        permit.send(vec![SpoolRecord::default(); records], Vec::new());
    }

    async fn next(batches: &mut BatchReceiver) -> Vec<usize> {
        batches.next(100).await.expect("a sender is there").iter().map(|batch| batch.records.len()).collect()
    }

    #[tokio::test]
    async fn small_batches_are_written_together_and_what_does_not_fit_is_written_next() {
        let (senders, mut batches) = batch_queue(&config::Mysql::default());
        let sender = senders.for_node();
        for records in [20, 30, 60, 40] {
            send(&sender, PullKind::InOrder, records);
        }
        assert_eq!(next(&mut batches).await, [20, 30]);
        send(&sender, PullKind::Ahead, 70);
        send(&sender, PullKind::Ahead, 90);
        assert_eq!(next(&mut batches).await, [70]);
        assert_eq!(next(&mut batches).await, [90]);
        assert_eq!(next(&mut batches).await, [60, 40]);
        assert!(batches.is_empty());
        send(&sender, PullKind::InOrder, 500);
        assert_eq!(next(&mut batches).await, [500], "at least one, whatever its size");
    }

    fn write_size() -> WriteSize {
        let config = config::Mysql { batch_rows: 500, connections: 2, gather_rows: 24_000, ..config::Mysql::default() };
        WriteSize::new(&config::Mysql { gather_time: Duration::from_secs(2), ..config })
    }

    /// Returns the write size after `writes`, each a number of records and the milliseconds that they took.
    fn records_after(writes: &[(usize, u64)]) -> usize {
        let mut size = write_size();
        writes.iter().for_each(|(records, millis)| size.adjust(*records, Duration::from_millis(*millis)));
        size.records()
    }

    #[test]
    fn a_quick_server_is_given_everything_at_once_and_a_slow_one_what_it_takes_in_the_time() {
        assert_eq!(records_after(&[]), 1_000, "a transaction for each connection, to begin with");
        assert_eq!(records_after(&[(1_000, 50)]), 24_000);
        assert_eq!(records_after(&[(1_000, 50), (24_000, 2_400)]), 20_000);
        assert_eq!(records_after(&[(1_000, 500)]), 4_000);
        assert_eq!(records_after(&[(1_000, 20_000)]), 1_000);
        assert_eq!(records_after(&[(1_000, 0)]), 24_000);
    }

    #[test]
    fn a_small_write_counts_only_where_it_was_slow() {
        assert_eq!(records_after(&[(1_000, 50), (10, 1_900)]), 24_000);
        assert_eq!(records_after(&[(1_000, 50), (10, 2_100)]), 1_000);
        assert_eq!(records_after(&[(1_000, 50), (10, 2_100), (600, 30)]), 24_000, "and the next one makes up for it");
    }

    #[test]
    fn a_bound_below_a_transaction_for_each_connection_is_kept() {
        let config = config::Mysql { gather_rows: 1, ..config::Mysql::default() };
        let mut size = WriteSize::new(&config);
        assert_eq!(size.records(), 1);
        size.adjust(1, Duration::ZERO);
        assert_eq!(size.records(), 1);
    }

    proptest! {
        #[test]
        fn after_two_full_writes_the_size_fits_the_speed_of_the_server(
            records_a_second in 1_u64..1_000_000,
            before in prop::collection::vec((0_usize..30_000, 0_u64..10_000), 0..5),
        ) {
            let mut size = write_size();
            before.iter().for_each(|(records, millis)| size.adjust(*records, Duration::from_millis(*millis)));
            for _ in 0..2 {
                let records = size.records();
                size.adjust(records, Duration::from_nanos(records as u64 * 1_000_000_000 / records_a_second));
            }
            let fitting = (2 * records_a_second).clamp(1_000, 24_000);
            prop_assert!((size.records() as u64).abs_diff(fitting) <= fitting / 100, "{size:?} {fitting}");
        }
    }
}
