//! Reads a table from a file as people save it: CSV, XLSX, XLS or ODS. The caller says which [`Column`]s there may be.
//!
//! ```text
//!   bytes --> file: sheets of filled cells --> layout: headings and records of each --> Table --> Row --> Cell
//! ```
//!
//! What is left out is named in a note. What is damaged or ambiguous is refused. Messages about a file follow its name.

mod biff;
mod cell;
mod column;
mod decimal;
mod delimited;
mod file;
mod grid;
mod headings;
mod layout;
mod number_format;
mod numbers;
mod ods;
#[cfg(test)]
mod tests;
mod text;
mod time;
mod times;
#[cfg(test)]
mod value_tests;
mod xlsx;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

pub use cell::Cell;
pub use column::{Column, Fit, qualifier};
use encoding_rs::Encoding;
pub use grid::Limits;
use grid::{Entry, Merged, Sheet, column_letters};
use headings::Headings;
pub use headings::key;
use layout::Layout;
pub use numbers::Numbers;
use protocol::coded;
use protocol::codes::Message;
pub use text::{escape_for_import, escape_formula, fold, fold_all, shortened};
pub use times::{Moment, Times};

/// Names that one note lists.
const NAMED_MAX: usize = 20;

/// What the user says about a file.
#[derive(Debug, Clone, Default)]
pub struct Choices {
    pub encoding: Option<&'static Encoding>,
    /// Empty: all that are visible and have the table.
    pub sheets: Vec<String>,
    /// A heading and the name of its column; an empty name ignores it.
    pub columns: Vec<(String, String)>,
}

/// What a file has to choose from.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Outline {
    /// Of a CSV file.
    pub encoding: Option<&'static Encoding>,
    /// Those of a workbook that are not empty, and whether each is read.
    pub sheets: Vec<(String, bool)>,
    /// Each with its column, unless it is ignored.
    pub headings: Vec<(String, Option<&'static str>)>,
}

/// Why a file cannot be read as a table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    pub message: Message,
    pub outline: Outline,
}

#[derive(Debug)]
pub struct Table {
    pub outline: Outline,
    /// What was ignored or guessed.
    pub notes: Vec<Message>,
    /// Those that the file has.
    pub columns: Vec<&'static str>,
    parts: Vec<Part>,
}

/// The records of one sheet.
#[derive(Debug)]
struct Part {
    sheet: Sheet,
    /// In the order of the columns of the table.
    positions: Vec<u32>,
    /// In the same order.
    headings: Vec<String>,
    /// Its position among the parts.
    index: usize,
    last_column: u32,
    /// Columns within the table that have cells and no heading.
    unnamed: BTreeSet<u32>,
    records: Vec<Range<usize>>,
}

#[expect(clippy::result_large_err, reason = "called once for a file")]
pub fn read(bytes: &[u8], columns: &[Column], choices: &Choices, limits: Limits) -> Result<Table, Refusal> {
    let mut table = Table { outline: Outline::default(), notes: Vec::new(), columns: Vec::new(), parts: Vec::new() };
    match table.fill(bytes, columns, choices, limits) {
        Ok(()) => Ok(table),
        Err(message) => Err(Refusal { message, outline: table.outline }),
    }
}

/// `"a", "b" (+3)`
fn listed(names: impl IntoIterator<Item = String>) -> String {
    let mut names = names.into_iter();
    let shown = names.by_ref().take(NAMED_MAX).collect::<Vec<_>>().join(", ");
    match names.count() {
        0 => shown,
        more => format!("{shown} (+{more})"),
    }
}

/// The value that all have. `None` if they differ, or there is none.
fn unanimous<T: PartialEq>(mut values: impl Iterator<Item = T>) -> Option<T> {
    values.next().filter(|first| values.all(|value| value == *first))
}

fn quoted(text: &str) -> String {
    format!("\"{}\"", shortened(text))
}

