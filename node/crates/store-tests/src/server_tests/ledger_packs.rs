use api_messages::peer::SpoolRecord;
use base::clock::cluster_now;

use super::ledger::{duty, plant, settings, slot};
use super::ledger_open_hours::{DAY, HOUR, add_northern_meters, total, zone_at};
use super::ledger_query::{add_meters, maintenance, roll_up_all, sql_time};
use super::ledger_view::{compare_some, group};
use super::{QUARTER, WriteAll as _, miss, reading};
use ledger::verify;
use ledger::{DutyRow, Ledger, LedgerQuery, Packing, SlotFilter};
use reading_store::derived::Scope;
use reading_store::testing::TestDatabase;
use reading_store::{MeterCondition, PlantZone, RecordWriter, Session};

const QUESTIONS: [(&str, &str, &str); 12] = [
    ("schedule", "day", ""),
    ("model", "model", "region"),
    ("model", "region", ""),
    ("line", "line", "line"),
    ("meter", "day", ""),
    ("line", "meter", ""),
    ("meter", "reason", ""),
    ("hour", "model", ""),
    ("node", "hour", ""),
    ("hour", "reason", ""),
    ("meter", "meter", "region"),
    ("hour", "hour", "place"),
];

/// Two days from `begins` on are closed. Meter 2 changes its line within an hour, and the second block begins on the second day.
async fn town(db: &TestDatabase, zone: &PlantZone, begins: u64) -> (RecordWriter, Ledger) {
    let change = begins + 5 * QUARTER;
    let other = DutyRow { line: 4, model: "other".to_owned(), ..duty(2, change, None) };
    let ended = duty(3, 0, Some(begins + DAY));
    let duties = [duty(1, 0, None), duty(2, 0, Some(change)), other, ended, duty(29_999, begins + DAY + 1, None)];
    let (mut writer, mut ledger) = plant(db, &settings(), &duties, 0).await;
    add_meters(db).await;
    add_northern_meters(db).await;
    writer.set_zone(zone.name());
    db.sql("ALTER TABLE reading REMOVE PARTITIONING; ALTER TABLE missed REMOVE PARTITIONING").await;
    let slots = [0, 4, 5, 95, 96, 150].map(|quarters| slot(begins + quarters * QUARTER));
    ledger.write_slots(7, 5, (begins, begins + 2 * DAY), &slots).await.unwrap();
    let records =
        |at| [reading(1, at, 5), miss(2, at, "no-answer"), SpoolRecord { at: at + HOUR, ..reading(3, at, 5) }];
    writer.write_all(&Vec::from_iter(slots.iter().flat_map(|slot| records(slot.begin)))).await.unwrap();
    let [first, horizon] = [begins, begins + 2 * DAY].map(sql_time);
    db.sql(&format!(
        "UPDATE ledger_horizon SET begins = {first}, horizon = {horizon}; INSERT INTO slot_total VALUES ({first}, 0, '', 1, 0, 0, 0, 0, 0)"
    ))
    .await;
    total(&mut maintenance(db).await).await;
    (writer, ledger)
}

/// Returns how many hours and days it has packed.
async fn repair(session: &mut Session, zone: &PlantZone) -> usize {
    let mut left = Packing::of_past_days(session, zone).await.unwrap().unwrap();
    let mut steps = 0;
    while let Some(rest) = left.step(session).await.unwrap() {
        (left, steps) = (rest, steps + 1);
    }
    steps
}

