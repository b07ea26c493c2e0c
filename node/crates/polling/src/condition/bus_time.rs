//! How long a line's bus is busy with one slot of one meter, on average. Repeats and timeouts count.
//!
//! A busy node makes its polls longer, and never shorter. So of the last rounds over the line's meters the fastest one counts.

use std::time::Duration;

/// Fewer slots are no measurement: the first ones include the opening of the channel.
const SLOTS_MIN: u64 = 8;
const ROUNDS: usize = 3;

#[derive(Debug, Clone, Copy)]
pub(super) struct BusTime {
    /// Of the round that is under way.
    spent_us: u64,
    slots: u64,
    /// The means of the rounds before it, newest first.
    rounds: [Option<u64>; ROUNDS],
}

impl BusTime {
    pub(super) const fn new() -> Self {
        Self { spent_us: 0, slots: 0, rounds: [None; ROUNDS] }
    }

    pub(super) fn add(&mut self, spent: Duration, is_first_of_slot: bool, meters: u64) {
        // Only the next round shows that no repeat follows.
        if is_first_of_slot && self.slots >= meters.max(SLOTS_MIN) {
            let [newest, older, _] = self.rounds;
            *self = Self { rounds: [Some(self.spent_us / self.slots), newest, older], ..Self::new() };
        }
        self.spent_us = self.spent_us.saturating_add(u64::try_from(spent.as_micros()).unwrap_or(u64::MAX));
        self.slots += u64::from(is_first_of_slot);
    }

    /// The means of the rounds, with the one under way once it has reached all meters.
    fn means(&self, meters: u64) -> impl Iterator<Item = u64> {
        let newest = (self.slots >= meters.max(SLOTS_MIN)).then(|| self.spent_us / self.slots);
        self.rounds.into_iter().chain([newest]).flatten()
    }

    pub(super) fn slot_us(&self, meters: u64) -> Option<u64> {
        self.means(meters).min()
    }

    /// Whether there was only one round: a node that has just got lines is often catching up.
    pub(super) fn is_provisional(&self, meters: u64) -> bool {
        self.means(meters).count() == 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const METERS: u64 = 10;

    fn after_round(time: &mut BusTime, first_ms: u64, repeat_ms: u64) -> (Option<u64>, bool) {
        for _ in 0..METERS {
            time.add(Duration::from_millis(first_ms), true, METERS);
            time.add(Duration::from_millis(repeat_ms), false, METERS);
        }
        (time.slot_us(METERS).map(|us| us / 1_000), time.is_provisional(METERS))
    }

    #[test]
    fn repeats_count_and_a_slow_round_only_once_it_has_become_the_rule() {
        let mut time = BusTime::new();
        assert_eq!(time.slot_us(METERS), None);
        assert_eq!(after_round(&mut time, 300, 200), (Some(500), true));
        assert_eq!(after_round(&mut time, 100, 0), (Some(100), false));
        let slower = [(); 4].map(|()| after_round(&mut time, 900, 0).0);
        assert_eq!(slower, [Some(100), Some(100), Some(100), Some(900)]);
    }
}
