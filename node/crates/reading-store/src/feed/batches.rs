//! The batches that follow a position in the feed.

use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, as_ms, cell, millis, only};

use super::keys;
use crate::CLOCK_TOLERANCE_MS;
use crate::meter_sets::list;
use crate::slot_key::SlotKey;

/// Batches of the first query. Each further one takes four times as many, since a batch has one key or thousands.
const FIRST_BATCHES: usize = 4;
const BATCHES_MAX: usize = 1_024;

/// A place between two keys of the feed. The default is before the first batch of any database.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct FeedPosition {
    pub batch: u64,
    pub token: u64,
    /// So many keys of the batch are before it.
    pub offset: u32,
    /// When the batch was committed, Unix ms.
    pub at: u64,
}

/// The keys of one batch from a position on; at least one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FeedBatch {
    pub start: FeedPosition,
    pub keys: Vec<SlotKey>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FeedBatches {
    pub batches: Vec<FeedBatch>,
    /// All keys of the feed from the first of them on.
    pub backlog: u64,
}

/// Why a position cannot be followed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FeedGap {
    /// Keys behind it are not kept any more. None of them had a slot before `from_slot`.
    Expired { from_slot: u64, resume: FeedPosition },
    /// The database does not have its batch.
    Restored,
}

/// A row of `feed_batch`. The default is row 0.
#[derive(Debug, Default)]
struct StoredBatch {
    number: u64,
    token: u64,
    committed_at: u64,
    readings: u32,
    total: u64,
    /// `None` once they have expired.
    keys: Option<Vec<u8>>,
}

impl StoredBatch {
    fn from_row(row: &Row) -> Option<Self> {
        Some(Self {
            number: cell(row, "number")?,
            token: cell(row, "token")?,
            committed_at: cell(row, "committed_at_ms")?,
            readings: cell(row, "readings")?,
            total: cell(row, "total")?,
            keys: cell(row, "reading_keys")?,
        })
    }

    const fn position(&self, offset: u32) -> FeedPosition {
        FeedPosition { batch: self.number, token: self.token, offset, at: self.committed_at }
    }

    const fn end(&self) -> FeedPosition {
        self.position(self.readings)
    }
}

/// The end of the last batch.
pub async fn newest(session: &mut Session) -> Result<FeedPosition, DatabaseError> {
    Ok(newest_batch(session).await?.end())
}

/// The end of each batch that has one of these `numbers`. Every database has batch 0.
pub async fn ends_of(session: &mut Session, numbers: &[u64]) -> Result<Vec<FeedPosition>, DatabaseError> {
    if numbers.is_empty() {
        return Ok(Vec::new());
    }
    let found = select_without_keys(session, &format!("WHERE number IN ({})", list(numbers)), Vec::new()).await?;
    Ok(found.iter().map(StoredBatch::end).chain(numbers.contains(&0).then(FeedPosition::default)).collect())
}

/// The end of the last batch that was surely committed before the batch `lost`, which this database lacks.
pub async fn end_before(session: &mut Session, lost: FeedPosition) -> Result<FeedPosition, DatabaseError> {
    let before = session.moment(lost.at.saturating_sub(CLOCK_TOLERANCE_MS))?;
    let condition = "WHERE number < ? AND committed_at < ? ORDER BY number DESC LIMIT 1";
    let earlier = select_without_keys(session, condition, vec![lost.batch.into(), before]).await?;
    Ok(earlier.first().map(StoredBatch::end).unwrap_or_default())
}

/// The end of the last batch that was committed before `moment`, Unix ms.
pub async fn end_at(session: &mut Session, moment: u64) -> Result<FeedPosition, DatabaseError> {
    let before = vec![session.moment(moment)?];
    let earlier = select_without_keys(session, "WHERE committed_at < ? ORDER BY number DESC LIMIT 1", before).await?;
    Ok(earlier.first().map(StoredBatch::end).unwrap_or_default())
}

