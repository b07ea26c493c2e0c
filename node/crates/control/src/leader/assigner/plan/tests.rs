//! What a plan may and may not change.

use metering_model::meter::Address;
use plant_state::membership::NewNode;
use plant_state::plant::Policy;
use plant_state::registry::{Endpoint, LineSpec, MeterSchedule, MeterSpec, Parity, StopBits};
use plant_state::{Entry, LogPosition, UnixMillis, apply};
use proptest::prelude::*;

use super::*;
use crate::leader::assigner::loads::polls_an_hour;

const AT: UnixMillis = UnixMillis(1_000);

/// A cluster of `nodes` nodes and `lines` lines of one meter each, without owners.
fn cluster(nodes: u64, lines: usize) -> State {
    let mut state = State::default();
    let newcomer = |n: u64| NewNode { name: format!("n{n}"), address: format!("h:{n}"), labels: Labels::new() };
    let found = Entry::CreateCluster { at: AT, cluster_id: "c".into(), cluster_name: "c".into(), first: newcomer(1) };
    commit(&mut state, &found);
    for n in 2..=nodes {
        commit(&mut state, &Entry::AddNode { at: AT, newcomer: newcomer(n), key: String::new() });
    }
    commit(&mut state, &Entry::ImportLines { at: AT, lines: (0..lines).map(|n| line(n, Labels::new())).collect() });
    commit(&mut state, &Entry::ImportMeters { at: AT, meters: (0..lines).map(meter).collect() });
    state
}

fn line(n: usize, requires: Labels) -> LineSpec {
    LineSpec {
        name: format!("L{n}"),
        endpoint: Endpoint::Tcp { host: "gw".into(), port: u16::try_from(n).expect("few lines") },
        baud: 2400,
        parity: Parity::Even,
        stop_bits: StopBits::One,
        extra_answer_ms: 0,
        repeats: 2,
        requires,
        labels: [].into(),
        schedule: None,
    }
}

fn meter(n: usize) -> MeterSpec {
    MeterSpec {
        name: format!("M{n}"),
        line: format!("L{n}"),
        address: Address::MbusPrimary(1),
        profile: None,
        schedule: MeterSchedule::Interval { interval_s: 900, offset_s: 0 },
        enabled: true,
        labels: [].into(),
        identity: None,
    }
}

fn commit(state: &mut State, entry: &Entry) {
    let position = LogPosition { term: 1, index: 1 };
    let reply = apply(state, position, entry);
    assert!(!matches!(reply, plant_state::Reply::Refused(_) | plant_state::Reply::Rows(_)), "{reply:?}");
}

fn loads(state: &State) -> BTreeMap<LineId, BusTime> {
    state.registry.lines.keys().filter_map(|line| Some((*line, polls_an_hour(state, *line)?))).collect()
}

fn plan_of(state: &State, eligible: &[u64], dead: &[u64], may_balance: bool) -> AssignerPlan {
    plan_with_clocks_off(state, eligible, dead, may_balance, &[])
}

fn plan_with_clocks_off(state: &State, eligible: &[u64], dead: &[u64], may_balance: bool, off: &[u64]) -> AssignerPlan {
    let loads = loads(state);
    plan(&AssignerView {
        state,
        clock_off: off.iter().map(|n| NodeId(*n)).collect(),
        eligible: eligible.iter().map(|n| NodeId(*n)).collect(),
        dead: dead.iter().map(|n| NodeId(*n)).collect(),
        loads: &loads,
        may_balance,
        imbalance_percent: 20,
        moves_under_way: 500,
    })
}

/// Applies what the leader proposes, and what the owners answer.
fn apply_plan(state: &mut State, plan: &AssignerPlan) {
    for (cause, moves) in &plan.assigns {
        commit(state, &Entry::AssignLines { at: AT, term: 1, moves: moves.clone(), cause: cause.clone() });
    }
    for (cause, lines) in &plan.revocations {
        commit(state, &Entry::RevokeLines { at: AT, lines: lines.clone(), cause: cause.clone() });
        for revocation in lines {
            let node = state.assignment.owner(revocation.line).expect("it has an owner");
            commit(state, &Entry::ReleaseLines { at: AT, node, lines: vec![(revocation.line, revocation.epoch)] });
        }
    }
}

