//! A drifting temperature sensor. The calculator believes it, so energy, volume and temperatures still fit one another. A
//! [miscount](super::miscount) opens its finding, which lasts until the cooling is back at the meter's [own past](super::past).

use super::check::{Check, DayGrade};
use super::miscount::{DRIFT_MIN, Miscount};
use super::past::OwnPast;
use super::window::Window;
use crate::finding::{Indication, Kind};
use crate::physics;

/// A day is good within so many standard deviations.
const GOOD: f64 = 1.75;
/// The supply sensor is named if it explains this share of the change.
const SUPPLY_SHARE: f64 = 0.5;

pub(super) fn checks(window: &Window<'_>, miscount: Option<&Miscount>) -> Vec<Check> {
    let (drift, open) = (miscount.filter(|it| it.kind == Kind::SensorDrift), window.open(Kind::SensorDrift));
    // The drift of a main meter is left to the balance of its building.
    if window.is_main {
        return window.checks(|_, _| Some(Check::good()));
    } else if drift.is_none() && open.is_none() {
        return Vec::new();
    }
    let past = OwnPast::of(window, Kind::SensorDrift);
    let (cooling, supply) = (past.cooling(), past.supply());
    let mut checks = window.checks(|number, _| {
        let day = window.heated(number)?;
        let (water, value) = (day.volume, day.cooling()?);
        let Some((residual, expected)) = cooling.residual(number).zip(cooling.expected(number).map(f64::exp)) else {
            return Some(Check::new(open.and_then(|open| DayGrade::without_reference(open, value)), value, None, 0.0));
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
            ..Check::new(Some(DayGrade::of(is_bad, is_good)), value, Some(expected), physics::energy(water, off.abs()))
        })
    });
    if let Some(drift) = drift {
        drift.mark_bad_days(&mut checks);
    }
    checks
}
