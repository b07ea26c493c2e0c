//! Finds places by the words of their paths.

use std::collections::HashMap;

use protocol::api::admin as api;
use raft_store::state::plant::Selector;
use raft_store::state::registry::{Meter, PLACES, Registry};

const FOUND_MAX: usize = 20;
/// Further words are ignored.
const WORDS_MAX: usize = 16;

type Path<'a> = [Option<&'a str>; PLACES.len()];

/// A number has to stand alone: 12 is not in 112.
fn has_word(name: &str, word: &str) -> bool {
    let is_number = word.bytes().all(|digit| digit.is_ascii_digit());
    if is_number {
        name.split(|it: char| !it.is_ascii_digit()).any(|number| number == word)
    } else {
        name.contains(word)
    }
}

/// The outermost places whose paths have all words of `text`.
pub fn find(registry: &Registry, text: &str) -> api::ListPlacesReply {
    let text = text.to_lowercase();
    let words = text.split(|it: char| it.is_whitespace() || "/,".contains(it)).filter(|word| !word.is_empty());
    let words = Vec::from_iter(words.take(WORDS_MAX));
    // A bit for each word that a name has.
    let words_in = |name: &str| {
        let name = name.to_lowercase();
        words.iter().fold(0_u32, |bits, word| bits << 1 | u32::from(has_word(&name, word)))
    };
    let (mut known, mut found) = (HashMap::new(), Vec::<Path<'_>>::new());
    for meter in registry.meters.values() {
        let (mut path, mut missing): (Path<'_>, u32) = (path_of(registry, meter), (1 << words.len()) - 1);
        for level in &mut path {
            *level = level.filter(|_| missing != 0);
            missing &= !level.map_or(0, |name| *known.entry(name).or_insert_with(|| words_in(name)));
        }
        if missing == 0 && path != Path::default() && !found.contains(&path) {
            found.push(path);
        }
        if found.len() == FOUND_MAX {
            break;
        }
    }
    found.sort_by_key(|path| path.iter().rposition(Option::is_some));
    api::ListPlacesReply { places: found.iter().map(place).collect(), ..Default::default() }
}

/// Reads the labels once.
fn path_of<'a>(registry: &'a Registry, meter: &'a Meter) -> Path<'a> {
    let mut path = Path::default();
    for (label, name) in registry.labels(meter) {
        if let Some((_, level)) = PLACES.iter().zip(&mut path).find(|(level, _)| **level == label) {
            *level = Some(name);
        }
    }
    path
}

fn place(path: &Path<'_>) -> api::Place {
    let levels =
        || PLACES.iter().zip(path).filter_map(|(label, name)| Some(((*label).to_owned(), (*name)?.to_owned())));
    api::Place {
        name: levels().next_back().unwrap_or_default().1,
        selector: Selector::from_iter(levels()).to_string(),
        labels: levels().collect(),
        ..Default::default()
    }
}

#[cfg(test)]
mod tests {
    use protocol::meter::MeterId;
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
}
