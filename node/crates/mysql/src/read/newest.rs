//! Finds the newest rows of `reading` or `missed` without sorting the whole history. No index has the order of the list.
//!
//! ```text
//!   one meter               by the primary key
//!   several meters          by the primary key, in spans of time that grow until the list is full
//!   all meters              by the index of slots
//!   doubts of many meters   by flagged_slot, for the days that it has
//! ```

use mysql_async::{Row, Value};
use protocol::meter::Quality;
use sql::connection::{DatabaseError, Session, cell, millis};

use super::places::list;
use crate::flagged;

const FIRST_SPAN_MS: u64 = 15 * 60_000;
const SPAN_GROWTH: u64 = 4;
/// Up to so many meters, their own rows are read sooner than the doubts of a whole plant.
const FEW_METERS: usize = 100;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ReadingQuery {
    /// Only of these meters; `None`: of all.
    pub meters: Option<Vec<u64>>,
    /// Slots from this moment on, Unix ms.
    pub from: Option<u64>,
    /// Slots before this moment, Unix ms.
    pub to: Option<u64>,
    /// Rows, at most.
    pub limit: u32,
    /// Only readings whose quality has any of these marks, and no missed slots; `None`: all.
    pub marks: Option<Quality>,
    /// With `marks`: also missed slots for which the bytes were kept that came instead of an answer.
    pub missed_with_frame: bool,
}

impl ReadingQuery {
    /// Queries that together cover its time, newest first.
    pub(super) fn parts(&self, now: u64) -> Vec<Self> {
        let (end, mut rest, mut parts) = (self.to.map_or(now, |to| to.min(now)), self.clone(), Vec::new());
        let mut length = FIRST_SPAN_MS;
        while self.meters.as_ref().is_some_and(|meters| meters.len() > 1)
            && end.saturating_sub(length) > self.from.unwrap_or(0)
        {
            parts.push(Self { from: Some(end - length), ..rest.clone() });
            rest.to = Some(end - length);
            length = length.saturating_mul(SPAN_GROWTH);
        }
        parts.push(rest);
        parts
    }

    fn is_about_many_doubts(&self) -> bool {
        self.meters.as_ref().is_none_or(|meters| meters.len() > FEW_METERS)
            && self.marks.is_some_and(|marks| marks.0 & Quality::HARMLESS.0 == 0)
    }
}

/// How a statement finds its rows.
#[derive(Debug, Clone, Copy)]
enum AccessPath {
    Key,
    FlaggedKey,
    /// In no order within a slot.
    Slots,
    OneSlot(u64),
}

/// `what` is the table, its column for the time of a row, more columns, and a condition. There may be more rows than the limit.
pub async fn select(session: &mut Session, query: &ReadingQuery, what: [&str; 4]) -> Result<Vec<Row>, DatabaseError> {
    let first = if query.is_about_many_doubts() { flagged::complete_from(session).await? } else { None };
    let Some(first) = first else { return scan(session, query, what).await };
    let recent = ReadingQuery { from: query.from.max(Some(first)), ..query.clone() };
    let mut rows = select_by(session, &recent, AccessPath::FlaggedKey, what).await?;
    if rows.len() < query.limit as usize && query.from < recent.from {
        let older = ReadingQuery { to: Some(query.to.map_or(first, |to| to.min(first))), ..query.clone() };
        rows.extend(scan(session, &older, what).await?);
    }
    Ok(rows)
}

async fn scan(session: &mut Session, query: &ReadingQuery, what: [&str; 4]) -> Result<Vec<Row>, DatabaseError> {
    if query.meters.is_some() {
        return select_by(session, query, AccessPath::Key, what).await;
    }
    let mut rows = select_by(session, query, AccessPath::Slots, what).await?;
    let slot = |row: &Row| cell::<u64>(row, "slot_ms");
    // The limit may have cut the oldest slot anywhere.
    if let Some(oldest) = rows.iter().filter_map(slot).min().filter(|_| rows.len() == query.limit as usize) {
        rows.retain(|row| slot(row) != Some(oldest));
        rows.extend(select_by(session, query, AccessPath::OneSlot(oldest), what).await?);
    }
    Ok(rows)
}

async fn select_by(
    session: &mut Session,
    query: &ReadingQuery,
    access: AccessPath,
    [table, at, columns, condition]: [&str; 4],
) -> Result<Vec<Row>, DatabaseError> {
    let (tables, order) = match access {
        AccessPath::Key => (format!("{table} t FORCE INDEX (PRIMARY)"), "t.slot DESC, t.meter_id DESC, t.kind DESC"),
        AccessPath::FlaggedKey => {
            let joined = format!(
                "flagged_slot f STRAIGHT_JOIN {table} t FORCE INDEX (PRIMARY) \
                 ON f.is_missed = {} AND t.meter_id = f.meter_id AND t.slot = f.slot AND t.kind = f.kind",
                u8::from(table == "missed")
            );
            (joined, "f.slot DESC, f.meter_id DESC, f.kind DESC")
        }
        // In a partitioned table, MariaDB does not sort by the primary key that ends an index.
        AccessPath::Slots => (format!("{table} t FORCE INDEX (by_slot)"), "t.slot DESC"),
        AccessPath::OneSlot(_) => (format!("{table} t"), "t.meter_id DESC, t.kind DESC"),
    };
    let (conditions, values) = conditions(session, query, access)?;
    // Names are joined to the few rows that are left.
    let sql = format!(
        "SELECT t.meter_id, COALESCE(m.name, '') AS name, {} AS slot_ms, t.kind, {} AS at_ms, t.node_id, {columns} \
         FROM (SELECT t.* FROM {tables} WHERE {conditions}{condition} ORDER BY {order} LIMIT {}) t \
         LEFT JOIN meter m ON m.meter_id = t.meter_id",
        millis("t.slot"),
        millis(at),
        query.limit
    );
    session.query(&sql, values).await
}

fn conditions(
    session: &Session,
    query: &ReadingQuery,
    access: AccessPath,
) -> Result<(String, Vec<Value>), DatabaseError> {
    let (mut conditions, mut values) = ("1 = 1".to_owned(), Vec::new());
    if let Some(meters) = &query.meters {
        conditions.push_str(&format!(" AND t.meter_id IN ({})", list(meters)));
    }
    let slot = if let AccessPath::OneSlot(slot) = access { Some(slot) } else { None };
    for (operator, bound) in [(">=", query.from), ("<", query.to), ("=", slot)] {
        if let Some(bound) = bound {
            conditions.push_str(&format!(" AND t.slot {operator} ?"));
            values.push(session.moment(bound)?);
        }
    }
    Ok((conditions, values))
}
