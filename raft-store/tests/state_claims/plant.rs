//! By which schedule a meter is read, and since when it is due.

use std::collections::BTreeMap;

use metering_model::meter::{Address, MeterId};
use plant_state::plant::calendar::Calendar;
use plant_state::plant::duty::{CurrentDuty, ENDED_KEPT};
use plant_state::plant::{Policy, Selector};

use super::*;

fn at(millis: u64) -> UnixMillis {
    UnixMillis(millis)
}

fn label(name: &str, value: &str) -> BTreeMap<String, String> {
    BTreeMap::from([(name.to_owned(), value.to_owned())])
}

fn inheriting(name: &str, primary: u8, labels: BTreeMap<String, String>) -> MeterSpec {
    MeterSpec { schedule: MeterSchedule::Inherited, labels, ..meter_spec(name, "l1", primary) }
}

/// Two meters on one line that has a label and a schedule; both inherit theirs.
fn plant() -> State {
    let mut state = State::default();
    let schedule = Some("every 1h".parse().unwrap());
    let line = LineSpec { labels: label("station", "S1"), schedule, ..line_spec("l1", 1) };
    let meters = vec![inheriting("m1", 1, BTreeMap::new()), inheriting("m2", 2, label("station", "S2"))];
    done(&mut state, &create_cluster());
    imported(&mut state, &Entry::ImportLines { at: at(10), lines: vec![line] }, (1, 0, 0));
    imported(&mut state, &Entry::ImportMeters { at: at(20), meters }, (2, 0, 0));
    state
}

fn done(state: &mut State, entry: &Entry) {
    let reply = run(state, entry);
    assert!(!is_refused(&reply), "{entry:?}: {reply:?}");
    assert_eq!(state.check(), Ok(()), "after {entry:?}");
}

fn imported(state: &mut State, entry: &Entry, (created, updated, unchanged): (u32, u32, u32)) {
    assert_eq!(run(state, entry), Reply::Imported { created, updated, unchanged });
    assert_eq!(state.check(), Ok(()));
}

fn schedule(state: &State, meter: &str) -> (String, String) {
    let meter = state.registry.meter_named(meter).unwrap();
    let (schedule, whose) = state.plant.schedule_of(&state.registry, meter);
    (schedule.to_string(), whose.to_owned())
}

fn policy(name: &str, rank: u32, selector: &str, schedule: &str) -> Policy {
    let (selector, schedule) = (selector.parse().unwrap(), schedule.parse().unwrap());
    Policy { name: name.to_owned(), rank, selector, schedule }
}

/// Every ended duty: meter, from, until, schedule.
fn ended(state: &State) -> Vec<(u64, u64, u64, String)> {
    let ended = state.plant.duties.ended.values();
    ended.map(|d| (d.meter.0, d.since.0, d.until.0, d.schedule.schedule.to_string())).collect()
}

#[test]
fn a_meter_is_read_by_its_own_word_else_a_policy_else_its_line_else_every_quarter_of_an_hour() {
    let mut state = plant();
    assert_eq!(schedule(&state, "m1"), ("every 1h".to_owned(), "line".to_owned()));
    done(&mut state, &Entry::SetPolicy { at: at(30), policy: policy("b", 5, "station=S1", "daily 00:00") });
    done(&mut state, &Entry::SetPolicy { at: at(30), policy: policy("a", 5, "name=m*", "daily 01:00") });
    assert_eq!(schedule(&state, "m1"), ("daily 01:00".to_owned(), "a".to_owned()), "by name where ranks are alike");
    done(&mut state, &Entry::SetPolicy { at: at(31), policy: policy("b", 1, "station=S1", "daily 00:00") });
    assert_eq!(schedule(&state, "m1"), ("daily 00:00".to_owned(), "b".to_owned()), "its line's label");
    assert_eq!(schedule(&state, "m2"), ("daily 01:00".to_owned(), "a".to_owned()), "its own label goes before");
    let rules = MeterSchedule::Rules("every 5m".parse().unwrap());
    let rows = vec![MeterSpec { schedule: rules, ..meter_spec("m1", "l1", 1) }, meter_spec("m3", "l1", 3)];
    imported(&mut state, &Entry::ImportMeters { at: at(32), meters: rows }, (1, 1, 0));
    assert_eq!(schedule(&state, "m1"), ("every 5m".to_owned(), "meter".to_owned()));
    assert_eq!(schedule(&state, "m3"), ("every 15m".to_owned(), "meter".to_owned()), "the interval of its row");
    for name in ["a", "b"] {
        done(&mut state, &Entry::RemovePolicy { at: at(33), name: name.to_owned() });
    }
    imported(&mut state, &Entry::ImportLines { at: at(34), lines: vec![line_spec("l1", 1)] }, (0, 1, 0));
    assert_eq!(schedule(&state, "m2"), ("every 15m".to_owned(), "default".to_owned()));
    let gone = Entry::RemovePolicy { at: at(35), name: "a".to_owned() };
    assert_eq!(run(&mut state, &gone), Reply::Refused(Refused::missing("schedule policy", "a")));
}

