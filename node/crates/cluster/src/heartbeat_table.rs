//! The leader's side of the lease: who sent a heartbeat when, and whose heartbeats may be answered.
//!
//! ```text
//!   a heartbeat is answered while    the leadership lease runs: until QUORUM_FRESH after a majority was asked
//!                                    and the sender is not declared dead
//!   a node is silent                 since its last heartbeat was received, or since this leadership first knew of it
//! ```
//!
//! [`super::lease`] says why no two nodes transmit on one line by these rules.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use api_messages::admin::NodeReport;
use base::clock::Moment;
use metering_model::meter::NodeId;
use raft_store::runtime::{Ticker, timeout};
use tokio_util::sync::CancellationToken;

use super::Cluster;

/// How often the leader asks a majority whether it still leads.
pub(super) const QUORUM_EVERY: Duration = Duration::from_millis(200);
/// The leader answers heartbeats only this long after it asked a majority that confirmed it.
pub(super) const QUORUM_FRESH: Duration = Duration::from_millis(800);

/// Clones share the table.
#[derive(Debug, Clone, Default)]
pub struct HeartbeatTable {
    table: Arc<Mutex<Heartbeats>>,
}

#[derive(Debug, Default)]
struct Heartbeats {
    /// The term in which this node leads; 0 where it does not lead.
    term: u64,
    leadership_lease_end: Moment,
    /// A node's lease counts only once it has applied the log up to here.
    applied: u64,
    last: BTreeMap<NodeId, LastHeartbeat>,
    /// When this leadership first knew of each node: nobody is silent for longer than that.
    known_since: BTreeMap<NodeId, Moment>,
    declared_dead: BTreeSet<NodeId>,
}

#[derive(Debug)]
struct LastHeartbeat {
    received: Moment,
    report: NodeReport,
}

/// What a heartbeat is answered with.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HeartbeatAnswer {
    /// The leader's term.
    pub term: u64,
    /// The lease counts only once the node has applied the log up to here.
    pub applied: u64,
}

/// How long a node has been silent.
#[derive(Debug, Clone, PartialEq)]
pub struct NodeSilence {
    pub span: Duration,
    /// What its last heartbeat to this leadership said.
    pub report: Option<NodeReport>,
}

