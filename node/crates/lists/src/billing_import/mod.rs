//! Reads the files that billing imports: past [`readings`], [`households`] and [`weather`] (docs/reference/billing-files.md).

mod clock;
mod columns;
pub mod households;
pub mod readings;
#[cfg(test)]
mod tests;
mod units;
pub mod weather;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use protocol::api::admin::{ImportFileReply, PreviewRow, RowError};
use protocol::coded;
use protocol::codes::Message;

use crate::table::{self, Choices, Column, Limits, Row, Table};

pub const LIMITS: Limits = Limits { file_mib: 32, unpacked_mib: 512, rows: 1_000_000, cells: 8_000_000, text_mib: 128 };
/// Errors that are kept; all are counted.
const ERRORS_MAX: usize = 100;
const PREVIEW_ROWS: usize = 10;

#[derive(Debug, Clone)]
pub struct Options {
    pub choices: Choices,
    /// Of times without an offset, unless their heading names another.
    pub zone: TimeZone,
    /// Nothing was measured later.
    pub now: Timestamp,
}

/// What a file has. With any error, there are no items.
#[derive(Debug, Clone, PartialEq)]
pub struct Import<T> {
    pub items: Vec<T>,
    pub report: Report,
}

/// What the user is told about a file.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Report(ImportFileReply);

/// Where an item stands in its file.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct Origin {
    sheet: String,
    /// 0: the file as a whole.
    row: u32,
}

impl From<Row<'_>> for Origin {
    fn from(row: Row<'_>) -> Self {
        Self { sheet: row.sheet().to_owned(), row: row.number() }
    }
}

impl std::fmt::Display for Origin {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(&crate::place(&self.sheet, self.row))
    }
}

impl Origin {
    fn with(self, column: &str, message: Message) -> RowError {
        RowError { sheet: self.sheet, row: self.row, column: column.to_owned(), ..message.into() }
    }
}

impl Report {
    fn error(&mut self, origin: impl Into<Origin>, column: &str, message: Message) {
        self.0.error_count += 1;
        if self.0.errors.len() < ERRORS_MAX {
            self.0.errors.push(origin.into().with(column, message));
        }
    }

    const fn has_errors(&self) -> bool {
        self.0.error_count > 0
    }

    /// `stored` counts only without errors.
    pub fn reply(self, stored: usize) -> ImportFileReply {
        ImportFileReply { stored: if self.has_errors() { 0 } else { stored as u64 }, ..self.0 }
    }

    fn note(&mut self, origin: impl Into<Origin>, column: &str, message: Message) {
        self.0.notes.push(origin.into().with(column, message));
    }

    /// The value, or `None` after an error.
    fn check<T>(&mut self, row: Row<'_>, column: &str, read: Result<T, Message>) -> Option<T> {
        read.map_err(|message| self.error(row, column, message)).ok()
    }

    /// Whether each cell of the row belongs to one column.
    fn check_cells(&mut self, row: Row<'_>) -> bool {
        row.misplaced().into_iter().map(|(column, message)| self.error(row, &column, message)).count() == 0
    }

    fn preview<const N: usize>(&mut self, cells: impl FnOnce() -> [String; N]) {
        if self.0.preview.len() < PREVIEW_ROWS {
            self.0.preview.push(PreviewRow { cells: cells().into() });
        }
    }

    fn note_empty_rows(&mut self, empty: Tally<Row<'_>>) {
        if let Some(first) = empty.first {
            self.note(first, "", coded!(file::RowsWithoutValues { rows: empty.count }));
        }
    }
}

/// How often something was found, and the first of them.
#[derive(Debug, Clone, Copy)]
struct Tally<T> {
    first: Option<T>,
    count: u64,
}

impl<T> Tally<T> {
    const NONE: Self = Self { first: None, count: 0 };

    fn add(&mut self, found: T) {
        self.first.get_or_insert(found);
        self.count += 1;
    }
}

/// A kind of file.
struct Format {
    columns: &'static [Column],
    /// A file has one of them at least.
    values: &'static [&'static str],
    preview: &'static [&'static str],
}

impl Format {
    /// An error of `read` is about the file as a whole.
    fn read<T>(
        &self,
        bytes: &[u8],
        options: &Options,
        read: impl FnOnce(&Table, &mut Report) -> Result<Vec<T>, Message>,
    ) -> Import<T> {
        let preview_columns = self.preview.iter().map(|name| (*name).to_owned()).collect();
        let mut report = Report(ImportFileReply { preview_columns, ..ImportFileReply::default() });
        let table = self.table(bytes, &options.choices, &mut report);
        let items = table.and_then(|table| read(&table, &mut report)).and_then(|items| {
            if items.is_empty() && !report.has_errors() { Err(coded!(file::ValuesMissing)) } else { Ok(items) }
        });
        let items = items.map_err(|message| report.error(Origin::default(), "", message)).ok();
        Import { items: items.filter(|_| !report.has_errors()).unwrap_or_default(), report }
    }

    fn table(&self, bytes: &[u8], choices: &Choices, report: &mut Report) -> Result<Table, Message> {
        let table = table::read(bytes, self.columns, choices, LIMITS).map_err(|refusal| refusal.message)?;
        if !self.values.iter().any(|column| table.columns.contains(column)) {
            return Err(coded!(file::ValueColumnMissing {
                columns: self.values.join(", "),
                headings: table.all_headings()
            }));
        }
        report.0.rows = table.len() as u64;
        table.notes.iter().for_each(|note| report.note(Origin::default(), "", note.clone()));
        Ok(table)
    }
}

/// Checks the unit in the headings of a column that has only one.
fn check_heading_units(table: &Table, column: &Column, is_unit: fn(&str) -> bool, unit: &str) -> Result<(), Message> {
    let is_wrong = |heading: &&str| column.qualifier(heading).is_some_and(|named| !is_unit(named));
    let wrong = table.heading_rows().filter_map(|row| row.heading(column.name)).find(is_wrong);
    wrong.map_or(Ok(()), |heading| Err(units::unknown(heading, column.name, unit)))
}
