//! The cells of an import file, however it was saved.
//!
//! ```text
//!   XLSX   the first sheet that is not empty
//!   CSV    UTF-8 with or without byte order mark, UTF-16 with one, or GB18030; separated by comma, semicolon or tab
//! ```

use std::borrow::Cow;

use calamine::Data;
use encoding_rs::{Encoding, GB18030};
use protocol::api::admin::RowError;
use rust_xlsxwriter::utility::column_number_to_name;

use super::workbook::filled_cells;
use crate::cli::format::count;

/// The first bytes of an XLSX file, which is a ZIP archive.
const ZIP: &[u8] = b"PK\x03\x04";
/// Rows of one list, at most: it is held in memory whole. A sheet of a workbook has fewer.
const ROWS_MAX: usize = 2_000_000;
const SEPARATORS: [u8; 3] = [b',', b';', b'\t'];

#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum ImportFileError {
    #[error("{0}")]
    File(String),
    #[error("{} cells are wrong", .0.len())]
    Cells(Vec<RowError>),
}

/// What is wrong with a cell of a file. Only what the cluster finds has a code.
pub fn cell_fault(row: u32, column: &str, message: String) -> RowError {
    RowError { row, column: column.to_owned(), message, ..RowError::default() }
}

/// The cells of a file as text, without white space around them.
#[derive(Debug, Default, PartialEq)]
pub struct Sheet {
    /// The first row: the names of the columns.
    pub header: Vec<String>,
    /// Each with its number as a spreadsheet counts; empty ones are left out.
    pub rows: Vec<(u32, Vec<String>)>,
    /// Cells that a spreadsheet has changed, or that are outside the table.
    pub faults: Vec<RowError>,
}

/// `known` are the columns there may be; `encoding` is that of a CSV file, where it is said.
pub fn read_sheet(
    file: &str,
    bytes: &[u8],
    known: &[&str],
    encoding: Option<&'static Encoding>,
) -> Result<Sheet, ImportFileError> {
    let fault = |text: String| ImportFileError::File(format!("{file}: {text}"));
    if bytes.starts_with(ZIP) {
        return xlsx_sheet(bytes).map_err(|error| fault(error.to_string()));
    }
    let text = csv_text(file, bytes, encoding).map_err(fault)?;
    let rows = text.split_terminator(if text.contains('\n') { '\n' } else { '\r' }).count().saturating_sub(1);
    if rows > ROWS_MAX {
        let (rows, most) = (count(rows as u64), count(ROWS_MAX as u64));
        return Err(fault(format!("has {rows} rows, and a list may have {most}: split it into several files")));
    }
    csv_sheet(&text, known).map_err(|error| fault(error.to_string()))
}

fn csv_text<'a>(file: &str, bytes: &'a [u8], encoding: Option<&'static Encoding>) -> Result<Cow<'a, str>, String> {
    let said = encoding.or_else(|| Encoding::for_bom(bytes).map(|(encoding, _)| encoding));
    if let Some(encoding) = said {
        let (text, _, has_errors) = encoding.decode(bytes);
        return if has_errors { Err(format!("is not {}", encoding.name())) } else { Ok(text) };
    }
    if let Ok(text) = std::str::from_utf8(bytes) {
        return Ok(Cow::Borrowed(text));
    }
    let text = GB18030.decode_without_bom_handling_and_without_replacement(bytes);
    let text = text.ok_or("is neither UTF-8 nor GB18030: save it as CSV UTF-8, or name its --encoding")?;
    let example = text.split([',', ';', '\t', '\n']).find(|cell| !cell.is_ascii()).unwrap_or_default();
    eprintln!(
        "hearth: {file} is not UTF-8 and was read as GB18030, with cells such as {}: if that is wrong, name its --encoding",
        example.trim()
    );
    Ok(text)
}

