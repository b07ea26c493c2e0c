//! A rule for closing valves holds while anybody demands it.

use plant_state::valve_rules::Demands;

use super::*;

const NOTHING: Demands = Demands { reason: false, second_person: false };
const REASON: Demands = Demands { reason: true, second_person: false };
const SECOND_PERSON: Demands = Demands { reason: false, second_person: true };

fn set(node: Option<u64>, demands: Demands) -> Entry {
    Entry::SetValveRules { node: node.map(NodeId), demands }
}

#[test]
fn no_source_can_lift_what_another_one_demands() {
    let mut state = small_cluster();
    assert!(is_refused(&run(&mut state, &set(None, REASON))), "below level 5");
    all(&mut state, [raise_to(FeatureLevel::V5), set(None, REASON), set(Some(2), SECOND_PERSON)]);
    all(&mut state, [set(Some(1), NOTHING)]);
    assert_eq!(state.valve_rules.in_force(), Demands { reason: true, second_person: true });
    all(&mut state, [set(None, NOTHING)]);
    assert_eq!(state.valve_rules.in_force(), SECOND_PERSON);
    all(&mut state, [set(Some(2), NOTHING)]);
    assert_eq!(state.valve_rules, Default::default());
}

#[test]
fn a_rule_outlasts_the_node_that_demanded_it_until_an_administrator_lifts_it() {
    let mut state = small_cluster();
    all(&mut state, [raise_to(FeatureLevel::V5), set(Some(2), SECOND_PERSON)]);
    all(&mut state, [Entry::RemoveNode { node: NodeId(2) }]);
    assert_eq!(state.valve_rules.in_force(), SECOND_PERSON);
    all(&mut state, [set(Some(1), NOTHING)]);
    assert_eq!((state.valve_rules.in_force(), state.valve_rules.nodes.len()), (SECOND_PERSON, 0));
    all(&mut state, [set(None, NOTHING)]);
    assert_eq!(state.valve_rules.in_force(), NOTHING);
}
