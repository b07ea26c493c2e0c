//! Which profile reads a reply, and what would be stored of it.
//!
//! Replies that make one reading are taken together: M-Bus telegrams that announce another, and the replies to all reads of a
//! Modbus profile. The reading is shown with the last of them.

use protocol::api::admin::Value;
use protocol::detect::Frame;
use protocol::exchange::LineFault;
use protocol::mbus::frame::Frame as MbusFrame;
use protocol::meter::{Dialect, Measurement, Quality, Reading, ValveState};
use protocol::modbus::frame::Direction;
use protocol::profile::Catalogue;
use protocol::stored;
use protocol::telegram::Told;
use protocol::telegram::json::Json;

use crate::format::value_text;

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
    pub(super) fn add(&mut self, frame: &Frame, (fields, text): &mut Told) {
        let reading = match frame {
            Frame::Mbus(frame @ MbusFrame::Long { .. }) if !frame.is_from_master() => self.mbus(frame),
            Frame::Cjt188(frame) => self.decode(Dialect::Cjt188, &frame.encode_after(0)),
            Frame::Modbus(frame, Direction::Replies) => self.modbus(frame.encode()),
            Frame::Mbus(_) | Frame::Modbus(..) => None,
        };
        let Some(mut reading) = reading else { return };
        if !reading.measurements.iter().all(Measurement::is_plausible) {
            reading.quality = reading.quality.with(Quality::IMPLAUSIBLE);
        }
        fields.extend([("profile", Json::text(&reading.profile)), ("stored", json(&reading))]);
        text.push_str(&format!("\nprofile: {}\nstored:  {}", reading.profile, words(&reading)));
    }

    fn mbus(&mut self, frame: &MbusFrame) -> Option<Reading> {
        let alone = self.decode(Dialect::Mbus, &frame.encode())?;
        let earlier = std::mem::take(&mut self.replies).concat();
        let together = self.decode(Dialect::Mbus, &[earlier, frame.encode()].concat());
        let reading = together.filter(|together| together.identity == alone.identity).unwrap_or(alone);
        if reading.quality.has(Quality::INCOMPLETE) && reading.raw.len() < REPLIES_MAX * frame.encode().len() {
            self.replies.push(reading.raw.clone());
        }
        Some(reading)
    }

    fn modbus(&mut self, reply: Vec<u8>) -> Option<Reading> {
        self.replies.push(reply);
        let mut last = (0..self.replies.len()).rev().take(REPLIES_MAX).filter_map(|first| self.replies.get(first..));
        let reading = last.find_map(|replies| self.decode(Dialect::Modbus, &replies.concat()))?;
        self.replies.clear();
        Some(reading)
    }

    fn decode(&self, dialect: Dialect, raw: &[u8]) -> Option<Reading> {
        stored::decode(dialect, raw, self.profile, self.catalogue).ok()
    }
}

fn json(reading: &Reading) -> Json {
    let value = |Measurement { quantity, value }: &Measurement| {
        let (name, unit) = (Json::text(quantity.name()), Json::text(quantity.unit()));
        Json::Object(vec![("quantity", name), ("value", Json::number(value)), ("unit", unit)])
    };
    let missed = reading.lacks_main_register.then(|| LineFault::NoMainRegister.name());
    Json::Object(vec![
        ("values", Json::list(reading.measurements.iter().map(value))),
        ("valve", Json::maybe(reading.valve.map(ValveState::name), Json::text)),
        ("doubts", Json::list(reading.quality.words().into_iter().map(Json::text))),
        ("missed", Json::maybe(missed, Json::text)),
    ])
}

fn words(reading: &Reading) -> String {
    let value = |Measurement { quantity, value }: &Measurement| {
        value_text(&Value { quantity: quantity.name().to_owned(), value: *value, unit: quantity.unit().to_owned() })
    };
    let valve = reading.valve.map(|valve| format!("valve={}", valve.name()));
    let doubts = Some(reading.quality.words().join("+")).filter(|doubts| !doubts.is_empty());
    let parts =
        reading.measurements.iter().map(value).chain(valve).chain(doubts.map(|doubts| format!("doubts={doubts}")));
    let values = parts.collect::<Vec<_>>().join(", ");
    match (reading.lacks_main_register, values.as_str()) {
        (false, _) => values,
        (true, "") => "nothing: missed as no-main-register".to_owned(),
        (true, _) => format!("nothing: missed as no-main-register; the profile finds {values}"),
    }
}