fn csv_sheet(text: &str, known: &[&str]) -> csv::Result<Sheet> {
    // Rows are counted by their line breaks: each has to be one character, and the last row needs one, too.
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let text = format!("{}\n", text.trim_end_matches('\n'));
    let mut reader = csv::ReaderBuilder::new()
        .delimiter(separator(&text, known))
        .has_headers(false)
        .flexible(true)
        .from_reader(text.as_bytes());
    let (mut sheet, mut number) = (Sheet::default(), 0);
    let mut record = csv::StringRecord::new();
    loop {
        let begin = reader.position().line();
        if !reader.read_record(&mut record)? {
            return Ok(sheet);
        }
        // Empty lines are rows for a spreadsheet, and line breaks within a cell are none.
        let within: usize = record.iter().map(|cell| cell.matches('\n').count()).sum();
        let rows = reader.position().line().saturating_sub(begin).saturating_sub(within as u64);
        number += u32::try_from(rows).unwrap_or(u32::MAX).max(1);
        sheet.add(number, record.iter().map(|cell| cell.trim().to_owned()).collect());
    }
}

/// The one that gives the first row the most known columns.
fn separator(text: &str, known: &[&str]) -> u8 {
    let header = text.lines().find(|line| !line.trim().is_empty()).unwrap_or_default();
    let columns = |separator: &u8| {
        let names = header.split(char::from(*separator)).map(|name| name.trim().trim_matches('"'));
        names.filter(|name| known.contains(name)).count()
    };
    // Of equals the last one counts for `max_by_key`: the comma.
    SEPARATORS.into_iter().rev().max_by_key(columns).unwrap_or(b',')
}

fn xlsx_sheet(bytes: &[u8]) -> Result<Sheet, calamine::Error> {
    let cells = filled_cells(bytes)?;
    let mut rows = cells.chunk_by(|(one, ..), (other, ..)| one == other);
    let header = rows.next().unwrap_or_default();
    let mut sheet = Sheet { header: header.iter().map(|(.., name)| cell_text(name)).collect(), ..Sheet::default() };
    for row in rows {
        let number = row.first().map_or(0, |(row, ..)| row.saturating_add(1));
        let mut texts = Vec::new();
        for (_, column, value) in row {
            let Ok(position) = header.binary_search_by_key(column, |(_, column, _)| *column) else {
                sheet.faults.push(stray_cell(number, *column, value));
                continue;
            };
            if let (Data::DateTime(_), Some(name)) = (value, sheet.header.get(position)) {
                let message = "a spreadsheet has made a date of this: write it again, in a column formatted as text";
                sheet.faults.push(cell_fault(number, name, message.to_owned()));
            }
            texts.resize(position, String::new());
            texts.push(cell_text(value));
        }
        sheet.add(number, texts);
    }
    Ok(sheet)
}

fn stray_cell(row: u32, column: u32, value: &Data) -> RowError {
    let known = u16::try_from(column).ok().filter(|column| *column < u16::MAX);
    let (column, text) = (known.map_or_else(|| "?".to_owned(), column_number_to_name), cell_text(value));
    let remedy = "clear the cell, or name the column in the first row";
    cell_fault(row, &column, format!("cell {column}{row} has \"{text}\", but its column has no name: {remedy}"))
}

fn cell_text(cell: &Data) -> String {
    const EXACT: f64 = 1e15;
    match cell {
        Data::Float(number) if number.fract() == 0.0 && number.abs() < EXACT => format!("{number:.0}"),
        other => other.to_string().trim().to_owned(),
    }
}

