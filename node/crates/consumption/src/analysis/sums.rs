//! The stored sums of sites: buildings, the places above them, and their units.

use std::collections::{BTreeSet, HashMap};

use billing::{Days, Place};
use mysql::{DatabaseError, Members, PlaceDay, Places, Request, Requests};

use super::tree::{Sources, Totals, UNIT};
use super::{Analysis, ROWS_AT_ONCE, slices};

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
        let sources =
            Sources { stored, members: self.store.members(Members::OfSites(&ids)).await?, ..Sources::default() };
        let has_units = self.store.has_rooms().await?;
        for slice in slices(period, ROWS_AT_ONCE / sources.len().max(1)) {
            let mut totals = Totals::new();
            let keep =
                |place: Place, days| totals.extend([depth, UNIT].contains(&place.depth()).then_some((place, days)));
            sources.add_up(self.store, slice, depth, keep).await?;
            let of_sites = changed(&totals, depth, self.store.place_days(&ids, slice).await?);
            let units = Vec::from_iter(totals.keys().filter(|place| has_units && place.depth() == UNIT).map(Place::id));
            let of_units = if units.is_empty() {
                Vec::new()
            } else {
                changed(&totals, UNIT, self.store.unit_days(&units, slice).await?)
            };
            if self.store.begin_results(requests).await? {
                self.store.set_place_days(slice, &Vec::from_iter(of_sites.iter().map(|(_, day)| *day))).await?;
                self.store.set_unit_days(slice, &of_units).await?;
                self.store.commit().await?;
            }
        }
        self.sum_up_labels(requests, depth, period).await?;
        let parents = sites.iter().filter_map(Place::parent);
        let units: BTreeSet<_> = sources.members.iter().map(|member| member.place.top(UNIT)).collect();
        let names = units.iter().filter_map(|unit| Request::name(unit, Some(period.from)));
        Ok(parents.map(|parent| Request::sums(&parent, Some(period.from))).chain(names).collect())
    }
}

/// The days of the places of `depth` that differ from the `stored` ones.
fn changed(totals: &Totals, depth: usize, stored: Vec<PlaceDay>) -> Vec<(&Place, PlaceDay)> {
    let stored: HashMap<_, _> = stored.into_iter().map(|it| ((it.place, it.day), it.sums)).collect();
    let days = totals.iter().filter(|(place, _)| place.depth() == depth).flat_map(|(place, days)| {
        let id = place.id();
        days.iter().enumerate().map(move |(day, sums)| (place, PlaceDay { place: id, day, sums: *sums }))
    });
    days.filter(|(_, it)| stored.get(&(it.place, it.day)).copied().unwrap_or_default() != it.sums).collect()
}
