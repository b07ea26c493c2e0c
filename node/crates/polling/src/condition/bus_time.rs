//! How long a line's bus is busy with one slot of one meter, on average. Repeats and timeouts count.

use std::time::Duration;

/// Fewer slots are no measurement: the first ones include the opening of the channel.
const SLOTS_MIN: u64 = 8;
/// With so many slots the past loses half of its weight. They are two rounds of a full M-Bus line.
const SLOTS_MAX: u64 = 500;

#[derive(Debug, Clone, Copy)]
pub(super) struct BusTime {
    spent_us: u64,
    slots: u64,
}

impl BusTime {
    pub(super) const fn new() -> Self {
        Self { spent_us: 0, slots: 0 }
    }

    pub(super) fn add(&mut self, spent: Duration, is_first_of_slot: bool) {
        self.spent_us = self.spent_us.saturating_add(u64::try_from(spent.as_micros()).unwrap_or(u64::MAX));
        self.slots += u64::from(is_first_of_slot);
        if self.slots >= SLOTS_MAX {
            (self.spent_us, self.slots) = (self.spent_us / 2, self.slots / 2);
        }
    }

    pub(super) fn slot_us(self) -> Option<u64> {
        (self.slots >= SLOTS_MIN).then(|| self.spent_us / self.slots)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeats_count_towards_their_slot_and_the_past_fades() {
        let mut time = BusTime::new();
        for _ in 0..SLOTS_MIN {
            assert_eq!(time.slot_us(), None);
            time.add(Duration::from_millis(300), true);
            time.add(Duration::from_millis(200), false);
        }
        assert_eq!(time.slot_us(), Some(500_000));
        (0..4 * SLOTS_MAX).for_each(|_| time.add(Duration::from_millis(100), true));
        assert_eq!(time.slot_us().map(|us| us / 1_000), Some(100));
    }
}