impl Table {
    fn fill(&mut self, bytes: &[u8], columns: &[Column], choices: &Choices, limits: Limits) -> Result<(), Message> {
        let headings = Headings::new(columns, choices)?;
        let file = file::open(bytes, choices.encoding, &|text| headings.meaning(text).is_some(), limits)?;
        self.outline.encoding = file.encoding;
        self.notes.extend(file.note);
        let sheets = self.chosen_sheets(file.sheets, &choices.sheets)?;
        let sheets = sheets.into_iter().map(|sheet| (Layout::find(&sheet, &headings), sheet)).collect();
        let sheets = self.sheets_with_table(sheets, columns, choices)?;
        let needed = columns.iter().filter(|column| column.is_needed);
        let is_complete = needed.filter(|column| self.columns.contains(&column.name)).count() > 1;
        let mut left_out = Vec::new();
        for (layout, sheet) in sheets {
            let body = layout.body(&sheet, &headings, is_complete);
            let of_sheet = if sheet.name.is_empty() { String::new() } else { format!("{}!", sheet.name) };
            left_out.extend(body.left_out.iter().map(|(row, text)| format!("{of_sheet}{row} \"{text}\"")));
            let (positions, last_column): (Vec<_>, _) =
                (layout.positions().into_values().collect(), layout.last_column());
            let (headings, index) =
                (positions.iter().map(|column| layout.heading(*column)).collect(), self.parts.len());
            let entries = body.records.iter().filter_map(|range| sheet.entries().get(range.clone())).flatten();
            let is_unnamed = |column: &u32| *column < last_column && !layout.headings.contains_key(column);
            let unnamed = entries.map(|entry| entry.column).filter(is_unnamed).collect();
            self.parts.push(Part { sheet, positions, headings, index, last_column, unnamed, records: body.records });
        }
        self.note_ignored_columns();
        if !left_out.is_empty() {
            self.notes.push(coded!(file::RowsIgnored { rows: listed(left_out) }));
        }
        match (self.len(), limits.rows) {
            (rows, most) if rows <= most => Ok(()),
            (rows, most) => Err(coded!(file::LimitRows { rows, most })),
        }
    }

    fn chosen_sheets(&mut self, mut sheets: Vec<Sheet>, chosen: &[String]) -> Result<Vec<Sheet>, Message> {
        sheets.retain(|sheet| !sheet.entries().is_empty());
        let names = sheets.iter().map(|sheet| sheet.name.clone()).filter(|name| !name.is_empty());
        self.outline.sheets = names.map(|name| (name, false)).collect();
        let is_named = |sheet: &Sheet, name: &str| sheet.name.trim().to_lowercase() == name.trim().to_lowercase();
        if let Some(name) = chosen.iter().find(|name| !sheets.iter().any(|sheet| is_named(sheet, name))) {
            let known = listed(self.outline.sheets.iter().map(|(name, _)| quoted(name)));
            let sheets = if known.is_empty() { "none" } else { &known };
            return Err(coded!(file::SheetMissing { sheet: quoted(name), sheets }));
        }
        let is_chosen = |sheet: &Sheet| chosen.iter().any(|name| is_named(sheet, name));
        let (taken, others): (Vec<_>, _) =
            sheets.into_iter().partition(|sheet| if chosen.is_empty() { !sheet.is_hidden } else { is_chosen(sheet) });
        if chosen.is_empty() && !others.is_empty() {
            if taken.is_empty() {
                return Err(coded!(file::SheetsAllHidden));
            }
            let sheets = listed(others.iter().map(|sheet| quoted(&sheet.name)));
            self.notes.push(coded!(file::SheetsHidden { sheets }));
        }
        Ok(taken)
    }

