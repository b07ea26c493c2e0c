//! One meter's plan: the slot it is in or waits for, what was tried, and for how long it has been silent.
//!
//! ```text
//!   slot begins        first read   repeats ..              slot ends, and the next begins
//!   |--- spread -------|------------|------|----------------|
//!   |<- lines' part ->|<- meters' part ->|
//! ```
//!
//! An ended slot never opens again, wherever the clock is set. A freeze is asked for even of a silent meter.

use std::cmp::Reverse;
use std::sync::Arc;

use base::timetable::{Slot, Timetable};
use meter_protocols::MissReason;
use meter_protocols::exchange::LineFault;
use metering_model::meter::{LineId, MeterId};
use plant_state::UnixMillis;
use plant_state::plant::schedule::Priority;

use super::{DueRead, MissedSlot, ReadOutcome, ScheduleLimits, Throttle};
use crate::line_update::ScheduledMeter;

/// The longest pause between two attempts in one slot.
const RETRY_PAUSE_MAX_MS: u64 = 60_000;

const CUT_SHORT: &str = "the slot ended between two questions";

/// The place of one meter in its timetable. All times are Unix ms.
#[derive(Debug, Clone)]
pub(super) struct MeterPlan {
    table: Arc<Timetable>,
    /// The slot it is in, or waits for; `None`: none will come.
    slot: Option<Slot>,
    /// Slots that began before are over, or were never this plan's.
    opens_from: u64,
    /// A slot that began before is read as well, but it is not missed if it was not tried.
    due_since: u64,
    /// Whether the slot is of an earlier timetable, by which it was due.
    is_carried_over: bool,
    /// Whether every attempt costs the meter's battery.
    is_optical: bool,

    // What happened in this slot.
    is_read: bool,
    attempts: u32,
    /// Attempts under which the channel failed.
    channel_failures: u32,
    not_before: u64,
    /// Boxed, because few meters have one.
    fault: Option<Box<(MissReason, String)>>,
    has_answered: bool,
    has_failed_to_answer: bool,

    // What is known from earlier slots.
    has_ever_answered: bool,
    /// Slots in a row in which it was asked and did not answer.
    unanswered_slots: u32,
    /// Slots still to be skipped before it is asked again.
    slots_to_skip: u32,
    /// 4: it is asked in one of four slots. 1 if it was never silent while others on its line answered.
    asked_every: u32,
    unanswered_at: u64,
    /// Counts its slots, from a different number for each meter: decides which are read while the spool fills up.
    slot_number: u64,
}

/// The last class of [`Rank`].
const SILENT: u8 = 3;

/// Which of several due meters goes first: class, channel failures, priority, attempts, last attempt, when it becomes
/// late, slot.
pub(super) type Rank = (u8, u32, Reverse<Priority>, u32, u64, u64, u64);

impl MeterPlan {
    pub(super) fn new(scheduled: &ScheduledMeter, now: u64, slots: &mut SlotLookup) -> Self {
        Self::from(scheduled, scheduled.since.0, now, slots)
    }

    /// The plan of a meter that the line's owner before had read in `slot`.
    pub(super) fn read_before(scheduled: &ScheduledMeter, slot: UnixMillis, now: u64, slots: &mut SlotLookup) -> Self {
        let mut plan = Self::from(scheduled, scheduled.since.0.max(slot.0), now, slots);
        if plan.begin() != slot.0 {
            // It may be of an earlier timetable, and have begun within a slot that is due by this one.
            plan = Self::from(scheduled, scheduled.since.max(slot.min(scheduled.due_since)).0, now, slots);
        }
        plan.has_ever_answered = true;
        plan.is_read = plan.begin() == slot.0;
        plan.has_answered = plan.is_read;
        plan
    }

    fn from(scheduled: &ScheduledMeter, opens_from: u64, now: u64, slots: &mut SlotLookup) -> Self {
        Self {
            table: Arc::clone(&scheduled.table),
            slot: slots.open(&scheduled.table, opens_from, now),
            opens_from,
            due_since: scheduled.due_since.0,
            is_carried_over: false,
            is_optical: scheduled.meter.is_behind_head(),
            is_read: false,
            attempts: 0,
            channel_failures: 0,
            not_before: 0,
            fault: None,
            has_answered: false,
            has_failed_to_answer: false,
            has_ever_answered: false,
            unanswered_slots: 0,
            slots_to_skip: 0,
            asked_every: 1,
            unanswered_at: 0,
            slot_number: scheduled.meter.id.0,
        }
    }

