//! Converts the history of migrations. No row of any other table changes.
//!
//! The eight migrations of format 1 give the tables of `0001_tables.sql`, but for `database_owner`. That migration creates only what
//! is missing, so it is recorded as begun: the next leader completes it and applies the later ones, as after any upgrade.

use anyhow::{Result, ensure};
use base::config;
use reading_store::{DatabaseError, Session, SessionPurpose};

const NO_SUCH_TABLE: u16 = 1146;
const IS_OLD: &str = "SELECT name FROM hearth_migration WHERE version = 1 AND name = 'readings'";
const IS_COMPLETE: &str =
    "SELECT name FROM hearth_migration WHERE version = 8 AND checksum = '7903efa84a121c0e' AND done = statements";
const IS_CONVERTED: &str = "SELECT name FROM hearth_migration_format1 WHERE version = 1";
/// Version 0 is the schema lock of a Galera cluster.
const CONVERT: [&str; 6] = [
    "CREATE TABLE IF NOT EXISTS hearth_migration_format1 LIKE hearth_migration",
    "START TRANSACTION",
    "INSERT IGNORE INTO hearth_migration_format1 SELECT * FROM hearth_migration WHERE version > 0",
    "DELETE FROM hearth_migration WHERE version > 0",
    "INSERT INTO hearth_migration (version, name, checksum, statements, done, changed_at) \
     VALUES (1, 'tables', '3adff7c53f7f1d51', 24, 0, UTC_TIMESTAMP(3))",
    "COMMIT",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tables {
    Format1,
    Converted,
    /// None, or made by a later release.
    Other,
}

/// The first of `mysql.endpoints` that takes writes.
pub struct Database {
    pub session: Session,
    pub tables: Tables,
    /// The id of the cluster whose ledger it holds.
    pub cluster: Option<String>,
}

impl Database {
    pub async fn open(settings: &config::Mysql) -> Result<Self> {
        let mut session = reading_store::connect(settings, SessionPurpose::Write).await?;
        let tables = tables(&mut session).await?;
        ensure!(
            tables != Tables::Format1 || text(&mut session, IS_COMPLETE).await?.is_some(),
            "database {} lacks migrations of release 0.1.0: run that release until it writes readings, then convert",
            session.endpoint()
        );
        let cluster = text(&mut session, "SELECT cluster FROM ledger_horizon WHERE id = 1").await?;
        Ok(Self { session, tables, cluster })
    }

    /// Whether there was anything to convert. After an error the server rolls back when the session is dropped.
    pub async fn convert(&mut self) -> Result<bool, DatabaseError> {
        if self.tables != Tables::Format1 {
            return Ok(false);
        }
        for statement in CONVERT {
            self.session.execute(statement).await?;
        }
        self.tables = Tables::Converted;
        Ok(true)
    }
}

pub async fn tables(session: &mut Session) -> Result<Tables, DatabaseError> {
    if text(session, IS_OLD).await?.is_some() {
        return Ok(Tables::Format1);
    }
    Ok(if text(session, IS_CONVERTED).await?.is_some() { Tables::Converted } else { Tables::Other })
}

async fn text(session: &mut Session, sql: &str) -> Result<Option<String>, DatabaseError> {
    match session.query_text(sql.to_owned()).await {
        Err(error) if error.fault().code == NO_SUCH_TABLE => Ok(None),
        rows => Ok(rows?.first().and_then(|row| row.get_opt(0)?.ok())),
    }
}
