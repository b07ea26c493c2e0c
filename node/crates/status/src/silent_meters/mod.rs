//! Why meters are silent: what the silent meters have in common.
//!
//! ```text
//!   what nodes reply about their lines --+
//!   lines that no node serves -----------+--> the first cause that fits: node, gateway, line, building, model, meter
//!   registry (hosts, labels) ------------+
//! ```
//!
//! Each silent meter is counted under one cause: their counts add up to the number of silent meters.

mod advice;
mod listed;
pub mod pushing;
pub mod since;
#[cfg(test)]
mod tests;
mod texts;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use api_messages::admin::line_condition::State as LineState;
use api_messages::admin::{LineCondition, Silence};
use api_messages::peer::{ConditionsReply, HeldLine, SilentMeter};
use imbl::OrdMap;
use imbl::ordmap::DiffItem;
pub use listed::{ListedMeter, list};
use meter_protocols::MissReason;
use meter_protocols::exchange::LineFault;
use metering_model::meter::{LineId, MeterId, NodeId};
use plant_state::State;
use plant_state::registry::{BUILDING_LABELS, Line, Meter};

/// How many meters of a cause are named.
const EXAMPLES_MAX: usize = 5;
/// How many causes are listed; those that are left are counted together as the last one.
const CAUSES_MAX: usize = 20;
/// So many lines or meters are needed to blame what they have in common.
const COMMON_MIN: usize = 2;
type Building = [String; BUILDING_LABELS.len()];
/// Reasons of missed slots that are about the line, not the meter.
const LINE_REASONS: [&str; 3] = [WAS_DOWN, MissReason::LineBusy.name(), MissReason::NoLease.name()];

/// The reason of meters whose line was down and is open again: their next slots will show how they are.
pub const WAS_DOWN: &str = MissReason::LINE_DOWN.name();

/// What a node replied when it was asked for its lines that are down and its silent meters.
#[derive(Debug, Clone)]
pub struct NodeReply {
    pub node: NodeId,
    /// It read none of its meters in their last slots, while other nodes read theirs.
    pub reads_nothing: bool,
    /// Where it did not answer: how many silent meters its last heartbeat counted.
    pub reply: Result<ConditionsReply, u64>,
}

/// A line without a living owner.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UnservedLine {
    pub line: LineId,
    /// The dead node that still owns it, if any.
    pub node: Option<NodeId>,
    /// Unix ms.
    pub since: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    /// The node is dead, has no lease, or reaches none of its lines: the reason says which.
    Node(NodeId, &'static str),
    /// Their lines have no owner.
    NoOwner,
    Gateway(String),
    Line(LineId),
    /// By the labels of [`BUILDING_LABELS`].
    Building(Building),
    /// Single meters, by the reason of their missed slots.
    Meters(String),
    /// Their answers do not fit their profile, which is named here; empty: they have none.
    Model(String),
    /// Their node only said how many they are.
    NotListed(NodeId),
    /// Those beyond [`CAUSES_MAX`].
    Others,
}

#[derive(Debug, Clone, Default)]
struct SilentGroup<'a> {
    meters: u64,
    lines: BTreeSet<LineId>,
    since: u64,
    reasons: BTreeMap<String, u64>,
    examples: Vec<MeterId>,
    /// All of them that are known one by one.
    listed: Vec<&'a SilentMeter>,
    /// Why the last of its lines is down, in the words of its owner.
    why: &'a str,
}

impl SilentGroup<'_> {
    fn add(&mut self, line: Option<LineId>, meters: u64, since: u64, reason: &str) {
        self.meters += meters;
        self.lines.extend(line);
        self.since = if self.since == 0 { since } else { self.since.min(since.max(1)) };
        *self.reasons.entry(reason.to_owned()).or_default() += meters.max(1);
    }

    fn merge(&mut self, other: Self) {
        self.add(None, other.meters, other.since, "");
        self.lines.extend(other.lines);
        self.listed.extend(other.listed);
    }

    /// The reason that most of them have.
    fn main_reason(&self) -> &str {
        self.reasons.iter().max_by_key(|(_, count)| **count).map_or("", |(reason, _)| reason)
    }
}

/// A silent meter of a line that is up.
struct SingleMeter<'a> {
    line: LineId,
    silent: &'a SilentMeter,
    meter: Option<&'a Meter>,
}

/// The causes with the most meters first.
pub fn causes(
    state: &State,
    lines_by_host: &LinesByHost,
    replies: &[NodeReply],
    unserved: &[UnservedLine],
) -> Vec<Silence> {
    let groups = largest_first(by_cause(state, lines_by_host, replies, unserved));
    groups.iter().map(|(cause, group)| texts::message(state, cause, group)).collect()
}

