//! What the old platform of OneNET (China Mobile) posts: data points whose value is a CJ/T 188 frame in hex digits.
//!
//! ```text
//!   {"msg": POINT or [POINT, ..], "msg_signature": .., "nonce": ..}
//!   POINT = {"type": 1, "dev_id": .., "at": MILLISECONDS, "value": "HEX"}
//! ```

use serde_json::Value;

use super::{Heard, Reception, Refusal, Source, json, text};
use crate::json_text;

/// The `type` of a data point. Others tell of connections and commands.
const DATA_POINT: u64 = 1;
/// The longest value, bytes: a frame, and what a maker puts around it.
const MOST_BYTES: usize = 2048;

/// The points of a post that has a list of them. Each is a message.
pub(super) fn batch(message: &str) -> Option<Vec<&str>> {
    json_text::elements(json_text::at(message, "msg")?)
}

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let post = json::parse(message)?;
    let point = point(&post)?;
    let is_data = point.get("type").and_then(Value::as_u64) == Some(DATA_POINT);
    // A device has other data streams too, such as its signal strength.
    let digits = point.get("value").and_then(Value::as_str).filter(|digits| is_data && !digits.is_empty());
    let digits = digits.ok_or(Refusal::NoPayload)?;
    let bytes = text::hex(digits, MOST_BYTES);
    let bytes = bytes.ok_or_else(|| Refusal::wrong("value", digits, "at most 2048 pairs of hex digits"))?;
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
