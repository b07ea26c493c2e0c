//! The last room temperatures of a home.

use billing::{Labels, Place};
use mysql_async::{Row, Value};
use protocol::wmbus::ExtraQuantity;
use raft_store::state::registry::PLACES;
use sql::connection::{DatabaseError, as_ms, cell};

use super::{BillingStore, json_cell};
use crate::extra;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RoomTemperature {
    /// The device's label `room`; empty without one.
    pub room: String,
    pub milli_celsius: i64,
    /// Unix ms.
    pub at: u64,
}

impl BillingStore {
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
            let (room, at) = (
                json_cell::<Labels>(row, "labels").and_then(|mut it| it.remove("room")).unwrap_or_default(),
                cell(row, "read_at_ms")?,
            );
            let value = extra.get(ExtraQuantity::RoomTemp.name()).and_then(serde_json::Value::as_i64);
            Some(value.map(|milli_celsius| RoomTemperature { room, milli_celsius, at }))
        };
        Ok(self.select(&sql, home.0.iter().map(Value::from).collect(), read).await?.into_iter().flatten().collect())
    }
}
