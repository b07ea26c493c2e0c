//! Who loses heat when valves close, by the labels of meters.

use std::collections::BTreeSet;

use api_messages::admin as api;
use base::timetable::{Zone, is_heated};
use billing::{BUILDING, Place};
use metering_model::meter::{Action, MeterId};
use plant_state::registry::{Meter, Registry};
use plant_state::{State, UnixMillis};

/// The homes and buildings behind some valves.
#[derive(Debug, Default)]
pub(super) struct HeatLoss {
    homes: BTreeSet<Place>,
    buildings: BTreeSet<Place>,
    /// The valves behind which no home is known.
    valves_without_homes: usize,
    /// The valves behind which no building is known. Each may be in another one.
    valves_without_building: usize,
}

impl HeatLoss {
    /// Finds what is behind the valves of `meters`. Only the valve of a main meter makes it look at other meters.
    pub(super) fn of(registry: &Registry, meters: &[MeterId]) -> Self {
        let place_of = |meter: &Meter| Place::of(registry.labels(meter));
        let valves = Vec::from_iter(meters.iter().filter_map(|id| registry.meter(*id)).map(place_of));
        let mains = BTreeSet::from_iter(valves.iter().filter(|place| !place.is_home() && place.depth() > 0));
        let mut loss = Self::default();
        let mut with_homes = BTreeSet::new();
        let mut with_buildings = BTreeSet::new();
        let others = registry.all_meters().take_while(|_| !mains.is_empty()).map(place_of);
        for place in others {
            for main in (1..place.depth()).filter_map(|depth| mains.get(&place.top(depth)).copied()) {
                with_homes.extend(place.is_home().then_some(main));
                with_buildings.extend(place.has_building().then_some(main));
                loss.add(&place);
            }
        }
        for place in &valves {
            loss.add(place);
            loss.valves_without_homes += usize::from(!place.is_home() && !with_homes.contains(place));
            loss.valves_without_building += usize::from(!place.has_building() && !with_buildings.contains(place));
        }
        loss
    }

    fn add(&mut self, place: &Place) {
        self.homes.extend(place.is_home().then(|| place.clone()));
        self.buildings.extend(place.has_building().then(|| place.top(BUILDING)));
    }

    /// Whether more than one building may lose heat.
    pub(super) fn may_span_buildings(&self) -> bool {
        self.buildings.len() + self.valves_without_building > 1
    }

    /// Returns what a plan says of `action` at the moment `now`. Nobody knows what a raw telegram does.
    pub(super) fn message(&self, state: &State, action: &Action, now: UnixMillis) -> Option<api::HeatLoss> {
        let calendar = &state.plant.calendar;
        let today = Zone::or_utc(&calendar.zone).civil(now.0)?.date();
        let count = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
        action.moves_valve().then(|| api::HeatLoss {
            homes: count(self.homes.len()),
            buildings: count(self.buildings.len()),
            valves_without_homes: count(self.valves_without_homes),
            is_partial: matches!(action, Action::ValvePercent(1..)),
            is_heating_season: is_heated(calendar, today),
        })
    }
}

#[cfg(test)]
mod tests {
    use metering_model::meter::Address;
    use plant_state::Entry;
    use plant_state::registry::MeterSpec;
    use status::testing;

    use super::*;

    const METERS: [(&str, &str); 10] = [
        ("station", "station=S1"),
        ("main", "station=S1 building=1"),
        ("a", "station=S1 building=1 household=1"),
        ("a-water", "station=S1 building=1 household=1"),
        ("b", "station=S1 building=1 household=2"),
        ("c", "station=S1 building=2 household=1"),
        ("elsewhere", "station=S2 building=1 household=1"),
        ("lone-station", "station=S3"),
        ("x", ""),
        ("y", ""),
    ];

    fn plant() -> State {
        let mut state = testing::cluster_of_three();
        let model = state.registry.meter_spec("m1").expect("a meter");
        let label = |text: &str| text.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned()));
        let spec = |(address, (name, labels)): (u8, (&str, &str))| MeterSpec {
            name: name.to_owned(),
            address: Address::MbusPrimary(address),
            labels: labels.split(' ').filter_map(label).collect(),
            ..model.clone()
        };
        let meters = (100..).zip(METERS).map(spec).collect();
        testing::applied(&mut state, vec![Entry::ImportMeters { at: UnixMillis(9_000), meters }]);
        state
    }

    #[test]
    fn a_valve_counts_with_all_homes_behind_it_and_an_unknown_place_is_never_taken_for_the_same_building() {
        let state = plant();
        for (names, homes, buildings, without_homes, needs_reason) in [
            ("a", 1, 1, 0, false),
            ("a a-water b", 2, 1, 0, false),
            ("main", 2, 1, 0, false),
            ("main a", 2, 1, 0, false),
            ("a c", 2, 2, 0, true),
            ("a elsewhere", 2, 2, 0, true),
            ("station", 3, 2, 0, true),
            ("lone-station", 0, 0, 1, false),
            ("x", 0, 0, 1, false),
            ("x y", 0, 0, 2, true),
            ("a x", 1, 1, 1, true),
        ] {
            let ids = names.split(' ').map(|name| state.registry.meter_named(name).expect("a meter").id);
            let loss = HeatLoss::of(&state.registry, &Vec::from_iter(ids));
            let found = (loss.homes.len(), loss.buildings.len(), loss.valves_without_homes, loss.may_span_buildings());
            assert_eq!(found, (homes, buildings, without_homes, needs_reason), "{names}");
        }
    }

    #[test]
    fn the_season_is_that_of_the_day_in_the_plant() {
        /// 2026-09-30T17:00:00Z, which is in October in Shanghai.
        const EVE: UnixMillis = UnixMillis(1_790_787_600_000);
        let mut state = plant();
        state.plant.calendar.yearly = "10-01".parse().ok().zip("04-30".parse().ok());
        for (zone, is_season) in [("UTC", false), ("Asia/Shanghai", true)] {
            state.plant.calendar.zone = zone.to_owned();
            let loss = HeatLoss::default().message(&state, &Action::ValveClose, EVE).expect("it closes valves");
            assert_eq!((loss.is_heating_season, loss.is_partial), (is_season, false), "{zone}");
        }
    }
}
