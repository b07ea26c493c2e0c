//! The new name of a place, and what becomes of the places within it and of the selectors that name it.

use std::collections::{BTreeMap, BTreeSet};

use super::{Place, PlacePath};
use crate::labels::{PLACES, Selector};

/// A place with its new path. Both have the same depth, and it may also come to lie in another place.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rename {
    /// The path that it has.
    pub from: Place,
    /// The path that it gets.
    pub to: Place,
}

/// The places of a plant by which the meaning of a selector is judged.
#[derive(Debug, Clone, Default)]
pub struct KnownPlaces {
    /// The renamed place and the places within it, by their old paths.
    pub inside: BTreeSet<Place>,
    /// The other places that have its old or its new name at a changed level.
    pub namesakes: BTreeSet<Place>,
    /// The places that have the new path already, or lie in it.
    pub at_target: BTreeSet<Place>,
}

impl KnownPlaces {
    /// Notes `place`, if `rename` bears on it.
    pub fn add<Name: AsRef<str> + Default + Clone>(&mut self, rename: &Rename, place: &PlacePath<Name>) {
        let has_name = |(label, old, new): (&str, &str, &str)| [old, new].contains(&place.label(label).unwrap_or(""));
        let places = if rename.from.contains(place) {
            &mut self.inside
        } else if rename.to.contains(place) {
            &mut self.at_target
        } else if rename.changes().any(has_name) {
            &mut self.namesakes
        } else {
            return;
        };
        places.insert(Place::of(place.levels()));
    }
}

impl Rename {
    /// Returns each label whose value changes, with its old and its new value. An empty value is a level that is lacking.
    pub fn changes(&self) -> impl Iterator<Item = (&'static str, &str, &str)> {
        let levels = PLACES.into_iter().zip(self.from.names().zip(self.to.names()));
        levels.map(|(label, (old, new))| (label, old, new)).filter(|(_, old, new)| old != new)
    }

    /// Returns the new path of `place`; `None` if it is not the renamed place or within it.
    pub fn of_place(&self, place: &Place) -> Option<Place> {
        let changed = self.changes().map(|(label, _, new)| (label, new));
        self.from.contains(place).then(|| place.borrowed().with(changed).owned())
    }

    /// Gives `labels` the new path, if they name the renamed place or one within it. Returns whether they do.
    pub fn change_labels(&self, labels: &mut BTreeMap<String, String>) -> bool {
        let is_inside = self.from.contains(&Place::of(&*labels));
        for (label, _, new) in self.changes().filter(|_| is_inside) {
            if new.is_empty() {
                labels.remove(label);
            } else {
                labels.insert(label.to_owned(), new.to_owned());
            }
        }
        is_inside
    }

    /// Returns a selector that selects the same places after the rename as `selector` does before it. `None` if neither its old
    /// nor its new wording does, as where it also selects a namesake.
    pub fn of_selector(&self, selector: &Selector, known: &KnownPlaces) -> Option<Selector> {
        let wordings = [selector.clone(), self.reworded(selector)];
        wordings.into_iter().find(|wording| self.keeps_meaning(selector, wording, known))
    }

    /// Returns the same as [`Self::of_selector`], or else a selector that keeps out a namesake by naming the places above.
    pub fn of_selector_narrowed(&self, selector: &Selector, known: &KnownPlaces) -> Option<Selector> {
        self.of_selector(selector, known).or_else(|| {
            let selected = known.inside.iter().chain(&known.namesakes).find(|place| selects(selector, place))?;
            let above = selected.top(self.from.depth().saturating_sub(1));
            let missing = above.levels().filter(|(label, _)| selector.names().all(|named| named != *label));
            let terms = missing.map(owned_term).chain(selector.terms().map(owned_term));
            let narrowed: Selector = terms.collect();
            let wordings = [self.reworded(&narrowed), narrowed];
            wordings.into_iter().find(|wording| self.keeps_meaning(selector, wording, known))
        })
    }

    /// Whether `selector` names only levels above the renamed place, and so is about the places that it leaves or enters.
    pub fn is_above(&self, selector: &Selector) -> bool {
        let own_and_lower = PLACES.get(self.from.depth().saturating_sub(1)..).unwrap_or_default();
        selector.names().all(|label| !own_and_lower.contains(&label))
    }

