//! When meters were due by the plant's own schedules, as the tables `duty` and `schedule_slot` have it.
//!
//! A schedule may be changed while the field runs: each duty of a meter has its own.

use std::collections::{BTreeMap, HashMap};

use serde::{Deserialize, Serialize};

/// The time in which one reading is due, Unix ms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Slot {
    /// Names it.
    pub begin: i64,
    /// It is over.
    pub end: i64,
}

/// A meter was due by a schedule for some time, Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Duty {
    /// Its first slot begins then or later.
    pub from: i64,
    /// Its last slot begins before; `i64::MAX`: it goes on.
    pub until: i64,
    /// The schedule's number.
    pub schedule: u64,
}

/// All of them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schedules {
    /// By meter, in order.
    pub duties: HashMap<String, Vec<Duty>>,
    /// By schedule: when each slot begins and ends.
    pub slots: HashMap<u64, BTreeMap<i64, i64>>,
}

impl Schedules {
    /// The last slot that had begun at a moment.
    pub fn slot_at(&self, meter: &str, moment: i64) -> Option<Slot> {
        let duties = self.duties.get(meter)?;
        let last_before = |schedule: &u64, moment: i64| {
            let (begin, end) = self.slots.get(schedule)?.range(..=moment).next_back()?;
            Some(Slot { begin: *begin, end: *end })
        };
        let due = |duty: &Duty| {
            let slot = last_before(&duty.schedule, moment.min(duty.until.saturating_sub(1)))?;
            (slot.begin >= duty.from).then_some(slot)
        };
        // A meter may be read for a slot that began before its first duty.
        let begun = duties.iter().rev().filter(|duty| duty.from <= moment);
        begun.clone().find_map(due).or_else(|| last_before(&begun.chain(duties.first()).next()?.schedule, moment))
    }

    /// The slot that is open at a moment, if the meter is due then.
    pub fn due_at(&self, meter: &str, moment: i64) -> Option<Slot> {
        let duty = self.duties.get(meter)?.iter().find(|duty| (duty.from..duty.until).contains(&moment))?;
        let (begin, end) = self.slots.get(&duty.schedule)?.range(duty.from..=moment).next_back()?;
        (moment < *end).then_some(Slot { begin: *begin, end: *end })
    }

    /// When the slot that begins at `begin` ends.
    pub fn end_of(&self, meter: &str, begin: i64) -> Option<i64> {
        let schedules = self.duties.get(meter)?.iter().filter_map(|duty| self.slots.get(&duty.schedule));
        schedules.filter_map(|slots| slots.get(&begin).copied()).max()
    }

    /// The slots in which a meter was due, from `first` on, that were over at `end`; `None` if nothing is known of the meter.
    pub fn due(&self, meter: &str, first: i64, end: i64) -> Option<impl Iterator<Item = i64>> {
        let slots_of = move |duty: &Duty| {
            let (from, until) = (duty.from.max(first), duty.until);
            let slots = self.slots.get(&duty.schedule).into_iter().flatten();
            slots.filter(move |(begin, ends)| (from..until).contains(begin) && **ends <= end).map(|(begin, _)| *begin)
        };
        Some(self.duties.get(meter)?.iter().flat_map(slots_of))
    }
}
