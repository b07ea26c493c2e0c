//! The meters from which the gaps of another one are estimated.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use billing::{BUILDING, Days, Place};
use mysql::{BillingStore, DatabaseError};
use raft_store::state::UnixMillis;
use vee::{History, Part, Remark, STEADY};

use super::PAGE_METERS;
use super::histories::{Loader, Registers, widened};
use super::meters::Meter;

/// So many of the nearest meters, and as many of the nearest on other lines: those of one line fall silent together.
const NEAREST: usize = 8;
/// Days around a meter's readings for which its neighbours' are loaded.
const MARGIN_DAYS: i64 = 2;

/// Meters with the same building and line have the same neighbours.
type Position = (Place, String);

#[derive(Debug, Default)]
pub(super) struct Neighbours {
    near: BTreeMap<Position, BTreeSet<u64>>,
    histories: BTreeMap<u64, History>,
}

/// Whether neighbours could improve the estimate of `part`.
pub(super) fn help(part: &Part) -> bool {
    part.remarks.iter().any(|remark| match *remark {
        Remark::Interpolated { before, after, .. } => after - before > STEADY,
        Remark::Unmeasured { .. } | Remark::Silent { .. } => true,
        _ => false,
    })
}

fn position(meter: &Meter) -> Position {
    (Place::of(&meter.place.labels).top(BUILDING), meter.place.line.clone())
}

impl Neighbours {
    pub async fn load(
        store: &mut BillingStore,
        loader: &Loader<'_>,
        meters: &[(&Meter, &Registers)],
        period: Days,
    ) -> Result<Self, DatabaseError> {
        let (mut neighbours, mut days) = (Self::default(), period);
        for (meter, registers) in meters {
            if let Some((first, last)) = registers.history.ends() {
                let [first, last] = [first.at, last.at].map(|at| loader.zone.day_of(UnixMillis(at)));
                days = Days { from: days.from.min(first), to: days.to.max(last) };
            }
            if let Entry::Vacant(unknown) = neighbours.near.entry(position(meter)) {
                let (building, line) = unknown.key();
                let mut near = store.meters_near(building, None, NEAREST).await?;
                near.extend(store.meters_near(building, Some(line), NEAREST).await?);
                unknown.insert(near.into_iter().collect());
            }
        }
        let all: BTreeSet<u64> = neighbours.near.values().flatten().copied().collect();
        for page in Vec::from_iter(all).chunks(PAGE_METERS) {
            neighbours.histories.extend(loader.within(store, page, widened(days, MARGIN_DAYS)).await?);
        }
        Ok(neighbours)
    }

    pub fn of(&self, meter: &Meter) -> Vec<&History> {
        let others = self.near.get(&position(meter)).into_iter().flatten().filter(|other| **other != meter.place.id);
        others.filter_map(|other| self.histories.get(other)).collect()
    }
}
