//! The events of ChirpStack as JSON: of version 4, and of version 3, which the servers in many gateways descend from.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;

use super::{Heard, Reception, Refusal, Sender, Source, Time, clocks, json, text};

const PARTS: json::Parts = json::Parts { port: "fPort", counter: "fCnt", payload: "data", decoded: "object" };
/// What every event may have. A status may have nothing else, since zeros can be left out.
const COMMON: &str =
    "deduplicationId time deviceInfo applicationID applicationName deviceName devEUI tags publishedAt rxInfo txInfo";
/// Each marks an event without a reading: a join, an acknowledgement, a log entry, a status, a location or a link check.
const OF_OTHER_EVENTS: &str = "devAddr fCnt queueItemId acknowledged fCntDown downlinkId level code description error \
                               margin batteryLevel batteryLevelUnavailable externalPowerSource location gwCnt";

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let event = json::parse(message)?;
    let sender = sender(&event)?;
    check_is_uplink(&event)?;
    if json::at(&event, "joinServerContext").is_some() {
        return Err(Refusal::Encrypted);
    }
    let fields = json::decoded(message, PARTS.decoded).or_else(|| json::object(event.get("objectJSON")?.as_str()?));
    let content = json::uplink(&event, &PARTS, fields)?;
    let gateways = json::list(&event, "rxInfo")?;
    let sound = gateways.iter().filter(|gateway| gateway.get("crcStatus").is_none_or(|status| status != "BAD_CRC"));
    let mut receptions: Vec<_> = sound.map(reception).collect::<Result<_, _>>()?;
    if receptions.is_empty() && !gateways.is_empty() {
        return Err(Refusal::FailedCheck("CRC"));
    }
    let heard_at = heard_at(&event, gateways, &receptions)?;
    // Where `time` is not the server's, it is that of a gateway. With only one, that is known.
    let stated = json::time(&event, "time")?.if_set();
    if let [only @ Reception { heard_at: Time::Unknown, .. }] = receptions.as_mut_slice()
        && !stated.agrees_with(heard_at)
    {
        only.heard_at = stated;
    }
    Ok(Heard { source: Source::ChirpStack, sender, content, heard_at, measured_at: Time::Unknown, receptions })
}

pub(super) fn sender(event: &Value) -> Result<Sender, Refusal> {
    match json::text(event, "devEUI")? {
        Some(eui) => text::device("devEUI", &in_hex(eui)),
        None => json::device(event, "deviceInfo.devEui"),
    }
}

fn check_is_uplink(event: &Value) -> Result<(), Refusal> {
    let has = |name| json::at(event, name).is_some();
    if !has("integrationName") && ["fPort", "data", "object", "objectJSON"].into_iter().any(has) {
        return Ok(());
    }
    let unknown = json::first_member(event, COMMON).filter(|_| !OF_OTHER_EVENTS.split_whitespace().any(has));
    Err(unknown.map_or(Refusal::NoPayload, Refusal::unknown_event))
}

/// `time` is the server's own only if it is no copy of a gateway's.
fn heard_at(event: &Value, gateways: &[Value], receptions: &[Reception]) -> Result<Time, Refusal> {
    let stated = json::time(event, "time")?.if_set();
    let is_copied = gateways.iter().flat_map(clocks_of).any(|time| time.agrees_with(stated));
    let of_server = gateways.iter().map(|gateway| json::clock(gateway, "nsTime"));
    let others = [json::clock(event, "publishedAt"), if is_copied { Time::Unknown } else { stated }];
    let server = of_server.chain(others).find(Time::is_known);
    let agreed = clocks::agreed(server.as_slice(), receptions);
    Ok(if stated.agrees_with(agreed) { stated } else { agreed })
}

/// What a gateway says of the time, in the order in which ChirpStack believes it.
fn clocks_of(gateway: &Value) -> impl Iterator<Item = Time> {
    let by_gps = ["timeSinceGpsEpoch", "timeSinceGPSEpoch"].into_iter();
    let by_gps = by_gps.filter_map(|name| Time::parse_gps(gateway.get(name)?.as_str()?));
    by_gps.chain(["gwTime", "time"].into_iter().map(|name| json::clock(gateway, name))).filter(Time::is_known)
}

fn reception(gateway: &Value) -> Result<Reception, Refusal> {
    let of_version_3 = json::text(gateway, "gatewayID")?.or(json::text(gateway, "mac")?);
    let of_version_3 = of_version_3.and_then(|id| text::gateway("gatewayID", &in_hex(id)).ok());
    Ok(Reception {
        gateway: json::gateway(gateway, "gatewayId")?.or(of_version_3),
        heard_at: clocks_of(gateway).next().unwrap_or_default(),
        rssi_dbm: json::decibels(gateway, "rssi")?,
        snr_db: json::decibels(gateway, "snr")?.or(json::decibels(gateway, "loRaSNR")?),
        level: None,
    })
}

/// Version 3 writes an EUI in hex digits or in base64, whose 8 bytes end in `=`.
fn in_hex(eui: &str) -> String {
    let bytes = BASE64_STANDARD.decode(eui).ok().and_then(|bytes| bytes.try_into().ok());
    bytes.map_or_else(|| eui.to_owned(), |bytes| format!("{:016x}", u64::from_be_bytes(bytes)))
}
