//! The JSON of the column `extra`: what a reading has beyond the other columns (docs/reference/sql.md).

use protocol::api::peer::{SpooledReading, SpooledValue};
use protocol::wmbus::{ExtraQuantity, MessageCounter};
use serde_json::{Map, Value};

pub type Extra = Map<String, Value>;

const DUE_DATE: &str = "due_date";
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
    ExtraQuantity::of_number(number).map_or_else(|| format!("quantity_{number}"), |it| it.name().to_owned())
}

/// Adds what `reading` has beside its values.
pub fn add_details(extra: &mut Extra, reading: &SpooledReading) {
    if !reading.due_date.is_empty() {
        extra.insert(DUE_DATE.to_owned(), reading.due_date.clone().into());
    }
    if reading.key_number > 0 {
        extra.insert(KEY_NUMBER.to_owned(), reading.key_number.into());
        extra.insert(MESSAGE_COUNTER.to_owned(), reading.message_counter.into());
    }
}

/// Gives `extra` the values and the due date of `reading` in place of its own.
pub fn replace_values(extra: &mut Extra, reading: &SpooledReading) {
    extra.retain(|key, _| key != DUE_DATE && ExtraQuantity::ALL.iter().all(|quantity| quantity.name() != key));
    let own = reading.values.iter().filter(|value| ExtraQuantity::of_number(value.quantity).is_some());
    extra.extend(own.map(|value| (key_of(value.quantity), value.value.into())));
    add_details(extra, reading);
}

/// Numbered as in a spool record.
pub fn values(extra: &Extra) -> Vec<SpooledValue> {
    let value =
        |(it, quantity): (ExtraQuantity, u32)| Some(SpooledValue { quantity, value: extra.get(it.name())?.as_i64()? });
    ExtraQuantity::numbered().filter_map(value).collect()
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
