//! Which profile reads a reply, and what would be stored of it.
//!
//! Replies that make one reading are taken together: M-Bus telegrams that announce another, the replies to all reads of a
//! Modbus profile, and KMP replies until a quantity comes again. The reading is shown with the last of them.

use api_messages::admin::Value;
use client::format::value_text;
use meter_protocols::cjt188::frame::Frame as Cjt188Frame;
use meter_protocols::cjt188::layout::Layout;
use meter_protocols::cjt188::reading::in_layout;
use meter_protocols::decoded::Values;
use meter_protocols::detect::Frame;
use meter_protocols::en61107::message::Message;
use meter_protocols::exchange::LineFault;
use meter_protocols::kmp::frame::Frame as KmpFrame;
use meter_protocols::mbus::frame::Frame as MbusFrame;
use meter_protocols::modbus::frame::Direction;
use meter_protocols::profile::Catalogue;
use meter_protocols::stored;
use meter_protocols::telegram::json::Json;
use meter_protocols::telegram::{Told, stored as preview};
use metering_model::meter::{Dialect, Quality, Reading};

/// The most replies that make one reading.
const REPLIES_MAX: usize = 64;
const RECORDS_DIFFER: &str = "equal records differ: say in a profile which is meant, by the key occurrence";
const LAYOUT_GUESSED: &str = "layout A is a guess: compare it and --layout c with the meter's display, and give the meter a \
                              profile that names the layout, such as cjt188-water-layout-a or cjt188-water-layout-c";

#[derive(Debug)]
pub(super) struct StoredPreview<'a> {
    catalogue: &'a Catalogue,
    profile: Option<&'a str>,
    /// Takes the place of the layout that a CJ/T 188 profile names or detects.
    layout: Option<Layout>,
    /// The replies of a reading that is not complete yet.
    replies: Vec<Vec<u8>>,
}

impl<'a> StoredPreview<'a> {
    pub(super) const fn new(catalogue: &'a Catalogue, profile: Option<&'a str>, layout: Option<Layout>) -> Self {
        Self { catalogue, profile, layout, replies: Vec::new() }
    }

    /// Adds `profile` and `stored` to what is `told` of a reply with values.
    pub(super) fn add(&mut self, frame: &Frame, told: &mut Told) {
        let values = match frame {
            Frame::Mbus(frame @ MbusFrame::Long { .. }) if !frame.is_from_master() => self.mbus(frame),
            Frame::Cjt188(frame) => self.cjt188(frame),
            Frame::Modbus(frame, Direction::Replies) => self.modbus(frame.encode()),
            Frame::Kmp(frame) if frame.is_from_meter => self.kmp(frame),
            Frame::En61107(Message::Readout(readout)) => self.decode(Dialect::En61107, &readout.bytes),
            Frame::Mbus(_) | Frame::Modbus(..) | Frame::Kmp(_) | Frame::En61107(_) => None,
        };
        let Some(values) = values else { return };
        show(values, self.catalogue, told);
        if let Some(layout) = self.layout.filter(|_| matches!(frame, Frame::Cjt188(_))) {
            let layout = layout.name();
            told.1.push_str(&format!("\nhint:    a node stores this if the meter's profile has layout = \"{layout}\""));
        }
    }

    fn cjt188(&self, frame: &Cjt188Frame) -> Option<Values> {
        let Some(layout) = self.layout else { return self.decode(Dialect::Cjt188, &frame.encode_after(0)) };
        let profiles = self.catalogue.cjt188(self.profile).filter(|_| frame.is_from_meter())?;
        in_layout(frame, &profiles, layout).ok().map(Values::from)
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
pub(super) fn show(mut values: Values, catalogue: &Catalogue, (fields, text): &mut Told) {
    preview::flag_values(&mut values.decoded.reading);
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
        let is_cjt188 = catalogue.cjt188(Some(&reading.profile)).is_some();
        text.push_str(&format!("\nhint:    {}", if is_cjt188 { LAYOUT_GUESSED } else { RECORDS_DIFFER }));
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
