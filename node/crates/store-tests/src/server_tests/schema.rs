use std::time::Duration;

use base::config::{self, ClusterName};
use plant_state::UnixMillis;
use plant_state::level::FeatureLevel;
use sql::schema::{MIGRATIONS, migrate_at, migrate_to};

use super::ledger::duty;
use super::{NINE, WriteAll as _, miss, reading};
use ledger::{Ledger, ScheduleRow, SlotRow, SweepLimits};
use reading_store::testing::{Kind, TestDatabase};
use reading_store::{
    DatabaseError, Owner, RecordWriter, SessionPurpose, connect, drop_old_days, empty_old_frames, make_partitions,
    migrate, owner, take_over,
};

const DAY: u64 = 86_400_000;

#[tokio::test]
async fn migrating_twice_or_from_two_nodes_at_once_makes_the_tables_once() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut one = db.session().await;
    let mut two = db.session().await;
    let (first, second) = tokio::join!(migrate(&mut one), migrate(&mut two));
    first.unwrap();
    second.unwrap();
    migrate(&mut one).await.unwrap();
    let migrations = db.sql("SELECT name, statements - done FROM hearth_migration ORDER BY version").await;
    assert_eq!(
        migrations,
        [
            "tables|0",
            "history|0",
            "audit|0",
            "recovery|0",
            "checkpoint|0",
            "billing|0",
            "heat|0",
            "archive|0",
            "totals|0",
            "open totals|0",
            "balances|0",
            "late readings|0",
            "journal|0",
            "audit codes|0",
            "cost sharing|0",
            "delivery|0",
            "rooms|0",
            "household lists|0",
            "homes by name|0",
            "sums by name|0",
            "base flow|0",
            "slot sums|0",
            "sums by label|0",
            "recent sums|0",
            "recent misses|0",
            "slot packs|0",
            "flag bitmaps|0",
            "flag summaries|0",
            "cost kinds|0",
            "label additions|0",
            "fewer counts|0",
            "feed|0",
            "price lists|0",
            "ambiguous values|0",
            "measured weather|0",
            "home assistant|0",
            "broken sensors|0",
            "account holders|0",
            "place renames|0",
        ]
    );
    let tables = db.sql("SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE()").await;
    for table in ["reading", "missed", "reading_latest", "rejected", "line", "meter", "command", "reading_kwh"] {
        assert!(tables.iter().any(|name| name == table), "{table} is not among {tables:?}");
    }
}

#[tokio::test]
async fn a_migration_that_was_interrupted_goes_on_where_it_stopped() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut session = db.session().await;
    // The last statement fails until `later` exists; the first would fail if it were run again.
    db.sql("CREATE TABLE once (other INT)").await;
    let text = "ALTER TABLE once ADD COLUMN n INT;\nINSERT INTO once (n) VALUES (1);\n-- a remark;\nINSERT INTO later\n  VALUES (2);\n";
    let migrations = [(1, "first", text)];
    let error = migrate_to(&mut session, &migrations).await.unwrap_err();
    assert!(error.needs_person(), "{error}");
    assert_eq!(db.sql("SELECT statements, done FROM hearth_migration").await, ["3|2"]);
    db.sql("CREATE TABLE later (n INT)").await;
    migrate_to(&mut session, &migrations).await.unwrap();
    assert_eq!(db.sql("SELECT n FROM once").await, ["1"]);
    assert_eq!(db.sql("SELECT n FROM later").await, ["2"]);

    // As after a crash between a statement and its being counted as done.
    db.sql("UPDATE hearth_migration SET done = 0").await;
    db.sql("DELETE FROM later").await;
    migrate_to(&mut session, &migrations).await.unwrap();
    assert_eq!(db.sql("SELECT statements, done FROM hearth_migration").await, ["3|3"]);
}

