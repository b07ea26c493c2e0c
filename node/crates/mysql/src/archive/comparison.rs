//! Compares the list of files with the archive, in both directions.

use std::collections::BTreeSet;

use jiff::civil::Date;
use sql::connection::{DatabaseError, Session};

use super::catalogue::{self, ArchiveFile};
use super::{FOLDER, mark, unusable};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileFault {
    pub path: String,
    pub day: Date,
    /// Otherwise it is damaged.
    pub is_missing: bool,
}

impl std::fmt::Display for FileFault {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} is {}", self.path, if self.is_missing { "missing" } else { "damaged" })
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ArchiveComparison {
    pub listed: usize,
    pub faults: Vec<FileFault>,
    /// In the archive, and not in the list: the database is older than they are, or they were given up and have returned.
    pub unlisted: Vec<String>,
}

/// Compares all names and sizes, and the checksums of the files that `is_read` chooses by their place among so many, and their path.
pub async fn compare_archive(
    session: &mut Session,
    is_read: impl Fn((usize, usize), &str) -> bool,
) -> Result<ArchiveComparison, DatabaseError> {
    let store = mark::open(session)?;
    // A file is listed before it is written, and verified afterwards. In this order, one that is being written is no finding.
    let verified = catalogue::files(session, "is_verified = 1", Vec::new()).await?;
    let present = store.sizes(FOLDER).await.map_err(|error| unusable(session, &error))?;
    let mut known: BTreeSet<_> =
        catalogue::files(session, "TRUE", Vec::new()).await?.into_iter().map(|file| file.path).collect();
    let checksum = async |path: &str| store.get(path).await.map(|bytes| crc32c::crc32c(&bytes));
    for ArchiveFile { path, bytes, crc32c, .. } in catalogue::files(session, "is_verified = 2", Vec::new()).await? {
        if present.get(&path) == Some(&bytes) && checksum(&path).await.is_ok_and(|found| found == crc32c) {
            known.remove(&path);
        }
    }
    let mut faults = Vec::new();
    for (place, ArchiveFile { path, day, bytes, crc32c, .. }) in verified.iter().enumerate() {
        let size = present.get(path);
        let mut is_sound = size == Some(bytes);
        if is_sound && is_read((place, verified.len()), path) {
            is_sound = checksum(path).await.map_err(|error| unusable(session, &error))? == *crc32c;
        }
        faults.extend((!is_sound).then(|| FileFault { path: path.clone(), day: *day, is_missing: size.is_none() }));
    }
    let unlisted = present.into_keys().filter(|path| !known.contains(path) && ArchiveFile::named(path).is_some());
    Ok(ArchiveComparison { listed: verified.len(), faults, unlisted: unlisted.collect() })
}
