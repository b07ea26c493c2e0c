//! The cluster takes over the nodes' profiles once, takes no side where they differ, and keeps earlier versions.

use plant_state::profiles::{EARLIER_BYTES_MAX, EARLIER_VERSIONS_MAX, ProfileChange};
use proptest::prelude::*;

use super::*;

fn change(change: ProfileChange) -> Entry {
    Entry::ChangeProfiles { at: AT, change }
}

fn offer(node: u64, texts: &[(&str, &str)]) -> Entry {
    let texts = texts.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned())).collect();
    change(ProfileChange::Offer { node: NodeId(node), texts })
}

fn add(name: &str, text: &str) -> Entry {
    change(ProfileChange::Add { name: name.to_owned(), text: text.to_owned(), by: "li".to_owned() })
}

fn remove(name: &str, has_builtin: bool) -> Entry {
    change(ProfileChange::Remove { name: name.to_owned(), has_builtin })
}

fn upgraded() -> State {
    let mut state = small_cluster();
    assert!(is_refused(&run(&mut state, &add("a", "1"))), "below level 9");
    all(&mut state, [raise_to(FeatureLevel::V9)]);
    state
}

fn texts(state: &State, node: u64) -> Vec<(&str, &str)> {
    state.profiles.texts_on(NodeId(node)).collect()
}

fn conflicts(state: &State) -> Vec<&str> {
    state.profiles.conflicts().map(|(name, _)| name.as_str()).collect()
}

#[test]
fn folders_that_differ_only_in_their_line_ends_agree_and_a_second_offer_changes_nothing() {
    let mut state = upgraded();
    all(&mut state, [offer(1, &[("a", "x\ny\n")])]);
    assert!(!state.wants_profiles_of(NodeId(1)) && state.wants_profiles_of(NodeId(2)));
    all(&mut state, [offer(2, &[("a", "x\r\ny")]), offer(1, &[("a", "other"), ("b", "new")])]);
    assert_eq!((texts(&state, 2), conflicts(&state)), (vec![("a", "x\ny\n")], vec![]));
}

#[test]
fn each_node_keeps_its_side_of_a_conflict_until_a_person_chooses() {
    let mut state = upgraded();
    all(&mut state, [offer(1, &[("a", "1"), ("b", "1")]), offer(2, &[("a", "2"), ("c", "2")])]);
    assert_eq!(conflicts(&state), ["a", "b", "c"]);
    assert_eq!([texts(&state, 1), texts(&state, 2)], [[("a", "1"), ("b", "1")], [("a", "2"), ("c", "2")]]);
    assert_eq!(run(&mut state, &add("a", "2")), Reply::Applied(2));
    all(&mut state, [add("b", "1"), remove("c", false)]);
    assert_eq!([texts(&state, 1), texts(&state, 2)], [[("a", "2"), ("b", "1")]; 2]);
    assert_eq!(conflicts(&state), [""; 0]);
}

#[test]
fn a_node_that_was_away_does_not_question_what_a_person_has_chosen_since() {
    let mut state = upgraded();
    all(&mut state, [offer(1, &[("a", "1"), ("b", "1")]), add("a", "2"), remove("b", false), add("c", "1")]);
    all(&mut state, [offer(2, &[("a", "1"), ("b", "1")])]);
    assert_eq!((texts(&state, 2), conflicts(&state)), (vec![("a", "2"), ("c", "1")], vec![]));
}

#[test]
fn a_profile_that_a_meter_names_is_removed_only_if_a_built_in_one_stands_behind_it() {
    let mut state = upgraded();
    let meter = MeterSpec { profile: Some("a".to_owned()), ..meter_spec("m1", "l1", 1) };
    all(&mut state, [add("a", "1"), meters(vec![meter])]);
    assert!(is_refused(&run(&mut state, &remove("a", false))));
    all(&mut state, [remove("a", true)]);
    assert!(is_refused(&run(&mut state, &remove("a", true))), "it is gone");
    assert_eq!(run(&mut state, &add("a", "1")), Reply::Applied(1));
}

#[test]
fn the_oldest_versions_are_forgotten_by_their_number_and_their_bytes_but_never_one_in_force() {
    let mut state = upgraded();
    (0..30).for_each(|n| all(&mut state, [add("a", &n.to_string())]));
    let numbers = Vec::from_iter(state.profiles.all["a"].versions.iter().map(|version| version.number));
    assert_eq!((numbers.len(), numbers[0]), (EARLIER_VERSIONS_MAX + 1, 10));
    (0..4).for_each(|n| all(&mut state, [add("b", &n.to_string().repeat(EARLIER_BYTES_MAX / 2))]));
    assert_eq!(state.profiles.all["b"].versions.len(), 3);
    assert_eq!(texts(&state, 1)[0], ("a", "29"));
}

fn any_change() -> impl Strategy<Value = Entry> {
    let folder = prop::collection::btree_map("[abc]", "[12]", 0..3);
    prop_oneof![
        (1..4_u64, folder).prop_map(|(node, texts)| {
            change(ProfileChange::Offer { node: NodeId(node), texts: texts.into_iter().collect() })
        }),
        ("[abc]", "[123]").prop_map(|(name, text)| add(&name, &text)),
        "[abc]".prop_map(|name| remove(&name, false)),
    ]
}

proptest! {
    #[test]
    fn nodes_differ_exactly_in_the_profiles_that_are_in_conflict(entries in prop::collection::vec(any_change(), 0..12)) {
        let mut state = upgraded();
        for entry in entries.into_iter().chain([offer(1, &[]), offer(2, &[])]) {
            run(&mut state, &entry);
            prop_assert_eq!(state.check(), Ok(()));
        }
        let text = |node, name| texts(&state, node).into_iter().find(|(known, _)| *known == name);
        let differing = Vec::from_iter(["a", "b", "c"].into_iter().filter(|name| text(1, *name) != text(2, *name)));
        prop_assert_eq!(differing, conflicts(&state));
    }
}
