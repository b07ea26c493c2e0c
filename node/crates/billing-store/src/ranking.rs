//! One page of a long list, chosen while its rows pass. The server would sort them all on disk, and once more to count them.

use std::cmp::Ordering;

use reading_store::Page;

/// Rows that are gathered beyond the page before the last ones are dropped.
const SPARE_ROWS: usize = 4_096;

/// Its value, its key, and what the caller wants back.
type Ranked<T> = (Option<Vec<u8>>, Vec<u8>, T);

/// A row is sorted by its value, and then by its key. Those without a value come last.
#[derive(Debug)]
pub(super) struct Ranking<T> {
    is_descending: bool,
    page: Page,
    rows: Vec<Ranked<T>>,
    total: u64,
}

impl<T> Ranking<T> {
    pub(super) const fn new(is_descending: bool, page: Page) -> Self {
        Self { is_descending, page, rows: Vec::new(), total: 0 }
    }

    pub(super) fn add(&mut self, value: Option<Vec<u8>>, key: Vec<u8>, item: T) {
        self.rows.push((value, key, item));
        self.total += 1;
        let end = self.page.offset as usize + self.page.limit as usize;
        let compare = self.comparison();
        if self.rows.len() >= end + end / 2 + SPARE_ROWS {
            self.rows.select_nth_unstable_by(end, compare);
            self.rows.truncate(end);
        }
    }

    /// The keys and items of the page, and the number of all rows.
    pub(super) fn finish(mut self) -> (Vec<(Vec<u8>, T)>, u64) {
        let compare = self.comparison();
        self.rows.sort_unstable_by(compare);
        let page = self.rows.into_iter().skip(self.page.offset as usize).take(self.page.limit as usize);
        (page.map(|(_, key, item)| (key, item)).collect(), self.total)
    }

    fn comparison(&self) -> impl Fn(&Ranked<T>, &Ranked<T>) -> Ordering + use<T> {
        let is_descending = self.is_descending;
        move |(one, first, _), (other, second, _)| {
            let by_value = if is_descending { other.cmp(one) } else { one.cmp(other) };
            one.is_none().cmp(&other.is_none()).then(by_value).then_with(|| first.cmp(second))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_page_is_that_of_the_whole_sorted_list() {
        let row = |n: u32| (Some(n * 7_919 % 1_000).filter(|value| value % 9 != 0), n * 104_729 % 20_011);
        let bytes = |number: u32| number.to_be_bytes().to_vec();
        for (is_descending, offset) in [(false, 0), (true, 0), (false, 5_000), (true, 19_990), (false, 30_000)] {
            let mut ranking = Ranking::new(is_descending, Page { offset, limit: 50 });
            let mut all = Vec::new();
            for (value, key) in (0..20_000).map(row) {
                ranking.add(value.map(bytes), bytes(key), ());
                all.push((value.map_or(u32::MAX, |value| if is_descending { 1_000 - value } else { value }), key));
            }
            all.sort_unstable();
            let page = all.iter().skip(offset as usize).take(50).map(|(_, key)| (bytes(*key), ()));
            assert_eq!(ranking.finish(), (page.collect(), 20_000), "{is_descending} {offset}");
        }
    }
}