fn held(state: &State, nodes: u64) -> Vec<usize> {
    (1..=nodes).map(|n| state.assignment.held_by(NodeId(n))).collect()
}

#[test]
fn new_lines_are_spread_evenly() {
    let mut state = cluster(3, 40);
    let plan = plan_of(&state, &[1, 2, 3], &[], false);
    apply_plan(&mut state, &plan);
    assert_eq!(held(&state, 3), [14, 13, 13]);
}

#[test]
fn lines_of_a_dead_node_go_to_the_living_ones_and_no_other_line_moves() {
    let mut state = cluster(3, 30);
    let first = plan_of(&state, &[1, 2, 3], &[], false);
    apply_plan(&mut state, &first);
    let plan = plan_of(&state, &[1, 3], &[2], true);
    let moved: usize = plan.assigns.values().map(Vec::len).sum();
    assert_eq!((moved, plan.revocations.len()), (10, 0));
    assert!(plan.assigns.contains_key("node 2 is dead"));
    apply_plan(&mut state, &plan);
    assert_eq!(held(&state, 3), [15, 0, 15]);
}

#[test]
fn a_node_whose_clock_is_off_gives_its_lines_to_others_but_for_those_that_no_other_may_hold() {
    let mut state = cluster(3, 30);
    let first = plan_of(&state, &[1, 2, 3], &[], false);
    apply_plan(&mut state, &first);
    assert_eq!(plan_with_clocks_off(&state, &[], &[], true, &[1]).revocations, BTreeMap::new());
    let plan = plan_with_clocks_off(&state, &[2, 3], &[], false, &[1]);
    assert!(plan.revocations.contains_key("node 1 has its clock off"));
    apply_plan(&mut state, &plan);
    assert_eq!(held(&state, 3), [0, 15, 15]);
}

#[test]
fn a_silent_node_keeps_its_lines_until_it_is_dead() {
    let mut state = cluster(2, 10);
    let first = plan_of(&state, &[1, 2], &[], false);
    apply_plan(&mut state, &first);
    assert_eq!(plan_of(&state, &[1], &[], true), AssignerPlan::default());
}

#[test]
fn a_new_node_gets_its_share_with_as_few_moves_as_possible_after_a_while() {
    let mut state = cluster(4, 40);
    let first = plan_of(&state, &[1, 2, 3], &[], false);
    apply_plan(&mut state, &first);
    let waiting = plan_of(&state, &[1, 2, 3, 4], &[], false);
    assert!(waiting.is_imbalanced && waiting.revocations.is_empty());
    let plan = plan_of(&state, &[1, 2, 3, 4], &[], true);
    assert_eq!(plan.revocations.values().map(Vec::len).sum::<usize>(), 10);
    apply_plan(&mut state, &plan);
    assert_eq!(held(&state, 4), [10, 10, 10, 10]);
    assert_eq!(plan_of(&state, &[1, 2, 3, 4], &[], true), AssignerPlan::default());
}

#[test]
fn a_draining_node_is_asked_to_release_all_its_lines() {
    let mut state = cluster(3, 12);
    let first = plan_of(&state, &[1, 2, 3], &[], false);
    apply_plan(&mut state, &first);
    commit(&mut state, &Entry::SetDraining { node: NodeId(3), draining: true });
    let plan = plan_of(&state, &[1, 2], &[], true);
    apply_plan(&mut state, &plan);
    assert_eq!(held(&state, 3), [6, 6, 0]);
}

#[test]
fn a_line_goes_only_to_a_node_with_the_labels_it_requires() {
    let mut state = cluster(2, 0);
    let requires = Labels::from([("site".to_owned(), "north".to_owned())]);
    commit(&mut state, &Entry::ImportLines { at: AT, lines: vec![line(1, requires.clone())] });
    assert_eq!(plan_of(&state, &[1, 2], &[], true).without_node, [LineId(1)]);
    let newcomer = NewNode { name: "n3".into(), address: "h:3".into(), labels: requires };
    commit(&mut state, &Entry::AddNode { at: AT, newcomer, key: String::new() });
    let plan = plan_of(&state, &[1, 2, 3], &[], true);
    let to: Vec<NodeId> = plan.assigns.values().flatten().map(|m| m.to).collect();
    assert_eq!((to, plan.without_node.len()), (vec![NodeId(3)], 0));
}