const fn cause_of_unserved(line: &UnservedLine) -> Cause {
    match line.node {
        Some(node) => Cause::Node(node, "node-dead"),
        None => Cause::NoOwner,
    }
}

fn by_cause<'a>(
    state: &'a State,
    lines_by_host: &LinesByHost,
    replies: &'a [NodeReply],
    unserved: &[UnservedLine],
) -> BTreeMap<Cause, SilentGroup<'a>> {
    let mut groups = BTreeMap::<Cause, SilentGroup<'_>>::new();
    for unserved in unserved {
        let meters = state.registry.meters_of(unserved.line).filter(|meter| meter.enabled).count() as u64;
        let group = groups.entry(cause_of_unserved(unserved)).or_default();
        group.add(Some(unserved.line), meters, unserved.since, MissReason::NoOwner.name());
    }
    let gateways = silent_gateways(state, lines_by_host, replies);
    let mut singles = Vec::new();
    for node in replies {
        let not_listed = match &node.reply {
            Ok(reply) => {
                for line in &reply.lines {
                    singles.extend(count_line(state, &gateways, node, line, &mut groups));
                }
                reply.silent_left
            }
            Err(silent) => *silent,
        };
        if not_listed > 0 {
            groups.entry(Cause::NotListed(node.node)).or_default().add(None, not_listed, 0, "");
        }
    }
    count_meters(state, singles, &mut groups);
    groups
}

/// Hosts of which all lines that have meters are down.
fn silent_gateways(state: &State, lines_by_host: &LinesByHost, replies: &[NodeReply]) -> BTreeSet<String> {
    let lines = replies.iter().filter_map(|node| node.reply.as_ref().ok()).flat_map(|reply| &reply.lines);
    let down: BTreeSet<LineId> = lines.filter(|held| is_down(held)).map(|held| LineId(held.line)).collect();
    let host = |line: &LineId| state.registry.lines.get(line).and_then(gateway_host);
    let hosts: BTreeSet<&str> = down.iter().filter_map(host).collect();
    let is_used = |line: &LineId| state.registry.meters_of(*line).any(|meter| meter.enabled);
    let is_silent = |host: &&str| {
        let used: Vec<_> = lines_by_host.lines(host).filter(is_used).collect();
        used.len() >= COMMON_MIN && used.iter().all(|line| down.contains(line))
    };
    hosts.into_iter().filter(is_silent).map(str::to_owned).collect()
}

fn is_down(held: &HeldLine) -> bool {
    held.condition.as_ref().is_some_and(|condition| condition.state() == LineState::Down)
}

/// Counts the silent meters of a line that is down. Those of a line that is up are returned: each has its own cause.
fn count_line<'a>(
    state: &'a State,
    gateways: &BTreeSet<String>,
    node: &NodeReply,
    held: &'a HeldLine,
    groups: &mut BTreeMap<Cause, SilentGroup<'a>>,
) -> Vec<SingleMeter<'a>> {
    let line = LineId(held.line);
    let condition = held.condition.clone().unwrap_or_default();
    let LineCondition { silent, since, ref code, .. } = condition;
    if !is_down(held) {
        if held.meters.is_empty() && silent > 0 {
            groups.entry(Cause::NotListed(node.node)).or_default().add(
                Some(line),
                silent.into(),
                held.silent_since,
                "",
            );
        }
        let single = |silent: &'a SilentMeter| {
            let meter = state.registry.meters.get(&MeterId(silent.meter));
            SingleMeter { line, silent, meter: meter.map(|meter| &**meter) }
        };
        return held.meters.iter().map(single).collect();
    }
    let host = state.registry.lines.get(&line).and_then(gateway_host);
    let cause = match host {
        _ if code == "no-lease" => Cause::Node(node.node, "node-without-lease"),
        // Each head has its own reasons to see nothing.
        _ if advice::is_without_answers(code) && state.registry.meters_of(line).any(Meter::is_behind_head) => {
            Cause::Line(line)
        }
        _ if node.reads_nothing => Cause::Node(node.node, "node-reads-nothing"),
        Some(host) if gateways.contains(host) => Cause::Gateway(host.to_owned()),
        _ => Cause::Line(line),
    };
    let since = if held.silent_since > 0 { held.silent_since } else { since };
    let group = groups.entry(cause).or_default();
    group.add(Some(line), silent.into(), since, code);
    group.listed.extend(&held.meters);
    group.why = held.condition.as_ref().map_or("", |condition| &condition.why);
    Vec::new()
}

