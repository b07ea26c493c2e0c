//! The consensus (Raft) as the rest of the node uses it. The types of the library stay in here, in `raft_transport` and
//! in `raft_messages`.
//!
//! Most calls work only on the leader. [`super::Cluster`] forwards proposals and reads to it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use base::clock::{cluster_now, millis};
use base::config;
use metering_model::meter::NodeId;
use openraft::async_runtime::WatchReceiver as _;
use openraft::errors::{ClientWriteError, RaftError};
use openraft::raft::ClientWriteResponse;
use openraft::{ChangeMembers, ReadPolicy, SnapshotPolicy};
use plant_state::recovery::RecoveryChange;
use plant_state::{Entry, Reply};
use raft_store::runtime::timeout;
use raft_store::types::{Node, TypeConfig};
use raft_store::{Limits, LogStore, Raft, SnapshotError, StateMachine, StateReader, StoreError};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use super::cold_start::{ColdStart, refuse_held};
use super::proposal_queue::ProposalQueue;
use super::raft_transport::{RaftService, RaftTransport};
use super::{Leadership, ProposeError};

/// The most entries in one append.
const APPEND_ENTRIES: u64 = 300;
/// How long sending a snapshot to a follower may take.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(60);
/// Entries that stay in the log after a snapshot, for followers that are behind.
const KEEP_ENTRIES: u64 = 2_000;
/// In the data directory.
pub const FOLDER: &str = "raft";

#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Snapshot(#[from] SnapshotError),
    #[error("consensus settings: {0}")]
    Settings(String),
    #[error("the consensus stopped: {0}")]
    Stopped(String),
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Votes {
    pub voters: BTreeSet<NodeId>,
    /// Nodes that follow the log without a vote.
    pub learners: BTreeSet<NodeId>,
    /// The index of the last entry of this node's log.
    pub last: u64,
    /// Up to which entry each node has the log; empty where this node does not lead.
    pub followed: BTreeMap<NodeId, u64>,
}

impl Votes {
    pub fn is_known(&self, node: NodeId) -> bool {
        self.voters.contains(&node) || self.learners.contains(&node)
    }

    /// How many entries `node` lacks; `None`: not known here.
    pub fn lag(&self, node: NodeId) -> Option<u64> {
        self.followed.get(&node).map(|index| self.last.saturating_sub(*index))
    }
}

/// Clones share it.
#[derive(Clone)]
pub struct Consensus {
    node: NodeId,
    raft: Raft,
    state: StateReader,
    cold_start: ColdStart,
    proposals: ProposalQueue,
    propose_timeout: Duration,
    stopped: CancellationToken,
}

impl std::fmt::Debug for Consensus {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Consensus").field("node", &self.node).finish_non_exhaustive()
    }
}

/// The library's settings.
pub fn settings(cluster: &str, config: &config::Raft) -> Result<openraft::Config, StartError> {
    let wanted = openraft::Config {
        cluster_name: cluster.to_owned(),
        heartbeat_interval: millis(config.heartbeat),
        election_timeout_min: millis(config.election_min),
        election_timeout_max: millis(config.election_max),
        install_snapshot_timeout: millis(SNAPSHOT_TIMEOUT),
        max_payload_entries: APPEND_ENTRIES,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(config.snapshot_every),
        max_in_snapshot_log_to_keep: KEEP_ENTRIES,
        enable_pre_vote: Some(true),
        // A leader that was killed starts again as a follower: another may have been elected meanwhile.
        enable_leader_restore: Some(false),
        // A voter that has lost entries starts only on a person's word (`Cluster::lost_entries`), and is then caught up.
        allow_log_reversion: Some(true),
        ..openraft::Config::default()
    };
    wanted.validate().map_err(|error| StartError::Settings(error.to_string()))
}

impl Consensus {
    pub async fn start(
        node: NodeId,
        cluster: &str,
        data_dir: &Path,
        transport: RaftTransport,
        config: &config::Raft,
    ) -> Result<(Self, StateReader), StartError> {
        let folder = data_dir.join(FOLDER);
        let settings = Arc::new(settings(cluster, config)?);
        let log = LogStore::open(&folder, &Limits::default())?;
        let (machine, handle) = StateMachine::open(&folder, &log)?;
        let raft = Raft::new(node.0, settings, transport, log, machine).await;
        let raft = raft.map_err(|error| StartError::Stopped(error.to_string()))?;
        tokio::spawn(crate::early_snapshots::run(raft.clone(), handle.replay_cost()));
        Ok((Self::new(node, raft, handle.clone(), config), handle))
    }

