//! How all meters stand with one rule, and which meters and places have an alarm for it.

use std::collections::BTreeMap;

use metering_model::place::STATION;
use roaring::RoaringBitmap;

use super::breach::Breach;
use super::limit::LimitOutcome;
use super::places::{PlaceTree, Scope};
use crate::HOUR;

/// An alarm waits at most so long for the place around it to fail too, or to recover, ms.
pub const WITHHELD_MAX: u64 = HOUR;

/// Meters are named by their positions in a [`PlaceTree`].
#[derive(Debug, Clone, Default)]
pub struct Standing {
    selected: RoaringBitmap,
    /// The meters that count when a place is judged: all but those whose newest reading had no valid value, or no flow.
    counted: RoaringBitmap,
    /// The meters of which a reading has cleared.
    cleared: RoaringBitmap,
    breaches: BTreeMap<u32, Breach>,
    /// The keys of `breaches`, and those of them that have lasted for the duration.
    breaking: RoaringBitmap,
    open: RoaringBitmap,
}

/// A meter or a place with an alarm.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cause {
    pub scope: Scope,
    /// Of a place: when most of its meters had begun to break the limit, and when most had done so for the duration.
    pub since: u64,
    pub opened_at: u64,
    /// How many of its meters break the limit, and how many count.
    pub breaking: u64,
    pub counted: u64,
    /// The median of the newest values that broke the limit.
    pub value: i64,
}

impl Standing {
    /// Before any reading of the `selected` meters.
    pub fn new(selected: RoaringBitmap) -> Self {
        Self { counted: selected.clone(), selected, ..Self::default() }
    }

    pub const fn selected(&self) -> &RoaringBitmap {
        &self.selected
    }

    pub fn has_cleared(&self, meter: u32) -> bool {
        self.cleared.contains(meter)
    }

    pub fn is_open(&self, meter: u32) -> bool {
        self.open.contains(meter)
    }

    /// The meters in `scope` that have broken the limit for its duration.
    pub fn open_in(&self, scope: &Scope) -> impl Iterator<Item = (u32, &Breach)> {
        let breaches = self.breaches.range(scope.meters.clone());
        breaches.filter(|(_, breach)| breach.is_open()).map(|(meter, breach)| (*meter, breach))
    }

    /// Takes the next reading of `meter`.
    pub fn take(&mut self, meter: u32, at: u64, outcome: LimitOutcome, duration_ms: u64) {
        let before = self.breaches.get(&meter).copied();
        let breach = Breach::after(before, at, outcome, duration_ms);
        if breach != before {
            self.set_breach(meter, breach);
        }
        let has_say = breach.is_some() || !matches!(outcome, LimitOutcome::Unknown | LimitOutcome::NotFlowing);
        set(&mut self.counted, meter, has_say);
        if outcome == LimitOutcome::Clears {
            self.cleared.insert(meter);
        }
    }

    /// Forgets the readings of `meter`, so that they can be taken again.
    pub fn forget(&mut self, meter: u32) {
        self.set_breach(meter, None);
        self.counted.insert(meter);
        self.cleared.remove(meter);
    }

    /// Gives `meter` the state that it has in `other` at the position `former`.
    pub fn copy(&mut self, meter: u32, other: &Self, former: u32) {
        self.set_breach(meter, other.breaches.get(&former).copied());
        set(&mut self.counted, meter, other.counted.contains(former));
        set(&mut self.cleared, meter, other.cleared.contains(former));
    }

    fn set_breach(&mut self, meter: u32, breach: Option<Breach>) {
        set(&mut self.breaking, meter, breach.is_some());
        set(&mut self.open, meter, breach.is_some_and(|breach| breach.is_open()));
        match breach {
            Some(breach) => self.breaches.insert(meter, breach),
            None => self.breaches.remove(&meter),
        };
    }

    /// The alarms, in the order of their positions. Each meter that has broken the limit for its duration is in exactly one.
    pub fn causes(&self, tree: &PlaceTree) -> Vec<Cause> {
        self.group(tree, &self.open, tree.plant()).into_iter().filter_map(|scope| self.cause(scope)).collect()
    }

    /// The places that get an alarm if their meters go on breaking the limit.
    pub fn failing_places(&self, tree: &PlaceTree) -> Vec<Scope> {
        let mut scopes = self.group(tree, &self.breaking, tree.plant());
        scopes.retain(|scope| !scope.is_meter());
        scopes
    }

    /// Divides the `failing` meters in `scope` among the highest places in which most meters fail. A region or the plant stands only
    /// for several such places, so that one large station keeps its name.
    fn group(&self, tree: &PlaceTree, failing: &RoaringBitmap, scope: Scope) -> Vec<Scope> {
        if scope.is_meter() {
            return vec![scope];
        }
        let is_failing = failing.range_cardinality(scope.meters.clone()) >= self.majority(&scope);
        if is_failing && scope.depth >= STATION && tree.has_name(&scope) && !self.is_selected_lower(tree, &scope) {
            return vec![scope];
        }
        let mut parts = Vec::new();
        let mut rest = scope.meters.clone();
        while let Some(meter) = failing.range(rest.clone()).next() {
            let part = tree.around(meter, scope.depth + 1);
            rest.start = part.meters.end;
            parts.extend(self.group(tree, failing, part));
        }
        let places = parts.iter().filter(|part| !part.is_meter()).count();
        let stands_for_parts = match scope.depth {
            0 => places > 1,
            1 => places != 1 && tree.has_name(&scope),
            _ => false,
        };
        if is_failing && stands_for_parts { vec![scope] } else { parts }
    }

    /// More than half of the meters that count in `scope`, and at least two.
    fn majority(&self, scope: &Scope) -> u64 {
        (self.counted.range_cardinality(scope.meters.clone()) / 2 + 1).max(2)
    }

    /// Whether the rule selects only meters of one smaller place in `scope`, and so says nothing of the rest.
    fn is_selected_lower(&self, tree: &PlaceTree, scope: &Scope) -> bool {
        let mut selected = self.selected.range(scope.meters.clone());
        let Some((first, last)) = selected.next().zip(selected.next_back()) else { return false };
        tree.places_of(first, scope.depth).any(|lower| lower.meters != scope.meters && lower.meters.contains(&last))
    }

    fn cause(&self, scope: Scope) -> Option<Cause> {
        let breaches = Vec::from_iter(self.open_in(&scope).map(|(_, breach)| *breach));
        let deciding = if scope.is_meter() { 0 } else { self.majority(&scope) as usize - 1 };
        Some(Cause {
            since: nth_smallest(breaches.iter().map(|breach| breach.since), deciding)?,
            opened_at: nth_smallest(breaches.iter().filter_map(|breach| breach.opened_at), deciding)?,
            value: nth_smallest(breaches.iter().map(|breach| breach.value), breaches.len() / 2)?,
            breaking: self.breaking.range_cardinality(scope.meters.clone()),
            counted: self.counted.range_cardinality(scope.meters.clone()),
            scope,
        })
    }
}

fn set(meters: &mut RoaringBitmap, meter: u32, is_member: bool) {
    if is_member {
        meters.insert(meter);
    } else {
        meters.remove(meter);
    }
}

fn nth_smallest<T: Ord + Copy>(values: impl Iterator<Item = T>, index: usize) -> Option<T> {
    let mut values = Vec::from_iter(values);
    (index < values.len()).then(|| *values.select_nth_unstable(index).1)
}
