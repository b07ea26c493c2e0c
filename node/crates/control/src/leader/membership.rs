//! Who follows the log and who votes.
//!
//! ```text
//!   admitted --> learner --> voter       when it was stable for membership.stable_for: heard from and caught up
//!                   ^          |
//!                   +----------+         when it is dead, and a stable learner takes its place in the same change
//! ```
//!
//! Of several learners, one on another host and in another zone than the present voters is taken first: such nodes may fail together.
//! The zone is their label, and the host is what the cloud says of their machines.
//!
//! There is an odd number of voters, but for the two steps of growing. A dead voter without a replacement stays one: with
//! fewer voters fewer faults would be survived.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use base::clock::Moment;
use base::config::Config;
use cluster::consensus::Votes;
use cluster::heartbeat_table::HeartbeatTable;
use cluster::ticks::Ticks;
use cluster::{Applied, Cluster};
use message_codes::coded;
use metering_model::meter::NodeId;
use plant_state::State;
use status::leader_status::LeaderStatus;
use tokio_util::sync::CancellationToken;

use crate::voting::only_reads;

/// How often the leader looks at who votes.
const LOOK_EVERY: Duration = Duration::from_millis(500);

#[derive(Debug, Clone, PartialEq, Eq)]
enum MembershipChange {
    AddLearner(NodeId),
    /// Exactly these nodes vote; who no longer does becomes a learner.
    SetVoters(BTreeSet<NodeId>),
    RemoveLearner(NodeId),
}

/// What the next change depends on.
#[derive(Debug)]
struct MembershipView<'a> {
    state: &'a State,
    votes: &'a Votes,
    /// Nodes that may become voters.
    stable: BTreeSet<NodeId>,
    dead: BTreeSet<NodeId>,
    leader: NodeId,
    max_voters: usize,
    /// The physical machine of each node that is on the cloud, by the node's name.
    hosts: BTreeMap<String, String>,
}

fn next_change(view: &MembershipView<'_>) -> Option<MembershipChange> {
    add_learner(view).or_else(|| remove_node(view)).or_else(|| change_voters(view))
}

fn add_learner(view: &MembershipView<'_>) -> Option<MembershipChange> {
    let mut members = view.state.membership.members.keys();
    members.find(|node| !view.votes.is_known(**node)).map(|node| MembershipChange::AddLearner(*node))
}

/// A voter that was removed from the cluster first loses its vote.
fn remove_node(view: &MembershipView<'_>) -> Option<MembershipChange> {
    let is_removed = |node: &&NodeId| !view.state.membership.members.contains_key(*node);
    let removed = view.votes.voters.iter().chain(&view.votes.learners).find(is_removed)?;
    if view.votes.voters.contains(removed) {
        let others = view.votes.voters.iter().copied().filter(|node| node != removed);
        return Some(MembershipChange::SetVoters(others.collect()));
    }
    Some(MembershipChange::RemoveLearner(*removed))
}

fn change_voters(view: &MembershipView<'_>) -> Option<MembershipChange> {
    let is_draining = |node: &NodeId| view.state.membership.members.get(node).is_some_and(|member| member.draining);
    let only_reads = |node: &NodeId| only_reads(view.state, *node);
    let may_vote = |node: &&NodeId| {
        let is_going = is_draining(node) || is_retiring(view.state, **node);
        view.stable.contains(node) && !is_going && !only_reads(node) && !view.votes.voters.contains(node)
    };
    let mut candidates: Vec<NodeId> = view.votes.learners.iter().filter(may_vote).copied().collect();
    let is_replaceable =
        |node: &&NodeId| (view.dead.contains(node) || is_draining(node) || only_reads(node)) && **node != view.leader;
    let is_leaving =
        |node: &&NodeId| !view.dead.contains(node) && **node != view.leader && is_retiring(view.state, **node);
    if candidates.is_empty()
        && let Some(leaving) = view.votes.voters.iter().find(is_leaving)
    {
        let others: BTreeSet<NodeId> = view.votes.voters.iter().copied().filter(|node| node != leaving).collect();
        // With too many dead ones among them, the others could not even agree to this change.
        let alive = others.difference(&view.dead).count();
        return (alive * 2 > others.len()).then_some(MembershipChange::SetVoters(others));
    }
    if let Some(replaced) = view.votes.voters.iter().find(is_replaceable) {
        let others = || view.votes.voters.iter().copied().filter(|node| node != replaced);
        candidates.sort_by_key(|node| neighbours(view, *node, others()));
        let next = *candidates.first()?;
        let others = others();
        return Some(MembershipChange::SetVoters(others.chain([next]).collect()));
    }
    candidates.sort_by_key(|node| neighbours(view, *node, view.votes.voters.iter().copied()));
    add_voter(view, &candidates)
}

