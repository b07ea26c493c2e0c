//! Counts the selected meters of runs by group, without looking at each.

use std::ops::Range;

/// An index of the selected meters of a block, by rank and segment. A rank is how many selected meters come before. A segment has the
/// selected meters of one group that follow each other.
#[derive(Debug)]
pub struct Ranks {
    /// The position of each meter, and of the block's end: its rank, and the segment of the last selected meter before it.
    positions: Vec<(u16, u16)>,
    /// The group of each segment, and the rank of its end.
    segments: Vec<(u32, u16)>,
}

impl Ranks {
    /// Builds the index from `groups`, which has the group of each meter of a block, or `None` if the meter is not selected.
    pub fn of(groups: &[Option<u32>]) -> Self {
        let mut positions = vec![(0, 0)];
        let mut segments = Vec::new();
        let mut rank = 0;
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

    /// Calls `add` with a group and a number of its meters in the ascending `runs`, which may be 0. A group may come more than once.
    pub fn count(&self, runs: impl Iterator<Item = Range<usize>>, mut add: impl FnMut(usize, i64)) {
        // Most runs lie within the segment in which the one before has ended.
        let mut group = 0;
        let mut end = 0;
        let mut meters = 0;
        for run in runs {
            let Some((&(mut from, first), &(to, last))) =
                self.positions.get(run.start).zip(self.positions.get(run.end))
            else {
                break;
            };
            if to <= end {
                meters += to - from;
                continue;
            }
            for segment in self.segments.get(first.into()..=last.into()).unwrap_or_default() {
                add(group as usize, meters.into());
                (group, end) = *segment;
                meters = end.min(to) - from;
                from = end;
            }
        }
        add(group as usize, meters.into());
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn each_selected_meter_of_the_runs_counts_once(
            groups in prop::collection::vec(prop::option::of(prop_oneof![0..2_u32, 0..=16_u32]), 20),
            mut bounds in prop::collection::vec(0..=20_usize, 0..12),
        ) {
            bounds.sort_unstable();
            let runs = bounds.as_chunks().0.iter().map(|[start, end]| *start..*end);
            let mut expected = Vec::from_iter(runs.clone().flatten().filter_map(|meter| *groups.get(meter)?));
            expected.sort_unstable();
            let mut found = Vec::new();
            Ranks::of(&groups).count(runs, |group, meters| found.extend((0..meters).map(|_| group as u32)));
            found.sort_unstable();
            prop_assert_eq!(found, expected);
        }
    }
}
