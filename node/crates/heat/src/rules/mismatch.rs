//! Energy that does not fit volume and temperatures. Single hours never fit, because registers move in steps and temperatures are
//! samples; whole days do. Samples can mislead, so a change counts only if the registers show it too, against their
//! [own past](super::past). A faint change, or one in few readings, is left to [`Miscount`].

use std::cell::LazyCell;

use super::check::{Check, DayGrade, USUAL_DAYS};
use super::fit::Fit;
use super::miscount::Miscount;
use super::past::OwnPast;
use super::window::{REFERENCE_DAYS, Window};
use crate::finding::Kind;
use crate::physics::{self, KELVIN, KWH};
use crate::statistics::{deviation, median, scatter};
use crate::summary::DaySummary;

/// The factor by which the ratio of the two sides may leave its usual value: with enough intervals, and with fewer.
const TOLERANCE: f64 = 1.15;
const SPARSE_TOLERANCE: f64 = 1.2;
/// The factor by which samples can be off on every day: they miss short draws of hot water, and few of them a night setback.
const BIAS_MAX: f64 = 1.25;
const SPARSE_BIAS_MAX: f64 = 1.5;
/// Few readings a day are judged only if the ratio usually scatters less than this.
const SPARSE_SCATTER_MAX: f64 = 0.15;
/// A wrong factor is the same on every day. A ratio that scatters by more than this is of samples that miss draws of hot water.
const FACTOR_SCATTER_MAX: f64 = 0.08;
/// So is one that is too high, and scatters by this share of that.
const TAPS_SCATTER: f64 = 0.15;
/// Water pauses if its base flow is less than this share of its mean.
const PAUSING: f64 = 0.5;
/// Standard deviations of the meter's own days that are tolerated, if that is more.
const DEVIATIONS: f64 = 3.0;
/// How far a displayed temperature difference may be off, mK.
const DIFFERENCE_ERROR: f64 = 0.5 * KELVIN;
/// A day is judged if rounding explains at most this share of its energy, and is fine below this one.
const ROUNDING_MAX: f64 = 0.2;
const FINE: f64 = 0.14;
const ENERGY_MIN: f64 = 2.0 * KWH;
/// Ratios that no samples explain: with enough intervals, and with fewer.
const GROSS: f64 = 2.0;
const ABSURD: f64 = 5.0;
/// Radiators cool their water by more, mK.
const COOLING_MIN: f64 = 5.0 * KELVIN;
/// A supply that is sampled as cooler may be this hot at other hours, m°C.
const HOT_WATER: f64 = 70.0 * KELVIN;
/// The factor within which the volume has stayed as it was, and the days that a change has to last otherwise, or on coarse days.
const STEADY: f64 = 2.0;
const UNSTEADY_DAYS: usize = 4;
/// The cooling has to follow half of a change, counted up to this logarithm, and by so many standard deviations.
const FOLLOWED_MAX: f64 = 0.4;
const FOLLOWING: f64 = 1.5;

