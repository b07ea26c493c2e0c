//! Writes tables of typed cells: as the sheets of an XLSX workbook, or as rows of CSV.

use std::borrow::Cow;
use std::io::{Seek, Write};
use std::path::{Path, PathBuf};

use jiff::civil::{Date, DateTime};
use rust_xlsxwriter::{Format, Workbook, Worksheet, XlsxError};

use crate::csv_writer::CsvWriter;
use crate::serial_day::DAY_ZERO;
use crate::table::escape_formula;

/// Rows of a sheet below its header.
pub const SHEET_ROWS_MAX: usize = 1_048_575;
/// Widest column of a sheet, in characters.
const WIDTH_MAX: usize = 48;
/// Rows that are looked at for the width of a column.
const WIDTH_ROWS: u32 = 1_000;
/// Numbers in spreadsheets have no more digits.
const DIGITS_MAX: usize = 15;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Cell {
    Text(String),
    /// Text that has its apostrophe already, where it needs one.
    Escaped(String),
    /// An exact decimal, such as 12.5; a spreadsheet gets it as a number, and shows as many decimals.
    Number(String),
    /// `2026-11-01` in CSV.
    Day(Date),
    /// `2026-11-01 14:30:00` in CSV.
    Time(DateTime),
}

impl Cell {
    /// What is no `YYYY-MM-DD` stays text.
    pub fn day(text: &str) -> Self {
        text.parse().map_or_else(|_| Self::Text(text.to_owned()), Self::Day)
    }

    pub fn text(&self) -> Cow<'_, str> {
        match self {
            Self::Text(text) | Self::Escaped(text) | Self::Number(text) => text.into(),
            Self::Day(day) => day.to_string().into(),
            Self::Time(time) => time.strftime("%Y-%m-%d %H:%M:%S").to_string().into(),
        }
    }
}

/// A table. All rows have as many cells as the header.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileTable {
    /// Of the sheet.
    pub name: String,
    pub header: Vec<String>,
    pub rows: Vec<Vec<Cell>>,
}

impl<W: Write> CsvWriter<W> {
    pub fn cells(&mut self, cells: &[Cell]) -> csv::Result<()> {
        self.escaped_row(cells.iter().map(|cell| match cell {
            Cell::Escaped(text) => text.clone(),
            other => escape_formula(&other.text()).into_owned(),
        }))
    }
}

/// Sheets are written one after the other. A full one goes on in the next, under the same header.
pub struct XlsxWriter {
    workbook: Workbook,
    /// Where rows are kept until the file is finished; `None`: in memory.
    dir: Option<PathBuf>,
    page_header: String,
    formats: Formats,
    sheet_count: usize,
    current: Option<OpenSheet>,
    sheet_rows_max: usize,
}

struct OpenSheet {
    name: String,
    /// 1 for the first sheet of a table.
    part: u32,
    header: Vec<String>,
    widths: Vec<usize>,
    /// Below the header.
    rows: u32,
}

struct Formats {
    day: Format,
    time: Format,
    /// By their decimals.
    numbers: Vec<Format>,
}

impl XlsxWriter {
    pub fn in_memory() -> Self {
        let format = |code: &str| Format::new().set_num_format(code);
        let number = |decimals| format(format!("0.{}", "0".repeat(decimals)).trim_end_matches('.'));
        let numbers = (0..DIGITS_MAX).map(number).collect();
        Self {
            workbook: Workbook::new(),
            dir: None,
            page_header: String::new(),
            formats: Formats { day: format("yyyy-mm-dd"), time: format("yyyy-mm-dd hh:mm:ss"), numbers },
            sheet_count: 0,
            current: None,
            sheet_rows_max: SHEET_ROWS_MAX,
        }
    }

    /// Only one row is kept in memory; the others are in unnamed files in `dir`.
    pub fn on_disk(dir: &Path) -> Result<Self, XlsxError> {
        let mut xlsx = Self { dir: Some(dir.to_owned()), ..Self::in_memory() };
        xlsx.workbook.set_tempdir(dir)?;
        Ok(xlsx)
    }

    /// Printed at the top of each page of the sheets that follow.
    pub fn set_page_header(&mut self, text: &str) {
        self.page_header = format!("&C{}", text.replace('&', "&&"));
    }

    pub fn sheet(&mut self, name: &str, header: Vec<String>) -> Result<(), XlsxError> {
        self.close_sheet()?;
        let widths = header.iter().map(|name| width(name)).collect();
        self.open_sheet(OpenSheet { name: name.to_owned(), part: 1, header, widths, rows: 0 })
    }

    fn open_sheet(&mut self, open: OpenSheet) -> Result<(), XlsxError> {
        let sheet = match self.dir {
            Some(_) => self.workbook.add_worksheet_with_constant_memory()?,
            None => self.workbook.add_worksheet(),
        };
        let name = if open.part == 1 { open.name.clone() } else { format!("{} {}", open.name, open.part) };
        sheet.set_name(name)?.set_freeze_panes(1, 0)?.set_header(&self.page_header);
        sheet.write_row_with_format(0, 0, &open.header, &Format::new().set_bold())?;
        (self.sheet_count, self.current) = (self.sheet_count + 1, Some(open));
        Ok(())
    }

    fn close_sheet(&mut self) -> Result<Option<OpenSheet>, XlsxError> {
        let Some(open) = self.current.take() else { return Ok(None) };
        let sheet = self.workbook.worksheet_from_index(self.sheet_count - 1)?;
        for (column, widest) in (0..).zip(&open.widths) {
            // With room for the button of the filter.
            sheet.set_column_width(column, (*widest.min(&WIDTH_MAX) + 3) as u32)?;
        }
        sheet.autofilter(0, 0, open.rows, open.header.len().saturating_sub(1) as u16)?;
        Ok(Some(open))
    }

