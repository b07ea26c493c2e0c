//! Durable bytes: round trips, frozen examples, and bytes from anywhere.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use message_codes::Message;
use meter_protocols::wmbus::Key;
use metering_model::meter::{Action, Address, CommandId, Epoch, LineId, MeterId, NodeId};
use plant_state::access::{AccessChange, Authority, JoinToken, Role, Secret, Token};
use plant_state::alarms::{AlarmChange, Severity, Silence, Trouble};
use plant_state::assignment::{Move, Revocation};
use plant_state::batch::NewBatch;
use plant_state::command::{Outcome, Request};
use plant_state::database::{Checkpoint, DatabaseChange};
use plant_state::fleet::{FleetChange, FleetRules};
use plant_state::identity::Identity;
use plant_state::inventory::{Count, InventoryChange, IssuedRun, JournalEntry, Missing, Undelivered};
use plant_state::level::FeatureLevel;
use plant_state::membership::NewNode;
use plant_state::plant::Policy;
use plant_state::plant::calendar::{Calendar, Date, MonthDay};
use plant_state::radio::{DeliveryToken, KeyScope, Password, Radio, RadioChange};
use plant_state::record::{Act, RecordedAct};
use plant_state::recovery::{LastIds, RecoveryChange};
use plant_state::registry::{
    Endpoint, LineSpec, LineUpdate, MeterSchedule, MeterSpec, MeterUpdate, Parity, RowFault, StopBits,
};
use plant_state::servers::ServerChange;
use plant_state::valve_rules::Demands;
use plant_state::{Entry, LogPosition, Refused, Reply, State, UnixMillis};
use proptest::prelude::*;
use raft_store::codec::{self, CodecError, Kind};
use raft_store::types::{Membership, Node, Payload, RaftEntry, SnapshotContent, StoredMembership, Vote, log_id};

use crate::common;
use crate::common::{entry, run_all, steps};

const AT: UnixMillis = UnixMillis(1_700_000_000_000);

fn position() -> LogPosition {
    LogPosition { term: 7, index: 300 }
}

fn membership() -> Membership {
    let nodes = (1..=4).map(|id| (id, Node::new(format!("n{id}.example:7000")))).collect::<BTreeMap<u64, Node>>();
    Membership::new(vec![BTreeSet::from([1, 2, 3]), BTreeSet::from([2, 3, 4])], nodes).unwrap()
}

fn labels() -> BTreeMap<String, String> {
    BTreeMap::from([("site".to_owned(), "north".to_owned())])
}

fn lines() -> Vec<LineSpec> {
    let line = |endpoint, parity, schedule: Option<&str>| LineSpec {
        name: "l1".to_owned(),
        endpoint,
        baud: 2400,
        parity,
        stop_bits: StopBits::One,
        extra_answer_ms: 150,
        repeats: 2,
        requires: labels(),
        labels: labels(),
        schedule: schedule.map(|words| words.parse().unwrap()),
    };
    vec![
        line(Endpoint::Tcp { host: "gw.example".to_owned(), port: 10_001 }, Parity::Even, None),
        line(Endpoint::Serial { path: "/dev/ttyS0".to_owned() }, Parity::None, Some("daily 00:00")),
        line(Endpoint::ModbusTcp { host: "plc.example".to_owned(), port: 502 }, Parity::Odd, None),
        line(Endpoint::DialIn { unit: "00012345".to_owned() }, Parity::Even, None),
    ]
}

fn meters() -> Vec<MeterSpec> {
    let (id, manufacturer, version, medium) = (0x1234_5678, 0x2C2D, 0x1B, 0x04);
    let interval = MeterSchedule::Interval { interval_s: 900, offset_s: 30 };
    let rules = MeterSchedule::Rules("every 15m in season; daily 00:00".parse().unwrap());
    let rows = [
        (Address::MbusPrimary(250), interval, Some("ultraflow")),
        (Address::MbusSecondary { id, manufacturer, version, medium }, rules, None),
        (Address::Cjt188([0x00, 0x00, 0x12, 0x34, 0x56, 0x78, 0x90]), MeterSchedule::Inherited, None),
        (Address::ModbusUnit(247), MeterSchedule::Inherited, None),
        (
            Address::MbusEnhanced { id, manufacturer, version, medium, fabrication: 0x0102_0304 },
            MeterSchedule::Inherited,
            None,
        ),
    ];
    let row = |(address, schedule, profile): (Address, MeterSchedule, Option<&str>)| MeterSpec {
        name: "m1".to_owned(),
        line: "l1".to_owned(),
        address,
        identity: profile.map(|_| "12345678".to_owned()),
        profile: profile.map(str::to_owned),
        schedule,
        enabled: true,
        labels: labels(),
    };
    rows.into_iter().map(row).collect()
}

fn calendar() -> Calendar {
    let day = |month, day| MonthDay { month, day };
    let date = |year, day| Date { year, day };
    Calendar {
        zone: "Asia/Shanghai".to_owned(),
        yearly: Some((day(11, 15), day(3, 15))),
        seasons: BTreeMap::from([(2026, (date(2026, day(11, 1)), date(2027, day(4, 5))))]),
    }
}

fn policy() -> Policy {
    let selector = "site=north,line=l*".parse().unwrap();
    Policy { name: "billing".to_owned(), rank: 7, selector, schedule: "daily 00:00".parse().unwrap() }
}

/// Every kind of change, every field with something in it.
fn entries() -> Vec<(&'static str, Entry)> {
    let newcomer = NewNode { name: "n1".to_owned(), address: "n1.example:7000".to_owned(), labels: labels() };
    let (command, epoch, node) = (CommandId(9), Epoch(4), NodeId(3));
    let request = |action| Request { meter: MeterId(77), action, deadline: AT, key: "k-1".to_owned() };
    let finish = |outcome| Entry::FinishCommand { at: AT, command, epoch, outcome };
    let text = || "a word".to_owned();
    let moves = vec![Move { line: LineId(5), from: epoch, to: node }];
    let revoked = |to| Revocation { line: LineId(5), epoch, to };
    vec![
        (
            "create-cluster",
            Entry::CreateCluster { at: AT, cluster_id: text(), cluster_name: text(), first: newcomer.clone() },
        ),
        ("add-node", Entry::AddNode { at: AT, newcomer, key: text() }),
        ("set-node-address", Entry::SetNodeAddress { node, address: text() }),
        ("set-draining", Entry::SetDraining { node, draining: true }),
        ("remove-node", Entry::RemoveNode { node }),
        ("import-lines", Entry::ImportLines { at: AT, lines: lines() }),
        ("import-meters", Entry::ImportMeters { at: AT, meters: meters() }),
        ("remove-line", Entry::RemoveLine { name: text() }),
        ("remove-meter", Entry::RemoveMeter { at: AT, name: text() }),
        ("set-meter-enabled", Entry::SetMeterEnabled { at: AT, name: text(), enabled: false }),
        ("set-calendar", Entry::SetCalendar { at: AT, calendar: calendar() }),
        ("set-policy", Entry::SetPolicy { at: AT, policy: policy() }),
        ("remove-policy", Entry::RemovePolicy { at: AT, name: text() }),
        ("forget-ended-duties", Entry::ForgetEndedDuties { upto: 300 }),
        ("assign-lines", Entry::AssignLines { at: AT, term: 7, moves, cause: text() }),
        ("revoke-lines", Entry::RevokeLines { at: AT, lines: vec![revoked(Some(node)), revoked(None)], cause: text() }),
        ("release-lines", Entry::ReleaseLines { at: AT, node, lines: vec![(LineId(5), epoch), (LineId(6), Epoch(1))] }),
        ("report-units", report_units(node)),
        ("submit-command read-now", Entry::SubmitCommand { at: AT, request: request(Action::ReadNow) }),
        ("submit-command valve-open", Entry::SubmitCommand { at: AT, request: request(Action::ValveOpen) }),
        ("submit-command valve-close", Entry::SubmitCommand { at: AT, request: request(Action::ValveClose) }),
        ("start-command", Entry::StartCommand { at: AT, command, node, epoch }),
        ("finish-command verified", finish(Outcome::Verified(text()))),
        ("finish-command acknowledged", finish(Outcome::Acknowledged)),
        ("finish-command refused", finish(Outcome::Refused { code: 300, text: text() })),
        ("finish-command failed", finish(Outcome::Failed(text()))),
        ("finish-command expired", finish(Outcome::Expired)),
        ("finish-command cancelled", finish(Outcome::Cancelled)),
        ("finish-command unknown", finish(Outcome::Unknown(text()))),
        ("finish-command answered", finish(Outcome::Answered(text()))),
        ("cancel-command", Entry::CancelCommand { at: AT, command }),
        ("expire-commands", Entry::ExpireCommands { at: AT }),
        ("forget-commands", Entry::ForgetCommands { at: AT, commands: vec![command, CommandId(10)] }),
        ("update-lines", update_lines()),
        ("update-meters", update_meters()),
        ("submit-batch valve-percent", submit_batch(Action::ValvePercent(40))),
        ("submit-batch set-clock", submit_batch(Action::SetClock)),
        ("submit-batch set-address", submit_batch(Action::SetAddress(Address::Cjt188([0, 1, 2, 3, 4, 5, 6])))),
        ("submit-batch application-reset", submit_batch(Action::ApplicationReset)),
        ("submit-batch raw", submit_batch(Action::Raw(vec![0x10, 0x40, 0x05, 0x45, 0x16]))),
        ("submit-paused-batch", submit_paused_batch()),
        ("pause-batch", Entry::PauseBatch { at: AT, batch: command, paused: true }),
        ("cancel-batch", Entry::CancelBatch { at: AT, batch: command }),
        ("recorded", recorded(Entry::CancelCommand { at: AT, command })),
        ("record-acts", Entry::RecordActs { acts: vec![recorded_act()] }),
        ("forget-acts", Entry::ForgetActs { upto: 300 }),
        ("change-alarms none", Entry::ChangeAlarms { at: AT, term: Some(7), changes: Vec::new() }),
        ("change-fleet none", Entry::ChangeFleet { at: AT, term: Some(7), changes: Vec::new() }),
        ("admit-node", Entry::AdmitNode { at: AT, newcomer: common::newcomer("n9"), key: text(), token: 9 }),
    ]
}

