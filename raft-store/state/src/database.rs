//! What the cluster has written to its database, and what became of a database that lost some of it.

use metering_model::meter::NodeId;

use super::level::FeatureLevel;
use super::membership::Membership;
use super::{Refused, Reply, State, UnixMillis};

/// A user's word to resume lapses after this: it must not apply to a later restore.
const RESUME_VALID_MS: u64 = 60_000;

/// What the cluster has written to its database.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Database {
    /// The last one that the leader has logged. The database may have later ones.
    pub checkpoint: Checkpoint,
    /// The last one.
    pub rollback: Option<Rollback>,
    /// When a user accepted the database as it is, until the leader has acted on it.
    pub resumed_at: Option<UnixMillis>,
    /// By retention setting: data before this moment may be deleted, however much it is.
    pub approved_deletions: Vec<(String, UnixMillis)>,
}

/// A point in the history of the database.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Checkpoint {
    /// Only grows; 0 before the first.
    pub number: u64,
    /// When it was written.
    pub at: UnixMillis,
    /// Rows added to the audit log up to here. Their ids have gaps, and cannot count them.
    pub audit_rows: u64,
    /// The same for ended commands.
    pub command_rows: u64,
}

/// The database went back. Rollbacks add up until one is acknowledged.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Rollback {
    /// Counted from 1.
    pub number: u64,
    /// The time of the checkpoint that it went back to; 0: it had none.
    pub to: UnixMillis,
    /// What was written up to this moment may be affected.
    pub until: UnixMillis,
    /// A user accepted the database, so its checkpoint is not trusted: spools replay all they keep.
    pub is_resumed: bool,
    /// Nodes whose replay has not begun.
    pub not_rewound: Vec<NodeId>,
    /// Nodes whose replay has not ended.
    pub not_replayed: Vec<NodeId>,
    /// Records that spools deliver again.
    pub replayed: u64,
    /// What no replay brings back.
    pub lost: Losses,
    /// A spool is gone, or lacks records that the database lost. Unlike `lost`, it is about the last rollback alone.
    pub has_lost_records: bool,
    /// A user has taken note of it.
    pub is_acknowledged: bool,
}

/// What no replay brings back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Losses {
    /// Records that had left the replay window, at most.
    pub records: u64,
    /// Due slots that the ledger marked for it.
    pub slots: u64,
    /// Rows of the audit log.
    pub audit_rows: u64,
    /// Ended commands.
    pub commands: u64,
}

/// A change of what is known about the database.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DatabaseChange {
    /// The database has committed this checkpoint.
    Checkpoint(Checkpoint),
    /// The leader found the database behind, or acts on [`Self::Resume`].
    RolledBack {
        /// What the database has.
        found: Checkpoint,
        /// As in [`Rollback`].
        until: UnixMillis,
        /// Those that may have delivered records since, also former members.
        nodes: Vec<NodeId>,
        /// As in [`Rollback`].
        is_resumed: bool,
    },
    /// A node's replay begins.
    Rewound {
        /// The number of the rollback.
        rollback: u64,
        /// The node.
        node: NodeId,
        /// Records that it delivers again.
        records: u64,
        /// Records that it does not have any more.
        lost: u64,
        /// It has another spool than the checkpoint names.
        is_spool_gone: bool,
    },
    /// A node's replay has ended.
    Replayed {
        /// The number of the rollback.
        rollback: u64,
        /// The node.
        node: NodeId,
    },
    /// The ledger marked so many more slots as lost in the last rollback.
    SlotsLost(u64),
    /// A user accepts the database as it is.
    Resume,
    /// A user has taken note of a rollback.
    Acknowledge {
        /// Its number.
        rollback: u64,
    },
    /// A user approves these deletions.
    ApproveDeletions(Vec<(String, UnixMillis)>),
}

impl Rollback {
    /// Whether every record that the database lost is back in it.
    pub const fn is_fully_replayed(&self) -> bool {
        self.not_replayed.is_empty() && !self.has_lost_records
    }

    /// The members whose replay has not ended.
    pub fn awaited(&self, membership: &Membership) -> impl Iterator<Item = NodeId> {
        self.not_replayed.iter().copied().filter(|node| membership.members.contains_key(node))
    }
}

impl State {
    /// Returns the lowest checkpoint with which a database may be read. Before its first one the tables are still being created. 0: the
    /// feature level has no checkpoints.
    pub fn readable_checkpoint(&self) -> u64 {
        self.database.checkpoint.number.max(u64::from(self.level >= FeatureLevel::V3))
    }
}

impl Database {
    /// Whether the leader is to accept the database as it is.
    pub fn is_resumed(&self, now: UnixMillis) -> bool {
        self.resumed_at.is_some_and(|at| at.0.abs_diff(now.0) <= RESUME_VALID_MS)
    }

    /// The rollback that the status reports.
    pub fn unacknowledged_rollback(&self) -> Option<&Rollback> {
        self.rollback.as_ref().filter(|rollback| !rollback.is_acknowledged)
    }

