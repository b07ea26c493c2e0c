//! This node's copies of the changes of billing data that it has made, and how they return to a database that lacks them.
//!
//! ```text
//!   a change:   rows --> file in journal/ --> entry in the inventory --> commit
//!   a restore:  the leader names what is missing --> each node puts its files back, in the order of their numbers
//! ```

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use base::config::Config;
use cluster::Cluster;
use mysql::dump::{self, DumpError};
use mysql::{BillingStore, DatabaseError, SessionPurpose};
use raft_store::state::inventory::{Inventory, InventoryChange, JournalEntry};
use raft_store::state::{Entry, State};
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};

/// In the data directory.
const FOLDER: &str = "journal";
/// While another node has the next change, and after an error.
const LOOK_EVERY: Duration = Duration::from_millis(200);
const RETRY_EVERY: Duration = Duration::from_secs(2);
/// Files that the inventory does not name are deleted this often, if they are this old.
const TIDY_EVERY: Duration = Duration::from_secs(3_600);

#[derive(Debug, Clone)]
pub struct JournalFiles(PathBuf);

impl JournalFiles {
    pub fn of(config: &Config) -> Self {
        Self(config.node.data_dir.join(FOLDER))
    }

    fn path(&self, file: u64) -> PathBuf {
        self.0.join(format!("{file:016x}.dump"))
    }

    pub fn has(&self, entry: &JournalEntry) -> bool {
        self.path(entry.file).exists()
    }

    /// Returns the name of the file, once that is on the disk.
    pub async fn add(self, change: Vec<u8>) -> io::Result<u64> {
        let write = move || {
            let file = getrandom::u64().map_err(|error| io::Error::other(error.to_string()))?;
            DirBuilder::new().recursive(true).mode(0o700).create(&self.0)?;
            self.0.parent().map_or(Ok(()), |data_dir| fs::File::open(data_dir)?.sync_all())?;
            crate::backup::file::write(&self.path(file), None, |out| out.write_all(&change)).map(|()| file)
        };
        spawn_blocking(write).await?
    }

    /// `None` if it is missing or damaged.
    async fn read(&self, file: u64) -> io::Result<Option<Vec<u8>>> {
        let path = self.path(file);
        let read = move || match fs::read(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            bytes => Ok(Some(bytes?).filter(|bytes| dump::verify(&mut bytes.as_slice()).is_ok())),
        };
        spawn_blocking(read).await?
    }

    fn tidy(&self, inventory: &Inventory) -> io::Result<()> {
        let named: std::collections::BTreeSet<_> =
            inventory.journal.values().map(|entry| self.path(entry.file)).collect();
        for file in fs::read_dir(&self.0).into_iter().flatten().flatten().filter(|file| !named.contains(&file.path())) {
            if file.metadata()?.modified()?.elapsed().is_ok_and(|age| age > TIDY_EVERY) {
                fs::remove_file(file.path())?;
            }
        }
        Ok(())
    }
}

fn is_awaited(state: &State) -> bool {
    state.inventory.missing.iter().any(|missing| missing.is_awaited)
}

pub async fn run(cluster: Cluster, config: Arc<Config>) {
    let (files, mut applied) = (JournalFiles::of(&config), cluster.applied());
    loop {
        let waited = timeout(TIDY_EVERY, applied.wait_for(|applied| is_awaited(&applied.state))).await;
        let failed = match waited.map(|waited| waited.is_ok()) {
            Ok(false) => return,
            Ok(true) => put_back(&cluster, &config, &files).await.err().map(|error| error.to_string()),
            // A stale state may lack its newest files.
            Err(_) => match cluster.read().await {
                Ok(applied) => files.tidy(&applied.state.inventory).err().map(|error| error.to_string()),
                Err(_) => None,
            },
        };
        if let Some(error) = failed {
            tracing::warn!(error, "the journal of billing data failed: retrying");
            sleep(RETRY_EVERY).await;
        }
    }
}

async fn put_back(cluster: &Cluster, config: &Config, files: &JournalFiles) -> anyhow::Result<()> {
    let mut store = BillingStore::from(mysql::connect(&config.mysql, SessionPurpose::Write).await?);
    let mut put = Vec::new();
    while let state = cluster.state().state
        && is_awaited(&state)
    {
        let inventory = &state.inventory;
        store.require_checkpoint(state.database.checkpoint.number).await?;
        let last = store.last_change(0).await?;
        // A run may also be missing from a database that has all changes.
        let of_missing_run = || {
            let is_missing = |run: u64| run != 0 && inventory.missing.iter().any(|missing| missing.run == run);
            let mut entries = inventory.journal.iter().map(|(number, entry)| (*number, entry));
            entries.find(|(number, entry)| is_missing(entry.run) && !entry.is_lost && !put.contains(number))
        };
        let next = inventory.next_change(last).or_else(of_missing_run);
        let Some((number, entry)) = next.filter(|(_, entry)| entry.node == cluster.node() || files.has(entry)) else {
            sleep(LOOK_EVERY).await;
            continue;
        };
        let written = match files.read(entry.file).await? {
            Some(change) => Some(store.put_back((last, number.max(last)), entry.run, &change).await),
            None => None,
        };
        match written {
            Some(Ok(())) => tracing::info!(what = entry.what, "a change is back in the database"),
            None | Some(Err(DumpError::Database(DatabaseError::BadRow(_)))) => {
                cluster
                    .propose(Entry::ChangeInventory { term: None, change: InventoryChange::Lost { number } })
                    .await?;
                anyhow::bail!("{} cannot be put back: {written:?}", entry.what);
            }
            Some(Err(error)) => return Err(error.into()),
        }
        put.push(number);
    }
    Ok(())
}
