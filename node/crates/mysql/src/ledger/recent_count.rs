//! Counts the days that `slot_sum` cannot serve into `recent_sum`, `recent_miss` and `slot_pack`, an hour and a block of meters at a time.
//!
//! ```text
//!   for each block:  its duties, its rows in slot_total --> a digest for each closed hour
//!                    hours that are open, or have another digest --> counted --> their day, added up from its hours
//!                    each meter's missed slots of the hours --> of the days --> of the last week
//!   at the end:      recent_day says which days are whole, and since when
//! ```
//!
//! A late record changes `slot_total`, and a move changes the duties, so neither the writer nor the ledger has to know of this.

mod block;
mod lists;
mod table;

use std::collections::BTreeSet;

use block::Block;
use jiff::ToSpan as _;
use jiff::civil::Date;
use lists::ListPlan;
use raft_store::state::UnixMillis;
use sql::connection::{DatabaseError, OnDuplicate, Session, Table, day_value, if_table_exists, only};
use sql::row;

use super::clock::LedgerClock;
use super::miss_list::MissList;
use crate::rollup::block::BLOCK;
use crate::rollup::{PlantZone, slot_total};

const DAYS: Table = Table { name: "recent_day", on_duplicate: OnDuplicate::Replace { key_columns: 1 } };

/// One pass over all meters. If it is given up, the next one keeps the closed hours that it has counted.
#[derive(Debug)]
pub struct RecentCount {
    zone: PlantZone,
    days: BTreeSet<Date>,
    /// Unix ms.
    began_at: u64,
    blocks_left: Vec<u64>,
    block: Option<Block>,
    lists: ListPlan,
}

impl RecentCount {
    /// `None` until the tables are made and the ledger has begun.
    pub async fn begin(session: &mut Session, zone: &PlantZone) -> Result<Option<Self>, DatabaseError> {
        let Some(clock) = LedgerClock::read(session).await? else { return Ok(None) };
        let Some(stored) = if_table_exists(MissList::days_and_weeks(session).await)? else { return Ok(None) };
        // Tomorrow is empty, and may begin before the next count ends.
        let mut days =
            BTreeSet::from([-1, 0, 1].map(|by| zone.day_of(UnixMillis(clock.now)).saturating_add(by.days())));
        let first = zone.day_of(UnixMillis(clock.begins));
        let has_totals = slot_total::quarters(session).await?.is_some_and(|quarters| quarters.start <= clock.begins);
        days.extend((has_totals && zone.bounds(first).0 < clock.begins).then_some(first));

        let listed = Vec::from_iter(days.iter().map(|day| format!("'{day}'"))).join(", ");
        let others = format!("DELETE FROM recent_day WHERE zone <> ? OR day NOT IN ({listed})");
        session.execute_with(&others, vec![zone.name().into()]).await?;
        let sql = format!("SELECT meter_id DIV {BLOCK} FROM duty UNION SELECT block FROM recent_hour");
        let blocks_left = session.select(&sql, Vec::new(), only).await?;
        let lists = ListPlan::new(&days, zone, clock.now, stored);
        Ok(Some(Self { zone: zone.clone(), days, began_at: clock.now, blocks_left, block: None, lists }))
    }

    /// Does a small part. `None`: the count is complete, and queries use it.
    pub async fn step(mut self, session: &mut Session) -> Result<Option<Self>, DatabaseError> {
        if let Some(block) = self.block.take() {
            self.block = block.step(session, &self.zone, &self.lists).await?;
        } else if let Some(number) = self.blocks_left.pop() {
            self.block = Some(Block::read(session, number, (&self.days, &self.zone), self.began_at).await?);
        } else {
            let counted_at = session.moment(self.began_at)?;
            let row = |day: &Date| row! { day: day_value(*day), zone: self.zone.name(), counted_at: &counted_at };
            return DAYS.insert(session, self.days.iter().map(row).collect()).await.map(|()| None);
        }
        Ok(Some(self))
    }
}
