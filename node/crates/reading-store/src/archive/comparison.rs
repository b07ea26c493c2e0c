//! Compares the list of files with the archive, in both directions.

use std::collections::BTreeSet;

use sql::connection::{DatabaseError, Session};

use super::catalogue::{self, ArchiveFile};
use super::faults::{Fault, FileFault, KnownFaults};
use super::{FOLDER, mark, unusable};

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ArchiveComparison {
    pub listed: usize,
    pub faults: Vec<FileFault>,
    /// In the archive, and not in the list: the database is older than they are, or they were given up and have returned.
    pub unlisted: Vec<String>,
}

/// Compares all names and sizes, and the checksums of the files whose paths `is_read` chooses. Other files keep their `known` faults.
pub async fn compare_archive(
    session: &mut Session,
    known: &mut KnownFaults,
    is_read: impl Fn(&str) -> bool,
) -> Result<ArchiveComparison, DatabaseError> {
    let store = mark::open(session)?;
    // A file is listed before it is written, and verified afterwards. In this order, one that is being written is no finding.
    let verified = catalogue::files(session, "is_verified = 1", Vec::new()).await?;
    let present = store.list(FOLDER).await.map_err(|error| unusable(session, &error))?;
    known.keep_unchanged(&store, &present);
    let mut listed: BTreeSet<_> =
        catalogue::files(session, "TRUE", Vec::new()).await?.into_iter().map(|file| file.path).collect();
    for file in catalogue::files(session, "is_verified = 2", Vec::new()).await? {
        if present.get(&file.path).is_some_and(|found| found.bytes == file.bytes)
            && known.check(&store, &file).await.map_err(|error| unusable(session, &error))?.is_none()
        {
            listed.remove(&file.path);
        }
    }
    let mut faults = Vec::new();
    for file in &verified {
        let fault = match present.get(&file.path) {
            None => Some(Fault::Missing),
            Some(found) if found.bytes != file.bytes => Some(Fault::Damaged),
            Some(_) if is_read(&file.path) => {
                known.check(&store, file).await.map_err(|error| unusable(session, &error))?
            }
            Some(_) => known.of(&file.path).cloned(),
        };
        faults.extend(fault.map(|fault| FileFault { path: file.path.clone(), day: file.day, fault }));
    }
    let unlisted = present.into_keys().filter(|path| !listed.contains(path) && ArchiveFile::named(path).is_some());
    Ok(ArchiveComparison { listed: verified.len(), faults, unlisted: unlisted.collect() })
}
