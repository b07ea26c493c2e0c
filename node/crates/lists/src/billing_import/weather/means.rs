//! The mean of each day over time: a sensor that logs on change has more values where the temperature moves.

use std::collections::BTreeMap;

use billing::Decimal;
use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};

/// A value holds until the next one if that follows within this time, and a day needs values for as long.
const HALF_A_DAY: SignedDuration = SignedDuration::from_hours(12);
/// A value that is so far from the others is that of its day.
const ALONE: SignedDuration = SignedDuration::from_hours(20);

#[derive(Debug, Clone, Copy)]
pub struct Sample {
    pub at: Timestamp,
    /// As it is written, unless it has an offset.
    pub local: Option<DateTime>,
    pub celsius: Decimal,
}

#[derive(Debug, Default)]
pub struct Day {
    /// Of °C times seconds.
    sum: Decimal,
    seconds: i64,
    pub values: u32,
}

impl Day {
    /// `None` for the few hours with which a file begins or ends.
    pub fn mean(&self) -> Option<Decimal> {
        (self.seconds >= HALF_A_DAY.as_secs()).then(|| (self.sum / Decimal::from(self.seconds)).round_dp(3).normalize())
    }

    fn add(&mut self, celsius: Decimal, span: SignedDuration) {
        self.sum += celsius * Decimal::from(span.as_secs());
        self.seconds += span.as_secs();
    }
}

/// `samples` are in the order of time. The days are those of the `plant`.
pub fn days(samples: &[Sample], plant: &TimeZone) -> BTreeMap<Date, Day> {
    let mut days = BTreeMap::<Date, Day>::new();
    let gap = |at: usize| Some(samples.get(at + 1)?.at.duration_since(samples.get(at)?.at));
    for (at, sample) in samples.iter().enumerate() {
        let own = plant.to_datetime(sample.at).date();
        if [at.checked_sub(1).and_then(gap), gap(at)].into_iter().flatten().all(|gap| gap >= ALONE) {
            let day = days.entry(sample.local.map_or(own, DateTime::date)).or_default();
            day.add(sample.celsius, HALF_A_DAY);
            day.values += 1;
            continue;
        }
        days.entry(own).or_default().values += 1;
        // The last one before a break holds as long as any since the break before, within a day.
        let is_held = |gap: &SignedDuration| *gap <= HALF_A_DAY;
        let is_recent = |before: &usize| {
            samples.get(*before).is_some_and(|other| sample.at.duration_since(other.at) <= HALF_A_DAY * 2)
        };
        let usual = || (0..at).rev().take_while(is_recent).filter_map(gap).take_while(is_held).max();
        let span = gap(at).filter(is_held).or_else(usual).unwrap_or_default();
        let Some((next, midnight)) =
            own.tomorrow().ok().and_then(|next| Some((next, next.to_zoned_datetime(plant.clone()).ok()?)))
        else {
            continue;
        };
        let today = span.min(midnight.timestamp().duration_since(sample.at));
        days.entry(own).or_default().add(sample.celsius, today);
        if today < span {
            days.entry(next).or_default().add(sample.celsius, span - today);
        }
    }
    days.retain(|_, day| day.values > 0);
    days
}
