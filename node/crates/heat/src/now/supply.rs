//! Whether a supply is too cold to heat. Temperatures are in °C.
//!
//! Radiators are run at 70 °C and floors at 35 °C, so no fixed limit fits all plants. What either gives off grows with its excess over
//! the room.

use crate::statistics::quantile;

const ROOM: f64 = 20.0;
/// Below this, not even a floor heats.
const LEAST: f64 = 30.0;
/// From this on, every home can be heated.
const AMPLE: f64 = 55.0;
/// The share of its earlier temperatures that are below the usual one. A night's setback and a day's fault do not move it.
const USUAL_SHARE: f64 = 0.75;

/// Whether it is cold, whatever it was before.
pub fn is_cold(supply: f64) -> bool {
    supply < LEAST
}

/// Whether its earlier temperatures decide.
pub fn needs_earlier(supply: f64) -> bool {
    (LEAST..AMPLE).contains(&supply)
}

/// Returns the usual one of its `earlier` temperatures, if the supply has lost more than half of that one's excess over a room.
pub fn fallen_from(supply: f64, earlier: impl IntoIterator<Item = f64>) -> Option<f64> {
    quantile(earlier, USUAL_SHARE).filter(|usual| supply - ROOM < (usual - ROOM) / 2.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_supply_is_cold_for_radiators_and_warm_for_a_floor() {
        let since_yesterday = |usual| [[usual; 24], [38.0; 24]].concat();
        assert_eq!(fallen_from(38.0, since_yesterday(70.0)), Some(70.0));
        assert_eq!(fallen_from(38.0, since_yesterday(42.0)), None);
        assert_eq!(fallen_from(38.0, []), None);
    }
}
