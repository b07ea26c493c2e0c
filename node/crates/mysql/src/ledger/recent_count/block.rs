//! Which hours of a block of meters have to be counted, and their slots by group.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::ops::Range;

use jiff::civil::Date;
use sql::connection::{DatabaseError, Session, as_ms, only};

use super::lists::ListPlan;
use super::table::{self, CountedHour, SumKey};
use crate::ledger::hour_slots::{DutySlots, HourSlots, pages};
use crate::ledger::miss_list::between;
use crate::rollup::PlantZone;
use crate::rollup::slot_pack::Outcome;
use crate::rollup::slot_sum::{present_duties, store_groups};
use crate::rollup::slot_total;

#[derive(Debug)]
pub struct Block {
    number: u64,
    /// By the meter and the duty's beginning.
    duties: BTreeMap<(u64, u64), GroupedDuty>,
    /// Each with its digest.
    hours_left: Vec<(Range<u64>, Option<u64>)>,
}

#[derive(Debug)]
struct GroupedDuty {
    until: u64,
    group: u64,
    region: u64,
}

impl Block {
    /// Also deletes its sums of other days.
    pub async fn read(
        session: &mut Session,
        number: u64,
        (days, zone): (&BTreeSet<Date>, &PlantZone),
        now: u64,
    ) -> Result<Self, DatabaseError> {
        let mut block = Self { number, duties: grouped_duties(session, number).await?, hours_left: Vec::new() };
        let mut stored = table::digests(session, number).await?;
        let totalled = slot_total::quarters(session).await?.unwrap_or_default();
        for hour in days.iter().flat_map(|day| zone.hours(*day)).filter(|hour| hour.start <= now) {
            let digest = block.digest(session, &hour, zone, &totalled).await?;
            if stored.remove(&hour.start).flatten().is_none_or(|stored| Some(stored) != digest) {
                block.hours_left.push((hour, digest));
            }
        }
        for begins in stored.into_keys() {
            table::forget(session, number, begins).await?;
        }
        Ok(block)
    }

    /// Of all that the hour's sums depend on. `None`: `slot_total` has no valid count of it. Another release may give another digest,
    /// which costs one count.
    async fn digest(
        &self,
        session: &mut Session,
        hour: &Range<u64>,
        zone: &PlantZone,
        totalled: &Range<u64>,
    ) -> Result<Option<u64>, DatabaseError> {
        let sql = format!("SELECT {} FROM schedule_slot WHERE slot >= ? AND slot < ? ORDER BY slot", as_ms("slot"));
        let time = vec![session.moment(hour.start)?, session.moment(hour.end)?];
        let slots: Vec<u64> = session.select(&sql, time, only).await?;
        let totals = slot_total::of_block(session, hour.clone(), self.number).await?;
        let Some(totals) = totals.filter(|_| slots.iter().all(|slot| totalled.contains(slot))) else { return Ok(None) };
        let mut hasher = DefaultHasher::new();
        (zone.name(), slots, totals).hash(&mut hasher);
        for (key, duty) in self.duties.iter().filter(|((_, from), duty)| *from < hour.end && hour.start < duty.until) {
            (key, duty.until.min(hour.end), duty.group).hash(&mut hasher);
        }
        Ok(Some(hasher.finish()))
    }

    /// Counts an hour. If none is left, it adds up the block's lists, and returns `None`.
    pub async fn step(
        mut self,
        session: &mut Session,
        zone: &PlantZone,
        lists: &ListPlan,
    ) -> Result<Option<Self>, DatabaseError> {
        let Some((hour, digest)) = self.hours_left.pop() else {
            for meters in pages(self.number) {
                lists.add_up(session, &meters).await?;
            }
            return Ok(None);
        };
        let slots = HourSlots::count(session, self.number, hour).await?;
        let mut counted = CountedHour { block: self.number, begins: slots.hour.start, digest, ..Default::default() };
        slots.duties.iter().for_each(|duty| self.add(&mut counted, duty));
        counted.store(session, zone, &slots).await?;
        Ok(Some(self))
    }

    /// A duty that was written since the block was read waits for the next count.
    fn add(&self, counted: &mut CountedHour, DutySlots { meter, outcome, counts, missed }: &DutySlots) {
        let &Outcome { due_at, node_id, ref reason, end_class } = outcome;
        let Some(duty) = self.duties.get(&(*meter, due_at)) else { return };
        for (is_region, group_id) in [(false, duty.group), (true, duty.region)] {
            let key = SumKey { is_region, group_id, node_id, reason: reason.clone(), end_class };
            slot_total::add(counted.sums.entry(key).or_default(), *counts);
        }
        if let Some(slots) = missed {
            counted
                .misses
                .entry((*meter, reason.clone()))
                .and_modify(|sum| sum.add(slots))
                .or_insert_with(|| slots.clone());
        }
    }
}

/// Also stores their groups.
async fn grouped_duties(session: &mut Session, block: u64) -> Result<BTreeMap<(u64, u64), GroupedDuty>, DatabaseError> {
    let mut all = BTreeMap::new();
    for meters in pages(block) {
        let duties = present_duties(session, &between(&meters)).await?;
        let mut ids = BTreeMap::new();
        for duty in &duties {
            let (group, region) = *ids.entry(&duty.group).or_insert_with_key(|it| (it.id(), it.of_region().id()));
            all.insert((duty.meter, duty.from), GroupedDuty { until: duty.until.unwrap_or(u64::MAX), group, region });
        }
        store_groups(session, ids.into_keys().collect()).await?;
    }
    Ok(all)
}
