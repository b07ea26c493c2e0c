//! When a line may be spoken on: it is taken, released, silent without a lease, and cut when the runtime stands still.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use base::clock::Moment;
use base::config::Config;
use base::metrics::Metrics;
use cluster::lease::NodeLease;
use metering_model::meter::{Address, Epoch};
use plant_state::assignment::Phase;
use plant_state::registry::{Endpoint, LineSpec, Parity, StopBits};
use plant_state::{Entry, UnixMillis};

use super::field::{Field, RequestKind, SimMeter};
use super::test_node::{ME, OTHER, TestNode, is_reading, is_release, reason, soon, until};
use crate::dialin::ConnectedUnits;
use crate::handover::{Handover, LineProgress};
use crate::transport::Link;
use crate::watchdog::{OpenChannels, Watchdog};

/// 500 ms and 291 characters at 115200 bit/s.
const LONGEST_REPLY: Duration = Duration::from_millis(520);

#[tokio::test]
async fn a_revoked_line_is_released_only_after_the_running_exchange() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    field.held.store(true, Ordering::SeqCst);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 20_000);
    node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    node.cluster.leaderless.store(2, Ordering::SeqCst);
    node.start();
    let mut requests = field.requests.subscribe();
    soon(requests.wait_for(|all| !all.is_empty())).await.unwrap();

    node.cluster.revoke(line, Some(OTHER));
    let early = tokio::time::timeout(Duration::from_millis(300), node.cluster.proposed(is_release)).await;
    assert!(early.is_err(), "released while an exchange ran");

    field.held.store(false, Ordering::SeqCst);
    node.cluster.proposed(is_release).await;
    node.record(is_reading).await;
    let mut connections = field.connections.subscribe();
    soon(connections.wait_for(|n| *n == 0)).await.unwrap();
    let owned = node.cluster.applied.borrow().state.assignment.lines[&line].clone();
    assert_eq!((owned.phase, owned.epoch, owned.was_released), (Phase::Held { node: OTHER }, Epoch(2), true));
}

#[tokio::test]
async fn a_line_is_not_released_while_the_reply_to_a_retry_is_under_way() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| (spec.repeats, spec.extra_answer_ms) = (9, 500));
    node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    field.late_reads.store(1, Ordering::SeqCst);
    field.baud.store(4_800, Ordering::SeqCst);
    node.start();
    let mut requests = field.requests.subscribe();
    soon(requests.wait_for(|all| !all.is_empty())).await.unwrap();

    node.cluster.revoke(line, Some(OTHER));
    node.cluster.proposed(is_release).await;
    let released_at = Moment::now();
    let mut connections = field.connections.subscribe();
    soon(connections.wait_for(|n| *n == 0)).await.unwrap();
    node.record(is_reading).await;
    assert!(field.requests.borrow().iter().filter(|r| r.kind == RequestKind::Read).count() >= 2, "no retry");
    assert!(*field.last_reply.lock().unwrap() < released_at, "released while the meter replied");
}

#[tokio::test]
async fn a_slot_that_passes_while_late_replies_are_awaited_is_missed_for_the_handover() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter { mute: true, ..SimMeter::new(10) })]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| (spec.repeats, spec.extra_answer_ms) = (0, 1_500));
    node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
    node.cluster.assign(line, ME);
    node.start();
    let mut requests = field.requests.subscribe();
    soon(requests.wait_for(|all| !all.is_empty())).await.unwrap();
    let revoked_at = base::clock::cluster_now();
    node.cluster.revoke(line, Some(OTHER));
    node.record(|record| record.slot > revoked_at.0 && reason(record) == "no-owner").await;
}

#[tokio::test]
async fn a_line_whose_connection_is_lost_in_an_exchange_is_released_after_the_longest_reply() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter { mute: true, ..SimMeter::new(10) })]);
    let endpoint = field.serve_tcp(0);
    let Endpoint::Tcp { port, .. } = endpoint else { unreachable!() };
    let line = node.cluster.add_line(endpoint, |spec| (spec.repeats, spec.extra_answer_ms) = (250, 0));
    node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    node.start();
    let mut requests = field.requests.subscribe();
    soon(requests.wait_for(|all| !all.is_empty())).await.unwrap();

    let lost_at = Moment::now();
    field.die(port);
    node.cluster.revoke(line, Some(OTHER));
    node.cluster.proposed(is_release).await;
    assert!(Moment::now().since(lost_at) >= LONGEST_REPLY);
}

