//! The journal's folder in a node's data directory.

use std::collections::BTreeSet;
use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::PathBuf;
use std::time::Duration;

use base::config::Config;
use plant_state::inventory::Inventory;
use reading_store::dump;
use tokio::task::spawn_blocking;

use crate::backup::draft::Draft;

const FOLDER: &str = "journal";
/// Files that the inventory does not name are deleted this often, if they are this old.
pub(super) const TIDY_EVERY: Duration = Duration::from_secs(3_600);

#[derive(Debug, Clone)]
pub struct JournalFiles(PathBuf);

pub(super) fn is_sound(mut change: &[u8]) -> bool {
    dump::verify(&mut change).is_ok()
}

impl JournalFiles {
    pub fn of(config: &Config) -> Self {
        Self(config.node.data_dir.join(FOLDER))
    }

    fn path(&self, file: u64) -> PathBuf {
        self.0.join(format!("{file:016x}.dump"))
    }

    pub(super) fn has(&self, file: u64) -> bool {
        self.path(file).exists()
    }

    /// Returns the name of the file, once that is on the disk.
    pub async fn add(&self, change: Vec<u8>) -> io::Result<u64> {
        let file = getrandom::u64().map_err(|error| io::Error::other(error.to_string()))?;
        self.write(file, change).await.map(|()| file)
    }

    /// Returns once it is on the disk. A file of this name that exists has the same bytes.
    pub(super) async fn write(&self, file: u64, change: Vec<u8>) -> io::Result<()> {
        let folder = self.0.clone();
        let path = self.path(file);
        let write = move || {
            DirBuilder::new().recursive(true).mode(0o700).create(&folder)?;
            folder.parent().map_or(Ok(()), |data_dir| fs::File::open(data_dir)?.sync_all())?;
            match Draft::plain(&path, |out| out.write_all(&change)).and_then(|(draft, ())| draft.create()) {
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => fs::File::open(&folder)?.sync_all(),
                written => written,
            }
        };
        spawn_blocking(write).await?
    }

    /// `None` if it is missing or damaged.
    pub(super) async fn read(&self, file: u64) -> io::Result<Option<Vec<u8>>> {
        let path = self.path(file);
        let read = move || match fs::read(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            bytes => Ok(Some(bytes?).filter(|bytes| is_sound(bytes))),
        };
        spawn_blocking(read).await?
    }

    pub(super) fn tidy(&self, inventory: &Inventory) -> io::Result<()> {
        let named: BTreeSet<PathBuf> = inventory.journal.values().map(|entry| self.path(entry.file)).collect();
        for file in fs::read_dir(&self.0).into_iter().flatten().flatten().filter(|file| !named.contains(&file.path())) {
            if file.metadata()?.modified()?.elapsed().is_ok_and(|age| age > TIDY_EVERY) {
                fs::remove_file(file.path())?;
            }
        }
        Ok(())
    }
}
