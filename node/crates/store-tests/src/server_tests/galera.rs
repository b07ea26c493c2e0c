use std::time::Duration;

use base::config;
use sql::schema::lock::SchemaLock;

use super::{NINE, QUARTER, WriteAll as _, reading};
use reading_store::testing::{Galera, TestDatabase};
use reading_store::{DatabaseError, Session, SessionPurpose, connect, migrate};

const LIMIT: Duration = Duration::from_secs(30);

/// Tries again where that may help, as a leader does.
async fn migrate_with_retries(node: &TestDatabase) {
    let migrated = async {
        while let Err(error) = migrate(&mut node.session().await).await {
            assert!(matches!(error, DatabaseError::Retry(_)), "{error:?}");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    assert!(tokio::time::timeout(LIMIT, migrated).await.is_ok(), "the tables are not made");
}

#[tokio::test]
async fn two_leaders_at_two_galera_nodes_migrate_once_and_write_all_rows_in_spite_of_conflicts() {
    let Some(galera) = Galera::start().await else { return };
    let [one, two, three] = &galera.nodes[..] else { panic!("three nodes") };
    migrate_at_once(one, two, three).await;
    lock(one, two).await;
    conflict(one, two, three).await;
    write_in_parts(one, three).await;
}

async fn migrate_at_once(one: &TestDatabase, two: &TestDatabase, three: &TestDatabase) {
    tokio::join!(migrate_with_retries(one), migrate_with_retries(two));
    let left = "SELECT COUNT(*), SUM(statements - done) FROM hearth_migration WHERE version > 0";
    three.until(left, &format!("{}|0", sql::schema::MIGRATIONS.len())).await;
    let days = "SELECT COUNT(*) FROM information_schema.partitions \
                WHERE table_schema = DATABASE() AND table_name = 'reading'";
    // The last schema changes may still be on their way.
    two.sql("CREATE TABLE last_change (id INT PRIMARY KEY)").await;
    one.until("SELECT COUNT(*) FROM last_change", "0").await;
    let expected = one.sql(days).await.concat();
    assert!(expected.parse::<u32>().unwrap() > 10, "{expected}");
    for node in [two, three] {
        node.until(days, &expected).await;
        node.until(left, &one.sql(left).await.concat()).await;
    }
}

/// Takes a lock that nobody holds. A change that arrives from another server may end the statement: then the server gives
/// the error a number, and it is tried again, as a leader does.
async fn take_lock(session: &mut Session) -> SchemaLock {
    let taken = async {
        loop {
            match SchemaLock::take(session).await {
                Ok(lock) => return lock,
                Err(DatabaseError::Retry(fault)) if fault.code != 0 => {}
                Err(error) => panic!("{error:?}"),
            }
        }
    };
    tokio::time::timeout(LIMIT, taken).await.expect("a server that takes the statement")
}

async fn lock(one: &TestDatabase, two: &TestDatabase) {
    let mut first = one.session().await;
    let mut second = two.session().await;
    let is_held = "SELECT name <> '' FROM hearth_migration WHERE version = 0";
    // The lock of the migration may have been released at the other server.
    one.until(is_held, "0").await;
    let lock = take_lock(&mut first).await;
    two.until(is_held, "1").await;
    let error = SchemaLock::take(&mut second).await.unwrap_err();
    assert!(error.to_string().contains("another node is changing the tables"), "{error}");
    migrate(&mut second).await.expect("where nothing is to be done nobody waits for the lock");
    lock.renew(&mut first).await.unwrap();
    lock.release(&mut first, Ok(())).await.unwrap();
    two.until(is_held, "0").await;
    let lock = take_lock(&mut second).await;
    one.until(is_held, "1").await;
    lock.release(&mut second, Ok(())).await.unwrap();
    one.until(is_held, "0").await;

    let brief = config::Mysql { migrate_timeout: Duration::from_secs(1), ..one.config() };
    let mut dead = connect(&brief, SessionPurpose::Write).await.unwrap();
    let lost_lock = take_lock(&mut dead).await;
    let has_expired = "SELECT changed_at < UTC_TIMESTAMP(3) AND name <> '' FROM hearth_migration WHERE version = 0";
    two.until(has_expired, "1").await;
    // A dead holder does not keep it for ever.
    let lock = take_lock(&mut second).await;
    one.until(has_expired, "0").await;
    lost_lock.renew(&mut dead).await.expect_err("another node holds it now");
    lock.release(&mut second, Ok(())).await.unwrap();
}

async fn conflict(one: &TestDatabase, two: &TestDatabase, three: &TestDatabase) {
    let mut first = one.migrated().await;
    let mut second = two.migrated().await;
    let insert = "INSERT INTO reading_latest (meter_id, slot, kind) VALUES (1, '2026-11-23', 1) \
                  ON DUPLICATE KEY UPDATE kind = 2";
    for writer in [&mut first, &mut second] {
        writer.session.execute("START TRANSACTION").await.unwrap();
        writer.session.execute(insert).await.unwrap();
    }
    second.session.execute("COMMIT").await.unwrap();
    let conflict = first.session.execute("COMMIT").await.unwrap_err();
    assert!(matches!(&conflict, DatabaseError::Retry(fault) if fault.code == 1213), "{conflict:?}");

    let mut conflicts = 0;
    for round in 0..5 {
        let records: Vec<_> = (1..=2_000).map(|meter| reading(meter, NINE + round * QUARTER, 5)).collect();
        let (one, two) = tokio::join!(first.write_all(&records), second.write_all(&records));
        for (writer, mut written) in [(&mut first, one), (&mut second, two)] {
            while let Err(error) = written {
                assert!(matches!(error, DatabaseError::Retry(_)), "{error:?}");
                conflicts += 1;
                written = writer.write_all(&records).await;
            }
            assert_eq!(written.unwrap().rejected, Vec::<usize>::new());
        }
    }
    println!("{conflicts} batches were tried again");
    three.until("SELECT COUNT(*), COUNT(DISTINCT meter_id, slot) FROM reading", "10000|10000").await;
}

async fn write_in_parts(one: &TestDatabase, three: &TestDatabase) {
    let mut writer = one.migrated().await;
    for (number, setting) in (1..).zip(["wsrep_max_ws_rows = 300", "wsrep_max_ws_size = 65536"]) {
        one.sql(&format!("SET GLOBAL {setting}")).await;
        let slots = (20 * number..).take(20).map(|slot| NINE + slot * QUARTER);
        let records: Vec<_> = slots.flat_map(|slot| (1..=100).map(move |meter| reading(meter, slot, 5))).collect();
        let written = writer.write_all(&records).await.unwrap();
        assert_eq!((written.rows, written.rejected.len()), (2_000, 0));
        one.sql("SET GLOBAL wsrep_max_ws_rows = DEFAULT, wsrep_max_ws_size = DEFAULT").await;
    }
    three.until("SELECT COUNT(*) FROM reading", "14000").await;
}
