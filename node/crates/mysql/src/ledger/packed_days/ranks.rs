//! Counts the selected meters of runs by group, without looking at each.

use std::ops::Range;

/// Groups that are counted in one pass: their ranks fill a vector register.
const LANES: usize = 8;
/// A pass over a day's runs takes about as long as stepping through so many segments.
const SEGMENTS_PER_PASS: usize = 400;

/// A rank is how many selected meters come before.
#[derive(Debug)]
pub enum Ranks {
    /// For few groups whose meters are mixed, such as models: of each meter and of the block's end, its rank in every group.
    InGroups(Vec<Vec<[u16; LANES]>>),
    /// For groups whose meters are adjacent, such as buildings.
    InSegments(Segments),
}

impl Ranks {
    /// `groups` has that of each selected meter of a block.
    pub fn of(groups: &[Option<u32>]) -> Self {
        let (segments, last) = (Segments::of(groups), groups.iter().flatten().max().map_or(0, |last| *last as usize));
        if (last / LANES + 1) * SEGMENTS_PER_PASS > segments.segments.len() {
            return Self::InSegments(segments);
        }
        Self::in_groups(groups, last)
    }

    fn in_groups(groups: &[Option<u32>], last: usize) -> Self {
        let pass = |first: usize| {
            let ranks = groups.iter().scan([0; LANES], |ranks, group| {
                if let Some(rank) = group.and_then(|group| ranks.get_mut((group as usize).checked_sub(first)?)) {
                    *rank += 1;
                }
                Some(*ranks)
            });
            std::iter::once([0; LANES]).chain(ranks).collect()
        };
        Self::InGroups((0..=last).step_by(LANES).map(pass).collect())
    }

    /// Calls `add` with a group and a number of its meters in the ascending `runs`, which may be 0. A group may come more than once.
    pub fn count(&self, runs: impl Iterator<Item = Range<usize>> + Clone, mut add: impl FnMut(usize, i64)) {
        let passes = match self {
            Self::InGroups(passes) => passes,
            Self::InSegments(segments) => return segments.count(runs, add),
        };
        for (pass, ranks) in passes.iter().enumerate() {
            let mut meters = [0_u16; LANES];
            for (from, to) in runs.clone().map_while(|run| ranks.get(run.start).zip(ranks.get(run.end))) {
                meters.iter_mut().zip(from).zip(to).for_each(|((meters, from), to)| *meters += to - from);
            }
            for (lane, meters) in meters.into_iter().enumerate() {
                add(pass * LANES + lane, meters.into());
            }
        }
    }
}

/// A segment has the selected meters of one group that follow each other.
#[derive(Debug)]
pub struct Segments {
    /// Of each meter, and of the block's end: its rank, and the segment of the last selected meter before it.
    positions: Vec<(u16, u16)>,
    /// The group of each, and the rank of its end.
    segments: Vec<(u32, u16)>,
}

impl Segments {
    fn of(groups: &[Option<u32>]) -> Self {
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

    fn count(&self, runs: impl Iterator<Item = Range<usize>>, mut add: impl FnMut(usize, i64)) {
        // Most runs lie within the segment in which the one before has ended.
        let (mut group, mut end, mut meters) = (0, 0, 0);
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
                (meters, from) = (end.min(to) - from, end);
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
            for ranks in [Ranks::of(&groups), Ranks::in_groups(&groups, 16), Ranks::InSegments(Segments::of(&groups))] {
                let mut found = Vec::new();
                ranks.count(runs.clone(), |group, meters| found.extend((0..meters).map(|_| group as u32)));
                found.sort_unstable();
                prop_assert_eq!(&found, &expected);
            }
        }
    }
}
