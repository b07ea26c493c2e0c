//! Since when each meter is due by which schedule, and how it was due before.
//!
//! ```text
//!   enabled ----- rescheduled ----- disabled        moments of the entries that said so
//!      |--- duty 1 ---|--- duty 2 -----|            a slot is due if it begins within one of them
//! ```
//!
//! Ended duties are kept until the ledger in the database has them.

use std::sync::Arc;

use metering_model::meter::{LineId, MeterId};

use super::calendar::Calendar;
use super::schedule::Schedule;
use crate::UnixMillis;
use crate::by_meter::ByMeter;
use crate::numbered_queue::NumberedQueue;
use crate::registry::{Meter, Registry};

/// Ended duties kept, at most: beyond that the oldest are forgotten.
pub const ENDED_KEPT: usize = 1_000_000;

/// What is due since when.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Duties {
    /// The present duty of each meter.
    pub current: ByMeter<CurrentDuty>,
    /// How meters were due before, in the order in which that ended.
    pub ended: NumberedQueue<EndedDuty>,
    /// The number of the next one that ends; they grow and are never used again.
    pub next_ended: u64,
}

/// Since when a meter is due, or is not.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct CurrentDuty {
    /// When its schedule, its line or `due` changed last.
    pub since: UnixMillis,
    /// Whether it is due.
    pub due: bool,
}

/// A duty that is over.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EndedDuty {
    /// The meter.
    pub meter: MeterId,
    /// Its line then.
    pub line: LineId,
    /// Slots that began at this moment or later ..
    pub since: UnixMillis,
    /// .. and before this one.
    pub until: UnixMillis,
    /// What made the slots.
    pub schedule: Arc<ZonedSchedule>,
}

/// A schedule with the calendar that its slots depend on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ZonedSchedule {
    /// The schedule.
    pub schedule: Schedule,
    /// `None` where no rule depends on the plant's time zone or season.
    pub calendar: Option<Calendar>,
}

impl ZonedSchedule {
    pub(super) fn new(schedule: Schedule, calendar: &Calendar) -> Self {
        let calendar = schedule.needs_calendar().then(|| calendar.clone());
        Self { schedule, calendar }
    }
}

impl Duties {
    /// A meter is due, or not, from `at` on. Its duty until then was that of `schedule`.
    pub(super) fn change(
        &mut self,
        at: UnixMillis,
        meter: &Meter,
        due: bool,
        schedule: impl FnOnce() -> ZonedSchedule,
    ) {
        let was = self.current.get(&meter.id).copied().unwrap_or_default();
        // The clock of whoever proposed this may be behind the one that proposed the last change.
        let at = at.max(was.since);
        self.current.insert(meter.id, CurrentDuty { since: at, due });
        if was.due && was.since < at {
            let schedule = Arc::new(schedule());
            self.keep(EndedDuty { meter: meter.id, line: meter.line, since: was.since, until: at, schedule });
        }
    }

    pub(super) fn forget_meter(&mut self, at: UnixMillis, meter: &Meter, schedule: impl FnOnce() -> ZonedSchedule) {
        self.change(at, meter, false, schedule);
        self.current.remove(&meter.id);
    }

    fn keep(&mut self, mut ended: EndedDuty) {
        // Most changes end many duties of one schedule: it is kept once.
        if let Some((_, last)) = self.ended.last().filter(|(_, last)| last.schedule == ended.schedule) {
            ended.schedule = Arc::clone(&last.schedule);
        }
        self.ended.push(self.next_ended, ended);
        self.next_ended += 1;
        if self.ended.len() > ENDED_KEPT {
            let oldest = self.ended.keys().next().copied();
            self.ended.remove_upto(oldest.unwrap_or_default());
        }
    }

    /// Whether a duty begins or ends after `moment`.
    pub fn changes_after(&self, moment: UnixMillis) -> bool {
        self.current.values().any(|duty| duty.since > moment) || self.ended.values().any(|duty| duty.until > moment)
    }

    /// Moves every later beginning and end to `now`.
    pub(crate) fn rewind(&mut self, now: UnixMillis) {
        self.current = self
            .current
            .iter()
            .map(|(meter, duty)| (meter, CurrentDuty { since: duty.since.min(now), ..*duty }))
            .collect();
        let begun = self.ended.iter().filter(|(_, duty)| duty.since < now);
        self.ended =
            begun.map(|(number, duty)| (*number, EndedDuty { until: duty.until.min(now), ..duty.clone() })).collect();
    }

    /// Forgets ended duties up to and including `upto`, which the ledger has. How many these were.
    pub(crate) fn forget_ended(&mut self, upto: u64) -> u32 {
        let before = self.ended.len();
        self.ended.remove_upto(upto);
        u32::try_from(before - self.ended.len()).unwrap_or(u32::MAX)
    }

    pub(super) fn check(&self, registry: &Registry) -> Result<(), String> {
        let due = |meter: &Arc<Meter>| (meter.id, meter.enabled);
        let current = self.current.iter().map(|(meter, duty)| (meter, duty.due));
        if !current.eq(registry.meters.values().map(due)) {
            return Err("the meters that are enabled and those that are due differ".to_owned());
        }
        if let Some((number, ended)) = self.ended.iter().find(|(_, ended)| ended.since >= ended.until) {
            return Err(format!("ended duty {number} of meter {} lasted no time", ended.meter));
        }
        match self.ended.last() {
            Some((last, _)) if *last >= self.next_ended => Err(format!("ended duty {last} is not before the next")),
            _ => Ok(()),
        }
    }
}
