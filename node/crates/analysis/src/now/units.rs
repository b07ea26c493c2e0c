//! From fixed units to those of the API.

/// kW of mW, to the W.
pub(super) fn kilowatts(milliwatts: f64) -> f64 {
    thousandths(milliwatts / 1_000.0)
}

/// m3 of mL, to the litre.
pub(super) fn cubic_metres(millilitres: f64) -> f64 {
    thousandths(millilitres / 1_000.0)
}

/// The number that has so many whole thousandths.
pub(super) fn thousandths(count: f64) -> f64 {
    count.round() / 1_000.0
}
