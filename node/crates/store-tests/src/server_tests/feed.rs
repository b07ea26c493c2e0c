use std::collections::BTreeSet;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Kind;
use base::clock::cluster_now;
use metering_model::meter::Quality;
use reading_store::feed::{self, FeedGap, FeedPosition};
use reading_store::testing::TestDatabase;
use reading_store::{RecordWriter, Session, SessionPurpose, SlotKey, TelegramStore};

use super::read::marked;
use super::{NINE, QUARTER, WriteAll as _, miss, reading};

const DAY: u64 = 86_400_000;

pub async fn reader(db: &TestDatabase) -> Session {
    reading_store::connect(&db.config(), SessionPurpose::Read).await.unwrap()
}

/// The keys from `start` on, and the position behind them.
pub async fn follow(reader: &mut Session, mut start: FeedPosition) -> Result<(Vec<SlotKey>, FeedPosition), FeedGap> {
    let mut keys = Vec::new();
    loop {
        let found = feed::batches(reader, start, 10).await.unwrap()?;
        let Some(last) = found.batches.last() else { return Ok((keys, start)) };
        start = FeedPosition { offset: last.start.offset + last.keys.len() as u32, ..last.start };
        keys.extend(found.batches.into_iter().flat_map(|batch| batch.keys));
    }
}

/// Meter, quarter since nine, joule and quality of what follows `position`, which moves.
async fn news(reader: &mut Session, position: &mut FeedPosition) -> Vec<(u64, i64, i64, u32)> {
    let (keys, end) = follow(reader, *position).await.unwrap();
    *position = end;
    let rows = feed::readings_with(reader, &BTreeSet::from_iter(keys)).await.unwrap();
    let quarter = |slot: u64| (slot.cast_signed() - NINE.cast_signed()) / QUARTER.cast_signed();
    rows.iter().map(|row| (row.meter_id, quarter(row.slot), row.values[0].unwrap(), row.quality.unwrap())).collect()
}

#[tokio::test]
async fn late_replaced_and_redecoded_readings_come_once_more_and_missed_slots_do_not() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let mut reader = reader(&db).await;
    let mut position = feed::newest(&mut reader).await.unwrap();
    let backfilled = marked(reading(1, NINE - QUARTER, 4), Quality::BACKFILLED);
    writer.write_all(&[reading(1, NINE, 5), backfilled, miss(2, NINE, "no-answer")]).await.unwrap();
    assert_eq!(news(&mut reader, &mut position).await, [(1, -1, 4, 4096), (1, 0, 5, 1)]);
    assert_eq!(news(&mut reader, &mut position).await, []);

    writer.write_all(&[reading(1, NINE - QUARTER, 3), reading(2, NINE - 400 * DAY, 7)]).await.unwrap();
    assert_eq!(news(&mut reader, &mut position).await, [(1, -1, 3, 1), (2, -38_400, 7, 1)]);

    let pushed =
        |seconds: u64, joule| SpoolRecord { epoch: 0, heard_at: NINE + seconds * 1_000, ..reading(3, NINE, joule) };
    for (record, stored) in [(pushed(20, 9), 9), (pushed(10, 8), 8), (pushed(30, 10), 8)] {
        writer.write_all(&[record]).await.unwrap();
        assert_eq!(news(&mut reader, &mut position).await, [(3, 0, stored, 1)]);
    }

    let mut store = TelegramStore::connect(&db.config(), 0, "UTC").await.unwrap();
    let before = store.page(1, reading_store::SlotSpan::default(), None).await.unwrap().remove(1);
    store.write(&[reading_store::Correction { before, after: reading(1, NINE, 50) }]).await.unwrap();
    assert_eq!(news(&mut reader, &mut position).await, [(1, 0, 50, 1)]);
}

#[tokio::test]
async fn only_the_wanted_readings_come_whether_their_slots_have_many_keys_or_few() {
    let Some(db) = TestDatabase::shared().await else { return };
    let scheduled = (1..=1_300).flat_map(|meter| [0, QUARTER, DAY].map(|later| reading(meter, NINE + later, 1)));
    let on_demand = (1..=300).map(|meter| SpoolRecord { kind: Kind::OnDemand.into(), ..reading(meter, NINE, 2) });
    let records = Vec::from_iter(scheduled.chain(on_demand));
    db.migrated().await.write_all(&records).await.unwrap();
    let is_wanted = |key: &SlotKey| match (key.slot - NINE, key.kind) {
        (0, 1) => !key.meter.is_multiple_of(7),
        (0, _) => key.meter.is_multiple_of(5),
        _ => key.meter.is_multiple_of(100),
    };
    let wanted = BTreeSet::from_iter(records.iter().filter_map(SlotKey::of).filter(is_wanted));
    let rows = feed::readings_with(&mut reader(&db).await, &wanted).await.unwrap();
    assert_eq!(Vec::from_iter(rows.iter().map(reading_store::ExportedRow::key)), Vec::from_iter(wanted));
}

