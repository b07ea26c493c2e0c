//! The lock under which tables are changed: one node at a time has it.
//!
//! | server | the lock |
//! |---|---|
//! | one that takes all writes | `GET_LOCK`: it ends with its connection |
//! | a Galera node | row 0 of `hearth_migration`: who holds it, until when. Other servers do not know of a `GET_LOCK` |
//!
//! Two nodes that change one view at once, through two servers of a Galera cluster, can bring all servers to a halt. A
//! holder that died keeps the others of such a cluster waiting for `mysql.migrate_timeout`.

use std::hash::{BuildHasher, Hasher, RandomState};

use mysql_async::Row;

use crate::connection::{DatabaseError, Session, only};

/// The table in which migrations are recorded.
const CREATE_MIGRATION_TABLE: &str = "CREATE TABLE IF NOT EXISTS hearth_migration (
  version INT UNSIGNED NOT NULL,
  name VARCHAR(64) NOT NULL,
  checksum CHAR(16) NOT NULL,
  statements INT UNSIGNED NOT NULL,
  done INT UNSIGNED NOT NULL,
  changed_at DATETIME(3) NOT NULL,
  PRIMARY KEY (version)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin";

const GET_LOCK: &str = "SELECT GET_LOCK(LEFT(CONCAT('hearth.', DATABASE()), 64), ?)";
const RELEASE_LOCK: &str = "DO RELEASE_LOCK(LEFT(CONCAT('hearth.', DATABASE()), 64))";
const CREATE_ROW: &str = "INSERT INTO hearth_migration (version, name, checksum, statements, done, changed_at) \
    VALUES (0, '', '', 0, 0, '2000-01-01') ON DUPLICATE KEY UPDATE version = hearth_migration.version";
const TAKE_ROW: &str = "UPDATE hearth_migration SET name = ?, changed_at = UTC_TIMESTAMP(3) + INTERVAL ? SECOND \
    WHERE version = 0 AND (name = ? OR changed_at < UTC_TIMESTAMP(3))";
const RELEASE_ROW: &str =
    "UPDATE hearth_migration SET name = '', changed_at = '2000-01-01' WHERE version = 0 AND name = ?";

/// The lock, held by one session until it is released.
#[derive(Debug)]
#[must_use]
pub struct SchemaLock {
    holder: String,
}

impl SchemaLock {
    pub async fn take(session: &mut Session) -> Result<Self, DatabaseError> {
        // The keys of a hasher are random: nobody else has this name.
        let lock = Self { holder: format!("lock {:016x}", RandomState::new().build_hasher().finish()) };
        if session.is_galera() {
            create_migration_table(session).await?;
            session.execute(CREATE_ROW).await?;
            lock.take_row(session).await?;
            return Ok(lock);
        }
        let limit = session.settings.migrate_timeout;
        let seconds = (limit / 2).as_secs().max(1);
        session.hold_lock(true).await?;
        let rows = session.query_within(limit, GET_LOCK, vec![seconds]).await?;
        let got = rows.first().and_then(only::<Option<i64>>).flatten();
        session.hold_lock(got == Some(1)).await?;
        if got == Some(1) { Ok(lock) } else { Err(is_held(session)) }
    }

    /// Holds it for another `mysql.migrate_timeout`: before a statement that may take that long.
    pub async fn renew(&self, session: &mut Session) -> Result<(), DatabaseError> {
        if session.is_galera() { self.take_row(session).await } else { Ok(()) }
    }

    /// Releases it after work that came to `done`.
    pub async fn release(self, session: &mut Session, done: Result<(), DatabaseError>) -> Result<(), DatabaseError> {
        if matches!(done, Err(DatabaseError::Lost(_))) {
            return done;
        }
        let released = if session.is_galera() {
            session.execute_with(RELEASE_ROW, vec![self.holder.into()]).await
        } else {
            session.execute(RELEASE_LOCK).await.and(session.hold_lock(false).await)
        };
        released.and(done)
    }

    async fn take_row(&self, session: &mut Session) -> Result<(), DatabaseError> {
        let seconds = session.settings.migrate_timeout.as_secs().max(1);
        let holder = self.holder.as_str();
        session.execute_with(TAKE_ROW, vec![holder.into(), seconds.into(), holder.into()]).await?;
        let rows = session.query_text("SELECT name FROM hearth_migration WHERE version = 0".to_owned()).await?;
        let name = rows.first().and_then(only::<String>);
        if name.as_ref() == Some(&self.holder) { Ok(()) } else { Err(is_held(session)) }
    }
}

fn is_held(session: &Session) -> DatabaseError {
    DatabaseError::Retry(session.fault("another node is changing the tables"))
}

pub async fn has_migration_table(session: &mut Session) -> Result<bool, DatabaseError> {
    let sql = "SELECT COUNT(*) FROM information_schema.tables \
               WHERE table_schema = DATABASE() AND table_name = 'hearth_migration'";
    Ok(count(&session.query_text(sql.to_owned()).await?) == Some(1))
}

pub async fn create_migration_table(session: &mut Session) -> Result<(), DatabaseError> {
    if has_migration_table(session).await? { Ok(()) } else { session.execute(CREATE_MIGRATION_TABLE).await }
}

/// The only value of a SELECT COUNT(*).
pub fn count(rows: &[Row]) -> Option<u64> {
    only(rows.first()?)
}
