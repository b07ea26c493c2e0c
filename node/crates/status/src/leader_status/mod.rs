//! What the leader keeps in memory for clients: the state of its database and ledger, the newest events, readings as they are
//! committed, and how the slots of the last two days went.
//!
//! Nothing here waits for a client. Nothing is kept beyond this leadership: what has to last is in the replicated
//! state or in the database.

mod commit_watchers;
pub mod recent_slots;
mod slot_outcomes;

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError};

use api_messages::admin::{
    AlarmChannel, DatabaseStatus, Event, FleetStatus, LedgerStatus, OutletProgress, RetentionStatus,
};
use api_messages::peer::{
    GatewayReport, LeaderViewReply, MailFailure, MissedMeters, RecentSlotsReply, SharedId, SpoolRecord, UnreadMeters,
};
use base::clock::cluster_now;
use base::config::Config;
use cluster::service::LeaderAnswers;
pub use commit_watchers::WatchEnd;
use commit_watchers::{CommitWatcher, CommitWatchers};
use message_codes::Coded;
use metering_model::meter::MeterId;
use plant_state::State;
pub use recent_slots::RecentSlots;
use roaring::RoaringTreemap;
pub use slot_outcomes::Refusal;
use slot_outcomes::SlotOutcomes;

/// The most accounts that a problem names.
const ACCOUNTS_NAMED: usize = 5;

/// Events kept for the status.
const EVENTS_KEPT: usize = 100;
/// Committed readings that wait for a slow watcher before it is cut off; at least `mysql.gather_rows`.
const WATCH_RECORDS: usize = 250_000;

/// Clones share it.
#[derive(Debug, Clone)]
pub struct LeaderStatus {
    status: Arc<Mutex<StatusValues>>,
    watchers: Arc<CommitWatchers>,
    recent_slots: RecentSlots,
    slot_outcomes: Arc<Mutex<SlotOutcomes>>,
}

#[derive(Debug, Default)]
struct StatusValues {
    database: DatabaseStatus,
    ledger: LedgerStatus,
    /// The machines of the cloud.
    fleet: Option<FleetStatus>,
    /// By name.
    alarm_channels: BTreeMap<String, AlarmChannel>,
    /// By name.
    outlets: BTreeMap<String, OutletProgress>,
    /// The newest first.
    events: VecDeque<Event>,
    gateways: Arc<ledger::GatewayCoverage>,
    reception_faults: ReceptionFaults,
    outbox_failure: Option<MailFailure>,
    information_failure: Option<MailFailure>,
    /// Those with several holders.
    mixed_accounts: Vec<String>,
    shared_ids: Vec<SharedId>,
    rules_error: Option<String>,
}

/// What keeps meters that push from being read, as `LeaderViewReply` describes it.
#[derive(Debug, Clone, Default)]
pub struct ReceptionFaults {
    pub unread: Vec<UnreadMeters>,
    pub unreadable_meters: Vec<UnreadMeters>,
    pub faulty_gateways: Vec<GatewayReport>,
    pub missed: Vec<MissedMeters>,
    pub read: u64,
}

/// A failure that follows another one keeps its beginning.
fn set_failure(failure: &mut Option<MailFailure>, error: Option<String>) {
    let since = failure.as_ref().map_or_else(|| cluster_now().0, |failure| failure.since);
    *failure = error.map(|error| MailFailure { error, since });
}

impl LeaderStatus {
    pub fn new(config: &Config) -> Self {
        // The writer commits up to mysql.gather_rows at once: a watcher that reads without a pause must not lose any.
        let watch_records = WATCH_RECORDS.max(config.mysql.gather_rows);
        let watchers = Arc::new(CommitWatchers::new(watch_records));
        Self { status: Arc::default(), watchers, recent_slots: RecentSlots::default(), slot_outcomes: Arc::default() }
    }

