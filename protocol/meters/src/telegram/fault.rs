//! Why a telegram says nothing.

use super::json::Json;
use crate::detect::FrontFault;

/// Why a telegram says nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message} (at {offset})")]
pub struct Fault {
    /// A stable word: empty, bad-hex, no-frame, truncated, bad-checksum, no-answer, refused, undecodable, ambiguous, unsupported;
    /// of wireless M-Bus also fragment, no-key, wrong-key, bad-mac, format-unknown; of LoRaWAN and of sources also no-profile,
    /// wrong-port, wrong-length, bad-message, no-payload.
    pub code: &'static str,
    /// In words.
    pub message: String,
    /// Where it shows: the place of a digit in bad-hex, else that of a byte, from 0.
    pub offset: usize,
}

impl Fault {
    pub fn new(code: &'static str, message: impl Into<String>, offset: usize) -> Self {
        Self { code, message: message.into(), offset }
    }

    /// Of the frame at the front of some bytes.
    pub fn of_front(fault: FrontFault) -> Self {
        let (code, offset) = match fault {
            FrontFault::Truncated { length, .. } => ("truncated", length),
            FrontFault::BadChecksum { offset, .. } | FrontFault::BadCrc { offset } => ("bad-checksum", offset),
            FrontFault::NoStop { offset, .. } => ("no-frame", offset),
            FrontFault::NoFrame => ("no-frame", 0),
        };
        Self::new(code, fault.to_string(), offset)
    }

    /// The same with `by` bytes before it.
    pub fn behind(self, by: usize) -> Self {
        Self { offset: self.offset + by, ..self }
    }

    pub fn json(&self) -> Json {
        Json::Object(vec![
            ("code", Json::text(self.code)),
            ("message", Json::text(self.message.as_str())),
            ("offset", Json::number(self.offset)),
        ])
    }
}
