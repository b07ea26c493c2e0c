//! Writes every CSV file and answer. Text that a spreadsheet would run as a formula gets an apostrophe; numbers stay as they are.

use std::io::Write;

use crate::table::escape_formula;

/// Tells Excel that a file is UTF-8.
pub const BYTE_ORDER_MARK: &str = "\u{FEFF}";

#[derive(Debug)]
pub struct CsvWriter<W: Write>(csv::Writer<W>);

impl<W: Write> CsvWriter<W> {
    /// Lines end with CR LF, as RFC 4180 says.
    pub fn new(out: W) -> Self {
        Self(csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(out))
    }

    pub fn with_line_feeds(out: W) -> Self {
        Self(csv::Writer::from_writer(out))
    }

    pub fn row(&mut self, cells: impl IntoIterator<Item = impl AsRef<str>>) -> csv::Result<()> {
        for cell in cells {
            self.0.write_field(escape_formula(cell.as_ref()).as_bytes())?;
        }
        self.0.write_record(None::<&[u8]>)
    }

    /// For the cells of [`crate::export_cells`].
    pub fn escaped_row(&mut self, cells: impl IntoIterator<Item = impl AsRef<[u8]>>) -> csv::Result<()> {
        self.0.write_record(cells)
    }

    pub fn finish(self) -> std::io::Result<W> {
        let mut out = self.0.into_inner().map_err(csv::IntoInnerError::into_error)?;
        out.flush().map(|()| out)
    }
}
