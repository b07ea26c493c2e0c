//! The JSON of wmbusmeters. It has decoded values and no telegram.

use serde_json::Value;

use super::{Content, Heard, Reception, Refusal, Sender, Source, Time, json};
use crate::json_text;
use crate::meter::Address;

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let event = json::parse(message)?;
    // `media` is the driver's word, which is not always that of the telegram's device type.
    let address = Address::MbusSecondary { id: id(&event)?, manufacturer: 0xFFFF, version: 0xFF, medium: 0xFF };
    Ok(Heard {
        source: Source::Wmbusmeters,
        sender: Sender::Meter(address),
        content: Content::Fields(json_text::compact(message)),
        heard_at: json::time(&event, "timestamp")?,
        measured_at: Time::Unknown,
        receptions: vec![reception(&event)?],
    })
}

pub(super) fn id(event: &Value) -> Result<u32, Refusal> {
    let digits = json::required(event, "id")?;
    let id = super::text::hex(digits, size_of::<u32>()).and_then(|bytes| bytes.try_into().ok());
    id.map(u32::from_be_bytes).ok_or_else(|| Refusal::wrong("id", digits, "8 hex digits"))
}

fn reception(event: &Value) -> Result<Reception, Refusal> {
    // Of an SDR it passes on the uncalibrated level under the same name.
    let signal = json::decibels(event, "rssi_dbm")?;
    Ok(Reception {
        gateway: json::gateway(event, "device").unwrap_or_default(),
        rssi_dbm: signal.filter(|signal| *signal < 0.0),
        snr_db: None,
        level: signal.filter(|signal| *signal > 0.0),
    })
}
