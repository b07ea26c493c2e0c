//! The page `/metrics`, in the text format of Prometheus. docs/reference/metrics.md explains every metric; a test compares them.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::fmt::Debug;

use api_messages::admin::{LedgerStatus, OutletProgress};
use prometheus_client::encoding::prometheus_text::encode;
use prometheus_client::encoding::{EncodeCounterValue, EncodeGaugeValue};
use prometheus_client::metrics::counter::ConstCounter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::{ConstGauge, Gauge};
use prometheus_client::registry::{Metric, Registry};
use rustix::process::{Resource, getrlimit};
use rustix::time::{ClockId, clock_gettime};

use super::kinds::{Durations, Label, Reasons};
use super::{Metrics, resident_bytes, signed};
use crate::clock::cluster_now;

/// Why lines are down; all are shown, also those with no line.
const DOWN_REASONS: [&str; 12] = [
    "answers-garbled",
    "channel-failed",
    "connection-refused",
    "device-busy",
    "line-busy",
    "no-answer",
    "no-lease",
    "no-such-device",
    "permission-denied",
    "unit-not-connected",
    "unreachable",
    "waits-for-turn",
];

/// What is not counted, but looked up when somebody asks. Moments are Unix ms.
#[derive(Debug, Clone, Default)]
pub struct NodeFacts {
    pub started_at: u64,
    pub lines_held: usize,
    /// By reason.
    pub lines_down: BTreeMap<&'static str, u64>,
    /// A leader was in touch with this node lately.
    pub has_leader: bool,
    pub term: u64,
    pub certificate_ends_at: u64,
    /// How far this machine's clock is ahead of the cluster's time.
    pub clock_ahead_ms: i64,
    /// Only where this node leads.
    pub cluster: Option<ClusterFacts>,
}

/// What only the leader knows.
#[derive(Debug, Clone, Default)]
pub struct ClusterFacts {
    pub voters: usize,
    pub voters_alive: usize,
    pub lines_unowned: usize,
    /// It takes what the leader writes.
    pub is_database_up: bool,
    pub ledger: LedgerStatus,
    /// By name.
    pub outlets: BTreeMap<String, OutletProgress>,
}

/// The metrics whose names begin with the same word.
struct Group<'r>(&'r mut Registry);

impl Group<'_> {
    fn add(&mut self, name: &str, help: &str, metric: impl Metric) {
        self.0.register(name, help, metric);
    }

    fn gauge<V>(&mut self, name: &str, help: &str, value: V)
    where
        V: EncodeGaugeValue + Debug + Send + Sync + 'static,
    {
        self.add(name, help, ConstGauge::new(value));
    }

    fn counter<V>(&mut self, name: &str, help: &str, value: V)
    where
        V: EncodeCounterValue + Debug + Send + Sync + 'static,
    {
        self.add(name, help, ConstCounter::new(value));
    }

    fn reasons(&mut self, name: &str, help: &str, Reasons(counts): &Reasons) {
        self.add(name, help, counts.clone());
    }

    fn durations(&mut self, name: &str, help: &str, Durations(durations): &Durations) {
        self.add(name, help, durations.clone());
    }
}

impl Metrics {
    /// All metrics of this node.
    pub fn exposition(&self, facts: &NodeFacts) -> String {
        let mut registry = Registry::default();
        process(&mut Group(registry.sub_registry_with_prefix("process")), facts);
        let hearth = &mut Group(registry.sub_registry_with_prefix("hearth"));
        let build = Family::<Label, Gauge>::default();
        build.get_or_create(&[("version", env!("CARGO_PKG_VERSION"))]).set(1);
        hearth.add("build_info", "1; the label is the version of this node", build);
        self.meters(hearth);
        self.lines(hearth, facts);
        self.spool(hearth);
        self.database(hearth);
        self.node(hearth, facts);
        if let Some(cluster) = &facts.cluster {
            cluster.add_to(hearth);
        }
        let mut text = String::new();
        // Writing into a String cannot fail.
        let _ = encode(&mut text, &registry);
        text
    }

