//! A figure of each day, before and after the day on which something changed.

use crate::statistics::{mean, median, quantile};

/// The present level is that of so many of the newest days, and the former one that of so many.
const LATE_DAYS: usize = 3;
const BEFORE_DAYS: usize = 4;
/// Keeps the logarithm of a share finite, and a share that is next to nothing from counting for much.
const SHARE_MIN: f64 = 0.02;

/// Days without the figure are left out.
pub(super) struct Step {
    /// Up to the last day but one before the change, which may have begun on the last.
    pub earlier: Vec<f64>,
    /// From that last day on, from the first day of the change on, and from its second.
    pub with_onset: Vec<f64>,
    pub since: Vec<f64>,
    pub settled: Vec<f64>,
}

impl Step {
    pub fn at(first: usize, series: &[Option<f64>]) -> Self {
        let onset = first.saturating_sub(1);
        let [with_onset, since, settled] =
            [onset, first, first + 1].map(|day| series.iter().skip(day).flatten().copied().collect());
        Self { earlier: series.iter().take(onset).flatten().copied().collect(), with_onset, since, settled }
    }

    pub fn before(&self) -> Option<f64> {
        median(self.earlier.iter().rev().take(BEFORE_DAYS).copied())
    }

    pub fn level(&self) -> Option<f64> {
        median(self.since.iter().rev().take(LATE_DAYS).copied())
    }

    /// Of the earlier days.
    pub fn quantile(&self, share: f64) -> Option<f64> {
        quantile(self.earlier.iter().copied(), share)
    }
}

pub(super) fn least(days: &[f64]) -> Option<f64> {
    days.iter().copied().reduce(f64::min)
}

pub(super) fn most(days: &[f64]) -> Option<f64> {
    days.iter().copied().reduce(f64::max)
}

pub(super) fn average(days: &[f64]) -> Option<f64> {
    mean(days.iter().copied())
}

/// From each day to the next.
pub(super) fn rises(days: &[f64]) -> Vec<f64> {
    days.iter().zip(days.iter().skip(1)).map(|(one, next)| next - one).collect()
}

/// The mean size of those.
pub(super) fn change(days: &[f64]) -> Option<f64> {
    mean(rises(days).into_iter().map(f64::abs))
}

/// The [`log`] of that as a share of the days' mean.
pub(super) fn unsteadiness(days: &[f64]) -> Option<f64> {
    Some(change(days)? / average(days)?).filter(|share| share.is_finite()).map(log)
}

pub(super) fn share_of_zeros(days: &[f64]) -> Option<f64> {
    mean(days.iter().map(|day| f64::from(*day == 0.0)))
}

pub(super) fn log(share: f64) -> f64 {
    (share.max(0.0) + SHARE_MIN).ln()
}
