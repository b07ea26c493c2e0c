//! Version 1 of what the consensus library keeps: positions, votes, memberships, log entries, snapshots. Frozen.

use std::collections::{BTreeMap, BTreeSet};

use super::layout::{HasLayout, List, layout_struct, unique};
use super::v9_codes::{Codes, coded_entry, codes_of};
use super::{CodecError, v1_entry, v1_state};
use crate::types::{self, LogId};
use plant_state::LogPosition;

layout_struct!(Position = LogPosition { term: u64, index: u64 });

impl HasLayout for LogId {
    type Layout = Position;

    fn to_layout(&self) -> Position {
        types::position(*self).to_layout()
    }

    fn from_layout(layout: Position) -> Result<Self, CodecError> {
        HasLayout::from_layout(layout).map(types::log_id)
    }
}

/// A vote: for whom, in which term, and whether a majority has acknowledged it.
#[derive(Debug, Clone, PartialEq, bincode::Encode, bincode::Decode)]
pub(super) struct Vote {
    term: u64,
    node: u64,
    committed: bool,
}

impl HasLayout for types::Vote {
    type Layout = Vote;

    fn to_layout(&self) -> Vote {
        Vote { term: self.leader_id.term, node: self.leader_id.voted_for, committed: self.committed }
    }

    fn from_layout(layout: Vote) -> Result<Self, CodecError> {
        let Vote { term, node, committed } = layout;
        Ok(if committed { Self::new_committed(term, node) } else { Self::new(term, node) })
    }
}

/// Who votes (two groups while a change is under way) and where every node is reached.
#[derive(Debug, Clone, PartialEq, bincode::Encode, bincode::Decode)]
pub(super) struct Membership {
    voters: List<List<u64>>,
    nodes: List<(u64, String)>,
}

impl HasLayout for types::Membership {
    type Layout = Membership;

    fn to_layout(&self) -> Membership {
        let groups = self.get_joint_config().iter().map(|group| List(group.iter().copied().collect()));
        let nodes = self.nodes().map(|(id, node)| (*id, node.address.clone()));
        Membership { voters: List(groups.collect()), nodes: List(nodes.collect()) }
    }

    fn from_layout(layout: Membership) -> Result<Self, CodecError> {
        let Membership { voters, nodes } = layout;
        if voters.0.is_empty() && nodes.0.is_empty() {
            return Ok(Self::default());
        }
        let groups = voters.0.into_iter().map(group).collect::<Result<Vec<_>, _>>()?;
        let nodes: Vec<_> = nodes.0.into_iter().map(|(id, address)| (id, types::Node { address })).collect();
        let nodes: BTreeMap<_, _> = unique("node", nodes, u64::to_string)?;
        Self::new(groups, nodes).map_err(|error| CodecError::impossible("membership", error))
    }
}

fn group(ids: List<u64>) -> Result<BTreeSet<u64>, CodecError> {
    let ids: BTreeMap<u64, ()> = unique("voter", ids.0.into_iter().map(|id| (id, ())).collect(), u64::to_string)?;
    Ok(ids.into_keys().collect())
}

/// What a log entry carries.
#[derive(Debug, Clone, PartialEq, bincode::Encode, bincode::Decode)]
pub(super) enum Payload {
    Blank,
    Normal(v1_entry::Entry),
    Membership(Membership),
    Coded(v1_entry::Entry, Codes),
}

impl HasLayout for types::Payload {
    type Layout = Payload;

    fn to_layout(&self) -> Payload {
        match self {
            Self::Blank => Payload::Blank,
            Self::Normal(entry) if entry.has_codes() => {
                Payload::Coded(entry.to_layout(), codes_of(entry.audit_texts()))
            }
            Self::Normal(entry) => Payload::Normal(entry.to_layout()),
            Self::Membership(membership) => Payload::Membership(membership.to_layout()),
        }
    }

    fn from_layout(layout: Payload) -> Result<Self, CodecError> {
        Ok(match layout {
            Payload::Blank => Self::Blank,
            Payload::Normal(entry) => Self::Normal(HasLayout::from_layout(entry)?),
            Payload::Coded(entry, codes) => Self::Normal(coded_entry(entry, codes)?),
            Payload::Membership(membership) => Self::Membership(HasLayout::from_layout(membership)?),
        })
    }
}

layout_struct!(RaftEntry = types::RaftEntry { log_id: Position, payload: Payload });

/// A membership with the position that made it so.
#[derive(Debug, Clone, PartialEq, bincode::Encode, bincode::Decode)]
pub(super) struct StoredMembership {
    log_id: Option<Position>,
    membership: Membership,
}

impl HasLayout for types::StoredMembership {
    type Layout = StoredMembership;

    fn to_layout(&self) -> StoredMembership {
        StoredMembership { log_id: self.log_id().to_layout(), membership: self.membership().to_layout() }
    }

    fn from_layout(layout: StoredMembership) -> Result<Self, CodecError> {
        Ok(Self::new(HasLayout::from_layout(layout.log_id)?, HasLayout::from_layout(layout.membership)?))
    }
}

layout_struct!(SnapshotContent = types::SnapshotContent {
    applied: Option<Position>,
    membership: StoredMembership,
    state: v1_state::State,
});
