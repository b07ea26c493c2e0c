//! JSON of any form, whose parts stand where a source's [`Paths`] say.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;

use super::{Content, Heard, Paths, Reception, Refusal, Sender, Source, Time, hex, json, text};
use crate::lorawan::MOST_PAYLOAD;
use crate::wmbus::Framing;

/// The longest payload, bytes: a frame, and what a maker puts around it.
const MOST_BYTES: usize = 2048;
/// From this length on, fewer than one in ten million texts in base64 look like hex digits of one case.
const SURELY_HEX: usize = 12;

/// Whether `message` has something at the path of the payload.
pub(super) fn has_payload(message: &str, paths: &Paths) -> bool {
    json::parse(message).is_ok_and(|event| Message { event: &event, paths }.value("payload").is_some())
}

pub(super) fn parse(text: &str, paths: &Paths) -> Result<Heard, Refusal> {
    let event = json::parse(text)?;
    if event.get("simulated").is_some_and(|simulated| *simulated == true) {
        return Err(Refusal::Simulated);
    }
    let message = Message { event: &event, paths };
    if paths.get("port").is_some() { message.uplink(text) } else { message.telegram() }
}

pub(super) fn sender(event: &Value, paths: &Paths) -> Option<Sender> {
    let message = Message { event, paths };
    match paths.get("sender") {
        Some(_) => message.device().ok(),
        None => hex::sender(message.value("payload")?.as_str()?),
    }
}

#[derive(Clone, Copy)]
struct Message<'a> {
    event: &'a Value,
    paths: &'a Paths,
}

impl<'a> Message<'a> {
    fn value(self, option: &str) -> Option<&'a Value> {
        json::at(self.event, self.paths.get(option)?)
    }

    /// The text or the number at the path of an option.
    fn text(self, option: &str) -> Option<String> {
        self.value(option).map(json::plain)
    }

    fn missing(self, option: &'static str) -> Refusal {
        Refusal::PathMissing { option, path: self.paths.get(option).unwrap_or_default().to_owned() }
    }

    fn number<T: std::str::FromStr>(self, option: &'static str, expected: &'static str) -> Result<Option<T>, Refusal> {
        self.text(option).map(|text| text.parse().map_err(|_| Refusal::wrong(option, &text, expected))).transpose()
    }

    fn device(self) -> Result<Sender, Refusal> {
        let eui = self.text("sender").ok_or_else(|| self.missing("sender"))?;
        let digits = eui.strip_prefix("eui-").or_else(|| eui.strip_prefix("0x")).unwrap_or(&eui);
        text::device("sender", &digits.replace(['-', ':', ' '], ""))
    }

    fn time(self) -> Result<Time, Refusal> {
        if self.paths.get("time").is_none() {
            return Ok(Time::Unknown);
        }
        let time = self.text("time").ok_or_else(|| self.missing("time"))?;
        text::any_time("time", &time)
    }

    fn reception(self) -> Result<Reception, Refusal> {
        let gateway = self.text("gateway").filter(|id| !id.is_empty());
        Ok(Reception {
            gateway: gateway.map(|id| text::gateway("gateway", &id)).transpose()?,
            rssi_dbm: self.text("rssi").map(|rssi| text::decibels("rssi", &rssi)).transpose()?,
            ..Reception::default()
        })
    }

    fn uplink(self, text: &str) -> Result<Heard, Refusal> {
        let port = self.number::<u8>("port", "a number from 0 to 255")?;
        if port == Some(0) {
            return Err(Refusal::NoPayload);
        }
        let payload = self.payload()?;
        if payload.len() > MOST_PAYLOAD {
            return Err(Refusal::wrong("payload", &self.text("payload").unwrap_or_default(), "at most 242 bytes"));
        }
        let content = Content::Lorawan {
            port: port.ok_or_else(|| self.missing("port"))?,
            counter: self.number("counter", "a number of 32 bits")?.unwrap_or(0),
            payload,
            fields: self.paths.get("fields").and_then(|path| json::decoded(text, path)),
        };
        Ok(Heard {
            source: Source::Paths,
            sender: self.device()?,
            content,
            heard_at: self.time()?,
            measured_at: Time::Unknown,
            receptions: vec![self.reception()?],
        })
    }

    /// A CJ/T 188 frame that fills the payload is one. Otherwise a sound wireless telegram goes before a frame within.
    fn telegram(self) -> Result<Heard, Refusal> {
        let bytes = self.payload()?;
        let heard_at = self.time()?;
        let by = Reception { heard_at, ..self.reception()? };
        let frame = Heard::cjt188(Source::Paths, "payload", &bytes, heard_at, by.clone());
        if frame.is_ok() && matches!(bytes.as_slice(), [0x68 | 0xFE, .., 0x16]) {
            return frame;
        }
        let framing = Framing::detect(&bytes);
        Heard::wmbus(Source::Paths, bytes, framing, heard_at, by).or_else(|refusal| frame.map_err(|_| refusal))
    }

    /// Its bytes, of which there is at least one.
    fn payload(self) -> Result<Vec<u8>, Refusal> {
        let value = self.value("payload").ok_or_else(|| self.missing("payload"))?;
        let path = self.paths.get("payload").unwrap_or_default();
        if has_others(self.event, path, value) {
            return Err(Refusal::wrong(
                "payload",
                path,
                "the only one: have the platform send single messages or an array",
            ));
        }
        let bytes = match value {
            Value::String(text) => decode(text, self.paths.get("encoding"), path)?,
            other => {
                let byte = |number: &Value| u8::try_from(number.as_u64()?).ok();
                let bytes = other.as_array().and_then(|numbers| numbers.iter().map(byte).collect());
                bytes.ok_or_else(|| Refusal::wrong("payload", &other.to_string(), "text, or a list of bytes"))?
            }
        };
        if bytes.is_empty() { Err(Refusal::NoPayload) } else { Ok(bytes) }
    }
}

