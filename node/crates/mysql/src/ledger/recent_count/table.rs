//! Writes an hour to `recent_sum`, `recent_miss`, `slot_pack` and `recent_hour`. Moments are Unix ms.

use std::collections::BTreeMap;

use mysql_async::Row;
use raft_store::state::UnixMillis;
use sql::connection::{DatabaseError, OnDuplicate, Session, Table, as_ms, cell};
use sql::row;

use crate::ledger::hour_slots::{HourSlots, pages};
use crate::ledger::miss_list::{MissList, Misses};
use crate::rollup::block::BLOCK;
use crate::rollup::{PlantZone, slot_sum};

const SUMS: Table = Table { name: "recent_sum", on_duplicate: OnDuplicate::Keep };
const HOURS: Table = Table { name: "recent_hour", on_duplicate: OnDuplicate::Keep };
/// With every column before `block`, the primary key finds the rows.
const OF_BLOCK: &str = "is_region IN (0, 1) AND block = ?";

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SumKey {
    pub is_region: bool,
    pub group_id: u64,
    pub node_id: u64,
    pub reason: String,
    pub end_class: u32,
}

#[derive(Debug, Default)]
pub struct CountedHour {
    pub block: u64,
    pub begins: u64,
    pub digest: Option<u64>,
    /// Due, on time, late, backfilled, missed.
    pub sums: BTreeMap<SumKey, [u64; 5]>,
    pub misses: Misses,
}

/// Of the hours that are stored, by their beginnings.
pub async fn digests(session: &mut Session, block: u64) -> Result<BTreeMap<u64, Option<u64>>, DatabaseError> {
    let sql = format!("SELECT {}, digest FROM recent_hour WHERE block = ?", as_ms("begins"));
    let read = |row: &Row| cell(row, "begins_ms").zip(cell(row, "digest"));
    Ok(session.select(&sql, vec![block.into()], read).await?.into_iter().collect())
}

/// Deletes an hour, and the day that begins with it.
pub async fn forget(session: &mut Session, block: u64, begins: u64) -> Result<(), DatabaseError> {
    session.begin().await?;
    let deleted = async {
        delete(session, block, begins).await?;
        MissList::of_hour(begins).forget(session, &(block * BLOCK..=(block + 1) * BLOCK - 1)).await
    };
    let deleted = deleted.await;
    session.end_transaction(deleted).await
}

/// The lock keeps the rows of two leaders apart.
async fn delete(session: &mut Session, block: u64, begins: u64) -> Result<(), DatabaseError> {
    slot_sum::lock(session).await?;
    let key = vec![session.moment(begins)?, block.into()];
    let sums = format!("DELETE FROM recent_sum WHERE begins = ? AND is_day IN (0, 1) AND {OF_BLOCK}");
    session.execute_with(&sums, key.clone()).await?;
    session.execute_with("DELETE FROM recent_hour WHERE begins = ? AND block = ?", key).await
}

impl CountedHour {
    /// Replaces the hour, and its day.
    pub async fn store(self, session: &mut Session, zone: &PlantZone, slots: &HourSlots) -> Result<(), DatabaseError> {
        let (Self { block, digest, .. }, begins) = (&self, &session.moment(self.begins)?);
        let rows = Vec::from_iter(self.sums.iter().map(|(key, [due, on_time, late, backfilled, missed])| {
            let SumKey { is_region, group_id, node_id, reason, end_class } = key;
            row! {
                begins, is_day: false, is_region, block, group_id, node_id, reason, end_class, due, on_time, late, backfilled, missed,
            }
        }));
        session.begin().await?;
        let stored = async {
            delete(session, *block, self.begins).await?;
            SUMS.insert(session, rows).await?;
            for meters in pages(*block) {
                MissList::of_hour(self.begins).store(session, &meters, &self.misses).await?;
            }
            HOURS.insert(session, vec![row! { block, begins, digest: *digest }]).await?;
            slots.store_packs(session, zone).await?;
            self.add_up_day(session, zone).await
        };
        let stored = stored.await;
        session.end_transaction(stored).await
    }

    async fn add_up_day(&self, session: &mut Session, zone: &PlantZone) -> Result<(), DatabaseError> {
        let day = zone.day_of(UnixMillis(self.begins));
        let mut values = vec![session.moment(zone.bounds(day).0)?, self.block.into()];
        let former = format!("DELETE FROM recent_sum WHERE begins = ? AND is_day = 1 AND {OF_BLOCK}");
        session.execute_with(&former, values.clone()).await?;
        let hours = zone.hours(day);
        for hour in &hours {
            values.push(session.moment(hour.start)?);
        }
        let key = "is_region, block, group_id, node_id, reason, end_class";
        let sql = format!(
            "INSERT INTO recent_sum (begins, is_day, {key}, due, on_time, late, backfilled, missed) \
             SELECT ?, 1, {key}, SUM(due), SUM(on_time), SUM(late), SUM(backfilled), SUM(missed) FROM recent_sum \
             WHERE is_day = 0 AND {OF_BLOCK} AND begins IN ({}) GROUP BY {key}",
            vec!["?"; hours.len()].join(", ")
        );
        session.execute_with(&sql, values).await
    }
}
