//! A database belongs to one cluster: every connection checks the row in `database_owner`.
//!
//! ```text
//!   connected --> database_owner: this cluster, or no row yet? --yes--> used
//!                                                              `--no--> refused, with the owner's name
//!   tables made, no row yet --> the first cluster that inserts its row owns the database
//! ```
//!
//! A cluster numbers its meters from 1, so rows of two clusters can never share a table.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::error::{DatabaseError, NO_SUCH_TABLE};
use super::session::Session;
use super::values::only;

/// Releases up to 0.5.0 stored this behind the id of a cluster that was recovered or restored.
const RECOVERED: &str = "-recovered";
/// A condition for [`end_other_connections`].
pub const SAME_USER: &str = "user = SUBSTRING_INDEX(USER(), '@', 1)";
/// Whether connections have ended.
const LOOK_EVERY: Duration = Duration::from_millis(20);

/// The cluster that owns a database.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Owner {
    /// The cluster's id.
    pub cluster: String,
    /// Its name for people; empty where it is not known.
    pub name: String,
}

impl std::fmt::Display for Owner {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.name.as_str() {
            "" => write!(f, "cluster {}", self.cluster),
            name => write!(f, "cluster \"{name}\" ({})", self.cluster),
        }
    }
}

pub async fn owner(session: &mut Session) -> Result<Option<Owner>, DatabaseError> {
    let rows = match session.query_text("SELECT cluster, name FROM database_owner WHERE id = 1".to_owned()).await {
        Err(error) if error.fault().code == NO_SUCH_TABLE => return Ok(None),
        rows => rows?,
    };
    let row = rows.first().and_then(|row| super::cell::<String>(row, "cluster").zip(super::cell(row, "name")));
    Ok(row.map(|(cluster, name)| Owner { cluster: cluster.trim_end_matches(RECOVERED).to_owned(), name }))
}

/// Those to this database that meet `condition`. They checked the owner before it changed, and do so again when they connect anew.
/// Returns their ids.
pub async fn end_other_connections(session: &mut Session, condition: &str) -> Result<Vec<u64>, DatabaseError> {
    let sql = format!(
        "SELECT id FROM information_schema.processlist WHERE db = DATABASE() AND id <> CONNECTION_ID() AND {condition}"
    );
    let ids: Vec<u64> = session.select(&sql, Vec::new(), only).await?;
    for id in &ids {
        // It may have ended by itself.
        let _ = session.execute(&format!("KILL {id}")).await;
    }
    Ok(ids)
}

/// The same, and waits until they have ended: a statement may still commit after it was killed.
pub async fn disconnect_others(session: &mut Session, condition: &str) -> Result<(), DatabaseError> {
    let deadline = Instant::now() + session.settings.migrate_timeout;
    for id in end_other_connections(session, condition).await? {
        while !session.query("SELECT 1 FROM information_schema.processlist WHERE id = ?", (id,)).await?.is_empty() {
            if Instant::now() > deadline {
                return Err(DatabaseError::Retry(session.fault(format!("connection {id} does not end"))));
            }
            sleep(LOOK_EVERY).await;
        }
    }
    Ok(())
}

/// Refuses the database of another cluster than the one in the session's settings.
pub async fn refuse_other_cluster(session: &mut Session) -> Result<(), DatabaseError> {
    let this = session.settings.cluster.clone();
    // Tools and tests belong to no cluster.
    if this.id.is_empty() {
        return Ok(());
    }
    match owner(session).await? {
        Some(owner) if owner.cluster != this.id => {
            let this = Owner { cluster: this.id, name: this.name };
            let fault = session.fault(format!("it belongs to {owner}, and this is {this}"));
            Err(DatabaseError::OtherCluster { fault, owner: owner.to_string() })
        }
        _ => Ok(()),
    }
}

/// Makes this cluster the owner of tables that have none yet. Where only the row of the owner is missing, as after a partial
/// restore, they belong to the cluster whose ledger they hold.
pub async fn claim(session: &mut Session) -> Result<(), DatabaseError> {
    let this = session.settings.cluster.clone();
    if this.id.is_empty() {
        return Ok(());
    }
    if owner(session).await?.is_none() {
        let claim = "INSERT IGNORE INTO database_owner (id, cluster, name, since) \
                     SELECT 1, COALESCE(MAX(cluster), ?), IF(COALESCE(MAX(cluster), ?) = ?, ?, ''), UTC_TIMESTAMP(3) \
                     FROM ledger_horizon WHERE id = 1";
        let id = this.id.as_str();
        session.execute_with(claim, vec![id.into(), id.into(), id.into(), this.name.as_str().into()]).await?;
    }
    refuse_other_cluster(session).await
}

pub async fn table_names(session: &mut Session) -> Result<Vec<String>, DatabaseError> {
    let sql = "SELECT table_name FROM information_schema.tables \
               WHERE table_schema = DATABASE() AND table_type = 'BASE TABLE' ORDER BY table_name";
    let rows = session.query_text(sql.to_owned()).await?;
    session.read_all("information_schema.tables", &rows, only)
}

/// Refuses a database that has tables, but none of ours: hearth_migration is made first, and database_owner is the only one after a take-over.
pub async fn refuse_foreign_tables(session: &mut Session) -> Result<(), DatabaseError> {
    let tables = table_names(session).await?;
    let is_ours = tables.iter().any(|table| ["hearth_migration", "database_owner"].contains(&table.as_str()));
    match tables.first() {
        Some(first) if !is_ours => {
            let text = format!("it has {} tables of something else, such as {first}, and none of hearth", tables.len());
            let remedy = "name an empty database in mysql.endpoints";
            Err(DatabaseError::Refused { fault: session.fault(text), remedy })
        }
        _ => Ok(()),
    }
}
