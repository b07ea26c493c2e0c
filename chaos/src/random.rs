//! Random numbers: those of a seed, the same in every run, and those of the system.

use std::ops::Range;
use std::time::Duration;

use anyhow::{Context as _, Result};

/// A number that looks random and is always the same for `seed` (splitmix64).
pub fn mix(seed: u64) -> u64 {
    let mut z = seed.wrapping_add(0x9E37_79B9_7F4A_7C15);
    z = (z ^ (z >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    z ^ (z >> 31)
}

/// `N` bytes that nobody can foresee.
pub fn secret_bytes<const N: usize>() -> Result<[u8; N]> {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).context("random bytes of the system")?;
    Ok(bytes)
}

/// 16 such bytes in hexadecimal digits: a password, or a key that is never used twice.
pub fn secret() -> Result<String> {
    Ok(data_encoding::HEXLOWER.encode(&secret_bytes::<16>()?))
}

/// A number from 0 to below 1, made of random bits.
pub fn unit_interval(bits: u64) -> f64 {
    (bits >> 11) as f64 / (1_u64 << 53) as f64
}

/// Random moments and choices. The same seed gives the same ones.
#[derive(Debug, Clone)]
pub struct Random(u64);

impl Random {
    /// Those of this seed.
    pub const fn new(seed: u64) -> Self {
        Self(seed)
    }

    /// The next number.
    pub fn number(&mut self) -> u64 {
        let seed = self.0;
        self.0 = seed.wrapping_add(0x9E37_79B9_7F4A_7C15);
        mix(seed)
    }

    /// Any number of the range.
    pub fn within(&mut self, range: Range<f64>) -> f64 {
        range.start + (range.end - range.start) * unit_interval(self.number())
    }

    /// Any duration up to `longest`.
    pub fn duration(&mut self, longest: Duration) -> Duration {
        let longest = u64::try_from(longest.as_micros()).unwrap_or(u64::MAX).max(1);
        Duration::from_micros(self.number() % longest)
    }

    /// Any of `things`; none where there are none.
    pub fn pick<'a, T>(&mut self, things: &'a [T]) -> Option<&'a T> {
        let place = self.number().checked_rem(things.len() as u64)?;
        things.get(usize::try_from(place).unwrap_or(0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_seed_gives_the_same_throws_and_nothing_is_picked_of_nothing() {
        let (mut one, mut other) = (Random::new(7), Random::new(7));
        let longest = Duration::from_secs(5);
        for _ in 0..100 {
            let thrown = one.duration(longest);
            assert_eq!(thrown, other.duration(longest));
            assert!(thrown < longest);
        }
        assert_eq!(one.pick::<u8>(&[]), None);
        assert_eq!(one.pick(&[3]), Some(&3));
    }
}
