//! Whether there are too few nodes, or too many. No clock and no network: everything is an argument.
//!
//! The load is measured: on how many lines all nodes speak at the same time, against how many they may. It says more than the load
//! of the processors, which wait for meters most of the time.

use std::collections::BTreeMap;

use plant_state::fleet::{Fleet, FleetRules};

use super::steps::NodeFacts;

/// One node less must not bring the load nearer to the target than this, percent of the target: else one would come and go.
const SHRINK_BELOW_PERCENT: u64 = 80;

/// What the rules say now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Advice {
    /// As many as are wanted.
    Stay(Why),
    Grow(Why),
    /// By this machine.
    Shrink(String, Why),
}

/// Why, with the figures that decided.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Why {
    /// Fewer nodes than the least number.
    BelowMin,
    /// More than the greatest.
    AboveMax,
    /// The load is above the target.
    Busy,
    /// It is, but there may be no more nodes.
    BusyAtMax,
    /// One node less would be enough.
    Idle,
    /// It would, but there may be no fewer, or no machine can go.
    IdleAtMin,
    Fits,
    /// A machine is on its way already.
    Changing,
    /// Some lines have no node: the load is not known.
    Unsettled,
}

impl Why {
    pub const fn code(self) -> &'static str {
        match self {
            Self::BelowMin => "below-min",
            Self::AboveMax => "above-max",
            Self::Busy => "busy",
            Self::BusyAtMax => "busy-at-max",
            Self::Idle => "idle",
            Self::IdleAtMin => "idle-at-min",
            Self::Fits => "fits",
            Self::Changing => "changing",
            Self::Unsettled => "unsettled",
        }
    }
}

/// The part of their capacity that `nodes` nodes use, percent.
pub fn load_percent(busy_permille: u64, nodes: u64, rules: &FleetRules) -> u64 {
    busy_permille / 10 / (nodes * u64::from(rules.lines_at_once)).max(1)
}

/// `nodes`: all of the cluster by name, also those that nobody launched. `settled`: every line has a node.
pub fn advise(fleet: &Fleet, rules: &FleetRules, nodes: &BTreeMap<String, NodeFacts>, settled: bool) -> Advice {
    let staying: BTreeMap<_, _> = nodes.iter().filter(|(_, node)| node.is_alive && !node.is_draining).collect();
    let coming =
        fleet.machines.iter().filter(|(name, machine)| machine.retiring_since.is_none() && !nodes.contains_key(*name));
    let (alive, coming) = (staying.len() as u64, coming.count() as u64);
    // A node that is dead for a short time only starts again.
    let present = nodes.values().filter(|node| !node.is_lost && !node.is_draining).count() as u64;
    if present + coming < rules.min.into() {
        return Advice::Grow(Why::BelowMin);
    }
    let busy: u64 = staying.values().map(|node| node.busy_permille).sum();
    let target = u64::from(rules.target_percent);
    let is_busy = load_percent(busy, alive, rules) > target && alive <= rules.max.into();
    // A machine with a fault may need days to go, and nodes that are too busy cannot wait for that.
    let mut going = fleet.machines.values().filter(|machine| machine.retiring_since.is_some());
    if coming > 0 || going.any(|machine| machine.fault.is_none() || !is_busy) {
        return Advice::Stay(Why::Changing);
    }
    if !settled {
        return Advice::Stay(Why::Unsettled);
    }
    let shrink = |why| least_useful(fleet, &staying).map(|name| Advice::Shrink(name, why));
    if alive > rules.max.into() {
        return shrink(Why::AboveMax).unwrap_or(Advice::Stay(Why::IdleAtMin));
    }
    if is_busy {
        return if alive < rules.max.into() { Advice::Grow(Why::Busy) } else { Advice::Stay(Why::BusyAtMax) };
    }
    if load_percent(busy, alive.saturating_sub(1), rules) * 100 >= target * SHRINK_BELOW_PERCENT {
        return Advice::Stay(Why::Fits);
    }
    let may_go = alive > rules.min.into();
    may_go.then(|| shrink(Why::Idle)).flatten().unwrap_or(Advice::Stay(Why::IdleAtMin))
}

/// Never the leader; one that votes only if no other machine can go. Of the rest, the one with the fewest lines.
fn least_useful(fleet: &Fleet, staying: &BTreeMap<&String, &NodeFacts>) -> Option<String> {
    let machines = staying.iter().filter(|(name, node)| fleet.machines.contains_key(**name) && !node.leads);
    machines.min_by_key(|(_, node)| (node.votes, node.lines)).map(|(name, _)| (*name).clone())
}

#[cfg(test)]
mod tests {
    use imbl::OrdMap;
    use metering_model::meter::NodeId;
    use plant_state::UnixMillis;
    use plant_state::fleet::{Machine, MachineFault};

    use super::*;

    const RULES: FleetRules = FleetRules { min: 3, max: 6, target_percent: 70, lines_at_once: 100 };

