//! What the old platform of OneNET (China Mobile) posts: data points whose value is a CJ/T 188 frame in hex digits.
//!
//! ```text
//!   {"msg": POINT or [POINT, ..], "msg_signature": .., "nonce": ..}
//!   POINT = {"type": 1, "dev_id": .., "at": MILLISECONDS, "value": "HEX"}
//! ```

use serde_json::Value;

use super::{Heard, Reception, Refusal, Source, json, text};
use crate::json_text;

/// The `type` of a data point, of a device's going online or offline, and of the result of a command.
const DATA_POINT: u64 = 1;
const CONNECTION: u64 = 2;
const COMMAND_RESULT: u64 = 7;
const REMEDY: &str = "have the device report a CJ/T 188 frame in hex digits, and push only that data stream";
/// The longest value, bytes: a frame, and what a maker puts around it.
const MOST_BYTES: usize = 2048;

/// The points of a post that has a list of them. Each is a message.
pub(super) fn batch(message: &str) -> Option<Vec<&str>> {
    json_text::elements(json_text::at(message, "msg")?).filter(|points| !points.is_empty())
}

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let post = json::parse(message)?;
    let point = point(&post)?;
    match point.get("type") {
        Some(kind) if *kind == DATA_POINT => {}
        Some(kind) if *kind == CONNECTION || *kind == COMMAND_RESULT => return Err(Refusal::NoPayload),
        Some(kind) => return Err(Refusal::unknown_event(&format!("type {kind}"))),
        // OneNET Studio sends the properties of a thing model.
        None => return Err(Refusal::Decoded(REMEDY)),
    }
    let digits = match json::at(point, "value").ok_or_else(|| Refusal::missing("value", "given"))?.as_str() {
        Some("") => return Err(Refusal::NoPayload),
        Some(digits) => digits,
        None => return Err(Refusal::Decoded(REMEDY)),
    };
    let bytes = text::hex(digits, MOST_BYTES).ok_or_else(|| Refusal::no_frame("value", digits))?;
    Heard::cjt188(Source::OneNet, "value", &bytes, json::millis(point, "at")?, Reception::default())
}

fn point(post: &Value) -> Result<&Value, Refusal> {
    if let Some(cipher) = json::text(post, "enc_msg")? {
        return Err(Refusal::wrong("enc_msg", cipher, "absent: set the push to plain text"));
    }
    let point = post.get("msg").unwrap_or(post);
    match point.as_array().map(Vec::as_slice) {
        None => Ok(point),
        Some([]) => Err(Refusal::NoPayload),
        Some([only]) => Ok(only),
        Some(_) => Err(Refusal::Part { name: "msg", value: "a list".to_owned(), expected: "one data point" }),
    }
}
