//! A figure of each day, and what it would have been had everything stayed as it was.

use std::ops::Range;

use super::window::REFERENCE_DAYS;
use crate::regression::{Point, Prior, Regression};

pub(super) struct Fit<const N: usize> {
    points: Vec<Option<Point<N>>>,
    /// `None` with too few reference days.
    regression: Option<Regression<N>>,
}

impl<const N: usize> Fit<N> {
    /// It learns from the `reference` days. No day is taken to be known better than `noise_min`.
    pub fn of(points: Vec<Option<Point<N>>>, reference: Range<usize>, priors: [Prior; N], noise_min: f64) -> Self {
        let regression = enough(&points, reference).and_then(|earlier| Regression::of(&earlier, priors, noise_min));
        Self { points, regression }
    }

    pub fn value(&self, day: usize) -> Option<f64> {
        Some(self.point(day)?.value)
    }

    pub fn residual(&self, day: usize) -> Option<f64> {
        Some(self.regression.as_ref()?.residual(&self.point(day)?))
    }

    pub fn expected(&self, day: usize) -> Option<f64> {
        Some(self.value(day)? - self.residual(day)?)
    }

    /// Of the mean residual of `days`.
    pub fn deviation(&self, days: &[usize]) -> Option<f64> {
        self.regression.as_ref()?.deviation(&Vec::from_iter(days.iter().filter_map(|day| self.point(*day))))
    }

    /// How much a day counts beside the others.
    pub fn weight(&self, day: usize) -> Option<f64> {
        Some(self.regression.as_ref()?.weight(&self.point(day)?))
    }

    fn point(&self, day: usize) -> Option<Point<N>> {
        *self.points.get(day)?
    }
}

/// The values of the `reference` days, unless they are too few.
pub(super) fn enough<T: Copy>(series: &[Option<T>], reference: Range<usize>) -> Option<Vec<T>> {
    let values = Vec::from_iter(series.get(reference)?.iter().flatten().copied());
    Some(values).filter(|values| values.len() >= REFERENCE_DAYS)
}