#[tokio::test]
async fn a_line_taken_from_a_dead_owner_is_released_only_after_the_longest_reply() {
    for has_task in [false, true] {
        let mut node = TestNode::new(|_| {}).with_lease();
        let field = Field::new([(1, SimMeter::new(10))]);
        let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 0);
        node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
        node.cluster.assign(line, OTHER);
        node.cluster.assign(line, ME);
        let taken_at = Moment::now();
        node.start();
        if has_task {
            until(|| !field.peers.lock().unwrap().is_empty()).await;
        }
        node.cluster.revoke(line, Some(OTHER));
        node.cluster.proposed(is_release).await;
        assert!(Moment::now().since(taken_at) >= LONGEST_REPLY, "with a task: {has_task}");
    }
}

#[tokio::test]
async fn what_the_owner_before_had_read_is_not_read_again_in_its_slot() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10)), (2, SimMeter::new(20))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let first = node.cluster.add_meter(line, Address::MbusPrimary(1), 86_400);
    node.cluster.assign(line, ME);
    node.start();
    node.record(|r| is_reading(r) && r.meter == first.0).await;
    node.cluster.revoke(line, None);
    node.cluster.proposed(is_release).await;
    // If both were due, the first meter would be read before this one.
    let second = node.cluster.add_meter(line, Address::MbusPrimary(2), 86_400);
    node.cluster.assign(line, ME);
    node.record(|r| is_reading(r) && r.meter == second.0).await;
    let reads = field.requests.borrow().iter().filter(|r| r.kind == RequestKind::Read).count();
    assert_eq!(reads, 2, "{:?}", field.requests.borrow());
}

#[tokio::test]
async fn a_line_that_has_to_go_before_its_task_began_passes_on_what_was_read() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let read = vec![(node.cluster.add_meter(line, Address::MbusPrimary(1), 86_400), UnixMillis(86_400_000))];
    let progress = LineProgress { read, unread: Vec::new() };
    node.cluster.assign(line, OTHER);
    node.cluster.handovers.keep(vec![Handover { line, epoch: Epoch(1), progress: progress.clone() }]);
    node.cluster.assign(line, ME);
    node.cluster.revoke(line, None);
    node.start();
    node.cluster.proposed(is_release).await;
    assert_eq!(node.cluster.handovers.take(line, Epoch(3)), Some(progress));
}

#[tokio::test]
async fn a_line_given_to_another_node_is_dropped_at_once_and_nothing_is_proposed() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter { mute: true, ..SimMeter::new(10) })]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 30_000);
    node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    node.start();
    let mut requests = field.requests.subscribe();
    soon(requests.wait_for(|all| !all.is_empty())).await.unwrap();
    node.cluster.assign(line, OTHER);
    let mut connections = field.connections.subscribe();
    soon(connections.wait_for(|n| *n == 0)).await.unwrap();
    assert!(node.cluster.proposed.borrow().is_empty(), "{:?}", node.cluster.proposed.borrow());
}

#[tokio::test]
async fn a_stop_finishes_the_exchange_and_releases_all_lines_in_few_entries() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    field.held.store(true, Ordering::SeqCst);
    let busy = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 20_000);
    node.cluster.add_meter(busy, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(busy, ME);
    for n in 1..200 {
        let endpoint = Endpoint::Serial { path: format!("/dev/none{n}") };
        let idle = node.cluster.add_line(endpoint, |_| {});
        node.cluster.assign(idle, ME);
    }
    let running = node.start();
    let mut requests = field.requests.subscribe();
    soon(requests.wait_for(|all| !all.is_empty())).await.unwrap();
    node.stop.cancel();
    field.held.store(false, Ordering::SeqCst);
    soon(running).await.unwrap();

    let state = node.cluster.applied.borrow().state.clone();
    let released = state.assignment.lines.values().filter(|o| o.phase == Phase::Orphan && o.was_released).count();
    assert_eq!(released, 200);
    let entries = node.cluster.proposed.borrow().iter().filter(|e| is_release(e)).count();
    assert!(entries <= 20, "{entries} entries for 200 lines");
    assert_eq!(node.metrics.report().lines_open, 0);
    assert!(field.requests.borrow().iter().any(|r| r.kind == RequestKind::Read), "the exchange was not finished");
    node.record(is_reading).await;
}