/// Its machine is about to be deleted: it has to lose its vote while it lives.
fn is_retiring(state: &State, node: NodeId) -> bool {
    let name = state.membership.members.get(&node).map(|member| &member.name);
    let machine = name.and_then(|name| state.fleet.machines.get(name));
    machine.is_some_and(|machine| machine.retiring_since.is_some())
}

/// The label of nodes that may fail together.
const ZONE: &str = "zone";

/// How many of `others` are on the host of `node`, and how many in its zone.
fn neighbours(view: &MembershipView<'_>, node: NodeId, others: impl Iterator<Item = NodeId>) -> (usize, usize) {
    let member = |node: &NodeId| view.state.membership.members.get(node);
    let host = |node: &NodeId| view.hosts.get(&member(node)?.name).filter(|host| !host.is_empty());
    let zone = |node: &NodeId| member(node)?.labels.get(ZONE);
    let is_same = |one: Option<&String>, other: Option<&String>| one.is_some() && one == other;
    let others: Vec<NodeId> = others.collect();
    let on_host = others.iter().filter(|other| is_same(host(&node), host(other))).count();
    let in_zone = others.iter().filter(|other| is_same(zone(&node), zone(other))).count();
    (on_host, in_zone)
}

/// One voter more, where that leads to a larger odd number of them.
fn add_voter(view: &MembershipView<'_>, candidates: &[NodeId]) -> Option<MembershipChange> {
    let now = view.votes.voters.len();
    let possible = (now + candidates.len()).min(view.max_voters);
    let wanted = if possible % 2 == 1 { possible } else { possible.saturating_sub(1) };
    let next = candidates.first().filter(|_| now < wanted)?;
    Some(MembershipChange::SetVoters(view.votes.voters.iter().copied().chain([*next]).collect()))
}

#[derive(Debug)]
pub(super) struct Membership {
    cluster: Cluster,
    heartbeats: HeartbeatTable,
    leader_status: LeaderStatus,
    config: Arc<Config>,
    /// Since when each node has been caught up and heard from without a break.
    healthy_since: BTreeMap<NodeId, Moment>,
}

impl Membership {
    pub(super) fn new(cluster: Cluster, leader_status: LeaderStatus, config: Arc<Config>) -> Self {
        let heartbeats = cluster.heartbeats();
        Self { cluster, heartbeats, leader_status, config, healthy_since: BTreeMap::new() }
    }

    pub(super) async fn run(mut self, stop: CancellationToken) {
        let mut ticks = Ticks::every(LOOK_EVERY);
        while ticks.next(&stop).await {
            let applied = self.cluster.state();
            stop.run_until_cancelled(self.update(&applied)).await;
        }
    }

    async fn update(&mut self, applied: &Applied) {
        let votes = self.cluster.consensus().votes();
        let now = Moment::now();
        let members = applied.state.membership.members.keys().copied();
        let Some((term, silences)) = self.heartbeats.silences(members, now) else { return };
        // In a state older than this leadership, or than the founding of the cluster, members would seem to be removed.
        if applied.term != term || !applied.state.membership.members.contains_key(&self.cluster.node()) {
            return;
        }
        let silences: BTreeMap<NodeId, Duration> = silences.into_iter().map(|(node, s)| (node, s.span)).collect();
        let dead_after = self.config.lease.dead_after;
        let view = MembershipView {
            state: &applied.state,
            stable: self.stable_nodes(&votes, &silences, now),
            dead: silences.iter().filter(|(_, silence)| **silence >= dead_after).map(|(node, _)| *node).collect(),
            votes: &votes,
            leader: self.cluster.node(),
            max_voters: self.config.membership.voters,
            hosts: self.hosts(),
        };
        if let Some(change) = next_change(&view) {
            self.make_change(change, &applied.state).await;
        }
    }

    fn hosts(&self) -> BTreeMap<String, String> {
        let phases = self.leader_status.fleet().map(|fleet| fleet.phases).unwrap_or_default();
        phases.into_iter().map(|phase| (phase.machine, phase.host)).collect()
    }

