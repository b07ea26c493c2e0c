//! The [features](crate::classifier) of a home whose cooling has changed as it does with a [miscount](super::miscount). Most are
//! multiples of what a miscount of that size would cause.

use super::cooling_features::CoolingChange;
use super::indicators::{FittedFigures, Indicators};
use super::shift::{Noise, Shift};
use super::step::log;
use super::window::Window;
use crate::classifier::{Description, features};

/// `evidence` is that of the `indicators` together.
pub(super) fn describe(
    change: &CoolingChange<'_>,
    figures: &FittedFigures<'_>,
    (evidence, indicators): (f64, &Indicators),
) -> Description {
    let (CoolingChange { window, cross_checks, .. }, size) = (change, indicators.cooling.size);
    let [miscounted_cooling, miscounted_heat] = indicators.miscounted();
    let [sampled, counted] = change.by_volume();
    let by_flow = change
        .radiators(&|number, day| Some([day.difference()?, day.supply?.into(), sampled_volume(window, number)?, 0.0]));
    let usual_volume = change.step(&|number, _| Some(window.throughput(number)?.volume)).quantile(0.5);
    let usual_room = change.step(&|number, _| cross_checks.room(number)).quantile(0.5);
    let of_day = |(number, water): (usize, Option<f64>)| {
        let (day, passed) = (window.day(number), window.throughput(number));
        let [loss, loss_beyond_water] = cross_checks.loss.map(|loss| loss.residuals(number)).unwrap_or_default();
        features! {
            cooling: (change.cooling.residual(number)? / size).asinh(),
            counted: (counted.residual(number)? / size).asinh(),
            sampled: (sampled.residual(number)? / size).asinh(),
            sampled_by_flow: (by_flow.residual(number)? / size).asinh(),
            ratio: (figures.ratio().residual(number)? / size).asinh(),
            supply: (figures.supply().residual(number)? / miscounted_cooling).asinh(),
            still: ((f64::from(day?.still_supply?) - f64::from(day?.still_return?)) / miscounted_cooling).asinh(),
            loss_beyond_water: (-loss_beyond_water? / miscounted_heat).asinh(),
            loss: (-loss? / miscounted_heat).asinh(),
            volume: log(passed?.volume / usual_volume?) * size.signum(),
            water: (log(water?) / size).asinh(),
            base_share: log(day?.daily_base_volume()? / passed?.volume),
            room: (cross_checks.room(number)? - usual_room?).asinh() * size.signum(),
            is_in_gap: passed?.is_shared,
        }
    };
    let shift = Shift::of(&by_flow, change.days, Noise::REGISTERS);
    let of_flow = features! {
        by_flow_shift: (shift?.size / size).asinh(),
        by_flow_distance: shift?.along(size).asinh(),
    };
    Description {
        features: [vec![("evidence", Some(evidence))], indicators.features(), change.features(size), of_flow].concat(),
        days: change.past.volume().into_iter().enumerate().map(of_day).collect(),
        first: change.days.first().copied().unwrap_or(0),
    }
}

/// mL in 24 hours of the flow at which the temperatures of `day` were taken. With one reading a day, they are those of its two ends,
/// each weighted by its flow.
fn sampled_volume(window: &Window<'_>, day: usize) -> Option<f64> {
    let end = window.day(day)?.daily_base_volume()?;
    let begin = window.day(day.checked_sub(1)?)?.daily_base_volume().unwrap_or(end);
    (begin + end > 0.0).then(|| (begin.powi(2) + end.powi(2)) / (begin + end))
}
