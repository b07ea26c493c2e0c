//! How much a receiver gets at once, and when it is tried again.

use std::time::Duration;

/// About 1 MB.
const PAGE_MAX: usize = 1_000;
/// A mistaken `Retry-After` stops an outlet no longer than this.
const ASKED_PAUSE_MAX: Duration = Duration::from_secs(3_600);

/// Why an outlet has failed.
#[derive(Debug)]
pub(super) struct OutletFailure {
    pub text: String,
    pub retry: Retry,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Retry {
    /// After a pause that grows with each failure.
    Backoff,
    /// After the shortest pause, since the next try is a smaller one.
    Smaller,
    /// The receiver has asked for this pause.
    After(Duration),
}

impl From<String> for OutletFailure {
    fn from(text: String) -> Self {
        Self { text, retry: Retry::Backoff }
    }
}

impl Retry {
    /// Obeys the pause that a receiver has asked for, within a limit.
    pub(super) fn asked(pause: Duration) -> Self {
        Self::After(pause.min(ASKED_PAUSE_MAX))
    }
}

/// The readings of one delivery: halved when one fails, and slowly raised again.
pub(super) struct PageSize {
    readings: usize,
    min: usize,
}

impl PageSize {
    pub(super) const fn down_to(min: usize) -> Self {
        Self { readings: PAGE_MAX, min }
    }

    pub(super) const fn readings(&self) -> usize {
        self.readings
    }

    pub(super) fn grow(&mut self) {
        self.readings = (self.readings + self.readings / 50 + 1).min(PAGE_MAX);
    }

    /// After a delivery of so many readings has `failed`. One that was small anyway has failed for another reason.
    pub(super) fn shrink_below(&mut self, failed: usize) -> Retry {
        if failed <= self.min {
            return Retry::Backoff;
        }
        self.readings = (failed / 2).max(self.min);
        Retry::Smaller
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_after_is_obeyed_for_up_to_an_hour() {
        let asked = [120, 86_400].map(|seconds| Retry::asked(Duration::from_secs(seconds)));
        assert_eq!(asked, [120, 3_600].map(|seconds| Retry::After(Duration::from_secs(seconds))));
    }
}