pub(super) fn checks(window: &Window<'_>, miscount: Option<&Miscount>) -> Vec<Check> {
    let factor = miscount.filter(|it| it.kind == Kind::EnergyMismatch);
    let may_be_bad = |number, day: &DaySummary| !day.is_sparse() || is_absurd(window, number, day);
    if factor.is_none() && !window.is_suspect(Kind::EnergyMismatch, may_be_bad) {
        return Vec::new();
    }
    let ratios = window.series(|_, day| ratio(window, &[day]));
    let pairs = pairs_off(window);
    let logs: Vec<Option<f64>> = ratios.iter().map(|ratio| ratio.map(|ratio| ratio.log)).collect();
    let usual = window.reference(Kind::EnergyMismatch, &logs, is_far);
    let all: Vec<f64> = logs.iter().flatten().copied().collect();
    let own = (all.len() >= REFERENCE_DAYS).then(|| scatter(usual.as_ref().unwrap_or(&all)));
    let usual = usual.and_then(median);
    let is_open = window.open(Kind::EnergyMismatch).is_some();
    let past = OwnPast::of(window, Kind::EnergyMismatch);
    let (cooling, volume) = (LazyCell::new(|| past.cooling()), LazyCell::new(|| past.volume()));
    let is_steady =
        |day: usize| volume.get(day).copied().flatten().is_none_or(|volume| volume.ln().abs() < STEADY.ln());
    let has_neighbours = window.neighbours.share_supply;
    // Coarse days scatter anyway.
    let fine = |day: usize| ratios.get(day).copied().flatten().filter(|ratio| ratio.rounding < FINE);
    let is_of_samples = |day: usize, log: f64| {
        // Without neighbours the cooling is too little known to be an indicator.
        let change =
            usual.map(|usual| log - usual).filter(|change| has_neighbours && change.abs() > TOLERANCE.ln() / 2.0);
        // Samples that miss draws of hot water make the ratio rise, so a rise is left to `Miscount` wherever that can judge.
        let has_risen = change > Some(0.0) && cooling.residual(day).is_some() && is_steady(day);
        let is_of_taps = has_neighbours && log > 0.0 && own > Some(TAPS_SCATTER * log.min(GROSS.ln()));
        let is_of_pauses = has_neighbours && log.abs() < GROSS.ln() && is_biased_by_pauses(window, usual, own);
        let is_unlike_factor = |ratio: Ratio| {
            own > Some(FACTOR_SCATTER_MAX.hypot(ratio.rounding))
                || change.is_some_and(|change| is_contradicted(&cooling, day, change))
        };
        has_risen || is_of_taps || is_of_pauses || window.is_idle(day) || fine(day).is_some_and(is_unlike_factor)
    };
    let mut checks = window.checks(|number, day| {
        let (counted, implied) = (day.counted_energy? as f64, day.implied_energy? as f64);
        let grade = ratios.get(number)?.and_then(|Ratio { log, rounding }| {
            let is_sparse = day.is_sparse();
            if is_sparse && !is_open && own.is_none_or(|own| own > SPARSE_SCATTER_MAX) {
                return None;
            }
            let (tolerance, bias_max) =
                if is_sparse { (SPARSE_TOLERANCE, SPARSE_BIAS_MAX) } else { (TOLERANCE, BIAS_MAX) };
            let limit = |factor: f64| factor.ln().hypot(rounding).max(DEVIATIONS * own.unwrap_or(0.0));
            // 1 at the limit.
            let off = match usual.filter(|usual| usual.abs() <= bias_max.ln()) {
                Some(usual) if is_sparse => (log - usual).abs().min(log.abs()) / limit(tolerance),
                Some(usual) => distance(log, usual) / limit(tolerance),
                None => log.abs() / limit(if is_open { tolerance } else { bias_max }),
            };
            Some(DayGrade::of(off > 1.0, off <= 0.75))
        });
        let is_pair = pairs.get(number) == Some(&true);
        let grade = if is_pair { Some(DayGrade::Bad) } else { grade };
        let check = Check::new(grade, counted, Some(implied), (counted - implied).abs());
        let log = (counted / implied).ln();
        let is_unsure = || !is_steady(number) || has_neighbours && fine(number).is_none();
        Some(match grade {
            _ if is_open => check,
            // Otherwise bad days far apart would count as on end.
            None if day.is_whole() && !day.is_sparse() => Check { grade: Some(DayGrade::Between), ..check },
            Some(DayGrade::Bad) if day.is_sparse() && is_absurd(window, number, day) => check,
            Some(DayGrade::Bad) if day.is_sparse() || is_of_samples(number, log) => check.excused(),
            Some(DayGrade::Bad) if log.abs() < GROSS.ln() && is_unsure() => {
                Check { days_needed: UNSTEADY_DAYS, ..check }
            }
            _ => Check { days_needed: if is_pair { 1 } else { USUAL_DAYS }, ..check },
        })
    });
    if let Some(factor) = factor {
        factor.mark_bad_days(&mut checks);
    }
    checks
}

/// After each pause the return first brings the water that has cooled in the radiators, so samples imply more than was given off.
/// The `usual` ratio is then low, and unlike a wrong factor it has a `scatter`. It takes a week to know these.
fn is_biased_by_pauses(window: &Window<'_>, usual: Option<f64>, scatter: Option<f64>) -> bool {
    let base = window.series(|number, day| Some(day.daily_base_volume()? / window.heated(number)?.volume.max(1.0)));
    usual.zip(scatter).is_none_or(|(usual, scatter)| usual < -TOLERANCE.ln() && scatter > -TAPS_SCATTER * usual)
        && median(base.into_iter().flatten()).is_some_and(|share| share < PAUSING)
}

/// The ratio of `day` has changed by this logarithm, and the registers' cooling has not followed it.
fn is_contradicted(cooling: &Fit<3>, day: usize, change: f64) -> bool {
    cooling.residual(day).zip(cooling.deviation(&[day])).is_some_and(|(residual, deviation)| {
        residual * change.signum() < (change.abs().min(FOLLOWED_MAX) / 2.0).max(FOLLOWING * deviation)
    })
}

