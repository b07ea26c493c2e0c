//! A linear regression on two variables that knows roughly what its slopes are, so a few days are enough (Bayesian ridge regression).

use crate::statistics::{deviation, mean, median};

/// Points further from one fit, in standard deviations, are left out of the next.
const OUTLIER: f64 = 3.0;
const ROUNDS: usize = 4;

/// What physics says of a slope.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Prior {
    pub slope: f64,
    pub deviation: f64,
}

pub(crate) type Point = ([f64; 2], f64);

#[derive(Debug, Clone, Copy)]
pub(crate) struct Regression {
    centre: Point,
    slopes: [f64; 2],
    /// Of the slopes: the two variances, then the covariance.
    covariance: [f64; 3],
    /// The standard deviation of one point.
    noise: f64,
}

impl Regression {
    /// `points` are in the order of time. No point is taken to be known better than `noise_min`.
    pub fn of(points: &[Point], priors: [Prior; 2], noise_min: f64) -> Option<Self> {
        let mut fit =
            Self { centre: ([0.0; 2], 0.0), slopes: priors.map(|it| it.slope), covariance: [0.0; 3], noise: 0.0 };
        for round in 0..ROUNDS {
            // The newest points may be of a fault already.
            let points =
                points.get(..if round < ROUNDS / 2 { (points.len() * 2).div_ceil(3) } else { points.len() })?;
            let residuals = Vec::from_iter(points.iter().map(|(at, value)| value - fit.at(*at).0));
            let (middle, noise) = (median(residuals.iter().copied())?, deviation(&residuals).max(noise_min));
            let kept =
                points.iter().zip(&residuals).filter(|(_, residual)| (*residual - middle).abs() <= OUTLIER * noise);
            fit = Self::fit(&Vec::from_iter(kept.map(|(point, _)| *point)), priors, noise, noise_min)?;
        }
        Some(fit)
    }

    fn fit(points: &[Point], [first, second]: [Prior; 2], noise: f64, noise_min: f64) -> Option<Self> {
        let mean_of = |part: fn(&Point) -> f64| mean(points.iter().map(part));
        let centre =
            ([mean_of(|([one, _], _)| *one)?, mean_of(|([_, other], _)| *other)?], mean_of(|(_, value)| *value)?);
        let ([x, z], y) = centre;
        let centred = Vec::from_iter(points.iter().map(|([one, other], value)| (one - x, other - z, value - y)));
        let sum = |term: fn(&(f64, f64, f64)) -> f64| centred.iter().map(term).sum::<f64>() / noise.powi(2);
        let [a, b] = [first, second].map(|prior| prior.deviation.powi(-2));
        let (xx, zz, xz) = (sum(|(x, ..)| x * x) + a, sum(|(_, z, _)| z * z) + b, sum(|(x, z, _)| x * z));
        let (xy, zy) = (sum(|(x, _, y)| x * y) + a * first.slope, sum(|(_, z, y)| z * y) + b * second.slope);
        let determinant = xx * zz - xz * xz;
        let slopes @ [p, q] = [(zz * xy - xz * zy) / determinant, (xx * zy - xz * xy) / determinant];
        let squares: f64 = centred.iter().map(|(x, z, y)| (y - p * x - q * z).powi(2)).sum();
        let noise = (squares / points.len().saturating_sub(2).max(1) as f64).sqrt().max(noise_min);
        Some(Self { centre, slopes, covariance: [zz, xx, -xz].map(|term| term / determinant), noise })
    }

    /// The expected value and its standard deviation, which grows with the distance from the points.
    pub fn at(&self, [one, other]: [f64; 2]) -> (f64, f64) {
        let Self { centre: ([x, z], y), slopes: [p, q], covariance: [pp, qq, pq], noise } = *self;
        let (x, z) = (one - x, other - z);
        (y + p * x + q * z, (noise.powi(2) + pp * x * x + qq * z * z + 2.0 * pq * x * z).sqrt())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn points_overrule_a_prior_where_they_vary_and_a_wild_one_is_ignored() {
        let mut points = Vec::from_iter((0..10).map(f64::from).map(|x| ([x, 5.0], 3.0 + 2.0 * x)));
        points.push(([4.0, 5.0], 90.0));
        let fit = Regression::of(&points, [Prior { slope: 1.0, deviation: 1.0 }; 2], 0.01).expect("points");
        let [(within, sure), (beyond, unsure)] = [[4.5, 5.0], [4.5, 7.0]].map(|at| fit.at(at));
        assert!((within - 12.0).abs() < 0.01 && sure < 0.1, "{fit:?}");
        assert!((beyond - 14.0).abs() < 0.01 && (unsure - 2.0).abs() < 0.01, "{fit:?}");
    }
}