/// Counts the silent meters of lines that are up.
fn count_meters<'a>(state: &State, singles: Vec<SingleMeter<'a>>, groups: &mut BTreeMap<Cause, SilentGroup<'a>>) {
    let buildings = silent_buildings(state, &singles);
    for SingleMeter { line, silent, meter } in singles {
        let SilentMeter { reason, since, .. } = silent;
        let building = meter.and_then(|meter| building_of(state, meter));
        let was_down = LINE_REASONS.contains(&reason.as_str());
        let reason = if was_down { WAS_DOWN } else { reason };
        let cause = match building {
            _ if was_down => Cause::Line(line),
            Some(building) if buildings.contains(&building) => Cause::Building(building),
            _ if reason == LineFault::Undecodable.name() => {
                Cause::Model(meter.and_then(|meter| meter.profile.clone()).unwrap_or_default())
            }
            _ => Cause::Meters(reason.to_owned()),
        };
        let group = groups.entry(cause).or_default();
        group.add(Some(line), 1, *since, reason);
        group.listed.push(silent);
        if group.examples.len() < EXAMPLES_MAX {
            group.examples.push(MeterId(silent.meter));
        }
    }
}

/// Buildings of which no meter on these lines answers.
fn silent_buildings(state: &State, singles: &[SingleMeter<'_>]) -> BTreeSet<Building> {
    let mut candidates = BTreeMap::<_, (BTreeSet<MeterId>, BTreeSet<LineId>)>::new();
    for SingleMeter { line, silent, meter } in singles {
        let building = meter.and_then(|meter| building_of(state, meter));
        if let Some(building) = building.filter(|_| silent.reason == MissReason::NO_ANSWER.name()) {
            let (meters, lines) = candidates.entry(building).or_default();
            meters.insert(MeterId(silent.meter));
            lines.insert(*line);
        }
    }
    let is_silent = |name: &Building, meters: &BTreeSet<MeterId>, lines: &BTreeSet<LineId>| {
        let all = lines.iter().flat_map(|line| state.registry.meters_of(*line)).filter(|meter| meter.enabled);
        let mut of_building = all.filter(|meter| building_of(state, meter).as_ref() == Some(name));
        meters.len() >= COMMON_MIN && of_building.all(|meter| meters.contains(&meter.id))
    };
    let silent = candidates.into_iter().filter(|(name, (meters, lines))| is_silent(name, meters, lines));
    silent.map(|(name, _)| name).collect()
}

fn building_of(state: &State, meter: &Meter) -> Option<Building> {
    state.registry.label(meter, "building")?;
    let labels = BUILDING_LABELS.iter().map(|name| state.registry.label(meter, name).unwrap_or_default().to_owned());
    Vec::from_iter(labels).try_into().ok()
}

/// At most [`CAUSES_MAX`].
fn largest_first(groups: BTreeMap<Cause, SilentGroup<'_>>) -> Vec<(Cause, SilentGroup<'_>)> {
    let mut groups: Vec<_> = groups.into_iter().collect();
    groups.sort_by_key(|(_, group)| std::cmp::Reverse(group.meters));
    let mut others = SilentGroup::default();
    let listed = if groups.len() > CAUSES_MAX { CAUSES_MAX - 1 } else { CAUSES_MAX };
    groups.split_off(listed.min(groups.len())).into_iter().for_each(|(_, group)| others.merge(group));
    let has_others = !others.lines.is_empty() || others.meters > 0;
    groups.extend(has_others.then_some((Cause::Others, others)));
    groups
}

/// The lines that are reached through each host: a gateway serves several.
#[derive(Debug, Default)]
pub struct LinesByHost {
    known: OrdMap<LineId, Line>,
    lines: HashMap<String, BTreeSet<LineId>>,
}

impl LinesByHost {
    /// Brings it up to date. This costs what changed since the last time, not the number of lines.
    pub fn follow(&mut self, lines: &OrdMap<LineId, Line>) {
        if self.known.ptr_eq(lines) {
            return;
        }
        let known = std::mem::replace(&mut self.known, lines.clone());
        for item in known.diff(lines) {
            match item {
                DiffItem::Add(_, line) => self.add(line),
                DiffItem::Remove(_, line) => self.remove(line),
                DiffItem::Update { old: (_, old), new: (_, new) } => {
                    self.remove(old);
                    self.add(new);
                }
            }
        }
    }

    fn add(&mut self, line: &Line) {
        if let Some(host) = gateway_host(line) {
            self.lines.entry(host.to_owned()).or_default().insert(line.id);
        }
    }

    fn remove(&mut self, line: &Line) {
        let Some(host) = gateway_host(line) else { return };
        if let Some(lines) = self.lines.get_mut(host) {
            lines.remove(&line.id);
            if lines.is_empty() {
                self.lines.remove(host);
            }
        }
    }

    pub fn lines(&self, host: &str) -> impl Iterator<Item = LineId> + '_ {
        self.lines.get(host).into_iter().flatten().copied()
    }
}

/// `None` for lines without a gateway: serial ports and units that call in.
fn gateway_host(line: &Line) -> Option<&str> {
    line.spec.endpoint.host()
}