    pub(super) fn change(&mut self, at: UnixMillis, change: &DatabaseChange) -> Result<Reply, Refused> {
        match change {
            DatabaseChange::Checkpoint(checkpoint) if checkpoint.number <= self.checkpoint.number => {}
            DatabaseChange::Checkpoint(checkpoint) => self.checkpoint = *checkpoint,
            DatabaseChange::RolledBack { found, until, nodes, is_resumed } => {
                self.roll_back(*found, *until, nodes, *is_resumed);
            }
            DatabaseChange::Rewound { rollback, node, records, lost, is_spool_gone } => {
                let rollback = self.numbered(*rollback)?;
                if rollback.not_rewound.contains(node) {
                    rollback.not_rewound.retain(|other| other != node);
                    rollback.has_lost_records |= *is_spool_gone || *lost > 0;
                    rollback.replayed = rollback.replayed.saturating_add(*records);
                    rollback.lost.records = rollback.lost.records.saturating_add(*lost);
                }
            }
            DatabaseChange::Replayed { rollback, node } => {
                self.numbered(*rollback)?.not_replayed.retain(|other| other != node);
            }
            DatabaseChange::SlotsLost(slots) => {
                if let Some(rollback) = &mut self.rollback {
                    // A loss is news to somebody who acknowledged a report without one.
                    rollback.is_acknowledged &= rollback.lost.slots > 0 || rollback.lost.records > 0;
                    rollback.lost.slots = rollback.lost.slots.saturating_add(*slots);
                }
            }
            DatabaseChange::Resume => self.resumed_at = Some(at),
            DatabaseChange::Acknowledge { rollback } => self.numbered(*rollback)?.is_acknowledged = true,
            DatabaseChange::ApproveDeletions(approvals) => {
                self.approved_deletions.retain(|(setting, _)| approvals.iter().all(|(new, _)| new != setting));
                self.approved_deletions.extend_from_slice(approvals);
            }
        }
        Ok(Reply::Done)
    }

    fn numbered(&mut self, number: u64) -> Result<&mut Rollback, Refused> {
        let rollback = self.rollback.as_mut().filter(|rollback| rollback.number == number);
        rollback.ok_or_else(|| Refused::Stale(format!("rollback {number} of the database")))
    }

    fn roll_back(&mut self, found: Checkpoint, until: UnixMillis, nodes: &[NodeId], is_resumed: bool) {
        let open = self.unacknowledged_rollback().cloned().unwrap_or_default();
        let mut lost = open.lost;
        // The counts go back with the database, so a leader that finds the same rollback again adds nothing.
        let Checkpoint { audit_rows, command_rows, .. } = self.checkpoint;
        lost.audit_rows = lost.audit_rows.saturating_add(audit_rows.saturating_sub(found.audit_rows));
        lost.commands = lost.commands.saturating_add(command_rows.saturating_sub(found.command_rows));
        (self.checkpoint.audit_rows, self.checkpoint.command_rows) = (found.audit_rows, found.command_rows);
        self.resumed_at = None;
        self.rollback = Some(Rollback {
            number: self.rollback.as_ref().map_or(0, |last| last.number).saturating_add(1),
            to: found.at,
            until,
            is_resumed: is_resumed || (open.is_resumed && !open.not_rewound.is_empty()),
            not_rewound: nodes.to_vec(),
            not_replayed: nodes.to_vec(),
            replayed: open.replayed,
            lost,
            has_lost_records: false,
            is_acknowledged: false,
        });
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn each_loss_is_counted_once_however_often_leaders_repeat_themselves(
            rounds in prop::collection::vec((0_u64..9, 0_u64..9, 1..4), 1..8),
        ) {
            let (mut database, mut kept, mut all_lost) = (Database::default(), 0, 0);
            let (at, node) = (UnixMillis(1), NodeId(1));
            for (number, (added, lost, times)) in (1..).zip(rounds) {
                (kept, all_lost) = (kept + added, all_lost + lost);
                let with = |rows| Checkpoint { number, at, audit_rows: rows, command_rows: 2 * rows };
                let rolled_back = DatabaseChange::RolledBack { found: with(kept), until: at, nodes: vec![node], is_resumed: false };
                for _ in 0..times {
                    database.change(at, &DatabaseChange::Checkpoint(with(kept + lost)))?;
                    database.change(at, &rolled_back)?;
                }
                let rollback = database.rollback.as_ref().map_or(0, |rollback| rollback.number);
                for _ in 0..times {
                    database.change(at, &DatabaseChange::Rewound { rollback, node, records: 1, lost, is_spool_gone: false })?;
                }
                let late = DatabaseChange::Replayed { rollback: rollback - 1, node };
                prop_assert!(database.change(at, &late).is_err());
                database.change(at, &DatabaseChange::Replayed { rollback, node })?;
                prop_assert_eq!(database.rollback.as_ref().map(Rollback::is_fully_replayed), Some(lost == 0));
                let expected = Losses { records: all_lost, slots: 0, audit_rows: all_lost, commands: 2 * all_lost };
                prop_assert_eq!(database.unacknowledged_rollback().map(|rollback| rollback.lost), Some(expected));
            }
        }
    }
}
