//! Why an uplink gives no values.

use super::{MOST_PAYLOAD, PORTS};
use crate::mbus::payload::PayloadFault;
use crate::wmbus;

/// Why an uplink gives no values.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// No LoRaWAN payload has this length.
    #[error("a payload of {0} bytes: give 1 to {MOST_PAYLOAD}, without the LoRaWAN header")]
    Size(usize),
    /// No layout is for this port; these are the ports that have one.
    #[error("port {0} is not read: give an uplink of port {ports}, or another profile", ports = ports(.1))]
    Port(u8, Vec<u8>),
    /// No layout of the port has this length; these are the lengths that have one.
    #[error("the payload has {0} bytes, not {lengths}: give all of it, or another profile", lengths = either(.1))]
    Length(usize, Vec<u8>),
    /// The byte at this offset marks a kind of message that has no layout.
    #[error("byte {0} is {1:02X}, which marks a message that is not read: check the profile and the device's format")]
    Kind(usize, u8),
    /// The item at this offset, which begins with this byte, is not in the profile. Its length is unknown.
    #[error("the item at byte {0}, which begins with {1:02X}, is unknown: add its tag and length to the profile")]
    Item(usize, u8),
    /// The payload ends within what begins at this offset.
    #[error("the payload ends within the value at byte {0}: give all of it")]
    Truncated(usize),
    /// The records cannot be read.
    #[error("{0}: give all of the payload, or another profile")]
    Records(#[from] PayloadFault),
    /// This part of a JSON payload is missing or wrong.
    #[error("the payload's {0} is missing or unreadable: give one like {{\"E\":12.3,\"U\":\"MWh\",\"ID\":12345678}}")]
    Json(&'static str),
    /// The parts of a payload that has no checksum contradict each other, or cannot be a meter's.
    #[error(
        "the payload is corrupt or encrypted, as {0}: if every one is, check the profile and the meter's own encryption"
    )]
    Corrupt(&'static str),
    /// The M-Bus layers of an OMS payload cannot be opened.
    #[error(transparent)]
    Oms(#[from] wmbus::Refusal),
    /// It is encrypted, and its header lacks the address that the cipher needs.
    #[error(
        "the payload is encrypted, and its short header does not name the meter: set the meter to send the long header, or to rely on LoRaWAN's encryption"
    )]
    NoAddress,
    /// The profile knows it as a message without a reading.
    #[error("the uplink is a message without a reading, such as an alarm or a setting: give one with values")]
    NoReading,
    /// The profile maps decoded fields, and the uplink has no object of them.
    #[error("the uplink has no decoded fields of at most 4096 bytes: give the device a codec at the network server")]
    NoFields,
    /// The profile reads the payload, and the uplink has only the fields that its network server has decoded.
    #[error(
        "only decoded fields came, and no payload: have the network server pass the payload on, or give the device a profile \
         that maps these fields"
    )]
    OnlyFields,
}

impl Refusal {
    /// A stable word for programs.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Port(..) => "wrong-port",
            Self::Size(_) | Self::Length(..) => "wrong-length",
            Self::Truncated(_) => "truncated",
            Self::Kind(..) | Self::Item(..) | Self::NoAddress => "unsupported",
            Self::Oms(refusal) => refusal.code(),
            Self::NoReading => "no-reading",
            Self::OnlyFields => "decoded-only",
            Self::Records(_) | Self::Json(_) | Self::Corrupt(_) | Self::NoFields => "undecodable",
        }
    }

    /// The byte at which it shows.
    pub const fn offset(&self) -> usize {
        match self {
            Self::Kind(at, _) | Self::Item(at, _) | Self::Truncated(at) => *at,
            _ => 0,
        }
    }
}

fn ports(ports: &[u8]) -> String {
    if ports.is_empty() { format!("{} to {}", PORTS.start(), PORTS.end()) } else { either(ports) }
}

fn either(numbers: &[u8]) -> String {
    let mut numbers = numbers.to_vec();
    numbers.sort_unstable();
    numbers.dedup();
    numbers.iter().map(ToString::to_string).collect::<Vec<_>>().join(" or ")
}
