//! Which node owns which line. Every ownership of a line has a number, its epoch.
//!
//! ```text
//!                 AssignLines (epoch + 1)
//!    Orphan ---------------------------> Held{node}
//!      ^                                  |      ^  \
//!      | ReleaseLines, no taker           |      |   \ AssignLines after the owner's death (epoch + 1)
//!      |                      RevokeLines v      |    v
//!      +------------------------- Revoking{node, to}  Held{other}
//!                                         |
//!                                         +-- ReleaseLines --> Held{to} (epoch + 1, was_released)
//! ```
//!
//! An epoch has one owner, epochs only grow, and a change that was decided on an old epoch changes nothing.

use imbl::OrdMap;
use message_codes::coded;
use metering_model::meter::{Epoch, LineId, NodeId};

use super::UnixMillis;
use crate::planted::{self, Bug};

/// The ownership of every line.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Assignment {
    /// By line.
    pub lines: OrdMap<LineId, Ownership>,
}

/// The ownership of one line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Ownership {
    /// The number of the present (or last) ownership; 0 before the first.
    pub epoch: Epoch,
    /// Who owns it.
    pub phase: Phase,
    /// Whether the last owner released it. If not, the next one listens before it transmits.
    pub was_released: bool,
    /// Since when it is so.
    pub since: UnixMillis,
    /// Why it is so, for people.
    pub cause: String,
}

/// Who owns a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// Nobody.
    Orphan,
    /// This node.
    Held {
        /// The owner.
        node: NodeId,
    },
    /// Still this node, which is asked to let go.
    Revoking {
        /// The owner.
        node: NodeId,
        /// Who gets it then; `None`: nobody.
        to: Option<NodeId>,
    },
}

impl Phase {
    /// The owner, also one that is asked to let go.
    pub const fn owner(self) -> Option<NodeId> {
        match self {
            Self::Orphan => None,
            Self::Held { node } | Self::Revoking { node, .. } => Some(node),
        }
    }
}

/// Gives a line to a node, provided its epoch is still `from`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Move {
    /// The line.
    pub line: LineId,
    /// The epoch on which this was decided.
    pub from: Epoch,
    /// The new owner.
    pub to: NodeId,
}

/// Asks the owner of a line to let go, provided its epoch is still `epoch`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Revocation {
    /// The line.
    pub line: LineId,
    /// The epoch on which this was decided.
    pub epoch: Epoch,
    /// Who gets it then; `None`: nobody.
    pub to: Option<NodeId>,
}

impl Assignment {
    pub(super) fn add_line(&mut self, at: UnixMillis, line: LineId) {
        let cause = coded!(ownership::LineNew).text;
        let fresh = Ownership { epoch: Epoch(0), phase: Phase::Orphan, was_released: true, since: at, cause };
        self.lines.insert(line, fresh);
    }

    pub(super) fn remove_line(&mut self, line: LineId) {
        self.lines.remove(&line);
    }

    /// The owner of `line`, also one that is asked to let go.
    pub fn owner(&self, line: LineId) -> Option<NodeId> {
        self.lines.get(&line)?.phase.owner()
    }

    /// Whether `node` owns `line` under `epoch`.
    pub fn is_owned_by(&self, line: LineId, node: NodeId, epoch: Epoch) -> bool {
        self.lines.get(&line).is_some_and(|o| o.epoch == epoch && o.phase.owner() == Some(node))
    }

    /// How many lines `node` owns.
    pub fn held_by(&self, node: NodeId) -> usize {
        self.lines.values().filter(|o| o.phase.owner() == Some(node)).count()
    }

    pub(super) fn assign(
        &mut self,
        at: UnixMillis,
        moves: &[Move],
        cause: &str,
        may_hold: impl Fn(NodeId) -> bool,
    ) -> u32 {
        moves.iter().filter(|m| may_hold(m.to)).map(|m| u32::from(self.assign_one(at, *m, cause))).sum()
    }

    fn assign_one(&mut self, at: UnixMillis, wanted: Move, cause: &str) -> bool {
        let Some(line) = self.lines.get_mut(&wanted.line).filter(|o| o.epoch == wanted.from) else { return false };
        // An orphan was released in words (or never owned): its mark stands. An owner passed over said nothing.
        line.was_released = line.was_released && line.phase == Phase::Orphan;
        line.give(at, wanted.to, cause.to_owned());
        true
    }

    pub(super) fn revoke(&mut self, at: UnixMillis, wanted: &[Revocation], cause: &str) -> u32 {
        wanted.iter().map(|r| u32::from(self.revoke_one(at, *r, cause))).sum()
    }

    fn revoke_one(&mut self, at: UnixMillis, wanted: Revocation, cause: &str) -> bool {
        let Some(line) = self.lines.get_mut(&wanted.line).filter(|o| o.epoch == wanted.epoch) else { return false };
        let Some(node) = line.phase.owner() else { return false };
        line.phase = Phase::Revoking { node, to: wanted.to };
        line.since = at;
        line.cause = cause.to_owned();
        true
    }

    pub(super) fn release(
        &mut self,
        at: UnixMillis,
        node: NodeId,
        lines: &[(LineId, Epoch)],
        may_hold: impl Fn(NodeId) -> bool,
    ) -> u32 {
        let released = lines.iter().map(|(line, epoch)| self.release_one(at, node, *line, *epoch, &may_hold));
        released.map(u32::from).sum()
    }

    fn release_one(
        &mut self,
        at: UnixMillis,
        node: NodeId,
        line: LineId,
        epoch: Epoch,
        may_hold: impl Fn(NodeId) -> bool,
    ) -> bool {
        let is_unchecked = Bug::OldEpochAccepted.is_planted();
        let Some(line) = self.lines.get_mut(&line).filter(|o| o.epoch == epoch || is_unchecked) else { return false };
        let next = match line.phase {
            Phase::Revoking { node: owner, to } if owner == node => to.filter(|to| may_hold(*to)),
            Phase::Held { node: owner } if owner == node || is_unchecked => None,
            _ => return false,
        };
        line.was_released = true;
        match next {
            Some(to) => line.give(at, to, line.cause.clone()),
            None => line.orphan(at, coded!(ownership::Released { node }).text),
        }
        true
    }

    /// Takes every line from its owner, who has not released it.
    pub(super) fn orphan_all(&mut self, at: UnixMillis, cause: &str) {
        for line in self.lines.keys().copied().collect::<Vec<_>>() {
            if let Some(ownership) = self.lines.get_mut(&line) {
                ownership.orphan(at, cause.to_owned());
                ownership.was_released = false;
            }
        }
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let nobody = |o: &&Ownership| o.epoch == Epoch(0) && o.phase != Phase::Orphan;
        match self.lines.values().find(nobody) {
            Some(o) => Err(format!("a line is owned under epoch 0: {o:?}")),
            None => Ok(()),
        }
    }
}

impl Ownership {
    fn give(&mut self, at: UnixMillis, node: NodeId, cause: String) {
        self.epoch = Epoch(self.epoch.0 + 1);
        self.phase = Phase::Held { node };
        self.since = if Bug::NondeterministicApply.is_planted() { UnixMillis(planted::local_time()) } else { at };
        self.cause = cause;
    }

    fn orphan(&mut self, at: UnixMillis, cause: String) {
        self.phase = Phase::Orphan;
        self.since = at;
        self.cause = cause;
    }
}
