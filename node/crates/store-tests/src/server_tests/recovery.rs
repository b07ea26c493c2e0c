//! Checkpoints, stale servers, the retention guard, and repairs after a wrong clock.

use super::WriteAll as _;
use std::sync::Arc;

use base::clock::cluster_now;
use base::config;
use plant_state::UnixMillis;
use plant_state::level::FeatureLevel;
use plant_state::record::{Act, RecordedAct};
use sql::connection::SharedConnection;

use super::{NINE, reading};
use ledger::Ledger;
use reading_store::testing::TestDatabase;
use reading_store::*;

const DAY: u64 = 86_400_000;

#[tokio::test]
async fn a_migration_waits_for_its_feature_level() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut session = db.session().await;
    for (level, newest) in [(FeatureLevel::LAST_RELEASE, 36), (FeatureLevel::NEWEST, sql::schema::MIGRATIONS.len())] {
        migrate_for(&mut session, level).await.unwrap();
        assert_eq!(db.sql("SELECT MAX(version) FROM hearth_migration").await, [newest.to_string()]);
    }
    let tables = db.sql("SHOW TABLES").await;
    assert_eq!([&tables[0], tables.last().unwrap()], ["aa_checkpoint", "zz_checkpoint"], "a dump goes in this order");
}

#[tokio::test]
async fn no_checkpoint_commits_after_any_part_of_the_database_went_back() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let witness = Some(SampleRow { meter: 1, slot: NINE, read_at: NINE });
    let numbered = |number| StoredCheckpoint { number, at: NINE, witness, ..StoredCheckpoint::default() };
    for (fault, is_held) in [
        ("UPDATE aa_checkpoint a, zz_checkpoint z SET a.number = 5, z.number = 5", false),
        ("UPDATE aa_checkpoint SET number = 5", true),
        ("DELETE FROM zz_checkpoint", true),
        ("DELETE FROM reading", true),
        ("DELETE FROM hearth_migration WHERE version = 5", true),
    ] {
        writer.write_all(&[reading(1, NINE, 5)]).await.unwrap();
        let session = &mut writer.session;
        let rows = CheckpointRows::Latest(&[]);
        first_checkpoint(session, None, &numbered(5), &[]).await.unwrap();
        rows.commit_with(session, numbered(6), &reading_store::LoadWatch::default()).await.unwrap();
        db.sql(fault).await;
        assert!(rows.commit_with(session, numbered(7), &reading_store::LoadWatch::default()).await.is_err(), "{fault}");
        assert!(require_checkpoint(session, 6).await.is_err(), "{fault}");
        assert_eq!(inspect(session).await.unwrap().flaw.is_some(), is_held, "{fault}");
    }
}

#[tokio::test]
async fn checkpoints_that_are_written_meanwhile_are_no_dump_that_is_being_loaded() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await.session;
    let mut last = StoredCheckpoint::default();
    first_checkpoint(&mut writer, None, &last, &[]).await.unwrap();
    let mut maintenance = reading_store::connect(&db.config(), reading_store::SessionPurpose::Maintain).await.unwrap();
    let write = async {
        for _ in 0..200 {
            last.number += 1;
            first_checkpoint(&mut writer, None, &last, &[]).await.unwrap();
        }
    };
    let look = async {
        loop {
            assert_eq!(inspect(&mut maintenance).await.unwrap().flaw, None);
        }
    };
    tokio::select! { () = write => {}, () = look => {} }
}

#[tokio::test]
async fn an_audit_row_keeps_its_codes_and_one_without_needs_no_columns_for_them() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut session = db.migrated().await.session;
    let mut coded = act(2);
    coded.act.act.what = message_codes::coded!(act::MeterRemoved { meter: "\"a\" 表" });
    coded.act.result = message_codes::coded!(error::NotFound { kind: "meter", name: "a b" });
    let rows = [coded, act(1), act(0)];
    let query = reading_store::ActQuery { limit: 9, ..Default::default() };
    reading_store::write_acts(&mut session, &rows[..2]).await.unwrap();
    assert_eq!(reading_store::Reader::new(db.config()).acts(&query).await.unwrap(), rows[..2]);
    db.sql("ALTER TABLE audit DROP what_code, DROP what_parameters, DROP result_code, DROP result_parameters").await;
    reading_store::write_acts(&mut session, &rows[2..]).await.unwrap();
    let read = reading_store::Reader::new(db.config()).acts(&query).await.unwrap();
    assert_eq!((&read[0].act.act.what.text, &read[1..]), (&rows[0].act.act.what.text, &rows[1..]));
}

fn act(number: u64) -> ActRow {
    ActRow::of(
        number,
        &RecordedAct { at: cluster_now(), act: Act::default(), is_done: true, result: Default::default(), times: 1 },
    )
}

#[tokio::test]
async fn a_checkpoint_counts_each_audit_row_once_whatever_its_id() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut session = db.migrated().await.session;
    let mut last = StoredCheckpoint::default();
    last.spools.insert(2, SpoolPosition { spool: u64::MAX, upto: 9 });
    first_checkpoint(&mut session, None, &last, &[]).await.unwrap();
    for acts in [[1, 70], [70, 9000]] {
        last.number += 1;
        last = CheckpointRows::Acts(&acts.map(act))
            .commit_with(&mut session, last, &reading_store::LoadWatch::default())
            .await
            .unwrap();
    }
    let stored = r#"{"audit_rows":3,"command_rows":0,"spools":{"2":{"spool":18446744073709551615,"upto":9}},"next_node":0,"witness":null}"#;
    assert_eq!(db.sql("SELECT contents FROM zz_checkpoint").await, [stored]);
    assert_eq!(inspect(&mut session).await.unwrap().checkpoint, last);
}

