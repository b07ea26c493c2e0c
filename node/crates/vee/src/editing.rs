//! Applies what people know about a register before it is validated: readings by hand, false readings, and exchanges.

use crate::history::{History, Reading, STEADY, Source};
use crate::plausibility::Limits;

/// At `at` the old device showed `last`, and the new one `first`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Exchange {
    pub at: u64,
    pub last: i64,
    pub first: i64,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Edits {
    /// Polled and imported readings from the first to the second time, both included, are false.
    pub voids: Vec<(u64, u64)>,
    pub exchanges: Vec<Exchange>,
}

impl Edits {
    pub fn voids(&self, reading: &Reading) -> bool {
        matches!(reading.source, Source::Polled | Source::Imported)
            && self.voids.iter().any(|(from, to)| (*from..=*to).contains(&reading.at))
    }

    /// `readings` with both values of each exchange, in the order of time. Of several with one time, the one that counts is first.
    pub fn with_exchanges(&self, mut readings: Vec<Reading>) -> Vec<Reading> {
        readings.sort_by_key(|reading| (reading.at, reading.source));
        for exchange in &self.exchanges {
            let at = exchange.moment(&readings.iter().filter(|reading| !self.voids(reading)).collect::<Vec<_>>());
            let reading = |at, value, source| Reading { at, value, source, ..Reading::default() };
            readings.push(reading(at, exchange.last, Source::Manual));
            readings.push(reading(at + 1, exchange.first, Source::Installed));
            readings.sort_by_key(|reading| (reading.at, reading.source));
        }
        readings
    }
}

impl Exchange {
    /// People know the day of an exchange, and seldom its minute. The readings of that day say on which side of it they are.
    fn moment(self, readings: &[&Reading]) -> u64 {
        let is_nearer = |value: i64, one: i64, other: i64| value.abs_diff(one) < value.abs_diff(other);
        let is_close = |reading: &&&Reading| reading.at.abs_diff(self.at) <= STEADY;
        let is_old =
            |reading: &&&Reading| reading.value <= self.last && is_nearer(reading.value, self.last, self.first);
        let is_new =
            |reading: &&&Reading| reading.value >= self.first && is_nearer(reading.value, self.first, self.last);
        let (before, after) = readings.split_at(readings.partition_point(|reading| reading.at <= self.at));
        let last_old = after.iter().take_while(is_close).take_while(is_old).last();
        let first_new = before.iter().rev().take_while(is_close).take_while(is_new).last();
        last_old.map(|old| old.at + 1).or(first_new.map(|new| new.at.saturating_sub(2))).unwrap_or(self.at)
    }
}

impl History {
    /// Validates `readings`, which come from [`Edits::with_exchanges`], without the voided ones.
    pub fn edited(readings: &[Reading], edits: &Edits, limits: Limits) -> Self {
        let (voided, kept): (Vec<_>, Vec<_>) = readings.iter().partition(|reading| edits.voids(reading));
        let mut history = Self::validate(kept.iter().copied().cloned().collect(), limits);
        history.voided = voided.iter().map(|reading| reading.at).collect();
        let by_hand = kept.iter().filter(|reading| reading.source.is_manual()).map(|reading| reading.at);
        history.unfit = by_hand.filter(|at| history.outliers.contains(at)).collect();
        history
    }
}
