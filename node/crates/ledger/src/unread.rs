//! The meters with slots that were not read.
//!
//! A page in the order of meters is filled from ever wider ranges of them, so its time does not grow with the silent ones.
//! A sorted page needs all of them.

use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, cell, millis, only};

use super::counted_days::CountedDays;
use super::narrowing::MeterIds;
use super::query::{LedgerQuery, SlotFilter};
use super::unread_slots::UnreadSlots;
use reading_store::meter_sets::among;
use reading_store::{Columns, Order};

/// The factor by which each range of meters is wider than the one before.
const WIDENING: u64 = 4;
const USUAL_ORDER: &str = "t.meter_id, t.reason";
/// What a row's ids refer to: the table, its alias, and the id.
const LOOKUPS: [(&str, &str, &str); 3] =
    [("meter", "m", "meter_id"), ("line", "l", "line_id"), ("reading_latest", "n", "meter_id")];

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
    /// The meter's name; empty if the meter was removed.
    pub meter: String,
    pub line: String,
    pub reason: String,
    /// The number of unread slots.
    pub slots: u64,
    pub first: u64,
    pub last: u64,
    /// The last slot for which the meter was ever read; 0 where there is none.
    pub last_read: u64,
}

#[derive(Debug, Clone)]
pub enum UnreadPage {
    /// A page in the order of meters and reasons, after this meter and reason; `None` for the first page.
    After(Option<(u64, String)>),
    /// A page in the given order, after so many rows.
    Sorted(Order, u32),
}

#[derive(Debug, Clone)]
pub struct UnreadQuery {
    pub filter: SlotFilter,
    /// Whether to include the slots that are over, and whose record a spool may still have.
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
        let meters = MeterIds::of(session, &self.filter).await?;
        let days = CountedDays::of(session, (self.filter.from, self.filter.to), None).await?;
        let lowest = meters.lowest();
        let mut first = match (meters, &self.page) {
            (MeterIds::Many(_), UnreadPage::After(after)) => after.as_ref().map_or(lowest, |(meter, _)| *meter),
            (MeterIds::Many(_), _) => {
                return self.rows_of(session, &days, &format!(">= {lowest}"), self.limit).await;
            }
            (MeterIds::Listed(meters), _) => return self.rows_of(session, &days, &among(&meters), self.limit).await,
        };
        let last_meter = session.select("SELECT COALESCE(MAX(meter_id), 0) FROM duty", Vec::new(), only).await?;
        let mut rows = Vec::new();
        let mut width = u64::from(self.limit);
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
        let mut slots = UnreadSlots::default();
        slots.add_missed(session, days, meters)?;
        if self.with_waiting {
            slots.add_waiting(session, days, meters)?;
        }
        if slots.parts.is_empty() {
            return Ok(Vec::new());
        }
        slots.values.extend(self.filter.values());
        let (after, order, offset) = match &self.page {
            UnreadPage::After(None) => ("", USUAL_ORDER.to_owned(), 0),
            UnreadPage::After(Some((meter, reason))) => {
                slots.values.extend([meter.into(), reason.into()]);
                (" AND (v.meter_id, v.reason) > (?, ?)", USUAL_ORDER.to_owned(), 0)
            }
            UnreadPage::Sorted(order, offset) => ("", order.sql(USUAL_ORDER), *offset),
        };
        let conditions = self.filter.conditions();
        let counts = slots.counts(&format!("{} WHERE TRUE{conditions}{after}", lookups("v", &conditions)));
        with_names(session, &counts, &format!("{order} LIMIT {offset}, {limit}"), slots.values).await
    }
}

/// Joins the tables that `sql` mentions to `rows`.
fn lookups(rows: &str, sql: &str) -> String {
    let used = LOOKUPS.iter().filter(|(_, alias, _)| sql.contains(&format!("{alias}.")));
    used.map(|(table, alias, id)| format!(" LEFT JOIN {table} {alias} ON {alias}.{id} = {rows}.{id}")).collect()
}

/// Runs the query `counts`, and returns its rows in `order`, with the names of meter and line and the last slot read. `counts` has the
/// columns of [`UnreadSlots::counts`].
async fn with_names(
    session: &mut Session,
    counts: &str,
    order: &str,
    values: Vec<Value>,
) -> Result<Vec<UnreadRow>, DatabaseError> {
    let [first, last, read] = ["t.first", "t.last", "n.slot"].map(millis);
    let columns = format!(
        "t.meter_id, COALESCE(m.name, '') AS meter, COALESCE(l.name, '') AS line, t.reason, t.slots, \
         {first} AS first_ms, {last} AS last_ms, COALESCE({read}, 0) AS read_ms"
    );
    let sql = format!("SELECT {columns} FROM ({counts}) t {} ORDER BY {order}", lookups("t", &columns));
    let rows = session.query(&sql, values).await?;
    session.read_all("slot_ledger", &rows, unread_row)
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
