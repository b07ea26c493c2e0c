//! Which of a meter's messages are worth a record. Of a slot that is the earliest with values: it is nearest to the moment that a
//! bill wants. A reason for having none is recorded once, in case nothing better comes.

use protocol::wmbus::MessageCounter;

/// What a message would give its slot, from the least to the best.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rank {
    Reason,
    /// A reason, and a telegram that a later key or format may open.
    Telegram,
    Reading,
}

/// A message for a slot. Moments are Unix ms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Choice {
    pub(crate) slot: u64,
    pub(crate) heard_at: u64,
    pub(crate) rank: Rank,
    /// Of its values.
    pub(crate) digest: u32,
}

impl Choice {
    /// Both are of one slot. The same values at an earlier time are the same telegram at another gateway.
    pub(crate) fn is_better_than(&self, other: &Self) -> bool {
        let is_earlier = self.rank == Rank::Reading && self.heard_at < other.heard_at && self.digest != other.digest;
        self.rank > other.rank || (self.rank == other.rank && is_earlier)
    }
}

/// What a node remembers of one meter. Forgetting it costs only records that the database drops.
#[derive(Debug, Clone, Default)]
pub(crate) struct Progress {
    /// What is durable of the newest slot, and of the slot that a backlog has come to.
    stored: [Option<Choice>; 2],
    /// The highest counter, and when it was heard.
    counter: Option<(MessageCounter, u64)>,
    /// When the first counter was heard.
    counted_since: u64,
}

/// What the counter of a telegram shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Freshness {
    Fresh,
    Replayed,
    /// It is far ahead of the ones before, which this node had nothing to compare with. They may be replays that only the leader
    /// knows as such, so the slot needs this telegram too.
    Overtakes,
}

impl Progress {
    pub(crate) fn stored(&self, slot: u64) -> Option<Choice> {
        self.stored.into_iter().flatten().find(|stored| stored.slot == slot)
    }

    pub(crate) fn store(&mut self, choice: Choice) {
        if self.stored(choice.slot).is_some_and(|stored| !choice.is_better_than(&stored)) {
            return;
        }
        let [newest, earlier] = &mut self.stored;
        match newest.map(|newest| choice.slot.cmp(&newest.slot)) {
            Some(std::cmp::Ordering::Less) => *earlier = Some(choice),
            Some(std::cmp::Ordering::Equal) => *newest = Some(choice),
            _ => *earlier = newest.replace(choice),
        }
    }

    /// Whether a telegram that was heard `at` can give the `slot` nothing, whatever its values. If so, its counter is taken.
    pub(crate) fn passes_over(&mut self, counter: Option<MessageCounter>, at: u64, slot: u64) -> bool {
        let has_earlier = self.stored(slot).is_some_and(|stored| stored.rank == Rank::Reading && stored.heard_at <= at);
        let mut after = self.clone();
        let passes = has_earlier && counter.is_none_or(|counter| after.count(counter, at, slot) == Freshness::Fresh);
        if passes {
            *self = after;
        }
        passes
    }

    /// Takes the `counter` of an authentic telegram that was heard `at`, in the slot that began at `slot`.
    pub(crate) fn count(&mut self, counter: MessageCounter, at: u64, slot: u64) -> Freshness {
        let Some(known @ (highest, _)) = self.counter.filter(|(highest, _)| highest.key == counter.key) else {
            (self.counter, self.counted_since) = (Some((counter, at)), at);
            return Freshness::Fresh;
        };
        if counter.is_replay(at, known) {
            return Freshness::Replayed;
        }
        if counter.value > highest.value {
            self.counter = Some((counter, at));
        }
        let is_gap = counter.value.saturating_sub(highest.value) > 1;
        if is_gap && self.counted_since >= slot { Freshness::Overtakes } else { Freshness::Fresh }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn whatever_the_order_the_best_message_of_each_slot_is_written(messages in prop::collection::vec((0_u64..400, 0_usize..3), 1..60)) {
            let choice = |(heard_at, rank): &(u64, usize)| {
                let rank = [Rank::Reason, Rank::Telegram, Rank::Reading].into_iter().nth(*rank).expect("one of three");
                Choice { slot: heard_at / 100 * 100, heard_at: *heard_at, rank, digest: *heard_at as u32 }
            };
            let (mut progress, mut written) = (Progress::default(), Vec::new());
            for choice in messages.iter().map(choice) {
                if progress.stored(choice.slot).is_none_or(|stored| choice.is_better_than(&stored)) {
                    progress.store(choice);
                    written.push(choice);
                }
            }
            for message in messages.iter().map(choice) {
                prop_assert!(written.iter().any(|written| written.slot == message.slot && !message.is_better_than(written)));
            }
        }
    }
}
