//! Turns the state of a cluster that is lost into the state of a cluster of one node.

use metering_model::meter::{CommandId, NodeId};

use super::{LastIds, Unverified};
use crate::level::FeatureLevel;
use crate::membership::{Member, NewNode};
use crate::planted::Bug;
use crate::presence::Presence;
use crate::record::{Act, RecordedAct};
use crate::{State, UnixMillis};

impl State {
    /// Makes `node` the only member, and returns its id: that of the `survivor`, or else a new one. Open commands end, all lines lose
    /// their owners, and `act` goes into the audit log. `index` is the first log index of the new cluster.
    pub fn restore(&mut self, at: UnixMillis, index: u64, survivor: Option<NodeId>, node: NewNode, act: Act) -> NodeId {
        let last_command = self.commands.next_command;
        self.skip_lost_ids(at);
        let new_id = self.membership.next_node;
        let id = survivor.unwrap_or(NodeId(new_id));
        self.forget_machines_except(if survivor.is_some() { &node.name } else { "" });
        let NewNode { name, address, labels } = node;
        let added_at = self.membership.members.get(&id).map_or(at, |member| member.added_at);
        self.membership.members = imbl::OrdMap::unit(id, Member { name, address, labels, draining: false, added_at });
        self.membership.join_keys.clear();
        self.membership.next_node = new_id + 1;
        // They may have been used up or revoked since.
        self.access.join_tokens.clear();
        self.inventory.undelivered.clear();
        if self.level >= FeatureLevel::V6 {
            self.inventory.mail.restore(at);
        }
        self.presence = Presence::default();
        self.assignment.orphan_all(at, "the cluster was restored");
        self.end_commands_upto(at, CommandId(last_command));
        self.level = self.level.max(FeatureLevel::V3);
        let from_index = self.recovery.unverified.map_or(index, |earlier| earlier.from_index);
        self.recovery.unverified = Some(Unverified { from_index, last_command, is_restored: true });
        self.add_act(RecordedAct::done(at, act, message_codes::coded!(result::NodeAdded { node: id })));
        id
    }

    /// Leaves out the ids that may have been given since the state was saved. Nodes with such ids count as removed. Lines and meters
    /// are first adopted from the database with their ids, so the leader skips theirs, and none is added until then.
    fn skip_lost_ids(&mut self, at: UnixMillis) {
        let lost = self.restores.lost_time(at).last_ids(self.last_ids());
        let skipped = if Bug::RestoreReusesIds.is_planted() { LastIds::default() } else { lost };
        self.raise_ids(LastIds { node: lost.node, line: 0, meter: 0, ..skipped });
    }
}
