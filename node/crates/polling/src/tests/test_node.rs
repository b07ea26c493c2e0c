//! A node's lines without other nodes: a state in memory that answers proposals, a lease set by hand, a real spool.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Content;
use base::clock::{Moment, cluster_now};
use base::config::Config;
use base::metrics::Metrics;
use cluster::capacity::MeasuredReadTimes;
use cluster::lease::NodeLease;
use cluster::{Applied, ProposeError};
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Action, Address, CommandId, Epoch, LineId, MeterId, NodeId};
use plant_state::assignment::{Move, Revocation};
use plant_state::command::{Outcome, Phase, Request};
use plant_state::membership::NewNode;
use plant_state::registry::{Endpoint, LineSpec, MeterSchedule, MeterSpec, Parity, StopBits};
use plant_state::{Entry, LogPosition, Reply, UnixMillis, apply};
use prost::Message;
use spool::Spool;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use crate::LineContext;
use crate::condition::Conditions;
use crate::dialin::ConnectedUnits;
use crate::handover::Handovers;
use crate::line_supervisor::LineSupervisor;
use crate::meter_clocks::MeterClocks;
use crate::missing_freezes::WantedFreezes;
use crate::proposer::{Proposal, Proposer};
use crate::pushed::PushedSlots;
use crate::scan::ScanRequests;
use crate::stalls::Stalls;
use crate::trace::Traces;
use crate::watchdog::OpenChannels;

/// Whatever takes longer than this is broken.
const PATIENCE: Duration = Duration::from_secs(30);

/// This node.
pub(super) const ME: NodeId = NodeId(1);
/// Another node.
pub(super) const OTHER: NodeId = NodeId(2);

/// Waits for `future`, not for ever.
pub(super) async fn soon<T>(future: impl Future<Output = T>) -> T {
    tokio::time::timeout(PATIENCE, future).await.expect("it did not happen in time")
}

/// Waits until `happened`, for things that send no signal.
pub(super) async fn until(happened: impl Fn() -> bool) {
    soon(async {
        while !happened() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    })
    .await;
}

/// A cluster that is one state in memory.
#[derive(Debug, Clone)]
pub(super) struct TestCluster {
    pub(super) applied: watch::Sender<Applied>,
    /// Every entry proposed by lines.
    pub(super) proposed: watch::Sender<Vec<Entry>>,
    /// The number of proposals that still find no leader.
    pub(super) leaderless: Arc<AtomicU32>,
    /// What was told of lines that changed hands.
    pub(super) handovers: Handovers,
}

impl TestCluster {
    fn new() -> Self {
        let cluster = Self {
            applied: watch::channel(Applied::default()).0,
            proposed: watch::channel(Vec::new()).0,
            leaderless: Arc::default(),
            handovers: Handovers::default(),
        };
        let newcomer = |n: u64| NewNode {
            name: format!("n{n}"),
            address: format!("127.0.0.1:{n}"),
            labels: std::collections::BTreeMap::new(),
        };
        let at = cluster_now();
        let (cluster_id, cluster_name) = ("c".to_owned(), "test".to_owned());
        cluster.apply(&Entry::CreateCluster { at, cluster_id, cluster_name, first: newcomer(1) });
        cluster.apply(&Entry::AddNode { at, newcomer: newcomer(2), key: "k".to_owned() });
        cluster
    }

    pub(super) fn apply(&self, entry: &Entry) -> Reply {
        let mut reply = Reply::Done;
        self.applied.send_modify(|applied| {
            applied.index += 1;
            applied.term = 1;
            reply = apply(Arc::make_mut(&mut applied.state), LogPosition { term: 1, index: applied.index }, entry);
        });
        reply
    }

    async fn answer(self, mut proposals: mpsc::Receiver<Proposal>) {
        while let Some(Proposal { entry, reply, handovers }) = proposals.recv().await {
            if self.leaderless.load(Ordering::SeqCst) > 0 {
                self.leaderless.fetch_sub(1, Ordering::SeqCst);
                let _ = reply.send(Err(ProposeError::NoLeader("election".to_owned())));
                continue;
            }
            self.handovers.keep(handovers);
            let answered = match self.apply(&entry) {
                Reply::Refused(why) => Err(why.into()),
                done => Ok(done),
            };
            self.proposed.send_modify(|all| all.push(entry));
            let _ = reply.send(answered);
        }
    }

    pub(super) fn add_line(&self, endpoint: Endpoint, change: impl FnOnce(&mut LineSpec)) -> LineId {
        let name = format!("line {}", self.applied.borrow().state.registry.lines.len() + 1);
        let mut spec = LineSpec {
            name: name.clone(),
            endpoint,
            baud: 115_200,
            parity: Parity::Even,
            stop_bits: StopBits::One,
            extra_answer_ms: 100,
            repeats: 0,
            requires: std::collections::BTreeMap::new(),
            labels: [].into(),
            schedule: None,
        };
        change(&mut spec);
        self.apply(&Entry::ImportLines { at: cluster_now(), lines: vec![spec] });
        self.applied.borrow().state.registry.line_named(&name).expect("imported").id
    }

