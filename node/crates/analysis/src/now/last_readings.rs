//! Meters with their last readings.

use std::collections::BTreeMap;

use billing::Place;
use heat::FROST_GUARD;
use heat::now::{Pace, Reading, Tally};
use heat_store::HeatStore;
use metering_model::labels::{MEASURES, RATING_FACTOR};
use metering_model::meter::MeterId;
use metering_model::place::PlaceRef;
use plant_state::registry::{Meter, Registry};
use plant_state::{State, UnixMillis};
use reading_store::{DatabaseError, PlantZone};

use super::meters::Paces;
use crate::labels;

/// Earlier readings that are in memory at once, about.
const READINGS_AT_ONCE: u64 = 50_000;

/// A meter with its last readings.
pub(super) struct Surveyed<'r> {
    pub meter: &'r Meter,
    pub pace: Pace,
    pub last: Option<Reading>,
    /// In the order of time, where `last` needs them.
    earlier: Vec<Reading>,
    /// It is the sensor of a cold room, in a home whose heating is suspended.
    is_cold_by_agreement: bool,
}

impl<'r> Surveyed<'r> {
    /// Reads those of the meters `ids`, and keeps their order.
    pub async fn read(
        store: &mut HeatStore,
        state: &'r State,
        paces: &mut Paces<'_>,
        ids: &[MeterId],
        now: u64,
    ) -> Result<Vec<Self>, DatabaseError> {
        let registry = &state.registry;
        let unread = |meter| Surveyed {
            meter,
            pace: paces.of(meter),
            last: None,
            earlier: Vec::new(),
            is_cold_by_agreement: false,
        };
        let mut batch = Vec::from_iter(ids.iter().filter_map(|id| registry.meter(*id)).map(unread));
        read_last(store, &mut batch).await?;
        read_earlier(store, &mut batch, now).await?;
        mark_suspended(store, state, &mut batch, now).await?;
        Ok(batch)
    }

    pub fn tally(&self, registry: &Registry, path: &PlaceRef<'_>, now: u64) -> Tally {
        let label = |name| registry.label(self.meter, name);
        let Some(last) = &self.last else {
            let is_other_device = label(MEASURES).is_some() || label(RATING_FACTOR).is_some();
            return if is_other_device { Tally::default() } else { Tally::unread() };
        };
        let mut tally = Tally::of_meter(last, &self.earlier, self.pace, now);
        if last.room.is_some() && path.is_home() && last.is_present(self.pace, now) {
            tally += Tally::of_room(last, self.room_target(registry));
        }
        tally
    }

    /// Returns the temperature that its room should have, m°C. That of a suspended home only has to be safe from frost.
    fn room_target(&self, registry: &Registry) -> i32 {
        if self.is_cold_by_agreement {
            return FROST_GUARD;
        }
        labels::target_room_of(registry.label(self.meter, labels::TARGET_ROOM))
    }

    /// Whether its last reading is recent enough to be its present state.
    pub fn is_present(&self, now: u64) -> bool {
        self.last.is_some_and(|last| last.is_present(self.pace, now))
    }

    fn lacks_earlier(&self, now: u64) -> bool {
        let is_needed = |last: &Reading| last.needs_earlier() && last.is_present(self.pace, now);
        self.last.filter(is_needed).is_some_and(|last| !last.has_reference(&self.earlier))
    }
}

async fn read_last(store: &mut HeatStore, batch: &mut [Surveyed<'_>]) -> Result<(), DatabaseError> {
    let mut ids = Vec::from_iter(batch.iter().map(|it| it.meter.id.0));
    ids.sort_unstable();
    let found = store.newest_readings(&ids).await?;
    for it in batch {
        let position = found.binary_search_by_key(&it.meter.id.0, |(meter, _)| *meter).ok();
        it.last = position.and_then(|position| found.get(position)).map(|(_, last)| *last);
    }
    Ok(())
}

/// Marks the sensors of cold rooms whose homes are suspended.
async fn mark_suspended(
    store: &mut HeatStore,
    state: &State,
    batch: &mut [Surveyed<'_>],
    now: u64,
) -> Result<(), DatabaseError> {
    let registry = &state.registry;
    let is_cold = |it: &&mut Surveyed<'_>| {
        it.last
            .is_some_and(|last| last.room.is_some() && Tally::of_room(&last, it.room_target(registry)).cold_homes() > 0)
    };
    let cold = Vec::from_iter(batch.iter_mut().filter(is_cold).map(|it| (Place::of(registry.labels(it.meter)), it)));
    if cold.is_empty() {
        return Ok(());
    }
    let households = store.households_at(&Vec::from_iter(cold.iter().map(|(place, _)| place.key()))).await?;
    let today = PlantZone::new(&state.plant.calendar.zone).day_of(UnixMillis(now));
    for (place, sensor) in cold {
        sensor.is_cold_by_agreement = households.get(&place).is_some_and(|household| household.is_suspended(today));
    }
    Ok(())
}

/// Reads the earlier registers of the meters that need them.
async fn read_earlier(store: &mut HeatStore, batch: &mut [Surveyed<'_>], now: u64) -> Result<(), DatabaseError> {
    let mut by_pace = BTreeMap::<Pace, Vec<&mut Surveyed<'_>>>::new();
    for it in batch.iter_mut().filter(|it| it.lacks_earlier(now)) {
        by_pace.entry(it.pace).or_default().push(it);
    }
    for (pace, mut meters) in by_pace {
        for reach in pace.reaches() {
            meters.retain(|it| it.lacks_earlier(now));
            let at_once = (READINGS_AT_ONCE * pace.interval / reach).max(1);
            for meters in meters.chunks_mut(at_once as usize) {
                let ids = Vec::from_iter(meters.iter().map(|it| it.meter.id.0));
                let mut found = store.readings_since(&ids, now.saturating_sub(reach)).await?;
                for it in meters {
                    it.earlier = found.remove(&it.meter.id.0).unwrap_or_default();
                    it.earlier.retain(|earlier| it.last.is_some_and(|last| earlier.at() < last.at()));
                }
            }
        }
    }
    Ok(())
}
