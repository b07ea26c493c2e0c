//! Energy that does not fit volume and temperatures. Single hours never fit, because registers move in steps and temperatures are
//! samples; whole days do. A drifting sensor stays unseen, since both sides use the same sensors.

use super::check::{Check, Verdict};
use super::window::{REFERENCE_DAYS, Window};
use crate::finding::Kind;
use crate::physics::{self, KELVIN, KWH};
use crate::statistics::{deviation, median, scatter};
use crate::summary::DaySummary;

/// So many intervals a day give its mean temperatures.
const INTERVALS_MIN: u16 = 8;
/// The factor by which the ratio of the two sides may leave its usual value: with enough intervals, and with fewer.
const TOLERANCE: f64 = 1.15;
const SPARSE_TOLERANCE: f64 = 1.2;
/// The factor by which samples can be off on every day: they miss short draws of hot water, and few of them a night setback.
const BIAS_MAX: f64 = 1.25;
const SPARSE_BIAS_MAX: f64 = 1.5;
/// Few readings a day are judged only if the ratio usually scatters less than this.
const SPARSE_SCATTER_MAX: f64 = 0.15;
/// Standard deviations of the meter's own days that are tolerated, if that is more.
const DEVIATIONS: f64 = 3.0;
/// How far a displayed temperature difference may be off, mK.
const DIFFERENCE_ERROR: f64 = 0.5 * KELVIN;
/// A day is judged if rounding explains at most this share of its energy.
const ROUNDING_MAX: f64 = 0.2;
const ENERGY_MIN: f64 = 2.0 * KWH;

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    let ratios = window.series(|_, day| ratio(window, &[day]));
    let pairs = pairs_off(window);
    let logs: Vec<Option<f64>> = ratios.iter().map(|ratio| ratio.map(|ratio| ratio.log)).collect();
    let usual = window.reference(Kind::EnergyMismatch, &logs, is_far);
    let all: Vec<f64> = logs.iter().flatten().copied().collect();
    let own = (all.len() >= REFERENCE_DAYS).then(|| scatter(usual.as_ref().unwrap_or(&all)));
    let usual = usual.and_then(median);
    let is_open = window.open(Kind::EnergyMismatch).is_some();
    window.checks(|number, day| {
        let (counted, implied) = (day.counted_energy? as f64, day.implied_energy? as f64);
        let verdict = ratios.get(number)?.and_then(|Ratio { log, rounding }| {
            let is_sparse = day.intervals < INTERVALS_MIN;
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
            Some(Verdict::of(off > 1.0, off <= 0.75))
        });
        let is_decisive = pairs.get(number) == Some(&true);
        let verdict = if is_decisive { Some(Verdict::Bad) } else { verdict };
        Some(Check { is_decisive, ..Check::new(verdict, counted, Some(implied), (counted - implied).abs()) })
    })
}

/// For each day, whether it is off together with the day before. Two days are rounded no more than one, so they show what a small
/// use hides in either.
fn pairs_off(window: &Window<'_>) -> Vec<bool> {
    let pairs = window.series(|number, day| {
        let pair = [window.day(number.checked_sub(1)?)?, window.day(number)?];
        let is_dense = day.intervals.min(pair[0].intervals) >= INTERVALS_MIN;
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
        distance(log, middle) > TOLERANCE.ln().hypot(rounding).max(own) && pair.iter().all(leans)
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
    let greater = counted.max(implied);
    let of_volume = physics::energy(window.volume_step, day.difference().unwrap_or(50.0 * KELVIN).abs());
    // What one day is rounded up by, the next is rounded down by: two days can both be off by only half a step.
    let rounding = (window.energy_step.midpoint(of_volume) + physics::energy(volume, DIFFERENCE_ERROR)) / greater;
    let is_moving = days.iter().all(|day| day.counted_energy > Some(0));
    let is_telling = is_moving && greater >= ENERGY_MIN && rounding <= ROUNDING_MAX;
    is_telling.then(|| Ratio { log: (counted / implied.max(counted / 100.0)).ln(), rounding })
}
