//! A file that names meters. It may have other columns.

use api_messages::admin::RowError;
use message_codes::Message;
use message_codes::coded;

use crate::columns::METER_NAME;
use crate::table::{self, Choices, Column, Limits};

/// The most meters that a command can list by name.
pub const NAMES_MAX: usize = 10_000;

/// The names, and what was guessed or skipped. An error has a row if it is about one.
pub fn read(bytes: &[u8], limits: Limits) -> Result<(Vec<String>, Vec<Message>), Box<RowError>> {
    const COLUMNS: [Column; 1] = [METER_NAME];
    let limits = Limits { rows: NAMES_MAX, ..limits };
    let table = table::read(bytes, &COLUMNS, &Choices::default(), limits).map_err(|refusal| {
        let is_missing = refusal.message.code == "key-column-missing";
        RowError::from(if is_missing { coded!(file::NameColumnMissing) } else { refusal.message })
    })?;
    let mut names = Vec::new();
    for row in table.rows() {
        let fault = |message| RowError { sheet: row.sheet().to_string(), row: row.number(), ..RowError::from(message) };
        let name = row.cell(METER_NAME.name).unfolded().map_err(fault)?;
        names.extend((!name.is_empty()).then(|| name.to_owned()));
    }
    if names.is_empty() {
        return Err(Box::new(coded!(file::NoMeterNamed).into()));
    }
    Ok((names, table.notes.iter().filter(|note| note.code != "columns-ignored").cloned().collect()))
}
