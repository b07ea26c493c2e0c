//! Finds the newest rows of `reading` or `missed` without sorting the whole history. No index has the order of the list.
//!
//! ```text
//!   one meter               by the primary key
//!   several meters          by the primary key, in spans of time that grow until the list is full
//!   all meters              by the index of slots
//!   flagged rows            by flag_bitmap, for the days that it has
//! ```

use std::collections::BTreeMap;
use std::ops::Range;

use base::clock::cluster_now;
use metering_model::meter::Quality;
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, cell, millis};

use crate::flagged::{Candidates, IndexedTable};
use crate::growing_spans::{SLOT_MS, growing_spans};
use crate::meter_sets::list;
use crate::slot_key::SlotKey;

/// In the year 9987.
const LAST_MOMENT: u64 = 253_000_000_000_000;
const NEWEST_FIRST: &str = "t.slot DESC, t.meter_id DESC, t.kind DESC";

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
    pub(super) fn span(&self) -> Range<u64> {
        self.from.unwrap_or(0)..self.to.unwrap_or(u64::MAX).min(LAST_MOMENT)
    }

    /// Queries that together cover its time in a scan, newest first.
    pub(super) fn parts(&self) -> Vec<Self> {
        if self.meters.as_ref().is_none_or(|meters| meters.len() == 1) {
            return vec![self.clone()];
        }
        let spans = growing_spans(self.span(), cluster_now().0, SLOT_MS).into_iter().rev();
        spans.map(|span| Self { from: Some(span.start), to: Some(span.end), ..self.clone() }).collect()
    }
}

/// How a statement finds its rows.
#[derive(Debug, Clone, Copy)]
enum AccessPath<'a> {
    Key,
    /// These rows, whatever meters and time the query has.
    Lookup(&'a [SlotKey]),
    /// In no order within a slot.
    Slots,
    OneSlot(u64),
}

/// A table; its column for the time of a row, more columns, and a condition.
type Source<'a> = (IndexedTable, [&'a str; 3]);

/// There may be more rows than the limit.
pub async fn select(session: &mut Session, query: &ReadingQuery, what: Source<'_>) -> Result<Vec<Row>, DatabaseError> {
    if query.marks.is_none() {
        return scan(session, query, what).await;
    }
    let (span, limit) = (query.span(), query.limit as usize);
    let first = what.0.complete_from(session).await?.map_or(span.end, |first| first.max(span.start).min(span.end));
    let mut rows = if first < span.end { search(session, query, first, what).await? } else { Vec::new() };
    if rows.len() < limit && span.start < first && has_rows(session, what.0, span.start..first).await? {
        for part in (ReadingQuery { to: Some(first), ..query.clone() }).parts() {
            if rows.len() < limit {
                rows.extend(scan(session, &part, what).await?);
            }
        }
    }
    Ok(rows)
}

async fn has_rows(session: &mut Session, table: IndexedTable, span: Range<u64>) -> Result<bool, DatabaseError> {
    let sql = format!("SELECT 1 FROM {} FORCE INDEX (by_slot) WHERE slot >= ? AND slot < ? LIMIT 1", table.name());
    let values = vec![session.moment(span.start)?, session.moment(span.end)?];
    Ok(!session.query(&sql, values).await?.is_empty())
}

/// The newest rows of each flag `from` this moment on, by the index.
async fn search(
    session: &mut Session,
    query: &ReadingQuery,
    from: u64,
    what: Source<'_>,
) -> Result<Vec<Row>, DatabaseError> {
    let (limit, mut all) = (query.limit as usize, BTreeMap::new());
    let key = |row: &Row| ["slot_ms", "meter_id", "kind"].map(|column| cell::<u64>(row, column));
    for flag in what.0.searched_flags(query.marks.unwrap_or_default()) {
        let mut candidates = Candidates::of(flag, query.meters.as_deref(), from..query.span().end, limit);
        let mut found = 0;
        while found < limit {
            let keys = candidates.next(session).await?;
            if keys.is_empty() {
                break;
            }
            let rows = select_by(session, query, AccessPath::Lookup(&keys), what).await?;
            found += rows.len();
            all.extend(rows.into_iter().map(|row| (key(&row), row)));
        }
    }
    Ok(all.into_values().collect())
}

async fn scan(session: &mut Session, query: &ReadingQuery, what: Source<'_>) -> Result<Vec<Row>, DatabaseError> {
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
    access: AccessPath<'_>,
    (table, [at, columns, condition]): Source<'_>,
) -> Result<Vec<Row>, DatabaseError> {
    let table = table.name();
    let (tables, order) = match access {
        AccessPath::Key => (format!("{table} t FORCE INDEX (PRIMARY)"), NEWEST_FIRST),
        AccessPath::Lookup(keys) => (lookup(table, keys), NEWEST_FIRST),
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

/// A join looks for each key in its own partition. A list of keys would look for each in all.
fn lookup(table: &str, keys: &[SlotKey]) -> String {
    let keys = Vec::from_iter(keys.iter().map(|SlotKey { meter, slot, kind }| format!("[{meter},{slot},{kind}]")));
    format!(
        "JSON_TABLE('[{}]', '$[*]' COLUMNS (id BIGINT UNSIGNED PATH '$[0]', ms BIGINT PATH '$[1]', kind INT PATH '$[2]')) k \
         STRAIGHT_JOIN {table} t FORCE INDEX (PRIMARY) ON t.meter_id = k.id AND t.kind = k.kind \
         AND t.slot = CAST(TIMESTAMP '1970-01-01 00:00:00' + INTERVAL k.ms * 1000 MICROSECOND AS DATETIME(3))",
        keys.join(",")
    )
}

fn conditions(
    session: &Session,
    query: &ReadingQuery,
    access: AccessPath<'_>,
) -> Result<(String, Vec<Value>), DatabaseError> {
    let (mut conditions, mut values) = ("1 = 1".to_owned(), Vec::new());
    if matches!(access, AccessPath::Lookup(_)) {
        return Ok((conditions, values));
    }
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