impl Sheet {
    fn add(&mut self, number: u32, mut cells: Vec<String>) {
        while cells.len() > self.header.len() && cells.last().is_some_and(String::is_empty) {
            cells.pop();
        }
        if cells.iter().all(String::is_empty) {
            return;
        }
        if self.header.is_empty() {
            self.header = cells;
        } else {
            self.rows.push((number, cells));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::import_columns::METER_COLUMNS;

    fn read(bytes: &[u8]) -> Sheet {
        read_sheet("meters.csv", bytes, &METER_COLUMNS, None).expect("a sound file")
    }

    fn sheet(header: &[&str], rows: &[(u32, &[&str])]) -> Sheet {
        let texts = |cells: &[&str]| cells.iter().map(|cell| (*cell).to_owned()).collect();
        let rows = rows.iter().map(|(number, cells)| (*number, texts(cells))).collect();
        Sheet { header: texts(header), rows, faults: Vec::new() }
    }

    #[test]
    fn a_file_is_read_in_every_encoding_that_spreadsheets_save() {
        let text = "name,building\nm1,阳光花园\n";
        let expected = sheet(&["name", "building"], &[(2, &["m1", "阳光花园"])]);
        let utf_16: Vec<u8> = "\u{feff}".encode_utf16().chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect();
        for bytes in [text.as_bytes(), format!("\u{feff}{text}").as_bytes(), &GB18030.encode(text).0, &utf_16] {
            assert_eq!(read(bytes), expected);
        }
        assert!(read_sheet("m.csv", b"name\n\xff\n", &METER_COLUMNS, None).is_err());
        let latin = read_sheet("m.csv", b"name\nStra\xdfe\n", &METER_COLUMNS, Encoding::for_label(b"windows-1252"));
        assert_eq!(latin.expect("sound").rows, [(2, vec!["Straße".to_owned()])]);
    }

    #[test]
    fn columns_are_separated_by_comma_semicolon_or_tab() {
        let expected = sheet(&["name", "labels"], &[(2, &["a, b", "x=1;y=2"])]);
        for text in
            ["name,labels\n\"a, b\",x=1;y=2", "name;labels\r\na, b;\"x=1;y=2\"\r\n", "name\tlabels\na, b\tx=1;y=2\n"]
        {
            assert_eq!(read(text.as_bytes()), expected, "{text}");
        }
    }

    #[test]
    fn rows_are_counted_as_a_spreadsheet_counts_them() {
        let text = "\nname,unit\n\n\nm1,\"two\nlines\"\nm2,\n,\n\nm3,x";
        let numbers: Vec<u32> = read(text.as_bytes()).rows.iter().map(|(number, _)| *number).collect();
        assert_eq!(numbers, [5, 6, 9]);
    }

    #[test]
    fn a_list_of_too_many_rows_is_refused_with_the_limit() {
        let text = format!("name\n{}", "m\n".repeat(ROWS_MAX + 1));
        let error = read_sheet("m.csv", text.as_bytes(), &METER_COLUMNS, None).err().map(|error| error.to_string());
        assert!(error.is_some_and(|error| error.contains("has 2,000,001 rows, and a list may have 2,000,000")));
    }

    proptest::proptest! {
        #![proptest_config(proptest::test_runner::Config {
            cases: 16,
            rng_seed: proptest::test_runner::RngSeed::Fixed(1),
            ..Default::default()
        })]

        #[test]
        fn stray_cells_are_named_wherever_they_are(left in 0..5_u16, row in 2..1_048_575_u32, column in 8..16_384_u16) {
            let mut workbook = rust_xlsxwriter::Workbook::new();
            let table = workbook.add_worksheet();
            table.write_row_matrix(0, left, [["name", "line", "unit"], ["m1", "", "2"]]).expect("written");
            table.write(row, column, "x").and_then(|table| table.write(1_048_575, 16_383, "y")).expect("written");
            let read = read(&workbook.save_to_buffer().expect("saved"));
            assert_eq!(read.rows, sheet(&[], &[(2, &["m1", "", "2"])]).rows);
            let named: Vec<_> = read.faults.iter().filter_map(|fault| fault.message.split(' ').nth(1)).collect();
            assert_eq!(named, [rust_xlsxwriter::utility::row_col_to_cell(row, column).as_str(), "XFD1048576"]);
        }
    }

    #[test]
    fn a_workbook_is_read_with_its_numbers_and_made_up_dates_are_faults() {
        let mut workbook = rust_xlsxwriter::Workbook::new();
        workbook.add_worksheet();
        let sheet = workbook.add_worksheet();
        let date = rust_xlsxwriter::Format::new().set_num_format("d-mmm");
        sheet.write_row(0, 0, ["name", "household", "unit"]).expect("written");
        sheet.write_string(2, 0, "m1").expect("written");
        sheet.write_number(2, 1, 401.0).expect("written");
        sheet.write_number_with_format(2, 2, 46_000.0, &date).expect("written");
        let read = read(&workbook.save_to_buffer().expect("saved"));
        assert_eq!(
            read.rows.first().map(|(row, cells)| (*row, cells.get(1).cloned())),
            Some((3, Some("401".to_owned())))
        );
        assert_eq!(
            read.faults.iter().map(|fault| (fault.row, fault.column.as_str())).collect::<Vec<_>>(),
            [(3, "unit")]
        );
    }
}