fn act() -> Act {
    let [by, from, what, reason] = ["li", "10.0.0.7", "cancel command 9", "a mistake"].map(str::to_owned);
    Act { by, from, what: Message::uncoded(what), reason }
}

fn recorded(entry: Entry) -> Entry {
    Entry::Recorded { at: AT, act: act(), entry: Box::new(entry) }
}

fn recorded_act() -> RecordedAct {
    RecordedAct { at: AT, act: act(), is_done: false, result: Message::uncoded("needs the role admin"), times: 3 }
}

/// Every kind of change of who may use the cluster, in an order in which each can be carried out.
fn access_changes() -> Vec<(&'static str, AccessChange)> {
    let token = |name: &str, is_login, expires_at| Token {
        hash: [7; 32],
        user: "root".to_owned(),
        name: name.to_owned(),
        is_login,
        created_at: AT,
        expires_at,
    };
    let authority = |name: &str| Authority { certificate: name.to_owned(), key: Secret("key".to_owned()) };
    let user = |name: &str, role, area: Option<&str>, password: Option<&str>| AccessChange::SetUser {
        name: name.to_owned(),
        role,
        area: area.map(|words| words.parse().unwrap()),
        password: password.map(|text| Secret(text.to_owned())),
    };
    let (made_by, expires_at) = ("root".to_owned(), AT.plus(3_600_000));
    let join = JoinToken { hash: [8; 32], made_by, uses_left: 3, created_at: AT, expires_at };
    vec![
        ("create", AccessChange::Create { authority: authority("a"), id: 1, token: token("init", false, None) }),
        ("add-authority", AccessChange::AddAuthority(authority("b"))),
        ("remove-authorities", AccessChange::RemoveAuthorities(vec!["a".to_owned()])),
        ("set-user viewer", user("v", Role::Viewer, Some("station=S1"), None)),
        ("set-user operator", user("o", Role::Operator, None, Some("hash"))),
        ("set-user engineer", user("e", Role::Engineer, None, None)),
        ("set-user admin", user("root", Role::Admin, None, None)),
        ("remove-user", AccessChange::RemoveUser("e".to_owned())),
        ("add-token", AccessChange::AddToken { id: 2, token: token("login", true, Some(AT.plus(1))) }),
        ("add-token removed", AccessChange::AddToken { id: 3, token: token("script", false, None) }),
        ("remove-token", AccessChange::RemoveToken(3)),
        ("add-join-token", AccessChange::AddJoinToken { id: 4, token: join }),
        ("set-password", AccessChange::SetPassword { name: "o".to_owned(), password: Secret("new".to_owned()) }),
    ]
}

/// Every kind of change of alarms, in an order in which each can be carried out.
fn alarm_changes() -> Vec<(&'static str, AlarmChange)> {
    let text = |text: &str| text.to_owned();
    let trouble = |severity| Trouble {
        code: text("line-silent"),
        thing: BTreeMap::from([(text("line"), text("l1"))]),
        severity,
        parameters: BTreeMap::from([(text("line"), text("l1")), (text("meters"), text("20"))]),
        what: text("20 meters are silent"),
        remedy: text("repair it"),
        since: AT,
        lines: vec![LineId(1), LineId(300)],
        place: labels(),
    };
    let silence = Silence {
        code: text("line-silent"),
        selector: Some("station=S1".parse().unwrap()),
        until: AT.plus(3_600_000),
        reason: text("new pipes"),
        by: text("li"),
        made_at: AT,
    };
    let (number, by, note, part_of) = (1, text("li"), text("drives there"), text("node 3 is silent"));
    vec![
        ("add-channel", AlarmChange::AddChannel(text("webhook"))),
        ("open", AlarmChange::Open { trouble: trouble(Severity::Warning), is_told: false }),
        ("tell", AlarmChange::Tell { number }),
        ("update", AlarmChange::Update { number, trouble: trouble(Severity::Critical) }),
        ("acknowledge", AlarmChange::Acknowledge { number, by, note }),
        ("end", AlarmChange::End { number, part_of }),
        ("add-silence", AlarmChange::AddSilence(silence.clone())),
        ("add-silence everywhere", AlarmChange::AddSilence(Silence { selector: None, ..silence })),
        ("remove-silence", AlarmChange::RemoveSilence(3)),
        ("sent", AlarmChange::Sent { channel: text("webhook"), upto: 1 }),
    ]
}

/// Every kind of change of the fleet, in an order in which each can be carried out.
fn fleet_changes() -> Vec<(&'static str, FleetChange)> {
    let text = |text: &str| text.to_owned();
    let rules = FleetRules { min: 3, max: 20, target_percent: 70, lines_at_once: 500 };
    let name = text("north-1");
    let fault = Some((text("cloud-quota"), text("Quota exceeded for instances")));
    vec![
        ("set-rules", FleetChange::SetRules(Some(rules))),
        ("set-rules none", FleetChange::SetRules(None)),
        ("launch", FleetChange::Launch { name: name.clone(), number: 1, by: text("li") }),
        ("report", FleetChange::Report { name: name.clone(), failures: 2, fault }),
        ("report none", FleetChange::Report { name: name.clone(), failures: 2, fault: None }),
        ("retire", FleetChange::Retire { name: name.clone(), by: String::new() }),
        ("forget", FleetChange::Forget(name)),
    ]
}

fn change_fleet(change: FleetChange) -> Entry {
    Entry::ChangeFleet { at: AT, term: None, changes: vec![change] }
}