/// The batches from `start` on, until they have about `keys_wanted` keys.
pub async fn batches(
    session: &mut Session,
    start: FeedPosition,
    keys_wanted: usize,
) -> Result<Result<FeedBatches, FeedGap>, DatabaseError> {
    let first = match start.batch {
        0 => StoredBatch::default(),
        number => select(session, "WHERE number >= ? ORDER BY number LIMIT 1", vec![number.into()])
            .await?
            .pop()
            .unwrap_or_default(),
    };
    if first.number > start.batch && first.keys.is_none() {
        return expired(session, start.batch).await.map(Err);
    }
    if first.number != start.batch || first.token != start.token || first.readings < start.offset {
        return Ok(Err(FeedGap::Restored));
    }
    let keys_before = first.total.saturating_sub((first.readings - start.offset).into());
    let mut batches = Vec::new();
    let mut keys_found = 0;
    let mut stored = vec![first];
    let mut next_number = start.batch;
    let mut limit = FIRST_BATCHES;
    while !stored.is_empty() {
        for batch in stored {
            let offset = if batch.number == start.batch { start.offset } else { 0 };
            let is_needed = offset < batch.readings;
            if batch.number != next_number || is_needed && batch.keys.is_none() {
                return expired(session, next_number).await.map(Err);
            }
            next_number += 1;
            if is_needed {
                let keys = keys_of(session, &batch)?.split_off(offset as usize);
                keys_found += keys.len();
                batches.push(FeedBatch { start: batch.position(offset), keys });
            }
        }
        if keys_found >= keys_wanted || limit > BATCHES_MAX {
            break;
        }
        let condition = format!("WHERE number >= ? ORDER BY number LIMIT {limit}");
        stored = select(session, &condition, vec![next_number.into()]).await?;
        limit *= 4;
    }
    let backlog = newest_batch(session).await?.total.saturating_sub(keys_before);
    Ok(Ok(FeedBatches { batches, backlog }))
}

fn keys_of(session: &Session, batch: &StoredBatch) -> Result<Vec<SlotKey>, DatabaseError> {
    let keys = batch.keys.as_deref().and_then(keys::decode).filter(|keys| keys.len() == batch.readings as usize);
    keys.ok_or_else(|| session.unexpected("table", "feed_batch"))
}

/// For a reader that lacks keys from batch `number` on.
async fn expired(session: &mut Session, number: u64) -> Result<FeedGap, DatabaseError> {
    let resume = oldest(session).await?;
    // Rows that somebody has deleted by hand leave no slot behind.
    let resume = if resume.batch < number { after_hole(session, number).await? } else { resume };
    let sql = format!(
        "SELECT {} FROM feed_batch WHERE number BETWEEN ? AND ? AND reading_keys IS NULL",
        millis("MIN(oldest_slot)")
    );
    let slots = session.select(&sql, vec![number.into(), resume.batch.into()], only::<Option<u64>>).await?;
    Ok(FeedGap::Expired { from_slot: slots.into_iter().flatten().next().unwrap_or(0), resume })
}

async fn after_hole(session: &mut Session, number: u64) -> Result<FeedPosition, DatabaseError> {
    let next = select(session, "WHERE number >= ? ORDER BY number LIMIT 1", vec![number.into()]).await?;
    Ok(next.first().map(|batch| batch.position(0)).unwrap_or_default())
}

/// The first position from which all keys are kept.
pub async fn oldest(session: &mut Session) -> Result<FeedPosition, DatabaseError> {
    match select(session, "WHERE reading_keys IS NOT NULL ORDER BY number LIMIT 1", Vec::new()).await?.first() {
        Some(batch) => Ok(batch.position(0)),
        None => {
            let expired =
                select(session, "WHERE reading_keys IS NULL ORDER BY number DESC LIMIT 1", Vec::new()).await?;
            Ok(expired.first().map(StoredBatch::end).unwrap_or_default())
        }
    }
}

async fn newest_batch(session: &mut Session) -> Result<StoredBatch, DatabaseError> {
    Ok(select_without_keys(session, "ORDER BY number DESC LIMIT 1", Vec::new()).await?.pop().unwrap_or_default())
}

async fn select(session: &mut Session, condition: &str, values: Vec<Value>) -> Result<Vec<StoredBatch>, DatabaseError> {
    session.select(&query("reading_keys", condition), values, StoredBatch::from_row).await
}

async fn select_without_keys(
    session: &mut Session,
    condition: &str,
    values: Vec<Value>,
) -> Result<Vec<StoredBatch>, DatabaseError> {
    session.select(&query("NULL AS reading_keys", condition), values, StoredBatch::from_row).await
}

fn query(keys: &str, condition: &str) -> String {
    format!("SELECT number, token, {}, readings, total, {keys} FROM feed_batch {condition}", as_ms("committed_at"))
}