#[tokio::test]
async fn a_line_that_was_being_revoked_before_a_restart_is_released() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    node.cluster.assign(line, ME);
    node.cluster.revoke(line, Some(OTHER));
    node.start();
    node.cluster
        .proposed(|entry| matches!(entry, Entry::ReleaseLines { lines, .. } if *lines == [(line, Epoch(1))]))
        .await;
    assert_eq!(node.cluster.applied.borrow().state.assignment.owner(line), Some(OTHER));
}

#[tokio::test]
async fn without_a_lease_not_a_byte_is_written() {
    let mut node = TestNode::new(|_| {});
    let field = Field::new([(1, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
    node.cluster.assign(line, ME);
    node.start();
    let missed = node.records(2, |_| true).await;
    assert!(missed.iter().all(|record| reason(record) == "no-lease"), "{missed:?}");
    assert_eq!(*field.bytes.borrow(), 0);
}

#[tokio::test]
async fn a_poll_stops_before_the_lease_ends_and_polling_goes_on_with_the_next_lease() {
    let mut node = TestNode::new(|_| {});
    // A meter that never answers, and a request repeated for longer than the lease lasts.
    let field = Field::new([(1, SimMeter { mute: true, ..SimMeter::new(10) })]);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| (spec.repeats, spec.extra_answer_ms) = (250, 0));
    let meter = node.cluster.add_meter(line, Address::MbusPrimary(1), 3);
    node.cluster.assign(line, ME);
    let (begun, length) = (Moment::now(), Duration::from_millis(1_200));
    node.lease.renew(begun, length);
    node.start();
    node.record(|r| r.meter == meter.0 && reason(r) == "no-lease").await;
    let requests = field.requests.borrow().clone();
    assert!(requests.len() > 5, "the poll did not run when the lease ended: {requests:?}");
    let last = requests.last().expect("requests").at;
    assert!(last < begun + length, "a request came {:?} after the lease", last.since(begun + length));

    field.change(1, |sim| sim.mute = false);
    node.lease.renew(Moment::now(), Duration::from_secs(60));
    let record = node.record(is_reading).await;
    assert_eq!(record.epoch, 1);
}

#[tokio::test]
async fn the_channel_of_a_line_that_may_have_been_given_away_is_closed_until_the_next_lease() {
    let mut node = TestNode::new(|config| config.lease.dead_after = config.lease.length + Duration::from_millis(100));
    let field = Field::new([(1, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
    node.cluster.assign(line, ME);
    node.lease.renew(Moment::now(), Duration::from_secs(3));
    node.start();
    node.record(is_reading).await;
    let mut connections = field.connections.subscribe();
    soon(connections.wait_for(|n| *n == 0)).await.unwrap();
    node.lease.renew(Moment::now(), Duration::from_secs(60));
    soon(connections.wait_for(|n| *n == 1)).await.unwrap();
}

#[tokio::test]
async fn a_new_owner_of_an_unacknowledged_line_listens_until_it_is_quiet() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    field.noise.store(4, Ordering::SeqCst);
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 0);
    node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, OTHER);
    node.cluster.assign(line, ME);
    node.start();
    node.record(is_reading).await;
    let first = field.requests.borrow()[0].at;
    let quiet = first.since(*field.last_noise.lock().unwrap());
    assert!(quiet >= LONGEST_REPLY, "spoke {quiet:?} after somebody else");
}

#[tokio::test]
async fn a_line_that_gets_other_labels_keeps_its_channel() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
    node.cluster.assign(line, ME);
    node.start();
    node.record(is_reading).await;
    let connections = field.connections.subscribe();
    let spec = node.cluster.applied.borrow().state.registry.lines[&line].spec.clone();
    let labels = [("station".to_owned(), "north".to_owned())].into();
    node.cluster
        .apply(&Entry::ImportLines { at: base::clock::cluster_now(), lines: vec![LineSpec { labels, ..spec }] });
    node.records(3, is_reading).await;
    assert!(!connections.has_changed().unwrap());
}

#[tokio::test]
async fn a_line_that_its_owner_released_is_spoken_on_at_once() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let field = Field::new([(1, SimMeter::new(10))]);
    // With this answer time the line would be listened to for a minute.
    let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = 60_000);
    node.cluster.add_meter(line, Address::MbusPrimary(1), 3_600);
    node.cluster.assign(line, ME);
    node.start();
    soon(node.record(is_reading)).await;
    assert_eq!(field.requests.borrow().iter().filter(|r| r.kind == RequestKind::Read).count(), 1);
}