    /// The sheet with the most columns says which the table has. Another one has the same, or is clearly about something else.
    fn sheets_with_table(
        &mut self,
        sheets: Vec<(Layout, Sheet)>,
        columns: &[Column],
        choices: &Choices,
    ) -> Result<Vec<(Layout, Sheet)>, Message> {
        let found =
            |layout: &Layout| layout.positions().into_keys().filter_map(|at| columns.get(at)).collect::<Vec<_>>();
        let names = |layout: &Layout| found(layout).iter().map(|column| column.name).collect::<Vec<_>>();
        let needed = |layout: &Layout| found(layout).iter().filter(|column| column.is_needed).count();
        let sure = |layout: &Layout| {
            columns
                .iter()
                .enumerate()
                .filter(|(at, column)| *at > 0 && column.is_needed && layout.surely_has(*at))
                .count()
        };
        let score = |layout: &Layout| {
            (layout.has_key(), needed(layout), sure(layout), found(layout).len(), layout.headings.len())
        };
        let best =
            sheets.iter().rev().max_by_key(|(layout, _)| score(layout)).ok_or_else(|| coded!(file::FileEmpty))?;
        let (best, best_name) = (best.0.clone(), best.1.name.clone());
        self.columns = names(&best);
        let is_complete = needed(&best) == columns.iter().filter(|column| column.is_needed).count();
        let is_other = |layout: &Layout| {
            let is_unlike = found(layout).len() == 1
                || is_complete && (needed(layout) == 1 || sure(layout) == 0 && sure(&best) > 0);
            let is_fragment = is_unlike && names(layout) != self.columns;
            best.has_key() && choices.sheets.is_empty() && (!layout.has_key() || is_fragment)
        };
        let (others, sheets): (Vec<_>, Vec<_>) = sheets.into_iter().partition(|(layout, _)| is_other(layout));
        self.describe(&sheets, columns);
        if let Some((heading, _)) = choices
            .columns
            .iter()
            .find(|(chosen, _)| !self.outline.headings.iter().any(|(heading, _)| key(heading) == key(chosen)))
        {
            return Err(coded!(file::HeadingMissing { heading: quoted(heading), headings: self.all_headings() }));
        }
        if let Some(first) = columns.first().filter(|_| !best.has_key()) {
            return Err(coded!(file::KeyColumnMissing { column: first.name, headings: self.all_headings() }));
        }
        for (layout, sheet) in &sheets {
            layout.check_unambiguous(columns)?;
            if names(layout) != self.columns {
                let one = format!("\"{best_name}\" ({})", self.columns.join(", "));
                let other = format!("\"{}\" ({})", sheet.name, names(layout).join(", "));
                return Err(coded!(file::SheetsDiffer { one, other }));
            }
        }
        if !others.is_empty() {
            let names = listed(others.iter().map(|(_, sheet)| quoted(&sheet.name)));
            self.notes.push(coded!(file::SheetsIgnored { sheets: names }));
        }
        Ok(sheets)
    }

    fn describe(&mut self, sheets: &[(Layout, Sheet)], columns: &[Column]) {
        for (name, is_read) in &mut self.outline.sheets {
            *is_read = sheets.iter().any(|(_, sheet)| sheet.name == *name);
        }
        let mut seen = BTreeSet::new();
        for (layout, _) in sheets {
            let read: BTreeMap<_, _> = layout.positions().into_iter().map(|(at, column)| (column, at)).collect();
            for (column, (heading, _)) in &layout.headings {
                let name = read.get(column).and_then(|at| columns.get(*at)).map(|column| column.name);
                if seen.insert((heading, name)) {
                    self.outline.headings.push((heading.clone(), name));
                }
            }
        }
    }

    pub(crate) fn all_headings(&self) -> String {
        listed(self.outline.headings.iter().map(|(heading, _)| quoted(heading)))
    }

    fn note_ignored_columns(&mut self) {
        let ignored = self.outline.headings.iter().filter(|(_, column)| column.is_none());
        let unnamed: BTreeSet<_> = self.parts.iter().flat_map(|part| &part.unnamed).collect();
        let names =
            listed(ignored.map(|(heading, _)| quoted(heading)).chain(unnamed.into_iter().copied().map(column_letters)));
        if !names.is_empty() {
            self.notes.push(coded!(file::ColumnsIgnored { columns: names }));
        }
    }

