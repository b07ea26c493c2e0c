//! A supplier's list: a row for each meter, with its serial number and its keys.

use message_codes::Message;
use message_codes::coded;

use super::Collector;
use super::cell::{self, KeyDigits, Serial};
use super::columns::{self, Columns};
use super::heading::Role;
use super::rows::{self, Field, Row};
use crate::table::{self, column_letters};
use crate::{UPLOAD_LIMITS, place};

pub(super) fn read(file: &[u8], collector: &mut Collector) -> Result<(), Message> {
    let is_telling = |text: &str| Role::of(text) != Role::Unknown || KeyDigits::parse(text).is_some();
    let sheets = table::sheets(file, &is_telling, UPLOAD_LIMITS).map_err(without_cause)?;
    for sheet in sheets.iter().filter(|sheet| !sheet.is_hidden) {
        for block in rows::blocks(sheet)? {
            let Some(columns) = columns::find(&block, &sheet.name)? else { continue };
            block.rows.iter().try_for_each(|row| read_row(row, &columns, &sheet.name, collector))?;
        }
    }
    Ok(())
}

/// The libraries quote what they cannot parse.
fn without_cause(message: Message) -> Message {
    let general = table::damaged("it cannot be read to its end");
    if message.code == general.code { general } else { message }
}

fn read_row(row: &Row<'_>, columns: &Columns, sheet: &str, collector: &mut Collector) -> Result<(), Message> {
    let at = |column| (place(sheet, row.number), column_letters(column));
    let filled =
        || columns.keys.iter().filter_map(|column| row.get(*column)).filter(|field| !cell::means_no_key(field.text));
    let Some(mut serial) = row.get(columns.serial).and_then(|field| Serial::parse(field.text)) else {
        // Totals and notes have neither.
        let is_note = !row.has_key && filled().all(|field| KeyDigits::parse(field.text).is_none());
        let (row, column) = at(columns.serial);
        return if is_note { Ok(()) } else { Err(coded!(file::KeysSerialWrong { row, column })) };
    };
    serial.manufacturer = serial.manufacturer.or_else(|| cell::manufacturer(row.get(columns.manufacturer?)?.text));
    let keys: Vec<_> = filled().map(|field| key(field, || at(field.column))).collect::<Result<_, _>>()?;
    match columns.keys.first().filter(|_| keys.is_empty() && columns.has_stray_key(row)) {
        Some(column) => Err(no_key(at(*column))),
        None => collector.add(serial, &keys),
    }
}

fn key(field: &Field<'_>, at: impl Fn() -> (String, String)) -> Result<KeyDigits, Message> {
    if field.is_number || cell::is_rounded(field.text) {
        let (row, column) = at();
        return Err(coded!(file::KeysKeyRounded { row, column }));
    }
    KeyDigits::parse(field.text).ok_or_else(|| no_key(at()))
}

fn no_key((row, column): (String, String)) -> Message {
    coded!(file::KeysKeyWrong { row, column })
}
