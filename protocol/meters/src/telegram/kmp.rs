//! A KMP frame as JSON and as a table.

use super::fault::Fault;
use super::json::Json;
use super::{Told, hex};
use crate::kmp::frame::{Frame, GET_REGISTER, GET_SERIAL_NUMBER};
use crate::kmp::register::{self, Register, id};

/// Where the data begin.
const DATA_AT: usize = 3;

/// The fields of a frame, and its rows for people.
pub(super) fn told(frame: &Frame) -> Result<Told, Fault> {
    let direction = if frame.is_from_meter { "reply" } else { "request" };
    let mut fields = vec![
        ("protocol", Json::text("kmp")),
        ("address", Json::number(frame.address)),
        ("direction", Json::text(direction)),
        ("command", Json::number(frame.command)),
    ];
    let mut rows = vec![format!("kmp {direction}: {}", command_word(frame.command))];
    let cut_off = || Fault::new("undecodable", "its length does not fit what it says", DATA_AT);
    if frame.command == GET_REGISTER && frame.is_from_meter {
        let registers = register::replied(&frame.data).ok_or_else(cut_off)?;
        fields.push(("registers", Json::list(registers.iter().map(register_json))));
        rows.extend(registers.iter().map(|register| format!("{} {register}", heading(register.id))));
    } else if frame.command == GET_REGISTER {
        let ids = register::requested(&frame.data).ok_or_else(cut_off)?;
        fields.push(("registers", Json::list(ids.iter().map(|id| Json::Object(vec![("register", Json::number(id))])))));
        rows.extend(ids.iter().map(|id| heading(*id).trim_end().to_owned()));
    } else if let Some(number) = frame.serial_number() {
        fields.push(("serial_number", Json::text(format!("{number:08}"))));
        rows.push(format!("{number:08}"));
    } else if !frame.data.is_empty() {
        fields.push(("data", Json::text(hex(&frame.data))));
        rows.push(hex(&frame.data));
    }
    Ok((fields, rows.join("\n")))
}

pub(super) const fn command_word(command: u8) -> &'static str {
    match command {
        GET_SERIAL_NUMBER => "GetSerialNo",
        GET_REGISTER => "GetRegister",
        _ => "other",
    }
}

fn heading(register: u16) -> String {
    format!("{register:>5}  {:<18}", id::name(register).unwrap_or_default())
}

fn register_json(register: &Register) -> Json {
    Json::Object(vec![
        ("register", Json::number(register.id)),
        ("name", Json::maybe(id::name(register.id), Json::text)),
        ("value", Json::maybe(register.number(), |number| Json::number(number.exact()))),
        ("unit", Json::maybe(register.symbol(), Json::text)),
        ("unit_code", Json::number(register.unit)),
    ])
}
