//! Tells a building that an import gives another name from meters that move.

use std::collections::{BTreeMap, BTreeSet};

use metering_model::place::{BUILDING, PlaceRef, Rename};
use plant_state::registry::{MeterPlaces, Registry};

/// Returns the buildings whose meters are all in one other building `after`, which had none `before`.
pub(crate) fn renamed_buildings(before: &Registry, after: &Registry) -> Vec<Rename> {
    let mut old_places = MeterPlaces::new(before);
    let mut new_places = MeterPlaces::new(after);
    let mut targets = BTreeMap::<PlaceRef<'_>, BTreeSet<PlaceRef<'_>>>::new();
    for meter in before.all_meters() {
        let target = after.meter(meter.id).map(|meter| new_places.of(meter).top(BUILDING));
        targets.entry(old_places.of(meter).top(BUILDING)).or_default().extend(target);
    }
    let rename = |(from, all): (&PlaceRef<'_>, &BTreeSet<PlaceRef<'_>>)| {
        let to = all.first().filter(|to| all.len() == 1 && !targets.contains_key(*to))?;
        (from.has_building() && to.has_building()).then(|| Rename { from: from.owned(), to: to.owned() })
    };
    targets.iter().filter_map(rename).collect()
}
