use api_messages::peer::spool_record::Content;
use api_messages::peer::{SpoolRecord, SpooledMiss, SpooledReading};
use base::config;
use metering_model::meter::{Quality, Quantity};

use super::ledger::duty;
use super::{NINE, QUARTER, WriteAll as _, miss, reading};
use ledger::{Ledger, ScheduleRow, SlotRow};
use reading_store::testing::TestDatabase;
use reading_store::{
    LineRow, MeterRow, MissedFreeze, MissingFreezes, Reader, ReadingQuery, ReadingRow, RecordWriter, RegistryChanges,
    update_last_readings, update_registry,
};

fn meter(id: u64, name: &str) -> MeterRow {
    MeterRow {
        id,
        name: name.to_owned(),
        line: 1,
        dialect: "mbus".to_owned(),
        address: id.to_string(),
        interval_s: 900,
        offset_s: 0,
        enabled: true,
        ..MeterRow::default()
    }
}

async fn filled(db: &TestDatabase) {
    let mut writer = db.migrated().await;
    let lines =
        vec![LineRow { id: 3, name: "cellar".to_owned(), endpoint: "tcp://gw:1".to_owned(), ..LineRow::default() }];
    let meters = vec![meter(1, "flat one"), meter(2, "flat two")];
    update_registry(&mut writer.session, &RegistryChanges { lines, meters, ..RegistryChanges::default() })
        .await
        .unwrap();
    let slots = [NINE, NINE + QUARTER, NINE + 2 * QUARTER];
    let mut records: Vec<_> = slots.iter().map(|slot| reading(1, *slot, 3_600_000)).collect();
    records.extend([reading(2, NINE, 7), miss(2, NINE + QUARTER, "no-answer"), reading(9, NINE, 8)]);
    writer.write_all(&records).await.unwrap();
}

#[tokio::test]
async fn readings_and_missed_slots_are_listed_newest_first_with_their_meter_s_name() {
    let Some(db) = TestDatabase::shared().await else { return };
    filled(&db).await;
    let reader = Reader::new(db.config());
    let list = async |meter: Option<&str>, from, to, limit| {
        let meters = match meter {
            Some(name) => Some(reader.meters_named(name).await.unwrap()),
            None => None,
        };
        let query = ReadingQuery { meters, from, to, limit, ..ReadingQuery::default() };
        reader.list(&query).await.unwrap()
    };
    let short = |rows: Vec<ReadingRow>| {
        rows.into_iter().map(|row| (row.meter, (row.slot - NINE) / QUARTER, row.missed)).collect::<Vec<_>>()
    };
    let one = |slot| ("flat one".to_owned(), slot, None);
    let missed = ("flat two".to_owned(), 1, Some("no-answer: three attempts".to_owned()));
    let two = ("flat two".to_owned(), 0, None);
    assert_eq!(short(list(Some("flat two"), None, None, 10).await), [missed.clone(), two.clone()]);
    assert_eq!(short(list(None, None, None, 3).await), [one(2), missed.clone(), one(1)]);
    assert_eq!(short(list(None, None, Some(NINE + QUARTER), 9).await), [(String::new(), 0, None), two, one(0)]);
    assert_eq!(short(list(None, Some(NINE + QUARTER), Some(NINE + 2 * QUARTER), 9).await), [missed, one(1)]);
    assert_eq!(short(list(Some("nobody"), None, None, 9).await), []);
}

#[tokio::test]
async fn a_listed_reading_is_what_was_written() {
    let Some(db) = TestDatabase::shared().await else { return };
    filled(&db).await;
    let query = ReadingQuery { meters: Some(vec![2]), to: Some(NINE + 1), limit: 1, ..ReadingQuery::default() };
    let row = Reader::new(db.config()).list(&query).await.unwrap().remove(0);
    assert_eq!((row.slot, row.at, row.kind, row.node), (NINE, NINE + 1500, 1, 1));
    assert_eq!(row.values, [(Quantity::Energy, 7), (Quantity::SupplyTemp, 65_123)]);
    assert_eq!((row.meter_time.as_str(), row.valve, row.quality), ("2026-11-23T10:00:01", 1, 1));
    assert_eq!(row.raw, [0x68, 0x00, 0xFF, 0x27]);
}

#[tokio::test]
async fn the_view_has_the_units_that_people_use() {
    let Some(db) = TestDatabase::shared().await else { return };
    filled(&db).await;
    let mut writer = db.migrated().await;
    update_last_readings(&mut writer.session, &[(1, NINE + 2 * QUARTER, 1), (2, NINE, 1)]).await.unwrap();
    let ask = "SELECT meter, line, slot, energy_kwh, volume_m3 IS NULL, supply_celsius FROM reading_latest_kwh ORDER BY meter_id";
    let rows = db.sql(ask).await;
    assert_eq!(rows[0], "flat one|cellar|2026-11-23 09:30:00.000|1.000000|1|65.123");
    assert_eq!(rows[1], "flat two|cellar|2026-11-23 09:00:00.000|0.000002|1|65.123");
}

