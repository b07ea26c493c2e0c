//! The page of the feed that follows a cursor.

use std::collections::BTreeSet;

use api_messages::admin as api;
use base::clock::cluster_now;
use base::config::Config;
use cluster::{Cluster, ProposeError};
use message_codes::coded;
use message_codes::{Message, escaped};
use metering_model::meter::MeterId;
use plant_state::State;
use plant_state::plant::Selector;
use reading_store::feed::{self, FeedBatch, FeedBatches, FeedPosition};
use reading_store::{DatabaseError, ExpectedCheckpoint, ExportedRow, MeterCondition, Reader, Session, SlotKey};
use std::sync::Arc;

use crate::cursor::{Cursor, Selection};
use crate::gaps::{self, Gap};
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

impl Start<'_> {
    /// Whether it is a cursor that pages of `selector` have led to.
    pub fn belongs_to(self, selector: Option<&Selector>) -> bool {
        let Self::After(text) = self else { return false };
        Cursor::parse(text.trim()).is_some_and(|cursor| cursor.selection == Some(Selection::of(selector)))
    }
}

#[derive(Debug, Clone, Copy)]
pub struct FeedQuery<'a> {
    pub start: Start<'a>,
    /// Only these meters. A cursor belongs to it.
    pub selector: Option<&'a Selector>,
    /// The meters that the reader may see.
    pub area: Option<&'a Selector>,
    /// The most rows.
    pub limit: usize,
}

#[derive(Debug, Default)]
pub struct Page {
    pub rows: Vec<api::ExportRow>,
    /// Behind the rows.
    pub cursor: String,
    /// Before the rows, for a reader that may have got them.
    pub unacknowledged_cursor: String,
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
        self.require_database()?;
        let read = async |session: &mut Session| for_connection(Box::pin(self.read_page(session, query)).await);
        let (mut page, rows) = self.reader.in_session(read).await??;
        page.rows = MeterNames::new(self.state()).messages(&self.reader, rows).await?;
        Ok(page)
    }

    /// The cursor at `start`. It fails as a page would.
    pub async fn cursor_at(&self, start: Start<'_>) -> Result<String, FeedError> {
        self.require_database()?;
        let read = async |session: &mut Session| for_connection(self.batches(session, start, 0).await);
        let (cursor, _) = self.reader.in_session(read).await??;
        Ok(cursor.text())
    }

    pub(crate) const fn reader(&self) -> &Reader {
        &self.reader
    }

    pub(crate) fn state(&self) -> Arc<State> {
        self.cluster.state().state
    }

    fn require_database(&self) -> Result<(), FeedError> {
        if self.has_database { Ok(()) } else { Err(FeedError::Unavailable(coded!(error::NoDatabase))) }
    }

    /// The page, and the rows that it is to get. Another server may lack the rows of these keys, so all is read in one session.
    async fn read_page(
        &self,
        session: &mut Session,
        query: FeedQuery<'_>,
    ) -> Result<(Page, Vec<ExportedRow>), FeedError> {
        let at = cluster_now().0;
        let selectors = Vec::from_iter(query.selector.into_iter().chain(query.area).cloned());
        let wanted = if selectors.is_empty() { query.limit } else { KEYS_SEARCHED };
        let (mut cursor, FeedBatches { batches, backlog }) = self.batches(session, query.start, wanted).await?;
        let selection = Selection::of(query.selector);
        if cursor.selection.replace(selection).is_some_and(|before| before != selection) {
            return Err(FeedError::Gap(Box::new(gaps::selector_changed(session, &cursor))));
        }
        let Some(first) = batches.first() else {
            let cursor = cursor.text();
            let unacknowledged_cursor = cursor.clone();
            let page = Page { cursor, unacknowledged_cursor, has_more: backlog > 0, at, ..Page::default() };
            return Ok((page, Vec::new()));
        };
        // After the keys, so that it knows all their meters.
        let state = self.cluster.read().await?.state;
        let selected = selected_meters(session, &state, &batches, &selectors).await?;
        let is_selected = |meter: u64| selected.as_ref().is_none_or(|selected| selected.contains(&meter));
        let taken = take(cursor.position, &batches, is_selected, query.limit);
        let rows = feed::readings_with(session, &taken.keys).await?;
        // After the rows, so that none is newer.
        let newest = feed::newest(session).await?;
        // This fails if the load of a dump has begun meanwhile.
        reading_store::require_checkpoint(session, state.database.checkpoint.number).await?;
        cursor.mark(newest, taken.keys.iter().map(|key| key.slot).min().unwrap_or(u64::MAX));
        let page = Page {
            rows: Vec::new(),
            deleted: u32::try_from(taken.keys.len().saturating_sub(rows.len())).unwrap_or(u32::MAX),
            cursor: cursor.at(taken.end).text(),
            unacknowledged_cursor: cursor.text(),
            has_more: taken.passed < backlog,
            at,
            backlog,
            waiting_since: first.start.at,
        };
        Ok((page, rows))
    }

    /// The cursor at `start`, and the batches behind it until they have about `keys` keys.
    async fn batches(
        &self,
        session: &mut Session,
        start: Start<'_>,
        keys: usize,
    ) -> Result<(Cursor, FeedBatches), FeedError> {
        let cursor = match start {
            Start::Oldest => Cursor::beginning_at(feed::oldest(session).await?),
            Start::Now => Cursor::beginning_at(feed::newest(session).await?),
            Start::After(text) => Cursor::parse(text.trim()).ok_or_else(|| wrong_cursor(text))?,
        };
        let batches = Box::pin(gaps::follow(session, &self.state(), &cursor, keys)).await?;
        Ok((cursor, batches.map_err(|gap| FeedError::Gap(Box::new(gap)))?))
    }
}

/// `result` with an error of the database outermost, by which a shared connection learns that it is lost.
fn for_connection<T>(result: Result<T, FeedError>) -> Result<Result<T, FeedError>, DatabaseError> {
    match result {
        Err(FeedError::Database(error)) => Err(error),
        other => Ok(other),
    }
}

/// Of the meters in `batches`; `None`: all.
async fn selected_meters(
    session: &mut Session,
    state: &State,
    batches: &[FeedBatch],
    selectors: &[Selector],
) -> Result<Option<BTreeSet<u64>>, DatabaseError> {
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
        selected.extend(reading_store::selection::selected_among(session, &removed, &conditions).await?);
    }
    Ok(Some(selected))
}

fn wrong_cursor(text: &str) -> FeedError {
    let shown: String = text.chars().take(CURSOR_SHOWN).collect();
    FeedError::WrongCursor(coded!(error::FeedCursorWrong { cursor: escaped(&shown) }))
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
