//! Which of a meter's messages are worth a record. Of a slot that is the earliest with values: it is nearest to the moment that a
//! bill wants. A reason for having none is recorded once, in case nothing better comes. The database applies the same
//! order to the records of all nodes.

use std::cmp::Ordering;

use meter_protocols::wmbus::MessageCounter;
use metering_model::meter::KnownDevice;

use crate::clocks::{Level, Sightings};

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
    /// That of its device type.
    pub(crate) precedence: u8,
    /// The gateway by whose clock it is dated.
    pub(crate) gateway: Option<u16>,
    /// Of its values.
    pub(crate) digest: u32,
    /// Of a register that only rises.
    pub(crate) level: Option<Level>,
}

impl Choice {
    pub(crate) const fn without_values(slot: u64, heard_at: u64, rank: Rank) -> Self {
        Self { slot, heard_at, rank, precedence: 0, gateway: None, digest: 0, level: None }
    }

    /// Both are of one slot. The same values at an earlier time are the same telegram at another gateway.
    pub(crate) fn is_better_than(&self, other: &Self) -> bool {
        let is_earlier = self.rank == Rank::Reading && self.heard_at < other.heard_at && self.digest != other.digest;
        match (self.rank, self.precedence).cmp(&(other.rank, other.precedence)) {
            Ordering::Equal => is_earlier && !self.is_early_for(other) || self.disputes(other),
            order => order.is_gt(),
        }
    }

    /// Whether it is dated before `other`, and yet has a higher register.
    pub(crate) fn is_early_for(&self, other: &Self) -> bool {
        let is_higher = self.level.zip(other.level).is_some_and(|(own, other)| other.is_below(own));
        self.heard_at < other.heard_at && is_higher
    }

    /// Whether it shows that another gateway has dated `other` too early. By one clock, the register has fallen.
    pub(crate) fn disputes(&self, other: &Self) -> bool {
        self.has_other_clock_than(other) && other.is_early_for(self)
    }

    fn has_other_clock_than(&self, other: &Self) -> bool {
        self.gateway.zip(other.gateway).is_some_and(|(own, other)| own != other)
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
    /// The slot whose reading a second gateway has not disputed.
    confirmed: u64,
    /// When its last message with values was heard, and from which device.
    pub(crate) readable_at: u64,
    pub(crate) device: Option<KnownDevice>,
    pub(crate) sightings: Sightings,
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
            Some(Ordering::Less) => *earlier = Some(choice),
            Some(Ordering::Equal) => *newest = Some(choice),
            _ => *earlier = newest.replace(choice),
        }
    }

    pub(crate) const fn confirm(&mut self, slot: u64) {
        self.confirmed = slot;
    }

    /// Whether a telegram can give its slot nothing, whatever its values. If so, its counter is taken.
    pub(crate) fn passes_over(&mut self, choice: &Choice, counter: Option<MessageCounter>) -> bool {
        let Some(stored) = self.stored(choice.slot).filter(|stored| stored.rank == Rank::Reading) else { return false };
        let may_dispute = choice.has_other_clock_than(&stored) && self.confirmed != choice.slot;
        if choice.heard_at < stored.heard_at || choice.precedence > stored.precedence || may_dispute {
            return false;
        }
        let mut after = self.clone();
        let passes =
            counter.is_none_or(|counter| after.count(counter, choice.heard_at, choice.slot) == Freshness::Fresh);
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
                Choice { digest: *heard_at as u32, ..Choice::without_values(heard_at / 100 * 100, *heard_at, rank) }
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
