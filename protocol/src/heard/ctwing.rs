//! What CTWing (China Telecom) posts of a device that passes its bytes through: a CJ/T 188 frame in base64.

use super::{Heard, Reception, Refusal, Source, json};

const DATA: &str = "payload.APPdata";

pub(super) fn parse(message: &str) -> Result<Heard, Refusal> {
    let event = json::parse(message)?;
    if json::required(&event, "messageType")? != "dataReport" {
        return Err(Refusal::NoPayload);
    }
    let bytes = json::base64(&event, DATA)?;
    if bytes.is_empty() {
        return Err(Refusal::NoPayload);
    }
    Heard::cjt188(Source::CtWing, DATA, &bytes, json::millis(&event, "timestamp")?, Reception::default())
}
