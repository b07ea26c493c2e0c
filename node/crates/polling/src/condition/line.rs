//! What is known of one line: whether its channel is open, and how the last slot of each of its meters ended. Beside
//! it, the slots of this day.

use std::collections::BTreeMap;

use base::timetable::Zone;
use jiff::ToSpan;
use meter_protocols::MissReason;
use metering_model::meter::MeterId;

use super::bus_time::BusTime;

/// The number of silent meters that show a line to be down although others were skipped. A single one may be broken itself.
const SILENT_MIN: usize = 2;

/// All times are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Condition {
    /// `None`: the line is up.
    pub down: Option<DownReason>,
    /// What its receiver does not hear, although it is up.
    pub shortcoming: Option<String>,
    /// Since when it is up or down.
    pub since: u64,
    /// When the last answer came, and from which meter.
    pub answered: Option<(u64, MeterId)>,
    /// Meters of which at least one slot has been read or missed.
    pub known: u32,
    pub silent: u32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DownReason {
    /// See docs/reference/codes.md.
    pub code: &'static str,
    pub why: String,
}

/// A meter that could not be read in its last slot. Slots that were skipped for lack of time or of room in the spool do
/// not count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SilentMeter {
    pub meter: MeterId,
    pub reason: MissReason,
    /// The first slot it missed, Unix ms.
    pub since: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct MeterTotals {
    pub(super) known: u64,
    pub(super) unread: u64,
    pub(super) silent: u64,
}

impl MeterTotals {
    /// A part of these meters was counted as `before`, and is counted as `after` now.
    pub(super) const fn replace(&mut self, before: Self, after: Self) {
        self.known = self.known + after.known - before.known;
        self.unread = self.unread + after.unread - before.unread;
        self.silent = self.silent + after.silent - before.silent;
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LastSlot {
    /// No slot has ended yet.
    New,
    Read,
    Unread {
        reason: MissReason,
        /// The first slot that was missed in a row.
        since: u64,
        /// The slot that was missed for `reason`.
        slot: u64,
    },
}

impl LastSlot {
    fn totals(self) -> MeterTotals {
        let known = u64::from(self != Self::New);
        match self {
            Self::Unread { reason, .. } => MeterTotals { known, unread: 1, silent: u64::from(!reason.is_skipped()) },
            Self::New | Self::Read => MeterTotals { known, ..MeterTotals::default() },
        }
    }
}

/// What is known of one line of this node.
#[derive(Debug)]
pub(super) struct LineState {
    pub(super) bus_time: BusTime,
    pub(super) shortcoming: Option<String>,
    meters: BTreeMap<MeterId, LastSlot>,
    totals: MeterTotals,
    /// Why the channel is closed; `None`: it is open.
    channel_down: Option<Box<DownReason>>,
    channel_since: u64,
    answered: Option<(u64, MeterId)>,
    /// Since when the line is down or has silent meters.
    trouble_since: Option<u64>,
}

impl LineState {
    pub(super) const fn new(now: u64) -> Self {
        let totals = MeterTotals { known: 0, unread: 0, silent: 0 };
        let meters = BTreeMap::new();
        Self {
            bus_time: BusTime::new(),
            shortcoming: None,
            meters,
            totals,
            channel_down: None,
            channel_since: now,
            answered: None,
            trouble_since: None,
        }
    }

    pub(super) fn meters(&self) -> u64 {
        self.meters.len() as u64
    }

    pub(super) const fn totals(&self) -> MeterTotals {
        self.totals
    }

    pub(super) const fn trouble_since(&self) -> Option<u64> {
        self.trouble_since
    }

    pub(super) fn update_trouble(&mut self, now: u64) -> Option<u64> {
        let has_trouble = self.channel_down.is_some() || self.totals.silent > 0;
        self.trouble_since = has_trouble.then(|| self.trouble_since.unwrap_or(now));
        self.trouble_since
    }

    pub(super) fn set_meters(&mut self, meters: impl Iterator<Item = MeterId>) {
        let mut before = std::mem::take(&mut self.meters);
        self.meters = meters.map(|meter| (meter, before.remove(&meter).unwrap_or(LastSlot::New))).collect();
        self.totals = MeterTotals::default();
        for last in self.meters.values() {
            self.totals.replace(MeterTotals::default(), last.totals());
        }
    }

    pub(super) fn up(&mut self, now: u64) {
        if self.channel_down.take().is_some() {
            self.channel_since = now;
        }
    }

    pub(super) fn down(&mut self, code: &'static str, why: &str, now: u64) {
        match &mut self.channel_down {
            Some(down) if down.code == code && down.why == why => {}
            Some(down) => **down = DownReason { code, why: why.to_owned() },
            None => {
                self.channel_down = Some(Box::new(DownReason { code, why: why.to_owned() }));
                self.channel_since = now;
            }
        }
    }

    pub(super) fn read(&mut self, meter: MeterId, now: u64) {
        self.answered = Some((now, meter));
        self.set(meter, |_| LastSlot::Read);
    }

    pub(super) fn missed(&mut self, meter: MeterId, slot: u64, reason: MissReason) {
        self.set(meter, |last| match last {
            LastSlot::Unread { .. } if reason == MissReason::SilentBackoff || reason.is_skipped() => last,
            LastSlot::Unread { since, .. } => LastSlot::Unread { reason, since, slot },
            LastSlot::New | LastSlot::Read => LastSlot::Unread { reason, since: slot, slot },
        });
    }

    fn set(&mut self, meter: MeterId, next: impl FnOnce(LastSlot) -> LastSlot) {
        // The meter may have left the line meanwhile.
        let Some(last) = self.meters.get_mut(&meter) else { return };
        let before = last.totals();
        *last = next(*last);
        self.totals.replace(before, last.totals());
    }

    pub(super) fn silent(&self) -> impl Iterator<Item = SilentMeter> + '_ {
        self.meters.iter().filter_map(|(meter, last)| match last {
            LastSlot::Unread { reason, since, .. } if !reason.is_skipped() => {
                Some(SilentMeter { meter: *meter, reason: *reason, since: *since })
            }
            _ => None,
        })
    }

    pub(super) fn condition(&self) -> Condition {
        let count = |number: u64| u32::try_from(number).unwrap_or(u32::MAX);
        let (down, since) = match &self.channel_down {
            Some(down) => (Some(DownReason::clone(down)), self.channel_since),
            None => match self.no_valid_answer() {
                Some((down, since)) => (Some(down), since),
                None => (None, self.channel_since),
            },
        };
        let MeterTotals { known, silent, .. } = self.totals;
        Condition {
            down,
            shortcoming: self.shortcoming.clone(),
            since,
            answered: self.answered,
            known: count(known),
            silent: count(silent),
        }
    }

    /// Whether no meter was read in its last slot, and enough of them were asked to blame the line. Timeouts can use up a line's time,
    /// so that some meters are skipped in every slot.
    fn is_silent(&self) -> bool {
        let MeterTotals { known, unread, silent } = self.totals;
        if silent == 0 || unread < known {
            return false;
        }
        let last_answer = self.answered.map_or(0, |(at, _)| at);
        let is_asked_in_vain = |last: &&LastSlot| match last {
            LastSlot::Unread { reason, slot, .. } => !reason.is_skipped() && *slot > last_answer,
            LastSlot::New | LastSlot::Read => false,
        };
        silent == known || self.meters.values().filter(is_asked_in_vain).count() >= SILENT_MIN
    }

    /// The line is silent on an open channel, and no meter has sent a valid frame: why, and since when.
    fn no_valid_answer(&self) -> Option<(DownReason, u64)> {
        if !self.is_silent() {
            return None;
        }
        let mut reasons = self.silent().map(|silent| silent.reason);
        let is_garbled = self.silent().any(|silent| silent.reason.is_garbled());
        // A valid answer, though it was not the right one, shows that the line works.
        if reasons.any(|reason| reason != MissReason::NO_ANSWER && !reason.is_garbled()) {
            return None;
        }
        let since = self.silent().map(|silent| silent.since).max().unwrap_or(0);
        let (code, why) = match is_garbled {
            true => ("answers-garbled", "what comes is no valid frame"),
            false => ("no-answer", "nobody answers"),
        };
        Some((DownReason { code, why: why.to_owned() }, since))
    }
}

/// How many slots have ended since midnight in the plant's time zone, and how many of them were read. All times are
/// Unix ms.
#[derive(Debug)]
pub(super) struct SlotsToday {
    zone: (String, Zone),
    /// Midnight, or later if the count began during the day.
    pub(super) since: u64,
    /// The next midnight.
    until: u64,
    pub(super) slots: u64,
    pub(super) read: u64,
}

impl SlotsToday {
    pub(super) fn new(now: u64) -> Self {
        let zone = (String::new(), Zone::utc());
        let until = midnight_after(&zone.1, now);
        Self { zone, since: now, until, slots: 0, read: 0 }
    }

