use api_messages::peer::SpoolRecord;
use metering_model::meter::Quality;
use plant_state::UnixMillis;
use proptest::prelude::*;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;
use sql::connection::millis;

use super::ledger_query::maintenance;
use super::read::{marked, with_frame};
use super::{NINE, QUARTER, WriteAll as _, miss, reading};
use reading_store::testing::TestDatabase;
use reading_store::{
    Correction, Reader, ReadingQuery, RecordWriter, SlotSpan, TelegramStore, forget_old_flags, index_older_flags,
    migrate,
};

const DAY: u64 = 96 * QUARTER;
const METERS: [u64; 7] = [1, 2, 63, 64, 127, 128, 5_000];
const DOUBTS: Quality = Quality(!Quality::HARMLESS.0);
const MARKS: [Quality; 5] =
    [Quality::ROUNDED, Quality::BACKFILLED, Quality::JUMP, Quality::JUMP.with(Quality::ROUNDED), Quality(1 << 31)];

fn jump(meter: u64, slot: u64) -> SpoolRecord {
    marked(reading(meter, slot, 1), Quality::JUMP)
}

fn pushed(record: SpoolRecord, after_ms: u64) -> SpoolRecord {
    SpoolRecord { epoch: 0, at: record.slot + after_ms, heard_at: record.slot + after_ms, ..record }
}

/// Around two midnights, with empty days between. The second ends a period of 32 days.
fn moments() -> impl Strategy<Value = u64> {
    (prop::sample::select(vec![NINE / DAY, (NINE / DAY + 1).next_multiple_of(32)]), 0..8_u64, 0..2_u64)
        .prop_map(|(day, quarter, ms)| day * DAY - quarter * QUARTER + ms)
}

fn records() -> impl Strategy<Value = Vec<SpoolRecord>> {
    let record =
        (prop::sample::select(&METERS[..]), moments(), 1..=2, 0..8_usize).prop_map(|(meter, slot, kind, what)| {
            let record = match what {
                0 => miss(meter, slot, "no-answer"),
                1 => with_frame(miss(meter, slot, "garbled")),
                2 => marked(reading(meter, slot, 1), Quality::default()),
                _ => marked(reading(meter, slot, 1), MARKS[what - 3]),
            };
            SpoolRecord { kind, ..record }
        });
    prop::collection::vec(record, 200)
}

fn queries() -> impl Strategy<Value = ReadingQuery> {
    let meters = prop::option::of(prop::sample::subsequence(&METERS[..], 1..5));
    let marks = prop::sample::select([&MARKS[..], &[DOUBTS, DOUBTS.with(Quality::ROUNDED)]].concat());
    let end = || prop::option::weighted(0.3, moments());
    (meters, end(), end(), 1..150_u32, marks, any::<bool>()).prop_map(
        |(meters, from, to, limit, marks, missed_with_frame)| ReadingQuery {
            meters,
            from,
            to,
            limit,
            marks: Some(marks),
            missed_with_frame,
        },
    )
}

/// Compares a list with a scan of both tables, and returns its length.
async fn compare(db: &TestDatabase, reader: &Reader, query: &ReadingQuery) -> usize {
    let columns = format!("{} AS ms, meter_id, kind", millis("slot"));
    let sql = format!(
        "SELECT * FROM (SELECT {columns} FROM reading WHERE quality & {} UNION ALL SELECT {columns} FROM missed WHERE raw IS NOT NULL AND {}) t \
         WHERE ms >= {} AND ms < {} AND meter_id IN ({}) ORDER BY 1 DESC, 2 DESC, 3 DESC LIMIT {}",
        query.marks.unwrap().0,
        query.missed_with_frame,
        query.from.unwrap_or(0),
        query.to.unwrap_or(u64::MAX),
        query.meters.as_deref().map_or_else(|| "meter_id".to_owned(), reading_store::meter_sets::list),
        query.limit
    );
    let rows = reader.list(query).await.unwrap();
    let found = Vec::from_iter(rows.iter().map(|row| format!("{}|{}|{}", row.slot, row.meter_id, row.kind)));
    assert_eq!(found, db.sql(&sql).await, "{query:?}");
    found.len()
}

