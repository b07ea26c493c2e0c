use std::time::Duration;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Content;
use base::clock::cluster_now;
use base::config;

use super::ledger::{duty, plant, settings, slot, sweep, until};
use super::ledger_view::{compare_with_view, group};
use super::{NINE, QUARTER, WriteAll as _, miss, reading};
use ledger::{DutyRow, GROUPS, LedgerQuery, SlotCounts, SlotFilter, SlotRow, UNREAD_COLUMNS, UnreadPage, UnreadQuery};
use reading_store::testing::TestDatabase;
use reading_store::{
    MeterCondition, Order, PlantZone, Session, SessionPurpose, connect, roll_up, update_last_readings,
};

const HOUR: u64 = 4 * QUARTER;

pub async fn add_meters(db: &TestDatabase) {
    db.sql("INSERT INTO line (line_id, name, endpoint) VALUES (3, 'l3', 'tcp://gw:1')").await;
    let row = |n: u64, region: &str| format!("({n}, 'm{n}', 3, 'mbus', '{n}', 900, 0, 1, '{region}')");
    let rows = [row(1, "north"), row(2, "north"), row(3, "south")].join(", ");
    let columns = "meter_id, name, line_id, dialect, address, interval_s, offset_s, enabled, region";
    db.sql(&format!("INSERT INTO meter ({columns}) VALUES {rows}")).await;
}

#[tokio::test]
async fn slots_counted_by_any_group_add_up() {
    let Some(db) = TestDatabase::shared().await else { return };
    let duties: Vec<_> = (1..=4).map(|meter| duty(meter, 0, None)).collect();
    let (mut writer, mut ledger) = plant(&db, &settings(), &duties, 4).await;
    add_meters(&db).await;
    writer.write_all(&[reading(1, NINE, 5), reading(3, NINE, 5), miss(2, NINE, "no-answer")]).await.unwrap();
    sweep(&mut ledger, &until(NINE + 2 * QUARTER)).await;
    let ledger_query = LedgerQuery::new(&db.config(), &settings());
    let filter = SlotFilter { from: NINE, to: NINE + 4 * QUARTER, only: Vec::new() };
    for by in GROUPS {
        let counts = ledger_query.summary(&filter, &[by], &PlantZone::utc(), 100).await.unwrap().groups;
        assert_eq!(counts.iter().map(|count| count.due).sum::<u64>(), 16, "{}", by.name);
        for c in counts {
            let sum = c.on_time + c.late + c.backfilled + c.missed + c.waiting + c.open + c.unaccounted;
            assert_eq!(c.due, sum, "{}", by.name);
        }
    }
    let by = [group("region"), group("hour")];
    let counts = ledger_query.summary(&filter, &by, &PlantZone::utc(), 100).await.unwrap().groups;
    let shown: Vec<_> = counts.iter().map(|c| (c.names.join(" "), c.due, c.on_time, c.missed, c.waiting)).collect();
    let row =
        |name: &str, due, on_time, missed, waiting| (format!("{name} 2026-11-23 09:00"), due, on_time, missed, waiting);
    assert_eq!(shown, [row("", 4, 0, 2, 2), row("north", 8, 1, 3, 4), row("south", 4, 1, 1, 2)]);
    let south = SlotFilter { only: vec![MeterCondition::new("region", "south")], ..filter.clone() };
    assert_eq!(
        ledger_query.summary(&south, &[], &PlantZone::utc(), 2).await.unwrap().groups.first().map(|count| count.due),
        Some(4)
    );
    assert_eq!(ledger_query.horizon().await.unwrap(), (NINE, NINE + 2 * QUARTER));
}

