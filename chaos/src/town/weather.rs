//! The town's weather. It is always heating season there, so that the demo has heat to show in July.

use crate::field::load::{Curve, Wave};
use crate::random::Random;

pub(super) const DAY: f64 = 86_400.0;
const MEAN_CELSIUS: f64 = 4.0;
/// Cold and mild spells: K and days.
const SPELLS: [(f64, f64); 3] = [(3.5, 47.0), (2.8, 11.3), (1.8, 4.7)];
/// Warmest at 15:00.
const DAY_AND_NIGHT: Wave = Wave { amplitude: 2.5, period_s: DAY, rises_at: 9.0 * 3600.0 };

/// The outdoor temperature, from -7 to 15 °C.
pub(super) fn outdoor(random: &mut Random) -> Curve {
    let spell = |(amplitude, days)| Wave { amplitude, period_s: days * DAY, rises_at: random.within(0.0..days * DAY) };
    Curve { mean: MEAN_CELSIUS, waves: SPELLS.into_iter().map(spell).chain([DAY_AND_NIGHT]).collect() }
}

/// The stations' heating curve.
pub(super) fn supply(outdoor: &Curve) -> Curve {
    outdoor.follower(70.0, -1.0)
}
