//! The page of the feed that follows a cursor.

use std::collections::BTreeSet;

use base::clock::cluster_now;
use base::config::Config;
use cluster::{Cluster, ProposeError};
use mysql::{
    DatabaseError, ExpectedCheckpoint, FeedBatch, FeedBatches, FeedGap, FeedPosition, FeedStart, MeterCondition,
    Reader, SlotKey,
};
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::{Message, escaped};
use protocol::meter::MeterId;
use raft_store::state::State;
use raft_store::state::level::FeatureLevel;
use raft_store::state::plant::Selector;
use std::sync::Arc;

use crate::cursor;
use crate::rows::MeterNames;

/// A page for a selector looks at about so many keys, and may select none.
const KEYS_SEARCHED: usize = 50_000;
const CURSOR_SHOWN: usize = 100;

/// Clones share a connection to the database.
#[derive(Debug, Clone)]
pub struct Feed {
    cluster: Cluster,
    reader: Reader,
    has_database: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Start<'a> {
    Oldest,
    Now,
    After(&'a str),
}

#[derive(Debug, Clone, Copy)]
pub struct FeedQuery<'a> {
    pub start: Start<'a>,
    /// Only meters that all of them name.
    pub selectors: &'a [Selector],
    /// The most rows.
    pub limit: usize,
}

#[derive(Debug, Default)]
pub struct Page {
    pub rows: Vec<api::ExportRow>,
    /// Behind the rows.
    pub cursor: String,
    pub has_more: bool,
    /// Readings whose rows the database does not have any more.
    pub deleted: u32,
    /// The rows are at least as new as this moment, Unix ms.
    pub at: u64,
    /// The keys of the feed from this page on, of all meters.
    pub backlog: u64,
    /// When the first of these was committed; 0: there is none.
    pub waiting_since: u64,
}

/// A cursor cannot be followed.
#[derive(Debug)]
pub struct Gap {
    /// What to fetch instead.
    pub message: Message,
    /// The cursor to go on with.
    pub resume: String,
}

