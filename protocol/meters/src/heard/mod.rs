//! What receivers, gateways and network servers pass on: who sent which bytes, heard when and by what.
//!
//! ```text
//!   text --> split: one message each --> parse: the source is known by its form --> Heard, or a Refusal
//! ```
//!
//! The bytes of the device are taken from a message. Values that a source has decoded are passed on as JSON, for where there
//! are no bytes or no layout for them.

mod chirpstack;
mod clocks;
mod ctwing;
mod cul;
mod downlink;
mod elvaco;
mod esphome;
mod fhem;
mod fields;
mod generic;
mod hex;
mod json;
mod located;
mod onenet;
mod paths;
mod refusal;
mod rtl_433;
mod rtl_wmbus;
mod sender;
mod source;
mod split;
mod telegram_log;
mod text;
mod things_stack;
pub(crate) mod time;
mod wmbusmeters;

use std::fmt;

pub(crate) use cul::cc1101_dbm;
pub use downlink::downlink;
pub use fields::values_of_fields;
pub use json::MOST_FIELDS;
pub use paths::{Paths, PathsError};
pub use refusal::Refusal;
pub use sender::sender_of;
pub use source::{MOST_MESSAGE, Source, parse};
pub use split::{parse_all, parse_each, split, split_by};
pub use time::Time;

use crate::cjt188;
use crate::mbus::frame::Frame;
use crate::wmbus::{Framing, Telegram};
use metering_model::meter::Address;

/// One message of a device.
#[derive(Debug, Clone, PartialEq)]
pub struct Heard {
    /// What has passed it on.
    pub source: Source,
    /// Who sent it.
    pub sender: Sender,
    /// What was sent.
    pub content: Content,
    /// When it was received. Where the message has several clocks, a server's own wins, or else the majority of gateways.
    pub heard_at: Time,
    /// When the meter was read, if the source says so.
    pub measured_at: Time,
    /// One for each receiver that the source tells of.
    pub receptions: Vec<Reception>,
}

/// Who sent a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sender {
    /// A meter, by its secondary address or its CJ/T 188 address.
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
        /// Its port; 0 if the server has passed on only `fields`, and not the port.
        port: u8,
        /// Its frame counter.
        counter: u32,
        /// Its decrypted payload; empty if the server has passed on only `fields`.
        payload: Vec<u8>,
        /// The object that the network server has decoded, as compact JSON, unless it has more than [`MOST_FIELDS`] bytes.
        fields: Option<String>,
    },
    /// A frame of a CJ/T 188 meter.
    Cjt188(cjt188::frame::Frame),
    /// The object of wmbusmeters as compact JSON, for [`values_of_fields`].
    Fields(String),
}

/// How one receiver heard a message. What the source does not tell is absent.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Reception {
    /// The gateway's id.
    pub gateway: Option<String>,
    /// When it was received by the gateway's own clock, which may be wrong.
    pub heard_at: Time,
    /// Signal strength, dBm.
    pub rssi_dbm: Option<f64>,
    /// Signal-to-noise ratio, dB.
    pub snr_db: Option<f64>,
    /// Signal strength on the scale of a receiver that is not calibrated. More is stronger.
    pub level: Option<f64>,
}

impl Heard {
    /// Of a wireless M-Bus receiver.
    pub(crate) fn wmbus(
        source: Source,
        bytes: Vec<u8>,
        framing: Framing,
        at: Time,
        by: Reception,
    ) -> Result<Self, Refusal> {
        let sender = Sender::Meter(Telegram::parse(&bytes, framing)?.sender().address());
        let content = Content::Wmbus { bytes, framing };
        Ok(Self { source, sender, content, heard_at: at, measured_at: Time::Unknown, receptions: vec![by] })
    }

    /// Of the first sound frame of a meter in the part `name`. Makers put bytes of their own around it.
    fn cjt188(source: Source, name: &'static str, bytes: &[u8], at: Time, by: Reception) -> Result<Self, Refusal> {
        let frame_at = |start| cjt188::frame::parse(bytes.get(start..)?).ok().map(|(frame, _)| frame);
        let frame =
            (0..bytes.len()).filter_map(frame_at).find(cjt188::frame::Frame::is_from_meter).ok_or_else(|| {
                let digits: String = data_encoding::HEXUPPER.encode(bytes);
                Refusal::no_frame(name, &digits)
            })?;
        let (sender, content) = (Sender::Meter(Address::Cjt188(frame.address)), Content::Cjt188(frame));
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
