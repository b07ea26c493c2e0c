//! How much a receiver gets at once, and when it is tried again.

use std::time::Duration;

use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;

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
    /// By the header `Retry-After`, which has seconds or a date (RFC 9110, 10.2.3).
    pub(super) fn of_header(value: &str, now: Timestamp) -> Self {
        let until_date = || now.duration_until(DateTimeParser::new().parse_timestamp(value).ok()?).try_into().ok();
        let pause = value.trim().parse().ok().map(Duration::from_secs).or_else(until_date);
        pause.map_or(Self::Backoff, |pause| Self::After(pause.min(ASKED_PAUSE_MAX)))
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
    fn retry_after_is_obeyed_in_both_forms_for_up_to_an_hour() {
        let now = "2027-01-05T06:00:00Z".parse().expect("a time");
        let after = |seconds| Retry::After(Duration::from_secs(seconds));
        for (value, retry) in [
            ("120", after(120)),
            ("Tue, 05 Jan 2027 06:02:00 GMT", after(120)),
            ("86400", after(3_600)),
            ("Tue, 05 Jan 2027 05:00:00 GMT", Retry::Backoff),
            ("soon", Retry::Backoff),
        ] {
            assert_eq!(Retry::of_header(value, now), retry, "{value}");
        }
    }
}
