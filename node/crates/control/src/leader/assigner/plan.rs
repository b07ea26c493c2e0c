//! Which lines have to be assigned or revoked, as a pure function: the same view gives the same plan.
//!
//! A line whose unit calls in belongs to the node that its unit is connected to. Labels, load and a drain do not move it from
//! there: a node that may hold no lines lets its units go, and they call another one. Without a connected unit the line stays
//! with a living owner, or goes to any node: somebody has to account for its slots.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{LineId, NodeId};
use plant_state::State;
use plant_state::assignment::{Move, Ownership, Phase, Revocation};
use plant_state::membership::Labels;

use super::loads::BusTime;

/// What the plan depends on.
#[derive(Debug)]
pub struct AssignerView<'a> {
    pub state: &'a State,
    /// Nodes that may get lines: heard from, with the right clock, and not draining.
    pub eligible: BTreeSet<NodeId>,
    /// Nodes whose lease has surely ended.
    pub dead: BTreeSet<NodeId>,
    /// Nodes whose lines go to others because their wall clock is off.
    pub clock_off: BTreeSet<NodeId>,
    pub loads: &'a BTreeMap<LineId, BusTime>,
    /// The load has been uneven for long enough to move lines.
    pub may_balance: bool,
    /// The most loaded node may have so many percent more than the least loaded one.
    pub imbalance_percent: u32,
    /// Lines that are being revoked at once, at most.
    pub moves_under_way: usize,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct AssignerPlan {
    /// Lines without a living owner, by cause.
    pub assigns: BTreeMap<String, Vec<Move>>,
    /// Lines that their owners are asked to release, by cause.
    pub revocations: BTreeMap<String, Vec<Revocation>>,
    /// Lines without an owner that no eligible node may hold.
    pub without_node: Vec<LineId>,
    /// The load is uneven, whether lines are moved now or not.
    pub is_imbalanced: bool,
}

pub fn plan(view: &AssignerView<'_>) -> AssignerPlan {
    let mut planner = Planner::new(view);
    planner.assign_ownerless_lines();
    planner.move_lines_to_their_units();
    planner.revoke_lines_of_leaving_nodes();
    planner.balance_load();
    planner.plan
}

/// Lines by their load.
type LinesByLoad = BTreeSet<(BusTime, LineId)>;

struct Planner<'a> {
    view: &'a AssignerView<'a>,
    /// Of each eligible node, with the lines that are on their way to it.
    loads: BTreeMap<NodeId, BusTime>,
    /// Lines that are being revoked.
    revoking: usize,
    plan: AssignerPlan,
}

impl<'a> Planner<'a> {
    fn new(view: &'a AssignerView<'a>) -> Self {
        let mut loads: BTreeMap<NodeId, BusTime> = view.eligible.iter().map(|node| (*node, 0)).collect();
        let mut revoking = 0;
        for (line, ownership) in &view.state.assignment.lines {
            let owner = match ownership.phase {
                Phase::Orphan => None,
                Phase::Held { node } => Some(node),
                Phase::Revoking { to, .. } => {
                    revoking += 1;
                    to
                }
            };
            if let Some(load) = owner.and_then(|node| loads.get_mut(&node)) {
                *load += load_of(view, *line);
            }
        }
        Self { view, loads, revoking, plan: AssignerPlan::default() }
    }

