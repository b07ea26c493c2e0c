//! Scans and traces of lines, with and without meters that are polled.

use std::collections::BTreeSet;
use std::time::Duration;

use base::clock::{Moment, cluster_now};
use meter_protocols::mbus::selection::Selection;
use meter_protocols::scan::{ANYBODY, Method, PRIMARY, Plan, Sighting, UNITS};
use metering_model::meter::{Action, Address, LineId};
use plant_state::command::Outcome;

use super::field::{Field, RequestKind, SimMeter, identity};
use super::test_node::{ME, OTHER, TestNode, is_reading, reason, soon, until};
use crate::scan::{ScanError, ScanUpdate, ScanUpdates};
use crate::trace::{Direction, Purpose};

/// Added to the standard's answer time, so that simulated meters on a busy machine answer in time, ms.
const SLACK_MS: u32 = 100;

/// Only the identifications 1000_0000 to 1000_0099, so that the search is short.
const HUNDRED: Selection = Selection { id: 0x1000_00FF, ..ANYBODY };

fn plan(methods: &[Method]) -> Plan {
    let (methods, hex_digits, most_probes) = (methods.to_vec(), false, 10_000);
    Plan { methods, primary: PRIMARY, units: UNITS, within: ANYBODY, hex_digits, most_probes }
}

/// Orders a scan as soon as the line's task runs.
pub(super) async fn start_scan(node: &TestNode, line: LineId, plan: &Plan) -> ScanUpdates {
    let epoch = node.cluster.epoch(line);
    soon(async {
        loop {
            match node.scan_requests.ask(line, epoch, plan.clone()) {
                Err(ScanError::NotHere(_)) => tokio::time::sleep(Duration::from_millis(1)).await,
                answered => return answered.expect("the line is free"),
            }
        }
    })
    .await
}

/// All updates of a scan, to its end.
pub(super) async fn all_updates(mut reports: ScanUpdates) -> (Vec<Sighting>, Vec<ScanUpdate>) {
    let (mut seen, mut told) = (Vec::new(), Vec::new());
    while let Some(report) = soon(reports.recv()).await {
        let report = report.expect("the scan goes on");
        seen.extend(report.news.clone());
        told.push(report);
    }
    (seen, told)
}

fn found(seen: &[Sighting], method: Method) -> Vec<Address> {
    seen.iter().filter(|s| s.method == method && s.fault.is_none()).map(|s| s.address).collect()
}

#[tokio::test]
async fn a_line_without_registered_meters_is_scanned_by_both_kinds_of_address() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([3, 5, 0x15].map(|n| (n, SimMeter::new(u32::from(n)))));
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = SLACK_MS);
    node.cluster.assign(line, ME);
    node.start();
    let plan = Plan { primary: 1..=22, within: HUNDRED, ..plan(&[Method::Secondary, Method::Primary]) };
    let (seen, told) = all_updates(start_scan(&node, line, &plan).await).await;
    assert_eq!(found(&seen, Method::Primary), [3, 5, 0x15].map(Address::MbusPrimary));
    let secondary: BTreeSet<_> = found(&seen, Method::Secondary).into_iter().collect();
    assert_eq!(secondary, [3, 5, 0x15].map(|n| identity(n).address()).into());
    let last = told.last().expect("a last report");
    assert_eq!((last.over, last.progress.left, last.progress.seen), (Some(true), 0, 6));
}

#[tokio::test]
async fn the_only_meter_of_a_serial_line_is_found_between_its_polls() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(0x55, SimMeter::new(1))]);
    let line = node.cluster.add_line(field.serve_pty(), |_| {});
    let address = Address::Cjt188([0, 0, 0x11, 0x22, 0x33, 0x44, 0x55]);
    node.cluster.add_meter(line, address, 1);
    node.cluster.assign(line, ME);
    node.start();
    let (seen, told) = all_updates(start_scan(&node, line, &plan(&[Method::Cjt188])).await).await;
    assert_eq!(found(&seen, Method::Cjt188), [address]);
    assert_eq!(told.last().and_then(|report| report.over), Some(true));
    let polled = node.records(3, |_| true).await;
    assert!(polled.iter().all(is_reading));
}