/// A sample may be of a trickle that is hardly cooled, every night. So more energy than it implies proves nothing, unless the
/// water would have had to freeze.
fn is_absurd(window: &Window<'_>, number: usize, day: &DaySummary) -> bool {
    let [counted, implied, volume] =
        [day.counted_energy, day.implied_energy, day.counted_volume].map(|amount| amount.unwrap_or(0) as f64);
    let supply = window.supply_around(number).unwrap_or(0.0).max(day.supply.map_or(0.0, f64::from)).max(HOT_WATER);
    // The water of a tap is cooled far more than that of a whole day.
    let is_little = counted * ABSURD < implied && physics::cooling(counted, volume) < Some(COOLING_MIN);
    is_little || counted - window.energy_step > physics::energy(volume + window.volume_step, supply)
}

/// For each day, whether it is off together with the day before. Two days are rounded no more than one, so they show what a small
/// use hides in either.
fn pairs_off(window: &Window<'_>) -> Vec<bool> {
    let pairs = window.series(|number, day| {
        let pair = [window.day(number.checked_sub(1)?)?, window.day(number)?];
        let is_dense = !day.is_sparse() && !pair[0].is_sparse();
        Some((pair, ratio(window, &pair).filter(|_| is_dense)?))
    });
    let logs: Vec<Option<f64>> = pairs.iter().map(|pair| pair.map(|(_, ratio)| ratio.log)).collect();
    let usual = window.reference(Kind::EnergyMismatch, &logs, is_far).unwrap_or_default();
    let middle = median(usual.iter().copied()).filter(|middle| middle.abs() <= BIAS_MAX.ln());
    let own = DEVIATIONS * deviation(&usual);
    let is_off = |((pair, Ratio { log, rounding }), middle): (([&DaySummary; 2], Ratio), f64)| {
        // One wild day must not carry the other.
        let leans = |day: &&DaySummary| {
            let [counted, implied] = [day.counted_energy, day.implied_energy].map(|energy| energy.unwrap_or(0) as f64);
            let towards = ((counted / implied).ln() - middle) * (log - middle).signum();
            towards > TOLERANCE.ln() && (counted - implied).abs() >= ENERGY_MIN
        };
        let limit = TOLERANCE.ln().hypot(rounding).max(own).max(2.0 * rounding);
        distance(log, middle) > limit && log.abs() > 2.0 * rounding && pair.iter().all(leans)
    };
    pairs.into_iter().map(|pair| pair.zip(middle).is_some_and(is_off)).collect()
}

fn is_far(log: f64, middle: f64) -> bool {
    (log - middle).abs() > TOLERANCE.ln()
}

/// A change towards a ratio of one is no fault.
fn distance(log: f64, usual: f64) -> f64 {
    (log - usual).abs().min(2.0 * log.abs())
}

#[derive(Debug, Clone, Copy)]
struct Ratio {
    /// The logarithm of counted over implied energy.
    log: f64,
    /// How much of it the steps of the displays explain.
    rounding: f64,
}

/// `None` for a register that stands still: that is the rule of stuck meters.
fn ratio(window: &Window<'_>, days: &[&DaySummary]) -> Option<Ratio> {
    let sum =
        |amount: fn(&DaySummary) -> Option<i64>| days.iter().map(|day| Some(amount(day)? as f64)).sum::<Option<f64>>();
    let (counted, implied) = (sum(|day| day.counted_energy)?, sum(|day| day.implied_energy)?);
    let (volume, day) = (sum(|day| day.counted_volume)?, days.last()?);
    // Otherwise only the days that were rounded up would be judged.
    let greater = implied.max(if days.len() == 1 { counted - window.energy_step } else { counted });
    let of_volume = physics::energy(window.volume_step, day.difference().unwrap_or(50.0 * KELVIN).abs());
    // What one day is rounded up by, the next is rounded down by: two days can both be off by only half a step.
    let rounding = (window.energy_step.midpoint(of_volume) + physics::energy(volume, DIFFERENCE_ERROR)) / greater;
    let is_moving = days.iter().all(|day| day.counted_energy > Some(0));
    let is_telling = is_moving && greater >= ENERGY_MIN && rounding <= ROUNDING_MAX;
    is_telling.then(|| Ratio { log: (counted / implied.max(counted / 100.0)).ln(), rounding })
}
