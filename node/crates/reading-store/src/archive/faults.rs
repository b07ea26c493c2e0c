//! What is wrong with single files of the archive. One such file keeps no other from being read or written.

use std::collections::BTreeMap;
use std::fmt;

use archive::{ListedFile, Store, StoreError};
use bytes::Bytes;
use jiff::civil::Date;

use super::catalogue::ArchiveFile;

/// Of the reason why a file cannot be read. The status names several files.
const CAUSE_CHARACTERS_MAX: usize = 160;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileFault {
    pub path: String,
    pub day: Date,
    pub fault: Fault,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Fault {
    Missing,
    Damaged,
    /// It may well be sound.
    Unreadable {
        cause: String,
    },
}

impl fmt::Display for FileFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.fault {
            Fault::Missing => write!(f, "{} is missing", self.path),
            Fault::Damaged => write!(f, "{} is damaged", self.path),
            Fault::Unreadable { cause } => write!(f, "{} cannot be read ({cause})", self.path),
        }
    }
}

/// The faults that earlier downloads have shown. With them, a bucket's damaged file is downloaded again only after it has changed.
#[derive(Debug, Default)]
pub struct KnownFaults {
    /// By path.
    faults: BTreeMap<String, Fault>,
    /// As the archive was last listed.
    files: BTreeMap<String, ListedFile>,
    is_bucket: bool,
}

impl KnownFaults {
    pub(super) fn of(&self, path: &str) -> Option<&Fault> {
        self.faults.get(path)
    }

    /// Forgets the faults of files that are not `present` as they were.
    pub(super) fn keep_unchanged(&mut self, store: &Store, present: &BTreeMap<String, ListedFile>) {
        self.faults.retain(|path, _| present.get(path) == self.files.get(path));
        self.files.clone_from(present);
        self.is_bucket = store.is_bucket();
    }

    /// Compares the checksum of `file`.
    pub(super) async fn check(&mut self, store: &Store, file: &ArchiveFile) -> Result<Option<Fault>, StoreError> {
        let is_sound = async |bytes: Bytes| (crc32c::crc32c(&bytes) == file.crc32c).then_some(());
        Ok(self.read(store, &file.path, is_sound).await?.err())
    }

    /// Downloads a file and lets `parse` read it, which returns `None` if it is damaged. The outer error is one of the whole archive.
    pub(super) async fn read<T>(
        &mut self,
        store: &Store,
        path: &str,
        parse: impl AsyncFnOnce(Bytes) -> Option<T>,
    ) -> Result<Result<T, Fault>, StoreError> {
        // In a folder, reading costs nothing, and a copy may have the time of the file that it replaces.
        if self.is_bucket && self.of(path) == Some(&Fault::Damaged) {
            return Ok(Err(Fault::Damaged));
        }
        let read = match store.get(path).await {
            Ok(bytes) => parse(bytes).await.ok_or(Fault::Damaged),
            Err(error) => {
                store.require_mark().await?;
                Err(Fault::Unreadable { cause: cause(&error.to_string()) })
            }
        };
        match &read {
            Ok(_) => self.faults.remove(path),
            Err(fault) => self.faults.insert(path.to_owned(), fault.clone()),
        };
        Ok(read)
    }
}

/// The part of an error that says why. The rest has times and request ids, with which the same fault would look new at each try.
fn cause(error: &str) -> String {
    let code = error.split_once("<Code>").and_then(|(_, rest)| rest.split_once("</Code>"));
    match code {
        Some(("InvalidObjectState", _)) => "it is in cold storage".to_owned(),
        Some((code, _)) => code.chars().take(CAUSE_CHARACTERS_MAX).collect(),
        None => error.rsplit(": ").next().unwrap_or(error).chars().take(CAUSE_CHARACTERS_MAX).collect(),
    }
}
