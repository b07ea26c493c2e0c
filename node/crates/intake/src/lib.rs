//! Takes the messages of meters that push, however they come.
//!
//! ```text
//!   http: POST /push ----+                  selection                              spool
//!   mqtt: subscription --+--> Delivery --> who sent it, does it decrypt,   --> the best of each slot --> Receipt
//!   a receiver's line ---+                 which slot, is it the best there?
//!                                            `--> heard: senders, gateways, counts --> listing
//! ```
//!
//! A receipt is given only when the spool has synced what it counts as stored. A node remembers only that it has stored a slot;
//! what several nodes store of it meets in the database's key. DTUs and polled lines share `reading` and `validate`.

mod arrival;
mod clocks;
mod counts;
mod decryption;
mod discards;
mod formats;
mod gateways;
mod heard;
pub mod http;
mod kept;
mod lag;
pub mod listing;
pub mod mqtt;
mod progress;
pub mod reach;
pub mod reading;
mod receipt;
mod selection;
mod timing;
pub mod validate;

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Content;
use base::clock::{cluster_clock, cluster_now};
use base::config::SettingsInForce;
use base::metrics::Metrics;
use base::profiles::ProfilesInForce;
use cluster::Applied;
use counts::{Discarded, Outcome};
use formats::LearnedFormats;
use futures::TryStreamExt as _;
use futures::stream::FuturesUnordered;
use gateways::Unreadable;
use heard::HeardTable;
pub use kept::KeptTelegram;
use meter_protocols::heard::{Heard, Refusal};
use metering_model::meter::{LineId, NodeId};
use plant_state::State;
use plant_state::planted::Bug;
pub use receipt::{Receipt, ValveReport};
use selection::{Selected, Selector};
use spool::{Pressure, Spool, SpoolError};
pub use timing::{TimeSource, oldest_taken};
use tokio::sync::{Semaphore, watch};
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// Records of one delivery that wait for the spool at once: polled readings queue behind no more.
const APPENDS_AT_ONCE: usize = 256;
/// A delivery that stores a message of this age is a backlog, ms. Its sender has kept it, and can go on keeping it.
const BACKLOG_AGE_MS: u64 = 10 * 60_000;
/// The backlogs of one source that are stored at once have so many records, so that each ends before its sender gives up.
const BACKLOG_RECORDS: usize = 20_000;
/// How long a further one waits for them.
const BACKLOG_TIMEOUT: Duration = Duration::from_secs(10);
/// A backlog waits while the spool has so many records for the database: all other readings queue behind them.
const BACKLOG_AHEAD: u64 = 2_000;
/// But no longer than this for [`APPENDS_AT_ONCE`] records, since the database may be away. It writes faster once it is back.
const BACKLOG_PATIENCE: Duration = Duration::from_millis(100);
/// The code of a delivery that may be taken when it is repeated.
const RETRY_LATER: &str = "retry-later";

/// Messages that came together.
#[derive(Debug)]
pub struct Delivery {
    /// The line that they came on: a source, or one that delivers to a source.
    pub line: LineId,
    pub messages: Messages,
    /// The gateway of messages that name none.
    pub gateway: String,
    pub time_source: TimeSource,
}

#[derive(Debug)]
pub enum Messages {
    /// Each text has any number of messages.
    Texts(Vec<String>),
    Parsed(Vec<ParsedMessage>),
}

/// What a receiver has sent.
#[derive(Debug)]
pub struct ParsedMessage {
    /// Its line; empty where the receiver speaks no text.
    pub text: String,
    pub heard: Result<Heard, Refusal>,
}

/// A delivery that is refused as a whole.
#[derive(Debug)]
struct Rejection<'a> {
    line: LineId,
    gateway: &'a str,
    messages: u64,
    code: &'static str,
    why: String,
}

