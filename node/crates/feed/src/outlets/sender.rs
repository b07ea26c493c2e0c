//! Hands the feed to the receiver of one outlet, page by page.

use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::OutletProgress;
use base::backoff::Backoff;
use base::clock::cluster_now;
use base::config::Config;
use cluster::Cluster;
use jiff::tz::{TimeZone, TimeZoneDatabase};
use message_codes::coded;
use plant_state::Entry;
use plant_state::outlets::{OutletChange, OutletSettings};
use plant_state::planted::Bug;
use status::leader_status::LeaderStatus;
use tokio::time::{Instant, sleep};

use super::delivery::Delivery;
use super::folder::Folder;
use super::pacing::{OutletFailure, Retry};
use super::receiver::Receiver;
use crate::{Feed, FeedError, FeedQuery, Gap, Page, Start};

/// How often the feed is looked at while nothing waits.
const POLL_EVERY: Duration = Duration::from_millis(400);
const RETRY_MIN: Duration = Duration::from_secs(1);
/// How often the cursor is stored while it only passes the readings of other meters.
const STORE_EVERY: Duration = Duration::from_secs(60);

pub(super) struct Sender {
    name: String,
    settings: OutletSettings,
    cluster: Cluster,
    leader_status: LeaderStatus,
    feed: Feed,
    config: Arc<Config>,
    /// The cursor in the replicated state, and when it was put there.
    stored: String,
    stored_at: Instant,
    /// At or behind `stored`, with nothing to deliver between the two.
    cursor: String,
    progress: OutletProgress,
}

impl Sender {
    pub(super) fn new(
        name: &str,
        settings: &OutletSettings,
        cluster: Cluster,
        leader_status: LeaderStatus,
        config: Arc<Config>,
    ) -> Self {
        Self {
            name: name.to_owned(),
            settings: settings.clone(),
            feed: Feed::new(cluster.clone(), &config),
            cluster,
            leader_status,
            config,
            stored: String::new(),
            stored_at: Instant::now(),
            cursor: String::new(),
            progress: OutletProgress::default(),
        }
    }

    /// Until it is dropped.
    pub(super) async fn run(mut self) {
        let mut receiver = None;
        let mut backoff = Backoff::new(RETRY_MIN, self.config.alarms.retry_max);
        loop {
            let pause = match self.step(&mut receiver).await {
                Ok(pause) => {
                    backoff.reset();
                    self.progress.error.clear();
                    self.progress.failing_since = 0;
                    pause
                }
                Err(OutletFailure { text: error, retry }) => {
                    if self.progress.failing_since == 0 {
                        tracing::warn!(outlet = self.name, error, "an outlet fails: it is tried again");
                        self.progress.failing_since = cluster_now().0;
                    }
                    self.progress.error = error;
                    match retry {
                        Retry::Backoff => backoff.next_pause(),
                        Retry::Smaller => RETRY_MIN,
                        Retry::After(asked) => backoff.next_pause().max(asked),
                    }
                }
            };
            self.report();
            sleep(pause).await;
        }
    }

    /// Returns the pause before the next step.
    async fn step(&mut self, receiver: &mut Option<Receiver>) -> Result<Duration, OutletFailure> {
        let is_first = self.progress.failing_since > 0 || receiver.is_none();
        let receiver = match receiver {
            Some(receiver) => receiver,
            None => receiver.insert(Receiver::new(&self.name, &self.settings, &self.feed, &self.config)?),
        };
        self.follow_state();
        if is_first {
            self.pass_written_files(receiver).await?;
        }
        let page = self.next_page(receiver).await?;
        self.progress.backlog = page.backlog;
        self.progress.waiting_since = page.waiting_since;
        self.report();
        let has_news = !page.rows.is_empty() || page.deleted > 0;
        // The receiver may keep rows whose acknowledgement is lost, and a restore may then take them back.
        if has_news && page.unacknowledged_cursor != self.stored {
            self.store(&page.unacknowledged_cursor).await?;
        }
        // Readings wait while this fails, so that the outlet is reported as behind.
        receiver.update_home_assistant().await?;
        if has_news {
            self.deliver(receiver, &page).await?;
        }
        if page.cursor != self.stored && (has_news || self.stored_at.elapsed() >= STORE_EVERY) {
            self.store(&page.cursor).await?;
        }
        self.cursor = page.cursor;
        receiver.update_home_assistant().await?;
        if page.has_more {
            return Ok(Duration::ZERO);
        }
        self.progress.backlog = 0;
        self.progress.waiting_since = 0;
        let interval = Duration::from_secs(self.settings.interval_s.into());
        Ok(if has_news { interval.max(POLL_EVERY) } else { POLL_EVERY })
    }

