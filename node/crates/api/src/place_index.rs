//! Finds the meters of a place without looking at all meters.
//!
//! A meter has the places of its line unless it has its own. The index knows which kinds of place the meters of each line have
//! themselves: for all other kinds, one look at the line answers for all its meters.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, PoisonError};

use metering_model::meter::LineId;
use plant_state::plant::Selector;
use plant_state::registry::{Line, Meter, Meters, PLACES, Registry};
use status::silent_meters::ListedMeter;

/// Areas whose indexes are kept.
const AREAS_MAX: usize = 32;

/// One index for each area that somebody has. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct PlaceIndexes {
    by_area: Arc<Mutex<HashMap<String, Arc<PlaceIndex>>>>,
}

impl PlaceIndexes {
    /// The index of `registry`, which is what users of `area` see. Only meters that have changed are looked at.
    pub fn of(&self, area: String, registry: &Registry) -> Arc<PlaceIndex> {
        let mut by_area = self.by_area.lock().unwrap_or_else(PoisonError::into_inner);
        if by_area.len() > AREAS_MAX {
            by_area.clear();
        }
        let index = by_area.entry(area).or_default();
        if !index.meters.ptr_eq(&registry.meters) {
            Arc::make_mut(index).update(registry);
        }
        Arc::clone(index)
    }
}

#[derive(Debug, Clone, Default)]
pub struct PlaceIndex {
    meters: Meters,
    lines: BTreeMap<LineId, LineMeters>,
}

#[derive(Debug, Clone, Copy, Default)]
pub struct LineMeters {
    pub count: u32,
    /// For each kind of place, how many of them have their own.
    with_own: [u32; PLACES.len()],
}

impl LineMeters {
    /// Whether it is known that they all have this label from their line.
    pub fn inherit(&self, label: &str) -> bool {
        label == "line" || PLACES.iter().zip(self.with_own).any(|(place, own)| own == 0 && *place == label)
    }
}

#[derive(Debug)]
pub struct SilentOfLine<'a> {
    pub line: &'a Line,
    /// All meters of the line.
    pub meters: LineMeters,
    pub selected: Vec<&'a ListedMeter>,
}

impl PlaceIndex {
    fn update(&mut self, registry: &Registry) {
        let before = std::mem::replace(&mut self.meters, registry.meters.clone());
        for change in before.diff(&registry.meters) {
            change.old.into_iter().for_each(|old| self.count(old, -1));
            change.new.into_iter().for_each(|new| self.count(new, 1));
        }
    }

    fn count(&mut self, meter: &Meter, step: i32) {
        let line = self.lines.entry(meter.line).or_default();
        line.count = line.count.saturating_add_signed(step);
        for (label, _) in meter.labels.iter() {
            if let Some((_, own)) = PLACES.iter().zip(&mut line.with_own).find(|(place, _)| **place == label) {
                *own = own.saturating_add_signed(step);
            }
        }
        if line.count == 0 {
            self.lines.remove(&meter.line);
        }
    }

    /// The lines on which `selector` may select meters.
    pub fn lines<'a>(&self, registry: &'a Registry, selector: Option<&Selector>) -> Vec<(&'a Line, LineMeters)> {
        let alone = |name: &str, value: &str| Selector::from_iter([(name.to_owned(), value.to_owned())]);
        let terms = selector.into_iter().flat_map(Selector::terms);
        let terms: Vec<_> = terms.map(|(name, value)| (name, alone(name, value))).collect();
        let lines = registry.lines.values().filter_map(|line| Some((line, *self.lines.get(&line.id)?)));
        lines
            .filter(|(line, meters)| {
                terms.iter().all(|(name, term)| !meters.inherit(name) || line.is_selected_by(term))
            })
            .collect()
    }

    /// The meters that `selector` selects, line by line.
    pub fn selected<'a>(
        &self,
        registry: &'a Registry,
        selector: &'a Selector,
    ) -> impl Iterator<Item = &'a Meter> + use<'a> {
        let meters = self.lines(registry, Some(selector)).into_iter().flat_map(|(line, _)| registry.meters_of(line.id));
        meters.filter(|meter| registry.is_selected(meter, selector))
    }

    /// Those of `silent` that `selector` selects, in their order. Where a line decides for all its meters, none is looked at.
    pub fn selected_silent<'a>(
        &'a self,
        registry: &'a Registry,
        selector: Option<&'a Selector>,
        silent: &'a [ListedMeter],
    ) -> impl Iterator<Item = SilentOfLine<'a>> {
        let lines = self.lines(registry, selector).into_iter();
        let lines: BTreeMap<_, _> = lines.map(|(line, meters)| (line.id, (line, meters))).collect();
        silent.chunk_by(|one, next| one.why.line == next.why.line).filter_map(move |silent| {
            let (line, meters) = *lines.get(&silent.first()?.meter.line)?;
            let selector = selector.filter(|selector| !selector.names().all(|name| meters.inherit(name)));
            let is_selected =
                |it: &&ListedMeter| selector.is_none_or(|selector| registry.is_selected(&it.meter, selector));
            Some(SilentOfLine { line, meters, selected: silent.iter().filter(is_selected).collect() })
        })
    }
}

#[cfg(test)]
pub(super) mod tests {
    use metering_model::meter::MeterId;
    use plant_state::State;
    use proptest::prelude::*;
    use status::testing;

    use super::*;

    fn labels() -> impl Strategy<Value = BTreeMap<String, String>> {
        proptest::collection::btree_map("station|building|unit", "1|2", 0..3)
    }

    /// Three lines and three meters, each with any places.
    pub fn plants() -> impl Strategy<Value = State> {
        proptest::collection::vec((labels(), labels()), 3).prop_map(|labels| {
            let mut state = testing::cluster_of_three();
            for (id, (of_line, of_meter)) in (1..).zip(labels) {
                state.registry.lines.get_mut(&LineId(id)).expect("it is there").spec.labels =
                    of_line.into_iter().collect();
                state.registry.change_meter(MeterId(id), |meter| meter.labels = (&of_meter).into());
            }
            state
        })
    }

    pub const SELECTORS: &str = "(station=1|line=l1|name=m[*2])(,building=[*2])?";

    proptest! {
        #[test]
        fn the_index_finds_what_a_look_at_all_meters_finds_also_after_changes(
            states in proptest::collection::vec(plants(), 3),
            text in SELECTORS,
        ) {
            let (indexes, selector): (_, Selector) = (PlaceIndexes::default(), text.parse().expect("a selector"));
            for State { registry, .. } in &states {
                let mut found: Vec<_> = indexes.of(String::new(), registry).selected(registry, &selector).collect();
                found.sort_by_key(|meter| meter.id);
                let all: Vec<_> = registry.all_meters().filter(|meter| registry.is_selected(meter, &selector)).collect();
                assert_eq!(found, all);
            }
        }
    }
}
