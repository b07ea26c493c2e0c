//! The status of the cluster: what `hearth status` shows on one screen.
//!
//! ```text
//!   replicated state, leader's view, what nodes reply about their lines --> ClusterView --> build --> StatusReply
//! ```

pub mod area;
pub mod leader_status;
pub mod meter_marks;
pub mod names;
mod problems;
pub mod silent_meters;
pub mod source;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod unowned;

use std::collections::BTreeMap;
use std::time::Duration;

use api_messages::admin as api;
use api_messages::admin::database_status::State;
use api_messages::peer::{HeardNode, LeaderViewReply};
use base::config::Config;
use base::timetable::Zone;
use cluster::capacity::LineLoads;
use cluster::{Applied, Leadership};
use metering_model::meter::{LineId, NodeId};
use plant_state::assignment::{Ownership, Phase};
use plant_state::command::Phase as CommandPhase;
use plant_state::membership::Member;
use plant_state::{State as Replicated, UnixMillis};
pub use problems::continuity::{log_stalled, no_leader};
pub use problems::disks::{DATABASE_REMEDY, UNKNOWN_REMEDY};
use silent_meters::{LinesByHost, NodeReply, UnservedLine};

/// Everything that a status is made of, at one moment.
#[derive(Debug, Clone, Copy)]
pub struct ClusterView<'a> {
    pub applied: &'a Applied,
    /// The state has only the lines and meters of somebody's area: what nodes have counted is about others, too.
    pub has_area: bool,
    pub leadership: Leadership,
    /// What only the leader knows; `None` where it was not asked or does not answer.
    pub leader_view: Option<&'a LeaderViewReply>,
    /// The node that answers, and what it reports of itself.
    pub node: NodeId,
    pub own_report: &'a api::NodeReport,
    pub now: UnixMillis,
    pub line_loads: &'a LineLoads,
    /// What nodes with silent meters or lines that are down reply about them.
    pub node_replies: &'a [NodeReply],
    pub lines_by_host: &'a LinesByHost,
    pub config: &'a Config,
}

/// A write that takes longer is blocked, mostly by a lock of somebody else: a healthy server takes about 2 s.
const STALLED_AFTER: Duration = Duration::from_secs(10);

/// A line gets a new owner within seconds, if any node can hold it: longer than this, nothing will change by itself.
const UNSERVED_AFTER: Duration = Duration::from_secs(60);

pub fn build(view: ClusterView<'_>) -> api::StatusReply {
    let state = &view.applied.state;
    let mut reply = api::StatusReply {
        cluster_id: state.membership.cluster_id.clone(),
        cluster_name: state.membership.cluster_name.clone(),
        answered_by: view.node.0,
        leader: view.leadership.leader.map_or(0, |leader| leader.0),
        term: view.leadership.term,
        applied_index: view.applied.index,
        nodes: nodes(&view),
        lines: Some(line_counts(state)),
        meters: state.registry.meters.len() as u64,
        database: Some(database(&view)),
        commands: Some(command_counts(state)),
        problems: Vec::new(),
        at: view.now.0,
        state_digest: String::new(),
        events: view.leader_view.map(|leader_view| leader_view.events.clone()).unwrap_or_default(),
        ledger: view.leader_view.and_then(|leader_view| leader_view.ledger.clone()),
        reading: None,
        authorities: String::new(),
        feature_level: state.level.0,
        backup_at: 0,
    };
    reply.backup_at = problems::backups::living_reports(&reply).map(|report| report.backup_at).max().unwrap_or(0);
    reply.reading = view.leader_view.map(|leader_view| meters_status(&view, leader_view));
    reply.problems = problems::find(&view, &reply);
    reply
}

fn database(view: &ClusterView<'_>) -> api::DatabaseStatus {
    let status = view.leader_view.and_then(|leader_view| leader_view.database.clone()).unwrap_or_default();
    database_at(view.now, status)
}

/// A database that is connected and does not end a write is stalled, not ok.
pub fn database_at(now: UnixMillis, status: api::DatabaseStatus) -> api::DatabaseStatus {
    let is_stalled =
        status.writing_since > 0 && u128::from(now.0.saturating_sub(status.writing_since)) > STALLED_AFTER.as_millis();
    match status.state() {
        State::Ok if is_stalled => api::DatabaseStatus { state: State::Stalled.into(), ..status },
        _ => status,
    }
}

