//! Which open alarms concern a place: its own, those within it, and those of rules about a whole place that it lies in.

use std::collections::BTreeMap;
use std::ops::AddAssign;

use billing::Place;
use plant_state::alarms::{Severity, Trouble};
use plant_state::registry::PLACES;

/// A number of open alarms.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct OpenAlarms {
    pub open: u32,
    pub critical: u32,
}

#[derive(Debug, Default)]
pub(super) struct AlarmCounts {
    pub all: OpenAlarms,
    /// At a place or within it.
    within: BTreeMap<Place, OpenAlarms>,
    /// About all of a place.
    whole: BTreeMap<Place, OpenAlarms>,
}

/// Where an alarm is, as [`Trouble::is_within`] sees it.
pub(super) fn place_of(trouble: &Trouble) -> Place {
    Place::of(trouble.place.iter().chain(&trouble.thing))
}

/// The place most of whose meters break a rule, unless the rule selects only some of them by another label.
pub(super) fn whole_place(trouble: &Trouble) -> Option<Place> {
    let names_only_places = trouble.place.keys().all(|label| PLACES.contains(&label.as_str()));
    (trouble.is_broken_rule() && trouble.meter().is_none() && names_only_places).then(|| place_of(trouble))
}

impl AddAssign for OpenAlarms {
    fn add_assign(&mut self, other: Self) {
        self.open += other.open;
        self.critical += other.critical;
    }
}

impl AlarmCounts {
    pub fn of<'t>(troubles: impl Iterator<Item = &'t Trouble>) -> Self {
        let mut counts = Self::default();
        for trouble in troubles {
            let one = OpenAlarms { open: 1, critical: (trouble.severity == Severity::Critical).into() };
            counts.all += one;
            place_of(trouble).lineage().for_each(|place| *counts.within.entry(place).or_default() += one);
            if let Some(place) = whole_place(trouble) {
                *counts.whole.entry(place).or_default() += one;
            }
        }
        counts
    }

    pub fn at(&self, place: &Place) -> OpenAlarms {
        let mut count = self.within.get(place).copied().unwrap_or_default();
        place.lineage().skip(1).filter_map(|above| self.whole.get(&above)).for_each(|more| count += *more);
        count
    }
}
