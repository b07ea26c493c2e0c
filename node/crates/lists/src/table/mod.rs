//! Reads a table from a file as people save it: CSV, XLSX, XLS or ODS. The caller says which [`Column`]s there may be.
//!
//! ```text
//!   bytes --> file: sheets of filled cells --> blocks: headings and records --> Table --> Row --> Cell
//! ```
//!
//! What is left out is named in a note. What is damaged or ambiguous is refused. Messages about a file follow its name.

mod biff;
mod blocks;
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
mod row;
#[cfg(test)]
mod tests;
mod text;
mod time;
mod times;
mod unit;
mod unread;
#[cfg(test)]
mod value_tests;
mod xlsx;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use api_messages::admin::ListHeading;
use blocks::Blocks;
pub use cell::{Cell, Form};
pub use column::{Column, Fit, qualifier};
pub use decimal::Mark;
use encoding_rs::Encoding;
pub use grid::Limits;
pub(crate) use grid::{Entry, Kind, Merged, Sheet, column_letters, damaged};
use headings::{ALL_OTHERS, Headings};
pub use headings::{has_word, is_time_format, key, words};
use layout::Layout;
use message_codes::Message;
use message_codes::coded;
pub use numbers::{Marks, Numbers, is_absent};
pub use row::Row;
pub use text::{escape_for_import, escape_formula, fold, fold_all, shortened};
pub use times::{Moment, Times};
pub use unit::{agreed_unit, heading_unit, unit_key, unknown_unit};
pub use unread::Unread;

/// Names that one note lists.
const NAMED_MAX: usize = 20;

/// What the user says about a file.
#[derive(Debug, Clone, Default)]
pub struct Choices {
    pub encoding: Option<&'static Encoding>,
    /// Empty: all that are visible and have the table.
    pub sheets: Vec<String>,
    /// A heading and the name of its column; an empty name ignores it. The heading `*` stands for all that are not read.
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
    /// The headings that the user has to decide on.
    pub unexplained: BTreeSet<String>,
}

impl Outline {
    pub fn list_headings(&self) -> Vec<ListHeading> {
        let heading = |(text, column): &(String, Option<&str>)| ListHeading {
            text: text.clone(),
            column: column.unwrap_or_default().to_owned(),
            unexplained: self.unexplained.contains(text),
        };
        self.headings.iter().map(heading).collect()
    }
}

/// Why a file cannot be read as a table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    pub message: Message,
    pub outline: Outline,
}

