//! The last room temperatures of a home.

use std::collections::BTreeMap;

use billing::{Labels, Place};
use heat::RoomDay;
use metering_model::meter::ExtraQuantity;
use mysql_async::{Row, Value};
use plant_state::registry::PLACES;
use reading_store::meter_sets::list;
use sql::connection::{DatabaseError, as_ms, cell, millis};

use crate::store::BillingStore;
use reading_store::extra;
use reading_store::extra::json_cell;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RoomTemperature {
    /// The device's label `room`; empty without one.
    pub room: String,
    pub milli_celsius: i64,
    /// Unix ms.
    pub at: u64,
}

impl BillingStore {
    /// By sensor: a time within each hour, with the hour's mean in m°C. Devices on a radiator feel that more than the room, and
    /// have none.
    pub async fn room_hours(
        &mut self,
        sensors: &[u64],
        (from, to): (u64, u64),
    ) -> Result<BTreeMap<u64, Vec<(u64, i64)>>, DatabaseError> {
        let path = |quantity: ExtraQuantity| format!("'$.{}'", quantity.name());
        let on_radiator = [ExtraQuantity::RadiatorTemp, ExtraQuantity::ValvePercent].map(path).join(", ");
        let room = format!("JSON_EXTRACT(extra, {}) + 0E0", path(ExtraQuantity::RoomTemp));
        let slot = millis("slot");
        let sql = format!(
            "SELECT meter_id, MIN({slot}) AS first_ms, AVG({room}) AS mean FROM reading FORCE INDEX (PRIMARY) \
             WHERE meter_id IN ({}) AND slot >= ? AND slot < ? AND {room} BETWEEN {} AND {} \
             AND NOT JSON_CONTAINS_PATH(extra, 'one', {on_radiator}) GROUP BY meter_id, DATE(slot), HOUR(slot)",
            list(sensors),
            RoomDay::PLAUSIBLE.start(),
            RoomDay::PLAUSIBLE.end()
        );
        let bounds = vec![self.session.moment(from)?, self.session.moment(to)?];
        let read = |row: &Row| {
            Some((cell(row, "meter_id")?, (cell(row, "first_ms")?, cell::<f64>(row, "mean")?.round() as i64)))
        };
        let mut hours = BTreeMap::<u64, Vec<_>>::new();
        self.select(&sql, bounds, read)
            .await?
            .into_iter()
            .for_each(|(sensor, hour)| hours.entry(sensor).or_default().push(hour));
        Ok(hours)
    }

    /// Of each device in `home` whose last reading has one.
    pub async fn room_temperatures(&mut self, home: &Place) -> Result<Vec<RoomTemperature>, DatabaseError> {
        let sql = format!(
            "SELECT m.labels, r.extra, {} FROM meter m STRAIGHT_JOIN reading_latest t ON t.meter_id = m.meter_id \
             STRAIGHT_JOIN reading r ON r.meter_id = t.meter_id AND r.slot = t.slot AND r.kind = t.kind \
             WHERE m.removed_at IS NULL AND {} ORDER BY m.name",
            as_ms("r.read_at"),
            PLACES.map(|level| format!("m.{level} = ?")).join(" AND ")
        );
        let read = |row: &Row| {
            let extra = extra::parse(cell::<Option<Vec<u8>>>(row, "extra")?.as_deref()).unwrap_or_default();
            let room = json_cell::<Labels>(row, "labels").and_then(|mut it| it.remove("room")).unwrap_or_default();
            let at = cell(row, "read_at_ms")?;
            let value = extra.get(ExtraQuantity::RoomTemp.name()).and_then(serde_json::Value::as_i64);
            Some(value.map(|milli_celsius| RoomTemperature { room, milli_celsius, at }))
        };
        Ok(self.select(&sql, home.0.iter().map(Value::from).collect(), read).await?.into_iter().flatten().collect())
    }
}
