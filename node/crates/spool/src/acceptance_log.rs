//! Tells the chaos suite which records this spool has accepted (docs/develop/chaos.md#what-the-suite-records).
//!
//! The file that `HEARTH_ACCEPTANCE_LOG` names gets a line `HEX offered` before a record's commit, and `HEX accepted` after the sync.
//! A release build writes it too, because the long runs of the suite use one.

use std::fs::File;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use meter_protocols::telegram::hex;

const VARIABLE: &str = "HEARTH_ACCEPTANCE_LOG";

/// The file, if the environment names one.
#[derive(Debug)]
pub(super) struct AcceptanceLog(Option<PathBuf>);

impl AcceptanceLog {
    pub(super) fn from_environment() -> Self {
        Self(std::env::var_os(VARIABLE).map(PathBuf::from))
    }

    /// Notes records that are about to be committed.
    pub(super) fn offered<'a>(&self, records: impl Iterator<Item = &'a [u8]>) {
        self.note(records, "offered");
    }

    /// Notes records that are durable.
    pub(super) fn accepted<'a>(&self, records: impl Iterator<Item = &'a [u8]>) {
        self.note(records, "accepted");
    }

    fn note<'a>(&self, records: impl Iterator<Item = &'a [u8]>, stage: &str) {
        let Some(path) = &self.0 else { return };
        // A kill can cut a line short. It then lacks its stage, and the next one still begins a line.
        let lines: String = records.map(|record| format!("\n{} {stage}", hex(record))).collect();
        if !lines.is_empty()
            && let Err(error) = append(path, &lines)
        {
            tracing::error!(%error, file = %path.display(), "the file of {VARIABLE} cannot be written");
        }
    }
}

fn append(path: &Path, text: &str) -> io::Result<()> {
    File::options().create(true).append(true).open(path)?.write_all(text.as_bytes())
}
