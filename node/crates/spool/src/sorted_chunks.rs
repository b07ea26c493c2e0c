//! A backlog is delivered in chunks, each sorted by meter: rows of one meter side by side are less work for the database
//! (docs/develop/decisions/database.md#sorted-bulk-writes).
//!
//! ```text
//!   stored       after | 1 2 3 4 5 6 7 8 9 ............ | upto     read and sorted once, in memory until all of it is given
//!   given        m1 m1 m1 m2 m2 .. m6 | m7 m7 m8 ....              by meter, slot and sequence
//! ```
//!
//! A chunk is acknowledged as a whole, so a new leader gets an unfinished one again from its beginning. For leaders that
//! last shorter than a chunk takes, chunks become smaller:
//!
//! ```text
//!   1st leader   started, continued ... gone
//!   2nd leader   the same again ....... gone     chunks have half as many bytes from here on
//!   3rd leader   half of it, acknowledged        and twice as many again, up to `spool.sorted_bytes`
//! ```
//!
//! A chunk that was started and never continued does not count: its first answer was lost. Two leaders at once may be
//! counted wrongly; the next chunks make up for it.

use std::collections::{BTreeMap, VecDeque};
use std::ops::ControlFlow;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::{Bytes, BytesMut};
use prost::Message;
use redb::Database;
use tokio::sync::OwnedMutexGuard;

use super::file_format::RecordHead;
use super::store::{DeliveredRecord, ReadRecords, for_each_record};

/// Leaders that may continue a chunk before the next one is smaller.
const LEADERS: u32 = 2;
/// The smallest chunk is this part of `spool.sorted_bytes`.
const SMALLEST: u64 = 256;

/// The order within a chunk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SortKey {
    pub meter: u64,
    /// Unix ms.
    pub slot: u64,
    pub sequence: u64,
}

/// How far a leader has got in a chunk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChunkCursor {
    /// The sequence before the chunk.
    pub after: u64,
    /// The last sequence of the chunk, at most.
    pub upto: u64,
    /// The last record that was given.
    pub given: Option<SortKey>,
}

/// What came of a chunk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChunkProgress {
    /// The last sequence of the chunk.
    pub upto: u64,
    /// The last record that was given.
    pub given: Option<SortKey>,
    pub has_more: bool,
}

/// Sorted records in memory.
#[derive(Debug)]
pub(super) struct SortedChunk {
    after: u64,
    upto: u64,
    /// The bound it was made with.
    max_bytes: u64,
    index: Vec<RecordLocation>,
    bytes: Bytes,
    /// The bytes that were found in place of damaged records, by sequence.
    damaged: BTreeMap<u64, Bytes>,
}

#[derive(Debug, Clone, Copy)]
struct RecordLocation {
    key: SortKey,
    from: usize,
    length: usize,
}

impl SortedChunk {
    /// Reads the records from `after` to `upto`, or as many of them as take `max_bytes` of memory, but at least one. The
    /// spool holds `held_bytes`.
    pub(super) fn read(
        database: &Database,
        after: u64,
        upto: u64,
        max_bytes: u64,
        held_bytes: u64,
    ) -> Result<Self, redb::Error> {
        let capacity = usize::try_from(max_bytes.min(held_bytes)).unwrap_or(0);
        let (mut index, mut bytes, mut end) = (Vec::new(), BytesMut::with_capacity(capacity), upto);
        let mut damaged = BTreeMap::new();
        for_each_record(database, after, upto, |DeliveredRecord { sequence, record, damaged: found }| {
            let taken = bytes.len() + record.len() + (index.len() + 1) * size_of::<RecordLocation>();
            if taken as u64 > max_bytes && !index.is_empty() {
                end = sequence.saturating_sub(1);
                return ControlFlow::Break(());
            }
            let RecordHead { meter, slot, .. } = RecordHead::decode(record).unwrap_or_default();
            let key = SortKey { meter, slot, sequence };
            index.push(RecordLocation { key, from: bytes.len(), length: record.len() });
            bytes.extend_from_slice(record);
            damaged.extend(found.map(|found| (sequence, Bytes::copy_from_slice(found))));
            ControlFlow::Continue(())
        })?;
        index.sort_unstable_by_key(|location| location.key);
        Ok(Self { after, upto: end, max_bytes, index, bytes: bytes.freeze(), damaged })
    }

    /// The records behind `given`, within both bounds but at least one.
    pub(super) fn next_records(
        &self,
        given: Option<SortKey>,
        max_records: usize,
        max_bytes: u64,
    ) -> (ReadRecords, ChunkProgress) {
        let from = given.map_or(0, |given| self.index.partition_point(|location| location.key <= given));
        let rest = self.index.get(from..).unwrap_or_default();
        let (mut taken, mut bytes, mut last) = (ReadRecords::default(), 0_u64, None);
        for RecordLocation { key, from, length } in rest.iter().take(max_records) {
            let damaged = self.damaged.get(&key.sequence);
            bytes = bytes.saturating_add((*length + damaged.map_or(0, Bytes::len)) as u64);
            if bytes > max_bytes && !taken.records.is_empty() {
                break;
            }
            taken.records.push((key.sequence, self.bytes.slice(*from..*from + *length)));
            taken.damaged.extend(damaged.map(|damaged| (key.sequence, damaged.clone())));
            last = Some(*key);
        }
        let has_more = taken.records.len() < rest.len();
        (taken, ChunkProgress { upto: self.upto, given: last, has_more })
    }
}