fn dial_in(n: usize) -> LineSpec {
    let requires = Labels::from([("site".to_owned(), "nowhere".to_owned())]);
    LineSpec { endpoint: Endpoint::DialIn { unit: format!("UNIT{n}") }, ..line(n, requires) }
}

/// Three nodes and a dial-in line 1 that node 1 holds, without a connected unit.
fn cluster_with_a_unit() -> State {
    let mut state = cluster(3, 0);
    commit(&mut state, &Entry::ImportLines { at: AT, lines: vec![dial_in(1)] });
    commit(&mut state, &Entry::ImportMeters { at: AT, meters: vec![meter(1)] });
    let plan = plan_of(&state, &[1, 2, 3], &[], true);
    apply_plan(&mut state, &plan);
    assert_eq!(state.assignment.owner(LineId(1)), Some(NodeId(1)));
    state
}

fn calls(state: &mut State, node: u64, connection: u64) {
    let came = vec![(LineId(1), connection)];
    commit(state, &Entry::ReportUnits { at: AT, node: NodeId(node), life: node, came, gone: vec![] });
}

/// What a plan does with line 1: the cause and the node it goes to.
fn move_of(plan: &AssignerPlan) -> Option<(String, NodeId)> {
    let revoked = plan.revocations.iter().flat_map(|(cause, all)| all.iter().map(move |r| (cause, r.line, r.to)));
    let assigned = plan.assigns.iter().flat_map(|(cause, all)| all.iter().map(move |m| (cause, m.line, Some(m.to))));
    revoked.chain(assigned).find_map(|(cause, line, to)| Some((cause.clone(), to.filter(|_| line == LineId(1))?)))
}

#[test]
fn a_line_moves_to_the_node_of_its_unit_with_the_next_epoch() {
    let mut state = cluster_with_a_unit();
    calls(&mut state, 2, 1);
    let plan = plan_of(&state, &[1, 2, 3], &[], false);
    assert_eq!(move_of(&plan), Some(("its unit is connected to node 2".to_owned(), NodeId(2))));
    apply_plan(&mut state, &plan);
    let ownership = state.assignment.lines.get(&LineId(1)).expect("it is there");
    assert_eq!((ownership.phase.owner(), ownership.epoch.0), (Some(NodeId(2)), 2));
    assert_eq!(move_of(&plan_of(&state, &[1, 2, 3], &[], true)), None);
}

#[test]
fn a_line_that_is_being_moved_is_redirected_when_its_unit_calls_another_node() {
    let mut state = cluster_with_a_unit();
    calls(&mut state, 2, 1);
    let plan = plan_of(&state, &[1, 2, 3], &[], false);
    for (cause, lines) in &plan.revocations {
        commit(&mut state, &Entry::RevokeLines { at: AT, lines: lines.clone(), cause: cause.clone() });
    }
    calls(&mut state, 3, 1);
    assert_eq!(move_of(&plan_of(&state, &[1, 2, 3], &[], false)).map(|(_, to)| to), Some(NodeId(3)));
    calls(&mut state, 2, 2);
    assert_eq!(move_of(&plan_of(&state, &[1, 2, 3], &[], false)), None);
}

#[test]
fn a_line_stays_when_its_unit_hangs_up_also_where_the_load_is_uneven() {
    let mut state = cluster_with_a_unit();
    calls(&mut state, 1, 1);
    let gone = Entry::ReportUnits { at: AT, node: NodeId(1), life: 1, came: vec![], gone: vec![(LineId(1), 1)] };
    for _ in 0..2 {
        // One line of one node, and two nodes without any.
        assert_eq!(plan_of(&state, &[1, 2, 3], &[], true).revocations, BTreeMap::new());
        commit(&mut state, &gone);
    }
}

#[test]
fn a_line_whose_unit_was_connected_to_a_dead_node_goes_to_any_node() {
    let mut state = cluster_with_a_unit();
    calls(&mut state, 1, 1);
    let plan = plan_of(&state, &[2, 3], &[1], false);
    assert_eq!(move_of(&plan), Some(("node 1 is dead".to_owned(), NodeId(2))));
    apply_plan(&mut state, &plan);
    calls(&mut state, 3, 1);
    let plan = plan_of(&state, &[2, 3], &[1], false);
    assert_eq!(move_of(&plan).map(|(_, to)| to), Some(NodeId(3)));
}

