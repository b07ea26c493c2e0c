//! Commands: reads on demand and valves.

use std::sync::atomic::Ordering;
use std::time::Duration;

use api_messages::peer::spool_record::Kind;
use base::clock::cluster_now;
use metering_model::meter::{Action, Address, NodeId, ValveState};
use plant_state::batch::NewBatch;
use plant_state::command::Outcome;
use plant_state::level::FeatureLevel;
use plant_state::registry::Endpoint;
use plant_state::{Entry, Reply};

use super::field::{Field, Request, RequestKind, SimMeter};
use super::test_node::{ME, TestNode, is_reading, reason, soon, until, value};

const LONG: u64 = 600_000;

fn told(requests: &[Request]) -> Vec<(u8, RequestKind)> {
    requests.iter().filter(|r| r.kind != RequestKind::Reset).map(|r| (r.meter, r.kind)).collect()
}

#[tokio::test]
async fn a_valve_command_goes_before_the_polls_and_is_read_back_until_it_is_seen() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let sims = (1..=5).map(|n| (n, SimMeter { travel_reads: 2, ..SimMeter::new(10) }));
    let field = Field::new(sims);
    field.held.store(true, Ordering::SeqCst);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 20_000);
    let meters: Vec<_> = (1..=5).map(|n| node.cluster.add_meter(line, Address::MbusPrimary(n), 3_600)).collect();
    node.cluster.assign(line, ME);
    node.start();
    let mut requests = field.requests.subscribe();
    soon(requests.wait_for(|all| !all.is_empty())).await.unwrap();

    let command = node.cluster.submit(meters[2], Action::ValveClose, LONG);
    node.cluster.proposed(|entry| matches!(entry, Entry::StartCommand { .. })).await;
    // The command can only be sent after the running exchange. By then its start has to be accepted.
    tokio::time::sleep(Duration::from_millis(20)).await;
    field.held.store(false, Ordering::SeqCst);
    assert_eq!(node.cluster.outcome(command).await, Outcome::Verified("closed".to_owned()));
    node.records(5, is_reading).await;

    let told = told(&field.requests.borrow());
    assert_eq!(told[..2], [(1, RequestKind::Read), (3, RequestKind::Valve(ValveState::Closed))]);
    let reads_of_third = told.iter().filter(|request| **request == (3, RequestKind::Read)).count();
    assert!(reads_of_third >= 3, "closed was reported before it was seen: {told:?}");
    assert_eq!(node.metrics.report().exchanges, told.len() as u64);
}

#[tokio::test]
async fn due_polls_take_turns_with_reads_of_a_moving_valve() {
    let mut node = TestNode::new(|config| config.commands.read_back_every = Duration::ZERO).with_lease();
    let field = Field::new((1..=4).map(|n| (n, SimMeter { travel_reads: 6, ..SimMeter::new(10) })));
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meters: Vec<_> = (1..=4).map(|n| node.cluster.add_meter(line, Address::MbusPrimary(n), 3_600)).collect();
    let command = node.cluster.submit(meters[3], Action::ValveClose, LONG);
    node.cluster.assign(line, ME);
    node.start();
    node.cluster.outcome(command).await;
    let polled = told(&field.requests.borrow()).iter().filter(|(meter, _)| *meter < 4).count();
    assert_eq!(polled, 3, "polls starved while a valve travelled");
}

#[tokio::test]
async fn a_valve_that_does_not_move_is_reported_as_still_open() {
    let mut node = TestNode::new(|config| config.commands.valve_travel = Duration::from_millis(300)).with_lease();
    let field = Field::new([(1, SimMeter { travel_reads: u32::MAX, ..SimMeter::new(10) })]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    node.start();
    let command = node.cluster.submit(meter, Action::ValveClose, LONG);
    assert_eq!(node.cluster.outcome(command).await, Outcome::Failed("still open after 0 s".to_owned()));
}

#[tokio::test]
async fn a_read_now_is_stored_apart_from_the_slots_and_reported_in_words() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(5_406))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    node.start();
    node.record(is_reading).await;
    let command = node.cluster.submit(meter, Action::ReadNow, LONG);
    assert_eq!(node.cluster.outcome(command).await, Outcome::Verified("energy 5406 kWh (mbus-generic)".to_owned()));
    let record = node.record(|r| r.kind() == Kind::OnDemand).await;
    let asked = node.cluster.applied.borrow().state.commands.commands[&command].requested_at;
    assert_eq!((record.command, record.slot), (command.0, asked.0));
    assert_eq!(value(&record, 1), Some(5_406 * 3_600_000));
    assert_eq!(node.metrics.report().exchanges, 2);
}

