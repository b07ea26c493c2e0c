//! The consensus library's type parameters, filled in once: no other file needs its generics. None of these types is written as it
//! is: the codec has layouts of its own.

use std::fmt;

use crate::runtime::Runtime;
use plant_state::{self as state, LogPosition, State};

openraft::declare_raft_types!(
    /// What this cluster agrees on, for the consensus library.
    pub TypeConfig:
        D = state::Entry,
        R = state::Reply,
        NodeId = u64,
        Node = Node,
        LeaderId = openraft::impls::leader_id_std::LeaderId<u64, u64>,
        AsyncRuntime = Runtime,
);

/// Where a node is reached, as the consensus library carries it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct Node {
    /// The node's one port, `host:port`.
    pub address: String,
}

/// Names one leader: a term and the node voted for in it.
pub type LeaderId = openraft::type_config::alias::LeaderIdOf<TypeConfig>;
/// A leader a majority has voted for: in this mode, its term.
pub type CommittedLeaderId = openraft::type_config::alias::CommittedLeaderIdOf<TypeConfig>;
/// A position in the log.
pub type LogId = openraft::type_config::alias::LogIdOf<TypeConfig>;
/// A vote given, or a leadership acknowledged.
pub type Vote = openraft::type_config::alias::VoteOf<TypeConfig>;
/// An entry of the log with its position.
pub type RaftEntry = openraft::type_config::alias::EntryOf<TypeConfig>;
/// What an entry of the log carries: nothing, a [`state::Entry`] or a membership.
pub type Payload = openraft::type_config::alias::PayloadOf<TypeConfig>;
/// Who votes and who only listens.
pub type Membership = openraft::Membership<u64, Node>;
/// A membership with the position that made it so.
pub type StoredMembership = openraft::type_config::alias::StoredMembershipOf<TypeConfig>;
/// What a snapshot covers.
pub type SnapshotMeta = openraft::type_config::alias::SnapshotMetaOf<TypeConfig>;
/// What the log store tells of itself.
pub type LogState = openraft::LogState<TypeConfig>;
/// Told when an append is durable.
pub type IoFlushed = openraft::storage::IOFlushed<TypeConfig>;

impl Node {
    /// A node reached at `address`.
    pub fn new(address: impl Into<String>) -> Self {
        Self { address: address.into() }
    }
}

impl fmt::Display for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.address)
    }
}

/// What a snapshot holds.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct SnapshotContent {
    /// The last entry applied to the state.
    pub applied: Option<LogPosition>,
    /// The membership in force there.
    pub membership: StoredMembership,
    /// The state.
    pub state: State,
}

impl SnapshotContent {
    /// What the consensus library calls it.
    pub fn meta(&self) -> SnapshotMeta {
        SnapshotMeta { last_log_id: self.applied.map(log_id), last_membership: self.membership.clone() }
    }
}

/// The log id of a position.
pub fn log_id(position: LogPosition) -> LogId {
    LogId::new_term_index(position.term, position.index)
}

/// The position of a log id.
pub fn position(log_id: LogId) -> LogPosition {
    LogPosition { term: log_id.committed_leader_id().term, index: log_id.index }
}