/// Keeps the chunk that is being given, so that it is sorted once, and decides how large the next one is. There is never more
/// than one in memory.
#[derive(Debug)]
pub(super) struct ChunkCache {
    sorting: Arc<tokio::sync::Mutex<()>>,
    state: Mutex<CacheState>,
}

#[derive(Debug)]
struct CacheState {
    /// `spool.sorted_bytes`.
    max_bytes: u64,
    /// Of the next chunk.
    next_bytes: u64,
    cached: Option<Arc<SortedChunk>>,
    /// Chunks that were started and are not acknowledged, oldest first.
    started: VecDeque<StartedChunk>,
}

#[derive(Debug)]
struct StartedChunk {
    after: u64,
    upto: u64,
    is_continued: bool,
    /// How many leaders continued it, or a chunk in which it begins.
    leaders: u32,
}

impl ChunkCache {
    pub(super) fn new(max_bytes: u64) -> Self {
        let state = CacheState { max_bytes, next_bytes: max_bytes, cached: None, started: VecDeque::new() };
        Self { sorting: Arc::default(), state: Mutex::new(state) }
    }

    /// Waits until nobody else sorts. Whoever had to wait may find the chunk in the cache.
    pub(super) async fn lock_sorting(&self) -> OwnedMutexGuard<()> {
        Arc::clone(&self.sorting).lock_owned().await
    }

    /// The chunk at `cursor`. Where it is not in memory, any other one is dropped, to make room.
    pub(super) fn find(&self, cursor: ChunkCursor) -> Option<Arc<SortedChunk>> {
        let max_bytes = self.max_bytes_of(cursor);
        let mut state = self.state();
        let is_other = |chunk: &SortedChunk| chunk.after != cursor.after || chunk.upto > cursor.upto;
        state.cached.take_if(|chunk| is_other(chunk) || chunk.max_bytes > max_bytes);
        state.cached.clone()
    }

    /// A leader in the middle of a chunk continues, whatever the bound is now.
    pub(super) fn max_bytes_of(&self, cursor: ChunkCursor) -> u64 {
        let state = self.state();
        if cursor.given.is_none() { state.next_bytes } else { state.max_bytes }
    }

    pub(super) fn insert(&self, chunk: &Arc<SortedChunk>) {
        self.state().cached = Some(Arc::clone(chunk));
    }

    /// Records of `chunk` behind `cursor` are given.
    pub(super) fn given(&self, cursor: ChunkCursor, chunk: &Arc<SortedChunk>, has_more: bool) {
        let mut state = self.state();
        if cursor.given.is_none() {
            state.start(cursor.after, chunk.upto);
        } else {
            state.continue_chunk(cursor.after);
        }
        if !has_more {
            state.cached.take_if(|cached| Arc::ptr_eq(cached, chunk));
        }
    }

    /// Everything up to `upto` is in the database.
    pub(super) fn acknowledged(&self, upto: u64) {
        let mut state = self.state();
        state.cached.take_if(|chunk| chunk.upto <= upto);
        let started = state.started.len();
        state.started.retain(|chunk| chunk.upto > upto);
        if state.started.len() < started {
            state.next_bytes = state.next_bytes.saturating_mul(2).min(state.max_bytes);
        }
    }

    /// A chunk that was read before a rewind lacks the records that were acknowledged then.
    pub(super) async fn rewound(&self) {
        let _sorting = self.lock_sorting().await;
        self.state().cached = None;
    }

    fn state(&self) -> MutexGuard<'_, CacheState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    #[cfg(test)]
    pub(super) fn cached(&self) -> Option<Arc<SortedChunk>> {
        self.state().cached.clone()
    }
}

impl CacheState {
    fn start(&mut self, after: u64, upto: u64) {
        // A leader pulls some records by sequence before its first chunk, so it begins somewhere within the last leader's.
        let within = |chunk: &&StartedChunk| chunk.after <= after && after < chunk.upto;
        let leaders = self.started.iter().find(within).map_or(0, |chunk| chunk.leaders);
        self.started.retain(|chunk| chunk.upto <= after);
        self.started.push_back(StartedChunk { after, upto, is_continued: false, leaders });
    }

    fn continue_chunk(&mut self, after: u64) {
        let Some(chunk) = self.started.iter_mut().find(|chunk| chunk.after == after) else { return };
        if std::mem::replace(&mut chunk.is_continued, true) {
            return;
        }
        chunk.leaders = chunk.leaders.saturating_add(1);
        if chunk.leaders >= LEADERS {
            let smallest = (self.max_bytes / SMALLEST).max(1);
            self.next_bytes = (self.next_bytes / 2).max(smallest);
            let StartedChunk { upto, leaders, .. } = *chunk;
            tracing::info!(
                after,
                upto,
                leaders,
                next_bytes = self.next_bytes,
                "several leaders did not finish this chunk of the backlog: the next ones are smaller"
            );
        }
    }
}
