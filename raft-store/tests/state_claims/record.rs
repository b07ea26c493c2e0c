//! The record of what users do.

use message_codes::Message;
use message_codes::coded;
use plant_state::level::FeatureLevel;
use plant_state::record::{Act, RecordedAct, WAITING_MAX};
use plant_state::{Entry, Reply, State, UnixMillis};

use crate::common::{is_refused, run, small_cluster};

const AT: UnixMillis = UnixMillis(1_000);

fn act() -> Act {
    Act { by: "li".to_owned(), what: Message::uncoded("something"), ..Act::default() }
}

fn recorded(state: &mut State, entry: Entry) -> Reply {
    run(state, &Entry::Recorded { at: AT, act: act(), entry: Box::new(entry) })
}

#[test]
fn what_a_user_does_and_what_he_is_refused_is_recorded_with_the_result() {
    let mut state = small_cluster();
    let enable = |name: &str| Entry::SetMeterEnabled { at: AT, name: name.to_owned(), enabled: false };
    assert_eq!(recorded(&mut state, enable("m1")), Reply::Done);
    assert!(is_refused(&recorded(&mut state, enable("m99"))));
    let results: Vec<_> = state.record.acts.values().map(|act| (act.is_done, act.result.text.as_str())).collect();
    assert_eq!(results, [(true, ""), (false, "meter m99 does not exist")]);
    assert_eq!(run(&mut state, &Entry::ForgetActs { upto: 1 }), Reply::Applied(1));
    assert_eq!(state.record.acts.keys().copied().collect::<Vec<_>>(), [2]);
}

#[test]
fn nothing_is_changed_that_could_not_be_recorded() {
    let mut state = small_cluster();
    let refusal = RecordedAct { at: AT, act: act(), is_done: false, result: Message::default(), times: 1 };
    run(&mut state, &Entry::RecordActs { acts: vec![refusal; WAITING_MAX] });
    let before = state.clone();
    let refused = recorded(&mut state, Entry::RemoveMeter { at: AT, name: "m1".to_owned() });
    assert!(is_refused(&refused) && state == before, "{refused:?}");
}

#[test]
fn codes_are_recorded_from_the_level_on_whose_state_has_bytes_for_them() {
    let what = coded!(act::MeterRemoved { meter: "m99" });
    let removal = Box::new(Entry::RemoveMeter { at: AT, name: "m99".to_owned() });
    let entry = Entry::Recorded { at: AT, act: Act { what, ..act() }, entry: removal };
    assert!(FeatureLevel::V5.admit(&entry).is_err());
    for (level, codes) in [(FeatureLevel::V5, ["", ""]), (FeatureLevel::V6, ["meter-removed", "not-found"])] {
        let mut state = State { level, ..small_cluster() };
        run(&mut state, &level.fit(entry.clone()));
        let read = raft_store::codec::decode_state(&raft_store::codec::encode_state(&state).unwrap()).unwrap();
        assert_eq!(read.record, state.record);
        assert_eq!(read.record.acts.get(&1).unwrap().texts().map(|text| text.code.as_str()), codes);
    }
}
