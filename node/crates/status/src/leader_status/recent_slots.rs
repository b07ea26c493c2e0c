//! How the slots of the last two days went, for every meter: what the console draws without asking the database.
//!
//! ```text
//!   committed readings and marks --+
//!   slots that nobody read --------+--> slot 10:15:  on time {1, 2, 3 ..}  late {7}  backfilled {}  missed {4, 9}
//!   the database, after an election+                                     |
//!                                                              quarters of an hour, of any set of meters
//! ```
//!
//! Filled only while this node leads. A set of a million meters takes about 130 kB.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use api_messages::admin::QuarterCounts;
use roaring::RoaringTreemap;

/// The span of one number.
pub const QUARTER_MS: u64 = 15 * 60 * 1000;
/// So many of them are kept.
pub const QUARTERS: u64 = 2 * 24 * 4;

/// What became of a slot.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    OnTime,
    Late,
    Backfilled,
    Missed,
}

/// One slot of one meter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EndedSlot {
    pub meter: u64,
    /// When it began, Unix ms.
    pub slot: u64,
    pub outcome: Outcome,
}

/// Clones share the sets.
#[derive(Debug, Clone, Default)]
pub struct RecentSlots {
    table: Arc<Mutex<SlotTable>>,
}

#[derive(Debug, Default)]
struct SlotTable {
    /// By the moment at which the slots began.
    slots: BTreeMap<u64, SlotMeters>,
    /// Everything since this moment is known; 0: nothing is.
    known_since: u64,
    /// What the slots that are too old to be kept have left: a meter may be due only once a month.
    earlier: LastSlots,
}

/// Meters by how their last slot ended.
#[derive(Debug, Clone, Default)]
pub struct LastSlots {
    pub read: RoaringTreemap,
    /// By the beginning of the first slot that they have missed in a row.
    pub missed_since: BTreeMap<u64, RoaringTreemap>,
    /// The union of `missed_since`.
    missed: RoaringTreemap,
}

impl LastSlots {
    /// Goes on to the slot at `begin`.
    fn add(&mut self, begin: u64, slot: &SlotMeters) {
        for read in [&slot.on_time, &slot.late, &slot.backfilled] {
            if !self.missed.is_disjoint(read) {
                // An old reading that arrives now ends no later gap.
                for (_, missed) in self.missed_since.range_mut(..=begin) {
                    self.missed -= &*missed & read;
                    *missed -= read;
                }
                self.missed_since.retain(|_, missed| !missed.is_empty());
            }
            self.read |= read;
        }
        let first_missed = &slot.missed - &self.missed;
        if !first_missed.is_empty() {
            self.missed |= &first_missed;
            *self.missed_since.entry(begin).or_default() |= first_missed;
        }
        self.read -= &self.missed;
    }
}

/// The meters that were due at one moment, by what became of it.
#[derive(Debug, Default)]
struct SlotMeters {
    on_time: RoaringTreemap,
    late: RoaringTreemap,
    backfilled: RoaringTreemap,
    missed: RoaringTreemap,
}

/// The first of the kept quarters, when `now` is in the last one.
const fn first_quarter(now: u64) -> u64 {
    (now - now % QUARTER_MS).saturating_sub((QUARTERS - 1) * QUARTER_MS)
}

