//! Which meters of the plant have ever had the same serial number. It may name too many: their pasts decide.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher as _, RandomState};
use std::sync::Arc;

use billing_store::BillingStore;
use futures::lock::Mutex;
use reading_store::{DatabaseError, PlantZone};
use vee::serial::{plain, printed};

use crate::bills::PAGE_METERS;

/// The most meters that one device can have been. A number that more of them have is a maker's default.
const METERS_OF_DEVICE_MAX: usize = 16;
/// The fewest characters of a serial number.
const CHARACTERS_MIN: usize = 2;

/// Returns what all spellings of `serial` have in common; `None` if it names no device.
pub(super) fn number(serial: &str) -> Option<String> {
    let plain = plain(serial);
    let number = printed(&plain).unwrap_or(&plain).trim_start_matches('0');
    (plain.len() >= CHARACTERS_MIN && !number.is_empty()).then(|| number.to_owned())
}

/// For each meter, the others that share a serial number with it.
#[derive(Debug, Default)]
pub(super) struct SerialIndex(BTreeMap<u64, BTreeSet<u64>>);

impl SerialIndex {
    async fn load(store: &mut BillingStore, zone: &PlantZone) -> Result<Self, DatabaseError> {
        let hasher = RandomState::new();
        let mut owners = Vec::<(u64, u64)>::new();
        for page in Vec::from_iter(store.meter_ids(&[], 0).await?).chunks(4 * PAGE_METERS) {
            let mut serials = store.serials(page, jiff::civil::date(1970, 1, 2), zone).await?;
            serials.extend(store.registered_serials(page).await?);
            owners
                .extend(serials.iter().filter_map(|(meter, serial)| Some((hasher.hash_one(number(serial)?), *meter))));
        }
        owners.sort_unstable();
        owners.dedup();
        let mut index = Self::default();
        let by_number = owners.chunk_by(|one, next| one.0 == next.0);
        for shared in by_number.filter(|owners| (2..=METERS_OF_DEVICE_MAX).contains(&owners.len())) {
            for (_, meter) in shared {
                let others = shared.iter().map(|(_, other)| *other).filter(|other| other != meter);
                index.0.entry(*meter).or_default().extend(others);
            }
        }
        Ok(index)
    }

    pub fn sharing_with(&self, meter: u64) -> impl Iterator<Item = u64> {
        self.0.get(&meter).into_iter().flatten().copied()
    }
}

/// The index of a calculator and its clones. To load it reads a row for each month of each meter, so that happens once, and only if needed.
#[derive(Debug, Clone, Default)]
pub(in crate::bills) struct SharedSerialIndex(Arc<Mutex<Option<Arc<SerialIndex>>>>);

impl SharedSerialIndex {
    pub(super) async fn get_or_load(
        &self,
        store: &mut BillingStore,
        zone: &PlantZone,
    ) -> Result<Arc<SerialIndex>, DatabaseError> {
        let mut known = self.0.lock().await;
        if let Some(index) = known.as_ref() {
            return Ok(Arc::clone(index));
        }
        let index = Arc::new(SerialIndex::load(store, zone).await?);
        *known = Some(Arc::clone(&index));
        Ok(index)
    }
}
