use std::path::{Path, PathBuf};
use std::time::Duration;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::{Content, Kind};
use base::clock::cluster_now;
use base::config;
use billing::Counter;
use metering_model::meter::Quality;
use tempfile::TempDir;

use super::read::marked;
use super::{QUARTER, WriteAll as _, miss, reading};
use billing_store::BillingStore;
use reading_store::testing::{Galera, TestDatabase};
use reading_store::{
    DatabaseError, ExportQuery, KnownFaults, PlantZone, Reader, ReadingQuery, RecordWriter, Retention, Session,
    SessionPurpose, archive_next_day, connect, drop_old_days, empty_old_frames, roll_up,
};

const DAY: u64 = 86_400_000;
const METERS: [u64; 3] = [1, 2, 5];

/// Readings of four days: the first two are old enough, and then a day without any and two that are not.
pub struct Plant {
    db: TestDatabase,
    dir: TempDir,
    config: config::Mysql,
    writer: RecordWriter,
    first: u64,
}

impl Plant {
    pub async fn open(db: TestDatabase, config: config::Mysql) -> Self {
        let mut writer = db.migrated().await;
        let dir = tempfile::tempdir().unwrap();
        let first = cluster_now().0 / DAY * DAY - 10 * DAY;
        let date = |number: u64| PlantZone::utc().day_of(plant_state::UnixMillis(first + number * DAY));
        let day = |n| format!("PARTITION {} VALUES LESS THAN ('{}'), ", date(n).strftime("p%Y%m%d"), date(n + 1));
        let days = (0..6).map(day).collect::<String>() + "PARTITION p_future VALUES LESS THAN (MAXVALUE)";
        db.sql(&format!("ALTER TABLE reading PARTITION BY RANGE COLUMNS (slot) ({days})")).await;
        db.sql(&format!("UPDATE keeper_progress SET day = '{}' WHERE duty LIKE '%-flags'", date(0))).await;
        let slots = [0, 1, 4, 5].into_iter().flat_map(|day| (0..5).map(move |n| first + day * DAY + n * QUARTER));
        let record = |meter, slot: u64| match ((slot - first) / QUARTER + meter) % 7 {
            0 => miss(meter, slot, "no-answer"),
            1 => odd(reading(meter, slot, -1)),
            2 => marked(reading(meter, slot, slot.cast_signed()), Quality::JUMP),
            _ => reading(meter, slot, slot.cast_signed()),
        };
        writer
            .write_all(&slots.flat_map(|slot| METERS.map(|meter| record(meter, slot))).collect::<Vec<_>>())
            .await
            .unwrap();
        let url = dir.path().to_str().map(str::to_owned);
        let after = Duration::from_millis(7 * DAY);
        let archive = config::Archive { url, after, file_readings: 4, ..config::Archive::default() };
        let config =
            config::Mysql { archive, export_page_rows: 3, export_meters: 2, rollup_settle: Duration::ZERO, ..config };
        Self { db, dir, config, writer, first }
    }

    async fn new() -> Option<Self> {
        let db = TestDatabase::shared().await?;
        let config = db.config();
        Some(Self::open(db, config).await)
    }

    async fn rolled_up(&self) -> Session {
        let mut session = connect(&self.config, SessionPurpose::Maintain).await.unwrap();
        while roll_up(&mut session, &PlantZone::utc(), cluster_now()).await.unwrap() {}
        session
    }

    /// How many readings each step has moved.
    pub async fn archive(&self) -> Result<Vec<u64>, DatabaseError> {
        let mut session = self.rolled_up().await;
        let mut moved = Vec::new();
        reading_store::mark_archive(&mut session, false).await?;
        while let Some(day) = archive_next_day(&mut session, cluster_now()).await? {
            moved.push(day.readings);
            while reading_store::forget_old_flags(&mut session, cluster_now()).await? {}
        }
        Ok(moved)
    }