fn doubts(limit: u32) -> ReadingQuery {
    ReadingQuery { limit, marks: Some(DOUBTS), missed_with_frame: true, ..Default::default() }
}

/// The index is complete from the day of `NINE` on.
async fn indexed(db: &TestDatabase) -> RecordWriter {
    let writer = db.migrated().await;
    db.sql("UPDATE keeper_progress SET day = '2026-11-23' WHERE duty LIKE '%-flags'").await;
    writer
}

async fn bits(db: &TestDatabase) -> Vec<String> {
    db.sql("SELECT flag, SUM(BIT_COUNT(bits)) FROM flag_bitmap WHERE flag < 64 GROUP BY flag ORDER BY flag").await
}

async fn assert_summaries_are_exact(db: &TestDatabase) {
    for (offset, length) in [(64, DAY), (128, 32 * DAY)] {
        let unions = |offset| {
            format!(
                "SELECT flag % 64, word, {} DIV {length}, BIT_OR(bits) FROM flag_bitmap WHERE flag & 192 = {offset} GROUP BY 1, 2, 3 ORDER BY 1, 2, 3",
                millis("slot")
            )
        };
        assert_eq!(db.sql(&unions(offset)).await, db.sql(&unions(0)).await);
    }
}

#[tokio::test]
async fn searches_find_what_a_scan_does_before_during_and_after_an_upgrade() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut random = TestRunner::deterministic();
    let reader = Reader::new(db.config());
    let [earlier, later] = [(); 2].map(|()| records().new_tree(&mut random).unwrap().current());
    let mut search = async |times| {
        let mut rows = compare(&db, &reader, &doubts(999)).await;
        for _ in 0..times {
            rows += compare(&db, &reader, &queries().new_tree(&mut random).unwrap().current()).await;
        }
        assert!(rows > 50 + 5 * times, "{rows} rows");
    };
    let mut writer = RecordWriter::connect(&db.config()).await.unwrap();
    migrate(&mut writer.session).await.unwrap();
    writer.write_all(&earlier).await.unwrap();
    // Dated by a wrong clock.
    writer.write_all(&[jump(1, NINE + 36_500 * DAY)]).await.unwrap();
    // These rows are older than the index.
    db.sql("DELETE FROM flag_bitmap").await;
    db.sql("UPDATE keeper_progress SET day = '9000-01-01', after_meter = 1 WHERE duty IN ('reading-flags', 'missed-flags')").await;
    search(2).await;

    let mut session = maintenance(&db).await;
    while index_older_flags(&mut session).await.unwrap() {
        assert!(!forget_old_flags(&mut session, UnixMillis(NINE + 400 * DAY)).await.unwrap());
        search(0).await;
    }
    let progress = db.sql("SELECT day, after_meter FROM keeper_progress WHERE duty LIKE '%flag%'").await;
    assert_eq!(progress, ["2026-11-22|0"; 2]);
    writer.write_all(&later).await.unwrap();
    search(40).await;
    assert_summaries_are_exact(&db).await;
}

#[tokio::test]
async fn a_search_goes_on_past_pages_of_rows_that_have_lost_their_flag() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = indexed(&db).await;
    let reader = Reader::new(db.config());
    let dense = (1..400).map(|meter| jump(meter, NINE));
    let sparse = (1..400).map(|word| jump(word * 64, NINE + QUARTER));
    let records = dense.chain(sparse).flat_map(|record| [1, 2].map(|kind| SpoolRecord { kind, ..record.clone() }));
    writer.write_all(&Vec::from_iter(records)).await.unwrap();
    assert_eq!(compare(&db, &reader, &doubts(301)).await, 301);
    let scattered = Some(Vec::from_iter((1..2_000).map(|nth| nth * 96)));
    assert_eq!(compare(&db, &reader, &ReadingQuery { meters: scattered, ..doubts(999) }).await, 2 * (133 + 4));
    // The first page is cut at word 249.
    db.sql("UPDATE reading SET quality = 0 WHERE meter_id % 83 <> 0").await;
    assert_eq!(compare(&db, &reader, &doubts(99)).await, 16);
}

