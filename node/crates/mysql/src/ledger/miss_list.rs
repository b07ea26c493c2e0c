//! The table `recent_miss`: the missed slots of an hour, a day or a week, by meter and reason. Moments are Unix ms.

use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};

use jiff::ToSpan as _;
use jiff::civil::Date;
use mysql_async::{Row, Value};
use raft_store::state::UnixMillis;
use sql::connection::{DatabaseError, Delete, OnDuplicate, Session, Table, as_ms, cell};
use sql::row;

use super::clock::LedgerClock;
use super::recent_days::LastCount;
use crate::rollup::PlantZone;

const TABLE: Table = Table { name: "recent_miss", on_duplicate: OnDuplicate::Replace { key_columns: 4 } };
const DELETE: Delete = Delete { table: TABLE.name, key: &["span", "begins", "meter_id", "reason"], condition: "" };
const COLUMNS: &str = "meter_id, line_id, reason, slots, first_slot AS first, last_slot AS last";
/// Values of `span`.
const HOUR: u8 = 0;
const DAY: u8 = 1;
const WEEK: u8 = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct MissList {
    span: u8,
    begins: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissedSlots {
    /// Of the meter; empty in an hour.
    pub name: String,
    pub line: u64,
    pub count: u64,
    pub first: u64,
    pub last: u64,
}

/// By meter and reason.
pub type Misses = BTreeMap<(u64, String), MissedSlots>;

impl MissedSlots {
    pub fn add(&mut self, other: &Self) {
        self.line = self.line.max(other.line);
        self.count += other.count;
        self.first = self.first.min(other.first);
        self.last = self.last.max(other.last);
    }
}

/// A condition for an id.
pub fn between(meters: &RangeInclusive<u64>) -> String {
    format!("BETWEEN {} AND {}", meters.start(), meters.end())
}

pub fn week_until(last: Date) -> [Date; 7] {
    [6, 5, 4, 3, 2, 1, 0].map(|ago| last.saturating_sub(ago.days()))
}

/// `select` has the columns of [`MissList::select`], and a row for each meter and reason.
pub async fn read_misses(session: &mut Session, select: &str, values: Vec<Value>) -> Result<Misses, DatabaseError> {
    let sql = format!(
        "SELECT meter_id, reason, name, line_id, slots, {}, {} FROM ({select}) t",
        as_ms("t.first"),
        as_ms("t.last")
    );
    let read = |row: &Row| {
        let it = |column: &str| cell::<u64>(row, column);
        let slots = MissedSlots {
            name: cell(row, "name")?,
            line: it("line_id")?,
            count: it("slots")?,
            first: it("first_ms")?,
            last: it("last_ms")?,
        };
        Some(((it("meter_id")?, cell(row, "reason")?), slots))
    };
    let rows = session.query(&sql, values).await?;
    Ok(session.read_all(TABLE.name, &rows, read)?.into_iter().collect())
}

impl MissList {
    pub const fn of_hour(begins: u64) -> Self {
        Self { span: HOUR, begins }
    }

    pub fn of_day(day: Date, zone: &PlantZone) -> Self {
        Self { span: DAY, begins: zone.bounds(day).0 }
    }

    pub fn of_week_until(last: Date, zone: &PlantZone) -> Self {
        let [first, ..] = week_until(last);
        Self { span: WEEK, begins: zone.bounds(first).0 }
    }

    /// The list that has just the slots of this time, and when it was counted.
    pub async fn find(session: &mut Session, time: Range<u64>) -> Result<Option<(Self, u64)>, DatabaseError> {
        let Some(clock) = LedgerClock::read(session).await? else { return Ok(None) };
        let Some(LastCount { days, zone, counted_at }) = LastCount::read(session, clock).await? else {
            return Ok(None);
        };
        let today = zone.day_of(UnixMillis(clock.now));
        let mut lists = Vec::from_iter(days.into_iter().map(|day| (Self::of_day(day, &zone), day)));
        lists.push((Self::of_week_until(today, &zone), today));
        for (list, last_day) in lists.into_iter().filter(|(list, _)| list.begins == time.start) {
            let ends = zone.bounds(last_day).1;
            if !clock.has_slots(session, ends.min(time.end)..ends.max(time.end)).await? {
                return Ok(Some((list, counted_at)));
            }
        }
        Ok(None)
    }

    /// Those that have rows.
    pub async fn days_and_weeks(session: &mut Session) -> Result<Vec<Self>, DatabaseError> {
        let sql =
            format!("SELECT span, {} FROM recent_miss WHERE span > {HOUR} GROUP BY span, begins", as_ms("begins"));
        session
            .select(&sql, Vec::new(), |row| Some(Self { span: cell(row, "span")?, begins: cell(row, "begins_ms")? }))
            .await
    }

    /// A part of [`super::unread_slots::UnreadSlots`]. `meters` is a condition for an id.
    pub fn part(self, meters: &str) -> String {
        format!("SELECT {COLUMNS} {}", self.rows(meters))
    }

    /// The same with the meter's `name`.
    pub fn select(self, meters: &str) -> String {
        format!("SELECT {COLUMNS}, name {}", self.rows(meters))
    }

    /// The clauses FROM and WHERE.
    pub fn rows(self, meters: &str) -> String {
        let begins = PlantZone::utc().civil(UnixMillis(self.begins)).strftime("%F %T");
        format!("FROM recent_miss WHERE span = {} AND begins = '{begins}' AND meter_id {meters}", self.span)
    }

    pub async fn forget(self, session: &mut Session, meters: &RangeInclusive<u64>) -> Result<(), DatabaseError> {
        session.execute(&format!("DELETE {}", self.rows(&between(meters)))).await
    }

    /// Gives these meters the rows that they have in `misses`. Few change from count to count, and only those are written.
    pub async fn store(
        self,
        session: &mut Session,
        meters: &RangeInclusive<u64>,
        misses: &Misses,
    ) -> Result<(), DatabaseError> {
        let mut former = read_misses(session, &self.select(&between(meters)), Vec::new()).await?;
        let (span, begins, mut changed) = (self.span, &session.moment(self.begins)?, Vec::new());
        for (key, slots) in misses.iter().filter(|((meter, _), _)| meters.contains(meter)) {
            if former.remove(key).as_ref() != Some(slots) {
                changed.push(row! {
                    span, begins, meter_id: key.0, reason: &key.1, name: &slots.name, line_id: slots.line, slots: slots.count,
                    first_slot: session.moment(slots.first)?, last_slot: session.moment(slots.last)?,
                });
            }
        }
        TABLE.insert(session, changed).await?;
        let gone =
            former.into_keys().map(|(meter, reason)| vec![span.into(), begins.clone(), meter.into(), reason.into()]);
        DELETE.delete(session, gone.collect()).await
    }
}
