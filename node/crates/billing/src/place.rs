//! Where a meter or a household is: the whole path, since other buildings have a flat with the same number.

use std::collections::{BTreeMap, HashMap};

use protocol::coded;
use protocol::codes::Message;
use protocol::labels::PLACES;
use protocol::labels::Selector;
use sha2::{Digest as _, Sha256};

use crate::input;

pub type Labels = BTreeMap<String, String>;
/// The key of a place. It is stored in the database, so how it is made never changes.
pub type PlaceKey = [u8; 16];

/// The numbers of levels down to a building and to a unit.
pub const BUILDING: usize = protocol::labels::BUILDING_LABELS.len();
pub(crate) const UNIT: usize = 5;
/// The bytes of a path that decide its order.
const SORTED_BYTES: usize = 160;

/// The values of the labels [`PLACES`]; empty where there is none.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Place(pub [String; PLACES.len()]);

impl Place {
    pub fn of(labels: impl IntoIterator<Item = (impl AsRef<str>, impl AsRef<str>)>) -> Self {
        let mut place = Self::default();
        for (name, value) in labels {
            if let Some((_, level)) = PLACES.iter().zip(&mut place.0).find(|(level, _)| **level == name.as_ref()) {
                value.as_ref().clone_into(level);
            }
        }
        place
    }

    /// Refuses other labels, and a place without a building or a household.
    pub fn parse(labels: &HashMap<String, String>) -> Result<Self, Message> {
        labels.keys().try_for_each(|label| Self::check_label(label))?;
        let mut place = Self::of(labels);
        for (name, value) in PLACES.iter().zip(&mut place.0) {
            *value = input::text(name, value)?;
        }
        if place.is_home() || place.has_building() {
            Ok(place)
        } else {
            Err(coded!(error::BillingFieldMissing { field: "household" }))
        }
    }

    /// Parses a selector by labels of places. An empty one selects all.
    pub fn selector(text: &str) -> Result<Selector, Message> {
        let selector: Selector = if text.is_empty() { Selector::from_iter([]) } else { text.parse()? };
        selector.names().try_for_each(Self::check_label)?;
        Ok(selector)
    }

    pub fn check_label(label: &str) -> Result<(), Message> {
        if PLACES.contains(&label) {
            Ok(())
        } else {
            Err(coded!(error::PlaceLabelUnknown { label, places: PLACES.join(", ") }))
        }
    }

    pub fn label(&self, name: &str) -> Option<&str> {
        self.levels().find(|(level, _)| *level == name).map(|(_, value)| value)
    }

    /// Returns the levels that it has, from the top.
    pub fn levels(&self) -> impl Iterator<Item = (&'static str, &str)> {
        PLACES.into_iter().zip(self.0.iter().map(String::as_str)).filter(|(_, value)| !value.is_empty())
    }

    pub fn labels(&self) -> HashMap<String, String> {
        self.levels().map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }

    pub fn path(&self) -> String {
        self.levels().map(|(_, value)| value).collect::<Vec<_>>().join(" / ")
    }

    pub fn is_home(&self) -> bool {
        self.label("household").is_some()
    }

    pub fn has_building(&self) -> bool {
        self.label("building").is_some()
    }

    /// Returns a selector for at least all that is in its building.
    pub fn building_selector(&self) -> Selector {
        self.top(BUILDING).labels().into_iter().collect()
    }

    /// Returns its labels as a selector, from the top. Where it lacks a level, that selects other places too.
    pub fn to_selector(&self) -> Selector {
        self.levels().map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }

    pub fn is_selected_by(&self, selector: &Selector) -> bool {
        selector.selects_by(|name| self.label(name))
    }

    /// Returns its first `levels` levels.
    pub fn top(&self, levels: usize) -> Self {
        let mut top = self.clone();
        top.0.iter_mut().skip(levels).for_each(String::clear);
        top
    }

    /// The number of levels down to its lowest label; 0 for the plant.
    pub fn depth(&self) -> usize {
        self.0.iter().rposition(|value| !value.is_empty()).map_or(0, |lowest| lowest + 1)
    }

