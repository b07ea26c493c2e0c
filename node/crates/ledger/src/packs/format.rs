//! The column `counts` of `slot_pack`. Most meters of a line have the same counts, so they are run-length encoded.
//!
//! Meters are numbered from 0 within their block. Counts are due, on time, late, backfilled and missed slots. Moments are Unix ms.

use std::collections::BTreeMap;
use std::ops::Range;

/// The counts of a block for an hour or a day, as they are stored.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Pack {
    /// The entries, in the order of [`Entry::due_at`].
    #[prost(message, repeated, tag = "1")]
    pub entries: Vec<Entry>,
}

/// The meters that have the same counts for one [`Outcome`].
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Entry {
    #[prost(uint64, tag = "1")]
    due_ms_before_end: u64,
    #[prost(uint64, tag = "2")]
    pub node_id: u64,
    #[prost(string, tag = "3")]
    pub reason: String,
    #[prost(uint32, tag = "4")]
    pub end_class: u32,
    #[prost(int64, repeated, tag = "5")]
    counts: Vec<i64>,
    /// The meters as run lengths: in turn, how many are left out and how many belong to the entry. Larger numbers take several turns: bytes
    /// need no decoding.
    #[prost(bytes = "vec", tag = "6")]
    runs: Vec<u8>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Outcome {
    /// A moment within the duty that the slots belong to. Its line, model and schedule are looked up when somebody asks.
    pub due_at: u64,
    pub node_id: u64,
    pub reason: String,
    pub end_class: u32,
}

impl Entry {
    /// Returns a moment within the entry's duty, given the `time` of its pack.
    pub const fn due_at(&self, time: &Range<u64>) -> u64 {
        time.end.saturating_sub(self.due_ms_before_end)
    }

    /// Returns the counts that each of the entry's meters has.
    pub fn counts(&self) -> [i64; 5] {
        std::array::from_fn(|index| self.counts.get(index).copied().unwrap_or(0))
    }

    pub fn meters(&self) -> impl Iterator<Item = Range<usize>> + Clone {
        self.runs.as_chunks().0.iter().scan(0, |end, [gap, length]| {
            let start = *end + *gap as usize;
            *end = start + *length as usize;
            Some(start..*end)
        })
    }
}

#[derive(Debug)]
pub struct PackBuilder {
    /// The beginning of the day. Duties that began earlier are not told apart by their beginning, which would break the runs.
    day_begins: u64,
    /// The differences between the counts of a meter and those of the one before, by outcome and meter.
    steps: BTreeMap<Outcome, BTreeMap<usize, [i64; 5]>>,
}

#[inline]
pub fn add_times(sums: &mut [i64; 5], counts: [i64; 5], times: i64) {
    sums.iter_mut().zip(&counts).for_each(|(sum, count)| *sum += times * count);
}

impl PackBuilder {
    pub const fn new(day_begins: u64) -> Self {
        Self { day_begins, steps: BTreeMap::new() }
    }

    pub fn add(&mut self, outcome: Outcome, meters: impl IntoIterator<Item = Range<usize>>, counts: [i64; 5]) {
        let steps = self.steps.entry(Outcome { due_at: outcome.due_at.max(self.day_begins), ..outcome }).or_default();
        for (meter, sign) in meters.into_iter().flat_map(|run| [(run.start, 1), (run.end, -1)]) {
            add_times(steps.entry(meter).or_default(), counts, sign);
        }
    }

    pub fn add_pack(&mut self, pack: &Pack, time: &Range<u64>) {
        for entry @ &Entry { node_id, end_class, .. } in &pack.entries {
            let outcome = Outcome { due_at: entry.due_at(time), node_id, reason: entry.reason.clone(), end_class };
            self.add(outcome, entry.meters(), entry.counts());
        }
    }

    pub fn finish(self, time: &Range<u64>) -> Pack {
        let entries = self.steps.into_iter().flat_map(|(Outcome { due_at, node_id, reason, end_class }, steps)| {
            runs_by_counts(steps).map(move |(counts, runs)| Entry {
                due_ms_before_end: time.end.saturating_sub(due_at),
                node_id,
                reason: reason.clone(),
                end_class,
                counts: counts.to_vec(),
                runs,
            })
        });
        Pack { entries: entries.collect() }
    }
}

fn runs_by_counts(steps: BTreeMap<usize, [i64; 5]>) -> impl Iterator<Item = ([i64; 5], Vec<u8>)> {
    let mut all = BTreeMap::<_, (usize, Vec<u8>)>::new();
    let mut start = 0;
    let mut counts = [0; 5];
    for (meter, step) in steps.into_iter().filter(|(_, step)| *step != [0; 5]) {
        if counts != [0; 5] {
            let (end, runs) = all.entry(counts).or_default();
            push_run(runs, start - *end, meter - start);
            *end = meter;
        }
        add_times(&mut counts, step, 1);
        start = meter;
    }
    all.into_iter().map(|(counts, (_, runs))| (counts, runs))
}

fn push_run(runs: &mut Vec<u8>, mut gap: usize, mut length: usize) {
    let take = |left: &mut usize| {
        let part = u8::try_from(*left).unwrap_or(u8::MAX);
        *left -= usize::from(part);
        part
    };
    while length > 0 {
        runs.push(take(&mut gap));
        runs.push(if gap == 0 { take(&mut length) } else { 0 });
    }
}

#[cfg(test)]
mod tests {
    use std::iter::once;

    use proptest::prelude::*;
    use prost::Message as _;

    use super::*;

    fn outcome(due_at: u64, node_id: u64) -> Outcome {
        Outcome { due_at, node_id, reason: "x".to_owned(), end_class: 1 }
    }

    #[test]
    fn equal_neighbours_are_one_run_whenever_their_duties_began() {
        let mut builder = PackBuilder::new(100);
        for meter in (3..100).filter(|meter| *meter != 50) {
            builder.add(outcome(meter as u64, 7), once(meter..meter + 1), [4, 0, 0, 0, 4]);
        }
        let stored = [10, 22, 8, 60, 16, 7, 26, 1, b'x', 32, 1, 42, 5, 4, 0, 0, 0, 4, 50, 4, 3, 47, 1, 49];
        assert_eq!(builder.finish(&(100..160)).encode_to_vec(), stored);
    }

    proptest! {
        #[test]
        fn a_day_has_each_meters_sums_of_its_hours(
            rows in prop::collection::vec((0..3_u64, 8..13_u64, 0..2_u64, 0..9_usize, 1..5_usize, 0..2_i64), 0..12),
            scale in prop::sample::select(vec![1, 2, 85]),
        ) {
            let mut day = PackBuilder::new(10);
            let mut expected = BTreeMap::new();
            let mut found = BTreeMap::new();
            for number in 0..3 {
                let mut hour = PackBuilder::new(10);
                let time = 10 + number * 5..15 + number * 5;
                for &(_, due_at, node, first, length, late) in rows.iter().filter(|row| row.0 == number) {
                    let meters = first * scale..(first + length) * scale;
                    let counts = [1, 1 - late, late, 0, 0];
                    hour.add(outcome(due_at, node), once(meters.clone()), counts);
                    meters.for_each(|meter| add_times(expected.entry((due_at.max(10), node, meter)).or_default(), counts, 1));
                }
                day.add_pack(&Pack::decode(hour.finish(&time).encode_to_vec().as_slice())?, &time);
            }
            let entries = day.finish(&(10..25)).entries;
            prop_assert!(entries.is_sorted_by_key(|entry| entry.due_at(&(10..25))));
            for entry in entries {
                for meter in entry.meters().flatten() {
                    prop_assert_eq!(found.insert((entry.due_at(&(10..25)), entry.node_id, meter), entry.counts()), None);
                }
            }
            prop_assert_eq!(found, expected);
        }
    }
}