impl HeartbeatTable {
    fn with<T>(&self, act: impl FnOnce(&mut Heartbeats) -> T) -> T {
        act(&mut self.table.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// This node leads in `term`. A table of an earlier term is forgotten.
    fn begin_term(&self, term: u64) {
        self.with(|table| {
            if table.term != term {
                *table = Heartbeats { term, ..Heartbeats::default() };
            }
        });
    }

    /// This node leads no more, or is about to hand its leadership over: it answers no heartbeat from now on.
    pub fn end_term(&self) {
        self.with(|table| *table = Heartbeats::default());
    }

    /// A majority that was asked at `asked` confirmed that this node leads in `term`. Everything committed before
    /// stands in the log at or below `index`.
    fn renew_leadership_lease(&self, term: u64, asked: Moment, length: Duration, index: u64) {
        self.with(|table| {
            if table.term == term {
                table.leadership_lease_end = table.leadership_lease_end.max(asked + length);
                table.applied = table.applied.max(index);
            }
        });
    }

    /// Declares those of `nodes` dead that have been silent for `limit`, and answers them no more from this moment on.
    /// Returns all that are declared dead, also earlier; none where this node does not lead in `term`.
    pub fn declare_dead(
        &self,
        term: u64,
        nodes: impl Iterator<Item = NodeId>,
        now: Moment,
        limit: Duration,
    ) -> BTreeSet<NodeId> {
        self.with(|table| {
            if table.term != term {
                return BTreeSet::new();
            }
            let silent: Vec<NodeId> = nodes.filter(|node| table.silence(*node, now) >= limit).collect();
            table.declared_dead.extend(silent);
            table.declared_dead.clone()
        })
    }

    /// Answers `nodes` again. Whatever was proposed because they were declared dead stands in the log at or below
    /// `index`.
    pub fn readmit(&self, term: u64, nodes: &BTreeSet<NodeId>, index: u64) {
        self.with(|table| {
            if table.term == term {
                table.applied = table.applied.max(index);
                table.declared_dead.retain(|node| !nodes.contains(node));
            }
        });
    }

    /// A heartbeat of `node` was received at `now`. `None`: it must not be answered.
    pub fn receive(&self, node: NodeId, report: NodeReport, now: Moment) -> Option<HeartbeatAnswer> {
        self.with(|table| {
            if table.term == 0 {
                return None;
            }
            table.last.insert(node, LastHeartbeat { received: now, report });
            let may_answer = now < table.leadership_lease_end && !table.declared_dead.contains(&node);
            may_answer.then_some(HeartbeatAnswer { term: table.term, applied: table.applied })
        })
    }

    /// The term in which this node leads, and how long each of `nodes` has been silent; `None` where it does not lead.
    pub fn silences(
        &self,
        nodes: impl Iterator<Item = NodeId>,
        now: Moment,
    ) -> Option<(u64, BTreeMap<NodeId, NodeSilence>)> {
        self.with(|table| {
            let mut silence = |node: NodeId| {
                let report = table.last.get(&node).map(|heartbeat| heartbeat.report.clone());
                NodeSilence { span: table.silence(node, now), report }
            };
            let silences = nodes.map(|node| (node, silence(node))).collect();
            (table.term != 0).then_some((table.term, silences))
        })
    }

    /// Forgets nodes that were removed from the cluster.
    pub fn keep_only(&self, is_member: impl Fn(NodeId) -> bool) {
        self.with(|table| {
            table.last.retain(|node, _| is_member(*node));
            table.known_since.retain(|node, _| is_member(*node));
        });
    }
}

impl Heartbeats {
    fn silence(&mut self, node: NodeId, now: Moment) -> Duration {
        let known_since = *self.known_since.entry(node).or_insert(now);
        now.since(self.last.get(&node).map_or(known_since, |heartbeat| heartbeat.received))
    }
}

/// Renews the leadership lease while this node leads, until `stop`.
pub async fn keep_leadership_lease(cluster: Cluster, stop: CancellationToken) {
    let mut leadership = cluster.leadership();
    let mut ticks = Ticker::every(QUORUM_EVERY);
    loop {
        tokio::select! {
            biased;
            () = stop.cancelled() => return,
            () = ticks.tick() => {}
            changed = leadership.changed() => if changed.is_err() { return },
        }
        let now = *leadership.borrow_and_update();
        if now.mine {
            ask_majority(&cluster, now.term).await;
        } else {
            cluster.heartbeats().end_term();
        }
    }
}

async fn ask_majority(cluster: &Cluster, term: u64) {
    let heartbeats = cluster.heartbeats();
    let asked = Moment::now();
    heartbeats.begin_term(term);
    // The lease counts from the question: a later answer would find it over.
    if let Ok(Ok(index)) = timeout(QUORUM_FRESH, cluster.consensus().confirm_leadership()).await {
        heartbeats.renew_leadership_lease(term, asked, QUORUM_FRESH, index);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LENGTH: Duration = Duration::from_millis(800);
    const NODE: NodeId = NodeId(2);

    fn moment(ms: u64) -> Moment {
        Moment::from_nanos(ms * 1_000_000)
    }

    fn answer(term: u64, applied: u64) -> Option<HeartbeatAnswer> {
        Some(HeartbeatAnswer { term, applied })
    }

    fn leading(term: u64) -> HeartbeatTable {
        let table = HeartbeatTable::default();
        table.begin_term(term);
        table
    }

    fn receive(table: &HeartbeatTable, at: u64) -> Option<HeartbeatAnswer> {
        table.receive(NODE, NodeReport::default(), moment(at))
    }

    #[test]
    fn a_heartbeat_is_answered_only_while_the_leadership_lease_runs() {
        let table = HeartbeatTable::default();
        assert_eq!(receive(&table, 900), None, "a follower does not answer");
        table.begin_term(7);
        assert_eq!(receive(&table, 1_001), None, "no majority has confirmed this leader yet");
        table.renew_leadership_lease(7, moment(1_000), LENGTH, 5);
        assert_eq!(receive(&table, 1_799), answer(7, 5));
        assert_eq!(receive(&table, 1_800), None, "the leadership lease is over");
    }

    #[test]
    fn a_confirmation_counts_from_the_question_and_only_for_its_term() {
        let table = leading(7);
        table.renew_leadership_lease(6, moment(1_000), LENGTH, 9);
        assert_eq!(receive(&table, 1_001), None);
        table.renew_leadership_lease(7, moment(1_000), LENGTH, 5);
        table.renew_leadership_lease(7, moment(900), LENGTH, 4);
        assert_eq!(receive(&table, 1_750), answer(7, 5), "an older confirmation shortens nothing");
    }

    #[test]
    fn no_heartbeat_is_answered_after_the_end_of_the_term() {
        let table = leading(7);
        table.renew_leadership_lease(7, moment(1_000), LENGTH, 5);
        table.end_term();
        assert_eq!(receive(&table, 1_001), None);
    }

    #[test]
    fn a_new_leadership_counts_silence_from_when_it_first_knew_of_a_node() {
        let table = leading(7);
        receive(&table, 2_000);
        table.begin_term(8);
        let silence = |at, node| {
            let (term, silences) = table.silences([node].into_iter(), moment(at)).expect("it leads");
            (term, silences.get(&node).map(|silence| silence.span))
        };
        assert_eq!(silence(9_000, NODE), (8, Some(Duration::ZERO)), "heartbeats to another leadership do not count");
        assert_eq!(silence(9_500, NODE), (8, Some(Duration::from_millis(500))));
        assert_eq!(silence(9_500, NodeId(3)), (8, Some(Duration::ZERO)), "a new node was not silent before it came");
    }

    #[test]
    fn a_node_declared_dead_is_answered_only_after_it_was_readmitted_and_told_what_to_apply() {
        let table = leading(7);
        receive(&table, 2_000);
        let declare_dead = |at| table.declare_dead(7, [NODE].into_iter(), moment(at), Duration::from_secs(5));
        assert!(declare_dead(6_999).is_empty());
        let dead = declare_dead(7_000);
        assert_eq!(dead, BTreeSet::from([NODE]));
        table.renew_leadership_lease(7, moment(7_000), LENGTH, 5);
        assert_eq!(receive(&table, 7_001), None, "its lines are being given away");
        assert_eq!(declare_dead(7_002), dead, "a heartbeat alone does not readmit it");
        table.readmit(7, &dead, 12);
        assert_eq!(receive(&table, 7_003), answer(7, 12));
    }

    #[test]
    fn what_was_decided_in_another_term_changes_nothing() {
        let table = leading(7);
        assert!(table.declare_dead(6, [NODE].into_iter(), moment(9_000), Duration::ZERO).is_empty());
        table.declare_dead(7, [NODE].into_iter(), moment(9_000), Duration::ZERO);
        table.readmit(6, &BTreeSet::from([NODE]), 3);
        table.renew_leadership_lease(7, moment(9_000), LENGTH, 1);
        assert_eq!(receive(&table, 9_001), None);
    }
}