    pub fn row(&mut self, cells: &[Cell]) -> Result<(), XlsxError> {
        if self.current.as_ref().is_some_and(|open| open.rows as usize >= self.sheet_rows_max)
            && let Some(full) = self.close_sheet()?
        {
            self.open_sheet(OpenSheet { part: full.part + 1, rows: 0, ..full })?;
        }
        let open = self.current.as_mut().ok_or_else(|| XlsxError::ParameterError("a row has no sheet".to_owned()))?;
        let sheet = self.workbook.worksheet_from_index(self.sheet_count - 1)?;
        open.rows += 1;
        for ((column, cell), widest) in (0..).zip(cells).zip(&mut open.widths) {
            self.formats.write(sheet, open.rows, column, cell)?;
            // A number or a date that does not fit is shown as ####.
            if open.rows <= WIDTH_ROWS || !matches!(cell, Cell::Text(_) | Cell::Escaped(_)) {
                *widest = width(&cell.text()).max(*widest);
            }
        }
        Ok(())
    }

    pub fn finish(mut self, file: impl Write + Seek + Send) -> Result<(), XlsxError> {
        self.close_sheet()?;
        self.workbook.save_to_writer(file)
    }
}

impl Formats {
    fn write(&self, sheet: &mut Worksheet, row: u32, column: u16, cell: &Cell) -> Result<(), XlsxError> {
        let number = match cell {
            Cell::Text(_) | Cell::Escaped(_) => None,
            Cell::Number(text) => self.number(text),
            Cell::Day(day) => days(DateTime::from(*day)).map(|days| (days, &self.day)),
            Cell::Time(time) => days(*time).map(|days| (days, &self.time)),
        };
        match number {
            Some((number, format)) => sheet.write_number_with_format(row, column, number, format).map(drop),
            None => sheet.write_string(row, column, cell.text()).map(drop),
        }
    }

    /// `None` for a number that a spreadsheet would round.
    fn number(&self, text: &str) -> Option<(f64, &Format)> {
        let decimals = text.split_once('.').map_or(0, |(_, fraction)| fraction.len());
        let is_exact = text.bytes().filter(u8::is_ascii_digit).count() <= DIGITS_MAX;
        text.parse().ok().filter(|number: &f64| is_exact && number.is_finite()).zip(self.numbers.get(decimals))
    }
}

/// `None` before 1901: spreadsheets disagree about those days.
fn days(time: DateTime) -> Option<f64> {
    (time.year() > 1900).then(|| time.duration_since(DAY_ZERO.into()).as_secs_f64() / 86_400.0)
}

/// Chinese characters are twice as wide as others.
fn width(text: &str) -> usize {
    text.chars().map(|c| if c.is_ascii() { 1 } else { 2 }).sum()
}

#[cfg(test)]
mod tests {
    use std::io::Cursor;

    use calamine::{Data, Reader as _, Xlsx};
    use jiff::civil::date;

    use super::*;

    fn saved(xlsx: XlsxWriter) -> Xlsx<Cursor<Vec<u8>>> {
        let mut file = Cursor::new(Vec::new());
        xlsx.finish(&mut file).expect("saved");
        Xlsx::new(file).expect("a workbook")
    }

    #[test]
    fn a_workbook_has_numbers_and_dates_as_such_and_text_as_text() {
        let number = |text: &str| Cell::Number(text.to_owned());
        let cells = [
            Cell::Text("=1+1".to_owned()),
            number("-12.50"),
            number("1234567890.1234567"),
            number(""),
            Cell::day("2026-11-01"),
            Cell::Time(date(2026, 11, 1).at(18, 0, 0, 0)),
        ];
        for mut xlsx in [XlsxWriter::in_memory(), XlsxWriter::on_disk(&std::env::temp_dir()).expect("writable")] {
            xlsx.sheet("all", "abcdef".chars().map(String::from).collect()).expect("added");
            xlsx.row(&cells).expect("written");
            let range = saved(xlsx).worksheet_range("all").expect("there");
            let shown = |cell: &Data| match cell {
                Data::DateTime(time) => format!("date {}", time.as_f64()),
                Data::String(text) => format!("text {text}"),
                other => other.to_string(),
            };
            let row: Vec<_> = range.rows().nth(1).expect("a row").iter().map(shown).collect();
            assert_eq!(row, ["text =1+1", "-12.5", "text 1234567890.1234567", "", "date 46327", "date 46327.75"]);
        }
        let mut csv = CsvWriter::with_line_feeds(Vec::new());
        csv.cells(&cells).expect("written");
        assert_eq!(csv.finish().expect("done"), b"'=1+1,-12.50,1234567890.1234567,,2026-11-01,2026-11-01 18:00:00\n");
    }

    #[test]
    fn a_full_sheet_goes_on_in_the_next_under_the_same_header() {
        let mut xlsx = XlsxWriter { sheet_rows_max: 2, ..XlsxWriter::in_memory() };
        xlsx.sheet("rows", vec!["n".to_owned()]).expect("added");
        (1..=3).try_for_each(|n| xlsx.row(&[Cell::Number(n.to_string())])).expect("written");
        let cells = |range: calamine::Range<Data>| range.cells().map(|(.., cell)| cell.to_string()).collect::<String>();
        let sheets: Vec<_> =
            saved(xlsx).worksheets().into_iter().map(|(name, all)| name + ": " + &cells(all)).collect();
        assert_eq!(sheets, ["rows: n12", "rows 2: n3"]);
    }
}
