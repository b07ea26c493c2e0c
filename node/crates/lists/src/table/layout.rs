//! Where the table is in a sheet: its headings, and which of the rows below them are records.
//!
//! ```text
//!   Meters of station S1             a title: above the headings
//!   Name    Line   Address   Remark  the row with the most known headings
//!   M1      L1     17                a record
//!   Name    Line   Address   Remark  the headings again, on the next page
//!   Total          1                 totals
//!   Checked by Li                    a footnote: one cell, set apart, with no record behind it
//! ```

use std::collections::BTreeMap;
use std::ops::Range;

use protocol::coded;
use protocol::codes::Message;

use super::Column;
use super::grid::{Entry, Merged, Sheet, column_letters};
use super::headings::{Headings, Meaning, Rank};
use super::text::{is_totals_label, shortened};

/// Filled rows at the top of a sheet that may be its headings.
const HEADING_ROWS: usize = 50;
/// What a row of units may have without brackets.
#[rustfmt::skip]
const UNITS: [&str; 24] = [
    "-", "s", "ms", "bit/s", "bps", "秒", "毫秒", "Wh", "kWh", "MWh", "MJ", "GJ", "L", "m3", "m³", "m3/h", "m³/h", "kW", "K", "m2", "m²",
    "°C", "℃", "°F",
];

#[derive(Debug, Clone, Default)]
pub struct Layout {
    /// By the column of the sheet, with what each means.
    pub headings: BTreeMap<u32, (String, Option<Meaning>)>,
    /// From a row of units, by the column of the sheet.
    units: BTreeMap<u32, String>,
    /// The columns of the table of which a sheet needs one.
    keys: Vec<usize>,
    /// The last row of the headings.
    row: u32,
}

/// The rows below the headings.
#[derive(Debug, Default)]
pub struct Body {
    /// Of the entries of the sheet.
    pub records: Vec<Range<usize>>,
    /// Totals and notes: the row, counted from 1, and its first cell.
    pub left_out: Vec<(u32, String)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum RowKind {
    Record,
    /// Nothing in the columns that are read, or their headings again.
    Blank,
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
        let mut best = best.clone();
        if let Some(above) = at.checked_sub(1).and_then(|at| rows.get(at)).filter(|above| above.row + 1 == best.row) {
            best.add_above(above);
        }
        if let Some(below) = rows.get(at + 1).filter(|below| best.is_continued_by(below)) {
            best.add_below(below);
        }
        best
    }

    fn of_row(sheet: &Sheet, row: &[Entry], headings: &Headings<'_>) -> Self {
        let heading = |entry: &Entry| {
            let text = sheet.displayed(entry);
            (entry.column, (text.to_owned(), headings.meaning(text).filter(|_| entry.merged != Merged::Beside)))
        };
        let (keys, number) = (headings.keys().collect(), row.first().map_or(0, |entry| entry.row));
        Self { headings: row.iter().map(heading).collect(), units: BTreeMap::new(), keys, row: number }
    }

    /// Headings that span two rows have their text in the upper one.
    fn add_above(&mut self, above: &Self) {
        let known = self.positions();
        for (column, heading) in &above.headings {
            if above.headings.len() > 1 && heading.1.is_some_and(|(at, _)| !known.contains_key(&at)) {
                self.headings.entry(*column).or_insert_with(|| heading.clone());
            }
        }
    }

    /// A second row of headings has nothing below the first column, and known headings or units elsewhere.
    fn is_continued_by(&self, below: &Self) -> bool {
        let is_unit = |text: &str| text.starts_with(['(', '[', '（']) && text.ends_with([')', ']', '）']);
        let has_key =
            self.positions().iter().any(|(at, column)| self.keys.contains(at) && below.headings.contains_key(column));
        let is_heading = !has_key && below.headings.values().any(|(_, meaning)| meaning.is_some());
        let is_bare_unit = |text: &str| is_unit(text) || UNITS.iter().any(|unit| unit.eq_ignore_ascii_case(text));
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

    /// `is_complete`: the table has several columns that every record needs.
    pub fn body(&self, sheet: &Sheet, headings: &Headings<'_>, is_complete: bool) -> Body {
        let read: BTreeMap<u32, usize> = self.positions().into_iter().map(|(at, column)| (column, at)).collect();
        let (mut rows, mut start) = (Vec::new(), 0);
        for row in sheet.rows() {
            let range = start..start + row.len();
            start = range.end;
            if let Some(first) = row.first().filter(|first| first.row > self.row) {
                rows.push((first, range, self.row_kind(sheet, row, &read, headings)));
            }
        }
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
                _ => body.left_out.push((first.row.saturating_add(1), shortened(sheet.displayed(first)))),
            }
        }
        body
    }

    fn row_kind(&self, sheet: &Sheet, row: &[Entry], read: &BTreeMap<u32, usize>, headings: &Headings<'_>) -> RowKind {
        let own = || row.iter().filter(|entry| entry.merged == Merged::No);
        let is_read = |entry: &&Entry| read.contains_key(&entry.column);
        if own().any(|entry| entry.column > self.last_column()) {
            return RowKind::Record;
        }
        let is_heading = |entry: &Entry| {
            headings.meaning(sheet.displayed(entry)).map(|(at, _)| at) == read.get(&entry.column).copied()
        };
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
            _ if is_banner || is_totals && own().filter(|entry| read.len() == 1 || is_read(entry)).all(is_count) => {
                RowKind::Totals
            }
            0 => RowKind::Blank,
            1 if row.len() == 1 => RowKind::Lone,
            2.. if own().filter(is_read).all(is_heading) => RowKind::Blank,
            _ => RowKind::Record,
        }
    }
}
