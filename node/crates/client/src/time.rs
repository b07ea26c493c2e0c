//! Moments on the command line, and local times in answers.
//!
//! ```text
//!   2026-01-31T06:00:00Z, 2h (ago)    the same moment in every zone
//!   2026-01-31                        midnight in the zone of --zone, else of the plant
//! ```

use api_messages::admin as api;
use jiff::civil::{Date, DateTime};
use jiff::tz::{TimeZone, TimeZoneDatabase};
use jiff::{SignedDuration, Span, SpanRelativeTo, Timestamp};
use tonic::Response;

use super::failure::Failure;
use crate::session::Session;

const UTC: &str = "UTC";
/// From 1980 until 2200. Dates with a time in digits only, such as 202701311200, lie outside.
const PLAUSIBLE_UNIX_MS: std::ops::Range<u64> = 315_532_800_000..7_258_118_400_000;

/// A moment as it was written on the command line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Moment {
    Exact(Timestamp),
    /// Without a zone: the moment depends on it.
    Local(DateTime),
}

pub fn parse_moment(text: &str) -> Result<Moment, String> {
    let ago = || duration(text).and_then(|ago| Timestamp::now().checked_sub(ago).ok());
    let midnight = || text.parse::<Date>().map(|date| date.at(0, 0, 0, 0));
    let local = || text.parse::<DateTime>().or_else(|_| midnight()).ok();
    let exact = text.parse::<Timestamp>().ok().or_else(ago);
    let moment = exact.map(Moment::Exact).or_else(|| local().map(Moment::Local));
    moment.ok_or_else(|| "write 2026-01-31, 2026-01-31T06:00:00Z, or a time ago such as 2h".to_owned())
}

impl Moment {
    /// `None` before 1970.
    fn unix_ms(self, zone: &TimeZone) -> Option<u64> {
        let timestamp = match self {
            Self::Exact(timestamp) => timestamp,
            Self::Local(time) => zone.to_timestamp(time).ok()?,
        };
        u64::try_from(timestamp.as_millisecond()).ok()
    }
}

/// For commands without --zone: a time without a zone is in UTC.
pub fn parse_utc_ms(text: &str) -> Result<u64, String> {
    let moment = parse_moment(text)?.unix_ms(&TimeZone::UTC);
    moment.ok_or_else(|| format!("{text} is before 1970: write a later moment"))
}

/// The zone of an answer's local times. It is looked up in the database of this release, as the nodes do it.
#[derive(Debug, Clone)]
pub struct Zone {
    name: String,
    rules: TimeZone,
}

impl Zone {
    /// By its IANA name.
    pub fn named(name: &str) -> Result<Self, String> {
        if name.eq_ignore_ascii_case(UTC) || name.is_empty() {
            return Ok(Self { name: UTC.to_owned(), rules: TimeZone::UTC });
        }
        let rules = TimeZoneDatabase::bundled().get(name).map_err(|_| {
            format!("zone \"{name}\" is not known: write an IANA name such as Asia/Shanghai, Europe/Helsinki or UTC")
        })?;
        let name = rules.iana_name().unwrap_or(name).to_owned();
        Ok(Self { name, rules })
    }

