//! What the leader shows to consoles: the state of its database and ledger, the newest events, readings as they are
//! committed, and how the slots of the last two days went.
//!
//! ```text
//!   committed readings --> [ queue of a watcher, WATCH_RECORDS ] --> CommitWatcher::next
//!                             full: this watcher gets what is in its queue, then the error WatchEnd::Behind
//! ```
//!
//! Nothing here waits for a console. Nothing is kept beyond this leadership: what has to last is in the replicated
//! state or in the database.

use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use base::clock::cluster_now;
use base::codes::Coded;
use protocol::api::admin::{AlarmChannel, DatabaseStatus, Event, FleetStatus, LedgerStatus, RetentionStatus};
use protocol::api::peer::SpoolRecord;
use protocol::meter::MeterId;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;

use super::recent_slots::RecentSlots;

/// Clones share it.
#[derive(Debug, Clone)]
pub struct LeaderStatus {
    status: Arc<Mutex<StatusValues>>,
    watchers: Arc<CommitWatchers>,
    recent_slots: RecentSlots,
}

#[derive(Debug)]
struct StatusValues {
    database: DatabaseStatus,
    ledger: LedgerStatus,
    /// The machines of the cloud.
    fleet: Option<FleetStatus>,
    /// By name.
    alarm_channels: BTreeMap<String, AlarmChannel>,
    /// The newest first.
    events: VecDeque<Event>,
    events_kept: usize,
}

impl LeaderStatus {
    /// Keeps so many events; a watcher may be behind by so many committed records.
    pub fn new(events_kept: usize, watch_records: usize) -> Self {
        let (database, ledger, fleet, alarm_channels) = Default::default();
        let status = StatusValues { database, ledger, fleet, alarm_channels, events: VecDeque::new(), events_kept };
        let watchers = Arc::new(CommitWatchers::new(watch_records));
        Self { status: Arc::new(Mutex::new(status)), watchers, recent_slots: RecentSlots::default() }
    }

    fn with<T>(&self, act: impl FnOnce(&mut StatusValues) -> T) -> T {
        act(&mut self.status.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Something happened that an operator wants to know: as a sentence for people, and as a code for programs.
    pub fn event(&self, Coded { code, parameters }: Coded, text: impl Into<String>) {
        let event = Event { at: cluster_now().0, text: text.into(), code, parameters };
        tracing::info!(event = %event.text);
        self.with(|status| {
            status.events.push_front(event);
            status.events.truncate(status.events_kept);
        });
    }

    /// The newest first.
    pub fn events(&self) -> Vec<Event> {
        self.with(|status| status.events.iter().cloned().collect())
    }

    /// All but its `retention`.
    pub fn set_database(&self, database: DatabaseStatus) {
        self.with(|status| {
            status.database = DatabaseStatus { retention: status.database.retention.take(), ..database }
        });
    }

    pub fn set_retention(&self, retention: RetentionStatus) {
        self.with(|status| status.database.retention = Some(retention));
    }

    pub fn database(&self) -> DatabaseStatus {
        self.with(|status| status.database.clone())
    }

    pub fn set_ledger(&self, ledger: LedgerStatus) {
        self.with(|status| status.ledger = ledger);
    }

    pub fn ledger(&self) -> LedgerStatus {
        self.with(|status| status.ledger.clone())
    }

    pub fn set_fleet(&self, fleet: Option<FleetStatus>) {
        self.with(|status| status.fleet = fleet);
    }

    pub fn fleet(&self) -> Option<FleetStatus> {
        self.with(|status| status.fleet.clone())
    }

    pub const fn recent_slots(&self) -> &RecentSlots {
        &self.recent_slots
    }

    /// How a channel is by which alarms are told.
    pub fn set_alarm_channel(&self, channel: AlarmChannel) {
        self.with(|status| status.alarm_channels.insert(channel.name.clone(), channel));
    }

    pub fn forget_alarm_channels(&self) {
        self.with(|status| status.alarm_channels.clear());
    }

    pub fn alarm_channels(&self) -> Vec<AlarmChannel> {
        self.with(|status| status.alarm_channels.values().cloned().collect())
    }

    /// The database has committed these records.
    pub fn committed<'r>(&self, records: impl Iterator<Item = &'r SpoolRecord>) {
        self.watchers.committed(records);
    }

    /// Watches what is committed from now on, of one meter or of all.
    pub fn watch_commits(&self, meter: Option<MeterId>) -> CommitWatcher {
        self.watchers.watch(meter)
    }
}

#[derive(Debug)]
struct CommitWatchers {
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
    fn new(queue_size: usize) -> Self {
        Self { queues: Mutex::default(), queue_size: queue_size.max(1) }
    }

    fn watch(&self, meter: Option<MeterId>) -> CommitWatcher {
        let (sender, records) = mpsc::channel(self.queue_size);
        let lost = Arc::<AtomicU64>::default();
        self.with(|queues| {
            queues.retain(|queue| !queue.records.is_closed());
            queues.push(WatcherQueue { meter, records: sender, lost: Arc::clone(&lost) });
        });
        CommitWatcher { records, lost }
    }

    fn committed<'r>(&self, records: impl Iterator<Item = &'r SpoolRecord>) {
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
