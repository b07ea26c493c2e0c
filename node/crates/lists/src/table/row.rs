//! One row of a table: its cells by the names of their columns, and its headings.

use message_codes::Message;
use message_codes::coded;

use super::grid::{Entry, Merged, column_letters};
use super::layout::is_unsplit;
use super::text::shortened;
use super::{Cell, Part};

#[derive(Debug, Clone, Copy)]
pub struct Row<'a> {
    pub(super) columns: &'a [&'static str],
    pub(super) part: &'a Part,
    pub(super) entries: &'a [Entry],
}

impl<'a> Row<'a> {
    /// Empty for a CSV file.
    pub fn sheet(self) -> &'a str {
        &self.part.sheet.name
    }

    /// Among the [`super::Table::heading_rows`].
    pub const fn block(self) -> usize {
        self.part.index
    }

    fn place(self, column: &str) -> Option<&'a (u32, String)> {
        self.part.places.get(self.columns.iter().position(|name| *name == column)?)?.as_ref()
    }

    /// As its block has it, with the unit from a row of units.
    pub fn heading(self, column: &str) -> Option<&'a str> {
        self.place(column).map(|(_, heading)| heading.as_str())
    }

    /// All its cells, as they are displayed.
    pub fn text(self) -> String {
        let own = self.entries.iter().filter(|entry| entry.merged == Merged::No);
        own.map(|entry| self.cell_of(entry).displayed()).collect::<Vec<_>>().join(" ")
    }

    /// As a spreadsheet counts.
    pub fn number(self) -> u32 {
        self.entries.first().map_or(0, |entry| entry.row.saturating_add(1))
    }

    /// An empty one where the file has no such column.
    pub fn cell(self, column: &str) -> Cell<'a> {
        let entry = self.place(column).and_then(|(place, _)| self.entries.iter().find(|entry| entry.column == *place));
        entry.map_or_else(|| Cell::literal(""), |entry| self.cell_of(entry))
    }

    fn cell_of(self, entry: &Entry) -> Cell<'a> {
        Cell::of(&self.part.sheet, entry)
    }

    /// Cells that do not belong to exactly one column: the column or its letters, and the message.
    pub fn misplaced(self) -> Vec<(String, Message)> {
        let place = |entry: &Entry| format!("{}{}", column_letters(entry.column), self.number());
        let shown = |entry: &Entry| shortened(&self.cell_of(entry).displayed());
        let read = self.columns.iter().zip(&self.part.places);
        if is_unsplit(&self.part.sheet, self.entries, self.part.places.iter().flatten().count()) {
            let unsplit = |entry| (column_letters(0), coded!(file::RowUnsplit { text: shown(entry) }));
            return self.entries.first().map(unsplit).into_iter().collect();
        }
        let merged = read.filter_map(|(column, own)| {
            let (position, _) = own.as_ref()?;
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
