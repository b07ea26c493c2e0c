//! The meters, places and calendar by which rules are judged.

use base::timetable::is_heated;
use heat::limits::{PlaceTree, Reading, Scope};
use metering_model::meter::MeterId;
use metering_model::place::PlaceRef;
use plant_state::alarms::Trouble;
use plant_state::plant::Selector;
use plant_state::plant::calendar::Calendar;
use plant_state::registry::{Meter, Registry};
use plant_state::{State, UnixMillis};
use reading_store::{DatabaseError, PlantZone, PresentRow, Session};
use roaring::RoaringBitmap;

use super::suspensions::Suspensions;

/// The enabled meters of one state. Nothing is heard of a disabled one, so it has no alarm.
#[derive(Debug)]
pub(super) struct Plant {
    pub registry: Registry,
    pub tree: PlaceTree,
    pub season: Season,
}

impl Default for Plant {
    fn default() -> Self {
        Self::new(&State::default())
    }
}

impl Plant {
    pub fn new(state: &State) -> Self {
        let registry = state.registry.clone();
        let meters = registry.all_meters().filter(|meter| meter.enabled);
        let tree = PlaceTree::new(meters.map(|meter| (meter.id.0, registry.place_of(meter))));
        Self { registry, tree, season: Season::new(state) }
    }

    pub async fn refresh_suspensions(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        self.season.suspensions.refresh(session, &self.registry).await
    }

    pub fn has_meters_of(&self, state: &State) -> bool {
        self.registry.meters.ptr_eq(&state.registry.meters) && self.registry.lines.ptr_eq(&state.registry.lines)
    }

    pub fn meter(&self, position: u32) -> Option<&Meter> {
        self.registry.meter(MeterId(self.tree.id(position)))
    }

    /// The positions of the meters that `selector` names; all without one.
    pub fn select(&self, selector: Option<&Selector>) -> RoaringBitmap {
        let is_selected = |position: &u32| {
            selector.is_none_or(|selector| {
                self.meter(*position).is_some_and(|meter| self.registry.is_selected(meter, selector))
            })
        };
        self.tree.plant().meters.filter(is_selected).collect()
    }

    /// The meter or place of a rule's alarm, if the plant still has it.
    pub fn scope_of(&self, trouble: &Trouble) -> Option<Scope> {
        if let Some(name) = trouble.meter() {
            return self.tree.position(self.registry.meter_named(name)?.id.0).map(Scope::of_meter);
        }
        let path_of =
            |id| self.registry.meter(MeterId(id)).map(|meter| self.registry.place_of(meter)).unwrap_or_default();
        self.tree.find(&place_of_alarm(trouble), path_of)
    }
}

fn place_of_alarm(trouble: &Trouble) -> PlaceRef<'_> {
    PlaceRef::default().with(trouble.thing.iter().map(|(name, value)| (name.as_str(), value.as_str())))
}

/// Whether `meter` is that of a rule's alarm, or is in its place and selected by its rule.
pub fn is_in_place_of(state: &State, trouble: &Trouble, meter: &Meter) -> bool {
    if let Some(name) = trouble.meter() {
        return meter.name == name;
    }
    let rule = trouble.rule().and_then(|name| state.alarm_rules.all.get(name));
    let selector = rule.and_then(|rule| rule.selector.as_ref());
    place_of_alarm(trouble).contains(&state.registry.place_of(meter))
        && selector.is_none_or(|selector| state.registry.is_selected(meter, selector))
}

/// The plant's heating season, and the homes that are left out of it.
#[derive(Debug)]
pub(super) struct Season {
    pub calendar: Calendar,
    zone: PlantZone,
    suspensions: Suspensions,
}

impl Season {
    pub fn new(state: &State) -> Self {
        Self {
            calendar: state.plant.calendar.clone(),
            zone: PlantZone::new(&state.plant.calendar.zone),
            suspensions: Suspensions::default(),
        }
    }

    /// What a rule needs of `row`. `volume_before` is the register of the meter's reading before it.
    pub fn reading<'r>(&self, row: &'r PresentRow, volume_before: Option<i64>) -> Reading<'r> {
        let day = self.zone.day_of(UnixMillis(row.slot));
        Reading {
            values: &row.values,
            has_volume_risen: row.volume.zip(volume_before).map(|(volume, before)| volume > before),
            is_in_season: is_heated(&self.calendar, day),
            is_suspended: self.suspensions.has(row.meter, day),
        }
    }

    /// Like [`Self::reading`], for rows in the order of meter and slot. `before` is of the row before, and becomes that of `row`.
    pub fn next_reading<'r>(&self, row: &'r PresentRow, before: &mut LastVolume) -> Reading<'r> {
        let before = std::mem::replace(before, LastVolume { meter: row.meter, volume: row.volume });
        self.reading(row, before.volume.filter(|_| before.meter == row.meter))
    }
}

/// The meter and the volume register of the last row of a series.
#[derive(Debug, Default)]
pub(super) struct LastVolume {
    pub meter: u64,
    volume: Option<i64>,
}
