//! Readings and missed slots, from the channel into the spool; also while the spool fills up.

use std::sync::Arc;

use api_messages::peer::spool_record::{Content, Kind};
use api_messages::peer::{SpoolRecord, SpooledMiss};
use base::config::WhenFull;
use bytesize::ByteSize;
use cluster::capacity::ReadMethod;
use metering_model::meter::{Action, Address, LineId, MeterId, Quality};
use plant_state::command::Outcome;
use plant_state::level::FeatureLevel;
use plant_state::profiles::ProfileChange;
use plant_state::registry::Endpoint;
use plant_state::{Entry, UnixMillis};
use spool::SpoolLevel;

use super::field::{Field, RequestKind, SimMeter, mbus_reading};
use super::test_node::{ME, OTHER, TestNode, is_reading, reason, soon, until, value};

const ENERGY: u32 = 1;
const VOLUME: u32 = 3;
const SUPPLY: u32 = 6;

fn cjt188(last: u8) -> Address {
    Address::Cjt188([0, 0, 0x11, 0x22, 0x33, 0x44, last])
}

/// The bytes that a missed slot keeps.
fn heard(record: &SpoolRecord) -> Vec<u8> {
    match &record.content {
        Some(Content::Miss(miss)) => miss.raw.clone(),
        _ => Vec::new(),
    }
}

fn port(endpoint: &Endpoint) -> u16 {
    match endpoint {
        Endpoint::Tcp { port, .. } => *port,
        other => panic!("{other} has no port number"),
    }
}

#[tokio::test]
async fn readings_of_two_dialects_over_a_gateway_and_a_serial_port_arrive_with_exact_values() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let (gateway, serial) = (Field::new([(7, SimMeter::new(5_406))]), Field::new([(0x55, SimMeter::new(54_060))]));
    let mbus_line = node.cluster.add_line(gateway.serve_tcp(0), |_| {});
    let cjt188_line = node.cluster.add_line(serial.serve_pty(), |_| {});
    let mbus = node.cluster.add_meter(mbus_line, Address::MbusPrimary(7), 3_600);
    let chinese = node.cluster.add_meter(cjt188_line, cjt188(0x55), 3_600);
    node.cluster.assign(mbus_line, ME);
    node.cluster.assign(cjt188_line, ME);
    node.start();

    let record = node.record(|r| r.meter == mbus.0).await;
    assert_eq!(value(&record, ENERGY), Some(5_406 * 3_600_000));
    assert_eq!((record.line, record.epoch, record.node, record.attempts), (mbus_line.0, 1, 1, 1));
    assert_eq!((record.kind(), record.command), (Kind::Scheduled, 0));
    assert!(record.slot % 3_600_000 == 0 && record.slot <= record.at && record.at < record.slot + 3_660_000);

    let record = node.record(|r| r.meter == chinese.0).await;
    assert_eq!(value(&record, ENERGY), Some(54_060 * 36_000));
    assert_eq!(value(&record, VOLUME), Some(1_234_560_000));
    assert_eq!(value(&record, SUPPLY), Some(65_320));
    until(|| node.metrics.report().readings_accepted == 2).await;
    assert_eq!(node.metrics.report().lines_open, 2);
}

#[tokio::test]
async fn a_slot_is_read_once() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
    node.cluster.assign(line, ME);
    node.start();
    let records = node.records(3, |r| r.meter == meter.0 && is_reading(r)).await;
    let slots: Vec<_> = records.iter().map(|r| r.slot).collect();
    assert_eq!(slots, [slots[0], slots[0] + 1_000, slots[0] + 2_000]);
}

