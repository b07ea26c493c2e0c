//! Very many values with rising numbers. Pages of them need less than half the memory of a tree with an entry for each.
//!
//! A clone shares all pages, and a change copies one.

use std::ops::RangeFrom;
use std::sync::Arc;

use imbl::OrdMap;

/// Numbers on a page.
const PAGE: u64 = 64;

/// In the order of the numbers, which may have gaps.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NumberedQueue<T> {
    /// None of them is empty, so equal queues have equal pages.
    pages: OrdMap<u64, Arc<Vec<(u64, T)>>>,
    len: usize,
}

impl<T> NumberedQueue<T> {
    /// How many values there are.
    pub const fn len(&self) -> usize {
        self.len
    }

    /// Whether there is none.
    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// The value with this number.
    pub fn get(&self, number: &u64) -> Option<&T> {
        self.range(*number..).next().filter(|(own, _)| *own == number).map(|(_, value)| value)
    }

    /// Whether there is one.
    pub fn contains_key(&self, number: &u64) -> bool {
        self.get(number).is_some()
    }

    /// The value with the highest number.
    pub fn last(&self) -> Option<&(u64, T)> {
        self.pages.get_max()?.1.last()
    }

    /// Each number with its value.
    pub fn iter(&self) -> impl Iterator<Item = (&u64, &T)> {
        self.range(0..)
    }

    /// The same from a number on.
    pub fn range(&self, numbers: RangeFrom<u64>) -> impl Iterator<Item = (&u64, &T)> {
        let entries = self.pages.range(numbers.start / PAGE..).flat_map(|(_, page)| page.iter());
        entries.skip_while(move |(number, _)| *number < numbers.start).map(|(number, value)| (number, value))
    }

    /// The numbers alone.
    pub fn keys(&self) -> impl Iterator<Item = &u64> {
        self.iter().map(|(number, _)| number)
    }

    /// The values alone.
    pub fn values(&self) -> impl Iterator<Item = &T> {
        self.iter().map(|(_, value)| value)
    }
}

impl<T: Clone> NumberedQueue<T> {
    /// `number` must be higher than all others.
    pub fn push(&mut self, number: u64, value: T) {
        Arc::make_mut(self.pages.entry(number / PAGE).or_default()).push((number, value));
        self.len += 1;
    }

    /// Removes the values up to and including this number.
    pub fn remove_upto(&mut self, last: u64) {
        while let Some(&(first, _)) = self.pages.get_min().filter(|(first, _)| *first <= last / PAGE)
            && let Some(page) = self.pages.get_mut(&first)
        {
            let removed = page.partition_point(|(number, _)| *number <= last);
            self.len -= removed;
            if removed < page.len() {
                Arc::make_mut(page).drain(..removed);
                return;
            }
            self.pages.remove(&first);
        }
    }
}

impl<T> std::ops::Index<&u64> for NumberedQueue<T> {
    type Output = T;

    #[expect(clippy::expect_used, reason = "as in every map")]
    fn index(&self, number: &u64) -> &T {
        self.get(number).expect("no value has this number")
    }
}

impl<T> Default for NumberedQueue<T> {
    fn default() -> Self {
        Self { pages: OrdMap::new(), len: 0 }
    }
}

/// The numbers must rise.
impl<T: Clone> FromIterator<(u64, T)> for NumberedQueue<T> {
    fn from_iter<I: IntoIterator<Item = (u64, T)>>(values: I) -> Self {
        let mut all = Self::default();
        values.into_iter().for_each(|(number, value)| all.push(number, value));
        all
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]
        #[test]
        fn it_behaves_like_an_ordered_map_and_its_clones_stay_as_they_were(
            rounds in prop::collection::vec((prop::collection::vec(1..40_u64, 0..20), 0..300_u64, 0..100_u64), 1..8),
        ) {
            let (mut queue, mut map, mut last) = (NumberedQueue::default(), BTreeMap::new(), 300);
            for (gaps, kept, back) in rounds {
                let before = (queue.clone(), map.clone());
                for gap in gaps {
                    last += gap;
                    queue.push(last, gap);
                    map.insert(last, gap);
                }
                queue.remove_upto(last - kept);
                map.retain(|number, _| *number > last - kept);
                prop_assert!(queue.range(last - back..).eq(map.range(last - back..)));
                prop_assert_eq!((queue.len(), queue.get(&(last - back))), (map.len(), map.get(&(last - back))));
                prop_assert_eq!(&queue, &NumberedQueue::from_iter(map.clone()));
                prop_assert!(before.0.iter().eq(&before.1));
            }
        }
    }
}
