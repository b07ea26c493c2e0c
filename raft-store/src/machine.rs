//! The state machine that the consensus library drives, and the view of its state that the node reads.
//!
//! ```text
//!   committed entries --> apply --> State --published once a batch--> StateReader, then the replies are sent
//!                           |
//!                           +-- clone (cheap) --> snapshot, in its own thread
//! ```
//!
//! Whoever has a reply finds its effect in the [`StateReader`], which never goes back.

use std::io;
use std::path::Path;
use std::sync::Arc;

use futures::{Stream, StreamExt};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::{AsyncRuntime as _, EntryPayload, OptionalSend, RaftSnapshotBuilder};
use tokio::sync::watch;

use crate::log::LogStore;
use crate::runtime::Runtime;
use crate::snapshot::{Snapshot, SnapshotBytes, SnapshotError, SnapshotStore};
use crate::types::{LogId, RaftEntry, SnapshotContent, SnapshotMeta, StoredMembership, TypeConfig, log_id, position};
use plant_state::{self as state, Entry, LogPosition, Reply, State};

/// A running member of the consensus.
pub type Raft = openraft::Raft<TypeConfig, StateMachine>;

/// Entries applied between two publications, at most.
const APPLY_BATCH: usize = 256;

/// The state after an entry. A clone shares it.
#[derive(Debug, Clone, Default)]
pub struct Applied {
    /// The index of the last entry applied; 0 before the first.
    pub index: u64,
    /// Its term.
    pub term: u64,
    /// The state.
    pub state: Arc<State>,
}

/// What it would take to apply the entries since the last snapshot again.
#[derive(Debug, Clone, Copy, Default)]
pub struct ReplayCost {
    /// How many meters would be looked at.
    pub meters: usize,
    /// The index of the last entry that carries meters.
    pub last_import: Option<u64>,
}

/// The node's view of the applied state.
#[derive(Debug, Clone)]
pub struct StateReader {
    applied: watch::Receiver<Applied>,
    replay_cost: watch::Receiver<ReplayCost>,
}

impl StateReader {
    /// The latest applied state.
    pub fn applied(&self) -> Applied {
        self.applied.borrow().clone()
    }

    /// The latest applied state, without its position.
    pub fn state(&self) -> Arc<State> {
        self.applied.borrow().state.clone()
    }

    /// Follows the state; sees the latest one, not every one.
    pub fn subscribe(&self) -> watch::Receiver<Applied> {
        self.applied.clone()
    }

    /// Follows what a restart would have to apply.
    pub fn replay_cost(&self) -> watch::Receiver<ReplayCost> {
        self.replay_cost.clone()
    }

    /// Waits until the entry at `index` is applied. `None`: the state machine is gone.
    pub async fn wait_for(&self, index: u64) -> Option<Applied> {
        let mut applied = self.applied.clone();
        let reached = applied.wait_for(|applied| applied.index >= index).await;
        reached.ok().map(|applied| applied.clone())
    }
}

/// The state machine.
#[derive(Debug)]
pub struct StateMachine {
    image: SnapshotContent,
    snapshots: Arc<SnapshotStore>,
    publisher: watch::Sender<Applied>,
    replay_cost: watch::Sender<ReplayCost>,
}

impl StateMachine {
    /// Opens the state machine of the store in `folder`: the newest snapshot that meets the `log`. What was committed
    /// after it is applied again when the consensus starts.
    ///
    /// # Errors
    /// No sound snapshot meets the log, or a file cannot be used.
    pub fn open(folder: &Path, log: &LogStore) -> Result<(Self, StateReader), SnapshotError> {
        let (snapshots, image) = SnapshotStore::open(folder, log.purged())?;
        if let Some(snapshot) = image.applied {
            log.close_gap(snapshot).map_err(|source| SnapshotError::File { path: folder.to_owned(), source })?;
        }
        let (publisher, applied) = watch::channel(applied(&image));
        let machine = Self { image, snapshots: Arc::new(snapshots), publisher, replay_cost: watch::Sender::default() };
        let replay_cost = machine.replay_cost.subscribe();
        Ok((machine, StateReader { applied, replay_cost }))
    }

    fn publish(&self) {
        self.publisher.send_replace(applied(&self.image));
    }