#[tokio::test]
async fn a_bad_checksum_is_tried_again_within_the_slot() {
    let mut node = TestNode::new(|_| {}).with_lease();
    // An exchange itself asks again once: two wrong answers use up one attempt.
    let field = Field::new([(1, SimMeter { spoil: 2, ..SimMeter::new(10) })]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    node.start();
    let record = node.record(|r| r.meter == meter.0).await;
    assert_eq!((value(&record, ENERGY), record.attempts), (Some(10 * 3_600_000), 2));
}

#[tokio::test]
async fn a_slot_without_a_sound_answer_is_missed_with_the_fault_and_the_attempts() {
    let mut node = TestNode::new(|config| config.polling.attempts_per_slot = 2).with_lease();
    let field = Field::new([(1, SimMeter { spoil: u32::MAX, ..SimMeter::new(10) })]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 0);
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 2);
    node.cluster.assign(line, ME);
    node.start();
    let records = node.records(2, |r| r.meter == meter.0).await;
    assert_eq!((reason(&records[1]), records[1].attempts), ("bad-checksum", 2));
}

#[tokio::test]
async fn a_missed_slot_keeps_what_was_heard_instead_of_an_answer() {
    let mut node = TestNode::new(|config| config.polling.attempts_per_slot = 1).with_lease();
    let field = Field::new([
        (1, SimMeter { spoil: u32::MAX, ..SimMeter::new(10) }),
        (2, SimMeter { mute: true, ..SimMeter::new(1) }),
    ]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 0);
    let spoilt = node.cluster.add_meter(line, Address::MbusPrimary(1), 2);
    let silent = node.cluster.add_meter(line, Address::MbusPrimary(2), 2);
    node.cluster.assign(line, ME);
    node.start();
    let kept = heard(&node.record(|r| r.meter == spoilt.0 && reason(r) == "bad-checksum").await);
    assert_eq!((kept.first(), kept.last()), (Some(&0x68), Some(&0x16)), "{kept:02X?}");
    let record = node.record(|r| r.meter == silent.0 && reason(r) == "no-answer").await;
    // The meter does not even acknowledge.
    assert!(heard(&record).is_empty());
}

#[tokio::test]
async fn a_slot_answered_from_another_address_is_missed_and_keeps_the_frame() {
    let mut node = TestNode::new(|config| config.polling.attempts_per_slot = 1).with_lease();
    let field = Field::new([(1, SimMeter { answers_as: Some(9), ..SimMeter::new(10) })]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 0);
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 2);
    node.cluster.assign(line, ME);
    node.start();
    let record = node.record(|r| r.meter == meter.0).await;
    assert_eq!(reason(&record), "wrong-meter");
    assert_eq!(heard(&record).get(5), Some(&9));
    let Some(Content::Miss(miss)) = &record.content else { unreachable!("it is a miss") };
    assert_eq!((miss.identity.as_str(), miss.detail.as_str()), ("100000012C2D0104", "100000012C2D0104 answered"));
}

#[tokio::test]
async fn a_reading_with_a_wrong_clock_is_marked_and_keeps_its_values() {
    let mut node = TestNode::new(|_| {}).with_lease();
    // These meters always show the 15th of January 2026.
    let field = Field::new([(0x55, SimMeter::new(54_060))]);
    let line = node.cluster.add_line(field.serve_pty(), |_| {});
    node.cluster.add_meter(line, cjt188(0x55), 3_600);
    node.cluster.assign(line, ME);
    node.start();
    let record = node.record(is_reading).await;
    let Some(Content::Reading(reading)) = &record.content else { unreachable!("it is a reading") };
    assert_eq!(Quality(reading.quality).words(), ["clock-off"]);
    assert_eq!(value(&record, ENERGY), Some(54_060 * 36_000));
    assert_ne!(reading.shape, 0);
}

#[tokio::test]
async fn a_line_whose_gateway_dies_is_down_and_is_read_again_when_it_is_back() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    let endpoint = field.serve_tcp(0);
    let line = node.cluster.add_line(endpoint.clone(), |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
    node.cluster.assign(line, ME);
    node.start();
    node.record(is_reading).await;

    field.die(port(&endpoint));
    let missed = node.record(|r| reason(r) == "line-down").await;
    assert_eq!(missed.meter, meter.0);
    assert_eq!((node.metrics.report().lines_down, node.metrics.report().lines_open), (1, 0));

    field.serve_tcp(port(&endpoint));
    let back = node.record(|r| is_reading(r) && r.slot > missed.slot).await;
    assert_eq!(value(&back, ENERGY), Some(10 * 3_600_000));
    assert_eq!((node.metrics.report().lines_down, node.metrics.report().lines_open), (0, 1));
}

