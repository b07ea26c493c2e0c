//! The filled cells of a sheet, whatever file they came from.
//!
//! Only filled cells take memory, and each is counted against the [`Limits`] before it is stored: a cell at XFD1048576 costs as
//! much as one at A1.

use std::ops::Range;

use message_codes::Message;
use message_codes::coded;

/// Columns of a sheet, as in Excel and LibreOffice.
pub const COLUMNS_MAX: u32 = 16_384;
const SHEETS_MAX: usize = 1_000;
/// Beyond the limit of rows and a quarter of it, a sheet may have so many rows for titles, headings and sums.
const OTHER_ROWS_MAX: usize = 1_000;

/// The size of what is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    pub file_mib: u64,
    /// Of all parts of a workbook, which is a ZIP archive.
    pub unpacked_mib: u64,
    /// Below the headings, in all sheets.
    pub rows: usize,
    /// Filled ones, in all sheets.
    pub cells: u64,
    /// Of the text in them. Below 4,096.
    pub text_mib: u64,
}

/// What a file has used of its limits.
#[derive(Debug)]
pub struct Budget {
    limits: Limits,
    sheets: usize,
    cells: u64,
    bytes: u64,
}

impl Budget {
    pub const fn new(limits: Limits) -> Self {
        Self { limits, sheets: 0, cells: 0, bytes: 0 }
    }

    /// Whether so many more cells would fit.
    pub fn check(&self, cells: u64) -> Result<(), Message> {
        match self.limits.cells {
            most if self.cells.saturating_add(cells) <= most => Ok(()),
            most => Err(coded!(file::LimitCells { most })),
        }
    }

    fn spend(&mut self, cells: u64, bytes_each: usize) -> Result<(), Message> {
        self.check(cells)?;
        self.cells += cells;
        self.bytes = self.bytes.saturating_add(cells.saturating_mul(bytes_each as u64));
        match self.limits.text_mib {
            most if self.bytes <= most << 20 => Ok(()),
            most => Err(coded!(file::LimitText { most })),
        }
    }

    pub fn sheet(&mut self, name: &str, is_hidden: bool) -> Result<Sheet, Message> {
        self.sheets += 1;
        if self.sheets > SHEETS_MAX {
            return Err(coded!(file::LimitSheets { most: SHEETS_MAX }));
        }
        Ok(Sheet { name: name.to_owned(), is_hidden, ..Sheet::default() })
    }
}

pub fn damaged(cause: impl std::fmt::Display) -> Message {
    coded!(file::FileDamaged { cause })
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Of a CSV file: a spreadsheet may have made a date or a number of it before it was saved.
    Untyped,
    Text,
    /// Typed into hearth itself: it means exactly what it says.
    Literal,
    Number,
    /// A date or a time. Its value is in days since 1899-12-30.
    Date,
    Error,
    /// A formula whose result is not in the file.
    Uncalculated,
}

/// Where a cell is in a merged area, whose first cell has the text of all.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Merged {
    No,
    Below,
    Beside,
}

/// Rows and columns count from 0.
#[derive(Debug, Clone, Copy)]
pub struct Entry {
    pub row: u32,
    pub column: u32,
    pub kind: Kind,
    pub merged: Merged,
    /// In the text of the sheet: what is displayed, and behind it the value.
    start: u32,
    length: u32,
    value_length: u16,
}

/// First and last row, first and last column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Area {
    pub rows: (u32, u32),
    pub columns: (u32, u32),
}

/// What a file says of one cell.
#[derive(Debug, Clone, PartialEq)]
pub struct Content<'a> {
    pub kind: Kind,
    pub displayed: std::borrow::Cow<'a, str>,
    /// Of a number or a date.
    pub value: Option<f64>,
}

impl<'a> Content<'a> {
    pub fn of(kind: Kind, displayed: impl Into<std::borrow::Cow<'a, str>>) -> Self {
        Self { kind, displayed: displayed.into(), value: None }
    }

    pub fn date(days: f64) -> Self {
        Self { value: Some(days), ..Self::of(Kind::Date, "") }
    }

    pub fn is_empty(&self) -> bool {
        matches!(self.kind, Kind::Untyped | Kind::Text) && trim(&self.displayed).is_empty()
    }
}

#[derive(Debug, Default)]
pub struct Sheet {
    /// Empty for a CSV file.
    pub name: String,
    pub is_hidden: bool,
    /// Whether it has so many more rows than a list may have that the rest is not read.
    pub is_cut: bool,
    /// Those that have a cell.
    filled_rows: usize,
    text: String,
    entries: Vec<Entry>,
}