#[tokio::test]
async fn counts_are_those_of_the_view_in_every_grouping() {
    let Some(db) = TestDatabase::shared().await else { return };
    let middle = NINE + QUARTER + 60_000;
    let duties = [
        duty(1, 0, None),
        duty(2, 0, Some(middle)),
        DutyRow { line: 4, model: "other".to_owned(), ..duty(2, middle, None) },
        duty(3, NINE + 3 * QUARTER, None),
        duty(4, 0, Some(NINE)),
        duty(5, 0, None),
        DutyRow { line: 9, ..duty(6, 0, None) },
    ];
    let (mut writer, mut ledger) = plant(&db, &settings(), &duties, 6).await;
    add_meters(&db).await;
    let now = cluster_now().0;
    ledger.write_slots(7, 5, (now - 60_000, now), &[slot(now - 60_000)]).await.unwrap();
    let mut late = reading(1, NINE + QUARTER, 6);
    late.at = NINE + QUARTER + 700_000;
    let mut filled = reading(5, NINE, 7);
    if let Some(Content::Reading(reading)) = &mut filled.content {
        reading.quality = 4096 + 1;
    }
    let not_due = [reading(4, NINE, 1), reading(3, NINE, 1), reading(1, NINE + 60_000, 1), miss(3, NINE, "no-answer")];
    let seen = [reading(1, NINE, 5), late, filled, miss(2, NINE, "no-answer"), miss(6, NINE + 4 * QUARTER, "garbled")];
    writer.write_all(&seen).await.unwrap();
    writer.write_all(&not_due).await.unwrap();
    sweep(&mut ledger, &until(NINE + 3 * QUARTER)).await;
    // A slot that is both read and missed, and one that is neither.
    db.sql("INSERT INTO missed SELECT meter_id, slot, 1, 'garbled', '', 1, slot, 1, 3, 1, NULL, '' FROM reading WHERE meter_id = 1").await;
    db.sql("DELETE FROM missed WHERE meter_id = 5 AND slot = '2026-11-23 09:15:00'").await;

    let query = LedgerQuery::new(&db.config(), &settings());
    // Meter 2 has two duties, 3 is due later, and 4 no more.
    for (to, meters) in [(NINE + 3 * QUARTER, 4), (now, 5)] {
        let filter = SlotFilter { from: NINE, to, only: Vec::new() };
        for limit in [meters - 1, meters] {
            let found = query.summary(&filter, &[group("meter")], &PlantZone::utc(), limit).await.unwrap();
            assert_eq!(found.has_too_many_meters, limit < meters);
        }
    }
    let mut ended = query.ended_slots((NINE, now), (0, 10)).await.unwrap();
    ended.sort_by_key(|slot| (slot.meter, slot.slot));
    let of_view = "SELECT meter_id, outcome FROM slot_ledger WHERE node_id IS NOT NULL ORDER BY meter_id, slot";
    assert_eq!(
        Vec::from_iter(ended.iter().map(|slot| format!("{}|{}", slot.meter, slot.outcome))),
        db.sql(of_view).await
    );

    let spans = [(NINE, now + 1), (NINE + QUARTER, NINE + 4 * QUARTER), (NINE + 60_000, NINE + 2 * QUARTER), (0, NINE)];
    assert!(compare_with_view(&db, &spans, &PlantZone::utc(), 0).await > 200);
    let shanghai = PlantZone::new("Asia/Shanghai");
    compare_with_view(&db, &spans, &shanghai, 8).await;

    // The same once past days are counted, and when a record comes for them after that.
    db.sql("UPDATE ledger_horizon SET begins = '2026-11-20', horizon = '2026-11-26 00:30:00'").await;
    let mut session = maintenance(&db).await;
    roll_up_all(&mut session, &PlantZone::utc()).await;
    assert!(db.sql("SELECT * FROM slot_tally").await.len() > 8, "{:?}", db.sql("SELECT * FROM slot_tally").await);
    assert_eq!(db.sql("SELECT day FROM keeper_progress WHERE duty = 'tallied'").await, ["2026-11-26"]);
    let midnight = NINE - 9 * HOUR;
    let spans =
        [spans[0], (0, now + 1), (midnight, midnight + 24 * HOUR), (midnight + HOUR, now), (NINE, NINE + 20 * HOUR)];
    assert!(compare_with_view(&db, &spans, &PlantZone::utc(), 0).await > 200);
    db.sql("UPDATE slot_tally SET on_time = on_time + 1").await;
    let wrong = summary(&db, (0, now + 1)).await;
    db.sql("UPDATE slot_tally SET on_time = on_time - 1").await;
    let right = summary(&db, (0, now + 1)).await;
    assert!(wrong.on_time > right.on_time, "the summary adds up the tallies");

    writer.write_all(&[reading(6, NINE + 4 * QUARTER, 3), miss(5, NINE + QUARTER, "garbled")]).await.unwrap();
    assert_eq!(db.sql("SELECT meter_id FROM rollup_due WHERE span = 3 ORDER BY meter_id").await, ["5", "6"]);
    // Outdated tallies are not used.
    db.sql("UPDATE slot_tally SET on_time = on_time + 100 WHERE meter_id IN (5, 6)").await;
    compare_with_view(&db, &spans, &PlantZone::utc(), 0).await;
    roll_up_all(&mut session, &PlantZone::utc()).await;
    assert_eq!(db.sql("SELECT day FROM rollup_due WHERE span = 3").await.len(), 0);
    compare_with_view(&db, &spans, &PlantZone::utc(), 0).await;
    let after = summary(&db, (0, now + 1)).await;
    assert_eq!(
        (after.due, after.on_time + after.late, after.missed),
        (right.due, right.on_time + right.late + 1, right.missed)
    );

    // The same after the zone of the plant was changed.
    compare_with_view(&db, &spans, &shanghai, 8).await;
    roll_up_all(&mut session, &shanghai).await;
    let spans = [spans[0], spans[1], (midnight - 8 * HOUR, midnight + 40 * HOUR)];
    compare_with_view(&db, &spans, &shanghai, 8).await;
    db.sql("UPDATE slot_tally SET on_time = on_time + 1").await;
    assert!(summary(&db, spans[2]).await.on_time > after.on_time, "the days of Shanghai are counted");

    // The same where the ledger begins within a counted day.
    db.sql("UPDATE ledger_horizon SET begins = '2026-11-23 09:40:00'").await;
    compare_with_view(&db, &[(0, now + 1), (NINE, NINE + 2 * QUARTER), spans[2]], &shanghai, 8).await;
}