    /// The number of its records.
    #[expect(clippy::len_without_is_empty, reason = "nobody asks whether it is empty")]
    pub fn len(&self) -> usize {
        self.parts.iter().map(|part| part.records.len()).sum()
    }

    pub fn rows(&self) -> impl Iterator<Item = Row<'_>> {
        self.parts.iter().flat_map(move |part| part.records.iter().filter_map(move |range| self.row_of(part, range)))
    }

    /// By its position among the [`Self::rows`].
    pub fn row(&self, mut position: usize) -> Option<Row<'_>> {
        for part in &self.parts {
            match part.records.get(position) {
                Some(range) => return self.row_of(part, range),
                None => position -= part.records.len(),
            }
        }
        None
    }

    /// For each sheet a row without cells, which knows the headings.
    pub fn heading_rows(&self) -> impl Iterator<Item = Row<'_>> {
        self.parts.iter().map(|part| Row { columns: &self.columns, part, entries: &[] })
    }

    fn row_of<'a>(&'a self, part: &'a Part, entries: &Range<usize>) -> Option<Row<'a>> {
        Some(Row { columns: &self.columns, part, entries: part.sheet.entries().get(entries.clone())? })
    }
}

/// One record.
#[derive(Debug, Clone, Copy)]
pub struct Row<'a> {
    columns: &'a [&'static str],
    part: &'a Part,
    entries: &'a [Entry],
}

impl<'a> Row<'a> {
    /// Empty for a CSV file.
    pub fn sheet(self) -> &'a str {
        &self.part.sheet.name
    }

    /// Among the sheets that are read.
    pub const fn sheet_index(self) -> usize {
        self.part.index
    }

    /// As its sheet has it, with the unit from a row of units.
    pub fn heading(self, column: &str) -> Option<&'a str> {
        self.part.headings.get(self.columns.iter().position(|name| *name == column)?).map(String::as_str)
    }

    /// As a spreadsheet counts.
    pub fn number(self) -> u32 {
        self.entries.first().map_or(0, |entry| entry.row.saturating_add(1))
    }

    /// An empty one where the file has no such column.
    pub fn cell(self, column: &str) -> Cell<'a> {
        let position = self.columns.iter().position(|name| *name == column).and_then(|at| self.part.positions.get(at));
        let entry = position.and_then(|position| self.entries.iter().find(|entry| entry.column == *position));
        entry.map_or_else(|| Cell::literal(""), |entry| self.cell_of(entry))
    }

    fn cell_of(self, entry: &Entry) -> Cell<'a> {
        Cell { kind: entry.kind, displayed: self.part.sheet.displayed(entry), value: self.part.sheet.value(entry) }
    }

    /// Cells that do not belong to exactly one column: the column or its letters, and the message.
    pub fn misplaced(self) -> Vec<(String, Message)> {
        let place = |entry: &Entry| format!("{}{}", column_letters(entry.column), self.number());
        let shown = |entry: &Entry| shortened(&self.cell_of(entry).displayed());
        let read = self.columns.iter().zip(&self.part.positions);
        let merged = read.filter_map(|(column, position)| {
            let entry =
                self.entries.iter().find(|entry| entry.column == *position && entry.merged == Merged::Beside)?;
            Some(((*column).to_owned(), coded!(file::CellMerged { cell: place(entry), text: shown(entry) })))
        });
        let stray =
            self.entries.iter().find(|entry| entry.column > self.part.last_column && entry.merged == Merged::No);
        let stray = stray.map(|entry| {
            let (cell, text) = (place(entry), shown(entry));
            let message = match self.sheet() {
                "" => coded!(file::CellSurplus { cell, text }),
                _ => coded!(file::CellStray { cell, text }),
            };
            (column_letters(entry.column), message)
        });
        merged.chain(stray).collect()
    }
}
