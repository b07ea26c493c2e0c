//! Adds up the packs of one block by the numbers of its groups. Names are slower, and are used only for the result.

use std::collections::BTreeMap;
use std::ops::Range;

use super::selection::Selection;
use crate::outcome_counts::OutcomeCounts;
use crate::packs::{Pack, add_times};
use crate::query::{Group, is_by};
use reading_store::PlantZone;

#[derive(Debug)]
pub struct BlockCounts<'a> {
    by: &'a [Group],
    selection: Selection,
    /// The counts of each group: by node and reason, if these are asked for, and by the class of the slots' end.
    counts: BTreeMap<(u64, String, u32), Vec<[i64; 5]>>,
}

impl<'a> BlockCounts<'a> {
    pub const fn new(by: &'a [Group], selection: Selection) -> Self {
        Self { by, selection, counts: BTreeMap::new() }
    }

    /// Adds the counts of the selected meters in `pack` to their groups. Packs must come in the order of their `time`.
    pub fn add(&mut self, pack: &Pack, time: &Range<u64>) {
        let is_by_node = is_by(self.by, &["node"]);
        let is_by_reason = is_by(self.by, &["reason"]);
        for entry in &pack.entries {
            let node = if is_by_node { entry.node_id } else { 0 };
            let reason = if is_by_reason { entry.reason.clone() } else { String::new() };
            let groups = self.selection.names.len();
            let counts = entry.counts();
            let of_groups = self.counts.entry((node, reason, entry.end_class)).or_insert_with(|| vec![[0; 5]; groups]);
            let ranks = self.selection.ranks_at(entry.due_at(time).max(time.start));
            ranks.count(entry.meters(), |group, meters| {
                if let Some(sum) = of_groups.get_mut(group) {
                    add_times(sum, counts, meters);
                }
            });
        }
    }

    /// Moves what was added to `all`, under the hour and the day of `moment`.
    pub fn flush(&mut self, all: &mut OutcomeCounts, moment: u64, zone: &PlantZone) {
        for ((node, reason, end_class), of_groups) in std::mem::take(&mut self.counts) {
            let shared = Vec::from_iter(self.by.iter().map(|group| group.name_of_slot(moment, zone, node, &reason)));
            for (names, counts) in self.selection.names.iter().zip(of_groups).filter(|(_, counts)| *counts != [0; 5]) {
                let mut own = names.iter();
                let names = shared.iter().filter_map(|name| name.as_ref().or_else(|| own.next()));
                all.add(names.cloned().collect(), end_class as usize, counts);
            }
        }
    }
}
