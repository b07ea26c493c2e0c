//! Which stored rows answer a question about heat, with as few as possible.
//!
//! | Selector and area name | Total | Places within |
//! |---|---|---|
//! | places, down to a building | the sums of those places | the sums of their places, the days of their homes |
//! | units of several buildings | the sums of those units | the days of the homes on the page |
//! | a unit or a home | the days of its meters | the same |
//! | any other label or field | the sums of whole buildings, the days of the other meters | the same |

use std::collections::BTreeSet;
use std::ops::Range;

use billing::{BUILDING, Days, Place};
use heat::Sums;
use heat_store::{HeatStore, Members, Places};
use metering_model::place::{HOME, STATION, UNIT};
use plant_state::plant::Selector;
use plant_state::registry::PLACES;
use reading_store::{DatabaseError, MeterCondition};

use super::tree::{Sources, add_to};

const MANY_PARTS: usize = 200;

#[derive(Debug, Default)]
pub struct Selection {
    /// The [`Place::depth`] that the request names.
    pub depth: usize,
    pub parts: Sources,
    /// Where the total is stored, so that it needs none of `parts`.
    pub whole: Option<Sources>,
    /// The total also has the sums of these units.
    pub units: Vec<Place>,
    /// How many children come before and after those of `parts`, which has at least those of the page.
    left_out: (usize, usize),
}

/// The [`Place::depth`] that `selector` names.
pub(crate) fn depth_of(selector: &Selector) -> usize {
    let level = |name: &str| PLACES.iter().position(|place| *place == name);
    selector.names().filter_map(level).max().map_or(0, |lowest| lowest + 1)
}

/// What was asked for, narrowed to `place`.
pub(crate) fn narrowed(asked: Option<&Selector>, place: &Place) -> Selector {
    let others = asked.into_iter().flat_map(Selector::terms).filter(|(name, _)| place.label(name).is_none());
    let term = |(name, value): (&str, &str)| (name.to_owned(), value.to_owned());
    others.map(term).chain(place.levels().map(term)).collect()
}

fn ids<'a>(places: impl IntoIterator<Item = &'a Place>) -> Vec<u64> {
    Vec::from_iter(places.into_iter().map(|place| place.top(BUILDING).id()).collect::<BTreeSet<_>>())
}

impl Selection {
    pub async fn of_meter(store: &mut HeatStore, meter: u64) -> Result<Self, DatabaseError> {
        let members = store.members(Members::OfMeters(&[meter])).await?;
        Ok(Self { parts: Sources { members, ..Sources::default() }, ..Self::default() })
    }

    /// `selected` is `asked` within the caller's area. `page` has the numbers of the children that are wanted.
    pub async fn of(
        store: &mut HeatStore,
        asked: Option<&Selector>,
        selected: &Selector,
        page: Range<usize>,
    ) -> Result<Self, DatabaseError> {
        let depth = asked.map_or(0, depth_of);
        let conditions = MeterCondition::all_of(selected);
        let of_places = selected.terms().filter(|(name, _)| PLACES.contains(name));
        let of_places: Selector = of_places.map(|(name, wanted)| (name.to_owned(), wanted.to_owned())).collect();
        let mut selection = if of_places == *selected {
            Self::of_places(store, depth, selected, page).await?
        } else {
            Self::of_meters(store, depth, &conditions).await?
        };
        selection.parts.members.retain(|member| member.place.is_selected_by(&of_places));
        selection.parts.stored.retain(|place| place.is_selected_by(&of_places));
        Ok(selection)
    }

    /// Whether [`Self::of`] may have to read every meter.
    pub fn is_search(selected: &Selector) -> bool {
        depth_of(selected) < STATION && selected.names().any(|name| !PLACES.contains(&name))
    }

    async fn of_places(
        store: &mut HeatStore,
        depth: usize,
        selected: &Selector,
        page: Range<usize>,
    ) -> Result<Self, DatabaseError> {
        let lowest = depth_of(selected);
        let places = store.heat_places(Places::Selected(lowest, &MeterCondition::all_of(selected))).await?;
        if (depth, lowest) == (UNIT, UNIT) && places.len() > 1 {
            return Self::of_units(store, places, page).await;
        }
        if (depth, lowest) == (HOME, HOME) {
            let members = store.members(Members::AtPlaces(&Vec::from_iter(places.iter().map(Place::id)))).await?;
            return Ok(Self { depth, parts: Sources::partial(members), ..Self::default() });
        }
        let sites = ids(&places);
        let stored = Sources { stored: places, ..Sources::default() };
        if depth < lowest && lowest <= BUILDING {
            return Ok(Self { depth, parts: stored, ..Self::default() });
        }
        let mut parts = Sources { members: store.members(Members::OfSites(&sites)).await?, ..Sources::default() };
        if lowest < BUILDING {
            parts.stored = store.heat_places(Places::Within(&sites)).await?;
        }
        Ok(Self { depth, parts, whole: (lowest <= BUILDING).then_some(stored), ..Self::default() })
    }