impl RecentSlots {
    fn with<T>(&self, act: impl FnOnce(&mut SlotTable) -> T) -> T {
        act(&mut self.table.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// A new leader knows nothing of the time before `now`.
    pub fn begin(&self, now: u64) {
        self.with(|table| *table = SlotTable { known_since: now, ..SlotTable::default() });
    }

    /// Adds what became of slots. The same may come again, and in any order: a reading replaces a mark, never the other way
    /// round.
    pub fn add(&self, ended: impl Iterator<Item = EndedSlot>, now: u64) {
        let first = first_quarter(now);
        self.with(|table| {
            for EndedSlot { meter, slot, outcome } in ended {
                table.slots.entry(slot).or_default().set(meter, outcome);
            }
            let kept = table.slots.split_off(&first);
            for (begin, slot) in std::mem::replace(&mut table.slots, kept) {
                table.earlier.add(begin, &slot);
            }
        });
    }

    /// Everything since this moment was added.
    pub fn set_known_since(&self, moment: u64) {
        self.with(|table| table.known_since = moment);
    }

    pub fn known_since(&self) -> u64 {
        self.with(|table| table.known_since)
    }

    /// Brings up to date the meters that have missed a slot which began `before`, and have not been read since.
    pub fn update_unread(&self, unread: &mut RoaringTreemap, before: u64) {
        self.with(|table| {
            for (begin, SlotMeters { on_time, late, backfilled, missed }) in &table.slots {
                [on_time, late, backfilled].into_iter().for_each(|read| *unread -= read);
                if *begin < before {
                    *unread |= missed;
                }
            }
        });
    }

    /// How the last slot of each of `meters` ended, as far as this leader knows one.
    pub fn last_of(&self, meters: &RoaringTreemap) -> LastSlots {
        self.with(|table| {
            let mut last = table.earlier.clone();
            for (begin, slot) in &table.slots {
                last.add(*begin, &slot.of(meters));
            }
            last.read &= meters;
            last.missed &= meters;
            last.missed_since.values_mut().for_each(|missed| *missed &= meters);
            last.missed_since.retain(|_, missed| !missed.is_empty());
            last
        })
    }

    /// When the first quarter begins, and the counts of each set of meters; `None` is all meters.
    pub fn count(&self, now: u64, sets: &[Option<RoaringTreemap>]) -> (u64, Vec<QuarterCounts>) {
        let begins = first_quarter(now);
        let counts = self.with(|table| sets.iter().map(|set| table.count(begins, set.as_ref())).collect());
        (begins, counts)
    }
}

impl SlotTable {
    fn count(&self, begins: u64, of: Option<&RoaringTreemap>) -> QuarterCounts {
        let mut counts = QuarterCounts::default();
        for quarter in 0..QUARTERS {
            let from = begins + quarter * QUARTER_MS;
            let slots = || self.slots.range(from..from + QUARTER_MS).map(|(_, meters)| meters);
            let sum = |set: fn(&SlotMeters) -> &RoaringTreemap| number(slots().map(|slot| common(set(slot), of)).sum());
            counts.on_time.push(sum(|slot| &slot.on_time));
            counts.late.push(sum(|slot| &slot.late));
            counts.backfilled.push(sum(|slot| &slot.backfilled));
            counts.missed.push(sum(|slot| &slot.missed));
            let mut missed = slots().map(|slot| &slot.missed).filter(|missed| !missed.is_empty());
            // Mostly all slots of a quarter begin at the same moment: then no union has to be made.
            let unread = match (missed.next(), missed.next()) {
                (None, _) => 0,
                (Some(one), None) => common(one, of),
                (Some(one), Some(two)) => common(&missed.fold(one | two, |all, more| all | more), of),
            };
            counts.meters_unread.push(number(unread));
        }
        counts
    }
}

impl SlotMeters {
    fn of(&self, meters: &RoaringTreemap) -> Self {
        Self {
            on_time: &self.on_time & meters,
            late: &self.late & meters,
            backfilled: &self.backfilled & meters,
            missed: &self.missed & meters,
        }
    }

    fn set(&mut self, meter: u64, outcome: Outcome) {
        if outcome == Outcome::Missed {
            if ![&self.on_time, &self.late, &self.backfilled].iter().any(|read| read.contains(meter)) {
                self.missed.insert(meter);
            }
            return;
        }
        self.missed.remove(meter);
        for (set, is_it) in [
            (&mut self.on_time, outcome == Outcome::OnTime),
            (&mut self.late, outcome == Outcome::Late),
            (&mut self.backfilled, outcome == Outcome::Backfilled),
        ] {
            let _ = if is_it { set.insert(meter) } else { set.remove(meter) };
        }
    }
}

fn common(meters: &RoaringTreemap, of: Option<&RoaringTreemap>) -> u64 {
    of.map_or_else(|| meters.len(), |of| meters.intersection_len(of))
}

fn number(count: u64) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: u64 = 1_000 * 24 * 3_600_000 + 5 * 60_000;
    const QUARTER: u64 = NOW - 5 * 60_000 - QUARTER_MS;

    fn slots(ended: &[(u64, u64, Outcome)]) -> RecentSlots {
        let recent = RecentSlots::default();
        recent.begin(NOW);
        recent.add(ended.iter().map(|&(meter, slot, outcome)| EndedSlot { meter, slot, outcome }), NOW);
        recent
    }

    /// On time, late, backfilled, missed, and meters unread, in the last quarter that is over.
    fn last(recent: &RecentSlots, of: Option<&[u64]>) -> [u32; 5] {
        let (begins, counts) = recent.count(NOW, &[of.map(|of| of.iter().copied().collect())]);
        let place = usize::try_from((QUARTER - begins) / QUARTER_MS).expect("it is small");
        let counts = counts.first().expect("one set");
        let all = [&counts.on_time, &counts.late, &counts.backfilled, &counts.missed, &counts.meters_unread];
        all.map(|numbers| numbers.get(place).copied().expect("every quarter has a number"))
    }

    #[test]
    fn slots_count_by_their_outcome_and_by_the_asked_meters() {
        use Outcome::{Backfilled, Late, Missed, OnTime};
        let recent = slots(&[(1, QUARTER, OnTime), (2, QUARTER, Late), (3, QUARTER, Backfilled), (4, QUARTER, Missed)]);
        assert_eq!(last(&recent, None), [1, 1, 1, 1, 1]);
        assert_eq!(last(&recent, Some(&[1, 4, 9])), [1, 0, 0, 1, 1]);
        assert_eq!(last(&recent, Some(&[])), [0; 5]);
    }

    #[test]
    fn a_reading_replaces_a_mark_and_never_the_other_way_round() {
        use Outcome::{Late, Missed, OnTime};
        assert_eq!(last(&slots(&[(1, QUARTER, Missed), (1, QUARTER, Late)]), None), [0, 1, 0, 0, 0]);
        assert_eq!(last(&slots(&[(1, QUARTER, OnTime), (1, QUARTER, Missed)]), None), [1, 0, 0, 0, 0]);
    }

    #[test]
    fn a_meter_that_missed_several_slots_of_a_quarter_is_one_unread_meter() {
        use Outcome::Missed;
        let five = 5 * 60_000;
        let recent = slots(&[(1, QUARTER, Missed), (1, QUARTER + five, Missed), (2, QUARTER + 2 * five, Missed)]);
        assert_eq!(last(&recent, None), [0, 0, 0, 3, 2]);
    }

    #[test]
    fn a_meter_is_unread_from_an_old_missed_slot_until_its_next_reading() {
        use Outcome::{Late, Missed, OnTime};
        let (old, new) = (QUARTER - QUARTER_MS, QUARTER);
        let recent = slots(&[
            (1, old, Missed),
            (2, old, Missed),
            (2, new, Late),
            (3, old, OnTime),
            (3, new, Missed),
            (5, new, OnTime),
        ]);
        let mut unread = [4, 5].into();
        recent.update_unread(&mut unread, new);
        assert_eq!(unread, [1, 4].into());
    }

    #[test]
    fn the_last_slot_of_a_meter_counts_however_long_ago_it_began() {
        use Outcome::{Late, Missed, OnTime};
        let month_ago = QUARTER - 30 * 24 * 3_600_000;
        let before = QUARTER - QUARTER_MS;
        let recent = slots(&[
            (1, month_ago, Missed),
            (2, month_ago, Missed),
            (2, QUARTER, Late),
            (3, month_ago, OnTime),
            (4, month_ago, OnTime),
            (4, before, Missed),
            (4, QUARTER, Missed),
            (5, QUARTER, Missed),
        ]);
        let older_reading = EndedSlot { meter: 1, slot: month_ago - QUARTER_MS, outcome: Late };
        recent.add([older_reading].into_iter(), NOW);
        let last = recent.last_of(&[1, 2, 3, 4].into());
        assert_eq!(last.read, [2, 3].into());
        assert_eq!(last.missed_since, [(month_ago, [1].into()), (before, [4].into())].into());
    }

    #[test]
    fn what_is_older_than_two_days_is_forgotten() {
        let recent = slots(&[(1, QUARTER, Outcome::OnTime)]);
        let later = NOW + QUARTERS * QUARTER_MS;
        recent.add([EndedSlot { meter: 1, slot: QUARTER, outcome: Outcome::OnTime }].into_iter(), later);
        assert_eq!(recent.with(|table| table.slots.len()), 0);
    }
}
