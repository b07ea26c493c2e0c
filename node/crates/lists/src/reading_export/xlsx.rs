//! The XLSX format. When a sheet is full, the next one goes on under the same header. Only one row is kept in memory.
//!
//! Numbers that a spreadsheet would round are written as text.

use std::io::{Seek, Write};
use std::path::Path;

use api_messages::admin::ExportRow;
use jiff::tz::TimeZone;
use rust_xlsxwriter::{Format, Workbook, Worksheet, XlsxError};

use super::columns::{Cell, Column, Decimal, columns, utc_text};
use crate::language::Language;
use crate::local_time::local_ms;

/// With the header: spreadsheets cannot read more.
pub const SHEET_ROWS: u32 = 1_048_576;
/// A sheet above 4 GiB would need ZIP64, which LibreOffice 7.4 cannot open.
const SHEET_BYTES_MAX: u64 = 4_200_000_000;
/// The XML of a cell without its text is shorter, and that of a byte of text is no longer than `_x0001_`.
const CELL_BYTES_MAX: u64 = 96;
const ESCAPED_BYTES_MAX: u64 = 7;
/// Numbers in spreadsheets have no more digits.
const DIGITS_MAX: u32 = 15;
/// The end of the year 9999, Unix ms: spreadsheets know no later time.
const LAST_TIME: u64 = 253_402_300_799_999;
const MILLIS_A_DAY: f64 = 86_400_000.0;
/// 1970-01-01 in days, as spreadsheets count them.
const UNIX_EPOCH_DAYS: f64 = 25_569.0;

pub struct XlsxWriter {
    workbook: Workbook,
    zone: TimeZone,
    language: Language,
    columns: Vec<(String, &'static Column)>,
    sheet_rows: u32,
    sheets: usize,
    /// In the current sheet, with the header.
    rows: u32,
    /// The XML of the current sheet is no longer.
    bytes: u64,
    time: Format,
    whole: Format,
    decimal: Format,
}

impl XlsxWriter {
    /// Rows are kept in `dir` until the file is finished.
    pub fn new(dir: &Path, zone: &TimeZone, language: Language, sheet_rows: u32) -> Result<Self, XlsxError> {
        let mut workbook = Workbook::new();
        workbook.set_tempdir(dir)?;
        let format = |text| Format::new().set_num_format(text);
        let mut xlsx = Self {
            workbook,
            zone: zone.clone(),
            language,
            columns: columns(zone),
            sheet_rows,
            sheets: 0,
            rows: 0,
            bytes: 0,
            time: format("yyyy-mm-dd hh:mm:ss.000"),
            whole: format("0"),
            decimal: format("0.000"),
        };
        xlsx.next_sheet()?;
        Ok(xlsx)
    }

    fn next_sheet(&mut self) -> Result<(), XlsxError> {
        self.sheets += 1;
        (self.rows, self.bytes) = (1, 0);
        let bold = Format::new().set_bold();
        let sheet = self.workbook.add_worksheet_with_constant_memory()?;
        sheet.set_name(format!("{} {}", self.language.heading("readings"), self.sheets))?.set_freeze_panes(1, 0)?;
        for (at, (name, _)) in (0..).zip(&self.columns) {
            let is_long = ["slot", "read_at", "meter"].iter().any(|word| name.starts_with(word));
            sheet.set_column_width(at, if is_long { 24 } else { 16 })?;
            sheet.write_string_with_format(0, at, self.language.heading(name), &bold)?;
        }
        Ok(())
    }

    pub fn rows(&mut self, rows: &[ExportRow]) -> Result<(), XlsxError> {
        for row in rows {
            if self.rows >= self.sheet_rows || self.bytes >= SHEET_BYTES_MAX {
                self.next_sheet()?;
            }
            let sheet = self.workbook.worksheet_from_index(self.sheets - 1)?;
            for (at, (name, column)) in (0..).zip(&self.columns) {
                let cell = column.worded(row, self.language);
                self.bytes += match &cell {
                    Cell::Empty => 0,
                    Cell::Text(text) => CELL_BYTES_MAX + text.bytes().map(escaped_bytes).sum::<u64>(),
                    _ => CELL_BYTES_MAX,
                };
                match cell {
                    Cell::Empty => {}
                    Cell::Text(text) => drop(sheet.write_string(self.rows, at, text)?),
                    Cell::Utc(unix_ms) => write_time(sheet, self.rows, at, unix_ms, &self.time)?,
                    Cell::Local(unix_ms) => {
                        let local = local_ms(&self.zone, unix_ms).and_then(|local| u64::try_from(local).ok());
                        write_time(sheet, self.rows, at, local.unwrap_or(unix_ms), &self.time)?;
                    }
                    Cell::Number(decimal) => {
                        let format =
                            if decimal.digits == 0 && !name.contains('[') { &self.whole } else { &self.decimal };
                        write_number(sheet, self.rows, at, decimal, format)?;
                    }
                }
            }
            self.rows += 1;
        }
        Ok(())
    }

    pub fn finish(mut self, file: impl Write + Seek + Send) -> Result<(), XlsxError> {
        self.workbook.save_to_writer(file)
    }
}

fn escaped_bytes(byte: u8) -> u64 {
    if byte.is_ascii_control() || b"&<>_".contains(&byte) { ESCAPED_BYTES_MAX } else { 1 }
}

fn write_time(sheet: &mut Worksheet, row: u32, column: u16, unix_ms: u64, format: &Format) -> Result<(), XlsxError> {
    if unix_ms > LAST_TIME {
        sheet.write_string(row, column, utc_text(unix_ms))?;
    } else {
        #[expect(clippy::cast_precision_loss, reason = "milliseconds up to the year 9999 are exact")]
        let days = unix_ms as f64 / MILLIS_A_DAY + UNIX_EPOCH_DAYS;
        sheet.write_number_with_format(row, column, days, format)?;
    }
    Ok(())
}

fn write_number(
    sheet: &mut Worksheet,
    row: u32,
    column: u16,
    decimal: Decimal,
    format: &Format,
) -> Result<(), XlsxError> {
    let text = decimal.to_string();
    // A number with up to 15 digits is read back exactly.
    match text.parse::<f64>() {
        Ok(number) if decimal.units.unsigned_abs() < 10_u128.pow(DIGITS_MAX) => {
            sheet.write_number_with_format(row, column, number, format)?;
        }
        _ => drop(sheet.write_string(row, column, text)?),
    }
    Ok(())
}
