//! The JSON of wmbusmeters. It has decoded values and no telegram.

use serde_json::Value;

use super::{Content, Heard, Reception, Refusal, Sender, Source, Time, json, text};
use crate::json_text;

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let event = json::parse(message)?;
    // In ESPHome it may run without a clock.
    let heard_at = json::any_time(&event, "timestamp")?.if_set();
    Ok(Heard {
        source: Source::Wmbusmeters,
        sender: sender(&event)?,
        content: Content::Fields(json_text::compact(message)),
        heard_at,
        measured_at: Time::Unknown,
        receptions: vec![Reception { heard_at, ..reception(&event)? }],
    })
}

/// `media` is the driver's word, which is not always that of the telegram's device type.
pub(super) fn sender(event: &Value) -> Result<Sender, Refusal> {
    text::meter("id", json::required(event, "id")?)
}

fn reception(event: &Value) -> Result<Reception, Refusal> {
    // Of an SDR it passes on the uncalibrated level under the same name.
    let signal = json::decibels(event, "rssi_dbm")?;
    Ok(Reception {
        gateway: json::gateway(event, "device").unwrap_or_default(),
        rssi_dbm: signal.filter(|signal| *signal < 0.0),
        level: signal.filter(|signal| *signal > 0.0),
        ..Reception::default()
    })
}