/// Why a delivery is not acknowledged. Some of it may be stored; sending it again doubles nothing.
#[derive(Debug, thiserror::Error)]
pub enum DeliveryError {
    #[error("the line delivers to no source any more: correct its endpoint")]
    NoSource,
    #[error("this node does not know the cluster's time yet: retry later, or deliver to another node")]
    NoTime,
    #[error("this node has just joined, and is still catching up: retry later, or deliver to another node")]
    NotCaughtUp,
    #[error("{0}; retry later, or deliver to another node")]
    Spool(#[from] SpoolError),
    #[error("the spool is half full, and takes no backlog until the database has caught up: retry later")]
    NoRoomForBacklog,
    #[error("other backlogs of this source are being stored: retry later")]
    BacklogsWaiting,
    #[error("the delivery could not be read: see the node's log")]
    Failed,
}

/// Clones share what was heard.
#[derive(Debug, Clone)]
pub struct Intake {
    context: Arc<Context>,
    applied: watch::Receiver<Applied>,
    spool: Spool,
    metrics: Metrics,
    sources: Arc<Mutex<HashMap<LineId, Source>>>,
    closed: CancellationToken,
}

/// What messages are selected with, beside the replicated state.
#[derive(Debug)]
struct Context {
    node: NodeId,
    profiles: ProfilesInForce,
    settings: SettingsInForce,
    learned: LearnedFormats,
}

#[derive(Debug, Clone)]
struct Source {
    /// Deliveries take turns with it, so a source that floods takes one CPU at most.
    selector: Arc<tokio::sync::Mutex<Selector>>,
    heard: Arc<Mutex<HeardTable>>,
    /// Count the records of its backlogs that are being stored, and those of them that are being appended.
    backlogs: Arc<Semaphore>,
    appends: Arc<Semaphore>,
}

impl Default for Source {
    fn default() -> Self {
        let [backlogs, appends] = [BACKLOG_RECORDS, APPENDS_AT_ONCE].map(|records| Arc::new(Semaphore::new(records)));
        Self { selector: Arc::default(), heard: Arc::default(), backlogs, appends }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Intake {
    pub fn new(
        node: NodeId,
        applied: watch::Receiver<Applied>,
        spool: Spool,
        profiles: ProfilesInForce,
        settings: SettingsInForce,
        metrics: Metrics,
    ) -> Self {
        let context = Arc::new(Context { node, profiles, settings, learned: LearnedFormats::default() });
        Self { context, applied, spool, metrics, sources: Arc::default(), closed: CancellationToken::new() }
    }

    /// Refuses further deliveries by HTTP: a node that stops leaves no readings in its spool if it can help it.
    pub fn close(&self) {
        self.closed.cancel();
    }

    /// Returns once all that is to be stored of `delivery` is durable.
    pub async fn deliver(&self, delivery: Delivery) -> Result<Receipt, DeliveryError> {
        let line = delivery.line;
        let gateway = delivery.gateway.clone();
        let rejected = |messages: u64, error: DeliveryError| {
            self.count_rejection(Rejection {
                line,
                gateway: &gateway,
                messages,
                code: RETRY_LATER,
                why: error.to_string(),
            });
            error
        };
        let parts = match &delivery.messages {
            Messages::Texts(texts) => texts.len(),
            Messages::Parsed(messages) => messages.len(),
        };
        cluster_clock().ok_or_else(|| rejected(parts as u64, DeliveryError::NoTime))?;
        let state = self.state();
        // A node that has just joined passes through older states, with their profiles and keys.
        if !state.membership.members.contains_key(&self.context.node) {
            return Err(rejected(parts as u64, DeliveryError::NotCaughtUp));
        }
        self.context.settings.of(&state).await;
        let arrived_at = cluster_now().0;
        let source = self.source(&state, state.registry.source_of(line).ok_or(DeliveryError::NoSource)?.id);
        let can_wait = delivery.time_source != TimeSource::Live;
        let mut selector = Arc::clone(&source.selector).lock_owned().await;
        let heard = Arc::clone(&source.heard);
        let context = Arc::clone(&self.context);
        let selected = spawn_blocking(move || selector.select(&context, &state, &heard, &delivery, arrived_at)).await;
        let selected = selected.map_err(|_| rejected(parts as u64, DeliveryError::Failed))?;
        let Selected { records, chosen, receipt, counts } = selected.ok_or(DeliveryError::NoSource)?;
        let is_backlog = can_wait && records.iter().any(|record| record.heard_at + BACKLOG_AGE_MS < arrived_at);
        self.store_selected(&source, records, is_backlog).await.map_err(|error| rejected(counts.total(), error))?;
        // Only now: a message that is skipped for one of these is acknowledged at once.
        let mut heard = lock(&source.heard);
        chosen.into_iter().for_each(|(meter, choice)| heard.stored(meter, choice));
        heard.counts.entry(line).or_default().merge(counts);
        receipt.count(&self.metrics);
        Ok(receipt)
    }

    fn count_rejection(&self, Rejection { line, gateway, messages, code, why }: Rejection<'_>) {
        let state = self.state();
        let Some(source) = state.registry.source_of(line).map(|source| self.source(&state, source.id)) else { return };
        let now = cluster_now().0;
        let mut heard = lock(&source.heard);
        let discarded =
            Discarded { count: messages, last_at: now, why, gateway: gateway.to_owned(), ..Discarded::default() };
        heard.counts.entry(line).or_default().add(Outcome::Refused, code, discarded);
        if let Some(gateway) = heard.gateways.named(gateway).filter(|_| code != RETRY_LATER) {
            let mut unreadable = Unreadable::default();
            unreadable.add(code, false, now);
            gateway.delivered_unreadable(&unreadable);
        }
    }

    async fn store_selected(
        &self,
        source: &Source,
        records: Vec<SpoolRecord>,
        is_backlog: bool,
    ) -> Result<(), DeliveryError> {
        if is_backlog && self.is_spool_half_full() {
            return Err(DeliveryError::NoRoomForBacklog);
        }
        if Bug::PushAckBeforeSync.is_planted() {
            self.store_later(records);
            Ok(())
        } else if is_backlog {
            self.store_backlog(source, &records).await
        } else {
            Ok(self.store(&records).await?)
        }
    }

    /// Polling is slowed down only well above this.
    fn is_spool_half_full(&self) -> bool {
        let Pressure { bytes, max_bytes, .. } = self.spool.pressure();
        bytes >= max_bytes / 2
    }

    async fn store(&self, records: &[SpoolRecord]) -> Result<(), SpoolError> {
        for part in records.chunks(APPENDS_AT_ONCE) {
            part.iter().map(|record| self.append(record)).collect::<FuturesUnordered<_>>().try_collect::<()>().await?;
        }
        Ok(())
    }

    /// As fast as the database takes it.
    async fn store_backlog(&self, source: &Source, records: &[SpoolRecord]) -> Result<(), DeliveryError> {
        let admitted = source.backlogs.acquire_many(records.len().min(BACKLOG_RECORDS) as u32);
        let _admitted = timeout(BACKLOG_TIMEOUT, admitted).await.map_err(|_| DeliveryError::BacklogsWaiting)?;
        for part in records.chunks(APPENDS_AT_ONCE) {
            let _turn = source.appends.acquire_many(part.len() as u32).await;
            let _ = timeout(BACKLOG_PATIENCE, self.spool.until_at_most(BACKLOG_AHEAD)).await;
            self.store(part).await?;
        }
        Ok(())
    }

    async fn append(&self, record: &SpoolRecord) -> Result<(), SpoolError> {
        self.spool.append(record).await?;
        if matches!(record.content, Some(Content::Reading(_))) {
            self.metrics.reading_accepted();
        }
        Ok(())
    }

    /// For [`Bug::PushAckBeforeSync`].
    fn store_later(&self, records: Vec<SpoolRecord>) {
        let intake = self.clone();
        tokio::spawn(async move {
            tokio::time::sleep(Duration::from_secs(2)).await;
            intake.store(&records).await
        });
    }

    fn state(&self) -> Arc<State> {
        Arc::clone(&self.applied.borrow().state)
    }

    fn source(&self, state: &State, line: LineId) -> Source {
        let mut sources = lock(&self.sources);
        if !sources.contains_key(&line) {
            sources.retain(|line, _| state.registry.listener(*line).is_some());
        }
        sources.entry(line).or_default().clone()
    }
}
