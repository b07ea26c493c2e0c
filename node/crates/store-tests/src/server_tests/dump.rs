use std::io::Read as _;

use base::config;
use flate2::Compression;
use flate2::read::{DeflateDecoder, DeflateEncoder};
use sql::dump::{Dump, load, restore};

use super::rights::documented_grant;
use super::{NINE, WriteAll as _, reading};
use reading_store::testing::TestDatabase;
use reading_store::{
    RecordWriter, SessionPurpose, StoredCheckpoint, connect, first_checkpoint, migrate, require_checkpoint,
};

/// As a user with the documented grants.
async fn settings(db: &TestDatabase) -> config::Mysql {
    let user = format!("{}@'127.0.0.1'", db.name());
    db.sql(&format!("CREATE USER {user} IDENTIFIED BY 's3cret'")).await;
    db.sql(&documented_grant(db.name(), &user)).await;
    config::Mysql { endpoints: vec![db.url(&format!("{}:s3cret", db.name()))], ..db.config() }
}

async fn dump(settings: &config::Mysql, checkpoint: u64) -> std::io::Result<Vec<u8>> {
    let dump = Dump::start(settings.clone(), checkpoint);
    let mut bytes = Vec::new();
    tokio::task::spawn_blocking(move || dump.write_to(&mut bytes).map(|()| bytes)).await.unwrap()
}

#[tokio::test]
async fn a_dump_is_taken_and_loaded_with_the_documented_grants_and_counts_only_once_it_is_whole() {
    let (Some(from), Some(to)) = (TestDatabase::shared().await, TestDatabase::shared().await) else { return };
    let source = settings(&from).await;
    let target = settings(&to).await;
    let mut writer = RecordWriter::connect(&source).await.unwrap();
    migrate(&mut writer.session).await.unwrap();
    writer.write_all(&[reading(1, NINE, 3_600_000), reading(2, NINE, 5)]).await.unwrap();
    let checkpoint = StoredCheckpoint { number: 7, at: NINE, ..StoredCheckpoint::default() };
    first_checkpoint(&mut writer.session, None, &checkpoint, &[]).await.unwrap();
    assert!(dump(&source, 8).await.unwrap_err().to_string().contains("stale"));
    let bytes = dump(&source, 7).await.unwrap();

    let mut session = connect(&target, SessionPurpose::Read).await.unwrap();
    load(&mut &bytes[..bytes.len() - 1], &target, &|_, _| ()).await.unwrap_err();
    require_checkpoint(&mut session, 7).await.unwrap_err();
    load(&mut bytes.as_slice(), &target, &|_, _| ()).await.unwrap();
    // A load that continues another ends the other connections of its user.
    let mut session = connect(&target, SessionPurpose::Read).await.unwrap();
    require_checkpoint(&mut session, 7).await.unwrap();
    let view = "SELECT * FROM reading_kwh ORDER BY meter_id";
    let found = to.sql(view).await;
    let expected = from.sql(view).await;
    assert_eq!((found.len(), found), (2, expected));
    let again = load(&mut bytes.as_slice(), &target, &|_, _| ()).await.unwrap_err();
    assert!(again.to_string().contains("not empty"), "{again}");
}

/// `dump` with `to` in place of `from` in its definitions, as another kind of server would have written it.
fn rewritten(dump: &[u8], from: &str, to: &str) -> Vec<u8> {
    let length = u32::from_le_bytes(dump[17..21].try_into().unwrap()) as usize;
    let head = std::io::read_to_string(DeflateDecoder::new(&dump[21..21 + length])).unwrap();
    assert!(head.contains(from));
    let mut deflated = Vec::new();
    DeflateEncoder::new(head.replace(from, to).as_bytes(), Compression::fast()).read_to_end(&mut deflated).unwrap();
    let frame = [&dump[12..17], &(deflated.len() as u32).to_le_bytes(), &deflated].concat();
    [&dump[..12], &frame, &crc32c::crc32c(&frame).to_le_bytes(), &dump[25 + length..]].concat()
}

#[tokio::test]
async fn a_users_own_tables_do_not_stop_a_restore_and_nothing_is_dropped_before_they_are_checked() {
    let Some(db) = TestDatabase::shared().await else { return };
    let settings = settings(&db).await;
    let mut writer = RecordWriter::connect(&settings).await.unwrap();
    migrate(&mut writer.session).await.unwrap();
    writer.write_all(&[reading(1, NINE, 3_600_000)]).await.unwrap();
    let checkpoint = StoredCheckpoint { number: 7, at: NINE, ..StoredCheckpoint::default() };
    first_checkpoint(&mut writer.session, None, &checkpoint, &[]).await.unwrap();
    for statement in [
        "CREATE TABLE notes (note VARCHAR(20) PRIMARY KEY) COLLATE utf8mb4_swedish_ci",
        "CREATE TABLE odd (size MEDIUMINT)",
        "INSERT INTO notes VALUES ('Müller')",
        "INSERT INTO odd VALUES (1)",
        "ALTER TABLE line ADD my_size DOUBLE",
    ] {
        db.sql(statement).await;
    }
    let bytes = dump(&settings, 7).await.unwrap();
    db.sql("UPDATE odd SET size = 2").await;
    let readings = db.sql("SELECT * FROM reading").await;

    let unusable = rewritten(&bytes, "`my_size` double", "`my_size` no_such_type");
    let refused = restore(&mut unusable.as_slice(), &settings, &|_, _| ()).await.unwrap_err();
    assert!(refused.to_string().contains("a column of your own in table line"), "{refused}");
    require_checkpoint(&mut writer.session, 7).await.unwrap();

    let foreign = rewritten(
        &rewritten(&bytes, "utf8mb4_swedish_ci", "utf8mb4_9999_ai_ci"),
        "`size` mediumint",
        "`size` no_such_type",
    );
    let warnings = restore(&mut foreign.as_slice(), &settings, &|_, _| ()).await.unwrap().warnings;
    let [collation, skipped] = warnings.as_slice() else { panic!("{warnings:?}") };
    assert!(
        collation.contains("notes has the collation utf8mb4_unicode_520_ci")
            && skipped.contains("table odd is not restored")
    );
    assert_eq!(db.sql("SELECT 1 FROM notes JOIN odd WHERE note = 'muller' AND size = 2").await.len(), 1);
    assert_eq!(db.sql("SELECT * FROM reading").await, readings);
}
