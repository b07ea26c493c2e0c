//! What would be stored of a reading.

use super::json::Json;
use crate::exchange::LineFault;
use crate::meter::{Measurement, Quality, Reading, ValveState};
use crate::wmbus::Extra;

/// Sets the flag that a node would set for a value beyond its range.
pub fn flag_implausible(reading: &mut Reading) {
    if !reading.measurements.iter().all(Measurement::is_plausible) {
        reading.quality = reading.quality.with(Quality::IMPLAUSIBLE);
    }
}

/// The name, the number and the fixed unit of each value.
pub fn values(reading: &Reading, extras: &[Extra]) -> impl Iterator<Item = (&'static str, i64, &'static str)> {
    let measured = reading.measurements.iter().map(|one| (one.quantity.name(), one.value, one.quantity.unit()));
    measured.chain(extras.iter().map(|one| (one.quantity.name(), one.value, one.quantity.unit())))
}

/// A reading with the `extras` of a wireless telegram, and the registers that it leaves `unread`.
pub fn json(reading: &Reading, extras: &[Extra], unread: &[String]) -> Json {
    let value = |(name, value, unit)| {
        Json::Object(vec![("quantity", Json::text(name)), ("value", Json::number(value)), ("unit", Json::text(unit))])
    };
    let missed = reading.lacks_main_register.then(|| LineFault::NoMainRegister.name());
    Json::Object(vec![
        ("values", Json::list(values(reading, extras).map(value))),
        ("valve", Json::maybe(reading.valve.map(ValveState::name), Json::text)),
        ("doubts", Json::list(reading.quality.words().into_iter().map(Json::text))),
        ("unread", Json::list(unread.iter().map(Json::text))),
        ("missed", Json::maybe(missed, Json::text)),
    ])
}
