//! The kinds of message, and how each is known.

use serde_json::Value;

use super::{
    Heard, Paths, Refusal, chirpstack, ctwing, cul, elvaco, esphome, fhem, generic, hex, json, located, onenet,
    rtl_433, rtl_wmbus, telegram_log, things_stack, wmbusmeters,
};
use crate::wmbus::Framing;

/// The longest message, bytes. An uplink takes about 500 for each gateway that heard it.
pub const MOST_MESSAGE: usize = 64 * 1024;

/// What passes messages on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Source {
    /// A line of rtl_wmbus, or of ESPHome in its form.
    RtlWmbus,
    /// A JSON line of rtl_433.
    Rtl433,
    /// A line of a CUL stick.
    Cul,
    /// A row of an Elvaco gateway's raw report.
    Elvaco,
    /// An uplink event of ChirpStack, as JSON.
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
    /// The JSON of ESPHome with a telegram.
    EspHome,
    /// A raw message of FHEM.
    Fhem,
    /// A telegram in the log of wmbusmeters.
    TelegramLog,
    /// JSON of any form, read by a source's [`Paths`].
    Paths,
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
    pub const ALL: [Self; 18] = [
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
        Self::EspHome,
        Self::Fhem,
        Self::TelegramLog,
        Self::Paths,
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
            Self::EspHome => "esphome",
            Self::Fhem => "fhem",
            Self::TelegramLog => "wmbusmeters-log",
            Self::Paths => "paths",
        }
    }

    /// The source whose form `message` has, even if it is damaged. Whole bytes in hex digits have no such form.
    pub fn of(message: &str) -> Option<Self> {
        if is_protobuf(message) {
            return Some(Self::ChirpStack);
        }
        let message = message.trim();
        let has = |word| message.starts_with('{') && message.contains(word);
        let names = |quoted| has(quoted) && json::has_member(message, quoted);
        let source = Self::ALL.into_iter().find(|source| match source {
            Self::RtlWmbus => rtl_wmbus::has_form(message),
            Self::Rtl433 => has("\"Wireless-MBus\""),
            Self::Cul => cul::has_form(message),
            Self::Elvaco => !message.starts_with('{') && elvaco::has_form(message),
            Self::ChirpStack => {
                has("\"deviceInfo\"") && has("\"devEui\"") || has("\"applicationID\"") && has("\"devEUI\"")
            }
            Self::ThingsStack => has("\"end_device_ids\""),
            Self::Wmbusmeters => names("\"media\"") && names("\"id\""),
            Self::CtWing => names("\"messageType\"") && names("\"deviceId\""),
            Self::OneNet => {
                names("\"dev_id\"") && names("\"type\"")
                    || names("\"enc_msg\"")
                    || names("\"nonce\"") && names("\"msg\"")
            }
            Self::Generic => names("\"wmbus\"") || names("\"cjt188\""),
            Self::EspHome => names("\"frame\"") && names("\"mode\"") && names("\"rssi\""),
            Self::Fhem => fhem::has_form(message),
            Self::TelegramLog => telegram_log::has_form(message),
            Self::Hex | Self::Im871a | Self::Iu891a | Self::Amber | Self::Paths => false,
        });
        source.or_else(|| things_stack::is_error(message).then_some(Self::ThingsStack))
    }

    /// The same for a source with `paths`. They read JSON that has their payload, and that of no known form.
    pub fn by(message: &str, paths: Option<&Paths>) -> Option<Self> {
        let known = Self::of(message);
        let paths = paths.filter(|paths| !paths.is_empty() && message.trim_start().starts_with('{'));
        if paths.is_some_and(|paths| known.is_none() || located::has_payload(message, paths)) {
            Some(Self::Paths)
        } else {
            known
        }
    }

    /// Reads each telegram in one message of this source. Only a line of rtl_wmbus can have more than one.
    pub fn parse_each<'a>(
        self,
        message: &'a str,
        paths: Option<&Paths>,
    ) -> impl Iterator<Item = Result<Heard, Refusal>> + use<'a> {
        let is_short = message.len() <= MOST_MESSAGE;
        let line = (self == Self::RtlWmbus && is_short).then(|| rtl_wmbus::telegrams(message.trim()));
        let first = match (self, paths, &line) {
            (Self::Paths, Some(paths), _) if is_short => located::parse(message, paths),
            (_, _, Some((line, _))) => self.parse(line),
            _ => self.parse(message),
        };
        let further =
            line.into_iter().flat_map(|(line, further)| further.map(|next| rtl_wmbus::parse_with(line, next)));
        std::iter::once(first).chain(further)
    }

    /// Reads one message of this source. That of a binary stick is its telegram in hex digits.
    pub fn parse(self, message: &str) -> Result<Heard, Refusal> {
        self.read(message).map_err(|refusal| {
            let is_of_form = matches!(refusal, Refusal::Part { .. } | Refusal::UnknownEvent(_) | Refusal::TooLong(_));
            let event = is_of_form.then(|| json::parse(message).ok()).flatten();
            event.as_ref().and_then(list_of_messages).map_or(refusal, Refusal::nested_list)
        })
    }

    fn read(self, message: &str) -> Result<Heard, Refusal> {
        if message.len() > MOST_MESSAGE {
            return Err(Refusal::TooLong(message.len()));
        }
        if is_protobuf(message) {
            return Err(Refusal::Protobuf);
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
            Self::EspHome => esphome::parse(message),
            Self::Fhem => fhem::parse(message),
            Self::TelegramLog => telegram_log::parse(message),
            Self::Paths => Err(Refusal::UnknownForm),
            Self::Hex => hex::parse(self, message, None),
            Self::Im871a | Self::Iu891a | Self::Amber => hex::parse(self, message, Some(Framing::Stripped)),
        }
    }
}

/// The name of a member of `object`, at any depth, that is a list of messages.
fn list_of_messages(object: &Value) -> Option<&str> {
    let is_message = |element: &Value| element.is_object() && Source::of(&element.to_string()).is_some();
    object.as_object()?.iter().find_map(|(name, member)| match member {
        Value::Array(elements) => elements.iter().any(is_message).then_some(name.as_str()),
        _ => list_of_messages(member),
    })
}

/// The events of both network servers begin with the tag of field 1, and have that of a field 2, which no text has.
pub(super) fn is_protobuf(message: &str) -> bool {
    message.starts_with(['\x08', '\n']) && message.contains('\x12')
}
