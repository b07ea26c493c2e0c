//! The stored sums of sites: buildings, and the places above them.

use std::collections::HashMap;

use billing::{Days, Place};
use mysql::{DatabaseError, Members, PlaceDay, Places, Request, Requests};

use super::tree::Sources;
use super::{Analysis, slices};

/// Days of meters and places that are in memory at once.
const ROWS_AT_ONCE: usize = 200_000;

impl Analysis<'_> {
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
        let stored = self.store.heat_places(Places::Within(&ids)).await?;
        let sources = Sources { stored, members: self.store.members(Members::OfSites(&ids)).await? };
        for slice in slices(period, ROWS_AT_ONCE / sources.len().max(1)) {
            let totals = sources.add_up(self.store, slice, depth).await?;
            let before = self.store.place_days(&ids, slice).await?;
            let before: HashMap<_, _> = before.into_iter().map(|it| ((it.place, it.day), it.sums)).collect();
            let of_sites = totals.into_iter().filter(|(place, _)| place.depth() == depth).flat_map(|(site, days)| {
                let place = site.id();
                days.into_iter().enumerate().map(move |(day, sums)| PlaceDay { place, day, sums })
            });
            let is_changed = |it: &PlaceDay| before.get(&(it.place, it.day)).copied().unwrap_or_default() != it.sums;
            let changed: Vec<_> = of_sites.filter(is_changed).collect();
            if self.store.begin_results(requests).await? {
                self.store.set_place_days(slice, &changed).await?;
                self.store.commit().await?;
            }
        }
        let parents = sites.iter().filter_map(Place::parent);
        Ok(parents.map(|parent| Request::sums(&parent, Some(period.from))).collect())
    }
}