#[tokio::test]
async fn a_table_is_created_though_a_killed_server_left_files_of_its_partitions() {
    if Kind::chosen() == Kind::MySql {
        return reading_store::testing::skip::not_applicable("MySQL creates tables atomically");
    }
    let Some(db) = TestDatabase::alone().await else { return };
    let mut session = db.session().await;
    let text = "CREATE TABLE IF NOT EXISTS days (n INT)\nPARTITION BY RANGE (n) (\n  \
                PARTITION p_first VALUES LESS THAN (5),\n  PARTITION p_future VALUES LESS THAN (MAXVALUE)\n);\n";
    let migrations = [(1, "first", text)];
    migrate_to(&mut session, &migrations).await.unwrap();
    // As a server leaves it that was killed before the table had its description.
    db.sql("FLUSH TABLES").await;
    for name in ["days.frm", "days.par"] {
        std::fs::remove_file(db.files().join(name)).unwrap();
    }
    db.sql("UPDATE hearth_migration SET done = 0").await;
    migrate_to(&mut session, &migrations).await.unwrap();
    db.sql("INSERT INTO days VALUES (1), (9)").await;
    assert_eq!(db.sql("SELECT n FROM days ORDER BY n").await, ["1", "9"]);
}

#[tokio::test]
async fn rows_are_written_though_partitions_cannot_be_made() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.migrated().await;
    db.sql("ALTER TABLE reading REMOVE PARTITIONING").await;
    let mut writer = db.migrated().await;
    writer.write_all(&[reading(1, NINE, 5)]).await.unwrap();
    let error = make_partitions(&mut writer.session, UnixMillis(NINE)).await.unwrap_err();
    assert!(error.needs_person(), "the table maintenance reports it: {error:?}");
}

#[tokio::test]
async fn a_migration_edited_after_it_was_applied_is_refused_by_name() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut session = db.session().await;
    migrate_to(&mut session, &[(1, "first", "CREATE TABLE one (n INT);\n")]).await.unwrap();
    let error = migrate_to(&mut session, &[(1, "first", "CREATE TABLE two (n INT);\n")]).await.unwrap_err();
    assert!(matches!(error, DatabaseError::Refused { .. }), "{error:?}");
    assert!(error.to_string().contains("migration 1 first was edited"), "{error}");
    migrate_to(&mut session, &[(1, "first", "CREATE TABLE one (n INT);\n")]).await.unwrap();
}

#[tokio::test]
async fn a_later_migration_adds_to_tables_that_are_in_use_and_the_release_before_goes_on_writing() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut before = db.migrated().await;
    before.write_all(&[reading(1, NINE, 5)]).await.unwrap();
    let text = "ALTER TABLE reading\n  ADD COLUMN later INT NOT NULL DEFAULT 7,\n  ALGORITHM=INSTANT;\n";
    let mut session = db.session().await;
    migrate_to(&mut session, &[MIGRATIONS, &[(99, "later", text)]].concat()).await.unwrap();
    let migrations = db.sql("SELECT name, statements - done FROM hearth_migration ORDER BY version").await;
    assert_eq!(
        migrations,
        [
            "tables|0",
            "history|0",
            "audit|0",
            "recovery|0",
            "checkpoint|0",
            "billing|0",
            "heat|0",
            "archive|0",
            "totals|0",
            "open totals|0",
            "balances|0",
            "late readings|0",
            "journal|0",
            "audit codes|0",
            "cost sharing|0",
            "delivery|0",
            "rooms|0",
            "household lists|0",
            "homes by name|0",
            "sums by name|0",
            "base flow|0",
            "slot sums|0",
            "sums by label|0",
            "recent sums|0",
            "recent misses|0",
            "slot packs|0",
            "flag bitmaps|0",
            "flag summaries|0",
            "cost kinds|0",
            "label additions|0",
            "fewer counts|0",
            "feed|0",
            "price lists|0",
            "ambiguous values|0",
            "measured weather|0",
            "home assistant|0",
            "broken sensors|0",
            "account holders|0",
            "place renames|0",
            "later|0"
        ]
    );
    migrate(&mut session).await.unwrap();
    before.write_all(&[reading(2, NINE, 5)]).await.unwrap();
    assert_eq!(db.sql("SELECT later FROM reading").await, ["7", "7"]);
}

#[tokio::test]
async fn tables_of_a_later_release_are_left_as_they_are() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    db.sql("INSERT INTO hearth_migration VALUES (99, 'later', 'x', 1, 1, NOW(3))").await;
    migrate(&mut writer.session).await.unwrap();
    writer.write_all(&[reading(1, NINE, 5)]).await.unwrap();
}

