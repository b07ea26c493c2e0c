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

/// The value at a path such as `gws.0.id`, unless it is absent or null.
pub(super) fn at<'j>(json: &'j Value, path: &str) -> Option<&'j Value> {
    let step = |json: &'j Value, name: &str| match json {
        Value::Array(elements) => elements.get(name.parse::<usize>().ok()?),
        _ => json.get(name),
    };
    path.split('.').try_fold(json, step).filter(|value| !value.is_null())
}

/// The name of a member that is not among the `known`, which have spaces between them.
pub(super) fn first_member<'j>(json: &'j Value, known: &str) -> Option<&'j str> {
    json.as_object()?.keys().map(String::as_str).find(|name| known.split_whitespace().all(|known| known != *name))
}

/// A field that may be absent or null, as `read` takes it.
fn optional<'j, T>(
    json: &'j Value,
    path: &'static str,
    expected: &'static str,
    read: impl FnOnce(&'j Value) -> Option<T>,
) -> Result<Option<T>, Refusal> {
    let value = at(json, path);
    let wrong = |value: &Value| Refusal::wrong(path, &plain(value), expected);
    value.map(|value| read(value).ok_or_else(|| wrong(value))).transpose()
}

pub(super) fn text<'j>(json: &'j Value, path: &'static str) -> Result<Option<&'j str>, Refusal> {
    optional(json, path, "text", Value::as_str)
}

pub(super) fn required<'j>(json: &'j Value, path: &'static str) -> Result<&'j str, Refusal> {
    text(json, path)?.ok_or_else(|| Refusal::missing(path, "given"))
}

pub(super) fn decibels(json: &Value, path: &'static str) -> Result<Option<f64>, Refusal> {
    optional(json, path, "a number from -255 to 255", |value| {
        value.as_f64().or_else(|| value.as_str()?.parse().ok()).filter(|number| number.abs() <= 255.0)
    })
}

pub(super) fn list<'j>(json: &'j Value, path: &'static str) -> Result<&'j [Value], Refusal> {
    Ok(optional(json, path, "a list", Value::as_array)?.map_or(&[], Vec::as_slice))
}

pub(super) fn time(json: &Value, path: &'static str) -> Result<Time, Refusal> {
    text(json, path)?.map_or(Ok(Time::Unknown), |time| text::time(path, time))
}

/// The same, or a number that counts from 1970.
pub(super) fn any_time(json: &Value, path: &'static str) -> Result<Time, Refusal> {
    at(json, path).map_or(Ok(Time::Unknown), |time| text::any_time(path, &plain(time)))
}

/// The content of a string, or the JSON of anything else.
pub(super) fn plain(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// The time of one clock among several. No uplink is refused for it.
pub(super) fn clock(json: &Value, name: &str) -> Time {
    json.get(name).and_then(Value::as_str).and_then(Time::parse).unwrap_or_default()
}

/// A time in milliseconds since 1970.
pub(super) fn millis(json: &Value, path: &'static str) -> Result<Time, Refusal> {
    Ok(optional(json, path, "milliseconds since 1970", |value| {
        Time::utc(value.as_i64().or_else(|| value.as_str()?.parse().ok())?)
    })?
    .unwrap_or_default())
}

pub(super) fn base64(json: &Value, path: &'static str) -> Result<Vec<u8>, Refusal> {
    let text = required(json, path)?;
    BASE64_STANDARD.decode(text).map_err(|_| Refusal::wrong(path, text, "base64"))
}

/// The object that a network server has decoded, with its numbers as they were written.
pub(super) fn decoded(message: &str, path: &str) -> Option<String> {
    object(json_text::at(message, path)?)
}

/// The same, of its text.
pub(super) fn object(text: &str) -> Option<String> {
    text.starts_with('{').then(|| json_text::compact(text)).filter(|object| object.len() <= MOST_FIELDS)
}

pub(super) fn gateway(json: &Value, path: &'static str) -> Result<Option<String>, Refusal> {
    text(json, path)?.filter(|id| !id.is_empty()).map(|id| text::gateway(path, id)).transpose()
}

pub(super) fn device(json: &Value, path: &'static str) -> Result<Sender, Refusal> {
    text::device(path, required(json, path)?)
}

/// The paths of an uplink's parts.
pub(super) struct Parts {
    pub(super) port: &'static str,
    pub(super) counter: &'static str,
    pub(super) payload: &'static str,
    pub(super) decoded: &'static str,
}

/// The uplink in `json`, whose decoded object has these `fields`. Both servers may leave out what is zero or empty. Port 0 has
/// only MAC commands.
pub(super) fn uplink(json: &Value, parts: &Parts, fields: Option<String>) -> Result<Content, Refusal> {
    let port = optional(json, parts.port, "a number from 0 to 255", |value| u8::try_from(value.as_u64()?).ok())?;
    let counter = optional(json, parts.counter, "a number of 32 bits", |value| u32::try_from(value.as_u64()?).ok())?;
    let counter = counter.unwrap_or(0);
    let payload = optional(json, parts.payload, "at most 242 bytes in base64", |value| {
        BASE64_STANDARD.decode(value.as_str()?).ok().filter(|bytes| bytes.len() <= MOST_PAYLOAD)
    })?;
    let is_decoded = fields.as_ref().map_or_else(|| at(json, parts.decoded).is_some(), |fields| fields != "{}");
    match (port, payload) {
        (Some(port @ 1..), Some(payload)) if !payload.is_empty() => {
            Ok(Content::Lorawan { port, counter, payload, fields })
        }
        (None | Some(1..), None) if is_decoded => {
            let unfit = || Refusal::missing(parts.payload, "given, or else a decoded object of at most 4096 bytes");
            let fields = Some(fields.ok_or_else(unfit)?);
            Ok(Content::Lorawan { port: port.unwrap_or(0), counter, payload: Vec::new(), fields })
        }
        _ => Err(Refusal::NoPayload),
    }
}
