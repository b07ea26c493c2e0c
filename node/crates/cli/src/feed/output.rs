//! Writes readings to stdout, and continues a file that an earlier run has begun.

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read as _, Seek as _, SeekFrom, Write as _};
use std::os::fd::AsRawFd as _;

use api_messages::admin as api;
use client::bom;
use client::failure::Failure;
use client::target::Target;
use client::time::Zone;
use lists::csv_writer::BYTE_ORDER_MARK;
use lists::reading_export::csv::{self, Layout};
use lists::reading_export::json_lines;

/// No header and no reading is longer.
const LINE_BYTES_MAX: u64 = 1 << 20;

pub(super) struct Output {
    stdout: File,
    is_file: bool,
    /// For CSV.
    layout: Option<Layout>,
}

impl Output {
    /// With a `zone` it writes CSV, and else JSON Lines.
    pub(super) fn open(zone: Option<&Zone>) -> Result<Self, Failure> {
        Self::continuing(Target::Stdout.file()?, zone).map_err(|error| not_written(&error))
    }

    fn continuing(stdout: File, zone: Option<&Zone>) -> io::Result<Self> {
        let is_file = stdout.metadata().is_ok_and(|file| file.is_file());
        let mut output = Self { stdout, is_file, layout: zone.map(|zone| Layout::of_zone(zone.rules())) };
        if output.has_content()? {
            // The shell has opened it only for writing.
            match File::open(format!("/proc/self/fd/{}", output.stdout.as_raw_fd())) {
                Ok(content) => output.fit_to(&content)?,
                Err(error) => eprintln!("hearth: warning: the header and last line of stdout are not checked: {error}"),
            }
        }
        if let Some(zone) = zone
            && !output.has_content()?
        {
            csv::write_header(bom::begin(&mut output.stdout)?, zone.rules())?;
        }
        Ok(output)
    }

    fn has_content(&self) -> io::Result<bool> {
        Ok(self.is_file && self.stdout.metadata()?.len() > 0)
    }

    /// Takes the columns from the header of `content`, and mends its last line.
    fn fit_to(&mut self, mut content: &File) -> io::Result<()> {
        let mut header = Vec::new();
        BufReader::new(content.take(LINE_BYTES_MAX)).read_until(b'\n', &mut header)?;
        let is_csv = self.layout.is_some();
        let known = Layout::of_header(&String::from_utf8_lossy(&header)).filter(|_| is_csv && header.ends_with(b"\n"));
        let length = content.metadata()?.len();
        let mut tail = Vec::new();
        content.seek(SeekFrom::Start(length.saturating_sub(LINE_BYTES_MAX)))?;
        content.read_to_end(&mut tail)?;
        let line = tail.rsplit(|byte| *byte == b'\n').next().unwrap_or_default();
        let is_cut_short = match &known {
            Some(layout) => !str::from_utf8(line).is_ok_and(|line| layout.is_whole_row(line)),
            None if is_csv => line.len() as u64 == length && begins_like_header(line),
            // A loss of power can leave zeros.
            None => matches!(line, [b'{' | 0, ..]) && serde_json::from_slice::<serde_json::Value>(line).is_err(),
        };
        self.layout = known.or(self.layout.take());
        match line {
            [] => Ok(()),
            // Its page comes again, since the cursor was not saved.
            _ if is_cut_short => self.cut_to(length - line.len() as u64),
            // An editor may have left out the last line feed, and that reading would not come again.
            _ => self.stdout.write_all(b"\n"),
        }
    }

    fn cut_to(&mut self, length: u64) -> io::Result<()> {
        self.stdout.set_len(length)?;
        self.stdout.seek(SeekFrom::End(0)).map(drop)
    }

    pub(super) fn write(&mut self, rows: &[api::ExportRow]) -> Result<(), Failure> {
        if rows.is_empty() {
            return Ok(());
        }
        let length = self.stdout.metadata().map(|file| file.len());
        let written = match &self.layout {
            Some(layout) => layout.write_rows(&mut self.stdout, rows),
            None => json_lines::write_rows(&mut self.stdout, rows),
        };
        let synced = written.and_then(|()| if self.is_file { self.stdout.sync_data() } else { Ok(()) });
        if let (Err(_), Ok(length)) = (&synced, length) {
            // An importer may read the file before the next run mends it.
            let _ = self.cut_to(length);
        }
        synced.map_err(|error| not_written(&error))
    }
}

fn begins_like_header(line: &[u8]) -> bool {
    let line = line.strip_prefix(BYTE_ORDER_MARK.as_bytes()).unwrap_or(line);
    line.iter().zip(b"meter,line,").all(|(found, expected)| found == expected)
}

fn not_written(error: &io::Error) -> Failure {
    Failure::Refused(format!("stdout: {error}: the next run prints this page again"))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What a file with `content` has after a run that prints one reading.
    fn after_run(content: &[u8], zone: Option<&Zone>) -> String {
        let file = tempfile::NamedTempFile::new().expect("a file");
        std::fs::write(&file, content).expect("written");
        let appended = File::options().append(true).open(&file).expect("it exists");
        let row = api::ExportRow { meter: "热表, \"1\"".to_owned(), ..Default::default() };
        Output::continuing(appended, zone).expect("it is writable").write(&[row]).expect("written");
        std::fs::read_to_string(&file).expect("UTF-8")
    }

    #[test]
    fn a_file_that_was_cut_anywhere_ends_with_whole_lines_and_keeps_those_that_it_had() {
        for zone in [None, Zone::named("Europe/Berlin").ok()] {
            let once = after_run(b"", zone.as_ref());
            let twice = after_run(once.as_bytes(), zone.as_ref());
            assert!(after_run(b"a note", zone.as_ref()).starts_with("a note\n"));
            for cut in 0..once.len() {
                let expected = if cut == once.len() - 1 { &twice } else { &once };
                assert_eq!(&after_run(once.as_bytes().split_at(cut).0, zone.as_ref()), expected, "cut at {cut}");
            }
        }
    }

    #[test]
    fn an_appended_file_keeps_its_columns_in_another_zone() {
        let zones = ["UTC", "Europe/Berlin", "Asia/Shanghai"].map(|name| Zone::named(name).ok());
        for first in &zones {
            let once = after_run(b"", first.as_ref());
            for later in &zones {
                assert_eq!(after_run(once.as_bytes(), later.as_ref()), after_run(once.as_bytes(), first.as_ref()));
            }
        }
    }
}