#[tokio::test]
async fn silent_meters_do_not_delay_live_ones() {
    let mut node = TestNode::new(|config| config.polling.silent_after = 1).with_lease();
    let dead = (2..=5).map(|n| (n, SimMeter { mute: true, ..SimMeter::new(1) }));
    let field = Field::new(dead.chain([(9, SimMeter::new(10))]));
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 200);
    let meters: Vec<_> = (2..=5).map(|n| node.cluster.add_meter(line, Address::MbusPrimary(n), 1)).collect();
    let live = node.cluster.add_meter(line, Address::MbusPrimary(9), 1);
    node.cluster.assign(line, ME);
    node.start();
    node.record(|r| reason(r) == "silent-backoff" && r.meter == meters[3].0).await;
    let from = base::clock::cluster_now().0;
    let records = node.records(4, |r| r.meter == live.0 && r.slot > from).await;
    for record in &records {
        assert!(is_reading(record), "a live meter was missed: {}", reason(record));
        assert!(record.at - record.slot < 900, "a live meter waited {} ms", record.at - record.slot);
    }
    assert!(records.windows(2).all(|pair| pair[1].slot == pair[0].slot + 1_000));
}

#[tokio::test]
async fn new_meters_are_read_over_the_channel_that_is_open() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10)), (2, SimMeter::new(20))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    node.start();
    node.record(is_reading).await;
    let second = node.cluster.add_meter(line, Address::MbusPrimary(2), 3_600);
    node.record(|r| r.meter == second.0 && is_reading(r)).await;
    assert_eq!(*field.connections.borrow(), 1);
    let first: Vec<_> =
        field.requests.borrow().iter().filter(|r| r.meter == 1 && r.kind == RequestKind::Read).copied().collect();
    assert_eq!(first.len(), 1, "a slot that was read is read again after an import");
}

#[tokio::test]
async fn a_line_whose_channel_changes_is_served_over_the_new_one() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let (old, new) = (Field::new([(1, SimMeter::new(10))]), Field::new([(1, SimMeter::new(11))]));
    let line = node.cluster.add_line(old.serve_tcp(0), |_| {});
    node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
    node.cluster.assign(line, ME);
    node.start();
    node.record(is_reading).await;
    let mut spec = node.cluster.applied.borrow().state.registry.lines[&line].spec.clone();
    spec.endpoint = new.serve_tcp(0);
    let at = base::clock::cluster_now();
    node.cluster.apply(&plant_state::Entry::ImportLines { at, lines: vec![spec] });
    let record = node.record(|r| value(r, ENERGY) == Some(11 * 3_600_000)).await;
    assert_eq!(record.epoch, 1, "a new channel is no new ownership");
    let mut connections = old.connections.subscribe();
    soon(connections.wait_for(|n| *n == 0)).await.unwrap();
}

#[tokio::test]
async fn a_line_of_another_node_is_left_alone() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let (theirs, mine) = (Field::new([(1, SimMeter::new(10))]), Field::new([(1, SimMeter::new(10))]));
    for (field, owner) in [(&theirs, OTHER), (&mine, ME)] {
        let line = node.cluster.add_line(Arc::clone(field).serve_tcp(0), |_| {});
        node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
        node.cluster.assign(line, owner);
    }
    node.start();
    node.records(2, is_reading).await;
    assert_eq!(*theirs.connections.borrow(), 0);
}

#[tokio::test]
async fn connections_leave_from_the_configured_address() {
    let source = std::net::IpAddr::from([127, 0, 0, 42]);
    let mut node = TestNode::new(|config| config.polling.source = Some(source)).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    node.start();
    node.record(is_reading).await;
    assert_eq!(*field.peers.lock().unwrap(), [source]);
}

