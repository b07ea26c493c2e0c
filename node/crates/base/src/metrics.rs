//! The numbers that a node counts: one function for each kind of event. They go to `/metrics`, to the leader with every
//! heartbeat, and from there to the status screen.

mod kinds;
pub mod page;

use std::collections::BTreeMap;
use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use api_messages::admin::{BackupReport, MeterCounts, NodeReport, PublicCertificate, UnknownUnit};
use kinds::{Durations, Reasons};
use meter_protocols::miss_reason::MissReason;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::gauge::Gauge;

use crate::clock::{Moment, cluster_now};

/// The version that a node reports. That of a debug build says so, as build metadata.
const VERSION: &str =
    if cfg!(debug_assertions) { concat!(env!("CARGO_PKG_VERSION"), "+debug") } else { env!("CARGO_PKG_VERSION") };

/// Wrong passwords and tokens, and contested units, of so long are reported.
const LATELY: Duration = Duration::from_secs(15 * 60);
/// Of more than this many nobody needs the exact number.
const REFUSALS_MAX: usize = 10_000;

/// Why connections are closed that the other side would have kept.
const REFUSALS: [&str; 5] = ["http", "nobody-known", "not-encrypted", "too-many", "unread"];

/// What becomes of pushed messages.
const PUSH_OUTCOMES: [&str; 5] = ["stored", "skipped", "unregistered", "undecoded", "refused"];

/// Clones share the numbers.
#[derive(Debug, Clone)]
pub struct Metrics {
    values: Arc<Values>,
}

impl Default for Metrics {
    fn default() -> Self {
        let connections_refused = Reasons::known(&REFUSALS);
        let slots_missed = Reasons::known(&MissReason::OF_POLLING.map(MissReason::name));
        Self { values: Arc::new(Values { connections_refused, slots_missed, ..Values::default() }) }
    }
}

#[derive(Debug, Default)]
struct Values {
    backup_at: Gauge,
    backup_error: Mutex<String>,
    ignored_profile_file: Mutex<String>,
    ignored_setting: Mutex<String>,
    /// By the part of the node that could not apply a setting.
    settings_errors: Mutex<BTreeMap<&'static str, String>>,
    backups: Mutex<BackupReport>,
    has_backups_on_own_disk: AtomicBool,
    disk_free_bytes: Mutex<Option<u64>>,
    disk_daily_bytes: Gauge,
    public_certificate: Mutex<Option<PublicCertificate>>,
    log_stalled_ms: Gauge,
    exchanges: Counter,
    exchange_durations: Durations,
    slots_read: Counter,
    slots_missed: Reasons,
    readings_accepted: Counter,
    messages_pushed: [Counter; PUSH_OUTCOMES.len()],
    readings_missed: Counter,
    readings_backfilled: Counter,
    commands_ended: Counter,
    spool_records: Gauge,
    spool_bytes: Gauge,
    spool_replay_records: Gauge,
    spool_replay_bytes: Gauge,
    database_rollbacks: Counter,
    oldest_spooled_at: Gauge,
    spool_max_bytes: Gauge,
    spool_percent: Gauge,
    spool_level: Gauge,
    spool_damaged: Counter,
    spool_write_durations: Durations,
    slots_passed_over: Counter,
    lines_open: Gauge,
    lines_down: Gauge,
    lines_overloaded: Gauge,
    line_load_highest: Gauge,
    line_load_sum: Gauge,
    rows_written: Counter,
    rows_rejected: Counter,
    writes_failed: Counter,
    write_durations: Durations,
    proposal_durations: Durations,
    units_connected: Gauge,
    units_refused: Counter,
    units_unknown: Gauge,
    units_replaced: Counter,
    open_files_max: Gauge,
    lines_open_max: Gauge,
    logins_refused: Counter,
    logins_refused_lately: Mutex<VecDeque<Moment>>,
    connections_refused: Reasons,
    unknown_units: Mutex<Vec<UnknownUnit>>,
    contested_units: Mutex<Vec<UnknownUnit>>,
    meters: Mutex<MeterCounts>,
    /// How far most meters' clocks are ahead of UTC, minutes, and how many these are.
    meter_clocks: Mutex<(i64, u64)>,
}

