//! Reads or replaces the content of a store that no node has open.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use futures::executor::block_on;
use openraft::RaftLogReader as _;
use openraft::storage::RaftLogStorage as _;

use crate::machine::apply_entry;
use crate::snapshot::SnapshotStore;
use crate::types::{Membership, Node, SnapshotContent, StoredMembership, Vote, log_id};
use crate::{Limits, LogStore, SnapshotError, StoreError};
use plant_state::{LogPosition, State};

/// Why a store cannot be read or written.
#[derive(Debug, thiserror::Error)]
pub enum OfflineError {
    /// The log is in use or damaged.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// A snapshot cannot be read or written.
    #[error(transparent)]
    Snapshot(#[from] SnapshotError),
    /// An entry cannot be read or written.
    #[error("the Raft log: {0}")]
    Log(#[from] io::Error),
}

/// The state after the last entry of the log. That includes entries which this node did not know to be committed: a quorum may have
/// acknowledged them.
pub fn read(folder: &Path) -> Result<SnapshotContent, OfflineError> {
    let log = LogStore::open(folder, &Limits::default())?;
    let (_, mut content) = SnapshotStore::open(folder, log.purged())?;
    let after = |position: Option<LogPosition>| position.map_or(0, |position| position.index + 1);
    for entry in log.clone().pieces(after(content.applied), after(log.last())).flatten() {
        apply_entry(&mut content, &entry?);
    }
    Ok(content)
}

/// Makes `content` the content of the store in `folder`, which is created if need be. Its position must lie beyond the store's log.
/// The change takes effect at once, when the snapshot gets its name.
pub fn create(folder: &Path, content: &SnapshotContent) -> Result<(), OfflineError> {
    let mut log = LogStore::open(folder, &Limits::default())?;
    let (snapshots, _) = SnapshotStore::open(folder, log.purged())?;
    let Some(position) = content.applied.filter(|position| Some(*position) > log.last()) else {
        return Err(io::Error::other("it has later entries than the state that was to replace it").into());
    };
    if block_on(log.read_vote())?.is_none_or(|vote| vote.leader_id.term < position.term) {
        let voter = content.membership.membership().voter_ids().next().unwrap_or_default();
        block_on(log.save_vote(&Vote::new(position.term, voter)))?;
    }
    snapshots.save(content)?;
    Ok(block_on(log.purge(log_id(position)))?)
}

/// The content of a store whose log goes on after `position`, and in which every member of `state` votes.
pub fn with_all_voting(state: State, position: LogPosition) -> Result<SnapshotContent, OfflineError> {
    let members = state.membership.members.iter();
    let nodes: BTreeMap<u64, Node> = members.map(|(id, member)| (id.0, Node::new(&member.address))).collect();
    let voters: BTreeSet<u64> = nodes.keys().copied().collect();
    let membership = Membership::new(vec![voters], nodes).map_err(io::Error::other)?;
    let membership = StoredMembership::new(Some(log_id(position)), membership);
    Ok(SnapshotContent { applied: Some(position), membership, state })
}
