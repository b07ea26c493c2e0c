//! A lasting change of the newest days, and how well a supposed cause explains it.

use super::check::USUAL_DAYS;
use super::fit::Fit;
use crate::statistics::median;

/// Days of sound meters are mostly close to their fit, and now and then far off. Their shifts follow Student's distribution with so
/// many degrees of freedom. Its scale has these shares of the fit's deviation, and of the scatter among the shifted days.
#[derive(Debug, Clone, Copy)]
pub(super) struct Noise {
    freedom: f64,
    of_fit: f64,
    of_days: f64,
    /// This share of what a figure was off by just before a shift is taken to last.
    lasting: f64,
}

impl Noise {
    /// Registers miss nothing. Samples and a building's loss have wilder days, the loss less so once its water is allowed for. All
    /// were measured on generated homes.
    pub const REGISTERS: Self = Self { freedom: 9.0, of_fit: 0.54, of_days: 0.12, lasting: 0.3 };
    pub const BEYOND_WATER: Self = Self { freedom: 4.5, of_fit: 0.44, of_days: 0.4, lasting: 0.6 };
    pub const WILD: Self = Self { freedom: 3.5, of_fit: 0.55, of_days: 0.5, lasting: 0.6 };
}

/// A fault is not the same on all days, so what it does to a figure is known within this share.
const SLACK: f64 = 0.12;
const LEVEL_DAYS: usize = 4;

/// The median of `figure` on the days just before `days`, but for the last, on which a fault may have begun.
pub(super) fn level_before(days: &[usize], figure: impl Fn(usize) -> Option<f64>) -> Option<f64> {
    median((0..days.first().copied().unwrap_or(0)).rev().skip(1).filter_map(figure).take(LEVEL_DAYS))
}

/// How far some days are from what was expected.
#[derive(Debug, Clone, Copy)]
pub(super) struct Shift {
    pub size: f64,
    scale: f64,
    noise: Noise,
}

impl Shift {
    pub fn of<const N: usize>(fit: &Fit<N>, days: &[usize], noise: Noise) -> Option<Self> {
        Self::of_residuals(fit, days, noise, |residual| residual)
    }

    /// Of a fit of logarithms. The days are added up before the logarithm is taken, so that their rounding cancels.
    pub fn of_logarithms<const N: usize>(fit: &Fit<N>, days: &[usize], noise: Noise) -> Option<Self> {
        Self::of_residuals(fit, days, noise, f64::exp).map(|shift| Self { size: shift.size.ln(), ..shift })
    }

    fn of_residuals<const N: usize>(fit: &Fit<N>, days: &[usize], noise: Noise, map: fn(f64) -> f64) -> Option<Self> {
        let residuals = Vec::from_iter(days.iter().filter_map(|day| fit.weight(*day).zip(fit.residual(*day).map(map))));
        let total: f64 = residuals.iter().map(|(weight, _)| weight).sum();
        let size = residuals.iter().map(|(weight, residual)| weight * residual).sum::<f64>() / total;
        let variance = residuals.iter().map(|(weight, it)| weight * (it - size).powi(2)).sum::<f64>() / total;
        let scale = (noise.of_fit * fit.deviation(days)?).hypot(noise.of_days * variance.sqrt());
        (residuals.len() >= USUAL_DAYS).then_some(Self { size, scale, noise })
    }

    /// With further scales of changes that are no fault.
    pub fn widened(self, scales: &[f64]) -> Self {
        Self { scale: (self.scale.powi(2) + scales.iter().map(|scale| scale.powi(2)).sum::<f64>()).sqrt(), ..self }
    }

    /// Without what had moved the figure before `days` began, such as a habit or a fault that nobody has found.
    pub fn beyond_earlier_level<const N: usize>(self, fit: &Fit<N>, days: &[usize]) -> Self {
        Self {
            size: self.size - self.noise.lasting * level_before(days, |day| fit.residual(day)).unwrap_or(0.0),
            ..self
        }
    }

    /// In scales.
    pub fn distance(self) -> f64 {
        self.size.abs() / self.scale
    }

    /// The same, but negative if it is opposite to `change`.
    pub fn along(self, change: f64) -> f64 {
        self.size * change.signum() / self.scale
    }

    /// The logarithm of how much likelier it is with a cause that shifts the figure by `caused` than without one. It grows only
    /// slowly with the distance, so no single wild figure decides.
    pub fn evidence(self, caused: f64) -> f64 {
        let freedom = self.noise.freedom;
        let density = |centre: f64| {
            let variance = self.scale.powi(2) + (SLACK * centre).powi(2);
            let squared = (self.size - centre).powi(2) / variance;
            -(variance.ln() + (freedom + 1.0) * (squared / freedom).ln_1p()) / 2.0
        };
        density(caused) - density(0.0)
    }
}
