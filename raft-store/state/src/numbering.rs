//! How ids and numbers continue after a restore, so that none is given twice
//! (docs/develop/decisions/database.md#the-inventory).
//!
//! A restored state cannot know how far its counters went after it was saved, or in an earlier restore of the same backup. But no counter
//! outruns the clock. So each continues from the time since 2026, in a unit that is shorter than the time it takes to give one id.

use std::time::Duration;

use super::recovery::LastIds;
use super::{State, UnixMillis};

/// 2026-01-01.
const EPOCH: UnixMillis = UnixMillis(1_767_225_600_000);
/// Ids that are left out behind a counter which is ahead of the clock. Only a wrong clock causes such a counter.
const SKIPPED: u64 = 1_000_000;
/// A run number that is further ahead of the clock comes from a wrong clock, and is not waited for.
const RUN_DELAY_MAX: Duration = Duration::from_secs(30);

/// The unit of time in which a counter continues.
#[derive(Debug, Clone, Copy)]
enum Unit {
    /// For runs, whose numbers are part of statement numbers and have 32 bits. [`run_delay`] slows them down.
    Second,
    /// For nodes and alarms, which come a few at a time, and whose numbers people type.
    Millisecond,
    /// For what one entry can create by the hundred thousand. These ids reach 2^53 in the year 2311.
    Microsecond,
}

impl Unit {
    const fn count(self, ms: u64) -> u64 {
        match self {
            Self::Second => ms / 1_000,
            Self::Millisecond => ms,
            Self::Microsecond => ms.saturating_mul(1_000),
        }
    }

    const fn since_epoch(self, at: UnixMillis) -> u64 {
        self.count(at.0.saturating_sub(EPOCH.0))
    }

    /// How many ids a counter may have given that are ahead of the clock, and wait for it before they are used.
    const fn waiting(self) -> u64 {
        match self {
            Self::Second => RUN_DELAY_MAX.as_secs(),
            Self::Millisecond | Self::Microsecond => 0,
        }
    }
}

/// The time of which a restored state knows nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LostTime {
    /// When the state was saved; 0: unknown.
    pub from: UnixMillis,
    /// When it was restored.
    pub to: UnixMillis,
}

impl LostTime {
    /// Returns ids that are at least as high as `known` and as any that were given in this time.
    pub fn last_ids(self, known: LastIds) -> LastIds {
        LastIds {
            node: self.last(Unit::Millisecond, known.node),
            line: self.last(Unit::Microsecond, known.line),
            meter: self.last(Unit::Microsecond, known.meter),
            command: self.last(Unit::Microsecond, known.command),
            act: self.last(Unit::Microsecond, known.act),
            alarm: self.last(Unit::Millisecond, known.alarm),
            alarm_event: self.last(Unit::Microsecond, known.alarm_event),
        }
    }

    /// Returns a run number that is at least as high as `known` and as any that was used in this time.
    pub fn last_run(self, known: u64) -> u64 {
        self.last(Unit::Second, known)
    }

    fn last(self, unit: Unit, known: u64) -> u64 {
        let by_clock = unit.since_epoch(self.to);
        if by_clock >= SKIPPED && known <= by_clock + unit.waiting() {
            return by_clock.max(known);
        }
        // The counter keeps its lead over the clock, so that two restores of this state still differ.
        let elapsed_ms = if self.from < EPOCH { 0 } else { self.to.0.saturating_sub(self.from.0) };
        known.saturating_add(SKIPPED).saturating_add(unit.count(elapsed_ms))
    }
}

/// Returns how long a new run waits before it uses `number`. A number that is ahead of the clock could be given again by the next restore.
pub fn run_delay(number: u64, now: UnixMillis) -> Duration {
    let reached_at = EPOCH.plus(number.saturating_mul(1_000));
    let delay = Duration::from_millis(reached_at.0.saturating_sub(now.0));
    if delay <= RUN_DELAY_MAX { delay } else { Duration::ZERO }
}

impl State {
    /// Skips the command ids that an unverified state may have lost, since valves must move while the database is away. It skips as many
    /// as the cluster is old in milliseconds: no lost history has come that far, unless it averaged a thousand commands a second. It
    /// stops at the clock, which no history has passed.
    pub(super) fn skip_unverified_command_ids(&mut self, at: UnixMillis) {
        let Some(unverified) = self.recovery.unverified else { return };
        let age_ms = at.0.saturating_sub(self.membership.created_at.0);
        let by_age = unverified.last_command.saturating_add(age_ms);
        let by_clock = Unit::Microsecond.since_epoch(at);
        let skipped = if unverified.last_command < by_clock { by_age.min(by_clock) } else { by_age };
        self.commands.next_command = self.commands.next_command.max(skipped);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: UnixMillis = UnixMillis(1_800_000_000_000);
    const DAY_MS: u64 = 86_400_000;

    const fn until(to: UnixMillis) -> LostTime {
        LostTime { from: UnixMillis(NOW.0 - DAY_MS), to }
    }

    #[test]
    fn a_clock_that_was_never_set_still_skips_numbers() {
        assert_eq!(until(UnixMillis(0)).last_run(5), 1_000_005);
    }

    #[test]
    fn a_counter_that_a_wrong_clock_has_put_ahead_continues_differently_in_each_restore() {
        assert_eq!(until(NOW).last_run(90_000_000), 91_086_400);
        assert_eq!(until(NOW.plus(60_000)).last_run(90_000_000), 91_086_460);
    }

    #[test]
    fn ids_stay_exact_in_javascript_and_run_numbers_within_32_bits_for_a_century() {
        let late = until(NOW.plus(100 * 365 * DAY_MS));
        assert!(late.last_ids(LastIds::default()).meter < 1 << 53);
        assert!(u32::try_from(late.last_run(0)).is_ok());
    }

    #[test]
    fn a_run_waits_only_for_a_number_that_is_just_ahead_of_the_clock() {
        let by_clock = until(NOW).last_run(0);
        let delay = |number| run_delay(number, NOW.plus(400)).as_millis();
        assert_eq!([1, by_clock, by_clock + 1, by_clock + 3].map(delay), [0, 0, 600, 2_600]);
        assert_eq!(delay(by_clock + SKIPPED), 0);
        assert_eq!(run_delay(1, UnixMillis(0)), Duration::ZERO);
    }
}