#[tokio::test]
async fn the_totals_of_the_plant_are_those_of_the_view_also_after_late_records() {
    let Some(db) = TestDatabase::shared().await else { return };
    let daily = |meter| DutyRow { schedule: 6, ..duty(meter, 0, None) };
    let duties = [
        duty(1, 0, None),
        duty(9_999, NINE + 1, Some(NINE + HOUR)),
        duty(10_000, 0, None),
        duty(30_000, 0, None),
        daily(2),
    ];
    let (mut writer, mut ledger) = plant(&db, &settings(), &duties, 12).await;
    // Its quarter stays open while later ones are counted.
    let long = SlotRow { end: NINE + 24 * HOUR, ..slot(NINE + QUARTER + 60_000) };
    ledger.write_slots(7, 6, (NINE, NINE + HOUR), &[long]).await.unwrap();
    let late = SpoolRecord { at: NINE + HOUR, ..reading(10_000, NINE, 5) };
    let records = [reading(1, NINE, 5), late, miss(30_000, NINE, "garbled"), reading(9_999, NINE, 1)];
    writer.write_all(&records).await.unwrap();
    sweep(&mut ledger, &until(NINE + 10 * QUARTER)).await;
    let mut session = maintenance(&db).await;
    roll_up_all(&mut session, &PlantZone::utc()).await;
    let outdated = async || {
        db.sql("SELECT DATE_FORMAT(begins, '%H:%i'), block FROM slot_total WHERE outdated > 0 ORDER BY 1, 2").await
    };
    assert_eq!(outdated().await, ["09:15|0", "09:15|1", "09:15|3"]);
    let spans = [(0, cluster_now().0), (NINE + 1, NINE + 2 * HOUR + 1), (NINE + QUARTER, NINE + HOUR)];
    assert!(compare_with_view(&db, &spans, &PlantZone::utc(), 0).await > 200);
    compare_with_view(&db, &spans[..1], &PlantZone::new("Asia/Shanghai"), 8).await;

    writer.write_all(&[reading(30_000, NINE, 1), reading(2, long.begin, 1)]).await.unwrap();
    assert_eq!(outdated().await, ["09:00|3", "09:15|0", "09:15|1", "09:15|3"]);
    compare_with_view(&db, &spans[..1], &PlantZone::utc(), 0).await;
    sweep(&mut ledger, &until(long.end)).await;
    roll_up_all(&mut session, &PlantZone::utc()).await;
    assert_eq!(outdated().await, [""; 0]);
    compare_with_view(&db, &spans, &PlantZone::utc(), 0).await;

    let counted = summary(&db, spans[0]).await;
    db.sql("DELETE FROM reading").await;
    assert_eq!(
        (summary(&db, spans[0]).await, counted.on_time, counted.late),
        (counted.clone(), 3, 1),
        "no reading is looked at"
    );
}

