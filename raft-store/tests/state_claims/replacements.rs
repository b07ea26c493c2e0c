//! A valve ends where its newest command puts it.

use plant_state::batch::NewBatch;
use plant_state::recovery::Unverified;
use proptest::collection::vec;
use proptest::prelude::*;
use raft_store::codec::{decode_state, encode_state};

use super::*;

fn new_batch(key: usize, meters: &[u64], action: Action) -> NewBatch {
    NewBatch {
        meters: meters.iter().copied().map(MeterId).collect(),
        action,
        deadline: UnixMillis(1_000),
        key: key.to_string(),
        asked_by: "li".to_owned(),
        selector: String::new(),
        interval_ms: 100,
    }
}

fn order(key: usize, meters: &[u64], action: Action) -> Entry {
    Entry::SubmitBatch { at: AT, batch: new_batch(key, meters, action) }
}

fn plant(level: FeatureLevel) -> State {
    let mut state = State { level, ..small_cluster() };
    all(&mut state, [assign(0, N1)]);
    state
}

fn outcomes(state: &State) -> Vec<Option<Outcome>> {
    let outcome = |command: &command::Command| match &command.phase {
        command::Phase::Ended { outcome, .. } => Some(outcome.clone()),
        _ => None,
    };
    state.commands.commands.values().map(outcome).collect()
}

#[test]
fn a_valve_command_replaces_paced_paused_and_unapproved_ones_of_its_meters_and_counts_them_once() {
    let mut state = plant(FeatureLevel::NEWEST);
    let unapproved = Entry::SubmitPausedBatch { at: AT, batch: new_batch(2, &[3], Action::ValvePercent(40)) };
    let pause = Entry::PauseBatch { at: AT, batch: C1, paused: true };
    all(&mut state, [order(1, &[1, 2], Action::ValveClose), pause, unapproved, order(3, &[2], Action::ReadNow)]);
    let open = order(4, &[2, 3], Action::ValveOpen);
    all(&mut state, [open.clone(), open]);
    let replaced = |newer| Some(Outcome::Replaced(CommandId(newer)));
    assert_eq!(outcomes(&state), [None, replaced(5), replaced(6), None, None, None]);
    assert_eq!(state.commands.replaced_by_batch(CommandId(5)), 2);
}

#[test]
fn a_retry_of_an_older_command_replaces_no_newer_one() {
    let mut state = plant(FeatureLevel::NEWEST);
    let close = order(1, &[1], Action::ValveClose);
    all(&mut state, [close.clone(), order(2, &[1], Action::ValveOpen), close]);
    assert_eq!(outcomes(&state), [Some(Outcome::Replaced(CommandId(2))), None]);
}

#[test]
fn a_running_command_may_finish_after_a_newer_one_came_but_no_next_owner_starts_it() {
    let mut state = plant(FeatureLevel::NEWEST);
    all(&mut state, [order(1, &[1], Action::ValveClose), start(20, N1, 1), order(2, &[1], Action::ValveOpen)]);
    assert_eq!(decode_state(&encode_state(&state).unwrap()).unwrap(), state);
    all(&mut state.clone(), [finish(1, Outcome::Verified("closed".to_owned()))]);
    all(&mut state, [assign(1, N2)]);
    assert!(is_refused(&run(&mut state, &start(30, N2, 2))));
    assert_eq!(outcomes(&state), [Some(Outcome::replaced_while_running(CommandId(2))), None]);
}

#[test]
fn a_replaced_command_of_a_state_that_may_be_an_old_copy_is_not_said_to_be_unsent() {
    let mut state = plant(FeatureLevel::NEWEST);
    all(&mut state, [order(1, &[1], Action::ValveClose)]);
    state.recovery.unverified = Some(Unverified { from_index: 1, last_command: 1, is_restored: false });
    all(&mut state, [order(2, &[1], Action::ValveOpen)]);
    let newer = CommandId(state.commands.next_command);
    assert_eq!(outcomes(&state), [Some(Outcome::replaced_while_running(newer)), None]);
}

#[test]
fn entries_of_the_last_release_apply_as_they_did_and_the_new_level_replaces_what_they_left() {
    let mut state = plant(FeatureLevel::V8);
    all(&mut state, [order(1, &[1, 2], Action::ValveClose), order(2, &[2], Action::ValveOpen)]);
    assert_eq!(outcomes(&state), [None, None, None]);
    all(&mut state, [raise_to(FeatureLevel::V9)]);
    assert_eq!(outcomes(&state), [None, Some(Outcome::Replaced(CommandId(3))), None]);
}

#[test]
fn only_the_queued_commands_of_an_old_and_paused_batch_expire_by_their_age() {
    let mut state = plant(FeatureLevel::NEWEST);
    let pause = Entry::PauseBatch { at: AT, batch: C1, paused: true };
    all(
        &mut state,
        [order(1, &[1, 2], Action::ValveClose), start(20, N1, 1), pause, order(2, &[3], Action::ValveClose)],
    );
    let expire = |asked_before| Entry::ExpirePaused { at: UnixMillis(500), asked_before };
    assert_eq!(run(&mut state, &expire(AT)), Reply::Applied(0));
    all(&mut state, [expire(AT.plus(1))]);
    assert_eq!(outcomes(&state), [None, Some(Outcome::Expired), None]);
}

/// An entry by its kind, about the commands and meters that `number` chooses.
fn step(key: usize, kind: u8, number: u64) -> Entry {
    let command = CommandId(number);
    let meters = Vec::from_iter((1..=3).filter(|meter| (number % 7 + 1) & (1 << (meter - 1)) != 0));
    match kind {
        0 => order(key, &meters, Action::ValveClose),
        1 => order(key, &meters, Action::ValveOpen),
        2 => Entry::SubmitPausedBatch { at: AT, batch: new_batch(key, &meters, Action::ValvePercent(0)) },
        3 => Entry::PauseBatch { at: AT, batch: command, paused: key.is_multiple_of(2) },
        4 => Entry::CancelCommand { at: AT, command },
        5 => Entry::FinishCommand { at: AT, command, epoch: Epoch(1), outcome: Outcome::Acknowledged },
        6 => Entry::ForgetCommands { at: AT.plus(KEY_WINDOW_MS + 1), commands: vec![command] },
        _ => Entry::StartCommand { at: AT, command, node: N1, epoch: Epoch(1) },
    }
}

proptest! {
    #![proptest_config(crate::common::cases(256))]

    #[test]
    fn only_the_newest_valve_command_of_a_meter_ever_starts(steps in vec((0..12_u8, 1..10_u64), 0..50)) {
        let mut state = plant(FeatureLevel::NEWEST);
        let mut newest = std::collections::BTreeMap::new();
        for (key, (kind, number)) in steps.into_iter().enumerate() {
            let entry = step(key, kind, number);
            match (&entry, run(&mut state, &entry)) {
                (_, Reply::Queued(first)) => {
                    newest.extend(state.commands.of_batch(first).map(|it| (it.request.meter, it.id)));
                }
                (Entry::StartCommand { command, .. }, Reply::Done) => {
                    prop_assert!(newest.values().any(|id| id == command), "{entry:?}");
                }
                _ => {}
            }
            prop_assert_eq!(state.check(), Ok(()));
        }
    }
}
