//! Cuts a sheet into blocks, each below its own headings. Exports of several meters have such blocks, and so have files that were
//! pasted together: their units and the order of their columns may differ.

use std::collections::BTreeMap;

use message_codes::Message;
use message_codes::coded;

use super::Cell;
use super::delimited::other_splits;
use super::grid::{Entry, Kind, Sheet};
use super::headings::{Headings, key};
use super::layout::Layout;
use super::text::shortened;

#[derive(Debug)]
pub struct Blocks {
    pub sheet: Sheet,
    /// Has the most known headings near the top.
    pub main: Layout,
    /// From the top.
    pub layouts: Vec<Layout>,
}

impl Blocks {
    pub fn find(sheet: Sheet, headings: &Headings<'_>) -> Self {
        let main = Layout::find(&sheet, headings);
        let layouts = if main.has_key() { layouts(&sheet, &main, headings) } else { vec![main.clone()] };
        Self { sheet, main, layouts }
    }

    /// What stands above the first headings is skipped, and so must not be a part of the table.
    pub fn check_top(&self, headings: &Headings<'_>) -> Result<(), Message> {
        let (sheet, Some(layout)) = (&self.sheet, self.layouts.first()) else { return Ok(()) };
        let read = layout.read();
        let forms = |row: &[Entry]| {
            let cells = row.iter().filter(|entry| read.contains_key(&entry.column));
            cells.map(|entry| (entry.column, Cell::of(sheet, entry).form())).collect::<Vec<_>>()
        };
        let first = sheet.rows_within(layout.row.saturating_add(1)..u32::MAX).next().map(|(_, row)| row);
        let record = first.filter(|row| has_value(sheet, row, &read)).map(forms).filter(|forms| forms.len() > 1);
        let are_headings =
            |cells: Vec<&str>| cells.iter().filter_map(|cell| headings.meaning(cell)).count() >= read.len();
        for (_, row) in sheet.rows_within(0..layout.first_row) {
            let Some(first) = row.first() else { continue };
            if first.kind == Kind::Untyped && read.len() > 1 && other_splits(sheet.displayed(first)).any(are_headings) {
                return Err(coded!(file::RowUnsplit { text: shortened(sheet.displayed(first)) }));
            }
            if record.as_ref() == Some(&forms(row)) {
                return Err(coded!(file::RowAboveHeadings { row: crate::place(&sheet.name, first.row + 1) }));
            }
        }
        Ok(())
    }
}

fn layouts(sheet: &Sheet, main: &Layout, headings: &Headings<'_>) -> Vec<Layout> {
    let (mut layouts, mut read) = (Vec::<Layout>::new(), main.read());
    let (mut rows, mut before) = (sheet.rows().peekable(), None);
    while let Some(row) = rows.next() {
        let number = row.first().map_or(0, |entry| entry.row);
        let before = before.replace(number);
        let mut layout = if number == main.first_row {
            main.clone()
        } else if layouts.last().is_some_and(|last| number <= last.row) {
            continue;
        } else {
            let Some(layout) = as_headings(sheet, row, &read, headings) else { continue };
            let shared = layout.positions().keys().filter(|at| main.positions().contains_key(at)).count();
            if number < main.first_row && shared < 2 {
                continue;
            }
            let below = rows.peek().map(|below| Layout::of_row(sheet, below, headings));
            layout.completed(None, below.as_ref(), headings)
        };
        // Headings with no row below them.
        if let Some(empty) = layouts.pop_if(|last| Some(last.row) == before) {
            let rows = (empty.first_row, layout.row);
            if number != main.first_row && is_translation(&empty, &layout) {
                layout = empty;
            }
            (layout.first_row, layout.row) = rows;
        }
        read = layout.read();
        layouts.push(layout);
    }
    layouts
}

/// Whether it has a number or a time in a column that is read.
fn has_value(sheet: &Sheet, row: &[Entry], read: &BTreeMap<u32, usize>) -> bool {
    row.iter().filter(|entry| read.contains_key(&entry.column)).any(|entry| {
        matches!(entry.kind, Kind::Number | Kind::Date)
            || sheet.displayed(entry).starts_with(|c: char| c.is_ascii_digit())
    })
}

/// A record may have words that are headings, but only a few.
fn as_headings(sheet: &Sheet, row: &[Entry], read: &BTreeMap<u32, usize>, headings: &Headings<'_>) -> Option<Layout> {
    if row.len() < 2 || has_value(sheet, row, read) {
        return None;
    }
    let layout = Layout::of_row(sheet, row, headings);
    let (known, filled) =
        (layout.positions().len(), row.iter().filter(|entry| read.contains_key(&entry.column)).count());
    (layout.has_key() && known >= 2 && known * 2 > filled).then_some(layout)
}

/// Whether `lower` names the same columns as `upper`, and most of them in other words.
fn is_translation(upper: &Layout, lower: &Layout) -> bool {
    let (above, read) = (upper.read(), lower.read());
    let differs = |column: &&u32| key(&upper.heading(**column)) != key(&lower.heading(**column));
    read.iter().all(|(column, at)| above.get(column) == Some(at))
        && read.keys().filter(differs).count() * 2 > read.len()
}
