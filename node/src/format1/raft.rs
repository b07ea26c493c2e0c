//! Copies the log and the snapshots of a node into a new store. Terms, indexes, vote and commit index stay as they are.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use openraft::storage::{RaftLogReader as _, RaftLogStorage as _, RaftLogStorageExt as _};
use plant_state::State;
use raft_store::types::{RaftEntry, log_id};
use raft_store::{Limits, LogStore, codec, offline};

use super::transcode;

const FOLDER: &str = "raft";
const SNAPSHOTS: &str = "snapshots";
const ENTRIES_PER_APPEND: usize = 300;

/// A store of format 1. No node starts on it while it is open.
pub struct OldStore {
    folder: PathBuf,
    log: LogStore,
}

impl OldStore {
    /// Fails while the node runs.
    pub fn open(data_dir: &Path) -> Result<Self> {
        let folder = data_dir.join(FOLDER);
        Ok(Self { log: LogStore::open(&folder, &Limits::default())?, folder })
    }

    /// Makes the store of the data directory `to`. Returns the state that it replays to.
    pub async fn convert(&mut self, to: &Path) -> Result<State> {
        let (to, folder) = (to.join(FOLDER), self.folder.display().to_string());
        self.copy_log(&to).await.with_context(|| format!("the log in {folder} cannot be converted"))?;
        let snapshots = self.copy_snapshots(&to.join(SNAPSHOTS));
        snapshots.with_context(|| format!("the snapshots in {folder} cannot be converted"))?;
        File::open(&to)?.sync_all()?;
        let state = offline::read(&to)?.state;
        state.check().map_err(anyhow::Error::msg).with_context(|| format!("the state in {folder} is inconsistent"))?;
        Ok(state)
    }

    async fn copy_log(&mut self, to: &Path) -> Result<()> {
        let mut new = LogStore::open(to, &Limits::default())?;
        if let Some(vote) = self.log.read_vote().await? {
            new.save_vote(&vote).await?;
        }
        if let Some(purged) = self.log.purged() {
            new.purge(log_id(purged)).await?;
        }
        for part in self.log.sealed_entries()?.chunks(ENTRIES_PER_APPEND) {
            let entries = part.iter().map(|(at, sealed)| {
                let payload = transcode::payload(sealed).with_context(|| format!("entry {}", at.index))?;
                Ok(RaftEntry { log_id: log_id(*at), payload })
            });
            new.blocking_append(entries.collect::<Result<Vec<_>>>()?).await?;
        }
        Ok(new.save_committed(self.log.read_committed().await?).await?)
    }

    fn copy_snapshots(&self, to: &Path) -> Result<()> {
        let from = self.folder.join(SNAPSHOTS);
        if !from.try_exists()? {
            return Ok(());
        }
        fs::create_dir_all(to)?;
        for file in from.read_dir()? {
            let name = PathBuf::from(file?.file_name());
            if name.extension().is_some_and(|extension| extension == "snapshot") {
                let content = transcode::snapshot(&fs::read(from.join(&name))?).with_context(|| {
                    format!(
                        "{} is damaged; move it away, and the log is used in its place if it is complete",
                        name.display()
                    )
                })?;
                fs::write(to.join(&name), codec::encode_snapshot(&content)?)?;
                File::open(to.join(&name))?.sync_all()?;
            }
        }
        Ok(File::open(to)?.sync_all()?)
    }
}
