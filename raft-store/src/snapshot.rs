//! Snapshots: the state at one position of the log, in one checksummed file.
//!
//! ```text
//!   <folder>/snapshots/00000000000000004711-7.snapshot      position 4711 of term 7
//!   write .. .tmp -> fsync -> rename -> fsync of the folder -> remove older ones
//! ```
//!
//! Under its name a snapshot is whole. An older one takes the place of a damaged one only where the log still reaches back to
//! it.

#![expect(clippy::disallowed_methods, reason = "reads and writes snapshot files")]

use std::borrow::Cow;
use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use crate::codec::{self, CodecError, Kind};
use crate::folder;
use crate::types::{SnapshotContent, SnapshotMeta, TypeConfig, position};
use plant_state::LogPosition;

/// The folder of the snapshots within the store's folder.
const SNAPSHOT_FOLDER: &str = "snapshots";

/// The end of a snapshot's name.
const SNAPSHOT_END: &str = ".snapshot";

/// The end of the name of one that is being written.
const UNFINISHED_END: &str = ".tmp";

/// A snapshot with what it covers.
pub type Snapshot = openraft::type_config::alias::SnapshotOf<TypeConfig, SnapshotBytes>;

/// The bytes of a snapshot file, as they travel from node to node. Cheap to clone.
#[derive(Debug, Clone)]
pub struct SnapshotBytes(Arc<Source>);

#[derive(Debug)]
enum Source {
    Received(Vec<u8>),
    /// With its length. It can still be read when a newer snapshot has taken its place.
    File(File, u64),
}

impl SnapshotBytes {
    fn open(path: &Path) -> io::Result<Self> {
        let file = File::open(path)?;
        codec::verify(Kind::Snapshot, &file)?;
        let length = file.metadata()?.len();
        Ok(Self(Arc::new(Source::File(file, length))))
    }

    /// How many they are.
    pub fn size(&self) -> u64 {
        match &*self.0 {
            Source::Received(bytes) => bytes.len() as u64,
            Source::File(_, length) => *length,
        }
    }

    /// At most `most` bytes from `offset` on.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn read_at(&self, offset: u64, most: usize) -> io::Result<Cow<'_, [u8]>> {
        let length = usize::try_from(self.size().saturating_sub(offset)).map_or(most, |rest| rest.min(most));
        match &*self.0 {
            Source::Received(bytes) => {
                let part = usize::try_from(offset).ok().and_then(|from| bytes.get(from..from + length));
                Ok(Cow::Borrowed(part.unwrap_or_default()))
            }
            Source::File(file, _) => {
                let mut part = vec![0; length];
                file.read_exact_at(&mut part, offset).map(|()| Cow::Owned(part))
            }
        }
    }
}

impl From<Vec<u8>> for SnapshotBytes {
    fn from(bytes: Vec<u8>) -> Self {
        Self(Arc::new(Source::Received(bytes)))
    }
}

/// Why snapshots cannot be loaded or saved.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SnapshotError {
    /// A file or folder cannot be used.
    #[error("{} cannot be used: {source}", .path.display())]
    File {
        /// The file or folder.
        path: PathBuf,
        /// Why not.
        source: io::Error,
    },
    /// The state cannot be encoded, or the received bytes cannot be decoded.
    #[error(transparent)]
    Codec(#[from] CodecError),
    /// A snapshot that is not the one announced with it.
    #[error("received snapshot {found} where {announced} was announced")]
    Other {
        /// What the sender said.
        announced: String,
        /// What it sent.
        found: String,
    },
    /// Nothing sound from which the log goes on.
    #[error(
        "no sound snapshot from which the log goes on: {damaged}; the log begins after entry {purged}: restore the \
         snapshot from a backup, or remove this node from the cluster and let it join anew with an empty folder"
    )]
    NoneSound {
        /// The damaged ones, or that there are none.
        damaged: String,
        /// The last purged entry.
        purged: u64,
    },
}

/// The snapshots of one node.
#[derive(Debug)]
pub struct SnapshotStore {
    folder: PathBuf,
    /// What the newest covers; one writer at a time.
    newest: Mutex<SnapshotMeta>,
}

/// A snapshot that could not be used, and why.
type Unusable = (PathBuf, CodecError);

impl SnapshotStore {
    /// Opens the snapshots of the store in the folder `store` and loads the newest sound one from which the log goes on, given the last
    /// entry that was `purged` from it. Without any, and with a log that begins at its beginning: an empty image.
    ///
    /// # Errors
    /// A file cannot be read, or no snapshot meets the log.
    pub fn open(store: &Path, purged: Option<LogPosition>) -> Result<(Self, SnapshotContent), SnapshotError> {
        let folder = store.join(SNAPSHOT_FOLDER);
        folder::make(&folder).map_err(|source| SnapshotError::File { path: folder.clone(), source })?;
        remove_unfinished(&folder)?;
        let (image, damaged) = newest_sound(&folder)?;
        let image = image.unwrap_or_default();
        if image.applied.map(|at| at.index) < purged.map(|at| at.index) {
            return Err(SnapshotError::NoneSound {
                damaged: describe(&damaged),
                purged: purged.map_or(0, |at| at.index),
            });
        }
        for (path, error) in &damaged {
            tracing::error!(path = %path.display(), %error, "damaged snapshot passed over: the log still reaches back");
        }
        let newest = Mutex::new(image.meta());
        Ok((Self { folder, newest }, image))
    }

