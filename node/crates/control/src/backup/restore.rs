//! Makes a saved state the Raft store of a cluster whose only voter is this node. No node runs on the data directory meanwhile.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use base::clock::wall_now;
use base::config::Config;
use cluster::consensus::FOLDER;
use futures::future::join_all;
use metering_model::meter::NodeId;
use plant_state::membership::NewNode;
use plant_state::record::Act;
use plant_state::{LogPosition, State};
use raft_store::offline::{self, OfflineError};
use security::tls::connector::probe;

use super::file::Backup;

#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    #[error(transparent)]
    Store(#[from] OfflineError),
    #[error(
        "node {node} of this cluster is running at {address}, and two clusters would poll the same lines: stop it first"
    )]
    MemberRuns { node: NodeId, address: String },
    #[error("{} holds no state of a cluster: use another node, or restore a backup", .0.display())]
    Empty(PathBuf),
    #[error("{} exists: move it away, or choose another node.data_dir", .0.display())]
    Taken(PathBuf),
    #[error("{}: {source}", .path.display())]
    Copy { path: PathBuf, source: io::Error },
}

fn store(config: &Config) -> PathBuf {
    config.node.data_dir.join(FOLDER)
}

/// Everything that this node's own log has.
pub fn read_own(config: &Config) -> Result<Backup, RestoreError> {
    let empty = || RestoreError::Empty(store(config));
    if !store(config).is_dir() {
        return Err(empty());
    }
    let content = offline::read(&store(config))?;
    let position = content.applied.filter(|_| !content.state.access.authorities.is_empty()).ok_or_else(empty)?;
    Ok(Backup { created_at: wall_now(), position, state: content.state })
}

pub fn refuse_existing_store(config: &Config) -> Result<(), RestoreError> {
    if store(config).exists() { Err(RestoreError::Taken(store(config))) } else { Ok(()) }
}

/// Refuses while a node of the cluster answers at the address of a member, or at one of `node.peers`.
pub async fn refuse_running_members(state: &State, config: &Config) -> Result<(), RestoreError> {
    let addresses = state.membership.members.values().map(|member| &member.address).chain(&config.node.peers);
    let answers =
        join_all(addresses.map(async |address| Some((probe(address).await.ok()?.name, address.clone())))).await;
    match answers.into_iter().flatten().find(|(name, _)| name.cluster == state.membership.cluster_id) {
        Some((name, address)) => Err(RestoreError::MemberRuns { node: name.node, address }),
        None => Ok(()),
    }
}

/// Copies the node's store to a folder beside it, and returns that folder.
pub fn keep_original(config: &Config) -> Result<PathBuf, RestoreError> {
    let path = config.node.data_dir.join(format!("{FOLDER}-before-recovery-{}", wall_now()));
    match copy(&store(config), &path) {
        Ok(()) => Ok(path),
        Err(source) => Err(RestoreError::Copy { path, source }),
    }
}

fn copy(from: &Path, to: &Path) -> io::Result<()> {
    if from.is_dir() {
        fs::create_dir(to)?;
        for entry in fs::read_dir(from)? {
            let name = entry?.file_name();
            copy(&from.join(&name), &to.join(name))?;
        }
    } else {
        fs::copy(from, to)?;
    }
    fs::File::open(to)?.sync_all()
}

pub fn this_node(config: &Config) -> NewNode {
    NewNode { name: config.node.name.clone(), address: config.advertise(), labels: config.node.labels.clone() }
}

/// Writes the store, and returns this node's id: that of the `survivor`, or else a new one. `act` goes into the audit log.
pub fn install(config: &Config, saved: &Backup, survivor: Option<NodeId>, act: Act) -> Result<NodeId, RestoreError> {
    let position = LogPosition { term: saved.position.term + 1, index: saved.position.index + 1 };
    let mut state = saved.state.clone();
    let node = state.restore(wall_now(), position.index, survivor, this_node(config), act);
    feed::outlets::begin_all_with_gap(&mut state.outlets);
    offline::create(&store(config), &offline::with_all_voting(state, position)?)?;
    Ok(node)
}