    pub async fn of_plant(session: &Session) -> Result<Self, Failure> {
        let calendar = session.plant().get_calendar(api::GetCalendarRequest {}).await;
        let calendar = calendar.map(Response::into_inner).map_err(Failure::of_read)?;
        Self::named(&calendar.zone)
            .map_err(|why| Failure::Refused(format!("the plant's {why}; or name another zone with --zone")))
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    pub const fn rules(&self) -> &TimeZone {
        &self.rules
    }

    pub fn is_utc(&self) -> bool {
        self.name == UTC
    }

    /// `None` beyond the years that dates can have.
    pub fn local_time(&self, unix_ms: u64) -> Option<DateTime> {
        lists::local_time::local_time(&self.rules, unix_ms)
    }

    /// For people; empty where there is no local time.
    pub fn local_text(&self, unix_ms: u64) -> String {
        self.local_time(unix_ms).map_or_else(String::new, |time| time.strftime("%Y-%m-%d %H:%M:%S").to_string())
    }

    /// The moment given with `option`, Unix ms; 0 where it was not given.
    pub fn unix_ms(&self, option: &str, moment: Option<Moment>) -> Result<u64, Failure> {
        let Some(moment) = moment else { return Ok(0) };
        let unix_ms = moment.unix_ms(&self.rules);
        unix_ms.ok_or_else(|| Failure::Usage(format!("{option} is before 1970: write a later moment")))
    }
}

/// A moment in a URL, as Unix ms: what the command line takes, or Unix ms themselves. `None` for any other number, such as a year or
/// Unix seconds, which would select nothing or everything.
pub fn url_moment(text: &str, zone: &Zone) -> Option<u64> {
    // A plus sign that was not escaped arrives as a space.
    let with_offset = || text.rsplit_once(' ').and_then(|(time, offset)| format!("{time}+{offset}").parse().ok());
    match parse_moment(text).ok().or_else(|| with_offset().map(Moment::Exact)) {
        Some(moment) => moment.unix_ms(&zone.rules),
        None => text.parse().ok().filter(|unix_ms| *unix_ms == 0 || PLAUSIBLE_UNIX_MS.contains(unix_ms)),
    }
}

/// Such as `30s`, `2h` or `7d`. A day has 24 hours.
pub fn duration(text: &str) -> Option<SignedDuration> {
    text.parse::<Span>().ok()?.to_duration(SpanRelativeTo::days_are_24_hours()).ok()
}

/// Such as `30s`, `1h` or `90d`.
pub fn span(text: &str) -> Result<std::time::Duration, String> {
    parse_duration_ms(text).map(std::time::Duration::from_millis)
}

/// The same in milliseconds.
pub fn parse_duration_ms(text: &str) -> Result<u64, String> {
    let duration = duration(text).ok_or("write a duration such as 15m, 2h or 30d")?;
    match u64::try_from(duration.as_millis()) {
        Ok(ms) if ms > 0 => Ok(ms),
        _ => Err("write a duration longer than 0".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn moments_may_be_written_as_dates_times_or_times_ago() {
        assert_eq!(parse_utc_ms("2026-01-01"), Ok(1_767_225_600_000));
        assert_eq!(parse_utc_ms("2026-01-01T01:00:00"), Ok(1_767_229_200_000));
        assert_eq!(
            [duration("90d"), duration("2h 30m"), duration("soon")],
            [Some(SignedDuration::from_hours(2160)), Some(SignedDuration::from_mins(150)), None]
        );
        assert_eq!(parse_utc_ms("2026-01-01T08:00:00+08:00"), Ok(1_767_225_600_000));
        let ago = parse_utc_ms("2h").expect("a time ago");
        let now = u64::try_from(Timestamp::now().as_millisecond()).expect("after 1970");
        assert!((7_199_000..=7_201_000).contains(&(now - ago)));
        assert!(parse_utc_ms("yesterday").is_err_and(|text| text.contains("2026-01-31")));
    }

    #[test]
    fn a_url_has_the_dates_of_the_command_line_and_no_number_that_is_not_unix_ms() {
        let zone = Zone::named("Asia/Shanghai").expect("a zone");
        for text in ["20260101", "2026-01-01", "2026-01-01 00:00", "2025-12-31T17:00:00 01:00", "1767196800000"] {
            assert_eq!(url_moment(text, &zone), Some(1_767_196_800_000), "{text}");
        }
        assert_eq!(url_moment("0", &zone), Some(0));
        for text in ["2026", "202601", "20261301", "1767196800", "202601011200", "20260101120000", "1767196800000000"] {
            assert_eq!(url_moment(text, &zone), None, "{text}");
        }
    }

    #[test]
    fn durations_are_longer_than_nothing() {
        assert_eq!(
            (parse_duration_ms("15m"), parse_duration_ms("2h 30m"), parse_duration_ms("500ms")),
            (Ok(900_000), Ok(9_000_000), Ok(500))
        );
        assert!(
            parse_duration_ms("0s").is_err() && parse_duration_ms("-5m").is_err() && parse_duration_ms("soon").is_err()
        );
    }
}