#[tokio::test]
async fn a_correction_and_a_decoded_telegram_take_their_flags_out_of_the_index() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = indexed(&db).await;
    let kept = [62, 63].map(|meter| with_frame(miss(meter, NINE + QUARTER, "no-key")));
    writer.write_all(&[[jump(62, NINE), pushed(jump(63, NINE), 9)], kept].concat()).await.unwrap();
    assert_eq!(bits(&db).await, ["9|2", "32|2", "33|2"]);
    let mut store = TelegramStore::connect(&db.config(), 0, "UTC").await.unwrap();
    for (meter, quality, expected) in [
        (63, Quality::LOW_BATTERY, vec!["3|1", "9|1", "32|2", "33|1"]),
        (62, Quality::ROUNDED, vec!["0|1", "3|1", "32|1"]),
    ] {
        let before = store.page(meter, SlotSpan::default(), None).await.unwrap().remove(0);
        store.write(&[Correction { after: marked(before.record.clone(), quality), before }]).await.unwrap();
        writer.write_all(&[marked(reading(meter, NINE + QUARTER, 2), Quality::default())]).await.unwrap();
        assert_eq!(bits(&db).await, expected);
        assert_summaries_are_exact(&db).await;
        compare(&db, &Reader::new(db.config()), &doubts(9)).await;
    }
}

#[tokio::test]
async fn a_correction_keeps_the_bits_of_other_slots_and_of_a_reading_that_has_replaced_its_own() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = indexed(&db).await;
    writer.write_all(&[0, QUARTER, DAY].map(|later| pushed(jump(1, NINE + later), 9))).await.unwrap();
    let mut store = TelegramStore::connect(&db.config(), 0, "UTC").await.unwrap();
    let stored = store.page(1, SlotSpan::default(), None).await.unwrap();
    writer.write_all(&[pushed(jump(1, NINE), 1)]).await.unwrap();
    for (before, left) in stored.into_iter().zip([3, 2, 1]) {
        store.write(&[Correction { after: marked(before.record.clone(), Quality::default()), before }]).await.unwrap();
        assert_eq!(
            compare(&db, &Reader::new(db.config()), &ReadingQuery { meters: Some(vec![1]), ..doubts(9) }).await,
            left
        );
        assert_summaries_are_exact(&db).await;
    }
    assert_eq!(bits(&db).await, ["9|1", "32|1"]);
}

#[tokio::test]
async fn bitmaps_are_kept_as_long_as_their_rows_and_older_rows_are_found_without() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = indexed(&db).await;
    let reader = Reader::new(db.config());
    let records = [jump(1, NINE - DAY), jump(1, NINE), with_frame(miss(2, NINE, "garbled")), jump(1, NINE + DAY)];
    writer.write_all(&records).await.unwrap();
    let mut forget = async |days| {
        while forget_old_flags(&mut writer.session, UnixMillis(NINE + days * DAY)).await.unwrap() {}
        (bits(&db).await.join(" "), compare(&db, &reader, &doubts(9)).await)
    };
    assert_eq!(forget(400).await, ("9|2 32|2 33|1".to_owned(), 4));
    db.sql("DELETE FROM reading WHERE slot < '2026-11-24'").await;
    assert_eq!(forget(8).await, ("9|2 32|2 33|1".to_owned(), 2));
    assert_eq!(forget(400).await, ("9|1 32|1 33|1".to_owned(), 2));
    db.sql("DELETE FROM missed").await;
    assert_eq!(forget(400).await, ("9|1 32|1".to_owned(), 1));
    assert_summaries_are_exact(&db).await;
}
