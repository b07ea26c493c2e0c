//! A value for each of very many meters. Ids are dense, so pages of them need a quarter of the memory of a tree with an entry for each.
//!
//! A clone shares all pages, and a change copies one.

use std::fmt;
use std::ops::{Range, RangeInclusive};
use std::sync::Arc;

use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use metering_model::meter::MeterId;

/// Ids on a page. With its two reference counts, a page of pointers takes 512 bytes.
const PAGE: usize = 62;

type Page<T> = Arc<[Option<T>; PAGE]>;

/// In the order of the ids.
#[derive(Clone, PartialEq, Eq)]
pub struct ByMeter<T> {
    /// None of them is empty, so equal maps have equal pages.
    pages: OrdMap<u64, Page<T>>,
    len: usize,
}

/// A meter whose value differs between two maps.
#[derive(Debug, PartialEq, Eq)]
pub struct Difference<'a, T> {
    /// The meter.
    pub id: MeterId,
    /// `None`: it was added.
    pub old: Option<&'a T>,
    /// `None`: it was removed.
    pub new: Option<&'a T>,
}

/// The page of an id, and its place there.
const fn locate(id: MeterId) -> (u64, usize) {
    (id.0 / PAGE as u64, (id.0 % PAGE as u64) as usize)
}

const fn id_at(page: u64, place: usize) -> MeterId {
    MeterId(page * PAGE as u64 + place as u64)
}

fn entries<'a, T>((number, page): (&'a u64, &'a Page<T>)) -> impl DoubleEndedIterator<Item = (MeterId, &'a T)> {
    page.iter().enumerate().filter_map(|(place, value)| value.as_ref().map(|value| (id_at(*number, place), value)))
}

fn value_at<T>(page: Option<&Page<T>>, place: usize) -> Option<&T> {
    page?.get(place)?.as_ref()
}

impl<T> ByMeter<T> {
    /// How many meters have a value.
    pub const fn len(&self) -> usize {
        self.len
    }

    /// Whether none has.
    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// The value of a meter.
    pub fn get(&self, id: &MeterId) -> Option<&T> {
        let (page, place) = locate(*id);
        value_at(self.pages.get(&page), place)
    }

    /// Whether it has one.
    pub fn contains_key(&self, id: &MeterId) -> bool {
        self.get(id).is_some()
    }

    /// Each meter with its value.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (MeterId, &T)> {
        self.pages.iter().flat_map(entries)
    }

    /// The same for the meters within `ids`.
    pub fn range(&self, ids: RangeInclusive<MeterId>) -> impl Iterator<Item = (MeterId, &T)> {
        let pages = self.pages.range(locate(*ids.start()).0..=locate(*ids.end()).0);
        pages.flat_map(entries).filter(move |(id, _)| ids.contains(id))
    }

    /// The meters that have a value.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = MeterId> {
        self.iter().map(|(id, _)| id)
    }

    /// Cuts the ids from 0 to the highest into ranges of at most `most` meters. A gap between ids, as a restore leaves it, costs no range.
    pub fn id_ranges(&self, most: u64) -> Vec<Range<u64>> {
        let mut ranges = Vec::new();
        let mut start = 0;
        while let Some((first, _)) = self.range(MeterId(start)..=MeterId(u64::MAX)).next() {
            ranges.push(start..first.0 + most);
            start = first.0 + most;
        }
        ranges
    }

    /// Their values.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &T> {
        self.iter().map(|(_, value)| value)
    }

    /// Whether one is an unchanged clone of the other.
    pub fn ptr_eq(&self, other: &Self) -> bool {
        self.pages.ptr_eq(&other.pages)
    }
}