const EVERY: Duration = Duration::from_millis(20);

fn link(endpoint: Endpoint, open_channels: &OpenChannels) -> Link {
    let config: Config = toml::from_str("[node]\nname = \"n1\"\ndata_dir = \"/nonexistent\"").unwrap();
    let spec = LineSpec {
        name: "l".to_owned(),
        endpoint,
        baud: 9_600,
        parity: Parity::Even,
        stop_bits: StopBits::One,
        extra_answer_ms: 0,
        repeats: 0,
        requires: std::collections::BTreeMap::new(),
        labels: [].into(),
        schedule: None,
    };
    let units = ConnectedUnits::new(config.units.clone(), Metrics::default());
    Link::new(Arc::new(spec), Arc::new(config), Metrics::default(), open_channels.clone(), units)
}

#[tokio::test]
async fn lines_are_cut_when_the_lease_is_over_and_the_runtime_stands_still() {
    let field = Field::new([(1, SimMeter::new(10))]);
    let open_channels = OpenChannels::default();
    let (mut gateway, mut serial) = (link(field.serve_tcp(0), &open_channels), link(field.serve_pty(), &open_channels));
    gateway.open().await.unwrap().write(&[0], EVERY).await.unwrap();
    serial.open().await.unwrap().write(&[0], EVERY).await.unwrap();
    let mut connections = field.connections.subscribe();
    soon(connections.wait_for(|n| *n == 1)).await.unwrap();

    let watchdog = Watchdog::start(NodeLease::default(), open_channels, EVERY).unwrap();
    soon(connections.wait_for(|n| *n == 0)).await.unwrap();
    drop(watchdog);
    let mut bytes = field.bytes.subscribe();
    soon(bytes.wait_for(|n| *n == 2)).await.unwrap();
    assert!(gateway.open().await.unwrap().write(&[1], EVERY).await.is_err());
    assert!(serial.open().await.unwrap().write(&[1], EVERY).await.is_err());

    // A port that is opened again works again, and sends nothing that was queued before.
    serial.failed(&std::io::Error::other("cut"));
    let again = soon(async {
        loop {
            tokio::time::sleep(EVERY).await;
            if serial.open().await.is_ok() {
                return;
            }
        }
    });
    again.await;
    serial.open().await.unwrap().write(&[2], EVERY).await.unwrap();
    soon(bytes.wait_for(|n| *n == 3)).await.unwrap();
}

#[tokio::test]
async fn lines_are_left_alone_while_there_is_a_lease_or_the_runtime_lives() {
    let field = Field::new([(1, SimMeter::new(10))]);
    let open_channels = OpenChannels::default();
    let mut gateway = link(field.serve_tcp(0), &open_channels);
    gateway.open().await.unwrap();
    let lease = NodeLease::default();
    lease.renew(Moment::now(), Duration::from_secs(3_600));
    let stalled = Watchdog::start(lease, open_channels.clone(), EVERY).unwrap();
    tokio::time::sleep(EVERY * 5).await;
    assert!(gateway.open().await.unwrap().write(&[1], EVERY).await.is_ok(), "cut under a lease");
    drop(stalled);

    // The looks are so far apart that a busy machine is not taken for a runtime that stands still.
    let seldom = EVERY * 20;
    let watchdog = Watchdog::start(NodeLease::default(), open_channels, seldom).unwrap();
    let _ = tokio::time::timeout(seldom * 3, watchdog.beat(seldom)).await;
    assert!(gateway.open().await.unwrap().write(&[1], EVERY).await.is_ok(), "cut while the runtime lived");
}