#[test]
fn a_line_without_an_owner_goes_to_the_node_of_its_unit() {
    let mut state = cluster(3, 2);
    commit(&mut state, &Entry::ImportLines { at: AT, lines: vec![dial_in(7)] });
    let line = state.registry.line_named("L7").expect("imported").id;
    let came = vec![(line, 1)];
    commit(&mut state, &Entry::ReportUnits { at: AT, node: NodeId(3), life: 3, came, gone: vec![] });
    let plan = plan_of(&state, &[1, 2, 3], &[], false);
    let to = plan.assigns.values().flatten().find(|m| m.line == line).map(|m| m.to);
    assert_eq!(to, Some(NodeId(3)));
}

#[test]
fn a_draining_node_keeps_a_line_as_long_as_its_unit_is_connected_there() {
    let mut state = cluster_with_a_unit();
    calls(&mut state, 1, 1);
    commit(&mut state, &Entry::SetDraining { node: NodeId(1), draining: true });
    assert_eq!(move_of(&plan_of(&state, &[2, 3], &[], true)), None);
    let mut left = state.clone();
    commit(
        &mut left,
        &Entry::ReportUnits { at: AT, node: NodeId(1), life: 1, came: vec![], gone: vec![(LineId(1), 1)] },
    );
    let cause = "node 1 is draining".to_owned();
    assert_eq!(move_of(&plan_of(&left, &[2, 3], &[], true)), Some((cause, NodeId(2))));
    calls(&mut state, 3, 1);
    let plan = plan_of(&state, &[2, 3], &[], true);
    assert_eq!(move_of(&plan), Some(("its unit is connected to node 3".to_owned(), NodeId(3))));
    assert_eq!(plan.revocations.values().flatten().count(), 1);
}

proptest! {
    #[test]
    fn wherever_a_unit_calls_its_line_ends_there_and_is_taken_from_no_living_owner(
        steps in proptest::collection::vec((1_u64..4, 0_u8..4, proptest::bool::ANY), 1..12),
    ) {
        let mut state = cluster_with_a_unit();
        for (connection, (node, fate, call)) in (2_u64..).zip(steps) {
            let (came, gone) = ((LineId(1), connection), (LineId(1), connection - 1));
            let came = if call { vec![came] } else { vec![] };
            let seen = Entry::ReportUnits { at: AT, node: NodeId(node), life: node, came, gone: vec![gone] };
            commit(&mut state, &seen);
            let dead: Vec<u64> = (1..=3).filter(|n| *n == u64::from(fate)).collect();
            let alive: Vec<u64> = (1..=3).filter(|n| !dead.contains(n)).collect();
            let before = state.assignment.lines.get(&LineId(1)).cloned().expect("it is there");
            let plan = plan_of(&state, &alive, &dead, true);
            for m in plan.assigns.values().flatten() {
                prop_assert!(before.phase.owner().is_none_or(|owner| dead.contains(&owner.0)));
                prop_assert_eq!(m.from, before.epoch);
            }
            apply_plan(&mut state, &plan);
            prop_assert_eq!(state.check(), Ok(()));
            let owner = state.assignment.owner(LineId(1));
            prop_assert!(owner.is_some_and(|owner| !dead.contains(&owner.0)));
            let home = state.presence.of(LineId(1)).map(|present| present.node).filter(|n| !dead.contains(&n.0));
            prop_assert!(home.is_none() || home == owner, "unit at {home:?}, line at {owner:?}");
        }
    }

    #[test]
    fn whichever_nodes_die_all_lines_without_an_owner_are_assigned_and_no_others(
        lines in 0_usize..40,
        rounds in proptest::collection::vec(proptest::collection::vec(0_u8..3, 4), 1..5),
    ) {
        let mut state = cluster(4, lines);
        // For each node: 0 alive, 1 silent, 2 dead.
        for fates in rounds {
            let of = |fate: u8| -> Vec<u64> {
                (1..=4).zip(&fates).filter(|(_, f)| **f == fate).map(|(n, _)| n).collect()
            };
            let (eligible, dead) = (of(0), of(2));
            let plan = plan_of(&state, &eligible, &dead, true);
            for m in plan.assigns.values().flatten() {
                let owner = state.assignment.owner(m.line).map(|node| node.0);
                prop_assert!(owner.is_none_or(|owner| dead.contains(&owner)), "line of a living node given away");
                prop_assert!(eligible.contains(&m.to.0));
                prop_assert_eq!(state.assignment.lines.get(&m.line).map(|o| o.epoch), Some(m.from));
            }
            apply_plan(&mut state, &plan);
            prop_assert!(state.check().is_ok());
            let orphan = |o: &Ownership| o.phase.owner().is_none_or(|node| dead.contains(&node.0));
            let left = state.assignment.lines.values().filter(|o| orphan(o)).count();
            prop_assert!(eligible.is_empty() || left == 0, "{} lines left without an owner", left);
        }
    }
}

