//! The places of many meters, each from its region down to its household.

use protocol::meter::LineId;
use raft_store::state::registry::{Meter, PLACES, Registry};

/// The names of a meter's places, in the order of [`PLACES`].
pub type PlacePath<'a> = [Option<&'a str>; PLACES.len()];

/// Reads a line's labels once for all its meters that come in a row.
pub struct PlacePaths<'a> {
    registry: &'a Registry,
    last_line: Option<LineId>,
    of_last_line: PlacePath<'a>,
}

impl<'a> PlacePaths<'a> {
    pub fn new(registry: &'a Registry) -> Self {
        Self { registry, last_line: None, of_last_line: PlacePath::default() }
    }

    pub fn of(&mut self, meter: &'a Meter) -> PlacePath<'a> {
        if self.last_line.replace(meter.line) != Some(meter.line) {
            let labels = self.registry.lines.get(&meter.line).into_iter().flat_map(|line| &line.spec.labels);
            let labels = labels.map(|(label, name)| (label.as_str(), name.as_str()));
            self.of_last_line = with_labels(PlacePath::default(), labels);
        }
        with_labels(self.of_last_line, meter.labels.iter())
    }
}

fn with_labels<'a>(mut path: PlacePath<'a>, labels: impl Iterator<Item = (&'a str, &'a str)>) -> PlacePath<'a> {
    for (label, name) in labels {
        if let Some((_, level)) = PLACES.iter().zip(&mut path).find(|(level, _)| **level == label) {
            *level = Some(name);
        }
    }
    path
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use protocol::meter::MeterId;

    use super::*;
    use crate::place_index::tests::plants;

    proptest! {
        #[test]
        fn a_path_has_the_labels_of_its_meter_whichever_meter_came_before(
            state in plants(),
            ids in proptest::collection::vec(1..=3_u64, 8),
        ) {
            let (registry, mut paths) = (&state.registry, PlacePaths::new(&state.registry));
            for id in ids {
                let meter = registry.meters.get(&MeterId(id)).expect("the plant has three meters");
                assert_eq!(paths.of(meter), PLACES.map(|label| registry.label(meter, label)));
            }
        }
    }
}