    fn meters(&self, hearth: &mut Group<'_>) {
        let (n, meters) = (&self.values, self.meter_counts());
        hearth.counter("slots_read", "Due slots in which the meter was read", n.slots_read.get());
        hearth.reasons("slots_missed", "Due slots that ended without a reading, by reason", &n.slots_missed);
        hearth.gauge("meters_known", "Meters of which at least one slot has ended", meters.known);
        hearth.gauge("meters_read", "Meters whose last slot was read", meters.read);
        hearth.gauge("meters_silent", "Meters whose last slot ended unread, though it was their turn", meters.silent);
        let accepted = "Readings stored on this node's disk: of slots, and of commands to read now";
        hearth.counter("readings_accepted", accepted, n.readings_accepted.get());
        let pushed = Family::<Label, prometheus_client::metrics::counter::Counter>::default();
        for (outcome, count) in super::PUSH_OUTCOMES.into_iter().zip(&n.messages_pushed) {
            pushed.get_or_create(&[("outcome", outcome)]).inc_by(count.get());
        }
        hearth.add("messages_pushed", "Messages of meters that push, by outcome", pushed);
        let backfilled = "Earlier readings taken from the memory of meters";
        hearth.counter("readings_backfilled", backfilled, n.readings_backfilled.get());
        hearth.counter(
            "commands_ended",
            "Commands to meters that have ended, with any outcome",
            n.commands_ended.get(),
        );
        let exchange = "Time of one dialogue with a meter, with or without an answer";
        hearth.durations("exchange_duration_seconds", exchange, &n.exchange_durations);
    }

    fn lines(&self, hearth: &mut Group<'_>, facts: &NodeFacts) {
        let n = &self.values;
        hearth.gauge("lines_held", "Lines that this node reads", facts.lines_held);
        hearth.gauge("lines_open", "Lines whose port or connection is open", n.lines_open.get());
        hearth.gauge("lines_open_max", "Lines that can be open at once: more take turns", n.lines_open_max.get());
        let down = Family::<Label, Gauge>::default();
        for reason in DOWN_REASONS.iter().chain(facts.lines_down.keys()) {
            let lines = facts.lines_down.get(reason).copied().unwrap_or(0);
            down.get_or_create(&[("reason", reason)]).set(signed(lines));
        }
        hearth.add("lines_down", "Lines of this node that cannot be read, by reason", down);
        let overloaded = "Lines whose meters need more time than there is";
        hearth.gauge("lines_overloaded", overloaded, n.lines_overloaded.get());
        let load = "Time that reading the fullest line takes, as a part of the time there is for it";
        hearth.gauge("line_load_max_ratio", load, n.line_load_highest.get() as f64 / 1_000.0);
        let busy = "Lines on which the node speaks at the same time, where its schedules need the most";
        hearth.gauge("lines_busy", busy, n.line_load_sum.get() as f64 / 1_000.0);
        hearth.gauge("units_connected", "DTUs that are connected and known", n.units_connected.get());
        hearth.gauge("units_unknown", "DTUs that have connected and have no line", n.units_unknown.get());
        let refused = "DTU connections closed before registration";
        hearth.counter("units_refused", refused, n.units_refused.get());
        let replaced = "DTU connections closed because the same DTU connected again";
        hearth.counter("units_replaced", replaced, n.units_replaced.get());
    }

