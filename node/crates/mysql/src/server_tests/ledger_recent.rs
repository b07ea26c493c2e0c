use base::clock::cluster_now;
use protocol::api::peer::SpoolRecord;

use super::ledger::{duty, plant, settings, slot};
use super::ledger_query::{add_meters, maintenance, roll_up_all, sql_time};
use super::ledger_view::{compare_some, group};
use super::{QUARTER, miss, reading};
use crate::rollup::slot_total;
use crate::testing::TestDatabase;
use crate::{
    DutyRow, LedgerQuery, MeterCondition, Order, PlantZone, RecentCount, RecordWriter, Session, SlotFilter, SlotRow,
    UNREAD_COLUMNS, UnreadPage, UnreadQuery,
};

pub const HOUR: u64 = 4 * QUARTER;
pub const DAY: u64 = 24 * HOUR;
const QUESTIONS: [(&str, &str, &str); 9] = [
    ("meter", "hour", ""),
    ("meter", "line", ""),
    ("meter", "meter", "region"),
    ("region", "hour", ""),
    ("model", "node", ""),
    ("line", "day", ""),
    ("reason", "reason", "place"),
    ("day", "day", "region"),
    ("hour", "hour", "line"),
];

/// A zone whose clocks show this hour, how many hours that is ahead of UTC, and its last midnight.
pub fn zone_at(hour: i64) -> (PlantZone, i64, u64) {
    let now = cluster_now().0;
    let ahead = hour - (now % DAY / HOUR).cast_signed();
    (PlantZone::new(&format!("Etc/GMT{:+}", -ahead)), ahead, now - now % HOUR - hour.cast_unsigned() * HOUR)
}

/// The ledger begins late on the day before yesterday, and is closed up to 2:00. Two blocks have duties, and the north has many meters.
async fn town(db: &TestDatabase, zone: &PlantZone, midnight: u64) -> RecordWriter {
    let (begins, change) = (midnight - DAY - 3 * QUARTER, midnight + QUARTER);
    let other = DutyRow { line: 4, model: "other".to_owned(), ..duty(2, change, None) };
    let duties = [duty(1, 0, None), duty(2, 0, Some(change)), other, duty(3, 0, None), duty(19_999, 0, None)];
    let (mut writer, mut ledger) = plant(db, &settings(), &duties, 0).await;
    add_meters(db).await;
    add_northern_meters(db).await;
    writer.set_zone(zone.name());
    let over = [begins, begins + QUARTER, midnight - QUARTER, midnight, change, midnight + HOUR, midnight + 3 * HOUR];
    let open = SlotRow { end: midnight + DAY, ..slot(midnight + 5 * HOUR) };
    let slots = Vec::from_iter(over.map(slot).into_iter().chain([open]));
    ledger.write_slots(7, 5, (begins, midnight + DAY), &slots).await.unwrap();
    let records =
        |at| [reading(1, at, 5), miss(2, at, "no-answer"), SpoolRecord { at: at + HOUR, ..reading(3, at, 5) }];
    writer.write_all(&Vec::from_iter(slots.iter().flat_map(|slot| records(slot.begin)))).await.unwrap();
    let mut session = maintenance(db).await;
    for horizon in [begins + QUARTER, midnight + 2 * HOUR] {
        db.sql(&format!("UPDATE ledger_horizon SET begins = {}, horizon = {}", sql_time(begins), sql_time(horizon)))
            .await;
        total(&mut session).await;
    }
    writer
}

/// They have no duties.
pub async fn add_northern_meters(db: &TestDatabase) {
    let more =
        Vec::from_iter((100..1_100).map(|n| format!("({n}, 'm{n}', 3, 'mbus', '', 0, 0, 0, 'north')"))).join(",");
    let columns = "meter_id, name, line_id, dialect, address, interval_s, offset_s, enabled, region";
    db.sql(&format!("INSERT INTO meter ({columns}) VALUES {more}")).await;
}

pub async fn total(session: &mut Session) {
    while slot_total::total(session, &PlantZone::utc()).await.unwrap() {}
}

/// Returns how many steps it took.
async fn count(session: &mut Session, zone: &PlantZone) -> usize {
    let (mut left, mut steps) = (RecentCount::begin(session, zone).await.unwrap(), 0);
    while let Some(count) = left {
        (left, steps) = (count.step(session).await.unwrap(), steps + 1);
    }
    steps
}

/// The slots of a region that were read, and whether they were counted in advance.
async fn read_in(db: &TestDatabase, region: &str, zone: &PlantZone) -> (u64, bool) {
    read_by(db, (region, "day"), zone).await
}

async fn read_by(db: &TestDatabase, (region, by): (&str, &str), zone: &PlantZone) -> (u64, bool) {
    let filter = SlotFilter { from: 0, to: cluster_now().0, only: vec![MeterCondition::new("region", region)] };
    let found = LedgerQuery::new(&db.config(), &settings()).summary(&filter, &[group(by)], zone, 9).await.unwrap();
    (found.groups.iter().map(|it| it.on_time + it.late).sum(), found.counted_at.is_some())
}

