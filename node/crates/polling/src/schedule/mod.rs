//! When which meter of a line is read next.
//!
//! ```text
//!                     next(now)                  read_ended(due, outcome)
//!   set_meters --> [ MeterPlan each ] --> Poll(due) --------> Read             the slot is done
//!                        |                                    Refused, Lost    again later in the slot, a few times
//!                        | close_slots(now): slots            ChannelFailed    again, behind the other meters
//!                        v                   that are over    TooLate          not again
//!                  MissedSlot (meter, slot, reason, attempts)
//! ```
//!
//! Every slot ends once: read, or missed with its reason. Meters that answer go before silent ones, and among equals
//! slots of higher priority go first. Silent meters together take no more than their share of the line's time, and one
//! exchange. There is no clock, no I/O and no chance here: the time is an argument.

mod meter_plan;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

use base::config;
use meter_plan::{MeterPlan, SlotLookup, Spread};
use meter_protocols::MissReason;
use meter_protocols::exchange::LineFault;
use metering_model::meter::{LineId, MeterId};
use plant_state::UnixMillis;

use super::line_update::ScheduledMeter;
use super::millis;
use crate::handover::LineProgress;

/// The most slots that are closed at once, unless the line has more meters; further ones are closed at the next look.
const CLOSED_AT_ONCE: usize = 1_000;

/// What a schedule keeps to: the settings of `[polling]`, and how much less is read while the spool fills up.
#[derive(Debug, Clone)]
pub(super) struct ScheduleLimits {
    pub(super) attempts_per_slot: u32,
    pub(super) silent_after: u32,
    pub(super) silent_probe_slots: u32,
    pub(super) silent_share_percent: u32,
    pub(super) spread_percent: u32,
    pub(super) spread_max_ms: u64,
    pub(super) throttle: Option<Throttle>,
}

impl From<&config::Polling> for ScheduleLimits {
    fn from(settings: &config::Polling) -> Self {
        Self {
            attempts_per_slot: settings.attempts_per_slot,
            // A meter is not silent before it was asked.
            silent_after: settings.silent_after.max(1),
            silent_probe_slots: settings.silent_probe_slots,
            silent_share_percent: settings.silent_share_percent.clamp(1, 100),
            spread_percent: settings.spread_percent.min(100),
            spread_max_ms: millis(settings.spread_max),
            throttle: None,
        }
    }
}

/// How much less is read while the spool fills up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Throttle {
    /// 4: one of four slots of each meter is read; 0: none.
    pub(super) every: u32,
    /// How full the spool is.
    pub(super) percent: u64,
}

impl std::fmt::Display for Throttle {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.every {
            0 => write!(f, "the spool is full"),
            every => write!(f, "the spool is {} % full: one of {every} slots is read", self.percent),
        }
    }
}

/// One read that is due.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct DueRead {
    pub(super) meter: MeterId,
    pub(super) slot: UnixMillis,
    /// The end of the slot: nothing is asked for it any more.
    pub(super) until: UnixMillis,
    /// 1 is the first.
    pub(super) attempt: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NextRead {
    /// Read this meter now.
    Poll(DueRead),
    /// Nothing is due before this moment; `None`: nothing ever is.
    Wait(Option<UnixMillis>),
}

/// How one read ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ReadOutcome {
    /// The reading is durable.
    Read,
    /// The meter refused, in these words.
    Refused(String),
    /// No usable answer came.
    Lost(LineFault),
    /// The channel failed, which says nothing about the meter.
    ChannelFailed(String),
    /// The slot ended first. `asked`: whether the meter was asked anything, and answered, before.
    TooLate { asked: bool },
}

/// A slot that ended unread.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct MissedSlot {
    pub(super) meter: MeterId,
    pub(super) slot: UnixMillis,
    /// As it stands in the table of missed slots.
    pub(super) reason: MissReason,
    pub(super) detail: String,
    pub(super) attempts: u32,
}

/// The schedule of one line.
#[derive(Debug, Clone)]
pub(super) struct Schedule {
    line: LineId,
    limits: ScheduleLimits,
    plans: BTreeMap<MeterId, MeterPlan>,
    /// Why the whole line cannot be read: reason and detail.
    blocked: Option<(MissReason, String)>,
    /// The last time that it could not be read, if that is over: when it ended, and its reason and detail.
    outage: Option<(u64, (MissReason, String))>,
    /// When a silent meter was asked last.
    silent_asked_at: u64,
    /// When silent meters have used up their share until.
    silent_wait_until: u64,
    /// When any meter of the line answered last.
    last_answer_at: u64,
    /// How far the owner before had come, until the meters are known.
    handed: LineProgress,
}

