//! One pass of the analysis through all requests.

mod findings;
mod meters;
mod rooms;
mod sums;
mod verify;
mod weather;

use std::sync::Arc;

use base::config::Sanity;
use billing::{BUILDING, Days};
use cluster::Cluster;
use heat_store::{AnalysedDays, HeatStore, Requests};
use jiff::ToSpan as _;
use jiff::civil::Date;
use plant_state::{State, UnixMillis};
use reading_store::heat_requests::{Request, Step};
use reading_store::{DatabaseError, PlantZone};

use consumption::bills::{PAGE_METERS, PeerSamples};

/// No day is analysed that is longer ago, years.
const YEARS_MAX: i16 = 10;
/// The first analysis of a database goes back so many days.
const FIRST_DAYS: i32 = 62;
/// Sites whose sums are made together.
const PAGE_SITES: usize = 200;
/// Days of meters and places that are in memory at once.
const ROWS_AT_ONCE: usize = 200_000;
/// Communities whose requests are taken together.
const PAGE_COMMUNITIES: usize = 20;
/// How often the figures are brought up to date before the rules see them, where requests keep coming.
const ROUNDS_MAX: usize = 3;

pub fn earliest_day(today: Date) -> Date {
    today.saturating_sub(YEARS_MAX.years())
}

/// One pass through all requests.
pub struct Analysis<'a> {
    store: &'a mut HeatStore,
    state: Arc<State>,
    sanity: &'a Sanity,
    zone: PlantZone,
    days: AnalysedDays,
    now: UnixMillis,
    peer_samples: PeerSamples,
}

impl<'a> Analysis<'a> {
    /// Requests the days that have ended before `today`, or all days if the plant's zone has changed.
    pub async fn begin(
        store: &'a mut HeatStore,
        state: Arc<State>,
        sanity: &'a Sanity,
        today: Date,
        now: UnixMillis,
    ) -> Result<Self, DatabaseError> {
        let zone = PlantZone::new(&state.plant.calendar.zone);
        let stored = store.analysed_days().await?;
        let first = today.saturating_sub(FIRST_DAYS.days());
        let from = stored.as_ref().map(|days| days.requested.from).filter(|from| *from < today).unwrap_or(first);
        let complete_to = stored.as_ref().and_then(|days| days.complete_to).map(|to| to.min(today));
        let days = AnalysedDays { zone: zone.name().to_owned(), requested: Days { from, to: today }, complete_to };
        if stored.as_ref().is_none_or(|stored| (&stored.zone, stored.requested) != (&days.zone, days.requested)) {
            let new_from = stored.filter(|stored| stored.zone == days.zone).map(|stored| stored.requested.to);
            store.begin().await?;
            store.request_analysis(vec![Request::all_meters(new_from)]).await?;
            store.set_analysed_days(&days).await?;
            store.commit().await?;
        }
        Ok(Self { store, state, sanity, zone, days, now, peer_samples: PeerSamples::default() })
    }

    pub async fn run(mut self, cluster: &Cluster) -> Result<(), DatabaseError> {
        // The rules would take a building of which only some meters are up to date for one that does not balance.
        for _ in 0..ROUNDS_MAX {
            self.work_off(cluster, Step::AllMeters, 1).await?;
            self.work_off(cluster, Step::Meter, PAGE_METERS).await?;
            for depth in (0..=BUILDING).rev() {
                self.work_off(cluster, Step::Sums(depth), PAGE_SITES).await?;
            }
            if !self.store.has_requests_before(Step::Findings).await? {
                break;
            }
        }
        self.work_off(cluster, Step::Findings, PAGE_COMMUNITIES).await?;
        self.days.complete_to = Some(self.days.requested.to);
        self.store.set_analysed_days(&self.days).await
    }

    /// Each subject once, so that requests that keep coming do not hold up the later steps.
    async fn work_off(&mut self, cluster: &Cluster, step: Step, at_once: usize) -> Result<(), DatabaseError> {
        let mut first = Some(0);
        while let Some(subject) = first {
            let requests = self.store.next_requests(step, subject, at_once).await?;
            let Some(last) = requests.subjects.keys().next_back() else { break };
            first = last.checked_add(1);
            self.refresh_state(cluster);
            let next = match step {
                Step::AllMeters => self.all_meters(&requests).await?,
                Step::Meter => {
                    self.revise_weather(&requests).await?;
                    self.summarise_meters(&requests).await?
                }
                Step::Sums(depth) => self.sum_up_sites(&requests, depth).await?,
                Step::Findings => self.judge_communities(&requests).await?,
            };
            self.store.finish_requests(&requests, next).await?;
        }
        Ok(())
    }

    /// Takes the cluster's present state: a request may be for a meter that was imported or enabled after the pass began. A new zone
    /// is left to the next pass, which analyses all days again.
    fn refresh_state(&mut self, cluster: &Cluster) {
        let state = cluster.state().state;
        if state.plant.calendar.zone == self.state.plant.calendar.zone {
            self.state = state;
        }
    }

    async fn all_meters(&mut self, requests: &Requests) -> Result<Vec<Request>, DatabaseError> {
        let from = requests.subjects.values().map(|from| self.first_day(*from)).min();
        self.measure_weather(from.unwrap_or(self.days.requested.from)).await?;
        let removed_since = self.zone.bounds(from.unwrap_or(self.days.requested.from)).0;
        let meters = self.store.meter_ids(&[], removed_since).await?;
        Ok(meters.into_iter().map(|meter| Request::meter(meter, from)).collect())
    }

    /// The first day to analyse for a request. It is over.
    fn first_day(&self, requested: Option<Date>) -> Date {
        let Days { from, to } = self.days.requested;
        requested.unwrap_or(from).clamp(earliest_day(to), self.last_day())
    }

    fn last_day(&self) -> Date {
        self.days.requested.to.saturating_sub(1.day())
    }
}

/// `period` in parts of at most `days`.
fn slices(period: Days, days: usize) -> Vec<Days> {
    period.cut(period.each().step_by(days.max(1)))
}
