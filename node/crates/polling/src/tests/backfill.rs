//! Values that a meter kept, from the channel into the spool.

use std::collections::BTreeMap;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Content;
use base::clock::cluster_now;
use base::timetable::Zone;
use cluster::MissingFreeze;
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Address, CivilTime, LineId, MeterId, Quality};
use plant_state::UnixMillis;
use plant_state::plant::schedule::Freeze;

use super::field::{Field, RequestKind, SimMeter};
use super::test_node::{ME, TestNode, is_reading, reason, soon, value};

const ENERGY: u32 = 1;
const DAY_MS: u64 = 86_400_000;

/// The midnight at which yesterday began (UTC), and how a meter writes it.
fn midnight() -> (u64, CivilTime) {
    let slot = (cluster_now().0 / DAY_MS - 1) * DAY_MS;
    let shown = Zone::utc().civil(slot).expect("a date");
    let (month, day) = (shown.month().unsigned_abs(), shown.day().unsigned_abs());
    (slot, CivilTime { year: shown.year().unsigned_abs(), month, day, hour: 0, minute: 0, second: 0 })
}

fn quality(record: &SpoolRecord) -> Quality {
    match &record.content {
        Some(Content::Reading(reading)) => Quality(reading.quality),
        _ => Quality::default(),
    }
}

#[tokio::test]
async fn a_freeze_that_came_with_an_answer_is_spooled_once_and_marked_as_backfilled() {
    let mut node = TestNode::new(|_| {}).with_lease();
    let (slot, shown) = midnight();
    let field = Field::new([(7, SimMeter { kept: Some((shown, 40)), ..SimMeter::new(50) })]);
    let line = node.cluster.add_line(field.serve_tcp(0), |_| {});
    let meter = node.cluster.add_meter_by(line, Address::MbusPrimary(7), "every 1s; daily 00:00");
    node.cluster.assign(line, ME);
    node.start();
    let records = node.records(4, |r| r.meter == meter.0).await;
    let (kept, polled): (Vec<_>, Vec<_>) = records.iter().partition(|record| record.origin == 1);
    let [kept] = &kept[..] else { panic!("{records:?}") };
    assert_eq!((kept.slot, value(kept, ENERGY)), (slot, Some(40 * 3_600_000)));
    assert_eq!((quality(kept), kept.line, kept.epoch), (Quality::BACKFILLED, line.0, 1));
    for record in polled {
        assert_eq!((value(record, ENERGY), quality(record)), (Some(50 * 3_600_000), Quality::default()));
    }
}

const PROFILE: &str = "name = 'test'\ndialect = 'mbus'\nsource = 'a test'\n\
                      history = { keeps = 'days', ask = [0x50, 0x30], back = [0x50, 0x00] }\n\
                      [[column]]\nquantity = 'energy'\nrecord = 'energy'\n";

/// A meter that kept 40 kWh for the midnight at which yesterday began, and shows them only if it is asked to.
struct MeterWithHistory {
    node: TestNode,
    field: std::sync::Arc<Field>,
    line: LineId,
    meter: MeterId,
    slot: u64,
}

impl MeterWithHistory {
    fn new(schedule: &str) -> Self {
        Self::on_a_line_that_takes(100, schedule)
    }

    /// On a line whose answers may come later by `extra_ms`.
    fn on_a_line_that_takes(extra_ms: u32, schedule: &str) -> Self {
        let mut node = TestNode::new(|_| {}).with_lease();
        node.catalogue = Catalogue::with([("test.toml", PROFILE)]).expect("sound");
        let (slot, shown) = midnight();
        let field = Field::new([(
            7,
            SimMeter { kept: Some((shown, 40)), shows_history_on_request: true, ..SimMeter::new(50) },
        )]);
        let line = node.cluster.add_line(field.serve_tcp(0), |spec| spec.extra_answer_ms = extra_ms);
        let meter = node.cluster.add_meter_by_profile(line, Address::MbusPrimary(7), schedule, Some("test"));
        node.cluster.assign(line, ME);
        let test = Self { node, field, line, meter, slot };
        test.lacks(test.slot);
        test
    }

    fn lacks(&self, slot: u64) {
        let missing = MissingFreeze { meter: self.meter, slot: UnixMillis(slot), freeze: Freeze::Day };
        self.node.wanted_freezes.replace(BTreeMap::from([(self.line, vec![missing])]));
    }

    fn asked(&self) -> Vec<RequestKind> {
        self.field.requests.borrow().iter().map(|request| request.kind).collect()
    }
}

#[tokio::test]
async fn a_missing_freeze_is_asked_for_once_in_the_time_between_polls() {
    let mut test = MeterWithHistory::new("every 20s; daily 00:00");
    test.node.start();
    let kept = test.node.record(|record| record.origin == 1).await;
    assert_eq!((kept.slot, value(&kept, ENERGY)), (test.slot, Some(40 * 3_600_000)));
    assert_eq!((quality(&kept), kept.line, kept.epoch), (Quality::BACKFILLED, test.line.0, 1));
    let polled = test.node.record(|record| record.origin == 0 && is_reading(record)).await;
    assert_eq!((value(&polled, ENERGY), quality(&polled)), (Some(50 * 3_600_000), Quality::default()));
    let asked = test.asked();
    let mut shown = asked.iter().filter(|what| matches!(what, RequestKind::ShowHistory(_)));
    // There may be one more poll, if a slot begins meanwhile.
    assert_eq!(shown.next(), Some(&RequestKind::ShowHistory(false)), "the poll came first: {asked:?}");
    assert_eq!(
        shown.filter(|what| **what == RequestKind::ShowHistory(true)).count(),
        1,
        "it was asked once: {asked:?}"
    );
}

#[tokio::test]
async fn a_missing_freeze_is_not_asked_for_where_a_poll_is_due_before_that_would_be_over() {
    let mut test = MeterWithHistory::on_a_line_that_takes(600, "every 1s; daily 00:00");
    test.node.start();
    let records = test.node.records(5, |record| record.meter != 0).await;
    assert!(records.iter().all(|record| record.origin == 0), "{records:?}");
    // The first slot may have begun long before its line.
    assert!(records.iter().skip(1).all(|record| reason(record).is_empty()), "{records:?}");
    assert!(!test.asked().contains(&RequestKind::ShowHistory(true)));
}

#[tokio::test]
async fn a_meter_that_kept_another_moment_is_asked_again_each_time_the_leader_says_so_and_then_given_up() {
    let mut test = MeterWithHistory::new("every 30s; daily 00:00");
    let other = test.slot - DAY_MS;
    test.lacks(other);
    test.node.start();
    let asks = |all: &Vec<super::field::Request>| {
        all.iter().filter(|request| request.kind == RequestKind::ShowHistory(true)).count()
    };
    let mut requests = test.field.requests.subscribe();
    for nth in 1..=3 {
        soon(requests.wait_for(|all| asks(all) == nth)).await.expect("the field stands");
        test.lacks(other);
    }
    // The answer also held the value of yesterday.
    let kept = test.node.record(|record| record.origin == 1).await;
    assert_eq!(kept.slot, test.slot);
    // A fourth question would come before these reads have ended.
    for energy in [51, 52] {
        test.field.change(7, |sim| sim.energy = energy);
        test.node.cluster.submit(test.meter, metering_model::meter::Action::ReadNow, u64::from(energy) * 1_000);
        test.node.record(|record| value(record, ENERGY) == Some(i64::from(energy) * 3_600_000)).await;
    }
    assert_eq!(asks(&test.field.requests.borrow()), 3);
}
