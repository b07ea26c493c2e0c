//! The meter that a newly added one has replaced: one of the same place and kind that is out of service, and was last read about when the
//! new one was first read. The high/low check compares the two like the devices of an exchange.

use std::collections::{BTreeMap, BTreeSet};

use billing::Counter;
use billing_store::BillingStore;
use high_low::Series;
use reading_store::DatabaseError;

use super::Calculator;
use super::histories::{Loader, Registers, widened};
use super::meters::Meter;

/// The most days between the last reading of a meter and the first of its successor, and between that and a row that is compared.
const HANDOVER_DAYS: i64 = 31;
const HANDOVER_MS: u64 = HANDOVER_DAYS as u64 * 86_400_000;

impl Calculator {
    /// Returns the series of the predecessor of each of `meters` that has one.
    pub(super) async fn predecessors(
        &self,
        store: &mut BillingStore,
        counter: Counter,
        meters: &[(&Meter, &Registers)],
    ) -> Result<BTreeMap<u64, Series>, DatabaseError> {
        let lately = widened(self.period, HANDOVER_DAYS);
        let mut new = BTreeMap::new();
        for (meter, registers) in meters {
            let first = registers.series.span().map(|(first, _)| first);
            new.extend(
                first.filter(|first| *first >= self.span(lately).0).map(|first| (meter.place.id, (*meter, first))),
            );
        }
        if new.is_empty() {
            return Ok(BTreeMap::new());
        }
        let pairs = store.former_meters(&Vec::from_iter(new.keys().copied())).await?;
        let ids = BTreeSet::from_iter(pairs.iter().map(|(_, former)| *former));
        if ids.is_empty() {
            return Ok(BTreeMap::new());
        }
        let mut former = self.of_all_meters().meters(store, &Vec::from_iter(ids)).await?;
        former.retain(|meter| !meter.in_service && meter.has(counter));
        if former.is_empty() {
            return Ok(BTreeMap::new());
        }
        let former = Vec::from_iter(&former);
        let registers = Loader::new(&self.zone, counter, &self.sanity).around(store, &former, self.period).await?;
        let former = BTreeMap::from_iter(former.iter().zip(&registers).map(|(it, past)| (it.place.id, (*it, past))));
        let predecessor = |(new_id, former_id): &(u64, u64)| {
            let (meter, first) = new.get(new_id)?;
            let (old, Registers { series, .. }) = former.get(former_id)?;
            let is_replaced = old.device() == meter.device() && series.span()?.1.abs_diff(*first) <= HANDOVER_MS;
            is_replaced.then(|| (*new_id, series.clone()))
        };
        Ok(pairs.iter().filter_map(predecessor).collect())
    }
}
