//! Moments as the clocks of a time zone show them.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

/// `None` beyond the years that dates can have.
pub fn local_time(zone: &TimeZone, unix_ms: u64) -> Option<DateTime> {
    Some(zone.to_datetime(Timestamp::from_millisecond(i64::try_from(unix_ms).ok()?).ok()?))
}

/// The local time as if it were one of UTC, Unix ms: how XLSX and Parquet files write local times.
pub fn local_ms(zone: &TimeZone, unix_ms: u64) -> Option<i64> {
    TimeZone::UTC.to_timestamp(local_time(zone, unix_ms)?).ok().map(Timestamp::as_millisecond)
}
