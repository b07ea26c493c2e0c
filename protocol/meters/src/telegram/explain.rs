//! What each byte of a telegram is.
//!
//! ```text
//!   offset  bytes     what
//!        0  68        start
//!        1  3C        length 60
//! ```
//!
//! Every byte stands in exactly one part, in order, whether the telegram is sound or not.

mod cjt188;
mod modbus;
mod optical;

pub(super) use modbus::tcp_parts;

use super::json::Json;
use super::mbus::is_fixed;
use super::{front, hex, words};
use crate::bytes::Cursor;
use crate::cjt188::payload::Rules;
use crate::detect::{self, Frame};
use crate::mbus::frame::{self as mbus, ci};
use crate::mbus::kind;
use crate::mbus::payload::Payload;
use crate::mbus::record::{self, Record};
use crate::mbus::vif::{TextPlace, Vif};
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::Dialect;

/// Bytes with one meaning.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Part {
    pub offset: usize,
    pub bytes: Vec<u8>,
    pub what: Message,
    /// Whether a fault shows here; only [`super::broken`] says so.
    pub is_wrong: bool,
}

impl Part {
    pub fn new(offset: usize, bytes: &[u8], what: Message) -> Self {
        Self { offset, bytes: bytes.to_vec(), what, is_wrong: false }
    }

    pub fn json(&self) -> Json {
        Json::Object(vec![
            ("offset", Json::number(self.offset)),
            ("hex", Json::text(hex(&self.bytes))),
            ("what", Json::text(self.what.text.as_str())),
        ])
    }

    pub fn row(&self) -> String {
        format!("{:>5}  {:<24} {}", self.offset, hex(&self.bytes), self.what)
    }
}

/// Cuts bytes into parts, front to back.
struct Cutter<'a> {
    rest: Cursor<'a>,
    at: usize,
    parts: Vec<Part>,
}

impl Cutter<'_> {
    fn cut(&mut self, count: usize, what: Message) {
        let count = count.min(self.rest.rest().len());
        let bytes = self.rest.take(count).unwrap_or_default();
        if !bytes.is_empty() {
            self.parts.push(Part::new(self.at, bytes, what));
            self.at += count;
        }
    }

    fn left(&self) -> usize {
        self.rest.rest().len()
    }
}

/// The parts of one telegram that begins at `offset` of its line.
pub fn parts(bytes: &[u8], dialect: Option<Dialect>, rules: Rules<'_>, offset: usize) -> Vec<Part> {
    let mut cutter = Cutter { rest: Cursor::new(bytes), at: offset, parts: Vec::new() };
    cutter.cut(detect::preamble(bytes), coded!(telegram::Preamble));
    match front(bytes, dialect) {
        Ok((Frame::Mbus(frame), _)) => explain_mbus(&frame, &mut cutter),
        Ok((Frame::Cjt188(frame), _)) => cjt188::explain(&frame, rules, &mut cutter),
        Ok((Frame::Modbus(frame, direction), _)) => modbus::explain(&frame, direction, &mut cutter),
        Ok((Frame::Kmp(frame), _)) => optical::explain_kmp(&frame, &mut cutter),
        Ok((Frame::En61107(message), length)) => {
            optical::explain_en61107(&message, length - detect::preamble(bytes), &mut cutter);
        }
        Err(fault) => {
            let before = fault.offset.saturating_sub(cutter.at - offset);
            cutter.cut(before, coded!(telegram::PartNotRead));
            cutter.cut(1, coded!(telegram::Fault { code: fault.code, message: fault.message }));
        }
    }
    cutter.cut(bytes.len(), coded!(telegram::PartNotRead));
    cutter.parts
}

