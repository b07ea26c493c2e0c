//! The columns that are not read. Each is harmless, or dismissed by the user, or keeps the file from being imported.

use std::collections::BTreeMap;
use std::ops::Range;

use message_codes::Message;
use message_codes::coded;

use super::grid::{Sheet, column_letters};
use super::headings::Headings;
use super::layout::Layout;
use super::{Cell, Part, Table, listed, quoted};

/// Of a column that has cells.
#[derive(Debug)]
pub(super) struct Heading {
    /// The letters of the column, unless it `is_written`.
    text: String,
    pub is_written: bool,
    with_unit: String,
    /// The user has dismissed it, or it has the units of another such column.
    is_settled: bool,
    /// Among the entries of the sheet.
    cells: Vec<u32>,
}

/// By the column of the sheet.
pub(super) fn headings(
    sheet: &Sheet,
    layout: &Layout,
    records: &[Range<usize>],
    known: &Headings<'_>,
) -> BTreeMap<u32, Heading> {
    let (read, last, mut unread) = (layout.read(), layout.last_column(), BTreeMap::new());
    let heading = |column: u32| {
        let written = layout.headings.get(&column).map(|(text, _)| text.clone());
        let (is_written, text) = (written.is_some(), written.unwrap_or_else(|| column_letters(column)));
        let is_settled = known.is_dismissed(&text) || layout.idle_units.contains(&column);
        Heading { text, is_written, with_unit: layout.heading(column), is_settled, cells: Vec::new() }
    };
    for (at, entry) in records.iter().cloned().flatten().filter_map(|at| Some((at, sheet.entries().get(at)?))) {
        if entry.column <= last && !read.contains_key(&entry.column) {
            unread.entry(entry.column).or_insert_with(|| heading(entry.column)).cells.push(at as u32);
        }
    }
    unread
}

/// The columns of all blocks that have one heading.
#[derive(Debug)]
pub struct Unread<'a> {
    /// With the unit from a row of units. Empty: it has none.
    pub heading: &'a str,
    name: &'a str,
    blocks: Vec<(&'a Part, &'a Heading)>,
}

impl<'a> Unread<'a> {
    /// Those that are filled.
    pub fn cells(&self) -> impl Iterator<Item = Cell<'a>> {
        self.blocks.iter().copied().flat_map(|(part, heading)| {
            heading
                .cells
                .iter()
                .filter_map(move |at| Some(Cell::of(&part.sheet, part.sheet.entries().get(*at as usize)?)))
        })
    }

    fn is_settled(&self) -> bool {
        self.blocks.iter().all(|(_, heading)| heading.is_settled)
    }
}

impl Table {
    /// Those that have cells.
    pub fn unread(&self) -> impl Iterator<Item = Unread<'_>> {
        let mut columns = BTreeMap::new();
        for (part, heading) in
            self.parts.iter().flat_map(|part| part.unread.values().map(move |heading| (part, heading)))
        {
            let new = || Unread { heading: &heading.with_unit, name: &heading.text, blocks: Vec::new() };
            columns.entry(&heading.text).or_insert_with(new).blocks.push((part, heading));
        }
        columns.into_values()
    }

    /// Marks the others as unexplained in the outline.
    pub fn check_unread(&mut self, is_harmless: impl Fn(&Unread<'_>) -> bool) -> Result<(), Message> {
        let open = self.unread().filter(|column| !column.is_settled() && !is_harmless(column));
        let names: Vec<_> = open.map(|column| column.name.to_owned()).collect();
        if names.is_empty() {
            return Ok(());
        }
        let columns = listed(names.iter().map(|name| quoted(name)));
        self.outline.unexplained.extend(names);
        self.notes.retain(|note| note.code != "columns-ignored");
        Err(coded!(file::ColumnsUnexplained { columns }))
    }
}
