//! No transaction meets a partition that is newer than its snapshot.

use std::time::Duration;

use reading_store::testing::TestDatabase;
use reading_store::{DatabaseError, Session, SessionPurpose, StoredCheckpoint, connect, first_checkpoint};
use sql::connection::PARTITIONED_TABLES;
use sql::dump::{Dump, verify};

use super::{NINE, WriteAll as _, miss, reading};

/// A database with a reading and a missed slot, both in the partition `p_future`.
async fn database() -> Option<TestDatabase> {
    // The race that these tests provoke can crash a server.
    let db = TestDatabase::alone().await?;
    let mut writer = db.migrated().await;
    for table in PARTITIONED_TABLES {
        let partition = "PARTITION p_future VALUES LESS THAN (MAXVALUE)";
        db.sql(&format!("ALTER TABLE {table} PARTITION BY RANGE COLUMNS (slot) ({partition})")).await;
    }
    writer.write_all(&[reading(7, NINE, 5), miss(8, NINE, "no-answer")]).await.unwrap();
    let checkpoint = StoredCheckpoint { number: 1, at: NINE, ..StoredCheckpoint::default() };
    first_checkpoint(&mut writer.session, None, &checkpoint, &[]).await.unwrap();
    Some(db)
}

/// Returns once so many sessions wait for the lock of a table.
async fn until_waiting(db: &TestDatabase, sessions: usize) {
    let waiting = "SELECT 1 FROM information_schema.processlist WHERE state = 'Waiting for table metadata lock'";
    while db.sql(waiting).await.len() < sessions {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

/// Gives this day of December a partition, and runs `meanwhile` once that is done, or `sessions` wait for a lock.
async fn while_partitions_change<T>(
    db: &TestDatabase,
    table: &str,
    day: usize,
    sessions: usize,
    meanwhile: impl Future<Output = T>,
) -> T {
    let statement = format!(
        "ALTER TABLE {table} REORGANIZE PARTITION p_future INTO \
         (PARTITION p202612{day:02} VALUES LESS THAN ('2026-12-{:02}'), PARTITION p_future VALUES LESS THAN (MAXVALUE))",
        day + 1
    );
    let (changed, is_changed) = tokio::sync::oneshot::channel();
    let change = async {
        db.sql(&statement).await;
        let _ = changed.send(());
    };
    let other = async {
        tokio::select! {
            _ = is_changed => {}
            () = until_waiting(db, sessions) => {}
        }
        meanwhile.await
    };
    tokio::join!(change, other).1
}

async fn finish(session: &mut Session, statement: &str) -> Result<usize, DatabaseError> {
    let rows = session.query_text(statement.to_owned()).await;
    session.end_transaction(rows).await.map(|rows| rows.len())
}

#[tokio::test]
async fn transactions_and_dumps_see_all_rows_while_partitions_change() {
    let Some(db) = database().await else { return };
    let partitioned = "SELECT DISTINCT table_name FROM information_schema.partitions \
                       WHERE table_schema = DATABASE() AND partition_name IS NOT NULL ORDER BY 1";
    assert_eq!(db.sql(partitioned).await, PARTITIONED_TABLES);
    for table in PARTITIONED_TABLES {
        a_dump_that_waits_for_a_lock_is_whole(&db, table).await;
        each_kind_of_transaction_finds_the_row(&db, table).await;
    }
    a_writer_and_a_change_of_partitions_do_not_deadlock(&db).await;
}

/// The dump locks its tables in the order of their names, and is held up at an early one.
async fn a_dump_that_waits_for_a_lock_is_whole(db: &TestDatabase, table: &str) {
    let mut blocker = db.session().await;
    blocker.execute("LOCK TABLES audit WRITE").await.unwrap();
    let dump = Dump::start(db.config(), 1);
    let mut bytes = Vec::new();
    let written = tokio::task::spawn_blocking(move || dump.write_to(&mut bytes).map(|()| bytes));
    until_waiting(db, 1).await;
    while_partitions_change(db, table, 1, 2, blocker.execute("UNLOCK TABLES")).await.unwrap();
    verify(&mut written.await.unwrap().unwrap().as_slice()).unwrap();
}

async fn each_kind_of_transaction_finds_the_row(db: &TestDatabase, table: &str) {
    let purposes = [SessionPurpose::Read, SessionPurpose::Write, SessionPurpose::Maintain];
    let kinds = purposes.into_iter().flat_map(|purpose| [(purpose, false), (purpose, true)]);
    for (day, (purpose, is_read_only)) in (2..).zip(kinds) {
        let mut session = connect(&db.config(), purpose).await.unwrap();
        let silence = Duration::from_secs(600);
        let begun =
            if is_read_only { session.begin_read_only(silence).await } else { session.begin_within(silence).await };
        begun.unwrap();
        session.query("SELECT number FROM aa_checkpoint", ()).await.unwrap();
        let query = format!("SELECT 1 FROM {table} LIMIT 1");
        let found = while_partitions_change(db, table, day, 1, finish(&mut session, &query)).await;
        assert_eq!(found, Ok(1), "{table}, {purpose:?}, read only: {is_read_only}");
    }
}

async fn a_writer_and_a_change_of_partitions_do_not_deadlock(db: &TestDatabase) {
    let mut session = db.session().await;
    session.begin_within(Duration::from_secs(600)).await.unwrap();
    let update = finish(&mut session, "UPDATE reading SET quality = 0 WHERE meter_id = 7");
    assert_eq!(while_partitions_change(db, "reading", 20, 1, update).await, Ok(0));
}
