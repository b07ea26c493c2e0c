//! All readings and missed slots of a span of time, page by page, on a connection of its own.
//!
//! ```text
//!   span of a partition -> some meters, or all -> page, page .. in the order of the primary key -> next span
//!
//!   missed slots  ####|........
//!   readings      ####|........     up to the last missed slot of the page
//! ```
//!
//! Missed slots are selected before readings: a slot that is read meanwhile is in both pages, and is exported as a reading.
//! The other way round it could be in neither. No query selects more than a page, and nothing is locked between two of them:
//! rows that are written while an export runs may be in it or not. Where the connection is lost the page is selected again
//! on another one. No row comes twice.

use std::collections::VecDeque;
use std::sync::Arc;

use base::config;
use sql::connection;
use sql::connection::{DatabaseError, Session, SessionPurpose, SharedConnection};

use super::Reader;
use super::export_page::{ExportPage, ExportedRow};
use super::export_spans::{ExportQuery, ExportSpan, spans};
use crate::slot_key::SlotKey;

/// An export that is running.
#[derive(Debug)]
pub struct Export {
    settings: Arc<config::Mysql>,
    servers: SharedConnection,
    session: Session,
    /// Meters that are named in one query together, in ascending order; a single `None` for all meters.
    groups: Vec<Option<Vec<u64>>>,
    with_missed: bool,
    /// The first is the one that is being exported.
    spans: VecDeque<ExportSpan>,
    position: ExportPosition,
    /// Rows that were returned.
    returned: u64,
    returned_of_span: u64,
}

/// How far the first of the spans is exported.
#[derive(Debug, Default)]
struct ExportPosition {
    group: usize,
    after: Option<SlotKey>,
    /// Missed slots behind the last reading that was returned.
    missed: VecDeque<ExportedRow>,
    /// Whether `missed` has all that are left.
    has_all_missed: bool,
}

impl Reader {
    /// Begins an export.
    pub async fn export(&self, query: ExportQuery) -> Result<Export, DatabaseError> {
        let settings = Arc::clone(self.connection.settings());
        let mut session = self.connection.connect().await?;
        let spans = spans(&mut session, &query).await?;
        let groups: Vec<_> = match query.meters {
            None => vec![None],
            Some(mut meters) => {
                meters.sort_unstable();
                meters.dedup();
                meters.chunks(settings.export_meters).map(|group| Some(group.to_vec())).collect()
            }
        };
        Ok(Export {
            settings,
            servers: self.connection.clone(),
            session,
            spans: if groups.is_empty() { VecDeque::new() } else { spans },
            groups,
            with_missed: query.missed,
            position: ExportPosition::default(),
            returned: 0,
            returned_of_span: 0,
        })
    }
}

impl Export {
    /// An estimate of the rows in the whole export; exact once all were returned.
    pub fn about(&self) -> u64 {
        self.estimate(|span| span.about)
    }

    /// The same without the estimates that may be far too high, so that an export can be refused by it.
    pub fn low_estimate(&self) -> u64 {
        self.estimate(|span| if span.is_rough { 0 } else { span.about })
    }

    fn estimate(&self, rows: fn(&ExportSpan) -> u64) -> u64 {
        let mut spans = self.spans.iter().map(rows);
        let rest_of_first = spans.next().unwrap_or(0).saturating_sub(self.returned_of_span);
        self.returned + rest_of_first + spans.sum::<u64>()
    }

    /// The next rows: at least one, and about a page. `None` where all were returned.
    pub async fn next(&mut self) -> Result<Option<Vec<ExportedRow>>, DatabaseError> {
        while let Some(span) = self.spans.front().copied() {
            let (rows, is_last) = self.next_page(span).await?;
            self.returned += rows.len() as u64;
            self.returned_of_span += rows.len() as u64;
            if is_last {
                self.next_group();
            }
            if !rows.is_empty() {
                return Ok(Some(rows));
            }
        }
        Ok(None)
    }

    /// Goes on to the next group of meters, or after the last one to the next span.
    fn next_group(&mut self) {
        let group = self.position.group + 1;
        self.position = ExportPosition::default();
        if group < self.groups.len() {
            self.position.group = group;
        } else {
            self.spans.pop_front();
            self.returned_of_span = 0;
        }
    }