/// Whether meters are read: the counts of all nodes, and the causes of silent meters.
fn meters_status(view: &ClusterView<'_>, leader_view: &LeaderViewReply) -> api::MetersStatus {
    let state = &view.applied.state;
    let zone = Zone::or_utc(&state.plant.calendar.zone);
    let today = zone.civil(view.now.0).and_then(|time| zone.day_begins(time.date())).unwrap_or(0);
    let mut counts = api::MeterCounts { today_since: today, ..Default::default() };
    for of_node in leader_view.nodes.iter().filter_map(|heard| heard.report.as_ref()?.meters) {
        (counts.known, counts.read) = (counts.known + of_node.known, counts.read + of_node.read);
        // A node on which no slot has ended since midnight still counts yesterday's.
        if of_node.today_since >= today {
            counts.today_slots += of_node.today_slots;
            counts.today_read += of_node.today_read;
            counts.today_since = counts.today_since.max(of_node.today_since);
        }
    }
    let unserved = unserved_lines(view, leader_view);
    let causes = silent_meters::causes(state, view.lines_by_host, view.node_replies, &unserved);
    let all_causes = match replies_with_pushing(view, &unserved) {
        Some(replies) => silent_meters::causes(state, view.lines_by_host, &replies, &unserved),
        None => causes.clone(),
    };
    let all_silent = all_causes.iter().map(|cause| cause.meters).sum();
    let pushing_read = if view.has_area { 0 } else { leader_view.pushing_read };
    let silent = causes.iter().map(|cause| cause.meters).sum();
    if view.has_area {
        counts = api::MeterCounts::default();
    }
    counts.silent = silent;
    let of_sources = state.registry.sources().flat_map(|source| state.registry.meters_of(source.id));
    let pushing = of_sources.filter(|meter| !state.registry.is_read_by_hand(meter)).count() as u64;
    api::MetersStatus { counts: Some(counts), causes, silent, pushing, all_causes, all_silent, pushing_read }
}

/// The nodes' replies, and one for the silent meters that push; `None` where there are no such meters.
fn replies_with_pushing(view: &ClusterView<'_>, unserved: &[UnservedLine]) -> Option<Vec<NodeReply>> {
    let pushing = silent_meters::pushing::reply(&view.applied.state, &view.leader_view?.pushing_missed, unserved)?;
    Some(view.node_replies.iter().cloned().chain([pushing]).collect())
}

/// All silent meters that are known one by one, polled or not.
pub fn silent_meters(view: &ClusterView<'_>) -> Vec<silent_meters::ListedMeter> {
    let unserved = view.leader_view.map(|leader_view| unserved_lines(view, leader_view)).unwrap_or_default();
    let replies = replies_with_pushing(view, &unserved);
    let replies = replies.as_deref().unwrap_or(view.node_replies);
    silent_meters::list(&view.applied.state, view.lines_by_host, replies, &unserved)
}

/// Lines that have had no living owner for longer than [`UNSERVED_AFTER`].
fn unserved_lines(view: &ClusterView<'_>, leader_view: &LeaderViewReply) -> Vec<UnservedLine> {
    let limit = u64::try_from(UNSERVED_AFTER.as_millis()).unwrap_or(u64::MAX);
    let is_dead = |heard: &&HeardNode| heard.health() == api::NodeHealth::Dead && heard.heard_ms_ago > limit;
    let last_heard = |heard: &HeardNode| (NodeId(heard.node), view.now.0.saturating_sub(heard.heard_ms_ago));
    let dead: BTreeMap<NodeId, u64> = leader_view.nodes.iter().filter(is_dead).map(last_heard).collect();
    let unserved = |(line, ownership): (&LineId, &Ownership)| match ownership.phase.owner() {
        Some(node) => dead.get(&node).map(|since| UnservedLine { line: *line, node: Some(node), since: *since }),
        None => {
            let since = ownership.since.0;
            (view.now.0.saturating_sub(since) > limit).then_some(UnservedLine { line: *line, node: None, since })
        }
    };
    view.applied.state.assignment.lines.iter().filter_map(unserved).collect()
}

