//! The table `slot_pack`: the counts of all meters of a block in one row, for an hour or a day. Moments are Unix ms.
//!
//! A pack knows no places and no time zone, so a move does not outdate it.

mod format;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

pub use format::{Outcome, Pack, PackBuilder, add_times};
use mysql_async::{Row, from_row_opt};
use prost::Message as _;
use sql::connection::{DatabaseError, OnDuplicate, Session, Table, as_ms, cell, if_table_exists};
use sql::row;

const PACKS: Table = Table { name: "slot_pack", on_duplicate: OnDuplicate::Replace { key_columns: 3 } };
const MINUTE_MS: u64 = 60_000;
/// The possible lengths of a day in minutes, also where clocks are changed.
const DAY_MINUTES: Range<u64> = 21 * 60..27 * 60;

#[derive(Debug)]
pub struct StoredPack {
    /// An encoded [`Pack`].
    pub counts: Vec<u8>,
    pub is_final: bool,
}

impl StoredPack {
    pub fn new(pack: &Pack, is_final: bool) -> Self {
        Self { counts: pack.encode_to_vec(), is_final }
    }

    /// Returns whether the pack has the present counts of its `time`. `outdated` are the quarters of its block with a late record.
    pub fn is_valid(&self, time: &Range<u64>, outdated: &BTreeSet<u64>) -> bool {
        self.is_final && outdated.range(time.clone()).next().is_none()
    }
}

const fn minutes(time: &Range<u64>) -> u64 {
    (time.end - time.start) / MINUTE_MS
}

/// Returns whether there is any pack.
pub async fn is_in_use(session: &mut Session) -> Result<bool, DatabaseError> {
    let rows = if_table_exists(session.query("SELECT 1 FROM slot_pack LIMIT 1", ()).await)?;
    Ok(rows.is_some_and(|rows| !rows.is_empty()))
}

/// Reads the packs that `block` has of these `times`, keyed by their ends. `lock` is appended to the statement.
pub async fn read(
    session: &mut Session,
    block: u64,
    times: &[Range<u64>],
    lock: &str,
) -> Result<BTreeMap<u64, StoredPack>, DatabaseError> {
    let mut all = BTreeMap::new();
    for length in BTreeSet::from_iter(times.iter().map(minutes)) {
        let ends =
            times.iter().filter(|time| minutes(time) == length).map(|time| Ok(session.moment(time.end)?.as_sql(false)));
        let sql = format!(
            "SELECT {}, is_final, counts FROM slot_pack FORCE INDEX (PRIMARY) WHERE ends IN ({}) AND minutes = ? AND block = ? {lock}",
            as_ms("ends"),
            ends.collect::<Result<Vec<_>, DatabaseError>>()?.join(", ")
        );
        for row in session.query(&sql, (length, block)).await? {
            let (ends, is_final, counts) = from_row_opt(row).map_err(|_| session.unexpected("table", PACKS.name))?;
            all.insert(ends, StoredPack { counts, is_final });
        }
    }
    Ok(all)
}

pub async fn write(
    session: &mut Session,
    block: u64,
    time: &Range<u64>,
    StoredPack { counts, is_final }: &StoredPack,
) -> Result<(), DatabaseError> {
    let row = row! { ends: session.moment(time.end)?, minutes: minutes(time), block, is_final, counts };
    PACKS.insert(session, vec![row]).await
}

/// Makes the pack of a day from those of all its `hours`, in the caller's transaction.
pub async fn add_up_day(session: &mut Session, block: u64, hours: &[Range<u64>]) -> Result<(), DatabaseError> {
    let Some(day) = hours.first().zip(hours.last()).map(|(first, last)| first.start..last.end) else { return Ok(()) };
    let stored = read(session, block, hours, "FOR UPDATE").await?;
    let mut builder = PackBuilder::new(day.start);
    for (hour, stored) in hours.iter().filter_map(|hour| Some((hour, stored.get(&hour.end)?))) {
        let pack = Pack::decode(stored.counts.as_slice()).map_err(|_| session.unexpected("table", PACKS.name))?;
        builder.add_pack(&pack, hour);
    }
    let is_final = stored.values().filter(|hour| hour.is_final).count() == hours.len();
    write(session, block, &day, &StoredPack::new(&builder.finish(&day), is_final)).await
}

/// Returns the block and the bounds of each day's pack that is final.
pub async fn final_days(session: &mut Session) -> Result<BTreeSet<(u64, (u64, u64))>, DatabaseError> {
    let sql = format!("SELECT block, minutes, {} FROM slot_pack WHERE is_final = 1 AND minutes >= ?", as_ms("ends"));
    let day = |row: &Row| {
        let ends: u64 = cell(row, "ends_ms")?;
        Some((cell(row, "block")?, (ends.checked_sub(cell::<u64>(row, "minutes")? * MINUTE_MS)?, ends)))
    };
    Ok(session.select(&sql, vec![DAY_MINUTES.start.into()], day).await?.into_iter().collect())
}

/// Marks the packs of `block` that overlap `time` as no longer final.
pub async fn outdate(session: &mut Session, block: u64, time: &Range<u64>) -> Result<(), DatabaseError> {
    let sql = "UPDATE slot_pack FORCE INDEX (PRIMARY) SET is_final = 0 \
               WHERE ends > ? AND ends < ? AND ends - INTERVAL minutes MINUTE < ? AND block = ?";
    let last_end = time.end + DAY_MINUTES.end * MINUTE_MS;
    let values = vec![session.moment(time.start)?, session.moment(last_end)?, session.moment(time.end)?, block.into()];
    session.execute_with(sql, values).await
}
