//! The messages of The Things Stack, as its MQTT server, its webhooks and its Storage Integration give them.

use serde_json::Value;

use super::{Heard, Reception, Refusal, Sender, Source, Time, clocks, json};
use crate::json_text;

/// The storage puts a message in `result`, and the stream of events in `data`.
const WRAPPERS: [&str; 2] = ["result", "data"];
/// What every message may have.
const COMMON: &str = "@type end_device_ids correlation_ids received_at simulated";
/// The messages without a reading.
const OTHER_EVENTS: &str = "join_accept downlink_ack downlink_nack downlink_sent downlink_failed downlink_queued \
                            downlink_queue_invalidated location_solved service_data";
const UPLINK: json::Parts = json::Parts {
    port: "uplink_message.f_port",
    counter: "uplink_message.f_cnt",
    payload: "uplink_message.frm_payload",
    decoded: "uplink_message.decoded_payload",
};
const NORMALIZED: json::Parts = json::Parts {
    port: "uplink_normalized.f_port",
    counter: "uplink_normalized.f_cnt",
    payload: "uplink_normalized.frm_payload",
    decoded: "uplink_normalized.normalized_payload",
};

/// Whether it is what the API writes in place of a result.
pub(super) fn is_error(message: &str) -> bool {
    let Some(members) = message.strip_prefix('{') else { return false };
    members.trim_start().starts_with("\"error\"") && members.contains("\"message\"") || members.contains("\"error:pkg/")
}

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let (message, event) = unwrapped(message)?;
    if event.get("simulated").is_some_and(|simulated| *simulated == true) {
        return Err(Refusal::Simulated);
    }
    let (uplink, parts) = match (json::at(&event, "uplink_message"), json::at(&event, "uplink_normalized")) {
        (Some(uplink), _) => (uplink, UPLINK),
        (None, Some(uplink)) => (uplink, NORMALIZED),
        (None, None) => return Err(other_event(&event)),
    };
    if json::at(uplink, "app_s_key").is_some() {
        return Err(Refusal::Encrypted);
    }
    // Port 0 is left out, but so is what the field mask of a query does not name.
    let has = |name| json::at(uplink, name).is_some();
    if has("frm_payload") && !has("f_port") && !has("settings") {
        return Err(Refusal::missing(parts.port, "given: ask the storage for the whole uplink_message"));
    }
    let content = json::uplink(&event, &parts, json::decoded(message, parts.decoded))?;
    let sender = json::device(&event, "end_device_ids.dev_eui")?;
    let receptions: Vec<_> = json::list(uplink, "rx_metadata")?.iter().map(reception).collect::<Result<_, _>>()?;
    // The network server has it before the application server.
    let servers = [json::time(uplink, "received_at")?, json::time(&event, "received_at")?];
    let heard_at = clocks::agreed(&servers, &receptions);
    Ok(Heard { source: Source::ThingsStack, sender, content, heard_at, measured_at: Time::Unknown, receptions })
}

pub(super) fn sender(message: &str) -> Result<Sender, Refusal> {
    json::device(&unwrapped(message)?.1, "end_device_ids.dev_eui")
}

/// The text and the value of the message itself.
fn unwrapped(mut message: &str) -> Result<(&str, Value), Refusal> {
    let mut event = json::parse(message)?;
    for name in WRAPPERS {
        if event.get("end_device_ids").is_none()
            && let Some(inner) = event.get_mut(name).map(Value::take)
        {
            message = json_text::at(message, name).unwrap_or_default();
            event = inner;
        }
    }
    Ok((message, event))
}

fn other_event(event: &Value) -> Refusal {
    if OTHER_EVENTS.split_whitespace().any(|name| json::at(event, name).is_some()) {
        return Refusal::NoPayload;
    }
    match json::at(event, "error.message").or_else(|| event.get("message")).and_then(Value::as_str) {
        Some(text) => Refusal::server_error(text),
        None => Refusal::unknown_event(json::first_member(event, COMMON).unwrap_or("end_device_ids")),
    }
}

fn reception(metadata: &Value) -> Result<Reception, Refusal> {
    let mut clocks = ["time", "gps_time"].into_iter().map(|name| json::clock(metadata, name));
    Ok(Reception {
        gateway: json::gateway(metadata, "gateway_ids.gateway_id")?,
        heard_at: clocks.find(Time::is_known).unwrap_or_default(),
        rssi_dbm: json::decibels(metadata, "rssi")?.or(json::decibels(metadata, "channel_rssi")?),
        snr_db: json::decibels(metadata, "snr")?,
        level: None,
    })
}
