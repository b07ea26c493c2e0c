//! What each byte of a CJ/T 188 telegram is: every byte is in exactly one part, in order.

use super::super::cjt188::{answers_write, valve_order};
use super::{Cutter, end};
use crate::cjt188::body::{Body, Heat, Prices, Total, Water};
use crate::cjt188::control;
use crate::cjt188::frame::Frame;
use crate::cjt188::identifier::{self, Lead, di};
use crate::cjt188::layout::{Layout, Part};
use crate::cjt188::payload::{Current, Data, Past, Rules};
use crate::cjt188::position::Position;
use crate::cjt188::readout::Readout;
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::Address;

const HEAT: [&str; 8] = [
    "settlement or cooling energy",
    "energy",
    "power",
    "flow",
    "volume",
    "supply temperature",
    "return temperature",
    "operating hours",
];
const WATER: [&str; 2] = ["volume", "volume at the settlement day"];
const PRICES: [&str; 5] = ["price 1", "up to which price 1 holds", "price 2", "up to which price 2 holds", "price 3"];

pub(super) fn explain(frame: &Frame, rules: Rules<'_>, cutter: &mut Cutter<'_>) {
    cutter.cut(1, coded!(telegram::Start));
    cutter.cut(1, coded!(telegram::MeterType { r#type: kind_word(frame.meter_type) }));
    cutter.cut(7, coded!(telegram::AddressIs { address: Address::Cjt188(frame.address) }));
    let word = control::word(frame.control);
    let control = if frame.is_from_meter() {
        coded!(telegram::ControlAnswer { word })
    } else {
        coded!(telegram::ControlRequest { word })
    };
    cutter.cut(1, control);
    cutter.cut(1, coded!(telegram::Length { length: frame.data.len() }));
    match Lead::of(frame) {
        _ if frame.is_refusal() => refusal(frame.data.len(), cutter),
        Some((lead, rest)) => data(frame, lead, rest, rules, cutter),
        None => {}
    }
    cutter.cut(cutter.left().saturating_sub(2), coded!(telegram::Data));
    end(cutter);
}

fn refusal(length: usize, cutter: &mut Cutter<'_>) {
    cutter.cut(length.min(1), coded!(telegram::Serial));
    cutter.cut(length.saturating_sub(1), coded!(telegram::RefusalStatus));
}

fn data(frame: &Frame, lead: Lead, rest: &[u8], rules: Rules<'_>, cutter: &mut Cutter<'_>) {
    let (code, _) = identifier::resolve(lead.di);
    let own = rules.own_data.filter(|read| read.body(frame).is_ok());
    let is_read = own.is_none() && frame.control == control::FROM_METER | control::READ;
    let current = Current::read_as(frame, rules).ok().filter(|_| is_read);
    let past = Past::read_as(frame, rules).ok().filter(|_| is_read);
    let meant = if current.is_some() { di::CURRENT } else { code };
    let name = identifier::name(meant).unwrap_or("a maker's own data");
    let (meaning, serial) = match current.as_ref().map(|current| current.layout) {
        Some(Layout::E) => (format!("{name}, 33h added"), coded!(telegram::SerialNumberVeiled)),
        _ => (name.to_owned(), coded!(telegram::SerialNumber)),
    };
    cutter.cut(2, coded!(telegram::DataIdentifier { number: format!("{meant:04X}"), meaning }));
    cutter.cut(1, serial);
    if let Some(read) = own {
        return own_data(read, rest.len(), rules.position, cutter);
    }
    match (current, past) {
        (Some(Current { data: Data::Heat(_) | Data::Binary(_), layout, .. }), _) => {
            parts::<Heat>(&HEAT, layout, rules, cutter);
        }
        (Some(Current { data: Data::Water(_), layout, .. }), _) => parts::<Water>(&WATER, layout, rules, cutter),
        (Some(Current { data: Data::Volume(..), layout, .. }), _) => {
            match rest.len() {
                7 => parts::<Total>(&WATER, layout, rules, cutter),
                _ => cutter.cut(4, digits(WATER[0], layout)),
            }
            cutter.cut(2, status(rules));
        }
        (_, Some(past)) => {
            parts::<Total>(&[&format!("total {} month(s) back", past.month)], past.layout, rules, cutter);
        }
        _ => setting(code, frame, rest, rules, cutter),
    }
}

/// The `length` bytes of a maker's own data. Of values that overlap, the first is named.
fn own_data(read: &Readout, length: usize, position: Option<&Position>, cutter: &mut Cutter<'_>) {
    let mut spans = Vec::from_iter(read.spans());
    if let Some(Position::Byte(byte)) = position {
        spans.push((byte.at, 1, "valve"));
    }
    spans.sort_by_key(|(at, ..)| *at);
    let mut done = 0;
    for (at, bytes, quantity) in spans {
        let Some(gap) = usize::from(at).checked_sub(done) else { continue };
        cutter.cut(gap, coded!(telegram::OwnData));
        cutter.cut(bytes, coded!(telegram::CodedByProfile { quantity }));
        done += gap + bytes;
    }
    cutter.cut(length.saturating_sub(done), coded!(telegram::OwnData));
}

fn status(rules: Rules<'_>) -> Message {
    if rules.has_valve_in_status() { coded!(telegram::ValveStatus) } else { coded!(telegram::Status) }
}

/// Data whose parts have no layout of their own to be recognised by.
fn setting(code: u16, frame: &Frame, rest: &[u8], rules: Rules<'_>, cutter: &mut Cutter<'_>) {
    let is_answer = frame.is_from_meter();
    let layout = rules.layout;
    match (code, rest) {
        (di::VALVE, [order]) if !is_answer => {
            cutter.cut(1, coded!(telegram::ValveOrder { order: valve_order(*order) }));
        }
        (di::VALVE | di::SET_BASE, [_, _]) if answers_write(frame) => cutter.cut(2, status(rules)),
        (di::SETTLEMENT_DAY | di::READING_DAY | di::SET_SETTLEMENT_DAY | di::SET_READING_DAY, [_]) => {
            cutter.cut(1, coded!(telegram::DayOfMonth));
        }
        (di::KEY_VERSION, [_]) => cutter.cut(1, coded!(telegram::KeyVersion)),
        (di::ADDRESS | di::SET_ADDRESS, [_, _, _, _, _, _, _]) => {
            cutter.cut(7, coded!(telegram::AddressBytes));
        }
        (di::SET_CLOCK, [_, _, _, _, _, _, _]) => cutter.cut(7, coded!(telegram::Clock { coding: "BCD" })),
        (di::PRICES, _) if is_answer && layout.is_some() => {
            parts::<Prices>(&PRICES, layout.unwrap_or(Layout::A), rules, cutter);
        }
        _ if identifier::name(code).is_none() => cutter.cut(rest.len(), coded!(telegram::OwnData)),
        _ => {}
    }
}

const fn kind_word(kind: u8) -> &'static str {
    match kind {
        0x10 => "cold water meter",
        0x11 => "hot water meter",
        0x12 => "drinking water meter",
        0x13 => "reclaimed water meter",
        0x14..=0x1F => "water meter",
        0x20 => "heat meter",
        0x21 => "cooling meter",
        0x22 => "heat and cooling meter",
        0x23..=0x2F => "heat or cooling meter",
        0x30..=0x3F => "gas meter",
        0xAA => "any meter",
        _ => "other meter",
    }
}

const fn byte_order(layout: Layout) -> &'static str {
    match layout {
        Layout::C => "BCD high byte first",
        Layout::E => "BCD low byte first, 33h added",
        Layout::A | Layout::B => "BCD low byte first",
        Layout::D => "coded as the profile says",
    }
}

fn digits(quantity: &str, layout: Layout) -> Message {
    match layout {
        Layout::C => coded!(telegram::BcdHighFirst { quantity }),
        Layout::E => coded!(telegram::BcdVeiled { quantity }),
        Layout::A | Layout::B => coded!(telegram::BcdLowFirst { quantity }),
        Layout::D => coded!(telegram::CodedByProfile { quantity }),
    }
}

/// The parts of data in a layout; `names` are those of the values and numbers in their order.
fn parts<B: Body>(names: &[&str], layout: Layout, rules: Rules<'_>, cutter: &mut Cutter<'_>) {
    let clock = if layout == Layout::D { Layout::A } else { layout };
    let mut names = names.iter();
    for part in B::SHAPE {
        match part {
            Part::Clock => cutter.cut(7, coded!(telegram::Clock { coding: byte_order(clock) })),
            Part::Status => cutter.cut(2, status(rules)),
            Part::Short => cutter.cut(3, digits(names.next().unwrap_or(&"number"), layout)),
            Part::Value => {
                let name = names.next().unwrap_or(&"value");
                let digits = (4, digits(name, layout));
                let unit = (1, coded!(telegram::UnitOf { quantity: name }));
                let is_unit_first = matches!(layout, Layout::B | Layout::E);
                let both = if is_unit_first { [unit, digits] } else { [digits, unit] };
                both.into_iter().for_each(|(length, what)| cutter.cut(length, what));
            }
        }
    }
}
