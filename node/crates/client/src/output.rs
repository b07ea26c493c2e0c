//! Writes answers to stdout: as a table, JSON, YAML or CSV. Everything that is no data goes to stderr.

use std::io::{ErrorKind, IsTerminal as _, Write as _};
use std::sync::OnceLock;

use api_messages::filled::Filled;
use comfy_table::{CellAlignment, ContentArrangement, Table, presets};
use message_codes::one_line;
use serde::Serialize;
use serde_json::{Value, json};

use super::csv::{self, CsvTable};
use super::failure::Failure;
use super::json::message;

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Format {
    /// For people; it may change from release to release.
    Table,
    /// The same with more columns.
    Wide,
    /// For programs.
    Json,
    /// The same fields as YAML.
    Yaml,
    /// For spreadsheets, and for programs that cannot read JSON.
    Csv,
}

/// The CSV columns of a stream: its first item decides them.
static STREAM_COLUMNS: OnceLock<Vec<String>> = OnceLock::new();

impl Format {
    /// An error for output that CSV cannot hold.
    pub fn refuse_csv(self, what: &str) -> Result<(), Failure> {
        match self {
            Self::Csv => Err(Failure::Usage(format!("{what} cannot be written as CSV: use -o json"))),
            Self::Table | Self::Wide | Self::Json | Self::Yaml => Ok(()),
        }
    }

    /// For programs, with all fields.
    pub const fn is_structured(self) -> bool {
        matches!(self, Self::Json | Self::Yaml)
    }
}

/// An answer that is one list.
pub struct List<'a, T> {
    /// Of its field in JSON.
    pub name: &'static str,
    pub items: &'a [T],
    /// It gives the CSV columns their places: an item with the inner messages that nearly every item has.
    pub blank: T,
    /// It gives the further columns, which come last.
    pub filled: T,
    pub json: &'a dyn Fn(&T) -> Value,
    /// The CSV columns that come first.
    pub first: &'static [&'static str],
}

impl<'a, T: Serialize + Default + Filled> List<'a, T> {
    pub fn of(name: &'static str, items: &'a [T]) -> Self {
        Self { name, items, blank: T::default(), filled: T::filled(), json: &message, first: csv::FIRST_COLUMNS }
    }
}

impl<T> List<'_, T> {
    fn values(&self) -> Vec<Value> {
        self.items.iter().map(self.json).collect()
    }

    pub fn json(&self) -> Value {
        json!({ self.name: self.values() })
    }

    pub fn csv(&self) -> CsvTable {
        csv::list_table(&self.values(), &(self.json)(&self.blank), &(self.json)(&self.filled), self.first)
    }
}

/// Stdout, in the format that was asked for.
#[derive(Debug, Clone, Copy)]
pub struct Out {
    format: Format,
    /// Each answer takes the place of the one before: of `--watch`.
    is_repeated: bool,
}

impl Out {
    pub const fn new(format: Format) -> Self {
        Self { format, is_repeated: false }
    }

    pub const fn repeated(format: Format) -> Self {
        Self { format, is_repeated: true }
    }

    /// Whether tables have all their columns.
    pub const fn is_wide(self) -> bool {
        matches!(self.format, Format::Wide)
    }

    /// Whether the answer's fields are shown, not its text.
    pub const fn is_for_programs(self) -> bool {
        self.format.is_structured() || self.is_csv()
    }

    pub const fn is_csv(self) -> bool {
        matches!(self.format, Format::Csv)
    }

    pub fn refuse_csv(self, what: &str) -> Result<(), Failure> {
        self.format.refuse_csv(what)
    }

    /// Writes one answer.
    pub fn show(self, json: impl FnOnce() -> Value, text: impl FnOnce() -> String) -> Result<(), Failure> {
        match self.format {
            Format::Csv => self.csv(csv::answer_table(&json())),
            _ if self.is_repeated => self.screen(json, text),
            Format::Json => write(&format!("{:#}", json())),
            Format::Yaml => write(&yaml(&json())?),
            Format::Table | Format::Wide => write(&printable(&text())),
        }
    }

    pub fn list<T>(self, list: &List<'_, T>, text: impl FnOnce() -> String) -> Result<(), Failure> {
        if self.is_csv() { self.csv(list.csv()) } else { self.show(|| list.json(), text) }
    }