#[tokio::test]
async fn a_reader_works_again_once_its_server_is_back() {
    let Some(db) = TestDatabase::alone().await else { return };
    filled(&db).await;
    let reader = Reader::new(db.config());
    let query = ReadingQuery { limit: 100, ..ReadingQuery::default() };
    assert_eq!(reader.list(&query).await.unwrap().len(), 6);
    db.stop();
    reader.list(&query).await.unwrap_err();
    reader.list(&query).await.unwrap_err();
    db.resume().await;
    assert_eq!(reader.list(&query).await.unwrap().len(), 6);
}

pub(super) fn marked(record: SpoolRecord, marks: Quality) -> SpoolRecord {
    match record.content {
        Some(Content::Reading(reading)) => {
            let reading = SpooledReading { quality: marks.0, ..reading };
            SpoolRecord { content: Some(Content::Reading(reading)), ..record }
        }
        _ => record,
    }
}

pub(super) fn with_frame(record: SpoolRecord) -> SpoolRecord {
    match record.content {
        Some(Content::Miss(miss)) => {
            let miss = SpooledMiss { raw: vec![0x68, 0x16], identity: "22220000".to_owned(), ..miss };
            SpoolRecord { content: Some(Content::Miss(miss)), ..record }
        }
        _ => record,
    }
}

#[tokio::test]
async fn readings_in_doubt_are_found_by_their_marks_and_missed_slots_with_a_frame_beside_them() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let records = [
        marked(reading(1, NINE, 1), Quality::ROUNDED),
        marked(reading(1, NINE + QUARTER, 2), Quality::INDEX_BACK.with(Quality::ROUNDED)),
        marked(reading(2, NINE, 3), Quality::JUMP.with(Quality::CLOCK_OFF)),
        with_frame(miss(2, NINE + QUARTER, "wrong-meter")),
        miss(2, NINE + 2 * QUARTER, "no-answer"),
    ];
    writer.write_all(&records).await.unwrap();
    let reader = Reader::new(db.config());
    let list = async |marks, missed_with_frame| {
        let query = ReadingQuery { limit: 9, marks: Some(marks), missed_with_frame, ..ReadingQuery::default() };
        reader.list(&query).await.unwrap()
    };
    let short =
        |rows: &[ReadingRow]| rows.iter().map(|row| (row.meter_id, (row.slot - NINE) / QUARTER)).collect::<Vec<_>>();
    assert_eq!(short(&list(Quality::INDEX_BACK, false).await), [(1, 1)]);
    let all = list(Quality(!Quality::HARMLESS.0), true).await;
    assert_eq!(short(&all), [(2, 1), (1, 1), (2, 0)]);
    assert_eq!((all[0].raw.as_slice(), all[0].identity.as_str()), (&[0x68, 0x16][..], "22220000"));
    assert_eq!((all[1].raw.as_slice(), all[1].identity.as_str()), (&[0x68, 0x00, 0xFF, 0x27][..], "12345678"));

    let view = db.sql("SELECT meter_id, doubts, identity, raw FROM reading_flagged ORDER BY meter_id").await;
    assert_eq!(view, ["1|rounded,index-back|12345678|6800FF27", "2|clock-off,jump|12345678|6800FF27"]);
    let stored = db.sql("SELECT reason, HEX(raw), identity FROM missed ORDER BY slot").await;
    assert_eq!(stored[0], "wrong-meter|6816|22220000");
    assert_eq!(db.sql("SELECT DISTINCT shape FROM reading").await, ["77"]);
}

#[tokio::test]
async fn the_view_of_doubts_has_the_words_of_the_console() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let every = Quality::NAMED.iter().fold(Quality::default(), |all, (mark, _)| all.with(*mark));
    writer.write_all(&[marked(reading(1, NINE, 1), every)]).await.unwrap();
    let words = Quality::NAMED.map(|(_, word)| word).join(",");
    assert_eq!(db.sql("SELECT doubts FROM reading_flagged").await, [words]);
}

const fn slot(nth: u64, freeze: Option<u8>) -> SlotRow {
    let begin = NINE + nth * QUARTER;
    SlotRow { begin, end: begin + QUARTER, on_time_until: begin + QUARTER, priority: 2, freeze }
}