    /// Saves `image`, unless a newer one is there. Returns the newest.
    ///
    /// # Errors
    /// The image cannot be encoded or the file not written.
    pub fn save(&self, image: &SnapshotContent) -> Result<Snapshot, SnapshotError> {
        self.write(image.meta(), |file| codec::write_snapshot(image, file))?;
        // Before the first entry there is nothing to name a file after.
        let empty = || Ok(Snapshot { meta: image.meta(), snapshot: codec::encode_snapshot(image)?.into() });
        self.newest()?.map_or_else(empty, Ok)
    }

    /// Keeps received bytes, once they are known to hold the snapshot that was announced.
    ///
    /// # Errors
    /// The bytes are damaged or hold another snapshot, or the file cannot be written.
    pub fn receive(&self, announced: &SnapshotMeta, bytes: &SnapshotBytes) -> Result<SnapshotContent, SnapshotError> {
        let unreadable = |source| SnapshotError::File { path: self.folder.clone(), source };
        let bytes = bytes.read_at(0, usize::MAX).map_err(unreadable)?;
        let image = codec::decode_snapshot(&bytes)?;
        if image.meta() != *announced {
            return Err(SnapshotError::Other { announced: announced.to_string(), found: image.meta().to_string() });
        }
        self.write(image.meta(), |file| file.write_all(&bytes))?;
        Ok(image)
    }

    /// The newest snapshot, if there is one.
    ///
    /// # Errors
    /// Its file cannot be read or is damaged.
    pub fn newest(&self) -> Result<Option<Snapshot>, SnapshotError> {
        let newest = self.newest.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(at) = newest.last_log_id.map(position) else { return Ok(None) };
        let path = self.folder.join(file_name(at));
        let snapshot = SnapshotBytes::open(&path).map_err(|source| SnapshotError::File { path, source })?;
        Ok(Some(Snapshot { meta: newest.clone(), snapshot }))
    }

    fn write(&self, meta: SnapshotMeta, fill: impl FnOnce(&mut File) -> io::Result<()>) -> Result<(), SnapshotError> {
        let mut newest = self.newest.lock().unwrap_or_else(PoisonError::into_inner);
        let is_newest = |at: &LogPosition| Some(*at) >= newest.last_log_id.map(position);
        let Some(at) = meta.last_log_id.map(position).filter(is_newest) else { return Ok(()) };
        let path = self.folder.join(file_name(at));
        write_durably(&self.folder, &path, fill)
            .map_err(|source| SnapshotError::File { path: path.clone(), source })?;
        *newest = meta;
        self.remove_others(&path);
        Ok(())
    }

    /// An old snapshot that stays costs space and nothing else.
    fn remove_others(&self, keep: &Path) {
        let Ok(files) = snapshot_files(&self.folder) else { return };
        for path in files.iter().filter(|path| *path != keep) {
            if let Err(error) = fs::remove_file(path) {
                tracing::warn!(path = %path.display(), %error, "old snapshot cannot be removed");
            }
        }
    }
}

/// Names sort as positions do.
fn file_name(at: LogPosition) -> String {
    format!("{:020}-{}{SNAPSHOT_END}", at.index, at.term)
}

fn write_durably(folder: &Path, path: &Path, fill: impl FnOnce(&mut File) -> io::Result<()>) -> io::Result<()> {
    let unfinished = path.with_extension(UNFINISHED_END.trim_start_matches('.'));
    let mut file = File::create(&unfinished)?;
    fill(&mut file)?;
    file.sync_all()?;
    fs::rename(&unfinished, path)?;
    folder::sync(folder)
}

fn files_ending(folder: &Path, end: &str) -> Result<Vec<PathBuf>, SnapshotError> {
    let unreadable = |source| SnapshotError::File { path: folder.to_owned(), source };
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        if path.to_string_lossy().ends_with(end) {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

fn snapshot_files(folder: &Path) -> Result<Vec<PathBuf>, SnapshotError> {
    files_ending(folder, SNAPSHOT_END)
}

fn remove_unfinished(folder: &Path) -> Result<(), SnapshotError> {
    for path in files_ending(folder, UNFINISHED_END)? {
        fs::remove_file(&path).map_err(|source| SnapshotError::File { path, source })?;
    }
    Ok(())
}

/// The newest sound image, with the damaged ones that are newer.
fn newest_sound(folder: &Path) -> Result<(Option<SnapshotContent>, Vec<Unusable>), SnapshotError> {
    let mut damaged = Vec::new();
    for path in snapshot_files(folder)?.into_iter().rev() {
        let bytes = fs::read(&path).map_err(|source| SnapshotError::File { path: path.clone(), source })?;
        match codec::decode_snapshot(&bytes) {
            Ok(image) => return Ok((Some(image), damaged)),
            Err(error) => damaged.push((path, error)),
        }
    }
    Ok((None, damaged))
}

fn describe(damaged: &[Unusable]) -> String {
    let each: Vec<_> = damaged.iter().map(|(path, error)| format!("{} is damaged: {error}", path.display())).collect();
    if each.is_empty() { "there is none".to_owned() } else { each.join("; ") }
}
