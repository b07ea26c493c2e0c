//! Which meters count in a total, where one has counted the heat of others already.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::place::Place;
use crate::row::Row;
use crate::units::Counter;

/// The meters below a main meter may have a twentieth more than it, by the errors that heat meters are allowed, and so much more
/// by their displays: 50 kWh, or 1 m3.
const TOLERANCE_DIVISOR: i64 = 20;
const SLACK_JOULES: i64 = 180_000_000;
const SLACK_MILLILITRES: i64 = 1_000_000;

/// What the meters of one place counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Metered {
    /// The amount, J or mL.
    pub amount: i64,
    /// Whether one of them was not there all the time.
    is_partial: bool,
}

/// How the meters of a place stand to those below it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// They have counted their heat.
    Main,
    /// They cannot have, so both count.
    Contradicted,
    /// They have counted a part of it, so only those below count.
    Partial,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Nested {
    pub role: Role,
    /// What the meters below it counted, each joule once; `None` without any.
    pub below: Option<i64>,
    /// Its amount is a part of the total.
    pub counts: bool,
}

impl Metered {
    pub fn add(&mut self, row: &Row) {
        self.amount = self.amount.saturating_add(row.used.unwrap_or(0));
        self.is_partial |= row.used.is_none() || row.removed || row.is_first_read();
    }

    pub fn role(self, below: i64, counter: Counter) -> Role {
        let slack = if counter == Counter::Volume { SLACK_MILLILITRES } else { SLACK_JOULES };
        if below <= self.amount.saturating_add(self.amount / TOLERANCE_DIVISOR).saturating_add(slack) {
            Role::Main
        } else if self.is_partial {
            Role::Partial
        } else {
            Role::Contradicted
        }
    }
}

/// Decides for each place whether its meters count in the total. A meter without any place is the main meter of nothing.
pub(crate) fn nest<'a>(places: &BTreeMap<&'a Place, Metered>, counter: Counter) -> BTreeMap<&'a Place, Nested> {
    let outer = |place: &Place| {
        let mut above = place.lineage().skip(1).filter(|above| above.depth() > 0);
        above.find_map(|above| places.get_key_value(&above).map(|(above, _)| *above))
    };
    let mut inner_first: Vec<_> = places.iter().map(|(place, metered)| (*place, *metered, outer(place))).collect();
    inner_first.sort_by_key(|(place, ..)| Reverse(place.depth()));
    let (mut sums, mut nested) = (BTreeMap::<&Place, i64>::new(), BTreeMap::new());
    for (place, metered, outer) in &inner_first {
        let below = sums.get(place).copied();
        let role = below.map_or(Role::Main, |below| metered.role(below, counter));
        let total = match role {
            Role::Main => metered.amount,
            Role::Contradicted => metered.amount.saturating_add(below.unwrap_or(0)),
            Role::Partial => below.unwrap_or(0),
        };
        if let Some(sum) = outer.map(|outer| sums.entry(outer).or_default()) {
            *sum = sum.saturating_add(total);
        }
        nested.insert(*place, Nested { role, below, counts: role != Role::Partial });
    }
    let mut covered = std::collections::BTreeSet::new();
    for (place, _, outer) in inner_first.iter().rev() {
        let is_main = |outer: &Place| nested.get(outer).is_some_and(|outer| outer.role == Role::Main);
        if outer.is_some_and(|outer| covered.contains(outer) || is_main(outer)) {
            covered.insert(*place);
            nested.entry(*place).and_modify(|nested| nested.counts = false);
        }
    }
    nested
}