    /// Everything that exports, bills, the heat analysis and lists take from the readings.
    async fn answers(&self) -> Result<String, DatabaseError> {
        let reader = Reader::new(self.config.clone());
        let all = (self.first - 9 * DAY, self.first + 9 * DAY);
        let mut exported = Vec::new();
        for (meters, from) in [(None, None), (Some(vec![5, 1, 2]), Some(self.first + QUARTER)), (Some(vec![2]), None)] {
            let mut export =
                reader.export(ExportQuery { meters, from, missed: true, ..ExportQuery::default() }).await?;
            while let Some(rows) = export.next().await? {
                exported.extend(rows);
            }
        }
        let newest =
            |limit| ReadingQuery { meters: Some(vec![1, 5]), from: Some(all.0), limit, ..ReadingQuery::default() };
        let jumps = reader.list(&ReadingQuery { marks: Some(Quality::JUMP), ..newest(100) }).await?;
        let listed = [jumps, reader.list(&newest(33)).await?, reader.list(&newest(100)).await?];
        let mut store = heat_store::HeatStore::from(BillingStore::open(&reader).await?);
        let registers = store.readings(Counter::Energy, &METERS, all).await?;
        let slots = Vec::from_iter(registers.iter().map(|register| (register.meter, register.at)));
        let telegrams = store.telegrams(Counter::Energy, &slots).await?;
        let samples = store.samples(&METERS, all).await?;
        Ok(format!("{exported:#?} {listed:#?} {registers:#?} {telegrams:#?} {samples:#?}"))
    }

    fn files(&self) -> Vec<PathBuf> {
        let within = |dir: &Path| std::fs::read_dir(dir).into_iter().flatten().map(|entry| entry.unwrap().path());
        within(&self.dir.path().join("readings")).flat_map(|day| within(&day)).collect()
    }

    async fn count(&self, table: &str) -> u64 {
        self.db.sql(&format!("SELECT COUNT(*) FROM {table}")).await[0].parse().unwrap()
    }
}

/// Read on demand, from a meter whose clock is of no calendar.
fn odd(mut record: SpoolRecord) -> SpoolRecord {
    let Some(Content::Reading(reading)) = &mut record.content else { panic!("a reading") };
    (reading.meter_time, reading.raw) = ("2026-13-45T10:00:01".to_owned(), (0..=255).collect());
    SpoolRecord { kind: Kind::OnDemand.into(), command: 9, ..record }
}

#[tokio::test]
async fn old_days_leave_the_database_once_they_are_rolled_up_and_no_answer_changes() {
    let Some(plant) = Plant::new().await else { return };
    let answers = plant.answers().await.unwrap();
    let before = plant.count("reading").await;
    let mut session = connect(&plant.config, SessionPurpose::Maintain).await.unwrap();
    reading_store::mark_archive(&mut session, false).await.unwrap();
    assert_eq!(archive_next_day(&mut session, cluster_now()).await, Ok(None), "nothing is rolled up yet");
    let moved = plant.archive().await.unwrap();
    assert_eq!((moved.len(), moved.iter().sum::<u64>() + plant.count("reading").await), (2, before));
    assert_eq!((plant.files().len(), plant.count("archive_file").await), (7, 7));
    assert_eq!(plant.answers().await.unwrap(), answers);
    assert_eq!(plant.count("reading_day").await, 12);
    let partitions = "information_schema.partitions WHERE table_schema = DATABASE() AND table_name LIKE 'reading%' \
                      AND (partition_name IS NOT NULL OR table_name = 'reading_archiving')";
    assert_eq!(plant.count(partitions).await, 5, "three empty days have become one");
}

#[tokio::test]
async fn a_day_whose_files_cannot_be_written_stays_readable_and_is_archived_later_without_leftovers() {
    let Some(plant) = Plant::new().await else { return };
    let answers = plant.answers().await.unwrap();
    let obstacle = plant.dir.path().join("readings");
    std::fs::write(&obstacle, "").unwrap();
    let error = plant.archive().await.unwrap_err().to_string();
    assert!(error.contains(plant.dir.path().to_str().unwrap()) && error.contains("hearth doctor"), "{error}");
    assert!(plant.count("reading_archiving").await > 0);
    assert_eq!(plant.answers().await.unwrap(), answers);

    // The next attempt writes all files of the day, and fails in its last step.
    std::fs::remove_file(obstacle).unwrap();
    plant.db.sql("ALTER TABLE archive_file ADD CONSTRAINT never CHECK (is_verified = 0)").await;
    plant.archive().await.unwrap_err();
    assert_eq!((plant.files().len(), plant.answers().await.unwrap()), (4, answers.clone()));
    plant.db.sql("ALTER TABLE archive_file DROP CONSTRAINT never").await;
    assert_eq!(plant.archive().await.unwrap().len(), 2);
    assert_eq!((plant.files().len(), plant.count("archive_file").await), (7, 7));
    assert_eq!(plant.answers().await.unwrap(), answers);
}