#[test]
fn the_load_of_a_line_follows_the_schedules_of_its_meters_and_policies() {
    let mut state = cluster(1, 2);
    let inheriting = MeterSpec { schedule: MeterSchedule::Inherited, ..meter(0) };
    commit(&mut state, &Entry::ImportMeters { at: AT, meters: vec![inheriting] });
    assert_eq!(loads(&state), [(LineId(1), 4), (LineId(2), 4)].into());
    let policy = Policy {
        name: "often".into(),
        rank: 1,
        selector: "line=L0".parse().expect("a selector"),
        schedule: "every 5m; cron 0,30 * * * *; daily 00:00".parse().expect("a schedule"),
    };
    commit(&mut state, &Entry::SetPolicy { at: AT, policy });
    assert_eq!(loads(&state), [(LineId(1), 14), (LineId(2), 4)].into());
}

/// The plan for nodes that hold these lines, each given by its load. Lines of `pinned` nodes need a label that only their owner has.
fn balanced(held: &[&[BusTime]], pinned: &[u64]) -> (Vec<BusTime>, usize) {
    let owners: Vec<(NodeId, BusTime)> =
        (1..).zip(held).flat_map(|(node, loads)| loads.iter().map(move |load| (NodeId(node), *load))).collect();
    let (mut state, mut loads) = (cluster(held.len() as u64, owners.len()), BTreeMap::new());
    for (id, (node, load)) in (1..).map(LineId).zip(&owners) {
        loads.insert(id, *load);
        state.assignment.lines.get_mut(&id).expect("a line").phase = Phase::Held { node: *node };
        if pinned.contains(&node.0) {
            let label = Labels::from([("site".to_owned(), node.to_string())]);
            state.registry.lines.get_mut(&id).expect("a line").spec.requires = label.clone();
            state.membership.members.get_mut(node).expect("a node").labels = label;
        }
    }
    let (eligible, dead, clock_off) = ((1..=held.len() as u64).map(NodeId).collect(), BTreeSet::new(), BTreeSet::new());
    let (state, loads, may_balance) = (&state, &loads, true);
    let view = AssignerView {
        state,
        eligible,
        dead,
        clock_off,
        loads,
        may_balance,
        imbalance_percent: 10,
        moves_under_way: 500,
    };
    let moves: BTreeMap<_, _> = plan(&view).revocations.into_values().flatten().map(|it| (it.line, it.to)).collect();
    let owner = |line, node| moves.get(&LineId(line)).copied().flatten().unwrap_or(node);
    let load_of =
        |wanted| (1..).zip(&owners).filter(|(line, it)| owner(*line, it.0) == wanted).map(|(_, it)| it.1).sum();
    (view.eligible.iter().copied().map(load_of).collect(), moves.len())
}

#[test]
fn bus_time_is_evened_out_with_few_moves_whatever_the_number_of_lines() {
    assert_eq!(balanced(&[&[500, 500, 1_000, 1_000], &[250; 4]], &[]), (vec![2_000, 2_000], 1));
    assert_eq!(balanced(&[&[10; 21], &[10; 20]], &[]).1, 0, "within the tolerance");
}

#[test]
fn a_node_whose_lines_cannot_move_does_not_keep_the_others_uneven() {
    assert_eq!(balanced(&[&[100; 9], &[100; 6], &[]], &[1]), (vec![900, 300, 300], 3));
}
