//! Finds the devices that have gone from one meter of the plant to another, and holds the rows of both meters until a person has
//! recorded it. Whether the devices were swapped or only their addresses, no reading tells.
//!
//! ```text
//!   meters that had several devices lately, or whose device was not read around the period
//!     --> index: the other meters that have had one of their serial numbers
//!     --> pasts: when each of all these had which device, and what people have recorded
//!     --> moves: who took which device from whom, and which days that puts in doubt
//! ```
//!
//! Every step looks at the whole plant, so a row is judged alike in any selection.

mod index;
mod moves;
mod pasts;

use std::collections::{BTreeMap, BTreeSet};

use billing::{Counter, Days};
use billing_store::BillingStore;
pub(super) use index::SharedSerialIndex;
pub(super) use moves::Hold;
use reading_store::DatabaseError;
use vee::History;
use vee::serial::is_same_device;

use super::histories::{FAR_DAYS, Registers, widened};
use super::meters::{Meter, by_key};
use super::{Calculator, PAGE_METERS};

/// The days before a move in which the device's former meter is looked for by its single days.
const BEFORE_MOVE_DAYS: i64 = 62;

/// Whether readings with a serial number enclose `span`.
fn is_named_around(history: &History, (from, to): (u64, u64)) -> bool {
    let mut named = history.readings_from(0).filter(|reading| !reading.device.is_empty());
    named.next().is_some_and(|first| first.at < from) && named.any(|reading| reading.at >= to)
}

fn is_one_device(serials: &[&str]) -> bool {
    let is_like = |one: &str, other: &str| one.is_empty() == other.is_empty() && is_same_device(one, other);
    serials.iter().all(|one| serials.iter().all(|other| is_like(one, other)))
}

impl Calculator {
    /// Returns the holds of those `meters` that have any.
    pub(super) async fn moved_devices(
        &self,
        store: &mut BillingStore,
        counter: Counter,
        meters: &[(&Meter, &Registers)],
    ) -> Result<BTreeMap<u64, Vec<Hold>>, DatabaseError> {
        let days =
            Days { from: widened(self.period, FAR_DAYS + BEFORE_MOVE_DAYS).from, ..widened(self.period, FAR_DAYS) };
        let ids = Vec::from_iter(meters.iter().map(|(meter, _)| meter.place.id));
        if ids.is_empty() {
            return Ok(BTreeMap::new());
        }
        let mut serials = store.serials(&ids, days.from, &self.zone).await?;
        serials.extend(store.registered_serials(&ids).await?);
        let serials = by_key(serials, |(meter, _)| *meter);
        let mut suspects = BTreeSet::new();
        for (meter, (_, Registers { history, .. })) in ids.iter().zip(meters) {
            let own = Vec::from_iter(serials.get(meter).into_iter().flatten().map(|(_, serial)| serial.as_str()));
            let is_steady = is_one_device(&own) && is_named_around(history, self.span(self.period));
            if !is_steady && own.iter().any(|serial| index::number(serial).is_some()) {
                suspects.insert(*meter);
            }
        }
        if suspects.is_empty() {
            return Ok(BTreeMap::new());
        }
        let index = self.serial_index.get_or_load(store, &self.zone).await?;
        suspects.retain(|meter| index.sharing_with(*meter).next().is_some());
        let others = suspects.iter().flat_map(|meter| index.sharing_with(*meter));
        let involved = Vec::from_iter(others.chain(suspects.iter().copied()).collect::<BTreeSet<_>>());
        let mut pasts = Vec::new();
        for page in involved.chunks(PAGE_METERS) {
            pasts.extend(self.pasts(store, counter, page, days).await?);
        }
        let since = self.span(widened(self.period, FAR_DAYS)).0;
        let mut holds = moves::holds(&pasts, since, &self.zone);
        holds.retain(|meter, _| suspects.contains(meter));
        Ok(holds)
    }
}
