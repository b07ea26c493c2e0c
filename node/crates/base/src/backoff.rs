//! The growing pause between the attempts of anything that is retried.

use std::time::Duration;

use backon::{BackoffBuilder as _, ExponentialBackoff, ExponentialBuilder};

/// Pauses that double from a first one to a longest one, without end.
#[derive(Debug)]
pub struct Backoff {
    policy: ExponentialBuilder,
    pauses: ExponentialBackoff,
}

impl Backoff {
    pub fn new(first: Duration, longest: Duration) -> Self {
        Self::of(policy(first, longest))
    }

    /// Each pause is drawn from between half of its length and all of it, so that those who failed together do not retry together.
    pub fn with_jitter(first: Duration, longest: Duration) -> Self {
        Self::of(policy(first / 2, longest / 2).with_jitter())
    }

    fn of(policy: ExponentialBuilder) -> Self {
        Self { policy, pauses: policy.build() }
    }

    /// Returns the pause after one more failure.
    pub fn next_pause(&mut self) -> Duration {
        self.pauses.next().expect("the pauses have no end")
    }

    /// Returns the pause after a failure that follows so many `earlier` ones, for a caller that keeps only their number.
    pub fn pause_after(mut self, earlier: u32) -> Duration {
        self.pauses.nth(earlier.min(u64::BITS) as usize).expect("the pauses have no end")
    }

    /// Begins again with the first pause.
    pub fn reset(&mut self) {
        self.pauses = self.policy.build();
    }
}

fn policy(first: Duration, longest: Duration) -> ExponentialBuilder {
    ExponentialBuilder::new().with_min_delay(first).with_max_delay(longest).without_max_times()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_double_up_to_the_longest_and_begin_again_after_a_reset() {
        let new = || Backoff::new(Duration::from_secs(1), Duration::from_secs(5));
        let mut backoff = new();
        assert_eq!([(); 5].map(|()| backoff.next_pause().as_secs()), [1, 2, 4, 5, 5]);
        backoff.reset();
        assert_eq!(backoff.next_pause().as_secs(), 1);
        assert_eq!([0, 2, u32::MAX].map(|earlier| new().pause_after(earlier).as_secs()), [1, 4, 5]);
    }

    #[test]
    fn jitter_keeps_a_pause_between_half_of_its_length_and_all_of_it() {
        let longest = Duration::from_secs(8);
        let mut backoff = Backoff::with_jitter(longest, longest);
        assert!((0..100).all(|_| (longest / 2..=longest).contains(&backoff.next_pause())));
    }
}
