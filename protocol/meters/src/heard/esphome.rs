//! The JSON in which version 4 of ESPHome's component `wmbus` publishes a telegram. It has no CRCs, and no time.
//!
//! ```text
//!   {"address": "ID", "mode": "T", "rssi": -78, "frame": "HEX"}
//! ```

use super::{Heard, Reception, Refusal, Source, Time, hex, json};
use crate::wmbus::Framing;

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let event = json::parse(message)?;
    let bytes = hex::bytes("frame", json::required(&event, "frame")?)?;
    let reception = Reception { rssi_dbm: json::decibels(&event, "rssi")?, ..Reception::default() };
    Heard::wmbus(Source::EspHome, bytes, Framing::Stripped, Time::Unknown, reception)
}
