//! Which days and months of which meters have to be rolled up: the rows of `rollup_due`.
//!
//! ```text
//!   span 1   a day of readings     -> reading_day
//!   span 2   a month of days       -> reading_month
//!   span 3   a day of slots        -> slot_tally
//! ```
//!
//! Each request has a random number (the column `mark`). A request that came again while its day was read has another
//! number, and stays.

use std::collections::hash_map::RandomState;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, Hasher};
use std::time::Duration;

use jiff::ToSpan;
use jiff::civil::Date;
use mysql_async::Value;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Delete, OnDuplicate, Session, Table, cell, day_cell, only};
use sql::row;
use sql::schema::set_progress;

use crate::plant_zone::PlantZone;

const REQUESTS: Table = Table { name: "rollup_due", on_duplicate: OnDuplicate::Replace { key_columns: 3 } };
const DONE: Delete = Delete { table: "rollup_due", key: &["span", "day", "meter_id"], condition: "" };

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RollupSpan {
    Day = 1,
    Month = 2,
    SlotsOfDay = 3,
}

/// Requests for some meters on one day, or in the month that begins on it.
#[derive(Debug)]
pub struct Requests {
    pub span: RollupSpan,
    pub day: Date,
    /// The number of each meter's request.
    pub numbers: BTreeMap<u64, u64>,
}

impl Requests {
    /// The meters as a list for SQL.
    pub fn meters(&self) -> String {
        self.numbers.keys().map(u64::to_string).collect::<Vec<_>>().join(",")
    }
}

/// Of `slots` (meter and slot) the days that were over at `now`, with their meters.
pub fn days_over(zone: &PlantZone, now: UnixMillis, slots: impl Iterator<Item = (u64, u64)>) -> BTreeSet<(Date, u64)> {
    let today = zone.bounds(zone.day_of(now)).0;
    let over = slots.filter(|(_, slot)| *slot < today);
    over.map(|(meter, slot)| (zone.day_of(UnixMillis(slot)), meter)).collect()
}

pub fn random_number() -> u64 {
    // The keys of a hasher are random.
    RandomState::new().build_hasher().finish()
}

/// Requests a rollup of each day and meter.
pub async fn request(
    session: &mut Session,
    span: RollupSpan,
    days: BTreeSet<(Date, u64)>,
    at: UnixMillis,
) -> Result<(), DatabaseError> {
    let (number, at) = (random_number(), session.moment(at.0)?);
    let row = |(day, meter): (Date, u64)| {
        row! { span: span as u8, day: day.to_string(), meter_id: meter, mark: number, marked_at: &at }
    };
    REQUESTS.insert(session, days.into_iter().map(row).collect()).await
}

/// Requests a rollup of `day` for the next meters that a query finds, at most `batch_rows`, and records in the
/// progress of `duty` how far that went.
pub async fn request_next_meters(
    session: &mut Session,
    span: RollupSpan,
    duty: &str,
    (day, zone): (Date, &PlantZone),
    (sql, values): (&str, Vec<Value>),
    at: UnixMillis,
) -> Result<(), DatabaseError> {
    let limit = session.settings.batch_rows;
    let meters: Vec<u64> = session.select(&format!("{sql} LIMIT {limit}"), values, only).await?;
    let next = match meters.last() {
        Some(last) if meters.len() == limit => (day, *last),
        _ => (day.saturating_add(1.day()), 0),
    };
    session.begin().await?;
    let mut done = request(session, span, meters.into_iter().map(|meter| (day, meter)).collect(), at).await;
    if done.is_ok() {
        done = set_progress(session, duty, next, zone.name()).await;
    }
    session.end_transaction(done).await
}

/// The oldest requests that came at least `rollup_settle` ago, all of one day.
pub async fn next_requests(
    session: &mut Session,
    span: RollupSpan,
    now: UnixMillis,
) -> Result<Option<Requests>, DatabaseError> {
    let sql = format!(
        "SELECT day, meter_id, mark FROM rollup_due \
         WHERE span = ? AND marked_at <= ? ORDER BY day, meter_id LIMIT {}",
        session.settings.rollup_meters
    );
    let settled = session.moment(before(now, session.settings.rollup_settle).0)?;
    let read = |row: &_| Some((day_cell(row, "day")?, cell(row, "meter_id")?, cell(row, "mark")?));
    let mut requests = None;
    for (day, meter, number) in session.select(&sql, vec![(span as u8).into(), settled], read).await? {
        let requests = requests.get_or_insert_with(|| Requests { span, day, numbers: BTreeMap::new() });
        if day == requests.day {
            requests.numbers.insert(meter, number);
        }
    }
    Ok(requests)
}

/// The meters that were not requested again since, locked until the transaction ends.
pub async fn lock_unchanged(session: &mut Session, requests: &Requests) -> Result<Vec<u64>, DatabaseError> {
    let sql = format!(
        "SELECT meter_id, mark FROM rollup_due WHERE span = ? AND day = ? AND meter_id IN ({}) \
         ORDER BY meter_id FOR UPDATE",
        requests.meters()
    );
    let values = vec![(requests.span as u8).into(), requests.day.to_string().into()];
    let found = session.select(&sql, values, |row| cell(row, "meter_id").zip(cell(row, "mark"))).await?.into_iter();
    Ok(found.filter(|(meter, number)| requests.numbers.get(meter) == Some(number)).map(|(meter, _)| meter).collect())
}

pub async fn remove_requests(session: &mut Session, requests: &Requests, meters: &[u64]) -> Result<(), DatabaseError> {
    let day: Value = requests.day.to_string().into();
    let key = |meter: &u64| vec![(requests.span as u8).into(), day.clone(), (*meter).into()];
    DONE.delete(session, meters.iter().map(key).collect()).await
}

/// The moment `span` before another.
pub fn before(moment: UnixMillis, span: Duration) -> UnixMillis {
    UnixMillis(moment.0.saturating_sub(u64::try_from(span.as_millis()).unwrap_or(u64::MAX)))
}
