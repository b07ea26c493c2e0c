//! A pass that packs the hours which have no valid pack, one hour and block of meters at a time. Moments are Unix ms.
//!
//! A pass may be given up after any step: the next one keeps the closed hours that it has packed.

use std::collections::BTreeSet;
use std::ops::Range;

use jiff::ToSpan as _;
use jiff::civil::Date;
use mysql_async::Row;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, as_ms, cell};

use super::clock::LedgerClock;
use super::hour_slots::{HourSlots, closed_quarters};
use super::open_hours::{days_of_pass, publish};
use crate::packs;
use crate::quarter_counts;
use reading_store::PlantZone;
use reading_store::count_marks::BLOCK;

#[derive(Debug)]
pub struct Packing {
    zone: PlantZone,
    began_at: u64,
    has_open_hours: bool,
    /// The days that are left to pack, each with its block. The newest is the last, and is packed first.
    days_left: Vec<(Date, u64)>,
    /// The hours that are left of the day that is being packed, each with its block.
    hours_left: Vec<(Range<u64>, u64)>,
}

impl Packing {
    /// Begins a pass over yesterday and today. Returns `None` until the table is made and the ledger has begun.
    pub async fn of_recent_days(
        session: &mut Session,
        zone: &PlantZone,
        has_open_hours: bool,
    ) -> Result<Option<Self>, DatabaseError> {
        let Some(clock) = LedgerClock::read(session).await? else { return Ok(None) };
        let blocks = first_duties(session).await?;
        let first = (*days_of_pass(zone, clock.now).start()).max(zone.day_of(UnixMillis(clock.begins)));
        let days = first.series(1.day()).take_while(|day| zone.bounds(*day).0 <= clock.now);
        let days_left = days.flat_map(|day| blocks.iter().map(move |(block, _)| (day, *block))).collect();
        Ok(Some(Self { zone: zone.clone(), began_at: clock.now, has_open_hours, days_left, hours_left: Vec::new() }))
    }

    /// Begins a pass over the days before yesterday that lack a final pack. They do after late records, an upgrade, a long shutdown or a
    /// change of the time zone.
    pub async fn of_past_days(session: &mut Session, zone: &PlantZone) -> Result<Option<Self>, DatabaseError> {
        let Some(clock) = LedgerClock::read(session).await? else { return Ok(None) };
        let Some(counted) = reading_store::count_marks::quarters(session).await? else { return Ok(None) };
        let blocks = first_duties(session).await?;
        let packed = packs::final_days(session).await?;
        let first = zone.day_of(UnixMillis(clock.begins.max(counted.start)));
        let ends = counted.end.min(zone.bounds(*days_of_pass(zone, clock.now).start()).0);
        let mut days_left = Vec::new();
        for day in first.series(1.day()).take_while(|day| zone.bounds(*day).1 <= ends) {
            let time = zone.bounds(day);
            let lacks = |(block, due_from): &&(u64, u64)| *due_from < time.1 && !packed.contains(&(*block, time));
            days_left.extend(blocks.iter().filter(lacks).map(|(block, _)| (day, *block)));
        }
        Ok(Some(Self {
            zone: zone.clone(),
            began_at: clock.now,
            has_open_hours: false,
            days_left,
            hours_left: Vec::new(),
        }))
    }

    /// Packs one hour, or finds the hours of the next day. Returns `None` once the pass is complete.
    pub async fn step(mut self, session: &mut Session) -> Result<Option<Self>, DatabaseError> {
        if let Some((hour, block)) = self.hours_left.pop() {
            let slots = HourSlots::count(session, block, hour).await?;
            session.begin().await?;
            let stored = slots.store_packs(session, &self.zone).await;
            session.end_transaction(stored).await?;
        } else if let Some((day, block)) = self.days_left.pop() {
            self.begin_day(session, day, block).await?;
        } else {
            if self.has_open_hours {
                publish(session, &self.zone, self.began_at).await?;
            }
            return Ok(None);
        }
        Ok(Some(self))
    }

    async fn begin_day(&mut self, session: &mut Session, day: Date, block: u64) -> Result<(), DatabaseError> {
        let hours = self.zone.hours(day);
        let (begins, ends) = self.zone.bounds(day);
        let stored = packs::read(session, block, &hours, "").await?;
        let outdated = quarter_counts::outdated_blocks(session).await?;
        let outdated = BTreeSet::from_iter(outdated.iter().filter(|it| it.block == block).map(|it| it.quarter));
        let mut are_all_valid = true;
        for hour in hours.iter().filter(|hour| hour.start <= self.began_at) {
            if stored.get(&hour.end).is_some_and(|pack| pack.is_valid(hour, &outdated)) {
                continue;
            }
            are_all_valid = false;
            if self.has_open_hours || closed_quarters(session, block, hour).await?.is_some() {
                self.hours_left.push((hour.clone(), block));
            }
        }
        // The hours may have been packed for the days of another zone.
        let whole_day = packs::read(session, block, std::slice::from_ref(&(begins..ends)), "").await?;
        if are_all_valid && whole_day.get(&ends).is_none_or(|pack| !pack.is_final) {
            session.begin().await?;
            let stored = packs::add_up_day(session, block, &hours).await;
            session.end_transaction(stored).await?;
        }
        Ok(())
    }
}

/// Returns each block with the beginning of its first duty.
async fn first_duties(session: &mut Session) -> Result<Vec<(u64, u64)>, DatabaseError> {
    let sql = format!("SELECT meter_id DIV {BLOCK} AS block, {} FROM duty GROUP BY 1", as_ms("MIN(due_from)"));
    session.select(&sql, Vec::new(), |row: &Row| cell(row, "block").zip(cell(row, "due_from_ms"))).await
}