#[tokio::test]
async fn a_first_slot_within_a_quarter_is_taken_from_the_totals() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (mut writer, mut ledger) = plant(&db, &settings(), &[DutyRow { schedule: 6, ..duty(1, 0, None) }], 0).await;
    let first = slot(NINE + 5 * 60_000);
    ledger.write_slots(7, 6, (NINE, NINE + HOUR), &[first]).await.unwrap();
    writer.write_all(&[reading(1, first.begin, 1)]).await.unwrap();
    sweep(&mut ledger, &until(NINE + HOUR)).await;
    roll_up_all(&mut maintenance(&db).await, &PlantZone::utc()).await;
    let spans = [(0, cluster_now().0), (NINE + 1, NINE + HOUR), (first.begin + 1, NINE + HOUR)];
    compare_with_view(&db, &spans, &PlantZone::utc(), 0).await;
    db.sql("DELETE FROM reading").await;
    assert_eq!(summary(&db, spans[0]).await.on_time, 1, "no reading is looked at");
}

fn unread_query(filter: &SlotFilter, page: UnreadPage, limit: u32) -> UnreadQuery {
    UnreadQuery { filter: filter.clone(), with_waiting: true, page, limit }
}

pub fn sql_time(moment: u64) -> String {
    format!("'1970-01-01' + INTERVAL {} SECOND", moment / 1_000)
}

/// Counts slots in small parts, and does not wait for late records.
pub async fn maintenance(db: &TestDatabase) -> Session {
    let settings = config::Mysql { rollup_settle: Duration::ZERO, rollup_meters: 2, batch_rows: 2, ..db.config() };
    connect(&settings, SessionPurpose::Maintain).await.unwrap()
}

pub async fn roll_up_all(session: &mut Session, zone: &PlantZone) {
    while roll_up(session, zone, cluster_now()).await.unwrap() {}
    while ledger::count_closed_slots(session, zone, cluster_now()).await.unwrap() {}
}

async fn summary(db: &TestDatabase, span: (u64, u64)) -> SlotCounts {
    summary_in(db, span, &PlantZone::utc()).await
}

async fn summary_in(db: &TestDatabase, (from, to): (u64, u64), zone: &PlantZone) -> SlotCounts {
    let ledger_query = LedgerQuery::new(&db.config(), &settings());
    let counts = ledger_query.summary(&SlotFilter { from, to, only: Vec::new() }, &[], zone, 1).await.unwrap().groups;
    counts.into_iter().next().unwrap()
}

#[tokio::test]
async fn unread_meters_are_found_across_wide_gaps_and_sorted_by_any_column() {
    let Some(db) = TestDatabase::shared().await else { return };
    let duties = [1, 2, 3, 90_000].map(|meter| duty(meter, 0, None));
    let (mut writer, mut ledger) = plant(&db, &settings(), &duties, 2).await;
    add_meters(&db).await;
    let later = NINE + QUARTER;
    writer.write_all(&[reading(1, NINE, 5), reading(3, NINE, 5), reading(3, later, 5)]).await.unwrap();
    update_last_readings(&mut writer.session, &[(1, NINE, 1)]).await.unwrap();
    sweep(&mut ledger, &until(later)).await;
    let ledger_query = LedgerQuery::new(&db.config(), &settings());
    let filter = SlotFilter { from: NINE, to: NINE + HOUR, only: Vec::new() };
    let listed = async |query: UnreadQuery| {
        let rows = ledger_query.unread(&query).await.unwrap();
        Vec::from_iter(rows.iter().map(|row| format!("{} {}", row.meter_id, row.reason))).join(", ")
    };
    let first = |limit| unread_query(&filter, UnreadPage::After(None), limit);
    assert_eq!(listed(first(9)).await, "1 waiting, 2 no-owner, 2 waiting, 90000 no-owner, 90000 waiting");
    assert_eq!(listed(UnreadQuery { with_waiting: false, ..first(2) }).await, "2 no-owner, 90000 no-owner");
    for (field, value, after, expected) in [
        ("region", "north", None, "1 waiting, 2 no-owner, 2 waiting"),
        ("region", "north", Some((2, "no-owner".to_owned())), "2 waiting"),
        ("line", "l3", Some((2, "waiting".to_owned())), "90000 no-owner, 90000 waiting"),
        ("region", "east", None, ""),
    ] {
        let filter = SlotFilter { only: vec![MeterCondition::new(field, value)], ..filter.clone() };
        assert_eq!(listed(unread_query(&filter, UnreadPage::After(after), 9)).await, expected);
    }
    sweep(&mut ledger, &until(later + QUARTER)).await;
    for (sort, before, expected) in [
        ("-slots", 0, [2, 90_000, 1].as_slice()),
        ("-slots", 2, &[1]),
        ("-meter", 0, &[2, 1, 90_000]),
        ("first", 0, &[2, 90_000, 1]),
        ("last", 0, &[1, 2, 90_000]),
        ("read", 1, &[2, 90_000]),
        ("line", 0, &[1, 2, 90_000]),
        ("-reason", 0, &[1, 2, 90_000]),
    ] {
        let page = UnreadPage::Sorted(Order::named(sort, UNREAD_COLUMNS).unwrap(), before);
        let rows = ledger_query.unread(&unread_query(&filter, page, 9)).await.unwrap();
        assert_eq!(Vec::from_iter(rows.iter().map(|row| row.meter_id)), expected, "{sort}");
    }
}

