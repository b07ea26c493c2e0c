//! Whether lines are up or down: asked of the nodes that own them, of all at once.
//!
//! A line whose owner does not answer says so in its condition.

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use api_messages::admin::line_condition::State as LineState;
use futures::future::join_all;
use metering_model::meter::{LineId, MeterId, NodeId};
use plant_state::State;
use plant_state::assignment::Phase;
use status::source::SilentMeters;

use super::Admin;

/// What is wrong with a line.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct LineFault {
    /// Also where it has no owner, or its owner does not answer.
    pub is_down: bool,
    pub silent: u32,
}

impl Admin {
    pub(super) async fn with_conditions(&self, state: &State, lines: Vec<api::Line>) -> Vec<api::Line> {
        let mut by_owner = BTreeMap::<u64, Vec<u64>>::new();
        for line in lines.iter().filter(|line| line.node > 0) {
            by_owner.entry(line.node).or_default().push(line.id);
        }
        let ask = |(node, lines): (u64, Vec<u64>)| async move {
            (node, self.status.ask_conditions(NodeId(node), lines).await)
        };
        let replies: BTreeMap<u64, _> = join_all(by_owner.into_iter().map(ask)).await.into_iter().collect();
        let mut conditions = BTreeMap::new();
        for reply in replies.values().flatten() {
            conditions.extend(reply.lines.iter().map(|held| (held.line, held.condition.clone())));
        }
        let condition = |line: &api::Line| match replies.get(&line.node) {
            None => no_owner(line.since),
            Some(Err(why)) => not_known(why),
            Some(Ok(_)) => match conditions.get(&line.id).cloned().flatten() {
                Some(condition) => with_meter_name(state, condition),
                None => not_known("its owner has only just got it"),
            },
        };
        lines.into_iter().map(|line| api::Line { condition: Some(condition(&line)), ..line }).collect()
    }

    /// All lines that are down or have silent meters.
    pub(super) async fn line_faults(&self, state: &State) -> BTreeMap<LineId, LineFault> {
        let members: Vec<NodeId> = state.membership.members.keys().copied().collect();
        let ask = |node: NodeId| async move { (node, self.status.ask_silent_meters(node, SilentMeters::None).await) };
        let (mut faults, mut no_answer) = (BTreeMap::new(), BTreeSet::new());
        for (node, reply) in join_all(members.into_iter().map(ask)).await {
            let Ok(reply) = reply else {
                no_answer.insert(node);
                continue;
            };
            faults.extend(reply.lines.into_iter().filter_map(|held| {
                let condition = held.condition?;
                let fault = LineFault { is_down: condition.state() == LineState::Down, silent: condition.silent };
                Some((LineId(held.line), fault))
            }));
        }
        let is_unserved = |phase: &Phase| phase.owner().is_none_or(|node| no_answer.contains(&node));
        let unserved = state.assignment.lines.iter().filter(|(_, ownership)| is_unserved(&ownership.phase));
        faults.extend(unserved.map(|(line, _)| (*line, LineFault { is_down: true, silent: 0 })));
        faults
    }
}

fn no_owner(since: u64) -> api::LineCondition {
    let (code, why) = ("no-owner".to_owned(), "no node holds it".to_owned());
    api::LineCondition { state: LineState::Down.into(), code, why, since, ..Default::default() }
}

fn not_known(why: &str) -> api::LineCondition {
    api::LineCondition { why: why.to_owned(), ..Default::default() }
}

fn with_meter_name(state: &State, condition: api::LineCondition) -> api::LineCondition {
    let meter = state.registry.meters.get(&MeterId(condition.answered_by));
    let answered_by_name = meter.map(|meter| meter.name.clone()).unwrap_or_default();
    api::LineCondition { answered_by_name, ..condition }
}
