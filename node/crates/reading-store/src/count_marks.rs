//! Marks the ledger's stored counts that a late record makes out of date. The crate `ledger` counts them again.

use std::collections::BTreeSet;
use std::ops::Range;

use jiff::ToSpan as _;
use jiff::civil::Date;
use plant_state::UnixMillis;
use plant_state::planted::Bug;
use sql::connection::{DatabaseError, Session, cell, if_table_exists, millis};
use sql::schema::progress;

use crate::plant_zone::{PlantZone, QUARTER_MS};
use crate::rollup::requests::{RollupSpan, random_number, request};

/// The key of `keeper_progress` under which stands how far days are counted.
pub const COUNTED_DAYS_KEY: &str = "tallied";

/// Meter ids in a block. A late record has one block counted again.
pub const BLOCK: u64 = 10_000;

/// A condition for the id of a meter.
pub fn is_in_block(block: u64) -> String {
    format!("BETWEEN {} AND {}", block * BLOCK, (block + 1) * BLOCK - 1)
}

pub const fn quarter_of(moment: u64) -> u64 {
    moment - moment % QUARTER_MS
}

/// The quarters that the table has, from the first to the end of the last.
pub async fn quarters(session: &mut Session) -> Result<Option<Range<u64>>, DatabaseError> {
    let sql =
        format!("SELECT {} AS first_ms, {} AS last_ms FROM slot_total", millis("MIN(begins)"), millis("MAX(begins)"));
    let rows = if_table_exists(session.query(&sql, ()).await)?.unwrap_or_default();
    Ok(rows.first().and_then(|row| Some(cell(row, "first_ms")?..cell::<u64>(row, "last_ms")? + QUARTER_MS)))
}

/// Follows the commit of records for `slots` (meter and slot).
pub(crate) async fn outdate_quarters(
    session: &mut Session,
    slots: impl Iterator<Item = (u64, u64)>,
    now: UnixMillis,
) -> Result<(), DatabaseError> {
    let past = slots.filter(|(_, slot)| *slot < quarter_of(now.0));
    let blocks: BTreeSet<_> = past.map(|(meter, slot)| (quarter_of(slot), meter / BLOCK)).collect();
    if blocks.is_empty() || Bug::CountsNotOutdated.is_planted() {
        return Ok(());
    }
    let Some(quarters) = quarters(session).await? else { return Ok(()) };
    let key =
        |(quarter, block): (u64, u64)| Ok(vec![random_number().max(1).into(), session.moment(quarter)?, block.into()]);
    let keys = blocks.into_iter().filter(|(quarter, _)| quarters.contains(quarter)).map(key);
    let keys: Vec<_> = keys.collect::<Result<_, DatabaseError>>()?;
    if keys.is_empty() {
        return Ok(());
    }
    let sql = "UPDATE slot_total SET outdated = ? WHERE begins = ? AND block = ? AND reason = ''";
    session.execute_for_each(sql, keys).await
}

/// Of `days` (with their meters), requests those again that were counted or are about to be. `zone` is the one `days`
/// go by.
pub async fn outdate_days(
    session: &mut Session,
    zone: &PlantZone,
    days: &BTreeSet<(Date, u64)>,
    now: UnixMillis,
) -> Result<(), DatabaseError> {
    if days.is_empty() || Bug::CountsNotOutdated.is_planted() {
        return Ok(());
    }
    let Some(counted) = progress(session, COUNTED_DAYS_KEY).await? else { return Ok(()) };
    // Where days are counted by another zone, a slot may lie in the day before or after.
    let around = if counted.zone == zone.name() { 0..=0 } else { -1..=1 };
    let days = days.iter().flat_map(|(day, meter)| around.clone().map(|by| (day.saturating_add(by.days()), *meter)));
    let days = days.filter(|(day, _)| *day <= counted.day).collect();
    request(session, RollupSpan::SlotsOfDay, days, now).await
}