#[tokio::test]
async fn a_partition_of_several_days_stays_readable_while_it_waits_for_the_archive() {
    let Some(mut plant) = Plant::new().await else { return };
    // Before the first partition's day, and then before all archived days.
    for days_before in [1, 3] {
        plant.writer.write_all(&[reading(1, plant.first - days_before * DAY, 777_777)]).await.unwrap();
        let answers = plant.answers().await.unwrap();
        let last = plant.db.sql("SELECT COALESCE(MAX(attempt), 0) FROM archive_file").await.concat();
        plant.db.sql(&format!("ALTER TABLE archive_file ADD CONSTRAINT no_more CHECK (attempt <= {last})")).await;
        plant.archive().await.unwrap_err();
        assert_eq!(plant.count("reading_archiving WHERE energy_joule = 777777").await, 1);
        assert_eq!(plant.answers().await.unwrap(), answers);
        plant.db.sql("ALTER TABLE archive_file DROP CONSTRAINT no_more").await;
        plant.archive().await.unwrap();
        assert_eq!(plant.answers().await.unwrap(), answers);
    }
}

#[tokio::test]
async fn a_late_reading_for_an_archived_day_follows_it_and_replaces_nothing() {
    let Some(mut plant) = Plant::new().await else { return };
    plant.archive().await.unwrap();
    let archived = plant.answers().await.unwrap();
    plant.writer.write_all(&[reading(1, plant.first + QUARTER, 777_777)]).await.unwrap();
    assert!(!plant.answers().await.unwrap().contains("777777"));
    assert_eq!(plant.archive().await.unwrap(), [1]);
    assert_eq!(plant.answers().await.unwrap(), archived);

    plant.writer.write_all(&[reading(2, plant.first + 9 * QUARTER, 888_888)]).await.unwrap();
    let answers = plant.answers().await.unwrap();
    assert!(answers.contains("888888"));
    assert_eq!(plant.archive().await.unwrap(), [1]);
    assert_eq!(plant.answers().await.unwrap(), answers);
}

#[tokio::test]
async fn a_file_that_is_damaged_or_gone_and_a_node_without_the_archive_give_errors_and_no_short_answer() {
    let Some(mut plant) = Plant::new().await else { return };
    plant.archive().await.unwrap();
    let file = plant.files().remove(0);
    let name = file.file_name().unwrap().to_str().unwrap();
    let mut bytes = std::fs::read(&file).unwrap();
    bytes[40] ^= 1;
    std::fs::write(&file, bytes).unwrap();
    assert!(plant.answers().await.unwrap_err().to_string().contains(&format!("{name} is damaged")));
    std::fs::remove_file(&file).unwrap();
    assert!(plant.answers().await.unwrap_err().to_string().contains(name));
    plant.config.archive.url = None;
    assert!(plant.answers().await.unwrap_err().to_string().contains("archive.url is not set"));
}

#[tokio::test]
async fn a_search_for_a_flag_opens_only_the_files_that_have_it() {
    let Some(mut plant) = Plant::new().await else { return };
    let reader = Reader::new(plant.config.clone());
    let second = plant.first + DAY;
    let low_battery = |slot| marked(reading(5, slot, 1), Quality::LOW_BATTERY);
    plant.writer.write_all(&[low_battery(second + 9 * QUARTER)]).await.unwrap();
    plant.archive().await.unwrap();
    // A late reading that loses the flag does not take it from the archived day.
    plant.writer.write_all(&[low_battery(second + 10 * QUARTER)]).await.unwrap();
    let mut store = reading_store::TelegramStore::connect(&plant.config, 0, "UTC").await.unwrap();
    let before = store.page(5, reading_store::SlotSpan::default(), None).await.unwrap().remove(0);
    store
        .write(&[reading_store::Correction { after: marked(before.record.clone(), Quality::ROUNDED), before }])
        .await
        .unwrap();

    for path in plant.db.sql("SELECT path FROM archive_file WHERE last_meter < 5").await {
        std::fs::remove_file(plant.dir.path().join(path)).unwrap();
    }
    let all = ReadingQuery { meters: Some(METERS.to_vec()), from: Some(second), limit: 99, ..Default::default() };
    reader.list(&all).await.unwrap_err();
    let found = reader.list(&ReadingQuery { marks: Some(Quality::LOW_BATTERY), ..all }).await.unwrap();
    assert_eq!(Vec::from_iter(found.iter().map(|row| (row.meter_id, row.slot))), [(5, second + 9 * QUARTER)]);
}