#[tokio::test]
async fn meters_that_were_not_read_are_listed_by_reason_page_by_page() {
    let Some(db) = TestDatabase::shared().await else { return };
    let duties: Vec<_> = (1..=4).map(|meter| duty(meter, 0, None)).collect();
    let (mut writer, mut ledger) = plant(&db, &settings(), &duties, 2).await;
    add_meters(&db).await;
    writer.write_all(&[reading(1, NINE, 5), reading(3, NINE, 5), miss(2, NINE, "no-answer")]).await.unwrap();
    writer.write_all(&[reading(3, NINE + QUARTER, 5)]).await.unwrap();
    update_last_readings(&mut writer.session, &[(1, NINE, 1)]).await.unwrap();
    sweep(&mut ledger, &until(NINE + 2 * QUARTER)).await;
    let unread = async || {
        let ledger_query = LedgerQuery::new(&db.config(), &settings());
        let filter = SlotFilter { from: NINE - 9 * HOUR, to: NINE + 15 * HOUR, only: Vec::new() };
        let mut rows = Vec::new();
        let mut after = None;
        loop {
            let page = ledger_query.unread(&unread_query(&filter, UnreadPage::After(after), 1)).await.unwrap();
            let Some(row) = page.into_iter().next() else { break };
            after = Some((row.meter_id, row.reason.clone()));
            rows.push((row.meter, row.line, row.reason, row.slots, row.first - NINE, row.last_read));
        }
        rows
    };
    let row = |meter: &str, reason: &str, slots, first, read| {
        (meter.to_owned(), "l3".to_owned(), reason.to_owned(), slots, first, read)
    };
    let expected = [
        row("m1", "no-owner", 1, QUARTER, NINE),
        row("m2", "no-answer", 1, 0, 0),
        row("m2", "no-owner", 1, QUARTER, 0),
        row("", "no-owner", 2, 0, 0),
    ];
    assert_eq!(unread().await, expected);
    db.sql("UPDATE ledger_horizon SET begins = '2026-11-20', horizon = '2026-11-24 00:30:00'").await;
    roll_up_all(&mut maintenance(&db).await, &PlantZone::utc()).await;
    assert_eq!(unread().await, expected, "the same once the day is counted");
    db.sql("DELETE FROM slot_tally WHERE reason = 'no-answer'").await;
    assert_eq!(unread().await.len(), expected.len() - 1, "they come from the tallies");
}

