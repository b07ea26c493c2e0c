//! Why a message is not taken.

use super::MOST_MESSAGE;
use crate::wmbus;

/// So many characters of a wrong value are shown.
const SHOWN: usize = 40;
/// And so many of a server's error.
const SHOWN_OF_ERROR: usize = 200;

/// Why a message is not taken.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// It has so many bytes.
    #[error("the message has {0} bytes: give one message of at most {MOST_MESSAGE}")]
    TooLong(usize),
    /// It has the form of no source.
    #[error(
        "the message has no known form: give a line of rtl_wmbus, ESPHome, FHEM, a CUL or an Elvaco raw report; JSON of \
         rtl_433, wmbusmeters, ChirpStack, The Things Stack, CTWing or OneNET; {{\"wmbus\":\"HEX\"}} or \
         {{\"cjt188\":\"HEX\"}}; or, except to a text receiver, a wireless telegram in hex digits. For other JSON, say \
         with the source's option payload= where the payload stands"
    )]
    UnknownForm,
    /// A stick's frame was damaged between the stick and the host.
    #[error("a frame of the receiver is damaged: check its model, the speed of its port and its cable")]
    Damaged,
    /// A stick cannot be set up: what it does, and the remedy.
    #[error("the receiver {0}")]
    Setup(&'static str),
    /// It is no JSON, for this reason.
    #[error("the message is no JSON ({0}): give one whole message")]
    Json(String),
    /// A part of it is missing or wrong.
    #[error("{name} is {value}: it must be {expected}")]
    Part {
        /// The field or the column.
        name: &'static str,
        /// Its beginning in quotes, or `missing`.
        value: String,
        /// What may stand there.
        expected: &'static str,
    },
    /// The receiver says that this check has failed.
    #[error("the receiver reports a failed {0} check: the telegram was damaged, wait for the next")]
    FailedCheck(&'static str),
    /// It is an event that is known to carry no reading, or an uplink without data of the application.
    #[error("the message has no payload of a device: give an uplink with data, not a join, a status or a downlink")]
    NoPayload,
    /// It is an event of a known server that is neither an uplink nor known to carry no reading; its name in quotes.
    #[error("the event with {0} is not understood: have the server send uplinks, and turn this event off")]
    UnknownEvent(String),
    /// The network server has made it up.
    #[error("the uplink is simulated, so its values are not stored: try a payload with `hearth decode`")]
    Simulated,
    /// The network server has not decrypted it.
    #[error("the network server has left the payload encrypted: let it decrypt payloads, with the device's AppSKey")]
    Encrypted,
    /// A server's error stands in its place; its text in quotes.
    #[error("the server gave the error {0} in place of an uplink: correct the request to it, and fetch again")]
    ServerError(String),
    /// It is in the binary encoding of a network server.
    #[error(
        "the message looks like Protobuf: set the payload encoding of ChirpStack's integration, or the format of The \
         Things Stack's webhook, to JSON"
    )]
    Protobuf,
    /// It has values that a gateway or platform has decoded, and no bytes; the remedy.
    #[error("the message has decoded values and no telegram: {0}")]
    Decoded(&'static str),
    /// A platform's report has bytes, but no frame among them.
    #[error(
        "{name} is {value}: it must have a whole CJ/T 188 frame of a meter, with a checksum that fits. Unless it is a \
         heartbeat, set the device to report such frames"
    )]
    NoFrame {
        /// The field.
        name: &'static str,
        /// Its beginning in quotes.
        value: String,
    },
    /// It has nothing where an option of its source says.
    #[error("the message has nothing at {path}: correct the option {option}=, or have the platform send only uplinks")]
    PathMissing {
        /// The option.
        option: &'static str,
        /// Its value.
        path: String,
    },
    /// It has no text but white space.
    #[error("the message is empty: check what the sender passes on")]
    Empty,
    /// It is an object with a list of messages in it; the name of that member in quotes.
    #[error("the messages stand in the list {0} within an object: a list must be the whole text, so send it alone")]
    NestedList(String),
    /// The telegram in it is not sound.
    #[error(transparent)]
    Telegram(#[from] wmbus::Refusal),
}

impl Refusal {
    pub(super) fn wrong(name: &'static str, value: &str, expected: &'static str) -> Self {
        Self::Part { name, value: quoted(value, SHOWN), expected }
    }

    pub(super) fn missing(name: &'static str, expected: &'static str) -> Self {
        Self::Part { name, value: "missing".to_owned(), expected }
    }

    pub(super) fn unknown_event(name: &str) -> Self {
        Self::UnknownEvent(quoted(name, SHOWN))
    }

    pub(super) fn nested_list(name: &str) -> Self {
        Self::NestedList(quoted(name, SHOWN))
    }

    pub(super) fn server_error(text: &str) -> Self {
        Self::ServerError(quoted(text, SHOWN_OF_ERROR))
    }

    pub(super) fn no_frame(name: &'static str, value: &str) -> Self {
        Self::NoFrame { name, value: quoted(value, SHOWN) }
    }

    /// Whether the text is no message of any form that is read. Any other refusal is about one message of a known sender.
    pub const fn is_unknown_form(&self) -> bool {
        matches!(self, Self::UnknownForm | Self::Protobuf | Self::Empty)
    }

    /// A stable word for programs.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::TooLong(_) | Self::UnknownForm | Self::Json(_) | Self::Part { .. } => "bad-message",
            Self::Empty => "empty",
            Self::NestedList(_) => "nested-list",
            Self::FailedCheck(_) | Self::Damaged => "bad-checksum",
            Self::Setup(_) => "receiver-setup",
            Self::NoPayload => "no-payload",
            Self::UnknownEvent(_) => "unknown-event",
            Self::Simulated => "simulated",
            Self::Encrypted => "payload-encrypted",
            Self::ServerError(_) => "server-error",
            Self::Protobuf => "protobuf",
            Self::Decoded(_) => "decoded-only",
            Self::NoFrame { .. } => "no-meter-frame",
            Self::PathMissing { .. } => "path-missing",
            Self::Telegram(refusal) => refusal.code(),
        }
    }
}

/// At `most` so many characters of `text`, in quotes and safe to show.
fn quoted(text: &str, most: usize) -> String {
    let start: String = text.chars().take(most).collect();
    let more = if start.len() < text.len() { ".." } else { "" };
    format!("{start:?}{more}")
}
