//! Counts the slots that `slot_total` does not have yet, into `open_total`.

use sql::connection::{DatabaseError, NamedRow, OnDuplicate, Session, Table, if_table_exists};
use sql::row;

use super::clock::LedgerClock;
use super::open_totals::AHEAD_MS;
use super::plant_totals::PlantTotals;
use crate::rollup::slot_total::{self, QUARTER_MS, SlotTotal, quarter_of};

/// The quarter of a daily slot stays open for as long.
const REACH_MS: u64 = 26 * 4 * QUARTER_MS;

const TOTALS: Table = Table { name: "open_total", on_duplicate: OnDuplicate::Keep };

/// Replaces the last count.
pub async fn count_open_slots(session: &mut Session) -> Result<(), DatabaseError> {
    session.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ").await?;
    session.begin_with("WITH CONSISTENT SNAPSHOT, READ ONLY", session.settings.statement_timeout).await?;
    let rows = counted_rows(session).await;
    let rows = session.end_transaction(rows).await?;
    if rows.is_empty() {
        return Ok(());
    }
    session.begin().await?;
    let stored = async {
        session.execute("DELETE FROM open_total").await?;
        TOTALS.insert(session, rows).await
    };
    let stored = stored.await;
    if_table_exists(session.end_transaction(stored).await).map(drop)
}

/// None while `slot_total` is far behind.
async fn counted_rows(session: &mut Session) -> Result<Vec<NamedRow>, DatabaseError> {
    let Some(clock) = LedgerClock::read(session).await? else { return Ok(Vec::new()) };
    let reach = quarter_of(clock.now.saturating_sub(REACH_MS));
    let outdated = if_table_exists(slot_total::outdated_blocks(session).await)?.unwrap_or_default();
    let first_outdated = outdated.iter().map(|block| block.quarter).find(|quarter| *quarter >= reach);
    let uncounted = slot_total::quarters(session).await?.map_or(reach, |quarters| quarters.end);
    let from = first_outdated.unwrap_or(uncounted);
    let plant = PlantTotals::exact(session, from..clock.now + AHEAD_MS).await?;
    if !plant.rest.is_empty() {
        return Ok(Vec::new());
    }
    let row = |(number, total): (u32, SlotTotal)| {
        let ends = if total.ends > clock.horizon { total.ends } else { 0 };
        let [due, on_time, late, backfilled, missed] = total.counts;
        Ok(row! {
            counted_at: session.moment(clock.now)?, number, counted_from: session.moment(from)?, slot: session.moment(total.slot)?,
            reason: total.reason, ends: session.moment(ends)?, due, on_time, late, backfilled, missed,
        })
    };
    (0..).zip(plant.totals).map(row).collect()
}
