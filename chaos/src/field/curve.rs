//! Sums of sine waves: functions of time whose integrals are exact. Times are Unix seconds.

use std::f64::consts::{FRAC_PI_2, TAU};

use super::physics::BIRTH_S;

/// A sine wave.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Wave {
    pub amplitude: f64,
    pub period_s: f64,
    /// A moment at which it rises through zero.
    pub rises_at: f64,
}

impl Wave {
    fn angle(&self, at: f64) -> f64 {
        TAU * (at - self.rises_at) / self.period_s
    }

    /// The two waves whose sum is the product of this one and `other`, which has another period.
    fn times(&self, other: &Self) -> [Self; 2] {
        // sin a sin b = (cos (a - b) - cos (a + b)) / 2
        [-1.0, 1.0].map(|sign: f64| {
            let period_s = 1.0 / (1.0 / self.period_s + sign / other.period_s);
            let angle = sign * other.angle(self.rises_at) + FRAC_PI_2;
            let amplitude = -sign * self.amplitude * other.amplitude / 2.0;
            Self { amplitude, period_s, rises_at: self.rises_at - angle / TAU * period_s }
        })
    }
}

/// A mean with waves around it.
#[derive(Debug, Clone, PartialEq)]
pub struct Curve {
    pub mean: f64,
    pub waves: Vec<Wave>,
}

impl Curve {
    pub const fn constant(mean: f64) -> Self {
        Self { mean, waves: Vec::new() }
    }

    /// A curve around `mean` that has this one's waves, times `slope`.
    #[must_use]
    pub fn follower(&self, mean: f64, slope: f64) -> Self {
        let waves = self.waves.iter().map(|wave| Wave { amplitude: slope * wave.amplitude, ..*wave }).collect();
        Self { mean, waves }
    }

    /// The product of both curves. They have no period in common.
    #[must_use]
    pub fn times(&self, other: &Self) -> Self {
        let mut product = self.follower(self.mean * other.mean, other.mean);
        product.waves.extend(other.follower(0.0, self.mean).waves);
        for factor in &other.waves {
            product.waves.extend(self.waves.iter().flat_map(|wave| wave.times(factor)));
        }
        product
    }

    pub fn at(&self, at: f64) -> f64 {
        self.mean + self.waves.iter().map(|wave| wave.amplitude * wave.angle(at).sin()).sum::<f64>()
    }

    /// An antiderivative, which is near zero when the registers began.
    pub fn integral(&self, at: f64) -> f64 {
        let of_wave = |wave: &Wave| wave.amplitude * wave.period_s / TAU * wave.angle(at).cos();
        self.mean * (at - BIRTH_S as f64) - self.waves.iter().map(of_wave).sum::<f64>()
    }
}
