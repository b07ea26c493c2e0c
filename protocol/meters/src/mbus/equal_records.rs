//! Records with equal headers, which only their order tells apart. If their values differ and the profile does not know that order,
//! their quantity is [ambiguous](crate::ambiguity).
//!
//! ```text
//!   0C 0F  0.21 GJ      { record = "energy", occurrence = 1 }      cooling at one maker, heat at another
//!   0C 0F  1243.5 GJ    { record = "energy", occurrence = 2 }
//! ```

use super::column::Column;
use super::history::at;
use super::occurrence::{Occurrence, are_equal, occurrences};
use super::payload::Payload;
use super::record::Record;
use super::room;
use super::skip::Skip;
use super::value::Value;
use super::vif::Meaning;
use crate::ambiguity::{self, Moments};
use crate::target::Target;
use metering_model::meter::{ExtraQuantity, Quantity, Reading};

/// The counters that a due date has, and what they are there.
const DUE: [(Quantity, ExtraQuantity); 3] = [
    (Quantity::Energy, ExtraQuantity::DueEnergy),
    (Quantity::CoolingEnergy, ExtraQuantity::DueCoolingEnergy),
    (Quantity::Volume, ExtraQuantity::DueVolume),
];

/// Flags the values of `reading` whose records are ambiguous. Returns those of these records that are not stored.
pub(super) fn flag<'r, 'a>(
    reading: &mut Reading,
    telegrams: &'r [Payload<'a>],
    columns: &[Column],
    skips: &[Skip],
) -> Vec<Occurrence<'r, 'a>> {
    let mut comparison = Comparison { reading, telegrams, skips, left_out: Vec::new() };
    for column in columns.iter().filter(|column| column.occurrence.is_none()) {
        let of_column = occurrences(telegrams, |record| column.holds(record, column.storage));
        comparison.compare_all(Target::Meter(column.quantity), of_column.filter(|it| column.means(it)));
    }
    for (quantity, holds) in room::RECORDS {
        comparison.compare_extra(quantity, holds);
    }
    comparison.compare_due_values(columns);
    comparison.left_out
}

struct Comparison<'c, 'r, 'a> {
    reading: &'c mut Reading,
    telegrams: &'r [Payload<'a>],
    skips: &'c [Skip],
    left_out: Vec<Occurrence<'r, 'a>>,
}

impl<'r, 'a> Comparison<'_, 'r, 'a> {
    fn compare_due_values(&mut self, columns: &[Column]) {
        let Some(storage) = self.reading.due.map(|due| due.storage) else { return };
        for (quantity, due) in DUE {
            let Some(column) = columns.iter().find(|column| column.quantity == quantity) else { continue };
            self.compare_extra(due, |record| column.holds(record, storage));
            // Nothing tells which of two current registers a single stored value is of.
            if self.left_out.iter().any(|it| column.holds(it.record, column.storage)) {
                self.reading.extras.retain(|extra| extra.quantity != due);
            }
        }
        let units = ExtraQuantity::DueAllocatorUnits;
        self.compare_extra(units, |record| record.is(Meaning::AllocatorUnits, at(storage)));
        // Only an allocator's year is billed by its date.
        for meaning in [Meaning::Date, Meaning::DateTime] {
            self.compare_extra(units, |record| record.is(meaning, at(storage)));
        }
    }

    /// Compares the records that `hold` a quantity, if the reading has it.
    fn compare_extra(&mut self, quantity: ExtraQuantity, hold: impl Fn(&Record<'_>) -> bool + Copy) {
        if self.reading.extra(quantity).is_some() {
            self.compare_all(Target::Extra(quantity), occurrences(self.telegrams, hold));
        }
    }

    /// A profile that skips such records without a number means all but the first.
    fn compare_all(&mut self, target: Target, held: impl Iterator<Item = Occurrence<'r, 'a>> + Clone) {
        let mut held = held.filter(|it| it.record.value != Value::Nothing);
        let Some(first) = held.next() else { return };
        let others = held.filter(|it| are_equal(first.record, it.record));
        if !others.clone().any(|other| contradict(target, &first, &other))
            || self.skips.contains(&Skip::of(first.record, first.record.meaning))
        {
            return;
        }
        ambiguity::flag(self.reading, target);
        let equals = std::iter::once(first).chain(others);
        let stored = equals.clone().find(|it| ambiguity::is_billed(target) && it.record.value != Value::Invalid);
        self.left_out.extend(equals.filter(|it| stored.is_none_or(|stored| !stored.is(it.record))));
    }
}

/// Whether `other` gives `target` another value than the `first` of its equals.
fn contradict(target: Target, first: &Occurrence<'_, '_>, other: &Occurrence<'_, '_>) -> bool {
    let is_later = other.telegram != first.telegram && other.record.place.storage == 0;
    let moments = if is_later { Moments::Successive } else { Moments::Same };
    let amount = |value| if let Value::Number(amount) = value { Some(amount) } else { None };
    match [first.record.value, other.record.value] {
        [Value::Time(one), Value::Time(other)] => one != other,
        values => ambiguity::contradict(target, values.map(amount), moments),
    }
}
