//! The days of room sensors: devices in a home that report its temperature, and have no register.

use std::collections::{BTreeMap, BTreeSet};

use billing::{Counter, Place};
use heat::{DaySummary, RoomDay};
use heat_store::{HeatDay, Member};
use jiff::civil::Date;
use reading_store::DatabaseError;

use super::Analysis;
use crate::labels;
use consumption::bills::{Calculator, Meter};

/// Sensors whose hours are in memory at once.
const SENSORS_AT_ONCE: usize = 50;

#[derive(Debug, Default)]
pub(super) struct RoomDays {
    pub written: Vec<HeatDay>,
    pub removed: Vec<HeatDay>,
    pub members: Vec<Member>,
}

pub(super) fn may_be_sensor(meter: &Meter) -> bool {
    let registers =
        [Counter::Energy, Counter::CoolingEnergy, Counter::Volume, Counter::AllocatorUnits, Counter::OpenTime];
    !registers.into_iter().any(|counter| meter.has(counter))
}

impl Analysis<'_> {
    /// Days before `from`, and those whose readings are gone, keep their temperature. `known` are the devices that were members.
    pub(super) async fn room_days(
        &mut self,
        calculator: &Calculator,
        sensors: &[Meter],
        from: Date,
        known: &BTreeSet<u64>,
    ) -> Result<RoomDays, DatabaseError> {
        let period = calculator.period;
        let mut all = RoomDays::default();
        if sensors.is_empty() {
            return Ok(all);
        }
        let span = (calculator.zone.bounds(from.max(period.from)).0, calculator.span(period).1);
        for sensors in sensors.chunks(SENSORS_AT_ONCE) {
            let ids = Vec::from_iter(sensors.iter().map(|sensor| sensor.place.id));
            let stored = self.store.heat_days(&ids, period).await?;
            let stored = BTreeMap::from_iter(stored.into_iter().map(|day| ((day.meter, day.day), day)));
            let mut hours = self.store.room_hours(&ids, span).await?;
            for (meter, sensor) in ids.into_iter().zip(sensors) {
                let hours = hours.remove(&meter).unwrap_or_default();
                let mut homes = BTreeSet::new();
                for (day, (date, labels)) in period.each().zip(sensor.daily_labels()).enumerate() {
                    let place = Place::of(labels);
                    let target = labels::target_room(labels);
                    let before = stored.get(&(meter, day)).copied();
                    let (begin, end) = calculator.zone.bounds(date);
                    let measured = hours.iter().filter(|(at, _)| (begin..end).contains(at)).map(|(_, mean)| *mean);
                    let kept = before.and_then(|day| day.summary.room).map(|room| RoomDay { target, ..room });
                    let room = RoomDay::of(measured, target).or(kept).filter(|_| place.is_home());
                    let summary = DaySummary { room, ..DaySummary::default() };
                    let now = room.map(|_| HeatDay { meter, day, place: place.id(), summary });
                    all.written.extend(now.filter(|_| now != before));
                    all.removed.extend(before.filter(|_| now.is_none()));
                    homes.extend(now.map(|_| place));
                }
                let is_sensor = !sensor.place.is_removed && (known.contains(&meter) || !homes.is_empty());
                homes.extend(Some(Place::of(&sensor.place.labels)).filter(|present| is_sensor && present.is_home()));
                all.members.extend(homes.into_iter().map(|place| Member { meter, place }));
            }
        }
        Ok(all)
    }
}
