//! The section `[read]` of a profile: how a model is asked for its values, and where they stand in a maker's own data.

use serde::Deserialize;

use super::command::{Command, Reply};
use super::fault::PayloadFault;
use super::frame::Frame;
use super::identifier::{self, Lead};
use crate::decoded::Decoded;
use crate::found::Found;
use crate::main_register;
use crate::offsets::condition::{self, State};
use crate::offsets::field::{self, Field};
use crate::offsets::point::{self, Point};
use metering_model::meter::{ExtraQuantity, PointDescription};

/// How a model is read.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Readout {
    pub(super) request: Command,
    #[serde(default)]
    pub(super) reply: Reply,
    /// Their offsets count from the byte behind SER.
    #[serde(default)]
    fields: Vec<Field>,
    #[serde(default)]
    points: Vec<Point>,
    /// What the device reports of itself.
    #[serde(default)]
    status: Vec<State>,
}

impl Readout {
    /// The bytes behind DI and SER, if `frame` is the reply that counts.
    pub(crate) fn body<'f>(&self, frame: &'f Frame) -> Result<&'f [u8], PayloadFault> {
        let (lead, _) = Lead::of(frame).ok_or(PayloadFault::NoLead)?;
        let other = PayloadFault::OtherData(identifier::resolve(lead.di).0);
        let body = self.reply.header(&self.request).body(frame).ok_or(other)?;
        self.reply.check(body).map(|()| body)
    }

    /// Whether it names anything at an offset.
    pub(super) const fn has_offsets(&self) -> bool {
        !(self.fields.is_empty() && self.points.is_empty() && self.status.is_empty())
    }

    /// Its named points.
    pub(crate) fn points(&self) -> impl Iterator<Item = &PointDescription> {
        self.points.iter().map(|point| &point.description)
    }

    pub(super) fn tells_percent(&self) -> bool {
        self.fields.iter().any(|field| field.name() == ExtraQuantity::ValvePercent.name())
    }

    /// The offset, the length and the name of each value.
    pub(crate) fn spans(&self) -> impl Iterator<Item = (u8, usize, &str)> {
        let points = self.points.iter().map(|point| (point.at, point.coding.length(), point.description.name.as_str()));
        self.fields.iter().map(|field| (field.at, field.coding.length(), field.name())).chain(points)
    }

    /// The values in `body`, by the profile of this name.
    pub(super) fn values(&self, profile: &str, body: &[u8]) -> Decoded {
        let mut found = Found::default();
        self.fields.iter().for_each(|field| field.read(body, &mut found));
        found.doubt(condition::quality(&self.status, None, body));
        let reads = |quantity| self.fields.iter().any(|field| field.is_of(quantity));
        let mut decoded = condition::with_error_word(found.finish(profile, reads), None).decoded;
        let reading = &mut decoded.reading;
        reading.points = self.points.iter().map(|point| point.read(body)).collect();
        // A valve may have nothing but its position to tell.
        reading.lacks_main_register = main_register::is_missing(main_register::ENERGIES, reads, &reading.measurements);
        reading.valve_percent = reading.extra(ExtraQuantity::ValvePercent).and_then(|percent| percent.try_into().ok());
        decoded
    }

    /// Why no device can be read so.
    pub(super) fn fault(&self) -> Option<String> {
        let of_request = self.request.fault(false).map(|fault| format!("request: {fault}"));
        let of_reply = || self.reply.fault().map(|fault| format!("reply: {fault}"));
        let of_offsets = || {
            let length = self.reply.length?;
            field::fault(&self.fields, length)
                .or_else(|| point::fault(&self.points, length))
                .or_else(|| condition::fault(&self.status, Some(length), false))
        };
        of_request.or_else(of_reply).or_else(of_offsets)
    }
}