/// Slots 0 and 3 freeze a month, slot 1 a day, slot 2 nothing: meters 1 to 4 missed them all. Slot 5 freezes a month,
/// and meters 1 to 3 were read. Meter 2 is due from slot 3 on, meter 3 until then.
async fn with_missed_freezes(db: &TestDatabase) -> (RecordWriter, MissingFreezes) {
    let mut writer = db.migrated().await;
    let mut ledger = Ledger::open(&db.config(), &config::Ledger::default(), "plant", NINE).await.unwrap().0;
    let schedule = ScheduleRow { id: 5, expression: "x".to_owned(), calendar: String::new() };
    let from = NINE + 3 * QUARTER;
    let duties =
        [duty(1, 0, None), duty(2, 0, Some(from)), duty(2, from, None), duty(3, 0, Some(from)), duty(4, 0, None)];
    ledger.write_duties(0, 7, &[schedule], &duties).await.unwrap();
    let slots = [slot(0, Some(2)), slot(1, Some(1)), slot(2, None), slot(3, Some(2)), slot(5, Some(2))];
    ledger.write_slots(7, 5, (NINE, NINE + 9 * QUARTER), &slots).await.unwrap();
    let of = |meter: u64| (0..4).map(move |nth| miss(meter, NINE + nth * QUARTER, "no-answer"));
    let mut records: Vec<_> = (1..=4).flat_map(of).collect();
    records.extend((1..=3).map(|meter| reading(meter, NINE + 5 * QUARTER, 5)));
    writer.write_all(&records).await.unwrap();
    let newest: Vec<_> = (1..=3).map(|meter| (meter, NINE + 5 * QUARTER, 1)).collect();
    update_last_readings(&mut writer.session, &newest).await.unwrap();
    let settings = config::Backfill { freezes_per_ask: 3, ..config::Backfill::default() };
    (writer, MissingFreezes::new(&db.config(), &settings))
}

const fn missed(meter: u64, nth: u64, freeze: u32) -> MissedFreeze {
    MissedFreeze { meter, slot: NINE + nth * QUARTER, freeze }
}

#[tokio::test]
async fn missed_freezes_of_meters_that_were_read_since_are_found_months_first() {
    let Some(db) = TestDatabase::shared().await else { return };
    let (mut writer, freezes) = with_missed_freezes(&db).await;
    let all = freezes.of(&[1], 0).await.unwrap();
    assert_eq!(all, [missed(1, 3, 2), missed(1, 0, 2), missed(1, 1, 1)]);
    assert_eq!(freezes.of(&[2, 3, 4], 0).await.unwrap(), [missed(2, 3, 2)], "3 is not due, 4 was never read");
    assert_eq!(freezes.of(&[1], NINE + QUARTER).await.unwrap(), [missed(1, 3, 2), missed(1, 1, 1)]);
    assert_eq!(freezes.of(&[1, 2], 0).await.unwrap().len(), 3, "no more than was asked for");
    assert_eq!(freezes.of(&[], 0).await.unwrap(), []);

    writer.write_all(&[reading(1, NINE + 3 * QUARTER, 4)]).await.unwrap();
    assert_eq!(freezes.of(&[1], 0).await.unwrap(), [missed(1, 0, 2), missed(1, 1, 1)], "it was backfilled");
}

/// Its queries are tried on a small plant.
const SQL_PAGE: &str = include_str!("../../../../../docs/reference/sql.md");

fn documented_query(title: &str) -> String {
    let part = SQL_PAGE.split(&format!("### {title}\n")).nth(1).unwrap_or_else(|| panic!("no query {title}"));
    let query = part.split("```sql\n").nth(1).unwrap().split("```").next().unwrap();
    query.trim().trim_end_matches(';').to_owned()
}

