use base::config;
use sql::dump::{Dump, load};

use super::rights::documented_grant;
use super::{NINE, reading};
use crate::testing::TestDatabase;
use crate::{RecordWriter, SessionPurpose, StoredCheckpoint, connect, first_checkpoint, migrate, require_checkpoint};

/// As a user with the documented grants.
async fn settings(db: &TestDatabase) -> config::Mysql {
    let user = format!("{}@'127.0.0.1'", db.name());
    db.sql(&format!("CREATE USER {user} IDENTIFIED BY 's3cret'")).await;
    db.sql(&documented_grant(db.name(), &user)).await;
    config::Mysql { endpoints: vec![db.url(&format!("{}:s3cret", db.name()))], ..db.config() }
}

async fn dump(settings: &config::Mysql, checkpoint: u64) -> std::io::Result<Vec<u8>> {
    let (dump, mut bytes) = (Dump::start(settings.clone(), checkpoint), Vec::new());
    tokio::task::spawn_blocking(move || dump.write_to(&mut bytes).map(|()| bytes)).await.unwrap()
}

#[tokio::test]
async fn a_dump_is_taken_and_loaded_with_the_documented_grants_and_counts_only_once_it_is_whole() {
    let (Some(from), Some(to)) = (TestDatabase::shared().await, TestDatabase::shared().await) else { return };
    let (source, target) = (settings(&from).await, settings(&to).await);
    let mut writer = RecordWriter::connect(&source).await.unwrap();
    migrate(&mut writer.session).await.unwrap();
    writer.write_all(&[reading(1, NINE, 3_600_000), reading(2, NINE, 5)]).await.unwrap();
    let checkpoint = StoredCheckpoint { number: 7, at: NINE, ..StoredCheckpoint::default() };
    first_checkpoint(&mut writer.session, None, &checkpoint).await.unwrap();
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
    let (found, expected) = (to.sql(view).await, from.sql(view).await);
    assert_eq!((found.len(), found), (2, expected));
    let again = load(&mut bytes.as_slice(), &target, &|_, _| ()).await.unwrap_err();
    assert!(again.to_string().contains("not empty"), "{again}");
}