#[tokio::test]
async fn the_feed_finds_its_readings_in_the_archive() {
    let Some(plant) = Plant::new().await else { return };
    let mut reader = reading_store::connect(&plant.config, SessionPurpose::Read).await.unwrap();
    let keys = super::feed::follow(&mut reader, Default::default()).await.unwrap().0.into_iter().collect();
    let before = reading_store::feed::readings_with(&mut reader, &keys).await.unwrap();
    assert_eq!(before.len(), keys.len());
    assert!(plant.archive().await.unwrap().iter().sum::<u64>() > 20);
    assert_eq!(reading_store::feed::readings_with(&mut reader, &keys).await.unwrap(), before);
}

#[tokio::test]
async fn a_column_that_the_archive_lacks_keeps_all_days_in_the_database() {
    let Some(plant) = Plant::new().await else { return };
    plant.db.sql("ALTER TABLE reading ADD COLUMN note INT NULL").await;
    let before = plant.count("reading").await;
    assert!(plant.archive().await.unwrap_err().to_string().contains("the column note"));
    assert_eq!(plant.count("reading").await, before);
}

#[tokio::test]
async fn retention_deletes_nothing_that_waits_for_the_archive() {
    let Some(mut plant) = Plant::new().await else { return };
    (plant.config.retention, plant.config.raw_retention) =
        (Duration::from_millis(9 * DAY), Duration::from_millis(8 * DAY));
    let answers = plant.answers().await.unwrap();
    let mut session = plant.rolled_up().await;
    let next_year = plant_state::UnixMillis(cluster_now().0 + 365 * DAY);
    for retention in [Retention::Readings, Retention::Frames] {
        assert_eq!(retention.held(&mut session, &config::Ledger::default(), next_year, &[]).await, Ok(None));
    }
    assert_eq!(empty_old_frames(&mut session, cluster_now()).await, Ok(false));
    assert_eq!(drop_old_days(&mut session, cluster_now()).await, Ok(0));
    assert_eq!(plant.archive().await.unwrap().len(), 2);
    assert_eq!(plant.answers().await.unwrap(), answers);
}

#[tokio::test]
async fn on_galera_archived_days_leave_every_server() {
    let Some(mut galera) = Galera::start().await else { return };
    let db = galera.nodes.remove(0);
    let config = db.config();
    let mut plant = Plant::open(db, config).await;
    let answers = plant.answers().await.unwrap();
    assert_eq!(plant.archive().await.unwrap().len(), 2);
    let other = &galera.nodes[0];
    let left = plant.count("reading").await;
    let staged = "SELECT COUNT(*) FROM information_schema.tables WHERE table_name = 'reading_archiving'";
    other.until("SELECT SUM(is_verified) FROM archive_file", "7").await;
    other.until(staged, "0").await;
    other.until("SELECT COUNT(*) FROM reading", &left.to_string()).await;
    plant.config.endpoints = other.config().endpoints;
    assert_eq!(plant.answers().await.unwrap(), answers);
}

#[tokio::test]
async fn a_table_that_has_gained_a_column_is_archived() {
    let Some(plant) = Plant::new().await else { return };
    let answers = plant.answers().await.unwrap();
    plant.db.sql("ALTER TABLE reading ADD COLUMN own INT").await;
    plant.db.sql("ALTER TABLE reading DROP COLUMN own").await;
    let before = plant.count("reading").await;
    let moved = plant.archive().await.unwrap();
    assert_eq!((moved.len(), moved.iter().sum::<u64>() + plant.count("reading").await), (2, before));
    assert_eq!(plant.answers().await.unwrap(), answers);
}