    fn machine(retiring: bool) -> Machine {
        let retiring_since = retiring.then_some(UnixMillis(1));
        Machine { wanted_by: String::new(), wanted_at: UnixMillis(1), retiring_since, failures: 0, fault: None }
    }

    /// So many nodes, the first of which leads and the first three of which vote, on machines of the cloud.
    fn cluster(count: usize, busy_lines_each: u64) -> (Fleet, BTreeMap<String, NodeFacts>) {
        let node = |n: usize| NodeFacts {
            id: NodeId(n as u64),
            is_alive: true,
            is_lost: false,
            leads: n == 1,
            votes: n <= 3,
            lines: 100 - n,
            busy_permille: busy_lines_each * 1_000,
            is_draining: false,
            is_empty: false,
        };
        let nodes: BTreeMap<_, _> = (1..=count).map(|n| (format!("north-{n}"), node(n))).collect();
        let machines = nodes.keys().map(|name| (name.clone(), machine(false))).collect();
        (Fleet { machines, ..Fleet::default() }, nodes)
    }

    fn advice(count: usize, busy: u64) -> Advice {
        let (fleet, nodes) = cluster(count, busy);
        advise(&fleet, &RULES, &nodes, true)
    }

    #[test]
    fn the_fleet_grows_above_the_target_and_shrinks_when_one_less_is_well_below_it() {
        assert_eq!(advice(2, 0), Advice::Grow(Why::BelowMin));
        assert_eq!(advice(3, 71), Advice::Grow(Why::Busy));
        assert_eq!(advice(6, 99), Advice::Stay(Why::BusyAtMax));
        assert_eq!(advice(4, 50), Advice::Stay(Why::Fits));
        assert_eq!(advice(5, 30), Advice::Shrink("north-5".to_owned(), Why::Idle));
        assert_eq!(advice(3, 1), Advice::Stay(Why::IdleAtMin));
        assert_eq!(advice(7, 60), Advice::Shrink("north-7".to_owned(), Why::AboveMax));
    }

    #[test]
    fn growing_never_leads_to_shrinking_at_the_same_load() {
        for nodes in 3..6_u64 {
            for lines in 0..600 {
                let (fleet, facts) = cluster(nodes as usize, 0);
                let with = |facts: &BTreeMap<String, NodeFacts>, fleet: &Fleet| {
                    let mut facts = facts.clone();
                    facts.values_mut().next().expect("a node").busy_permille = lines * 1_000;
                    advise(fleet, &RULES, &facts, true)
                };
                if with(&facts, &fleet) == Advice::Grow(Why::Busy) {
                    let (fleet, facts) = cluster(nodes as usize + 1, 0);
                    assert!(!matches!(with(&facts, &fleet), Advice::Shrink(..)), "{lines} busy lines on {nodes} nodes");
                }
            }
        }
    }

    #[test]
    fn a_machine_that_cannot_go_keeps_others_from_going_but_not_from_coming() {
        let advice = |busy, has_fault: bool| {
            let (mut fleet, nodes) = cluster(5, busy);
            let fault = MachineFault { code: "cloud-slow".to_owned(), detail: String::new(), since: UnixMillis(1) };
            fleet.machines.insert("north-9".to_owned(), Machine { fault: has_fault.then_some(fault), ..machine(true) });
            advise(&fleet, &RULES, &nodes, true)
        };
        assert_eq!(advice(90, false), Advice::Stay(Why::Changing));
        assert_eq!(advice(90, true), Advice::Grow(Why::Busy));
        assert_eq!(advice(10, true), Advice::Stay(Why::Changing));
    }

    #[test]
    fn one_machine_at_a_time_comes_or_goes_and_never_the_leader() {
        let (mut fleet, mut nodes) = cluster(5, 10);
        fleet.machines.insert("north-9".to_owned(), machine(false));
        assert_eq!(advise(&fleet, &RULES, &nodes, true), Advice::Stay(Why::Changing));
        fleet.machines.remove("north-9");
        assert_eq!(advise(&fleet, &RULES, &nodes, false), Advice::Stay(Why::Unsettled));
        // Only the leader is on a machine of the cloud.
        fleet.machines = OrdMap::unit("north-1".to_owned(), machine(false));
        assert_eq!(advise(&fleet, &RULES, &nodes, true), Advice::Stay(Why::IdleAtMin));
        // A node that stays dead is replaced.
        nodes.retain(|name, _| name.as_str() <= "north-3");
        nodes.get_mut("north-3").expect("a node").is_alive = false;
        assert_eq!(advise(&fleet, &RULES, &nodes, true), Advice::Stay(Why::IdleAtMin));
        nodes.get_mut("north-3").expect("a node").is_lost = true;
        assert_eq!(advise(&fleet, &RULES, &nodes, true), Advice::Grow(Why::BelowMin));
    }
}