    /// A page of readings with the missed slots between them, and whether it was the last of this group in this span.
    async fn next_page(&mut self, span: ExportSpan) -> Result<(Vec<ExportedRow>, bool), DatabaseError> {
        let page_rows = self.settings.export_page_rows;
        if self.with_missed && self.position.missed.is_empty() && !self.position.has_all_missed {
            let missed = self.select("missed", span, None).await?;
            self.position.has_all_missed = missed.len() < page_rows;
            self.position.missed = missed.into();
        }
        let has_all_missed = !self.with_missed || self.position.has_all_missed;
        let last_missed = self.position.missed.back().filter(|_| !has_all_missed).map(ExportedRow::key);
        let readings = self.select("reading", span, last_missed).await?;
        let up_to = if readings.len() < page_rows { last_missed } else { readings.last().map(ExportedRow::key) };
        let missed = &mut self.position.missed;
        let count = up_to.map_or(missed.len(), |up_to| missed.partition_point(|row| row.key() <= up_to));
        let missed: Vec<_> = missed.drain(..count).collect();
        self.position.after = up_to;
        Ok((merge(readings, missed), up_to.is_none()))
    }

    /// Selects a page of a table, behind the last row that was returned and not beyond `up_to`.
    async fn select(
        &mut self,
        table: &'static str,
        span: ExportSpan,
        up_to: Option<SlotKey>,
    ) -> Result<Vec<ExportedRow>, DatabaseError> {
        let meters = self.groups.get(self.position.group).and_then(Option::as_deref);
        let (after, rows) = (self.position.after, self.settings.export_page_rows);
        let page = ExportPage { table, span, meters, after, up_to, rows };
        let mut failed = 0;
        loop {
            let running = RunningQuery::new(&self.session, &self.settings);
            let answer = page.select(&mut self.session).await;
            running.finish();
            match answer {
                Err(DatabaseError::Lost(_) | DatabaseError::Retry(_)) if failed < self.settings.retries => {
                    failed += 1;
                    tokio::time::sleep(self.settings.retry_min.saturating_mul(failed)).await;
                    match self.servers.connect().await {
                        Ok(session) => self.session = session,
                        Err(error) if failed == self.settings.retries => return Err(error),
                        Err(error) => tracing::debug!(%error, "an export has no connection"),
                    }
                }
                answer => return answer,
            }
        }
    }
}

/// Both in the order of their keys. A slot that is in both is a reading.
fn merge(readings: Vec<ExportedRow>, missed: Vec<ExportedRow>) -> Vec<ExportedRow> {
    if missed.is_empty() {
        return readings;
    }
    let mut rows = readings;
    rows.extend(missed);
    rows.sort_by_key(|row| (row.key(), row.missed.is_some()));
    rows.dedup_by_key(|row| row.key());
    rows
}

/// A query that is running on the server. Dropped before its answer came, because whoever asked is gone, it is ended
/// there by a KILL on another connection: a server does not notice that its client is gone before it has rows to send,
/// and the driver closes a connection only after reading the answer.
#[derive(Debug)]
struct RunningQuery {
    settings: Arc<config::Mysql>,
    endpoint: String,
    /// The server's number for the connection; `None` once there is nothing to end.
    connection: Option<u32>,
}

impl RunningQuery {
    fn new(session: &Session, settings: &Arc<config::Mysql>) -> Self {
        let (settings, endpoint) = (Arc::clone(settings), session.endpoint().to_owned());
        Self { settings, endpoint, connection: session.id() }
    }

    /// Its answer came: there is nothing to end.
    fn finish(mut self) {
        self.connection = None;
    }
}

impl Drop for RunningQuery {
    fn drop(&mut self) {
        let Some(connection) = self.connection else { return };
        let Ok(runtime) = tokio::runtime::Handle::try_current() else { return };
        let (settings, endpoint) = (Arc::clone(&self.settings), std::mem::take(&mut self.endpoint));
        runtime.spawn(async move {
            let killed = async {
                let mut session = connection::connect_to(&endpoint, &settings, SessionPurpose::Read).await?;
                session.execute(&format!("KILL {connection}")).await
            };
            if let Err(error) = killed.await {
                tracing::debug!(%error, connection, "a query of an export is left to its time limit");
            }
        });
    }
}
