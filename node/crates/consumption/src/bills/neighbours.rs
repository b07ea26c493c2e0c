//! The meters from which the gaps of another one are estimated. One whose own row is in doubt is left out.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use billing::{BUILDING, Counter, Days, Device, Place};
use billing_store::BillingStore;
use jiff::civil::Date;
use plant_state::UnixMillis;
use reading_store::DatabaseError;
use vee::{History, Part, Remark};

use super::histories::{Loader, Registers, widened};
use super::meters::Meter;
use super::{Calculator, PAGE_METERS};

/// The number of the nearest meters, and of the nearest on other lines: those of one line fall silent together.
const NEAREST: usize = 8;
/// The days around a meter's readings for which its neighbours' are loaded.
const MARGIN_DAYS: i64 = 2;
/// The time within which two readings are those of consecutive days, ms.
const DAILY_MS: u64 = 2 * 86_400_000;

/// A building and a line: meters that have the same ones have the same neighbours.
type Position = (Place, String);

#[derive(Debug, Default)]
pub(super) struct Neighbours {
    near: BTreeMap<Position, BTreeSet<u64>>,
    histories: BTreeMap<u64, History>,
}

/// The times of the readings between which, or after which, something of `parts` is estimated.
pub(super) fn gap_ends<'a>(meter: &Meter, counter: Counter, parts: impl Iterator<Item = &'a Part>) -> BTreeSet<u64> {
    let ends = parts.flat_map(|part| &part.remarks).filter_map(|remark| match *remark {
        Remark::Interpolated { before, after, .. } | Remark::Unmeasured { before, after, .. } => Some([before, after]),
        Remark::Silent { since, .. } => Some([since; 2]),
        _ => None,
    });
    // The volume of its neighbours is that of the heating. Many allocators are heard once a day, at any time.
    let is_of_weather = counter != Counter::Volume || meter.device() != Some(Device::HotWater);
    let is_daily =
        |[before, after]: &[u64; 2]| counter == Counter::AllocatorUnits && (1..DAILY_MS).contains(&(after - before));
    ends.filter(|ends| is_of_weather && !is_daily(ends)).flatten().collect()
}

fn position(meter: &Meter) -> Position {
    (Place::of(&meter.place.labels).top(BUILDING), meter.place.line.clone())
}

impl Neighbours {
    /// Loads the neighbours of `meters`, each of which comes with its [`gap_ends`]. On those days every reading of its neighbours counts,
    /// not only the first and last.
    pub async fn load(
        store: &mut BillingStore,
        calculator: &Calculator,
        counter: Counter,
        meters: &[(&Meter, &Registers, &BTreeSet<u64>)],
    ) -> Result<Self, DatabaseError> {
        let loader = Loader::new(&calculator.zone, counter, &calculator.sanity);
        let (mut neighbours, mut days) = (Self::default(), calculator.period);
        let mut single = BTreeMap::<u64, BTreeSet<Date>>::new();
        for (meter, registers, ends) in meters {
            if let Some((first, last)) = registers.history.ends() {
                let [first, last] = [first.at, last.at].map(|at| loader.zone.day_of(UnixMillis(at)));
                days = Days { from: days.from.min(first), to: days.to.max(last) };
            }
            let near = match neighbours.near.entry(position(meter)) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(unknown) => {
                    let (building, line) = unknown.key();
                    let mut near = store.meters_near(building, None, NEAREST).await?;
                    near.extend(store.meters_near(building, Some(line), NEAREST).await?);
                    unknown.insert(near.into_iter().collect())
                }
            };
            let gap_days: Vec<Date> = ends.iter().map(|at| loader.zone.day_of(UnixMillis(*at))).collect();
            near.iter().for_each(|other| single.entry(*other).or_default().extend(&gap_days));
        }
        for page in Vec::from_iter(single).chunks(PAGE_METERS) {
            let all = loader.within(store, page, widened(days, MARGIN_DAYS)).await?;
            let doubtful = calculator.doubtful(store, counter, &all).await?;
            let good = all.into_iter().filter(|(meter, _)| !doubtful.contains(meter));
            neighbours.histories.extend(good.map(|(meter, registers)| (meter, registers.history)));
        }
        Ok(neighbours)
    }

    pub fn of(&self, meter: &Meter) -> Vec<&History> {
        let others = self.near.get(&position(meter)).into_iter().flatten().filter(|other| **other != meter.place.id);
        others.filter_map(|other| self.histories.get(other)).collect()
    }
}
