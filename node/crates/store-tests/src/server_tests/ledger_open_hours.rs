use api_messages::peer::SpoolRecord;
use base::clock::cluster_now;
use ledger::{DutyRow, LedgerQuery, Packing, SlotFilter, SlotRow, count_outdated_quarters};
use reading_store::testing::TestDatabase;
use reading_store::{MeterCondition, PlantZone, RecordWriter, Session};

use super::ledger::{duty, plant, settings, slot};
use super::ledger_query::{add_meters, maintenance, sql_time};
use super::ledger_view::{compare_some, group};
use super::{QUARTER, WriteAll as _, miss, reading};

pub const HOUR: u64 = 4 * QUARTER;
pub const DAY: u64 = 24 * HOUR;
const QUESTIONS: [(&str, &str, &str); 10] = [
    ("meter", "hour", ""),
    ("meter", "line", ""),
    ("meter", "meter", "region"),
    ("region", "hour", ""),
    ("model", "node", ""),
    ("line", "day", ""),
    ("reason", "reason", "place"),
    ("day", "day", "region"),
    ("hour", "hour", "line"),
    ("hour", "reason", ""),
];

/// A zone whose clocks show this hour, how many hours that is ahead of UTC, and its last midnight.
pub fn zone_at(hour: i64) -> (PlantZone, i64, u64) {
    let now = cluster_now().0;
    let ahead = hour - (now % DAY / HOUR).cast_signed();
    (PlantZone::new(&format!("Etc/GMT{:+}", -ahead)), ahead, now - now % HOUR - hour.cast_unsigned() * HOUR)
}

/// The ledger begins late on the day before yesterday, and is closed up to 2:00. Two blocks have duties, and the north has many meters.
async fn town(db: &TestDatabase, zone: &PlantZone, midnight: u64) -> RecordWriter {
    let begins = midnight - DAY - 3 * QUARTER;
    let change = midnight + QUARTER;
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
    while count_outdated_quarters(session, &PlantZone::utc()).await.unwrap() {}
}

/// Returns how many steps it took.
async fn count(session: &mut Session, zone: &PlantZone) -> usize {
    let mut left = Packing::of_recent_days(session, zone, true).await.unwrap();
    let mut steps = 0;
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

#[tokio::test]
async fn open_hours_are_those_of_the_view_after_late_records_a_move_and_a_change_of_zone() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (zone, ahead, midnight) = zone_at(12);
    let mut writer = town(&db, &zone, midnight).await;
    let mut session = maintenance(&db).await;
    let spans = [(0, cluster_now().0), (midnight + 1, midnight + DAY), (midnight - DAY, midnight + QUARTER)];
    let compare = async |zone: &PlantZone, ahead| {
        assert!(compare_some(&db, &spans, (zone, ahead), |question| QUESTIONS.contains(&question)).await > 50);
        assert!(read_in(&db, "north", zone).await.1);
    };
    Packing::of_recent_days(&mut session, &zone, true).await.unwrap().unwrap().step(&mut session).await.unwrap();
    assert_eq!(read_in(&db, "north", &zone).await, (8, false), "a count that was given up is not used");
    assert!(count(&mut session, &zone).await > 70);
    compare(&zone, ahead).await;
    assert_eq!(read_in(&db, "south", &zone).await, (8, false), "few meters are counted at once");
    assert!(count(&mut session, &zone).await < 35, "closed hours are kept");

    // Whether or not `slot_total` has counted the late records by then. The very first is before the days of a pass, and counts at once.
    for (slots, before) in
        [([midnight - DAY - 2 * QUARTER, midnight], 9), ([midnight - QUARTER, midnight + 5 * HOUR], 10)]
    {
        writer.write_all(&slots.map(|at| reading(2, at, 5))).await.unwrap();
        assert_eq!(read_in(&db, "north", &zone).await, (before, true));
        assert_eq!(read_by(&db, ("north", "meter"), &zone).await, (before, true));
        if before == 9 {
            total(&mut session).await;
        }
        count(&mut session, &zone).await;
        compare(&zone, ahead).await;
    }
    db.sql("UPDATE meter SET region = 'west' WHERE meter_id = 1").await;
    compare(&zone, ahead).await;

    let (other, ahead, _) = zone_at(14);
    assert_eq!(read_in(&db, "north", &other).await, (4, false));
    count(&mut session, &other).await;
    compare(&other, ahead).await;
    db.sql("UPDATE keeper_progress SET after_meter = after_meter - 30 * 60000 WHERE duty = 'packed'").await;
    assert_eq!(read_in(&db, "north", &other).await, (4, false), "an old count is not used");
}
