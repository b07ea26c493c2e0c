//! The table `feed_batch`: which readings were stored or changed, in the order of their commits (docs/develop/decisions/feed.md).
//!
//! ```text
//!   append   the last step of every transaction that writes to `reading`
//!   batches  what follows a position, or why nothing can
//!   rows     the readings that these name, as they are now
//!   expiry   drops the keys of old batches
//! ```

mod batches;
mod expiry;
pub mod home_assistant;
mod keys;
mod rows;

use base::clock::cluster_now;
pub use batches::{
    FeedBatch, FeedBatches, FeedGap, FeedPosition, batches, end_at, end_before, ends_of, newest, oldest,
};
pub use expiry::expire_feed;
pub use rows::readings_with;
pub(crate) use rows::{DAY_MS, key_condition, lookups};
use sql::connection::{DatabaseError, Session, cell};

use crate::slot_key::SlotKey;

const LOCK: &str = "INSERT INTO feed_batch (number, token, committed_at, readings, total, oldest_slot) \
    VALUES (0, 0, '1970-01-01', 0, 0, '1970-01-01') ON DUPLICATE KEY UPDATE number = 0";
const LAST: &str = "SELECT number, total FROM feed_batch ORDER BY number DESC LIMIT 1 FOR UPDATE";
const INSERT: &str = "INSERT INTO feed_batch (number, token, committed_at, readings, total, oldest_slot, reading_keys) \
    VALUES (?, ?, ?, ?, ?, ?, ?)";

/// Adds `readings` to the feed. Other writers wait from here until the open transaction has ended.
pub(crate) async fn append(session: &mut Session, readings: &[SlotKey]) -> Result<(), DatabaseError> {
    let Some(oldest_slot) = readings.iter().map(|key| key.slot).min() else { return Ok(()) };
    let keys = keys::encode(readings);
    let token = getrandom::u64().map_err(|error| DatabaseError::Retry(session.fault(error.to_string())))?;
    session.execute(LOCK).await?;
    let last =
        session.select(LAST, Vec::new(), |row| cell::<u64>(row, "number").zip(cell::<u64>(row, "total"))).await?;
    let (number, total) = last.first().copied().unwrap_or_default();
    let count = readings.len() as u64;
    let values = vec![
        (number + 1).into(),
        token.into(),
        session.moment(cluster_now().0)?,
        count.into(),
        (total + count).into(),
        session.moment(oldest_slot)?,
        keys.into(),
    ];
    session.execute_with(INSERT, values).await
}
