//! The days or hours of a period, and their counterparts in the year before.
//!
//! Counterparts have the same date and hour by the plant's clocks. So 29 February has none, nor has an hour that the clocks
//! skipped a year before. A month has all its days in both years.

use std::ops::Range;

use billing::Days;
use jiff::ToSpan as _;
use jiff::civil::{Date, DateTime};
use message_codes::coded;
use message_codes::{Message, escaped};
use plant_state::UnixMillis;
use reading_store::PlantZone;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    Hour,
    Day,
    Month,
}

impl Step {
    pub const ALL: [Self; 3] = [Self::Hour, Self::Day, Self::Month];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Hour => "hour",
            Self::Day => "day",
            Self::Month => "month",
        }
    }

    pub fn named(name: &str) -> Result<Self, Message> {
        let found = Self::ALL.into_iter().find(|step| step.name() == name);
        found.ok_or_else(|| coded!(error::StepUnknown { step: escaped(name) }))
    }
}

/// Year, month, day and hour. Unlike a date, it can be moved by a year whatever its day.
type Key = (i16, i8, i8, i8);

/// A day or an hour.
#[derive(Debug, Clone)]
struct Interval {
    /// Unix ms.
    span: Range<u64>,
    begins: DateTime,
}

impl Interval {
    /// Its place in the calendar, so many years later. All days of a month have the same one if `step` is a month.
    fn key(&self, step: Step, years: i16) -> Key {
        let at = self.begins;
        let day = if step == Step::Month { 1 } else { at.day() };
        let hour = if step == Step::Hour { at.hour() } else { 0 };
        (at.year() + years, at.month(), day, hour)
    }
}

/// The days of a period, or its hours if the step is an hour. They are known by their numbers, from 0.
#[derive(Debug)]
pub struct Timeline {
    pub period: Days,
    step: Step,
    intervals: Vec<Interval>,
}

/// Returns the date one year before `day`. For 29 February that is 1 March.
fn year_before(day: Date) -> Date {
    let earlier = day.saturating_sub(1.year());
    if earlier.day() == day.day() { earlier } else { earlier.saturating_add(1.day()) }
}

impl Timeline {
    /// Hours that begin after `now` are left out.
    pub(super) fn new(period: Days, step: Step, zone: &PlantZone, now: u64) -> Self {
        let of_day = |day: Date| {
            if step == Step::Hour {
                let begun = zone.hours(day).into_iter().filter(|span| span.start <= now);
                return begun.map(|span| Interval { begins: zone.civil(UnixMillis(span.start)), span }).collect();
            }
            let (begin, end) = zone.bounds(day);
            vec![Interval { span: begin..end, begins: day.into() }]
        };
        Self { period, step, intervals: period.each().flat_map(of_day).collect() }
    }

    pub(super) fn year_before(&self, zone: &PlantZone) -> Self {
        let period = Days { from: year_before(self.period.from), to: year_before(self.period.to) };
        let mut earlier = Self::new(period, self.step, zone, u64::MAX);
        if self.step == Step::Hour {
            let last = self.intervals.last().map(|hour| hour.key(Step::Hour, 0));
            earlier.intervals.retain(|hour| Some(hour.key(Step::Hour, 1)) <= last);
        }
        earlier
    }

    pub(super) fn all(&self) -> Vec<usize> {
        (0..self.intervals.len()).collect()
    }

    /// The days or hours of each step.
    pub(super) fn steps(&self) -> Vec<Vec<usize>> {
        let key = |number: &usize| self.intervals.get(*number).map(|interval| interval.key(self.step, 0));
        self.all().chunk_by(|one, next| key(one) == key(next)).map(<[usize]>::to_vec).collect()
    }

    /// Its days or hours that make the counterpart of a step of the `later` year.
    pub(super) fn same_step(&self, later: &Self, step: &[usize]) -> Vec<usize> {
        let first = later.first_of(step);
        first.map(|first| self.year_before_key(first.key(self.step, 0), self.step).collect()).unwrap_or_default()
    }

    /// Each day or hour of the `later` year that has a counterpart, and that counterpart.
    pub(super) fn pairs(&self, later: &Self) -> Vec<(usize, usize)> {
        let by = if self.step == Step::Hour { Step::Hour } else { Step::Day };
        let pair = |(number, interval): (usize, &Interval)| {
            Some((number, self.year_before_key(interval.key(by, 0), by).next()?))
        };
        later.intervals.iter().enumerate().filter_map(pair).collect()
    }

    fn year_before_key(&self, key: Key, step: Step) -> Range<usize> {
        let first = self.intervals.partition_point(|interval| interval.key(step, 1) < key);
        first..self.intervals.partition_point(|interval| interval.key(step, 1) <= key)
    }

    fn first_of(&self, numbers: &[usize]) -> Option<&Interval> {
        self.intervals.get(*numbers.first()?)
    }

    /// How many days or hours a step has if the period does not cut it.
    pub(super) fn whole_length(&self, step: &[usize]) -> usize {
        let month = self.first_of(step).filter(|_| self.step == Step::Month);
        month.map_or(1, |first| first.begins.days_in_month().unsigned_abs().into())
    }

    /// From the begin of the first of these to the end of the last, Unix ms. Of none, `0..0`.
    pub(super) fn span(&self, numbers: &[usize]) -> Range<u64> {
        let last = numbers.last().and_then(|last| self.intervals.get(*last));
        self.first_of(numbers).zip(last).map_or(0..0, |(first, last)| first.span.start..last.span.end)
    }

    /// The number of the day or hour that a moment is in.
    pub(super) fn number_at(&self, at: u64) -> usize {
        self.intervals.partition_point(|interval| interval.span.end <= at)
    }
}
