//! A row of headings, with a second row of headings or of units, and which of the rows below it are records.
//!
//! ```text
//!   Meters of station S1             a title: above the headings
//!   Name    Line   Address   Remark  the row with the most known headings
//!   M1      L1     17                a record
//!   Total          1                 totals
//!   Checked by Li                    a footnote: one cell, set apart, with no record behind it
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use message_codes::Message;
use message_codes::coded;

use super::Column;
use super::delimited::other_splits;
use super::grid::{Entry, Kind, Merged, Sheet, column_letters};
use super::headings::{Headings, Meaning, Rank, key};
use super::text::{is_totals_label, shortened};
use super::unit::is_common;

/// Filled rows at the top of a sheet that may be its headings.
const HEADING_ROWS: usize = 100;
/// What a row of units may have without brackets, beside the common units.
const UNITS: [&str; 14] = ["-", "s", "ms", "min", "h", "bit/s", "bps", "秒", "毫秒", "L", "K", "W", "t", "g"];

#[derive(Debug, Clone, Default)]
pub struct Layout {
    /// By the column of the sheet, with what each means.
    pub headings: BTreeMap<u32, (String, Option<Meaning>)>,
    /// From a row of units, by the column of the sheet.
    units: BTreeMap<u32, String>,
    /// The columns of the table of which a sheet needs one.
    keys: Vec<usize>,
    /// Columns of the sheet that have the units of a column that is not read.
    pub idle_units: BTreeSet<u32>,
    pub first_row: u32,
    /// The last row of the headings.
    pub row: u32,
}

/// The rows below the headings.
#[derive(Debug, Default)]
pub struct Body {
    /// Of the entries of the sheet.
    pub records: Vec<Range<usize>>,
    /// Titles and notes.
    pub asides: Vec<Range<usize>>,
    /// Totals and notes: the row, counted from 1, and its first cell.
    pub left_out: Vec<(u32, String)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum RowKind {
    Record,
    /// Some of the headings again, or a number in a column that is not read.
    Blank,
    /// Merged across the columns, or with text only in those that are not read.
    Note,
    Totals,
    /// One cell, where a record needs several.
    Lone,
}

impl Layout {
    /// Without any known heading it is the widest row, so that the user can say what its cells mean.
    pub fn find(sheet: &Sheet, headings: &Headings<'_>) -> Self {
        let rows = sheet.rows().take(HEADING_ROWS).map(|row| Self::of_row(sheet, row, headings));
        let rows: Vec<_> = rows.collect();
        let score = |layout: &Self| match layout.positions().len() {
            0 => (false, 0, layout.headings.len()),
            known => (layout.has_key(), known, layout.headings.len().min(known + 1)),
        };
        // Of equals `max_by_key` takes the last one: the upper.
        let best = rows.iter().enumerate().rev().max_by_key(|(_, layout)| score(layout));
        let Some((at, best)) = best else { return Self::default() };
        best.clone().completed(at.checked_sub(1).and_then(|at| rows.get(at)), rows.get(at + 1), headings)
    }

    pub fn of_row(sheet: &Sheet, row: &[Entry], headings: &Headings<'_>) -> Self {
        let heading = |entry: &Entry| {
            let text = sheet.displayed(entry);
            (entry.column, (text.to_owned(), headings.meaning(text).filter(|_| entry.merged != Merged::Beside)))
        };
        let (keys, number) = (headings.keys().collect(), row.first().map_or(0, |entry| entry.row));
        Self { headings: row.iter().map(heading).collect(), keys, first_row: number, row: number, ..Self::default() }
    }

    /// With what the filled rows around it add to its headings.
    pub fn completed(mut self, above: Option<&Self>, below: Option<&Self>, headings: &Headings<'_>) -> Self {
        if let Some(above) = above.filter(|above| above.row + 1 == self.row) {
            self.add_above(above);
        }
        if let Some(below) = below.filter(|below| self.is_continued_by(below)) {
            self.add_below(below);
        }
        self.add_lettered(headings);
        self.attach_units(headings);
        self
    }

    /// Headings that span two rows have their text in the upper one.
    fn add_above(&mut self, above: &Self) {
        let known = self.positions();
        for (column, heading) in &above.headings {
            let is_new = heading.1.is_some_and(|(at, _)| !known.contains_key(&at));
            if above.headings.len() > 1 && is_new && !self.headings.contains_key(column) {
                self.headings.insert(*column, heading.clone());
                self.first_row = above.row;
            }
        }
    }

