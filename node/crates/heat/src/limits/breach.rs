//! How the readings of one meter open and end an alarm.

use super::limit::LimitOutcome;
use crate::DAILY;

/// A run of readings that break a limit, and the alarm that it becomes. Times are the slots of readings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Breach {
    /// The first reading of the run.
    pub since: u64,
    /// The reading that completed the duration.
    pub opened_at: Option<u64>,
    /// The newest reading that broke the limit, and its value.
    pub last_at: u64,
    pub value: i64,
}

impl Breach {
    /// The state of a meter after its next reading. A run that is no alarm yet begins again after a gap of more than 26 hours.
    pub fn after(before: Option<Self>, at: u64, outcome: LimitOutcome, duration_ms: u64) -> Option<Self> {
        match outcome {
            LimitOutcome::Unknown => before,
            LimitOutcome::Clears => None,
            LimitOutcome::InDeadBand | LimitOutcome::NotFlowing => before.filter(Self::is_open),
            LimitOutcome::Breaks(value) => {
                let run = before.filter(|run| run.is_open() || at.saturating_sub(run.last_at) <= DAILY);
                let since = run.map_or(at, |run| run.since);
                let has_lasted = at.saturating_sub(since) >= duration_ms;
                let opened_at = run.and_then(|run| run.opened_at).or(has_lasted.then_some(at));
                Some(Self { since, opened_at, last_at: at, value })
            }
        }
    }

    pub const fn is_open(&self) -> bool {
        self.opened_at.is_some()
    }
}