#[tokio::test]
async fn rows_of_days_without_a_partition_are_kept_and_move_when_it_is_made() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let past = NINE - 4000 * DAY;
    let future = NINE + 4000 * DAY;
    let written = writer.write_all(&[reading(1, past, 1), reading(1, future, 2)]).await.unwrap();
    assert_eq!((written.rows, written.rejected), (2, vec![]));
    assert_eq!(db.sql("SELECT energy_joule FROM reading PARTITION (p_future)").await, ["2"]);
    make_partitions(&mut writer.session, UnixMillis(future)).await.unwrap();
    make_partitions(&mut writer.session, UnixMillis(future)).await.unwrap();
    assert_eq!(db.sql("SELECT energy_joule FROM reading PARTITION (p_future)").await, [""; 0]);
    assert_eq!(db.sql("SELECT energy_joule FROM reading ORDER BY slot").await, ["1", "2"]);
}

#[tokio::test]
async fn by_default_nothing_is_deleted_and_a_long_history_gets_partitions_by_the_month() {
    let Some(db) = TestDatabase::shared().await else { return };
    let config = config::Mysql { daily_partitions_max: 10, ..db.config() };
    let mut writer = RecordWriter::connect(&config).await.unwrap();
    migrate_at(&mut writer.session, FeatureLevel::NEWEST, UnixMillis(NINE)).await.unwrap();
    for days in [0, 20, 60] {
        make_partitions(&mut writer.session, UnixMillis(NINE + days * DAY)).await.unwrap();
        writer.write_all(&[reading(1, NINE + days * DAY, 5)]).await.unwrap();
    }
    let newest = "SELECT partition_name FROM information_schema.partitions WHERE table_schema = DATABASE() \
                  AND table_name = 'reading' AND partition_name LIKE 'p2%' ORDER BY 1 DESC LIMIT 3";
    assert_eq!(db.sql(newest).await, ["p20270228", "p20270131", "p20261231"]);

    db.sql("ANALYZE TABLE reading").await;
    let growth = reading_store::growth(&mut writer.session, UnixMillis(NINE + 80 * DAY)).await.unwrap();
    assert!(growth.daily.is_some_and(|(bytes, _)| (1..4_000).contains(&bytes)), "a page or two a month: {growth:?}");
    assert!(growth.free_bytes.is_some(), "the server runs on this machine");

    let much_later = UnixMillis(NINE + 5_000 * DAY);
    assert_eq!(drop_old_days(&mut writer.session, much_later).await, Ok(0));
    assert_eq!(empty_old_frames(&mut writer.session, much_later).await, Ok(false));
    assert_eq!(db.sql("SELECT COUNT(*) FROM reading WHERE raw <> ''").await, ["3"]);
}

#[tokio::test]
async fn old_days_are_dropped_and_a_reading_older_than_all_of_them_is_written_all_the_same() {
    let Some(db) = TestDatabase::shared().await else { return };
    let days = |days: u64| Duration::from_secs(days * 86_400);
    let config = config::Mysql {
        retention: days(10),
        missed_retention: Duration::ZERO,
        raw_retention: days(5),
        partitions_ahead: 30,
        ..db.config()
    };
    let mut writer = RecordWriter::connect(&config).await.unwrap();
    migrate_at(&mut writer.session, FeatureLevel::NEWEST, UnixMillis(NINE - 20 * DAY)).await.unwrap();
    let records: Vec<_> = [20, 11, 8, 5, 3].map(|age| reading(1, NINE - age * DAY, age as i64)).to_vec();
    writer.write_all(&records).await.unwrap();
    while drop_old_days(&mut writer.session, UnixMillis(NINE)).await.unwrap() > 0 {}
    assert_eq!(db.sql("SELECT energy_joule FROM reading ORDER BY slot").await, ["8", "5", "3"]);
    let first_day = "SELECT MIN(partition_name) FROM information_schema.partitions WHERE table_name = 'missed' \
        AND table_schema = DATABASE() AND partition_name LIKE 'p2%'";
    assert_eq!(db.sql(first_day).await, ["p20261102"], "missed slots are kept for ever");
    let written = writer.write_all(&[reading(1, NINE - 400 * DAY, 400)]).await.unwrap();
    assert_eq!((written.rows, written.rejected.len()), (1, 0));
    assert_eq!(db.sql("SELECT energy_joule FROM reading ORDER BY slot LIMIT 1").await, ["400"]);
    while empty_old_frames(&mut writer.session, UnixMillis(NINE)).await.unwrap() {}
    let frames = db.sql("SELECT energy_joule, LENGTH(raw) FROM reading ORDER BY slot").await;
    assert_eq!(frames, ["400|0", "8|0", "5|4", "3|4"]);
}

