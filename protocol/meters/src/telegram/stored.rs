//! What would be stored of a reading.

use super::json::Json;
use super::wmbus::due_json;
use crate::decoded::{Decoded, Values};
use crate::exchange::LineFault;
use metering_model::meter::{PointValue, Reading, ValveState};

/// Sets the flags that a node would set for its values.
pub fn flag_values(reading: &mut Reading) {
    reading.quality = reading.quality.with(reading.flags_of_values());
}

/// A reading, the registers that it leaves out, and the moment of its values unless they are current.
pub fn json(values: &Values) -> Json {
    let Decoded { reading, unread } = &values.decoded;
    let value = |(name, value, unit)| {
        Json::Object(vec![("quantity", Json::text(name)), ("value", Json::number(value)), ("unit", Json::text(unit))])
    };
    let point = |point: &PointValue| {
        Json::Object(vec![
            ("name", Json::text(&point.name)),
            ("millionths", Json::maybe(point.millionths, Json::number)),
            ("unit", Json::text(&point.unit)),
            ("state", Json::text(&point.state)),
        ])
    };
    let missed = LineFault::of_reading(reading).map(LineFault::name);
    Json::Object(vec![
        ("values", Json::list(reading.values().map(value))),
        ("valve", Json::maybe(reading.valve.map(ValveState::name), Json::text)),
        ("doubts", Json::list(reading.quality.words().into_iter().map(Json::text))),
        ("unread", Json::list(unread.iter().map(Json::text))),
        ("missed", Json::maybe(missed, Json::text)),
        ("due", Json::maybe(reading.due, due_json)),
        ("measured_at", Json::maybe(values.measured_at, |at| Json::text(at.to_string()))),
        ("points", Json::list(reading.points.iter().map(point))),
    ])
}