#[tokio::test]
async fn a_scan_of_a_busy_line_finds_everybody_and_no_slot_is_missed() {
    let mut node = TestNode::new(|_| {}).with_lease();
    // Identifications in decimal digits: 1000_0001 .. 1000_0009, 1000_0010 .. 1000_0012.
    let all: Vec<u8> = (1..=9).chain(0x10..=0x12).collect();
    let field = Field::new(all.iter().map(|n| (*n, SimMeter::new(u32::from(*n)))));
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = SLACK_MS);
    // Eight are polled every two seconds, two of them by secondary address: these polls undo the scan's selections.
    for n in 1..=6 {
        node.cluster.add_meter(line, Address::MbusPrimary(n), 2);
    }
    for n in 7..=8 {
        node.cluster.add_meter(line, identity(n).address(), 2);
    }
    node.cluster.assign(line, ME);
    let begun = cluster_now();
    node.start();
    // Thirty addresses are silent for 100 ms each: meanwhile a slot of two seconds begins.
    let plan = Plan { primary: 0..=42, within: HUNDRED, ..plan(&[Method::Secondary, Method::Primary]) };
    let (seen, told) = all_updates(start_scan(&node, line, &plan).await).await;
    let secondary: BTreeSet<_> = found(&seen, Method::Secondary).into_iter().collect();
    assert_eq!(secondary, all.iter().map(|n| identity(*n).address()).collect());
    assert_eq!(found(&seen, Method::Primary), all.into_iter().map(Address::MbusPrimary).collect::<Vec<_>>());
    assert!(told.iter().any(|report| report.waiting.is_some()), "that polls go first is told");
    // The first slot may have begun long before its line.
    let polled = node.records(20, |record| record.slot > begun.0).await;
    assert!(polled.iter().all(is_reading), "{:?}", polled.iter().map(reason).collect::<BTreeSet<_>>());
}

#[tokio::test]
async fn a_command_is_done_while_its_line_is_scanned() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(1))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 20);
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    node.start();
    let mut reports = start_scan(&node, line, &plan(&[Method::Primary])).await;
    soon(reports.recv()).await.expect("a report").expect("it goes on");
    let command = node.cluster.submit(meter, Action::ReadNow, 60_000);
    assert!(matches!(node.cluster.outcome(command).await, Outcome::Verified(_)));
    let told = soon(reports.recv()).await.expect("a report").expect("it goes on");
    assert!(told.over.is_none(), "the scan was still under way");
}

#[tokio::test]
async fn a_scan_that_nobody_waits_for_any_more_stops_within_one_probe_and_the_line_is_free() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(1))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 20);
    node.cluster.assign(line, ME);
    node.start();
    let mut reports = start_scan(&node, line, &plan(&[Method::Primary])).await;
    assert_eq!(
        node.scan_requests.ask(line, node.cluster.epoch(line), plan(&[Method::Primary])).err(),
        Some(ScanError::Busy)
    );
    soon(reports.recv()).await.expect("a report").expect("it goes on");
    drop(reports);
    let after = field.requests.borrow().len();
    // The next scan is accepted once that one is over.
    until(|| !matches!(node.scan_requests.ask(line, node.cluster.epoch(line), plan(&[])), Err(ScanError::Busy))).await;
    assert!(field.requests.borrow().len() <= after + 2);
}

#[tokio::test]
async fn a_scan_whose_updates_are_not_read_stands_still_and_polling_goes_on() {
    let mut node = TestNode::new(|config| config.survey.queue = 2).with_lease();
    let field = Field::new([(1, SimMeter::new(1))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = SLACK_MS);
    node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
    node.cluster.assign(line, ME);
    node.start();
    let reports = start_scan(&node, line, &Plan { primary: 1..=12, ..plan(&[Method::Primary]) }).await;
    node.records(4, is_reading).await;
    assert!(field.requests.borrow().iter().all(|request| request.meter < 4), "the scan rests");
    let (seen, told) = all_updates(reports).await;
    assert_eq!(found(&seen, Method::Primary), [Address::MbusPrimary(1)]);
    assert_eq!(told.last().and_then(|report| report.over), Some(true), "and goes on where it stood");
}

#[tokio::test]
async fn a_scan_that_takes_too_long_ends_as_incomplete() {
    let mut node = TestNode::new(|config| config.survey.longest = Duration::from_secs(1)).with_lease();
    let field = Field::new([(1, SimMeter::new(1))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = SLACK_MS);
    node.cluster.assign(line, ME);
    node.start();
    // The meter has the first address; the others are silent until the time is over.
    let plan = Plan { primary: 1..=250, ..plan(&[Method::Primary]) };
    let (seen, told) = all_updates(start_scan(&node, line, &plan).await).await;
    assert_eq!(found(&seen, Method::Primary), [Address::MbusPrimary(1)]);
    assert_eq!(told.last().and_then(|report| report.over), Some(false));
}

#[tokio::test]
async fn a_scan_says_why_it_ends_when_its_line_moves() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(1))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 20);
    node.cluster.assign(line, ME);
    node.start();
    let mut reports = start_scan(&node, line, &plan(&[Method::Primary])).await;
    soon(reports.recv()).await.expect("a report").expect("it goes on");
    node.cluster.revoke(line, Some(OTHER));
    let last = soon(async {
        loop {
            match reports.recv().await {
                Some(Ok(_)) => {}
                end => return end,
            }
        }
    })
    .await;
    assert!(matches!(last, Some(Err(ScanError::Released))), "{last:?}");
}

