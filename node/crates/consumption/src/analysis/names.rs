//! The stored sums of the units, or the homes, that share a common name: `unit=1` may select a place in every building.

use std::collections::BTreeMap;

use billing::{Days, Place};
use heat::Sums;
use mysql::{BillingStore, DatabaseError, PlaceDay, PlaceName, Request, Requests};

use super::tree::{HOME, Sources, add_to};
use super::{Analysis, slices};

/// A name is common if so many places have it. Fewer are added up when somebody asks.
const COMMON: usize = 200;
/// Parts whose requests are taken together.
pub(super) const PAGE_PARTS: usize = 50;
/// Days of a part that are added up at once.
const SLICE_DAYS: usize = 200;

impl Analysis<'_> {
    /// Requests the names that have become common, and those that no longer are.
    pub(super) async fn find_common_names(&mut self) -> Result<(), DatabaseError> {
        if !self.store.has_names().await? {
            return Ok(());
        }
        let names = self.store.common_names(COMMON).await?;
        self.common = names.iter().flat_map(|name| name.parts().map(|part| (part, name.clone()))).collect();
        let (common, stored) = (self.common.keys().copied().collect(), self.store.stored_parts().await?);
        self.store
            .request_analysis(stored.symmetric_difference(&common).copied().map(Request::whole_part).collect())
            .await
    }

    /// A part is stored whole or not at all, and also if it has no place.
    pub(super) async fn sum_up_names(&mut self, requests: &Requests) -> Result<Vec<Request>, DatabaseError> {
        let (stored, mut sums, mut obsolete) = (self.store.stored_parts().await?, Vec::new(), Vec::new());
        for (part, from) in &requests.subjects {
            let Some(name) = self.common.get(part) else {
                obsolete.extend(stored.get(part));
                continue;
            };
            let period =
                Days { from: self.first_day(from.filter(|_| stored.contains(part))), to: self.days.requested.to };
            let (places, mut days) = (self.store.places_of_part(name, *part).await?, Vec::new());
            for slice in slices(period, SLICE_DAYS) {
                days.extend(sum_of(self.store, name, &places, slice).await?);
            }
            sums.push((*part, period, days));
        }
        if self.store.begin_results(requests).await? {
            for (part, period, days) in sums {
                self.store.set_part_days(part, period, days).await?;
            }
            for part in obsolete {
                self.store.remove_part(part).await?;
            }
            self.store.commit().await?;
        }
        Ok(Vec::new())
    }
}

/// For each day of the period.
async fn sum_of(
    store: &mut BillingStore,
    name: &PlaceName,
    places: &[Place],
    period: Days,
) -> Result<Vec<Sums>, DatabaseError> {
    if !name.is_of_homes() {
        return store.sum_of_units(places, period).await;
    }
    let mut total = vec![Sums::default(); period.each().len()];
    let homes = Sources::of_homes(store, places).await?;
    homes.add_up(store, period, HOME, |_, days| add_to(&mut total, &days)).await.map(|()| total)
}

/// Of these units or homes, the names of which they are all places, and whose sums are stored.
pub async fn stored_among(store: &mut BillingStore, places: &[Place]) -> Result<Vec<PlaceName>, DatabaseError> {
    let mut counts = BTreeMap::<PlaceName, usize>::new();
    places.iter().filter_map(PlaceName::of).for_each(|name| *counts.entry(name).or_default() += 1);
    counts.retain(|_, count| *count >= COMMON);
    if counts.is_empty() {
        return Ok(Vec::new());
    }
    let (stored, mut names) = (store.stored_parts().await?, Vec::new());
    for (name, count) in counts {
        if name.parts().all(|part| stored.contains(&part)) && store.count_places_named(&name).await? == count as u64 {
            names.push(name);
        }
    }
    Ok(names)
}

/// Adds the stored days of these names to `total`.
pub async fn add_stored(
    store: &mut BillingStore,
    names: &[PlaceName],
    period: Days,
    total: &mut [Sums],
) -> Result<(), DatabaseError> {
    for name in names {
        for PlaceDay { day, sums, .. } in store.part_days(&Vec::from_iter(name.parts()), period).await? {
            total.get_mut(day).into_iter().for_each(|sum| *sum += sums);
        }
    }
    Ok(())
}
