//! Counts the messages of a line by what became of them, and keeps the latest example of each reason.

use std::collections::BTreeMap;

use api_messages::admin::{DiscardedMessages, LineMessages};

/// So many characters of a message are kept as its example.
const EXAMPLE_CHARACTERS: usize = 400;

/// What became of a message that is not stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outcome {
    Refused,
    Undecoded,
    Unregistered,
    Skipped,
}

impl Outcome {
    const ALL: [Self; 4] = [Self::Refused, Self::Undecoded, Self::Unregistered, Self::Skipped];

    const fn name(self) -> &'static str {
        match self {
            Self::Refused => "refused",
            Self::Undecoded => "undecoded",
            Self::Unregistered => "unregistered",
            Self::Skipped => "skipped",
        }
    }
}

/// The messages that were not stored for one reason, and the latest of them.
#[derive(Debug, Clone, Default)]
pub(crate) struct Discarded {
    pub(crate) count: u64,
    /// Unix ms.
    pub(crate) last_at: u64,
    pub(crate) why: String,
    pub(crate) example: String,
    pub(crate) sender: String,
    pub(crate) gateway: String,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct MessageCounts {
    pub(crate) stored: u64,
    /// The codes are those of this program, so there are few.
    discarded: BTreeMap<(Outcome, &'static str), Discarded>,
}

impl MessageCounts {
    pub(crate) fn add(&mut self, outcome: Outcome, code: &'static str, discarded: Discarded) {
        let known = self.discarded.entry((outcome, code)).or_default();
        let count = known.count + discarded.count;
        if discarded.last_at >= known.last_at {
            *known = discarded;
        }
        known.count = count;
    }

    pub(crate) fn merge(&mut self, other: Self) {
        self.stored += other.stored;
        for ((outcome, code), discarded) in other.discarded {
            self.add(outcome, code, discarded);
        }
    }

    pub(crate) fn total(&self) -> u64 {
        self.stored + self.discarded.values().map(|discarded| discarded.count).sum::<u64>()
    }

    pub(crate) fn into_message(self) -> LineMessages {
        let message = |((outcome, code), discarded): ((Outcome, &str), Discarded)| {
            let Discarded { count, last_at, why, example, sender, gateway } = discarded;
            let outcome = outcome.name().to_owned();
            DiscardedMessages { outcome, code: code.to_owned(), count, last_at, why, example, sender, gateway }
        };
        let discarded = self.discarded.into_iter().map(message).collect();
        LineMessages { stored: self.stored, discarded, ..LineMessages::default() }
    }
}

/// The counts of all nodes together.
pub(crate) fn sum(replies: Vec<LineMessages>) -> LineMessages {
    let stored = replies.iter().map(|reply| reply.stored).sum();
    let mut discarded: Vec<_> = replies.into_iter().flat_map(|reply| reply.discarded).collect();
    let position = |outcome: &str| Outcome::ALL.iter().position(|known| known.name() == outcome);
    discarded.sort_by_cached_key(|it| (position(&it.outcome), it.code.clone(), std::cmp::Reverse(it.last_at)));
    discarded.dedup_by(|older, latest| {
        let is_same = older.outcome == latest.outcome && older.code == latest.code;
        if is_same {
            latest.count += older.count;
        }
        is_same
    });
    LineMessages { stored, discarded, ..LineMessages::default() }
}

/// The beginning of a message, on one line and without characters that a terminal would obey.
pub(crate) fn example(text: &str) -> String {
    let words = text.split_whitespace().flat_map(|word| word.chars().chain([' ']));
    let mut characters = words.map(|character| if character.is_control() { '\u{FFFD}' } else { character });
    let beginning: String = characters.by_ref().take(EXAMPLE_CHARACTERS).collect();
    let more = if characters.next().is_some() { " .." } else { "" };
    beginning.trim_end().to_owned() + more
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_counts_of_nodes_add_up_and_the_latest_example_stays() {
        let of_node = |last_at, example: &str| {
            let mut counts = MessageCounts { stored: 1, ..MessageCounts::default() };
            let discarded = Discarded { count: 2, last_at, example: example.to_owned(), ..Discarded::default() };
            counts.add(Outcome::Skipped, "slot-read", discarded.clone());
            counts.add(Outcome::Refused, "bad-message", discarded);
            counts.into_message()
        };
        let all = sum(vec![of_node(1, "old"), of_node(3, "new"), of_node(2, "older")]);
        let rows: Vec<_> = all.discarded.iter().map(|it| format!("{} {} {}", it.code, it.count, it.example)).collect();
        assert_eq!(rows, ["bad-message 6 new", "slot-read 6 new"]);
        assert_eq!(all.stored, 3);
    }

    #[test]
    fn an_example_is_one_short_line_without_control_characters() {
        assert_eq!(example("{\n  \"a\": \u{1b}[2J\n}\n"), "{ \"a\": \u{FFFD}[2J }");
        assert_eq!(example(&"é".repeat(5_000)).chars().count(), EXAMPLE_CHARACTERS + " ..".len());
    }
}
