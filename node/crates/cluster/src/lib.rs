//! What all nodes of the cluster know and decide together. Every node has a copy of the replicated state; changes go
//! through the leader, and a majority of the voters has to agree.
//!
//! ```text
//!   admin, leader, polling  -->  Cluster      propose a change, read the state, see who leads
//!                                  |
//!                                consensus  <-- raft_transport -->  other nodes
//! ```
//!
//! [`lease`] explains why no two nodes ever transmit on one line.

pub mod agreed_time;
pub mod capacity;
pub mod certificate_renewal;
pub mod cold_start;
pub mod consensus;
mod discovery;
mod early_snapshots;
mod flush;
pub mod founding;
pub mod heartbeat_sender;
pub mod heartbeat_table;
mod incarnations;
pub mod join;
mod join_marks;
mod leader_calls;
pub mod lease;
pub mod peers;
mod proposal_queue;
mod raft_messages;
pub mod raft_transport;
pub mod refusals;
pub mod service;
#[cfg(test)]
mod tests;
pub mod ticks;
pub mod upgrade;

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use agreed_time::AgreedTime;
use base::clock::Moment;
use base::config::{self, Config, SettingsInForce};
use base::metrics::Metrics;
use cold_start::ColdStart;
use consensus::Consensus;
use heartbeat_sender::ShutdownNotice;
use heartbeat_table::HeartbeatTable;
pub use leader_calls::{MissingFreeze, MissingFreezeError};
use lease::NodeLease;
use message_codes::coded;
use metering_model::meter::NodeId;
use peers::{Peer, Peers};
use plant_state::planted::Bug;
use plant_state::{Entry, Refused, Reply};
pub use raft_store::Applied;
use raft_store::StateReader;
use raft_store::codec::encode_entry;
use raft_store::runtime::timeout;
use refusals::Refusals;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

/// A new leader answers no heartbeats for some seconds. A node without a lease for this long is cut off.
const OUT_OF_TOUCH: Duration = Duration::from_secs(10);

/// Who leads, as far as this node knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Leadership {
    pub term: u64,
    /// The leader of that term, once it is known.
    pub leader: Option<NodeId>,
    /// This node leads.
    pub mine: bool,
}

/// Why a proposal has no result.
#[derive(Debug, Clone, thiserror::Error)]
pub enum ProposeError {
    /// The entry could not be applied. Nothing was changed.
    #[error(transparent)]
    Refused(#[from] Refused),
    /// The entry was not written. Nothing was changed.
    #[error("no leader can be reached: {0}")]
    NoLeader(String),
    /// The entry may have been written, now or later.
    #[error("the outcome is unknown: {0}")]
    Unknown(String),
}

/// Why this process must not act for its node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FencingReason {
    /// The node is no member any more.
    Removed,
    /// Another process with this identity runs at `address`.
    Duplicate { address: String },
    /// The database has seen a later recovery of this cluster.
    Superseded,
}

/// The bytes of an entry. One that is too large is refused before it reaches the log, which would stop at it for good.
fn encoded(entry: &Entry) -> Result<Vec<u8>, Refused> {
    encode_entry(entry).map_err(|error| Refused::Conflict(coded!(error::ChangeTooLarge { error })))
}

/// This node's way into the cluster; clones share it.
#[derive(Debug, Clone)]
pub struct Cluster {
    node: NodeId,
    /// Tells this process from others of the same node.
    incarnation: u64,
    superseded: CancellationToken,
    /// For the settings of the machine, which hold until the node stops.
    config: Arc<Config>,
    settings: SettingsInForce,
    consensus: Consensus,
    machine: StateReader,
    leadership: watch::Receiver<Leadership>,
    lease: NodeLease,
    heartbeats: HeartbeatTable,
    agreed_time: AgreedTime,
    peers: Peers,
    shutdown_notice: ShutdownNotice,
    refusals: Refusals,
    metrics: Metrics,
}