    /// The plan by another timetable. If both have the same slot open, it stays read or unread. Another slot that
    /// is due and unread is read first.
    pub(super) fn replaced(&self, scheduled: &ScheduledMeter, now: u64, slots: &mut SlotLookup) -> Self {
        // The change reaches a line some time after its moment. Slots that began since are due by the new timetable alone.
        let changed_at = if scheduled.due_since.0 > self.due_since { scheduled.due_since.0 } else { u64::MAX };
        let mut next = Self::from(scheduled, self.opens_from.min(changed_at).max(scheduled.since.0), now, slots);
        let is_left_over =
            |slot: &Slot| self.is_due() && self.is_open(now) && slot.begin < changed_at && !next.has(slot);
        if let Some(slot) = self.slot.filter(is_left_over) {
            let (slot, opens_from) = (Some(next.shortened(slot, now, slots)), next.opens_from.max(slot.begin + 1));
            let Self { table, due_since, is_optical, .. } = next;
            return Self { table, slot, opens_from, due_since, is_optical, is_carried_over: true, ..self.clone() };
        }
        next.is_read = self.is_read && next.begin() == self.begin();
        next.slot_number = self.slot_number;
        next
    }

    /// Reads `unread` first, if it is open and was due before the meter got this timetable.
    pub(super) fn preceded_by(self, unread: Option<Slot>, now: u64, slots: &mut SlotLookup) -> Self {
        let is_left_over =
            |slot: &Slot| slot.begin < self.due_since && (slot.begin..slot.end).contains(&now) && !self.has(slot);
        let Some(slot) = unread.filter(is_left_over) else { return self };
        Self {
            slot: Some(self.shortened(slot, now, slots)),
            opens_from: self.opens_from.max(slot.begin + 1),
            is_carried_over: true,
            is_read: false,
            has_answered: false,
            ..self
        }
    }

    /// A slot of an earlier timetable leaves the first due slot of this one half of its time. Its read is spread over no more.
    fn shortened(&self, slot: Slot, now: u64, slots: &mut SlotLookup) -> Slot {
        let first_due = self.unread_slot(slots);
        let end = first_due.map_or(u64::MAX, |first| first.begin.max(now).midpoint(first.end)).min(slot.end);
        Slot { end, on_time_until: slot.on_time_until.min(end), ..slot }
    }

    /// Whether its own slot stands for `slot`. One that only begins with it may be over much sooner.
    fn has(&self, slot: &Slot) -> bool {
        self.begin() == slot.begin && (self.is_due() || self.end() == slot.end)
    }

    fn is_due(&self) -> bool {
        self.is_carried_over || self.begin() >= self.due_since
    }

    /// The first due slot in which the meter was not read.
    pub(super) fn unread_slot(&self, slots: &mut SlotLookup) -> Option<Slot> {
        let slot = self.slot?;
        if self.is_due() && !self.is_read {
            return Some(slot);
        }
        slots.after(&self.table, slot.begin.max(self.due_since.saturating_sub(1)))
    }

    /// Whether a wrong clock had dated the meter's duty too late, which is corrected now.
    pub(super) const fn is_due_earlier(&self, scheduled: &ScheduledMeter) -> bool {
        scheduled.due_since.0 < self.due_since
    }

    /// Whether it is the plan for what `scheduled` says.
    pub(super) fn follows(&self, scheduled: &ScheduledMeter) -> bool {
        let is_same_table = Arc::ptr_eq(&self.table, &scheduled.table) || self.table == scheduled.table;
        let is_same_kind = self.is_optical == scheduled.meter.is_behind_head();
        self.opens_from >= scheduled.since.0 && is_same_table && is_same_kind
    }

    /// Its slot, if the meter was read in it.
    pub(super) fn read_slot(&self) -> Option<UnixMillis> {
        self.slot.filter(|_| self.is_read).map(|slot| UnixMillis(slot.begin))
    }