#[tokio::test]
async fn the_estimated_time_of_a_read_at_2400_bit_s_is_off_by_at_most_a_fifth() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let sims = || (1..=6).map(|n| (n, SimMeter::new(1_000)));
    let (gateway, serial) = (Field::new(sims()), Field::new(sims()));
    for field in [&gateway, &serial] {
        field.baud.store(2_400, std::sync::atomic::Ordering::SeqCst);
    }
    let mbus = node.cluster.add_line(gateway.serve_tcp(0), |spec| (spec.baud, spec.extra_answer_ms) = (2_400, 0));
    let chinese = node.cluster.add_line(serial.serve_pty(), |spec| (spec.baud, spec.extra_answer_ms) = (2_400, 0));
    for n in 1..=6 {
        node.cluster.add_meter(mbus, Address::MbusPrimary(n), 3_600);
        node.cluster.add_meter(chinese, cjt188(n), 3_600);
    }
    node.cluster.assign(mbus, ME);
    node.cluster.assign(chinese, ME);
    node.start();
    node.records(12, is_reading).await;
    let spec = |line| node.cluster.applied.borrow().state.registry.lines[&line].spec.clone();
    let answer = mbus_reading(1, &mut SimMeter::new(1_000)).unwrap().len() as u64;
    for (line, ask, estimate) in [
        (mbus, ReadMethod::MbusPrimary, ReadMethod::MbusPrimary.estimated_ms_of(&spec(mbus), answer)),
        (chinese, ReadMethod::Cjt188, ReadMethod::Cjt188.estimated_ms(&spec(chinese))),
    ] {
        let took = node.measured.read_ms(line, ask).unwrap();
        println!("{ask:?}: {took} ms, thought to take {estimate} ms");
        assert!(took.abs_diff(estimate) * 5 <= took, "{ask:?} takes {took} ms and not {estimate}");
    }
}

/// A node whose spool takes 95,000 bytes of readings and 5,000 of missed slots, and holds a missed slot of `bytes`.
async fn filled(bytes: usize, when_full: WhenFull) -> TestNode {
    let node = TestNode::new(|config| {
        config.spool.max_bytes = ByteSize(100_000);
        config.spool.when_full = when_full;
    });
    let content = Content::Miss(SpooledMiss { detail: "x".repeat(bytes), ..SpooledMiss::default() });
    let at = base::clock::cluster_now().0;
    node.spool.append(&SpoolRecord { at, content: Some(content), ..SpoolRecord::default() }).await.unwrap();
    node.with_lease()
}

