use base::clock::cluster_now;
use protocol::api::peer::SpoolRecord;
use protocol::api::peer::spool_record::Content;
use protocol::meter::Quality;

use super::ledger::{duty, plant, settings, slot};
use super::ledger_query::{add_meters, maintenance, roll_up_all};
use super::ledger_view::{compare_some, group};
use super::{NINE, QUARTER, miss, reading};
use crate::testing::TestDatabase;
use crate::write::PlantLabels;
use crate::{
    DutyRow, Ledger, LedgerQuery, MeterRow, PlantZone, RecordWriter, RegistryChanges, SessionPurpose, SlotFilter,
    connect, roll_up, update_registry,
};

const HOUR: u64 = 4 * QUARTER;
const DAY: u64 = 24 * HOUR;
/// 30 September. Up to 9 November there are a day, a month, a week and a day.
const BEGINS: u64 = NINE - 9 * HOUR - 54 * DAY;
const ALL: (u64, u64) = (0, NINE);
/// One for each kind of statement.
const QUESTIONS: [(&str, &str, &str); 9] = [
    ("day", "reason", ""),
    ("region", "model", ""),
    ("region", "line", ""),
    ("line", "node", ""),
    ("line", "day", ""),
    ("reason", "reason", "place"),
    ("day", "day", "region"),
    ("day", "day", "line"),
    ("meter", "meter", "line"),
];

/// The second slot of a day lies on the next day in Shanghai.
const fn slots_of(day: u64) -> [u64; 2] {
    [BEGINS + day * DAY, BEGINS + day * DAY + 20 * HOUR]
}

/// So many days are closed. Meter 2 changes its line within day 1, and 4 is not in the table of meters.
async fn town(db: &TestDatabase, days: u64) -> (RecordWriter, Ledger) {
    let change = BEGINS + DAY + HOUR;
    let other = DutyRow { line: 4, model: "other".to_owned(), ..duty(2, change, None) };
    let duties = [duty(1, 0, None), duty(2, 0, Some(change)), other, duty(3, BEGINS + 2 * DAY, None), duty(4, 0, None)];
    let (mut writer, mut ledger) = plant(db, &settings(), &duties, 0).await;
    add_meters(db).await;
    // The ledger would be pruned up to their first partitions.
    db.sql("ALTER TABLE reading REMOVE PARTITIONING; ALTER TABLE missed REMOVE PARTITIONING").await;
    let slots = Vec::from_iter([0, 1, 2, 31, 38, 39, 40].into_iter().flat_map(slots_of).map(slot));
    ledger.write_slots(7, 5, (BEGINS, NINE), &slots).await.unwrap();
    let records =
        |at| [reading(1, at, 5), miss(2, at, "no-answer"), SpoolRecord { at: at + HOUR, ..reading(3, at, 5) }];
    writer.write_all(&Vec::from_iter(slots.iter().flat_map(|slot| records(slot.begin)))).await.unwrap();
    // Days of readings are of no interest here.
    db.sql(&format!(
        "UPDATE ledger_horizon SET begins = '2026-09-30', horizon = '2026-09-30' + INTERVAL {days} DAY; DELETE FROM rollup_due; \
         REPLACE INTO keeper_progress VALUES ('rolled', UTC_DATE(), 0, 'UTC')"
    ))
    .await;
    (writer, ledger)
}

async fn move_meter(writer: &mut RecordWriter, id: u64, region: &str) {
    let labels = PlantLabels { places: [region, "S", "C", "B", "", ""].map(str::to_owned), others: None };
    let meters = vec![MeterRow { id, name: format!("m{id}"), line: 3, labels, ..MeterRow::default() }];
    update_registry(&mut writer.session, &RegistryChanges { meters, ..Default::default() }).await.unwrap();
}

/// Compares with the view, and returns whether the counts come from the sums.
async fn compare(db: &TestDatabase, zone: &PlantZone, ahead: i64) -> bool {
    assert!(compare_some(db, &[ALL], (zone, ahead), |question| QUESTIONS.contains(&question)).await > 20);
    let (query, filter) =
        (LedgerQuery::new(&db.config(), &settings()), SlotFilter { from: ALL.0, to: ALL.1, only: Vec::new() });
    let by = ["station", "building", "schedule"].map(group);
    db.sql("UPDATE slot_sum SET late = late + 1").await;
    let marked = query.summary(&filter, &by, zone, 100).await.unwrap();
    db.sql("UPDATE slot_sum SET late = late - 1").await;
    marked != query.summary(&filter, &by, zone, 100).await.unwrap()
}

