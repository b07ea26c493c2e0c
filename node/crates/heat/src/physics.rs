//! Energy = heat coefficient x volume x cooling.

pub(crate) const KWH: f64 = 3_600_000.0;
pub(crate) const LITRE: f64 = 1_000.0;
pub(crate) const CUBIC_METRE: f64 = 1_000_000.0;
pub(crate) const KELVIN: f64 = 1_000.0;
/// Water is cooled towards this temperature, m°C.
pub(crate) const ROOM: f64 = 20.0 * KELVIN;

/// J per mL and mK. Water has 1.11 to 1.155 kWh/(m3 K) in heating networks, by its temperature at the flow sensor.
const HEAT_COEFFICIENT: f64 = 1.145 * KWH / CUBIC_METRE / KELVIN;

pub(crate) fn energy(volume: f64, cooling: f64) -> f64 {
    HEAT_COEFFICIENT * volume * cooling
}

pub(crate) fn volume(energy: f64, cooling: f64) -> Option<f64> {
    (cooling > 0.0).then(|| energy / (HEAT_COEFFICIENT * cooling))
}

pub(crate) fn cooling(energy: f64, volume: f64) -> Option<f64> {
    (volume > 0.0).then(|| energy / (HEAT_COEFFICIENT * volume))
}
