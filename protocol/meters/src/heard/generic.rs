//! Hearth's own JSON, for scripts and tests. Only the telegram is required.
//!
//! ```text
//!   {"wmbus":"HEX", "frame":"A", "time":"2026-11-03T06:15:07Z", "gateway":"roof", "rssi":-70}
//!   {"cjt188":"HEX", ..}
//! ```

use serde_json::Value;

use super::{Heard, Reception, Refusal, Source, hex, json};
use crate::wmbus::Framing;

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let event = json::parse(message)?;
    let at = json::any_time(&event, "time")?;
    let by = Reception {
        gateway: json::gateway(&event, "gateway")?,
        heard_at: at,
        rssi_dbm: json::decibels(&event, "rssi")?,
        ..Reception::default()
    };
    match json::text(&event, "cjt188")? {
        Some(digits) if json::text(&event, "wmbus")?.is_some() => {
            Err(Refusal::wrong("cjt188", digits, "left out where wmbus is given"))
        }
        Some(digits) => Heard::cjt188(Source::Generic, "cjt188", &hex::bytes("cjt188", digits)?, at, by),
        None => {
            let missing =
                || Refusal::missing("wmbus", "given in the outermost object, unless the option payload= says where");
            let bytes = hex::bytes("wmbus", json::text(&event, "wmbus")?.ok_or_else(missing)?)?;
            let framing = framing(&event)?.unwrap_or_else(|| Framing::detect(&bytes));
            Heard::wmbus(Source::Generic, bytes, framing, at, by)
        }
    }
}

fn framing(event: &Value) -> Result<Option<Framing>, Refusal> {
    let named = |name| match name {
        "A" => Ok(Framing::A),
        "B" => Ok(Framing::B),
        "stripped" => Ok(Framing::Stripped),
        _ => Err(Refusal::wrong("frame", name, "A, B or stripped")),
    };
    json::text(event, "frame")?.map(named).transpose()
}
