//! The cells of a CSV file: RFC 4180, and what spreadsheets and people make of it.
//!
//! Lines end with LF, CR LF or CR. Spaces may stand around a quoted cell. A quote that is never closed is an error, because it
//! would swallow the rows behind it.

use std::borrow::Cow;

use message_codes::Message;
use message_codes::coded;

use super::grid::{Budget, Content, Kind, Sheet};

const SEPARATORS: [char; 6] = [',', ';', '\t', '|', '，', '；'];
/// Cells that are looked at to find the separator.
const SAMPLE_CELLS: usize = 2_000;

/// The separator is the one that a first line `sep=;` names, or else the one that gives a row the most headings.
pub fn read(text: &str, is_heading: &dyn Fn(&str) -> bool, budget: &mut Budget) -> Result<Sheet, Message> {
    // Ctrl-Z ends the files of old programs.
    let text = text.trim_end_matches('\u{1A}');
    let (separator, text) = declared_separator(text).unwrap_or_else(|| (likely_separator(text, is_heading), text));
    let mut sheet = budget.sheet("", false)?;
    for field in Fields::new(text, separator) {
        let Field { row, column, text } = field?;
        sheet.add(budget, row, column, &Content::of(Kind::Untyped, text))?;
        if sheet.is_cut {
            break;
        }
    }
    Ok(sheet)
}

/// With the text behind that line, which Excel does not count as a row.
fn declared_separator(text: &str) -> Option<(char, &str)> {
    let (first, rest) = text.split_once(['\r', '\n'])?;
    let (word, declared) = first.trim_start_matches('"').split_at_checked(4)?;
    let separator = declared.chars().next().filter(|_| word.eq_ignore_ascii_case("sep="))?;
    let is_crlf = text.get(first.len()..).is_some_and(|end| end.starts_with("\r\n"));
    (separator != '"').then_some((separator, if is_crlf { rest.get(1..)? } else { rest }))
}

fn likely_separator(text: &str, is_heading: &dyn Fn(&str) -> bool) -> char {
    let score = |separator: &char| {
        let fields: Vec<_> = Fields::new(text, *separator).map_while(Result::ok).take(SAMPLE_CELLS).collect();
        let rows = || fields.chunk_by(|one, other| one.row == other.row);
        let headings = rows().map(|row| row.iter().filter(|field| is_heading(&field.text)).count()).max();
        (headings, rows().map(<[Field]>::len).max())
    };
    // Of equals `max_by_key` takes the last one: the comma.
    SEPARATORS.into_iter().rev().max_by_key(score).unwrap_or(',')
}

/// The cells that a text would be with each separator that it has. A comma and a space are those of a sentence.
pub fn other_splits(text: &str) -> impl Iterator<Item = Vec<&str>> {
    let is_used = |separator: &char| text.contains(*separator) && (*separator != ',' || !text.contains(", "));
    let cells = |separator| text.split(separator).map(|cell: &str| cell.trim_matches([' ', '"'])).collect();
    SEPARATORS.into_iter().filter(is_used).map(cells)
}

struct Field<'a> {
    row: u32,
    column: u32,
    text: Cow<'a, str>,
}

struct Fields<'a> {
    rest: &'a str,
    separator: char,
    row: u32,
    column: u32,
}

impl<'a> Fields<'a> {
    const fn new(rest: &'a str, separator: char) -> Self {
        Self { rest, separator, row: 0, column: 0 }
    }

    const fn ends_field(&self, c: char) -> bool {
        c == self.separator || c == '\r' || c == '\n'
    }

    fn skip_spaces(&self, text: &'a str) -> &'a str {
        text.trim_start_matches(|c| c != self.separator && (c == ' ' || c == '\t'))
    }

    /// The next cell, and the text from its end on.
    fn split(&self) -> Result<(Cow<'a, str>, &'a str), Message> {
        if let Some(quoted) = self.skip_spaces(self.rest).strip_prefix('"') {
            let closed = closing_quote(quoted).map(|(inner, after)| (inner, self.skip_spaces(after)));
            match closed {
                Some((inner, after)) if after.chars().next().is_none_or(|c| self.ends_field(c)) => {
                    return Ok((inner.replace("\"\"", "\"").into(), after));
                }
                // Quotes that are part of the text, as in: "Sunny" Garden
                Some((inner, _)) if !inner.contains(|c| self.ends_field(c)) => {}
                _ => {
                    let row = u64::from(self.row) + 1;
                    return Err(coded!(file::QuoteOpen { row }));
                }
            }
        }
        let (text, after) = self.rest.split_at(self.rest.find(|c| self.ends_field(c)).unwrap_or(self.rest.len()));
        Ok((text.into(), after))
    }
}

/// What stands before and behind the first quote that is not doubled.
fn closing_quote(text: &str) -> Option<(&str, &str)> {
    let mut rest = text;
    loop {
        let (_, after) = rest.split_once('"')?;
        match after.strip_prefix('"') {
            Some(more) => rest = more,
            None => return Some((text.get(..text.len() - after.len() - 1)?, after)),
        }
    }
}

impl<'a> Iterator for Fields<'a> {
    type Item = Result<Field<'a>, Message>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.rest.is_empty() {
            return None;
        }
        let split = self.split();
        self.rest = "";
        Some(split.map(|(text, after)| {
            let field = Field { row: self.row, column: self.column, text };
            if let Some(rest) = after.strip_prefix(self.separator) {
                (self.rest, self.column) = (rest, self.column.saturating_add(1));
            } else {
                self.rest = after.strip_prefix("\r\n").or_else(|| after.get(1..)).unwrap_or_default();
                (self.row, self.column) = (self.row.saturating_add(1), 0);
            }
            field
        }))
    }
}