#[tokio::test]
async fn a_read_survives_a_closed_connection_sees_new_rows_and_refuses_a_stale_server() {
    let Some(db) = TestDatabase::alone().await else { return };
    let mut writer = db.migrated().await;
    first_checkpoint(&mut writer.session, None, &StoredCheckpoint { number: 5, ..Default::default() }, &[])
        .await
        .unwrap();
    db.sql("SET GLOBAL autocommit = 0").await;
    let shared = SharedConnection::new(db.config());
    let read = async |expected: u64| {
        let shared = shared.clone().expecting(ExpectedCheckpoint(Arc::new(move || expected)));
        shared.run(async |session| Ok((session.query("SELECT 1 FROM reading", ()).await?.len(), session.id()))).await
    };
    assert_eq!(read(0).await.unwrap().0, 0);
    writer.write_all(&[reading(1, NINE, 5)]).await.unwrap();
    let (rows, connection) = read(0).await.unwrap();
    assert_eq!(rows, 1);
    db.sql(&format!("KILL {}", connection.unwrap())).await;
    db.sql("SET GLOBAL read_only = 1").await;
    assert_eq!(read(5).await.unwrap().0, 1);
    assert!(read(6).await.unwrap_err().to_string().contains("stale"));
}

#[tokio::test]
async fn every_retention_waits_for_approval_of_more_than_a_week() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let now = cluster_now().0;
    writer.write_all(&[reading(1, now, 5)]).await.unwrap();
    write_acts(&mut writer.session, &[act(1)]).await.unwrap();
    db.sql("INSERT INTO schedule_slot VALUES (1, NOW(), NOW(), NOW(), 2, NULL)").await;
    let keep = std::time::Duration::from_millis(400 * DAY);
    let ledger = config::Ledger { keep, ..Default::default() };
    let settings = config::Mysql {
        retention: keep,
        raw_retention: keep,
        missed_retention: keep,
        audit_retention: keep,
        ..db.config()
    };
    let mut session = connect(&settings, SessionPurpose::Maintain).await.unwrap();
    let day = |days: u64| UnixMillis(now + days * DAY);
    for retention in Retention::ALL {
        for (today, approved, is_held) in
            [(406, 0, false), (409, 0, true), (409, 9, false), (430, 9, true), (409, 3000, true)]
        {
            let approvals = [(retention.setting().to_owned(), day(approved)), ("another".to_owned(), day(today))];
            let approvals = &approvals[usize::from(approved == 0)..];
            let held = retention.held(&mut session, &ledger, day(today), approvals).await.unwrap();
            assert_eq!(held.is_some(), is_held, "{retention:?} on day {today}, approved to day {approved}");
        }
    }
}

#[tokio::test]
async fn what_a_clock_ten_years_ahead_has_left_returns_to_the_present() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let now = cluster_now();
    let future = now.plus(3650 * DAY);
    let settings = (db.config(), config::Ledger::default());
    let (mut ledger, ahead) = Ledger::open(&settings.0, &settings.1, "c", future.0).await.unwrap();
    make_partitions(&mut writer.session, future).await.unwrap();
    while drop_old_days(&mut writer.session, future).await.unwrap() > 0 {}
    writer.write_all(&[reading(1, now.0, 5), reading(1, future.0, 6), reading(2, future.0, 7)]).await.unwrap();
    let session = &mut writer.session;
    update_last_readings(session, &[(1, future.0, 1), (2, future.0, 1)]).await.unwrap();
    db.sql("INSERT INTO keeper_progress VALUES ('rolled', CURDATE() + INTERVAL 9 YEAR, 0, 'UTC')").await;
    db.sql("UPDATE keeper_progress SET day = CURDATE() + INTERVAL 9 YEAR WHERE duty = 'reading-flags'").await;

    let clocks = Clocks::read(session).await.unwrap();
    assert!(!repair_latest(session, Clocks { database: future.0, ..clocks }).await.unwrap(), "the clocks disagree");
    assert!(repair_latest(session, clocks).await.unwrap());
    let last = last_readings(session, &[1, 2]).await.unwrap();
    assert_eq!(last.iter().map(|(meter, last)| (*meter, last.slot)).collect::<Vec<_>>(), [(1, now.0)]);

    assert!(ledger.return_from_future(ahead, clocks).await.unwrap());
    assert_eq!(db.sql("SELECT GREATEST(begins, horizon) < NOW() + INTERVAL 1 HOUR FROM ledger_horizon").await, ["1"]);

    make_partitions(session, now).await.unwrap();
    let today = PlantZone::utc().day_of(now).strftime("p%Y%m%d");
    assert_eq!(db.sql(&format!("SELECT energy_joule FROM reading PARTITION ({today})")).await, ["5"]);

    repair_progress(session, clocks).await.unwrap();
    while reading_store::index_older_flags(session).await.unwrap() {
        repair_progress(session, clocks).await.unwrap();
    }
    let indexed = db.sql("SELECT day FROM keeper_progress WHERE duty = 'reading-flags'").await;
    assert_eq!(indexed, [PlantZone::utc().day_of(now).to_string()]);
    while roll_up(session, &PlantZone::utc(), now.plus(2 * DAY)).await.unwrap() {}
    assert_eq!(db.sql("SELECT meter_id, energy_last_joule FROM reading_day").await, ["1|5"]);
    assert_eq!(db.sql("SELECT COUNT(*) FROM reading").await, ["3"]);
}