fn state_with_fleet() -> State {
    let mut state = state_with_alarms();
    // The last change leaves no machine.
    let changes = fleet_changes();
    for (name, change) in changes.iter().chain(&changes[..1]).filter(|(name, _)| *name != "forget") {
        assert_eq!(common::run(&mut state, &change_fleet(change.clone())), Reply::Applied(1), "{name}");
    }
    assert_eq!((state.fleet.machines.len(), state.check()), (1, Ok(())));
    state
}

fn change_alarms(change: AlarmChange) -> Entry {
    Entry::ChangeAlarms { at: AT, term: None, changes: vec![change] }
}

fn state_with_alarms() -> State {
    let mut state = state_with_access();
    for (name, change) in alarm_changes() {
        assert_eq!(common::run(&mut state, &change_alarms(change)), Reply::Applied(1), "{name}");
    }
    assert_eq!((state.alarms.events.len(), state.check()), (3, Ok(())));
    state
}

fn state_with_access() -> State {
    let mut state = state_with_batches();
    for (name, change) in access_changes() {
        let reply = common::run(&mut state, &Entry::ChangeAccess { at: AT, change });
        assert_eq!(reply, Reply::Done, "{name}");
    }
    common::run(&mut state, &recorded(Entry::CancelCommand { at: AT, command: CommandId(77) }));
    assert_eq!((state.record.acts.len(), state.check()), (1, Ok(())));
    state
}

fn submit_batch(action: Action) -> Entry {
    let batch = NewBatch {
        meters: vec![MeterId(1), MeterId(300)],
        action,
        deadline: AT.plus(900_000),
        key: "k-2".to_owned(),
        asked_by: "li".to_owned(),
        selector: "station=S1".to_owned(),
        interval_ms: 500,
    };
    Entry::SubmitBatch { at: AT, batch }
}

fn submit_paused_batch() -> Entry {
    match submit_batch(Action::ValveClose) {
        Entry::SubmitBatch { at, batch } => Entry::SubmitPausedBatch { at, batch },
        other => other,
    }
}

fn update_lines() -> Entry {
    let update = |before| LineUpdate { before, after: common::line_spec("l1", 1) };
    Entry::UpdateLines { at: AT, lines: vec![update(None), update(lines().pop())] }
}

fn update_meters() -> Entry {
    let update = |before| MeterUpdate { before, after: common::meter_spec("m1", "l1", 1) };
    Entry::UpdateMeters { at: AT, meters: vec![update(None), update(meters().pop())] }
}

fn report_units(node: NodeId) -> Entry {
    Entry::ReportUnits { at: AT, node, life: 0xA5A5_0001, came: vec![(LineId(3), 300)], gone: vec![(LineId(1), 2)] }
}

fn replies() -> Vec<(&'static str, Reply)> {
    let fault = RowFault { row: 3, column: "address".to_owned(), message: Message::uncoded("5 belongs to meter m2") };
    vec![
        ("done", Reply::Done),
        ("node-added", Reply::NodeAdded(NodeId(4))),
        ("imported", Reply::Imported { created: 1, updated: 2, unchanged: 300 }),
        ("rows", Reply::Rows(vec![fault])),
        ("queued", Reply::Queued(CommandId(9))),
        ("applied", Reply::Applied(5)),
        ("missing", Reply::Refused(Refused::missing("line", "l9"))),
        ("conflict", Reply::Refused(Refused::Conflict(Message::uncoded("in the way")))),
        ("stale", Reply::Refused(Refused::Stale("epoch 3".to_owned()))),
    ]
}

/// A state with every kind of thing in it.
fn full_state() -> State {
    let mut state = common::small_cluster();
    let node = NodeId(2);
    let request = |meter, key: &str, action| Entry::SubmitCommand {
        at: AT,
        request: Request { meter: MeterId(meter), action, deadline: AT.plus(900_000), key: key.to_owned() },
    };
    let give = |line, to| Move { line: LineId(line), from: Epoch(0), to: NodeId(to) };
    let revoked = Revocation { line: LineId(1), epoch: Epoch(1), to: Some(NodeId(1)) };
    let schedule = Some("every 1h".parse().unwrap());
    let unit = LineSpec { labels: labels(), schedule, ..common::dial_in_spec("l3", "00012345") };
    let inheriting = |name, primary| MeterSpec {
        schedule: MeterSchedule::Inherited,
        labels: labels(),
        profile: Some("ultraflow".to_owned()),
        identity: Some("12345678".to_owned()),
        ..common::meter_spec(name, "l3", primary)
    };
    let outcome = Outcome::Verified("closed".to_owned());
    let steps = [
        Entry::ImportLines { at: AT, lines: vec![unit] },
        Entry::ImportMeters { at: AT, meters: vec![inheriting("m5", 1), inheriting("m6", 2)] },
        Entry::SetCalendar { at: AT, calendar: calendar() },
        Entry::SetPolicy { at: AT.plus(1), policy: policy() },
        Entry::SetMeterEnabled { at: AT.plus(2), name: "m5".to_owned(), enabled: false },
        report_units(node),
        Entry::AssignLines { at: AT, term: 1, moves: vec![give(1, 2), give(2, 2)], cause: "first".to_owned() },
        Entry::RevokeLines { at: AT, lines: vec![revoked], cause: "balance".to_owned() },
        request(1, "a", Action::ReadNow),
        request(2, "b", Action::ValveOpen),
        request(3, "c", Action::ValveClose),
        Entry::StartCommand { at: AT, command: CommandId(2), node, epoch: Epoch(1) },
        Entry::StartCommand { at: AT, command: CommandId(3), node, epoch: Epoch(1) },
        Entry::FinishCommand { at: AT, command: CommandId(3), epoch: Epoch(1), outcome },
        Entry::SetDraining { node: NodeId(1), draining: true },
    ];
    for entry in steps {
        let reply = common::run(&mut state, &entry);
        assert!(!common::is_refused(&reply), "{entry:?} gave {reply:?}");
    }
    assert_eq!((state.plant.duties.ended.len(), state.presence.units.len(), state.check()), (3, 1, Ok(())));
    state
}

/// The same with batches: one paused, one whose first command has left the state.
fn state_with_batches() -> State {
    let mut state = full_state();
    let batch = |key: &str, action| match submit_batch(action) {
        Entry::SubmitBatch { at, batch } => {
            let (meters, key) = (vec![MeterId(1), MeterId(2)], key.to_owned());
            Entry::SubmitBatch { at, batch: NewBatch { meters, key, ..batch } }
        }
        other => other,
    };
    let steps = [
        batch("d", Action::ValveClose),
        batch("e", Action::SetClock),
        Entry::PauseBatch { at: AT, batch: CommandId(4), paused: true },
        Entry::CancelCommand { at: AT, command: CommandId(6) },
        Entry::ForgetCommands { at: AT, commands: vec![CommandId(6)] },
    ];
    for entry in steps {
        let reply = common::run(&mut state, &entry);
        assert!(!common::is_refused(&reply), "{entry:?} gave {reply:?}");
    }
    assert_eq!(state.check(), Ok(()));
    state
}

