//! What receivers, gateways and network servers pass on: who sent which bytes, heard when and by what.
//!
//! ```text
//!   text --> split: one message each --> Source::of: known by its form --> Source::parse --> Heard, or a Refusal
//! ```
//!
//! Only the bytes are taken from a message, never the values that its source has decoded.

mod chirpstack;
mod cul;
mod elvaco;
mod json;
mod refusal;
mod rtl_433;
mod rtl_wmbus;
mod source;
mod split;
mod text;
mod things_stack;
mod time;

use std::fmt;

pub use refusal::Refusal;
pub use source::{MOST_MESSAGE, Source};
pub use split::split;
pub use time::Time;

use crate::mbus::frame::Frame;
use crate::meter::Address;
use crate::wmbus::{Framing, Telegram};

/// One message of a device.
#[derive(Debug, Clone, PartialEq)]
pub struct Heard {
    /// What has passed it on.
    pub source: Source,
    /// Who sent it.
    pub sender: Sender,
    /// What was sent.
    pub content: Content,
    /// When it was received.
    pub heard_at: Time,
    /// When the meter was read, if the source says so.
    pub measured_at: Time,
    /// One for each receiver that the source tells of.
    pub receptions: Vec<Reception>,
}

/// Who sent a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sender {
    /// A meter, by its secondary address.
    Meter(Address),
    /// A LoRaWAN device, by its DevEUI.
    Device(u64),
}

/// The bytes of a message, with what is needed to read them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Content {
    /// A wireless M-Bus telegram whose link layer is sound.
    Wmbus {
        /// From the length byte on.
        bytes: Vec<u8>,
        /// Whether they have CRCs.
        framing: Framing,
    },
    /// A reply of wired M-Bus.
    Mbus(Frame),
    /// A LoRaWAN uplink.
    Lorawan {
        /// Its port.
        port: u8,
        /// Its frame counter.
        counter: u32,
        /// Its decrypted payload.
        payload: Vec<u8>,
    },
}

/// How one receiver heard a message. What the source does not tell is absent.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Reception {
    /// The gateway's id.
    pub gateway: Option<String>,
    /// Signal strength, dBm.
    pub rssi_dbm: Option<f64>,
    /// Signal-to-noise ratio, dB.
    pub snr_db: Option<f64>,
    /// Signal strength on the scale of a receiver that is not calibrated. More is stronger.
    pub level: Option<f64>,
}

impl Heard {
    /// Of a wireless M-Bus receiver.
    fn wmbus(source: Source, bytes: Vec<u8>, framing: Framing, at: Time, by: Reception) -> Result<Self, Refusal> {
        let sender = Sender::Meter(Telegram::parse(&bytes, framing)?.sender().address());
        let content = Content::Wmbus { bytes, framing };
        Ok(Self { source, sender, content, heard_at: at, measured_at: Time::Unknown, receptions: vec![by] })
    }
}

impl fmt::Display for Sender {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Meter(address) => address.fmt(f),
            Self::Device(eui) => write!(f, "{eui:016X}"),
        }
    }
}
