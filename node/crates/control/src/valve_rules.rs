//! Brings what this node's file demands for closing valves into the replicated state, until the cluster has its own settings.

use std::sync::Arc;
use std::time::Duration;

use base::clock::cluster_now;
use base::config::{Commands, Config};
use cluster::{Applied, Cluster};
use message_codes::Message;
use message_codes::coded;
use plant_state::Entry;
use plant_state::record::Act;
use plant_state::valve_rules::Demands;

const RETRY_AFTER: Duration = Duration::from_secs(1);

pub const fn configured(settings: &Commands) -> Demands {
    Demands { reason: settings.reason_to_close, second_person: settings.second_person_to_close }
}

/// For the audit log.
pub fn act(demands: Demands) -> Message {
    let word = |is_on| if is_on { "on" } else { "off" };
    coded!(act::ValveRulesSet { reason: word(demands.reason), second_person: word(demands.second_person) })
}

/// Runs until the consensus ends.
pub async fn replicate(cluster: Cluster, config: Arc<Config>) {
    let (node, demands, mut applied) = (cluster.node(), configured(&config.commands), cluster.applied());
    let differs = |Applied { state, .. }: &Applied| {
        state.settings_in_force().is_none()
            && state.membership.members.contains_key(&node)
            && state.valve_rules.of_node(node) != demands
    };
    while applied.wait_for(differs).await.is_ok() {
        // A node that replays its log passes through older states.
        if cluster.read().await.is_ok_and(|newest| differs(&newest)) {
            let by = format!("configuration of {}", config.node.name);
            let act = Act { by, what: act(demands), ..Act::default() };
            let entry = Box::new(Entry::SetValveRules { node: Some(node), demands });
            if let Err(error) = cluster.propose(Entry::Recorded { at: cluster_now(), act, entry }).await {
                tracing::warn!(%error, "the rules for closing valves were not replicated: retrying");
            }
        }
        tokio::time::sleep(RETRY_AFTER).await;
    }
}
