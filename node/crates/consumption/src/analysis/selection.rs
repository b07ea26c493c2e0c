//! Which stored rows answer a question about heat, with as few as possible.
//!
//! | Selector and area name | Total | Places within |
//! |---|---|---|
//! | places, down to a building | the sums of those places | the sums of their places, the days of their homes |
//! | units of several buildings | the sums of those units | the days of their homes |
//! | a unit or a home | the days of its meters | the same |
//! | any other label or field | the sums of whole buildings, the days of the other meters | the same |

use std::collections::BTreeSet;

use billing::{BUILDING, Place};
use mysql::{BillingStore, DatabaseError, Members, MeterCondition, Places};
use raft_store::state::plant::Selector;
use raft_store::state::registry::PLACES;

use super::tree::{Sources, UNIT};

#[derive(Debug, Default)]
pub struct Selection {
    /// The [`Place::depth`] that the request names.
    pub depth: usize,
    pub parts: Sources,
    /// Where the total is stored, so that it needs none of `parts`.
    pub whole: Option<Sources>,
    /// The same, if it is the sum of several units.
    pub units: Vec<u64>,
}

fn depth_of(selector: &Selector) -> usize {
    let level = |name: &str| PLACES.iter().position(|place| *place == name);
    selector.names().filter_map(level).max().map_or(0, |lowest| lowest + 1)
}

fn ids<'a>(places: impl IntoIterator<Item = &'a Place>) -> Vec<u64> {
    Vec::from_iter(places.into_iter().map(|place| place.top(BUILDING).id()).collect::<BTreeSet<_>>())
}

impl Selection {
    pub async fn of_meter(store: &mut BillingStore, meter: u64) -> Result<Self, DatabaseError> {
        let members = store.members(Members::OfMeters(&[meter])).await?;
        Ok(Self { parts: Sources { stored: Vec::new(), members }, ..Self::default() })
    }

    /// `selected` is `asked` within the caller's area.
    pub async fn of(
        store: &mut BillingStore,
        asked: Option<&Selector>,
        selected: &Selector,
    ) -> Result<Self, DatabaseError> {
        let (depth, conditions) = (asked.map_or(0, depth_of), MeterCondition::all_of(selected));
        let of_places = selected.terms().filter(|(name, _)| PLACES.contains(name));
        let of_places: Selector = of_places.map(|(name, wanted)| (name.to_owned(), wanted.to_owned())).collect();
        let mut selection = if of_places == *selected {
            Self::of_places(store, depth, (depth_of(selected), &conditions)).await?
        } else {
            Self::of_meters(store, depth, &conditions).await?
        };
        selection.parts.members.retain(|member| member.place.is_selected_by(&of_places));
        selection.parts.stored.retain(|place| place.is_selected_by(&of_places));
        Ok(selection)
    }

    async fn of_places(
        store: &mut BillingStore,
        depth: usize,
        (lowest, conditions): (usize, &[MeterCondition]),
    ) -> Result<Self, DatabaseError> {
        let places = store.heat_places(Places::Selected(lowest, conditions)).await?;
        if (depth, lowest) == (UNIT, UNIT) && places.len() > 1 && store.has_rooms().await? {
            let units = Vec::from_iter(places.iter().map(Place::id));
            let parts = Sources { stored: Vec::new(), members: store.members(Members::OfUnits(&units)).await? };
            return Ok(Self { depth, parts, whole: Some(Sources::default()), units });
        }
        let sites = ids(&places);
        let stored = Sources { stored: places, members: Vec::new() };
        if depth < lowest && lowest <= BUILDING {
            return Ok(Self { depth, parts: stored, whole: None, units: Vec::new() });
        }
        let mut parts = Sources { stored: Vec::new(), members: store.members(Members::OfSites(&sites)).await? };
        if lowest < BUILDING {
            parts.stored = store.heat_places(Places::Within(&sites)).await?;
        }
        Ok(Self { depth, parts, whole: (lowest <= BUILDING).then_some(stored), units: Vec::new() })
    }

    async fn of_meters(
        store: &mut BillingStore,
        depth: usize,
        conditions: &[MeterCondition],
    ) -> Result<Self, DatabaseError> {
        let mut sites = store.sites_with(conditions).await?;
        let whole = sites.iter().filter(|(_, (selected, all))| selected.len() == *all && depth < BUILDING);
        let mut stored = store.heat_places(Places::WithIds(&Vec::from_iter(whole.map(|(site, _)| *site)))).await?;
        stored.retain(Place::has_building);
        let buildings = BTreeSet::from_iter(ids(&stored));
        sites.retain(|site, _| !buildings.contains(site));
        let meters = Vec::from_iter(sites.into_values().flat_map(|(selected, _)| selected));
        let mut members = store.members(Members::OfMeters(&meters)).await?;
        // A meter that has moved may have been in one of those buildings.
        members.retain(|member| !buildings.contains(&member.place.top(BUILDING).id()));
        Ok(Self { depth, parts: Sources { stored, members }, whole: None, units: Vec::new() })
    }

    /// The place directly within the asked one that `place` is in; `None` for the asked one itself.
    pub fn child(&self, place: &Place) -> Option<Place> {
        let below = place.0.iter().skip(self.depth).position(|level| !level.is_empty())?;
        Some(place.top(self.depth + below + 1))
    }

    /// In their order.
    pub fn children(&self) -> Vec<Place> {
        let children: BTreeSet<Place> = self.parts.places().filter_map(|place| self.child(place)).collect();
        let mut children = Vec::from_iter(children);
        children.sort_by_cached_key(Place::sort_key);
        children
    }

    /// The parts that have to be read for these children and for the total.
    pub fn parts_for(&self, children: &[Place]) -> Sources {
        let children = BTreeSet::from_iter(children);
        let is_needed =
            |place: &Place| self.whole.is_none() || self.child(place).is_some_and(|it| children.contains(&it));
        Sources {
            stored: self.parts.stored.iter().filter(|place| is_needed(place)).cloned().collect(),
            members: self.parts.members.iter().filter(|member| is_needed(&member.place)).cloned().collect(),
        }
    }
}
