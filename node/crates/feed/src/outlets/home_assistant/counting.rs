//! Counts the stored readings into each meter's totals, and keeps those in the database.

use std::collections::BTreeMap;

use api_messages::admin::ExportRow;
use base::change_limits::ChangeLimits;
use base::clock::cluster_now;
use base::config::{self, Config};
use metering_model::meter::{Quality, ValueUse};
use reading_store::feed::home_assistant::{self as tables, MeterReadings};
use reading_store::{CLOCK_TOLERANCE_MS, DatabaseError, Session, SessionPurpose};

use super::totals::Totals;
use crate::Feed;
use crate::rows::MeterNames;

/// Readings with these flags are never shown.
const UNFIT: Quality = ValueUse::RunningTotal.spoiled_by();
/// A meter's first totals are counted from so long before its newest reading, which may be false.
const FIRST_SPAN_MS: u64 = 3 * 86_400_000;
const READINGS_AT_ONCE: usize = 2_000;

pub(super) struct Counting {
    feed: Feed,
    outlet: String,
    database: config::Mysql,
    limits: ChangeLimits,
    session: Option<Session>,
    /// By meter. They outlast a restore of the database, and a feature level without its table.
    totals: BTreeMap<u64, Totals>,
}

impl Counting {
    pub(super) fn new(feed: Feed, outlet: &str, config: &Config) -> Self {
        Self {
            feed,
            outlet: outlet.to_owned(),
            database: config.mysql.clone(),
            limits: ChangeLimits::from(&config.sanity),
            session: None,
            totals: BTreeMap::new(),
        }
    }

    /// The newest reading of each of `meters` that has one, with its totals. These are stored by then, and the meters count as announced.
    pub(super) async fn newest_totals(&mut self, meters: &[u64]) -> Result<Vec<ExportRow>, DatabaseError> {
        let mut session = self.take_session().await?;
        let mut rows = Vec::new();
        let mut stored = Vec::new();
        for meter in meters.iter().copied() {
            let Some((totals, newest)) = self.count(&mut session, meter).await? else { continue };
            rows.push(totals.shown_in(newest));
            stored.push((meter, serde_json::json!(totals).to_string()));
            self.totals.insert(meter, totals);
        }
        tables::store(&mut session, &self.outlet, stored).await?;
        self.session = Some(session);
        Ok(rows)
    }

    /// Those that any leader has announced for this outlet.
    pub(super) async fn announced_meters(&mut self) -> Result<Vec<u64>, DatabaseError> {
        let session = self.take_session().await?;
        tables::devices(self.session.insert(session), &self.outlet).await
    }

    /// Notes that `meters` are not announced any more.
    pub(super) async fn forget(&mut self, meters: &[u64]) -> Result<(), DatabaseError> {
        if meters.is_empty() {
            return Ok(());
        }
        self.totals.retain(|meter, _| !meters.contains(meter));
        let session = self.take_session().await?;
        tables::forget_devices(self.session.insert(session), &self.outlet, meters).await
    }

    /// The totals of `meter` after all its readings, and the newest of these.
    async fn count(&self, session: &mut Session, meter: u64) -> Result<Option<(Totals, ExportRow)>, DatabaseError> {
        let known = match self.totals.get(&meter) {
            Some(totals) => Some(totals.clone()),
            None => tables::totals(session, meter, |text| serde_json::from_str::<Totals>(text).ok()).await?,
        };
        let is_first = known.is_none();
        let mut totals = known.unwrap_or_default();
        let now = cluster_now().0;
        if is_first {
            let Some((_, newest)) = reading_store::last_readings(session, &[meter]).await?.pop() else {
                return Ok(None);
            };
            totals.slot = newest.slot.min(now).saturating_sub(FIRST_SPAN_MS);
        }
        let read_until = now + CLOCK_TOLERANCE_MS;
        totals.rewind(read_until, now);
        let mut names = MeterNames::new(self.feed.state());
        let mut newest = None;
        loop {
            let query =
                MeterReadings { meter, from_slot: totals.slot, read_until, without: UNFIT, limit: READINGS_AT_ONCE };
            let rows = tables::readings(session, query).await?;
            let has_more = rows.len() == READINGS_AT_ONCE;
            for row in names.messages(self.feed.reader(), rows).await? {
                totals.count(&row, &self.limits);
                newest = Some(row);
            }
            if !has_more {
                break;
            }
        }
        if is_first {
            totals.drop_carried();
        }
        Ok(newest.map(|newest| (totals, newest)))
    }

    /// A session with the server that takes writes, unless a dump is being loaded there.
    async fn take_session(&mut self) -> Result<Session, DatabaseError> {
        let checkpoint = self.feed.state().database.checkpoint.number;
        // The server may have closed it meanwhile, or become a replica.
        if let Some(mut session) = self.session.take()
            && reading_store::require_checkpoint(&mut session, checkpoint).await.is_ok()
            && session.is_read_only().await == Ok(false)
        {
            return Ok(session);
        }
        let mut session = Box::pin(reading_store::connect(&self.database, SessionPurpose::Write)).await?;
        reading_store::require_checkpoint(&mut session, checkpoint).await?;
        Ok(session)
    }
}
