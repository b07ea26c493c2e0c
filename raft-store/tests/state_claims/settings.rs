//! The cluster's settings count once every member has offered its file, and change only from the revision that was read.

use std::collections::BTreeMap;

use plant_state::settings::{SettingsChange, Values};
use plant_state::valve_rules::Demands;

use super::*;

fn change(revision: u64, offered_by: Option<u64>) -> Entry {
    let values = Values(BTreeMap::from([("mail.password_file".to_owned(), "s3cret".to_owned())]).into());
    let change = SettingsChange { revision, values, conflicts: BTreeMap::new(), offered_by: offered_by.map(NodeId) };
    Entry::ChangeSettings { change }
}

#[test]
fn the_settings_count_once_every_member_has_offered_its_file_or_was_removed() {
    for last in [change(1, Some(2)), Entry::RemoveNode { node: NodeId(2) }] {
        let mut state = small_cluster();
        assert!(is_refused(&run(&mut state, &change(0, Some(1)))), "below level 9");
        all(&mut state, [raise_to(FeatureLevel::V9), change(0, Some(1))]);
        assert!(state.settings_in_force().is_none());
        assert_eq!([1, 2].map(|node| state.wants_settings_of(NodeId(node))), [false, true]);
        all(&mut state, [last]);
        assert!(state.settings_in_force().is_some() && !state.wants_settings_of(NodeId(2)));
    }
}

#[test]
fn a_change_from_an_older_revision_is_refused_and_no_debug_form_has_a_value() {
    let mut state = small_cluster();
    all(&mut state, [raise_to(FeatureLevel::V9), change(0, Some(1)), change(1, None)]);
    assert!(is_refused(&run(&mut state, &change(1, None))));
    assert!(!format!("{state:?} {:?}", change(2, None)).contains("s3cret"));
}

#[test]
fn no_file_lifts_a_rule_for_closing_valves_and_none_sets_one_after_the_takeover() {
    let on = Demands { reason: true, second_person: true };
    let demand = |node: Option<u64>, demands| Entry::SetValveRules { node: node.map(NodeId), demands };
    let setting = |state: &State| state.settings.values.0.get("commands.second_person_to_close").cloned();
    for last in [change(1, Some(2)), Entry::RemoveNode { node: NodeId(2) }] {
        let mut state = small_cluster();
        all(&mut state, [raise_to(FeatureLevel::V9), demand(Some(1), on), change(0, Some(1)), last]);
        assert_eq!((state.valve_rules.in_force(), setting(&state).as_deref()), (on, Some("true")));
        let revision = state.settings.revision;
        all(&mut state, [demand(None, Demands::default()), demand(Some(1), on)]);
        assert_eq!((state.valve_rules.in_force(), setting(&state).as_deref()), (Demands::default(), Some("false")));
        assert_eq!(state.settings.revision, revision + 1);
    }
}
