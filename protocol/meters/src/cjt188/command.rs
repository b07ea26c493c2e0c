//! A request and its reply as a profile gives them, for a model that departs from the standard.
//!
//! ```text
//!   request   control | di | ser | data ..       without `ser`, hearth counts it and the reply has to repeat it
//!   reply     control | di | SER | length bytes, of which `when` holds
//! ```

use serde::Deserialize;

use super::control::{FROM_METER, FUNCTION};
use super::fault::PayloadFault;
use super::frame::{Frame, MOST_DATA};
use super::identifier::Lead;
use crate::offsets::condition::Condition;

/// The most bytes behind DI and SER.
pub(super) const MOST_BODY: u8 = MOST_DATA as u8 - 3;

/// What is sent.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Command {
    pub(super) control: u8,
    /// As on the wire.
    pub(super) di: [u8; 2],
    /// The SER of every request. That of the reply then does not count.
    pub(super) ser: Option<u8>,
    #[serde(default)]
    pub(super) data: Vec<u8>,
    /// What follows the opening, which a command in per cent has behind its `data`.
    #[serde(default)]
    pub(super) after: Vec<u8>,
}

/// The reply that counts.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Reply {
    /// Absent: that of the request, with bit 7.
    control: Option<u8>,
    /// Absent: that of the request. It may come in either order.
    di: Option<[u8; 2]>,
    /// Of the bytes behind DI and SER; absent: any.
    pub(super) length: Option<u8>,
    /// All of them must hold of these bytes.
    #[serde(default)]
    when: Vec<Condition>,
}

/// By what the header of a reply is known.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ReplyHeader {
    pub(super) control: u8,
    pub(super) code: u16,
}

impl ReplyHeader {
    /// The bytes behind DI and SER, if `frame` has this header.
    pub(super) fn body(self, frame: &Frame) -> Option<&[u8]> {
        let (lead, body) = Lead::of(frame)?;
        (frame.control == self.control && lead.asks(self.code)).then_some(body)
    }
}

impl Command {
    /// The identifier, with the byte that is sent first as its high one.
    pub(super) const fn code(&self) -> u16 {
        u16::from_be_bytes(self.di)
    }

    /// What follows SER.
    pub(super) fn tail(&self, percent: Option<u8>) -> Vec<u8> {
        [&self.data, percent.as_slice(), &self.after].concat()
    }

    /// Why it cannot be sent.
    pub(super) fn fault(&self, has_percent: bool) -> Option<String> {
        let length = self.tail(has_percent.then_some(0)).len();
        if self.control > FUNCTION {
            Some(format!("control {:#04X} is none of a request: write 0x00 to {FUNCTION:#04X}", self.control))
        } else if length > MOST_BODY.into() {
            Some(format!("{length} bytes of data: write at most {MOST_BODY}"))
        } else if !has_percent && !self.after.is_empty() {
            Some("after has no meaning without a percentage: write these bytes into data".to_owned())
        } else {
            None
        }
    }
}

impl Reply {
    /// Its header, as the reply to `command`.
    pub(super) fn header(&self, command: &Command) -> ReplyHeader {
        ReplyHeader {
            control: self.control.unwrap_or(command.control | FROM_METER),
            code: u16::from_be_bytes(self.di.unwrap_or(command.di)),
        }
    }

    /// Checks the bytes behind DI and SER.
    pub(super) fn check(&self, body: &[u8]) -> Result<(), PayloadFault> {
        if let Some(wanted) = self.length.filter(|wanted| usize::from(*wanted) != body.len()) {
            return Err(PayloadFault::NotNamedLength { length: body.len(), wanted });
        }
        let unmet = self.when.iter().find(|condition| !condition.holds(body));
        unmet.map_or(Ok(()), |condition| Err(PayloadFault::Unmet(condition.at)))
    }

    /// Why no reply can count.
    pub(super) fn fault(&self) -> Option<String> {
        let length = self.length.unwrap_or(MOST_BODY);
        if let Some(control) = self.control.filter(|control| control & !FUNCTION != FROM_METER) {
            Some(format!("control {control:#04X} is none of a reply: write 0x80 to 0xBF"))
        } else if length > MOST_BODY {
            Some(format!("length {length} does not fit a frame: write at most {MOST_BODY}"))
        } else {
            self.when.iter().find_map(|condition| condition.fault_within(length))
        }
    }
}
