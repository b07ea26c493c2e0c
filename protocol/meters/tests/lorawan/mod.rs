//! LoRaWAN uplinks, from bytes to values. All of them are invented.

mod axioma;
mod elvaco;
mod mappings;
mod oms;
mod profiles;
mod properties;
mod status;
mod uplinks;

use meter_protocols::decoded::Values;
use meter_protocols::lorawan::Refusal;
use meter_protocols::profile::Catalogue;

use crate::common::bytes;

/// The values of a payload, by the built-in profile `lorawan-MODEL`.
fn values(model: &str, port: u8, payload: &[u8]) -> Result<Values, Refusal> {
    let catalogue = Catalogue::builtin();
    catalogue.lorawan(&format!("lorawan-{model}")).expect("built in").decode(port, payload).map(|uplink| uplink.values)
}

/// The same of hex digits, by the names of the quantities.
fn read(model: &str, port: u8, payload: &str) -> Result<Vec<(&'static str, i64)>, Refusal> {
    values(model, port, &bytes(payload)).map(|values| values.named().collect())
}

/// The words of its flags.
fn flags(model: &str, port: u8, payload: &str) -> Vec<String> {
    values(model, port, &bytes(payload)).expect(payload).decoded.reading.quality.words()
}

/// When its values were true, unless they are current.
fn measured_at(model: &str, port: u8, payload: &str) -> Option<String> {
    values(model, port, &bytes(payload)).expect(payload).measured_at.map(|time| time.to_string())
}
