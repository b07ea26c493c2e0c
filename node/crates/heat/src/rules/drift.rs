//! A drifting temperature sensor. The calculator believes it, so energy, volume and temperatures still fit one another. But the
//! supply leaves the neighbours', or the cooling leaves the meter's [own past](super::past) while the water stays as it was.

use super::check::{Check, Verdict};
use super::past::OwnPast;
use super::shift::{RecentDays, Shift};
use super::window::Window;
use crate::finding::{Indication, Kind};
use crate::physics::{self, KELVIN};
use crate::summary::DaySummary;

/// Standard deviations: of the cooling alone, and of cooling and supply together, with enough readings and with few.
const OF_COOLING: f64 = 3.6;
const WITH_SUPPLY: f64 = 4.5;
const WITH_SAMPLED_SUPPLY: f64 = 6.0;
/// Without neighbours on the same water, the limit is so many times as high.
const ALONE: f64 = 2.0;
/// A smaller drift is not worth a visit, and a day is good below half of it, mK.
const DRIFT_MIN: f64 = 1.5 * KELVIN;
/// The standard deviation of lasting changes in what the pipes lose, mK.
const PIPES: f64 = 0.4 * KELVIN;
/// The factors within which the volume has stayed as it was. Beyond them the home has changed, and a day proves nothing.
const STEADY_FOR_COOLING: f64 = 1.55;
const STEADY_FOR_SUPPLY: f64 = 3.0;
/// A home that takes less than this share of its neighbours' water is hardly heated.
const HEATED: f64 = 0.2;
/// A day is good within so many standard deviations.
const GOOD: f64 = 1.75;
/// The supply sensor is named if it explains this share of the change.
const SUPPLY_SHARE: f64 = 0.5;

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    // Any of its homes changes the cooling of a main meter. Its drift shows in the building's balance.
    if window.is_main {
        return window.checks(|_, _| Some(Check::good()));
    }
    let (past, open) = (OwnPast::of(window, Kind::SensorDrift), window.open(Kind::SensorDrift));
    let (cooling, supply, volume) = (past.cooling(), past.supply(), past.volume());
    let by_cooling = RecentDays::all(&cooling, &volume, STEADY_FOR_COOLING).into_iter().filter(|span| {
        let limit = OF_COOLING * if window.neighbours.share_supply { 1.0 } else { ALONE };
        span.beyond(span.cooling.distance(), limit) > 0.0
            && span.difference().size.abs() >= DRIFT_MIN
            && span.days.iter().all(|day| is_heating(window, *day))
    });
    let by_supply = RecentDays::all(&cooling, &volume, STEADY_FOR_SUPPLY).into_iter().filter(|span| {
        let is_sampled = window.is_sparse(span.days.iter().copied());
        let limit = if is_sampled { WITH_SAMPLED_SUPPLY } else { WITH_SUPPLY };
        let supply = Shift::of(&supply, &span.days, PIPES).filter(|supply| supply.size.abs() >= DRIFT_MIN);
        supply.is_some_and(|supply| span.beyond(span.difference().with(supply, is_sampled), limit) > 0.0)
    });
    let drift = by_supply.chain(by_cooling).next();
    if drift.is_none() && open.is_none() {
        return Vec::new();
    }
    let mut checks = window.checks(|number, day| {
        let water = day.counted_volume? as f64;
        let value = physics::cooling(day.counted_energy? as f64, water)?;
        let Some((residual, expected)) = cooling.residual(number).zip(cooling.expected(number).map(f64::exp)) else {
            return Some(Check::new(open.and_then(|open| Verdict::without_reference(open, value)), value, None, 0.0));
        };
        let (off, of_supply) = (value - expected, supply.residual(number));
        let is_supply = of_supply.map(|of_supply| of_supply / off > SUPPLY_SHARE);
        // A fit of few days is unsure, so a day also has to be nearer to it than to the open finding.
        let was = open.map_or(f64::MAX, |open| (open.value - open.expected) as f64);
        let is_near = residual.abs() < GOOD * cooling.deviation(&[number])? && off / was < 0.5;
        let is_good = is_near || off.abs() < DRIFT_MIN / 2.0;
        let is_bad = open.is_some() && !is_good && off * was.signum() >= DRIFT_MIN;
        Some(Check {
            indication: is_supply.map(|it| if it { Indication::SupplySensor } else { Indication::ReturnSensor }),
            ..Check::new(Some(Verdict::of(is_bad, is_good)), value, Some(expected), physics::energy(water, off.abs()))
        })
    });
    if let Some(span) = drift {
        span.condemn(&mut checks, |day| cooling.residual(day));
    }
    checks
}

/// Otherwise much of its water is for taps, or only keeps a pipe warm, and is cooled differently.
fn is_heating(window: &Window<'_>, day: usize) -> bool {
    let volumes = window.day(day).and_then(DaySummary::daily_volume).zip(window.neighbours.on(day).volume);
    !window.is_mild(day) && volumes.is_none_or(|(own, around)| own >= HEATED * around)
}
