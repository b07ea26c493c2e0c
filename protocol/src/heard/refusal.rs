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
            Self::TooLong(_) | Self::Json(_) | Self::Part { .. } => "bad-message",
            Self::FailedCheck(_) => "bad-checksum",
            Self::NoPayload => "no-payload",
            Self::Telegram(refusal) => refusal.code(),
        }
    }
}
