//! Reads the files that billing imports: past [`readings`], [`households`], [`flats`], [`accounts`], [`costs`], [`advances`] and [`weather`]
//! (docs/reference/billing-files.md).

pub mod accounts;
pub mod advances;
mod clock;
mod columns;
mod cost_details;
pub mod costs;
pub mod flats;
mod harmless;
pub mod households;
mod measures;
mod money;
mod quantities;
pub mod readings;
mod scale;
#[cfg(test)]
mod tests;
mod units;
pub mod weather;

use api_messages::admin::{ImportFileReply, PreviewRow, RowError};
use harmless::Subject;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use message_codes::Message;
use message_codes::coded;

use crate::table::{self, Choices, Column, Limits, Mark, Marks, Row, Table, shortened};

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
    /// `None`: the numbers of the file tell.
    pub decimal_mark: Option<Mark>,
}

impl Options {
    /// Whether the user has said which heading means the column.
    fn has_chosen(&self, column: &str) -> bool {
        self.choices.columns.iter().any(|(_, chosen)| table::key(chosen) == table::key(column))
    }

    /// `others` are the columns whose numbers are written like those of the one that is read.
    fn marks<'a>(&self, others: &'a [&'a str]) -> Marks<'a> {
        self.decimal_mark.map_or(Marks::Shown { others, is_measured: harmless::is_measured }, Marks::Given)
    }
}

/// As a request names it; `None` for an empty text.
pub fn decimal_mark(text: &str) -> Result<Option<Mark>, Message> {
    billing::choice("decimal mark", text, &[("", None), ("point", Some(Mark::Point)), ("comma", Some(Mark::Comma))])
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
        if self.has_errors() {
            ImportFileReply { ranges: Vec::new(), ..self.0 }
        } else {
            ImportFileReply { stored: stored as u64, ..self.0 }
        }
    }

    /// The user has to say whether `heading` means `column`. It is `shown` with what makes it doubtful.
    fn doubt(&mut self, heading: &str, shown: &str, column: &str) {
        self.error(Origin::default(), "", coded!(file::HeadingAdditionUnknown { heading: shortened(shown), column }));
        self.0.headings.iter_mut().for_each(|listed| listed.unexplained |= listed.text == heading);
    }

    fn range(&mut self, message: Message) {
        self.0.ranges.push(message.into());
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

    fn preview<C: IntoIterator<Item = String>>(&mut self, cells: impl FnOnce() -> C) {
        if self.0.preview.len() < PREVIEW_ROWS {
            self.0.preview.push(PreviewRow { cells: cells().into_iter().collect() });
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
    /// The columns that follow those of `preview`. Each is shown only if the file has it.
    further: &'static [&'static str],
    /// What its rows are about. `None`: hearth has written it, and all that it does not read is harmless.
    subject: fn(&Table) -> Option<Subject>,
}

impl Format {
    /// An error of `read` is about the file as a whole.
    fn read<T>(
        &self,
        bytes: &[u8],
        options: &Options,
        read: impl FnOnce(&Table, &mut Report) -> Result<Vec<T>, Message>,
    ) -> Import<T> {
        self.read_within(LIMITS, bytes, options, read)
    }

    fn read_within<T>(
        &self,
        limits: Limits,
        bytes: &[u8],
        options: &Options,
        read: impl FnOnce(&Table, &mut Report) -> Result<Vec<T>, Message>,
    ) -> Import<T> {
        let preview_columns = self.preview.iter().chain(self.further).map(|name| (*name).to_owned()).collect();
        let known_columns = self.columns.iter().map(|column| column.name.to_owned()).collect();
        let mut report = Report(ImportFileReply { preview_columns, known_columns, ..ImportFileReply::default() });
        let items = self.table(bytes, &options.choices, limits, &mut report).and_then(|table| {
            let items = read(&table, &mut report)?;
            self.drop_absent_columns(&table, &mut report.0);
            // Only now: an addition that is a wrong unit or zone has a better message.
            table.doubtful.iter().for_each(|(heading, column)| report.doubt(heading, heading, column));
            if items.is_empty() && !report.has_errors() { Err(coded!(file::ValuesMissing)) } else { Ok(items) }
        });
        let items = items.map_err(|message| report.error(Origin::default(), "", message)).ok();
        Import { items: items.filter(|_| !report.has_errors()).unwrap_or_default(), report }
    }

    fn drop_absent_columns(&self, table: &Table, reply: &mut ImportFileReply) {
        let absent = self.further.iter().enumerate().filter(|(_, column)| !table.columns.contains(column));
        for at in absent.rev().map(|(nth, _)| self.preview.len() + nth) {
            reply.preview_columns.remove(at);
            reply.preview.iter_mut().for_each(|row| drop(row.cells.remove(at)));
        }
    }

    fn table(&self, bytes: &[u8], choices: &Choices, limits: Limits, report: &mut Report) -> Result<Table, Message> {
        let mut table = table::read(bytes, self.columns, choices, limits).map_err(|refusal| {
            report.0.headings = refusal.outline.list_headings();
            refusal.message
        })?;
        let is_harmless = |subject| move |column: &table::Unread<'_>| harmless::is_harmless(column, subject);
        let unread = (self.subject)(&table).map_or(Ok(()), |subject| table.check_unread(is_harmless(subject)));
        report.0.headings = table.outline.list_headings();
        if !self.values.iter().any(|column| table.columns.contains(column)) {
            return Err(coded!(file::ValueColumnMissing {
                columns: self.values.join(", "),
                headings: table.all_headings()
            }));
        }
        unread.unwrap_or_else(|message| report.error(Origin::default(), "", message));
        report.0.rows = table.len() as u64;
        table.notes.iter().for_each(|note| report.note(Origin::default(), "", note.clone()));
        Ok(table)
    }
}

/// The least and the most.
fn extremes<T: Ord + Copy>(values: impl IntoIterator<Item = T>) -> Option<(T, T)> {
    values
        .into_iter()
        .map(|value| (value, value))
        .reduce(|(least, most), (value, _)| (least.min(value), most.max(value)))
}

/// Returns a cell of the preview: empty without a number.
fn with_unit(number: &str, unit: &str) -> String {
    if number.is_empty() { String::new() } else { format!("{number} {unit}").trim_end().to_owned() }
}
