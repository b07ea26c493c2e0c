//! An opened telegram: standard records, whatever layout they came in, or the format of compact frames.

use super::refusal::Refusal;
use super::security::Protection;
use super::sender::Sender;
use crate::choice::Choice;
use crate::decoded::Values;
use crate::mbus::compact::{CompactFault, Format, Formats};
use crate::mbus::fault::RecordFault;
use crate::mbus::frame::ci;
use crate::mbus::header::{Header, Status};
use crate::mbus::history::at;
use crate::mbus::payload::Payload;
use crate::mbus::profile::Profile;
use crate::mbus::record::{Place, Record, Records};
use crate::mbus::value::Value;
use crate::mbus::values;
use crate::mbus::vif::Meaning;
use metering_model::meter::Quality;

/// Receivers leave a CRC or the signal strength behind the last record. So few bytes hold no value.
const MOST_STRAY: usize = 2;

/// An opened telegram.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message {
    /// The meter.
    pub sender: Sender,
    /// How the values were protected.
    pub protection: Protection,
    /// Which of the given keys opened it, from 0.
    pub key: Option<usize>,
    /// The message counter of mode 7. It is proven unless the receiver has decrypted the message.
    pub counter: Option<u32>,
    /// The access number of the transport header.
    pub access: Option<u8>,
    /// The status of the transport header; zero without one.
    pub status: Status,
    content: Content,
}

/// Records are known to be readable to their end.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Content {
    /// The records of a full frame.
    Full(Vec<u8>),
    /// The records that a compact frame stands for.
    Rebuilt(Vec<u8>),
    /// The records that a maker's layout or cipher stands for.
    OfMaker(Vec<u8>),
    Format(Format),
    /// The frame ends behind its headers.
    Nothing,
}

impl Message {
    /// Of the plain `body` of a frame that would have the control information `kind` without its header.
    pub(super) fn of_standard(sender: Sender, kind: u8, body: Vec<u8>, formats: &Formats) -> Result<Self, Refusal> {
        let content = match kind {
            ci::NO_HEADER => Content::Full(readable(body)?),
            ci::COMPACT => Content::Rebuilt(readable(formats.expand(kind, &body).map_err(unexpanded)?.1)?),
            ci::FORMAT => Content::Format(Format::of(kind, &body).ok_or(Refusal::Layout)?),
            other => return Err(Refusal::Kind(other)),
        };
        Ok(Self::new(sender, content))
    }

    /// Of the records that a maker's layout stands for.
    pub(super) fn of_maker(sender: Sender, records: Vec<u8>) -> Result<Self, Refusal> {
        Ok(Self::new(sender, Content::OfMaker(readable(records)?)))
    }

    pub(super) const fn without_data(sender: Sender) -> Self {
        Self::new(sender, Content::Nothing)
    }

    /// Whether anything follows its headers: records or a format.
    pub const fn has_data(&self) -> bool {
        !matches!(self.content, Content::Nothing)
    }

    const fn new(sender: Sender, content: Content) -> Self {
        let (protection, status) = (Protection::Clear, Status(0));
        Self { sender, protection, key: None, counter: None, access: None, status, content }
    }

    pub(super) fn with_header(self, access: Option<u8>, status: Status, counter: Option<u32>) -> Self {
        Self { access, status, counter, ..self }
    }

    pub(super) fn protected(self, protection: Protection, key: Option<usize>) -> Self {
        Self { protection, key, ..self }
    }

    /// The bytes of its records, which no repeater changes; `None` for a format frame, or one without data.
    pub fn records(&self) -> Option<&[u8]> {
        match &self.content {
            Content::Full(records) | Content::Rebuilt(records) | Content::OfMaker(records) => Some(records),
            Content::Format(_) | Content::Nothing => None,
        }
    }

    /// Its records as a wired reply with a long header would have them; `None` for a format frame, or one without data.
    pub fn payload(&self) -> Option<Payload<'_>> {
        let Sender { id, manufacturer, version, medium } = self.sender;
        let (access, status) = (self.access.unwrap_or_default(), self.status);
        let header = Some(Header { id, manufacturer, version, medium, access, status });
        Some(Payload { header, status, ..Payload::parse(ci::NO_HEADER, self.records()?).ok()? })
    }

    /// Its values by the profile that fits; `None` for a format frame, or one without data.
    pub fn values(&self, profiles: &Choice<Profile>) -> Option<Values> {
        let telegrams = [self.payload()?];
        let mut values = values::of(&telegrams, profiles.for_telegrams(&telegrams));
        let reading = &mut values.decoded.reading;
        if matches!(self.content, Content::OfMaker(_)) && telegrams.iter().any(has_run_backwards) {
            reading.quality = reading.quality.with(Quality::IMPLAUSIBLE);
        }
        Some(values)
    }

    /// The format that a full frame or a format frame tells, for [`Formats::insert`].
    pub fn format(&self) -> Option<Format> {
        match &self.content {
            Content::Full(records) => Format::of(ci::NO_HEADER, records),
            Content::Rebuilt(_) | Content::OfMaker(_) | Content::Nothing => None,
            Content::Format(format) => Some(format.clone()),
        }
    }
}

/// Whether a register stands lower than it stood at a date. Makers' layouts and ciphers have no better check of their values.
fn has_run_backwards(payload: &Payload<'_>) -> bool {
    let number = |record: &Record<'_>| match record.value {
        Value::Number(amount) => amount.fixed().map(|fixed| fixed.value),
        _ => None,
    };
    [Meaning::Energy, Meaning::Volume].into_iter().any(|meaning| {
        let now = payload.records.iter().find(|record| record.is(meaning, Place::CURRENT)).and_then(number);
        let stored = payload
            .records
            .iter()
            .filter(|record| record.place.storage > 0 && record.is(meaning, at(record.place.storage)));
        now.is_some_and(|now| stored.filter_map(number).any(|then| then > now))
    })
}

/// `records` without stray bytes at their end, if all of them can be read.
fn readable(mut records: Vec<u8>) -> Result<Vec<u8>, RecordFault> {
    let fault = |records: &[u8]| Records::new(records, false).find_map(Result::err);
    let Some(first) = fault(&records) else { return Ok(records) };
    for _ in 0..MOST_STRAY {
        records.pop();
        if fault(&records).is_none() {
            return Ok(records);
        }
    }
    Err(first)
}

const fn unexpanded(fault: CompactFault) -> Refusal {
    match fault {
        CompactFault::Cut => Refusal::Truncated,
        CompactFault::UnknownFormat(signature) => Refusal::FormatUnknown(signature),
        CompactFault::Misfit(signature) => Refusal::FormatMisfit(signature),
    }
}
