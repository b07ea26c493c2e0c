//! The machines of the cloud: wanted once, retired before they are forgotten, and decided by the present leader only.

use plant_state::access::{AccessChange, JoinToken};
use plant_state::fleet::{FleetChange, FleetRules, MACHINES_MAX};
use plant_state::{Entry, Reply, State, UnixMillis};

use super::refused;
use crate::common::{newcomer, run, small_cluster};

const AT: UnixMillis = UnixMillis(1_000);

fn entry(changes: Vec<FleetChange>) -> Entry {
    Entry::ChangeFleet { at: AT, term: None, changes }
}

fn change(state: &mut State, changes: Vec<FleetChange>) -> Reply {
    run(state, &entry(changes))
}

fn name(number: u64) -> String {
    format!("north-{number}")
}

fn launch(number: u64) -> FleetChange {
    FleetChange::Launch { name: name(number), number, by: "li".to_owned() }
}

fn retire(number: u64) -> FleetChange {
    FleetChange::Retire { name: name(number), by: String::new() }
}

fn report(code: &str) -> FleetChange {
    FleetChange::Report { name: name(1), failures: 1, fault: Some((code.to_owned(), "why".to_owned())) }
}

#[test]
fn two_who_want_a_machine_at_the_same_time_do_not_get_the_same_number() {
    let mut state = State::default();
    assert_eq!(change(&mut state, vec![launch(1), launch(2)]), Reply::Applied(2));
    refused(&mut state, &entry(vec![launch(2)]), "number 2 for a new machine is out of date");
    assert_eq!(change(&mut state, vec![retire(2), FleetChange::Forget(name(2)), launch(3)]), Reply::Applied(3));
    assert_eq!(state.fleet.machines.keys().cloned().collect::<Vec<_>>(), [name(1), name(3)]);
}

#[test]
fn a_machine_joins_under_its_own_name_and_only_while_it_is_wanted() {
    let mut state = small_cluster();
    change(&mut state, vec![launch(1), launch(2)]);
    for number in 1..=2 {
        let token = JoinToken::for_machine(&name(number), [8; 32], AT, AT.plus(1_000));
        run(&mut state, &Entry::ChangeAccess { at: AT, change: AccessChange::AddJoinToken { id: number, token } });
    }
    let admit = |name: &str, token| Entry::AdmitNode { at: AT, newcomer: newcomer(name), key: name.to_owned(), token };
    refused(&mut state, &admit("other", 1), "the token is for machine north-1, which has to be wanted still");
    assert!(matches!(run(&mut state, &admit("north-1", 1)), Reply::NodeAdded(_)));
    change(&mut state, vec![retire(2)]);
    refused(&mut state, &admit("north-2", 2), "the token is for machine north-2, which has to be wanted still");
    change(&mut state, vec![FleetChange::Forget(name(2))]);
    refused(&mut state, &admit("north-2", 2), "the token is for machine north-2, which has to be wanted still");
}

#[test]
fn a_machine_that_is_to_stay_is_not_forgotten_and_a_refused_change_undoes_those_before_it() {
    let mut state = State::default();
    change(&mut state, vec![launch(1)]);
    let before = state.clone();
    let changes = vec![launch(2), FleetChange::Forget(name(1))];
    refused(&mut state, &entry(changes), "machine north-1 is to stay: retire it first");
    assert_eq!(state, before);
}

#[test]
fn a_fault_keeps_its_beginning_while_it_lasts() {
    let mut state = State::default();
    change(&mut state, vec![launch(1), report("cloud-quota")]);
    let later = Entry::ChangeFleet { at: AT.plus(5_000), term: None, changes: vec![report("cloud-quota")] };
    run(&mut state, &later);
    let since = |state: &State| state.fleet.machines[&name(1)].fault.as_ref().map(|fault| fault.since);
    assert_eq!(since(&state), Some(AT));
    run(&mut state, &Entry::ChangeFleet { at: AT.plus(9_000), term: None, changes: vec![report("cloud-no-host")] });
    assert_eq!(since(&state), Some(AT.plus(9_000)));
}

#[test]
fn the_decision_of_an_earlier_leader_comes_too_late() {
    let mut state = State::default();
    let stale = Entry::ChangeFleet { at: AT, term: Some(99), changes: vec![launch(1)] };
    refused(&mut state, &stale, "what was decided about the fleet in term 99 is out of date");
}

#[test]
fn rules_that_cannot_be_kept_and_machines_without_end_are_refused() {
    let mut state = State::default();
    let rules = |min, max, target_percent, lines_at_once| {
        vec![FleetChange::SetRules(Some(FleetRules { min, max, target_percent, lines_at_once }))]
    };
    refused(
        &mut state,
        &entry(rules(5, 3, 70, 100)),
        "5 to 3 nodes: the least has to be 1 or more, and not above the most",
    );
    refused(&mut state, &entry(rules(3, 5, 170, 100)), "a target load of 170 %: it has to be 10 to 100");
    assert_eq!(change(&mut state, rules(3, 5, 70, 100)), Reply::Applied(1));
    let all = (1..=MACHINES_MAX as u64).map(launch).collect();
    assert_eq!(change(&mut state, all), Reply::Applied(MACHINES_MAX as u32));
    refused(
        &mut state,
        &entry(vec![launch(MACHINES_MAX as u64 + 1)]),
        "there are 200 machines already: retire one first",
    );
}
