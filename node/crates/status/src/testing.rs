//! A small cluster's state for tests, made by the entries that would make it.

use api_messages::admin as api;
use api_messages::peer::{ClusterTime, HeardNode, LeaderViewReply};
use base::config::Config;
use cluster::capacity::{LineLoads, MeasuredReadTimes};
use cluster::{Applied, Leadership};
use metering_model::meter::{Action, Address, CommandId, Epoch, LineId, MeterId, NodeId};
use plant_state::alarms::{Severity, Trouble};
use plant_state::assignment::{Move, Revocation};
use plant_state::command::{Outcome, Request};
use plant_state::membership::{Labels, NewNode};
use plant_state::registry::{Endpoint, LineSpec, MeterSchedule, MeterSpec, Parity, StopBits};
use plant_state::{Entry, LogPosition, Reply, State, UnixMillis, apply};

use crate::{ClusterView, build};

pub fn newcomer(name: &str, labels: &[(&str, &str)]) -> NewNode {
    let labels = labels.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect();
    NewNode { name: name.to_owned(), address: format!("{name}:7400"), labels }
}

pub fn line(name: &str, requires: Labels) -> LineSpec {
    LineSpec {
        name: name.to_owned(),
        endpoint: Endpoint::Tcp { host: format!("gw-{name}"), port: 4001 },
        baud: 2400,
        parity: Parity::Even,
        stop_bits: StopBits::One,
        extra_answer_ms: 0,
        repeats: 2,
        requires,
        labels: [].into(),
        schedule: None,
    }
}

pub fn meter(name: &str, line: &str, address: u8) -> MeterSpec {
    MeterSpec {
        name: name.to_owned(),
        line: line.to_owned(),
        address: Address::MbusPrimary(address),
        profile: None,
        schedule: MeterSchedule::Interval { interval_s: 900, offset_s: 0 },
        enabled: true,
        labels: [].into(),
        identity: None,
    }
}

/// Applies `entries` in term 1; none may be refused.
pub fn applied(state: &mut State, entries: Vec<Entry>) {
    for entry in entries {
        let reply = apply(state, LogPosition { term: 1, index: 1 }, &entry);
        assert!(!matches!(reply, Reply::Refused(_) | Reply::Rows(_)), "{entry:?}: {reply:?}");
    }
    state.check().expect("the state is sound");
}

/// Nodes a, b (site=north), c; l1 held by 1 with m1 and m2, l2 on its way from 2 to 3, l3 orphaned since no node
/// carries its label; command 1 on m1 verified, command 2 on m2 queued.
pub fn cluster_of_three() -> State {
    let mut state = State::default();
    applied(&mut state, founding());
    applied(&mut state, ownership());
    applied(&mut state, commands());
    state
}

fn founding() -> Vec<Entry> {
    let at = UnixMillis(1_000);
    let admit = |newcomer| Entry::AddNode { at, newcomer, key: String::new() };
    let nowhere = [("site".to_owned(), "nowhere".to_owned())].into();
    vec![
        Entry::CreateCluster {
            at,
            cluster_id: "c-1".to_owned(),
            cluster_name: "demo".to_owned(),
            first: newcomer("a", &[]),
        },
        admit(newcomer("b", &[("site", "north")])),
        admit(newcomer("c", &[])),
        Entry::ImportLines {
            at,
            lines: vec![line("l1", Labels::new()), line("l2", Labels::new()), line("l3", nowhere)],
        },
        Entry::ImportMeters { at, meters: vec![meter("m1", "l1", 1), meter("m2", "l1", 2), meter("m3", "l2", 1)] },
    ]
}

fn ownership() -> Vec<Entry> {
    let at = UnixMillis(1_500);
    let give = |line, to| Move { line: LineId(line), from: Epoch(0), to: NodeId(to) };
    let moves = vec![give(1, 1), give(2, 2)];
    let revoked = Revocation { line: LineId(2), epoch: Epoch(1), to: Some(NodeId(3)) };
    vec![
        Entry::AssignLines { at, term: 1, moves, cause: "least loaded".to_owned() },
        Entry::RevokeLines { at, lines: vec![revoked], cause: "balance".to_owned() },
    ]
}