    /// The user names a column without a heading by its letters.
    fn add_lettered(&mut self, headings: &Headings<'_>) {
        let last = self.last_column();
        for column in headings.lettered.iter().filter(|column| **column < last) {
            let letters = column_letters(*column);
            if !self.headings.values().any(|(text, _)| key(text) == key(&letters)) {
                self.headings.entry(*column).or_insert_with(|| (letters.clone(), headings.meaning(&letters)));
            }
        }
    }

    /// A column of units belongs to the value on its left.
    fn attach_units(&mut self, headings: &Headings<'_>) {
        let is_unit = |(_, meaning): &(u32, Meaning)| headings.is_any_unit(*meaning);
        let (units, read): (Vec<_>, _) = (self.meanings().filter(is_unit).collect(), self.read());
        for (column, _) in &units {
            let Some(left) = column.checked_sub(1).filter(|left| self.headings.contains_key(left)) else { continue };
            let meaning = match read.get(&left).map(|at| headings.unit_column(*at)) {
                Some(Some(at)) => Some((at, Rank::Known)),
                None if units.len() > 1 => None,
                _ => continue,
            };
            self.idle_units.extend(meaning.is_none().then_some(*column));
            self.headings.entry(*column).and_modify(|heading| heading.1 = meaning);
        }
    }

    /// A second row of headings has nothing below the first column, and known headings or units elsewhere.
    fn is_continued_by(&self, below: &Self) -> bool {
        let is_unit = |text: &str| text.starts_with(['(', '[', '（']) && text.ends_with([')', ']', '）']);
        let has_key =
            self.positions().iter().any(|(at, column)| self.keys.contains(at) && below.headings.contains_key(column));
        let is_heading = !has_key && below.headings.values().any(|(_, meaning)| meaning.is_some());
        let is_bare_unit =
            |text: &str| is_unit(text) || is_common(text) || UNITS.iter().any(|unit| unit.eq_ignore_ascii_case(text));
        let has_units = !has_key && below.headings.values().all(|(text, _)| is_bare_unit(text));
        below.row == self.row + 1 && (is_heading || has_units || below.headings.values().all(|(text, _)| is_unit(text)))
    }

    fn add_below(&mut self, below: &Self) {
        self.row = below.row;
        for (column, heading) in &below.headings {
            if heading.1.is_some() || !self.headings.contains_key(column) {
                self.headings.insert(*column, heading.clone());
            } else if heading.0 != "-" {
                self.units.insert(*column, heading.0.trim_matches(['(', '[', '（', ')', ']', '）']).to_owned());
            }
        }
    }

    /// With its unit.
    pub fn heading(&self, column: u32) -> String {
        let text = self.headings.get(&column).map(|(text, _)| text.clone()).unwrap_or_default();
        self.units.get(&column).map(|unit| format!("{text} [{unit}]")).unwrap_or(text)
    }

    /// Whether it has the column under a heading with only one meaning.
    pub fn surely_has(&self, column: usize) -> bool {
        self.meanings().any(|(_, (at, rank))| at == column && rank != Rank::Fallback)
    }

    pub fn has_key(&self) -> bool {
        self.meanings().any(|(_, (at, _))| self.keys.contains(&at))
    }

    /// The column of the sheet for each column of the table that it has.
    pub fn positions(&self) -> BTreeMap<usize, u32> {
        let mut best = BTreeMap::new();
        for (column, (at, rank)) in self.meanings() {
            best.entry(at).and_modify(|best| *best = std::cmp::min(*best, (rank, column))).or_insert((rank, column));
        }
        best.into_iter().map(|(at, (_, column))| (at, column)).collect()
    }

    /// The column of the table for each column of the sheet that is read.
    pub fn read(&self) -> BTreeMap<u32, usize> {
        self.positions().into_iter().map(|(at, column)| (column, at)).collect()
    }

    /// The headings that are read though they may mean something else, each with its column of the table.
    pub fn doubtful(&self, headings: &Headings<'_>) -> impl Iterator<Item = (&str, usize)> {
        self.read().into_iter().filter_map(|(column, at)| {
            let (text, meaning) = self.headings.get(&column)?;
            let is_doubtful = headings.has_unknown_addition(text, at);
            (is_doubtful && *meaning != Some((at, Rank::Chosen))).then_some((text.as_str(), at))
        })
    }