    pub(super) fn begin(&self) -> u64 {
        self.slot.map_or(u64::MAX, |slot| slot.begin)
    }

    pub(super) fn end(&self) -> u64 {
        self.slot.map_or(u64::MAX, |slot| slot.end)
    }

    /// Whether its slot has begun and is not read.
    pub(super) fn is_open(&self, now: u64) -> bool {
        !self.is_read && (self.begin() <= now || self.attempts + self.channel_failures > 0)
    }

    pub(super) fn to_poll(&self, meter: MeterId) -> DueRead {
        let (slot, until) = (UnixMillis(self.begin()), UnixMillis(self.end()));
        DueRead { meter, slot, until, attempt: self.attempts + 1 }
    }

    pub(super) const fn is_silent(&self, limits: &ScheduleLimits) -> bool {
        self.unanswered_slots >= limits.silent_after
    }

    fn is_freeze(&self) -> bool {
        self.slot.is_some_and(|slot| slot.freeze.is_some())
    }

    /// Whether this slot is skipped because the meter is silent.
    fn backs_off(&self, limits: &ScheduleLimits) -> bool {
        self.is_silent(limits) && self.slots_to_skip > 0 && !self.is_freeze()
    }

    /// The throttle, if this slot is skipped because the spool fills up. A freeze is skipped only if nothing is read.
    fn throttled(&self, limits: &ScheduleLimits) -> Option<Throttle> {
        let is_skipped = |throttle: &Throttle| match u64::from(throttle.every) {
            0 => true,
            every => !self.is_freeze() && !self.slot_number.is_multiple_of(every),
        };
        limits.throttle.filter(is_skipped)
    }

    /// When the meter is asked next in this slot; `None`: not again.
    pub(super) fn due_at(&self, meter: MeterId, spread: Spread, limits: &ScheduleLimits) -> Option<u64> {
        let max_attempts = if self.is_silent(limits) { 1 } else { limits.attempts_per_slot };
        let is_over = self.is_read || self.attempts >= max_attempts;
        let is_skipped = self.backs_off(limits) || self.throttled(limits).is_some();
        let slot = self.slot.filter(|_| !is_over && !is_skipped)?;
        let due = spread.moment(&slot, meter, limits).max(self.not_before);
        (due < slot.end).then_some(due)
    }

    /// Meters that answered last go first, then unknown ones, then those that did not answer last, then silent ones.
    /// Within a class those go first under which the channel did not fail, so that one meter cannot keep the others
    /// from being read; then the higher priority; then the untried; of silent ones those that were asked longest ago;
    /// then those that become late first.
    pub(super) fn rank(&self, limits: &ScheduleLimits) -> Rank {
        let class = match self.unanswered_slots {
            _ if self.is_silent(limits) => SILENT,
            0 => u8::from(!self.has_ever_answered),
            _ => 2,
        };
        let (priority, late_from) = self.slot.map_or_else(Default::default, |slot| (slot.priority, slot.on_time_until));
        let last_try = if class == SILENT { self.unanswered_at } else { 0 };
        (class, self.channel_failures, Reverse(priority), self.attempts, last_try, late_from, self.begin())
    }

    pub(super) fn record(&mut self, outcome: ReadOutcome, now: u64, limits: &ScheduleLimits) {
        match outcome {
            ReadOutcome::Read => {
                self.attempts += 1;
                (self.is_read, self.has_answered) = (true, true);
                if self.is_carried_over {
                    self.slot = self.slot.map(|slot| Slot { end: slot.end.min(now), ..slot });
                }
            }
            ReadOutcome::Refused(detail) => {
                self.tried((MissReason::Refused, detail), now, limits);
                self.has_answered = true;
            }
            ReadOutcome::Lost(fault) => {
                self.tried((MissReason::Line(fault), String::new()), now, limits);
                (self.has_failed_to_answer, self.unanswered_at) = (true, now);
                self.has_answered |= fault.lacks_main_register();
                // The line works, so another attempt would only cost the meter's battery or its read-outs.
                if fault == LineFault::NoData || fault.lacks_main_register() {
                    self.not_before = self.end();
                }
            }
            ReadOutcome::ChannelFailed(detail) => {
                self.channel_failures += 1;
                self.fault = Some(Box::new((MissReason::LINE_DOWN, detail)));
                // The meter may have answered each time before the channel failed.
                if self.is_optical && self.channel_failures >= limits.attempts_per_slot {
                    self.not_before = now + self.pause_ms(limits);
                }
            }
            ReadOutcome::TooLate { asked } => {
                self.not_before = self.end();
                if asked {
                    self.attempts += 1;
                    self.has_answered = true;
                    self.fault.get_or_insert_with(|| Box::new((MissReason::NoTime, CUT_SHORT.to_owned())));
                }
            }
        }
    }