    #[cfg(test)]
    pub(crate) const fn raft(&self) -> &Raft {
        &self.raft
    }

    /// Around a `raft` that runs already, over whatever network and disk.
    pub fn new(node: NodeId, raft: Raft, state: StateReader, config: &config::Raft) -> Self {
        let propose_timeout = config.propose_timeout;
        let proposals = ProposalQueue::start(raft.clone(), propose_timeout);
        let (cold_start, stopped) = Default::default();
        Self { node, raft, state, cold_start, proposals, propose_timeout, stopped }
    }

    /// What other nodes call.
    pub fn service(&self) -> RaftService {
        RaftService::new(self.raft.clone(), self.stopped.clone())
    }

    /// Whether the consensus still does its work. It takes questions one after the other with everything else.
    pub async fn answers(&self) -> bool {
        self.raft.is_initialized().await.is_ok()
    }

    /// Makes this node the only voter of a new cluster, unless it has been in one already.
    pub async fn found_cluster(&self, address: &str) -> Result<(), StartError> {
        let stopped = |error: String| StartError::Stopped(error);
        if self.raft.is_initialized().await.map_err(|error| stopped(error.to_string()))? {
            return Ok(());
        }
        let only_voter = BTreeMap::from([(self.node.0, Node::new(address))]);
        self.raft.initialize(only_voter).await.map_err(|error| stopped(error.to_string()))
    }

    /// Commits `entry`, if this node leads. Returns the result of applying it, and its index.
    pub async fn propose(&self, entry: Entry) -> Result<(Reply, u64), ProposeError> {
        self.state.state().level.admit(&entry)?;
        self.mark_cold_start().await?;
        if matches!(entry, Entry::Recorded { .. }) {
            self.cold_start.wait().await;
        }
        refuse_held(&self.state.state(), &entry)?;
        self.commit(entry).await
    }

    pub const fn cold_start(&self) -> &ColdStart {
        &self.cold_start
    }

    /// Marks the state as unverified, if this node leads after a cold start and has not done so yet.
    pub async fn mark_cold_start(&self) -> Result<(), ProposeError> {
        let mark = async {
            if !self.state.state().recovery.was_verified {
                return Ok(());
            }
            let term = self.raft.metrics().borrow_watched().current_term;
            let entry = Entry::ChangeRecovery { at: cluster_now(), term, change: RecoveryChange::ColdStart };
            match self.commit(entry).await {
                Ok((Reply::Done, _)) => Ok(()),
                // Whatever became of the mark, the proposal behind it was not written.
                _ => Err(ProposeError::NoLeader("this node does not lead, or has no quorum".to_owned())),
            }
        };
        self.cold_start.mark_once(mark).await
    }

    async fn commit(&self, entry: Entry) -> Result<(Reply, u64), ProposeError> {
        let limit = self.propose_timeout;
        let answer = timeout(limit, self.proposals.propose(entry)).await;
        answer.unwrap_or_else(|_| Err(ProposeError::Unknown(format!("not committed within {limit:?}"))))
    }

    async fn write(
        &self,
        write: impl Future<Output = Result<ClientWriteResponse<TypeConfig>, WriteError>>,
    ) -> Result<ClientWriteResponse<TypeConfig>, ProposeError> {
        let limit = self.propose_timeout;
        match timeout(limit, write).await {
            Ok(Ok(response)) => Ok(response),
            Ok(Err(error)) => Err(write_error(error)),
            Err(_) => Err(ProposeError::Unknown(format!("not committed within {limit:?}"))),
        }
    }

    /// Commits an empty entry, if this node leads. Everything that was proposed here before stands below its index.
    pub async fn commit_barrier(&self) -> Result<u64, ProposeError> {
        Ok(self.write(self.raft.write_blank()).await?.log_id.index)
    }

    /// Asks a majority whether this node still leads. A copy of the state that has applied the returned index contains
    /// every change that was answered before the question.
    pub async fn confirm_leadership(&self) -> Result<u64, ProposeError> {
        let limit = self.propose_timeout;
        let read = timeout(limit, self.raft.get_read_linearizer(ReadPolicy::ReadIndex)).await;
        let read = read.map_err(|_| ProposeError::NoLeader(format!("no majority answered within {limit:?}")))?;
        let linearizer = read.map_err(|error| {
            tracing::debug!(%error, "the leadership is not confirmed");
            ProposeError::NoLeader("this node does not lead, or reaches no majority of the voters".to_owned())
        })?;
        Ok(linearizer.read_log_id().index())
    }

