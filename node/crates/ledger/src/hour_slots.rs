//! The slots of a block of meters in one hour, counted by duty and outcome. Moments are Unix ms.

use std::iter::once;
use std::ops::{Range, RangeInclusive};

use mysql_async::Row;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, as_ms, cell};

use super::clock::LedgerClock;
use crate::begun_slots::BegunSlots;
use crate::packs::{self, Outcome, Pack, PackBuilder, StoredPack};
use crate::quarter_counts::{self, TimeCount};
use reading_store::PlantZone;
use reading_store::count_marks::BLOCK;

/// The number of meter ids that one statement covers. It returns a row or more for each.
const PAGE: u64 = 1_000;

#[derive(Debug)]
pub struct HourSlots {
    pub block: u64,
    pub hour: Range<u64>,
    pub duties: Vec<DutySlots>,
    /// The hour's rows of `slot_total`, as [`closed_quarters`] returned them before the count.
    quarter_rows: Option<Vec<TimeCount>>,
}

#[derive(Debug)]
pub struct DutySlots {
    pub meter: u64,
    /// The outcome of the slots. Its `due_at` is the beginning of the duty.
    pub outcome: Outcome,
    /// The numbers of due, on-time, late, backfilled and missed slots.
    pub counts: [u64; 5],
}

fn pages(block: u64) -> impl Iterator<Item = RangeInclusive<u64>> {
    (block * BLOCK..(block + 1) * BLOCK).step_by(PAGE as usize).map(|first| first..=first + PAGE - 1)
}

/// Returns the block's rows of `slot_total` for `hour`, or `None` unless they are a valid count of the whole hour. If they are, that table
/// will also notice a late record.
pub async fn closed_quarters(
    session: &mut Session,
    block: u64,
    hour: &Range<u64>,
) -> Result<Option<Vec<TimeCount>>, DatabaseError> {
    let quarters = reading_store::count_marks::quarters(session).await?.unwrap_or_default();
    let quarter_rows = quarter_counts::of_block(session, hour.clone(), block).await?;
    Ok(quarter_rows.filter(|_| quarters.start <= hour.start && hour.end <= quarters.end))
}

impl HourSlots {
    pub async fn count(session: &mut Session, block: u64, hour: Range<u64>) -> Result<Self, DatabaseError> {
        let quarter_rows = closed_quarters(session, block, &hour).await?;
        let clock = LedgerClock::read(session).await?.ok_or_else(|| session.unexpected("table", "ledger_horizon"))?;
        // Slots with an outcome are all taken as closed, which makes fewer rows.
        let columns = format!(
            "d.meter_id, d.due_from, COALESCE(r.node_id, x.node_id, 0) AS by_node, COALESCE(x.reason, '') AS missed_for, \
             IF(COALESCE(r.meter_id, x.meter_id) IS NULL, {}, 0) AS end_class, {}, {}",
            clock.end_class_sql("s.ends"),
            as_ms("d.due_from"),
            quarter_counts::count_columns()
        );
        let mut duties = Vec::new();
        for meters in pages(block) {
            let mut slots = BegunSlots::find(session, hour.start..hour.end.min(clock.now + 1), meters).await?;
            while let Some(rows) = slots.next(session, &columns, "GROUP BY 1, 2, 3, 4, 5 ORDER BY NULL").await? {
                duties.extend(session.read_all("slot_ledger", &rows, DutySlots::of)?);
            }
        }
        Ok(Self { block, hour, duties, quarter_rows })
    }

    pub fn pack(&self, zone: &PlantZone) -> Pack {
        let mut builder = PackBuilder::new(zone.bounds(zone.day_of(UnixMillis(self.hour.start))).0);
        for duty in &self.duties {
            let meter = (duty.meter % BLOCK) as usize;
            builder.add(duty.outcome.clone(), once(meter..meter + 1), duty.counts.map(u64::cast_signed));
        }
        builder.finish(&self.hour)
    }

    /// Replaces the packs of the hour and its day, in the caller's transaction.
    pub async fn store_packs(&self, session: &mut Session, zone: &PlantZone) -> Result<(), DatabaseError> {
        let &Self { block, ref hour, .. } = self;
        let day = zone.day_of(UnixMillis(hour.start));
        let stored = StoredPack::new(&self.pack(zone), self.quarter_rows.is_some());
        packs::write(session, block, hour, &stored).await?;
        // Another leader may have counted a late record meanwhile.
        if stored.is_final && closed_quarters(session, block, hour).await? != self.quarter_rows {
            packs::outdate(session, block, hour).await?;
        }
        packs::add_up_day(session, block, &zone.hours(day)).await
    }
}

impl DutySlots {
    fn of(row: &Row) -> Option<Self> {
        let outcome = Outcome {
            due_at: cell(row, "due_from_ms")?,
            node_id: cell(row, "by_node")?,
            reason: cell(row, "missed_for")?,
            end_class: cell(row, "end_class")?,
        };
        Some(Self { meter: cell(row, "meter_id")?, outcome, counts: quarter_counts::counts(row)? })
    }
}