#[tokio::test]
async fn files_that_the_database_does_not_know_come_back_with_every_value_and_their_rollups() {
    let Some(plant) = Plant::new().await else { return };
    let answers = plant.answers().await.unwrap();
    plant.archive().await.unwrap();
    for table in ["archive_file", "archive_state", "reading_day", "keeper_progress WHERE duty = 'kept'"] {
        plant.db.sql(&format!("DELETE FROM {table}")).await;
    }
    plant.db.sql("DELETE FROM flag_bitmap WHERE slot < (SELECT MIN(slot) FROM reading)").await;
    let mut session = connect(&plant.config, SessionPurpose::Maintain).await.unwrap();
    let unlisted =
        reading_store::compare_archive(&mut session, &mut KnownFaults::default(), |_| true).await.unwrap().unlisted;
    let damaged = plant.dir.path().join(&unlisted[0]);
    let sound = std::fs::read(plant.dir.path().join(&unlisted[0])).unwrap();
    std::fs::write(&damaged, sound.iter().enumerate().map(|(at, byte)| byte ^ u8::from(at == 99)).collect::<Vec<_>>())
        .unwrap();
    assert_eq!(
        reading_store::take_back_files(&mut session, &mut KnownFaults::default(), &unlisted).await.unwrap().len(),
        1
    );
    std::fs::write(&damaged, sound).unwrap();
    assert_eq!(
        reading_store::take_back_files(&mut session, &mut KnownFaults::default(), &unlisted).await,
        Ok(Vec::new())
    );
    // Unlike a dump, this table has one partition for these days, so an export has them in another order.
    let lines = |text: &str| {
        let mut lines = Vec::from_iter(text.lines().map(str::to_owned));
        lines.sort_unstable();
        lines
    };
    assert_eq!((lines(&plant.answers().await.unwrap()), plant.count("archive_file").await), (lines(&answers), 7));
    plant.archive().await.unwrap();
    assert_eq!((plant.answers().await.unwrap(), plant.count("reading_day").await), (answers, 6));
}

#[tokio::test]
async fn files_that_release_0_2_0_named_without_a_checksum_come_back_too() {
    let Some(plant) = Plant::new().await else { return };
    let answers = plant.answers().await.unwrap();
    plant.archive().await.unwrap();
    for file in plant.files() {
        let (name, _checksum) = file.to_str().unwrap().rsplit_once('-').unwrap();
        std::fs::rename(&file, format!("{name}.parquet")).unwrap();
    }
    plant.db.sql("DELETE FROM archive_file").await;
    let mut session = connect(&plant.config, SessionPurpose::Maintain).await.unwrap();
    let unlisted =
        reading_store::compare_archive(&mut session, &mut KnownFaults::default(), |_| true).await.unwrap().unlisted;
    assert!(unlisted.len() == 7 && unlisted[0].ends_with("-00001.parquet"), "{unlisted:?}");
    assert_eq!(
        reading_store::take_back_files(&mut session, &mut KnownFaults::default(), &unlisted).await,
        Ok(Vec::new())
    );
    assert_eq!(plant.answers().await.unwrap(), answers);
}

#[tokio::test]
async fn no_day_moves_while_a_person_holds_the_lock_for_a_plain_dump() {
    let Some(mut plant) = Plant::new().await else { return };
    let mut person = connect(&plant.config, SessionPurpose::Maintain).await.unwrap();
    person.execute("DO GET_LOCK(CONCAT('hearth.', DATABASE()), 60)").await.unwrap();
    let before = plant.count("reading").await;
    let patient = plant.config.migrate_timeout;
    plant.config.migrate_timeout = Duration::from_secs(8);
    assert!(plant.archive().await.is_err());
    assert_eq!((plant.count("reading").await, plant.files().len()), (before, 0));
    person.execute("DO RELEASE_ALL_LOCKS()").await.unwrap();
    plant.config.migrate_timeout = patient;
    assert_eq!(plant.archive().await.unwrap().len(), 2);
}
