//! The kinds of message, and how each is known.

use super::{
    Heard, Refusal, chirpstack, ctwing, cul, elvaco, generic, hex, json, onenet, rtl_433, rtl_wmbus, things_stack,
    wmbusmeters,
};
use crate::wmbus::Framing;

/// The longest message, bytes. An uplink takes about 500 for each gateway that heard it.
pub const MOST_MESSAGE: usize = 64 * 1024;

/// What passes messages on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Source {
    /// A line of rtl_wmbus.
    RtlWmbus,
    /// A JSON line of rtl_433.
    Rtl433,
    /// A line of a CUL stick.
    Cul,
    /// A row of an Elvaco gateway's raw report.
    Elvaco,
    /// An uplink event of ChirpStack v4, as JSON.
    ChirpStack,
    /// An uplink message of The Things Stack.
    ThingsStack,
    /// The JSON of wmbusmeters.
    Wmbusmeters,
    /// A post of CTWing.
    CtWing,
    /// A post of OneNET's old platform, or one data point of it.
    OneNet,
    /// Hearth's own JSON.
    Generic,
    /// A wireless M-Bus telegram in hex digits alone.
    Hex,
    /// An IMST iM871A.
    Im871a,
    /// An IMST iU891A.
    Iu891a,
    /// An Amber AMB8465.
    Amber,
}

/// Reads one message of any source. Hex digits alone are a wireless M-Bus telegram.
pub fn parse(message: &str) -> Result<Heard, Refusal> {
    if message.len() > MOST_MESSAGE {
        return Err(Refusal::TooLong(message.len()));
    }
    let source = Source::of(message).or_else(|| hex::has_form(message.trim()).then_some(Source::Hex));
    source.ok_or(Refusal::UnknownForm)?.parse(message)
}

impl Source {
    /// Every source.
    pub const ALL: [Self; 14] = [
        Self::RtlWmbus,
        Self::Rtl433,
        Self::Cul,
        Self::Elvaco,
        Self::ChirpStack,
        Self::ThingsStack,
        Self::Wmbusmeters,
        Self::CtWing,
        Self::OneNet,
        Self::Generic,
        Self::Hex,
        Self::Im871a,
        Self::Iu891a,
        Self::Amber,
    ];

    /// A stable word for programs.
    pub const fn name(self) -> &'static str {
        match self {
            Self::RtlWmbus => "rtl_wmbus",
            Self::Rtl433 => "rtl_433",
            Self::Cul => "cul",
            Self::Elvaco => "elvaco",
            Self::ChirpStack => "chirpstack",
            Self::ThingsStack => "things-stack",
            Self::Wmbusmeters => "wmbusmeters",
            Self::CtWing => "ctwing",
            Self::OneNet => "onenet",
            Self::Generic => "generic",
            Self::Hex => "hex",
            Self::Im871a => "im871a",
            Self::Iu891a => "iu891a",
            Self::Amber => "amber",
        }
    }

    /// The source whose form `message` has, even if it is damaged. Whole bytes in hex digits have no such form.
    pub fn of(message: &str) -> Option<Self> {
        let message = message.trim();
        let has = |word| message.starts_with('{') && message.contains(word);
        let names = |quoted| has(quoted) && json::has_member(message, quoted);
        Self::ALL.into_iter().find(|source| match source {
            Self::RtlWmbus => rtl_wmbus::has_form(message),
            Self::Rtl433 => has("\"Wireless-MBus\""),
            Self::Cul => cul::has_form(message),
            Self::Elvaco => elvaco::has_form(message),
            Self::ChirpStack => has("\"deviceInfo\"") && has("\"devEui\""),
            Self::ThingsStack => has("\"end_device_ids\""),
            Self::Wmbusmeters => names("\"media\"") && names("\"id\""),
            Self::CtWing => names("\"messageType\"") && names("\"deviceId\""),
            Self::OneNet => names("\"dev_id\"") && names("\"type\"") || names("\"enc_msg\""),
            Self::Generic => names("\"wmbus\"") || names("\"cjt188\""),
            Self::Hex | Self::Im871a | Self::Iu891a | Self::Amber => false,
        })
    }

    /// Reads one message of this source. That of a binary stick is its telegram in hex digits.
    pub fn parse(self, message: &str) -> Result<Heard, Refusal> {
        if message.len() > MOST_MESSAGE {
            return Err(Refusal::TooLong(message.len()));
        }
        let message = message.trim();
        match self {
            Self::RtlWmbus => rtl_wmbus::parse(message),
            Self::Rtl433 => rtl_433::parse(message),
            Self::Cul => cul::parse(message),
            Self::Elvaco => elvaco::parse(message),
            Self::ChirpStack => chirpstack::parse(message),
            Self::ThingsStack => things_stack::parse(message),
            Self::Wmbusmeters => wmbusmeters::parse(message),
            Self::CtWing => ctwing::parse(message),
            Self::OneNet => onenet::parse(message),
            Self::Generic => generic::parse(message),
            Self::Hex => hex::parse(self, message, None),
            Self::Im871a | Self::Iu891a | Self::Amber => hex::parse(self, message, Some(Framing::Stripped)),
        }
    }
}