/// Compares with the view. Returns how many slots of meter 1 come from packs, by day and by hour.
async fn compare(db: &TestDatabase, begins: u64, (zone, ahead): (&PlantZone, i64)) -> [u64; 2] {
    let spans = [(0, cluster_now().0), (begins + 5 * QUARTER, begins + DAY + 1)];
    assert!(compare_some(db, &spans, (zone, ahead), |question| QUESTIONS.contains(&question)).await > 30);
    let filter = SlotFilter { from: 0, to: cluster_now().0, only: vec![MeterCondition::new("name", "m1*")] };
    let ledger = LedgerQuery::new(&db.config(), &settings());
    let mut packed = [0; 2];
    db.sql("UPDATE duty SET meter_id = 9 WHERE meter_id = 1").await;
    for (slots, by) in packed.iter_mut().zip(["day", "hour"]) {
        let found = ledger.summary(&filter, &[group(by)], zone, 9).await.unwrap();
        assert_eq!(found.counted_at, None);
        *slots = found.groups.iter().map(|group| group.due).sum();
    }
    db.sql("UPDATE duty SET meter_id = 1 WHERE meter_id = 9").await;
    packed
}

#[tokio::test]
async fn packs_give_the_counts_of_the_view_after_late_records_changed_duties_another_zone_and_pruning() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (zone, ahead, midnight) = zone_at(12);
    let (other, other_ahead, _) = zone_at(14);
    let begins = midnight - 4 * DAY;
    let plant = (&zone, ahead);
    let (mut writer, mut ledger) = town(&db, &zone, begins).await;
    let mut session = maintenance(&db).await;
    let mut pass = Packing::of_past_days(&mut session, &zone).await.unwrap().unwrap();
    for _ in 0..2 {
        pass = pass.step(&mut session).await.unwrap().unwrap();
    }
    assert_eq!(compare(&db, begins, plant).await, [0, 0], "a part of a day does not stand for all of it");
    assert_eq!(repair(&mut session, &zone).await, 3 * 25 - 1);
    assert_eq!(compare(&db, begins, plant).await, [6, 6]);
    let all = SlotFilter { from: 0, to: midnight, only: Vec::new() };
    let cut = LedgerQuery::new(&db.config(), &settings()).summary(&all, &["meter", "hour"].map(group), &zone, 2).await;
    assert_eq!(cut.unwrap().groups.len(), 2, "too many groups fill the limit");

    writer.write_all(&[reading(2, begins + 95 * QUARTER, 5)]).await.unwrap();
    assert_eq!(compare(&db, begins, plant).await, [2, 5]);
    roll_up_all(&mut session, &zone).await;
    assert_eq!(compare(&db, begins, plant).await, [2, 5]);
    assert_eq!(repair(&mut session, &zone).await, 2);

    ledger.write_duties(7, 7, &[], &[DutyRow { model: "new".to_owned(), ..duty(1, 0, None) }]).await.unwrap();
    db.sql("UPDATE meter SET region = 'north' WHERE meter_id = 3").await;
    assert_eq!(compare(&db, begins, plant).await, [6, 6], "models and places are looked up");
    ledger.write_duties(7, 7, &[], &[duty(3, 0, None)]).await.unwrap();
    roll_up_all(&mut session, &zone).await;
    assert_eq!(compare(&db, begins, plant).await, [4, 4], "more slots were due on the second day");
    assert_eq!(repair(&mut session, &zone).await, 25);

    assert_eq!(
        repair(&mut session, &other).await,
        3 + 2,
        "the hours of another zone serve, but for two that the first day gains"
    );
    assert_eq!(compare(&db, begins, (&other, other_ahead)).await, [6, 6]);
    ledger.prune(7, begins + 5 * QUARTER).await.unwrap();
    assert_eq!(compare(&db, begins, plant).await, [5, 5], "it is pruned in whole hours");
}

