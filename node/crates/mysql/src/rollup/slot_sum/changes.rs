//! What is added to the rows of `slot_sum`, or taken from them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use jiff::civil::Date;
use mysql_async::Row;
use sql::connection::{DatabaseError, Delete, OnDuplicate, Session, Table, as_ms, cell, day_value};
use sql::row;

use super::duties::{Duty, SlotGroup};
use super::span::SumSpan;
use crate::rollup::PlantZone;

const SUMS: Table = Table {
    name: "slot_sum",
    on_duplicate: OnDuplicate::Assign(
        "unaccounted = slot_sum.unaccounted + {new:unaccounted}, on_time = slot_sum.on_time + {new:on_time}, \
         late = slot_sum.late + {new:late}, backfilled = slot_sum.backfilled + {new:backfilled}, \
         missed = slot_sum.missed + {new:missed}",
    ),
};
const EMPTIED: Delete = Delete {
    table: "slot_sum",
    key: &["day", "span", "group_id", "node_id", "reason"],
    condition: " AND unaccounted = 0 AND on_time = 0 AND late = 0 AND backfilled = 0 AND missed = 0",
};

/// Unaccounted for, on time, late, backfilled, missed.
type Counts = [i64; 5];
/// A node and a reason.
type Outcome = (u64, String);

/// The slots of some meters on one day.
#[derive(Debug)]
pub struct DaySlots {
    day: Date,
    time: Range<u64>,
    /// When they begin, in order, by schedule.
    slots: BTreeMap<u64, Vec<u64>>,
    /// By the meter and the beginning of its duty.
    tallies: BTreeMap<(u64, u64), Vec<(Outcome, Counts)>>,
}

#[derive(Debug, Default)]
pub struct Changes<'a>(BTreeMap<&'a SlotGroup, BTreeMap<(Date, Outcome), Counts>>);

impl DaySlots {
    /// Without the slots that were due. `meters` is a condition that follows a column of meter ids.
    pub async fn tallied(
        session: &mut Session,
        zone: &PlantZone,
        day: Date,
        meters: &str,
    ) -> Result<Self, DatabaseError> {
        let (begin, end) = zone.bounds(day);
        let mut all = Self { day, time: begin..end, slots: BTreeMap::new(), tallies: BTreeMap::new() };
        let sql = format!(
            "SELECT meter_id, {}, node_id, reason, on_time, late, backfilled, missed FROM slot_tally \
             WHERE day = ? AND meter_id {meters}",
            as_ms("due_from")
        );
        let read = |row: &Row| {
            let counts = [0, cell(row, "on_time")?, cell(row, "late")?, cell(row, "backfilled")?, cell(row, "missed")?];
            let outcome = (cell(row, "node_id")?, cell(row, "reason")?);
            Some(((cell(row, "meter_id")?, cell(row, "due_from_ms")?), (outcome, counts)))
        };
        for (duty, tally) in session.select(&sql, vec![day_value(day)], read).await? {
            all.tallies.entry(duty).or_default().push(tally);
        }
        Ok(all)
    }

    /// With the slots that were due by the schedules of `duties`.
    pub async fn and_due(mut self, session: &mut Session, duties: &[&BTreeSet<Duty>]) -> Result<Self, DatabaseError> {
        let schedules = BTreeSet::from_iter(duties.iter().copied().flatten().map(|duty| duty.group.schedule));
        let sql = format!(
            "SELECT schedule_id, {} FROM schedule_slot WHERE schedule_id IN ({}) AND slot >= ? AND slot < ? ORDER BY schedule_id, slot",
            as_ms("slot"),
            crate::read::places::list(&schedules)
        );
        let time = vec![session.moment(self.time.start)?, session.moment(self.time.end)?];
        for (schedule, slot) in
            session.select(&sql, time, |row| cell(row, "schedule_id").zip(cell(row, "slot_ms"))).await?
        {
            self.slots.entry(schedule).or_default().push(slot);
        }
        Ok(self)
    }

    fn count_due(&self, schedule: u64, time: Range<u64>) -> i64 {
        let before = |moment| self.slots.get(&schedule).map_or(0, |slots| slots.partition_point(|slot| *slot < moment));
        ((before(time.end) - before(time.start)) as u64).cast_signed()
    }
}

fn add(sums: &mut Counts, counts: Counts, sign: i64) {
    sums.iter_mut().zip(counts).for_each(|(sum, count)| *sum += sign * count);
}

impl<'a> Changes<'a> {
    /// `sign` is 1, or -1 to take the slots of these duties away.
    pub fn add(&mut self, day: &DaySlots, duties: impl IntoIterator<Item = &'a Duty>, sign: i64) {
        for duty in duties {
            let Some(time) = duty.within(&day.time) else { continue };
            let (sums, mut unaccounted) =
                (self.0.entry(&duty.group).or_default(), day.count_due(duty.group.schedule, time));
            for (outcome, counts) in day.tallies.get(&(duty.meter, duty.from)).into_iter().flatten() {
                add(sums.entry((day.day, outcome.clone())).or_default(), *counts, sign);
                unaccounted -= counts.iter().sum::<i64>();
            }
            add(sums.entry((day.day, Outcome::default())).or_default(), [unaccounted, 0, 0, 0, 0], sign);
        }
    }

    pub async fn store(self, session: &mut Session) -> Result<(), DatabaseError> {
        let (mut rows, mut reduced) = (Vec::new(), Vec::new());
        for ((day, span, group_id, (node_id, reason)), counts) in self.by_row() {
            if counts.iter().any(|count| *count < 0) {
                reduced.push(vec![day_value(day), (span as u8).into(), group_id.into(), node_id.into(), reason.into()]);
            }
            let [unaccounted, on_time, late, backfilled, missed] = counts;
            rows.push(row! {
                day: day_value(day), span: span as u8, group_id, node_id, reason, unaccounted, on_time, late, backfilled, missed,
            });
        }
        SUMS.insert(session, rows).await?;
        EMPTIED.delete(session, reduced).await
    }

    fn by_row(&self) -> BTreeMap<(Date, SumSpan, u64, &Outcome), Counts> {
        let mut rows = BTreeMap::new();
        for (group, days) in &self.0 {
            let (id, region) = (group.id(), (SumSpan::RegionDay, group.of_region().id()));
            for ((day, outcome), counts) in days {
                for (span, id) in SumSpan::OF_LINES.map(|span| (span, id)).into_iter().chain([region]) {
                    add(rows.entry((span.around(*day).from, span, id, outcome)).or_default(), *counts, 1);
                }
            }
        }
        rows.retain(|_, counts| *counts != Counts::default());
        rows
    }
}
