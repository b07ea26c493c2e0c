//! Places: where a meter or a household is. A place is a whole path, since other buildings have a flat with the same number.
//!
//! ```text
//!   depth   0       1        2         3           4          5      6
//!           plant   region   station   community   building   unit   home
//! ```

mod keys;
mod rename;

use std::collections::HashMap;

pub use keys::{PlaceKey, content_id, push_sort_key};
pub use rename::{KnownPlaces, Rename};

use crate::labels::{BUILDING_LABELS, PLACES, Selector};
use message_codes::Message;
use message_codes::coded;

/// The depth of a station.
pub const STATION: usize = 2;
/// The depth of a community.
pub const COMMUNITY: usize = 3;
/// The depth of a building.
pub const BUILDING: usize = BUILDING_LABELS.len();
/// The depth of a unit, which is an entrance of a building.
pub const UNIT: usize = 5;
/// The depth of a home, the lowest place.
pub const HOME: usize = PLACES.len();

/// The values of the labels [`PLACES`]; empty for a level that the place lacks. A place sorts before all places within it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct PlacePath<Name>(pub [Name; HOME]);

/// A place that owns its names.
pub type Place = PlacePath<String>;
/// A place that borrows its names.
pub type PlaceRef<'a> = PlacePath<&'a str>;

impl Place {
    /// Returns the place that `labels` name. Other labels are ignored.
    pub fn of(labels: impl IntoIterator<Item = (impl AsRef<str>, impl AsRef<str>)>) -> Self {
        let mut place = Self::default();
        for (label, name) in labels {
            if let Some(level) = place.level_mut(label.as_ref()) {
                name.as_ref().clone_into(level);
            }
        }
        place
    }

    /// Parses a selector by labels of places. An empty one selects all.
    pub fn selector(text: &str) -> Result<Selector, Message> {
        let selector: Selector = if text.is_empty() { Selector::from_iter([]) } else { text.parse()? };
        selector.names().try_for_each(Self::check_label)?;
        Ok(selector)
    }

    /// Refuses a label that names no level.
    pub fn check_label(label: &str) -> Result<(), Message> {
        if PLACES.contains(&label) {
            Ok(())
        } else {
            Err(coded!(error::PlaceLabelUnknown { label, places: PLACES.join(", ") }))
        }
    }

    /// Borrows its names.
    pub fn borrowed(&self) -> PlaceRef<'_> {
        PlacePath(self.0.each_ref().map(String::as_str))
    }
}

impl<'a> PlaceRef<'a> {
    /// Returns the place with `labels` instead of its own.
    #[must_use]
    pub fn with(mut self, labels: impl IntoIterator<Item = (&'a str, &'a str)>) -> Self {
        for (label, name) in labels {
            if let Some(level) = self.level_mut(label) {
                *level = name;
            }
        }
        self
    }

    /// Copies its names.
    pub fn owned(&self) -> Place {
        PlacePath(self.0.map(str::to_owned))
    }
}

impl<Name: AsRef<str> + Default + Clone> PlacePath<Name> {
    fn names(&self) -> impl DoubleEndedIterator<Item = &str> + ExactSizeIterator {
        self.0.iter().map(Name::as_ref)
    }

    fn level_mut(&mut self, label: &str) -> Option<&mut Name> {
        PLACES.iter().zip(&mut self.0).find(|(level, _)| **level == label).map(|(_, name)| name)
    }

    /// Returns its name at the level `label`, if it has one.
    pub fn label(&self, label: &str) -> Option<&str> {
        self.levels().find(|(level, _)| *level == label).map(|(_, name)| name)
    }

    /// Returns the levels that it has with their names, from the top.
    pub fn levels(&self) -> impl DoubleEndedIterator<Item = (&'static str, &str)> {
        PLACES.into_iter().zip(self.names()).filter(|(_, name)| !name.is_empty())
    }

    /// Returns the labels that name it.
    pub fn labels(&self) -> HashMap<String, String> {
        self.levels().map(|(level, name)| (level.to_owned(), name.to_owned())).collect()
    }

    /// Returns its names as one text: `Elm / 3 / 401`.
    pub fn path(&self) -> String {
        self.levels().map(|(_, name)| name).collect::<Vec<_>>().join(" / ")
    }

    /// Whether it has the label `household`.
    pub fn is_home(&self) -> bool {
        self.depth() == HOME
    }

    /// Whether it has the label `building`.
    pub fn has_building(&self) -> bool {
        self.label("building").is_some()
    }

    /// Returns a selector for at least all that is in its building.
    pub fn building_selector(&self) -> Selector {
        self.top(BUILDING).to_selector()
    }

    /// Returns its labels as a selector, from the top. Where it lacks a level, that selects other places too.
    pub fn to_selector(&self) -> Selector {
        self.levels().map(|(level, name)| (level.to_owned(), name.to_owned())).collect()
    }

    /// Whether its labels meet every term of `selector`.
    pub fn is_selected_by(&self, selector: &Selector) -> bool {
        selector.selects_by(|label| self.label(label))
    }

    /// Returns the place of its first `depth` levels.
    #[must_use]
    pub fn top(&self, depth: usize) -> Self {
        let mut top = self.clone();
        top.0.iter_mut().skip(depth).for_each(|name| *name = Name::default());
        top
    }

    /// Returns the number of levels down to its lowest label; 0 for the plant.
    pub fn depth(&self) -> usize {
        self.names().rposition(|name| !name.is_empty()).map_or(0, |lowest| lowest + 1)
    }

    /// Returns the place that it is directly within; `None` for the plant.
    pub fn parent(&self) -> Option<Self> {
        Some(self.top(self.depth().checked_sub(1)?))
    }

    /// Returns the lowest place that both are, or lie in.
    #[must_use]
    pub fn shared_with(&self, other: &Self) -> Self {
        self.top(self.names().zip(other.names()).take_while(|(own, other)| own == other).count())
    }

    /// Whether `inner` is this place, or lies in it.
    pub fn contains(&self, inner: &PlacePath<impl AsRef<str>>) -> bool {
        self.names().zip(&inner.0).take(self.depth()).all(|(own, other)| own == other.as_ref())
    }

    /// Whether it is below `outer`. Nothing is within the place that has no label.
    pub fn is_within(&self, outer: &Self) -> bool {
        outer.depth() > 0 && self.depth() > outer.depth() && outer.contains(self)
    }

    /// Whether it is above the buildings, as a station is.
    pub fn is_network(&self) -> bool {
        (1..BUILDING).contains(&self.depth())
    }

    /// Returns itself, and every place above it. The last one is the plant.
    pub fn lineage(&self) -> impl Iterator<Item = Self> + use<Name> {
        std::iter::successors(Some(self.clone()), Self::parent)
    }

    /// Returns the places above it, the nearest first.
    pub fn above(&self) -> impl Iterator<Item = Self> + use<Name> {
        self.lineage().skip(1)
    }
}
