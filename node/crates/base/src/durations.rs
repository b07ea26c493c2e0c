//! Durations as settings and messages write them, such as `90s`, `1h 30m`, `35days` or `10y`. It is also their module for serde.

use std::time::Duration;

use jiff::Span;
use jiff::fmt::friendly::{Designator, SpanPrinter};
use serde::de::Error as _;
use serde::{Deserialize as _, Deserializer, Serializer};

const DAY_S: u64 = 86_400;
/// A month of 30.44 days and a year of 365.25, as in every release.
const MONTH: Duration = Duration::from_secs(2_630_016);
const YEAR: Duration = Duration::from_secs(31_557_600);

/// Reads a duration. Its units go from the largest to the smallest.
pub fn parse(text: &str) -> Result<Duration, String> {
    let span = text.trim().parse().ok();
    span.and_then(length)
        .ok_or_else(|| format!("\"{text}\" is no duration: write one such as 90s, 15m, 1h 30m, 35days or 10y"))
}

fn length(span: Span) -> Option<Duration> {
    let years = YEAR * span.get_years().try_into().ok()?;
    let months = MONTH * span.get_months().try_into().ok()?;
    let rest = span.years(0).months(0).to_duration(jiff::SpanRelativeTo::days_are_24_hours()).ok()?;
    Some(years + months + Duration::try_from(rest).ok()?)
}

/// Writes a duration, with days as its largest unit.
pub fn text(duration: Duration) -> String {
    let days = duration.as_secs() / DAY_S;
    let rest = duration - Duration::from_secs(days * DAY_S);
    let time = SpanPrinter::new().designator(Designator::Compact).unsigned_duration_to_string(&rest);
    let unit = if days == 1 { "day" } else { "days" };
    match (days, rest.is_zero()) {
        (0, _) => time,
        (_, true) => format!("{days}{unit}"),
        (_, false) => format!("{days}{unit} {time}"),
    }
}

pub fn serialize<S: Serializer>(duration: &Duration, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&text(*duration))
}

pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Duration, D::Error> {
    parse(&String::deserialize(deserializer)?).map_err(D::Error::custom)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_spellings_of_the_manual_have_the_lengths_that_they_always_had() {
        for (spellings, ms) in [
            ("0s", 0),
            ("2500ms,2s 500ms", 2_500),
            ("90s,90sec,90 seconds,1m 30s,1min30s", 90_000),
            ("12h,12hr,12 hours", 43_200_000),
            ("1d,1day,24h", 86_400_000),
            ("14d,14days,2w,2weeks", 1_209_600_000),
            ("6months", 15_780_096_000),
            ("10y,10years,3652days 12h", 315_576_000_000),
            ("73000days", 6_307_200_000_000),
        ] {
            let duration = Duration::from_millis(ms);
            for spelling in spellings.split(',').chain([text(duration).as_str()]) {
                assert_eq!(parse(spelling), Ok(duration), "{spelling}");
            }
        }
    }

    #[test]
    fn a_duration_without_a_unit_or_below_zero_is_refused() {
        for wrong in ["", "15", "-1y", "-5s", "1h ago", "soon"] {
            assert!(parse(wrong).is_err_and(|error| error.contains("write one such as")), "{wrong}");
        }
    }
}