#[tokio::test]
async fn a_duty_in_the_closed_past_counts_at_once_also_in_a_block_that_had_none() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (zone, ahead, midnight) = zone_at(12);
    let begins = midnight - 4 * DAY;
    let plant = (&zone, ahead);
    let (_, mut ledger) = town(&db, &zone, begins).await;
    let mut session = maintenance(&db).await;
    repair(&mut session, &zone).await;
    ledger.write_duties(7, 7, &[], &[duty(1, 0, Some(midnight)), duty(1, midnight, None)]).await.unwrap();
    assert_eq!(compare(&db, begins, plant).await, [6, 6], "a change of the present outdates nothing");
    let late = begins + 150 * QUARTER;
    let duties = [
        duty(3, 0, Some(late + 1)),
        duty(10_000, late, None),
        DutyRow { schedule: 6, ..duty(29_999, begins + DAY + 1, None) },
    ];
    ledger.write_duties(7, 7, &[], &duties).await.unwrap();
    assert_eq!(compare(&db, begins, plant).await, [4, 4]);
    total(&mut session).await;
    repair(&mut session, &zone).await;
    assert_eq!(compare(&db, begins, plant).await, [6, 6]);

    // The first 5,001 meters of the north end within the second block.
    db.sql(
        "INSERT INTO meter (meter_id, name, line_id, dialect, address, interval_s, offset_s, enabled, region) \
         SELECT 9900 + m.meter_id + (n.meter_id - 100) * 1000, 'n', 3, '', '', 0, 0, 0, 'north' FROM meter m, meter n \
         WHERE m.meter_id >= 100 AND n.meter_id BETWEEN 100 AND 104",
    )
    .await;
    ledger.write_duties(7, 7, &[], &[duty(14_999, 0, None)]).await.unwrap();
    let spans = [(begins + 5 * QUARTER, midnight)];
    let is_of_north = |(_, _, only): (&str, &str, &str)| only == "region";
    total(&mut session).await;
    repair(&mut session, &zone).await;
    assert!(compare_some(&db, &spans, plant, is_of_north).await > 15);
}

#[tokio::test]
async fn a_thousand_meters_of_mixed_models_give_the_counts_of_the_view() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (zone, ahead, midnight) = zone_at(12);
    let begins = midnight - 4 * DAY;
    let (mut writer, mut ledger) = town(&db, &zone, begins).await;
    let mut session = maintenance(&db).await;
    let duties = (100..1_100).map(|meter| DutyRow { model: format!("model {}", meter % 3), ..duty(meter, 0, None) });
    ledger.write_duties(7, 7, &[], &Vec::from_iter(duties)).await.unwrap();
    writer.write_all(&Vec::from_iter((100..1_100).step_by(7).map(|meter| reading(meter, begins, 5)))).await.unwrap();
    total(&mut session).await;
    assert!(repair(&mut session, &zone).await > 0);
    let is_by_model = |question: (&str, &str, &str)| question == ("model", "model", "region");
    assert!(compare_some(&db, &[(0, midnight)], (&zone, ahead), is_by_model).await >= 3);
}

#[tokio::test]
async fn a_block_with_a_late_record_is_counted_beside_the_packs_of_the_others() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (zone, _, midnight) = zone_at(12);
    let begins = midnight - 4 * DAY;
    let (mut writer, mut ledger) = town(&db, &zone, begins).await;
    let mut session = maintenance(&db).await;
    ledger.write_duties(7, 7, &[], &[duty(10_000, 0, None)]).await.unwrap();
    writer.write_all(&[miss(10_000, begins, "no-answer"), reading(10_000, begins + HOUR, 5)]).await.unwrap();
    total(&mut session).await;
    repair(&mut session, &zone).await;
    writer.write_all(&[miss(10_000, begins + DAY, "garbled")]).await.unwrap();
    let query = LedgerQuery::new(&db.config(), &settings());
    let all = SlotFilter { from: 0, to: midnight, only: Vec::new() };
    let groups = query.summary(&all, &["reason", "region"].map(group), &zone, 9).await.unwrap().groups;
    let found = Vec::from_iter(groups.iter().map(|it| format!("{}|{}|{}", it.names.join("|"), it.due, it.unaccounted)));
    assert_eq!(found, ["||5|4", "|north|6|0", "|south|4|0", "garbled||1|0", "no-answer||1|0", "no-answer|north|6|0"]);
}

