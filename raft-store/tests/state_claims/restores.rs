//! Ids and numbers after restores.

use std::collections::BTreeSet;

use plant_state::inventory::InventoryChange;
use plant_state::level::FeatureLevel;
use plant_state::numbering::run_delay;
use plant_state::record::Act;
use plant_state::recovery::{LastIds, RecoveryChange};
use plant_state::{Entry, State, UnixMillis};
use proptest::prelude::*;

use crate::common::{self, newcomer, run, small_cluster};

const NOW: UnixMillis = UnixMillis(1_800_000_000_000);

fn by_kind(ids: LastIds) -> [u64; 7] {
    let LastIds { node, line, meter, command, act, alarm, alarm_event } = ids;
    [node, line, meter, command, act, alarm, alarm_event]
}

fn advance(state: &mut State, at: UnixMillis, ids: LastIds) {
    let change = RecoveryChange::Advance { ids, renumber_acts_from: u64::MAX };
    run(state, &Entry::ChangeRecovery { at, term: 1, change });
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..common::cases(128) })]

    /// Each life restores some backup without a database, gives ids at the highest pace, and takes a backup.
    #[test]
    fn no_id_or_run_number_is_given_twice_whichever_backups_are_restored(
        lives in prop::collection::vec((0_usize..40, 0_u64..4, 2_u64..1_500), 1..12),
    ) {
        let mut backups = vec![(NOW, State { level: FeatureLevel::NEWEST, ..small_cluster() })];
        let mut highest = by_kind(small_cluster().last_ids());
        let mut runs = BTreeSet::new();
        let mut now = NOW;
        for (backup, drafts, life_ms) in lives {
            let (saved_at, mut state) = backups[backup % backups.len()].clone();
            state.assume_lost_history(saved_at, now);
            let node = state.restore(now, 100, None, newcomer("new"), Act::default());
            prop_assert!(node.0 > highest[0]);
            let skipped = state.restores.lost_time(now).last_ids(state.last_ids());
            advance(&mut state, now, LastIds { line: skipped.line, meter: skipped.meter, ..LastIds::default() });
            let first = by_kind(state.last_ids());
            prop_assert!(first.iter().zip(highest).all(|(first, highest)| *first >= highest), "{first:?} after {highest:?}");

            let [node, line, meter, command, act, alarm, alarm_event] = first;
            let (few, many) = (life_ms - 2, (life_ms - 2) * 1_000);
            let given = LastIds {
                node: node + few,
                line: line + many,
                meter: meter + many,
                command: command + many,
                act: act + many,
                alarm: alarm + few,
                alarm_event: alarm_event + many,
            };
            advance(&mut state, now, given);
            highest = by_kind(state.last_ids());
            prop_assert_eq!(highest, by_kind(given));
            now = now.plus(life_ms);
            for _ in 0..drafts {
                run(&mut state, &Entry::ChangeInventory { term: None, change: InventoryChange::NumberRun { above: 0 } });
                // A backup may be taken while the draft waits for its number.
                backups.push((now, state.clone()));
                now = now.plus(u64::try_from(run_delay(state.inventory.last_run, now).as_millis())?);
                prop_assert!(runs.insert(state.inventory.last_run));
            }
            backups.push((now, state));
        }
    }
}
