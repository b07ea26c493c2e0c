//! The values of allocators and room sensors, which no column of a profile names.

use super::column::{Column, Medium};
use super::record::{Place, Record};
use super::value::Value;
use super::vif::{Meaning, Name};
use metering_model::amount::{Dimension, Unit};
use metering_model::meter::{Extra, ExtraQuantity, Frozen, Quality, Quantity, Reading};

/// Adds the current values of an allocator or a room sensor to the `reading` of the same `records`. The external temperature of a
/// meter is that of its shaft or cellar, and that of a sensor is none of a room if one of the `columns` names it.
pub(super) fn add(reading: &mut Reading, medium: Medium, records: &[&Record<'_>], columns: &[Column]) {
    let has_counter = Frozen::COUNTERS.iter().any(|counter| reading.value(*counter).is_some());
    let is_meter = match medium {
        Medium::Allocator => false,
        Medium::Other => has_counter,
        _ => true,
    };
    let is_allocator = medium == Medium::Allocator || !is_meter && records.iter().any(|record| is_units(record));
    add_first(reading, ExtraQuantity::AllocatorUnits, records, is_units);
    if !is_meter && columns.iter().all(|column| column.record != Meaning::ExternalTemp) {
        add_first(reading, ExtraQuantity::RoomTemp, records, |record| record.is(Meaning::ExternalTemp, Place::CURRENT));
    }
    if let Some(value) = reading.value(Quantity::SupplyTemp).filter(|_| is_allocator) {
        reading.measurements.retain(|measurement| measurement.quantity != Quantity::SupplyTemp);
        reading.extras.push(Extra { quantity: ExtraQuantity::RadiatorTemp, value });
    }
    add_first(reading, ExtraQuantity::Humidity, records, is_humidity);
    if is_allocator {
        reading.lacks_main_register = reading.extra(ExtraQuantity::AllocatorUnits).is_none();
    } else if !is_meter
        && (!reading.extras.is_empty() || reading.measurements.iter().any(|it| it.quantity.is_accessory()))
    {
        reading.lacks_main_register = false;
    }
}

/// Says whether a record has a certain quantity.
type Holds = fn(&Record<'_>) -> bool;

/// The records of each quantity that [`add`] may add.
pub(super) const RECORDS: [(ExtraQuantity, Holds); 4] = [
    (ExtraQuantity::AllocatorUnits, is_units),
    (ExtraQuantity::RoomTemp, |record| record.is(Meaning::ExternalTemp, Place::CURRENT)),
    (ExtraQuantity::RadiatorTemp, |record| record.is(Meaning::FlowTemp, Place::CURRENT)),
    (ExtraQuantity::Humidity, is_humidity),
];

/// An allocator's units at `place`, in thousandths.
pub(super) fn units(records: &[&Record<'_>], place: Place) -> Option<i64> {
    records.iter().filter(|record| record.is(Meaning::AllocatorUnits, place)).find_map(|record| thousandths(record))
}

fn is_units(record: &Record<'_>) -> bool {
    record.is(Meaning::AllocatorUnits, Place::CURRENT)
}

/// Sensors that are older than the standard's VIF name the unit in plain text.
fn is_humidity(record: &Record<'_>) -> bool {
    let is_named = || matches!(record.name, Name::Plain(unit) if unit.to_string() == "%RH");
    record.is(Meaning::Humidity, Place::CURRENT) || record.is(Meaning::Other, Place::CURRENT) && is_named()
}

/// Adds the first valid value of the records that `hold` it. No allocator counts below zero: all bits set mean "invalid".
fn add_first(reading: &mut Reading, quantity: ExtraQuantity, records: &[&Record<'_>], hold: fn(&Record<'_>) -> bool) {
    let is_valid = |value: &i64| quantity != ExtraQuantity::AllocatorUnits || *value >= 0;
    for record in records.iter().filter(|record| hold(record) && record.value != Value::Nothing) {
        match thousandths(record).filter(is_valid) {
            Some(value) => return reading.extras.push(Extra { quantity, value }),
            None => reading.quality = reading.quality.with(Quality::INVALID_VALUE),
        }
    }
}

/// The number of a temperature, or of a quantity without dimension.
fn thousandths(record: &Record<'_>) -> Option<i64> {
    let Value::Number(amount) = record.value else { return None };
    let amount = match amount.unit().dimension() {
        Dimension::Plain => amount.scaled(3, Unit::Plain),
        _ => amount,
    };
    amount.fixed().map(|fixed| fixed.value)
}