    /// Passes any gap before the page. A step that ended at a gap would clear the error before the backlog is known, and the
    /// outlet would seem to have caught up.
    async fn next_page(&mut self, receiver: &mut Receiver) -> Result<Page, OutletFailure> {
        loop {
            let start = Start::After(&self.cursor);
            let selector = self.settings.selector.as_ref();
            match self.feed.page(FeedQuery { start, selector, area: None, limit: receiver.readings_at_once() }).await {
                Ok(page) => return Ok(page),
                Err(FeedError::Gap(gap)) => self.pass_gap(receiver, &gap).await?,
                Err(error) => return Err(error.to_string().into()),
            }
        }
    }

    fn follow_state(&mut self) {
        if let Some(outlet) = self.cluster.state().state.outlets.all.get(&self.name)
            && outlet.cursor != self.stored
        {
            self.stored.clone_from(&outlet.cursor);
            self.cursor.clone_from(&outlet.cursor);
        }
    }

    /// A file in the folder is an acknowledgement, also where its cursor was not stored.
    async fn pass_written_files(&mut self, receiver: &Receiver) -> Result<(), String> {
        let Receiver::Folder(folder) = receiver else { return Ok(()) };
        while let Some(end) = self.end_of_next_file(folder).await? {
            self.store(&end).await?;
        }
        Ok(())
    }

    /// The cursor behind the file that begins at the stored one.
    async fn end_of_next_file(&self, folder: &Folder) -> Result<Option<String>, String> {
        for end in folder.ends_of_files(&self.name, &self.stored).await? {
            // The file's name lacks the marks, so only the stored cursor knows of every gap.
            if self.can_follow(&end).await? && self.can_follow(&self.stored).await? {
                return Ok(Some(end));
            }
        }
        Ok(None)
    }

    /// `false` for a cursor from before a restore.
    async fn can_follow(&self, cursor: &str) -> Result<bool, String> {
        match self.feed.cursor_at(Start::After(cursor)).await {
            Ok(_) => Ok(true),
            Err(FeedError::Gap(_) | FeedError::WrongCursor(_)) => Ok(false),
            Err(error) => Err(error.to_string()),
        }
    }

    async fn deliver(&mut self, receiver: &mut Receiver, page: &Page) -> Result<(), OutletFailure> {
        let cluster = self.cluster_id();
        let delivered = receiver.deliver(&self.delivery(&cluster).with_page(page), &self.zone()).await;
        if !Bug::OutletUnacknowledged.is_planted() {
            delivered?;
        }
        if !page.rows.is_empty() {
            self.progress.delivered += page.rows.len() as u64;
            self.progress.delivered_at = cluster_now().0;
        }
        Ok(())
    }

    async fn pass_gap(&mut self, receiver: &mut Receiver, gap: &Gap) -> Result<(), OutletFailure> {
        let cluster = self.cluster_id();
        receiver.deliver(&self.delivery(&cluster).with_gap(gap), &self.zone()).await?;
        self.store(&gap.resume).await?;
        let text = format!("outlet {} has told its receiver: {}", self.name, gap.message.text);
        self.leader_status.event(coded!(event::OutletGap { outlet: self.name, error: gap.message.text }), text);
        Ok(())
    }

    /// One without content.
    fn delivery<'a>(&'a self, cluster: &'a str) -> Delivery<'a> {
        let from = &self.stored;
        Delivery {
            cluster,
            outlet: &self.name,
            at: cluster_now().0,
            readings: &[],
            deleted: 0,
            gap: None,
            from,
            cursor: from,
        }
    }

    async fn store(&mut self, cursor: &str) -> Result<(), String> {
        let change = OutletChange::Advance { from: self.stored.clone(), to: cursor.to_owned() };
        let stored = self.cluster.propose(Entry::ChangeOutlet { name: self.name.clone(), change }).await;
        stored.map_err(|error| format!("its position was not stored: {error}"))?;
        cursor.clone_into(&mut self.stored);
        cursor.clone_into(&mut self.cursor);
        self.stored_at = Instant::now();
        Ok(())
    }

    fn report(&self) {
        self.leader_status.set_outlet(&self.name, self.progress.clone());
    }

    fn cluster_id(&self) -> String {
        self.cluster.state().state.membership.cluster_id.clone()
    }

    fn zone(&self) -> TimeZone {
        TimeZoneDatabase::bundled().get(&self.cluster.state().state.plant.calendar.zone).unwrap_or(TimeZone::UTC)
    }
}
