//! What must hold in every run, checked against what the nodes have shown so far.

use std::collections::BTreeMap;
use std::ops::Bound;

use metering_model::meter::{CommandId, Epoch, LineId, NodeId};
use plant_state::{Entry, Reply, State};
use raft_store::Applied;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Invariant {
    /// No acknowledged entry is lost.
    Durability,
    /// Nodes that have applied the same index hold the same state.
    Agreement,
    /// A term has at most one leader.
    OneLeader,
    /// At no instant are two nodes permitted to transmit on one line.
    OneTransmitter,
    /// Epochs only rise, each has one owner, and nothing is accepted under an old one.
    Epochs,
    /// Once the faults have ended, writes are committed and every line is served.
    Progress,
    /// No task panics, and the consensus does not stop.
    NoCrash,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    pub invariant: Invariant,
    pub evidence: String,
}

fn require(holds: bool, invariant: Invariant, evidence: impl FnOnce() -> String) -> Result<(), Violation> {
    if holds { Ok(()) } else { Err(Violation { invariant, evidence: evidence() }) }
}

#[derive(Debug, Default)]
pub struct History {
    /// By index: the state that was seen there first, and on which node.
    states: BTreeMap<u64, (NodeId, Applied)>,
    leaders: BTreeMap<u64, NodeId>,
    acknowledged: Vec<(u64, Entry, Reply)>,
}

impl History {
    /// Returns whether the term's leader was not known before.
    pub fn add_leader(&mut self, term: u64, leader: NodeId) -> Result<bool, Violation> {
        let before = self.leaders.insert(term, leader);
        let other = before.unwrap_or(leader);
        require(other == leader, Invariant::OneLeader, || format!("nodes {other} and {leader} lead in term {term}"))?;
        Ok(before.is_none())
    }

    /// Returns the lines that have another epoch than in the last state before, if this one is new.
    pub fn add_state(&mut self, node: NodeId, applied: &Applied) -> Result<Vec<LineId>, Violation> {
        let index = applied.index;
        if let Some((first, seen)) = self.states.get(&index) {
            let is_same = seen.term == applied.term && seen.state == applied.state;
            require(is_same, Invariant::Agreement, || {
                format!(
                    "index {index} differs: node {first} had it in term {}, node {node} in {}",
                    seen.term, applied.term
                )
            })?;
            return Ok(Vec::new());
        }
        self.states.insert(index, (node, applied.clone()));
        if let Some((_, (_, later))) = self.states.range((Bound::Excluded(index), Bound::Unbounded)).next() {
            return moved_lines(applied, later).map(|_| Vec::new());
        }
        self.before(index).map_or(Ok(Vec::new()), |earlier| moved_lines(earlier, applied))
    }

    pub fn add_acknowledged(&mut self, entry: Entry, reply: Reply, index: u64) {
        self.acknowledged.push((index, entry, reply));
    }

    fn before(&self, index: u64) -> Option<&Applied> {
        self.states.range(..index).next_back().map(|(_, (_, applied))| applied)
    }

    /// Checks every acknowledged entry against the state before it, and against the last state of the run.
    pub fn check_acknowledged(&self, last: &Applied) -> Result<(), Violation> {
        for (index, entry, reply) in self.acknowledged.iter().filter(|(index, ..)| *index <= last.index) {
            let evidence = |what: &str| format!("{entry:?} at index {index} {what}");
            require(has_effect(&last.state, entry, reply), Invariant::Durability, || {
                evidence("was acknowledged, and is lost")
            })?;
            let is_stale = self.before(*index).is_some_and(|before| is_accepted_stale(&before.state, entry, reply));
            require(!is_stale, Invariant::Epochs, || evidence("was accepted under an old epoch"))?;
        }
        Ok(())
    }

    pub fn last_acknowledged(&self) -> u64 {
        self.acknowledged.iter().map(|(index, ..)| *index).max().unwrap_or(0)
    }
}

fn moved_lines(earlier: &Applied, later: &Applied) -> Result<Vec<LineId>, Violation> {
    let mut moved = Vec::new();
    for (line, old) in &earlier.state.assignment.lines {
        let new = later.state.assignment.lines.get(line);
        let follows = new.is_some_and(|new| {
            new.epoch > old.epoch
                || new.epoch == old.epoch && new.phase.owner().is_none_or(|owner| Some(owner) == old.phase.owner())
        });
        require(follows, Invariant::Epochs, || {
            format!("line {line} is {old:?} at index {}, and {new:?} at {}", earlier.index, later.index)
        })?;
        moved.extend(new.filter(|new| new.epoch > old.epoch).map(|_| *line));
    }
    Ok(moved)
}

/// No run forgets a command, so every change to one stays in the state.
fn has_effect(state: &State, entry: &Entry, reply: &Reply) -> bool {
    let command = |id: &CommandId| state.commands.commands.get(id);
    match (entry, reply) {
        (Entry::SubmitCommand { request, .. }, Reply::Queued(id)) => {
            command(id).is_some_and(|kept| kept.request == *request)
        }
        (Entry::StartCommand { command: id, epoch, .. }, Reply::Done) => {
            command(id).is_some_and(|kept| kept.starts.iter().any(|start| start.epoch == *epoch))
        }
        (Entry::FinishCommand { command: id, .. }, Reply::Done) => command(id).is_some_and(|kept| !kept.is_open()),
        _ => true,
    }
}

fn is_accepted_stale(before: &State, entry: &Entry, reply: &Reply) -> bool {
    let is_old = |line: LineId, epoch: Epoch| before.assignment.lines.get(&line).is_some_and(|line| line.epoch > epoch);
    match (entry, reply) {
        (Entry::StartCommand { command, epoch, .. }, Reply::Done) => {
            before.commands.line_of(*command).is_some_and(|line| is_old(line, *epoch))
        }
        (Entry::FinishCommand { command, epoch, .. }, Reply::Done) => before
            .commands
            .commands
            .get(command)
            .is_some_and(|command| command.starts.iter().any(|start| start.epoch > *epoch)),
        (Entry::ReleaseLines { lines, .. }, Reply::Applied(1..)) => {
            lines.iter().all(|(line, epoch)| is_old(*line, *epoch))
        }
        _ => false,
    }
}
