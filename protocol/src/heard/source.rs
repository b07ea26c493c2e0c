//! The kinds of message, and how each is known.

use super::{Heard, Refusal, chirpstack, cul, elvaco, rtl_433, rtl_wmbus, things_stack};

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
}

impl Source {
    /// Every source.
    pub const ALL: [Self; 6] =
        [Self::RtlWmbus, Self::Rtl433, Self::Cul, Self::Elvaco, Self::ChirpStack, Self::ThingsStack];

    /// A stable word for programs.
    pub const fn name(self) -> &'static str {
        match self {
            Self::RtlWmbus => "rtl_wmbus",
            Self::Rtl433 => "rtl_433",
            Self::Cul => "cul",
            Self::Elvaco => "elvaco",
            Self::ChirpStack => "chirpstack",
            Self::ThingsStack => "things-stack",
        }
    }

    /// The source whose form `message` has, even if it is damaged. Whole bytes in hex digits have no such form.
    pub fn of(message: &str) -> Option<Self> {
        let message = message.trim();
        let has = |word| message.starts_with('{') && message.contains(word);
        Self::ALL.into_iter().find(|source| match source {
            Self::RtlWmbus => rtl_wmbus::has_form(message),
            Self::Rtl433 => has("\"Wireless-MBus\""),
            Self::Cul => cul::has_form(message),
            Self::Elvaco => elvaco::has_form(message),
            Self::ChirpStack => has("\"deviceInfo\"") && has("\"devEui\""),
            Self::ThingsStack => has("\"end_device_ids\""),
        })
    }

    /// Reads one message of this source.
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
        }
    }
}
