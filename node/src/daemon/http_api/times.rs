//! Times in a query, which are written as on the command line.

use client::time::{Zone, url_moment};
use prost_reflect::{Kind, MessageDescriptor};
use serde_json::{Map, Value};
use tonic::Status;

use super::wrong_values::wrong;

/// Where such a field of a call that only reads is a number, it is in Unix ms.
const TIME_FIELDS: [&str; 3] = ["from", "to", "after"];
const TIMES: &str = "2026-01-31, 2026-01-31T06:00:00Z, a time ago such as 2h, or Unix milliseconds";

/// The zone that the field `zone` names, or else the plant's.
pub(super) fn zone(named: Option<&Value>, plant_zone: &str) -> Result<Zone, Status> {
    let name = named.cloned().unwrap_or_else(|| plant_zone.into());
    let known = name.as_str().and_then(|name| Zone::named(name).ok());
    known.ok_or_else(|| wrong("zone", &name, "an IANA name such as Europe/Helsinki").invalid_argument())
}

/// Turns the times among the `fields` of `message` into Unix ms.
pub(super) fn to_unix_ms(
    message: &MessageDescriptor,
    fields: &mut Map<String, Value>,
    zone: &Zone,
) -> Result<(), Status> {
    for (name, value) in fields {
        match (message.get_field_by_name(name).map(|field| field.kind()), value) {
            (Some(Kind::Message(inner)), Value::Object(fields)) => to_unix_ms(&inner, fields, zone)?,
            (Some(Kind::Uint64), time) if TIME_FIELDS.contains(&name.as_str()) => {
                let unix_ms = time.as_str().and_then(|text| url_moment(text, zone));
                *time = unix_ms.ok_or_else(|| wrong(name, time, TIMES).invalid_argument())?.into();
            }
            _ => {}
        }
    }
    Ok(())
}