    fn with<T>(&self, act: impl FnOnce(&mut StatusValues) -> T) -> T {
        act(&mut self.status.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Which gateways hear which meters, and when they last delivered.
    pub fn gateways(&self) -> Arc<ledger::GatewayCoverage> {
        self.with(|status| Arc::clone(&status.gateways))
    }

    pub fn set_reception(&self, gateways: ledger::GatewayCoverage, faults: ReceptionFaults) {
        self.with(|status| {
            status.gateways = Arc::new(gateways);
            status.reception_faults = faults;
        });
    }

    /// Something happened that an operator wants to know: as a sentence for people, and as a code for programs.
    pub fn event(&self, Coded { code, parameters }: Coded, text: impl Into<String>) {
        let event = Event { at: cluster_now().0, text: text.into(), code, parameters };
        tracing::info!(event = %event.text);
        self.with(|status| {
            status.events.push_front(event);
            status.events.truncate(EVENTS_KEPT);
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

    pub fn change_retention(&self, change: impl FnOnce(&mut RetentionStatus)) {
        self.with(|status| change(status.database.retention.get_or_insert_default()));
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

    /// Why the alarm rules are not judged; `None` ends the failure.
    pub fn set_rules_error(&self, error: Option<String>) {
        self.with(|status| status.rules_error = error);
    }

    pub fn rules_error(&self) -> Option<String> {
        self.with(|status| status.rules_error.clone())
    }

    pub fn set_outlet(&self, name: &str, progress: OutletProgress) {
        self.with(|status| status.outlets.insert(name.to_owned(), progress));
    }

    pub fn retain_outlets(&self, is_kept: impl Fn(&str) -> bool) {
        self.with(|status| status.outlets.retain(|name, _| is_kept(name)));
    }

    pub fn outlets(&self) -> BTreeMap<String, OutletProgress> {
        self.with(|status| status.outlets.clone())
    }

    /// Why the outbox is not sent; `None` ends the failure.
    pub fn set_outbox_error(&self, error: Option<String>) {
        self.with(|status| set_failure(&mut status.outbox_failure, error));
    }

    /// Why a month's information is not in the outbox; `None` ends the failure.
    pub fn set_information_error(&self, error: Option<String>) {
        self.with(|status| set_failure(&mut status.information_failure, error));
    }

    /// Sets the accounts that have several holders.
    pub fn set_mixed_accounts(&self, accounts: Vec<String>) {
        self.with(|status| status.mixed_accounts = accounts);
    }

    /// Sets the meters that share their id with another device.
    pub fn set_shared_ids(&self, meters: Vec<SharedId>) {
        self.with(|status| status.shared_ids = meters);
    }

    /// The database has committed these records.
    pub fn committed<'r>(&self, records: impl Iterator<Item = &'r SpoolRecord> + Clone, state: &State) {
        let ended = self.slot_outcomes.lock().unwrap_or_else(PoisonError::into_inner).of(records.clone(), state);
        self.recent_slots.add(ended.into_iter(), cluster_now().0);
        self.watchers.committed(records);
    }

    /// Of those of `meters` that push, and have sent a message that gave no reading.
    pub fn refusals(&self, meters: &RoaringTreemap) -> HashMap<u64, Refusal> {
        let outcomes = self.slot_outcomes.lock().unwrap_or_else(PoisonError::into_inner);
        meters.iter().filter_map(|meter| Some((meter, outcomes.refusals.get(&meter)?.clone()))).collect()
    }

    /// Watches what is committed from now on, of one meter or of all.
    pub fn watch_commits(&self, meter: Option<MeterId>) -> CommitWatcher {
        self.watchers.watch(meter)
    }
}

impl LeaderAnswers for LeaderStatus {
    fn view(&self) -> LeaderViewReply {
        LeaderViewReply {
            database: Some(self.database()),
            events: self.events(),
            ledger: Some(self.ledger()),
            alarm_channels: self.alarm_channels(),
            fleet: self.fleet(),
            outlets: self.outlets().into_iter().collect(),
            unread: self.with(|status| status.reception_faults.unread.clone()),
            unreadable_meters: self.with(|status| status.reception_faults.unreadable_meters.clone()),
            faulty_gateways: self.with(|status| status.reception_faults.faulty_gateways.clone()),
            pushing_missed: self.with(|status| status.reception_faults.missed.clone()),
            pushing_read: self.with(|status| status.reception_faults.read),
            outbox_failure: self.with(|status| status.outbox_failure.clone()),
            information_failure: self.with(|status| status.information_failure.clone()),
            mixed_account_count: self.with(|status| status.mixed_accounts.len() as u64),
            mixed_accounts: self.with(|status| status.mixed_accounts.iter().take(ACCOUNTS_NAMED).cloned().collect()),
            shared_ids: self.with(|status| status.shared_ids.clone()),
            ..LeaderViewReply::default()
        }
    }

    fn count_slots(&self, sets: &[Option<RoaringTreemap>]) -> RecentSlotsReply {
        let (begins, counts) = self.recent_slots.count(cluster_now().0, sets);
        RecentSlotsReply { begins, known_since: self.recent_slots.known_since(), counts }
    }
}