#[tokio::test]
async fn a_reader_beside_three_writers_passes_no_reading() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.migrated().await;
    let write = async |first_meter: u64| {
        let mut writer = RecordWriter::connect(&db.config()).await.unwrap();
        for round in 0..15 {
            let meters = first_meter..first_meter + 1 + round % 3 * 120;
            writer
                .write_all(&Vec::from_iter(meters.map(|meter| reading(meter, NINE + round * QUARTER, 1))))
                .await
                .unwrap();
        }
    };
    let mut reader = reader(&db).await;
    let mut position = FeedPosition::default();
    let mut received = BTreeSet::new();
    let is_written = std::cell::Cell::new(false);
    let writers = async {
        tokio::join!(write(1_000), write(2_000), write(3_000));
        is_written.set(true);
    };
    let read = async {
        loop {
            let is_last = is_written.get();
            received.extend(news(&mut reader, &mut position).await);
            if is_last {
                break;
            }
        }
    };
    tokio::join!(writers, read);
    assert_eq!([received.len().to_string()], *db.sql("SELECT COUNT(*) FROM reading").await);
    assert_eq!(received.len(), 3 * 5 * (1 + 121 + 241));
}

#[tokio::test]
async fn a_position_behind_expired_keys_names_their_oldest_slot_and_one_at_their_end_goes_on() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let mut session = reading_store::connect(&db.config(), SessionPurpose::Maintain).await.unwrap();
    let mut reader = reader(&db).await;
    let mut ends = vec![FeedPosition::default()];
    for (day, slots) in [(40, [NINE - 9 * DAY, NINE]), (38, [NINE - 5 * DAY, NINE + QUARTER])] {
        for slot in slots {
            writer.write_all(&[reading(1, slot, 1)]).await.unwrap();
            ends.push(feed::newest(&mut reader).await.unwrap());
        }
        db.sql(&format!(
            "UPDATE feed_batch SET committed_at = UTC_DATE() - INTERVAL {day} DAY WHERE reading_keys IS NOT NULL"
        ))
        .await;
        while reading_store::expire_feed(&mut session, cluster_now()).await.unwrap() {}
    }
    writer.write_all(&[reading(2, NINE, 1)]).await.unwrap();
    assert!(!reading_store::expire_feed(&mut session, cluster_now()).await.unwrap());
    assert_eq!(db.sql("SELECT number FROM feed_batch ORDER BY number").await, ["0", "2", "4", "5"]);

    let kept = [SlotKey { meter: 2, slot: NINE, kind: 1 }];
    for (position, days) in ends.iter().zip([9, 9, 5, 5]) {
        let Err(FeedGap::Expired { from_slot, resume }) = follow(&mut reader, *position).await else {
            panic!("{position:?}")
        };
        assert_eq!(from_slot, NINE - days * DAY);
        assert_eq!(follow(&mut reader, resume).await.unwrap().0, kept);
    }
    for start in [ends[4], feed::oldest(&mut reader).await.unwrap()] {
        assert_eq!(follow(&mut reader, start).await.unwrap().0, kept);
    }
}

#[tokio::test]
async fn after_a_restore_a_lost_position_fails_also_once_its_number_is_given_again() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let mut reader = reader(&db).await;
    writer.write_all(&[reading(1, NINE, 1)]).await.unwrap();
    db.sql("UPDATE feed_batch SET committed_at = committed_at - INTERVAL 1 DAY WHERE number = 1").await;
    let dumped = feed::newest(&mut reader).await.unwrap();
    writer.write_all(&[reading(2, NINE, 1)]).await.unwrap();
    let lost = feed::newest(&mut reader).await.unwrap();
    db.sql("DELETE FROM feed_batch WHERE number > 1").await;
    for meter in 3..6 {
        assert_eq!(follow(&mut reader, lost).await, Err(FeedGap::Restored));
        assert_eq!(feed::end_before(&mut reader, lost).await.unwrap(), dumped);
        assert_eq!(feed::ends_of(&mut reader, &[dumped.batch, 9]).await.unwrap(), [dumped]);
        writer.write_all(&[reading(meter, NINE, 1)]).await.unwrap();
    }
    assert_eq!(follow(&mut reader, dumped).await.unwrap().0.len(), 3);
}

#[tokio::test]
async fn a_replayed_telegram_with_a_wrong_clock_does_not_undo_its_redecode() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let pushed =
        |joule| marked(SpoolRecord { epoch: 0, heard_at: NINE, ..reading(1, NINE, joule) }, Quality::CLOCK_OFF);
    writer.write_all(&[pushed(5)]).await.unwrap();
    let mut store = TelegramStore::connect(&db.config(), 0, "UTC").await.unwrap();
    let before = store.page(1, reading_store::SlotSpan::default(), None).await.unwrap().remove(0);
    let after = SpoolRecord { at: before.record.at, ..pushed(50) };
    store.write(&[reading_store::Correction { before, after }]).await.unwrap();
    writer.write_all(&[pushed(5)]).await.unwrap();
    assert_eq!(db.sql("SELECT energy_joule FROM reading").await, ["50"]);
}