    pub(super) fn add_meter(&self, line: LineId, address: Address, interval_s: u32) -> MeterId {
        self.add_meter_like(line, address, interval_s, None)
    }

    /// The same, with a profile.
    pub(super) fn add_meter_like(
        &self,
        line: LineId,
        address: Address,
        interval_s: u32,
        profile: Option<&str>,
    ) -> MeterId {
        let state = self.applied.borrow().state.clone();
        let name = format!("meter {}", state.registry.meters.len() + 1);
        let spec = MeterSpec {
            name: name.clone(),
            line: state.registry.lines[&line].spec.name.clone(),
            address,
            profile: profile.map(str::to_owned),
            schedule: MeterSchedule::Interval { interval_s, offset_s: 0 },
            enabled: true,
            labels: [].into(),
            identity: None,
        };
        self.apply(&Entry::ImportMeters { at: UnixMillis(0), meters: vec![spec] });
        self.applied.borrow().state.registry.meter_named(&name).expect("imported").id
    }

    /// With a schedule in words, by which the meter has long been due.
    pub(super) fn add_meter_by(&self, line: LineId, address: Address, schedule: &str) -> MeterId {
        self.add_meter_by_profile(line, address, schedule, None)
    }

    /// The same, read by a profile.
    pub(super) fn add_meter_by_profile(
        &self,
        line: LineId,
        address: Address,
        schedule: &str,
        profile: Option<&str>,
    ) -> MeterId {
        let profile = profile.map(str::to_owned);
        let meter = self.add_meter(line, address, 3_600);
        let state = self.applied.borrow().state.clone();
        let name = state.registry.meter(meter).unwrap().name.clone();
        self.apply(&Entry::RemoveMeter { at: UnixMillis(0), name: name.clone() });
        let spec = MeterSpec {
            name: name.clone(),
            line: state.registry.lines[&line].spec.name.clone(),
            address,
            profile,
            schedule: MeterSchedule::Rules(schedule.parse().expect("a schedule")),
            enabled: true,
            labels: [].into(),
            identity: None,
        };
        self.apply(&Entry::ImportMeters { at: UnixMillis(1), meters: vec![spec] });
        self.applied.borrow().state.registry.meter_named(&name).expect("registered").id
    }

    pub(super) fn epoch(&self, line: LineId) -> Epoch {
        self.applied.borrow().state.assignment.lines[&line].epoch
    }

    pub(super) fn assign(&self, line: LineId, to: NodeId) {
        let moves = vec![Move { line, from: self.epoch(line), to }];
        self.apply(&Entry::AssignLines { at: cluster_now(), term: 1, moves, cause: "test".to_owned() });
    }

    pub(super) fn revoke(&self, line: LineId, to: Option<NodeId>) {
        let lines = vec![Revocation { line, epoch: self.epoch(line), to }];
        self.apply(&Entry::RevokeLines { at: cluster_now(), lines, cause: "test".to_owned() });
    }

    pub(super) fn submit(&self, meter: MeterId, action: Action, deadline_ms: u64) -> CommandId {
        let deadline = cluster_now().plus(deadline_ms);
        let key = format!("{meter} {action} {deadline_ms}");
        let request = Request { meter, action, deadline, key };
        match self.apply(&Entry::SubmitCommand { at: cluster_now(), request }) {
            Reply::Queued(id) => id,
            other => panic!("not queued: {other:?}"),
        }
    }

    pub(super) async fn outcome(&self, command: CommandId) -> Outcome {
        let mut applied = self.applied.subscribe();
        let ended = |applied: &Applied| matches!(applied.state.commands.commands[&command].phase, Phase::Ended { .. });
        let applied = soon(applied.wait_for(ended)).await.expect("the cluster stands");
        match &applied.state.commands.commands[&command].phase {
            Phase::Ended { outcome, .. } => outcome.clone(),
            other => panic!("{other:?} is no end"),
        }
    }

    pub(super) async fn proposed(&self, wanted: impl Fn(&Entry) -> bool) {
        let mut proposed = self.proposed.subscribe();
        soon(proposed.wait_for(|all| all.iter().any(&wanted))).await.expect("the cluster stands");
    }
}

pub(super) fn is_release(entry: &Entry) -> bool {
    matches!(entry, Entry::ReleaseLines { .. })
}

/// A node's lines, running.
pub(super) struct TestNode {
    pub(super) cluster: TestCluster,
    pub(super) lease: NodeLease,
    pub(super) spool: Spool,
    pub(super) metrics: Metrics,
    pub(super) units: ConnectedUnits,
    pub(super) stop: CancellationToken,
    pub(super) traces: Traces,
    /// Only a test that watches them sees any.
    pub(super) stalls: Stalls,
    pub(super) scan_requests: ScanRequests,
    pub(super) measured: MeasuredReadTimes,
    pub(super) wanted_freezes: WantedFreezes,
    pub(super) catalogue: Catalogue,
    pub(super) config: Config,
    proposals: Option<mpsc::Receiver<Proposal>>,
    proposer: Proposer,
    _dir: tempfile::TempDir,
}

