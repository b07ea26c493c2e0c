//! Periods of whole days.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};
use message_codes::Message;
use message_codes::coded;

use crate::input;

/// The days from midnight of `from` to midnight of `to`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Days {
    pub from: Date,
    pub to: Date,
}

/// Returns the day of a moment in UTC, so it may be a day off.
pub(crate) fn day_of(at: u64) -> Date {
    TimeZone::UTC.to_datetime(Timestamp::from_millisecond(at as i64).unwrap_or_default()).date()
}

impl Days {
    pub fn new(from: Date, to: Date) -> Result<Self, Message> {
        if from < to { Ok(Self { from, to }) } else { Err(coded!(error::BillSpanEmpty { from, to })) }
    }

    pub fn parse(from: &str, to: &str) -> Result<Self, Message> {
        Self::new(input::day("from", from)?, input::day("to", to)?)
    }

    /// The month that `day` is in.
    pub fn month(day: Date) -> Self {
        Self { from: day.first_of_month(), to: day.first_of_month().saturating_add(1.month()) }
    }

    pub fn count(self) -> i32 {
        (self.to - self.from).get_days()
    }

    /// The day with this number, from 0.
    pub fn day(self, number: usize) -> Date {
        self.from.saturating_add(jiff::SignedDuration::from_hours(24 * number as i64))
    }

    pub fn each(self) -> impl ExactSizeIterator<Item = Date> {
        (0..self.count().max(0) as usize).map(move |number| self.day(number))
    }

    /// The first days of the months that begin after its first day.
    pub fn month_starts(self) -> impl Iterator<Item = Date> {
        self.from.first_of_month().series(1.month()).skip(1).take_while(move |day| *day < self.to)
    }

    /// The days that both have.
    pub fn shared_with(self, other: Self) -> Option<Self> {
        self.meets(other).then(|| Self { from: self.from.max(other.from), to: self.to.min(other.to) })
    }

    /// Returns the days from the first day of either to the last.
    #[must_use]
    pub fn spanning(self, other: Self) -> Self {
        Self { from: self.from.min(other.from), to: self.to.max(other.to) }
    }

    pub fn contains(self, day: Date) -> bool {
        (self.from..self.to).contains(&day)
    }

    pub fn meets(self, other: Self) -> bool {
        self.from < other.to && other.from < self.to
    }

    /// Returns its parts, cut at each of `dates` that lies inside.
    pub fn cut(self, dates: impl IntoIterator<Item = Date>) -> Vec<Self> {
        let mut ends: Vec<Date> =
            dates.into_iter().filter(|day| self.contains(*day)).chain([self.from, self.to]).collect();
        ends.sort_unstable();
        ends.dedup();
        ends.iter().zip(ends.iter().skip(1)).map(|(from, to)| Self { from: *from, to: *to }).collect()
    }

    /// Returns its parts with their `value`, cut at those of `dates` on which that changes.
    pub fn split<T: PartialEq>(
        self,
        dates: impl IntoIterator<Item = Date>,
        value: impl Fn(Date) -> T,
    ) -> Vec<(Self, T)> {
        let mut parts: Vec<(Self, T)> = Vec::new();
        for days in self.cut(dates) {
            match (parts.last_mut(), value(days.from)) {
                (Some((last, same)), value) if *same == value => last.to = days.to,
                (_, value) => parts.push((days, value)),
            }
        }
        parts
    }

    /// Returns the period before it: as many months if it is of whole months, else as many days.
    pub fn before(self) -> Self {
        let months = i32::from(self.to.year() - self.from.year()) * 12 + i32::from(self.to.month() - self.from.month());
        let length = if self.from.day() == self.to.day() { months.months() } else { self.count().days() };
        Self { from: self.from.saturating_sub(length), to: self.from }
    }

    pub fn a_year_earlier(self) -> Self {
        Self { from: self.from.saturating_sub(1.year()), to: self.to.saturating_sub(1.year()) }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) fn days(from: &str, to: &str) -> Days {
        Days::parse(from, to).expect("a period")
    }

    #[test]
    fn the_period_before_a_month_is_a_month() {
        assert_eq!(days("2027-03-01", "2027-04-01").before(), days("2027-02-01", "2027-03-01"));
        assert_eq!(days("2026-11-15", "2027-01-15").before(), days("2026-09-15", "2026-11-15"));
        assert_eq!(days("2027-03-01", "2027-03-11").before(), days("2027-02-19", "2027-03-01"));
        assert_eq!(days("2028-02-01", "2028-03-01").a_year_earlier(), days("2027-02-01", "2027-03-01"));
    }
}