    /// The place that it is directly within.
    pub fn parent(&self) -> Option<Self> {
        Some(self.top(self.depth().checked_sub(1)?))
    }

    /// Whether it is below `outer`. Nothing is within the place that has no label.
    pub fn is_within(&self, outer: &Self) -> bool {
        let depth = outer.depth();
        depth > 0 && self.depth() > depth && self.0.iter().zip(&outer.0).take(depth).all(|(own, outer)| own == outer)
    }

    /// Whether it is above the buildings, as a station is.
    pub fn is_network(&self) -> bool {
        (1..BUILDING).contains(&self.depth())
    }

    /// Returns itself, and every place above it.
    pub fn lineage(&self) -> impl Iterator<Item = Self> + use<> {
        std::iter::successors(Some(self.clone()), Self::parent)
    }

    /// Returns a shorter [`Self::key`], which is stored too.
    pub fn id(&self) -> u64 {
        content_id(self.0.iter().map(String::as_str))
    }

    /// The places that are charged together share it. A place without a building is on its own.
    pub fn building_key(&self) -> PlaceKey {
        if self.has_building() { self.top(BUILDING).key() } else { self.key() }
    }

    pub fn key(&self) -> PlaceKey {
        digest(self.0.iter().map(String::as_str))
    }

    /// Returns the key of the statement of an account.
    pub fn statement_key(&self, account: &str) -> String {
        let digest = digest(self.0.iter().map(String::as_str).chain([account]));
        digest.iter().take(8).map(|byte| format!("{byte:02x}")).collect()
    }

    /// Bytes that sort flat 9 before flat 10, and differ for different places.
    pub fn sort_key(&self) -> Vec<u8> {
        let mut key = Vec::new();
        for level in &self.0 {
            push_sort_key(&mut key, level);
            key.push(0);
        }
        if key.len() > SORTED_BYTES {
            key.truncate(SORTED_BYTES);
            key.extend(self.key());
        }
        key
    }
}

/// Appends bytes that put 9 before 10.
pub fn push_sort_key(key: &mut Vec<u8>, name: &str) {
    for run in name.as_bytes().chunk_by(|one, next| one.is_ascii_digit() == next.is_ascii_digit()) {
        if run.first().is_some_and(u8::is_ascii_digit) {
            key.extend([b'0', u8::try_from(run.len()).unwrap_or(u8::MAX)]);
        }
        key.extend(run);
    }
}

/// Returns an id for what these texts describe. Stored in the database: how it is made never changes.
pub fn content_id<'a>(texts: impl IntoIterator<Item = &'a str>) -> u64 {
    // 63 bits: MariaDB uses no index for a list of numbers of which only some fit a signed BIGINT.
    u64::from_be_bytes(*digest(texts.into_iter()).first_chunk().expect("a key has 16 bytes")) >> 1
}

fn digest<'a>(texts: impl Iterator<Item = &'a str>) -> PlaceKey {
    let hash = texts.fold(Sha256::new(), |hash, text| hash.chain_update(text).chain_update([0])).finalize();
    *hash.first_chunk().expect("SHA-256 has 32 bytes")
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) fn place(building: &str, unit: &str, household: &str) -> Place {
        Place(["", "", "Elm", building, unit, household].map(str::to_owned))
    }

    #[test]
    fn keys_are_those_that_are_stored() {
        // printf '\0\0Elm\0003\0001\000401\0A-7\0' | sha256sum
        assert_eq!(place("3", "1", "401").statement_key("A-7"), "d8d0dfea460ccccc");
        assert_eq!(place("3", "1", "401").building_key(), place("3", "", "").key());
        assert_ne!(place("3", "1", "").key(), place("3", "", "1").key());
        assert_ne!(place("", "", "1").building_key(), place("", "", "2").building_key());
    }

    #[test]
    fn places_sort_by_their_numbers() {
        let places =
            [place("2", "", ""), place("2", "1", "9"), place("2", "1", "10"), place("2a", "", ""), place("10", "", "")];
        assert!(places.is_sorted_by_key(Place::sort_key));
    }
}
