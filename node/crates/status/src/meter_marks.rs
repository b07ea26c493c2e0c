//! Which meters report an error, or had a doubtful last reading: by mark and by line.
//!
//! ```text
//!   readings as they are written --> MeterMarks --> one trouble for each mark and line
//!   last readings in the database ----^             with many lines: one for the whole plant
//! ```
//!
//! Only meters with marks are kept, and what they have in common is counted as they change.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use metering_model::meter::{LineId, MeterId, Quality};
use plant_state::registry::Meters;
use reading_store::MarkedMeter;

/// With more lines than this, a mark is one trouble of the whole plant.
const LINES_MAX: usize = 20;

/// Marks that somebody should look at.
pub const WATCHED: Quality = Quality(((1 << Quality::NAMED.len()) - 1) & !Quality::HARMLESS.0);

/// Clones share them.
#[derive(Debug, Clone)]
pub struct MeterMarks(Arc<Mutex<Table>>);

#[derive(Debug, Default)]
struct Table {
    marked: HashMap<u64, (Quality, LineId)>,
    groups: BTreeMap<(u32, LineId), Group>,
    /// Meters that were read since this leadership began; `None`: the database has told of all others.
    read: Option<HashSet<u64>>,
    registry: Meters,
}

/// Meters of one line with one mark.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct Group {
    since: u64,
    meters: BTreeSet<u64>,
}

/// Meters with the same mark.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MarkedGroup {
    pub mark: Quality,
    /// `None`: of the whole plant.
    pub line: Option<LineId>,
    pub lines: BTreeSet<LineId>,
    pub meters: usize,
    /// One of them.
    pub example: MeterId,
    /// Unix ms.
    pub since: u64,
}

impl MeterMarks {
    fn table(&self) -> MutexGuard<'_, Table> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// For a leadership that begins: others have written readings before.
    pub fn begin() -> Self {
        Self(Arc::new(Mutex::new(Table { read: Some(HashSet::new()), ..Table::default() })))
    }

    /// Whether meters that have no marks here surely had none in their last reading.
    pub fn are_complete(&self) -> bool {
        self.table().read.is_none()
    }

    /// The newest reading of a meter was written.
    pub fn read(&self, meter: u64, line: u64, quality: u32, slot: u64) {
        let mut table = self.table();
        if let Some(read) = &mut table.read {
            read.insert(meter);
        }
        table.set(meter, LineId(line), Quality(quality & WATCHED.0), slot);
    }

    /// What the database has of meters that were not read since.
    pub fn load(&self, found: Vec<MarkedMeter>) {
        let mut table = self.table();
        for MarkedMeter { meter, line, slot, quality } in found {
            if table.read.as_ref().is_some_and(|read| !read.contains(&meter)) {
                table.set(meter, LineId(line), Quality(quality.0 & WATCHED.0), slot);
            }
        }
    }

    /// The database has told of all meters.
    pub fn loaded(&self) {
        self.table().read = None;
    }

    /// Forgets meters that were removed or switched off: nothing will be heard of them.
    pub fn follow(&self, registry: &Meters) {
        let mut table = self.table();
        if table.registry.ptr_eq(registry) {
            return;
        }
        let known = std::mem::replace(&mut table.registry, registry.clone());
        for change in known.diff(registry).filter(|change| change.new.is_none_or(|meter| !meter.enabled)) {
            table.set(change.id.0, LineId(0), Quality(0), 0);
        }
    }

    pub fn groups(&self) -> Vec<MarkedGroup> {
        let table = self.table();
        let mut by_mark = BTreeMap::<u32, Vec<(LineId, &Group)>>::new();
        for ((mark, line), group) in &table.groups {
            by_mark.entry(*mark).or_default().push((*line, group));
        }
        by_mark.into_iter().flat_map(|(mark, lines)| marked_groups(Quality(mark), &lines)).collect()
    }
}

