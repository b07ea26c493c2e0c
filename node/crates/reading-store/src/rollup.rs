//! Days and months of each meter, made from its readings. Both are made again when something late arrives.
//!
//! ```text
//!   writer: a record of a day that is over -+
//!                                           v
//!   table maintenance: a day has ended -> rollup_due (day) --> reading_day --> rollup_due (month) --> reading_month
//! ```
//!
//! Rows are read without a lock. A request in `rollup_due` is removed in the transaction that writes its result, and
//! only if it did not come again meanwhile: a crash, a late reading or a second leader costs work, never a value.

pub mod counter_days;
pub mod counter_months;
mod day;
pub mod late;
mod month;
pub mod requests;
pub mod verify;

use std::collections::{BTreeMap, BTreeSet};

use day::{DAYS, ReadingSample};
use jiff::ToSpan;
use jiff::civil::Date;
use month::{DayValues, MONTHS};
use plant_state::UnixMillis;
use requests::{Requests, before, lock_unchanged, next_requests, remove_requests, request_next_meters};
pub use requests::{RollupSpan, days_over, request};
use sql::connection::{DatabaseError, NamedRow, Session, Table, millis, only};
use sql::schema::progress;

use crate::heat_requests::request_if_analysed;
use crate::meter_sets::list;
use crate::plant_zone::PlantZone;

/// Does a part of each kind of work there is at `now`. Returns false where there was none.
pub async fn roll_up(session: &mut Session, zone: &PlantZone, now: UnixMillis) -> Result<bool, DatabaseError> {
    let days = roll_up_days(session, zone, now).await?;
    let months = roll_up_months(session, now).await?;
    // A day that has ended is requested only when few requests are left: so they stay few even when years are made at
    // once.
    let limit = session.settings.rollup_meters;
    let ended = days < limit && request_ended_day(session, zone, now).await?;
    Ok(days > 0 || months > 0 || ended)
}

async fn roll_up_days(session: &mut Session, zone: &PlantZone, now: UnixMillis) -> Result<usize, DatabaseError> {
    let Some(requests) = next_requests(session, RollupSpan::Day, now).await? else { return Ok(0) };
    let rows = day_rows(session, zone, &requests).await?;
    let months = months_of(requests.day, zone.day_of(now));
    store(session, &requests, DAYS, rows, &months, now).await?;
    Ok(requests.numbers.len())
}

/// The readings of `day` by meter; none where they were dropped, or begin to be: the rows that were made of them stay as they are.
async fn day_samples(
    session: &mut Session,
    zone: &PlantZone,
    day: Date,
    meters: &str,
) -> Result<BTreeMap<u64, Vec<ReadingSample>>, DatabaseError> {
    let kept = progress(session, "kept").await?;
    let (begin, end) = zone.bounds(day);
    let mut samples = BTreeMap::<u64, Vec<_>>::new();
    if kept.is_some_and(|kept| begin < PlantZone::utc().bounds(kept.day).0) {
        return Ok(samples);
    }
    for row in session.query(&ReadingSample::query(meters), vec![session.moment(begin)?, session.moment(end)?]).await? {
        let sample = ReadingSample::from_row(&row);
        let (meter, sample) = sample.ok_or_else(|| session.unexpected("table", "reading"))?;
        samples.entry(meter).or_default().push(sample);
    }
    Ok(samples)
}

/// The rows that `late_reading` lacks for these samples of a day: meter, slot and true time.
async fn unnoted_late_slots(
    session: &mut Session,
    (begin, end): (u64, u64),
    samples: &BTreeMap<u64, Vec<ReadingSample>>,
) -> Result<Vec<(u64, u64, u64)>, DatabaseError> {
    let bounds = vec![session.moment(begin)?, session.moment(end)?];
    let noted = BTreeSet::from_iter(late::noted(session, &list(samples.keys()), bounds).await?);
    let late = samples
        .iter()
        .flat_map(|(meter, samples)| day::late_slots(samples).into_iter().map(|(slot, at)| (*meter, slot, at)));
    // An earlier pushed reading may have replaced a late one.
    let moved =
        noted.iter().filter_map(|&(meter, slot, _)| Some((meter, slot, day::booked_at(samples.get(&meter)?, slot)?)));
    Ok(late.chain(moved).filter(|row| !noted.contains(row)).collect())
}

/// The rows of `reading_day` by meter. It stores those of the other tables of days.
async fn day_rows(
    session: &mut Session,
    zone: &PlantZone,
    requests: &Requests,
) -> Result<BTreeMap<u64, NamedRow>, DatabaseError> {
    let samples = day_samples(session, zone, requests.day, &requests.meters()).await?;
    let bounds = zone.bounds(requests.day);
    let late = unnoted_late_slots(session, bounds, &samples).await?;
    late::note(session, late).await?;
    let firsts = Vec::from_iter(samples.iter().flat_map(|(meter, samples)| day::first_counters(*meter, samples)));
    let changed = Vec::from_iter(firsts.iter().map(|(counter, first)| (*counter, first.meter)));
    counter_days::store(session, requests.day, firsts).await?;
    counter_months::update(session, requests.day, &changed).await?;
    let row = |(meter, samples): (u64, Vec<_>)| (meter, day::row(meter, requests.day, bounds, &samples));
    Ok(samples.into_iter().map(row).collect())
}