    fn stable_nodes(&mut self, votes: &Votes, silences: &BTreeMap<NodeId, Duration>, now: Moment) -> BTreeSet<NodeId> {
        let settings = &self.config.membership;
        let is_heard = |node: &NodeId| silences.get(node).is_some_and(|silence| *silence < self.config.lease.length);
        let is_caught_up = |node: &NodeId| votes.lag(*node).is_some_and(|lag| lag <= settings.caught_up_entries);
        let nodes = votes.voters.iter().chain(&votes.learners);
        let healthy: BTreeSet<NodeId> = nodes.filter(|node| is_heard(node) && is_caught_up(node)).copied().collect();
        self.healthy_since.retain(|node, _| healthy.contains(node));
        for node in healthy {
            self.healthy_since.entry(node).or_insert(now);
        }
        let is_stable = |since: &Moment| now.since(*since) >= settings.stable_for;
        self.healthy_since.iter().filter(|(_, since)| is_stable(since)).map(|(node, _)| *node).collect()
    }

    async fn make_change(&self, change: MembershipChange, state: &State) {
        let (coded, text, result) = match change {
            MembershipChange::AddLearner(node) => {
                let address = state.membership.members.get(&node).map(|m| m.address.clone()).unwrap_or_default();
                let text = format!("node {node} follows the log");
                (coded!(event::NodeFollows { node }), text, self.cluster.consensus().add_learner(node, &address).await)
            }
            MembershipChange::SetVoters(voters) => {
                let names: Vec<String> = voters.iter().map(ToString::to_string).collect();
                let names = names.join(", ");
                (
                    coded!(event::NodesVote { nodes: names }),
                    format!("nodes {names} vote"),
                    self.cluster.consensus().set_voters(voters).await,
                )
            }
            MembershipChange::RemoveLearner(node) => {
                let text = format!("node {node} is forgotten");
                (coded!(event::NodeForgotten { node }), text, self.cluster.consensus().remove_learner(node).await)
            }
        };
        match result {
            Ok(()) => self.leader_status.event(coded, text),
            Err(error) => tracing::warn!(%error, change = %text, "membership not changed: it is tried again"),
        }
    }
}

#[cfg(test)]
mod tests {
    use plant_state::fleet::FleetChange;
    use plant_state::membership::{Labels, NewNode};
    use plant_state::{Entry, LogPosition, UnixMillis, apply};

    use super::*;

    fn members(count: u64) -> State {
        let mut state = State::default();
        let at = UnixMillis(1);
        for n in 1..=count {
            let newcomer = NewNode { name: format!("n{n}"), address: format!("h:{n}"), labels: Labels::new() };
            let entry = if n == 1 {
                Entry::CreateCluster { at, cluster_id: "c".into(), cluster_name: "c".into(), first: newcomer }
            } else {
                Entry::AddNode { at, newcomer, key: String::new() }
            };
            apply(&mut state, LogPosition { term: 1, index: n }, &entry);
        }
        state
    }

    fn set(nodes: &[u64]) -> BTreeSet<NodeId> {
        nodes.iter().map(|n| NodeId(*n)).collect()
    }

    fn next(state: &State, voters: &[u64], learners: &[u64], stable: &[u64], dead: &[u64]) -> Option<MembershipChange> {
        let votes = Votes { voters: set(voters), learners: set(learners), ..Votes::default() };
        let (stable, dead) = (set(stable), set(dead));
        let hosts =
            [("n1", "x"), ("n2", "y"), ("n3", "x")].map(|(node, host)| (node.to_owned(), host.to_owned())).into();
        next_change(&MembershipView { state, votes: &votes, stable, dead, leader: NodeId(1), max_voters: 5, hosts })
    }

    #[test]
    fn a_new_node_first_becomes_a_learner() {
        assert_eq!(next(&members(2), &[1], &[], &[1], &[]), Some(MembershipChange::AddLearner(NodeId(2))));
    }

    #[test]
    fn of_two_nodes_one_votes_since_two_voters_survive_no_more_faults_than_one() {
        assert_eq!(next(&members(2), &[1], &[2], &[1, 2], &[]), None);
    }

    #[test]
    fn three_stable_nodes_become_three_voters_one_at_a_time() {
        let state = members(3);
        assert_eq!(next(&state, &[1], &[2, 3], &[1, 2, 3], &[]), Some(MembershipChange::SetVoters(set(&[1, 2]))));
        assert_eq!(next(&state, &[1, 2], &[3], &[1, 2, 3], &[]), Some(MembershipChange::SetVoters(set(&[1, 2, 3]))));
        assert_eq!(next(&state, &[1, 2, 3], &[], &[1, 2, 3], &[]), None);
    }

    #[test]
    fn a_node_that_is_not_stable_does_not_vote() {
        assert_eq!(next(&members(3), &[1], &[2, 3], &[1, 2], &[]), None);
    }

