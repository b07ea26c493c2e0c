//! The MQTT message that queues a downlink at the network server that an uplink came from.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::json;

use super::Time;
use crate::lorawan::{MOST_PAYLOAD, PORTS};

/// The topic and the JSON that queue `payload` for the device whose uplink came on `uplink_topic`. `None` if that is no uplink
/// topic of ChirpStack v4 or The Things Stack, or if LoRaWAN has no such port or payload.
///
/// The downlink is unconfirmed, since The Things Stack repeats a confirmed one. Only ChirpStack lets it expire.
pub fn downlink(
    uplink_topic: &str,
    dev_eui: u64,
    port: u8,
    payload: &[u8],
    expires_at_ms: u64,
) -> Option<(String, String)> {
    if !PORTS.contains(&port) || !(1..=MOST_PAYLOAD).contains(&payload.len()) || uplink_topic.contains(['+', '#']) {
        return None;
    }
    let (eui, data) = (format!("{dev_eui:016x}"), BASE64_STANDARD.encode(payload));
    let levels: Vec<_> = uplink_topic.split('/').collect();
    let (ending, replacement, message) = match levels.as_slice() {
        [.., "application", _, "device", device, "event", "up"] if device.eq_ignore_ascii_case(&eui) => {
            let expires = Time::utc(expires_at_ms.try_into().ok()?)?.to_string();
            let command = json!({"devEui": eui, "confirmed": false, "fPort": port, "data": data, "expiresAt": expires});
            ("event/up", "command/down", command)
        }
        [.., "v3", _, "devices", _, "up"] => {
            let queued = json!({"f_port": port, "frm_payload": data, "priority": "NORMAL", "confirmed": false});
            ("up", "down/push", json!({"downlinks": [queued]}))
        }
        _ => return None,
    };
    Some((format!("{}{replacement}", uplink_topic.strip_suffix(ending)?), message.to_string()))
}
