//! The registers of an answer that its profile neither stores nor skips.
//!
//! A register is a current energy or volume of any tariff or subunit, also one with an extension of the maker or with its unit
//! as plain text, or a count of allocator units. Any other quantity counts where only its unknown non-metric unit keeps it from
//! being stored. Nothing is lost with a register that stands at zero, is invalid, or repeats a stored one.

use super::column::{Column, dimension};
use super::occurrence::Occurrence;
use super::payload::Payload;
use super::record::{Function, Place, Record};
use super::room;
pub use super::skip::Skip;
use super::value::Value;
use super::vif::{CONTAINER, Extension, Meaning, Name, Note};
use crate::ambiguity::may_have_counted_on;

/// What names `record` in a profile, if that is a register.
fn as_register(record: &Record<'_>) -> Option<Skip> {
    let is_current =
        matches!(record.place, Place { storage: 0, function: Function::Instantaneous | Function::DuringError, .. });
    let meaning = match (record.meaning, record.name) {
        (Meaning::Energy | Meaning::Volume, _) => record.meaning,
        // With its own extension, Kamstrup sends volume times temperature so.
        (Meaning::AllocatorUnits, _) if record.extension == Extension::NONE => record.meaning,
        (_, Name::Plain(unit)) => measured_in(&unit.to_string())?,
        (Meaning::ExternalTemp | Meaning::Pressure, _) => return None,
        (other, _) => dimension(other).filter(|_| record.extension == Extension::NON_METRIC).map(|_| other)?,
    };
    (is_current && !record.notes.iter().any(Note::is_derived)).then(|| Skip::of(record, meaning))
}

/// What a unit in plain text measures, if it is energy or volume.
fn measured_in(unit: &str) -> Option<Meaning> {
    let unit = unit.trim().to_lowercase();
    let is_one_of = |units: &[&str]| {
        ["", "k", "m", "mm", "g", "c", "us"]
            .iter()
            .filter_map(|prefix| unit.strip_prefix(prefix))
            .any(|rest| units.contains(&rest))
    };
    match () {
        () if is_one_of(&["wh", "j", "cal", "btu"]) => Some(Meaning::Energy),
        () if is_one_of(&["l", "m3", "m³", "gal", "ft3", "cf"]) => Some(Meaning::Volume),
        () => None,
    }
}

/// Each of them once, in words: `{ record = "energy", tariff = 1 } 815000 Wh`. `units` are the allocator units that are stored.
/// The records that are `ambiguous` have a flag of their own.
pub(super) fn registers(
    telegrams: &[Payload<'_>],
    columns: &[Column],
    skips: &[Skip],
    units: Option<i64>,
    ambiguous: &[Occurrence<'_, '_>],
) -> Vec<String> {
    let mut unread = Vec::new();
    for record in telegrams.iter().flat_map(|telegram| &telegram.records).filter(|record| has_counted(record)) {
        if record.name == Name::Standard(CONTAINER) {
            unread.push("a wireless telegram in a container, which is opened only in a gateway's report".to_owned());
        }
        let Some(skip) = as_register(record).filter(|skip| !skips.contains(skip)) else { continue };
        let has_stored_units = units.is_some() && room::units(&[record], Place::CURRENT) == units;
        let is_ambiguous = ambiguous.iter().any(|it| it.is(record));
        if has_stored_units || is_ambiguous || columns.iter().any(|column| stores(column, record, telegrams)) {
            continue;
        }
        let words = skip.with_value(record);
        if !unread.contains(&words) {
            unread.push(words);
        }
    }
    unread
}

const fn has_counted(record: &Record<'_>) -> bool {
    match &record.value {
        Value::Number(amount) => !amount.is_zero(),
        Value::Text(_) | Value::Bytes(_) => true,
        Value::Time(_) | Value::Invalid | Value::Nothing => false,
    }
}

/// Whether `column` stores `record`, or another record of the same register.
fn stores(column: &Column, record: &Record<'_>, telegrams: &[Payload<'_>]) -> bool {
    let number = |record: &Record<'_>| if let Value::Number(amount) = record.value { Some(amount) } else { None };
    column.holds(record, column.storage)
        && number(record)
            .zip(column.records(telegrams).find_map(number))
            .is_some_and(|(own, stored)| may_have_counted_on(own, stored))
}
