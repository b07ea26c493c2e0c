//! Seeded random numbers (SplitMix64), so that a town depends on no library's version.

use std::ops::Range;

pub struct Random(u64);

impl Random {
    pub fn new(seed: u64) -> Self {
        Self(seed)
    }

    /// A stream of its own: drawing from it does not shift this one.
    pub fn fork(&mut self) -> Self {
        Self(self.bits())
    }

    fn bits(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    pub fn between(&mut self, low: f64, high: f64) -> f64 {
        low + (high - low) * (self.bits() >> 11) as f64 / (1u64 << 53) as f64
    }

    pub fn within(&mut self, range: Range<usize>) -> usize {
        range.start + (self.bits() % range.len().max(1) as u64) as usize
    }

    pub fn chance(&mut self, probability: f64) -> bool {
        self.between(0.0, 1.0) < probability
    }

    pub fn either<T>(&mut self, probability: f64, this: T, otherwise: T) -> T {
        if self.chance(probability) { this } else { otherwise }
    }

    pub fn pick<T>(&mut self, items: impl Iterator<Item = T>) -> Option<T> {
        let items: Vec<T> = items.collect();
        let index = self.within(0..items.len());
        items.into_iter().nth(index)
    }

    /// Close to normal about zero (Irwin-Hall), and never beyond 3.5 deviations.
    pub fn normal(&mut self, deviation: f64) -> f64 {
        (0..4).map(|_| self.between(-1.0, 1.0)).sum::<f64>() * 0.866 * deviation
    }

    /// Log-normal with median 1.
    pub fn factor(&mut self, deviation: f64) -> f64 {
        self.normal(deviation).exp()
    }

    /// The next value of an AR(1) process with this autocorrelation and stationary deviation.
    pub fn wander(&mut self, last: f64, memory: f64, deviation: f64) -> f64 {
        last * memory + self.normal(deviation * (1.0 - memory * memory).sqrt())
    }
}