impl Cluster {
    pub fn new(
        node: NodeId,
        config: Arc<Config>,
        consensus: Consensus,
        machine: StateReader,
        leadership: watch::Receiver<Leadership>,
        peers: Peers,
        metrics: Metrics,
    ) -> Self {
        let state = machine.state();
        let has_nothing_to_verify = config.mysql.endpoints.is_empty() && !state.recovery.was_verified;
        if state.recovery.unverified.is_none() && (has_nothing_to_verify || state.membership.members.is_empty()) {
            consensus.cold_start().skip();
        }
        Self {
            incarnation: getrandom::u64().unwrap_or_else(|_| Moment::now().as_nanos()),
            superseded: CancellationToken::new(),
            lease: NodeLease::default(),
            heartbeats: HeartbeatTable::default(),
            agreed_time: AgreedTime::default(),
            shutdown_notice: ShutdownNotice::default(),
            refusals: Refusals::default(),
            node,
            settings: SettingsInForce::new(Arc::clone(&config)),
            config,
            consensus,
            machine,
            leadership,
            peers,
            metrics,
        }
    }

    /// This node.
    pub const fn node(&self) -> NodeId {
        self.node
    }

    /// This node's copy of the replicated state, as it changes.
    pub fn applied(&self) -> watch::Receiver<Applied> {
        self.machine.subscribe()
    }

    pub fn leadership(&self) -> watch::Receiver<Leadership> {
        self.leadership.clone()
    }

    /// This node's right to transmit on its lines.
    pub fn lease(&self) -> NodeLease {
        self.lease.clone()
    }

    pub fn shutdown_notice(&self) -> ShutdownNotice {
        self.shutdown_notice.clone()
    }

    pub const fn settings(&self) -> &SettingsInForce {
        &self.settings
    }

    /// Returns settings that are not older than this node's copy of the state.
    pub async fn current_settings(&self) -> Arc<Config> {
        self.settings.of(&self.state().state).await
    }

    pub fn lease_settings(&self) -> &config::Lease {
        &self.config.lease
    }

    pub fn access_settings(&self) -> &config::Access {
        &self.config.access
    }

    /// The file with this node's settings.
    pub fn settings_file(&self) -> &Path {
        &self.config.file
    }

    /// Filled only while this node leads.
    pub fn heartbeats(&self) -> HeartbeatTable {
        self.heartbeats.clone()
    }

    /// Filled only while this node leads.
    pub const fn agreed_time(&self) -> &AgreedTime {
        &self.agreed_time
    }

    /// Who was refused what on this node.
    pub const fn refusals(&self) -> &Refusals {
        &self.refusals
    }

    pub fn consensus(&self) -> Consensus {
        self.consensus.clone()
    }

    pub const fn cold_start(&self) -> &ColdStart {
        self.consensus.cold_start()
    }

    /// Cancelled to stop this node for [`FencingReason::Superseded`].
    pub const fn superseded(&self) -> &CancellationToken {
        &self.superseded
    }

    /// The address of a member in the replicated state.
    fn address_of(&self, node: NodeId) -> Option<String> {
        self.machine.state().membership.members.get(&node).map(|member| member.address.clone())
    }

    /// The leader, if a leader was in touch with this node lately. A node that is cut off goes on naming the last one in
    /// [`Self::leadership`].
    pub fn present_leader(&self) -> Option<NodeId> {
        self.leadership.borrow().leader.filter(|_| self.lease().ended_for() < OUT_OF_TOUCH)
    }

    /// Whether `node` was removed from the cluster. Ids are never given twice, and this node's copy of the state may lack the
    /// newest nodes. As long as the consensus still counts on the node's vote, the node has to go on.
    pub fn is_removed(&self, node: NodeId) -> bool {
        let applied = self.machine.applied();
        let membership = &applied.state.membership;
        !membership.members.contains_key(&node)
            && node.0 < membership.next_node
            && !self.consensus.votes().is_known(node)
    }

    /// A connection to a node of the cluster, also to this one.
    ///
    /// An unknown node is no refusal, which a client would take as final: a node that catches up hears from the leader before its
    /// state has the leader.
    pub fn peer(&self, node: NodeId) -> Result<Peer, ProposeError> {
        let unknown = || ProposeError::NoLeader(format!("this node does not know the address of node {node}"));
        let registered = self.address_of(node).ok_or_else(unknown)?;
        let address = if node == self.node { self.config.advertise() } else { registered };
        self.peers.channel(node, &address).map_err(|error| ProposeError::NoLeader(error.to_string()))
    }

