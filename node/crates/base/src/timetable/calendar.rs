//! The plant's calendar: its time zone and its heating seasons.

use std::collections::BTreeMap;
use std::str::FromStr;

use jiff::civil::{self, DateTime};
use jiff::tz::{AmbiguousOffset, TimeZone, TimeZoneDatabase};
use jiff::{Timestamp, ToSpan};
use message_codes::Message;
use message_codes::coded;
use plant_state::plant::calendar::{Calendar, Date, MonthDay};

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub struct NoSuchZone(pub String);

impl NoSuchZone {
    pub fn message(&self) -> Message {
        coded!(error::ZoneUnknown { zone: self.0 })
    }
}

/// A time zone. Its rules come with this release, not from the machine: nodes of one release agree on them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Zone(TimeZone);

/// The moments of a civil time, Unix ms. There is a second one in the hour that comes twice when clocks are set back.
pub type CivilMoments = (u64, Option<u64>);

impl Zone {
    pub const fn utc() -> Self {
        Self(TimeZone::UTC)
    }

    /// By its IANA name.
    pub fn named(name: &str) -> Result<Self, NoSuchZone> {
        if name == "UTC" {
            return Ok(Self::utc());
        }
        TimeZoneDatabase::bundled().get(name).map(Self).map_err(|_| NoSuchZone(name.to_owned()))
    }

    /// By its IANA name; UTC where this release does not know it.
    pub fn or_utc(name: &str) -> Self {
        Self::named(name).unwrap_or_else(|_| Self::utc())
    }

    pub fn civil(&self, moment: u64) -> Option<DateTime> {
        Some(self.0.to_datetime(timestamp(moment)?))
    }

    /// How far clocks are ahead of UTC at `moment`.
    pub fn minutes_ahead(&self, moment: u64) -> i64 {
        timestamp(moment).map_or(0, |at| i64::from(self.0.to_offset(at).seconds() / 60))
    }

    /// A time in the hour that is left out when clocks are set forward is moved by that hour.
    pub fn moments(&self, time: DateTime) -> Option<CivilMoments> {
        let moment = |offset: jiff::tz::Offset| {
            let millis = offset.to_timestamp(time).ok()?.as_millisecond();
            u64::try_from(millis).ok()
        };
        match self.0.to_ambiguous_timestamp(time).offset() {
            AmbiguousOffset::Unambiguous { offset } => Some((moment(offset)?, None)),
            AmbiguousOffset::Gap { before, .. } => Some((moment(before)?, None)),
            AmbiguousOffset::Fold { before, after } => Some((moment(before)?, moment(after))),
        }
    }

    /// The first moment of a civil day.
    pub fn day_begins(&self, day: civil::Date) -> Option<u64> {
        self.moments(day.at(0, 0, 0, 0)).map(|(first, _)| first)
    }

    /// Cuts the time from `from` to `to` where clocks are changed. Each stretch has its begin, its end, and the seconds
    /// that clocks are ahead of UTC.
    pub fn stretches(&self, from: u64, to: u64) -> Vec<(u64, u64, i32)> {
        let (mut stretches, mut begin) = (Vec::new(), from);
        if let Some(first) = timestamp(from) {
            let mut ahead = self.0.to_offset(first).seconds();
            for change in self.0.following(first) {
                let at = u64::try_from(change.timestamp().as_millisecond()).unwrap_or(0);
                if at >= to {
                    break;
                }
                if at > begin && change.offset().seconds() != ahead {
                    stretches.push((begin, at, ahead));
                    (begin, ahead) = (at, change.offset().seconds());
                }
            }
            stretches.push((begin, to, ahead));
        }
        stretches.retain(|(begin, end, _)| begin < end);
        stretches
    }

    /// The first moment of a civil day, and of the next one.
    pub fn day(&self, day: civil::Date) -> Option<(u64, u64)> {
        Some((self.day_begins(day)?, self.day_begins(day.checked_add(1.day()).ok()?)?))
    }
}

fn timestamp(moment: u64) -> Option<Timestamp> {
    Timestamp::from_millisecond(i64::try_from(moment).ok()?).ok()
}

/// Years with a season of their own, at most.
const SEASONS_MAX: usize = 64;
const YEARS: std::ops::RangeInclusive<u16> = 1970..=9_000;

/// Reads a calendar as people write it. An error is a part of a sentence that names the wrong value and the remedy.
///
/// ```text
///   zone     Asia/Shanghai
///   season   11-15..03-15                 of every year, both days included; empty: all year
///   2026     2026-11-01..2027-04-05       the season that begins in 2026, where it differs
/// ```
pub fn parse_calendar<'a>(
    zone: &str,
    season: &str,
    seasons: impl IntoIterator<Item = (u32, &'a str)>,
) -> Result<(Calendar, Zone), Message> {
    let parsed = Zone::named(zone).map_err(|error| error.message())?;
    let yearly = if season.is_empty() { None } else { Some(days::<MonthDay>(season, "11-15..03-15")?) };
    let mut own = BTreeMap::new();
    for (year, text) in seasons {
        let (year, days) = season_of(year, text)?;
        if own.insert(year, days).is_some() {
            return Err(coded!(error::SeasonTwice { year }));
        }
    }
    if own.len() > SEASONS_MAX {
        return Err(coded!(error::SeasonsTooMany { seasons: own.len(), most: SEASONS_MAX }));
    }
    Ok((Calendar { zone: zone.to_owned(), yearly, seasons: own }, parsed))
}

fn season_of(year: u32, text: &str) -> Result<(u16, (Date, Date)), Message> {
    let known = u16::try_from(year).ok().filter(|year| YEARS.contains(year));
    let year = known.ok_or_else(|| coded!(error::SeasonYearWrong { year }))?;
    let days @ (first, last) = days::<Date>(text, "2026-11-01..2027-04-05")?;
    let begins = year - 1..=year + 1;
    if first > last || !begins.contains(&first.year) || last.year > first.year + 1 {
        return Err(coded!(error::SeasonDaysWrong { year, text }));
    }
    Ok((year, days))
}

fn days<T: FromStr<Err = Message>>(text: &str, form: &str) -> Result<(T, T), Message> {
    let (first, last) = text.split_once("..").ok_or_else(|| coded!(error::SeasonWrong { text, form }))?;
    Ok((first.parse()?, last.parse()?))
}
