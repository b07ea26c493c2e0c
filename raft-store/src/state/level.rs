//! The feature level: the newest formats that every node of the cluster reads. Entries, snapshots and migrations of a higher level
//! are not written, so nodes of two releases can run side by side. The level never falls.

use std::fmt;

use protocol::meter::NodeId;

use super::{Entry, Refused, Reply, State};

/// A set of durable and wire formats. Each level includes those below it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct FeatureLevel(pub u32);

impl FeatureLevel {
    /// State version 5. Nodes of this level do not report one.
    pub const LOWEST: Self = Self(2);
    /// State version 6: recovery, database checkpoints, ids of cloud servers.
    pub const RECOVERY: Self = Self(3);
    /// The highest level that this release reads.
    pub const NEWEST: Self = Self::RECOVERY;

    /// The level of a node that reports `number`, which is 0 if it reports none.
    pub fn reported(number: u32) -> Self {
        Self(number).max(Self::LOWEST)
    }

    /// Refuses `what` if it needs more than this level.
    pub fn require(self, needed: Self, what: impl fmt::Display) -> Result<(), Refused> {
        if self >= needed {
            return Ok(());
        }
        Err(Refused::Conflict(format!(
            "{what} needs feature level {needed}, and the cluster is at level {self}: upgrade or remove the older nodes, \
             and unset node.max_feature_level"
        )))
    }
}

impl Default for FeatureLevel {
    fn default() -> Self {
        Self::LOWEST
    }
}

impl fmt::Display for FeatureLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Entry {
    /// The level that the cluster must have reached before this entry is written to the log.
    pub fn level(&self) -> FeatureLevel {
        match self {
            Self::Recorded { entry, .. } => entry.level(),
            Self::ChangeRecovery { .. }
            | Self::AdoptLines { .. }
            | Self::AdoptMeters { .. }
            | Self::ChangeDatabase { .. }
            | Self::ChangeServers { .. } => FeatureLevel::RECOVERY,
            // The first entry of a new level: the leader writes it once every node has reported that level.
            Self::RaiseLevel { .. } => FeatureLevel::LOWEST,
            Self::CreateCluster { .. }
            | Self::AddNode { .. }
            | Self::SetNodeAddress { .. }
            | Self::SetDraining { .. }
            | Self::RemoveNode { .. }
            | Self::ImportLines { .. }
            | Self::ImportMeters { .. }
            | Self::RemoveLine { .. }
            | Self::RemoveMeter { .. }
            | Self::SetMeterEnabled { .. }
            | Self::SetCalendar { .. }
            | Self::SetPolicy { .. }
            | Self::RemovePolicy { .. }
            | Self::ForgetEndedDuties { .. }
            | Self::AssignLines { .. }
            | Self::RevokeLines { .. }
            | Self::ReleaseLines { .. }
            | Self::ReportUnits { .. }
            | Self::SubmitCommand { .. }
            | Self::StartCommand { .. }
            | Self::FinishCommand { .. }
            | Self::CancelCommand { .. }
            | Self::ExpireCommands { .. }
            | Self::ForgetCommands { .. }
            | Self::UpdateLines { .. }
            | Self::UpdateMeters { .. }
            | Self::SubmitBatch { .. }
            | Self::PauseBatch { .. }
            | Self::CancelBatch { .. }
            | Self::ChangeAccess { .. }
            | Self::AdmitNode { .. }
            | Self::SubmitPausedBatch { .. }
            | Self::RecordActs { .. }
            | Self::ForgetActs { .. }
            | Self::ChangeAlarms { .. }
            | Self::ChangeFleet { .. } => FeatureLevel::LOWEST,
        }
    }
}

impl State {
    /// Refused if a node has joined since `nodes` reported the level.
    pub(super) fn raise_level(&mut self, level: FeatureLevel, nodes: &[NodeId]) -> Result<Reply, Refused> {
        if !self.membership.members.keys().all(|member| nodes.contains(member)) {
            return Err(Refused::Stale(format!("the list of nodes that read feature level {level}")));
        }
        self.level = self.level.max(level);
        Ok(Reply::Done)
    }
}
