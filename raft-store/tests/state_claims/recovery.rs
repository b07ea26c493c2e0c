//! Feature levels, and states that may be older than their database.

use plant_state::level::FeatureLevel;
use plant_state::record::Act;
use plant_state::recovery::{Held, LastIds, RecoveryChange};
use proptest::prelude::*;
use raft_store::codec::{decode_state, encode_state};

use super::*;
use crate::common::{self, run_all, steps};

fn raise(state: &State) -> Entry {
    Entry::RaiseLevel { level: FeatureLevel::V3, nodes: state.membership.members.keys().copied().collect() }
}

const fn change(change: RecoveryChange) -> Entry {
    Entry::ChangeRecovery { at: AT, term: 1, change }
}

/// With one open valve command.
fn after_a_cold_start() -> State {
    let mut state = small_cluster();
    let (raise, verified) = (raise(&state), change(RecoveryChange::Verified { generation: 0 }));
    all(&mut state, [raise, verified, submit(AT, "old", Action::ValveClose), change(RecoveryChange::ColdStart)]);
    state
}

#[test]
fn new_entries_and_the_new_state_version_wait_until_every_member_has_the_level() {
    let mut state = small_cluster();
    let version = |state: &State| encode_state(state).unwrap()[6];
    let words = "this change needs feature level 3, and the cluster is at level 2: upgrade or remove the older nodes, and unset \
                 node.max_feature_level";
    refused(&mut state, &change(RecoveryChange::Verified { generation: 1 }), words);
    let partial = Entry::RaiseLevel { level: FeatureLevel::V3, nodes: vec![N1] };
    refused(&mut state, &partial, "the list of nodes that read feature level 3 is out of date");
    assert!(version(&state) <= 5);
    let entries =
        [raise(&state), Entry::RaiseLevel { level: FeatureLevel::LOWEST, nodes: (1..9).map(NodeId).collect() }];
    all(&mut state, entries);
    assert_eq!((state.level, version(&state)), (FeatureLevel::V3, 6), "the level never falls");
}

#[test]
fn an_unverified_state_holds_old_commands_and_new_ids_until_it_is_verified() {
    let mut state = after_a_cold_start();
    let held = |state: &State| [start(10, N1, 1), lines(Vec::new()), assign(0, N1)].map(|entry| state.holds(&entry));
    assert_eq!(held(&state), [Some(Held::OldCommand), Some(Held::NewId), None]);
    all(&mut state, [change(RecoveryChange::Verified { generation: 0 })]);
    assert_eq!((held(&state), phase(&state)), ([None; 3], &command::Phase::Queued));
}

#[test]
fn an_unverified_state_skips_command_ids_even_if_an_earlier_restore_has_lifted_them() {
    let mut state = after_a_cold_start();
    let ids = LastIds { command: 1_000_000, ..LastIds::default() };
    let restored = [RecoveryChange::Advance { ids, renumber_acts_from: 0 }, RecoveryChange::Verified { generation: 1 }];
    all(&mut state, restored.map(change));
    all(&mut state, [change(RecoveryChange::ColdStart)]);
    let later = state.membership.created_at.plus(500);
    assert_eq!(run(&mut state, &submit(later, "new", Action::ValveOpen)), Reply::Queued(CommandId(1_000_501)));
}

#[test]
fn a_database_that_is_ahead_ends_the_old_commands_and_spares_those_submitted_since() {
    let mut state = after_a_cold_start();
    let later = state.membership.created_at.plus(500);
    assert_eq!(run(&mut state, &submit(later, "new", Action::ValveOpen)), Reply::Queued(CommandId(502)));
    let ids = LastIds { command: 40, ..LastIds::default() };
    all(
        &mut state,
        [change(RecoveryChange::ColdStart), change(RecoveryChange::Advance { ids, renumber_acts_from: 0 })],
    );
    assert!(matches!(phase(&state), command::Phase::Ended { outcome: Outcome::Unknown(_), .. }));
    assert!(state.commands.commands[&CommandId(502)].is_open());
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..common::cases(128) })]

    /// `newer` stands for the database.
    #[test]
    fn any_earlier_state_is_restored_soundly_and_gives_no_id_to_another_meter(steps in steps(0..80), saved in 0..80_usize) {
        let (mut state, mut newer) = (small_cluster(), small_cluster());
        run_all(&mut state, &steps[..saved.min(steps.len())]);
        run_all(&mut newer, &steps);
        let older = state.clone();
        let node = state.restore(AT, 100, None, newcomer("new"), Act::default());
        let lines = newer.registry.lines.values().map(|line| (line.id, line.spec.clone())).collect();
        let meters = newer.registry.meters.values().map(|meter| (meter.id, newer.registry.meter_spec(&meter.name).unwrap())).collect();
        let advance = change(RecoveryChange::Advance { ids: newer.last_ids(), renumber_acts_from: 0 });
        for entry in [Entry::AdoptLines { at: AT, lines }, Entry::AdoptMeters { at: AT, meters }, advance].iter().cycle().take(6) {
            prop_assert!(!is_refused(&run(&mut state, entry)));
            prop_assert_eq!(state.check(), Ok(()));
        }
        prop_assert!(!newer.membership.members.contains_key(&node) && state.commands.open.is_empty());
        prop_assert_eq!(state.last_ids().max(newer.last_ids()), state.last_ids());
        for (id, meter) in state.registry.meters.iter() {
            let known = older.registry.meter(id).or(newer.registry.meter(id));
            prop_assert_eq!(known.map(|known| &known.name), Some(&meter.name));
        }
        prop_assert_eq!(decode_state(&encode_state(&state).unwrap()).unwrap(), state);
    }
}