#[tokio::test]
async fn no_slot_is_ever_unaccounted_for_because_its_day_was_dropped() {
    let Some(db) = TestDatabase::shared().await else { return };
    let two_days = Duration::from_secs(2 * 86_400);
    let config = config::Mysql { retention: two_days, missed_retention: two_days, ..db.config() };
    let mut writer = RecordWriter::connect(&config).await.unwrap();
    migrate_at(&mut writer.session, FeatureLevel::NEWEST, UnixMillis(NINE - 5 * DAY)).await.unwrap();
    let settings = config::Ledger::default();
    let (mut ledger, _) = Ledger::open(&config, &settings, "plant", NINE - 5 * DAY).await.unwrap();
    let daily = ScheduleRow { id: 5, expression: "daily 09:00".to_owned(), calendar: String::new() };
    ledger.write_duties(0, 7, &[daily], &[duty(1, 0, None), duty(2, 0, None)]).await.unwrap();
    let slot = |begin| SlotRow { begin, end: begin + DAY, on_time_until: begin + DAY, priority: 2, freeze: None };
    let slots: Vec<_> = (0..5).map(|day| slot(NINE - (5 - day) * DAY)).collect();
    ledger.write_slots(7, 5, (NINE - 5 * DAY, NINE), &slots).await.unwrap();
    let of_day = |age: u64| [reading(1, NINE - age * DAY, 1), miss(2, NINE - age * DAY, "no-answer")];
    writer.write_all(&(1..=5).flat_map(of_day).collect::<Vec<_>>()).await.unwrap();
    let limits = SweepLimits { limit: NINE, ..SweepLimits::default() };
    while ledger.sweep(7, &limits).await.unwrap().horizon < NINE {}
    let unaccounted = "SELECT COUNT(*) FROM slot_ledger WHERE outcome = 'unaccounted'";
    let due = "SELECT COUNT(*) FROM slot_ledger";
    assert_eq!((db.sql(unaccounted).await, db.sql(due).await), (vec!["0".to_owned()], vec!["10".to_owned()]));

    let one_by_one = config::Mysql { retention_drops: 1, ..config };
    let mut session = connect(&one_by_one, SessionPurpose::Maintain).await.unwrap();
    let mut drops = 0;
    while drop_old_days(&mut session, UnixMillis(NINE)).await.unwrap() > 0 {
        drops += 1;
        assert_eq!(db.sql(unaccounted).await, ["0"]);
    }
    assert!(drops >= 6, "{drops} days of two tables");
    assert_eq!(db.sql(due).await, ["4"]);
    assert_eq!(db.sql("SELECT DATE(begins) FROM ledger_horizon").await, ["2026-11-21"]);
    // The slots of a dropped day are never closed: the ledger goes on behind it.
    db.sql("UPDATE ledger_horizon SET horizon = '2026-11-20'").await;
    while drop_old_days(&mut session, UnixMillis(NINE + DAY)).await.unwrap() > 0 {}
    assert_eq!(db.sql("SELECT DATE(horizon), DATE(begins) FROM ledger_horizon").await, ["2026-11-22|2026-11-22"]);
    let generated = ledger.generated_slots().await.unwrap();
    assert!(generated.iter().all(|slots| slots.to >= NINE - NINE % DAY - DAY));
}

fn config_of(db: &TestDatabase, cluster: &str) -> config::Mysql {
    let cluster = ClusterName { id: cluster.to_owned(), name: format!("{cluster} by name") };
    config::Mysql { cluster, ..db.config() }
}

