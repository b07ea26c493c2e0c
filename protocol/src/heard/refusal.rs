//! Why a message is not taken.

use super::MOST_MESSAGE;
use crate::wmbus;

/// So many characters of a wrong value are shown.
const SHOWN: usize = 40;

/// Why a message is not taken.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// It has so many bytes.
    #[error("the message has {0} bytes: give one message of at most {MOST_MESSAGE}")]
    TooLong(usize),
    /// It has the form of no source.
    #[error(
        "the message has no known form: give a line of rtl_wmbus, a CUL or an Elvaco raw report; JSON of rtl_433, \
         wmbusmeters, ChirpStack, The Things Stack, CTWing or OneNET; {{\"wmbus\":\"HEX\"}} or {{\"cjt188\":\"HEX\"}}; \
         or, except to a text receiver, a wireless telegram in hex digits"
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
    /// It is another event, or an uplink without data of the application.
    #[error("the message has no payload of a device: give an uplink with data, not a join, a status or a downlink")]
    NoPayload,
    /// The telegram in it is not sound.
    #[error(transparent)]
    Telegram(#[from] wmbus::Refusal),
}

impl Refusal {
    pub(super) fn wrong(name: &'static str, value: &str, expected: &'static str) -> Self {
        let start: String = value.chars().take(SHOWN).collect();
        let more = if start.len() < value.len() { ".." } else { "" };
        Self::Part { name, value: format!("{start:?}{more}"), expected }
    }

    /// A stable word for programs.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::TooLong(_) | Self::UnknownForm | Self::Json(_) | Self::Part { .. } => "bad-message",
            Self::FailedCheck(_) | Self::Damaged => "bad-checksum",
            Self::Setup(_) => "receiver-setup",
            Self::NoPayload => "no-payload",
            Self::Telegram(refusal) => refusal.code(),
        }
    }
}
