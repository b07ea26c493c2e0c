//! The checkpoint in the database, which says how far the cluster has written (docs/operate/recovery.md).
//!
//! It is stored twice, in the tables that a dump restores first and last. It also names one recent reading, the witness, for
//! restores that go in another order or cover only some tables.

use std::collections::BTreeMap;

use mysql_async::{Row, Value};
use serde::{Deserialize, Serialize};

use super::error::{DatabaseError, NO_SUCH_TABLE};
use super::session::Session;
use super::values::{as_ms, cell};

pub const CHECKPOINT_TABLES: [&str; 2] = ["aa_checkpoint", "zz_checkpoint"];
/// The migration that creates them.
pub const CHECKPOINT_MIGRATION: u32 = 5;

/// Durable as JSON (docs/develop/formats.md): fields are only added.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct StoredCheckpoint {
    #[serde(skip)]
    pub number: u64,
    /// Unix ms.
    #[serde(skip)]
    pub at: u64,
    /// Rows added to `audit` and to `command` since the first checkpoint.
    pub audit_rows: u64,
    pub command_rows: u64,
    /// Of each member.
    pub spools: BTreeMap<u64, SpoolPosition>,
    /// Nodes from this id on had not joined yet; 0: unknown.
    pub next_node: u64,
    pub witness: Option<SampleRow>,
}

/// The database has the records of this spool up to this sequence, and may have later ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct SpoolPosition {
    pub spool: u64,
    pub upto: u64,
}

/// A row of `reading`. Moments are Unix ms.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SampleRow {
    pub meter: u64,
    pub slot: u64,
    pub read_at: u64,
}

/// What a database says of itself.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Inspection {
    /// The older of the two; the default where there is none.
    pub checkpoint: StoredCheckpoint,
    /// Why the tables are not all of that checkpoint.
    pub flaw: Option<&'static str>,
}

const EMPTY: &str = "it has no checkpoint: its tables are not created yet, or are from a dump without one";
const PARTLY_RESTORED: &str = "its first and last table differ: a dump is being loaded, or was loaded in part";
const READINGS_MISSING: &str = "the table reading lacks a row that its checkpoint names: it was restored or emptied";

pub async fn inspect(session: &mut Session) -> Result<Inspection, DatabaseError> {
    // Otherwise a Galera node may not have applied yet what was committed through another one.
    if session.is_galera() {
        session.execute("SET SESSION wsrep_sync_wait = 1").await?;
    }
    session.begin_read_only(session.silence_limit()).await?;
    let found = inspect_in_transaction(session, "").await;
    let found = session.end_transaction(found).await;
    if session.is_galera() && found.is_ok() {
        session.execute("SET SESSION wsrep_sync_wait = DEFAULT").await?;
    }
    found
}

/// `lock` ends the queries of the checkpoint's rows.
pub async fn inspect_in_transaction(session: &mut Session, lock: &str) -> Result<Inspection, DatabaseError> {
    let [first, last] = CHECKPOINT_TABLES;
    let mut both = (load(session, first, lock).await?, load(session, last, lock).await?);
    // Each query sees what was committed before it, so the leader's next checkpoint may have come between the two.
    while both.0 != both.1
        && let again = load(session, first, lock).await?
        && again != both.0
    {
        both = (again, load(session, last, lock).await?);
    }
    let (checkpoint, flaw) = match both {
        (None, None) => (StoredCheckpoint::default(), Some(EMPTY)),
        (Some(one), None) | (None, Some(one)) => (one, Some(PARTLY_RESTORED)),
        (Some(first), Some(last)) if first != last => {
            (std::cmp::min_by_key(first, last, |checkpoint| checkpoint.number), Some(PARTLY_RESTORED))
        }
        (Some(both), Some(_)) => {
            let is_there = has_witness(session, both.witness).await?;
            (both, (!is_there).then_some(READINGS_MISSING))
        }
    };
    Ok(Inspection { checkpoint, flaw })
}

impl Inspection {
    /// The checkpoint, if all tables are of it and it is at least number `expected`.
    pub fn at_least(self, expected: u64, session: &Session) -> Result<StoredCheckpoint, DatabaseError> {
        let text = match self.flaw {
            Some(flaw) => flaw.to_owned(),
            None if self.checkpoint.number >= expected => return Ok(self.checkpoint),
            None => {
                format!("it is stale: it has checkpoint {}, and the cluster wrote {expected}", self.checkpoint.number)
            }
        };
        Err(DatabaseError::Incomplete(session.fault(text)))
    }
}

