//! A row of an Elvaco gateway's raw report: a wired reply from its C field on, without checksum and stop byte.
//!
//! ```text
//!   gateway;meter id;local time of the readout;telegram number;HEX
//! ```

use super::{Content, Heard, Reception, Refusal, Sender, Source, Time, text};
use crate::mbus::frame::{Frame, MOST_DATA, control};
use crate::mbus::payload;
use metering_model::meter::Address;

const FORM: &str = "the 5 columns of an Elvaco raw report";
const COLUMNS: usize = 5;

const fn is_reply(field: u8) -> bool {
    field & (0x80 | control::KIND) == control::RSP_UD
}

/// Whether it is a row or the heading of a report, raw or decoded.
pub(super) fn has_form(line: &str) -> bool {
    line.contains(';') && (is_raw(line) || meter(line).is_some() || is_named_heading(line))
}

fn is_raw(line: &str) -> bool {
    let mut columns = line.trim_end_matches(';').split(';');
    let is_dated = columns.nth(2).and_then(Time::parse).is_some();
    let is_hex = |telegram: &&str| !telegram.contains([',', '.']);
    let control = columns.nth(1).filter(is_hex).and_then(|telegram| u8::from_str_radix(telegram.get(..2)?, 16).ok());
    is_dated && control.is_some_and(is_reply) && columns.next().is_none()
}

/// The meter of a row of any report: its id stands before the time and the telegram's number, at most in the fourth column.
fn meter(line: &str) -> Option<&str> {
    let is_number = |column: &str| !column.is_empty() && column.bytes().all(|sign| sign.is_ascii_digit());
    let (_, rest) = line.split_once(';').filter(|(gateway, _)| is_number(gateway))?;
    let columns: Vec<_> = rest.split(';').take(5).collect();
    columns.windows(3).find_map(|three| match three {
        [id, time, number] if id.len() == 8 && Time::parse(time).is_some() && is_number(number) => Some(*id),
        _ => None,
    })
}

fn is_named_heading(line: &str) -> bool {
    line.trim_start_matches('#').starts_with("serial-number;")
}

/// Whether it names the columns of a report.
pub(super) fn is_heading(line: &str) -> bool {
    is_named_heading(line) || line.split(';').count() == COLUMNS && !line.contains(|sign: char| sign.is_ascii_digit())
}

pub(super) fn sender(line: &str) -> Option<Sender> {
    text::meter("the meter", meter(line).or_else(|| line.split(';').nth(1))?).ok()
}

pub(super) fn parse(line: &str) -> Result<Heard, Refusal> {
    if is_named_heading(line) {
        return Err(Refusal::NoPayload);
    }
    let line = line.trim_end_matches(';');
    if line.split(';').count() > COLUMNS || line.rsplit(';').next().is_some_and(|last| last.contains([',', '.'])) {
        return Err(Refusal::Decoded("choose a raw template for the gateway's report"));
    }
    let [gateway, meter, time, _number, telegram] = text::columns::<COLUMNS>(line, FORM)?;
    let bytes = text::bytes("the telegram", telegram)?;
    let reply =
        bytes.split_first_chunk().filter(|([control, _, _], data)| is_reply(*control) && data.len() <= MOST_DATA);
    let (&[control, address, ci], data) =
        reply.ok_or_else(|| Refusal::wrong("the telegram", telegram, "one M-Bus reply from its C field on"))?;
    let id = text::id("the meter", meter).ok();
    let sender = match (id, payload::sender(ci, data)) {
        (Some(id), Some(header)) if header.id == id => header.address(),
        (Some(id), None) => Address::MbusSecondary { id, manufacturer: 0xFFFF, version: 0xFF, medium: 0xFF },
        _ => return Err(Refusal::wrong("the meter", meter, "the 8 digits of the id in the telegram")),
    };
    Ok(Heard {
        source: Source::Elvaco,
        sender: Sender::Meter(sender),
        content: Content::Mbus(Frame::Long { control, address, ci, data: data.to_vec() }),
        heard_at: Time::Unknown,
        measured_at: text::time("the time", time)?,
        receptions: vec![Reception { gateway: Some(text::gateway("the gateway", gateway)?), ..Reception::default() }],
    })
}
