//! Compares the days of meters with their readings, and the sums of places with what they add up.

use std::collections::BTreeSet;
use std::sync::Arc;

use base::clock::cluster_now;
use base::config::Sanity;
use billing::{BUILDING, Days, Place};
use consumption::bills::PeerSamples;
use heat_store::{HeatStore, Places};
use jiff::ToSpan as _;
use plant_state::State;
use reading_store::derived::{Comparison, Entry, Scope};
use reading_store::heat_requests::{Request, Step};
use reading_store::{DatabaseError, PlantZone};

use super::meters::COMPARED_DAYS;
use super::{Analysis, PAGE_SITES, ROWS_AT_ONCE, slices};

impl<'a> Analysis<'a> {
    /// One that only compares. `None` until the days of the plant's zone have been analysed.
    pub async fn of_stored(
        store: &'a mut HeatStore,
        state: Arc<State>,
        sanity: &'a Sanity,
    ) -> Result<Option<Self>, DatabaseError> {
        let zone = PlantZone::new(&state.plant.calendar.zone);
        let days = store.analysed_days().await?.filter(|days| days.zone == zone.name());
        let peer_samples = PeerSamples::default();
        Ok(days.map(|days| Self { store, state, sanity, zone, days, now: cluster_now(), peer_samples }))
    }

    /// Those of `days` that are analysed, but for so many of the newest.
    fn analysed_within(&self, days: Days, newest: i32) -> Option<Days> {
        let to = self.days.complete_to?.saturating_sub(newest.days());
        Days::new(days.from.max(self.days.requested.from), days.to.min(to)).ok()
    }

    /// While requests wait, nobody can tell which differences they cover.
    async fn unless_requested(&mut self, mut comparison: Comparison) -> Result<Comparison, DatabaseError> {
        if !comparison.wrong.is_empty() && self.store.has_requests_before(Step::Findings).await? {
            comparison.outdated += std::mem::take(&mut comparison.wrong).len() as u64;
        }
        Ok(comparison)
    }

    /// Of `heat_meter_day`, `heat_meter` and `heat_place`, by meter. The newest days are left out: today's readings still revise them.
    pub async fn compare_days(&mut self, scope: Scope<'_>) -> Result<Comparison, DatabaseError> {
        let mut comparison = Comparison::default();
        let Some(period) = self.analysed_within(scope.days, COMPARED_DAYS) else { return Ok(comparison) };
        for meters in scope.meter_pages(&mut self.store.session).await? {
            let (stored, differing) = self.differing_days(&meters, period).await?;
            comparison.entries += stored as u64;
            let late = self.store.meters_awaiting_rollup(&meters).await?;
            let (outdated, wrong): (BTreeSet<_>, _) =
                differing.into_iter().partition(|(_, meter)| late.contains(meter));
            comparison.outdated += outdated.len() as u64;
            comparison.wrong.extend(wrong);
        }
        self.unless_requested(comparison).await
    }

    pub async fn outdate_days(&mut self, wrong: &BTreeSet<Entry>) -> Result<(), DatabaseError> {
        self.store.request_analysis(wrong.iter().map(|(day, meter)| Request::meter(*meter, Some(*day))).collect()).await
    }

    /// Of `heat_place_day` and `heat_unit_day`, by site.
    pub async fn compare_sums(&mut self, days: Days) -> Result<Comparison, DatabaseError> {
        let mut comparison = Comparison::default();
        let Some(period) = self.analysed_within(days, 0) else { return Ok(comparison) };
        for depth in 0..=BUILDING {
            for sites in self.store.heat_places(Places::Selected(depth, &[])).await?.chunks(PAGE_SITES) {
                let ids = Vec::from_iter(sites.iter().map(Place::id));
                let sources = self.sources_of(&ids).await?;
                comparison.entries += (ids.len() * period.each().len()) as u64;
                for slice in slices(period, ROWS_AT_ONCE / sources.len().max(1)) {
                    let changed = self.changed_sums(&ids, depth, &sources, slice).await?;
                    let all = changed.sites.iter().chain(&changed.units);
                    comparison.wrong.extend(all.map(|(place, it)| (slice.day(it.day), place.top(BUILDING).id())));
                }
            }
        }
        self.unless_requested(comparison).await
    }

    pub async fn outdate_sums(&mut self, wrong: &BTreeSet<Entry>) -> Result<(), DatabaseError> {
        let ids = BTreeSet::from_iter(wrong.iter().map(|(_, site)| *site));
        let sites = self.store.heat_places(Places::WithIds(&Vec::from_iter(ids))).await?;
        let from = wrong.first().map(|(day, _)| *day);
        self.store.request_analysis(sites.iter().map(|site| Request::sums(site, from)).collect()).await
    }
}