#[tokio::test]
async fn a_slot_of_twenty_thousand_meters_is_closed_in_one_sweep() {
    let Some(db) = TestDatabase::alone().await else { return };
    let meters = 20_000;
    let duties: Vec<_> = (1..=meters).map(|meter| duty(meter, 0, None)).collect();
    let (mut writer, mut ledger) = plant(&db, &settings(), &duties, 2).await;
    let all: Vec<_> = (1..=meters).map(|meter| reading(meter, NINE, 5)).collect();
    for part in all.chunks(5_000) {
        writer.write_all(part).await.unwrap();
    }
    assert_eq!(sweep(&mut ledger, &until(NINE + QUARTER)).await, 0);
    assert_eq!(sweep(&mut ledger, &until(NINE + 2 * QUARTER)).await, meters);
    let ledger_query = LedgerQuery::new(&db.config(), &settings());
    let filter = SlotFilter { from: NINE, to: NINE + 2 * QUARTER, only: Vec::new() };
    let counts =
        ledger_query.summary(&filter, &[group("model"), group("hour")], &PlantZone::utc(), 10).await.unwrap().groups;
    assert_eq!(counts.first().map(|count| (count.on_time, count.missed)), Some((meters, meters)));
}

#[tokio::test]
async fn a_month_of_a_thousand_meters_is_added_up_from_its_tallies() {
    let Some(db) = TestDatabase::alone().await else { return };
    db.migrated().await;
    let digits = "(SELECT 0 AS n UNION SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4 UNION SELECT 5 UNION \
                  SELECT 6 UNION SELECT 7 UNION SELECT 8 UNION SELECT 9)";
    let numbers = format!(
        "(SELECT a.n + 10 * b.n + 100 * c.n + 1000 * d.n AS n FROM {digits} a, {digits} b, {digits} c, {digits} d)"
    );
    let meters = format!("(SELECT n FROM {numbers} d WHERE n < 1000)");
    let days = format!("(SELECT a.n + 10 * b.n AS n FROM {digits} a, {digits} b WHERE a.n + 10 * b.n < 31)");
    let day = "'2026-10-01' + INTERVAL d.n DAY";
    for sql in [
        "INSERT INTO schedule (schedule_id, expression, calendar) VALUES (5, 'every 15m', '')".to_owned(),
        "INSERT INTO ledger_horizon VALUES (1, 'plant', 7, '2026-10-01', '2026-11-01')".to_owned(),
        "INSERT INTO keeper_progress VALUES ('tallied', '2026-11-01', 0, 'UTC')".to_owned(),
        format!(
            "INSERT INTO schedule_slot SELECT 5, t.slot, t.slot + INTERVAL 15 MINUTE, t.slot + INTERVAL 15 MINUTE, 2, NULL \
                 FROM (SELECT '2026-10-01' + INTERVAL 15 * n MINUTE AS slot FROM {numbers} d WHERE n < 31 * 96) t"
        ),
        format!("INSERT INTO duty SELECT n, '2026-10-01', NULL, 5, n DIV 100, 'pulse' FROM {meters} d"),
        format!(
            "INSERT IGNORE INTO meter (meter_id, name, region) SELECT n, CONCAT('m', n), CONCAT('r', n DIV 100) FROM {meters} d"
        ),
        format!(
            "INSERT INTO slot_tally SELECT m.n, '2026-10-01', {day}, 1, '', 95, 0, 0, 0, {day}, {day} \
                 FROM {meters} m, {days} d"
        ),
        format!(
            "INSERT INTO slot_tally SELECT m.n, '2026-10-01', {day}, 1, 'no-answer', 0, 0, 0, 1, {day}, {day} \
                 FROM {meters} m, {days} d"
        ),
    ] {
        db.sql(&sql).await;
    }
    let ledger_query = LedgerQuery::new(&db.config(), &settings());
    let october = SlotFilter { from: 1_790_812_800_000, to: 1_790_812_800_000 + 31 * 24 * HOUR, only: Vec::new() };
    for by in [&[][..], &[group("region")], &[group("region"), group("reason")]] {
        let counts = ledger_query.summary(&october, by, &PlantZone::utc(), 1_000).await.unwrap().groups;
        let due: u64 = counts.iter().map(|counts| counts.due).sum();
        let read: u64 = counts.iter().map(|counts| counts.on_time).sum();
        assert_eq!((due, read), (31 * 96 * 1_000, 31 * 95 * 1_000));
    }
    let unread = ledger_query.unread(&unread_query(&october, UnreadPage::After(None), 100)).await.unwrap();
    assert_eq!((unread.len(), unread[0].slots), (100, 31));
}
