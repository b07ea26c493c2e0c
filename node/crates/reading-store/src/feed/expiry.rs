//! Deletes batches that are older than `mysql.feed_retention`.
//!
//! The last batch of each step stays without its keys. It tells a reader that is behind it from which slot on to export, and keeps the
//! position at its end valid.

use mysql_async::Row;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, as_ms, cell};

const DAY_MS: u64 = 86_400_000;
const BATCHES_AT_ONCE: usize = 5_000;

struct BatchAge {
    number: u64,
    committed_at: u64,
    oldest_slot: u64,
}

/// One step. Returns whether there may be more.
pub async fn expire_feed(session: &mut Session, now: UnixMillis) -> Result<bool, DatabaseError> {
    let settings = &session.settings;
    let limits = [settings.feed_retention, settings.unless_archived(settings.retention)];
    let Some(kept) = limits.into_iter().filter(|limit| !limit.is_zero()).min() else { return Ok(false) };
    // Whole days, so that few batches stay.
    let before = now.0.saturating_sub(u64::try_from(kept.as_millis()).unwrap_or(u64::MAX)) / DAY_MS * DAY_MS;
    let first = oldest(session, 1).await?;
    // One from a clock that was ahead must not hold up those behind it.
    if first.first().is_none_or(|batch| (before..now.0 + DAY_MS).contains(&batch.committed_at)) {
        return Ok(false);
    }
    let mut batches = oldest(session, BATCHES_AT_ONCE).await?;
    batches.truncate(batches.iter().rposition(|batch| batch.committed_at < before).map_or(0, |last| last + 1));
    let Some((first, last)) = batches.first().zip(batches.last()) else { return Ok(false) };
    let oldest_slot = session.moment(batches.iter().map(|batch| batch.oldest_slot).min().unwrap_or(0))?;
    session.begin().await?;
    let expired = async {
        let sql = "UPDATE feed_batch SET reading_keys = NULL, oldest_slot = LEAST(oldest_slot, ?) WHERE number = ?";
        session.execute_with(sql, vec![oldest_slot, last.number.into()]).await?;
        let sql = "DELETE FROM feed_batch WHERE number >= ? AND number < ? AND reading_keys IS NOT NULL";
        session.execute_with(sql, vec![first.number.into(), last.number.into()]).await
    };
    let expired = expired.await;
    session.end_transaction(expired).await.map(|()| true)
}

async fn oldest(session: &mut Session, limit: usize) -> Result<Vec<BatchAge>, DatabaseError> {
    let sql = format!(
        "SELECT number, {}, {} FROM feed_batch WHERE reading_keys IS NOT NULL ORDER BY number LIMIT {limit}",
        as_ms("committed_at"),
        as_ms("oldest_slot")
    );
    let age = |row: &Row| {
        Some(BatchAge {
            number: cell(row, "number")?,
            committed_at: cell(row, "committed_at_ms")?,
            oldest_slot: cell(row, "oldest_slot_ms")?,
        })
    };
    session.select(&sql, Vec::new(), age).await
}