fn explain_mbus(frame: &mbus::Frame, cutter: &mut Cutter<'_>) {
    match frame {
        mbus::Frame::Ack => cutter.cut(1, coded!(telegram::Acknowledgement)),
        mbus::Frame::Short { control, address } => {
            cutter.cut(1, coded!(telegram::ShortStart));
            cutter.cut(1, coded!(telegram::Control { word: control_word(*control) }));
            cutter.cut(1, coded!(telegram::PrimaryAddress { address }));
            end(cutter);
        }
        mbus::Frame::Long { control, address, ci, data } => {
            cutter.cut(1, coded!(telegram::Start));
            cutter.cut(1, coded!(telegram::Length { length: data.len() + 3 }));
            cutter.cut(1, coded!(telegram::LengthAgain));
            cutter.cut(1, coded!(telegram::StartAgain));
            cutter.cut(1, coded!(telegram::Control { word: control_word(*control) }));
            cutter.cut(1, coded!(telegram::PrimaryAddress { address }));
            cutter.cut(1, coded!(telegram::Kind { kind: kind::name(*ci) }));
            explain_data(*ci, data, cutter);
            cutter.cut(cutter.left().saturating_sub(2), coded!(telegram::DataNotRead));
            end(cutter);
        }
    }
}

fn end(cutter: &mut Cutter<'_>) {
    cutter.cut(1, coded!(telegram::Checksum));
    cutter.cut(1, coded!(telegram::Stop));
}

const fn control_word(control: u8) -> &'static str {
    match control & mbus::control::KIND {
        mbus::control::SND_NKE => "link reset",
        0x43 => "data for the meter",
        0x4B => "request for data",
        0x4A => "request for alarms",
        mbus::control::RSP_UD => "data from the meter",
        _ => "other",
    }
}

fn explain_data(kind: u8, data: &[u8], cutter: &mut Cutter<'_>) {
    let payload = Payload::parse(kind, data).ok();
    match kind {
        ci::LONG_HEADER | ci::LONG_HEADER_MSB if data.len() >= Payload::header_length(kind) => {
            long_header(kind, data, cutter);
        }
        ci::SHORT_HEADER if data.len() >= 4 => {
            cutter.cut(1, coded!(telegram::AccessNumber));
            cutter.cut(1, coded!(telegram::Status));
            cutter.cut(2, coded!(telegram::Configuration));
        }
        ci::NO_HEADER => {}
        _ if is_fixed(kind) && payload.is_some() => return explain_fixed(payload.as_ref(), cutter),
        _ => return,
    }
    let records = payload.map(|payload| payload.records).unwrap_or_default();
    explain_records(data.get(Payload::header_length(kind)..).unwrap_or_default(), &records, cutter);
}

fn long_header(kind: u8, data: &[u8], cutter: &mut Cutter<'_>) {
    let header = crate::mbus::header::Header::decode(&mut Cursor::new(data));
    let Some(header) = header.map(|h| if kind == ci::LONG_HEADER_MSB { h.swapped() } else { h }) else { return };
    cutter.cut(4, coded!(telegram::IdentificationIs { number: format!("{:08X}", header.id) }));
    cutter.cut(2, coded!(telegram::Manufacturer { maker: words::manufacturer(header.manufacturer) }));
    cutter.cut(1, coded!(telegram::Version { version: header.version }));
    cutter.cut(1, coded!(telegram::Medium { medium: words::medium(header.medium) }));
    cutter.cut(1, coded!(telegram::AccessNumberIs { number: header.access }));
    cutter.cut(1, coded!(telegram::StatusIs { status: format!("{:02X}", header.status.0) }));
    cutter.cut(2, coded!(telegram::Signature));
}

fn explain_fixed(payload: Option<&Payload<'_>>, cutter: &mut Cutter<'_>) {
    cutter.cut(4, coded!(telegram::Identification));
    cutter.cut(1, coded!(telegram::AccessNumber));
    cutter.cut(1, coded!(telegram::Status));
    cutter.cut(1, coded!(telegram::CounterUnit { number: 1 }));
    cutter.cut(1, coded!(telegram::CounterUnit { number: 2 }));
    for record in payload.map(|payload| payload.records.as_slice()).unwrap_or_default() {
        cutter.cut(4, coded!(telegram::Counter { value: shown(record) }));
    }
}