    fn apply_batch(&mut self, batch: Vec<Result<EntryResponder<TypeConfig>, io::Error>>) -> io::Result<()> {
        let mut answers = Vec::new();
        for item in batch {
            let (entry, responder) = item?;
            let reply = apply_entry(&mut self.image, &entry);
            if let EntryPayload::Normal(change) = &entry.payload {
                let (index, state) = (entry.log_id.index, &self.image.state);
                self.replay_cost.send_if_modified(|cost| cost.add(index, change, state));
            }
            answers.extend(responder.map(|responder| (responder, reply)));
        }
        self.publish();
        for (responder, reply) in answers {
            responder.send(reply);
        }
        Ok(())
    }
}

impl ReplayCost {
    /// Returns whether the entry costs anything.
    fn add(&mut self, index: u64, entry: &Entry, state: &State) -> bool {
        let (meters, last_import) = match entry {
            Entry::Recorded { entry, .. } | Entry::IfUnchanged { entry, .. } => return self.add(index, entry, state),
            Entry::ImportMeters { meters, .. } => (meters.len(), Some(index)),
            Entry::UpdateMeters { meters, .. } => (meters.len(), Some(index)),
            Entry::AdoptMeters { meters, .. } => (meters.len(), Some(index)),
            Entry::SetCalendar { .. }
            | Entry::ChooseCalendar { .. }
            | Entry::RenamePlace { .. }
            | Entry::SetPolicy { .. }
            | Entry::RemovePolicy { .. } => (state.registry.meters.len(), self.last_import),
            _ => return false,
        };
        *self = Self { meters: self.meters + meters, last_import };
        true
    }
}

pub(crate) fn apply_entry(image: &mut SnapshotContent, entry: &RaftEntry) -> Reply {
    let at = position(entry.log_id);
    image.applied = Some(at);
    match &entry.payload {
        EntryPayload::Blank => Reply::Done,
        EntryPayload::Normal(change) => state::apply(&mut image.state, at, change),
        EntryPayload::Membership(membership) => {
            image.membership = StoredMembership::new(Some(entry.log_id), membership.clone());
            Reply::Done
        }
    }
}

fn applied(image: &SnapshotContent) -> Applied {
    let LogPosition { term, index } = image.applied.unwrap_or_default();
    Applied { index, term, state: Arc::new(image.state.clone()) }
}

impl RaftStateMachine<TypeConfig> for StateMachine {
    type SnapshotData = SnapshotBytes;
    type SnapshotBuilder = Builder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        Ok((self.image.applied.map(log_id), self.image.membership.clone()))
    }

    async fn apply<S>(&mut self, entries: S) -> io::Result<()>
    where
        S: Stream<Item = Result<EntryResponder<TypeConfig>, io::Error>> + Unpin + OptionalSend,
    {
        let mut batches = entries.ready_chunks(APPLY_BATCH);
        while let Some(batch) = batches.next().await {
            self.apply_batch(batch)?;
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Builder {
        self.replay_cost.send_replace(ReplayCost::default());
        Builder { image: self.image.clone(), snapshots: Arc::clone(&self.snapshots) }
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMeta, snapshot: SnapshotBytes) -> io::Result<()> {
        let snapshots = Arc::clone(&self.snapshots);
        let meta = meta.clone();
        self.image = in_a_thread(move || snapshots.receive(&meta, &snapshot)).await?;
        self.replay_cost.send_replace(ReplayCost::default());
        self.publish();
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        let snapshots = Arc::clone(&self.snapshots);
        in_a_thread(move || snapshots.newest()).await
    }
}

/// Builds one snapshot, of the moment it was made.
#[derive(Debug)]
pub struct Builder {
    image: SnapshotContent,
    snapshots: Arc<SnapshotStore>,
}

impl RaftSnapshotBuilder<TypeConfig> for Builder {
    type SnapshotData = SnapshotBytes;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let (image, snapshots) = (self.image.clone(), Arc::clone(&self.snapshots));
        in_a_thread(move || snapshots.save(&image)).await
    }
}

/// Encoding and the disk take their time: not in the threads that serve tasks.
async fn in_a_thread<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, SnapshotError> + Send + 'static,
) -> io::Result<T> {
    Runtime::spawn_blocking(work).await?.map_err(io::Error::other)
}
