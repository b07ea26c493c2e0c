//! Times as sources write them: with a zone, without one, or not at all.

use std::fmt;

use metering_model::meter::CivilTime;

const SECOND: i64 = 1000;
const MINUTE: i64 = 60 * SECOND;
const HOUR: i64 = 60 * MINUTE;
const DAY: i64 = 24 * HOUR;
const FIRST_YEAR: u16 = 1970;
const LAST_YEAR: u16 = 9999;
/// A clock that was never set counts from 1970, or from 1980 as GPS does.
const FIRST_SET_YEAR: u16 = 1990;
/// Clocks agree if they differ by at most so much: an uplink takes a moment from its gateways to the servers.
const TOLERANCE: i64 = 10 * SECOND;
/// 1980-01-06, less the 18 leap seconds by which GPS is ahead of UTC.
const GPS_EPOCH: i64 = (315_964_800 - 18) * SECOND;

/// What a source says of a moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Time {
    /// Nothing.
    #[default]
    Unknown,
    /// What its clock showed, to the second. It does not name the zone.
    Local(CivilTime),
    /// Milliseconds since 1970, UTC.
    Utc(i64),
}

impl Time {
    /// Of `2026-11-03 07:15:07`, also with a `T`, a fraction, and `Z`, `+01:00`, `+0100` or `+01`.
    pub fn parse(text: &str) -> Option<Self> {
        let (clock, rest) = text.split_at_checked(19)?;
        let marks = [4, 7, 10, 13, 16].map(|at| clock.as_bytes().get(at).copied().unwrap_or_default());
        let two = |at: usize| u8::try_from(number(clock.get(at..at + 2)?)?).ok();
        let (year, month, day) = (number(clock.get(..4)?)?.try_into().ok()?, two(5)?, two(8)?);
        let civil = CivilTime { year, month, day, hour: two(11)?, minute: two(14)?, second: two(17)? };
        if !matches!(&marks, b"-- ::" | b"--T::") || !civil.is_possible() || year < FIRST_YEAR {
            return None;
        }
        match fraction(rest)? {
            (_, "") => Some(Self::Local(civil)),
            (millis, zone) => Self::utc(since_1970(civil) + millis - offset(zone)?),
        }
    }

    /// Of seconds since 1970, which may have a fraction.
    pub(super) fn parse_unix(text: &str) -> Option<Self> {
        let (seconds, rest) = text.split_at(text.find('.').unwrap_or(text.len()));
        let (millis, "") = fraction(rest)? else { return None };
        Self::utc(number(seconds)?.checked_mul(SECOND)?.checked_add(millis)?)
    }

    /// Of seconds, milliseconds, microseconds or nanoseconds since 1970. Their size tells which, from 1974 on.
    pub(super) fn parse_count(text: &str) -> Option<Self> {
        let whole = text.split('.').next()?;
        let finer = match whole.len() {
            ..12 => return Self::parse_unix(text),
            12..15 => 1,
            15..18 => 1000,
            _ => 1_000_000,
        };
        Self::utc(number(whole)? / finer)
    }

    /// Of the time since the epoch of GPS, such as `1477721725.412s`.
    pub(super) fn parse_gps(text: &str) -> Option<Self> {
        let Self::Utc(millis) = Self::parse_unix(text.strip_suffix('s')?)? else { return None };
        Self::utc(GPS_EPOCH + millis)
    }

    /// Whether both are known and tell the same moment, to ten seconds.
    pub fn agrees_with(self, other: Self) -> bool {
        match (self, other) {
            (Self::Utc(one), Self::Utc(other)) => (one - other).abs() <= TOLERANCE,
            (Self::Local(one), Self::Local(other)) => (since_1970(one) - since_1970(other)).abs() <= TOLERANCE,
            _ => false,
        }
    }

    pub(super) fn is_known(&self) -> bool {
        *self != Self::Unknown
    }

    /// Itself, unless its clock was never set.
    pub(super) fn if_set(self) -> Self {
        let is_set = match self {
            Self::Unknown => false,
            Self::Local(civil) => civil.year >= FIRST_SET_YEAR,
            Self::Utc(millis) => millis >= days_before(FIRST_SET_YEAR, 1) * DAY,
        };
        if is_set { self } else { Self::Unknown }
    }

    /// Of milliseconds since 1970.
    pub(super) fn utc(millis: i64) -> Option<Self> {
        (0..days_before(LAST_YEAR + 1, 1) * DAY).contains(&millis).then_some(Self::Utc(millis))
    }
}

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unknown => f.write_str("unknown"),
            Self::Local(civil) => civil.fmt(f),
            Self::Utc(millis) => write!(f, "{}.{:03}Z", civil(*millis), millis % SECOND),
        }
    }
}

/// Digits without a sign.
fn number(digits: &str) -> Option<i64> {
    digits.parse().ok().filter(|_| digits.bytes().all(|sign| sign.is_ascii_digit()))
}

/// The milliseconds of a fraction at the front of `text`, and what follows.
fn fraction(text: &str) -> Option<(i64, &str)> {
    let Some(text) = text.strip_prefix('.') else { return Some((0, text)) };
    let (digits, rest) = text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
    Some((number(&format!("{digits:0<3.3}")).filter(|_| !digits.is_empty())?, rest))
}

/// Milliseconds east of UTC.
fn offset(zone: &str) -> Option<i64> {
    let (sign, rest) = match zone.split_at_checked(1)? {
        ("Z" | "z", "") | (" ", "UTC") => return Some(0),
        ("+", rest) => (1, rest),
        ("-", rest) => (-1, rest),
        _ => return None,
    };
    let (hours, rest) = rest.split_at_checked(2)?;
    let minutes = Some(if rest.is_empty() { "00" } else { rest.strip_prefix(':').unwrap_or(rest) })
        .filter(|minutes| minutes.len() == 2)?;
    let (hours, minutes) = (number(hours)?, number(minutes)?);
    (hours < 24 && minutes < 60).then_some(sign * (hours * HOUR + minutes * MINUTE))
}

/// Days from 1970 to the first of a month. Years are counted from March, which puts the leap day last.
fn days_before(year: u16, month: u8) -> i64 {
    let (year, month) = (i64::from(year) - i64::from(month <= 2), (i64::from(month) + 9) % 12);
    365 * year + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 - 719_468
}

fn since_1970(CivilTime { year, month, day, hour, minute, second }: CivilTime) -> i64 {
    let [day, hour, minute, second] = [day, hour, minute, second].map(i64::from);
    (days_before(year, month) + day - 1) * DAY + hour * HOUR + minute * MINUTE + second * SECOND
}

pub(crate) fn civil(millis: i64) -> CivilTime {
    let days = millis / DAY;
    let latest = (i64::from(FIRST_YEAR) + days / 365).clamp(0, LAST_YEAR.into()) as u16;
    let year = (FIRST_YEAR..=latest).rfind(|year| days_before(*year, 1) <= days).unwrap_or(FIRST_YEAR);
    let month = (1..=12).rfind(|month| days_before(year, *month) <= days).unwrap_or(1);
    let [day, hour, minute, second] =
        [days - days_before(year, month) + 1, millis % DAY / HOUR, millis % HOUR / MINUTE, millis % MINUTE / SECOND];
    CivilTime { year, month, day: day as u8, hour: hour as u8, minute: minute as u8, second: second as u8 }
}
