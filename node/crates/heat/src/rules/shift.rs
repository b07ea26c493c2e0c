//! A lasting change of the newest days. Faint evidence adds up over days, and over figures that one fault changes alike.

use super::check::{Check, USUAL_DAYS, Verdict};
use super::past::{Fit, RECENT_DAYS};
use crate::physics::KELVIN;
use crate::statistics::{mean, quantile};

/// Standard deviations of what people do to the cooling while they take the same water: a share of it, and mK.
const PEOPLE_SHARE: f64 = 0.03;
const PEOPLE_COOLING: f64 = 0.3 * KELVIN;
/// With fewer radiators open, the same heat takes more water and cools it less. This share of a change of the water that is
/// opposite to the cooling's counts as a further standard deviation.
const RADIATORS: f64 = 0.35;
/// Two days may be a weekend, so they need so many standard deviations more.
const BRIEF: f64 = 0.7;
/// Samples have wild days. They add at most so many standard deviations, and only to a cooling that has moved by so many itself.
const SAMPLED_MAX: f64 = 5.0;
const FOLLOWING: f64 = 1.5;
/// Two changes that are more standard deviations apart have no common cause. A share of the second one is allowed for besides.
const APART_MAX: f64 = 2.0;
const APART_SHARE: f64 = 0.2;

/// How far some days are from what was expected.
#[derive(Debug, Clone, Copy)]
pub(super) struct Shift {
    pub size: f64,
    pub deviation: f64,
}

impl Shift {
    /// `floor` is the standard deviation of lasting changes that are no fault.
    pub fn of<const N: usize>(fit: &Fit<N>, days: &[usize], floor: f64) -> Option<Self> {
        let residuals = Vec::from_iter(days.iter().filter_map(|day| fit.residual(*day)));
        let mean = mean(residuals.iter().copied()).filter(|_| residuals.len() >= USUAL_DAYS)?;
        // One wild day must not carry the others.
        let share = if residuals.len() == USUAL_DAYS { 0.0 } else { 0.5 };
        let most = quantile(residuals.iter().map(|residual| residual * mean.signum()), share)?;
        Some(Self { size: most.clamp(0.0, mean.abs()).copysign(mean), deviation: fit.deviation(days)?.hypot(floor) })
    }

    /// In standard deviations.
    pub fn distance(self) -> f64 {
        self.size.abs() / self.deviation
    }

    /// The distance of this shift of the cooling together with that of a `witness`, in the same unit; 0 if they disagree.
    pub fn with(self, witness: Self, is_sampled: bool) -> f64 {
        let allowed = self.deviation.hypot(witness.deviation).hypot(APART_SHARE * witness.size);
        let apart = (self.size - witness.size).abs() / allowed;
        if self.size * witness.size <= 0.0 || apart > APART_MAX || is_sampled && self.distance() < FOLLOWING {
            return 0.0;
        }
        self.distance() + witness.distance().min(if is_sampled { SAMPLED_MAX } else { f64::MAX }) - apart
    }
}

/// The newest days of a meter's cooling.
#[derive(Debug, Clone)]
pub(super) struct RecentDays {
    pub days: Vec<usize>,
    /// As a logarithm.
    pub cooling: Shift,
    /// What the cooling should have been, mK.
    expected: f64,
}

impl RecentDays {
    /// One for each day on which a fault may have begun. Days are left out whose `volume` is not within `factor` of the usual one.
    pub fn all(cooling: &Fit<3>, volume: &[Option<f64>], factor: f64) -> Vec<Self> {
        let water = |day: usize| volume.get(day).copied().flatten().map_or(0.0, f64::ln);
        let recent = volume.len().saturating_sub(RECENT_DAYS)..volume.len();
        let steady = recent.filter(|day| cooling.residual(*day).is_some() && water(*day).abs() < factor.ln());
        let steady = Vec::from_iter(steady);
        let since = |first| {
            let days = steady.get(first..)?;
            let expected = mean(days.iter().filter_map(|day| cooling.expected(*day)))?.exp();
            let Shift { size, deviation } = Shift::of(cooling, days, PEOPLE_SHARE.hypot(PEOPLE_COOLING / expected))?;
            let opposite = (mean(days.iter().map(|day| water(*day)))? * -size.signum()).max(0.0);
            let cooling = Shift { size, deviation: deviation.hypot(RADIATORS * opposite) };
            Some(Self { days: days.to_vec(), cooling, expected })
        };
        (0..steady.len()).filter_map(since).collect()
    }

    /// The shift of the cooling in mK.
    pub fn difference(&self) -> Shift {
        Shift { size: self.cooling.size.exp_m1() * self.expected, deviation: self.cooling.deviation * self.expected }
    }

    /// By how many standard deviations `distance` is beyond `limit`.
    pub fn beyond(&self, distance: f64, limit: f64) -> f64 {
        distance - limit - if self.days.len() == USUAL_DAYS { BRIEF } else { 0.0 }
    }

    /// Its days open a finding, and the days on end before them that show the same belong to it. `shown` tells a day's logarithm.
    pub fn condemn(&self, checks: &mut [Check], shown: impl Fn(usize) -> Option<f64>) {
        for (day, check) in checks.iter_mut().enumerate().rev() {
            let Some(share) = shown(day).map(|log| log / self.cooling.size) else { continue };
            if share > 0.5 && check.value.is_some() {
                *check = Check { verdict: Some(Verdict::Bad), days_needed: 1, ..*check };
            } else if Some(&day) < self.days.first() {
                break;
            }
        }
    }
}