fn sorted((from, to): (u64, u64), sort: &str, offset: u32) -> UnreadQuery {
    let page = UnreadPage::Sorted(Order::named(sort, UNREAD_COLUMNS).unwrap(), offset);
    UnreadQuery { filter: SlotFilter { from, to, only: Vec::new() }, with_waiting: false, page, limit: 3 }
}

/// The stored lists of yesterday, today and the week are those that are made from the slots. Returns how many rows were compared.
async fn compare_lists(db: &TestDatabase, zone: &PlantZone, sorts: &[&str]) -> usize {
    let (ledger, now, mut rows) = (LedgerQuery::new(&db.config(), &settings()), cluster_now(), 0);
    let midnight = zone.bounds(zone.day_of(now)).0;
    for (from, to) in [(midnight - DAY, midnight), (midnight, now.0), (midnight - 6 * DAY, now.0)] {
        for (sort, offset) in sorts.iter().flat_map(|sort| [(sort, 0), (sort, 3)]) {
            let stored = ledger.unread(&sorted((from, to), sort, offset)).await.unwrap();
            let present = ledger.unread(&sorted((from - 1, to), sort, offset)).await.unwrap();
            assert_eq!((stored.counted_at.is_some(), present.counted_at), (true, None));
            assert_eq!(stored.rows, present.rows, "{sort} from {from}");
            rows += stored.rows.len();
        }
    }
    rows
}

#[tokio::test]
async fn sorted_unread_meters_are_counted_in_advance_with_the_older_days_of_the_week() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (zone, _, midnight) = zone_at(12);
    let (mut writer, mut session) = (town(&db, &zone, midnight).await, maintenance(&db).await);
    let older = [6 * DAY + QUARTER, 6 * DAY, 3 * DAY].map(|ago| midnight - ago);
    for at in older {
        let [begins, ends] = [at, at + QUARTER].map(sql_time);
        db.sql(&format!("INSERT INTO schedule_slot VALUES (5, {begins}, {ends}, {ends}, 2, NULL)")).await;
        writer.write_all(&[miss(1, at, "garbled"), miss(2, at, "no-answer")]).await.unwrap();
    }
    db.sql(&format!("UPDATE ledger_horizon SET begins = {}", sql_time(older[0]))).await;
    writer.write_all(&[miss(3, older[2], "line-down"), miss(19_999, midnight + 3 * HOUR, "no-time")]).await.unwrap();
    count(&mut session, &zone).await;
    assert_eq!(
        compare_lists(&db, &zone, &["meter", "-meter", "line", "reason", "-slots", "first", "-last", "read"]).await,
        8 * 7
    );

    // From tallies, of which one is outdated.
    roll_up_all(&mut session, &zone).await;
    writer.write_all(&[reading(3, older[2], 5), reading(19_999, midnight + 3 * HOUR, 5)]).await.unwrap();
    count(&mut session, &zone).await;
    assert_eq!(compare_lists(&db, &zone, &["-slots"]).await, 4);

    db.sql(
        "INSERT INTO meter (meter_id, name, line_id, dialect, address, interval_s, offset_s, enabled, region) \
         SELECT m.meter_id + n.meter_id * 1000, '', 3, '', '', 0, 0, 0, 'north' FROM meter m, meter n \
         WHERE m.meter_id >= 100 AND n.meter_id BETWEEN 100 AND 104",
    )
    .await;
    db.sql("UPDATE meter SET region = 'west' WHERE meter_id = 1").await;
    let (ledger, week) = (LedgerQuery::new(&db.config(), &settings()), sorted((older[1], midnight + DAY), "-slots", 0));
    let only = |field, value| SlotFilter { only: vec![MeterCondition::new(field, value)], ..week.filter.clone() };
    for (filter, expected, is_stored) in [
        (only("region", "north"), [(2, 10)].as_slice(), true),
        (only("region", "west"), &[(1, 2)], false),
        (only("line", "l3"), &[(2, 6), (1, 2)], false),
        (SlotFilter { to: midnight + HOUR, ..week.filter.clone() }, &[(2, 7), (1, 2)], false),
    ] {
        let found = ledger.unread(&UnreadQuery { filter, ..week.clone() }).await.unwrap();
        let rows = Vec::from_iter(found.rows.iter().map(|row| (row.meter_id, row.slots)));
        assert_eq!((rows.as_slice(), found.counted_at.is_some()), (expected, is_stored));
    }
    assert_eq!(ledger.unread(&UnreadQuery { with_waiting: true, ..week }).await.unwrap().counted_at, None);
}

