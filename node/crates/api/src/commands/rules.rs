//! The rules for closing valves, as the API shows, sets and applies them.

use api_messages::admin as api;
use control::valve_rules::configured;
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{Action, MeterId, NodeId};
use plant_state::expected::Expected;
use plant_state::valve_rules::Demands;
use plant_state::{Entry, State};
use tonic::Status;

use super::closes_valve;
use super::heat_loss::HeatLoss;
use crate::if_match::etag_of;
use crate::{Admin, run_blocking};

/// What closing some valves does, and what it needs.
pub(super) struct Closing {
    pub(super) loss: HeatLoss,
    pub(super) needs_second_person: bool,
    /// The refusal, if it needs a reason and the caller has given none.
    pub(super) missing_reason: Option<Message>,
}

impl Admin {
    /// Applies the rules to `action` on `meters`. `None`: it closes no valve.
    pub(super) async fn closing(&self, action: &Action, meters: &[MeterId]) -> Result<Option<Closing>, Status> {
        if !closes_valve(action) {
            return Ok(None);
        }
        // Not by this node's copy of the state: the rules may have been set a moment ago.
        let demands = self.valve_demands(&self.read().await?.state);
        // Not by the caller's area: the homes behind a valve may lie outside it.
        let whole = self.cluster.state().state;
        let meters = meters.to_vec();
        let loss = run_blocking(move || Ok(HeatLoss::of(&whole.registry, &meters))).await?;
        let missing_reason = match (demands.reason, loss.may_span_buildings()) {
            _ if !self.caller.reason.trim().is_empty() => None,
            (true, _) => Some(coded!(error::ReasonNeeded)),
            (false, true) => Some(coded!(error::ReasonNeededForBuildings)),
            (false, false) => None,
        };
        Ok(Some(Closing { loss, needs_second_person: demands.second_person, missing_reason }))
    }

    /// This node's own settings count before they are replicated, and below the feature level that replicates them.
    pub(super) fn valve_demands(&self, state: &State) -> Demands {
        state.valve_rules.in_force().with(self.file_demands(state, self.cluster.node()))
    }

    pub(super) async fn valve_rules(&self, _: api::GetValveRulesRequest) -> Result<api::ValveRules, Status> {
        Ok(self.rules_message(&self.read().await?.state))
    }

    pub(super) async fn set_rules(&self, asked: api::SetValveRulesRequest) -> Result<api::ValveRules, Status> {
        let now = self.valve_rules(api::GetValveRulesRequest {}).await?;
        for (setting, wanted, nodes) in [
            ("reason_to_close", asked.reason_to_close, &now.reason_configured_on),
            ("second_person_to_close", asked.second_person_to_close, &now.second_person_configured_on),
        ] {
            if wanted == Some(false) && !nodes.is_empty() {
                return Err(
                    coded!(error::ValveRuleConfigured { setting, nodes: nodes.join(", ") }).failed_precondition()
                );
            }
        }
        let state = self.state();
        let rules = &state.valve_rules;
        let before =
            if state.settings_in_force().is_some() { rules.in_force() } else { rules.of_cluster(&state.membership) };
        let demands = Demands {
            reason: asked.reason_to_close.unwrap_or(before.reason),
            second_person: asked.second_person_to_close.unwrap_or(before.second_person),
        };
        self.propose_if_unchanged(Expected::valve_rules(&state), Entry::SetValveRules { node: None, demands }).await?;
        self.valve_rules(api::GetValveRulesRequest {}).await
    }

    /// Returns what the file of `node` demands, for as long as files count.
    fn file_demands(&self, state: &State, node: NodeId) -> Demands {
        if state.settings_in_force().is_some() {
            Demands::default()
        } else if node == self.cluster.node() {
            configured(&self.config.commands)
        } else {
            state.valve_rules.of_node(node)
        }
    }

    fn rules_message(&self, state: &State) -> api::ValveRules {
        let configured_on = |rule: fn(Demands) -> bool| {
            let members = state.membership.members.iter().filter(|(node, _)| rule(self.file_demands(state, **node)));
            members.map(|(_, member)| member.name.clone()).collect()
        };
        let Demands { reason, second_person } = self.valve_demands(state);
        api::ValveRules {
            etag: etag_of(&Expected::valve_rules(state)),
            reason_to_close: reason,
            second_person_to_close: second_person,
            reason_configured_on: configured_on(|demands| demands.reason),
            second_person_configured_on: configured_on(|demands| demands.second_person),
        }
    }
}
