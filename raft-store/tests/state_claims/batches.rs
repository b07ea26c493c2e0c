//! What a batch of commands promises.

use metering_model::meter::{Address, MeterId};
use plant_state::batch::NewBatch;
use plant_state::level::FeatureLevel;

use super::*;

const N: u64 = 3;

fn batch(key: &str, action: Action, interval_ms: u32) -> Entry {
    let meters = (1..=N).map(MeterId).collect();
    let (key, asked_by, selector) = (key.to_owned(), "li".to_owned(), "name=*".to_owned());
    let batch = NewBatch { meters, action, deadline: UnixMillis(1_000), key, asked_by, selector, interval_ms };
    Entry::SubmitBatch { at: AT, batch }
}

fn for_one(action: Action) -> Entry {
    match batch("one", action, 0) {
        Entry::SubmitBatch { at, batch } => {
            Entry::SubmitBatch { at, batch: NewBatch { meters: vec![MeterId(1)], ..batch } }
        }
        other => other,
    }
}

fn three_meters() -> State {
    let mut state = small_cluster();
    all(&mut state, [assign(0, N1)]);
    state
}

fn pause(at: u64, paused: bool) -> Entry {
    Entry::PauseBatch { at: UnixMillis(at), batch: C1, paused }
}

#[test]
fn one_entry_queues_a_command_for_each_meter_and_its_key_acts_once() {
    let mut state = three_meters();
    assert_eq!(run(&mut state, &batch("k", Action::ValveClose, 0)), Reply::Queued(C1));
    assert_eq!(run(&mut state, &batch("k", Action::ValveClose, 0)), Reply::Queued(C1));
    assert_eq!((state.commands.of_batch(C1).count() as u64, state.commands.next_command), (N, N));
    refused(&mut state, &batch("k", Action::ValveOpen, 0), "key k was used for command 1 already: use a new key");
    let known = state.commands.batch_of(CommandId(N)).map(|(first, batch)| (first, batch.asked_by.clone()));
    assert_eq!(known, Some((C1, "li".to_owned())));
    assert!(state.commands.batch_of(CommandId(N + 1)).is_none());
}

#[test]
fn a_meter_that_does_not_exist_refuses_the_whole_batch() {
    let mut state = three_meters();
    all(&mut state, [Entry::RemoveMeter { at: AT, name: "m3".to_owned() }]);
    refused(&mut state, &batch("k", Action::ValveClose, 0), "meter 3 does not exist");
}

#[test]
fn commands_start_one_after_the_other_and_a_pause_moves_the_rest() {
    let mut state = three_meters();
    all(&mut state, [batch("k", Action::ValveClose, 100)]);
    let starts =
        |state: &State| (1..=N).map(|id| state.commands.may_start_at(CommandId(id)).map(|at| at.0)).collect::<Vec<_>>();
    assert_eq!(starts(&state), [Some(10), Some(110), Some(210)]);
    all(&mut state, [pause(50, true)]);
    assert_eq!(starts(&state), [None, None, None]);
    all(&mut state, [pause(80, true), pause(550, false)]);
    assert_eq!(starts(&state), [Some(510), Some(610), Some(710)]);
    assert_eq!(state.commands.commands.get(&C1).unwrap().request.deadline, UnixMillis(1_500));
}

#[test]
fn a_paused_batch_does_not_expire_and_a_cancelled_one_ends_what_has_not_started() {
    let mut state = three_meters();
    all(&mut state, [batch("k", Action::ValveClose, 0), start(20, N1, 1), pause(30, true)]);
    assert_eq!(run(&mut state, &Entry::ExpireCommands { at: UnixMillis(900) }), Reply::Applied(0));
    assert_eq!(run(&mut state, &Entry::CancelBatch { at: AT, batch: C1 }), Reply::Applied(2));
    assert_eq!(*phase(&state), command::Phase::Running);
    refused(&mut state, &Entry::CancelBatch { at: AT, batch: CommandId(2) }, "batch 2 does not exist");
}

#[test]
fn a_batch_counts_the_outcomes_of_commands_that_have_left_and_leaves_a_day_after_them() {
    let mut state = three_meters();
    all(&mut state, [batch("k", Action::ValveClose, 0), Entry::CancelBatch { at: AT, batch: C1 }]);
    let forget = |at| Entry::ForgetCommands { at, commands: (1..=N).map(CommandId).collect() };
    all(&mut state, [forget(AT)]);
    let archived = state.commands.batches.get(&C1).unwrap().archived.get("cancelled").copied();
    assert_eq!(archived, Some(3));
    run(&mut state, &forget(AT.plus(KEY_WINDOW_MS + 1)));
    assert!(state.commands.batches.is_empty());
}

#[test]
fn the_last_thousand_commands_that_have_left_are_kept_for_a_replay_from_its_level_on() {
    let kept_after_1_002 = |level| {
        let mut state = State { level, ..three_meters() };
        for first in (1..=1_000).step_by(N as usize) {
            let commands = (first..first + N).map(CommandId).collect();
            let cancel = Entry::CancelBatch { at: AT, batch: CommandId(first) };
            all(&mut state, [batch(&format!("k{first}"), Action::ValveClose, 0), cancel]);
            all(&mut state, [Entry::ForgetCommands { at: AT.plus(KEY_WINDOW_MS + 1), commands }]);
        }
        assert!(state.commands.commands.is_empty() && state.commands.batches.is_empty());
        state.command_replay.commands
    };
    assert!(kept_after_1_002(FeatureLevel::V7).is_empty());
    let kept = kept_after_1_002(FeatureLevel::V8);
    assert!(kept.iter().map(|kept| kept.command.id.0).eq(3..=1_002));
    assert_eq!((kept[0].batch, kept[0].asked_by.as_str()), (Some(C1), "li"));
}

#[test]
fn what_is_not_safe_to_repeat_is_only_read_back_by_the_next_owner_or_stays_unknown() {
    let new_owner = |action| {
        let mut state = three_meters();
        all(&mut state, [for_one(action), start(20, N1, 1), assign(1, N2)]);
        let reply = run(&mut state, &start(30, N2, 2));
        (reply, phase(&state).clone())
    };
    let (reply, phase) = new_owner(Action::SetAddress(Address::MbusPrimary(77)));
    assert_eq!((reply, phase), (Reply::Done, command::Phase::Running));
    let (reply, phase) = new_owner(Action::ApplicationReset);
    assert!(matches!(reply, Reply::Refused(_)), "{reply:?}");
    assert!(matches!(phase, command::Phase::Ended { outcome: Outcome::Unknown(_), .. }), "{phase:?}");
}

#[test]
fn a_meter_that_was_seen_at_its_new_address_is_asked_there() {
    let address = Address::MbusPrimary(77);
    let mut state = three_meters();
    all(&mut state, [for_one(Action::SetAddress(address)), start(20, N1, 1)]);
    all(&mut state, [finish(1, Outcome::Verified("answers at 77".to_owned()))]);
    assert_eq!(state.registry.meters.get(&MeterId(1)).unwrap().address, address);
    let taken = state.registry.meters.values().find(|meter| meter.line == L1 && meter.id != MeterId(1)).unwrap();
    let words = format!("address {} belongs to meter {} already", taken.address, taken.name);
    let action = Action::SetAddress(taken.address);
    let again = match for_one(action) {
        Entry::SubmitBatch { at, batch } => {
            Entry::SubmitBatch { at, batch: NewBatch { key: "two".to_owned(), ..batch } }
        }
        other => other,
    };
    refused(&mut state, &again, &words);
}
