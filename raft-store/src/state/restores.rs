//! What is in doubt after the cluster or its database went back in time, until a person has decided (docs/operate/backup.md).

use std::time::Duration;

use super::level::FeatureLevel;
use super::{State, UnixMillis};
use crate::planted::Bug;

/// 2026-01-01. After a restore, the numbers of runs continue from the seconds since then.
const RUN_EPOCH: UnixMillis = UnixMillis(1_767_225_600_000);
/// Numbers that a restore leaves out if the clock is behind the runs that it knows.
const SKIPPED_RUNS: u64 = 1_000_000;
/// A run number that is further ahead of the clock comes from a wrong clock, and is not waited for.
const RUN_DELAY_MAX: Duration = Duration::from_secs(30);

/// The part of the state about restores.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Restores {
    /// The last restore or recovery of the cluster.
    pub last: Option<Restore>,
    /// Which links to residents' pages work.
    pub links: Links,
}

/// A restore of a backup, or a recovery. Nothing tells what happened between its two moments.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Restore {
    /// The state is of this moment; 0: unknown.
    pub saved_at: UnixMillis,
    /// When it was restored.
    pub at: UnixMillis,
    /// Runs up to this number were drafted before, and may have been issued since.
    pub last_old_run: u64,
    /// An administrator has taken note of it.
    pub is_acknowledged: bool,
    /// A run has been issued since.
    pub has_issued: bool,
    /// A message has been sent to a resident since.
    pub has_mailed: bool,
}

/// Each link belongs to a series, which is part of its hash. A revocation that a restore has lost can concern any link from before, so
/// the restore suspends all series and begins a new one.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Links {
    /// That of new links: when it began, or 0 for the first.
    pub series: u64,
    /// Earlier ones whose links work.
    pub kept: Vec<u64>,
    /// Earlier ones that wait for a person's decision.
    pub suspended: Vec<u64>,
}

impl Links {
    /// The series whose links work.
    pub fn valid(&self) -> impl Iterator<Item = u64> {
        std::iter::once(self.series).chain(self.kept.iter().copied())
    }

    /// Whether older links wait for a person's decision.
    pub const fn are_suspended(&self) -> bool {
        !self.suspended.is_empty()
    }

    pub(super) fn suspend(&mut self, at: UnixMillis) {
        self.suspended.append(&mut self.kept);
        self.suspended.push(self.series);
        self.series = at.0.max(self.series.saturating_add(1));
    }

    pub(super) fn decide(&mut self, keeps: bool) {
        let suspended = std::mem::take(&mut self.suspended);
        if keeps {
            self.kept.extend(suspended);
        }
    }
}

impl Restores {
    /// The restore that the status reports.
    pub fn unacknowledged(&self) -> Option<&Restore> {
        self.last.as_ref().filter(|restore| !restore.is_acknowledged)
    }

    /// The restore that may have lost an issued run for days from `begin` on. The first issue after it is told so in any case.
    pub fn hiding_runs(&self, begin: UnixMillis) -> Option<&Restore> {
        self.last.as_ref().filter(|restore| begin < restore.at && !(restore.is_acknowledged && restore.has_issued))
    }

    /// The same for a mailing about days from `begin` on.
    pub fn hiding_mail(&self, begin: UnixMillis) -> Option<&Restore> {
        self.last.as_ref().filter(|restore| begin < restore.at && !(restore.is_acknowledged && restore.has_mailed))
    }

    pub(super) fn update(&mut self, change: impl FnOnce(&mut Restore)) {
        if let Some(restore) = &mut self.last {
            change(restore);
        }
    }
}

impl State {
    /// Takes it that the cluster went on after `saved_at`, and did what this state does not know. It is restored `at` this moment.
    pub fn assume_lost_history(&mut self, saved_at: UnixMillis, at: UnixMillis) {
        let skips_runs = self.level >= FeatureLevel::INVENTORY && !Bug::RestoreReusesRuns.is_planted();
        if skips_runs {
            self.inventory.last_run = run_above_lost_ones(self.inventory.last_run, at);
        }
        if self.level < FeatureLevel::RESTORES {
            return;
        }
        let last_old_run = if skips_runs { self.inventory.last_run } else { 0 };
        self.restores.last = Some(Restore { saved_at, at, last_old_run, ..Restore::default() });
        if !Bug::RestoreRevivesLinks.is_planted() {
            self.restores.links.suspend(at);
        }
    }
}