/// Whether the `path` goes through a list whose other elements have other payloads, which would be lost.
fn has_others(event: &Value, path: &str, payload: &Value) -> bool {
    let Some((name, rest)) = path.split_once('.') else { return false };
    let siblings = event.as_array().map_or(&[][..], Vec::as_slice);
    siblings.iter().filter_map(|sibling| json::at(sibling, rest)).any(|other| other != payload)
        || json::at(event, name).is_some_and(|inner| has_others(inner, rest, payload))
}

/// Without an `encoding`, the text or the name of its `path` must leave no doubt.
fn decode(payload: &str, encoding: Option<&str>, path: &str) -> Result<Vec<u8>, Refusal> {
    let digits = payload.strip_prefix("0x").unwrap_or(payload).replace([' ', ':', '-'], "");
    let as_hex = text::hex(&digits, MOST_BYTES).filter(|_| encoding != Some("base64"));
    let as_base64 = BASE64_STANDARD.decode(payload).ok().filter(|_| encoding != Some("hex"));
    match (as_hex, as_base64) {
        (Some(bytes), Some(_)) if is_surely_hex(&digits) || path.to_lowercase().ends_with("hex") => Ok(bytes),
        (Some(_), Some(_)) => {
            Err(Refusal::wrong("payload", payload, "told apart: add encoding=hex or encoding=base64"))
        }
        (Some(bytes), None) | (None, Some(bytes)) => Ok(bytes),
        (None, None) => Err(Refusal::wrong("payload", payload, "hex digits or base64, as encoding= says if it is set")),
    }
}

/// Small numbers in base64 are mostly `A` to `F`, so that letters alone prove nothing.
fn is_surely_hex(digits: &str) -> bool {
    let has = |is_of_case: fn(&u8) -> bool| digits.as_bytes().iter().any(is_of_case);
    let is_mixed = has(u8::is_ascii_lowercase) && has(u8::is_ascii_uppercase);
    let decimals = digits.bytes().filter(u8::is_ascii_digit).count();
    digits.is_empty() || digits.len() >= SURELY_HEX && !is_mixed && 4 * decimals >= digits.len()
}