/// Notices the load of a dump that has the database's present checkpoint, by which the first and the last table would agree all along.
#[derive(Debug, Default)]
pub struct LoadWatch {
    /// The server, and when its first table was created.
    seen: Option<(String, String)>,
}

impl LoadWatch {
    /// Once the first table was created anew and the last one not yet, this empties the last: all nodes then wait for the end of the load.
    pub async fn look(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        let Some([first, last]) = creation_times(session).await? else { return Ok(()) };
        let is_new = self.seen.as_ref().is_some_and(|(server, seen)| server == session.endpoint() && *seen != first);
        if is_new && first > last {
            session.begin().await?;
            let emptied = async {
                // It also keeps the load from replacing the table meanwhile.
                session.execute(&format!("DELETE FROM {}", CHECKPOINT_TABLES[1])).await?;
                creation_times(session).await
            };
            match emptied.await {
                Ok(Some([_, still])) if still == last => session.end_transaction(Ok::<_, DatabaseError>(())).await?,
                other => session.roll_back().await.and(other.map(drop))?,
            }
        }
        self.seen = Some((session.endpoint().to_owned(), first));
        Ok(())
    }

    /// For a transaction that has locked the first table, and is about to write to it. The next connection looks again.
    pub async fn require_same_table(&self, session: &mut Session) -> Result<(), DatabaseError> {
        match self.seen.as_ref().zip(creation_times(session).await?) {
            Some(((_, seen), [first, _])) if *seen != first => {
                Err(DatabaseError::Lost(session.fault("its tables are being replaced")))
            }
            _ => Ok(()),
        }
    }
}

async fn creation_times(session: &mut Session) -> Result<Option<[String; 2]>, DatabaseError> {
    let [first, last] = CHECKPOINT_TABLES.map(|table| {
        format!("(SELECT CAST(create_time AS CHAR) FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = '{table}')")
    });
    let rows = session.query_text(format!("SELECT {first} AS first_made, {last} AS last_made")).await?;
    Ok(rows.first().and_then(|row| {
        Some([cell::<Option<String>>(row, "first_made")??, cell::<Option<String>>(row, "last_made")??])
    }))
}

/// Refuses a database that lacks checkpoint `expected`, which is 0 before the cluster's first one.
pub async fn require_checkpoint(session: &mut Session, expected: u64) -> Result<(), DatabaseError> {
    if expected == 0 { Ok(()) } else { inspect(session).await?.at_least(expected, session).map(drop) }
}

async fn load(session: &mut Session, table: &str, lock: &str) -> Result<Option<StoredCheckpoint>, DatabaseError> {
    // A dump from before the migration leaves these tables as they are, and replaces all others.
    let sql = format!(
        "SELECT number, {}, contents FROM {table} WHERE id = 1 \
         AND EXISTS (SELECT 1 FROM hearth_migration WHERE version = {CHECKPOINT_MIGRATION}){lock}",
        as_ms("at")
    );
    let Some(row) = first_row(session, &sql, Vec::new()).await? else { return Ok(None) };
    let parse = || {
        let contents = serde_json::from_str(&cell::<String>(&row, "contents")?).ok()?;
        Some(StoredCheckpoint { number: cell(&row, "number")?, at: cell(&row, "at_ms")?, ..contents })
    };
    parse().map(Some).ok_or_else(|| session.unexpected("table", table))
}

async fn has_witness(session: &mut Session, witness: Option<SampleRow>) -> Result<bool, DatabaseError> {
    let Some(SampleRow { meter, slot, .. }) = witness else { return Ok(true) };
    // Retention may have dropped its day.
    let sql = "SELECT 1 FROM reading WHERE meter_id = ? AND slot = ? \
               UNION ALL SELECT 1 FROM keeper_progress WHERE duty = 'kept' AND day > ?";
    let slot = session.moment(slot)?;
    Ok(first_row(session, sql, vec![meter.into(), slot.clone(), slot]).await?.is_some())
}

async fn first_row(session: &mut Session, sql: &str, values: Vec<Value>) -> Result<Option<Row>, DatabaseError> {
    match session.query(sql, values).await {
        Err(error) if error.fault().code == NO_SUCH_TABLE => Ok(None),
        rows => Ok(rows?.into_iter().next()),
    }
}
