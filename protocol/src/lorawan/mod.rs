//! LoRaWAN uplinks: from the port and payload that a network server has decrypted to a reading.
//!
//! ```text
//!   port, payload --> the profile's first layout that fits --> fields        numbers at fixed offsets
//!                                                              items         tag, value, tag, value ..
//!                                                              records       those of M-Bus
//!                                                              elvaco-json   energy, unit and id as text
//! ```
//!
//! A payload names neither its device nor its layout, so the profile is never detected. What fits no layout is refused whole.

mod elvaco_json;
mod field;
mod items;
mod layout;
mod records;
mod refusal;

use std::ops::RangeInclusive;

pub use layout::Layout;
pub use refusal::Refusal;

use crate::mbus::header::Header;
use crate::mbus::payload::Payload;
use crate::wmbus::Values;

/// The longest payload of any region and data rate, bytes.
pub const MOST_PAYLOAD: usize = 242;
/// The ports of applications. The others belong to the protocol itself.
pub const PORTS: RangeInclusive<u8> = 1..=223;
/// The most layouts of a profile.
const MOST_LAYOUTS: usize = 32;

/// The layouts of one model's uplinks.
#[derive(Debug, Clone)]
pub struct Profile {
    name: String,
    layouts: Vec<Layout>,
}

/// A decoded uplink.
#[derive(Debug, Clone)]
pub struct Uplink<'a> {
    /// Its values. The reading's identity is the meter's id, or empty if the payload has none.
    pub values: Values,
    /// The meter's whole address, if the payload has it.
    pub meter: Option<Header>,
    /// The M-Bus records of a layout that has some, and their bytes.
    pub records: Option<(Payload<'a>, &'a [u8])>,
}

impl Profile {
    /// The profile of these layouts, or what is wrong with them.
    pub fn new(name: String, layouts: Vec<Layout>) -> Result<Self, String> {
        if !(1..=MOST_LAYOUTS).contains(&layouts.len()) {
            return Err(format!("{} [[layout]] sections: write 1 to {MOST_LAYOUTS}", layouts.len()));
        }
        let fault = (1..).zip(&layouts).find_map(|(nth, layout)| Some(format!("layout {nth}: {}", layout.fault()?)));
        fault.map_or(Ok(Self { name, layouts }), Err)
    }

    /// Its name, unique.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Reads the `payload` that came on `port`.
    pub fn decode<'a>(&self, port: u8, payload: &'a [u8]) -> Result<Uplink<'a>, Refusal> {
        if !(1..=MOST_PAYLOAD).contains(&payload.len()) {
            return Err(Refusal::Size(payload.len()));
        }
        let mut uplink = layout::choose(&self.layouts, port, payload)?.read(&self.name, payload)?;
        uplink.values.decoded.reading.raw = payload.to_vec();
        Ok(uplink)
    }
}
