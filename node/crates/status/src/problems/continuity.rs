//! Problems that stop the cluster or endanger its recovery: quorum, the Raft log and unfinished upgrades.

use api_messages::admin::database_status::State as Database;
use api_messages::admin::{Node, NodeReport, Problem, StatusReply};
use message_codes::coded;
use message_codes::counted;
use metering_model::meter::NodeId;
use plant_state::level::FeatureLevel;
use plant_state::membership::Membership;

use super::{critical, node_text, report, warning};
use crate::ClusterView;

/// Proposals time out after this long.
const LOG_STALLED_MS: u64 = 10_000;
/// Peers that a problem names, at most.
const PEERS_NAMED: usize = 6;

pub(super) fn find(view: &ClusterView<'_>, reply: &StatusReply) -> Vec<Problem> {
    let leader = reply.nodes.iter().find(|node| node.id == reply.leader);
    let of_cluster = [
        (reply.leader == 0).then(|| no_leader(view.node, &view.applied.state.membership)),
        leader.and_then(|leader| log_stalled(NodeId(leader.id), &report(leader))),
        commands_held(view, reply),
    ];
    let of_nodes = reply.nodes.iter().map(|node| level_held(reply, node));
    of_cluster.into_iter().chain(of_nodes).flatten().collect()
}

pub fn no_leader(node: NodeId, membership: &Membership) -> Problem {
    let others = membership.members.iter().filter(|(id, _)| **id != node).take(PEERS_NAMED);
    let peers =
        others.map(|(_, member)| format!("{} at {}", member.name, member.address)).collect::<Vec<_>>().join(", ");
    let tried = if peers.is_empty() { String::new() } else { format!(" (it tries {peers})") };
    let remedy = format!(
        "start the nodes that are down and repair the network to them{tried}; if they have new addresses, list these in \
         node.peers; if they are lost for good, run `hearth recover`"
    );
    let what = format!("node {node} knows no leader: without one no meter is being read, and nothing can be changed");
    critical(coded!(problem::NoLeader { node, peers }), what, remedy)
}

pub fn log_stalled(leader: NodeId, report: &NodeReport) -> Option<Problem> {
    let seconds = report.log_stalled_ms / 1000;
    let what = format!("the Raft log of node {leader} has committed nothing for {seconds} s: nothing can be changed");
    let remedy =
        "see the logs of the voters: a quorum of them cannot store entries, because of its disks or an older release";
    (report.log_stalled_ms >= LOG_STALLED_MS)
        .then(|| critical(coded!(problem::LogStalled { node: leader, seconds }), what, remedy))
}

fn commands_held(view: &ClusterView<'_>, reply: &StatusReply) -> Option<Problem> {
    let is_away = matches!(reply.database.as_ref()?.state(), Database::Unreachable | Database::Refused);
    let commands = view.applied.state.held_commands().count() as u64;
    let what = format!(
        "{} from before the cluster's start will wait for the database, which tells whether they have run",
        counted(commands, "command")
    );
    let remedy = "bring the database back; or cancel them (`hearth command list --open`) and submit them again";
    (is_away && commands > 0).then(|| warning(coded!(problem::CommandsHeld { commands }), what, remedy))
}

fn level_held(reply: &StatusReply, node: &Node) -> Option<Problem> {
    let level = node.report.as_ref()?.feature_level;
    let what = format!("{} holds the cluster at feature level {level}: newer features are off", node_text(node));
    let remedy = "once no rollback is needed, unset node.max_feature_level there and restart the node";
    let coded = || coded!(problem::FeatureLevelHeld { node: node.id, name: node.name, level });
    (level == reply.feature_level && level < FeatureLevel::NEWEST.0).then(|| warning(coded(), what, remedy))
}

#[cfg(test)]
mod tests {
    use api_messages::admin::problem::Severity;

    use super::*;
    use crate::testing::{cluster_of_three, leader_view, status_of};

    /// The severity of the problem `code` while the leader reports this.
    fn severity(code: &str, report: NodeReport) -> Option<Severity> {
        let mut view = leader_view();
        view.nodes.first_mut().expect("the leader").report = Some(report);
        let problems = status_of(cluster_of_three(), Some(&view), Some(1)).problems;
        problems.iter().find(|problem| problem.code == code).map(Problem::severity)
    }

    #[test]
    fn a_log_that_does_not_commit_is_critical() {
        let with = |log_stalled_ms| severity("log-stalled", NodeReport { log_stalled_ms, ..NodeReport::default() });
        assert_eq!([2_000, 10_000].map(with), [None, Some(Severity::Critical)]);
    }
}
