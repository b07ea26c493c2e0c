//! Writes rows to a file in one of the formats, and the CSV format itself.

use std::fs::File;
use std::io::{BufWriter, Seek as _, Write as _};
use std::path::Path;

use anyhow::Result;
use client::bom;
use client::time::Zone;
use lists::csv_writer::CsvWriter;
use lists::language::Language;
use lists::reading_export::columns::{Cell, Column, columns, utc_text};
use lists::reading_export::parquet::ParquetWriter;
use lists::reading_export::xlsx::{self, XlsxWriter};
use protocol::api::admin::ExportRow;
use tokio::sync::mpsc::Receiver;

use super::Format;

/// What the writing thread is sent.
#[derive(Debug)]
pub(super) enum WriteJob {
    Rows(Vec<ExportRow>),
    /// There are no more rows. Without this the file is not closed, and no program can read it.
    Finish,
}

enum FormatWriter {
    Csv(Box<CsvReadings>),
    Xlsx(Box<XlsxWriter>, BufWriter<File>),
    Parquet(Box<ParquetWriter<BufWriter<File>>>),
}

/// Writes rows to `file` until it is finished, and returns their number; `None` if it was not finished. What does not fit
/// into memory is kept in `dir` meanwhile.
pub(super) fn write(
    format: Format,
    file: File,
    dir: &Path,
    zone: &Zone,
    mut jobs: Receiver<WriteJob>,
) -> Result<Option<u64>> {
    let mut writer = FormatWriter::new(format, file, dir, zone)?;
    let mut written = 0;
    while let Some(job) = jobs.blocking_recv() {
        match job {
            WriteJob::Rows(rows) => {
                writer.rows(&rows)?;
                written += rows.len() as u64;
            }
            WriteJob::Finish => return writer.finish().map(|()| Some(written)),
        }
    }
    Ok(None)
}

impl FormatWriter {
    fn new(format: Format, file: File, dir: &Path, zone: &Zone) -> Result<Self> {
        let file = BufWriter::new(file);
        Ok(match format {
            Format::Csv => Self::Csv(Box::new(CsvReadings::new(file, zone)?)),
            Format::Xlsx => {
                Self::Xlsx(Box::new(XlsxWriter::new(dir, zone.rules(), Language::English, xlsx::SHEET_ROWS)?), file)
            }
            Format::Parquet => Self::Parquet(Box::new(ParquetWriter::new(file, zone.rules())?)),
        })
    }

    fn rows(&mut self, rows: &[ExportRow]) -> Result<()> {
        match self {
            Self::Csv(csv) => csv.rows(rows),
            Self::Xlsx(xlsx, _) => Ok(xlsx.rows(rows)?),
            Self::Parquet(parquet) => Ok(parquet.rows(rows)?),
        }
    }

    fn finish(self) -> Result<()> {
        match self {
            Self::Csv(csv) => csv.finish()?,
            Self::Xlsx(xlsx, file) => finish_xlsx(*xlsx, file)?,
            Self::Parquet(parquet) => parquet.finish()?.flush()?,
        }
        Ok(())
    }
}

/// An XLSX file cannot be written from front to back: for a pipe it is made in a temporary file first.
fn finish_xlsx(xlsx: XlsxWriter, mut file: BufWriter<File>) -> Result<()> {
    if file.stream_position().is_ok() {
        xlsx.finish(&mut file)?;
    } else {
        let mut whole = tempfile::tempfile()?;
        xlsx.finish(&mut whole)?;
        whole.rewind()?;
        std::io::copy(&mut whole, &mut file)?;
    }
    Ok(file.flush()?)
}

/// UTF-8 with commas, and quotes where they are needed.
struct CsvReadings {
    csv: CsvWriter<BufWriter<File>>,
    zone: Zone,
    columns: Vec<(String, &'static Column)>,
}

impl CsvReadings {
    fn new(file: BufWriter<File>, zone: &Zone) -> Result<Self> {
        let mut csv = CsvWriter::with_line_feeds(bom::begin(file)?);
        let columns = columns(zone.rules());
        csv.row(columns.iter().map(|(name, _)| name))?;
        Ok(Self { csv, zone: zone.clone(), columns })
    }

    fn rows(&mut self, rows: &[ExportRow]) -> Result<()> {
        for row in rows {
            self.csv.row(self.columns.iter().map(|(_, column)| match (column.cell)(row) {
                Cell::Empty => "".into(),
                Cell::Text(text) => text,
                Cell::Utc(at) => utc_text(at).into(),
                Cell::Local(at) => match self.zone.local_time(at) {
                    Some(time) => time.strftime("%Y-%m-%d %H:%M:%S%.3f").to_string().into(),
                    None => at.to_string().into(),
                },
                Cell::Number(decimal) => decimal.to_string().into(),
            }))?;
        }
        Ok(())
    }

    fn finish(self) -> Result<()> {
        self.csv.finish()?;
        Ok(())
    }
}
