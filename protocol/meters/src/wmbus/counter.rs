//! Tells a replayed mode 7 telegram by its message counter, which only rises while a meter has one key.

/// The clocks of two gateways that hear one telegram may differ by this much, ms.
const SAME_TELEGRAM_MS: u64 = 60_000;

/// The counter of an authenticated telegram.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MessageCounter {
    /// The number under which its key is stored.
    pub key: u32,
    /// The counter.
    pub value: u32,
}

impl MessageCounter {
    /// Whether this telegram, heard `at`, cannot be new after the one that was heard at `known_at`. Times are Unix ms. An earlier
    /// one is no replay, but part of a backlog.
    pub fn is_replay(self, at: u64, (known, known_at): (Self, u64)) -> bool {
        let is_older = self.value < known.value && at > known_at;
        let is_repeated = self.value == known.value && at > known_at.saturating_add(SAME_TELEGRAM_MS);
        self.key == known.key && (is_older || is_repeated)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_telegram_needs_a_higher_counter_unless_it_is_the_same_or_has_another_key() {
        let known = (MessageCounter { key: 1, value: 50 }, 1_000_000);
        let is_replay = |key, value, at| MessageCounter { key, value }.is_replay(at, known);
        assert!(is_replay(1, 49, 1_000_001) && is_replay(1, 50, 1_060_001));
        assert!(!is_replay(1, 50, 1_060_000), "a second gateway");
        assert!(!is_replay(1, 51, 2_000_000) && !is_replay(1, 49, 900_000) && !is_replay(2, 1, 2_000_000));
    }
}
