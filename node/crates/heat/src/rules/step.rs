//! A figure of each day, before and after the day on which something changed.

use crate::statistics::{mean, median};

/// The present level is that of so many of the newest days, and the former one that of so many.
const LATE_DAYS: usize = 3;
const BEFORE_DAYS: usize = 4;

/// Days without the figure are left out.
pub(super) struct Step {
    /// Up to the last day but one before the change, which may have begun on the last.
    pub earlier: Vec<f64>,
    /// From the first day of the change on.
    pub since: Vec<f64>,
}

impl Step {
    pub fn at(first: usize, series: &[Option<f64>]) -> Self {
        let earlier = series.iter().take(first.saturating_sub(1)).flatten().copied().collect();
        Self { earlier, since: series.iter().skip(first).flatten().copied().collect() }
    }

    pub fn before(&self) -> Option<f64> {
        median(self.earlier.iter().rev().take(BEFORE_DAYS).copied())
    }

    pub fn level(&self) -> Option<f64> {
        median(self.since.iter().rev().take(LATE_DAYS).copied())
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

/// The mean size of the change from each day to the next.
pub(super) fn change(days: &[f64]) -> Option<f64> {
    mean(days.iter().zip(days.iter().skip(1)).map(|(one, next)| (next - one).abs()))
}
