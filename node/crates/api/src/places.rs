//! The tree of places: region, station, community, building, unit, household.
//!
//! ```text
//!   region=north --> station=S1 --> community=garden --> building=12 --> unit=2 --> household=301
//! ```
//!
//! Levels that nobody fills in are left out.

use std::collections::BTreeMap;

use api_messages::admin as api;
use message_codes::coded;
use metering_model::meter::LineId;
use plant_state::State;
use plant_state::plant::Selector;
use plant_state::registry::{Line, Meter, PLACES, Registry};
use status::silent_meters::ListedMeter;
use tonic::Status;

use super::natural_order::NaturalOrder;
use super::place_index::{LineMeters, PlaceIndex, SilentOfLine};
use super::selection::selector;

/// The most places in one answer. A plant with more on one level needs a level between them.
const PLACES_MAX: usize = 10_000;
/// Stands for the labels of all kinds of place.
const ANY_PLACE: &str = "place";

#[derive(Default)]
struct Counts {
    meters: u32,
    silent: u32,
    silent_since: u64,
    lines: u32,
    /// Meters are counted line by line.
    last_line: Option<LineId>,
}

impl Counts {
    /// Without a name and a selector.
    fn message(&self) -> api::Place {
        let Self { meters, silent, silent_since, lines, .. } = *self;
        api::Place { meters, silent, lines, silent_since, ..Default::default() }
    }

    fn add(&mut self, line: LineId, meters: u32) {
        self.meters += meters;
        self.lines += u32::from(self.last_line.replace(line) != Some(line));
    }

    /// `since` is 0 where it is not known.
    fn add_silent(&mut self, since: u64) {
        self.silent += 1;
        if self.silent_since == 0 || (1..self.silent_since).contains(&since) {
            self.silent_since = since;
        }
    }
}

/// By the name of the place; `None`: meters that have no place of this kind.
type Level<'a> = BTreeMap<Option<&'a str>, Counts>;

/// The places directly within `within`.
pub fn within(
    state: &State,
    index: &PlaceIndex,
    within: &str,
    silent: &[ListedMeter],
) -> Result<api::ListPlacesReply, Status> {
    let (registry, selector) = (&state.registry, selector(state, within)?);
    let (label, mut level) = next_level(registry, &index.lines(registry, selector.as_ref()), selector.as_ref());
    for SilentOfLine { line, meters, selected } in index.selected_silent(registry, selector.as_ref(), silent) {
        let (of_line, is_inherited) = (line.spec.labels.get(label).map(String::as_str), meters.inherit(label));
        for ListedMeter { meter, since, .. } in selected {
            let own = if is_inherited { None } else { meter.labels.get(label) };
            level.entry(own.or(of_line)).or_default().add_silent(*since);
        }
    }
    let (meters, silent) = level.values().fold((0, 0), |(meters, silent), at| (meters + at.meters, silent + at.silent));
    let others = level.get(&None).map(Counts::message);
    let unplaced = if selector.is_none() && others.is_some() { count_unplaced(registry) } else { 0 };
    let places: Vec<_> = level.into_iter().filter_map(|(name, counts)| Some((name?, counts))).collect();
    if places.len() > PLACES_MAX {
        return Err(coded!(error::PlacesTooMany { most: PLACES_MAX, label }).invalid_argument());
    }
    let mut places: Vec<_> = places.into_iter().map(|(name, at)| place(selector.as_ref(), label, name, &at)).collect();
    places.sort_by(|a, b| NaturalOrder(&a.name).cmp(&NaturalOrder(&b.name)));
    Ok(api::ListPlacesReply { label: label.to_owned(), places, meters, silent, others, unplaced })
}

/// The meters that have no place of any kind.
fn count_unplaced(registry: &Registry) -> u32 {
    let lines =
        registry.lines.values().filter(|line| PLACES.iter().all(|place| !line.spec.labels.contains_key(*place)));
    let unplaced = lines.flat_map(|line| registry.meters_of(line.id)).filter(|meter| lacks(registry, meter, ANY_PLACE));
    u32::try_from(unplaced.count()).unwrap_or(u32::MAX)
}

/// Whether neither `meter` nor its line has `label`, which may be [`ANY_PLACE`].
pub fn lacks(registry: &Registry, meter: &Meter, label: &str) -> bool {
    let is_absent = |label: &str| registry.label(meter, label).is_none();
    if label == ANY_PLACE { PLACES.into_iter().all(is_absent) } else { is_absent(label) }
}

