//! Work that must not grow with the length of the history. It is measured in the rows that the server reads.

use super::WriteAll as _;
use base::clock::cluster_now;
use base::config;
use metering_model::meter::Quality;

use super::ledger_query::{maintenance, sql_time};
use super::{QUARTER, miss, reading};
use reading_store::testing::{TestDatabase, numbers};
use reading_store::{ExportQuery, PlantZone, Reader, ReadingQuery, index_older_flags, roll_up};

const METERS: u64 = 10;
const SLOTS: u64 = 600;

/// Returns the newest slot. It is later than the present, so that the time that a test takes does not matter.
async fn fill(db: &TestDatabase) -> u64 {
    let newest = (cluster_now().0 / QUARTER + 1) * QUARTER;
    db.migrated().await.write_all(&[miss(11, newest - QUARTER, "no-answer")]).await.unwrap();
    db.sql(&format!(
        "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw) \
         SELECT m.n, {} - INTERVAL 15 * (s.n - 1) MINUTE, 1, '2020-01-01', 1, 1, 1, 0, 1, '', '' FROM {} m, {} s; \
         ANALYZE TABLE reading",
        sql_time(newest),
        numbers(METERS),
        numbers(SLOTS)
    ))
    .await;
    newest
}

async fn rows_read(db: &TestDatabase) -> u64 {
    let counters = db.sql("SHOW GLOBAL STATUS LIKE 'Handler_read%'").await;
    counters.iter().map(|row| row.split_once('|').unwrap().1.parse::<u64>().unwrap()).sum()
}

#[tokio::test]
async fn the_newest_readings_are_listed_without_reading_the_older_ones() {
    let Some(db) = TestDatabase::alone().await else { return };
    let newest = fill(&db).await;
    let reader = Reader::new(db.config());
    let list = async |query: &ReadingQuery| {
        Vec::from_iter(
            reader
                .list(query)
                .await
                .unwrap()
                .iter()
                .map(|row| format!("{}|{}", row.meter_id, (newest - row.slot) / QUARTER)),
        )
    };
    list(&ReadingQuery::default()).await;
    for last in [None, Some(8), Some(200)] {
        let meters = last.map(|last| Vec::from_iter(1..=last));
        let is_there = |meter, ago| meter <= last.unwrap_or(11) && (meter <= METERS || ago == 1);
        let of_slot =
            |ago| (1..=11).rev().filter(move |meter| is_there(*meter, ago)).map(move |meter| format!("{meter}|{ago}"));
        for (ago, limit) in [(0, 3), (0, 25), (300, 45)] {
            let to = (ago > 0).then_some(newest - ago * QUARTER + 1);
            let query = ReadingQuery { meters: meters.clone(), to, limit, ..Default::default() };
            let before = rows_read(&db).await;
            assert_eq!(list(&query).await, Vec::from_iter((ago..SLOTS).flat_map(of_slot).take(limit as usize)));
            let read = rows_read(&db).await - before;
            // Each named meter costs a lookup in every partition.
            assert!(last == Some(200) || read < 2_000, "{read} rows were read for {query:?}");
        }
        let since = ReadingQuery { meters, from: Some(newest - 70 * QUARTER), limit: 1_000, ..Default::default() };
        assert_eq!(list(&since).await, Vec::from_iter((0..=70).flat_map(of_slot)));
    }
}

#[tokio::test]
async fn a_search_for_a_flag_reads_neither_other_flags_nor_other_meters_nor_older_rows() {
    let Some(db) = TestDatabase::alone().await else { return };
    let newest = fill(&db).await;
    let reader = Reader::new(db.config());
    let mut session = maintenance(&db).await;
    let common = Quality::ROUNDED.with(Quality::LOW_BATTERY);
    let rare = Quality::JUMP.with(Quality::BACKFILLED);
    db.sql(&format!(
        "UPDATE reading SET meter_id = meter_id * 100, quality = IF(slot = {}, {}, {}); \
         UPDATE keeper_progress SET day = '9000-01-01', after_meter = 1 WHERE duty LIKE '%-flags'",
        sql_time(newest - 500 * QUARTER),
        rare.0,
        common.0
    ))
    .await;
    while index_older_flags(&mut session).await.unwrap() {}
    reader.list(&ReadingQuery::default()).await.unwrap();
    for (meters, marks, expected) in [
        (None, Quality::JUMP, vec![(1_000, 500), (900, 500)]),
        (None, Quality::BACKFILLED, vec![(1_000, 500), (900, 500)]),
        (None, Quality::ROUNDED, vec![(1_000, 0), (900, 0)]),
        (None, Quality::CLOCK_OFF, vec![]),
        (Some(vec![100, 200, 300, 400, 500, 600]), Quality::BACKFILLED, vec![(600, 500), (500, 500)]),
        (Some(vec![1, 2]), Quality::ROUNDED, vec![]),
        (Some(Vec::from_iter((1..=METERS).map(|meter| meter * 100 + 1))), Quality::ROUNDED, vec![]),
    ] {
        let query = ReadingQuery { meters, marks: Some(marks), limit: 2, ..Default::default() };
        let before = rows_read(&db).await;
        let rows = reader.list(&query).await.unwrap();
        assert_eq!(Vec::from_iter(rows.iter().map(|row| (row.meter_id, (newest - row.slot) / QUARTER))), expected);
        let read = rows_read(&db).await - before;
        assert!(read < 2_000, "{read} rows were read for {query:?}");
    }
}

#[tokio::test]
async fn a_page_of_an_export_does_not_read_the_earlier_rows_of_its_meter_again() {
    let Some(db) = TestDatabase::alone().await else { return };
    fill(&db).await;
    let reader = Reader::new(config::Mysql { export_page_rows: 50, ..db.config() });
    let mut export = reader.export(ExportQuery::default()).await.unwrap();
    let before = rows_read(&db).await;
    let mut rows = 0;
    while let Some(page) = export.next().await.unwrap() {
        rows += page.len() as u64;
    }
    let read = rows_read(&db).await - before;
    assert_eq!(rows, METERS * SLOTS);
    assert!(read < 2 * rows, "{read} rows were read");
}

#[tokio::test]
async fn the_rollup_skips_years_without_readings() {
    /// 2020-01-01 00:00 in Berlin.
    const FIRST: u64 = 1_577_833_200_000;
    const YEAR: u64 = 365 * 96 * QUARTER;
    let Some(db) = TestDatabase::shared().await else { return };
    let records = [0, YEAR, 2 * YEAR - 1].map(|later| [1, 2, 3].map(|meter| reading(meter, FIRST + later, 5)));
    db.migrated().await.write_all(records.as_flattened()).await.unwrap();
    db.sql("DELETE FROM rollup_due").await;
    let mut session = maintenance(&db).await;
    let zone = PlantZone::new("Europe/Berlin");
    let mut steps = 0;
    while roll_up(&mut session, &zone, cluster_now()).await.unwrap() {
        steps += 1;
    }
    assert!(steps < 30, "{steps} steps");
    let days = db.sql("SELECT day, COUNT(*) FROM reading_day GROUP BY day ORDER BY day").await;
    assert_eq!(days, ["2020-01-01|3", "2020-12-31|3", "2021-12-30|3"]);
}