    async fn of_units(
        store: &mut HeatStore,
        mut places: Vec<Place>,
        page: Range<usize>,
    ) -> Result<Self, DatabaseError> {
        places.sort_by_cached_key(Place::sort_key);
        let units = Vec::from_iter(places.iter().map(Place::id));
        let homes = store.count_places_within(&units).await?;
        let mut listed = Vec::new();
        let mut left_out = (0, 0);
        let mut first = 0;
        for unit in &units {
            let count = homes.get(unit).copied().unwrap_or(0);
            if first >= page.end {
                left_out.1 += count;
            } else if first + count <= page.start && first < page.start {
                left_out.0 += count;
            } else {
                listed.push(*unit);
            }
            first += count;
        }
        let parts = Sources::partial(store.members(Members::OfUnits(&listed)).await?);
        Ok(Self { depth: UNIT, parts, whole: Some(Sources::default()), units: places, left_out })
    }

    async fn of_meters(
        store: &mut HeatStore,
        depth: usize,
        conditions: &[MeterCondition],
    ) -> Result<Self, DatabaseError> {
        let sites = store.sites_with(conditions, depth >= BUILDING).await?;
        let (whole, others): (Vec<_>, Vec<_>) = sites.into_iter().partition(|site| site.is_whole);
        let selected = BTreeSet::from_iter(others.into_iter().flat_map(|site| site.members));
        let meters = Vec::from_iter(selected.iter().map(|(meter, _)| *meter));
        let mut members = store.members(Members::OfMeters(&meters)).await?;
        // A meter that has moved may also be in one of the sums.
        members.retain(|member| selected.contains(&(member.meter, member.place.id())));
        let stored = whole.into_iter().map(|site| site.place).collect();
        let is_partial = depth < BUILDING || depth == HOME;
        Ok(Self { depth, parts: Sources { stored, members, is_partial }, ..Self::default() })
    }

    /// The sums of all that was asked for, one for each day of `period`.
    pub async fn total(&self, store: &mut HeatStore, period: Days) -> Result<Vec<Sums>, DatabaseError> {
        if !self.units.is_empty() {
            return store.sum_of_units(&self.units, period).await;
        }
        let mut total = vec![Sums::default(); period.each().len()];
        let take = |place: Place, days: Vec<Sums>| {
            if place.depth() == self.depth {
                add_to(&mut total, &days);
            }
        };
        self.whole.as_ref().unwrap_or(&self.parts).add_up(store, period, self.depth, take).await?;
        Ok(total)
    }

    /// How many meters and places [`Self::total`] adds up.
    pub fn total_parts(&self) -> usize {
        self.whole.as_ref().unwrap_or(&self.parts).len() + self.units.len()
    }

    /// The asked place, unless there are several or none.
    pub fn only_place(&self) -> Option<Place> {
        let mut asked = self.whole.as_ref().unwrap_or(&self.parts).places().map(|place| place.top(self.depth));
        asked.next().filter(|first| asked.all(|other| other == *first))
    }

    /// The place directly within the asked one that `place` is in; `None` for the asked one itself.
    pub fn child(&self, place: &Place) -> Option<Place> {
        let below = place.0.iter().skip(self.depth).position(|level| !level.is_empty())?;
        Some(place.top(self.depth + below + 1))
    }

    /// Those with these numbers in their order, and how many there are in all.
    pub fn children(&self, page: Range<usize>) -> (Vec<Place>, usize) {
        let children: BTreeSet<Place> = self.parts.places().filter_map(|place| self.child(place)).collect();
        let mut children = Vec::from_iter(children);
        children.sort_by_cached_key(Place::sort_key);
        let (before, after) = self.left_out;
        let total = before + children.len() + after;
        (children.into_iter().skip(page.start.saturating_sub(before)).take(page.len()).collect(), total)
    }

    /// Whether these children and the total take the days of many meters and places.
    pub fn is_large(&self, children: &[Place]) -> bool {
        self.parts_for(children).len() + self.whole.as_ref().map_or(0, Sources::len) + self.units.len() > MANY_PARTS
    }

    /// The parts that have to be read for these children and for the total.
    pub fn parts_for(&self, children: &[Place]) -> Sources {
        let children = BTreeSet::from_iter(children);
        let is_needed =
            |place: &Place| self.whole.is_none() || self.child(place).is_some_and(|it| children.contains(&it));
        Sources {
            stored: self.parts.stored.iter().filter(|place| is_needed(place)).cloned().collect(),
            members: self.parts.members.iter().filter(|member| is_needed(&member.place)).cloned().collect(),
            is_partial: self.parts.is_partial,
        }
    }
}
