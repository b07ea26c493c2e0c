//! The uplink event of ChirpStack v4: `integration.UplinkEvent` in the JSON of Protocol Buffers.

use serde_json::Value;

use super::{Heard, Reception, Refusal, Source, Time, json};

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let event = json::parse(message)?;
    let sender = json::device(&event, "deviceInfo.devEui")?;
    let content = json::uplink(&event, ["fPort", "fCnt", "data"], json::decoded(message, "object"))?;
    let gateways = json::list(&event, "rxInfo")?;
    let sound = gateways.iter().filter(|gateway| gateway.get("crcStatus").is_none_or(|status| status != "BAD_CRC"));
    let receptions: Vec<_> = sound.map(reception).collect::<Result<_, _>>()?;
    if receptions.is_empty() && !gateways.is_empty() {
        return Err(Refusal::FailedCheck("CRC"));
    }
    let heard_at = json::time(&event, "time")?;
    Ok(Heard { source: Source::ChirpStack, sender, content, heard_at, measured_at: Time::Unknown, receptions })
}

fn reception(gateway: &Value) -> Result<Reception, Refusal> {
    let (rssi_dbm, snr_db) = (json::decibels(gateway, "rssi")?, json::decibels(gateway, "snr")?);
    Ok(Reception { gateway: json::gateway(gateway, "gatewayId")?, rssi_dbm, snr_db, level: None })
}
