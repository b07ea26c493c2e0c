//! Decides which node holds which line, and proposes the changes.
//!
//! ```text
//!   lines without a living owner       --> assign: to the least loaded node that may hold them
//!   lines of a draining node, or of
//!   one whose clock is off             --> revoke: the owner releases them, then they are assigned
//!   bus time uneven for a while        --> revoke: as few lines as make it even
//! ```
//!
//! A node is dead when this leader has heard nothing of it for `lease.dead_after`. From then on its heartbeats are not
//! answered, so that it cannot renew its lease while its lines are given away.

mod loads;
mod plan;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::NodeReport;
use base::clock::{Moment, cluster_now};
use base::config::Config;
use cluster::heartbeat_table::{HeartbeatTable, NodeSilence};
use cluster::ticks::Ticks;
use cluster::{Applied, Cluster};
use loads::{Loads, Measurements};
use message_codes::coded;
use message_codes::{Coded, counted};
use metering_model::meter::NodeId;
use plan::{AssignerPlan, AssignerView, plan};
use plant_state::assignment::{Move, Revocation};
use plant_state::planted::Bug;
use plant_state::{Entry, State};
use raft_store::runtime::sleep;
use status::leader_status::LeaderStatus;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

/// The most planned moves under way at once.
const MOVES_UNDER_WAY: usize = 500;
/// How often the leader looks at the assignment.
const LOOK_EVERY: Duration = Duration::from_millis(200);
/// The most lines in one entry that moves them.
const MOVES_PER_ENTRY: usize = 2_000;
/// After a plan there is a pause of so many times as long as it took, so that planning takes a fifth of a processor at most.
const PAUSE_FACTOR: u32 = 4;
/// Lines of a dead node must not wait longer.
const MAX_PAUSE: Duration = Duration::from_millis(500);

/// What a plan depends on.
#[derive(Debug)]
struct PlanInput {
    state: State,
    eligible: BTreeSet<NodeId>,
    dead: BTreeSet<NodeId>,
    clock_off: BTreeSet<NodeId>,
    may_balance: bool,
}

impl PlanInput {
    /// Whether both lead to the same plan.
    fn is_same(&self, other: &Self) -> bool {
        let (old, new) = (&self.state, &other.state);
        (&self.eligible, &self.dead, self.may_balance) == (&other.eligible, &other.dead, other.may_balance)
            && self.clock_off == other.clock_off
            && old.assignment.lines.ptr_eq(&new.assignment.lines)
            && old.registry.lines.ptr_eq(&new.registry.lines)
            && old.presence.units.ptr_eq(&new.presence.units)
            && old.membership.members == new.membership.members
            && old.registry.meters.ptr_eq(&new.registry.meters)
            && old.plant.policies.ptr_eq(&new.plant.policies)
    }
}

#[derive(Debug)]
pub struct Assigner {
    cluster: Cluster,
    heartbeats: HeartbeatTable,
    leader_status: LeaderStatus,
    config: Arc<Config>,
    loads: Loads,
    /// Of the last plan, if it had nothing to change.
    unchanged_input: Option<PlanInput>,
    planning_time: Duration,
    imbalanced_since: Option<Moment>,
    dead: BTreeSet<NodeId>,
    lines_without_node: usize,
    /// What the spool of each node accepts, as it said last.
    spool_levels: BTreeMap<NodeId, u32>,
}

impl Assigner {
    pub fn new(cluster: Cluster, leader_status: LeaderStatus, config: Arc<Config>) -> Self {
        Self {
            heartbeats: cluster.heartbeats(),
            leader_status,
            cluster,
            config,
            loads: Loads::default(),
            unchanged_input: None,
            planning_time: Duration::ZERO,
            imbalanced_since: None,
            dead: BTreeSet::new(),
            lines_without_node: 0,
            spool_levels: BTreeMap::new(),
        }
    }

    pub async fn run(self, stop: CancellationToken) {
        let (sender, measurements) = mpsc::channel(1);
        let measure = loads::measure(self.cluster.clone(), self.config.assigner.measure_every, sender);
        tokio::select! {
            biased;
            () = self.assign_until(stop, measurements) => {}
            () = measure => {}
        }
    }