    fn spool(&self, hearth: &mut Group<'_>) {
        let n = &self.values;
        hearth.gauge(
            "spool_records",
            "Records on this node's disk that the database does not have yet",
            n.spool_records.get(),
        );
        hearth.gauge("spool_bytes", "Size of these records", n.spool_bytes.get());
        hearth.gauge(
            "spool_replay_records",
            "Confirmed records that this node keeps for a replay",
            n.spool_replay_records.get(),
        );
        hearth.gauge("spool_replay_bytes", "Size of the records kept for a replay", n.spool_replay_bytes.get());
        hearth.gauge("spool_max_bytes", "Size that they may have", n.spool_max_bytes.get());
        let oldest = u64::try_from(n.oldest_spooled_at.get()).unwrap_or(0);
        let age_ms = if oldest == 0 { 0 } else { cluster_now().0.saturating_sub(oldest) };
        hearth.gauge(
            "spool_oldest_record_age_seconds",
            "Age of the oldest of these records; 0: there is none",
            seconds(age_ms),
        );
        let used = "How full the spool is, by size or by age, whichever is more";
        hearth.gauge("spool_used_ratio", used, n.spool_percent.get() as f64 / 100.0);
        let level = "What the spool still accepts: 0 everything, 1 no reads on demand, 2 fewer slots, 3 only marks of missed slots";
        hearth.gauge("spool_level", level, n.spool_level.get());
        hearth.counter("spool_records_damaged", "Records that were found damaged on the disk", n.spool_damaged.get());
        let write = "Time until new records were safe on this node's disk: a line goes on only then";
        hearth.durations("spool_write_duration_seconds", write, &n.spool_write_durations);
    }

    fn database(&self, hearth: &mut Group<'_>) {
        let n = &self.values;
        hearth.counter(
            "database_rows_written",
            "Rows that this node has committed to the database",
            n.rows_written.get(),
        );
        let rejected = "Rows that the database never takes, put into the table rejected";
        hearth.counter("database_rows_rejected", rejected, n.rows_rejected.get());
        let failed = "Failed attempts to connect to the database or to write to it";
        hearth.counter("database_failures", failed, n.writes_failed.get());
        let rollbacks = "Times this node found that the database had lost writes, or was told to replay into it";
        hearth.counter("database_rollbacks", rollbacks, n.database_rollbacks.get());
        let write = "Time to write one batch of readings to the database";
        hearth.durations("database_write_duration_seconds", write, &n.write_durations);
    }

    fn node(&self, hearth: &mut Group<'_>, facts: &NodeFacts) {
        let n = &self.values;
        let has_leader = "1 if the node is in touch with the cluster's leader, else 0: then it reads no meter";
        hearth.gauge("cluster_has_leader", has_leader, u64::from(facts.has_leader));
        hearth.gauge(
            "cluster_is_leader",
            "1 if this node leads the cluster, else 0",
            u64::from(facts.cluster.is_some()),
        );
        hearth.gauge("cluster_term", "Number of the present leadership: each election raises it", facts.term);
        let backup = "Unix time of this node's newest automatic backup; 0 if it has none";
        hearth.gauge("backup_timestamp_seconds", backup, n.backup_at.get() / 1_000);
        let backups = self.backup_report();
        let max_age =
            "Age from which the cluster's newest backup is overdue; 0 if the plant is backed up by other means";
        hearth.gauge("backup_max_age_seconds", max_age, backups.max_age_ms / 1_000);
        let unreadable = "Automatic backups of this node that are damaged";
        hearth.gauge("backups_unreadable", unreadable, u64::from(backups.unreadable));
        let proposal = "Time until a change of the cluster's state was agreed on and applied by this node";
        hearth.durations("proposal_duration_seconds", proposal, &n.proposal_durations);
        let offset = "How far the machine's clock is ahead of the cluster's time; negative: behind it";
        hearth.gauge("clock_offset_seconds", offset, facts.clock_ahead_ms as f64 / 1_000.0);
        let ends = "When the node's certificate expires, Unix time";
        hearth.gauge("certificate_expiry_timestamp_seconds", ends, facts.certificate_ends_at / 1_000);
        let public_ends = "When the certificate in node.certificate_file expires, Unix time; 0 without one";
        let public_ends_at = self.public_certificate().map_or(0, |certificate| certificate.ends_at);
        hearth.gauge("public_certificate_expiry_timestamp_seconds", public_ends, public_ends_at / 1_000);
        hearth.counter("logins_refused", "Wrong passwords and tokens", n.logins_refused.get());
        let refused = "Connections closed because of what the other side did, by reason";
        hearth.reasons("connections_refused", refused, &n.connections_refused);
    }
}

