//! Alarms: they open once, end once, are told once to each channel, and there are never too many.

use std::collections::BTreeMap;

use plant_state::alarms::{
    AlarmChange, ENDED_KEPT_MS, ENDED_MAX, EVENTS_MAX, EventKind, OPEN_MAX, Severity, Silence, Trouble,
};
use plant_state::{Entry, Reply, State, UnixMillis};
use proptest::prelude::*;

use crate::common::{is_refused, run};

const AT: UnixMillis = UnixMillis(1_000);

fn trouble(line: u64, severity: Severity) -> Trouble {
    let thing = BTreeMap::from([("line".to_owned(), format!("l{line}"))]);
    Trouble {
        code: "line-silent".to_owned(),
        parameters: thing.clone(),
        thing,
        severity,
        what: format!("line l{line} is silent"),
        remedy: "repair it".to_owned(),
        since: AT,
        lines: Vec::new(),
        place: BTreeMap::from([("station".to_owned(), "S1".to_owned())]),
    }
}

fn open(line: u64) -> AlarmChange {
    AlarmChange::Open { trouble: trouble(line, Severity::Warning), is_told: true }
}

fn end(number: u64) -> AlarmChange {
    AlarmChange::End { number, part_of: String::new() }
}

fn channel(name: &str) -> AlarmChange {
    AlarmChange::AddChannel(name.to_owned())
}

fn sent(name: &str, upto: u64) -> AlarmChange {
    AlarmChange::Sent { channel: name.to_owned(), upto }
}

fn change_at(state: &mut State, at: UnixMillis, changes: Vec<AlarmChange>) -> Reply {
    run(state, &Entry::ChangeAlarms { at, term: None, changes })
}

fn change(state: &mut State, changes: Vec<AlarmChange>) -> Reply {
    change_at(state, AT, changes)
}

fn events(state: &State) -> Vec<(u64, EventKind)> {
    state.alarms.events.iter().map(|(number, event)| (*number, event.kind)).collect()
}

#[test]
fn an_alarm_that_is_open_does_not_open_again_and_an_ended_one_does_under_a_new_number() {
    let mut state = State::default();
    assert_eq!(change(&mut state, vec![open(1), open(1)]), Reply::Applied(1));
    assert_eq!(change(&mut state, vec![end(1), end(1)]), Reply::Applied(1));
    assert_eq!(change(&mut state, vec![open(1)]), Reply::Applied(1));
    let ended: Vec<_> = state.alarms.alarms.iter().map(|(number, alarm)| (*number, alarm.end.is_some())).collect();
    assert_eq!(ended, [(1, true), (2, false)]);
}

#[test]
fn an_event_stays_until_every_channel_has_told_it_and_its_number_never_comes_again() {
    let mut state = State::default();
    change(&mut state, vec![channel("webhook"), channel("email"), open(1), open(2)]);
    assert_eq!(events(&state), [(1, EventKind::Opened), (2, EventKind::Opened)]);
    change(&mut state, vec![sent("webhook", 2)]);
    assert_eq!(events(&state).len(), 2);
    change(&mut state, vec![sent("email", 1), sent("webhook", 1)]);
    assert_eq!(events(&state), [(2, EventKind::Opened)]);
    change(&mut state, vec![sent("email", 2), end(1)]);
    assert_eq!(events(&state), [(3, EventKind::Ended)]);
}

#[test]
fn a_new_channel_is_told_only_what_happens_from_then_on() {
    let mut state = State::default();
    change(&mut state, vec![channel("webhook"), open(1), channel("mqtt")]);
    assert_eq!((state.alarms.channels.get("webhook"), state.alarms.channels.get("mqtt")), (Some(&0), Some(&1)));
}

#[test]
fn an_alarm_becomes_worse_but_not_better_while_it_is_open() {
    let mut state = State::default();
    let update = |severity| AlarmChange::Update { number: 1, trouble: trouble(1, severity) };
    change(&mut state, vec![channel("webhook"), open(1), update(Severity::Critical), update(Severity::Warning)]);
    assert_eq!(events(&state), [(1, EventKind::Opened), (2, EventKind::Worse)]);
    assert_eq!(state.alarms.alarms.get(&1).map(|alarm| alarm.trouble.severity), Some(Severity::Critical));
}

#[test]
fn of_a_silenced_alarm_nothing_is_told_until_its_opening_is() {
    let mut state = State::default();
    let silenced = AlarmChange::Open { trouble: trouble(1, Severity::Warning), is_told: false };
    let acknowledge = |number| AlarmChange::Acknowledge { number, by: "li".to_owned(), note: String::new() };
    change(&mut state, vec![channel("webhook"), silenced, acknowledge(1)]);
    assert_eq!(events(&state), []);
    change(&mut state, vec![AlarmChange::Tell { number: 1 }, AlarmChange::Tell { number: 1 }, end(1)]);
    assert_eq!(events(&state), [(1, EventKind::Opened), (2, EventKind::Ended)]);
    assert!(is_refused(&change(&mut state, vec![acknowledge(1)])), "it has ended");
    assert!(is_refused(&change(&mut state, vec![acknowledge(7)])), "there is none");
}

