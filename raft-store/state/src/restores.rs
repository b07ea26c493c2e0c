//! What is in doubt after the cluster or its database went back in time, until a person has decided (docs/operate/recovery.md).

use super::level::FeatureLevel;
use super::numbering::LostTime;
use super::{State, UnixMillis};
use crate::planted::Bug;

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

    /// Returns the time from the state that was last restored until `now`, or until that restore if a clock was ahead then.
    pub fn lost_time(&self, now: UnixMillis) -> LostTime {
        let restore = self.last.unwrap_or_default();
        LostTime { from: restore.saved_at, to: now.max(restore.at) }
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
        let skips_runs = self.level >= FeatureLevel::V6 && !Bug::RestoreReusesRuns.is_planted();
        if skips_runs {
            self.inventory.last_run = LostTime { from: saved_at, to: at }.last_run(self.inventory.last_run);
        }
        if self.level < FeatureLevel::V7 {
            return;
        }
        let last_old_run = if skips_runs { self.inventory.last_run } else { 0 };
        self.restores.last = Some(Restore { saved_at, at, last_old_run, ..Restore::default() });
        if !Bug::RestoreRevivesLinks.is_planted() {
            self.restores.links.suspend(at);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
}