    /// Commits `entry` through the leader. Returns the result of applying it; [`Reply::Refused`] comes as an error.
    ///
    /// This node has applied the entry too when the result is here. So whoever proposed a change sees it in
    /// [`Cluster::state`], and needs no [`Cluster::read`].
    pub async fn propose(&self, entry: Entry) -> Result<Reply, ProposeError> {
        let (begun, entry) = (Moment::now(), self.machine.state().level.fit(entry));
        let (reply, index) = if self.leadership.borrow().mine {
            encoded(&entry)?;
            self.consensus.propose(entry).await?
        } else {
            // A leader of an earlier release could not even decode it.
            self.machine.state().level.admit(&entry)?;
            self.propose_to(self.leader()?, entry).await?
        };
        self.applied_at(index).await?;
        self.metrics.proposal_applied(Moment::now().since(begun));
        match reply {
            Reply::Refused(refused) => Err(refused.into()),
            reply => Ok(reply),
        }
    }

    /// This node's copy of the state as it is now: contains every change that was proposed through this node and
    /// answered.
    pub fn state(&self) -> Applied {
        self.machine.applied()
    }

    /// This node's copy of the state once it contains every change that was answered before this call, on any node.
    /// Costs a question to a majority of the voters.
    pub async fn read(&self) -> Result<Applied, ProposeError> {
        if Bug::StaleRead.is_planted() {
            return Ok(self.state());
        }
        let index = if self.leadership.borrow().mine {
            self.consensus.confirm_leadership().await?
        } else {
            self.ask_read_index().await?
        };
        self.applied_at(index).await
    }

    /// This node's copy of the state once the entry at `index` is applied.
    async fn applied_at(&self, index: u64) -> Result<Applied, ProposeError> {
        let limit = self.config.raft.propose_timeout;
        let applied = timeout(limit, self.machine.wait_for(index)).await;
        let applied = applied.map_err(|_| ProposeError::Unknown(format!("not applied here within {limit:?}")))?;
        applied.ok_or_else(|| ProposeError::Unknown("this node is stopping".to_owned()))
    }

    /// Takes the nodes and their addresses from the replicated state, until `stop`.
    pub async fn follow_members(self, stop: CancellationToken) {
        let mut applied = self.applied();
        let mut known = None;
        loop {
            let members = applied.borrow_and_update().state.membership.members.clone();
            if known.as_ref() != Some(&members) {
                self.peers.set_members(members.iter().map(|(node, member)| (*node, member.address.clone())));
                self.heartbeats.keep_only(|node| members.contains_key(&node));
                known = Some(members);
            }
            tokio::select! {
                () = stop.cancelled() => return,
                changed = applied.changed() => if changed.is_err() { return },
            }
        }
    }

    /// Hands this node's leadership to `to`, or to the voter that has most of the log. Returns who leads then. This
    /// node answers no heartbeat any more, whether it succeeds or not.
    pub async fn hand_over_leadership(&self, to: Option<NodeId>) -> Result<NodeId, ProposeError> {
        let to = self.next_leader(to)?;
        if to == self.node {
            return Ok(to);
        }
        self.heartbeats.end_term();
        self.consensus.transfer_leadership(to).await?;
        let mut leadership = self.leadership();
        let limit = self.config.raft.election_max * 3;
        let changed = timeout(limit, leadership.wait_for(|now| !now.mine && now.leader.is_some())).await;
        match changed {
            Ok(Ok(now)) => now.leader.ok_or_else(|| ProposeError::NoLeader("none is elected".to_owned())),
            _ => Err(ProposeError::NoLeader(format!("node {to} did not take the leadership within {limit:?}"))),
        }
    }

    fn next_leader(&self, to: Option<NodeId>) -> Result<NodeId, ProposeError> {
        let votes = self.consensus.votes();
        let others = || votes.voters.iter().filter(|node| **node != self.node);
        match to {
            Some(to) if votes.voters.contains(&to) => Ok(to),
            Some(to) => Err(Refused::Conflict(coded!(error::NodeNotVoter { node: to })).into()),
            None => others()
                .min_by_key(|node| votes.lag(**node).unwrap_or(u64::MAX))
                .copied()
                .ok_or_else(|| Refused::Conflict(coded!(error::NoOtherVoter)).into()),
        }
    }
}