#[tokio::test]
async fn a_command_to_a_meter_that_does_not_answer_fails_after_its_attempts() {
    let mut node = TestNode::new(|config| config.commands.attempts = 3).with_lease();
    let field = Field::new([(1, SimMeter { mute: true, ..SimMeter::new(10) })]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.apply(&Entry::SetMeterEnabled { at: cluster_now(), name: "meter 1".to_owned(), enabled: false });
    node.cluster.assign(line, ME);
    node.start();
    let command = node.cluster.submit(meter, Action::ReadNow, LONG);
    assert_eq!(node.cluster.outcome(command).await, Outcome::Failed("no-answer after 3 attempts".to_owned()));
    assert_eq!(field.requests.borrow().len(), 3);
}

#[tokio::test]
async fn however_many_commands_wait_for_a_silent_meter_those_for_others_are_carried_out() {
    let mut node = TestNode::new(|config| config.commands.attempt_pause = Duration::from_secs(60)).with_lease();
    let field = Field::new([(2, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let [silent, other] = [1, 2].map(|n| node.cluster.add_meter(line, Address::MbusPrimary(n), 3_600));
    for n in 0..100 {
        node.cluster.submit(silent, Action::ValveOpen, LONG + n);
    }
    let command = node.cluster.submit(other, Action::ReadNow, LONG);
    node.cluster.assign(line, ME);
    node.start();
    assert!(matches!(node.cluster.outcome(command).await, Outcome::Verified(_)));
}

#[tokio::test]
async fn due_polls_take_turns_with_commands_that_get_no_answer() {
    const SILENT: u8 = 1;
    const HEALTHY: u8 = 2;
    let mut node = TestNode::new(|config| {
        config.commands.attempts = u32::MAX;
        config.commands.attempt_pause = Duration::ZERO;
    })
    .with_lease();
    let field = Field::new([(SILENT, SimMeter { mute: true, ..SimMeter::new(10) }), (HEALTHY, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let silent = node.cluster.add_meter(line, Address::MbusPrimary(SILENT), 3_600);
    node.cluster.add_meter(line, Address::MbusPrimary(HEALTHY), 1);
    node.cluster.apply(&Entry::SetMeterEnabled { at: cluster_now(), name: "meter 1".to_owned(), enabled: false });
    node.cluster.submit(silent, Action::ReadNow, LONG);
    node.cluster.assign(line, ME);
    node.start();

    let has_poll_between_attempts = |requests: &Vec<Request>| {
        let mut rest = requests.iter();
        [SILENT, HEALTHY, SILENT].into_iter().all(|meter| rest.any(|request| request.meter == meter))
    };
    let mut requests = field.requests.subscribe();
    assert!(soon(requests.wait_for(has_poll_between_attempts)).await.is_ok());
}

#[tokio::test]
async fn a_valve_that_waits_for_a_second_person_does_not_move_before_the_batch_is_resumed() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new((1..=2).map(|n| (n, SimMeter::new(10))));
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meters: Vec<_> = (1..=2).map(|n| node.cluster.add_meter(line, Address::MbusPrimary(n), 3_600)).collect();
    node.cluster.assign(line, ME);
    node.start();
    let at = cluster_now();
    let batch = NewBatch {
        meters: vec![meters[0]],
        action: Action::ValveClose,
        deadline: at.plus(LONG),
        key: "close".to_owned(),
        asked_by: "li".to_owned(),
        selector: String::new(),
        interval_ms: 0,
    };
    let Reply::Queued(waiting) = node.cluster.apply(&Entry::SubmitPausedBatch { at, batch }) else { panic!("refused") };
    // It was asked for later, and would have come after the other one.
    let read = node.cluster.submit(meters[1], Action::ReadNow, LONG);
    node.cluster.outcome(read).await;
    assert!(!told(&field.requests.borrow()).contains(&(1, RequestKind::Valve(ValveState::Closed))));
    node.cluster.apply(&Entry::PauseBatch { at: cluster_now(), batch: waiting, paused: false });
    assert_eq!(node.cluster.outcome(waiting).await, Outcome::Verified("closed".to_owned()));
}

#[tokio::test]
async fn a_valve_command_without_an_answer_is_not_sent_again_once_a_newer_one_has_come() {
    let mut node = TestNode::new(|config| config.commands.attempts = u32::MAX).with_lease();
    let field = Field::new([(1, SimMeter { mute: true, ..SimMeter::new(10) })]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.apply(&Entry::RaiseLevel { level: FeatureLevel::NEWEST, nodes: (1..9).map(NodeId).collect() });
    node.cluster.apply(&Entry::SetMeterEnabled { at: cluster_now(), name: "meter 1".to_owned(), enabled: false });
    let close = node.cluster.submit(meter, Action::ValveClose, LONG);
    node.cluster.assign(line, ME);
    node.start();
    soon(field.requests.subscribe().wait_for(|all| !all.is_empty())).await.unwrap();

    let at = cluster_now();
    let batch = NewBatch {
        meters: vec![meter],
        action: Action::ValveOpen,
        deadline: at.plus(LONG),
        key: "open".to_owned(),
        asked_by: "li".to_owned(),
        selector: String::new(),
        interval_ms: 0,
    };
    let Reply::Queued(open) = node.cluster.apply(&Entry::SubmitBatch { at, batch }) else { panic!("refused") };
    assert_eq!(node.cluster.outcome(close).await, Outcome::replaced_while_running(open));
    node.cluster.proposed(|entry| matches!(entry, Entry::StartCommand { command, .. } if *command == open)).await;
}

#[tokio::test]
async fn a_command_past_its_deadline_is_neither_started_nor_sent() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    let late = node.cluster.submit(meter, Action::ValveClose, 0);
    tokio::time::sleep(Duration::from_millis(5)).await;
    node.cluster.assign(line, ME);
    node.start();
    node.record(is_reading).await;
    node.cluster.apply(&Entry::ExpireCommands { at: cluster_now() });
    assert_eq!(node.cluster.outcome(late).await, Outcome::Expired);
    assert_eq!(told(&field.requests.borrow()), [(1, RequestKind::Read)]);
}

#[tokio::test]
async fn a_command_left_running_by_an_earlier_owner_is_started_again() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    let command = node.cluster.submit(meter, Action::ValveClose, LONG);
    let epoch = node.cluster.epoch(line);
    node.cluster.apply(&Entry::StartCommand { at: cluster_now(), command, node: ME, epoch });
    node.cluster.leaderless.store(2, Ordering::SeqCst);
    node.start();
    assert_eq!(node.cluster.outcome(command).await, Outcome::Verified("closed".to_owned()));
    let starts = node.cluster.applied.borrow().state.commands.commands[&command].starts.len();
    assert_eq!(starts, 2);
}

#[tokio::test]
async fn a_command_for_a_line_that_is_down_stays_queued_and_runs_when_the_line_is_up() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    let endpoint = field.serve_tcp(0);
    let Endpoint::Tcp { port, .. } = endpoint else { panic!("no gateway") };
    let line = node.cluster.add_line(endpoint, |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    field.die(port);
    node.cluster.assign(line, ME);
    node.start();
    until(|| node.metrics.report().lines_down > 0).await;
    // So that nothing is due on the line any more.
    node.cluster.apply(&Entry::SetMeterEnabled { at: cluster_now(), name: "meter 1".to_owned(), enabled: false });
    node.record(|r| reason(r) == "disabled").await;
    let command = node.cluster.submit(meter, Action::ReadNow, LONG);
    let early = tokio::time::timeout(Duration::from_millis(200), node.cluster.proposed(|_| true)).await;
    assert!(early.is_err(), "started on a line that is down");
    field.serve_tcp(port);
    assert_eq!(node.cluster.outcome(command).await, Outcome::Verified("energy 10 kWh (mbus-generic)".to_owned()));
}