    fn meanings(&self) -> impl Iterator<Item = (u32, Meaning)> {
        self.headings.iter().filter_map(|(column, (_, meaning))| Some((*column, (*meaning)?)))
    }

    pub fn check_unambiguous(&self, columns: &[Column]) -> Result<(), Message> {
        for (at, position) in self.positions() {
            let Some((first, meaning)) = self.headings.get(&position) else { continue };
            let mut others =
                self.headings.iter().filter(|(column, (_, other))| **column != position && other == meaning);
            if let (Some((column, (second, _))), Some(Column { name, .. })) = (others.next(), columns.get(at)) {
                let [one, other] = [position, *column].map(column_letters);
                let (first, second) = (shortened(first), shortened(second));
                return Err(coded!(file::HeadingsAmbiguous { column: name, first, one, second, other }));
            }
        }
        Ok(())
    }

    /// Cells to the right of it are outside the table.
    pub fn last_column(&self) -> u32 {
        self.headings.keys().next_back().copied().unwrap_or_default()
    }

    /// Up to the row `end`. `is_complete`: the table has several columns that every record needs.
    pub fn body(&self, sheet: &Sheet, end: u32, is_complete: bool) -> Body {
        let read = self.read();
        let rows = sheet.rows_within(self.row.saturating_add(1)..end);
        let rows: Vec<_> =
            rows.filter_map(|(range, row)| Some((row.first()?, range, self.row_kind(sheet, row, &read)))).collect();
        let last_record = rows.iter().rposition(|(.., kind)| *kind == RowKind::Record);
        let (mut body, mut last_row) = (Body::default(), self.row);
        for (at, (first, range, kind)) in rows.into_iter().enumerate() {
            let is_footnote = is_complete && last_record.is_some_and(|last| at > last) && first.row - 1 > last_row;
            match kind {
                RowKind::Blank => {}
                RowKind::Record | RowKind::Lone if !is_footnote => {
                    body.records.push(range);
                    last_row = first.row;
                }
                _ => {
                    body.left_out.push((first.row.saturating_add(1), shortened(sheet.displayed(first))));
                    body.asides.extend((kind != RowKind::Totals).then_some(range));
                }
            }
        }
        body
    }

    fn row_kind(&self, sheet: &Sheet, row: &[Entry], read: &BTreeMap<u32, usize>) -> RowKind {
        let own = || row.iter().filter(|entry| entry.merged == Merged::No);
        let is_read = |entry: &&Entry| read.contains_key(&entry.column);
        if own().any(|entry| entry.column > self.last_column()) || is_unsplit(sheet, row, read.len()) {
            return RowKind::Record;
        }
        let is_heading =
            |entry: &Entry| self.headings.get(&entry.column).is_some_and(|(text, _)| text == sheet.displayed(entry));
        let is_count = |entry: &Entry| {
            let text = sheet.displayed(entry);
            text.is_empty()
                || text == "-"
                || text.trim_start_matches(['-', '−']).starts_with(char::is_numeric)
                || is_totals_label(text)
        };
        let is_totals = own().next().is_some_and(|first| is_totals_label(sheet.displayed(first)));
        let is_banner = own().count() == 1 && row.iter().filter(is_read).any(|entry| entry.merged == Merged::Beside);
        match own().filter(is_read).count() {
            _ if is_totals && (is_banner || own().filter(|entry| read.len() == 1 || is_read(entry)).all(is_count)) => {
                RowKind::Totals
            }
            _ if is_banner => RowKind::Note,
            0 if own().all(is_count) => RowKind::Blank,
            0 => RowKind::Note,
            1 if row.len() == 1 => RowKind::Lone,
            2.. if own().filter(is_read).all(is_heading) => RowKind::Blank,
            _ => RowKind::Record,
        }
    }
}

/// Whether a row of a CSV file has its `columns` in its first cell, because it was written with another separator.
pub fn is_unsplit(sheet: &Sheet, row: &[Entry], columns: usize) -> bool {
    let is_record =
        |cells: Vec<&str>| cells.len() >= columns && cells.iter().any(|cell| cell.starts_with(char::is_numeric));
    let first = row.first().filter(|first| first.kind == Kind::Untyped && first.column == 0 && row.len() < columns);
    first.is_some_and(|first| other_splits(sheet.displayed(first)).any(is_record))
}
