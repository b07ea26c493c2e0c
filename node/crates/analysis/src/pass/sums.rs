//! The stored sums of sites: buildings, the places above them, and their units.

use std::collections::HashMap;

use billing::{Days, Place};
use heat_store::{Members, PlaceDay, Places, Requests};
use metering_model::place::UNIT;
use reading_store::DatabaseError;
use reading_store::heat_requests::Request;

use super::{Analysis, ROWS_AT_ONCE, slices};
use crate::tree::{Sources, Totals};

/// The days of sites and units whose stored sums differ from their sources.
pub(super) struct ChangedSums {
    pub sites: Vec<(Place, PlaceDay)>,
    pub units: Vec<(Place, PlaceDay)>,
}

impl Analysis<'_> {
    pub(super) async fn sources_of(&mut self, sites: &[u64]) -> Result<Sources, DatabaseError> {
        let stored = self.store.heat_places(Places::Within(sites)).await?;
        Ok(Sources { stored, members: self.store.members(Members::OfSites(sites)).await?, ..Sources::default() })
    }

    /// `sources` are those of `sites`, which are all of `depth`.
    pub(super) async fn changed_sums(
        &mut self,
        sites: &[u64],
        depth: usize,
        sources: &Sources,
        period: Days,
    ) -> Result<ChangedSums, DatabaseError> {
        let mut totals = Totals::new();
        let keep = |place: Place, days| totals.extend([depth, UNIT].contains(&place.depth()).then_some((place, days)));
        sources.add_up(self.store, period, depth, keep).await?;
        let mut found = ChangedSums {
            sites: changed(&totals, depth, self.store.place_days(sites, period).await?),
            units: Vec::new(),
        };
        let units = Vec::from_iter(totals.keys().filter(|place| place.depth() == UNIT).map(Place::id));
        if !units.is_empty() {
            found.units = changed(&totals, UNIT, self.store.unit_days(&units, period).await?);
        }
        Ok(found)
    }

    /// The requested sites are all of `depth`.
    pub(super) async fn sum_up_sites(
        &mut self,
        requests: &Requests,
        depth: usize,
    ) -> Result<Vec<Request>, DatabaseError> {
        let ids = Vec::from_iter(requests.subjects.keys().copied());
        let from = requests.subjects.values().map(|from| self.first_day(*from)).min();
        let period = Days { from: self.first_day(from), to: self.days.requested.to };
        let sites = self.store.heat_places(Places::WithIds(&ids)).await?;
        let sources = self.sources_of(&ids).await?;
        for slice in slices(period, ROWS_AT_ONCE / sources.len().max(1)) {
            let changed = self.changed_sums(&ids, depth, &sources, slice).await?;
            if self.store.begin_results(requests).await? {
                self.store.set_place_days(slice, &Vec::from_iter(changed.sites.iter().map(|(_, day)| *day))).await?;
                self.store.set_unit_days(slice, &changed.units).await?;
                self.store.commit().await?;
            }
        }
        let parents = sites.iter().filter_map(Place::parent);
        Ok(parents.map(|parent| Request::sums(&parent, Some(period.from))).collect())
    }
}

/// The days of the places of `depth` that differ from the `stored` ones.
fn changed(totals: &Totals, depth: usize, stored: Vec<PlaceDay>) -> Vec<(Place, PlaceDay)> {
    let stored: HashMap<_, _> = stored.into_iter().map(|it| ((it.place, it.day), it.sums)).collect();
    let days = totals.iter().filter(|(place, _)| place.depth() == depth).flat_map(|(place, days)| {
        let id = place.id();
        days.iter().enumerate().map(move |(day, sums)| (place, PlaceDay { place: id, day, sums: *sums }))
    });
    let changed = days.filter(|(_, it)| stored.get(&(it.place, it.day)).copied().unwrap_or_default() != it.sums);
    changed.map(|(place, day)| (place.clone(), day)).collect()
}
