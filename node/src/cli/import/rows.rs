//! The rows of an import file as lines and meters.
//!
//! This checks the form of each cell; the cluster checks what the cells mean. Both report every fault by row and column.

use std::collections::{BTreeMap, HashMap};
use std::str::FromStr;

use protocol::api::admin::{LineSpec, MeterSpec, RowError};
use raft_store::state::registry::PLACES;

use super::Listed;
use super::file::{ImportFileError, Sheet, cell_fault};

/// What an import file lists.
#[derive(Debug, Clone, PartialEq)]
pub struct List<T> {
    /// Those that the file has.
    pub columns: Vec<String>,
    pub rows: Vec<ImportRow<T>>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct ImportRow<T> {
    /// As a spreadsheet counts: the names of the columns stand in row 1.
    pub number: u32,
    pub item: T,
}

pub fn read_line(row: &mut Row<'_>) -> LineSpec {
    LineSpec {
        name: row.text("name"),
        endpoint: row.text("endpoint"),
        baud: row.number("baud", "write bit/s such as 2400").unwrap_or_default(),
        parity: row.text("parity"),
        extra_answer_ms: row.number("extra_answer_ms", "write milliseconds").unwrap_or_default(),
        repeats: row.number("repeats", "write 0 to 5"),
        requires: row.pairs("requires"),
        schedule: row.text("schedule"),
        labels: row.labels(),
    }
}

pub fn read_meter(row: &mut Row<'_>) -> MeterSpec {
    MeterSpec {
        name: row.text("name"),
        line: row.text("line"),
        dialect: row.text("dialect"),
        address: row.text("address"),
        profile: row.text("profile"),
        interval_s: row.number("interval_s", "write seconds such as 900").unwrap_or_default(),
        offset_s: row.number("offset_s", "write seconds").unwrap_or_default(),
        disabled: row.flag("disabled"),
        schedule: row.text("schedule"),
        labels: row.labels(),
        identity: row.text("identity"),
    }
}

/// `file` is the name for errors.
pub fn read_rows<T: Listed>(file: &str, sheet: Sheet) -> Result<List<T>, ImportFileError> {
    let positions = column_positions(file, &sheet.header, T::COLUMNS)?;
    let mut faults = sheet.faults;
    let mut rows: Vec<ImportRow<T>> = Vec::with_capacity(sheet.rows.len());
    for (number, cells) in sheet.rows {
        if cells.len() > sheet.header.len() {
            let text = format!(
                "{} cells, but the first row has {}: put cells that contain a comma into quotes",
                cells.len(),
                sheet.header.len()
            );
            faults.push(cell_fault(number, "-", text));
            continue;
        }
        let item = T::read(&mut Row { number, positions: &positions, cells: &cells, faults: &mut faults });
        rows.push(ImportRow { number, item });
    }
    faults.extend(repeated_names(&rows));
    faults.sort_by_key(|fault| fault.row);
    let columns = T::COLUMNS.iter().filter(|column| positions.contains_key(*column));
    let columns = columns.map(|column| (*column).to_owned()).collect();
    if faults.is_empty() { Ok(List { columns, rows }) } else { Err(ImportFileError::Cells(faults)) }
}

fn repeated_names<T: Listed>(rows: &[ImportRow<T>]) -> Vec<RowError> {
    let mut first = BTreeMap::new();
    let mut faults = Vec::new();
    for ImportRow { number, item } in rows {
        match first.get(item.name()) {
            Some(earlier) => {
                let message = format!("{} stands in row {earlier} already: keep one of them", item.name());
                faults.push(cell_fault(*number, "name", message));
            }
            None => drop(first.insert(item.name(), *number)),
        }
    }
    faults
}

fn column_positions(
    file: &str,
    header: &[String],
    known: &[&'static str],
) -> Result<HashMap<&'static str, usize>, ImportFileError> {
    let refuse = |text: String| Err(ImportFileError::File(format!("{file}: {text}")));
    let mut positions = HashMap::new();
    for (position, name) in header.iter().enumerate() {
        let Some(column) = known.iter().find(|column| *column == name) else {
            return refuse(format!("column \"{name}\" is not known: use {}", known.join(", ")));
        };
        if positions.insert(*column, position).is_some() {
            return refuse(format!("column \"{name}\" is there twice: keep one"));
        }
    }
    if positions.contains_key("name") {
        return Ok(positions);
    }
    refuse("column \"name\" is missing: the first row has to name the columns".to_owned())
}

/// One row while it is read. Its methods note what is wrong with a cell, and go on with the type's default.
pub struct Row<'a> {
    number: u32,
    positions: &'a HashMap<&'static str, usize>,
    cells: &'a [String],
    faults: &'a mut Vec<RowError>,
}

impl Row<'_> {
    /// Empty where the file has no such column.
    fn cell(&self, column: &str) -> &str {
        self.positions.get(column).and_then(|position| self.cells.get(*position)).map_or("", String::as_str)
    }

    fn text(&mut self, column: &str) -> String {
        let cell = self.cell(column).to_owned();
        if is_rounded_number(&cell) {
            let remedy = "write all its digits, in a column formatted as text";
            self.fault(column, format!("\"{cell}\" is a long number that a spreadsheet has shortened: {remedy}"));
        }
        cell
    }

    fn fault(&mut self, column: &str, message: String) {
        self.faults.push(cell_fault(self.number, column, message));
    }

    /// `None` where the cell is empty.
    fn number<T: FromStr>(&mut self, column: &str, remedy: &str) -> Option<T> {
        let cell = self.text(column);
        let number = cell.parse().ok();
        if number.is_none() && !cell.is_empty() {
            self.fault(column, format!("\"{cell}\" is not a valid number: {remedy}"));
        }
        number
    }

    fn flag(&mut self, column: &str) -> bool {
        let cell = self.text(column);
        match cell.to_ascii_lowercase().as_str() {
            "true" | "yes" | "1" => true,
            "" | "false" | "no" | "0" => false,
            _ => {
                self.fault(column, format!("\"{cell}\" is neither true nor false: write one of them"));
                false
            }
        }
    }

    /// Those of the column labels, and those that have a column of their own, such as station.
    fn labels(&mut self) -> HashMap<String, String> {
        let mut labels = self.pairs("labels");
        for name in PLACES {
            let cell = self.text(name);
            if cell.is_empty() {
                continue;
            }
            if let Some(other) = labels.insert(name.to_owned(), cell.clone()) {
                self.fault(name, format!("\"{cell}\" here and \"{other}\" in the column labels: keep one"));
            }
        }
        labels
    }

    /// `name=value;name=value`
    fn pairs(&mut self, column: &str) -> HashMap<String, String> {
        let cell = self.text(column);
        let mut pairs = HashMap::new();
        for word in cell.split(';').map(str::trim).filter(|word| !word.is_empty()) {
            match word.split_once('=') {
                Some((key, value)) => drop(pairs.insert(key.trim().to_owned(), value.trim().to_owned())),
                None => self.fault(column, format!("\"{word}\" is not a label: write name=value;name=value")),
            }
        }
        pairs
    }
}

/// `1.23457E+13`
fn is_rounded_number(cell: &str) -> bool {
    let Some((digits, power)) = cell.split_once("E+") else { return false };
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    is_number(power) && is_number(&digits.replacen('.', "", 1))
}
