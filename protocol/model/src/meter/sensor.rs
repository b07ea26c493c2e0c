//! The temperatures that only a broken sensor gives.
//!
//! They are stored as sent, with a flag that leaves the meter's registers in no doubt. Whatever calculates with temperatures
//! leaves them out.

use super::Quantity;

/// What meters send as ordinary digits when a sensor is shorted or cut off, m°C.
pub(super) const PLACEHOLDERS: [i64; 2] = [0, 99_980];

/// Whether a temperature of water, in m°C, is such a placeholder or impossible.
pub fn is_of_broken_sensor(temperature: i64) -> bool {
    PLACEHOLDERS.contains(&temperature) || !Quantity::SupplyTemp.plausible().contains(&temperature)
}

/// A temperature of water, unless it is a broken sensor's.
pub fn sound_temperature(sent: Option<i64>) -> Option<i64> {
    sent.filter(|temperature| !is_of_broken_sensor(*temperature))
}
