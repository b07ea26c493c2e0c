//! Writes checkpoints. Each is one transaction with the rows that it counts, and commits only on top of the one before.

use sql::connection::checkpoint::{CHECKPOINT_TABLES, LoadWatch, StoredCheckpoint, inspect_in_transaction};
use sql::connection::{DatabaseError, Session, if_table_exists};
use sql::schema::lock::count;

use super::audit::{ActRow, write_acts};
use super::last_readings::update_last_readings;
use super::registry_tables::{CommandRow, write_commands};

/// Rows that are committed together with a checkpoint.
#[derive(Debug, Clone, Copy)]
pub enum CheckpointRows<'r> {
    /// Of `reading_latest`: meter, slot and kind.
    Latest(&'r [(u64, u64, u8)]),
    Acts(&'r [ActRow]),
    Commands(&'r [CommandRow]),
}

impl CheckpointRows<'_> {
    /// Writes them without a checkpoint.
    pub async fn commit(self, session: &mut Session) -> Result<(), DatabaseError> {
        session.begin().await?;
        let written = self.write(session).await;
        session.end_transaction(written).await
    }

    /// Writes them and `next`, if the database has the checkpoint before `next`. Returns `next` with the new rows counted.
    pub async fn commit_with(
        self,
        session: &mut Session,
        mut next: StoredCheckpoint,
        watch: &LoadWatch,
    ) -> Result<StoredCheckpoint, DatabaseError> {
        session.begin().await?;
        let written = async {
            let found = inspect_in_transaction(session, " FOR UPDATE").await?.at_least(0, session)?;
            if found.number + 1 != next.number {
                return Err(changed(session, found.number, next.number - 1));
            }
            watch.require_same_table(session).await?;
            match self {
                Self::Latest(_) => {}
                Self::Acts(acts) => {
                    let ids = acts.iter().map(|act| act.number.to_string()).collect();
                    next.audit_rows += count_new(session, "audit", "act_id", ids).await?;
                }
                Self::Commands(commands) => next.command_rows += count_new_commands(session, commands).await?,
            }
            self.write(session).await?;
            store(session, &next).await
        };
        let written = written.await;
        session.end_transaction(written).await.map(|()| next)
    }

    async fn write(self, session: &mut Session) -> Result<(), DatabaseError> {
        match self {
            Self::Latest(last) => update_last_readings(session, last).await,
            Self::Acts(acts) => write_acts(session, acts).await,
            Self::Commands(commands) => write_commands(session, commands).await,
        }
    }
}

/// Writes the first checkpoint of a connection, if the database still has number `found`; with `None` in any case. The commands
/// in `replayed` are committed with it, and `first` has to count those that are new.
pub async fn first_checkpoint(
    session: &mut Session,
    found: Option<u64>,
    first: &StoredCheckpoint,
    replayed: &[CommandRow],
) -> Result<(), DatabaseError> {
    session.begin().await?;
    let written = async {
        if let Some(found) = found {
            let now = inspect_in_transaction(session, " FOR UPDATE").await?.at_least(0, session)?.number;
            if now != found {
                return Err(changed(session, now, found));
            }
        }
        if !replayed.is_empty() {
            write_commands(session, replayed).await?;
        }
        store(session, first).await
    };
    let written = written.await;
    session.end_transaction(written).await
}

/// It was restored, or another leader writes: the next connection finds out which.
fn changed(session: &Session, found: u64, expected: u64) -> DatabaseError {
    DatabaseError::Lost(session.fault(format!("it has checkpoint {found} in place of {expected}")))
}

/// Returns how many of `commands` the database lacks, which is all of them if it has no tables.
pub async fn count_new_commands(session: &mut Session, commands: &[CommandRow]) -> Result<u64, DatabaseError> {
    let ids = commands.iter().map(|command| command.id.to_string()).collect();
    let new = if_table_exists(count_new(session, "command", "command_id", ids).await)?;
    Ok(new.unwrap_or(commands.len() as u64))
}

async fn count_new(session: &mut Session, table: &str, key: &str, ids: Vec<String>) -> Result<u64, DatabaseError> {
    if ids.is_empty() {
        return Ok(0);
    }
    let rows = session.query_text(format!("SELECT COUNT(*) FROM {table} WHERE {key} IN ({})", ids.join(","))).await?;
    Ok((ids.len() as u64).saturating_sub(count(&rows).unwrap_or(0)))
}

async fn store(session: &mut Session, checkpoint: &StoredCheckpoint) -> Result<(), DatabaseError> {
    let contents = serde_json::to_string(checkpoint).expect("numbers can be written as JSON");
    let row = vec![checkpoint.number.into(), session.moment(checkpoint.at)?, contents.into()];
    for table in CHECKPOINT_TABLES {
        let sql = format!("REPLACE INTO {table} (id, number, at, contents) VALUES (1, ?, ?, ?)");
        session.execute_with(&sql, row.clone()).await?;
    }
    Ok(())
}
