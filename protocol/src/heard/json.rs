//! The fields of a JSON message by their paths, such as `deviceInfo.devEui`, and the uplinks of network servers.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;

use super::{Content, Refusal, Sender, Time, text};
use crate::json_text;
use crate::lorawan::MOST_PAYLOAD;

/// The longest decoded object of an uplink that is passed on, in bytes of compact JSON.
pub const MOST_FIELDS: usize = 4096;

/// Whether `message` has a member of this name at any depth, even if it is damaged. `quoted` has the name in its quotes.
pub(super) fn has_member(message: &str, quoted: &str) -> bool {
    message.split(quoted).skip(1).any(|behind| behind.trim_start().starts_with(':'))
}

pub(super) fn parse(message: &str) -> Result<Value, Refusal> {
    serde_json::from_str(message).map_err(|error| Refusal::Json(error.to_string()))
}

/// A field that may be absent or null, as `read` takes it.
fn optional<'j, T>(
    json: &'j Value,
    path: &'static str,
    expected: &'static str,
    read: impl FnOnce(&'j Value) -> Option<T>,
) -> Result<Option<T>, Refusal> {
    let value = path.split('.').try_fold(json, |json, key| json.get(key)).filter(|value| !value.is_null());
    let wrong = |value: &Value| Refusal::wrong(path, value.as_str().unwrap_or(&value.to_string()), expected);
    value.map(|value| read(value).ok_or_else(|| wrong(value))).transpose()
}

pub(super) fn text<'j>(json: &'j Value, path: &'static str) -> Result<Option<&'j str>, Refusal> {
    optional(json, path, "text", Value::as_str)
}

pub(super) fn required<'j>(json: &'j Value, path: &'static str) -> Result<&'j str, Refusal> {
    text(json, path)?.ok_or_else(|| Refusal::Part { name: path, value: "missing".to_owned(), expected: "given" })
}

pub(super) fn decibels(json: &Value, path: &'static str) -> Result<Option<f64>, Refusal> {
    optional(json, path, "a number from -255 to 255", |value| value.as_f64().filter(|number| number.abs() <= 255.0))
}

pub(super) fn list<'j>(json: &'j Value, path: &'static str) -> Result<&'j [Value], Refusal> {
    Ok(optional(json, path, "a list", Value::as_array)?.map_or(&[], Vec::as_slice))
}

pub(super) fn time(json: &Value, path: &'static str) -> Result<Time, Refusal> {
    text(json, path)?.map_or(Ok(Time::Unknown), |time| text::time(path, time))
}

/// A time in milliseconds since 1970.
pub(super) fn millis(json: &Value, path: &'static str) -> Result<Time, Refusal> {
    Ok(optional(json, path, "milliseconds since 1970", |value| Time::utc(value.as_i64()?))?.unwrap_or(Time::Unknown))
}

pub(super) fn base64(json: &Value, path: &'static str) -> Result<Vec<u8>, Refusal> {
    let text = required(json, path)?;
    BASE64_STANDARD.decode(text).map_err(|_| Refusal::wrong(path, text, "base64"))
}

/// The object that a network server has decoded, with its numbers as they were written.
pub(super) fn decoded(message: &str, path: &str) -> Option<String> {
    let object = json_text::at(message, path).filter(|text| text.starts_with('{'))?;
    Some(json_text::compact(object)).filter(|object| object.len() <= MOST_FIELDS)
}

pub(super) fn gateway(json: &Value, path: &'static str) -> Result<Option<String>, Refusal> {
    text(json, path)?.map(|id| text::gateway(path, id)).transpose()
}

pub(super) fn device(json: &Value, path: &'static str) -> Result<Sender, Refusal> {
    let digits = required(json, path)?;
    let eui = text::bytes(path, digits).ok().and_then(|bytes| bytes.try_into().ok()).map(u64::from_be_bytes);
    eui.map(Sender::Device).ok_or_else(|| Refusal::wrong(path, digits, "16 hex digits"))
}

/// The uplink in these fields. Both servers may leave out a field that is zero or empty. Port 0 has only MAC commands.
pub(super) fn uplink(
    json: &Value,
    [port, counter, payload]: [&'static str; 3],
    fields: Option<String>,
) -> Result<Content, Refusal> {
    let port = optional(json, port, "a number from 0 to 255", |value| u8::try_from(value.as_u64()?).ok())?;
    let counter = optional(json, counter, "a number of 32 bits", |value| u32::try_from(value.as_u64()?).ok())?;
    let payload = optional(json, payload, "at most 242 bytes in base64", |value| {
        BASE64_STANDARD.decode(value.as_str()?).ok().filter(|bytes| bytes.len() <= MOST_PAYLOAD)
    })?;
    match (port, payload) {
        (Some(port @ 1..), Some(payload)) if !payload.is_empty() => {
            Ok(Content::Lorawan { port, counter: counter.unwrap_or(0), payload, fields })
        }
        _ => Err(Refusal::NoPayload),
    }
}
