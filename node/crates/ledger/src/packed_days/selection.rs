//! Which meters of a block a question selects, and their groups. Meters are numbered from 0 within the block.

use std::collections::HashMap;

use super::ranks::Ranks;
use super::selection_rows::SelectionRows;
use reading_store::count_marks::BLOCK;
use reading_store::meter_sets::MeterBits;

/// The selected meters of a block, and their groups. A change of duty can move a meter to another group, so the selection advances in time.
#[derive(Debug)]
pub struct Selection {
    /// The names of each group that depend on the meter.
    pub names: Vec<Vec<String>>,
    block: u64,
    groups: Vec<Option<u32>>,
    ranks: Ranks,
    /// The changes that are not applied yet, the next one last.
    changes: Vec<Change>,
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Change {
    at: u64,
    /// Whether a duty begins or ends. The end of a duty sorts before the beginning of the next.
    is_beginning: bool,
    group: Option<u32>,
    meters: MeterBits,
}

impl Change {
    /// Applies the change to the `groups` of this block, and returns whether it made a difference.
    fn apply(&self, block: u64, groups: &mut [Option<u32>]) -> bool {
        let mut is_changed = false;
        for meter in self.meters.ids().filter_map(|id| id.checked_sub(block * BLOCK)) {
            if let Some(group) = groups.get_mut(meter as usize) {
                is_changed |= std::mem::replace(group, self.group) != self.group;
            }
        }
        is_changed
    }
}

impl Selection {
    /// Builds the selection from the rows of a block. Returns `None` if a row is not as expected.
    pub fn of(rows: &SelectionRows) -> Option<Self> {
        let mut names = Vec::new();
        let mut numbers = HashMap::new();
        let mut changes = Vec::new();
        for members in rows.members()? {
            let group = *numbers.entry(members.names).or_insert_with_key(|own| {
                names.push(own.iter().map(|name| String::from_utf8_lossy(name).into_owned()).collect());
                names.len() as u32 - 1
            });
            changes.push(Change { at: members.from, is_beginning: true, meters: members.meters, group: Some(group) });
            changes.extend(members.until.map(|at| Change {
                at,
                is_beginning: false,
                meters: members.meters,
                group: None,
            }));
        }
        changes.sort_unstable_by(|one, other| other.cmp(one));
        let mut groups = vec![None; BLOCK as usize];
        // A meter has no slots before its first duty. It can be in that group from the start, which saves ranking again.
        for change in changes.iter().filter(|_| rows.has_all_duties) {
            change.apply(rows.block, &mut groups);
        }
        Some(Self { names, block: rows.block, ranks: Ranks::of(&groups), groups, changes })
    }

    /// Applies the changes up to `moment`, and returns the ranks at that time. It never goes back in time.
    pub fn ranks_at(&mut self, moment: u64) -> &Ranks {
        let mut is_changed = false;
        while let Some(change) = self.changes.pop_if(|change| change.at <= moment) {
            is_changed |= change.apply(self.block, &mut self.groups);
        }
        if is_changed {
            self.ranks = Ranks::of(&self.groups);
        }
        &self.ranks
    }
}