#[tokio::test]
async fn sums_stay_those_of_the_view_after_late_records_moves_and_pruning() {
    let Some(db) = TestDatabase::shared().await else { return };
    let ((mut writer, mut ledger), utc) = (town(&db, 40).await, PlantZone::utc());
    let config = base::config::Mysql { rollup_settle: std::time::Duration::ZERO, ..db.config() };
    let mut session = connect(&config, SessionPurpose::Maintain).await.unwrap();
    roll_up_all(&mut session, &utc).await;
    assert!(compare(&db, &utc, 0).await);
    let (query, filter) =
        (LedgerQuery::new(&db.config(), &settings()), SlotFilter { from: 0, to: NINE, only: Vec::new() });
    let cut = query.summary(&filter, &["line", "day"].map(group), &utc, 3).await.unwrap();
    assert_eq!(cut.groups.len(), 3, "too many groups fill the limit");

    let mut filled = reading(2, slots_of(31)[1], 7);
    if let Some(Content::Reading(reading)) = &mut filled.content {
        reading.quality = Quality::BACKFILLED.0;
    }
    writer.write_all(&[filled, reading(2, slots_of(1)[0], 5), miss(4, slots_of(1)[1], "garbled")]).await.unwrap();
    ledger.write_duties(7, 7, &[], &[duty(1, 0, Some(NINE)), duty(5, NINE, None)]).await.unwrap();
    assert!(compare(&db, &utc, 0).await, "neither late records nor changes of the present keep them from being used");

    move_meter(&mut writer, 2, "south").await;
    move_meter(&mut writer, 4, "north").await;
    let renamed = DutyRow { model: "new".to_owned(), ..duty(1, 0, None) };
    ledger.write_duties(7, 7, &[], &[renamed, duty(6, BEGINS + 35 * DAY, None)]).await.unwrap();
    assert!(!compare(&db, &utc, 0).await, "they wait for the meters whose past has changed");
    roll_up_all(&mut session, &utc).await;
    assert!(compare(&db, &utc, 0).await);

    // The ledger is pruned like this when days move to the archive. The next day also finds what no node has changed.
    let kept = BEGINS + DAY + 2 * HOUR;
    for begins in [BEGINS, kept] {
        assert_eq!(ledger.prune(7, kept).await.unwrap(), begins);
    }
    db.sql("UPDATE meter SET region = 'west' WHERE meter_id = 3; UPDATE ledger_horizon SET horizon = '2026-11-10'; DELETE FROM slot_total").await;
    roll_up_all(&mut session, &utc).await;
    assert!(compare(&db, &utc, 0).await);
    assert_eq!(db.sql("SELECT MIN(day) FROM slot_sum").await, ["2026-10-01"]);
}

#[tokio::test]
async fn sums_are_made_of_earlier_tallies_while_meters_change_and_anew_in_another_zone() {
    let Some(db) = TestDatabase::shared().await else { return };
    let ((mut writer, _), utc) = (town(&db, 4).await, PlantZone::utc());
    let mut session = maintenance(&db).await;
    db.sql("DELETE FROM keeper_progress WHERE duty = 'summed'; DELETE FROM hearth_migration WHERE version = 22").await;
    roll_up_all(&mut session, &utc).await;
    crate::migrate(&mut session).await.unwrap();
    while db.sql("SELECT day, after_meter FROM keeper_progress WHERE duty = 'summed'").await != ["2026-10-02|2"] {
        assert!(roll_up(&mut session, &utc, cluster_now()).await.unwrap());
    }
    assert!(compare(&db, &utc, 0).await);
    // That day is in the sums for one of them.
    for meter in [2, 4] {
        move_meter(&mut writer, meter, "south").await;
        writer.write_all(&[reading(meter, slots_of(2)[0], 5)]).await.unwrap();
    }
    roll_up_all(&mut session, &utc).await;
    assert!(compare(&db, &utc, 0).await);
    let empty = "SELECT day FROM slot_sum WHERE unaccounted + on_time + late + backfilled + missed <= 0";
    assert_eq!(db.sql(empty).await, [""; 0]);

    let shanghai = PlantZone::new("Asia/Shanghai");
    db.sql("UPDATE keeper_progress SET zone = 'Asia/Shanghai' WHERE duty = 'rolled'").await;
    roll_up_all(&mut session, &shanghai).await;
    assert!(compare(&db, &shanghai, 8).await);
}
