//! Chooses the meters among which a station's peers are looked for. The choice does not depend on what a bill selects.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use billing_store::BillingStore;
use reading_store::DatabaseError;

use super::PAGE_METERS;

/// The samples by station; `None` is the whole plant.
type Samples = BTreeMap<Option<String>, Arc<[u64]>>;

/// The samples that have been drawn. To draw a sample, the database reads every meter of the station. So each is drawn once for all pages;
/// clones share them.
#[derive(Debug, Clone, Default)]
pub struct PeerSamples(Arc<Mutex<Samples>>);

impl PeerSamples {
    /// Returns at most a page of meters from all over `station`, or from all over the plant if the station has fewer than `least`. Any
    /// first part of them is such a sample too.
    pub(super) async fn of_station(
        &self,
        store: &mut BillingStore,
        station: &str,
        least: usize,
    ) -> Result<Arc<[u64]>, DatabaseError> {
        let sample = self.drawn(store, Some(station)).await?;
        if sample.len() < least { self.drawn(store, None).await } else { Ok(sample) }
    }

    async fn drawn(&self, store: &mut BillingStore, station: Option<&str>) -> Result<Arc<[u64]>, DatabaseError> {
        let key = station.map(str::to_owned);
        let known = || self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(sample) = known().get(&key) {
            return Ok(Arc::clone(sample));
        }
        let sample = Arc::from(store.sample_of_meters(station, PAGE_METERS).await?);
        known().insert(key, Arc::clone(&sample));
        Ok(sample)
    }
}