    /// Lets `node` follow the log without a vote.
    pub async fn add_learner(&self, node: NodeId, address: &str) -> Result<(), ProposeError> {
        self.write(self.raft.add_learner(node.0, Node::new(address), false)).await.map(drop)
    }

    /// Lets exactly these nodes vote. Earlier voters go on following the log.
    pub async fn set_voters(&self, voters: BTreeSet<NodeId>) -> Result<(), ProposeError> {
        let voters: BTreeSet<u64> = voters.into_iter().map(|node| node.0).collect();
        self.write(self.raft.change_membership(voters, true)).await.map(drop)
    }

    /// Removes a node that does not vote.
    pub async fn remove_learner(&self, node: NodeId) -> Result<(), ProposeError> {
        let removal = ChangeMembers::RemoveNodes(BTreeSet::from([node.0]));
        self.write(self.raft.change_membership(removal, false)).await.map(drop)
    }

    /// Begins to hand the leadership to `to`.
    pub async fn transfer_leadership(&self, to: NodeId) -> Result<(), ProposeError> {
        self.raft.trigger().transfer_leader(to.0).await.map_err(|error| ProposeError::NoLeader(error.to_string()))
    }

    pub fn votes(&self) -> Votes {
        let metrics = self.raft.metrics().borrow_watched().clone();
        let membership = metrics.membership_config.membership();
        let nodes = |ids: &mut dyn Iterator<Item = u64>| ids.map(NodeId).collect::<BTreeSet<_>>();
        let known =
            |(node, upto): (u64, Option<raft_store::types::LogId>)| (NodeId(node), upto.map_or(0, |id| id.index));
        Votes {
            voters: nodes(&mut membership.voter_ids()),
            learners: nodes(&mut membership.non_write_voter_ids()),
            last: metrics.last_log_index.unwrap_or(0),
            followed: metrics.replication.unwrap_or_default().into_iter().map(known).collect(),
        }
    }

    /// Publishes who leads until the consensus stops.
    pub async fn publish_leadership(&self, publisher: watch::Sender<Leadership>) {
        let mut metrics = self.raft.metrics();
        loop {
            let now = {
                let metrics = metrics.borrow_and_update();
                let leader = metrics.current_leader.map(NodeId);
                Leadership { term: metrics.current_term, leader, mine: leader == Some(self.node) }
            };
            publisher.send_if_modified(|before| std::mem::replace(before, now) != now);
            if metrics.changed().await.is_err() {
                return;
            }
        }
    }

    /// Waits until the consensus has stopped by itself, because it cannot go on. Returns why.
    pub async fn wait_for_failure(&self) -> String {
        let mut metrics = self.raft.metrics();
        loop {
            if let Err(reason) = &metrics.borrow_and_update().running_state {
                return reason.to_string();
            }
            if metrics.changed().await.is_err() {
                return "it was shut down".to_owned();
            }
        }
    }

    pub async fn stop(&self) {
        if let Err(error) = self.raft.shutdown().await {
            tracing::warn!(%error, "the consensus did not stop cleanly");
        }
        self.stopped.cancel();
    }
}

type WriteError = RaftError<TypeConfig, ClientWriteError<TypeConfig>>;

/// An entry that was certainly not written is a different error from one that may have been.
fn write_error(error: WriteError) -> ProposeError {
    match error {
        RaftError::APIError(ClientWriteError::ForwardToLeader(_)) => {
            ProposeError::NoLeader("this node does not lead".to_owned())
        }
        RaftError::APIError(ClientWriteError::ChangeMembershipError(error)) => {
            tracing::debug!(%error, "the membership is not changed");
            ProposeError::NoLeader(membership_error(&error).to_owned())
        }
        other => ProposeError::Unknown(other.to_string()),
    }
}

type MembershipError = openraft::errors::ChangeMembershipError<
    raft_store::types::CommittedLeaderId,
    u64,
    <TypeConfig as openraft::RaftTypeConfig>::ErrorSource,
>;

/// For people: the library's own text shows its types.
const fn membership_error(error: &MembershipError) -> &'static str {
    match error {
        MembershipError::InProgress(_) => "another change of the members is under way",
        MembershipError::UncommittedLeaderLog(_) => "the leader has only just been elected",
        _ => "the members cannot be changed like this",
    }
}
