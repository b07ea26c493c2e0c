//! What CTWing (China Telecom) posts of a device that passes its bytes through: a CJ/T 188 frame in base64.

use super::{Heard, Reception, Refusal, Source, json};

const DATA: &str = "payload.APPdata";

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let event = json::parse(message)?;
    match json::required(&event, "messageType")? {
        "dataReport" if json::at(&event, DATA).is_some() => {}
        "dataReport" | "eventReport" => {
            return Err(Refusal::Decoded("let the product pass the device's bytes through"));
        }
        "deviceOnlineOfflineReport" | "commandResponse" | "addDeleteDevice" => return Err(Refusal::NoPayload),
        other => return Err(Refusal::unknown_event(other)),
    }
    let bytes = json::base64(&event, DATA)?;
    if bytes.is_empty() {
        return Err(Refusal::NoPayload);
    }
    Heard::cjt188(Source::CtWing, DATA, &bytes, json::millis(&event, "timestamp")?, Reception::default())
}