    async fn assign_until(mut self, stop: CancellationToken, mut measurements: mpsc::Receiver<Measurements>) {
        let mut ticks = Ticks::every(LOOK_EVERY);
        while ticks.next(&stop).await {
            if measurements.try_recv().is_ok_and(|measured| self.loads.learn(measured)) {
                self.unchanged_input = None;
            }
            let applied = self.cluster.state();
            tokio::select! {
                biased;
                () = stop.cancelled() => return,
                () = self.update(&applied) => {}
            }
            sleep((std::mem::take(&mut self.planning_time) * PAUSE_FACTOR).min(MAX_PAUSE)).await;
        }
    }

    async fn update(&mut self, applied: &Applied) {
        let members = applied.state.membership.members.keys().copied();
        let now = Moment::now();
        let Some((term, silences)) = self.heartbeats.silences(members, now) else { return };
        // An older state may have owners that were replaced before this leadership began.
        if applied.term != term {
            return;
        }
        let members = silences.keys().copied();
        let lease = &self.config.lease;
        let limit = if Bug::EarlyTakeover.is_planted() { lease.heartbeat * 3 } else { lease.dead_after };
        let dead = self.heartbeats.declare_dead(term, members, now, limit);
        self.report_dead_nodes(dead, &silences);
        self.report_spool_levels(&silences);
        let input = PlanInput {
            state: State::clone(&applied.state),
            eligible: self.eligible_nodes(applied, &silences),
            dead: self.dead.clone(),
            clock_off: self.clock_off(&silences),
            may_balance: self.is_imbalanced_for_long(now),
        };
        if !self.unchanged_input.as_ref().is_some_and(|last| last.is_same(&input)) {
            let plan = self.plan(input);
            self.imbalanced_since = plan.is_imbalanced.then(|| self.imbalanced_since.unwrap_or(now));
            self.report_lines_without_node(&plan);
            self.propose_changes(term, plan).await;
        }
        self.readmit_nodes(term, &silences).await;
    }

    fn plan(&mut self, input: PlanInput) -> AssignerPlan {
        let begun = Moment::now();
        self.loads.follow(&input.state);
        let plan = plan(&AssignerView {
            state: &input.state,
            eligible: input.eligible.clone(),
            dead: input.dead.clone(),
            clock_off: input.clock_off.clone(),
            loads: &self.loads.by_line(),
            may_balance: input.may_balance,
            imbalance_percent: self.config.assigner.imbalance_percent,
            moves_under_way: MOVES_UNDER_WAY,
        });
        self.unchanged_input = (plan.assigns.is_empty() && plan.revocations.is_empty()).then_some(input);
        self.planning_time = Moment::now().since(begun);
        plan
    }

    /// Answers dead nodes again that were heard again, once everything that was decided because of their silence is in the log.
    async fn readmit_nodes(&self, term: u64, silences: &BTreeMap<NodeId, NodeSilence>) {
        let is_heard = |node: &&NodeId| silences.get(node).is_none_or(|s| s.span < self.config.lease.length);
        let back: BTreeSet<NodeId> = self.dead.iter().filter(is_heard).copied().collect();
        if back.is_empty() {
            return;
        }
        match self.cluster.consensus().commit_barrier().await {
            Ok(index) => self.heartbeats.readmit(term, &back, index),
            Err(error) => tracing::warn!(%error, "nodes that are back cannot be answered yet: it is tried again"),
        }
    }

    fn clock_off(&self, silences: &BTreeMap<NodeId, NodeSilence>) -> BTreeSet<NodeId> {
        let is_off = |silence: &NodeSilence| silence.report.as_ref().is_some_and(|report| self.is_clock_off(report));
        silences.iter().filter(|(_, silence)| is_off(silence)).map(|(node, _)| *node).collect()
    }

    fn is_clock_off(&self, report: &NodeReport) -> bool {
        u128::from(report.clock_offset_ms.unsigned_abs()) > self.config.lease.clock_limit.as_millis()
    }

    /// Nodes that may get lines.
    fn eligible_nodes(&self, applied: &Applied, silences: &BTreeMap<NodeId, NodeSilence>) -> BTreeSet<NodeId> {
        let lease = &self.config.lease;
        let is_eligible = |(node, silence): &(&NodeId, &NodeSilence)| {
            let is_fit = |report: &NodeReport| !self.is_clock_off(report) && !report.stopping;
            silence.span < lease.length
                && silence.report.as_ref().is_some_and(is_fit)
                && !self.dead.contains(node)
                && applied.state.membership.may_hold(**node)
        };
        silences.iter().filter(is_eligible).map(|(node, _)| *node).collect()
    }