fn commands() -> Vec<Entry> {
    let request = |meter, action, key: &str| Request {
        meter: MeterId(meter),
        action,
        deadline: UnixMillis(902_000),
        key: key.to_owned(),
    };
    let (command, epoch) = (CommandId(1), Epoch(1));
    vec![
        Entry::SubmitCommand { at: UnixMillis(2_000), request: request(1, Action::ValveClose, "k1") },
        Entry::StartCommand { at: UnixMillis(2_100), command, node: NodeId(1), epoch },
        Entry::FinishCommand { at: UnixMillis(2_900), command, epoch, outcome: Outcome::Verified("closed".to_owned()) },
        Entry::SubmitCommand { at: UnixMillis(3_000), request: request(2, Action::ReadNow, "k2") },
    ]
}

pub fn trouble() -> Trouble {
    let pair = |name: &str, value: &str| (name.to_owned(), value.to_owned());
    Trouble {
        code: "line-silent".to_owned(),
        thing: [pair("line", "L7")].into(),
        severity: Severity::Critical,
        parameters: [pair("line", "L7"), pair("meters", "20"), pair("reason", "no-answer")].into(),
        what: "20 meters are silent: line L7: there is no answer".to_owned(),
        remedy: "check the bus's power and wiring".to_owned(),
        since: UnixMillis(1_767_225_600_000),
        lines: vec![metering_model::meter::LineId(7)],
        place: [pair("station", "S1")].into(),
    }
}

pub const NOW: UnixMillis = UnixMillis(1_000_000);

pub fn config() -> Config {
    toml::from_str("[node]\nname = \"a\"\ndata_dir = \"data\"").expect("a valid configuration")
}

pub fn heard(node: u64, role: api::NodeRole, health: api::NodeHealth) -> HeardNode {
    let report = api::NodeReport { version: "0.1.0".to_owned(), ..api::NodeReport::default() };
    HeardNode { node, heard_ms_ago: 120, report: Some(report), health: health.into(), role: role.into() }
}

pub fn leader_view() -> LeaderViewReply {
    let state = api::database_status::State::Ok.into();
    LeaderViewReply {
        unread: Vec::new(),
        unreadable_meters: Vec::new(),
        faulty_gateways: Vec::new(),
        fleet: None,
        term: 1,
        nodes: vec![
            heard(1, api::NodeRole::Leader, api::NodeHealth::Alive),
            heard(2, api::NodeRole::Voter, api::NodeHealth::Alive),
            heard(3, api::NodeRole::Voter, api::NodeHealth::Alive),
        ],
        database: Some(api::DatabaseStatus { state, endpoint: "db:3306".to_owned(), ..Default::default() }),
        events: vec![api::Event { at: 999_000, text: "node 3 joined".to_owned(), ..Default::default() }],
        ledger: None,
        time: Some(ClusterTime { is_known: true, behind_ms: 0 }),
        alarm_channels: Vec::new(),
        outbox_failure: None,
        information_failure: None,
        mixed_account_count: 0,
        mixed_accounts: Vec::new(),
        outlets: Default::default(),
        shared_ids: Vec::new(),
        pushing_missed: Vec::new(),
        pushing_read: 0,
    }
}

pub fn status_of(state: State, leader_view: Option<&LeaderViewReply>, leader: Option<u64>) -> api::StatusReply {
    let leadership = Leadership { term: 1, leader: leader.map(NodeId), mine: leader == Some(1) };
    let own_report = api::NodeReport { exchanges: 7, version: "0.1.0".to_owned(), ..api::NodeReport::default() };
    let applied = Applied { index: 12, term: 1, state: std::sync::Arc::new(state) };
    let mut loads = LineLoads::new((&config().polling).into(), MeasuredReadTimes::default());
    loads.update(&applied.state, NOW.0);
    let (node, config) = (NodeId(1), config());
    build(ClusterView {
        applied: &applied,
        has_area: false,
        leadership,
        leader_view,
        node,
        own_report: &own_report,
        now: NOW,
        line_loads: &loads,
        node_replies: &[],
        lines_by_host: &Default::default(),
        config: &config,
    })
}