#[tokio::test]
async fn meters_that_leave_a_model_and_return_to_it_are_counted_in_each() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (zone, ahead, midnight) = zone_at(12);
    let begins = midnight - 4 * DAY;
    let (_, mut ledger) = town(&db, &zone, begins).await;
    let mut session = maintenance(&db).await;
    let changes = [0, begins + 4 * QUARTER, begins + 90 * QUARTER, begins + DAY, begins + 99 * QUARTER];
    let usual = duty(1, 0, None).model;
    let mut duties = Vec::new();
    for (meter, models) in [(100, [&usual, "a", "b", &usual, "a"]), (101, ["b", "a", &usual, &usual, "b"])] {
        for (nth, model) in models.into_iter().enumerate() {
            duties
                .push(DutyRow { model: model.to_owned(), ..duty(meter, changes[nth], changes.get(nth + 1).copied()) });
        }
    }
    ledger.write_duties(7, 7, &[], &duties).await.unwrap();
    total(&mut session).await;
    repair(&mut session, &zone).await;
    let is_by_model =
        |question: (&str, &str, &str)| QUESTIONS.contains(&question) && [question.0, question.1].contains(&"model");
    assert!(compare_some(&db, &[(0, midnight), (begins + DAY, midnight)], (&zone, ahead), is_by_model).await > 30);
}

#[tokio::test]
async fn counts_that_differ_from_their_slots_are_found_and_rebuilt() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (zone, _, midnight) = zone_at(12);
    let begins = midnight - 4 * DAY;
    let (mut writer, _) = town(&db, &zone, begins).await;
    let mut session = maintenance(&db).await;
    let first = zone.day_of(plant_state::UnixMillis(begins));
    let days = billing::Days::new(first, first + jiff::Span::new().days(5)).unwrap();
    let scope = Scope { days, block: 0, zone: &zone };
    let compare = async |session: &mut Session| {
        let days = verify::compare_days(session, scope).await.unwrap();
        let quarters = verify::compare_quarters(session, scope).await.unwrap();
        [days, quarters, verify::compare_packs(session, scope).await.unwrap()]
    };
    let rebuild_and_compare = async |session: &mut Session| {
        roll_up_all(session, &zone).await;
        repair(session, &zone).await;
        compare(session).await.map(|found| [found.entries, found.outdated, found.wrong.len() as u64])
    };
    let right = [[5, 0, 0], [192, 0, 0], [48, 0, 0]];
    assert_eq!(rebuild_and_compare(&mut session).await, right);

    writer.write_all(&[reading(2, begins + 95 * QUARTER, 5)]).await.unwrap();
    assert_eq!(compare(&mut session).await.map(|found| (found.outdated, found.wrong.len())), [(1, 0); 3]);
    assert_eq!(rebuild_and_compare(&mut session).await, right);

    db.sql(&format!("UPDATE missed SET reason = 'garbled' WHERE slot = {}", sql_time(begins + 4 * QUARTER))).await;
    let [days, quarters, packs] = compare(&mut session).await.map(|found| found.wrong);
    assert_eq!(
        [&days, &quarters, &packs].map(Vec::from_iter),
        [[&(first, 2)], [&(first, begins + HOUR)], [&(first, begins + HOUR)]]
    );
    verify::outdate_days(&mut session, &days).await.unwrap();
    verify::outdate_quarters(&mut session, 0, &quarters).await.unwrap();
    assert_eq!(rebuild_and_compare(&mut session).await, right);

    db.sql("UPDATE slot_pack SET counts = 'x' WHERE block = 0 AND minutes > 60").await;
    let [.., packs] = compare(&mut session).await;
    assert_eq!(packs.wrong.len(), 2);
    verify::outdate_packs(&mut session, 0, &packs.wrong).await.unwrap();
    assert_eq!(rebuild_and_compare(&mut session).await, right);
}