    fn tried(&mut self, fault: (MissReason, String), now: u64, limits: &ScheduleLimits) {
        self.attempts += 1;
        self.fault = Some(Box::new(fault));
        let pause = self.pause_ms(limits);
        // Disturbances of a line are often over at once: the first repeat waits only for meters that were not tried
        // yet.
        self.not_before = match self.attempts {
            _ if self.is_optical => now + pause,
            1 => now,
            _ => now + pause.min(RETRY_PAUSE_MAX_MS),
        };
    }

    /// The pause with which all attempts fit into the first half of the time in which a reading is on time.
    fn pause_ms(&self, limits: &ScheduleLimits) -> u64 {
        let on_time = self.slot.map_or(0, |slot| slot.on_time_until.saturating_sub(slot.begin));
        on_time / u64::from(limits.attempts_per_slot.max(1) * 2)
    }

    /// Ends this slot and goes on to the next. Returns the slot as missed if it was not read. `last_answer_at`: when
    /// any meter of the line answered last.
    pub(super) fn close(
        &mut self,
        meter: MeterId,
        blocked: Option<&(MissReason, String)>,
        last_answer_at: u64,
        limits: &ScheduleLimits,
        slots: &mut SlotLookup,
    ) -> Option<MissedSlot> {
        let slot = self.slot?;
        let is_missed = !self.is_read && (self.is_due() || self.fault.is_some());
        let miss = is_missed.then(|| self.miss(meter, blocked, limits));
        self.update_silence(last_answer_at >= slot.begin, limits);
        if std::mem::take(&mut self.is_carried_over) {
            self.slot = slots.open(&self.table, self.opens_from, slot.end);
        } else {
            (self.slot, self.opens_from) = (slots.after(&self.table, slot.begin), slot.end);
        }
        self.not_before = 0;
        self.slot_number = self.slot_number.wrapping_add(1);
        (self.attempts, self.channel_failures) = (0, 0);
        self.fault = None;
        (self.is_read, self.has_answered, self.has_failed_to_answer) = (false, false, false);
        miss
    }

    /// This slot as missed, with the reason that is nearest to the meter: a fault of its own, then why it was not
    /// asked, then why the whole line was not read.
    pub(super) fn miss(
        &self,
        meter: MeterId,
        blocked: Option<&(MissReason, String)>,
        limits: &ScheduleLimits,
    ) -> MissedSlot {
        let (reason, detail) = match (self.fault.as_deref(), self.throttled(limits), blocked) {
            (Some((MissReason::NoTime, _)), _, Some(blocked)) => blocked.clone(),
            (Some(fault), ..) => fault.clone(),
            (None, Some(throttle), _) => (MissReason::SpoolPressure, throttle.to_string()),
            (None, None, _) if self.backs_off(limits) => self.backing_off(),
            (None, None, Some(blocked)) => blocked.clone(),
            (None, None, None) if self.is_silent(limits) => self.backing_off(),
            (None, None, None) => (MissReason::NoTime, String::new()),
        };
        MissedSlot { meter, slot: UnixMillis(self.begin()), reason, detail, attempts: self.attempts }
    }

    fn backing_off(&self) -> (MissReason, String) {
        (MissReason::SilentBackoff, format!("{} slots without an answer", self.unanswered_slots))
    }

