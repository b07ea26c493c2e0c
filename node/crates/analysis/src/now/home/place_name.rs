//! How a sentence names a place.

use billing::Place;

/// Returns the word for the level of `place`, and its name there. Two labels are not the words that people use.
pub(super) fn level_and_name(place: &Place) -> Option<(&str, &str)> {
    let (label, name) = place.levels().last()?;
    let level = match label {
        "unit" => "entrance",
        "household" => "flat",
        other => other,
    };
    Some((level, name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entrance_and_a_flat_are_not_called_by_their_labels() {
        for (label, word) in [("building", "building"), ("unit", "entrance"), ("household", "flat")] {
            assert_eq!(level_and_name(&Place::of([(label, "2")])), Some((word, "2")));
        }
    }
}