    #[test]
    fn a_fourth_node_stays_a_learner_until_it_replaces_a_dead_voter() {
        let state = members(4);
        assert_eq!(next(&state, &[1, 2, 3], &[4], &[1, 2, 3, 4], &[]), None);
        assert_eq!(
            next(&state, &[1, 2, 3], &[4], &[1, 2, 4], &[3]),
            Some(MembershipChange::SetVoters(set(&[1, 2, 4])))
        );
    }

    #[test]
    fn nodes_whose_machines_are_to_go_lose_their_votes_one_at_a_time_and_the_leader_never() {
        let mut state = members(3);
        for number in 1..=3 {
            let (name, by) = (format!("n{number}"), String::new());
            let launch = FleetChange::Launch { name: name.clone(), number, by: by.clone() };
            let changes = vec![launch, FleetChange::Retire { name, by }];
            apply(&mut state, LogPosition::default(), &Entry::ChangeFleet { at: UnixMillis(1), term: None, changes });
        }
        let all = [1, 2, 3];
        assert_eq!(next(&state, &all, &[], &all, &[]), Some(MembershipChange::SetVoters(set(&[1, 3]))));
        assert_eq!(next(&state, &all, &[], &[1, 2], &[3]), None, "nodes 1 and 3 could decide nothing");
        assert_eq!(next(&state, &[1, 3], &[2], &all, &[2]), Some(MembershipChange::SetVoters(set(&[1]))));
        assert_eq!(next(&state, &[1], &[2, 3], &all, &[2, 3]), None);
    }

    #[test]
    fn of_two_nodes_the_one_on_another_host_votes() {
        let state = members(4);
        // Nodes 1 and 3 are on the same host.
        assert_eq!(
            next(&state, &[1, 2], &[3, 4], &[1, 2, 3, 4], &[]),
            Some(MembershipChange::SetVoters(set(&[1, 2, 4])))
        );
    }

    #[test]
    fn voters_are_spread_over_zones() {
        let mut state = members(5);
        for (id, zone) in [(1, "a"), (2, "b"), (3, "a"), (4, "b"), (5, "c")] {
            let member = state.membership.members.get_mut(&NodeId(id)).expect("a member");
            member.labels.insert(ZONE.to_owned(), zone.to_owned());
        }
        let all = [1, 2, 3, 4, 5];
        assert_eq!(next(&state, &[1, 2], &[3, 4, 5], &all, &[]), Some(MembershipChange::SetVoters(set(&[1, 2, 5]))));
        assert_eq!(next(&state, &[1, 2, 5], &[3, 4], &all, &[2]), Some(MembershipChange::SetVoters(set(&[1, 4, 5]))));
    }

    #[test]
    fn a_node_that_only_reads_meters_never_votes() {
        let mut state = members(4);
        let member = state.membership.members.get_mut(&NodeId(2)).expect("a member");
        member.labels.insert(crate::voting::VOTES.to_owned(), "no".to_owned());
        let all = [1, 2, 3, 4];
        assert_eq!(next(&state, &[1], &[2, 3, 4], &all, &[]), Some(MembershipChange::SetVoters(set(&[1, 4]))));
        assert_eq!(next(&state, &[1, 3, 4], &[2], &[1, 2, 4], &[3]), None);
        // Its label came later than its vote.
        assert_eq!(next(&state, &[1, 2, 3], &[4], &all, &[]), Some(MembershipChange::SetVoters(set(&[1, 3, 4]))));
    }

    #[test]
    fn a_dead_voter_without_a_replacement_keeps_its_vote() {
        assert_eq!(next(&members(3), &[1, 2, 3], &[], &[1, 2], &[3]), None);
    }

    #[test]
    fn voters_are_never_more_than_the_limit() {
        let state = members(7);
        assert_eq!(next(&state, &[1, 2, 3, 4, 5], &[6, 7], &[1, 2, 3, 4, 5, 6, 7], &[]), None);
    }

    #[test]
    fn a_removed_node_loses_its_vote_and_is_then_removed_as_a_learner() {
        let mut state = members(4);
        apply(&mut state, LogPosition { term: 1, index: 9 }, &Entry::RemoveNode { node: NodeId(4) });
        assert_eq!(next(&state, &[1, 2, 4], &[3], &[1, 2], &[]), Some(MembershipChange::SetVoters(set(&[1, 2]))));
        assert_eq!(next(&state, &[1, 2], &[3, 4], &[1, 2], &[]), Some(MembershipChange::RemoveLearner(NodeId(4))));
    }
}
