//! What one run consists of: the nodes with their disks, the network between them, and the record of what they did.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use metering_model::meter::{LineId, NodeId};
use plant_state::{Entry, Reply};
use raft_store::Applied;

use crate::disk::Disk;
use crate::executor::{self, on, random, true_time};
use crate::invariants::{History, Invariant, Violation};
use crate::network::Links;
use crate::node::Node;

pub struct World {
    disks: BTreeMap<NodeId, Arc<Mutex<Disk>>>,
    /// The processes that have booted.
    nodes: Mutex<BTreeMap<NodeId, Arc<Node>>>,
    links: Mutex<Links>,
    history: Mutex<History>,
    record: Mutex<Record>,
}

/// What a run has to tell.
#[derive(Debug, Default)]
pub struct Record {
    /// Faults, leaders and owners, each with its true time.
    pub events: Vec<String>,
    /// How often what happened.
    pub counts: BTreeMap<&'static str, u64>,
    /// The first one; it ends the run.
    pub violation: Option<Violation>,
}

/// A run that has panicked still tells what it has recorded.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl World {
    pub fn new(folder: &Path, nodes: &[NodeId]) -> Self {
        let disk = |node: &NodeId| (*node, Arc::new(Mutex::new(Disk::new(folder.join(node.to_string())))));
        let disks = nodes.iter().map(disk).collect();
        let (nodes, links, history, record) = Default::default();
        Self { disks, nodes, links, history, record }
    }

    pub fn members(&self) -> Vec<NodeId> {
        self.disks.keys().copied().collect()
    }

    pub fn random_member(&self) -> NodeId {
        NodeId(random(1..self.disks.len() as u64 + 1))
    }

    pub fn disk(&self, node: NodeId) -> Arc<Mutex<Disk>> {
        Arc::clone(&self.disks[&node])
    }

    /// Only tasks of that node may keep the result while they wait: it holds the log open.
    pub fn node(&self, node: NodeId) -> Option<Arc<Node>> {
        lock(&self.nodes).get(&node).cloned()
    }

    pub fn set_node(&self, id: NodeId, node: Option<Arc<Node>>) {
        let before = match node {
            Some(node) => lock(&self.nodes).insert(id, node),
            None => lock(&self.nodes).remove(&id),
        };
        drop(before);
    }

    /// Of those that believe to lead, the one with the highest term.
    pub fn leader(&self) -> Option<NodeId> {
        let nodes = lock(&self.nodes);
        let views = nodes.values().map(|node| *node.cluster.leadership().borrow());
        views.filter(|view| view.mine).max_by_key(|view| view.term)?.leader
    }

    pub fn links(&self) -> MutexGuard<'_, Links> {
        lock(&self.links)
    }

    pub fn history(&self) -> MutexGuard<'_, History> {
        lock(&self.history)
    }

    pub fn take_record(&self) -> Record {
        std::mem::take(&mut lock(&self.record))
    }

    pub fn event(&self, text: impl std::fmt::Display) {
        lock(&self.record).events.push(format!("{:7.3} s  {text}", true_time().as_secs_f64()));
    }

    pub fn count(&self, what: &'static str) {
        *lock(&self.record).counts.entry(what).or_default() += 1;
    }

    pub fn violated(&self, invariant: Invariant, evidence: String) {
        self.event(format_args!("{invariant:?} is violated: {evidence}"));
        lock(&self.record).violation.get_or_insert(Violation { invariant, evidence });
        executor::stop();
    }

    pub fn judge<T: Default>(&self, result: Result<T, Violation>) -> T {
        result.map_err(|Violation { invariant, evidence }| self.violated(invariant, evidence)).unwrap_or_default()
    }

    pub fn saw_leader(&self, term: u64, leader: NodeId) {
        if self.judge(self.history().add_leader(term, leader)) {
            self.count("elections");
            self.event(format_args!("node {leader} leads in term {term}"));
        }
    }

    pub fn saw_state(&self, node: NodeId, applied: &Applied) {
        for line in self.judge(self.history().add_state(node, applied)) {
            let ownership = &applied.state.assignment.lines[&line];
            self.count(if ownership.was_released { "planned moves" } else { "takeovers" });
            let (index, phase, epoch, cause) = (applied.index, ownership.phase, ownership.epoch, &ownership.cause);
            self.event(format_args!("index {index}: line {line} is {phase:?} in epoch {epoch}: {cause}"));
        }
    }

    pub fn acknowledged(&self, entry: Entry, reply: &Reply, index: u64) {
        self.count("acknowledged entries");
        self.history().add_acknowledged(entry, reply.clone(), index);
    }

    /// Asks every permit at this instant, each by its node's clock. A paused node counts: it may resume at any moment.
    /// Returns the lines on which a node may transmit.
    pub fn check_transmitters(&self) -> BTreeMap<LineId, NodeId> {
        let mut transmitters = BTreeMap::new();
        for (id, node) in lock(&self.nodes).iter() {
            let permits = lock(&node.permits);
            on(*id, || {
                for (line, permit) in permits.iter().filter(|(_, permit)| permit.check(Duration::ZERO, None).is_ok()) {
                    if let Some(other) = transmitters.insert(*line, *id) {
                        let epoch = permit.held.epoch;
                        let evidence =
                            format!("nodes {other} and {id} (epoch {epoch}) may both transmit on line {line}");
                        self.violated(Invariant::OneTransmitter, evidence);
                    }
                }
            });
        }
        transmitters
    }
}
