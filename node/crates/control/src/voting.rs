//! Which nodes may become voters.

use metering_model::meter::NodeId;
use plant_state::State;

/// The label that keeps a node from voting, with the value `no`.
pub(crate) const VOTES: &str = "votes";

/// Whether `node` has the label that keeps it from voting.
pub(crate) fn only_reads(state: &State, node: NodeId) -> bool {
    let votes = state.membership.members.get(&node).and_then(|member| member.labels.get(VOTES));
    votes.is_some_and(|votes| votes == "no")
}
