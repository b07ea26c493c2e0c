//! Writes rows to a file in one of the formats.

use std::fs::File;
use std::io::{BufWriter, Seek as _, Write as _};
use std::path::Path;

use anyhow::Result;
use api_messages::admin::ExportRow;
use client::bom;
use client::time::Zone;
use lists::language::Language;
use lists::reading_export::csv;
use lists::reading_export::parquet::ParquetWriter;
use lists::reading_export::xlsx::{self, XlsxWriter};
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
    Csv(BufWriter<File>, Zone),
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
            Format::Csv => {
                let mut file = bom::begin(file)?;
                csv::write_header(&mut file, zone.rules())?;
                Self::Csv(file, zone.clone())
            }
            Format::Xlsx => {
                Self::Xlsx(Box::new(XlsxWriter::new(dir, zone.rules(), Language::English, xlsx::SHEET_ROWS)?), file)
            }
            Format::Parquet => Self::Parquet(Box::new(ParquetWriter::new(file, zone.rules())?)),
        })
    }

    fn rows(&mut self, rows: &[ExportRow]) -> Result<()> {
        match self {
            Self::Csv(file, zone) => Ok(csv::write_rows(file, zone.rules(), rows)?),
            Self::Xlsx(xlsx, _) => Ok(xlsx.rows(rows)?),
            Self::Parquet(parquet) => Ok(parquet.rows(rows)?),
        }
    }

    fn finish(self) -> Result<()> {
        match self {
            Self::Csv(mut file, _) => file.flush()?,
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