/// A line with a meter read every second.
fn with_meter(node: &TestNode, field: &Arc<Field>) -> (LineId, MeterId) {
    let line = node.cluster.add_line(Arc::clone(field).serve_tcp(0), |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
    node.cluster.assign(line, ME);
    (line, meter)
}

#[tokio::test]
async fn near_the_limit_of_the_spool_a_read_now_fails_with_that_reason_and_polls_go_on() {
    let mut node = filled(70_000, WhenFull::SlowDown).await;
    let field = Field::new([(1, SimMeter::new(10))]);
    let (_, meter) = with_meter(&node, &field);
    node.start();
    node.records(2, is_reading).await;
    let command = node.cluster.submit(meter, Action::ReadNow, 600_000);
    let outcome = node.cluster.outcome(command).await;
    let Outcome::Failed(text) = &outcome else { panic!("{outcome:?}") };
    assert!(text.contains("of 95000 bytes") && text.contains("bring the database back"), "{text}");
    assert_eq!(node.metrics.report().spool_level, SpoolLevel::NoReadNow.number());
    assert_eq!(node.metrics.report().slots_passed_over, 0);
    node.spool.acknowledge(node.spool.id(), 1).await.unwrap();
    let command = node.cluster.submit(meter, Action::ReadNow, 600_001);
    let outcome = node.cluster.outcome(command).await;
    assert!(matches!(outcome, Outcome::Verified(_)), "{outcome:?}");
}

#[tokio::test]
async fn nearer_to_the_limit_a_meter_is_read_in_one_of_four_slots_and_the_others_are_missed_with_that_reason() {
    let mut node = filled(81_000, WhenFull::SlowDown).await;
    let field = Field::new([(1, SimMeter::new(10))]);
    let (_, meter) = with_meter(&node, &field);
    node.start();
    let records = node.records(9, |record| record.meter == meter.0).await;
    let read: Vec<_> = records.iter().map(|record| if is_reading(record) { "read" } else { reason(record) }).collect();
    let first = read.iter().position(|end| *end == "read").unwrap();
    let expected = (0..9).map(|n| if n % 4 == first % 4 { "read" } else { "spool-pressure" });
    assert_eq!(read, expected.collect::<Vec<_>>());
    assert!(node.metrics.report().slots_passed_over >= 6);
}

#[tokio::test]
async fn at_the_limit_no_meter_is_read_and_every_slot_is_missed_while_valves_still_move() {
    let mut node = filled(95_000, WhenFull::SlowDown).await;
    let field = Field::new([(1, SimMeter::new(10))]);
    let (_, meter) = with_meter(&node, &field);
    node.start();
    let marks = node.records(3, |record| record.meter == meter.0).await;
    assert_eq!(marks.iter().map(reason).collect::<Vec<_>>(), ["spool-pressure"; 3]);
    assert_eq!(field.requests.borrow().iter().filter(|r| r.kind == RequestKind::Read).count(), 0);
    let command = node.cluster.submit(meter, Action::ValveClose, 600_000);
    assert_eq!(node.cluster.outcome(command).await, Outcome::Verified("closed".to_owned()));
    node.spool.acknowledge(node.spool.id(), 1).await.unwrap();
    node.record(is_reading).await;
}

#[tokio::test]
async fn with_when_full_stop_a_line_waits_at_the_limit_with_its_reading_until_there_is_room() {
    let mut node = filled(95_000, WhenFull::Stop).await;
    let field = Field::new([(1, SimMeter::new(10))]);
    with_meter(&node, &field);
    node.start();
    let mut requests = field.requests.subscribe();
    soon(requests.wait_for(|all| all.iter().any(|r| r.kind == RequestKind::Read))).await.unwrap();
    until(|| node.spool.pressure().level == SpoolLevel::MissedSlotsOnly).await;
    assert_eq!(node.spool.pressure().records, 1, "nothing is accepted");
    node.spool.acknowledge(node.spool.id(), 1).await.unwrap();
    node.record(is_reading).await;
}

#[tokio::test]
async fn a_new_profile_is_used_on_a_running_line_and_ends_the_backoff_of_its_silent_meters() {
    const TENFOLD: &str = "name = 'mbus-generic'\ndialect = 'mbus'\nsource = 's'\n\
                           column = [{ quantity = 'energy', record = 'energy', scale = '10' }]";
    let mut node = TestNode::new(|config| config.polling.silent_after = 1).with_lease();
    let change = |change| Entry::ChangeProfiles { at: UnixMillis(1), change };
    node.cluster.apply(&Entry::RaiseLevel { level: FeatureLevel::V9, nodes: vec![ME, OTHER] });
    node.cluster.apply(&change(ProfileChange::Offer { node: ME, texts: Vec::new() }));
    let field = Field::new([(1, SimMeter::new(7))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let answering = node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
    let silent = node.cluster.add_meter(line, Address::MbusPrimary(2), 1);
    node.cluster.assign(line, ME);
    node.start();
    // It is skipped in one slot, then in three, and then in seven.
    let is_skipped = |record: &SpoolRecord| record.meter == silent.0 && reason(record) == "silent-backoff";
    let first_of_seven = node.records(5, is_skipped).await.pop().expect("five records").slot;

    let add = ProfileChange::Add { name: "mbus-generic".to_owned(), text: TENFOLD.to_owned(), by: "li".to_owned() };
    node.cluster.apply(&change(add));
    node.record(|r| r.meter == answering.0 && value(r, ENERGY) == Some(70 * 3_600_000)).await;
    let asked = node.record(|r| r.meter == silent.0 && r.slot > first_of_seven && !is_skipped(r)).await;
    assert!(asked.slot < first_of_seven + 7_000, "{asked:?}");
}
