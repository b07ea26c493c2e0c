//! What closing a valve needs, in the whole cluster. The rules are two of the cluster's settings, and a change of either form changes both.
//!
//! Until the cluster has taken over the nodes' files, a rule is in force while an administrator or the file of any one node demands it.
//! What a former member demanded stays in force until an administrator sets the rules.

use std::sync::Arc;

use imbl::OrdMap;
use metering_model::meter::NodeId;

use super::membership::Membership;
use super::{Reply, State};

const REASON_KEY: &str = "commands.reason_to_close";
const SECOND_PERSON_KEY: &str = "commands.second_person_to_close";
const ON: &str = "true";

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
        match (self.settings_in_force().is_some(), node) {
            (true, None) => self.valve_rules = ValveRules { cluster: demands, nodes: OrdMap::new() },
            (true, Some(_)) => {}
            (false, _) => self.set_rules_before_takeover(node, demands),
        }
        if self.settings.revision > 0 && self.write_valve_settings() {
            self.settings.revision += 1;
        }
        Reply::Done
    }

    /// Takes the rules from the settings, which have just changed. A node's file, if it `is_offer`, can only add to them.
    pub(super) fn follow_valve_settings(&mut self, is_offer: bool) {
        let is_on = |key| self.settings.values.0.get(key).is_some_and(|value| value == ON);
        let demands = Demands { reason: is_on(REASON_KEY), second_person: is_on(SECOND_PERSON_KEY) };
        if is_offer {
            self.valve_rules.cluster = self.valve_rules.cluster.with(demands);
            self.write_valve_settings();
        } else {
            self.valve_rules = ValveRules { cluster: demands, nodes: OrdMap::new() };
        }
    }

    /// Makes the settings say what is in force. Returns whether they said otherwise.
    fn write_valve_settings(&mut self) -> bool {
        let Demands { reason, second_person } = self.valve_rules.in_force();
        let values = &mut self.settings.values.0;
        let mut has_changed = false;
        for (key, is_on) in [(REASON_KEY, reason), (SECOND_PERSON_KEY, second_person)] {
            if values.get(key).is_some_and(|value| value == ON) != is_on {
                Arc::make_mut(values).insert(key.to_owned(), is_on.to_string());
                has_changed = true;
            }
        }
        has_changed
    }

    fn set_rules_before_takeover(&mut self, node: Option<NodeId>, demands: Demands) {
        let (rules, members) = (&mut self.valve_rules, &self.membership.members);
        rules.cluster = rules.of_cluster(&self.membership);
        rules.nodes = rules.nodes.clone().into_iter().filter(|(node, _)| members.contains_key(node)).collect();
        match node {
            None => rules.cluster = demands,
            Some(node) if demands == Demands::default() => _ = rules.nodes.remove(&node),
            Some(node) => _ = rules.nodes.insert(node, demands),
        }
    }
}