#[test]
fn a_meter_behind_an_optical_head_is_due_daily_unless_a_schedule_names_it_its_line_or_its_dialect() {
    let mut state = plant();
    done(&mut state, &raise_to(FeatureLevel::V7));
    let meter = MeterSpec { address: Address::Kmp(0), ..inheriting("head", 9, BTreeMap::new()) };
    imported(&mut state, &Entry::ImportMeters { at: at(30), meters: vec![meter] }, (1, 0, 0));
    assert_eq!(schedule(&state, "head"), ("every 1h".to_owned(), "line".to_owned()));
    imported(&mut state, &Entry::ImportLines { at: at(31), lines: vec![line_spec("l1", 1)] }, (0, 1, 0));
    for (selector, expected) in
        [("name=*", "daily 00:00"), ("dialect=kmp", "every 5m"), ("line=l1", "every 5m"), ("name=head", "every 5m")]
    {
        done(&mut state, &Entry::SetPolicy { at: at(40), policy: policy("p", 0, selector, "every 5m") });
        assert_eq!(schedule(&state, "head").0, expected, "{selector}");
    }
    assert!(ended(&state).contains(&(3, 31, 40, "daily 00:00".to_owned())));
}

#[test]
fn every_change_of_what_is_due_ends_the_duty_at_its_moment_and_begins_the_next() {
    let mut state = plant();
    let line = state.registry.line_named("l1").unwrap().id;
    done(&mut state, &Entry::SetPolicy { at: at(100), policy: policy("p", 0, "station=S1", "daily 00:00") });
    assert_eq!(ended(&state), [(1, 20, 100, "every 1h".to_owned())], "m2 is not selected");
    done(&mut state, &Entry::SetPolicy { at: at(150), policy: policy("p", 3, "station=S1", "daily 00:00") });
    assert_eq!(ended(&state).len(), 1, "the same schedule is the same duty");
    let calendar = Calendar { zone: "Asia/Shanghai".to_owned(), ..Calendar::default() };
    done(&mut state, &Entry::SetCalendar { at: at(200), calendar: calendar.clone() });
    assert_eq!(ended(&state)[1..], [(1, 100, 200, "daily 00:00".to_owned())], "an interval goes by no calendar");
    assert_eq!(state.plant.duties.ended[&1].schedule.calendar, Some(Calendar::default()), "as it was then");
    done(&mut state, &Entry::SetMeterEnabled { at: at(300), name: "m2".to_owned(), enabled: false });
    done(&mut state, &Entry::SetMeterEnabled { at: at(310), name: "m2".to_owned(), enabled: false });
    done(&mut state, &Entry::SetMeterEnabled { at: at(400), name: "m2".to_owned(), enabled: true });
    assert_eq!(ended(&state)[2..], [(2, 20, 300, "every 1h".to_owned())], "what is off is not due");
    assert_eq!(state.plant.duties.current.get(&MeterId(2)), Some(&CurrentDuty { since: at(400), due: true }));
    done(&mut state, &Entry::RemoveMeter { at: at(500), name: "m1".to_owned() });
    assert_eq!(ended(&state)[3..], [(1, 200, 500, "daily 00:00".to_owned())]);
    assert_eq!(state.plant.duties.ended[&3].schedule.calendar, Some(calendar));
    assert_eq!(state.plant.duties.ended[&3].line, line);
    assert_eq!(run(&mut state, &Entry::ForgetEndedDuties { upto: 2 }), Reply::Applied(3));
    assert_eq!(state.plant.duties.ended.keys().copied().collect::<Vec<_>>(), [3]);
}