fn explain_records(data: &[u8], records: &[Record<'_>], cutter: &mut Cutter<'_>) {
    let (mut at, mut records) = (0, records.iter());
    for part in record::parts(data) {
        let bytes = data.get(at..at + part.length()).unwrap_or_default();
        match part {
            record::Part::Filler => cutter.cut(1, coded!(telegram::Filler)),
            record::Part::Makers(length) => {
                let begin = match bytes.first() {
                    Some(0x1F) => coded!(telegram::MakersDataMore),
                    _ => coded!(telegram::MakersDataBegin),
                };
                cutter.cut(1, begin);
                cutter.cut(length, coded!(telegram::MakersData));
            }
            record::Part::Record { dif, vif, value } => {
                explain_dif(dif, bytes, cutter);
                explain_vif(bytes.get(dif..dif + vif).unwrap_or_default(), cutter);
                let length_byte = usize::from(bytes.first().is_some_and(|dif| dif & 0x0F == 0x0D));
                cutter.cut(length_byte, coded!(telegram::ValueLength));
                let what = records.next().map(|record| coded!(telegram::ValueIs { value: shown(record) }));
                let what = what.unwrap_or_else(|| coded!(telegram::Value));
                cutter.cut(value - length_byte, what);
            }
        }
        at += part.length();
    }
}

fn shown(record: &Record<'_>) -> String {
    let text = format!("{} {} {}", words::quantity(&record.name), record.value, record.unit);
    text.trim_end().to_owned()
}

fn explain_dif(count: usize, bytes: &[u8], cutter: &mut Cutter<'_>) {
    let first = bytes.first().copied().unwrap_or_default();
    let function = ["instantaneous", "maximum", "minimum", "error"].get(usize::from(first >> 4 & 3)).unwrap_or(&"");
    cutter.cut(1, coded!(telegram::Dif { function, coding: coding(first), storage: first >> 6 & 1 }));
    for byte in bytes.get(1..count).unwrap_or_default() {
        let (subunit, tariff, storage) = (byte >> 6 & 1, byte >> 4 & 3, byte & 0xF);
        cutter.cut(1, coded!(telegram::Dife { storage, tariff, subunit }));
    }
}

const fn coding(dif: u8) -> &'static str {
    match dif & 0x0F {
        0x0 => "no data",
        0x1 => "8 bit integer",
        0x2 => "16 bit integer",
        0x3 => "24 bit integer",
        0x4 => "32 bit integer",
        0x5 => "32 bit real",
        0x6 => "48 bit integer",
        0x7 => "64 bit integer",
        0x8 => "selection for readout",
        0x9 => "2 digit BCD",
        0xA => "4 digit BCD",
        0xB => "6 digit BCD",
        0xC => "8 digit BCD",
        0xD => "variable length",
        0xE => "12 digit BCD",
        _ => "special",
    }
}

fn explain_vif(block: &[u8], cutter: &mut Cutter<'_>) {
    match block {
        [0x7C | 0xFC, ..] => cutter.cut(block.len(), coded!(telegram::VifText)),
        [table @ (0xFB | 0xFD), _, ..] => {
            let name = if *table == 0xFB { "alternate" } else { "main" };
            cutter.cut(1, coded!(telegram::VifTable { table: name }));
            cutter.cut(1, coded!(telegram::Vife { meaning: quantity(block.get(..2).unwrap_or_default()) }));
            extensions(block, 2, cutter);
        }
        _ => {
            cutter.cut(1, coded!(telegram::Vif { quantity: quantity(block.get(..1).unwrap_or_default()) }));
            extensions(block, 1, cutter);
        }
    }
}

fn extensions(block: &[u8], first: usize, cutter: &mut Cutter<'_>) {
    for count in first..block.len() {
        let [before, with] = [count, count + 1].map(|count| ended(block.get(..count).unwrap_or_default()));
        let [before, with] = [prefix(&before), prefix(&with)];
        let what = match (before, with) {
            (Some(before), Some(with)) if with.notes.len() > before.notes.len() => {
                with.notes.last().map(|note| note.to_string()).unwrap_or_default()
            }
            (Some(before), Some(with)) if with.exp10 != before.exp10 => format!("x 10^{}", with.exp10 - before.exp10),
            _ => "extension".to_owned(),
        };
        cutter.cut(1, coded!(telegram::Vife { meaning: what }));
    }
}