impl ClusterFacts {
    fn add_to(&self, hearth: &mut Group<'_>) {
        hearth.gauge("cluster_voters", "Nodes that have a vote", self.voters);
        hearth.gauge(
            "cluster_voters_alive",
            "Nodes that have a vote and are in touch with the leader",
            self.voters_alive,
        );
        hearth.gauge("lines_unowned", "Lines that no node holds", self.lines_unowned);
        let up = "1 if the database takes what the leader writes, else 0";
        hearth.gauge("database_up", up, u64::from(self.is_database_up));
        let LedgerStatus { horizon, unaccounted, marked, .. } = self.ledger;
        let lag_ms = if horizon == 0 { 0 } else { cluster_now().0.saturating_sub(horizon) };
        let lag = "Time since the moment up to which every due slot is accounted for in the database; 0: not known yet";
        hearth.gauge("ledger_lag_seconds", lag, seconds(lag_ms));
        let lost = "Slots before that moment that have neither a reading nor a mark";
        hearth.gauge("ledger_slots_unaccounted", lost, unaccounted);
        let by_leader = "Slots that the leader marked as missed, because no node had accounted for them";
        hearth.counter("ledger_slots_marked", by_leader, marked);
        self.add_outlets(hearth);
    }

    fn add_outlets(&self, hearth: &mut Group<'_>) {
        type OutletLabel = [(&'static str, String); 1];
        let lag = Family::<OutletLabel, Gauge>::default();
        let backlog = Family::<OutletLabel, Gauge>::default();
        let delivered = Family::<OutletLabel, prometheus_client::metrics::counter::Counter>::default();
        for (name, progress) in &self.outlets {
            let label = [("outlet", name.clone())];
            let since = [progress.waiting_since, progress.failing_since].into_iter().filter(|since| *since > 0).min();
            lag.get_or_create(&label)
                .set(signed(since.map_or(0, |since| cluster_now().0.saturating_sub(since) / 1_000)));
            backlog.get_or_create(&label).set(signed(progress.backlog));
            delivered.get_or_create(&label).inc_by(progress.delivered);
        }
        hearth.add("outlet_lag_seconds", "For how long readings have waited for an outlet, or it has failed", lag);
        hearth.add("outlet_backlog_readings", "Readings in the feed behind an outlet's position", backlog);
        hearth.add("outlet_readings_delivered", "Readings that an outlet's receiver has acknowledged", delivered);
    }
}

/// These names are the same for all programs, so that dashboards for processes show nodes, too.
fn process(process: &mut Group<'_>, facts: &NodeFacts) {
    let cpu = clock_gettime(ClockId::ProcessCPUTime);
    process.counter("cpu_seconds", "CPU time that the node has used", cpu.tv_sec as f64 + cpu.tv_nsec as f64 / 1e9);
    process.gauge("resident_memory_bytes", "Memory that the node uses", resident_bytes());
    // One of them lists the others.
    let open = std::fs::read_dir("/proc/self/fd").map_or(0, |files| files.count().saturating_sub(1));
    process.gauge("open_fds", "Files and connections that the node has open", open);
    let most = getrlimit(Resource::Nofile).current.map_or(f64::INFINITY, |most| most as f64);
    process.gauge("max_fds", "Files and connections that it may have open", most);
    process.gauge("start_time_seconds", "When the node was started, Unix time", seconds(facts.started_at));
}

fn seconds(ms: u64) -> f64 {
    ms as f64 / 1_000.0
}
