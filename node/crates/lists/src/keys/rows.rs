//! The rows of a sheet, in blocks below their headings.

use message_codes::Message;

use super::cell::{KeyDigits, Serial, is_near_key};
use super::check_count;
use super::heading::Role;
use crate::table::{Entry, Kind, Merged, Sheet, plain_text};

/// A filled cell. It has no `Debug`.
#[derive(Clone, Copy)]
pub(super) struct Field<'a> {
    pub(super) column: u32,
    pub(super) text: &'a str,
    /// A workbook has stored it as a number.
    pub(super) is_number: bool,
}

pub(super) struct Row<'a> {
    /// As a spreadsheet counts.
    pub(super) number: u32,
    /// By their columns.
    pub(super) fields: Vec<Field<'a>>,
    /// Whether a cell is meant as an AES key.
    pub(super) has_key: bool,
}

/// Rows with the same columns.
#[derive(Default)]
pub(super) struct Block<'a> {
    /// By their columns. Empty if it has none.
    pub(super) headings: Vec<(u32, Role)>,
    pub(super) rows: Vec<Row<'a>>,
}

impl<'a> Row<'a> {
    fn new(sheet: &'a Sheet, entries: &[Entry]) -> Self {
        let field = |entry: &Entry| {
            let is_number = entry.kind == Kind::Number;
            let text = if is_number { sheet.value(entry) } else { plain_text(sheet.displayed(entry)) };
            Field { column: entry.column, text, is_number }
        };
        let fields: Vec<_> = entries.iter().filter(|entry| entry.merged != Merged::Beside).map(field).collect();
        let fields = if let [only] = fields.as_slice() { split(only).unwrap_or(fields) } else { fields };
        let has_key = fields.iter().any(|field| is_near_key(field.text));
        Self { number: entries.first().map_or(0, |entry| entry.row.saturating_add(1)), fields, has_key }
    }

    pub(super) fn get(&self, column: u32) -> Option<&Field<'a>> {
        self.fields.get(self.fields.binary_search_by_key(&column, |field| field.column).ok()?)
    }

    /// What its cells would mean as headings, unless it has a key or a serial number, or is a title in one cell.
    fn headings(&self) -> Option<Vec<(u32, Role)>> {
        let is_data = self.has_key || self.fields.iter().any(|field| Serial::parse(field.text).is_some());
        let roles = self.fields.iter().map(|field| (field.column, Role::of(field.text)));
        (!is_data && self.fields.len() > 1).then(|| roles.collect())
    }
}

/// The cells of a line that has spaces, `=` or `:` between its serial number and its key.
fn split<'a>(line: &Field<'a>) -> Option<Vec<Field<'a>>> {
    let words = line.text.split([' ', '=', ':']).filter(|word| !word.is_empty());
    let fields: Vec<_> = (0..).zip(words).map(|(column, text)| Field { column, text, is_number: false }).collect();
    let has_key = fields.iter().any(|field| matches!(KeyDigits::parse(field.text), Some(KeyDigits::Aes(_))));
    (has_key && fields.len() > 1).then_some(fields)
}

/// 2 for headings that name the key and the serial number, 1 for one of them.
fn strength(headings: &[(u32, Role)]) -> u8 {
    let has = |is_wanted: fn(&Role) -> bool| u8::from(headings.iter().any(|(_, role)| is_wanted(role)));
    has(|role| *role == Role::Key) + has(|role| matches!(role, Role::Serial(_)))
}

/// Above the first key the strongest row of headings counts. Below it only one that names both columns begins a block.
pub(super) fn blocks(sheet: &Sheet) -> Result<Vec<Block<'_>>, Message> {
    let (mut blocks, mut block, mut keyed_rows) = (Vec::new(), Block::default(), 0);
    for row in sheet.rows().map(|entries| Row::new(sheet, entries)) {
        keyed_rows += usize::from(row.has_key);
        check_count(keyed_rows)?;
        let needed = if keyed_rows == 0 { strength(&block.headings) } else { 2 };
        match row.headings().filter(|headings| strength(headings) >= needed) {
            Some(headings) => blocks.push(std::mem::replace(&mut block, Block { headings, rows: Vec::new() })),
            None => block.rows.push(row),
        }
    }
    blocks.push(block);
    Ok(blocks)
}

impl Block<'_> {
    /// `None` for a column without a heading.
    pub(super) fn role(&self, column: u32) -> Option<Role> {
        self.headings.get(self.headings.binary_search_by_key(&column, |(at, _)| *at).ok()?).map(|(_, role)| *role)
    }

    pub(super) fn names_both_columns(&self) -> bool {
        strength(&self.headings) == 2
    }
}
