//! The meters with slots that were not read.
//!
//! Days that are counted come from `slot_tally`, all others from `missed`. No slot that was read is looked at, but for those behind
//! the horizon. A page in the order of meters is filled from ever wider ranges of them, so its time does not grow with the silent ones.

use jiff::ToSpan as _;
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, cell, millis, only};

use super::counted_days::{CountedDays, DayRange};
use super::narrowing::MeterIds;
use super::query::{LedgerQuery, SlotFilter};
use crate::{Columns, Order};

/// Each range of meters is so many times as wide as the one before.
const WIDENING: u64 = 4;
const DUTY_COLUMNS: &str = "d.meter_id, d.line_id";
const IS_DUE: &str = "d.due_from <= s.slot AND (d.due_until IS NULL OR s.slot < d.due_until)";
const USUAL_ORDER: &str = "t.meter_id, t.reason";

pub const UNREAD_COLUMNS: &Columns = &[
    ("meter", "NULLIF(m.name, '')"),
    ("line", "l.name"),
    ("reason", "t.reason"),
    ("slots", "t.slots"),
    ("first", "t.first"),
    ("last", "t.last"),
    ("read", "n.slot"),
];

/// The slots of one meter that were not read for one reason. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct UnreadRow {
    pub meter_id: u64,
    /// Its name; empty where the meter was removed.
    pub meter: String,
    pub line: String,
    pub reason: String,
    /// How many slots there are.
    pub slots: u64,
    pub first: u64,
    pub last: u64,
    /// The last slot for which the meter was ever read; 0 where there is none.
    pub last_read: u64,
}

#[derive(Debug, Clone)]
pub enum UnreadPage {
    /// In the order of meters and reasons, after these.
    After(Option<(u64, String)>),
    /// After so many rows. All unread slots have to be added up for it.
    Sorted(Order, u32),
}

#[derive(Debug, Clone)]
pub struct UnreadQuery {
    pub filter: SlotFilter,
    /// Also the slots that are over, and whose record a spool may still have.
    pub with_waiting: bool,
    pub page: UnreadPage,
    pub limit: u32,
}

impl LedgerQuery {
    pub async fn unread(&self, query: &UnreadQuery) -> Result<Vec<UnreadRow>, DatabaseError> {
        self.in_snapshot(async |session| query.rows(session).await).await
    }
}

impl UnreadQuery {
    async fn rows(&self, session: &mut Session) -> Result<Vec<UnreadRow>, DatabaseError> {
        let days = CountedDays::of(session, (self.filter.from, self.filter.to), None).await?;
        let mut first = match (MeterIds::of(session, &self.filter).await?, &self.page) {
            (MeterIds::From(lowest), UnreadPage::After(after)) => after.as_ref().map_or(lowest, |(meter, _)| *meter),
            (MeterIds::From(lowest), _) => {
                return self.rows_of(session, &days, &format!(">= {lowest}"), self.limit).await;
            }
            (MeterIds::Listed(meters), _) => return self.rows_of(session, &days, &meters, self.limit).await,
        };
        let last_meter = session.select("SELECT COALESCE(MAX(meter_id), 0) FROM duty", Vec::new(), only).await?;
        let (mut rows, mut width) = (Vec::new(), u64::from(self.limit));
        while rows.len() < self.limit as usize && last_meter.first().is_some_and(|last: &u64| first <= *last) {
            let meters = format!("BETWEEN {first} AND {}", first + width);
            rows.extend(self.rows_of(session, &days, &meters, self.limit - rows.len() as u32).await?);
            (first, width) = (first + width + 1, width * WIDENING);
        }
        Ok(rows)
    }

    async fn rows_of(
        &self,
        session: &mut Session,
        days: &CountedDays,
        meters: &str,
        limit: u32,
    ) -> Result<Vec<UnreadRow>, DatabaseError> {
        let (parts, mut values) = self.parts(session, days, meters)?;
        if parts.is_empty() {
            return Ok(Vec::new());
        }
        values.extend(self.filter.values());
        let (after, order, offset) = match &self.page {
            UnreadPage::After(None) => ("", USUAL_ORDER.to_owned(), 0),
            UnreadPage::After(Some((meter, reason))) => {
                values.extend([meter.into(), reason.into()]);
                (" AND (v.meter_id, v.reason) > (?, ?)", USUAL_ORDER.to_owned(), 0)
            }
            UnreadPage::Sorted(order, offset) => ("", order.sql(USUAL_ORDER), *offset),
        };
        let names = |of: &str| {
            format!("LEFT JOIN meter m ON m.meter_id = {of}.meter_id LEFT JOIN line l ON l.line_id = {of}.line_id")
        };
        let sql = format!(
            "SELECT t.meter_id, COALESCE(m.name, '') AS meter, COALESCE(l.name, '') AS line, t.reason, t.slots, \
             {} AS first_ms, {} AS last_ms, COALESCE({}, 0) AS read_ms FROM (\
             SELECT v.meter_id, MAX(v.line_id) AS line_id, v.reason, CAST(SUM(v.slots) AS UNSIGNED) AS slots, \
             MIN(v.first) AS first, MAX(v.last) AS last FROM ({}) v {} WHERE TRUE{}{after} GROUP BY v.meter_id, v.reason) t \
             {} LEFT JOIN reading_latest n ON n.meter_id = t.meter_id ORDER BY {order} LIMIT {offset}, {limit}",
            millis("t.first"),
            millis("t.last"),
            millis("n.slot"),
            parts.join(" UNION ALL "),
            names("v"),
            self.filter.conditions(),
            names("t"),
        );
        let rows = session.query(&sql, values).await?;
        session.read_all("slot_ledger", &rows, unread_row)
    }

