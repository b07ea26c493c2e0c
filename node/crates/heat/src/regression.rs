//! A linear regression that knows roughly what its slopes are, so a few days are enough (Bayesian ridge regression). Wild points
//! count less (Cauchy weights).

use crate::statistics::{deviation, mean, median};

/// A point so many standard deviations from one fit counts half in the next.
const OUTLIER: f64 = 3.0;
const ROUNDS: usize = 3;
/// A meter that has had wild days will have more. They widen its noise, counted up to so many standard deviations.
const WILD_MAX: f64 = 6.0;
/// One day resembles the next: this share of the variance does not average out, and a day is worth this share of a point.
const LASTING: f64 = 0.3;
const WORTH: f64 = 0.5;
/// Of the rounding of days on end only that of the two ends is left. Figures of one register share it, so it is taken so many times.
const ENDS: f64 = 3.0;
/// The true relation is no straight line, so the variance of the slopes is taken so many times.
const DOUBT: f64 = 2.0;

/// What physics says of a slope.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Prior {
    pub slope: f64,
    pub deviation: f64,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Point<const N: usize> {
    pub at: [f64; N],
    pub value: f64,
    /// The standard deviation that the steps of displays add to the value. What one day lacks by them, the next one gets.
    pub rounding: f64,
    /// That which estimates add.
    pub doubt: f64,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Regression<const N: usize> {
    centre: [f64; N],
    /// The value where all variables are zero.
    level: f64,
    slopes: [f64; N],
    /// Of the slopes.
    covariance: [[f64; N]; N],
    /// The variance of one point, without its rounding.
    noise: f64,
    count: f64,
}

impl<const N: usize> Regression<N> {
    /// `points` are in the order of time. No point is taken to be known better than `noise_min`.
    pub fn of(points: &[Point<N>], priors: [Prior; N], noise_min: f64) -> Option<Self> {
        let mut covariance = [[0.0; N]; N];
        for (number, (row, prior)) in covariance.iter_mut().zip(priors).enumerate() {
            *row.get_mut(number)? = prior.deviation.powi(2);
        }
        let (slopes, count) = (priors.map(|prior| prior.slope), points.len() as f64);
        let prior = Self { centre: [0.0; N], level: 0.0, slopes, covariance, noise: 0.0, count };
        let rounding = median(points.iter().map(|point| point.rounding))?;
        let levelled = |fit: Self, points: &[Point<N>]| {
            let rests = Vec::from_iter(points.iter().map(|point| point.value - dot(fit.slopes, point.at)));
            let noise = (deviation(&rests).powi(2) - rounding.powi(2)).max(0.0) + noise_min.powi(2);
            Some(Self { level: median(rests)?, noise, ..fit })
        };
        // The newest points may be of a fault already, so only the last round has them, and they are not taken for wild days.
        let older = points.get(..(points.len() * 2).div_ceil(3))?;
        let fit = (1..=ROUNDS).try_fold(levelled(prior, older)?, |fit, round| {
            let points = if round < ROUNDS { older } else { points };
            let weight = |point| WORTH / (fit.variance(point) + (fit.residual(point) / OUTLIER).powi(2));
            levelled(prior.having_seen(&Vec::from_iter(points.iter().map(|point| (weight(point), *point)))), points)
        })?;
        let usual = fit.noise + rounding.powi(2);
        let squares = points.iter().rev().map(|point| fit.residual(point).powi(2));
        let squares = squares.skip_while(|square| *square > OUTLIER.powi(2) * usual);
        let squares = mean(squares.map(|square| square.min(WILD_MAX.powi(2) * usual)))?;
        Some(Self { noise: fit.noise.max(squares - rounding.powi(2)), ..fit })
    }

    /// Recursive least squares, which inverts no matrix. A weight is the inverse of a variance.
    fn having_seen(mut self, points: &[(f64, Point<N>)]) -> Self {
        let centre = centre(points);
        for (weight, point) in points {
            let at = added(point.at, -1.0, centre.at);
            let gain = self.covariance.map(|row| dot(row, at));
            let variance = weight.recip() + dot(at, gain);
            self.slopes = added(self.slopes, (point.value - centre.value - dot(self.slopes, at)) / variance, gain);
            self.covariance.iter_mut().zip(gain).for_each(|(row, own)| *row = added(*row, -own / variance, gain));
        }
        Self { centre: centre.at, ..self }
    }

    fn variance(&self, point: &Point<N>) -> f64 {
        self.noise + point.rounding.powi(2) + point.doubt.powi(2)
    }

    /// In a mean of days on end, whose rounding cancels.
    pub fn weight(&self, point: &Point<N>) -> f64 {
        (self.noise + point.doubt.powi(2)).recip()
    }

    /// By how much the point is above what was expected.
    pub fn residual(&self, point: &Point<N>) -> f64 {
        point.value - self.level - dot(self.slopes, point.at)
    }

    /// The standard deviation of the mean residual of new points. It grows with their distance from the old ones.
    pub fn deviation(&self, points: &[Point<N>]) -> Option<f64> {
        let weighted = Vec::from_iter(points.iter().map(|point| (self.variance(point).recip(), *point)));
        let (count, rounding) = (points.len() as f64, mean(points.iter().map(|point| point.rounding.powi(2)))?);
        let doubt = mean(points.iter().map(|point| self.weight(point)))?.recip() - self.noise;
        let own = ((1.0 - LASTING) * self.noise + doubt + ENDS * rounding / count) / count;
        let at = added(centre(&weighted).at, -1.0, self.centre);
        let of_slopes = DOUBT * dot(at, self.covariance.map(|row| dot(row, at)));
        Some((own + self.noise * (LASTING + 1.0 / (WORTH * self.count)) + of_slopes).sqrt())
    }
}

/// The weighted mean.
fn centre<const N: usize>(points: &[(f64, Point<N>)]) -> Point<N> {
    let total: f64 = points.iter().map(|(weight, _)| weight).sum();
    points.iter().fold(Point { at: [0.0; N], value: 0.0, rounding: 0.0, doubt: 0.0 }, |sum, (weight, point)| Point {
        at: added(sum.at, weight / total, point.at),
        value: sum.value + weight / total * point.value,
        ..sum
    })
}

fn dot<const N: usize>(one: [f64; N], other: [f64; N]) -> f64 {
    one.iter().zip(other).map(|(one, other)| one * other).sum()
}

/// `sum` + `factor` x `more`.
fn added<const N: usize>(mut sum: [f64; N], factor: f64, more: [f64; N]) -> [f64; N] {
    sum.iter_mut().zip(more).for_each(|(sum, more)| *sum += factor * more);
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn points_overrule_a_prior_where_they_vary_and_a_wild_one_is_ignored() {
        let point = |at, value| Point { at, value, rounding: 0.0, doubt: 0.0 };
        let mut points = Vec::from_iter((0..10).map(f64::from).map(|x| point([x, 5.0], 3.0 + 2.0 * x)));
        points.push(point([4.0, 5.0], 90.0));
        let fit = Regression::of(&points, [Prior { slope: 1.0, deviation: 1.0 }; 2], 0.01).expect("points");
        let at = |at| (-fit.residual(&point(at, 0.0)), fit.deviation(&[point(at, 0.0)]).expect("a point"));
        let [(within, sure), (beyond, unsure)] = [[4.5, 5.0], [4.5, 7.0]].map(at);
        assert!((within - 12.0).abs() < 0.01 && sure < 0.1, "{fit:?}");
        assert!((beyond - 14.0).abs() < 0.01 && (unsure - 2.0 * DOUBT.sqrt()).abs() < 0.01, "{fit:?}");
    }
}