/// The months that a day is part of: its own, and as "the month before" the next one, once that has begun.
fn months_of(day: Date, today: Date) -> Vec<Date> {
    let own = day.first_of_month();
    let next = own.saturating_add(1.month());
    [own, next].into_iter().filter(|month| *month == own || *month <= today).collect()
}

async fn roll_up_months(session: &mut Session, now: UnixMillis) -> Result<usize, DatabaseError> {
    let Some(requests) = next_requests(session, RollupSpan::Month, now).await? else { return Ok(0) };
    let rows = month_rows(session, requests.day, &requests.meters()).await?;
    store(session, &requests, MONTHS, rows, &[], now).await?;
    Ok(requests.numbers.len())
}

/// The rows of `reading_month` by meter.
async fn month_rows(
    session: &mut Session,
    month: Date,
    meters: &str,
) -> Result<BTreeMap<u64, NamedRow>, DatabaseError> {
    let bounds = [month.saturating_sub(1.month()), month.saturating_add(1.month())].map(|day| day.to_string());
    let mut days = BTreeMap::<u64, Vec<_>>::new();
    for row in session.query(&DayValues::query(meters), bounds.to_vec()).await? {
        let (meter, day) = DayValues::from_row(&row).ok_or_else(|| session.unexpected("table", "reading_day"))?;
        days.entry(meter).or_default().push(day);
    }
    Ok(days.iter().filter_map(|(meter, days)| Some((*meter, month::row(*meter, month, days)?))).collect())
}

/// Writes the rows that are still requested, requests the months and analyses that change with them, and removes the requests.
async fn store(
    session: &mut Session,
    requests: &Requests,
    table: Table,
    mut rows: BTreeMap<u64, NamedRow>,
    months: &[Date],
    now: UnixMillis,
) -> Result<(), DatabaseError> {
    session.begin().await?;
    let stored = async {
        let meters = lock_unchanged(session, requests).await?;
        let rows: Vec<_> = meters.iter().filter_map(|meter| rows.remove(meter)).collect();
        table.insert(session, rows).await?;
        if requests.span == RollupSpan::Day {
            request_if_analysed(session, requests.day, &meters).await?;
        }
        let months = months.iter().flat_map(|month| meters.iter().map(|meter| (*month, *meter)));
        request(session, RollupSpan::Month, months.collect(), now).await?;
        remove_requests(session, requests, &meters).await
    };
    let stored = stored.await;
    session.end_transaction(stored).await
}

/// Requests the next day that has been over for `mysql.rollup_grace`, for all meters that have readings on it. Returns
/// false where there is none.
async fn request_ended_day(session: &mut Session, zone: &PlantZone, now: UnixMillis) -> Result<bool, DatabaseError> {
    let Some((day, after_meter)) = next_day(session, zone).await? else { return Ok(false) };
    let last = zone.day_of(before(now, session.settings.rollup_grace)).saturating_sub(1.day());
    if day > last {
        return Ok(false);
    }
    let day = if after_meter == 0 { next_with_readings(session, zone, (day, last)).await? } else { day };
    let (begin, end) = zone.bounds(day);
    let sql = "SELECT DISTINCT meter_id FROM reading WHERE slot >= ? AND slot < ? AND meter_id > ? ORDER BY meter_id";
    let values = vec![session.moment(begin)?, session.moment(end)?, after_meter.into()];
    // No transaction with readings of that day is under way any more: these requests need not settle.
    let at = before(now, session.settings.rollup_settle);
    request_next_meters(session, RollupSpan::Day, "rolled", (day, zone), (sql, values), at).await?;
    Ok(true)
}

/// The first of these days that has readings, or else the last. One old reading must not cost a step for each day since.
async fn next_with_readings(
    session: &mut Session,
    zone: &PlantZone,
    (first, last): (Date, Date),
) -> Result<Date, DatabaseError> {
    let sql = format!("SELECT {} FROM reading WHERE slot >= ? AND slot < ? ORDER BY slot LIMIT 1", millis("slot"));
    let bounds = vec![session.moment(zone.bounds(first).0)?, session.moment(zone.bounds(last).0)?];
    Ok(session.select(&sql, bounds, only).await?.pop().map_or(last, |slot| zone.day_of(UnixMillis(slot))))
}

/// The first day that was not requested as a whole, and the last of its meters that was.
async fn next_day(session: &mut Session, zone: &PlantZone) -> Result<Option<(Date, u64)>, DatabaseError> {
    if let Some(rolled) = progress(session, "rolled").await?.filter(|rolled| rolled.zone == zone.name()) {
        return Ok(Some((rolled.day, rolled.after_meter)));
    }
    let sql = format!("SELECT CAST({} AS SIGNED) FROM reading", millis("MIN(slot)"));
    let rows = session.query(&sql, ()).await?;
    let first = rows.first().and_then(only::<Option<u64>>).flatten();
    let kept = progress(session, "kept").await?.map(|kept| kept.day);
    let first = first.map(|first| zone.day_of(UnixMillis(first)));
    Ok(first.map(|first| (kept.map_or(first, |kept| kept.max(first)), 0)))
}
