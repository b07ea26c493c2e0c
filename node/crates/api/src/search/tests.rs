use plant_state::State;
use status::testing;

use super::*;

/// m1 and m2 on l1 in garden 12, m3 on l2.
fn plant() -> State {
    let mut state = testing::cluster_of_three();
    let labels = |labels: &[(&str, &str)]| labels.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect();
    let line = state.registry.lines.get_mut(&LineId(1)).expect("it is there");
    line.spec.labels = labels(&[("community", "Garden"), ("building", "12")]);
    for (id, flat) in [(1, "301"), (2, "302"), (3, "301")] {
        let identity = Some(format!("1234567{id}"));
        state
            .registry
            .change_meter(MeterId(id), |it| (it.labels, it.identity) = ([("household", flat)].into(), identity));
    }
    state
}

fn search(text: &str) -> Search<'_> {
    Search { text, line: None, after: None, limit: 10 }
}

fn found(texts: &MeterSearch, state: &State, text: &str) -> Vec<u64> {
    let found = texts.find(&state.registry, &state.registry, &search(text), |_| true);
    found.meters.iter().map(|meter| meter.0).collect()
}

#[test]
fn a_meter_is_found_by_name_address_number_line_and_place() {
    let (texts, state) = (MeterSearch::default(), plant());
    let found = |text| found(&texts, &state, text);
    assert_eq!((found("M2"), found("l1 2"), found("5672"), found("l2")), (vec![2], vec![2], vec![2], vec![3]));
    assert_eq!((found("garden 12 301"), found("301"), found("12")), (vec![1], vec![1, 3], vec![1, 2]));
    assert_eq!((found("garden 13"), found(""), found(" , ")), (vec![], vec![], vec![]));
}

#[test]
fn what_was_changed_added_or_removed_is_found_as_it_is_now() {
    let (texts, mut state) = (MeterSearch::default(), plant());
    assert_eq!(found(&texts, &state, "garden"), [1, 2]);
    state.registry.lines.get_mut(&LineId(1)).expect("it is there").spec.labels.clear();
    state.registry.change_meter(MeterId(3), |moved| moved.labels = [("community", "Garden")].into());
    state.registry.remove_meter(MeterId(2));
    assert_eq!((found(&texts, &state, "garden"), found(&texts, &state, "m2")), (vec![3], vec![]));
}

#[test]
fn a_label_of_the_meter_hides_that_of_its_line() {
    let (texts, mut state) = (MeterSearch::default(), plant());
    state.registry.change_meter(MeterId(1), |meter| meter.labels = [("building", "14")].into());
    assert_eq!((found(&texts, &state, "garden 12"), found(&texts, &state, "garden 14")), (vec![2], vec![1]));
}

#[test]
fn nobody_finds_a_meter_outside_his_area_though_all_share_the_texts() {
    let (texts, state) = (MeterSearch::default(), plant());
    assert_eq!(found(&texts, &state, "301"), [1, 3]);
    let part = state.registry.part(&"line=l2".parse().expect("a selector"));
    let ids = |text| texts.find(&state.registry, &part, &search(text), |_| true).meters;
    assert_eq!((ids("301"), ids("m1"), ids("garden")), (vec![MeterId(3)], vec![], vec![]));
}

#[test]
fn the_meter_called_exactly_so_comes_first_and_pages_neither_repeat_nor_skip() {
    let (texts, mut state) = (MeterSearch::default(), testing::cluster_of_three());
    let rows = (1..=20).map(|n| testing::meter(&format!("x{n}"), "l3", n)).collect();
    let at = plant_state::UnixMillis(4_000);
    testing::applied(&mut state, vec![plant_state::Entry::ImportMeters { at, meters: rows }]);
    let (mut names, mut after) = (Vec::new(), None);
    loop {
        let page = Search { text: "x2", line: None, after, limit: 1 };
        let page = texts.find(&state.registry, &state.registry, &page, |_| true);
        names.extend(page.meters.iter().filter_map(|id| Some(state.registry.meters.get(id)?.name.clone())));
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    assert_eq!(names, ["x2", "x20"]);
    let only = Search { line: Some(LineId(1)), ..search("x2") };
    assert_eq!(texts.find(&state.registry, &state.registry, &only, |_| true), Found::default());
}

#[test]
fn after_a_change_only_the_texts_beside_it_are_written_anew() {
    const METERS: u64 = 10_000;
    let mut registry = plant().registry;
    let first = registry.meter(MeterId(1)).expect("it is there").clone();
    let meter = |id| (MeterId(id), Arc::new(Meter { id: MeterId(id), name: format!("W{id:07}"), ..first.clone() }));
    registry.meters = (1..=METERS).map(meter).collect();
    let texts = MeterSearch::default();
    let before = texts.index(&registry);
    assert!(Arc::ptr_eq(&before, &texts.index(&registry)), "nothing has changed");
    registry.meters.remove(&MeterId(METERS));
    let after = texts.index(&registry);
    assert_eq!(after.meter_texts.shared_with(&before.meter_texts), METERS as usize / 1_024);
    assert_eq!(texts.find(&registry, &registry, &search("w0010000"), |_| true), Found::default());
}