fn marked_groups(mark: Quality, lines: &[(LineId, &Group)]) -> Vec<MarkedGroup> {
    let of_line = |(line, group): &(LineId, &Group)| {
        let example = group.meters.first().copied().map(MeterId)?;
        let (meters, since) = (group.meters.len(), group.since);
        Some(MarkedGroup { mark, line: Some(*line), lines: [*line].into(), meters, example, since })
    };
    let groups: Vec<_> = lines.iter().filter_map(of_line).collect();
    if groups.len() <= LINES_MAX {
        return groups;
    }
    let whole = groups.into_iter().reduce(|mut whole, group| {
        whole.lines.extend(group.lines);
        let (meters, since) = (whole.meters + group.meters, whole.since.min(group.since));
        MarkedGroup { line: None, meters, since, ..whole }
    });
    whole.into_iter().collect()
}

impl Table {
    fn set(&mut self, meter: u64, line: LineId, marks: Quality, slot: u64) {
        let before = if marks.0 == 0 { self.marked.remove(&meter) } else { self.marked.insert(meter, (marks, line)) };
        if before.map_or(marks.0 == 0, |before| before == (marks, line)) {
            return;
        }
        for mark in before.iter().flat_map(|(marks, _)| single(*marks)) {
            let key = (mark, before.map_or(line, |(_, line)| line));
            if let Some(group) = self.groups.get_mut(&key) {
                group.meters.remove(&meter);
            }
        }
        for mark in single(marks) {
            let group = self.groups.entry((mark, line)).or_insert_with(|| Group { since: slot, ..Group::default() });
            group.meters.insert(meter);
        }
        for mark in before.iter().flat_map(|(marks, _)| single(*marks)) {
            let key = (mark, before.map_or(line, |(_, line)| line));
            if self.groups.get(&key).is_some_and(|group| group.meters.is_empty()) {
                self.groups.remove(&key);
            }
        }
    }
}

/// Each mark by itself.
fn single(marks: Quality) -> impl Iterator<Item = u32> {
    (0..u32::BITS).map(|bit| 1 << bit).filter(move |mark| marks.0 & mark != 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOW: u32 = Quality::LOW_BATTERY.0;

    #[test]
    fn meters_are_counted_by_mark_and_line_until_they_are_read_without_it() {
        let marks = MeterMarks::begin();
        marks.read(1, 7, LOW | Quality::ROUNDED.0, 100);
        marks.read(2, 7, LOW | Quality::JUMP.0, 200);
        marks.read(3, 8, Quality::BACKFILLED.0, 200);
        let seen = |marks: &MeterMarks| {
            let groups = marks.groups().into_iter();
            groups.map(|group| (group.mark, group.line, group.meters, group.since)).collect::<Vec<_>>()
        };
        let line = Some(LineId(7));
        assert_eq!(seen(&marks), [(Quality::LOW_BATTERY, line, 2, 100), (Quality::JUMP, line, 1, 200)]);
        marks.read(2, 7, 0, 300);
        assert_eq!(seen(&marks), [(Quality::LOW_BATTERY, line, 1, 100)]);
        marks.read(1, 9, LOW, 400);
        assert_eq!(seen(&marks), [(Quality::LOW_BATTERY, Some(LineId(9)), 1, 400)]);
    }

    #[test]
    fn a_mark_on_very_many_lines_is_one_of_the_whole_plant() {
        let marks = MeterMarks::begin();
        (1..=21).for_each(|line| marks.read(line, line, LOW, 1_000 - line));
        let groups = marks.groups();
        assert_eq!(groups.len(), 1, "{groups:?}");
        let whole = groups.first().expect("one group");
        assert_eq!((whole.line, whole.lines.len(), whole.meters, whole.since), (None, 21, 21, 979));
    }

    #[test]
    fn what_was_read_since_counts_more_than_what_the_database_had() {
        let marks = MeterMarks::begin();
        marks.read(1, 7, 0, 500);
        let old = |meter| MarkedMeter { meter, line: 7, slot: 400, quality: Quality::LOW_BATTERY };
        marks.load(vec![old(1), old(2)]);
        assert!(!marks.are_complete());
        marks.loaded();
        assert!(marks.are_complete());
        let groups = marks.groups();
        assert_eq!(groups.iter().map(|group| (group.meters, group.example)).collect::<Vec<_>>(), [(1, MeterId(2))]);
    }
}