async fn small_plant() -> Option<TestDatabase> {
    let db = TestDatabase::shared().await?;
    db.migrated().await.write_all(&[reading(9, 0, 0)]).await.unwrap();
    db.sql("DELETE FROM reading").await;
    db.sql(
        "INSERT INTO meter (meter_id, name, line_id, dialect, address, interval_s, offset_s, enabled, station, \
             community, building, household) VALUES (1, 'a', 1, 'mbus', '1', 900, 0, 1, 'S', 'C1', 'B1', '101'), \
             (2, 'b', 1, 'mbus', '2', 900, 0, 1, 'S', 'C2', 'B2', '102')",
    )
    .await;
    db
        .sql(
            "INSERT INTO reading_day (meter_id, day, readings, first_slot, last_slot, energy_first_joule, \
             energy_last_joule, energy_last_slot, difference_mean_millikelvin, flow_max_millilitre_per_hour, \
             identity_first, identity_last, steps_back, doubts, worst_gap_s) VALUES \
             (1, '2025-12-31', 1, '2025-12-31', '2025-12-31', 0, 0, '2025-12-31', 20000, 500, '', '', 0, 0, 0), \
             (1, '2026-01-01', 1, '2026-01-01', '2026-01-01', 3600000, 3600000, '2026-01-01', 20000, 500, '', '', 0, 0, 0), \
             (1, '2026-01-09', 1, '2026-01-09', '2026-01-09', 3600000, 3600000, '2026-01-09', 30000, 500, '', '', 0, 4, 0), \
             (1, '2026-03-31', 1, '2026-03-31', '2026-03-31', 9000000, 10800000, '2026-03-31', 10000, 0, '', '', 0, 0, 0)",
        )
        .await;
    db.sql(
        "INSERT INTO reading_month (meter_id, month, days, readings, energy_before_joule, energy_last_joule, \
             identity_before, identity_last, steps_back, doubts) VALUES \
             (1, '2026-03-01', 1, 1, 3600000, 10800000, '', '', 0, 0), (2, '2026-03-01', 1, 1, NULL, 5, '', '', 0, 0)",
    )
    .await;
    db
        .sql(
            "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, power_milliwatt, quality, \
             attempts, identity, raw) VALUES (1, '2026-01-09 07:00:00', 1, '2026-01-09', 1, 1, 1, 2000000, 4, 1, '', '')",
        )
        .await;
    db.sql(
        "INSERT INTO missed (meter_id, slot, kind, reason, detail, attempts, at, node_id, line_id, epoch) \
             VALUES (2, '2026-01-09 07:00:00', 1, 'no-answer', 'three attempts', 3, '2026-01-09', 1, 1, 1)",
    )
    .await;
    db.sql(
        "INSERT INTO billing_run (run_id, from_day, to_day, selector, state, version, corrects, drafted_by, drafted_at, totals) VALUES \
         (1, '2026-01-01', '2026-02-01', '', 'issued', 1, 0, '', '2026-02-02', ''), \
         (2, '2026-01-01', '2026-02-01', '', 'issued', 1, 1, '', '2026-02-03', ''), \
         (3, '2026-01-01', '2026-02-01', '', 'draft', 1, 2, '', '2026-02-04', '')",
    )
    .await;
    db.sql(
        "INSERT INTO billing_statement SELECT run_id, '', '', '', 'B1 / 101', 1, 'A', '', from_day, to_day, 31, run_id, 0, 'EUR', run_id, \
         0, 0, 0, 0, '' FROM billing_run",
    )
    .await;
    // A home, and the main meter of its building.
    for rows in [
        "heat_place VALUES (1, 2, 6, '', 'S', 'C1', 'B1', '', '101'), (2, NULL, 4, '', 'S', 'C1', 'B1', '', '')",
        "heat_meter_day VALUES (1, '2026-03-01', 1, 7200000, 0, 3600000, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL), \
         (3, '2026-03-01', 2, 10800000, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL)",
        "heat_place_day VALUES (1, '2026-03-01', 7200000, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0), \
         (2, '2026-03-01', 10800000, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0)",
    ] {
        db.sql(&format!("INSERT INTO {rows}")).await;
    }
    Some(db)
}

#[tokio::test]
async fn the_documented_queries_give_right_answers() {
    let Some(db) = small_plant().await else { return };
    for (title, expected) in [
        ("Consumption by household", vec!["|S|C1|B1||101|2.000|1.000"]),
        ("What was billed", vec!["2|A|B1 / 101|2026-01-01|2026-02-01|2.000|2.000|EUR"]),
        ("Frozen meters", vec!["a|2|3600000"]),
        ("ΔT by building", vec!["C1|B1|25.000"]),
        ("Worst communities", vec!["C2|0|1|0.0", "C1|1|0|100.0"]),
        ("Meters that did not read, and why", vec!["b|no-answer|1"]),
        ("Peak load of a station by hour", vec!["S|2026-01-09 07:00|2.000000"]),
        ("Consumption by month and building", vec!["2026-03|C1|B1|3.000"]),
        ("Meters with quality flags", vec!["a|4|1"]),
    ] {
        assert_eq!(db.sql(&documented_query(title)).await, expected, "{title}");
    }
}

#[tokio::test]
async fn the_documented_sums_leave_out_main_meters() {
    let Some(db) = small_plant().await else { return };
    db.sql("UPDATE meter SET household = '' WHERE meter_id = 1").await;
    assert!(db.sql(&documented_query("Peak load of a station by hour")).await.is_empty());
    db.sql("UPDATE heat_meter_day SET place_id = 2").await;
    assert!(db.sql(&documented_query("Consumption by household")).await.is_empty());
}
