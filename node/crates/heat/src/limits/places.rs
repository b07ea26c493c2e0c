//! The meters of a plant in the order of their places, so that the meters of any place are a range of positions.

use std::cmp::Ordering;
use std::collections::HashMap;
use std::ops::Range;

use metering_model::place::{HOME, PlaceRef};

/// The depth of a single meter, below a home.
const METER: usize = HOME + 1;

/// The plant, a place or one meter.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Scope {
    pub depth: usize,
    /// The positions of its meters.
    pub meters: Range<u32>,
}

impl Scope {
    pub const fn of_meter(position: u32) -> Self {
        Self { depth: METER, meters: position..position + 1 }
    }

    pub const fn is_meter(&self) -> bool {
        self.depth == METER
    }

    /// Whether it is strictly below `outer`.
    pub fn is_below(&self, outer: &Self) -> bool {
        self.depth > outer.depth && outer.meters.contains(&self.meters.start)
    }
}

#[derive(Debug, Default)]
pub struct PlaceTree {
    /// By position.
    ids: Vec<u64>,
    /// By position: a bit for each level at which the meter has a name.
    named_levels: Vec<u8>,
    /// All positions, in the order of their meters' ids.
    by_id: Vec<u32>,
    /// By level: the first position of each path of that length.
    starts: [Vec<u32>; HOME],
}

impl PlaceTree {
    /// `meters` are ids with their paths.
    pub fn new<'a>(meters: impl Iterator<Item = (u64, PlaceRef<'a>)>) -> Self {
        // Numbers in place of names take a quarter of the memory.
        let mut numbers = HashMap::from([("", 0_u32)]);
        let mut number = |name| {
            let next = numbers.len() as u32;
            *numbers.entry(name).or_insert(next)
        };
        let mut rows = Vec::from_iter(meters.map(|(id, path)| (path.0.map(&mut number), id)));
        let mut names = Vec::from_iter(numbers);
        names.sort_unstable();
        let mut ranks = Vec::from_iter(names.iter().map(|(_, number)| *number).zip(0_u32..));
        ranks.sort_unstable();
        for number in rows.iter_mut().flat_map(|(path, _)| path) {
            *number = ranks.get(*number as usize).map_or(0, |(_, rank)| *rank);
        }
        rows.sort_unstable();

        let mut tree = Self::default();
        let mut before: Option<[u32; HOME]> = None;
        for ((path, id), position) in rows.into_iter().zip(0..) {
            let shared =
                before.map_or(0, |before| path.iter().zip(&before).take_while(|(one, other)| one == other).count());
            tree.starts.iter_mut().skip(shared).for_each(|starts| starts.push(position));
            tree.named_levels.push(path.iter().rev().fold(0, |bits, rank| bits << 1 | u8::from(*rank > 0)));
            tree.ids.push(id);
            before = Some(path);
        }
        let mut by_id = Vec::from_iter(tree.plant().meters);
        by_id.sort_unstable_by_key(|position| tree.id(*position));
        Self { by_id, ..tree }
    }

    pub fn plant(&self) -> Scope {
        Scope { depth: 0, meters: 0..self.ids.len() as u32 }
    }

    /// The id of the meter at `position`, or 0, which no meter has.
    pub fn id(&self, position: u32) -> u64 {
        self.ids.get(position as usize).copied().unwrap_or(0)
    }

    pub fn position(&self, id: u64) -> Option<u32> {
        let found = self.by_id.binary_search_by_key(&id, |position| self.id(*position)).ok()?;
        self.by_id.get(found).copied()
    }

    /// The place with this path, if it has a meter. `path_of` gives the path of a meter by its id.
    pub fn find<'a>(&self, path: &PlaceRef<'_>, path_of: impl Fn(u64) -> PlaceRef<'a>) -> Option<Scope> {
        let depth = path.depth();
        let compare = |id: &u64| -> Ordering { path_of(*id).0.iter().take(depth).cmp(path.0.iter().take(depth)) };
        let position = self.ids.binary_search_by(compare).ok()?;
        Some(self.around(position as u32, depth))
    }

    /// The scope at `depth` that has the meter at `position`.
    pub fn around(&self, position: u32, depth: usize) -> Scope {
        let Some(level) = depth.checked_sub(1) else { return self.plant() };
        let Some(starts) = self.starts.get(level) else { return Scope::of_meter(position) };
        let (before, behind) = starts.split_at(starts.partition_point(|start| *start <= position));
        let end = behind.first().copied().unwrap_or(self.ids.len() as u32);
        Scope { depth, meters: before.last().copied().unwrap_or(0)..end }
    }

    /// Whether `scope` is a place, and not a level that its meters lack.
    pub fn has_name(&self, scope: &Scope) -> bool {
        let levels = self.named_levels.get(scope.meters.start as usize).copied().unwrap_or(0);
        (1..=HOME).contains(&scope.depth) && levels >> (scope.depth - 1) & 1 == 1
    }

    /// The places from `depth` down that have the meter at `position`, the highest first.
    pub fn places_of(&self, position: u32, depth: usize) -> impl Iterator<Item = Scope> {
        (depth..=HOME).map(move |depth| self.around(position, depth)).filter(|scope| self.has_name(scope))
    }
}
