//! The CSV format: UTF-8 with commas, and quotes where they are needed.

use std::io::{self, Write};

use jiff::tz::TimeZone;
use protocol::api::admin::ExportRow;

use super::columns::{Cell, columns, utc_text};
use crate::csv_writer::CsvWriter;
use crate::local_time::local_time;

pub fn write_header(out: impl Write, zone: &TimeZone) -> io::Result<()> {
    let mut csv = CsvWriter::with_line_feeds(out);
    csv.row(columns(zone).iter().map(|(name, _)| name))?;
    csv.finish().map(drop)
}

pub fn write_rows(out: impl Write, zone: &TimeZone, rows: &[ExportRow]) -> io::Result<()> {
    let mut csv = CsvWriter::with_line_feeds(out);
    let columns = columns(zone);
    for row in rows {
        csv.row(columns.iter().map(|(_, column)| match column.cell(row) {
            Cell::Empty => "".into(),
            Cell::Text(text) => text,
            Cell::Utc(at) => utc_text(at).into(),
            Cell::Local(at) => match local_time(zone, at) {
                Some(time) => time.strftime("%Y-%m-%d %H:%M:%S%.3f").to_string().into(),
                None => at.to_string().into(),
            },
            Cell::Number(decimal) => decimal.to_string().into(),
        }))?;
    }
    csv.finish().map(drop)
}
