//! The uplink message of The Things Stack, as its MQTT server and its webhooks send it.

use serde_json::Value;

use super::{Heard, Reception, Refusal, Source, Time, json};

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let event = json::parse(message)?;
    let paths = ["uplink_message.f_port", "uplink_message.f_cnt", "uplink_message.frm_payload"];
    let content = json::uplink(&event, paths, json::decoded(message, "uplink_message.decoded_payload"))?;
    let sender = json::device(&event, "end_device_ids.dev_eui")?;
    let receptions =
        json::list(&event, "uplink_message.rx_metadata")?.iter().map(reception).collect::<Result<_, _>>()?;
    // The network server has it before the application server.
    let heard_at = match json::time(&event, "uplink_message.received_at")? {
        Time::Unknown => json::time(&event, "received_at")?,
        time => time,
    };
    Ok(Heard { source: Source::ThingsStack, sender, content, heard_at, measured_at: Time::Unknown, receptions })
}

fn reception(metadata: &Value) -> Result<Reception, Refusal> {
    Ok(Reception {
        gateway: json::gateway(metadata, "gateway_ids.gateway_id")?,
        rssi_dbm: json::decibels(metadata, "rssi")?.or(json::decibels(metadata, "channel_rssi")?),
        snr_db: json::decibels(metadata, "snr")?,
        level: None,
    })
}
