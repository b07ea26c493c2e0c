//! The CSV format: UTF-8 with commas, and quotes where they are needed.

use std::io::{self, Write};

use api_messages::admin::ExportRow;
use jiff::tz::{TimeZone, TimeZoneDatabase};

use super::columns::{Cell, Column, columns, utc_text};
use crate::csv_writer::{BYTE_ORDER_MARK, CsvWriter};
use crate::local_time::local_time;

/// The columns of a file that rows are appended to.
#[derive(Debug)]
pub struct Layout {
    zone: TimeZone,
    /// `None`: one that this release does not know. It stays empty.
    columns: Vec<Option<&'static Column>>,
}

impl Layout {
    /// That of [`write_header`].
    pub fn of_zone(zone: &TimeZone) -> Self {
        Self { zone: zone.clone(), columns: columns(zone).into_iter().map(|(_, column)| Some(column)).collect() }
    }

    /// That of a file which any release has begun with `line`, in any zone. `None` if that is no such header.
    pub fn of_header(line: &str) -> Option<Self> {
        let names = Vec::from_iter(line.trim_start_matches(BYTE_ORDER_MARK).trim_end().split(','));
        let zones = names.iter().filter_map(|name| name.strip_prefix("slot [")?.strip_suffix(']'));
        let zone = zones.filter_map(|name| TimeZoneDatabase::bundled().get(name).ok()).next_back()?;
        let known = columns(&zone);
        let column = |name: &&str| known.iter().find(|(known, _)| known == name).map(|(_, column)| *column);
        Some(Self { columns: names.iter().map(column).collect(), zone })
    }

    /// Whether `line` has a cell for each column.
    pub fn is_whole_row(&self, line: &str) -> bool {
        let unquoted = line.split('"').step_by(2);
        let commas: usize = unquoted.map(|text| text.matches(',').count()).sum();
        line.matches('"').count().is_multiple_of(2) && commas + 1 == self.columns.len()
    }

    pub fn write_rows(&self, out: impl Write, rows: &[ExportRow]) -> io::Result<()> {
        let mut csv = CsvWriter::with_line_feeds(out);
        for row in rows {
            csv.row(self.columns.iter().map(|column| match column.map_or(Cell::Empty, |column| column.cell(row)) {
                Cell::Empty => "".into(),
                Cell::Text(text) => text,
                Cell::Utc(at) => utc_text(at).into(),
                Cell::Local(at) => match local_time(&self.zone, at) {
                    Some(time) => time.strftime("%Y-%m-%d %H:%M:%S%.3f").to_string().into(),
                    None => at.to_string().into(),
                },
                Cell::Number(decimal) => decimal.to_string().into(),
            }))?;
        }
        csv.finish().map(drop)
    }
}

pub fn write_header(out: impl Write, zone: &TimeZone) -> io::Result<()> {
    let mut csv = CsvWriter::with_line_feeds(out);
    csv.row(columns(zone).iter().map(|(name, _)| name))?;
    csv.finish().map(drop)
}

pub fn write_rows(out: impl Write, zone: &TimeZone, rows: &[ExportRow]) -> io::Result<()> {
    Layout::of_zone(zone).write_rows(out, rows)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_follow_the_header_of_their_file_in_its_zone_and_of_its_release() {
        let row = ExportRow { meter: "a,b".to_owned(), slot: 1_767_225_600_000, meter_id: 7, ..Default::default() };
        for (header, expected) in [
            ("\u{FEFF}meter,slot [UTC],meter_id\r\n", "\"a,b\",2026-01-01T00:00:00.000Z,7"),
            (
                "slot [UTC],slot [Asia/Shanghai],later,meter",
                "2026-01-01T00:00:00.000Z,2026-01-01 08:00:00.000,,\"a,b\"",
            ),
        ] {
            let layout = Layout::of_header(header).expect("a header");
            let mut text = Vec::new();
            layout.write_rows(&mut text, std::slice::from_ref(&row)).expect("written");
            assert_eq!(String::from_utf8_lossy(&text).trim_end(), expected);
            assert!(layout.is_whole_row(expected) && !layout.is_whole_row(&expected[..expected.len() - 2]));
        }
        assert!(Layout::of_header("M1,town,2026-01-01T00:00:00.000Z").is_none());
    }
}
