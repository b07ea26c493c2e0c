//! Packs the days before yesterday that have no final pack: after late records, an upgrade, a long shutdown or a change of the time zone.

use std::ops::Range;

use jiff::ToSpan as _;
use jiff::civil::Date;
use mysql_async::Row;
use raft_store::state::UnixMillis;
use sql::connection::{DatabaseError, Session, as_ms, cell};

use super::clock::LedgerClock;
use super::hour_slots::{HourSlots, closed_totals};
use crate::rollup::block::BLOCK;
use crate::rollup::{PlantZone, slot_pack, slot_total};

/// It may be given up after any step.
#[derive(Debug)]
pub struct PackRepair {
    zone: PlantZone,
    /// With their blocks. The newest is the last, and is packed first.
    days_left: Vec<(Date, u64)>,
}

impl PackRepair {
    pub async fn begin(session: &mut Session, zone: &PlantZone) -> Result<Self, DatabaseError> {
        let mut repair = Self { zone: zone.clone(), days_left: Vec::new() };
        let Some((clock, totalled)) = LedgerClock::read(session).await?.zip(slot_total::quarters(session).await?)
        else {
            return Ok(repair);
        };
        let sql = format!("SELECT meter_id DIV {BLOCK} AS block, {} FROM duty GROUP BY 1", as_ms("MIN(due_from)"));
        let read = |row: &Row| cell::<u64>(row, "block").zip(cell::<u64>(row, "due_from_ms"));
        let (blocks, packed) = (session.select(&sql, Vec::new(), read).await?, slot_pack::final_days(session).await?);
        let begins = clock.begins.max(totalled.start);
        let ends = totalled.end.min(zone.bounds(zone.day_of(UnixMillis(clock.now)).saturating_sub(1.day())).0);
        let days = zone.day_of(UnixMillis(begins)).series(1.day()).map(|day| (day, zone.bounds(day)));
        for (day, time) in days.skip_while(|(_, time)| time.0 < begins).take_while(|(_, time)| time.1 <= ends) {
            let missing =
                blocks.iter().filter(|(block, due_from)| *due_from < time.1 && !packed.contains(&(*block, time)));
            repair.days_left.extend(missing.map(|(block, _)| (day, *block)));
        }
        Ok(repair)
    }

    /// Packs an hour, or ends a day. `None`: nothing was left.
    pub async fn step(mut self, session: &mut Session) -> Result<Option<Self>, DatabaseError> {
        let Some(&(day, block)) = self.days_left.last() else { return Ok(None) };
        let hours = self.zone.hours(day);
        let counted = count_next(session, block, &hours).await?;
        session.begin().await?;
        let stored = match counted {
            Some(slots) => slots.store_packs(session, &self.zone).await,
            None => {
                self.days_left.pop();
                slot_pack::add_up_day(session, block, &hours).await
            }
        };
        session.end_transaction(stored).await.map(|()| Some(self))
    }
}

/// The first of the `hours` that is not final, and can be by now.
async fn count_next(
    session: &mut Session,
    block: u64,
    hours: &[Range<u64>],
) -> Result<Option<HourSlots>, DatabaseError> {
    let stored = slot_pack::read(session, block, hours, "").await?;
    for hour in hours.iter().filter(|hour| stored.get(&hour.end).is_none_or(|stored| !stored.is_final)) {
        if closed_totals(session, block, hour).await?.is_some() {
            return HourSlots::count(session, block, hour.clone()).await.map(Some);
        }
    }
    Ok(None)
}
