//! What closing a valve needs, in the whole cluster. A rule is in force while an administrator or the configuration of any one node
//! demands it. What a former member demanded stays in force until an administrator sets the rules.

use imbl::OrdMap;
use metering_model::meter::NodeId;

use super::membership::Membership;
use super::{Reply, State};

/// What closing a valve needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Demands {
    /// A reason, which goes to the audit log.
    pub reason: bool,
    /// Approval by another user than the one who asked.
    pub second_person: bool,
}

impl Demands {
    /// Everything that either demands.
    #[must_use]
    pub const fn with(self, other: Self) -> Self {
        Self { reason: self.reason || other.reason, second_person: self.second_person || other.second_person }
    }
}

/// Who demands what.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ValveRules {
    /// Set by an administrator, or left by former members.
    pub cluster: Demands,
    /// By the configuration files of nodes; those that demand nothing are left out.
    pub nodes: OrdMap<NodeId, Demands>,
}

impl ValveRules {
    /// What closing a valve needs now.
    pub fn in_force(&self) -> Demands {
        self.nodes.values().copied().fold(self.cluster, Demands::with)
    }

    /// What is demanded, but not by the configuration of a present member.
    pub fn of_cluster(&self, membership: &Membership) -> Demands {
        let former = self.nodes.iter().filter(|(node, _)| !membership.members.contains_key(*node));
        former.map(|(_, demands)| *demands).fold(self.cluster, Demands::with)
    }

    /// What the configuration of `node` is known to demand.
    pub fn of_node(&self, node: NodeId) -> Demands {
        self.nodes.get(&node).copied().unwrap_or_default()
    }
}

impl State {
    pub(super) fn set_valve_rules(&mut self, node: Option<NodeId>, demands: Demands) -> Reply {
        let (rules, members) = (&mut self.valve_rules, &self.membership.members);
        rules.cluster = rules.of_cluster(&self.membership);
        rules.nodes = rules.nodes.clone().into_iter().filter(|(node, _)| members.contains_key(node)).collect();
        match node {
            None => rules.cluster = demands,
            Some(node) if demands == Demands::default() => _ = rules.nodes.remove(&node),
            Some(node) => _ = rules.nodes.insert(node, demands),
        }
        Reply::Done
    }
}
