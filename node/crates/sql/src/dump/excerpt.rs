//! A dump of some rows, which are written over those of a database that is in use.

use super::file::{DumpError, Frame, Head, read_batch, read_head, start};
use super::layout::{Layout, Table};
use super::rows::Part;
use crate::connection::Session;

/// Of each table, the rows for which its condition holds, as the open transaction sees them.
pub async fn excerpt(session: &mut Session, parts: &[(&str, String)]) -> Result<Vec<u8>, DumpError> {
    let mut tables = Vec::new();
    for (table, _) in parts {
        tables.push(Table::columns_of(session, table).await?);
    }
    let layout = Layout { migrations: 0, tables, views: Vec::new() };
    let head = Head { cluster: session.settings.cluster.id.clone(), checkpoint: 0, layout };
    let (mut bytes, mut rows) = (start(), 0);
    Frame::head(&head).write_to(&mut bytes)?;
    for ((index, table), (_, condition)) in (0..).zip(&head.layout.tables).zip(parts) {
        let mut batches = Part::read_where(table, condition, session).await?;
        while let Some(batch) = batches.next().await? {
            rows += batch.rows(table);
            Frame::rows(index, batch).write_to(&mut bytes)?;
        }
    }
    Frame::end(rows).write_to(&mut bytes)?;
    Ok(bytes)
}

/// Within the open transaction.
pub async fn write_excerpt(session: &mut Session, mut bytes: &[u8]) -> Result<(), DumpError> {
    let (layout, mut rows) = (read_head(&mut bytes)?.layout, 0);
    while let Some((table, batch)) = read_batch(&mut bytes, &layout, &mut rows)? {
        session.execute_bytes(batch.statement(table)).await?;
    }
    Ok(())
}
