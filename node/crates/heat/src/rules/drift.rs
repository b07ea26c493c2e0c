//! A drifting temperature sensor. The calculator believes it, so energy, volume and temperatures still fit one another. But the
//! supply leaves the neighbours', or the cooling leaves the meter's [own past](super::past) while the water stays as it was.

use super::check::{Check, USUAL_DAYS, Verdict};
use super::past::{Expected, Past};
use super::window::Window;
use crate::finding::{Indication, Kind};
use crate::physics::{self, KELVIN};

/// A change has to reach both: so many mK, and so many standard deviations.
#[derive(Debug, Clone, Copy)]
struct Limit(f64, f64);

const OF_SUPPLY: Limit = Limit(1.5 * KELVIN, 3.5);
/// The cooling follows a supply that drifts. Few samples of the supply prove less.
const WITH_SUPPLY: Limit = Limit(0.5 * KELVIN, 0.5);
const WITH_SAMPLED_SUPPLY: Limit = Limit(1.5 * KELVIN, 2.0);
const OF_COOLING: Limit = Limit(2.0 * KELVIN, 3.5);
/// Without neighbours on the same water, the limit is so many times as high.
const ALONE: f64 = 2.0;
/// The factors within which the volume has stayed as it was. Beyond them the home has changed, and a day is not judged.
const STEADY_FOR_COOLING: f64 = 1.2;
const STEADY_FOR_SUPPLY: f64 = 1.5;
/// Less than this multiple of the limit has to last for so many days.
const CLEAR: f64 = 1.6;
const FAINT_DAYS: usize = 4;
/// A day is good below this multiple of the limit.
const GOOD: f64 = 0.5;
/// The supply sensor is named if it explains this share of the change.
const SUPPLY_SHARE: f64 = 0.5;

impl Limit {
    /// 1 at the limit, towards the sign of `side`.
    fn reached(self, by: Expected, side: f64) -> f64 {
        (side.signum() * by.difference() / self.0).min(side.signum() * by.distance / self.1)
    }
}

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    // Any of its homes changes the cooling of a main meter. Its drift shows in the building's balance.
    if window.is_main {
        return window.checks(|_, _| Some(Check::good()));
    }
    let past = Past::of(window, Kind::SensorDrift);
    let (cooling, supply, volume) = (past.cooling(), past.supply(), past.volume());
    window.checks(|number, day| {
        let water = day.counted_volume? as f64;
        let Some(cooling) = *cooling.get(number)? else {
            let cooling = physics::cooling(day.counted_energy? as f64, water)?;
            let verdict = window.open(Kind::SensorDrift).and_then(|open| Verdict::without_reference(open, cooling));
            return Some(Check::new(verdict, cooling, None, 0.0));
        };
        let (supply, side) = (*supply.get(number)?, cooling.difference());
        let with_supply = if day.is_sparse() { WITH_SAMPLED_SUPPLY } else { WITH_SUPPLY };
        let of_supply = supply.map_or(0.0, |it| OF_SUPPLY.reached(it, side).min(with_supply.reached(cooling, side)));
        let of_cooling = OF_COOLING.reached(cooling, side) / if window.neighbours.share_supply { 1.0 } else { ALONE };
        let is_within =
            |factor: f64| volume.get(number).copied().flatten().is_none_or(|it| it.ln().abs() < factor.ln());
        let (off, is_steady) = if of_supply > 1.0 {
            (of_supply, is_within(STEADY_FOR_SUPPLY))
        } else {
            // On mild days hot water, which is cooled differently, is much of the use.
            (of_cooling, is_within(STEADY_FOR_COOLING) && !window.is_mild(number))
        };
        let verdict = if off > 1.0 { is_steady.then_some(Verdict::Bad) } else { Some(Verdict::of(false, off < GOOD)) };
        let is_supply = of_supply > 1.0 || supply.is_some_and(|supply| supply.difference() / side > SUPPLY_SHARE);
        Some(Check {
            indication: supply.map(|_| if is_supply { Indication::SupplySensor } else { Indication::ReturnSensor }),
            days_needed: if off > CLEAR { USUAL_DAYS + usize::from(day.is_sparse()) } else { FAINT_DAYS },
            ..Check::new(verdict, cooling.value, Some(cooling.expected), physics::energy(water, side.abs()))
        })
    })
}