    fn required_labels(&self, line: LineId) -> Option<&'a Labels> {
        self.view.state.registry.lines.get(&line).map(|line| &line.spec.requires)
    }

    fn is_dial_in(&self, line: LineId) -> bool {
        self.view.state.registry.lines.get(&line).is_some_and(|line| line.spec.endpoint.unit().is_some())
    }

    /// The node that the line's unit is connected to, if that may get lines.
    fn node_of_unit(&self, line: LineId) -> Option<NodeId> {
        let node = self.view.state.presence.of(line)?.node;
        self.view.eligible.contains(&node).then_some(node)
    }

    fn may_hold(&self, node: NodeId, line: LineId) -> bool {
        if self.is_dial_in(line) {
            return self.node_of_unit(line).is_none_or(|connected| connected == node);
        }
        let member = self.view.state.membership.members.get(&node);
        let Some((member, requires)) = member.zip(self.required_labels(line)) else { return false };
        requires.iter().all(|(key, value)| member.labels.get(key) == Some(value))
    }

    /// The least loaded node that may hold `line`; of equal ones that with the lowest id.
    fn least_loaded(&self, line: LineId) -> Option<NodeId> {
        let nodes = self.loads.iter().filter(|(node, _)| self.may_hold(**node, line));
        nodes.min_by_key(|(node, load)| (**load, **node)).map(|(node, _)| *node)
    }

    fn add_load(&mut self, node: NodeId, load: BusTime) {
        *self.loads.entry(node).or_default() += load;
    }

    /// Why a line has no living owner; `None` where it has one.
    fn cause_of_missing_owner(&self, ownership: &Ownership) -> Option<String> {
        match ownership.phase.owner() {
            None => Some(ownership.cause.clone()),
            Some(node) if self.view.dead.contains(&node) => Some(coded!(ownership::OwnerDead { node }).text),
            Some(node) if !self.view.state.membership.members.contains_key(&node) => {
                Some(coded!(ownership::OwnerRemoved { node }).text)
            }
            Some(_) => None,
        }
    }

    fn assign_ownerless_lines(&mut self) {
        for (line, ownership) in &self.view.state.assignment.lines {
            let Some(cause) = self.cause_of_missing_owner(ownership) else { continue };
            let Some(to) = self.least_loaded(*line) else {
                self.plan.without_node.push(*line);
                continue;
            };
            self.add_load(to, load_of(self.view, *line));
            self.plan.assigns.entry(cause).or_default().push(Move { line: *line, from: ownership.epoch, to });
        }
    }

    fn revoke(&mut self, line: LineId, ownership: &Ownership, to: Option<NodeId>, cause: String) {
        self.revoking += 1;
        let revocation = Revocation { line, epoch: ownership.epoch, to };
        self.plan.revocations.entry(cause).or_default().push(revocation);
    }

    fn move_lines_to_their_units(&mut self) {
        for line in self.view.state.presence.units.keys() {
            let Some(ownership) = self.view.state.assignment.lines.get(line) else { continue };
            let connected = self.node_of_unit(*line).filter(|_| self.cause_of_missing_owner(ownership).is_none());
            let Some(connected) = connected else { continue };
            let has_to_move = match ownership.phase {
                Phase::Held { node } => node != connected && self.revoking < self.view.moves_under_way,
                // On its way to where the unit was before. Without a target the line is being removed.
                Phase::Revoking { to, .. } => to.is_some_and(|to| to != connected),
                Phase::Orphan => false,
            };
            if has_to_move {
                self.add_load(connected, load_of(self.view, *line));
                let cause = coded!(ownership::UnitConnected { node: connected });
                self.revoke(*line, ownership, Some(connected), cause.text);
            }
        }
    }

    fn is_revoked(&self, line: LineId) -> bool {
        self.plan.revocations.values().flatten().any(|revocation| revocation.line == line)
    }

    /// Why the lines of a living node have to go, and whether they go also where no other node may hold them. Those of a node
    /// whose clock is off stay then: their slots go by the cluster's time.
    fn cause_to_revoke(&self, node: NodeId) -> Option<(Message, bool)> {
        let draining = self.view.state.membership.members.get(&node).is_some_and(|member| member.draining);
        let clock_off = self.view.clock_off.contains(&node);
        let drained = draining.then(|| (coded!(ownership::OwnerDraining { node }), true));
        drained.or_else(|| clock_off.then(|| (coded!(ownership::OwnerClockOff { node }), false)))
    }

    fn revoke_lines_of_leaving_nodes(&mut self) {
        for (line, ownership) in &self.view.state.assignment.lines {
            let Phase::Held { node } = ownership.phase else { continue };
            let Some((cause, is_unconditional)) = self.cause_to_revoke(node) else { continue };
            if self.view.dead.contains(&node) || self.revoking >= self.view.moves_under_way {
                continue;
            }
            let has_unit = self.view.state.presence.of(*line).is_some_and(|present| present.node == node);
            if self.is_dial_in(*line) && (has_unit || self.is_revoked(*line)) {
                continue;
            }
            let to = self.least_loaded(*line);
            if let Some(to) = to {
                self.add_load(to, load_of(self.view, *line));
            }
            if to.is_some() || is_unconditional {
                self.revoke(*line, ownership, to, cause.text);
            }
        }
    }

    /// Moves lines from the most loaded node to the least loaded one that may hold them, again and again. Only while nothing else
    /// moves.
    fn balance_load(&mut self) {
        let Some((most, least)) = self.extremes() else { return };
        if self.revoking > 0 || !self.plan.assigns.is_empty() || !self.is_uneven(most.1, least.1) {
            return;
        }
        self.plan.is_imbalanced = true;
        if !self.view.may_balance {
            return;
        }
        let (mut movable, mut stuck) = (self.movable_lines(), BTreeSet::new());
        while self.revoking < self.view.moves_under_way
            && let Some((from, to, gap)) = self.widest_gap(&stuck)
        {
            let lines = movable.entry(from).or_default();
            match self.best_move(lines, gap, to) {
                Some((load, line)) => {
                    lines.remove(&(load, line));
                    self.move_line(line, from, to);
                }
                None => drop(stuck.insert((from, to))),
            }
        }
    }

    /// The two nodes whose loads differ most, the fuller one first, and by how much. No line can move between those in `stuck`.
    /// Lines move until half of the tolerance is left, so that a small change does not start the next round.
    fn widest_gap(&self, stuck: &BTreeSet<(NodeId, NodeId)>) -> Option<(NodeId, NodeId, BusTime)> {
        let tolerated = |least: BusTime| least.saturating_mul(self.view.imbalance_percent.into()) / 200;
        let pairs = self.loads.iter().flat_map(|from| self.loads.iter().map(move |to| (from, to)));
        let uneven = pairs.filter(|((_, most), (_, least))| most.saturating_sub(**least) > tolerated(**least));
        let gaps = uneven.map(|((from, most), (to, least))| (*from, *to, most - least));
        gaps.filter(|(from, to, _)| !stuck.contains(&(*from, *to))).min_by_key(|(.., gap)| Reverse(*gap))
    }

    /// The most and the least loaded node.
    fn extremes(&self) -> Option<((NodeId, BusTime), (NodeId, BusTime))> {
        let own = |(node, load): (&NodeId, &BusTime)| (*node, *load);
        let most = self.loads.iter().max_by_key(|(node, load)| (**load, Reverse(**node))).map(own)?;
        let least = self.loads.iter().min_by_key(|(node, load)| (**load, **node)).map(own)?;
        Some((most, least))
    }

    fn is_uneven(&self, most: BusTime, least: BusTime) -> bool {
        most > least + least * u64::from(self.view.imbalance_percent) / 100
    }

    /// The lines that may be moved away, by their node.
    fn movable_lines(&self) -> BTreeMap<NodeId, LinesByLoad> {
        let revoked: BTreeSet<LineId> = self.plan.revocations.values().flatten().map(|r| r.line).collect();
        let mut movable: BTreeMap<NodeId, LinesByLoad> = BTreeMap::new();
        for (line, ownership) in &self.view.state.assignment.lines {
            let Phase::Held { node } = ownership.phase else { continue };
            if !revoked.contains(line) && !self.is_dial_in(*line) {
                movable.entry(node).or_default().insert((load_of(self.view, *line), *line));
            }
        }
        movable
    }

    /// The one of `lines` that makes the load most even when it moves to a node with `gap` less of it. Its load has to be less
    /// than the gap, and is best near half of it.
    fn best_move(&self, lines: &LinesByLoad, gap: BusTime, to: NodeId) -> Option<(BusTime, LineId)> {
        let may_move = |(_, line): &&(BusTime, LineId)| self.may_hold(to, *line);
        let half = (gap / 2 + 1, LineId(0));
        // Of equal loads the line with the lowest id.
        let lighter = lines
            .range(..half)
            .rev()
            .find(may_move)
            .and_then(|(load, _)| lines.range((*load, LineId(0))..half).find(may_move));
        let heavier = lines.range(half..(gap.max(half.0), LineId(0))).find(may_move);
        let both = lighter.into_iter().chain(heavier).filter(|(load, _)| *load < gap);
        both.min_by_key(|(load, line)| ((load * 2).abs_diff(gap), *line)).copied()
    }

    fn move_line(&mut self, line: LineId, from: NodeId, to: NodeId) {
        let load = load_of(self.view, line);
        let Some(ownership) = self.view.state.assignment.lines.get(&line) else { return };
        if let Some(from) = self.loads.get_mut(&from) {
            *from = from.saturating_sub(load);
        }
        self.add_load(to, load);
        self.revoke(line, ownership, Some(to), coded!(ownership::Balanced).text);
    }
}

/// A line without meters counts as a millisecond, so that such lines are spread, too.
fn load_of(view: &AssignerView<'_>, line: LineId) -> BusTime {
    view.loads.get(&line).copied().unwrap_or(0).max(1)
}

#[cfg(test)]
mod tests;