/// How long a new run waits before it uses `number`. A number that is ahead of the clock could be given again by the next restore.
pub fn run_delay(number: u64, now: UnixMillis) -> Duration {
    let reached_at = RUN_EPOCH.plus(number.saturating_mul(1_000));
    let delay = Duration::from_millis(reached_at.0.saturating_sub(now.0));
    if delay <= RUN_DELAY_MAX { delay } else { Duration::ZERO }
}

/// A fixed gap would give the same numbers again if one backup is restored twice. [`run_delay`] keeps every history from outrunning
/// the clock.
fn run_above_lost_ones(last_known: u64, at: UnixMillis) -> u64 {
    let by_clock = at.0.saturating_sub(RUN_EPOCH.0) / 1_000;
    if by_clock >= last_known.max(SKIPPED_RUNS) { by_clock } else { last_known.saturating_add(SKIPPED_RUNS) }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;
    use crate::state::inventory::InventoryChange;

    const NOW: UnixMillis = UnixMillis(1_800_000_000_000);

    fn newest() -> State {
        State { level: FeatureLevel::NEWEST, ..State::default() }
    }

    #[test]
    fn links_from_before_a_restore_work_again_only_if_they_are_kept() {
        let valid = |state: &State| Vec::from_iter(state.restores.links.valid());
        let mut state = newest();
        state.assume_lost_history(UnixMillis(1), NOW);
        assert_eq!(valid(&state), [NOW.0]);
        state.restores.links.decide(true);
        assert_eq!(valid(&state), [NOW.0, 0]);
        state.assume_lost_history(UnixMillis(1), NOW);
        assert_eq!(valid(&state), [NOW.0 + 1]);
        state.restores.links.decide(false);
        state.restores.links.decide(true);
        assert_eq!(valid(&state), [NOW.0 + 1]);
    }

    #[test]
    fn an_issue_is_warned_until_one_was_made_and_the_restore_is_acknowledged() {
        let hides = |is_acknowledged, has_issued, begin| {
            let last = Some(Restore { at: NOW, is_acknowledged, has_issued, ..Restore::default() });
            Restores { last, ..Restores::default() }.hiding_runs(begin).is_some()
        };
        let before = UnixMillis(1);
        assert!(hides(false, false, before) && hides(true, false, before) && hides(false, true, before));
        assert!(!hides(true, true, before) && !hides(false, false, NOW));
    }

    #[test]
    fn a_clock_that_is_behind_still_skips_runs() {
        assert_eq!(run_above_lost_ones(5, UnixMillis(0)), 1_000_005);
        assert_eq!(run_above_lost_ones(90_000_000, NOW), 91_000_000);
    }

    #[test]
    fn a_run_waits_only_for_a_number_that_is_just_ahead_of_the_clock() {
        let by_clock = run_above_lost_ones(0, NOW);
        let delay = |number| run_delay(number, NOW.plus(400)).as_millis();
        assert_eq!([1, by_clock, by_clock + 1, by_clock + 3].map(delay), [0, 0, 600, 2_600]);
        assert_eq!(delay(by_clock + SKIPPED_RUNS), 0);
        assert_eq!(run_delay(1, UnixMillis(0)), Duration::ZERO);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn no_run_number_is_given_twice_whichever_backups_are_restored(lives in prop::collection::vec((0_usize..40, 0_u64..6, 0_u64..1_500), 1..12)) {
            let mut backups = vec![newest()];
            let mut given = BTreeSet::new();
            let mut now = NOW;
            for (backup, runs, pause_ms) in lives {
                let mut state = backups.iter().cycle().nth(backup).cloned().unwrap_or_default();
                state.assume_lost_history(UnixMillis(1), now);
                for _ in 0..runs {
                    state.change_inventory(&InventoryChange::NumberRun { above: 0 })?;
                    now = now.plus(u64::try_from(run_delay(state.inventory.last_run, now).as_millis())?);
                    prop_assert!(given.insert(state.inventory.last_run));
                    backups.push(state.clone());
                }
                now = now.plus(pause_ms);
            }
        }
    }
}