#[derive(Debug, Default)]
pub struct Table {
    pub outline: Outline,
    /// What was ignored or guessed.
    pub notes: Vec<Message>,
    /// Those that the file has.
    pub columns: Vec<&'static str>,
    /// Headings that are read though they may mean something else, each with its column.
    pub doubtful: BTreeSet<(String, &'static str)>,
    parts: Vec<Part>,
}

/// The records of one block.
#[derive(Debug)]
struct Part {
    sheet: Arc<Sheet>,
    /// The column of the sheet and its heading, in the order of the columns of the table.
    places: Vec<Option<(u32, String)>>,
    /// Its position among the parts.
    index: usize,
    /// The records of the parts before it.
    before: usize,
    last_column: u32,
    /// By the column of the sheet.
    unread: BTreeMap<u32, unread::Heading>,
    records: Vec<Range<usize>>,
    asides: Vec<Range<usize>>,
}

#[expect(clippy::result_large_err, reason = "called once for a file")]
pub fn read(bytes: &[u8], columns: &[Column], choices: &Choices, limits: Limits) -> Result<Table, Refusal> {
    let mut table = Table::default();
    match table.fill(bytes, columns, choices, limits) {
        Ok(()) => Ok(table),
        Err(message) => Err(Refusal { message, outline: table.outline }),
    }
}

/// The cells of a file, for a reader that finds its columns itself. The separator of a CSV file is the one that gives a row the
/// most cells that `is_known`.
pub(crate) fn sheets(bytes: &[u8], is_known: &dyn Fn(&str) -> bool, limits: Limits) -> Result<Vec<Sheet>, Message> {
    let sheets = file::open(bytes, None, is_known, limits)?.sheets;
    sheets.iter().try_for_each(|sheet| sheet.check_whole(limits))?;
    Ok(sheets)
}

/// A cell's text without what keeps a spreadsheet from taking it for a number: `="0012"` is `0012`.
pub(crate) fn plain_text(text: &str) -> &str {
    text::formula_text(text).unwrap_or(text)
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
        let sheets = sheets.into_iter().map(|sheet| Blocks::find(sheet, &headings)).collect();
        let sheets = self.sheets_with_table(sheets, columns, choices)?;
        let mut left_out = Vec::new();
        for blocks in sheets {
            blocks.sheet.check_whole(limits)?;
            blocks.check_top(&headings)?;
            self.add_parts(blocks, columns, &headings, &mut left_out);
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

    fn add_parts(&mut self, blocks: Blocks, columns: &[Column], headings: &Headings<'_>, left_out: &mut Vec<String>) {
        let is_complete =
            columns.iter().filter(|column| column.is_needed && self.columns.contains(&column.name)).count() > 1;
        let (sheet, layouts) = (Arc::new(blocks.sheet), blocks.layouts);
        let top = sheet.rows_within(0..layouts.first().map_or(0, |first| first.first_row));
        let mut titles: Vec<_> = top.map(|(range, _)| range).collect();
        let ends = layouts.iter().skip(1).map(|next| next.first_row).chain([u32::MAX]);
        for (layout, end) in layouts.iter().zip(ends) {
            let mut body = layout.body(&sheet, end, is_complete);
            left_out.extend(
                body.left_out.iter().map(|(row, text)| format!("{} \"{text}\"", crate::place(&sheet.name, *row))),
            );
            let doubtful =
                layout.doubtful(headings).filter_map(|(text, at)| Some((text.to_owned(), columns.get(at)?.name)));
            self.doubtful.extend(doubtful);
            let positions = layout.positions();
            let place = |name: &&str| {
                let column = *positions.get(&columns.iter().position(|column| column.name == *name)?)?;
                Some((column, layout.heading(column)))
            };
            body.asides.append(&mut titles);
            self.parts.push(Part {
                sheet: Arc::clone(&sheet),
                places: self.columns.iter().map(place).collect(),
                index: self.parts.len(),
                before: self.len(),
                last_column: layout.last_column(),
                unread: unread::headings(&sheet, layout, &body.records, headings),
                records: body.records,
                asides: body.asides,
            });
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
        sheets: Vec<Blocks>,
        columns: &[Column],
        choices: &Choices,
    ) -> Result<Vec<Blocks>, Message> {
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
        let firm = |layout: &Layout| {
            found(layout).iter().filter(|column| !column.is_sparse).map(|column| column.name).collect::<Vec<_>>()
        };
        let best =
            sheets.iter().rev().max_by_key(|blocks| score(&blocks.main)).ok_or_else(|| coded!(file::FileEmpty))?;
        let (best, best_name) = (best.main.clone(), best.sheet.name.clone());
        let is_complete = needed(&best) == columns.iter().filter(|column| column.is_needed).count();
        let is_other = |layout: &Layout| {
            let is_unlike = is_complete && (needed(layout) == 1 || sure(layout) == 0 && sure(&best) > 0);
            let is_fragment =
                found(layout).len() == 1 && names(layout) != names(&best) || is_unlike && firm(layout) != firm(&best);
            best.has_key() && choices.sheets.is_empty() && (!layout.has_key() || is_fragment)
        };
        let (others, sheets): (Vec<_>, Vec<_>) = sheets.into_iter().partition(|blocks| is_other(&blocks.main));
        self.describe(&sheets, columns);
        let is_missing = |(chosen, column): &&(String, String)| {
            let is_there = self.outline.headings.iter().any(|(heading, _)| key(heading) == key(chosen));
            !is_there && (chosen != ALL_OTHERS || !column.is_empty())
        };
        if let Some((heading, _)) = choices.columns.iter().find(is_missing) {
            return Err(coded!(file::HeadingMissing { heading: quoted(heading), headings: self.all_headings() }));
        }
        if let Some(first) = columns.first().filter(|_| !best.has_key()) {
            return Err(coded!(file::KeyColumnMissing { column: first.name, headings: self.all_headings() }));
        }
        for Blocks { sheet, main, layouts } in &sheets {
            layouts.iter().try_for_each(|layout| layout.check_unambiguous(columns))?;
            if firm(main) != firm(&best) || !main.has_key() {
                let one = format!("\"{best_name}\" ({})", names(&best).join(", "));
                let other = format!("\"{}\" ({})", sheet.name, names(main).join(", "));
                return Err(coded!(file::SheetsDiffer { one, other }));
            }
            if let Some(block) = layouts.iter().find(|block| firm(block) != firm(main)) {
                let [one, other] = [main, block].map(|layout| names(layout).join(", "));
                let [first, row] = [main, block].map(|layout| crate::place(&sheet.name, layout.first_row + 1));
                return Err(coded!(file::BlocksDiffer { one, first, other, row }));
            }
        }
        let is_read = |name: &&str| self.outline.headings.iter().any(|(_, column)| *column == Some(*name));
        self.columns = columns.iter().map(|column| column.name).filter(is_read).collect();
        if !others.is_empty() {
            let names = listed(others.iter().map(|blocks| quoted(&blocks.sheet.name)));
            self.notes.push(coded!(file::SheetsIgnored { sheets: names }));
        }
        Ok(sheets)
    }

    fn describe(&mut self, sheets: &[Blocks], columns: &[Column]) {
        for (name, is_read) in &mut self.outline.sheets {
            *is_read = sheets.iter().any(|blocks| blocks.sheet.name == *name);
        }
        let mut seen = BTreeSet::new();
        for layout in sheets.iter().flat_map(|blocks| &blocks.layouts) {
            let read = layout.read();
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
        let unread = self.parts.iter().flat_map(|part| &part.unread);
        let unnamed: BTreeSet<_> =
            unread.filter(|(_, heading)| !heading.is_written).map(|(column, _)| *column).collect();
        let names =
            listed(ignored.map(|(heading, _)| quoted(heading)).chain(unnamed.iter().copied().map(column_letters)));
        self.outline.headings.extend(unnamed.into_iter().map(|column| (column_letters(column), None)));
        if !names.is_empty() {
            self.notes.push(coded!(file::ColumnsIgnored { columns: names }));
        }
    }

    /// The number of its records.
    #[expect(clippy::len_without_is_empty, reason = "nobody asks whether it is empty")]
    pub fn len(&self) -> usize {
        self.parts.last().map_or(0, |part| part.before + part.records.len())
    }

    pub fn rows(&self) -> impl Iterator<Item = Row<'_>> {
        self.parts.iter().flat_map(move |part| part.records.iter().filter_map(move |range| self.row_of(part, range)))
    }

    /// By its position among the [`Self::rows`].
    pub fn row(&self, position: usize) -> Option<Row<'_>> {
        let part = self.parts.get(self.parts.partition_point(|part| part.before + part.records.len() <= position))?;
        self.row_of(part, part.records.get(position - part.before)?)
    }

    /// The titles and notes, which are no records.
    pub fn asides(&self) -> impl Iterator<Item = Row<'_>> {
        self.parts.iter().flat_map(move |part| part.asides.iter().filter_map(move |range| self.row_of(part, range)))
    }

    /// For each block a row without cells, which knows the headings.
    pub fn heading_rows(&self) -> impl Iterator<Item = Row<'_>> {
        self.parts.iter().map(|part| Row { columns: &self.columns, part, entries: &[] })
    }

    fn row_of<'a>(&'a self, part: &'a Part, entries: &Range<usize>) -> Option<Row<'a>> {
        Some(Row { columns: &self.columns, part, entries: part.sheet.entries().get(entries.clone())? })
    }
}