impl TestNode {
    pub(super) fn new(change: impl FnOnce(&mut Config)) -> Self {
        let mut config: Config = toml::from_str("[node]\nname = \"n1\"\ndata_dir = \"/nonexistent\"").unwrap();
        config.polling.spread_percent = 0;
        config.polling.unacked_limit = Duration::from_millis(100);
        config.polling.reconnect_max = Duration::from_millis(400);
        config.polling.release_retry = Duration::from_millis(50);
        config.commands.read_back_every = Duration::from_millis(50);
        config.commands.attempt_pause = Duration::from_millis(50);
        // So that lines are not listened to first, as after a restart.
        config.lease.dead_after = Duration::ZERO;
        change(&mut config);
        let dir = tempfile::tempdir().unwrap();
        let metrics = Metrics::default();
        let spool = Spool::open(dir.path(), &config.spool, metrics.clone()).unwrap();
        let (proposer, proposals) = Proposer::new(64);
        let (cluster, lease, stop) = (TestCluster::new(), NodeLease::default(), CancellationToken::new());
        let (traces, scan_requests) = (Traces::new(&config.trace), ScanRequests::new(&config.survey));
        let units = ConnectedUnits::new(config.units.clone(), metrics.clone());
        Self {
            cluster,
            lease,
            spool,
            metrics,
            stop,
            traces,
            stalls: Stalls::default(),
            scan_requests,
            units,
            measured: MeasuredReadTimes::default(),
            wanted_freezes: WantedFreezes::default(),
            catalogue: Catalogue::builtin(),
            config,
            proposals: Some(proposals),
            proposer,
            _dir: dir,
        }
    }

    /// A lease that outlasts the test.
    pub(super) fn with_lease(self) -> Self {
        self.lease.renew(Moment::now(), Duration::from_secs(3_600));
        self
    }

    pub(super) fn start(&mut self) -> JoinHandle<()> {
        tokio::spawn(self.cluster.clone().answer(self.proposals.take().expect("started once")));
        let profiles = base::profiles::ProfilesInForce::new(ME, self.catalogue.clone());
        let config = Arc::new(self.config.clone());
        let settings = base::config::SettingsInForce::new(Arc::clone(&config));
        let context = LineContext {
            node: ME,
            applied: self.cluster.applied.subscribe(),
            lease: self.lease.clone(),
            proposer: self.proposer.clone(),
            spool: self.spool.clone(),
            intake: intake::Intake::new(
                ME,
                self.cluster.applied.subscribe(),
                self.spool.clone(),
                profiles.clone(),
                settings.clone(),
                self.metrics.clone(),
            ),
            profiles,
            config,
            settings,
            metrics: self.metrics.clone(),
            open_channels: OpenChannels::default(),
            traces: self.traces.clone(),
            scan_requests: self.scan_requests.clone(),
            conditions: Conditions::new(self.metrics.clone()),
            units: self.units.clone(),
            measured: self.measured.clone(),
            meter_clocks: MeterClocks::new(self.metrics.clone()),
            wanted_freezes: self.wanted_freezes.clone(),
            pushed: PushedSlots::default(),
            stalls: self.stalls.clone(),
            handovers: self.cluster.handovers.clone(),
        };
        tokio::spawn(LineSupervisor::new(context).run(self.stop.clone()))
    }

    /// The first record that `wanted` accepts.
    pub(super) async fn record(&self, wanted: impl Fn(&SpoolRecord) -> bool) -> SpoolRecord {
        self.records(1, wanted).await.remove(0)
    }

    /// The first `count` records that `wanted` accepts.
    pub(super) async fn records(&self, count: usize, wanted: impl Fn(&SpoolRecord) -> bool) -> Vec<SpoolRecord> {
        let (mut found, mut after) = (Vec::new(), 0);
        let search = async {
            while found.len() < count {
                let pulled = self.spool.pull(after, 100, 1 << 20, Duration::from_secs(1)).await.unwrap();
                for (sequence, bytes) in pulled.records {
                    after = sequence;
                    found.extend(Some(SpoolRecord::decode(bytes.clone()).unwrap()).filter(&wanted));
                }
            }
        };
        soon(search).await;
        found.truncate(count);
        found
    }
}

pub(super) fn is_reading(record: &SpoolRecord) -> bool {
    matches!(record.content, Some(Content::Reading(_)))
}

/// The reason of a missed slot; empty for a reading.
pub(super) fn reason(record: &SpoolRecord) -> &str {
    match &record.content {
        Some(Content::Miss(miss)) => &miss.reason,
        _ => "",
    }
}

/// The value of a quantity, by its number in the spool.
pub(super) fn value(record: &SpoolRecord, quantity: u32) -> Option<i64> {
    match &record.content {
        Some(Content::Reading(reading)) => reading.values.iter().find(|v| v.quantity == quantity).map(|v| v.value),
        _ => None,
    }
}
