//! Counts the selected meters of a run by group, without looking at each.

use std::ops::Range;

/// A segment has the selected meters of one group that follow each other. A rank is how many selected meters come before.
#[derive(Debug, Default)]
pub struct Ranks {
    /// Of each meter, and of the block's end: its rank, and the segment of the last selected meter before it.
    positions: Vec<(u16, u16)>,
    /// The group of each, and the rank of its end.
    segments: Vec<(u32, u16)>,
}

impl Ranks {
    /// `groups` has that of each selected meter of a block.
    pub fn of(groups: &[Option<u32>]) -> Self {
        let (mut positions, mut segments, mut rank) = (vec![(0, 0)], Vec::new(), 0);
        for group in groups {
            rank += u16::from(group.is_some());
            match (group, segments.last_mut()) {
                (None, _) => {}
                (Some(group), Some((last, end))) if last == group => *end = rank,
                (Some(group), _) => segments.push((*group, rank)),
            }
            positions.push((rank, segments.len().saturating_sub(1) as u16));
        }
        Self { positions, segments }
    }

    /// Calls `add` with a group and a number of its `meters`, which may be 0. A group may come more than once.
    #[inline]
    pub fn count(&self, meters: Range<usize>, mut add: impl FnMut(usize, i64)) {
        let Some((&(mut from, first), &(to, last))) =
            self.positions.get(meters.start).zip(self.positions.get(meters.end))
        else {
            return;
        };
        for &(group, end) in self.segments.get(first.into()..=last.into()).unwrap_or_default() {
            add(group as usize, (end.min(to) - from).into());
            from = end;
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn each_selected_meter_of_a_run_counts_once(
            groups in prop::collection::vec(prop::option::of(0..3_u32), 20), start in 0..=10_usize, length in 0..=10_usize,
        ) {
            let (mut found, mut expected) = (Vec::new(), Vec::new());
            Ranks::of(&groups).count(start..start + length, |group, meters| found.extend((0..meters).map(|_| group as u32)));
            expected.extend(groups.into_iter().skip(start).take(length).flatten());
            prop_assert_eq!(found, expected);
        }
    }
}
