//! The groups of a ledger summary as messages: with their read rates, sorted and paged.

use std::cmp::Reverse;

use api_messages::admin::LedgerGroup;
use ledger::{Group, SlotCounts};
use lists::read_rate;
use reading_store::{Columns, Order};
use tonic::Status;

use crate::sorting;

#[derive(Debug, Clone, Copy)]
pub enum Column {
    /// By its position in the request.
    Name(usize),
    Count(fn(&LedgerGroup) -> u64),
    Rate,
}

const FIGURES: &Columns<Column> = &[
    ("due", Column::Count(|group| group.due)),
    ("on-time", Column::Count(|group| group.on_time)),
    ("late", Column::Count(|group| group.late)),
    ("backfilled", Column::Count(|group| group.backfilled)),
    ("missed", Column::Count(|group| group.missed)),
    ("waiting", Column::Count(|group| group.waiting)),
    ("open", Column::Count(|group| group.open)),
    ("unaccounted", Column::Count(|group| group.unaccounted)),
    ("rate", Column::Rate),
];

impl Column {
    /// `None` where the group has no value.
    fn key(self, group: &LedgerGroup) -> Option<Vec<u8>> {
        let mut key = Vec::new();
        match self {
            Self::Name(position) => billing::push_sort_key(&mut key, &group.names.get(position)?.to_lowercase()),
            Self::Count(count) => key.extend(count(group).to_be_bytes()),
            Self::Rate => key.extend(read_rate::share(group)?.to_be_bytes()),
        }
        (!key.is_empty()).then_some(key)
    }
}

/// `None` where none is asked for.
pub fn order(sort: &str, by: &[Group]) -> Result<Option<Order<Column>>, Status> {
    let names = by.iter().enumerate().map(|(position, group)| (group.name, Column::Name(position)));
    let columns = Vec::from_iter(names.chain(FIGURES.iter().copied()));
    (!sort.is_empty()).then(|| sorting::order(sort, &columns)).transpose()
}

/// Ties keep the order of `all`. A limit of 0 is none.
pub fn page(all: Vec<SlotCounts>, order: Option<Order<Column>>, (offset, limit): (u32, u32)) -> Vec<LedgerGroup> {
    let mut groups = Vec::from_iter(all.into_iter().map(message));
    match order {
        Some(Order { by, is_descending: true }) => groups.sort_by_cached_key(|group| Reverse(by.key(group))),
        Some(Order { by, .. }) => groups.sort_by_cached_key(|group| {
            let key = by.key(group);
            (key.is_none(), key)
        }),
        None => {}
    }
    groups.into_iter().skip(offset as usize).take(if limit == 0 { usize::MAX } else { limit as usize }).collect()
}

pub fn total(all: &[SlotCounts]) -> LedgerGroup {
    let sum = |count: fn(&SlotCounts) -> u64| all.iter().map(count).sum();
    message(SlotCounts {
        names: Vec::new(),
        due: sum(|group| group.due),
        on_time: sum(|group| group.on_time),
        late: sum(|group| group.late),
        backfilled: sum(|group| group.backfilled),
        missed: sum(|group| group.missed),
        waiting: sum(|group| group.waiting),
        open: sum(|group| group.open),
        unaccounted: sum(|group| group.unaccounted),
    })
}

fn message(counts: SlotCounts) -> LedgerGroup {
    let SlotCounts { names, due, on_time, late, backfilled, missed, waiting, open, unaccounted } = counts;
    let group =
        LedgerGroup { names, due, on_time, late, backfilled, missed, waiting, open, unaccounted, ..Default::default() };
    let success_percent = read_rate::share(&group).map(|share| share as f64 / 100.0);
    LedgerGroup { read: read_rate::read(&group), closed: read_rate::closed(&group), success_percent, ..group }
}

#[cfg(test)]
mod tests {
    use ledger::GROUPS;

    use super::*;

    fn regions() -> Vec<SlotCounts> {
        let region = |(name, late, missed): (&str, u64, u64)| SlotCounts {
            names: vec![name.to_owned()],
            due: late + missed + 1,
            late,
            missed,
            open: 1,
            ..Default::default()
        };
        [("", 1, 1), ("R10", 99_998, 0), ("R9", 0, 0), ("a", 0, 1)].map(region).into()
    }

    #[test]
    fn groups_are_sorted_before_the_page_is_cut_and_those_without_a_value_come_last() {
        for (sort, wanted, expected) in [
            ("", (0, 0), ",R10,R9,a"),
            ("region", (0, 0), "a,R9,R10,"),
            ("-region", (0, 0), "R10,R9,a,"),
            ("rate", (0, 0), "a,,R10,R9"),
            ("-rate", (2, 5), "a,R9"),
            ("-missed", (1, 2), "a,R10"),
            ("due", (0, 1), "R9"),
        ] {
            let page = page(regions(), order(sort, &GROUPS[..1]).expect("a column"), wanted);
            assert_eq!(Vec::from_iter(page.iter().map(|group| group.names.concat())).join(","), expected, "{sort}");
        }
        assert!(order("line", &GROUPS[..1]).is_err_and(|refused| refused.message().contains("region, due")));
    }

    #[test]
    fn the_rate_is_cut_and_leaves_out_open_slots() {
        let all = total(&regions());
        assert_eq!((all.due, all.read, all.closed, all.success_percent), (100_005, 99_999, 100_001, Some(99.99)));
        assert_eq!(total(&[]).success_percent, None);
    }
}
