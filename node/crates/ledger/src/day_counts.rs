//! The slots of a day, counted by duty, node and reason: rows of `slot_tally`. Summaries of past days add these up,
//! instead of looking at every slot.
//!
//! ```text
//!   ledger_horizon is behind all slots of a day ----> request for all meters of the day --+
//!   writer: a record comes for a day that was counted --> request for its meter ----------+--> slot_tally
//! ```
//!
//! The counts are those of the view `slot_ledger` for the closed slots of the day. A request is made before a late
//! record is written, and counted `rollup_settle` later at the earliest. Days are those of one zone: another zone
//! begins anew.

use std::collections::BTreeMap;

use jiff::civil::Date;
use mysql_async::{Row, Value};
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, NamedRow, OnDuplicate, Session, Table, cell, day_value, millis, only};
use sql::row;
use sql::schema::{progress, set_progress};

use super::slot_outcome::{BACKFILLED, LATE, ON_TIME, is_closed};
use reading_store::PlantZone;
use reading_store::count_marks::COUNTED_DAYS_KEY;
use reading_store::meter_sets::among;
use reading_store::rollup::requests::{
    Requests, RollupSpan, lock_unchanged, next_requests, remove_requests, request_next_meters,
};

/// The `span` of requests in `rollup_due` for this table.
pub const SPAN: u8 = RollupSpan::SlotsOfDay as u8;
/// The name that stands for the zone of the days while the table is emptied.
const NO_ZONE: &str = "-";

const DAYS: Table = Table { name: "slot_tally", on_duplicate: OnDuplicate::Replace { key_columns: 5 } };

fn count_readings(meters: &str) -> String {
    format!(
        "SELECT STRAIGHT_JOIN d.meter_id, d.due_from, r.node_id, '' AS reason, CAST({ON_TIME} AS UNSIGNED) AS on_time, \
         CAST({LATE} AS UNSIGNED) AS late, CAST({BACKFILLED} AS UNSIGNED) AS backfilled, 0 AS missed, MIN(r.slot) AS first_slot, MAX(r.slot) AS last_slot \
         FROM duty d JOIN reading r FORCE INDEX (PRIMARY) ON r.meter_id = d.meter_id AND r.kind = 1 \
         JOIN schedule_slot s ON s.schedule_id = d.schedule_id AND s.slot = r.slot \
         WHERE d.meter_id IN ({meters}) AND r.slot >= ? AND r.slot < ? \
         AND d.due_from <= r.slot AND (d.due_until IS NULL OR r.slot < d.due_until) \
         GROUP BY d.meter_id, d.due_from, r.node_id"
    )
}

fn count_missed(meters: &str) -> String {
    format!(
        "SELECT STRAIGHT_JOIN d.meter_id, d.due_from, x.node_id, x.reason, 0 AS on_time, 0 AS late, 0 AS backfilled, \
         COUNT(*) AS missed, MIN(x.slot) AS first_slot, MAX(x.slot) AS last_slot \
         FROM duty d JOIN missed x FORCE INDEX (PRIMARY) ON x.meter_id = d.meter_id AND x.kind = 1 \
         JOIN schedule_slot s ON s.schedule_id = d.schedule_id AND s.slot = x.slot \
         LEFT JOIN reading r ON r.meter_id = x.meter_id AND r.slot = x.slot AND r.kind = 1 \
         WHERE d.meter_id IN ({meters}) AND x.slot >= ? AND x.slot < ? AND r.meter_id IS NULL \
         AND d.due_from <= x.slot AND (d.due_until IS NULL OR x.slot < d.due_until) \
         GROUP BY d.meter_id, d.due_from, x.node_id, x.reason"
    )
}

const METERS_WITH_DUTY: &str = "SELECT DISTINCT d.meter_id FROM duty d \
    WHERE d.due_from < ? AND (d.due_until IS NULL OR d.due_until > ?) AND d.meter_id > ? ORDER BY d.meter_id";

/// Counts the slots of some meters on one day, as requested. Returns how many meters there were.
pub async fn count_requested(session: &mut Session, zone: &PlantZone, now: UnixMillis) -> Result<usize, DatabaseError> {
    let Some(requests) = next_requests(session, RollupSpan::SlotsOfDay, now).await? else { return Ok(0) };
    let day_counts = count(session, zone, requests.day, &requests.meters()).await?;
    session.begin().await?;
    let stored = store(session, zone, &requests, day_counts).await;
    let stored = session.end_transaction(stored).await?;
    Ok(if stored { requests.numbers.len() } else { 0 })
}

