//! Which profile reads a reply, and what would be stored of it.
//!
//! Replies that make one reading are taken together: M-Bus telegrams that announce another, the replies to all reads of a
//! Modbus profile, and KMP replies until a quantity comes again. The reading is shown with the last of them.

use client::format::value_text;
use protocol::api::admin::Value;
use protocol::decoded::Values;
use protocol::detect::Frame;
use protocol::en61107::message::Message;
use protocol::exchange::LineFault;
use protocol::kmp::frame::Frame as KmpFrame;
use protocol::mbus::frame::Frame as MbusFrame;
use protocol::meter::{Dialect, Quality, Reading};
use protocol::modbus::frame::Direction;
use protocol::profile::Catalogue;
use protocol::stored;
use protocol::telegram::json::Json;
use protocol::telegram::{Told, stored as preview};

/// The most replies that make one reading.
const REPLIES_MAX: usize = 64;

#[derive(Debug)]
pub(super) struct StoredPreview<'a> {
    catalogue: &'a Catalogue,
    profile: Option<&'a str>,
    /// The replies of a reading that is not complete yet.
    replies: Vec<Vec<u8>>,
}

impl<'a> StoredPreview<'a> {
    pub(super) const fn new(catalogue: &'a Catalogue, profile: Option<&'a str>) -> Self {
        Self { catalogue, profile, replies: Vec::new() }
    }

    /// Adds `profile` and `stored` to what is `told` of a reply with values.
    pub(super) fn add(&mut self, frame: &Frame, told: &mut Told) {
        let values = match frame {
            Frame::Mbus(frame @ MbusFrame::Long { .. }) if !frame.is_from_master() => self.mbus(frame),
            Frame::Cjt188(frame) => self.decode(Dialect::Cjt188, &frame.encode_after(0)),
            Frame::Modbus(frame, Direction::Replies) => self.modbus(frame.encode()),
            Frame::Kmp(frame) if frame.is_from_meter => self.kmp(frame),
            Frame::En61107(Message::Readout(readout)) => self.decode(Dialect::En61107, &readout.bytes),
            Frame::Mbus(_) | Frame::Modbus(..) | Frame::Kmp(_) | Frame::En61107(_) => None,
        };
        if let Some(values) = values {
            show(values, told);
        }
    }

    fn mbus(&mut self, frame: &MbusFrame) -> Option<Values> {
        let alone = self.decode(Dialect::Mbus, &frame.encode())?;
        let earlier = std::mem::take(&mut self.replies).concat();
        let together = self.decode(Dialect::Mbus, &[earlier, frame.encode()].concat());
        let values = together
            .filter(|together| together.decoded.reading.identity == alone.decoded.reading.identity)
            .unwrap_or(alone);
        let reading = &values.decoded.reading;
        if reading.quality.has(Quality::INCOMPLETE) && reading.raw.len() < REPLIES_MAX * frame.encode().len() {
            self.replies.push(reading.raw.clone());
        }
        Some(values)
    }

    fn modbus(&mut self, reply: Vec<u8>) -> Option<Values> {
        self.replies.push(reply);
        let mut last = (0..self.replies.len()).rev().take(REPLIES_MAX).filter_map(|first| self.replies.get(first..));
        let values = last.find_map(|replies| self.decode(Dialect::Modbus, &replies.concat()))?;
        self.replies.clear();
        Some(values)
    }

    fn kmp(&mut self, reply: &KmpFrame) -> Option<Values> {
        let measured = |raw: &[u8]| self.decode(Dialect::Kmp, raw).map(|values| values.decoded.reading.measurements);
        let before = measured(&self.replies.concat()).unwrap_or_default();
        let now = measured(&reply.encode()).unwrap_or_default();
        let is_repeated = now.iter().any(|one| before.iter().any(|other| other.quantity == one.quantity));
        if is_repeated || self.replies.len() >= REPLIES_MAX {
            self.replies.clear();
        }
        self.replies.push(reply.encode());
        self.decode(Dialect::Kmp, &self.replies.concat())
    }

    fn decode(&self, dialect: Dialect, raw: &[u8]) -> Option<Values> {
        stored::values(dialect, raw, self.profile, self.catalogue).ok()
    }
}

/// Adds `profile` and `stored` to what is told of a telegram.
pub(super) fn show(mut values: Values, (fields, text): &mut Told) {
    preview::flag_implausible(&mut values.decoded.reading);
    let reading = &values.decoded.reading;
    fields.extend([("profile", Json::text(&reading.profile)), ("stored", preview::json(&values))]);
    text.push_str(&format!("\nprofile: {}\nstored:  {}", reading.profile, words(reading)));
    if let Some(at) = values.measured_at {
        text.push_str(&format!("\nas of:   {at} on the meter's clock; it sends no current values"));
    }
    for register in &values.decoded.unread {
        text.push_str(&format!("\nunread:  {register}"));
    }
    if reading.quality.has_any(Quality::AMBIGUITIES) {
        text.push_str("\nhint:    equal records differ: say in a profile which is meant, by the key occurrence");
    }
}

fn words(reading: &Reading) -> String {
    let value = |(quantity, value, unit): (&str, i64, &str)| {
        value_text(&Value { quantity: quantity.to_owned(), value, unit: unit.to_owned() })
    };
    let points = reading.points.iter().map(ToString::to_string);
    let valve = reading.valve.map(|valve| format!("valve={}", valve.name()));
    let doubts = Some(reading.quality.words().join("+")).filter(|doubts| !doubts.is_empty());
    let parts =
        reading.values().map(value).chain(points).chain(valve).chain(doubts.map(|doubts| format!("doubts={doubts}")));
    let values = parts.collect::<Vec<_>>().join(", ");
    match (LineFault::of_reading(reading).map(LineFault::name), values.as_str()) {
        (None, _) => values,
        (Some(reason), "") => format!("nothing: missed as {reason}"),
        (Some(reason), _) => format!("nothing: missed as {reason}; the profile finds {values}"),
    }
}