/// A slot that was handed over and begins later than this was named by a wrong clock: its meter must not wait for it.
const HANDED_AHEAD_MS: u64 = 60_000;

impl Schedule {
    /// Without meters.
    pub(super) fn new(line: LineId, limits: ScheduleLimits) -> Self {
        Self {
            line,
            limits,
            plans: BTreeMap::new(),
            blocked: None,
            outage: None,
            silent_asked_at: 0,
            silent_wait_until: 0,
            last_answer_at: 0,
            handed: LineProgress::default(),
        }
    }

    /// For a line whose owner before had come so far.
    pub(super) fn handed_over(line: LineId, limits: ScheduleLimits, handed: LineProgress) -> Self {
        Self { handed, ..Self::new(line, limits) }
    }

    pub(super) fn progress(&self) -> LineProgress {
        let (mut progress, mut slots) = (self.handed.clone(), SlotLookup::default());
        for (id, plan) in &self.plans {
            progress.read.extend(plan.read_slot().map(|slot| (*id, slot)));
            progress.unread.extend(plan.unread_slot(&mut slots).map(|slot| (*id, slot)));
        }
        progress
    }

    pub(super) const fn set_limits(&mut self, limits: &ScheduleLimits) {
        self.limits = ScheduleLimits { throttle: self.limits.throttle, ..*limits };
    }

    /// Sets the line's meters. Open slots that nobody will read now are returned as missed, except those of meters that
    /// left the line: their new line reads them.
    pub(super) fn set_meters(&mut self, meters: &[ScheduledMeter], now: UnixMillis) -> Vec<MissedSlot> {
        // A slot may have ended while the line was busy, and the next one have begun before the schedule changed.
        let changed_at: BTreeMap<_, _> = meters.iter().map(|one| (one.meter.id, one.due_since.min(now).0)).collect();
        let mut misses = self.close_until(|meter| changed_at.get(&meter).copied().unwrap_or(0));
        let (mut before, mut slots) = (std::mem::take(&mut self.plans), SlotLookup::default());
        let LineProgress { read, unread } = std::mem::take(&mut self.handed);
        let (read_before, unread) = (BTreeMap::from_iter(read), BTreeMap::from_iter(unread));
        let mut plans = Vec::with_capacity(meters.len());
        for scheduled in meters {
            let id = scheduled.meter.id;
            if let Some(slot) = read_before.get(&id).filter(|slot| **slot <= now.plus(HANDED_AHEAD_MS)) {
                before.entry(id).or_insert_with(|| MeterPlan::read_before(scheduled, *slot, now.0, &mut slots));
            }
            let (plan, lost) = replan(scheduled, before.remove(&id), now.0, &mut slots);
            misses.extend(
                lost.map(|plan| MissedSlot { reason: MissReason::Disabled, ..plan.miss(id, None, &self.limits) }),
            );
            plans.extend(plan.map(|plan| (id, plan.preceded_by(unread.get(&id).copied(), now.0, &mut slots))));
        }
        // A map that is built at once has full nodes.
        self.plans = plans.into_iter().collect();
        misses
    }

    /// The whole line cannot be read until [`Self::unblock`].
    pub(super) fn block(&mut self, reason: MissReason, detail: String) {
        self.blocked = Some((reason, detail));
    }

    pub(super) fn unblock(&mut self, now: UnixMillis) {
        if let Some(why) = self.blocked.take() {
            self.outage = Some((now.0, why));
        }
    }

    /// This node did not run until that moment.
    pub(super) fn stalled_until(&mut self, end: UnixMillis) {
        if self.outage.as_ref().is_none_or(|(known, _)| *known < end.0) {
            self.outage = Some((end.0, (MissReason::NodeStalled, String::new())));
        }
    }

    pub(super) const fn set_throttle(&mut self, throttle: Option<Throttle>) {
        self.limits.throttle = throttle;
    }

    /// Ends the slots that are over: the oldest of each meter first, and not too many at once.
    pub(super) fn close_slots(&mut self, now: UnixMillis) -> Vec<MissedSlot> {
        self.close_until(|_| now.0)
    }