#[test]
fn a_silence_covers_its_code_and_place_until_it_ends() {
    let mut state = State::default();
    let silence = |code: &str, selector: &str| Silence {
        code: code.to_owned(),
        selector: Some(selector.parse().unwrap()),
        until: AT.plus(100),
        reason: String::new(),
        by: "li".to_owned(),
        made_at: AT,
    };
    let silenced = |state: &State, at| state.alarms.silenced_until(&trouble(1, Severity::Warning), at);
    for (code, selector, covers) in [
        ("", "station=S1", true),
        ("line-silent", "line=l1", true),
        ("node-dead", "station=S1", false),
        ("", "station=S2", false),
        ("", "building=1", false),
    ] {
        let mut state = state.clone();
        change(&mut state, vec![AlarmChange::AddSilence(silence(code, selector))]);
        assert_eq!(silenced(&state, AT).is_some(), covers, "{code} {selector}");
    }
    change(&mut state, vec![AlarmChange::AddSilence(silence("", "station=S1"))]);
    assert_eq!((silenced(&state, AT.plus(99)), silenced(&state, AT.plus(100))), (Some(AT.plus(100)), None));
    change_at(&mut state, AT.plus(100), Vec::new());
    assert!(state.alarms.silences.is_empty());
    assert!(is_refused(&change(&mut state, vec![AlarmChange::RemoveSilence(1)])));
}

#[test]
fn what_a_leader_found_in_an_earlier_term_is_refused() {
    let mut state = State::default();
    let entry = Entry::ChangeAlarms { at: AT, term: Some(99), changes: vec![open(1)] };
    assert!(is_refused(&run(&mut state, &entry)) && state == State::default());
}

#[test]
fn there_are_never_more_than_the_limits() {
    let mut state = State::default();
    let opened = (0..OPEN_MAX as u64 + 5).map(open);
    change(&mut state, [channel("webhook")].into_iter().chain(opened).collect());
    assert_eq!((state.alarms.open().count(), state.check()), (OPEN_MAX, Ok(())));
    change(&mut state, (1..=OPEN_MAX as u64).map(end).collect());
    change(&mut state, (0..OPEN_MAX as u64).map(open).collect());
    change(&mut state, (OPEN_MAX as u64 + 1..=2 * OPEN_MAX as u64).map(end).collect());
    assert_eq!((state.alarms.alarms.len(), state.alarms.events.len()), (ENDED_MAX, EVENTS_MAX));
    // The oldest have given way.
    assert!(state.alarms.alarms.keys().min().is_some_and(|first| *first == OPEN_MAX as u64 + 1));
    change_at(&mut state, AT.plus(ENDED_KEPT_MS + 1), Vec::new());
    assert!(state.alarms.alarms.is_empty() && state.alarms.events.is_empty());
}

fn any_change() -> impl Strategy<Value = AlarmChange> {
    prop_oneof![
        (0..4_u64, any::<bool>())
            .prop_map(|(line, is_told)| { AlarmChange::Open { trouble: trouble(line, Severity::Warning), is_told } }),
        (0..9_u64, 0..4_u64)
            .prop_map(|(number, line)| AlarmChange::Update { number, trouble: trouble(line, Severity::Critical) }),
        (0..9_u64).prop_map(|number| AlarmChange::Tell { number }),
        (0..9_u64).prop_map(end),
        Just(channel("webhook")),
        (0..20_u64).prop_map(|upto| sent("webhook", upto)),
    ]
}

proptest! {
    /// As a leader does: it tells the next event, and then says so, or forgets to.
    #[test]
    fn a_receiver_that_drops_repetitions_knows_exactly_the_open_alarms_that_were_told(
        steps in proptest::collection::vec((any_change(), any::<bool>()), 1..60)
    ) {
        let (mut state, mut seen, mut known) = (State::default(), 0, BTreeMap::new());
        change(&mut state, vec![channel("webhook")]);
        for (step, is_noted) in steps {
            let step = if let AlarmChange::Sent { .. } = step { channel("webhook") } else { step };
            change(&mut state, vec![step]);
            prop_assert_eq!(state.check(), Ok(()));
            for (number, event) in &state.alarms.events {
                if *number > seen {
                    seen = *number;
                    known.insert(event.number, event.kind != EventKind::Ended);
                }
            }
            if is_noted {
                change(&mut state, vec![sent("webhook", seen)]);
            }
        }
        let open: Vec<u64> = state.alarms.open().filter(|(_, alarm)| alarm.is_told).map(|(number, _)| number).collect();
        let known: Vec<u64> = known.into_iter().filter(|(_, is_open)| *is_open).map(|(number, _)| number).collect();
        prop_assert_eq!(open, known);
    }
}
