//! The real log store on a disk whose syncs take virtual time, and which loses what is not synced when the power fails.
//!
//! Each write goes to the real file at once. If the store has synced it, it counts as durable after the disk's latency, and only
//! then is the consensus told. A power loss cuts the file anywhere after its durable length.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::executor::block_on;
use openraft::AsyncRuntime;
use openraft::async_runtime::Oneshot as _;
use openraft::storage::RaftLogStorage;
use raft_store::runtime::{Runtime, sleep, spawn};
use raft_store::types::{IoFlushed, LogId, LogState, RaftEntry, TypeConfig, Vote};
use raft_store::{Limits, LogStore};
use tokio::sync::Notify;

use crate::executor::{chance, random, random_ms, true_time};

/// The disk of one node. It outlives the node's processes.
#[derive(Debug)]
pub struct Disk {
    pub folder: PathBuf,
    /// The newest file of the log. No run writes enough to fill one.
    file: PathBuf,
    durable_bytes: u64,
    /// In true time.
    busy_until: Duration,
    /// How many faults slow it down.
    pub slowdowns: u32,
    /// Told when a sync begins.
    pub syncing: Arc<Notify>,
}

impl Disk {
    pub fn new(folder: PathBuf) -> Self {
        Self {
            folder,
            file: PathBuf::new(),
            durable_bytes: 0,
            busy_until: Duration::ZERO,
            slowdowns: 0,
            syncing: Arc::default(),
        }
    }

    fn written_bytes(&self) -> u64 {
        fs::metadata(&self.file).unwrap().len()
    }

    /// Returns how many bytes are lost. The log must be closed.
    pub fn lose_power(&mut self) -> u64 {
        if !self.file.exists() {
            return 0;
        }
        let written = self.written_bytes();
        let kept = if chance(50) { self.durable_bytes } else { random(self.durable_bytes..written + 1) };
        File::options().write(true).open(&self.file).unwrap().set_len(kept).unwrap();
        self.durable_bytes = kept;
        written - kept
    }
}

fn newest_file(folder: &Path) -> PathBuf {
    let files = fs::read_dir(folder.join("log")).unwrap().map(|entry| entry.unwrap().path());
    files.filter(|file| file.extension().is_some_and(|extension| extension == "wal")).max().unwrap()
}

pub struct Log {
    pub store: LogStore,
    disk: Arc<Mutex<Disk>>,
    syncs: u64,
}

impl Log {
    pub fn open(disk: Arc<Mutex<Disk>>) -> Self {
        let mut locked = disk.lock().unwrap();
        let limits = Limits { replay_buffer_bytes: 8 << 10, ..Limits::default() };
        let store = LogStore::open(&locked.folder, &limits).unwrap();
        let (file, syncs) = (newest_file(&locked.folder), store.syncs());
        let is_new = std::mem::replace(&mut locked.file, file) != locked.file;
        let written = locked.written_bytes();
        // The store syncs a file that it creates, or from which it removes a torn record.
        locked.durable_bytes = if is_new || syncs > 0 { written } else { locked.durable_bytes.min(written) };
        drop(locked);
        Self { store, disk, syncs }
    }

    /// Ends when the disk has done what the store has just asked of it.
    fn latency(&mut self) -> impl Future<Output = ()> + use<> {
        let is_synced = std::mem::replace(&mut self.syncs, self.store.syncs()) < self.syncs;
        let (disk, mut locked) = (Arc::clone(&self.disk), self.disk.lock().unwrap());
        let synced = is_synced.then(|| locked.written_bytes());
        if is_synced {
            locked.syncing.notify_waiters();
        }
        let latency = random_ms(if locked.slowdowns > 0 { 0..600 } else { 0..8 });
        // Writes that wait together are synced together.
        locked.busy_until = locked.busy_until.max(true_time() + latency);
        let wait = locked.busy_until - true_time();
        async move {
            let Some(bytes) = synced else { return };
            sleep(wait).await;
            let mut disk = disk.lock().unwrap();
            disk.durable_bytes = disk.durable_bytes.max(bytes);
        }
    }
}

/// The store's own thread does the writing. Waiting for it inside each call keeps real time out of the simulation.
impl RaftLogStorage<TypeConfig> for Log {
    type LogReader = LogStore;

    async fn get_log_state(&mut self) -> io::Result<LogState> {
        self.store.get_log_state().await
    }

    async fn get_log_reader(&mut self) -> LogStore {
        self.store.clone()
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        self.store.read_committed().await
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        block_on(self.store.save_vote(vote))?;
        self.latency().await;
        Ok(())
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        block_on(self.store.save_committed(committed))?;
        self.latency().await;
        Ok(())
    }

    async fn append<I>(&mut self, entries: I, callback: IoFlushed) -> io::Result<()>
    where
        I: IntoIterator<Item = RaftEntry> + Send,
        I::IntoIter: Send,
    {
        let (sender, flushed) = <Runtime as AsyncRuntime>::Oneshot::channel();
        block_on(self.store.append(entries, IoFlushed::signal(sender)))?;
        let (result, latency) = (block_on(flushed).map_err(io::Error::other)?, self.latency());
        spawn(async move {
            latency.await;
            callback.io_completed(result);
        });
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        block_on(self.store.truncate_after(last))?;
        self.latency().await;
        Ok(())
    }

    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        block_on(self.store.purge(upto))?;
        self.latency().await;
        Ok(())
    }
}
