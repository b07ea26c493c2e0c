//! Writes tables to a file for people: CSV for any program, XLSX for spreadsheets.

use std::io::{BufWriter, Write as _};
use std::path::Path;

use lists::csv_writer::CsvWriter;
use lists::table::escape_formula;
use rust_xlsxwriter::{Format, Workbook, Worksheet};

use super::bom;
use super::failure::Failure;
use super::target::Target;

/// A table. All rows have as many cells as the header.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileTable {
    /// Of the sheet.
    pub name: String,
    pub header: Vec<String>,
    pub rows: Vec<Vec<Cell>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Cell {
    Text(String),
    /// Text that has its apostrophe already, where it needs one.
    Escaped(String),
    /// An exact decimal, such as 12.5; a spreadsheet gets it as a number.
    Number(String),
}

impl Cell {
    fn text(&self) -> &str {
        match self {
            Self::Text(text) | Self::Escaped(text) | Self::Number(text) => text,
        }
    }
}

/// Widest column of a sheet, in characters.
const WIDTH_MAX: usize = 48;
/// Rows that are looked at for the width of a column.
const WIDTH_ROWS: usize = 1_000;
/// Rows of a sheet below its header.
const SHEET_ROWS_MAX: usize = 1_048_575;

/// The ending of `path` says the format.
pub fn is_xlsx(path: &Path) -> Result<bool, Failure> {
    match path.extension().and_then(|ending| ending.to_str()).map(str::to_ascii_lowercase).as_deref() {
        Some("xlsx") => Ok(true),
        Some("csv") => Ok(false),
        None if path == Path::new("-") => Ok(false),
        _ => Err(Failure::Usage(format!("{} does not end with .csv or .xlsx", path.display()))),
    }
}

/// A CSV file has the first table only.
pub fn write(path: &Path, force: bool, tables: &[FileTable]) -> Result<(), Failure> {
    let is_xlsx = is_xlsx(path)?;
    if let Some(rows) = tables.iter().map(|table| table.rows.len()).find(|rows| is_xlsx && *rows > SHEET_ROWS_MAX) {
        return Err(Failure::Refused(format!(
            "{rows} rows do not fit into a sheet of {SHEET_ROWS_MAX}: export them as CSV"
        )));
    }
    let target = Target::open(path, force)?;
    let file = BufWriter::new(target.file()?);
    let written = if is_xlsx { write_xlsx(file, tables) } else { write_csv(file, tables.first()) };
    written.map_err(|error| target.write_error(&error))?;
    target.finish()
}

fn write_csv(file: BufWriter<std::fs::File>, table: Option<&FileTable>) -> anyhow::Result<()> {
    let mut csv = CsvWriter::new(bom::begin(file)?);
    if let Some(table) = table {
        csv.row(&table.header)?;
        for row in &table.rows {
            csv.escaped_row(row.iter().map(|cell| match cell {
                Cell::Escaped(text) => text.clone(),
                other => escape_formula(other.text()).into_owned(),
            }))?;
        }
    }
    csv.finish()?;
    Ok(())
}

fn write_xlsx(mut file: BufWriter<std::fs::File>, tables: &[FileTable]) -> anyhow::Result<()> {
    let mut workbook = Workbook::new();
    for table in tables {
        write_sheet(workbook.add_worksheet(), table)?;
    }
    file.write_all(&workbook.save_to_buffer()?)?;
    Ok(file.flush()?)
}

fn write_sheet(sheet: &mut Worksheet, table: &FileTable) -> anyhow::Result<()> {
    let bold = Format::new().set_bold();
    sheet.set_name(&table.name)?.set_freeze_panes(1, 0)?;
    for (column, name) in (0..).zip(&table.header) {
        sheet.write_string_with_format(0, column, name, &bold)?;
        let cells = table.rows.iter().take(WIDTH_ROWS).filter_map(|row| row.get(usize::from(column)));
        let widest = cells.map(|cell| width(cell.text())).chain([width(name)]).max().unwrap_or_default();
        sheet.set_column_width(column, u32::try_from(widest.min(WIDTH_MAX) + 2).unwrap_or(u32::MAX))?;
    }
    for (row, cells) in (1..).zip(&table.rows) {
        for (column, cell) in (0..).zip(cells) {
            match cell {
                Cell::Text(text) | Cell::Escaped(text) if text.is_empty() => {}
                Cell::Text(text) | Cell::Escaped(text) => drop(sheet.write_string(row, column, text)?),
                Cell::Number(text) => match text.parse::<f64>() {
                    Ok(number) => drop(sheet.write_number(row, column, number)?),
                    Err(_) => drop(sheet.write_string(row, column, text)?),
                },
            }
        }
    }
    if let (Ok(last_row), Ok(last_column)) = (u32::try_from(table.rows.len()), u16::try_from(table.header.len())) {
        sheet.autofilter(0, 0, last_row, last_column.saturating_sub(1))?;
    }
    Ok(())
}

/// Chinese characters are twice as wide as others.
fn width(text: &str) -> usize {
    text.chars().map(|c| if c.is_ascii() { 1 } else { 2 }).sum()
}