/// Counts the slots of `day`, and returns the rows of `slot_tally` by meter. `meters` is a list of ids for SQL.
pub async fn count(
    session: &mut Session,
    zone: &PlantZone,
    day: Date,
    meters: &str,
) -> Result<BTreeMap<u64, Vec<NamedRow>>, DatabaseError> {
    let (begin, end) = zone.bounds(day);
    let mut day_counts = BTreeMap::<u64, Vec<_>>::new();
    for sql in [count_readings(meters), count_missed(meters)] {
        let bounds = vec![session.moment(begin)?, session.moment(end)?];
        for row in session.query(&sql, bounds).await? {
            let (meter, row) = day_row(&row, day).ok_or_else(|| session.unexpected("table", "slot_ledger"))?;
            day_counts.entry(meter).or_default().push(row);
        }
    }
    Ok(day_counts)
}

/// Replaces the day counts of the meters whose requests are unchanged, and removes those requests. Returns false if the counted days are
/// those of another zone by now.
async fn store(
    session: &mut Session,
    zone: &PlantZone,
    requests: &Requests,
    mut day_counts: BTreeMap<u64, Vec<NamedRow>>,
) -> Result<bool, DatabaseError> {
    let meters = lock_unchanged(session, requests).await?;
    if progress(session, COUNTED_DAYS_KEY).await?.is_none_or(|counted| counted.zone != zone.name()) {
        return Ok(false);
    }
    if meters.is_empty() {
        return Ok(true);
    }
    let rows: Vec<_> = meters.iter().filter_map(|meter| day_counts.remove(meter)).flatten().collect();
    let delete = format!("DELETE FROM slot_tally WHERE day = ? AND meter_id {}", among(&meters));
    session.execute_with(&delete, vec![day_value(requests.day)]).await?;
    DAYS.insert(session, rows).await?;
    remove_requests(session, requests, &meters).await?;
    Ok(true)
}

/// Requests the next day that is closed and not counted, for all meters that were due on it. Returns false where there
/// is none.
pub async fn request_closed_day(
    session: &mut Session,
    zone: &PlantZone,
    now: UnixMillis,
) -> Result<bool, DatabaseError> {
    let Some((day, after_meter)) = next_day(session, zone).await? else { return Ok(false) };
    let (begin, end) = zone.bounds(day);
    if !is_closed(session, begin, end).await? {
        return Ok(false);
    }
    let meters = (METERS_WITH_DUTY, vec![session.moment(end)?, session.moment(begin)?, after_meter.into()]);
    // A late record for that day may be on its way: like the request for that, these have to settle.
    request_next_meters(session, RollupSpan::SlotsOfDay, COUNTED_DAYS_KEY, (day, zone), meters, now).await?;
    Ok(true)
}

/// Returns the first day that was not requested as a whole, and the last of its meters that was. After a change of zone it discards the
/// counts, and starts over at the ledger's beginning.
async fn next_day(session: &mut Session, zone: &PlantZone) -> Result<Option<(Date, u64)>, DatabaseError> {
    let progress = progress(session, COUNTED_DAYS_KEY).await?;
    if let Some(counted) = progress.as_ref().filter(|counted| counted.zone == zone.name()) {
        return Ok(Some((counted.day, counted.after_meter)));
    }
    let sql = format!("SELECT {} FROM ledger_horizon h WHERE h.id = 1", millis("h.begins"));
    let rows = session.query(&sql, ()).await?;
    let Some(begins) = rows.first().and_then(only::<u64>) else { return Ok(None) };
    let first = zone.day_of(UnixMillis(begins));
    if progress.is_some() {
        forget_days(session, first).await?;
    }
    set_progress(session, COUNTED_DAYS_KEY, (first, 0), zone.name()).await?;
    Ok(Some((first, 0)))
}

/// Deletes all day counts and their requests. They are those of another zone's days, which overlap with the days of this one.
async fn forget_days(session: &mut Session, first: Date) -> Result<(), DatabaseError> {
    // From here on no summary uses them, until the days of the new zone are counted.
    set_progress(session, COUNTED_DAYS_KEY, (first, 0), NO_ZONE).await?;
    session.execute("TRUNCATE TABLE slot_tally").await?;
    session.execute_with("DELETE FROM rollup_due WHERE span = ?", vec![SPAN.into()]).await
}

/// Converts a row of counts into its meter and its row of `slot_tally`.
fn day_row(row: &Row, day: Date) -> Option<(u64, NamedRow)> {
    let meter_id = cell(row, "meter_id")?;
    let it = |column: &str| cell::<Value>(row, column);
    let values = row! {
        meter_id, due_from: it("due_from")?, day: day_value(day), node_id: it("node_id")?, reason: it("reason")?,
        on_time: it("on_time")?, late: it("late")?, backfilled: it("backfilled")?, missed: it("missed")?,
        first_slot: it("first_slot")?, last_slot: it("last_slot")?,
    };
    Some((meter_id, values))
}

/// Returns the zone whose days are counted; `None` before counting has begun, and while the zone changes.
pub async fn zone(session: &mut Session) -> Result<Option<PlantZone>, DatabaseError> {
    let counted = progress(session, COUNTED_DAYS_KEY).await?.filter(|counted| counted.zone != NO_ZONE);
    Ok(counted.map(|counted| PlantZone::new(&counted.zone)))
}
