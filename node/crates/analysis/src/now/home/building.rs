//! The last readings of a home, of its neighbours, and of the main meters of its building.

use api_messages::admin as api;
use billing::Place;
use heat::now::{Reading, Tally};
use heat_store::HeatStore;
use metering_model::meter::MeterId;
use metering_model::place::PlaceRef;
use plant_state::State;
use plant_state::registry::MeterPlaces;
use reading_store::DatabaseError;

use crate::now::aggregation::{Aggregator, Subtotal};
use crate::now::last_readings::Surveyed;
use crate::now::meters::Paces;
use crate::now::units::thousandths;

/// A building as one of its homes sees it.
#[derive(Debug, Default)]
pub struct Building {
    pub(super) home: Place,
    /// Of the home.
    pub(super) tally: Tally,
    /// Of the other homes that have a present room temperature, the coldest first.
    pub(super) neighbours: Vec<Tally>,
    /// Those of the home, and those that it is supplied through.
    pub(super) devices: Vec<Device>,
}

#[derive(Debug, Default)]
pub(super) struct Device {
    pub id: u64,
    pub name: String,
    pub place: Place,
    pub last: Option<Reading>,
    /// Whether `last` is recent enough to be its present state.
    pub is_present: bool,
    /// Whether it has let a slot pass since `last`.
    pub is_overdue: bool,
    /// Whether it is a heat meter, and its present power is not known.
    pub lacks_power: bool,
}

impl Building {
    /// `meters` are those of the building, in the order of their places.
    pub async fn read(
        store: &mut HeatStore,
        state: &State,
        home: &Place,
        meters: &[MeterId],
        now: u64,
    ) -> Result<Self, DatabaseError> {
        let registry = &state.registry;
        let mut paths = MeterPlaces::new(registry);
        let mut paces = Paces::new(state, now);
        let mut building = Self { home: home.clone(), ..Self::default() };
        let mut aggregator = Aggregator::new(|path: &PlaceRef<'_>, _: &PlaceRef<'_>, tally: &Tally| {
            let place = path.owned();
            if place == *home {
                building.tally = *tally;
            } else if place.is_home() && tally.room.is_known() {
                building.neighbours.push(*tally);
            }
        });
        for it in Surveyed::read(store, state, &mut paces, meters, now).await? {
            let path = paths.of(it.meter);
            let mut tally = it.tally(registry, &path, now);
            tally.values = it.last.map_or(tally.values, |last| last.values_alone(tally.values, it.pace));
            aggregator.add(path, Subtotal { tally, sources: Vec::new() });
            let place = path.owned();
            if place == *home || home.is_within(&place) {
                building.devices.push(Device {
                    id: it.meter.id.0,
                    name: it.meter.name.to_string(),
                    place,
                    last: it.last,
                    is_present: it.is_present(now),
                    is_overdue: it.last.is_some_and(|last| paces.was_due_after(it.meter, last.at())),
                    lacks_power: tally.stale > 0,
                });
            }
        }
        aggregator.finish();
        building.neighbours.sort_by(|one, other| room_of(one).total_cmp(&room_of(other)));
        Ok(building)
    }

    /// Returns the ids of the meters whose valves decide whether heat reaches the home.
    pub fn meters(&self) -> impl Iterator<Item = u64> {
        self.devices.iter().map(|device| device.id)
    }

    /// Whether the last reading of `meter` has the quality flag of this name.
    pub(super) fn has_flag(&self, meter: MeterId, flag: &str) -> bool {
        let last = self.devices.iter().find(|device| device.id == meter.0).and_then(|device| device.last);
        last.is_some_and(|last| last.quality.words().iter().any(|word| word == flag))
    }

    /// Returns the median room temperature of the neighbours, °C.
    pub(super) fn median_room(&self) -> Option<f64> {
        let count = self.neighbours.len();
        let middle = self.neighbours.get(count.checked_sub(1)? / 2..=count / 2)?;
        Some(middle.iter().map(room_of).sum::<f64>() / middle.len() as f64)
    }

    pub(super) fn room(&self) -> Option<api::RoomNow> {
        Some(api::RoomNow {
            celsius: thousandths(self.tally.room.mean()?),
            target_celsius: thousandths(self.tally.room_target()? as f64),
            neighbours_celsius: self.neighbours.iter().map(room_of).collect(),
            neighbours_median_celsius: self.median_room(),
        })
    }
}

/// Returns a home's room temperature, °C.
fn room_of(tally: &Tally) -> f64 {
    tally.room.mean().map(thousandths).unwrap_or_default()
}
