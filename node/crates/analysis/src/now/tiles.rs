//! The places one level down, and which of them is the worst.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use billing::Place;
use heat::now::Tally;
use metering_model::place::PlaceRef;
use plant_state::State;

use super::alarms::{OpenAlarms, place_of};

/// The most places in one reply.
pub(super) const PLACES_MAX: usize = 10_000;

/// The places directly within those of one depth. Of very many, only the worst are kept.
#[derive(Debug)]
pub(super) struct Tiles {
    depth: usize,
    pub kept: Vec<(Place, Tally)>,
    pub total: u32,
    /// The places that had an open alarm when the survey began.
    alarmed: BTreeSet<Place>,
}

/// The state of a place, the worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Condition {
    Critical,
    Stale,
    Warning,
    Ok,
    None,
}

impl Condition {
    pub fn of(tally: &Tally, alarms: OpenAlarms) -> Self {
        if alarms.critical > 0 {
            Self::Critical
        } else if tally.stale > 0 && tally.stale >= tally.values.power.meters {
            Self::Stale
        } else if alarms.open > 0 || tally.cold_homes() > 0 || tally.stale_mains > 0 {
            Self::Warning
        } else if *tally == Tally::default() {
            Self::None
        } else {
            Self::Ok
        }
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::Critical => "critical",
            Self::Stale => "stale",
            Self::Warning => "warning",
            Self::Ok => "ok",
            Self::None => "none",
        }
    }
}

/// Sorts the worst place first.
pub(super) fn rank(tally: &Tally, alarms: OpenAlarms) -> impl Ord + use<> {
    let counts =
        [alarms.critical, tally.cold_homes(), alarms.open, tally.stale_mains, tally.stale, tally.closed_valves];
    (Condition::of(tally, alarms), Reverse(counts))
}

impl Tiles {
    pub fn new(state: &State, depth: usize) -> Self {
        let alarmed = state.alarms.open().flat_map(|(_, alarm)| place_of(&alarm.trouble).lineage()).collect();
        Self { depth, kept: Vec::new(), total: 0, alarmed }
    }

    /// Takes the place at `path` if it is one of them.
    pub fn offer(&mut self, path: &PlaceRef<'_>, parent: &PlaceRef<'_>, tally: &Tally) {
        if !(parent.depth()..path.depth()).contains(&self.depth) {
            return;
        }
        self.total += 1;
        self.kept.push((path.owned(), *tally));
        if self.kept.len() == 2 * PLACES_MAX {
            let alarmed = &self.alarmed;
            self.kept
                .sort_by_cached_key(|(place, tally)| (!alarmed.contains(place), rank(tally, OpenAlarms::default())));
            self.kept.truncate(PLACES_MAX);
        }
    }
}
