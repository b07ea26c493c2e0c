//! The JSON of the column `extra`: what a reading has beyond the other columns (docs/reference/sql.md).

use api_messages::peer::{SpooledReading, SpooledValue};
use meter_protocols::wmbus::MessageCounter;
use metering_model::meter::{Declaration, PointValue};
use serde::Deserialize as _;
use serde_json::{Map, Value};

pub type Extra = Map<String, Value>;

const DUE_DATE: &str = "due_date";
const UNKNOWN_QUANTITY: &str = "quantity_";
const POINTS: &str = "points";
const KEY_NUMBER: &str = "key_number";
const MESSAGE_COUNTER: &str = "message_counter";
/// When a message arrived that was heard well before, Unix ms.
pub const ARRIVED_AT: &str = "arrived_at";

/// `None` where `text` is no JSON object. NULL and no text are an empty one.
pub fn parse(text: Option<&[u8]>) -> Option<Extra> {
    text.filter(|text| !text.is_empty()).map_or_else(|| Some(Extra::new()), |text| serde_json::from_slice(text).ok())
}

/// The key of the quantity with this number in a spool record.
pub fn key_of(number: u32) -> String {
    Declaration::of_number(number).map_or_else(|| key_of_unknown(number), |it| it.name.to_owned())
}

/// The key that a leader writes whose release does not know the quantity, as during a rolling upgrade.
fn key_of_unknown(number: u32) -> String {
    format!("{UNKNOWN_QUANTITY}{number}")
}

/// The quantity whose value is stored under `key`.
fn quantity_of(key: &str) -> Option<&'static Declaration> {
    let quantity = match key.strip_prefix(UNKNOWN_QUANTITY) {
        Some(number) => Declaration::of_number(number.parse().ok()?),
        None => Declaration::named(key),
    };
    quantity.filter(|quantity| !quantity.has_column())
}

/// Adds what `reading` has beside its values.
pub fn add_details(extra: &mut Extra, reading: &SpooledReading) {
    if !reading.due_date.is_empty() {
        extra.insert(DUE_DATE.to_owned(), reading.due_date.clone().into());
    }
    if !reading.points.is_empty() {
        let points = Vec::from_iter(reading.points.iter().cloned().map(PointValue::from));
        extra.insert(POINTS.to_owned(), serde_json::json!(points));
    }
    if reading.key_number > 0 {
        extra.insert(KEY_NUMBER.to_owned(), reading.key_number.into());
        extra.insert(MESSAGE_COUNTER.to_owned(), reading.message_counter.into());
    }
}

/// Gives `extra` the values, the points and the due date of `reading` in place of its own.
pub fn replace_values(extra: &mut Extra, reading: &SpooledReading) {
    extra.retain(|key, _| key != DUE_DATE && key != POINTS && quantity_of(key).is_none());
    let is_own = |value: &&SpooledValue| Declaration::of_number(value.quantity).is_some_and(|it| !it.has_column());
    extra.extend(reading.values.iter().filter(is_own).map(|value| (key_of(value.quantity), value.value.into())));
    add_details(extra, reading);
}

/// The values of quantities, in the order of their numbers.
pub fn values(extra: &Extra) -> Vec<SpooledValue> {
    let value = |(key, value): (&String, &Value)| {
        Some(SpooledValue { quantity: quantity_of(key)?.number, value: value.as_i64()? })
    };
    let mut values = Vec::from_iter(extra.iter().filter_map(value));
    values.sort_by_key(|value| value.quantity);
    values
}

/// The named points, in the order of their profile.
pub fn points(extra: &Extra) -> Vec<PointValue> {
    extra.get(POINTS).and_then(|points| Vec::deserialize(points).ok()).unwrap_or_default()
}

/// Whether the reading has points, or the value of a quantity that has no column.
pub fn has_values(extra: &Extra) -> bool {
    extra.keys().any(|key| key == POINTS || quantity_of(key).is_some())
}

pub fn due_date(extra: &Extra) -> String {
    extra.get(DUE_DATE).and_then(Value::as_str).unwrap_or_default().to_owned()
}

pub fn counter(extra: &Extra) -> Option<MessageCounter> {
    let number = |key| u32::try_from(extra.get(key)?.as_u64()?).ok();
    Some(MessageCounter { key: number(KEY_NUMBER)?, value: number(MESSAGE_COUNTER)? })
}

pub fn json_cell<T: serde::de::DeserializeOwned>(row: &mysql_async::Row, name: &str) -> Option<T> {
    serde_json::from_str(&sql::connection::cell::<Option<String>>(row, name)??).ok()
}
