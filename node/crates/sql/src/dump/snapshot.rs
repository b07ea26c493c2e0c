//! A transaction that sees all tables as they were at one moment, while the cluster goes on writing.

use super::layout::{Layout, objects};
use super::quoted;
use crate::connection::checkpoint::inspect_in_transaction;
use crate::connection::{DatabaseError, Session};

/// Begins it, and returns the layout with the checkpoint's number. Refuses a database that lacks checkpoint `expected`, so that a copy
/// of a broken database never passes for a good one.
pub async fn begin(session: &mut Session, expected: u64) -> Result<(Layout, u64), DatabaseError> {
    let before = objects(session).await?;
    session.begin_read_only(session.settings.migrate_timeout).await?;
    // The snapshot begins after the last lock. Changes of partitions and the archive give way, and try again later.
    for (table, _) in before.iter().filter(|(_, is_view)| !is_view) {
        session.lock_definition(&quoted(table), "").await?;
    }
    if objects(session).await? != before {
        return Err(DatabaseError::Retry(session.fault("its tables are being changed")));
    }
    let checkpoint = inspect_in_transaction(session, "").await?.at_least(expected, session)?;
    Ok((Layout::read(session).await?, checkpoint.number))
}
