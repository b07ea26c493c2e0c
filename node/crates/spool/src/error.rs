//! Why the spool did not do what was asked, and which errors of redb say that its file is damaged.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use redb::Error;

use super::Pressure;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SpoolError {
    /// Nothing was stored.
    #[error(
        "spool holds {bytes} of {max_bytes} bytes: bring the database back, free space on the disk, or raise spool.max_bytes"
    )]
    Full { bytes: u64, max_bytes: u64 },
    /// Nothing was stored: the oldest record has waited as long as it may, or the spool was full and is not yet well below
    /// its bound.
    #[error("no readings are accepted: {0}")]
    NoReadings(Box<Pressure>),
    /// Nothing was stored: no pull could carry the record.
    #[error("record of {bytes} bytes is larger than the limit of {limit}")]
    TooLarge { bytes: u64, limit: u64 },
    /// A write failed, now or earlier. Nothing is accepted until the node is restarted.
    #[error(
        "spool {path} is broken: {cause}: see that its disk has room and is sound, then start the node again: what was accepted is kept"
    )]
    Broken { path: PathBuf, cause: Arc<str> },
    /// The file is not as it was written. It is renamed, and the next start takes over what can still be read.
    #[error(
        "spool {path} is damaged: {cause}: see that its disk is sound, then start the node again: a new file is made with what \
         can still be read"
    )]
    Damaged { path: PathBuf, cause: Arc<str> },
    #[error("spool is closed")]
    Closed,
    /// The caller's cursor or acknowledgement belongs to another spool.
    #[error("spool {asked} is not this node's, which is {own}")]
    WrongSpool { asked: u64, own: u64 },
    #[error("sequence {upto} was acknowledged, but {last} is the last one stored")]
    NeverStored { upto: u64, last: u64 },
    #[error("generation {asked} of the leader's database connection was superseded by {own}")]
    Superseded { asked: u64, own: u64 },
    #[error("spool {path} is in use by another process: one node per node.data_dir")]
    InUse { path: PathBuf },
    #[error("spool {path} cannot be used: {cause}")]
    Unusable { path: PathBuf, cause: Arc<str> },
}

impl SpoolError {
    /// An error of redb that did not come from a commit.
    pub(super) fn of_redb(path: &Path, error: &Error) -> Self {
        if matches!(error, Error::Io(error) if error.kind() == std::io::ErrorKind::PermissionDenied) {
            let cause = format!("{error}: let the node's user read and write it");
            return Self::Unusable { path: path.to_owned(), cause: Arc::from(cause) };
        }
        if !is_damage(error) {
            return Self::unusable(path, error);
        }
        Self::Damaged { path: path.to_owned(), cause: Arc::from(error.to_string()) }
    }

    pub(super) fn unusable(path: &Path, error: &dyn std::error::Error) -> Self {
        Self::Unusable { path: path.to_owned(), cause: Arc::from(error.to_string()) }
    }
}

/// Whether `error` says that the file is not as it was written.
pub(super) fn is_damage(error: &Error) -> bool {
    use std::io::ErrorKind::{InvalidData, UnexpectedEof};
    match error {
        Error::Io(error) => matches!(error.kind(), InvalidData | UnexpectedEof),
        Error::Corrupted(_) | Error::RepairAborted | Error::TransactionPoisoned => true,
        Error::TableDoesNotExist(_) | Error::TableTypeMismatch(_) | Error::TypeDefinitionChanged(_) => true,
        Error::TableIsMultimap(_) | Error::TableIsNotMultimap(_) => true,
        _ => false,
    }
}

/// Runs `act` and turns a panic into an error, because redb may panic over a damaged file.
pub(super) fn catch_panic<T>(act: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
    catch_unwind(AssertUnwindSafe(act)).unwrap_or_else(|panic| Err(Error::Corrupted(panic_message(panic.as_ref()))))
}

fn panic_message(panic: &(dyn std::any::Any + Send)) -> String {
    let text = panic.downcast_ref::<String>().cloned();
    text.or_else(|| panic.downcast_ref::<&str>().map(ToString::to_string))
        .unwrap_or_else(|| "it cannot be read".to_owned())
}