impl<T: Eq> ByMeter<T> {
    /// Where `new` differs from this one. Pages that both share are not looked at.
    pub fn diff<'a>(&'a self, new: &'a Self) -> impl Iterator<Item = Difference<'a, T>> {
        self.pages.diff(&new.pages).flat_map(|change| {
            let (page, old, new) = match change {
                DiffItem::Add(page, new) => (*page, None, Some(new)),
                DiffItem::Remove(page, old) => (*page, Some(old), None),
                DiffItem::Update { old: (page, old), new: (_, new) } => (*page, Some(old), Some(new)),
            };
            (0..PAGE).filter_map(move |place| {
                let (old, new) = (value_at(old, place), value_at(new, place));
                (old != new).then(|| Difference { id: id_at(page, place), old, new })
            })
        })
    }
}

impl<T: Clone> ByMeter<T> {
    /// The value of a meter, to change it.
    pub fn get_mut(&mut self, id: &MeterId) -> Option<&mut T> {
        self.place_mut(*id)?.as_mut()
    }

    /// Gives a meter this value.
    pub fn insert(&mut self, id: MeterId, value: T) {
        let (page, place) = locate(id);
        let page = self.pages.entry(page).or_insert_with(|| Arc::new(std::array::from_fn(|_| None)));
        if let Some(place) = Arc::make_mut(page).get_mut(place) {
            self.len += usize::from(place.replace(value).is_none());
        }
    }

    /// Takes the value of a meter away.
    pub fn remove(&mut self, id: &MeterId) -> Option<T> {
        let (removed, (page, _)) = (self.place_mut(*id)?.take()?, locate(*id));
        self.len -= 1;
        if self.pages.get(&page).is_some_and(|page| page.iter().all(Option::is_none)) {
            self.pages.remove(&page);
        }
        Some(removed)
    }

    /// Copies no shared page for a meter without a value.
    fn place_mut(&mut self, id: MeterId) -> Option<&mut Option<T>> {
        self.get(&id)?;
        let (page, place) = locate(id);
        Arc::make_mut(self.pages.get_mut(&page)?).get_mut(place)
    }
}

impl<T> Default for ByMeter<T> {
    fn default() -> Self {
        Self { pages: OrdMap::new(), len: 0 }
    }
}

impl<T: Clone> FromIterator<(MeterId, T)> for ByMeter<T> {
    fn from_iter<I: IntoIterator<Item = (MeterId, T)>>(values: I) -> Self {
        let mut all = Self::default();
        values.into_iter().for_each(|(id, value)| all.insert(id, value));
        all
    }
}

impl<T: fmt::Debug> fmt::Debug for ByMeter<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    fn id() -> impl Strategy<Value = MeterId> {
        prop_oneof![0..3_u64, 60..66_u64, 0..5_000_u64, u64::MAX - 2..=u64::MAX].prop_map(MeterId)
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn it_behaves_like_an_ordered_map_and_its_clones_stay_as_they_were(
            rounds in prop::collection::vec(prop::collection::vec((id(), prop::option::of(0..3_u8)), 0..40), 1..6),
            bounds in (id(), id()),
        ) {
            let (mut map, mut model) = (ByMeter::default(), BTreeMap::new());
            for changes in rounds {
                let (old_map, old_model) = (map.clone(), model.clone());
                for (id, value) in changes {
                    if let Some(value) = value {
                        map.insert(id, value);
                        model.insert(id, value);
                    } else {
                        prop_assert_eq!(map.remove(&id), model.remove(&id));
                    }
                }
                prop_assert_eq!(map.len(), model.len());
                prop_assert!(map.iter().eq(model.iter().map(|(id, value)| (*id, value))));
                prop_assert_eq!(&map, &model.clone().into_iter().collect());
                let ids = bounds.0.min(bounds.1)..=bounds.0.max(bounds.1);
                prop_assert!(map.range(ids.clone()).eq(model.range(ids).map(|(id, value)| (*id, value))));
                let all: BTreeSet<_> = old_model.keys().chain(model.keys()).collect();
                let both = all.into_iter().map(|id| Difference { id: *id, old: old_model.get(id), new: model.get(id) });
                prop_assert!(old_map.diff(&map).eq(both.filter(|both| both.old != both.new)));
            }
        }
    }
}
