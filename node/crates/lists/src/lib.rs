//! Lists of lines and meters: the rows of a [`table`] as messages of an import, and back. The command line reads its files with
//! this, and a node those that the console uploads.
//!
//! The files of billing are in [`billing_import`] and [`billing_export`], findings in [`work_list`], and the keys of
//! radio meters in [`keys`]. Both the command line and a node write [`bill_report`], [`day_report`],
//! [`reading_export`] and [`command_export`].

pub mod bill_report;
pub mod billing_export;
pub mod billing_import;
mod columns;
pub mod command_export;
pub mod csv_writer;
pub mod day_report;
pub mod import_columns;
pub mod keys;
pub mod language;
pub mod local_time;
pub mod meter_names;
pub mod read_rate;
pub mod reading_export;
mod rows;
mod serial_day;
pub mod sheet;
pub mod table;
#[cfg(test)]
mod tests;
pub mod work_list;

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;

use api_messages::admin::{LineSpec, MeterSpec, RowError};
use message_codes::Message;
use message_codes::coded;
use rows::Row;

use crate::import_columns::{line_cells, meter_cells};
use crate::table::{Cell, Choices, Column, Limits, Refusal, Table};

/// Of a file on the command line.
pub const FILE_LIMITS: Limits =
    Limits { file_mib: 512, unpacked_mib: 4_096, rows: 2_000_000, cells: 40_000_000, text_mib: 1_024 };
/// Of a file that a node reads beside its own work.
pub const UPLOAD_LIMITS: Limits =
    Limits { file_mib: 32, unpacked_mib: 256, rows: 200_000, cells: 4_000_000, text_mib: 64 };
/// A list is not read further once it has so many faults.
const FAULTS_MAX: usize = 100_000;

/// What a list has: lines or meters.
pub trait Listed: Clone {
    const NOUN: &'static str;
    const COLUMNS: &'static [Column];

    fn read(row: &mut Row<'_>) -> Self;
    fn name(&self) -> &str;
    /// In the order of `COLUMNS`.
    fn cells(&self) -> Vec<String>;
}

impl Listed for LineSpec {
    const NOUN: &'static str = "line";
    const COLUMNS: &'static [Column] = &columns::LINES;

    fn read(row: &mut Row<'_>) -> Self {
        rows::read_line(row)
    }

    fn name(&self) -> &str {
        &self.name
    }

    fn cells(&self) -> Vec<String> {
        line_cells(self)
    }
}

impl Listed for MeterSpec {
    const NOUN: &'static str = "meter";
    const COLUMNS: &'static [Column] = &columns::METERS;

    fn read(row: &mut Row<'_>) -> Self {
        rows::read_meter(row)
    }

    fn name(&self) -> &str {
        &self.name
    }

    fn cells(&self) -> Vec<String> {
        meter_cells(self)
    }
}

#[derive(Debug, Clone, PartialEq)]
pub struct ListRow<T> {
    /// Empty for a CSV file.
    pub sheet: Arc<str>,
    /// As a spreadsheet counts.
    pub number: u32,
    pub item: T,
    pub faults: Vec<RowError>,
}

/// What a user has changed of a file in the console, by sheet and row: the cells by column, or `None` to leave the row out.
pub type Edits = HashMap<(String, u32), Option<HashMap<String, String>>>;

/// A list of lines or meters. Its unread columns are ignored, unless one may say what the list lacks.
#[expect(clippy::result_large_err, reason = "called once for a file")]
pub fn read(bytes: &[u8], columns: &[Column], choices: &Choices, limits: Limits) -> Result<Table, Refusal> {
    let mut table = table::read(bytes, columns, choices, limits)?;
    let lacking: Vec<_> = columns.iter().filter(|column| !table.columns.contains(&column.name)).collect();
    let unread = table.check_unread(|unread| !columns::may_matter(unread.heading, &lacking));
    match unread.and_then(|()| rows::check_units(&table)) {
        Ok(()) => Ok(table),
        Err(message) => Err(Refusal { message, outline: table.outline }),
    }
}

/// The rows of a table that was read with `T::COLUMNS`, each with its cells.
pub fn rows<'a, T: Listed>(
    table: &'a Table,
    edits: &'a Edits,
) -> impl Iterator<Item = (ListRow<T>, impl Fn(&str) -> Cell<'a>)> {
    let (mut sheet, mut first_rows, mut fault_count) = (Arc::<str>::from(""), HashMap::new(), 0);
    let kept = table.rows().filter_map(|row| match edits.get(&(row.sheet().to_owned(), row.number())) {
        Some(edited) => Some((row, Some(edited.as_ref()?))),
        None => Some((row, None)),
    });
    kept.map_while(move |(row, edited)| {
        if fault_count >= FAULTS_MAX {
            return None;
        }
        if *sheet != *row.sheet() {
            sheet = row.sheet().into();
        }
        let edit = move |column: &str| edited.and_then(|cells| cells.get(column));
        let cell = move |column: &str| edit(column).map_or_else(|| row.cell(column), |text| Cell::literal(text));
        let (item, mut faults) = read_row::<T>(&|column| cell(column));
        faults.extend(row.misplaced().into_iter().filter(|(column, _)| edit(column).is_none()));
        match first_rows.entry(item.name().to_owned()) {
            Entry::Vacant(first) => drop(first.insert(row)),
            Entry::Occupied(first) if !item.name().is_empty() => {
                let first = place(first.get().sheet(), first.get().number());
                faults.push(("name".to_owned(), coded!(row::NameTwice { name: item.name(), row: first })));
            }
            Entry::Occupied(_) => {}
        }
        fault_count += faults.len();
        let faults = faults.into_iter().map(|(column, message)| RowError {
            row: row.number(),
            sheet: row.sheet().to_owned(),
            column,
            ..message.into()
        });
        Some((ListRow { sheet: Arc::clone(&sheet), number: row.number(), item, faults: faults.collect() }, cell))
    })
}

/// With the column and the message of each fault.
pub fn read_row<'a, T: Listed>(cell: &'a dyn Fn(&str) -> Cell<'a>) -> (T, Vec<(String, Message)>) {
    let mut row = Row { cell, faults: Vec::new() };
    (T::read(&mut row), row.faults)
}

/// A row as spreadsheets name it: `5`, or `Building 3!5`.
pub fn place(sheet: &str, row: u32) -> String {
    if sheet.is_empty() { row.to_string() } else { format!("{sheet}!{row}") }
}

pub fn header<T: Listed>() -> Vec<String> {
    T::COLUMNS.iter().map(|column| column.name.to_owned()).collect()
}

/// The cells of an export, escaped so that an import reads them back unchanged.
pub fn export_cells<T: Listed>(item: &T, is_csv: bool) -> Vec<String> {
    let escaped = |(column, text): (&Column, String)| {
        table::escape_for_import(&text, matches!(column.name, "name" | "line"), is_csv).into_owned()
    };
    T::COLUMNS.iter().zip(item.cells()).map(escaped).collect()
}
