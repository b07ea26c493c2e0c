//! The values that a meter stored at its last due date.
//!
//! The standard does not say which storage number has them. Storage 1 does, unless its date is invalid or it has no value; then
//! it is the lowest storage number with a date and a value, which may be a month's end.

use serde::Deserialize;

use super::column::Column;
use super::history::{at, counters, is_date};
use super::record::Record;
use super::room;
use super::value::Value;
use metering_model::amount::Amount;
use metering_model::meter::TimePoint;
use metering_model::meter::{DueDate, Extra, ExtraQuantity, Quantity};

/// Zenner marks an empty storage with the binary pattern for "invalid" in a BCD record, where it reads as this number.
const EMPTY_BCD: i64 = 80_000_000;

/// Which stored values of a model may be those of a due date.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum DueValues {
    /// Also those of storage 1 without a date.
    #[default]
    Any,
    /// Only those with a date.
    Dated,
    /// None: it stores hours or days.
    None,
}

/// The due date and its values, of which there is at least one.
pub(super) fn find(records: &[&Record<'_>], columns: &[Column], allowed: DueValues) -> Option<(DueDate, Vec<Extra>)> {
    if allowed == DueValues::None || records.iter().all(|record| record.place.storage == 0) {
        return None;
    }
    let records: Vec<_> = records.iter().copied().filter(|record| !is_empty_marker(record)).collect();
    let stored = |storage, date| {
        let values = values(&records, storage, columns);
        (!values.is_empty()).then_some((DueDate { storage, date }, values))
    };
    let dates = records.iter().filter(|record| is_date(record));
    let first = match dates.clone().find(|record| record.place.storage == 1).map(|record| record.value) {
        None => stored(1, None).filter(|_| allowed == DueValues::Any),
        Some(Value::Time(date)) if is_day(&date) => stored(1, Some(date)),
        // A due date of every year does not tell whether it has come: until then its values are zero.
        Some(Value::Time(date)) if is_day(&TimePoint { year: Some(2000), ..date }) => {
            return stored(1, Some(date)).filter(|(_, values)| values.iter().any(|extra| extra.value != 0));
        }
        Some(_) => None,
    };
    first.or_else(|| {
        let dated = dates.filter_map(|record| match record.value {
            Value::Time(date) if is_day(&date) => stored(record.place.storage, Some(date)),
            _ => None,
        });
        dated.min_by_key(|(due, _)| due.storage)
    })
}

/// The counters under a storage number. None is negative: all bits set is another way to say "empty".
fn values(records: &[&Record<'_>], storage: u64, columns: &[Column]) -> Vec<Extra> {
    let counters = counters(records, storage, columns).0.into_iter().filter_map(|measurement| {
        let quantity = match measurement.quantity {
            Quantity::Energy => ExtraQuantity::DueEnergy,
            Quantity::CoolingEnergy => ExtraQuantity::DueCoolingEnergy,
            Quantity::Volume => ExtraQuantity::DueVolume,
            _ => return None,
        };
        Some(Extra { quantity, value: measurement.value })
    });
    let units = room::units(records, at(storage));
    let units = units.map(|value| Extra { quantity: ExtraQuantity::DueAllocatorUnits, value });
    counters.chain(units).filter(|extra| extra.value >= 0).collect()
}

/// Whether it names one day of the calendar.
fn is_day(date: &TimePoint) -> bool {
    TimePoint { hour: Some(0), minute: Some(0), ..*date }.civil().is_some()
}

pub(super) fn is_empty_marker(record: &Record<'_>) -> bool {
    matches!(record.value, Value::Number(amount) if amount == Amount::decimal(EMPTY_BCD, amount.exponent(), amount.unit()))
}