#[tokio::test]
async fn recent_sums_are_those_of_the_view_after_late_records_moves_pruning_and_a_change_of_zone() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (zone, ahead, midnight) = zone_at(12);
    let (mut writer, mut session) = (town(&db, &zone, midnight).await, maintenance(&db).await);
    let spans = [(0, cluster_now().0), (midnight + 1, midnight + DAY), (midnight - DAY, midnight + QUARTER)];
    let compare = async |zone: &PlantZone, ahead| {
        assert!(compare_some(&db, &spans, (zone, ahead), |question| QUESTIONS.contains(&question)).await > 50);
        assert!(read_in(&db, "north", zone).await.1);
        assert!(compare_lists(&db, zone, &["-slots"]).await >= 2);
    };
    RecentCount::begin(&mut session, &zone).await.unwrap().unwrap().step(&mut session).await.unwrap();
    assert_eq!(read_in(&db, "north", &zone).await, (8, false), "a count that was given up is not used");
    assert!(count(&mut session, &zone).await > 100);
    compare(&zone, ahead).await;
    assert_eq!(read_in(&db, "south", &zone).await, (8, false), "few meters are counted at once");
    assert!(count(&mut session, &zone).await < 15, "closed hours are kept");

    // Whether or not `slot_total` has counted the late records by then.
    for (slots, before) in
        [([midnight - DAY - 2 * QUARTER, midnight], 8), ([midnight - QUARTER, midnight + 5 * HOUR], 10)]
    {
        writer.write_all(&slots.map(|at| reading(2, at, 5))).await.unwrap();
        assert_eq!(read_in(&db, "north", &zone).await, (before, true));
        assert_eq!(read_by(&db, ("north", "meter"), &zone).await, (before, true));
        if before == 8 {
            total(&mut session).await;
        }
        count(&mut session, &zone).await;
        compare(&zone, ahead).await;
    }
    for change in
        ["UPDATE meter SET region = 'west' WHERE meter_id = 1", "DELETE FROM schedule_slot ORDER BY slot LIMIT 1"]
    {
        db.sql(change).await;
        count(&mut session, &zone).await;
        compare(&zone, ahead).await;
    }

    let (other, ahead, _) = zone_at(14);
    assert_eq!(read_in(&db, "north", &other).await, (4, false));
    count(&mut session, &other).await;
    compare(&other, ahead).await;
    assert_eq!(db.sql("SELECT COUNT(DISTINCT begins) FROM recent_sum WHERE is_day").await, ["2"]);
    assert_eq!(db.sql("SELECT COUNT(DISTINCT begins) FROM recent_miss WHERE span = 2").await, ["1"]);
    db.sql("UPDATE recent_day SET counted_at = counted_at - INTERVAL 30 MINUTE").await;
    assert_eq!(read_in(&db, "north", &other).await, (4, false), "an old count is not used");
}

#[tokio::test]
async fn a_summed_day_is_taken_from_the_recent_sums_only_while_many_tallies_are_outdated() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (zone, _, midnight) = zone_at(12);
    let (mut writer, mut session) = (town(&db, &zone, midnight).await, maintenance(&db).await);
    roll_up_all(&mut session, &zone).await;
    count(&mut session, &zone).await;
    assert_eq!(read_in(&db, "north", &zone).await, (8, true), "no day is counted twice");
    writer.write_all(&[reading(2, midnight - QUARTER, 5)]).await.unwrap();
    assert_eq!(read_in(&db, "north", &zone).await, (9, true));
    db.sql("INSERT IGNORE INTO rollup_due SELECT span, day, m.meter_id, mark, marked_at FROM rollup_due, meter m")
        .await;
    assert_eq!(read_in(&db, "north", &zone).await, (8, true));
}

#[tokio::test]
async fn a_stored_list_is_sorted_by_last_readings_across_pages_of_meters() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (zone, _, midnight) = zone_at(12);
    let mut writer = town(&db, &zone, midnight).await;
    db.sql(
        "INSERT INTO duty SELECT meter_id, '2020-01-01', NULL, 5, 3, '' FROM meter WHERE meter_id BETWEEN 100 AND 139",
    )
    .await;
    let missed = |every, at, reason| (100..140).step_by(every).map(move |meter| miss(meter, at, reason));
    writer
        .write_all(&Vec::from_iter(missed(2, midnight, "garbled").chain(missed(3, midnight + HOUR, "no-time"))))
        .await
        .unwrap();
    let read = Vec::from_iter((107..137).map(|meter| (meter, midnight - meter % 7 * HOUR, 1)));
    crate::update_last_readings(&mut writer.session, &read).await.unwrap();
    count(&mut maintenance(&db).await, &zone).await;
    let ledger = LedgerQuery::new(&base::config::Mysql { batch_rows: 4, ..db.config() }, &settings());
    for (sort, offset) in (0..33).step_by(3).flat_map(|offset| [("read", offset), ("-read", offset)]) {
        let page = async |from| ledger.unread(&sorted((from, midnight + DAY), sort, offset)).await.unwrap();
        let (stored, present) = (page(midnight).await, page(midnight - 1).await);
        assert_eq!((stored.counted_at.is_some(), present.counted_at, stored.rows.len()), (true, None, 3));
        assert_eq!(stored.rows, present.rows, "{sort} after {offset}");
    }
}
