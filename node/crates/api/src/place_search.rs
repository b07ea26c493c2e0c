//! Finds places by the words of their paths.

use std::borrow::Cow;

use api_messages::admin as api;
use base::spelling::Spellings;
use metering_model::place::PlaceRef;
use plant_state::registry::{MeterPlaces, PLACES, Registry};

const FOUND_MAX: usize = 20;
/// Further words are ignored.
const WORDS_MAX: usize = 16;

/// A number has to stand alone: 12 is not in 112.
fn has_word(name: &str, word: &Spellings) -> bool {
    let typed = word.text().as_bytes();
    if typed.iter().all(u8::is_ascii_digit) {
        name.as_bytes().split(|it| !it.is_ascii_digit()).any(|number| number == typed)
    } else {
        word.is_in(name)
    }
}

/// The outermost places whose paths have all words of `text`.
pub fn find(registry: &Registry, text: &str) -> api::ListPlacesReply {
    let words = text.split(|it: char| it.is_whitespace() || "/,".contains(it)).filter(|word| !word.is_empty());
    let words = Vec::from_iter(words.take(WORDS_MAX).map(Spellings::of));
    // A bit for each word that a name has.
    let words_in = |name: &str| {
        let is_lowercase = name.bytes().all(|byte| byte.is_ascii() && !byte.is_ascii_uppercase());
        let name = if is_lowercase { Cow::Borrowed(name) } else { Cow::Owned(name.to_lowercase()) };
        words.iter().fold(0_u32, |bits, word| bits << 1 | u32::from(has_word(&name, word)))
    };
    let mut found = Vec::<PlaceRef<'_>>::new();
    // Most names are those of the meter before.
    let (mut paths, mut last) = (MeterPlaces::new(registry), [("", 0); PLACES.len()]);
    for meter in registry.meters.values() {
        let (mut path, mut missing) = (paths.of(meter), (1_u32 << words.len()) - 1);
        for (level, (last_name, bits)) in path.0.iter_mut().zip(&mut last) {
            if missing == 0 {
                *level = "";
            }
            if std::mem::replace(last_name, *level) != *level {
                *bits = if level.is_empty() { 0 } else { words_in(level) };
            }
            missing &= !*bits;
        }
        if missing == 0 && path != PlaceRef::default() && !found.contains(&path) {
            found.push(path);
        }
        if found.len() == FOUND_MAX {
            break;
        }
    }
    found.sort_by_key(PlaceRef::depth);
    api::ListPlacesReply { places: found.iter().map(place).collect(), ..Default::default() }
}

fn place(path: &PlaceRef<'_>) -> api::Place {
    api::Place {
        name: path.levels().next_back().unwrap_or_default().1.to_owned(),
        selector: path.to_selector().to_string(),
        labels: path.labels(),
        ..Default::default()
    }
}

#[cfg(test)]
mod tests {
    use metering_model::meter::MeterId;
    use status::testing;

    use super::*;

    #[test]
    fn the_outermost_place_with_all_words_is_found_once() {
        let mut registry = testing::cluster_of_three().registry;
        for (meter, building, household) in [(1, "12", "301"), (2, "12", "302"), (3, "112", "12")] {
            let labels = [("community", "Rose Garden"), ("building", building), ("household", household)].into();
            registry.change_meter(MeterId(meter), |meter| meter.labels = labels);
        }
        let found = |text| Vec::from_iter(find(&registry, text).places.into_iter().map(|place| place.name));
        assert_eq!(found("garden"), ["Rose Garden"]);
        assert_eq!(found("GARD / 12 / 302"), ["302"]);
        let twelve = find(&registry, "12").places;
        assert_eq!(Vec::from_iter(twelve.iter().map(|place| place.labels.len())), [2, 3], "a building, then a home");
        assert!(found("30").is_empty() && found(" / ").is_empty());
    }

    #[test]
    fn capitals_and_accents_are_ignored() {
        let mut registry = testing::cluster_of_three().registry;
        for (meter, community) in [(1, "Östring"), (2, "ЮГ"), (3, "ostring")] {
            registry.change_meter(MeterId(meter), |meter| meter.labels = [("community", community)].into());
        }
        let found = |text| Vec::from_iter(find(&registry, text).places.into_iter().map(|place| place.name));
        assert_eq!([found("öst"), found("OEST"), found("ost")], [["Östring", "ostring"]; 3]);
        assert_eq!(found("юг"), ["ЮГ"]);
    }
}