impl Metrics {
    /// `newest`: when this node's newest backup was written, or 0. `error`: why the last one failed, or empty.
    pub fn backed_up(&self, newest: u64, error: String) {
        self.values.backup_at.set(signed(newest));
        *self.values.backup_error.lock().unwrap_or_else(PoisonError::into_inner) = error;
    }

    pub fn set_backup_report(&self, report: BackupReport) {
        *self.values.backups.lock().unwrap_or_else(PoisonError::into_inner) = report;
    }

    fn backup_report(&self) -> BackupReport {
        self.values.backups.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub fn set_backups_on_own_disk(&self, are_on_own_disk: bool) {
        self.values.has_backups_on_own_disk.store(are_on_own_disk, Ordering::Relaxed);
    }

    pub fn set_public_certificate(&self, certificate: PublicCertificate) {
        *self.values.public_certificate.lock().unwrap_or_else(PoisonError::into_inner) = Some(certificate);
    }

    fn public_certificate(&self) -> Option<PublicCertificate> {
        self.values.public_certificate.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// `file` is in `node.profiles`, has no effect, and differs from the cluster's profiles. Empty: there is no such file.
    pub fn profile_file_ignored(&self, file: String) {
        *self.values.ignored_profile_file.lock().unwrap_or_else(PoisonError::into_inner) = file;
    }

    /// The node's file sets the cluster's `key` to another value, and to no effect. Empty: there is no such key.
    pub fn setting_ignored(&self, key: String) {
        *self.values.ignored_setting.lock().unwrap_or_else(PoisonError::into_inner) = key;
    }

    /// A `part` of the node has applied the cluster's settings, or says why it could not.
    pub fn settings_applied(&self, part: &'static str, error: Option<String>) {
        let mut errors = self.values.settings_errors.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(error) = error else { return drop(errors.remove(part)) };
        if errors.insert(part, error.clone()).as_ref() != Some(&error) {
            tracing::error!(error, "a setting of the cluster is not applied: retrying");
        }
    }

    fn settings_error(&self) -> String {
        let errors = self.values.settings_errors.lock().unwrap_or_else(PoisonError::into_inner);
        Vec::from_iter(errors.values().map(String::as_str)).join("; ")
    }

    pub fn self_checked(&self, disk_free_bytes: Option<u64>, disk_daily_bytes: u64, log_stalled: Duration) {
        self.values.disk_daily_bytes.set(signed(disk_daily_bytes));
        *self.values.disk_free_bytes.lock().unwrap_or_else(PoisonError::into_inner) = disk_free_bytes;
        self.values.log_stalled_ms.set(i64::try_from(log_stalled.as_millis()).unwrap_or(i64::MAX));
    }

    /// A dialogue with a meter is over, with or without an answer.
    pub fn exchange_ended(&self, spent: Duration) {
        self.values.exchanges.inc();
        self.values.exchange_durations.add(spent);
    }

    /// A due slot has ended with a reading.
    pub fn slot_read(&self) {
        self.values.slots_read.inc();
    }

    /// A due slot has ended without a reading.
    pub fn slot_missed(&self, reason: MissReason) {
        self.values.slots_missed.inc(reason.name());
    }

    /// A reading was stored in the spool.
    pub fn reading_accepted(&self) {
        self.values.readings_accepted.inc();
    }

    /// So many messages of a delivery had each of [`PUSH_OUTCOMES`].
    pub fn messages_pushed(&self, counts: [u32; PUSH_OUTCOMES.len()]) {
        for (counter, count) in self.values.messages_pushed.iter().zip(counts) {
            counter.inc_by(count.into());
        }
    }

    /// A reading from a meter's own history was stored in the spool.
    pub fn reading_backfilled(&self) {
        self.values.readings_backfilled.inc();
    }

    /// A slot ended without a reading, and that was stored in the spool.
    pub fn reading_missed(&self) {
        self.values.readings_missed.inc();
    }

    pub fn command_ended(&self) {
        self.values.commands_ended.inc();
    }

    /// `oldest_at`: Unix ms; 0 where the spool is empty.
    pub fn spool_holds(&self, records: u64, bytes: u64, oldest_at: u64) {
        self.values.spool_records.set(signed(records));
        self.values.spool_bytes.set(signed(bytes));
        self.values.oldest_spooled_at.set(signed(oldest_at));
    }

    /// What the replay window holds.
    pub fn spool_keeps(&self, records: u64, bytes: u64) {
        self.values.spool_replay_records.set(signed(records));
        self.values.spool_replay_bytes.set(signed(bytes));
    }

    pub fn database_rolled_back(&self) {
        self.values.database_rollbacks.inc();
    }

    /// `level`: what the spool still accepts, from 0 (everything) to 3 (only marks of missed slots).
    pub fn spool_pressed(&self, max_bytes: u64, percent: u64, level: u32) {
        self.values.spool_max_bytes.set(signed(max_bytes));
        self.values.spool_percent.set(signed(percent));
        self.values.spool_level.set(level.into());
    }

    /// Changes of the spool are on the disk.
    pub fn spool_written(&self, spent: Duration) {
        self.values.spool_write_durations.add(spent);
    }

    pub fn spool_damaged(&self, records: u64) {
        self.values.spool_damaged.inc_by(records);
    }

    /// Slots that were not read because the spool fills up.
    pub fn slots_passed_over(&self, slots: usize) {
        self.values.slots_passed_over.inc_by(slots as u64);
    }

    pub fn line_opened(&self) {
        self.values.lines_open.inc();
    }

    pub fn line_closed(&self) {
        self.values.lines_open.dec();
    }

    pub fn open_files_allowed(&self, files: u64, lines: u64) {
        self.values.open_files_max.set(signed(files));
        self.values.lines_open_max.set(signed(lines));
    }

    /// A line's channel cannot be opened (`true`), or can be opened again (`false`).
    pub fn line_down(&self, down: bool) {
        self.values.lines_down.inc_by(if down { 1 } else { -1 });
    }

    /// How many lines cannot meet their schedules, the load of the worst line, and that of all together, in thousandths.
    pub fn lines_loaded(&self, overloaded: usize, highest_permille: u32, sum_permille: u64) {
        self.values.line_load_sum.set(i64::try_from(sum_permille).unwrap_or(i64::MAX));
        self.values.lines_overloaded.set(signed(overloaded));
        self.values.line_load_highest.set(highest_permille.into());
    }

    pub fn set_meters(&self, counts: MeterCounts) {
        *self.values.meters.lock().unwrap_or_else(PoisonError::into_inner) = counts;
    }

    /// Most meters' clocks are ahead of UTC by so many minutes; 0 meters: there are no such most.
    pub fn set_meter_clocks(&self, ahead_minutes: i64, meters: u64) {
        *self.values.meter_clocks.lock().unwrap_or_else(PoisonError::into_inner) = (ahead_minutes, meters);
    }

    fn meter_counts(&self) -> MeterCounts {
        *self.values.meters.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A batch was committed to the database.
    pub fn rows_written(&self, rows: u64, spent: Duration) {
        self.values.rows_written.inc_by(rows);
        self.values.write_durations.add(spent);
    }

    /// Rows that the database never takes were put into the table `rejected`.
    pub fn rows_rejected(&self, rows: u64) {
        self.values.rows_rejected.inc_by(rows);
    }

    /// A write to the database failed, and will be repeated.
    pub fn write_failed(&self) {
        self.values.writes_failed.inc();
    }

    /// A change of the replicated state was committed, and applied by this node.
    pub fn proposal_applied(&self, spent: Duration) {
        self.values.proposal_durations.add(spent);
    }

    /// A registered unit came (`true`) or went (`false`).
    pub fn unit_connected(&self, connected: bool) {
        self.values.units_connected.inc_by(if connected { 1 } else { -1 });
    }

    /// A connection on a dial-in port was closed before a unit had registered on it.
    pub fn unit_refused(&self) {
        self.values.units_refused.inc();
    }

    /// A password or a token was wrong.
    pub fn login_refused(&self) {
        self.values.logins_refused.inc();
        self.values.logins_refused_lately.lock().unwrap_or_else(PoisonError::into_inner).push_back(Moment::now());
    }

    /// Within the last [`LATELY`].
    fn logins_refused_lately(&self) -> u64 {
        let mut moments = self.values.logins_refused_lately.lock().unwrap_or_else(PoisonError::into_inner);
        let now = Moment::now();
        while moments.len() > REFUSALS_MAX || moments.front().is_some_and(|moment| now.since(*moment) > LATELY) {
            moments.pop_front();
        }
        moments.len() as u64
    }

    /// A connection was closed because of what the other side did.
    pub fn connection_refused(&self, reason: &'static str) {
        self.values.connections_refused.inc(reason);
    }

    /// How many units without a line have called, and the newest of them.
    pub fn units_unknown(&self, count: usize, newest: Vec<UnknownUnit>) {
        self.values.units_unknown.set(signed(count));
        *self.values.unknown_units.lock().unwrap_or_else(PoisonError::into_inner) = newest;
    }

    /// The connection of a unit was closed because it has another one. `contested`: the units to which this happens all the time.
    pub fn unit_replaced(&self, contested: Vec<UnknownUnit>) {
        self.values.units_replaced.inc();
        *self.values.contested_units.lock().unwrap_or_else(PoisonError::into_inner) = contested;
    }

    /// Those of the last [`LATELY`].
    fn contested_units(&self) -> Vec<UnknownUnit> {
        let since = u128::from(cluster_now().0).saturating_sub(LATELY.as_millis());
        let mut units = self.values.contested_units.lock().unwrap_or_else(PoisonError::into_inner).clone();
        units.retain(|unit| u128::from(unit.at) >= since);
        units
    }

    /// The part of a heartbeat's report that is counted here.
    pub fn report(&self) -> NodeReport {
        let n = &self.values;
        let value = |gauge: &Gauge| u64::try_from(gauge.get()).unwrap_or(0);
        let (clocks_ahead_minutes, clocks_alike) = *n.meter_clocks.lock().unwrap_or_else(PoisonError::into_inner);
        NodeReport {
            clocks_ahead_minutes,
            clocks_alike,
            backup_at: value(&n.backup_at),
            backup_error: n.backup_error.lock().unwrap_or_else(PoisonError::into_inner).clone(),
            backups: Some(self.backup_report()),
            settings_error: self.settings_error(),
            ignored_setting: n.ignored_setting.lock().unwrap_or_else(PoisonError::into_inner).clone(),
            ignored_profile_file: n.ignored_profile_file.lock().unwrap_or_else(PoisonError::into_inner).clone(),
            has_backups_on_own_disk: n.has_backups_on_own_disk.load(Ordering::Relaxed),
            disk_free_bytes: *n.disk_free_bytes.lock().unwrap_or_else(PoisonError::into_inner),
            disk_daily_bytes: value(&n.disk_daily_bytes),
            public_certificate: self.public_certificate(),
            log_stalled_ms: value(&n.log_stalled_ms),
            exchanges: n.exchanges.get(),
            readings_accepted: n.readings_accepted.get(),
            readings_missed: n.readings_missed.get(),
            spool_records: value(&n.spool_records),
            spool_bytes: value(&n.spool_bytes),
            oldest_spooled_at: value(&n.oldest_spooled_at),
            lines_open: value(&n.lines_open),
            lines_down: value(&n.lines_down),
            resident_bytes: resident_bytes(),
            version: VERSION.to_owned(),
            units_connected: value(&n.units_connected),
            spool_level: u32::try_from(n.spool_level.get()).unwrap_or(0),
            spool_percent: value(&n.spool_percent),
            spool_max_bytes: value(&n.spool_max_bytes),
            spool_damaged: n.spool_damaged.get(),
            slots_passed_over: n.slots_passed_over.get(),
            meters: Some(self.meter_counts()),
            unknown_units: n.unknown_units.lock().unwrap_or_else(PoisonError::into_inner).clone(),
            contested_units: self.contested_units(),
            logins_refused: self.logins_refused_lately(),
            open_files_max: value(&n.open_files_max),
            lines_open_max: value(&n.lines_open_max),
            lines_busy_permille: value(&n.line_load_sum),
            ..NodeReport::default()
        }
    }
}

fn signed(number: impl TryInto<i64>) -> i64 {
    number.try_into().unwrap_or(i64::MAX)
}

/// 0: the operating system does not say.
fn resident_bytes() -> u64 {
    let pages = std::fs::read_to_string("/proc/self/statm")
        .ok()
        .and_then(|text| text.split_whitespace().nth(1).and_then(|pages| pages.parse::<u64>().ok()));
    pages.unwrap_or(0).saturating_mul(rustix::param::page_size() as u64)
}
