//! The sheets in `content.xml` of an OpenDocument spreadsheet (ODF 1.3 part 3, section 9).
//!
//! calamine does not tell what these cells display nor which are merged, and allocates the whole rectangle around them.

use std::collections::HashSet;
use std::io::BufRead;

use jiff::SignedDuration;
use jiff::civil::DateTime;
use message_codes::Message;
use quick_xml::XmlVersion;
use quick_xml::escape::resolve_predefined_entity;
use quick_xml::events::{BytesStart, Event};

use super::grid::{Area, Budget, COLUMNS_MAX, Content, Kind, Sheet, damaged};
use super::number_format::{significant, with_unit};
use crate::serial_day::DAY_ZERO;

/// Spaces that one `<text:s>` stands for, at most.
const SPACES_MAX: u32 = 16;

pub fn read(content: impl BufRead, budget: &mut Budget) -> Result<Vec<Sheet>, Message> {
    let mut xml = quick_xml::Reader::from_reader(content);
    xml.config_mut().expand_empty_elements = true;
    let (mut reader, mut buffer) = (Reader::default(), Vec::new());
    loop {
        buffer.clear();
        match xml.read_event_into(&mut buffer).map_err(damaged)? {
            // Comments and drawings have paragraphs, too.
            Event::Start(tag)
                if matches!(tag.local_name().as_ref(), "annotation" | "frame" | "custom-shape" | "shapes") =>
            {
                xml.read_to_end_into(tag.name(), &mut Vec::new()).map_err(damaged)?;
            }
            Event::Start(tag) => reader.start(&tag, budget)?,
            Event::End(tag) => reader.end(tag.local_name().as_ref(), budget)?,
            Event::Text(text) => reader.write(&text.xml10_content()),
            Event::CData(text) => reader.write(&text.xml10_content()),
            Event::GeneralRef(entity) => match entity.resolve_char_ref().map_err(damaged)? {
                Some(c) => reader.write(c.encode_utf8(&mut [0; 4])),
                None => reader.write(resolve_predefined_entity(&entity).ok_or_else(|| damaged("an unknown entity"))?),
            },
            Event::Eof if reader.sheet.is_some() => return Err(damaged("a sheet is cut off")),
            Event::Eof => return Ok(reader.sheets),
            _ => {}
        }
    }
}

fn attribute(tag: &BytesStart<'_>, name: &str) -> Option<String> {
    let found = tag.attributes().flatten().find(|attribute| attribute.key.local_name().as_ref() == name)?;
    found.normalized_value(XmlVersion::Implicit1_0).ok().map(String::from)
}

fn count(tag: &BytesStart<'_>, name: &str) -> u32 {
    attribute(tag, name).and_then(|count| count.parse().ok()).unwrap_or(1).max(1)
}

#[derive(Default)]
struct Reader {
    sheets: Vec<Sheet>,
    style: String,
    hiding_styles: HashSet<String>,
    sheet: Option<Sheet>,
    merged: Vec<Area>,
    row: u32,
    rows_repeated: u32,
    column: u32,
    cell: Cell,
    is_in_paragraph: bool,
}

#[derive(Default)]
struct Cell {
    value_type: String,
    value: String,
    has_formula: bool,
    is_error: bool,
    repeated: u32,
    displayed: String,
}

impl Reader {
    fn start(&mut self, tag: &BytesStart<'_>, budget: &mut Budget) -> Result<(), Message> {
        let text = |name| attribute(tag, name).unwrap_or_default();
        match tag.local_name().as_ref() {
            "style" => self.style = text("name"),
            "table-properties" if text("display") == "false" => {
                self.hiding_styles.insert(std::mem::take(&mut self.style));
            }
            "table" => {
                self.sheet = Some(budget.sheet(&text("name"), self.hiding_styles.contains(&text("style-name")))?);
                self.row = 0;
            }
            "table-row" => (self.rows_repeated, self.column) = (count(tag, "number-rows-repeated"), 0),
            "table-cell" | "covered-table-cell" => self.start_cell(tag),
            "p" => {
                self.is_in_paragraph = true;
                self.write("\n");
            }
            "line-break" => self.write("\n"),
            "tab" => self.write("\t"),
            "s" => self.write(&" ".repeat(count(tag, "c").min(SPACES_MAX) as usize)),
            _ => {}
        }
        Ok(())
    }