    fn report_dead_nodes(&mut self, dead: BTreeSet<NodeId>, silences: &BTreeMap<NodeId, NodeSilence>) {
        for node in dead.difference(&self.dead) {
            let span = silences.get(node).map(|silence| silence.span).unwrap_or_default();
            let seconds = format!("{:.1}", span.as_secs_f64());
            let text = format!("node {node} is dead: not heard from for {seconds} s");
            self.leader_status.event(coded!(event::NodeDead { node, seconds }), text);
        }
        // One that was removed from the cluster is not dead any more, but not alive either.
        for node in self.dead.difference(&dead).filter(|node| silences.contains_key(*node)) {
            self.leader_status.event(coded!(event::NodeAlive { node }), format!("node {node} is alive again"));
        }
        self.dead = dead;
    }

    fn report_spool_levels(&mut self, silences: &BTreeMap<NodeId, NodeSilence>) {
        for (node, silence) in silences {
            let Some(report) = &silence.report else { continue };
            let before = self.spool_levels.insert(*node, report.spool_level).unwrap_or_default();
            if before != report.spool_level {
                let accepts = match report.spool_level {
                    0 => "accepts everything again",
                    1 => "accepts no reads that people ask for",
                    2 => "accepts readings of fewer slots",
                    _ => "accepts no readings",
                };
                let (percent, level) = (report.spool_percent, report.spool_level);
                let coded = coded!(event::SpoolLevel { node, percent, level });
                self.leader_status.event(coded, format!("spool of node {node} at {percent} %: it {accepts}"));
            }
        }
    }

    fn is_imbalanced_for_long(&self, now: Moment) -> bool {
        self.imbalanced_since.is_some_and(|since| now.since(since) >= self.config.assigner.imbalance_for)
    }

    fn report_lines_without_node(&mut self, plan: &AssignerPlan) {
        let count = plan.without_node.len();
        if count != self.lines_without_node && count > 0 {
            let text = format!("{count} lines have no node that may hold them");
            self.leader_status.event(coded!(event::LinesWithoutNode { lines: count }), text);
        }
        self.lines_without_node = count;
    }

    async fn propose_changes(&self, term: u64, plan: AssignerPlan) {
        for (cause, moves) in plan.assigns {
            for part in moves.chunks(MOVES_PER_ENTRY) {
                self.assign(term, part.to_vec(), &cause).await;
            }
        }
        for (cause, lines) in plan.revocations {
            for part in lines.chunks(MOVES_PER_ENTRY) {
                self.revoke(part.to_vec(), &cause).await;
            }
        }
    }

    async fn assign(&self, term: u64, moves: Vec<Move>, cause: &str) {
        let (lines, to): (_, BTreeSet<_>) = (moves.len(), moves.iter().map(|m| m.to).collect());
        let text = format!("{} assigned to {}: {cause}", counted(lines as u64, "line"), names(&to));
        let coded = coded!(event::LinesAssigned { lines, nodes: ids(&to), cause });
        let entry = Entry::AssignLines { at: cluster_now(), term, moves, cause: cause.to_owned() };
        self.propose(entry, coded, text).await;
    }

    async fn revoke(&self, lines: Vec<Revocation>, cause: &str) {
        let to: BTreeSet<_> = lines.iter().filter_map(|r| r.to).collect();
        let text = format!("{} asked to move to {}: {cause}", counted(lines.len() as u64, "line"), names(&to));
        let coded = coded!(event::LinesRevoked { lines: lines.len(), nodes: ids(&to), cause });
        let entry = Entry::RevokeLines { at: cluster_now(), lines, cause: cause.to_owned() };
        self.propose(entry, coded, text).await;
    }

    async fn propose(&self, entry: Entry, coded: Coded, text: String) {
        match self.cluster.propose(entry).await {
            Ok(_) => self.leader_status.event(coded, text),
            Err(error) => tracing::warn!(%error, "lines cannot be assigned or revoked: it is tried again"),
        }
    }
}

/// For people: `node 1, node 2`.
fn names(nodes: &BTreeSet<NodeId>) -> String {
    let names: Vec<String> = nodes.iter().map(|node| format!("node {node}")).collect();
    names.join(", ")
}

/// For the parameter of a code: `1, 2`.
fn ids(nodes: &BTreeSet<NodeId>) -> String {
    let ids: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    ids.join(", ")
}
