//! The downlink that sets how far a valve is open.

use serde::Deserialize;

use super::{MOST_PAYLOAD, PORTS};

const FULLY_OPEN: u8 = 100;

/// A payload that has the opening in per cent as one byte between fixed ones.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Valve {
    port: u8,
    #[serde(default)]
    before: Vec<u8>,
    #[serde(default)]
    after: Vec<u8>,
}

impl Valve {
    /// Why it cannot be sent.
    pub(super) fn fault(&self) -> Option<String> {
        let length = self.before.len() + 1 + self.after.len();
        if !PORTS.contains(&self.port) {
            Some(format!("valve: port {} takes no commands: write {} to {}", self.port, PORTS.start(), PORTS.end()))
        } else if length > MOST_PAYLOAD {
            Some(format!("valve: a payload of {length} bytes: write at most {MOST_PAYLOAD}"))
        } else {
            None
        }
    }

    pub(super) fn downlink(&self, percent: u8) -> Option<(u8, Vec<u8>)> {
        (percent <= FULLY_OPEN).then(|| (self.port, [self.before.as_slice(), &[percent], &self.after].concat()))
    }
}