    fn csv(self, table: CsvTable) -> Result<(), Failure> {
        put(&if self.is_repeated { csv_stream_lines(table) } else { table.text(true) })
    }

    /// Writes one item of a stream: as one line, in YAML as one document.
    pub fn item(self, json: impl FnOnce() -> Value, text: impl FnOnce() -> String) -> Result<(), Failure> {
        match self.format {
            Format::Json => write(&json().to_string()),
            Format::Yaml => write(&format!("---\n{}", yaml(&json())?)),
            Format::Table | Format::Wide => write(&printable(&text())),
            Format::Csv => put(&csv_stream_lines(csv::item_table(&json()))),
        }
    }

    /// Writes one item of a stream; on a terminal it replaces the one before.
    pub fn screen(self, json: impl FnOnce() -> Value, text: impl FnOnce() -> String) -> Result<(), Failure> {
        let is_replaced = matches!(self.format, Format::Table | Format::Wide) && std::io::stdout().is_terminal();
        if is_replaced { write(&format!("\x1b[H\x1b[2J{}", printable(&text()))) } else { self.item(json, text) }
    }
}

fn yaml(value: &Value) -> Result<String, Failure> {
    serde_saphyr::to_string(value)
        .map_err(|error| Failure::Refused(format!("the answer cannot be written as YAML: {error}")))
}

/// The first lines of a stream come with the names of the columns.
fn csv_stream_lines(item: CsvTable) -> String {
    match STREAM_COLUMNS.get() {
        Some(columns) => item.with_columns(columns).text(false),
        None => {
            let text = item.text(true);
            let _ = STREAM_COLUMNS.set(item.columns);
            text
        }
    }
}

fn write(text: &str) -> Result<(), Failure> {
    put(&format!("{}\n", text.trim_end_matches('\n')))
}

fn put(text: &str) -> Result<(), Failure> {
    let mut out = std::io::stdout().lock();
    let written = out.write_all(text.as_bytes()).and_then(|()| out.flush());
    written.map_err(|error| match error.kind() {
        ErrorKind::BrokenPipe => Failure::OutputClosed,
        _ => Failure::Refused(format!("stdout: {error}")),
    })
}

/// One thing for people: a line for each field that has a value.
pub fn fields(fields: &[(&str, String)]) -> String {
    let given = fields.iter().filter(|(_, value)| !value.is_empty());
    let field = |(name, value): &(&str, String)| format!("{name:<12} {}", value.replace('\n', "\n             "));
    given.map(field).collect::<Vec<_>>().join("\n")
}

/// Returns the lines of `text` without what controls a terminal. Texts of users and of devices are among them.
fn printable(text: &str) -> String {
    Vec::from_iter(text.lines().map(one_line)).join("\n")
}

/// A table for people. The columns named in `right` are aligned to the right.
pub fn table<const N: usize>(header: [&str; N], right: &[&str], rows: impl IntoIterator<Item = [String; N]>) -> String {
    table_of(&header.map(str::to_owned), right, rows.into_iter().map(Vec::from))
}

/// The same where the columns are not known beforehand.
pub fn table_of(header: &[String], right: &[&str], rows: impl IntoIterator<Item = Vec<String>>) -> String {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_content_arrangement(ContentArrangement::Disabled).set_header(header);
    for (column, name) in table.column_iter_mut().zip(header) {
        if right.contains(&name.as_str()) {
            column.set_cell_alignment(CellAlignment::Right);
        }
    }
    table.add_rows(rows);
    table.trim_fmt()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_note_neither_controls_the_terminal_nor_passes_for_a_field() {
        let shown = printable(&fields(&[("note", "\x1b[2Jgone\r\nseverity     critical".to_owned())]));
        assert_eq!(shown, "note          [2Jgone\n             severity     critical");
    }

    #[test]
    fn yaml_has_the_same_fields_as_json_and_texts_stay_texts() {
        let answer = json!({"name": "007", "on": "yes", "labels": {"a": "b: c"}, "meters": [1, 2], "energy": 9_223_372_036_854_775_807_i64, "none": null});
        let text = yaml(&answer).expect("it can be written");
        assert!(text.contains("energy: 9223372036854775807"), "{text}");
        for quoted in ["007", "yes", "b: c"] {
            assert!(text.contains(&format!("\"{quoted}\"")) || text.contains(&format!("'{quoted}'")), "{text}");
        }
    }
}