    fn start_cell(&mut self, tag: &BytesStart<'_>) {
        let value = ["value", "boolean-value", "string-value", "date-value", "time-value"]
            .iter()
            .find_map(|name| attribute(tag, name));
        // LibreOffice says it in a second attribute of this name.
        let mut types = tag.attributes().flatten().filter(|found| found.key.local_name().as_ref() == "value-type");
        self.cell = Cell {
            value_type: attribute(tag, "value-type").unwrap_or_default(),
            value: value.unwrap_or_default(),
            has_formula: attribute(tag, "formula").is_some(),
            is_error: types.any(|found| found.value == "error"),
            repeated: count(tag, "number-columns-repeated"),
            displayed: String::new(),
        };
        let (rows, columns) = (count(tag, "number-rows-spanned"), count(tag, "number-columns-spanned"));
        if (rows, columns) != (1, 1) {
            let span = |first: u32, count: u32| (first, first.saturating_add(count - 1));
            self.merged.push(Area { rows: span(self.row, rows), columns: span(self.column, columns) });
        }
    }

    fn write(&mut self, text: &str) {
        if self.is_in_paragraph {
            self.cell.displayed.push_str(text);
        }
    }

    fn end(&mut self, name: &str, budget: &mut Budget) -> Result<(), Message> {
        match name {
            "p" => self.is_in_paragraph = false,
            "table-cell" | "covered-table-cell" => self.end_cell(budget)?,
            "table-row" => self.row = self.row.saturating_add(self.rows_repeated),
            "table" => {
                let merged = std::mem::take(&mut self.merged);
                self.sheets.extend(self.sheet.take().map(|sheet| sheet.finish(budget, &merged)).transpose()?);
            }
            _ => {}
        }
        Ok(())
    }

    fn end_cell(&mut self, budget: &mut Budget) -> Result<(), Message> {
        let (content, first) = (self.cell.content(), self.column);
        self.column = first.saturating_add(self.cell.repeated).min(COLUMNS_MAX + 1);
        let Some(sheet) =
            self.sheet.as_mut().filter(|sheet| !sheet.is_cut && !content.is_empty() && first < self.column)
        else {
            return Ok(());
        };
        budget.check(u64::from(self.rows_repeated) * u64::from(self.column - first))?;
        for row in self.row..self.row.saturating_add(self.rows_repeated) {
            (first..self.column).try_for_each(|column| sheet.add(budget, row, column, &content))?;
        }
        Ok(())
    }
}

impl Cell {
    fn content(&self) -> Content<'_> {
        let displayed = self.displayed.trim();
        match (self.value_type.as_str(), self.value.parse().map(significant)) {
            _ if self.is_error => Content::of(Kind::Error, displayed),
            (kind @ ("float" | "percentage" | "currency"), Ok(value)) => {
                let value = if kind == "percentage" { significant(value * 100.0) } else { value };
                Content { value: Some(value), ..Content::of(Kind::Number, number_text(displayed, value)) }
            }
            ("date" | "time", _) => Content { value: days(&self.value), ..Content::of(Kind::Date, displayed) },
            ("boolean", _) => Content::of(Kind::Text, &self.value),
            ("", _) if self.has_formula && self.displayed.is_empty() => Content::of(Kind::Uncalculated, ""),
            _ => Content::of(Kind::Text, if displayed.is_empty() { &self.value } else { displayed }),
        }
    }
}

/// Of `2026-11-01T14:30:00` or `PT14H30M00S`, as spreadsheets count them.
fn days(value: &str) -> Option<f64> {
    let since = value.parse::<DateTime>().map(|time| time.duration_since(DAY_ZERO.into()));
    Some(since.or_else(|_| value.parse::<SignedDuration>()).ok()?.as_secs_f64() / 86_400.0)
}

/// What is displayed, unless that has lost digits or has separators of thousands.
fn number_text(displayed: &str, value: f64) -> String {
    let plain = value.to_string();
    let digits = |text: &str| text.chars().filter(char::is_ascii_digit).collect::<String>();
    let groups: Vec<_> = displayed.split([',', '.', '\'', '’', '\u{A0}', '\u{202F}']).collect();
    let is_grouped = groups.iter().skip(1).any(|group| group.len() == 3) && groups.concat().starts_with(&plain);
    let is_complete =
        digits(displayed).contains(digits(&plain).trim_start_matches('0')) && !displayed.contains(['E', '%']);
    if is_grouped && value >= 1_000.0 || !is_complete || displayed.is_empty() {
        with_unit(plain, displayed)
    } else {
        displayed.replace(',', ".")
    }
}