async fn migrated_by(db: &TestDatabase, cluster: &str) -> Result<RecordWriter, DatabaseError> {
    let mut writer = RecordWriter::connect(&config_of(db, cluster)).await?;
    migrate(&mut writer.session).await?;
    Ok(writer)
}

#[tokio::test]
async fn a_second_cluster_is_refused_by_name_and_the_first_one_may_come_back() {
    let Some(db) = TestDatabase::shared().await else { return };
    migrated_by(&db, "one").await.unwrap();
    let error = migrated_by(&db, "two").await.unwrap_err();
    let text = error.to_string();
    let owners = "belongs to cluster \"one by name\" (one), and this is cluster \"two by name\" (two)";
    assert!(text.contains(owners), "{text}");
    assert!(text.contains("hearth database take-over") && error.needs_person(), "{text}");
    let ledger = Ledger::open(&config_of(&db, "two"), &config::Ledger::default(), "two", 1).await;
    assert!(ledger.is_err(), "every connection checks the owner");
    migrated_by(&db, "one").await.unwrap();
    assert_eq!(db.sql("SELECT cluster FROM database_owner").await, ["one"]);
}

#[tokio::test]
async fn of_two_clusters_that_connect_at_once_one_gets_the_database() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.migrated().await;
    let (one, two) = tokio::join!(migrated_by(&db, "one"), migrated_by(&db, "two"));
    assert_ne!(one.is_ok(), two.is_ok(), "{one:?} {two:?}");
}

#[tokio::test]
async fn tables_without_an_owner_belong_to_the_cluster_whose_ledger_they_hold() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.migrated().await;
    db.sql("INSERT INTO ledger_horizon VALUES (1, 'one', 0, UTC_TIMESTAMP(3), UTC_TIMESTAMP(3))").await;
    let text = migrated_by(&db, "two").await.unwrap_err().to_string();
    assert!(text.contains("belongs to cluster one, and this is"), "{text}");
    migrated_by(&db, "one").await.unwrap();
}

#[tokio::test]
async fn a_database_that_a_release_marked_as_recovered_serves_only_its_cluster() {
    let Some(db) = TestDatabase::shared().await else { return };
    migrated_by(&db, "one").await.unwrap();
    db.sql("UPDATE database_owner SET cluster = 'one-recovered'").await;
    migrated_by(&db, "one").await.unwrap().write_all(&[reading(1, NINE, 100)]).await.unwrap();
    assert!(migrated_by(&db, "two").await.is_err());
}

#[tokio::test]
async fn a_database_with_tables_of_something_else_is_left_alone() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.sql("CREATE TABLE meter (id INT)").await;
    let error = migrated_by(&db, "one").await.unwrap_err();
    let text = error.to_string();
    assert!(error.needs_person() && text.contains("tables of something else, such as meter"), "{text}");
    assert_eq!(db.sql("SHOW TABLES").await, ["meter"]);
}

#[tokio::test]
async fn a_cluster_that_takes_a_database_over_begins_with_empty_tables_and_the_former_ones_stay() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut former = migrated_by(&db, "one").await.unwrap();
    former.write_all(&[reading(1, NINE, 100)]).await.unwrap();
    let mut session = db.session().await;
    assert_eq!(owner(&mut session).await.unwrap().map(|owner| owner.cluster), Some("one".to_owned()));
    let two = Owner { cluster: "two".to_owned(), name: String::new() };
    let result = take_over(&mut session, &two, "_before").await.unwrap();
    assert!(result.tables > 10, "{result:?}");
    former.write_all(&[reading(1, NINE + 1, 101)]).await.unwrap_err();
    assert!(migrated_by(&db, "one").await.is_err());
    let mut new = migrated_by(&db, "two").await.unwrap();
    new.write_all(&[reading(1, NINE, 7)]).await.unwrap();
    assert_eq!(db.sql("SELECT energy_joule FROM reading").await, ["7"]);
    assert_eq!(db.sql("SELECT energy_joule FROM reading_before").await, ["100"]);
    assert_eq!(db.sql("SELECT cluster FROM database_owner_before").await, ["one"]);
}