fn quantity(block: &[u8]) -> String {
    let block = ended(block);
    let Some(vif) = prefix(&block) else { return "unknown".to_owned() };
    let unit = if vif.symbol.is_empty() { String::new() } else { format!(", 10^{} {}", vif.exp10, vif.symbol) };
    format!("{}{unit}", words::quantity(&vif.name))
}

/// The block as if its last byte here were its last.
fn ended(block: &[u8]) -> Vec<u8> {
    let Some((last, front)) = block.split_last() else { return Vec::new() };
    let last = if front.is_empty() || last & 0x80 != 0 { last & 0x7F } else { *last };
    [front, &[last]].concat()
}

fn prefix(block: &[u8]) -> Option<Vif<'_>> {
    Vif::read(&mut Cursor::new(block), TextPlace::Either).ok()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::cjt188::layout::Layout;

    proptest! {
        #[test]
        fn every_byte_stands_in_exactly_one_part(bytes in proptest::collection::vec(any::<u8>(), 0..300)) {
            let parts = parts(&bytes, None, Rules::default(), 0);
            let again: Vec<u8> = parts.iter().flat_map(|part| part.bytes.clone()).collect();
            prop_assert_eq!(again, bytes);
        }

        #[test]
        fn every_byte_of_a_cjt188_telegram_stands_in_exactly_one_part(
            control in any::<u8>(),
            di in prop_oneof![Just([0x90, 0x1F]), Just([0xD1, 0x21]), Just([0x02, 0x81]), Just([0xA0, 0x17]), any::<[u8; 2]>()],
            rest in proptest::collection::vec(any::<u8>(), 0..60),
        ) {
            let data = [&di[..], &[1], &rest].concat();
            let frame = crate::cjt188::frame::Frame { meter_type: 0x20, address: [0x11; 7], control, data };
            let bytes = frame.encode();
            for layout in [None, Some(Layout::A), Some(Layout::C)] {
                let parts = parts(&bytes, Some(Dialect::Cjt188), Rules::of_layout(layout), 0);
                let again: Vec<u8> = parts.iter().flat_map(|part| part.bytes.clone()).collect();
                prop_assert_eq!(&again, &bytes);
            }
        }

        #[test]
        fn every_byte_of_a_modbus_frame_stands_in_exactly_one_part(
            unit in 1_u8..=247,
            pdu in prop_oneof![
                Just(vec![3, 0, 0, 0, 10]), Just(vec![3, 4, 1, 2, 3, 4]), Just(vec![1, 1, 0xFF]), Just(vec![0x83, 2]),
                Just(vec![16, 0, 1, 0, 1, 2, 0xA, 0xB]), Just(vec![16, 0, 1, 0, 1]), Just(vec![5, 0, 1, 0xFF, 0]),
            ],
        ) {
            let bytes = crate::modbus::frame::Frame { unit, pdu }.encode();
            let parts = parts(&bytes, Some(Dialect::Modbus), Rules::default(), 0);
            let again: Vec<u8> = parts.iter().flat_map(|part| part.bytes.clone()).collect();
            prop_assert_eq!(again, bytes);
            prop_assert!(parts.last().is_some_and(|part| part.what.starts_with("CRC-16")));
        }

        #[test]
        fn every_byte_of_a_reply_stands_in_exactly_one_part(
            kind in prop_oneof![Just(0x72), Just(0x73), Just(0x78), Just(0x7A), Just(0x70)],
            data in proptest::collection::vec(any::<u8>(), 0..200),
        ) {
            let bytes = mbus::Frame::Long { control: 8, address: 1, ci: kind, data }.encode();
            let parts = parts(&bytes, Some(Dialect::Mbus), Rules::default(), 0);
            let again: Vec<u8> = parts.iter().flat_map(|part| part.bytes.clone()).collect();
            prop_assert_eq!(again, bytes);
        }
    }
}
