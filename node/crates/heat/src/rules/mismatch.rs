//! Energy that does not fit volume and temperatures. Single hours never fit, because registers move in steps and temperatures are
//! samples; whole days do. Samples can mislead, so a change counts only if the registers show it too, against their
//! [own past](super::past).

use super::check::{Check, USUAL_DAYS, Verdict};
use super::past::{Expected, Past};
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
/// Standard deviations of the meter's own days that are tolerated, if that is more.
const DEVIATIONS: f64 = 3.0;
/// How far a displayed temperature difference may be off, mK.
const DIFFERENCE_ERROR: f64 = 0.5 * KELVIN;
/// A day is judged if rounding explains at most this share of its energy.
const ROUNDING_MAX: f64 = 0.2;
const ENERGY_MIN: f64 = 2.0 * KWH;
/// The factor within which the volume has stayed as it was, and one that no samples explain: with enough intervals, and with fewer.
const STEADY: f64 = 2.0;
const SPARSE_STEADY: f64 = 1.4;
const GROSS: f64 = 2.0;
const ABSURD: f64 = 5.0;
/// Standard deviations by which the cooling has to follow a change, and that it and the ratio need together to confirm one.
const FOLLOWING: f64 = 1.5;
const CONFIRMED_DEVIATIONS: f64 = 4.0;
/// Logarithms: the least change that is confirmed, and by how much the ratio of a sound meter is usually off.
const CONFIRMED_MIN: f64 = 0.1;
const SAMPLE_BIAS: f64 = 0.04;
/// The cooling has to follow half of a change, counted up to this logarithm.
const FOLLOWED_MAX: f64 = 0.4;
/// The change of the ratio agrees with that of the cooling between these multiples of it.
const AGREEING: (f64, f64) = (0.6, 2.0);
/// Days that a change has to last: within the tolerance but confirmed; with another volume; in few readings alone.
const CONFIRMED_DAYS: usize = 3;
const UNSTEADY_DAYS: usize = 4;
const UNCONFIRMED_DAYS: usize = 10;

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    let ratios = window.series(|_, day| ratio(window, &[day]));
    let pairs = pairs_off(window);
    let logs: Vec<Option<f64>> = ratios.iter().map(|ratio| ratio.map(|ratio| ratio.log)).collect();
    let usual = window.reference(Kind::EnergyMismatch, &logs, is_far);
    let all: Vec<f64> = logs.iter().flatten().copied().collect();
    let own = (all.len() >= REFERENCE_DAYS).then(|| scatter(usual.as_ref().unwrap_or(&all)));
    let usual = usual.and_then(median);
    let is_open = window.open(Kind::EnergyMismatch).is_some();
    let past = Past::of(window, Kind::EnergyMismatch);
    let (cooling, volume) = (past.cooling(), past.volume());
    window.checks(|number, day| {
        let (counted, implied) = (day.counted_energy? as f64, day.implied_energy? as f64);
        let verdict = ratios.get(number)?.and_then(|Ratio { log, rounding }| {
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
            Some(Verdict::of(off > 1.0, off <= 0.75))
        });
        let is_pair = pairs.get(number) == Some(&true);
        let (verdict, whole) = (if is_pair { Some(Verdict::Bad) } else { verdict }, (counted / implied).ln());
        let change = Change {
            whole,
            log: whole - usual.filter(|usual| usual.abs() <= SPARSE_BIAS_MAX.ln()).unwrap_or(0.0),
            is_new: usual.is_some_and(|usual| (whole - usual).abs() > TOLERANCE.ln() / 2.0),
            is_steady: volume
                .get(number)?
                .is_none_or(|volume| volume.ln().abs() < if day.is_sparse() { SPARSE_STEADY } else { STEADY }.ln()),
            cooling: *cooling.get(number)?,
        };
        let is_confirmed = ratios.get(number)?.is_some_and(|ratio| change.is_confirmed(ratio.rounding, own));
        let is_faint = |factor: f64| change.whole.abs().min(change.log.abs()) < factor.ln();
        let (verdict, days_needed) = match verdict {
            Some(Verdict::Bad) if !is_open && change.is_contradicted() => (Some(Verdict::Between), 0),
            Some(Verdict::Bad) if day.is_sparse() && !is_confirmed && is_faint(ABSURD) => (verdict, UNCONFIRMED_DAYS),
            Some(Verdict::Bad) if !change.is_steady && is_faint(if day.is_sparse() { ABSURD } else { GROSS }) => {
                (verdict, UNSTEADY_DAYS)
            }
            Some(Verdict::Bad) => (verdict, if is_pair { 1 } else { USUAL_DAYS }),
            _ if is_confirmed => {
                (Some(Verdict::Bad), if is_faint(SPARSE_TOLERANCE) { CONFIRMED_DAYS } else { USUAL_DAYS })
            }
            _ => (verdict, 0),
        };
        Some(Check { days_needed, ..Check::new(verdict, counted, Some(implied), (counted - implied).abs()) })
    })
}

/// A day's ratio beside the registers. A wrong factor changes both alike, and leaves the volume as it was.
struct Change {
    /// Logarithms: of the ratio, and of its change from the usual one.
    whole: f64,
    log: f64,
    is_new: bool,
    is_steady: bool,
    cooling: Option<Expected>,
}

impl Change {
    /// How far the cooling has moved with the ratio: as a logarithm, and in standard deviations.
    fn followed(&self) -> Option<(f64, f64)> {
        let cooling = self.cooling.filter(|_| self.is_new)?;
        Some((cooling.ratio().ln() * self.log.signum(), cooling.distance * self.log.signum()))
    }

    fn is_contradicted(&self) -> bool {
        self.followed()
            .is_some_and(|(moved, distance)| moved < self.log.abs().min(FOLLOWED_MAX) / 2.0 || distance < FOLLOWING)
    }

    /// Both together show what neither does alone. `own` is the scatter of the ratio.
    fn is_confirmed(&self, rounding: f64, own: Option<f64>) -> bool {
        let off = self.log.abs().min(self.whole * self.log.signum() + SAMPLE_BIAS);
        let agrees = |(moved, distance): (f64, f64)| {
            let together = distance.hypot(self.log / own.unwrap_or(1.0).max(SAMPLE_BIAS / 2.0));
            moved > CONFIRMED_MIN
                && (AGREEING.0 * moved..AGREEING.1 * moved).contains(&self.log.abs())
                && together > CONFIRMED_DEVIATIONS
        };
        self.is_steady
            && off > CONFIRMED_MIN.hypot(rounding)
            && !self.is_contradicted()
            && self.followed().is_some_and(agrees)
    }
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
        distance(log, middle) > TOLERANCE.ln().hypot(rounding).max(own).max(2.0 * rounding) && pair.iter().all(leans)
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