    /// A SELECT for each kind of unread slots, and their values. `meters` is a condition for an id.
    fn parts(
        &self,
        session: &Session,
        days: &CountedDays,
        meters: &str,
    ) -> Result<(Vec<String>, Vec<Value>), DatabaseError> {
        let mut parts = Vec::from_iter(days.counted.iter().map(|range| tallied(range, &days.outdated, meters)));
        let mut spans = Vec::new();
        for day in &days.outdated {
            let outdated = day.outdated_tallies();
            let is_outdated =
                format!("EXISTS (SELECT 1 FROM rollup_due u WHERE {outdated} AND u.meter_id = x.meter_id)");
            parts.push(format!("{} AND {is_outdated}", missed(meters)));
            spans.push((day.from, day.to));
        }
        for span in &days.uncounted {
            for part in [missed(meters)].into_iter().chain(self.with_waiting.then(|| waiting(meters))) {
                parts.push(part);
                spans.push(*span);
            }
        }
        let moments = spans.into_iter().flat_map(<[u64; 2]>::from).map(|moment| session.moment(moment));
        Ok((parts, moments.collect::<Result<_, _>>()?))
    }
}

fn tallied(range: &DayRange, outdated: &[DayRange], meters: &str) -> String {
    // The key begins with the day: a range of meters is found only for days that are named one by one.
    let each = range.days.0.series(1.day()).take_while(|day| *day <= range.days.1);
    format!(
        "SELECT STRAIGHT_JOIN {DUTY_COLUMNS}, t.reason, t.missed AS slots, t.first_slot AS first, t.last_slot AS last \
         FROM slot_tally t JOIN duty d ON d.meter_id = t.meter_id AND d.due_from = t.due_from \
         WHERE t.day IN ({}) AND t.meter_id {meters} AND t.missed > 0 AND {}",
        Vec::from_iter(each.map(|day| format!("'{day}'"))).join(", "),
        range.tallies(outdated)
    )
}

/// Values: from, to.
fn missed(meters: &str) -> String {
    format!(
        "SELECT STRAIGHT_JOIN {DUTY_COLUMNS}, x.reason, 1 AS slots, x.slot AS first, x.slot AS last \
         FROM missed x FORCE INDEX (PRIMARY) JOIN duty d FORCE INDEX (PRIMARY) ON d.meter_id = x.meter_id \
         JOIN schedule_slot s ON s.schedule_id = d.schedule_id AND s.slot = x.slot AND {IS_DUE} \
         LEFT JOIN reading r ON r.meter_id = x.meter_id AND r.slot = x.slot AND r.kind = 1 \
         WHERE x.slot >= ? AND x.slot < ? AND x.slot <= UTC_TIMESTAMP(3) AND x.kind = 1 AND x.meter_id {meters} \
         AND r.meter_id IS NULL"
    )
}

/// Values: from, to. The limit keeps the slots a small table of their own.
fn waiting(meters: &str) -> String {
    format!(
        "SELECT STRAIGHT_JOIN {DUTY_COLUMNS}, 'waiting' AS reason, 1 AS slots, s.slot AS first, s.slot AS last \
         FROM duty d FORCE INDEX (PRIMARY) JOIN (SELECT * FROM schedule_slot WHERE slot >= ? AND slot < ? \
           AND ends > (SELECT horizon FROM ledger_horizon WHERE id = 1) AND ends <= UTC_TIMESTAMP(3) LIMIT {}) s \
           ON s.schedule_id = d.schedule_id AND {IS_DUE} \
         LEFT JOIN reading r ON r.meter_id = d.meter_id AND r.slot = s.slot AND r.kind = 1 \
         LEFT JOIN missed x ON x.meter_id = d.meter_id AND x.slot = s.slot AND x.kind = 1 \
         WHERE d.meter_id {meters} AND r.meter_id IS NULL AND x.meter_id IS NULL",
        u32::MAX
    )
}

fn unread_row(row: &Row) -> Option<UnreadRow> {
    Some(UnreadRow {
        meter_id: cell(row, "meter_id")?,
        meter: cell(row, "meter")?,
        line: cell(row, "line")?,
        reason: cell(row, "reason")?,
        slots: cell(row, "slots")?,
        first: cell(row, "first_ms")?,
        last: cell(row, "last_ms")?,
        last_read: cell(row, "read_ms")?,
    })
}