    fn close_until(&mut self, moment: impl Fn(MeterId) -> u64) -> Vec<MissedSlot> {
        let (mut misses, mut slots) = (Vec::new(), SlotLookup::default());
        let mut left = CLOSED_AT_ONCE.max(self.plans.len());
        for (meter, plan) in &mut self.plans {
            while plan.end() <= moment(*meter) && left > 0 {
                // A line that had the second half of the slot and did not get to a meter lacks time.
                let outage = self.outage.as_ref().filter(|(end, _)| *end > plan.begin().midpoint(plan.end()));
                let blocked = self.blocked.as_ref().or(outage.map(|(_, why)| why));
                misses.extend(plan.close(*meter, blocked, self.last_answer_at, &self.limits, &mut slots));
                left -= 1;
            }
        }
        misses
    }

    /// What the line does next. Slots that are over are not offered: [`Self::close_slots`] comes first.
    pub(super) fn next(&self, now: UnixMillis) -> NextRead {
        let ready = self.plans.iter().filter(|(id, plan)| self.is_ready(**id, plan, now.0));
        match ready.min_by_key(|(id, plan)| (plan.rank(&self.limits), **id)) {
            Some((id, plan)) => NextRead::Poll(plan.to_poll(*id)),
            None => {
                let moments = self.plans.iter().map(|(id, plan)| self.wake_at(*id, plan, now.0));
                NextRead::Wait(moments.min().filter(|moment| *moment < u64::MAX).map(UnixMillis))
            }
        }
    }

    fn is_ready(&self, id: MeterId, plan: &MeterPlan, now: u64) -> bool {
        now < plan.end() && self.due_at(id, plan, now).is_some_and(|due| due <= now)
    }

    /// When a meter is due; silent ones not before their share of the line's time allows it.
    fn due_at(&self, id: MeterId, plan: &MeterPlan, now: u64) -> Option<u64> {
        let spread = Spread { line: self.line, meters: self.plans.len() as u64 };
        let due = plan.due_at(id, spread, &self.limits)?;
        let must_wait = plan.is_silent(&self.limits) && self.silent_asked_at <= now;
        Some(if must_wait { due.max(self.silent_wait_until) } else { due })
    }

    fn wake_at(&self, id: MeterId, plan: &MeterPlan, now: u64) -> u64 {
        self.due_at(id, plan, now).map_or(plan.end(), |due| due.min(plan.end()))
    }

    /// `meter` answered something. If it was silent, what silenced it may have silenced others, which are asked again
    /// too.
    pub(super) fn answered(&mut self, meter: MeterId, now: UnixMillis) {
        self.last_answer_at = now.0;
        if self.plans.get(&meter).is_some_and(|plan| plan.is_silent(&self.limits)) {
            self.end_back_off();
        }
    }

    /// The line may have been repaired: every silent meter is asked again, at once or in its next slot.
    pub(super) fn end_back_off(&mut self) {
        self.plans.values_mut().for_each(|plan| plan.end_back_off(&self.limits));
    }

    /// A reading for `slot` has come unasked. Returns whether that slot was still to be read.
    pub(super) fn filled(&mut self, meter: MeterId, slot: UnixMillis) -> bool {
        let plan = self.plans.get_mut(&meter).filter(|plan| plan.begin() == slot.0 && plan.read_slot().is_none());
        plan.map(|plan| plan.record(ReadOutcome::Read, slot.0, &self.limits)).is_some()
    }

    /// A read is over. It took `spent` of the line's time.
    pub(super) fn read_ended(&mut self, due: DueRead, outcome: ReadOutcome, spent: Duration, now: UnixMillis) {
        let Some(plan) = self.plans.get_mut(&due.meter).filter(|plan| plan.begin() == due.slot.0) else { return };
        if plan.is_silent(&self.limits) {
            let share = u64::from(self.limits.silent_share_percent);
            self.silent_asked_at = now.0;
            self.silent_wait_until = now.0 + millis(spent) * (100 - share) / share;
        }
        plan.record(outcome, now.0, &self.limits);
    }
}

/// A meter's plan from now on; and the old plan of a disabled meter, if its open slot is not read.
fn replan(
    scheduled: &ScheduledMeter,
    old: Option<MeterPlan>,
    now: u64,
    slots: &mut SlotLookup,
) -> (Option<MeterPlan>, Option<MeterPlan>) {
    let is_enabled = scheduled.meter.enabled;
    match old.filter(|plan| !plan.is_due_earlier(scheduled)) {
        Some(plan) if !is_enabled => (None, plan.is_open(now).then_some(plan)),
        Some(plan) if plan.follows(scheduled) => (Some(plan), None),
        Some(plan) => (Some(plan.replaced(scheduled, now, slots)), None),
        None => (is_enabled.then(|| MeterPlan::new(scheduled, now, slots)), None),
    }
}