fn image(state: State) -> SnapshotContent {
    SnapshotContent {
        applied: Some(position()),
        membership: StoredMembership::new(Some(log_id(LogPosition { term: 6, index: 2 })), membership()),
        state,
    }
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn unhex(digits: &str) -> Vec<u8> {
    let pairs = digits.as_bytes().chunks(2).map(|pair| std::str::from_utf8(pair).unwrap());
    pairs.map(|pair| u8::from_str_radix(pair, 16).unwrap()).collect()
}

/// The bytes that stand under `name` in the golden file: a line with the name, then lines of hexadecimal digits that begin
/// with a space. With `HEARTH_BLESS` a name that is missing is added with `bytes`.
#[expect(clippy::disallowed_methods, reason = "a test reads its own file and switch")]
fn golden(name: &str, bytes: &[u8]) -> Vec<u8> {
    static ONE_WRITER: Mutex<()> = Mutex::new(());
    let _one = ONE_WRITER.lock().unwrap_or_else(PoisonError::into_inner);
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden/v1.txt");
    let mut text = std::fs::read_to_string(&path).unwrap_or_default();
    let find = |text: &str| {
        let mut lines = text.lines().skip_while(|line| *line != name);
        lines.next().map(|_| lines.map_while(|line| line.strip_prefix(' ')).collect::<String>())
    };
    if find(&text).is_none() && std::env::var_os("HEARTH_BLESS").is_some() {
        let digits = hex(bytes);
        let lines = digits.as_bytes().chunks(110).map(|line| format!(" {}\n", std::str::from_utf8(line).unwrap()));
        text += &format!("{name}\n{}", lines.collect::<String>());
        std::fs::write(&path, &text).unwrap();
    }
    unhex(&find(&text).unwrap_or_else(|| panic!("{} has no {name}: add it with HEARTH_BLESS=1", path.display())))
}

/// The frozen bytes decode to the value, and the value encodes to the frozen bytes.
fn assert_frozen<T: PartialEq + std::fmt::Debug>(
    name: &str,
    value: &T,
    encode: impl Fn(&T) -> Result<Vec<u8>, CodecError>,
    decode: impl Fn(&[u8]) -> Result<T, CodecError>,
) {
    let bytes = encode(value).unwrap();
    let frozen = golden(name, &bytes);
    assert_eq!(&decode(&frozen).unwrap(), value, "{name} decodes to something else");
    assert_eq!(hex(&frozen), hex(&bytes), "{name} encodes to something else");
}

#[test]
fn entries_and_replies_of_version_1_stay_readable_and_are_written_the_same() {
    for (name, entry) in entries() {
        assert_frozen(&format!("entry {name}"), &entry, codec::encode_entry, codec::decode_entry);
    }
    for (name, change) in access_changes() {
        let entry = Entry::ChangeAccess { at: AT, change };
        assert_frozen(&format!("entry change-access {name}"), &entry, codec::encode_entry, codec::decode_entry);
    }
    for (name, change) in alarm_changes() {
        let name = format!("entry change-alarms {name}");
        assert_frozen(&name, &change_alarms(change), codec::encode_entry, codec::decode_entry);
    }
    for (name, change) in fleet_changes() {
        let name = format!("entry change-fleet {name}");
        assert_frozen(&name, &change_fleet(change), codec::encode_entry, codec::decode_entry);
    }
    for (name, reply) in replies() {
        assert_frozen(&format!("reply {name}"), &reply, codec::encode_reply, codec::decode_reply);
    }
}

#[test]
fn what_the_consensus_keeps_in_version_1_stays_readable_and_is_written_the_same() {
    let normal = Payload::Normal(Entry::ExpireCommands { at: AT });
    for (name, payload) in
        [("blank", Payload::Blank), ("entry", normal.clone()), ("membership", Payload::Membership(membership()))]
    {
        assert_frozen(&format!("log payload {name}"), &payload, codec::encode_payload, codec::decode_payload);
    }
    let entry = RaftEntry { log_id: log_id(position()), payload: normal };
    assert_frozen("log entry", &entry, codec::encode_raft_entry, codec::decode_raft_entry);
    assert_frozen("membership", &membership(), codec::encode_membership, codec::decode_membership);
    assert_frozen("vote", &Vote::new(7, 3), codec::encode_vote, codec::decode_vote);
    assert_frozen("vote acknowledged", &Vote::new_committed(7, 3), codec::encode_vote, codec::decode_vote);
    assert_frozen("log position", &log_id(position()), codec::encode_log_id, codec::decode_log_id);
}

#[test]
fn states_and_snapshots_of_version_1_stay_readable_and_are_written_the_same() {
    assert_frozen("state empty", &State::default(), codec::encode_state, codec::decode_state);
    assert_frozen("state full", &full_state(), codec::encode_state, codec::decode_state);
    assert_frozen("snapshot empty", &SnapshotContent::default(), codec::encode_snapshot, codec::decode_snapshot);
    assert_frozen("snapshot full", &image(full_state()), codec::encode_snapshot, codec::decode_snapshot);
    let digest = codec::digest(&full_state()).unwrap();
    assert_eq!(hex(&golden("digest full", &digest.0)), hex(&digest.0));
}

#[test]
fn states_and_snapshots_of_version_2_stay_readable_and_are_written_the_same() {
    let state = state_with_batches();
    assert_frozen("state with batches", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot with batches", &image(state), codec::encode_snapshot, codec::decode_snapshot);
}

#[test]
fn states_and_snapshots_of_version_3_stay_readable_and_are_written_the_same() {
    let state = state_with_access();
    assert_frozen("state with access", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot with access", &image(state), codec::encode_snapshot, codec::decode_snapshot);
}

#[test]
fn states_and_snapshots_of_version_4_stay_readable_and_are_written_the_same() {
    let state = state_with_alarms();
    assert_frozen("state with alarms", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot with alarms", &image(state), codec::encode_snapshot, codec::decode_snapshot);
}

#[test]
fn states_and_snapshots_of_version_5_stay_readable_and_are_written_the_same() {
    let state = state_with_fleet();
    assert_frozen("state with fleet", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot with fleet", &image(state), codec::encode_snapshot, codec::decode_snapshot);
}

/// In an order that leaves something in every part of the state.
fn entries_of_level_3(machine: &str) -> Vec<(&'static str, Entry)> {
    let recovery = |change| Entry::ChangeRecovery { at: AT, term: 7, change };
    let database = |change| Entry::ChangeDatabase { at: AT, term: None, change };
    let servers = |change| Entry::ChangeServers { at: AT, term: Some(7), change };
    let ids = LastIds { node: 11, line: 120, meter: 130, command: 14, act: 15, alarm: 16, alarm_event: 17 };
    let checkpoint = |number| Checkpoint { number, at: AT, audit_rows: 2 * number, command_rows: 3 * number };
    let (node, nodes) = (NodeId(1), (1..9).map(NodeId).collect::<Vec<_>>());
    vec![
        ("raise-level", Entry::RaiseLevel { level: FeatureLevel::V3, nodes: nodes.clone() }),
        ("adopt-lines", Entry::AdoptLines { at: AT, lines: (100..).map(LineId).zip(lines()).collect() }),
        ("adopt-meters", Entry::AdoptMeters { at: AT, meters: (100..).map(MeterId).zip(meters()).collect() }),
        ("restart-duties", recovery(RecoveryChange::RestartDuties(vec![MeterId(1)]))),
        ("rewind-duties", recovery(RecoveryChange::RewindDuties)),
        ("advance", recovery(RecoveryChange::Advance { ids, renumber_acts_from: 1 })),
        ("verified", recovery(RecoveryChange::Verified { generation: 2 })),
        ("cold-start", recovery(RecoveryChange::ColdStart)),
        ("checkpoint", database(DatabaseChange::Checkpoint(checkpoint(9)))),
        (
            "rolled-back",
            database(DatabaseChange::RolledBack { found: checkpoint(5), until: AT.plus(1), nodes, is_resumed: true }),
        ),
        ("rewound", database(DatabaseChange::Rewound { rollback: 1, node, records: 20, lost: 3, is_spool_gone: true })),
        ("replayed", database(DatabaseChange::Replayed { rollback: 1, node })),
        ("acknowledge", database(DatabaseChange::Acknowledge { rollback: 1 })),
        ("slots-lost", database(DatabaseChange::SlotsLost(4))),
        ("resume", database(DatabaseChange::Resume)),
        ("approve-deletions", database(DatabaseChange::ApproveDeletions(vec![("ledger.keep".to_owned(), AT)]))),
        ("forget-server", servers(ServerChange::Forget { machine: machine.to_owned(), id: "a1".to_owned() })),
        ("record-server", servers(ServerChange::Record { machine: machine.to_owned(), id: "b2".to_owned() })),
    ]
}

#[test]
fn entries_of_level_3_and_states_of_version_6_stay_readable_and_are_written_the_same() {
    let mut state = state_with_fleet();
    for (name, entry) in entries_of_level_3("north-1") {
        assert_frozen(&format!("entry {name}"), &entry, codec::encode_entry, codec::decode_entry);
        plant_state::apply(&mut state, LogPosition { term: 7, index: 99 }, &entry);
    }
    state.servers.ids.insert("north-1".to_owned(), "b2".to_owned());
    assert!(state.recovery.unverified.is_some() && state.database.rollback.is_some());
    assert_frozen("state of level 3", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot of level 3", &image(state), codec::encode_snapshot, codec::decode_snapshot);
}

fn entries_of_level_4() -> Vec<(&'static str, Entry)> {
    let (host, port) = (|| "gw4.example".to_owned(), 4001);
    let endpoints = [
        Endpoint::Rfc2217 { host: host(), port },
        Endpoint::Udp { host: host(), port: port + 1 },
        Endpoint::ModbusTcp { host: host(), port: 502 },
    ];
    let line = |(name, endpoint): (&str, _)| LineSpec { name: name.to_owned(), endpoint, ..lines().remove(0) };
    let addresses = [
        Address::MbusPrimary(0),
        Address::MbusPrimary(254),
        Address::MbusSecondary { id: 0x1234_5678, manufacturer: 0xFFFF, version: 0xFF, medium: 0xFF },
        Address::ModbusUnit(0),
        Address::ModbusUnit(255),
    ];
    let meter = |(number, address)| MeterSpec {
        name: format!("new-{number}"),
        line: match address {
            Address::MbusPrimary(254) => "telnet",
            Address::ModbusUnit(_) => "plc",
            _ => "udp",
        }
        .to_owned(),
        address,
        ..meters().remove(0)
    };
    let identity = Identity { issuer: "https://login.example".to_owned(), subject: "248289761001".to_owned() };
    let area = Some("station=S1".parse().unwrap());
    let change = AccessChange::SetOpenIdUser { name: "openid:li".to_owned(), identity, role: Role::Operator, area };
    vec![
        ("raise-level 4", Entry::RaiseLevel { level: FeatureLevel::V4, nodes: (1..9).map(NodeId).collect() }),
        (
            "import-lines 4",
            Entry::ImportLines {
                at: AT,
                lines: ["telnet", "udp", "plc"].into_iter().zip(endpoints).map(line).collect(),
            },
        ),
        ("import-meters 4", Entry::ImportMeters { at: AT, meters: (1..).zip(addresses).map(meter).collect() }),
        ("change-access set-openid-user", Entry::ChangeAccess { at: AT, change }),
    ]
}

#[test]
fn entries_of_level_4_and_states_of_version_7_stay_readable_and_are_written_the_same() {
    let mut state = state_with_fleet();
    for (name, entry) in entries_of_level_4() {
        assert_frozen(&format!("entry {name}"), &entry, codec::encode_entry, codec::decode_entry);
        let reply = plant_state::apply(&mut state, LogPosition { term: 7, index: 99 }, &entry);
        assert!(!common::is_refused(&reply), "{name}: {reply:?}");
    }
    assert_eq!(codec::encode_state(&state).unwrap()[6], 7);
    assert_frozen("state of level 4", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot of level 4", &image(state), codec::encode_snapshot, codec::decode_snapshot);
}

#[test]
fn entries_of_level_5_and_states_of_version_8_stay_readable_and_are_written_the_same() {
    let set = |node, reason| Entry::SetValveRules { node, demands: Demands { reason, second_person: !reason } };
    let entries = [
        ("raise-level 5", Entry::RaiseLevel { level: FeatureLevel::V5, nodes: (1..9).map(NodeId).collect() }),
        ("set-valve-rules", set(None, true)),
        ("set-valve-rules of a node", set(Some(NodeId(2)), false)),
    ];
    let mut state = state_with_fleet();
    for (name, entry) in entries {
        assert_frozen(&format!("entry {name}"), &entry, codec::encode_entry, codec::decode_entry);
        assert_eq!(common::run(&mut state, &entry), Reply::Done, "{name}");
    }
    assert_eq!(codec::encode_state(&state).unwrap()[6], 8);
    assert_frozen("state of level 5", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot of level 5", &image(state), codec::encode_snapshot, codec::decode_snapshot);
}

/// The line that they import gets the id `source`.
fn radio_entries(source: LineId) -> Vec<(&'static str, Entry)> {
    let radio = |change| Entry::ChangeRadio { change };
    let endpoint = Endpoint::from_display(
        "mqtts://me@localhost:8883/a/#?zone=UTC&decrypted=yes&authority=/ca.pem&silent_after=2d",
    );
    let line = LineSpec { endpoint: endpoint.unwrap(), ..common::line_spec("radio", 1) };
    let device =
        MeterSpec { address: Address::DevEui([1, 2, 3, 4, 5, 6, 7, 8]), ..common::meter_spec("device", "radio", 1) };
    let scopes = [
        KeyScope::Source(source),
        KeyScope::Manufacturer(0x2C2D),
        KeyScope::Meter { id: 0x1234_5678, manufacturer: 0xFFFF },
    ];
    let keys = scopes.into_iter().zip([Key::aes([1; 16]), Key::aes([2; 16]), Key::lfsr([3; 8])]).collect();
    let token = DeliveryToken { line: source, name: "roof".into(), hash: [7; 32], created_at: AT };
    let gateways = vec![((source, "east".to_owned()), Some(AT)), ((source, "west".to_owned()), None)];
    vec![
        ("import-lines that listen", Entry::ImportLines { at: AT, lines: vec![line] }),
        ("import-meters with a DevEUI", Entry::ImportMeters { at: AT, meters: vec![device] }),
        ("change-radio add-keys", radio(RadioChange::AddKeys(keys))),
        ("change-radio remove-keys", radio(RadioChange::RemoveKeys(KeyScope::Manufacturer(1)))),
        ("change-radio learn-format", radio(RadioChange::LearnFormat(vec![0x04, 0x06]))),
        ("change-radio add-token", radio(RadioChange::AddToken(5, token))),
        ("change-radio remove-token", radio(RadioChange::RemoveToken(6))),
        (
            "change-radio set-password",
            radio(RadioChange::SetPassword(source, Some(Password { text: "sesame".into() }))),
        ),
        ("change-radio set-gateways", radio(RadioChange::SetGateways(gateways))),
        ("change-radio forget-gateway", radio(RadioChange::ForgetGateway(source, "west".into()))),
    ]
}

#[test]
fn meters_behind_optical_heads_stay_readable_and_are_written_the_same_from_level_7_on() {
    let meters = [Address::Kmp(0), Address::En61107(65_432_109)];
    let meters = meters.map(|address| MeterSpec { address, ..common::meter_spec("m", "head", 1) });
    let entry = Entry::ImportMeters { at: AT, meters: meters.into() };
    assert_frozen("entry import-meters behind optical heads", &entry, codec::encode_entry, codec::decode_entry);
    assert_eq!(entry.level(), FeatureLevel::V7);
}

#[test]
fn entries_of_level_6_and_states_of_version_9_stay_readable_and_are_written_the_same() {
    let line = |(port, parity): (u16, Parity)| LineSpec {
        parity,
        stop_bits: StopBits::Two,
        ..common::line_spec(parity.name(), port)
    };
    let lines = (91..).zip([Parity::None, Parity::Even, Parity::Odd]).map(line).collect();
    let inventory = |change| Entry::ChangeInventory { term: None, change };
    let run = IssuedRun { from: "2026-11-01".into(), to: "2026-12-01".into(), rows: 3, statements: 2, is_lost: false };
    let entry = JournalEntry { at: AT, node: NodeId(2), file: 77, what: "issue".into(), run: 4, is_lost: false };
    let missing = vec![Missing { what: "run 4".into(), run: 4, is_awaited: true }];
    let (runs, counts) = (vec![(1, run.clone())], vec![("edits".to_owned(), Count { upto: 9, rows: 8 })]);
    let records = Some(Undelivered { records: 28, since: AT });
    let coded = Act { what: message_codes::coded!(act::MeterRemoved { meter: "m99" }), ..act() };
    let removal = Entry::RemoveMeter { at: AT, name: "m99".to_owned() };
    let payload = Payload::Normal(Entry::Recorded { at: AT, act: coded.clone(), entry: Box::new(removal.clone()) });
    assert_frozen("payload with a code", &payload, codec::encode_payload, codec::decode_payload);
    let entries = [
        ("raise-level 6", Entry::RaiseLevel { level: FeatureLevel::V6, nodes: (1..9).map(NodeId).collect() }),
        ("import-lines with two stop bits", Entry::ImportLines { at: AT, lines }),
        ("change-inventory number-run", inventory(InventoryChange::NumberRun { above: 3 })),
        ("change-inventory journal", inventory(InventoryChange::Journal { number: 5, entry, run: Some(run) })),
        ("change-inventory lost", inventory(InventoryChange::Lost { number: 5 })),
        ("change-inventory accept-loss", inventory(InventoryChange::AcceptLoss(missing.clone()))),
        ("change-inventory compared", inventory(InventoryChange::Compared { rollback: 1, missing, runs, counts })),
        (
            "change-inventory archive",
            inventory(InventoryChange::ArchiveCompared { is_marked: true, faults: vec!["a".into()] }),
        ),
        ("change-inventory undelivered", inventory(InventoryChange::Undelivered { node: NodeId(2), records })),
        (
            "change-inventory switch-mail",
            inventory(InventoryChange::SwitchMail { is_on: true, information_from: "2026-11".into() }),
        ),
        ("change-inventory mail-sent", inventory(InventoryChange::MailSent { mailing: "4".into(), sent: 2 })),
        ("recorded with a code", Entry::Recorded { at: AT, act: coded.clone(), entry: Box::new(removal) }),
        ("record-acts with a code", Entry::RecordActs { acts: vec![RecordedAct { act: coded, ..recorded_act() }] }),
    ];
    let change = AccessChange::SetUser { name: "c".to_owned(), role: Role::Clerk, area: None, password: None };
    assert_frozen(
        "entry set-user clerk",
        &Entry::ChangeAccess { at: AT, change },
        codec::encode_entry,
        codec::decode_entry,
    );
    let mut state = state_with_fleet();
    let source = LineId(state.registry.next_line + 4);
    for (name, entry) in entries.into_iter().chain(radio_entries(source)) {
        assert_frozen(&format!("entry {name}"), &entry, codec::encode_entry, codec::decode_entry);
        common::run(&mut state, &entry);
    }
    let Radio { keys, formats, tokens, passwords, gateways, .. } = &state.radio;
    assert_eq!([keys.len(), formats.len(), tokens.len(), passwords.len(), gateways.len()], [3, 1, 1, 1, 1]);
    assert_eq!((state.inventory.runs.len(), state.inventory.undelivered.len()), (2, 1));
    assert_eq!(state.registry.line_spec("odd").map(|line| line.stop_bits), Some(StopBits::Two));
    assert_eq!(codec::encode_state(&state).unwrap()[6], 9);
    assert_frozen("state of level 6", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot of level 6", &image(state), codec::encode_snapshot, codec::decode_snapshot);
}

#[test]
fn entries_about_restores_and_states_of_version_10_stay_readable_and_are_written_the_same() {
    let mut state = State { level: FeatureLevel::V7, ..state_with_fleet() };
    assert_eq!(codec::encode_state(&state).unwrap()[6], 9);
    state.assume_lost_history(UnixMillis(1), AT);
    state.radio.lose_keys(KeyScope::Manufacturer(0x2C2D));
    let changes = [
        ("decide-links", InventoryChange::DecideLinks { keeps: true }),
        ("suspend-links", InventoryChange::SuspendLinks { at: AT.plus(5) }),
        ("acknowledge-restore", InventoryChange::AcknowledgeRestore),
    ];
    for (name, change) in changes {
        let entry = Entry::ChangeInventory { term: None, change };
        assert_frozen(&format!("entry change-inventory {name}"), &entry, codec::encode_entry, codec::decode_entry);
        common::run(&mut state, &entry);
        let act = Act { what: message_codes::coded!(act::RestoreAcknowledged), ..act() };
        assert_eq!(Entry::Recorded { at: AT, act, entry: Box::new(entry) }.level(), FeatureLevel::V7);
    }
    assert_eq!(codec::encode_state(&state).unwrap()[6], 10);
    assert_frozen("state of version 10", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot of version 10", &image(state), codec::encode_snapshot, codec::decode_snapshot);
}

#[test]
fn entries_about_outlets_and_states_of_version_11_stay_readable_and_are_written_the_same() {
    use plant_state::outlets::{Outlet, OutletChange, OutletSecrets, OutletSettings};

    let mut state = State { level: FeatureLevel::V7, ..state_with_fleet() };
    let url = Password { text: "mqtts://me@broker/plant".into() };
    let settings = OutletSettings {
        receiver: url.text.clone(),
        secrets: Some(OutletSecrets { url, secret: Some(Password { text: "sesame".into() }) }),
        selector: "building=12".parse().ok(),
        authority_file: "/etc/ca.pem".into(),
        interval_s: 60,
        home_assistant: true,
    };
    let changes = [
        ("add", OutletChange::Add(Outlet { settings: OutletSettings::default(), cursor: "a".into() })),
        ("configure", OutletChange::Configure(settings)),
        ("advance", OutletChange::Advance { from: "a".into(), to: "b".into() }),
    ];
    for (name, change) in changes {
        let entry = Entry::ChangeOutlet { name: "erp".into(), change };
        assert_frozen(&format!("entry change-outlet {name}"), &entry, codec::encode_entry, codec::decode_entry);
        assert_eq!(entry.level(), FeatureLevel::V7);
        common::run(&mut state, &entry);
    }
    assert_eq!(codec::encode_state(&state).unwrap()[6], 11);
    assert_frozen("state of version 11", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot of version 11", &image(state), codec::encode_snapshot, codec::decode_snapshot);
    let remove = Entry::ChangeOutlet { name: "erp".into(), change: OutletChange::Remove };
    assert_frozen("entry change-outlet remove", &remove, codec::encode_entry, codec::decode_entry);
}

#[test]
fn entries_about_spools_and_states_of_version_12_stay_readable_and_are_written_the_same() {
    use plant_state::spools::SpoolTally;

    let mut state = State { level: FeatureLevel::V8, ..state_with_fleet() };
    let tally = SpoolTally { mark: 21, spool: 22, lost: 23, estimates: 24 };
    let report = Entry::ChangeInventory { term: None, change: InventoryChange::TallySpool { node: NodeId(1), tally } };
    common::run(&mut state, &report);
    let change = InventoryChange::AcknowledgeSpoolLosses(state.spools.losses.clone().into_iter().collect());
    let acknowledgement = Entry::ChangeInventory { term: None, change };
    for (name, entry) in [("tally-spool", report), ("acknowledge-spool-losses", acknowledgement)] {
        assert_frozen(&format!("entry change-inventory {name}"), &entry, codec::encode_entry, codec::decode_entry);
        assert_eq!(entry.level(), FeatureLevel::V8);
    }
    assert_eq!((codec::encode_state(&state).unwrap()[6], state.spools.losses.len()), (12, 1));
    assert_frozen("state of version 12", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot of version 12", &image(state), codec::encode_snapshot, codec::decode_snapshot);
}

#[test]
fn entries_about_alarm_rules_and_states_with_them_stay_readable_and_are_written_the_same() {
    use plant_state::alarm_rules::AlarmRule;
    use plant_state::alarms::{AlarmChange, Severity};

    let mut state = State { level: FeatureLevel::V8, ..state_with_fleet() };
    let (number, alarm) = state.alarms.alarms.get_min().cloned().unwrap();
    let rule = AlarmRule {
        selector: Some("station=S1".parse().unwrap()),
        quantity: "pump".into(),
        point_unit: "Hz".into(),
        point_state: "stopped".into(),
        is_upper_limit: false,
        limit: -5_000,
        clears_at: 55_000,
        duration_ms: 1_800_000,
        severity: Severity::Critical,
        only_in_season: true,
        only_while_flowing: false,
        set_by: "li".into(),
        set_at: UnixMillis(31),
    };
    let trouble = plant_state::alarms::Trouble { code: "rule-broken".into(), ..alarm.trouble };
    let changes = vec![
        AlarmChange::OpenAt { trouble: trouble.clone(), is_told: true, opened_at: UnixMillis(32) },
        AlarmChange::Retime { number, since: UnixMillis(33), opened_at: UnixMillis(34) },
        AlarmChange::Remind { number: state.alarms.last_number + 1 },
        AlarmChange::EndAt { number, ended_at: UnixMillis(35) },
        AlarmChange::AddEnded { trouble, opened_at: UnixMillis(29), ended_at: UnixMillis(30) },
    ];
    for (name, entry) in [
        ("set-alarm-rule", Entry::SetAlarmRule { name: "cold".into(), rule: Some(rule) }),
        ("set-alarm-rule remove", Entry::SetAlarmRule { name: "other".into(), rule: None }),
        ("change-alarms of rules", Entry::ChangeAlarms { at: UnixMillis(36), term: None, changes }),
    ] {
        assert_frozen(&format!("entry {name}"), &entry, codec::encode_entry, codec::decode_entry);
        assert_eq!(entry.level(), FeatureLevel::V8);
        common::run(&mut state, &entry);
    }
    assert_frozen("state of version 12 with alarm rules", &state, codec::encode_state, codec::decode_state);
    state.alarm_rules = Default::default();
    assert_eq!(codec::encode_state(&state).unwrap()[6], 12, "an older release knows no reminder");
}

#[test]
fn a_state_with_commands_to_replay_stays_readable_and_is_written_the_same() {
    let mut state = State { level: FeatureLevel::V8, ..state_with_fleet() };
    let commands = state.commands.commands.keys().copied().collect();
    common::run(&mut state, &Entry::ForgetCommands { at: AT, commands });
    assert_eq!(codec::encode_state(&state).unwrap()[6], 12);
    assert_frozen("state of version 12 with commands to replay", &state, codec::encode_state, codec::decode_state);
}

#[test]
fn entries_of_level_9_and_states_of_version_13_stay_readable_and_are_written_the_same() {
    use metering_model::place::{Place, Rename};
    use plant_state::access::{AccessChange, Role, Secret};
    use plant_state::expected::Expected;
    use plant_state::profiles::ProfileChange;
    use plant_state::recovery_key::RecoveryKeyChange;

    let mut state = State { level: FeatureLevel::V9, ..state_with_fleet() };
    let user = |role: Role| {
        let change = AccessChange::SetUser { name: role.name().to_owned(), role, area: None, password: None };
        Entry::ChangeAccess { at: AT, change }
    };
    let key = |change| Entry::ChangeRecoveryKey { change };
    state.profiles.awaited = vec![NodeId(1), NodeId(2), NodeId(9)];
    state.settings.awaited = vec![NodeId(1), NodeId(2)];
    let texts = |key: &str, text: &str| std::collections::BTreeMap::from([(key.to_owned(), text.to_owned())]);
    let settings = plant_state::settings::SettingsChange {
        revision: 0,
        values: plant_state::settings::Values(texts("mysql.retention", "\"30days\"").into()),
        conflicts: texts("backup.keep", "n2 had 3"),
        offered_by: Some(NodeId(2)),
    };
    let profiles = |change| Entry::ChangeProfiles { at: AT, change };
    let offer = |node, text: &str| profiles(ProfileChange::Offer { node, texts: vec![("a".into(), text.into())] });
    let outcome = Outcome::Replaced(CommandId(43));
    let if_unchanged = |expected| Entry::IfUnchanged { expected, entry: Box::new(Entry::ForgetActs { upto: 0 }) };
    let rename = Rename { from: Place::of([("station", "old")]), to: Place::of([("region", "R"), ("station", "new")]) };
    let selectors = vec![("station=old".parse().unwrap(), "station=new".parse().unwrap())];
    for (name, entry) in [
        ("expire-paused", Entry::ExpirePaused { at: UnixMillis(41), asked_before: UnixMillis(1) }),
        ("finish-command replaced", Entry::FinishCommand { at: AT, command: CommandId(42), epoch: Epoch(1), outcome }),
        ("choose-calendar", Entry::ChooseCalendar { at: AT, calendar: state.plant.calendar.clone() }),
        ("change-recovery-key create", key(RecoveryKeyChange::Create(Secret("HEARTH-0123".to_owned())))),
        ("change-recovery-key confirm", key(RecoveryKeyChange::Confirm)),
        ("change-access role metrics", user(Role::Metrics)),
        ("change-access role readings", user(Role::Readings)),
        ("if-unchanged calendar", if_unchanged(Expected::calendar(&state))),
        (
            "if-unchanged policy",
            if_unchanged(Expected::Policy("p".to_owned(), state.plant.policies.values().next().cloned())),
        ),
        ("if-unchanged alarm rule", if_unchanged(Expected::alarm_rule(&state, "r"))),
        (
            "if-unchanged user",
            if_unchanged(Expected::User("li".to_owned(), Some((Role::Clerk, "station=S1".parse().ok())))),
        ),
        ("if-unchanged outlet", if_unchanged(Expected::Outlet("erp".to_owned(), Some(Default::default())))),
        ("if-unchanged fleet rules", if_unchanged(Expected::fleet_rules(&state))),
        ("if-unchanged valve rules", if_unchanged(Expected::valve_rules(&state))),
        ("rename-place", Entry::RenamePlace { at: AT, rename: Box::new(rename), selectors, journal: None }),
        ("change-profiles offer", offer(NodeId(1), "one")),
        ("change-profiles other offer", offer(NodeId(2), "two")),
        ("change-profiles add", profiles(ProfileChange::Add { name: "b".into(), text: "b".into(), by: "li".into() })),
        ("change-profiles remove", profiles(ProfileChange::Remove { name: "b".into(), has_builtin: true })),
        ("change-settings", Entry::ChangeSettings { change: settings }),
        ("if-unchanged profile", if_unchanged(Expected::Profile("a".to_owned(), Some(1)))),
    ] {
        assert_frozen(&format!("entry {name}"), &entry, codec::encode_entry, codec::decode_entry);
        assert_eq!(entry.level(), FeatureLevel::V9, "{name}");
        common::run(&mut state, &entry);
    }

    let (meter, line) = state.registry.all_meters().next().map(|meter| (meter.id, meter.line)).unwrap();
    let node = state.assignment.owner(line).unwrap();
    let epoch = state.assignment.lines[&line].epoch;
    for key in ["running", "replaced", "newest"] {
        let batch = plant_state::batch::NewBatch {
            meters: vec![meter],
            action: Action::ValveClose,
            deadline: AT.plus(1),
            key: key.to_owned(),
            asked_by: "li".to_owned(),
            selector: String::new(),
            interval_ms: 0,
        };
        let reply = common::run(&mut state, &Entry::SubmitBatch { at: AT, batch });
        if let (Reply::Queued(command), "running") = (reply, key) {
            common::run(&mut state, &Entry::StartCommand { at: AT, command, node, epoch });
        }
    }
    let replacements = &state.commands.replacements;
    assert!(!replacements.running.is_empty() && !replacements.counts.is_empty(), "{replacements:?}");
    assert!(state.is_zone_named && state.recovery_key.as_ref().is_some_and(|key| key.is_confirmed));
    assert_eq!((state.profiles.all.len(), state.profiles.conflicts().count()), (2, 1));
    assert_eq!(codec::encode_state(&state).unwrap()[6], 13);
    assert_frozen("state of version 13", &state, codec::encode_state, codec::decode_state);
    assert_frozen("snapshot of version 13", &image(state), codec::encode_snapshot, codec::decode_snapshot);
}

#[test]
fn a_flipped_bit_anywhere_is_refused() {
    let bytes = codec::encode_snapshot(&image(full_state())).unwrap();
    for at in 0..bytes.len() {
        for bit in 0..8 {
            let mut damaged = bytes.clone();
            damaged[at] ^= 1 << bit;
            assert!(codec::decode_snapshot(&damaged).is_err(), "byte {at} bit {bit}");
        }
    }
}

#[test]
fn a_missing_or_added_byte_is_refused() {
    let bytes = codec::encode_entry(&Entry::ExpireCommands { at: AT }).unwrap();
    for length in 0..bytes.len() {
        assert!(codec::decode_entry(&bytes[..length]).is_err(), "{length} bytes");
    }
    assert!(codec::decode_entry(&[bytes, vec![0]].concat()).is_err());
}

#[test]
fn a_sound_envelope_of_another_kind_is_named() {
    let vote = codec::encode_vote(&Vote::new(1, 1)).unwrap();
    let error = codec::decode_entry(&vote).unwrap_err();
    assert_eq!(error.to_string(), "expected entry and found vote");
}

/// An envelope with right checksums around any payload.
fn sealed(kind: Kind, version: u16, payload: &[u8]) -> Vec<u8> {
    let mut bytes = codec::MAGIC.to_vec();
    bytes.extend(kind.number().to_le_bytes());
    bytes.extend(version.to_le_bytes());
    bytes.extend(u32::try_from(payload.len()).unwrap().to_le_bytes());
    bytes.extend(crc32c::crc32c(&bytes).to_le_bytes());
    bytes.extend(crc32c::crc32c(payload).to_le_bytes());
    bytes.extend(payload);
    bytes
}

#[test]
fn a_newer_version_is_named_with_the_remedy() {
    let error = codec::decode_entry(&sealed(Kind::Entry, 3, &[])).unwrap_err();
    assert_eq!(error.to_string(), "entry version 3 is newer than 2, the newest known: upgrade this node");
    let error = codec::decode_state(&sealed(Kind::State, 14, &[])).unwrap_err();
    assert_eq!(error.to_string(), "state version 14 is newer than 13, the newest known: upgrade this node");
}

#[test]
fn an_entry_that_is_recorded_twice_is_refused() {
    let twice = codec::encode_entry(&recorded(recorded(Entry::ExpireCommands { at: AT }))).unwrap();
    let error = codec::decode_entry(&twice).unwrap_err().to_string();
    assert!(error.contains("recorded twice"), "{error}");
}

#[test]
fn bytes_after_the_value_are_refused() {
    let whole = codec::encode_entry(&Entry::ExpireCommands { at: AT }).unwrap();
    let payload = [&whole[codec::HEADER_LEN..], &[0, 0, 0]].concat();
    let error = codec::decode_entry(&sealed(Kind::Entry, 1, &payload)).unwrap_err();
    assert_eq!(error.to_string(), "entry is followed by 3 bytes too many");
}

#[test]
fn a_list_that_claims_more_than_the_bytes_left_is_refused_before_it_is_made_room_for() {
    // Forget commands: variant 23, at 1, then a list of 2^60 commands.
    let payload = [&[23, 1, 253][..], &(1_u64 << 60).to_le_bytes()].concat();
    assert!(matches!(codec::decode_entry(&sealed(Kind::Entry, 1, &payload)), Err(CodecError::Decode { .. })));
}

#[test]
fn an_entry_beyond_the_limit_is_refused_with_the_remedy() {
    let entry = Entry::RemoveLine { name: "x".repeat(codec::ENTRY_LIMIT) };
    let error = codec::encode_entry(&entry).unwrap_err();
    assert!(error.to_string().ends_with("is longer than the limit of 8388608: split it"), "{error}");
}

#[test]
fn an_entry_of_the_smallest_parts_is_readable_up_to_the_limit_also_in_the_log() {
    // 15 bytes: the variant, the moment (9), the count (5).
    let commands = vec![CommandId(1); codec::ENTRY_LIMIT - 15];
    let entry = Entry::ForgetCommands { at: AT, commands };
    let bytes = codec::encode_entry(&entry).unwrap();
    assert_eq!(bytes.len(), codec::HEADER_LEN + codec::ENTRY_LIMIT);
    assert!(codec::decode_entry(&bytes).unwrap() == entry);
    let payload = Payload::Normal(entry);
    assert!(codec::decode_payload(&codec::encode_payload(&payload).unwrap()).unwrap() == payload);
}

#[test]
fn a_state_with_a_name_twice_is_refused() {
    let mut state = full_state();
    let mut twin = state.registry.lines.get(&LineId(1)).unwrap().clone();
    twin.id = LineId(3);
    state.registry.lines.insert(LineId(3), twin);
    let error = codec::decode_state(&codec::encode_state(&state).unwrap()).unwrap_err();
    assert_eq!(error.to_string(), "line name \"l1\" twice is not possible");
}

proptest! {
    #![proptest_config(common::cases(256))]

    #[test]
    fn an_entry_comes_back_as_it_was(entry in entry()) {
        let bytes = codec::encode_entry(&entry).unwrap();
        prop_assert_eq!(codec::decode_entry(&bytes).unwrap(), entry);
    }

    #[test]
    fn a_reachable_state_comes_back_as_it_was_with_its_indexes(steps in steps(0..80)) {
        let mut state = State::default();
        run_all(&mut state, &steps);
        let bytes = codec::encode_state(&state).unwrap();
        let again = codec::decode_state(&bytes).unwrap();
        prop_assert_eq!(again.check(), Ok(()));
        prop_assert_eq!(&again, &state);
        prop_assert_eq!(codec::encode_state(&again).unwrap(), bytes);
    }

    #[test]
    fn any_bytes_give_a_value_or_an_error(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
        decode_as_everything(&bytes);
    }

    #[test]
    fn any_payload_in_a_sound_envelope_gives_a_value_or_an_error(
        payload in proptest::collection::vec(prop_oneof![any::<u8>(), 0..20_u8, 250..=255_u8], 0..200)
    ) {
        for kind in Kind::ALL {
            if payload.len() <= kind.limit() {
                decode_as_everything(&sealed(kind, 1, &payload));
                decode_as_everything(&sealed(kind, 2, &payload));
            }
        }
    }
}

fn decode_as_everything(bytes: &[u8]) {
    drop(codec::decode_entry(bytes));
    drop(codec::decode_reply(bytes));
    drop(codec::decode_payload(bytes));
    drop(codec::decode_raft_entry(bytes));
    drop(codec::decode_membership(bytes));
    drop(codec::decode_vote(bytes));
    drop(codec::decode_log_id(bytes));
    drop(codec::decode_state(bytes));
    drop(codec::decode_snapshot(bytes));
}

#[test]
fn the_entry_that_adopts_changes_stays_readable_and_is_written_the_same() {
    use plant_state::inventory::JournalEntry;

    let entries = vec![JournalEntry::without_file(AT, JournalEntry::SKIP.to_owned())];
    let entry =
        Entry::ChangeInventory { term: None, change: InventoryChange::Adopt { first: 7, entries, last_change: AT.0 } };
    assert_frozen("entry change-inventory adopt", &entry, codec::encode_entry, codec::decode_entry);
    assert_eq!(entry.level(), FeatureLevel::V8);
}