    /// Returns `selector` with the new name in each term that has the old one.
    fn reworded(&self, selector: &Selector) -> Selector {
        let term = |(label, value): (&str, &str)| {
            let change = self.changes().find(|change| (change.0, change.1) == (label, value) && !change.2.is_empty());
            (label.to_owned(), change.map_or(value, |(.., new)| new).to_owned())
        };
        selector.terms().map(term).collect()
    }

    fn keeps_meaning(&self, before: &Selector, after: &Selector, known: &KnownPlaces) -> bool {
        let is_kept = |place: &Place| {
            selects(before, place) == selects(after, &self.of_place(place).unwrap_or_else(|| place.clone()))
        };
        // Where the meters have the new name already, a selector that follows them is meant for the whole place.
        let has_followed = |place: &Place| selects(before, place) && selects(after, place);
        let keeps_inside = known.inside.iter().all(is_kept) || known.at_target.iter().any(has_followed);
        keeps_inside && (before == after || known.namesakes.iter().all(is_kept))
    }
}

fn owned_term((label, value): (&str, &str)) -> (String, String) {
    (label.to_owned(), value.to_owned())
}

/// Whether `place` meets those terms of `selector` that are about places.
fn selects(selector: &Selector, place: &Place) -> bool {
    selector.selects_where(|label| PLACES.contains(&label), |label| place.label(label))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn place(text: &str) -> Place {
        Place::of(text.parse::<Selector>().expect("labels").terms())
    }

    fn known(rename: &Rename, places: &[Place]) -> KnownPlaces {
        let mut known = KnownPlaces::default();
        places.iter().for_each(|place| known.add(rename, place));
        known
    }

    #[test]
    fn a_selector_follows_unless_it_also_means_a_namesake() {
        let rename = Rename { from: place("community=Elm,building=3"), to: place("community=Elm,building=4") };
        let follow = |text: &str, other: &str| {
            let known = known(&rename, &[place("community=Elm,building=3,household=1"), place(other)]);
            let selector = text.parse().expect("a selector");
            [rename.of_selector(&selector, &known), rename.of_selector_narrowed(&selector, &known)]
                .map(|followed| followed.map_or("-".to_owned(), |selector| selector.to_string()))
        };
        assert_eq!(follow("building=3,class=shop", "community=Oak,building=1"), ["building=4,class=shop"; 2]);
        assert_eq!(follow("community=Elm,building=3", "community=Oak,building=3"), ["community=Elm,building=4"; 2]);
        assert_eq!(follow("community=Oak,building=3", "community=Oak,building=3"), ["community=Oak,building=3"; 2]);
        assert_eq!(follow("building=*", "community=Oak,building=3"), ["building=*"; 2]);
        assert_eq!(follow("building=3", "community=Oak,building=3"), ["-"; 2]);
        assert_eq!(follow("building=3*", "community=Oak,building=1"), ["-"; 2]);
        assert_eq!(follow("building=3", "community=Oak,building=4"), ["-", "community=Elm,building=4"]);
        assert_eq!(follow("building=4", "community=Oak,building=4"), ["-", "community=Oak,building=4"]);
    }

    fn places() -> impl Strategy<Value = Place> {
        proptest::array::uniform3(proptest::sample::select(vec!["", "a", "ab", "b"]))
            .prop_map(|[station, building, household]| PlacePath(["", station, "", building, "", household]).owned())
    }

    proptest! {
        #[test]
        fn a_followed_selector_selects_the_same_places(
            plant in proptest::collection::vec(places(), 1..8),
            depth in proptest::sample::select(vec![2, 4, 6]),
            target in places(),
            named in places(),
            suffix in proptest::sample::select(vec!["", "*"]),
        ) {
            let rename = Rename { from: plant.first().expect("a place").top(depth), to: target.top(depth) };
            let known = known(&rename, &plant);
            let is_rename = rename.from.depth() == depth && rename.to.depth() == depth && known.at_target.is_empty();
            let selector: Selector = named.levels().map(|(label, name)| (label.to_owned(), format!("{name}{suffix}"))).collect();
            if let Some(followed) = rename.of_selector(&selector, &known).filter(|_| is_rename) {
                for place in &plant {
                    let renamed = rename.of_place(place).unwrap_or_else(|| place.clone());
                    prop_assert_eq!(place.is_selected_by(&selector), renamed.is_selected_by(&followed));
                }
            }
        }
    }
}
