//! LoRaWAN uplinks: from the port and payload that a network server has decrypted to a reading.
//!
//! ```text
//!   port, payload --> the profile's first layout that fits --> fields        numbers at fixed offsets
//!                                                              items         tag, value, tag, value ..
//!                                                              records       those of M-Bus
//!                                                              oms           the same behind a transport header
//!                                                              a maker's     axioma, elvaco, gwf
//!   the object that the network server has decoded --> the profile's mappings
//! ```
//!
//! A payload names neither its device nor its layout, so the profile is never detected. What fits no layout is refused whole.

mod axioma;
mod elvaco;
mod elvaco_json;
mod gwf;
mod items;
mod layout;
mod mapping;
mod oms;
mod records;
mod refusal;
mod uplink;
mod valve;

use std::ops::RangeInclusive;

pub use layout::Layout;
pub use mapping::Mapping;
pub use oms::key_owners;
pub use refusal::Refusal;
pub use uplink::{Context, Uplink};
pub use valve::Valve;

use crate::decoded::Values;

/// The longest payload of any region and data rate, bytes.
pub const MOST_PAYLOAD: usize = 242;
/// The ports of applications. The others belong to the protocol itself.
pub const PORTS: RangeInclusive<u8> = 1..=223;
/// The most layouts of a profile.
const MOST_LAYOUTS: usize = 32;

/// How one model's uplinks are read: by layouts of their bytes, or by mappings of their decoded fields.
#[derive(Debug, Clone)]
pub struct Profile {
    name: String,
    layouts: Vec<Layout>,
    mappings: Vec<Mapping>,
    valve: Option<Valve>,
}

impl Profile {
    /// The profile of these sections, or what is wrong with them.
    pub fn new(
        name: String,
        layouts: Vec<Layout>,
        mappings: Vec<Mapping>,
        valve: Option<Valve>,
    ) -> Result<Self, String> {
        if layouts.is_empty() == mappings.is_empty() {
            return Err("write either [[layout]] sections, or [[field]] sections".to_owned());
        }
        if layouts.len() > MOST_LAYOUTS {
            return Err(format!("{} [[layout]] sections: write 1 to {MOST_LAYOUTS}", layouts.len()));
        }
        let fault = (1..).zip(&layouts).find_map(|(nth, layout)| Some(format!("layout {nth}: {}", layout.fault()?)));
        let fault = fault.or_else(|| mapping::fault(&mappings)).or_else(|| valve.as_ref()?.fault());
        fault.map_or(Ok(Self { name, layouts, mappings, valve }), Err)
    }

    /// The keys that have no effect, each with its remedy.
    pub(crate) fn ignored_keys(&self) -> Vec<String> {
        let of_layout = |(nth, layout): (usize, &Layout)| Some(format!("layout {nth}: {}", layout.ignored_key()?));
        (1..).zip(&self.layouts).filter_map(of_layout).collect()
    }

    /// Its name, unique.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Reads the `payload` that came on `port`, without keys and by this profile alone.
    pub fn decode(&self, port: u8, payload: &[u8]) -> Result<Uplink, Refusal> {
        self.decode_in(&Context::default(), port, payload)
    }

    /// The same with what the `context` adds.
    pub fn decode_in(&self, context: &Context<'_>, port: u8, payload: &[u8]) -> Result<Uplink, Refusal> {
        if self.maps_fields() {
            return Err(Refusal::NoFields);
        }
        if !(1..=MOST_PAYLOAD).contains(&payload.len()) {
            return Err(Refusal::Size(payload.len()));
        }
        let mut uplink = layout::choose(&self.layouts, port, payload)?.read(&self.name, context, payload)?;
        uplink.values.decoded.reading.raw = payload.to_vec();
        Ok(uplink)
    }

    /// Whether it reads the network server's decoded fields, and not the payload.
    pub fn maps_fields(&self) -> bool {
        !self.mappings.is_empty()
    }

    /// Reads the object that the network server has decoded. The reading's raw bytes are left to the caller.
    pub fn decode_fields(&self, json: &str) -> Result<Values, Refusal> {
        mapping::read(&self.mappings, &self.name, json)
    }

    /// The port and the payload that open its valve so far. `None` above 100, and for a model without that command.
    pub fn valve_downlink(&self, percent: u8) -> Option<(u8, Vec<u8>)> {
        self.valve.as_ref()?.downlink(percent)
    }
}
