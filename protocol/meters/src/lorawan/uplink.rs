//! What an uplink is read with, and what it gives.

use crate::choice::Choice;
use crate::decoded::Values;
use crate::mbus::header::Header;
use crate::mbus::profile::Profile;
use crate::wmbus::Key;

/// What an uplink of a meter that speaks M-Bus needs beside its LoRaWAN profile.
#[derive(Debug, Clone, Default)]
pub struct Context<'a> {
    /// The keys that may be the meter's; see [`key_owners`](super::key_owners).
    pub keys: &'a [Key],
    /// The M-Bus profiles. A meter that names its model is read by that one, unless its layout has rules of its own.
    pub models: Option<Choice<Profile>>,
}

/// A decoded uplink.
#[derive(Debug, Clone)]
pub struct Uplink {
    /// Its values. The reading's identity is the meter's id, or empty if the payload has none.
    pub values: Values,
    /// The meter's whole address, if the payload has it.
    pub meter: Option<Header>,
    /// The M-Bus records that it has or stands for, if any.
    pub records: Vec<u8>,
}

impl From<Values> for Uplink {
    fn from(values: Values) -> Self {
        Self { values, meter: None, records: Vec::new() }
    }
}