#[test]
fn a_meter_that_goes_to_another_line_is_due_there_from_then_on() {
    let mut state = plant();
    imported(&mut state, &Entry::ImportLines { at: at(30), lines: vec![line_spec("l2", 2)] }, (1, 0, 0));
    imported(&mut state, &Entry::ImportMeters { at: at(40), meters: vec![meter_spec("m1", "l2", 1)] }, (0, 1, 0));
    assert_eq!(ended(&state), [(1, 20, 40, "every 1h".to_owned())]);
    assert_eq!(state.plant.duties.ended[&0].line.0, 1);
}

#[test]
fn a_clock_that_is_behind_makes_no_duty_overlap_another() {
    let mut state = plant();
    for (moment, enabled) in [(10, false), (500, true), (300, false), (400, true)] {
        done(&mut state, &Entry::SetMeterEnabled { at: at(moment), name: "m1".to_owned(), enabled });
    }
    assert_eq!(ended(&state), [], "none of them lasted");
    assert_eq!(state.plant.duties.current.get(&MeterId(1)), Some(&CurrentDuty { since: at(500), due: true }));
}

#[test]
fn the_identity_a_meter_has_to_give_and_labels_can_be_taken_back() {
    let mut state = plant();
    let identity = Some("12345678".to_owned());
    let known = vec![MeterSpec { identity, ..inheriting("m1", 1, label("building", "7")) }];
    imported(&mut state, &Entry::ImportMeters { at: at(30), meters: known.clone() }, (0, 1, 0));
    imported(&mut state, &Entry::ImportMeters { at: at(31), meters: known }, (0, 0, 1));
    let meter = state.registry.meter_named("m1").unwrap();
    assert_eq!(meter.identity.as_deref(), Some("12345678"));
    let label = |name| state.registry.label(meter, name);
    assert_eq!((label("building"), label("station")), (Some("7"), Some("S1")));
    assert_eq!(ended(&state), [], "neither changes what is due");
    imported(&mut state, &Entry::ImportMeters { at: at(32), meters: vec![meter_spec("m1", "l1", 1)] }, (0, 1, 0));
    assert_eq!(state.registry.meter_named("m1").unwrap().identity, None);
}

#[test]
fn a_selector_is_read_as_people_write_it() {
    let selector = |text: &str| text.parse::<Selector>();
    assert_eq!(selector(" station = S1 , building=1*").unwrap().to_string(), "station=S1,building=1*");
    for text in ["", "station", "=S1", "station=", "a=1,,b=2"] {
        assert!(selector(text).unwrap_err().to_string().contains("or name=*"), "{text}");
    }
}

#[test]
fn with_nobody_to_settle_them_the_oldest_ended_duties_are_forgotten() {
    let mut state = plant();
    done(&mut state, &Entry::SetMeterEnabled { at: at(30), name: "m1".to_owned(), enabled: false });
    let one = state.plant.duties.ended[&0].clone();
    let kept = ENDED_KEPT as u64;
    state.plant.duties.ended = (0..kept).map(|number| (number, one.clone())).collect();
    state.plant.duties.next_ended = kept;
    run(&mut state, &Entry::SetMeterEnabled { at: at(40), name: "m2".to_owned(), enabled: false });
    let ended = &state.plant.duties.ended;
    assert_eq!((ended.len(), ended.contains_key(&0), ended[&kept].meter), (ENDED_KEPT, false, MeterId(2)));
}

#[test]
fn ended_duties_are_forgotten_up_to_any_number_and_no_further() {
    let mut state = plant();
    done(&mut state, &Entry::SetMeterEnabled { at: at(30), name: "m1".to_owned(), enabled: false });
    let one = state.plant.duties.ended[&0].clone();
    state.plant.duties.ended = (5..300_u64).map(|number| (number, one.clone())).collect();
    state.plant.duties.next_ended = 300;
    for upto in (0..=300).chain([u64::MAX]) {
        let mut state = state.clone();
        run(&mut state, &Entry::ForgetEndedDuties { upto });
        assert!(state.plant.duties.ended.keys().copied().eq((5..300).filter(|number| *number > upto)), "{upto}");
    }
}
