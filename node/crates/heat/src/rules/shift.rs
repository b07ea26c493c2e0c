//! A lasting change of a figure on the newest days.

use super::check::USUAL_DAYS;
use super::fit::Fit;
use crate::statistics::median;

/// A shift is clear from so many standard deviations on.
const CLEAR: f64 = 4.0;
const LEVEL_DAYS: usize = 4;

/// The median of `figure` on the days just before `days`, but for the last, on which a fault may have begun.
pub(super) fn level_before(days: &[usize], figure: impl Fn(usize) -> Option<f64>) -> Option<f64> {
    median((0..days.first().copied().unwrap_or(0)).rev().skip(1).filter_map(figure).take(LEVEL_DAYS))
}

/// How far some days together are from what a [`Fit`] expects.
#[derive(Debug, Clone, Copy)]
pub(super) struct Shift {
    pub size: f64,
    deviation: f64,
}

impl Shift {
    pub fn of<const N: usize>(fit: &Fit<N>, days: &[usize]) -> Option<Self> {
        Some(Self { size: mean_residual(fit, days, |residual| residual)?, deviation: fit.deviation(days)? })
    }

    /// Of a fit of logarithms. The days are added up before the logarithm is taken, so that their rounding cancels.
    pub fn of_logarithms<const N: usize>(fit: &Fit<N>, days: &[usize]) -> Option<Self> {
        Some(Self { size: mean_residual(fit, days, f64::exp)?.ln(), deviation: fit.deviation(days)? })
    }

    pub fn exceeds(self, deviations: f64) -> bool {
        self.size.abs() > deviations * self.deviation
    }

    pub fn is_clear(self) -> bool {
        self.exceeds(CLEAR)
    }

    /// Whether it is clear, and at least half of the shift that a fault would have `caused`.
    pub fn confirms(self, caused: f64) -> bool {
        self.is_clear() && self.size / caused > 0.5
    }

    /// Whether it is clearly less than that shift, and under half of it.
    pub fn refutes(self, caused: f64) -> bool {
        let lacking = Self { size: caused - self.size, ..self };
        lacking.confirms(caused)
    }
}

/// Estimated days count less.
fn mean_residual<const N: usize>(fit: &Fit<N>, days: &[usize], map: fn(f64) -> f64) -> Option<f64> {
    let residuals = Vec::from_iter(days.iter().filter_map(|day| fit.weight(*day).zip(fit.residual(*day).map(map))));
    let weights: f64 = residuals.iter().map(|(weight, _)| weight).sum();
    let sum: f64 = residuals.iter().map(|(weight, residual)| weight * residual).sum();
    (residuals.len() >= USUAL_DAYS).then_some(sum / weights)
}