    /// Counts the slot that ends. Only a meter that is silent while others on its line answer is skipped in later
    /// slots. Where nobody answers the line is the cause, and the next meter asked may be the one that shows its
    /// repair.
    fn update_silence(&mut self, others_answer: bool, limits: &ScheduleLimits) {
        if self.has_answered {
            self.has_ever_answered = true;
            (self.unanswered_slots, self.slots_to_skip, self.asked_every) = (0, 0, 1);
        } else if self.has_failed_to_answer {
            self.unanswered_slots = self.unanswered_slots.saturating_add(1);
            if self.is_silent(limits) && others_answer {
                self.asked_every = self.asked_every.saturating_mul(2).clamp(1, limits.silent_probe_slots.max(1));
                self.slots_to_skip = self.asked_every - 1;
            }
        } else {
            self.slots_to_skip = self.slots_to_skip.saturating_sub(1);
        }
    }

    /// The line may carry answers again: no more slots are skipped. A meter that fell silent together with its line
    /// does not count as silent any more, but still goes behind those that answer.
    pub(super) fn end_back_off(&mut self, limits: &ScheduleLimits) {
        self.slots_to_skip = 0;
        if self.asked_every == 1 {
            self.has_ever_answered = false;
            self.unanswered_slots = self.unanswered_slots.min(limits.silent_after.saturating_sub(1));
        }
    }
}

/// Less than any read takes: meters this far apart do not have to wait for each other.
const APART_MS: u64 = 100;

/// Spreads the first reads of slots that begin together: lines over one part of the spread, the meters of a line over
/// the other. Every node works out the same moments.
#[derive(Debug, Clone, Copy)]
pub(super) struct Spread {
    pub(super) line: LineId,
    /// How many meters the line has.
    pub(super) meters: u64,
}

impl Spread {
    /// When `meter` is asked first in `slot`, Unix ms. A line of few meters spreads them only a little, so that a
    /// freeze is read soon after its moment.
    fn moment(&self, slot: &Slot, meter: MeterId, limits: &ScheduleLimits) -> u64 {
        let on_time = slot.on_time_until.saturating_sub(slot.begin);
        let whole = (on_time / 100 * u64::from(limits.spread_percent)).min(limits.spread_max_ms);
        let of_meters = self.meters.saturating_mul(APART_MS).min(whole / 2);
        let of_lines = whole - of_meters;
        slot.begin + hash(self.line.0) % (of_lines + 1) + hash(meter.0) % (of_meters + 1)
    }
}

/// Splitmix64: looks random, and is the same on every node.
fn hash(id: u64) -> u64 {
    let mut z = id.wrapping_add(0x9E37_79B9_7F4A_7C15);
    z = (z ^ (z >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    z ^ (z >> 31)
}

/// The most slots remembered; others are looked up each time.
const MAX_REMEMBERED: usize = 16;

/// Looks up slots, each only once: the meters of a line share few timetables. Lives for one call of the schedule.
#[derive(Debug, Default)]
pub(super) struct SlotLookup {
    remembered: Vec<(Arc<Timetable>, SlotQuery, Option<Slot>)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SlotQuery {
    Open { from: u64, now: u64 },
    After(u64),
}

impl SlotLookup {
    /// The slot that is open at `now`, or else the next; none that began before `from`.
    fn open(&mut self, table: &Arc<Timetable>, from: u64, now: u64) -> Option<Slot> {
        self.look_up(table, SlotQuery::Open { from, now })
    }

    /// The first slot that begins after `moment`.
    fn after(&mut self, table: &Arc<Timetable>, moment: u64) -> Option<Slot> {
        self.look_up(table, SlotQuery::After(moment))
    }

    fn look_up(&mut self, table: &Arc<Timetable>, query: SlotQuery) -> Option<Slot> {
        let is_same =
            |known: &&(Arc<Timetable>, SlotQuery, Option<Slot>)| known.1 == query && Arc::ptr_eq(&known.0, table);
        if let Some((_, _, slot)) = self.remembered.iter().find(is_same) {
            return *slot;
        }
        let slot = match query {
            SlotQuery::After(moment) => table.after(moment),
            SlotQuery::Open { from, now } => {
                let open = table.at(now).filter(|slot| slot.begin >= from);
                open.or_else(|| table.after(now.max(from.saturating_sub(1))))
            }
        };
        if self.remembered.len() < MAX_REMEMBERED {
            self.remembered.push((Arc::clone(table), query, slot));
        }
        slot
    }
}
