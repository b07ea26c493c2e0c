//! Writes tables to a file for people: CSV for any program, XLSX for spreadsheets.

use std::io::{BufWriter, Cursor, Write as _};
use std::path::Path;

use lists::csv_writer::CsvWriter;
pub use lists::sheet::{Cell, FileTable};
use lists::sheet::{SHEET_ROWS_MAX, XlsxWriter};

use super::bom;
use super::failure::Failure;
use super::target::Target;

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
        table.rows.iter().try_for_each(|row| csv.cells(row))?;
    }
    csv.finish()?;
    Ok(())
}

fn write_xlsx(mut file: BufWriter<std::fs::File>, tables: &[FileTable]) -> anyhow::Result<()> {
    let (mut xlsx, mut bytes) = (XlsxWriter::in_memory(), Cursor::new(Vec::new()));
    for table in tables {
        xlsx.sheet(&table.name, table.header.clone())?;
        table.rows.iter().try_for_each(|row| xlsx.row(row))?;
    }
    // The file may be a pipe, in which the writer cannot seek.
    xlsx.finish(&mut bytes)?;
    file.write_all(bytes.get_ref())?;
    Ok(file.flush()?)
}