impl Sheet {
    pub fn add(&mut self, budget: &mut Budget, row: u32, column: u32, content: &Content<'_>) -> Result<(), Message> {
        if self.is_cut || content.is_empty() {
            return Ok(());
        }
        self.filled_rows += usize::from(self.entries.last().is_none_or(|last| last.row < row));
        self.is_cut = self.filled_rows > budget.limits.rows + budget.limits.rows / 4 + OTHER_ROWS_MAX;
        if column >= COLUMNS_MAX {
            let row = u64::from(row) + 1;
            return Err(coded!(file::ColumnsTooMany { most: COLUMNS_MAX, row }));
        }
        let (displayed, value) = (trim(&content.displayed), content.value.map(|value| value.to_string()));
        let value = value.unwrap_or_default();
        budget.spend(1, displayed.len() + value.len())?;
        let (start, length, value_length) = (self.text.len() as u32, displayed.len() as u32, value.len() as u16);
        self.text.push_str(displayed);
        self.text.push_str(&value);
        self.entries.push(Entry { row, column, kind: content.kind, merged: Merged::No, start, length, value_length });
        Ok(())
    }

    /// Sorts the cells, and gives every cell of a merged area the content of its first one.
    pub fn finish(mut self, budget: &mut Budget, merged: &[Area]) -> Result<Self, Message> {
        let place = |entry: &Entry| (entry.row, entry.column);
        self.entries.sort_by_key(place);
        let last_row = self.entries.last().map_or(0, |entry| entry.row);
        let last_column = self.entries.iter().map(|entry| entry.column).max().unwrap_or_default();
        let mut covered = Vec::new();
        for &Area { rows: (top, bottom), columns: (left, right) } in merged {
            let first = self.entries.binary_search_by_key(&(top, left), place).ok();
            let Some(first) = first.and_then(|at| self.entries.get(at)) else { continue };
            let (bottom, right) = (bottom.clamp(top, last_row), right.clamp(left, last_column));
            budget.spend((u64::from(bottom - top) + 1) * (u64::from(right - left) + 1) - 1, first.length as usize)?;
            let places = (top..=bottom).flat_map(|row| (left..=right).map(move |column| (row, column)));
            covered.extend(places.skip(1).map(|(row, column)| Entry {
                row,
                column,
                merged: if column == left { Merged::Below } else { Merged::Beside },
                ..*first
            }));
        }
        if !covered.is_empty() {
            // What a merged area hides is not displayed, and the stable sort keeps it behind what is.
            covered.append(&mut self.entries);
            covered.sort_by_key(place);
            self.entries = covered;
        }
        self.entries.dedup_by_key(|entry| place(entry));
        Ok(self)
    }

    /// Refuses a sheet that was not read to its end.
    pub fn check_whole(&self, limits: Limits) -> Result<(), Message> {
        if self.is_cut { Err(coded!(file::LimitRowsUnread { most: limits.rows })) } else { Ok(()) }
    }

    /// By row and column.
    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// Those that are not empty.
    pub fn rows(&self) -> impl Iterator<Item = &[Entry]> {
        self.entries.chunk_by(|one, other| one.row == other.row)
    }

    /// Those of `rows` that are not empty, each with its place among the entries.
    pub fn rows_within(&self, rows: Range<u32>) -> impl Iterator<Item = (Range<usize>, &[Entry])> {
        let [mut start, end] = [rows.start, rows.end].map(|row| self.entries.partition_point(|entry| entry.row < row));
        self.entries.get(start..end).unwrap_or_default().chunk_by(|one, other| one.row == other.row).map(move |row| {
            start += row.len();
            (start - row.len()..start, row)
        })
    }

    pub fn displayed(&self, entry: &Entry) -> &str {
        let start = entry.start as usize;
        self.text.get(start..start + entry.length as usize).unwrap_or_default()
    }

    /// Of a number or a date, with all its digits.
    pub fn value(&self, entry: &Entry) -> &str {
        let start = entry.start as usize + entry.length as usize;
        self.text.get(start..start + usize::from(entry.value_length)).unwrap_or_default()
    }
}

/// Without white space and invisible marks around it, which come with text that is copied from pages and chats.
pub fn trim(text: &str) -> &str {
    let is_invisible = |c| matches!(c, '\u{200B}'..='\u{200F}' | '\u{202A}'..='\u{202E}' | '\u{2060}' | '\u{FEFF}');
    text.trim_matches(|c: char| c.is_whitespace() || is_invisible(c))
}

/// `A` for 0, `XFD` for the last.
pub fn column_letters(column: u32) -> String {
    let letter = char::from(b'A' + (column % 26) as u8);
    match column / 26 {
        0 => letter.to_string(),
        before => format!("{}{letter}", column_letters(before - 1)),
    }
}