    pub(super) fn set_zone(&mut self, zone: &str, now: u64) {
        if self.zone.0 != zone {
            self.zone = (zone.to_owned(), Zone::or_utc(zone));
            self.until = midnight_after(&self.zone.1, now);
        }
    }

    pub(super) fn slot_ended(&mut self, now: u64, read: bool) {
        if now >= self.until {
            let since = self.zone.1.civil(now).and_then(|time| self.zone.1.day_begins(time.date()));
            (self.since, self.until) = (since.unwrap_or(now), midnight_after(&self.zone.1, now));
            (self.slots, self.read) = (0, 0);
        }
        self.slots += 1;
        self.read += u64::from(read);
    }
}

fn midnight_after(zone: &Zone, now: u64) -> u64 {
    let next = |zone: &Zone| zone.day_begins(zone.civil(now)?.date().checked_add(1.day()).ok()?);
    next(zone).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: u64 = 3_600_000;

    #[test]
    fn a_day_begins_at_midnight_in_the_plant_and_the_first_day_when_the_count_began() {
        let mut day = SlotsToday::new(20 * HOUR);
        day.set_zone("Asia/Shanghai", 20 * HOUR);
        day.slot_ended(39 * HOUR, true);
        day.slot_ended(39 * HOUR, false);
        assert_eq!((day.since, day.slots, day.read), (20 * HOUR, 2, 1));
        day.slot_ended(41 * HOUR, true);
        assert_eq!((day.since, day.slots, day.read), (40 * HOUR, 1, 1), "midnight there is 16:00 UTC");
    }
}