#[tokio::test]
async fn when_the_lease_ends_a_scan_says_so_and_traces_end() {
    let mut node = TestNode::new(|_| {});
    let (begun, length) = (Moment::now(), Duration::from_secs(2));
    node.lease.renew(begun, length);
    let field = Field::new([(1, SimMeter::new(1))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 20);
    node.cluster.assign(line, ME);
    let mut subscriber = node.traces.subscribe(line).expect("there is room");
    node.start();
    let mut reports = start_scan(&node, line, &plan(&[Method::Primary])).await;
    let why = soon(async {
        loop {
            match reports.recv().await {
                Some(Ok(report)) => assert!(report.over.is_none(), "the lease ends first"),
                Some(Err(why)) => return why,
                None => panic!("it ended without a word"),
            }
        }
    })
    .await;
    assert!(why.to_string().contains("lease"), "{why}");
    soon(async { while subscriber.next().await.is_some() {} }).await;
    let last = field.requests.borrow().last().map(|request| request.at.since(begun));
    assert!(last.is_some_and(|last| last < length), "{last:?}: it was silent before the lease ended");
}

#[tokio::test]
async fn a_scan_of_a_line_that_is_down_or_without_a_lease_says_so_at_once() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([]);
    let endpoint = field.serve_tcp(0);
    if let plant_state::registry::Endpoint::Tcp { port, .. } = &endpoint {
        field.die(*port);
    }
    let line = node.cluster.add_line(endpoint, |_| {});
    node.cluster.assign(line, ME);
    node.start();
    let mut reports = start_scan(&node, line, &plan(&[Method::Primary])).await;
    let told = soon(reports.recv()).await.expect("words").expect_err("it is down");
    assert!(told.to_string().contains("line-down"), "{told}");

    let mut node = TestNode::new(|_| {});
    let field = Field::new([(1, SimMeter::new(1))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    node.cluster.assign(line, ME);
    node.start();
    let mut reports = start_scan(&node, line, &plan(&[Method::Primary])).await;
    let told = soon(reports.recv()).await.expect("words").expect_err("there is no lease");
    assert!(told.to_string().contains("lease"), "{told}");
    assert!(field.requests.borrow().iter().all(|request| request.kind != RequestKind::Reset), "nothing was said");
}

#[tokio::test]
async fn every_byte_of_a_poll_is_traced_with_its_purpose() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(7, SimMeter::new(5_406))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(7), 3_600);
    node.cluster.assign(line, ME);
    let mut subscriber = node.traces.subscribe(line).expect("there is room");
    node.start();
    let (mut said, mut heard) = (Vec::new(), Vec::new());
    // SND_NKE, E5, REQ_UD2, RSP_UD.
    while heard.len() < 30 {
        let piece = soon(subscriber.next()).await.expect("the line is served");
        assert!(matches!(piece.purpose, Purpose::Poll { meter: asked, .. } if asked == meter), "{piece:?}");
        match piece.direction {
            Direction::Sent => said.extend(piece.bytes),
            Direction::Received => heard.extend(piece.bytes),
        }
    }
    assert_eq!(said, [0x10, 0x40, 7, 0x47, 0x16, 0x10, 0x7B, 7, 0x82, 0x16]);
    assert_eq!((heard[0], heard[1], heard.last()), (0xE5, 0x68, Some(&0x16)));
}

#[tokio::test]
async fn bytes_that_nobody_asked_for_are_traced_too() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(1))]);
    field.noise.store(1, std::sync::atomic::Ordering::SeqCst);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    // A line that its owner before did not release is listened to first.
    node.cluster.assign(line, OTHER);
    node.cluster.assign(line, ME);
    node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    let mut subscriber = node.traces.subscribe(line).expect("there is room");
    node.start();
    let piece = soon(subscriber.next()).await.expect("the line is served");
    assert_eq!((piece.direction, piece.purpose, piece.bytes), (Direction::Received, Purpose::Listen, vec![0x55, 0xAA]));
}

#[tokio::test]
async fn the_traces_of_a_released_line_end() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(1))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    let mut subscriber = node.traces.subscribe(line).expect("there is room");
    node.start();
    soon(subscriber.next()).await.expect("the line is served");
    node.cluster.revoke(line, None);
    soon(async { while subscriber.next().await.is_some() {} }).await;
}