#[derive(Debug, thiserror::Error)]
pub enum FeedError {
    #[error("{}", .0.message.text)]
    Gap(Box<Gap>),
    #[error("{}", .0.text)]
    WrongCursor(Message),
    #[error("{}", .0.text)]
    Unavailable(Message),
    #[error(transparent)]
    Database(#[from] DatabaseError),
    #[error(transparent)]
    Cluster(#[from] ProposeError),
}

/// The keys of a page.
#[derive(Debug, PartialEq, Eq)]
struct Taken {
    keys: BTreeSet<SlotKey>,
    end: FeedPosition,
    /// Those up to `end`, also of other meters.
    passed: u64,
}

impl Feed {
    pub fn new(cluster: Cluster, config: &Config) -> Self {
        let applied = cluster.applied();
        let expected = ExpectedCheckpoint(Arc::new(move || applied.borrow().state.readable_checkpoint()));
        let reader = Reader::new(config.mysql.clone()).expecting(expected);
        Self { cluster, reader, has_database: !config.mysql.endpoints.is_empty() }
    }

    pub async fn page(&self, query: FeedQuery<'_>) -> Result<Page, FeedError> {
        let at = cluster_now().0;
        let wanted = if query.selectors.is_empty() { query.limit } else { KEYS_SEARCHED };
        let FeedBatches { start, batches, backlog } = self.batches(query.start, wanted).await?;
        let Some(first) = batches.first() else {
            return Ok(Page { cursor: self.cursor(start), has_more: backlog > 0, at, ..Page::default() });
        };
        // After the keys, so that it knows all their meters.
        let state = self.cluster.read().await?.state;
        let selected = self.selected_meters(&state, &batches, query.selectors).await?;
        let is_selected = |meter: u64| selected.as_ref().is_none_or(|selected| selected.contains(&meter));
        let taken = take(start, &batches, is_selected, query.limit);
        let rows = self.reader.readings_with(&taken.keys).await?;
        Ok(Page {
            deleted: u32::try_from(taken.keys.len().saturating_sub(rows.len())).unwrap_or(u32::MAX),
            rows: MeterNames::new(state).messages(&self.reader, rows).await?,
            cursor: self.cursor(taken.end),
            has_more: taken.passed < backlog,
            at,
            backlog,
            waiting_since: first.start.at,
        })
    }

    /// The cursor at `start`. It fails as a page would.
    pub async fn cursor_at(&self, start: Start<'_>) -> Result<String, FeedError> {
        Ok(self.cursor(self.batches(start, 0).await?.start))
    }

    /// The key of the newest reading of each of `meters`, as far as the database knows yet.
    pub(crate) async fn newest_keys(&self, meters: &[u64]) -> Result<Vec<SlotKey>, FeedError> {
        Ok(self.reader.newest_keys(meters).await?)
    }

    /// The newest reading of each registered meter that `selector` names.
    pub(crate) async fn newest_rows(&self, selector: &Selector) -> Result<Vec<api::ExportRow>, FeedError> {
        let state = self.cluster.state().state;
        let selected = state.registry.meters.values().filter(|meter| state.registry.is_selected(meter, selector));
        let meters = Vec::from_iter(selected.map(|meter| meter.id.0));
        let rows = self.reader.readings_with(&BTreeSet::from_iter(self.newest_keys(&meters).await?)).await?;
        Ok(MeterNames::new(state).messages(&self.reader, rows).await?)
    }

    async fn batches(&self, start: Start<'_>, keys: usize) -> Result<FeedBatches, FeedError> {
        if !self.has_database {
            return Err(FeedError::Unavailable(coded!(error::NoDatabase)));
        }
        let level = self.cluster.state().state.level;
        level.require(FeatureLevel::FEED, "the feed").map_err(|refused| FeedError::Unavailable(refused.message()))?;
        let start = match start {
            Start::Oldest => FeedStart::Oldest,
            Start::Now => FeedStart::Now,
            Start::After(text) => FeedStart::After(cursor::parse(text.trim()).ok_or_else(|| wrong_cursor(text))?),
        };
        self.reader.feed_batches(start, keys).await?.map_err(|gap| FeedError::Gap(Box::new(self.gap(gap))))
    }

    fn cursor(&self, position: FeedPosition) -> String {
        // Until a rollback is acknowledged, a newer dump may bring back batches from before it that this reader has never seen.
        let rolled_back_to =
            self.cluster.state().state.database.unacknowledged_rollback().map(|rollback| rollback.to.0);
        cursor::text(FeedPosition { at: position.at.min(rolled_back_to.unwrap_or(u64::MAX)), ..position })
    }

    fn gap(&self, gap: FeedGap) -> Gap {
        let (FeedGap::Expired { resume, .. } | FeedGap::Restored { resume }) = gap;
        let cursor = self.cursor(resume);
        let message = match gap {
            FeedGap::Expired { from_slot, .. } => {
                with_time(from_slot, |from| coded!(error::FeedExpired { from, cursor }))
            }
            FeedGap::Restored { .. } => with_time(resume.at, |since| coded!(error::FeedRestored { since, cursor })),
        };
        Gap { message, resume: cursor }
    }

    /// Of the meters in `batches`; `None`: all.
    async fn selected_meters(
        &self,
        state: &State,
        batches: &[FeedBatch],
        selectors: &[Selector],
    ) -> Result<Option<BTreeSet<u64>>, FeedError> {
        if selectors.is_empty() {
            return Ok(None);
        }
        let registry = &state.registry;
        let mut selected = BTreeSet::new();
        let mut removed = Vec::new();
        for id in BTreeSet::from_iter(batches.iter().flat_map(|batch| &batch.keys).map(|key| key.meter)) {
            match registry.meters.get(&MeterId(id)) {
                Some(meter) if selectors.iter().all(|selector| registry.is_selected(meter, selector)) => {
                    selected.insert(id);
                }
                Some(_) => {}
                None => removed.push(id),
            }
        }
        if !removed.is_empty() {
            let conditions = Vec::from_iter(selectors.iter().flat_map(MeterCondition::all_of));
            selected.extend(self.reader.selected_among(&removed, &conditions).await?);
        }
        Ok(Some(selected))
    }
}

fn wrong_cursor(text: &str) -> FeedError {
    let shown: String = text.chars().take(CURSOR_SHOWN).collect();
    FeedError::WrongCursor(coded!(error::FeedCursorWrong { cursor: escaped(&shown) }))
}

/// The text has a time that `--from` takes, and the parameter has Unix ms.
fn with_time(unix_ms: u64, message: impl Fn(String) -> Message) -> Message {
    let text = message(lists::reading_export::columns::utc_text(unix_ms)).text;
    Message { text, ..message(unix_ms.to_string()) }
}

fn take(start: FeedPosition, batches: &[FeedBatch], is_selected: impl Fn(u64) -> bool, limit: usize) -> Taken {
    let mut taken = Taken { keys: BTreeSet::new(), end: start, passed: 0 };
    for batch in batches {
        for (key, offset) in batch.keys.iter().zip(batch.start.offset + 1..) {
            if taken.keys.len() >= limit {
                return taken;
            }
            if is_selected(key.meter) {
                taken.keys.insert(*key);
            }
            taken.end = FeedPosition { offset, ..batch.start };
            taken.passed += 1;
        }
    }
    taken
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_ends_within_a_batch_and_passes_the_keys_of_other_meters() {
        let batch = |number, offset, meters: &[u64]| FeedBatch {
            start: FeedPosition { batch: number, offset, ..FeedPosition::default() },
            keys: meters.iter().map(|meter| SlotKey { meter: *meter, slot: 0, kind: 1 }).collect(),
        };
        let batches = [batch(7, 10, &[1, 2, 3]), batch(8, 0, &[1, 4, 5, 7])];
        let page = |limit| {
            let taken = take(FeedPosition::default(), &batches, |meter| meter % 2 == 1, limit);
            (Vec::from_iter(taken.keys.iter().map(|key| key.meter)), taken.end.batch, taken.end.offset, taken.passed)
        };
        assert_eq!(page(1), (vec![1], 7, 11, 1));
        assert_eq!(page(3), (vec![1, 3, 5], 8, 3, 6));
        assert_eq!(page(9), (vec![1, 3, 5, 7], 8, 4, 7));
    }
}