fn nodes(view: &ClusterView<'_>) -> Vec<api::Node> {
    let state = &view.applied.state;
    let mut held = BTreeMap::<NodeId, u32>::new();
    for owner in state.assignment.lines.values().filter_map(|o| o.phase.owner()) {
        *held.entry(owner).or_default() += 1;
    }
    let message = |(id, member): (&NodeId, &Member)| node(view, *id, member, held.get(id).copied().unwrap_or(0));
    state.membership.members.iter().map(message).collect()
}

fn node(view: &ClusterView<'_>, id: NodeId, member: &Member, lines_held: u32) -> api::Node {
    let heard = view.leader_view.and_then(|leader_view| leader_view.nodes.iter().find(|heard| heard.node == id.0));
    let own = (id == view.node).then_some(view.own_report);
    api::Node {
        id: id.0,
        name: member.name.clone(),
        address: member.address.clone(),
        role: role(view, id, heard).into(),
        health: heard.map_or(0, |heard| heard.health),
        draining: member.draining,
        lines_held,
        heard_ms_ago: heard.map(|heard| heard.heard_ms_ago),
        report: heard.and_then(|heard| heard.report.clone()).or_else(|| own.cloned()),
        labels: member.labels.clone().into_iter().collect(),
    }
}

fn role(view: &ClusterView<'_>, id: NodeId, heard: Option<&HeardNode>) -> api::NodeRole {
    if view.leadership.leader == Some(id) {
        return api::NodeRole::Leader;
    }
    match heard.map(HeardNode::role) {
        // The leader's view may be from before the leadership changed.
        Some(api::NodeRole::Leader) => api::NodeRole::Voter,
        Some(role) => role,
        None => api::NodeRole::Unspecified,
    }
}

fn line_counts(state: &Replicated) -> api::LineCounts {
    let mut counts = api::LineCounts { total: state.registry.lines.len() as u64, ..api::LineCounts::default() };
    for ownership in state.assignment.lines.values() {
        let count = match ownership.phase {
            Phase::Orphan => &mut counts.orphaned,
            Phase::Held { .. } => &mut counts.held,
            Phase::Revoking { .. } => &mut counts.moving,
        };
        *count += 1;
    }
    counts
}

fn command_counts(state: &Replicated) -> api::CommandCounts {
    let mut counts = api::CommandCounts::default();
    for command in state.commands.commands.values() {
        let count = match command.phase {
            CommandPhase::Queued => &mut counts.queued,
            CommandPhase::Running => &mut counts.running,
            CommandPhase::Ended { .. } => &mut counts.ended,
        };
        *count += 1;
    }
    counts
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{self, leader_view, status_of};

    #[test]
    fn lines_and_commands_are_counted_by_their_phase() {
        let reply = status_of(testing::cluster_of_three(), Some(&leader_view()), Some(1));
        let lines = reply.lines.expect("counts");
        assert_eq!((lines.total, lines.held, lines.moving, lines.orphaned), (3, 1, 1, 1));
        let commands = reply.commands.expect("counts");
        assert_eq!((commands.queued, commands.running, commands.ended, reply.meters), (1, 0, 1, 3));
        let held: Vec<_> = reply.nodes.iter().map(|node| (node.id, node.lines_held)).collect();
        assert_eq!(held, [(1, 1), (2, 1), (3, 0)]);
    }

    #[test]
    fn a_local_answer_shows_the_nodes_own_report_and_claims_no_health() {
        let reply = status_of(testing::cluster_of_three(), None, Some(2));
        let own = reply.nodes.first().expect("three nodes");
        assert_eq!(own.report.as_ref().map(|report| report.exchanges), Some(7));
        assert!(reply.nodes.iter().all(|node| node.health() == api::NodeHealth::Unspecified));
        assert_eq!(reply.nodes.get(1).map(api::Node::role), Some(api::NodeRole::Leader));
    }

    #[test]
    fn after_an_election_an_older_view_still_shows_one_leader() {
        let reply = status_of(testing::cluster_of_three(), Some(&leader_view()), Some(2));
        let roles: Vec<_> = reply.nodes.iter().map(api::Node::role).collect();
        assert_eq!(roles, [api::NodeRole::Voter, api::NodeRole::Leader, api::NodeRole::Voter]);
    }
}