/// The first kind of place below those that `within` names that any of its meters has; empty: there is none.
fn next_level<'a>(
    registry: &'a Registry,
    lines: &[(&'a Line, LineMeters)],
    within: Option<&Selector>,
) -> (&'static str, Level<'a>) {
    let named = within.into_iter().flat_map(Selector::names).filter_map(|name| PLACES.iter().position(|p| *p == name));
    let first = named.max().map_or(0, |place| place + 1);
    let counted = |label| (label, count(registry, lines, within, label));
    let mut levels = PLACES.into_iter().skip(first).map(counted);
    levels.find(|(_, level)| level.keys().any(Option::is_some)).unwrap_or_else(|| counted(""))
}

fn count<'a>(
    registry: &'a Registry,
    lines: &[(&'a Line, LineMeters)],
    within: Option<&Selector>,
    label: &str,
) -> Level<'a> {
    let mut level = Level::new();
    for (line, meters) in lines {
        let mut labels = within.into_iter().flat_map(Selector::names).chain([label]);
        if labels.all(|label| label.is_empty() || meters.inherit(label)) {
            level.entry(line.spec.labels.get(label).map(String::as_str)).or_default().add(line.id, meters.count);
            continue;
        }
        let is_within = |meter: &&Meter| within.is_none_or(|within| registry.is_selected(meter, within));
        for meter in registry.meters_of(line.id).filter(is_within) {
            level.entry(registry.label(meter, label)).or_default().add(line.id, 1);
        }
    }
    level
}

fn place(within: Option<&Selector>, label: &str, name: &str, counts: &Counts) -> api::Place {
    let above = within.into_iter().flat_map(Selector::terms).map(|(name, value)| (name.to_owned(), value.to_owned()));
    let selector: Selector = above.chain([(label.to_owned(), name.to_owned())]).collect();
    api::Place { name: name.to_owned(), selector: selector.to_string(), ..counts.message() }
}

#[cfg(test)]
mod tests {
    use status::testing;

    use super::*;
    use crate::place_index::PlaceIndexes;
    use crate::place_index::tests::{SELECTORS, plants};

    fn within(state: &State, text: &str, silent: &[ListedMeter]) -> Result<api::ListPlacesReply, Status> {
        super::within(state, &PlaceIndexes::default().of(String::new(), &state.registry), text, silent)
    }

    proptest::proptest! {
        #[test]
        fn a_place_counts_the_meters_and_lines_that_its_selector_selects(state in plants(), text in SELECTORS) {
            let counted = |text: &str| {
                let selector: Selector = text.parse().expect("a selector");
                let meters = state.registry.meters.values().filter(|meter| state.registry.is_selected(meter, &selector));
                let mut lines: Vec<_> = meters.map(|meter| meter.line).collect();
                let meters = lines.len();
                lines.dedup();
                (meters, lines.len())
            };
            let mut silent = ["m1", "m2", "m3"].map(|name| ListedMeter::sample(&state, name, 0, ""));
            silent.sort_by(|one, other| one.names().cmp(&other.names()));
            let reply = within(&state, &text, &silent).expect("places");
            assert_eq!((reply.meters as usize, reply.silent), (counted(&text).0, reply.meters));
            let in_rows: u32 = reply.places.iter().chain(&reply.others).map(|place| place.meters).sum();
            assert_eq!(in_rows, reply.meters, "every meter has a row");
            let unplaced = state.registry.all_meters().filter(|meter| lacks(&state.registry, meter, ANY_PLACE)).count();
            assert_eq!(within(&state, "", &[]).expect("the plant").unplaced as usize, unplaced);
            for place in reply.places {
                assert_eq!(place.silent, place.meters);
                assert_eq!((place.meters as usize, place.lines as usize), counted(&place.selector));
            }
        }
    }

    fn plant() -> State {
        let mut state = testing::cluster_of_three();
        for (meter, building, unit) in [(1, "10", "1"), (2, "2", "1"), (3, "2", "2")] {
            let labels = [("building", building), ("unit", unit)].into();
            state.registry.change_meter(metering_model::meter::MeterId(meter), |meter| meter.labels = labels);
        }
        state
    }

    #[test]
    fn places_are_listed_level_by_level_with_their_silent_meters() {
        let state = plant();
        let silent = [("m2", 9), ("m3", 7)].map(|(name, since)| ListedMeter::sample(&state, name, since, ""));
        let all = within(&state, "", &silent).expect("the plant");
        assert_eq!((all.label.as_str(), all.meters, all.silent), ("building", 3, 2));
        let buildings: Vec<_> =
            all.places.iter().map(|p| (p.name.as_str(), p.meters, p.silent, p.silent_since)).collect();
        assert_eq!(buildings, [("2", 2, 2, 7), ("10", 1, 0, 0)], "2 comes before 10");
        let first = all.places.first().expect("two buildings");
        let units = within(&state, &first.selector, &silent).expect("a building");
        let selectors: Vec<_> = units.places.iter().map(|place| place.selector.as_str()).collect();
        assert_eq!((units.label.as_str(), selectors), ("unit", vec!["building=2,unit=1", "building=2,unit=2"]));
        let lowest = within(&state, "building=2,unit=1", &silent).expect("a unit");
        assert_eq!((lowest.label.as_str(), lowest.places.len(), lowest.meters), ("", 0, 1));
    }
}
