//! The slots of a block of meters in one hour, counted by duty and outcome. Moments are Unix ms.

use std::iter::once;
use std::ops::{Range, RangeInclusive};

use mysql_async::Row;
use raft_store::state::UnixMillis;
use sql::connection::{DatabaseError, Session, as_ms, cell, millis};

use super::clock::LedgerClock;
use super::miss_list::MissedSlots;
use crate::begun_slots::BegunSlots;
use crate::rollup::PlantZone;
use crate::rollup::block::BLOCK;
use crate::rollup::slot_pack::{self, Outcome, PackBuilder, StoredPack};
use crate::rollup::slot_total::{self, SlotTotal};

/// Meter ids of one statement, which returns a row or more for each.
const PAGE: u64 = 1_000;

#[derive(Debug)]
pub struct HourSlots {
    pub block: u64,
    pub hour: Range<u64>,
    pub duties: Vec<DutySlots>,
    /// As [`closed_totals`] gave them before the count.
    totals: Option<Vec<SlotTotal>>,
}

#[derive(Debug)]
pub struct DutySlots {
    pub meter: u64,
    /// With the beginning of the duty.
    pub outcome: Outcome,
    /// Due, on time, late, backfilled, missed.
    pub counts: [u64; 5],
    pub missed: Option<MissedSlots>,
}

pub fn pages(block: u64) -> impl Iterator<Item = RangeInclusive<u64>> {
    (block * BLOCK..(block + 1) * BLOCK).step_by(PAGE as usize).map(|first| first..=first + PAGE - 1)
}

/// `None` unless `slot_total` has a valid count of the whole hour. If it has, it will also notice a late record.
pub async fn closed_totals(
    session: &mut Session,
    block: u64,
    hour: &Range<u64>,
) -> Result<Option<Vec<SlotTotal>>, DatabaseError> {
    let quarters = slot_total::quarters(session).await?.unwrap_or_default();
    let totals = slot_total::of_block(session, hour.clone(), block).await?;
    Ok(totals.filter(|_| quarters.start <= hour.start && hour.end <= quarters.end))
}

impl HourSlots {
    pub async fn count(session: &mut Session, block: u64, hour: Range<u64>) -> Result<Self, DatabaseError> {
        let totals = closed_totals(session, block, &hour).await?;
        let clock = LedgerClock::read(session).await?.ok_or_else(|| session.unexpected("table", "ledger_horizon"))?;
        // Slots with an outcome are all taken as closed, which makes fewer rows.
        let columns = format!(
            "d.meter_id, d.due_from, COALESCE(r.node_id, x.node_id, 0) AS by_node, COALESCE(x.reason, '') AS missed_for, \
             IF(COALESCE(r.meter_id, x.meter_id) IS NULL, {}, 0) AS end_class, {}, {}, \
             MAX(d.line_id) AS on_line, {} AS first_missed, {} AS last_missed",
            clock.end_class_sql("s.ends"),
            as_ms("d.due_from"),
            slot_total::count_columns(),
            millis("MIN(x.slot)"),
            millis("MAX(x.slot)")
        );
        let mut duties = Vec::new();
        for meters in pages(block) {
            let mut slots = BegunSlots::find(session, hour.start..hour.end.min(clock.now + 1), meters).await?;
            while let Some(rows) = slots.next(session, &columns, "GROUP BY 1, 2, 3, 4, 5 ORDER BY NULL").await? {
                duties.extend(session.read_all("slot_ledger", &rows, DutySlots::of)?);
            }
        }
        Ok(Self { block, hour, duties, totals })
    }

    /// Replaces the packs of the hour and its day, in the caller's transaction.
    pub async fn store_packs(&self, session: &mut Session, zone: &PlantZone) -> Result<(), DatabaseError> {
        let (&Self { block, ref hour, .. }, day) = (self, zone.day_of(UnixMillis(self.hour.start)));
        let mut builder = PackBuilder::new(zone.bounds(day).0);
        for duty in &self.duties {
            let meter = (duty.meter % BLOCK) as usize;
            builder.add(duty.outcome.clone(), once(meter..meter + 1), duty.counts.map(u64::cast_signed));
        }
        let stored = StoredPack::new(&builder.finish(hour), self.totals.is_some());
        slot_pack::write(session, block, hour, &stored).await?;
        // Another leader may have counted a late record meanwhile.
        if stored.is_final && closed_totals(session, block, hour).await? != self.totals {
            slot_pack::outdate(session, block, hour).await?;
        }
        slot_pack::add_up_day(session, block, &zone.hours(day)).await
    }
}

impl DutySlots {
    fn of(row: &Row) -> Option<Self> {
        let (it, counts) = (|column: &str| cell::<u64>(row, column), slot_total::counts(row)?);
        let (reason, end_class) = (cell(row, "missed_for")?, cell(row, "end_class")?);
        let outcome = Outcome { due_at: it("due_from_ms")?, node_id: it("by_node")?, reason, end_class };
        let missed = match counts {
            [.., 0] => None,
            [.., count] => {
                let (first, last) = (it("first_missed")?, it("last_missed")?);
                Some(MissedSlots { name: String::new(), line: it("on_line")?, count, first, last })
            }
        };
        Some(Self { meter: it("meter_id")?, outcome, counts, missed })
    }
}
