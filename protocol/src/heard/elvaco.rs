//! A row of an Elvaco gateway's raw report: a wired reply from its C field on, without checksum and stop byte.
//!
//! ```text
//!   gateway;meter id;local time of the readout;telegram number;HEX
//! ```

use super::{Content, Heard, Reception, Refusal, Sender, Source, Time, text};
use crate::mbus::frame::{Frame, MOST_DATA, control};
use crate::mbus::payload;
use crate::meter::Address;

const FORM: &str = "the 5 columns of an Elvaco raw report";
const COLUMNS: usize = 5;

const fn is_reply(field: u8) -> bool {
    field & (0x80 | control::KIND) == control::RSP_UD
}

pub(super) fn has_form(line: &str) -> bool {
    let mut columns = line.split(';');
    let is_dated = columns.nth(2).and_then(Time::parse).is_some();
    let control = columns.nth(1).and_then(|telegram| u8::from_str_radix(telegram.get(..2)?, 16).ok());
    is_dated && control.is_some_and(is_reply) && columns.next().is_none()
}

/// Whether it names the columns of a report.
pub(super) fn is_heading(line: &str) -> bool {
    line.split(';').count() == COLUMNS && !line.contains(|sign: char| sign.is_ascii_digit())
}

pub(super) fn parse(line: &str) -> Result<Heard, Refusal> {
    let [gateway, meter, time, _number, telegram] = text::columns::<COLUMNS>(line, FORM)?;
    let bytes = text::bytes("the telegram", telegram)?;
    let reply =
        bytes.split_first_chunk().filter(|([control, _, _], data)| is_reply(*control) && data.len() <= MOST_DATA);
    let (&[control, address, ci], data) =
        reply.ok_or_else(|| Refusal::wrong("the telegram", telegram, "one M-Bus reply from its C field on"))?;
    let id = text::bytes("the meter", meter).ok().and_then(|bytes| bytes.try_into().ok()).map(u32::from_be_bytes);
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
