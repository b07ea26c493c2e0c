//! Readings and missed slots for the console: lists, newest first, and exports. Also the freezes that nobody read.

mod audit;
mod commands;
mod days;
mod export;
pub(crate) mod export_page;
mod export_spans;
mod marked;
mod missing_freezes;
mod newest;
pub mod places;

use std::cmp::Reverse;

use api_messages::peer::SpooledValue;
use archive::Reading;
pub use audit::ActQuery;
use base::config;
pub use commands::{CommandColumn, CommandCount, CommandQuery, StoredCommand};
pub use days::MeterDay;
pub use export::Export;
pub use export_page::ExportedRow;
pub use export_spans::ExportQuery;
pub use marked::{MarkedMeter, MarkedMeters};
use metering_model::meter::{PointValue, Quantity};
pub use missing_freezes::{MissedFreeze, MissingFreezes};
use mysql_async::Row;
use mysql_async::prelude::FromValue;
pub use newest::ReadingQuery;
use newest::select;
pub use places::MeterPlace;
use sql::connection::{DatabaseError, ExpectedCheckpoint, Session, SharedConnection, cell};

use super::archive::{ArchiveQuery, archived, archived_days, merged, meter_time, quantities};
use super::selection::{self, MeterCondition};
use super::write::QUANTITIES;
use crate::extra;
use crate::flagged::{FlaggedDays, IndexedTable, archive_summarised_from};

/// A reading, or a missed slot. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ReadingRow {
    pub meter_id: u64,
    /// Its name, also where it was removed; empty where the database does not know it.
    pub meter: String,
    pub slot: u64,
    /// 1 scheduled, 2 on-demand.
    pub kind: u8,
    /// When it was read or given up.
    pub at: u64,
    /// The node that did so.
    pub node: u64,
    /// The values the meter gave.
    pub values: Vec<(Quantity, i64)>,
    /// Those that have no column, numbered as in a spool record.
    pub extra_values: Vec<SpooledValue>,
    pub points: Vec<PointValue>,
    /// Of the values of a due date.
    pub due_date: String,
    /// The meter's own clock, ISO 8601; empty where it gave none.
    pub meter_time: String,
    /// 1 open, 2 closed, 3 fault; 0: no valve.
    pub valve: u8,
    pub quality: u32,
    /// The frames as they came; of a missed slot, what came instead of an answer.
    pub raw: Vec<u8>,
    /// The identity in the answer; of a missed slot, that of the meter that answered instead.
    pub identity: String,
    /// Why the slot was missed; `None` for a reading.
    pub missed: Option<String>,
}

/// Reads readings for the console; clones share one connection.
#[derive(Debug, Clone)]
pub struct Reader {
    pub(crate) connection: SharedConnection,
}

/// The meter's own clock as it gave it. What is not a time of any calendar is in `extra`.
const METER_TIME: &str =
    "COALESCE(DATE_FORMAT(t.meter_time, '%Y-%m-%dT%H:%i:%s'), JSON_UNQUOTE(JSON_EXTRACT(t.extra, '$.meter_time')))";

impl Reader {
    /// Connects with its first query.
    pub fn new(config: config::Mysql) -> Self {
        Self { connection: SharedConnection::new(config) }
    }

    /// A connection of its own.
    pub async fn connect(&self) -> Result<Session, DatabaseError> {
        self.connection.connect().await
    }

    /// Refuses servers that lack the cluster's last checkpoint.
    pub fn expecting(self, expected: ExpectedCheckpoint) -> Self {
        Self { connection: self.connection.expecting(expected) }
    }

    /// The meters for which all conditions hold, also removed ones.
    pub async fn meters_selected(&self, conditions: &[MeterCondition]) -> Result<Vec<u64>, DatabaseError> {
        self.connection.run(async |session| selection::meters_selected(session, conditions).await).await
    }

    /// Runs `queries` on one server.
    pub async fn in_session<T>(
        &self,
        queries: impl AsyncFnOnce(&mut Session) -> Result<T, DatabaseError>,
    ) -> Result<T, DatabaseError> {
        self.connection.run(queries).await
    }

    /// Readings and missed slots, newest first.
    pub async fn list(&self, query: &ReadingQuery) -> Result<Vec<ReadingRow>, DatabaseError> {
        self.connection.run(async |session| list(session, query).await).await
    }
}

async fn list(session: &mut Session, query: &ReadingQuery) -> Result<Vec<ReadingRow>, DatabaseError> {
    if query.meters.as_ref().is_some_and(Vec::is_empty) {
        return Ok(Vec::new());
    }
    let mut rows = Vec::new();
    // The index of flags divides the time by itself.
    for part in if query.marks.is_some() { vec![query.clone()] } else { query.parts() } {
        rows.extend(stored_rows(session, &part).await?);
        if rows.len() >= query.limit as usize {
            break;
        }
    }
    let key = |row: &ReadingRow| Reverse((row.slot, row.meter_id, row.kind));
    rows.sort_by_key(key);
    rows.truncate(query.limit as usize);
    let oldest = rows.last().filter(|_| rows.len() == query.limit as usize).map(|row| row.slot);
    let mut rows = merged(archived_rows(session, query, oldest).await?, rows, key);
    rows.truncate(query.limit as usize);
    Ok(rows)
}

/// The newest of each table, in no order.
async fn stored_rows(session: &mut Session, query: &ReadingQuery) -> Result<Vec<ReadingRow>, DatabaseError> {
    let quantities = QUANTITIES.map(|column| format!("t.{column}")).join(", ");
    let columns = format!("{quantities}, {METER_TIME} AS meter_time, t.valve, t.quality, t.raw, t.identity, t.extra");
    let marked = query.marks.map(|marks| format!(" AND t.quality & {} <> 0", marks.0)).unwrap_or_default();
    let readings = select(session, query, (IndexedTable::Reading, ["t.read_at", &columns, &marked])).await?;
    let missed = if query.marks.is_none() || query.missed_with_frame {
        let with_frame = if query.marks.is_some() { " AND t.raw IS NOT NULL" } else { "" };
        select(session, query, (IndexedTable::Missed, ["t.at", "t.reason, t.detail, t.raw, t.identity", with_frame]))
            .await?
    } else {
        Vec::new()
    };
    let rows = readings.iter().map(reading_row).chain(missed.iter().map(missed_row));
    let rows = rows.collect::<Result<Vec<_>, _>>();
    rows.map_err(|column| session.unexpected("column", column))
}

/// Only for named meters since a named time: other questions could have every file read. `oldest`: of a list that is full.
async fn archived_rows(
    session: &mut Session,
    query: &ReadingQuery,
    oldest: Option<u64>,
) -> Result<Vec<ReadingRow>, DatabaseError> {
    let (Some(meters), Some(from)) = (&query.meters, query.from) else { return Ok(Vec::new()) };
    let (from, mut to, mut rows) = (from.max(oldest.unwrap_or(0)), query.span().end, Vec::new());
    // The spans leave no gap: the partition that is moving may have readings of any earlier day.
    let mut ends: Vec<u64> = archived_days(session).await?.into_iter().map(|((_, end), _)| end).collect();
    let is_marked = |row: &ReadingRow| query.marks.is_none_or(|marks| row.quality & marks.0 != 0);
    if let Some((marks, &end)) = query.marks.zip(ends.last())
        && let Some(first) = archive_summarised_from(session).await?
    {
        let mut days =
            FlaggedDays::of(IndexedTable::Reading.searched_flags(marks), meters, from.max(first)..to.min(end));
        while rows.len() < query.limit as usize
            && let Some((day, flagged)) = days.next(session).await?
        {
            let readings = archived(session, &ArchiveQuery::of(&flagged.ids(), (day.start, day.end))).await?;
            rows.extend(readings.iter().map(archived_row).filter(is_marked));
        }
        to = to.min(first);
    }
    while let Some(end) = ends.pop() {
        let begin = ends.last().copied().unwrap_or(0);
        if rows.len() < query.limit as usize && begin < to && from < end {
            let readings = archived(session, &ArchiveQuery::of(meters, (begin.max(from), end.min(to)))).await?;
            rows.extend(readings.iter().map(archived_row).filter(is_marked));
        }
    }
    Ok(rows)
}

fn archived_row(reading: &Reading) -> ReadingRow {
    let (meter_id, slot, kind) = reading.key();
    let values = Quantity::ALL.into_iter().zip(quantities(reading));
    let extra = extra::parse(Some(reading.bytes("extra"))).unwrap_or_default();
    ReadingRow {
        extra_values: extra::values(&extra),
        points: extra::points(&extra),
        due_date: extra::due_date(&extra),
        meter_id,
        meter: reading.text("meter"),
        slot,
        kind,
        at: reading.unsigned("read_at"),
        node: reading.unsigned("node_id"),
        values: values.filter_map(|(quantity, value)| Some((quantity, value?))).collect(),
        meter_time: meter_time(reading),
        valve: reading.unsigned("valve") as u8,
        quality: reading.unsigned("quality") as u32,
        raw: reading.bytes("raw").to_vec(),
        identity: reading.text("identity"),
        missed: None,
    }
}

/// The name of a column that holds something unexpected.
type ColumnName = &'static str;

fn column<T: FromValue>(row: &Row, name: ColumnName) -> Result<T, ColumnName> {
    cell(row, name).ok_or(name)
}

/// What both tables have.
fn common_columns(row: &Row) -> Result<ReadingRow, ColumnName> {
    Ok(ReadingRow {
        meter_id: column(row, "meter_id")?,
        meter: column(row, "name")?,
        slot: column(row, "slot_ms")?,
        kind: column(row, "kind")?,
        at: column(row, "at_ms")?,
        node: column(row, "node_id")?,
        identity: column(row, "identity")?,
        ..ReadingRow::default()
    })
}

fn reading_row(row: &Row) -> Result<ReadingRow, ColumnName> {
    let mut values = Vec::new();
    for (quantity, name) in Quantity::ALL.into_iter().zip(QUANTITIES) {
        values.extend(column::<Option<i64>>(row, name)?.map(|value| (quantity, value)));
    }
    let extra = extra::parse(column::<Option<Vec<u8>>>(row, "extra")?.as_deref()).unwrap_or_default();
    Ok(ReadingRow {
        values,
        extra_values: extra::values(&extra),
        points: extra::points(&extra),
        due_date: extra::due_date(&extra),
        meter_time: column::<Option<String>>(row, "meter_time")?.unwrap_or_default(),
        valve: column::<Option<u8>>(row, "valve")?.unwrap_or_default(),
        quality: column(row, "quality")?,
        raw: column(row, "raw")?,
        ..common_columns(row)?
    })
}

fn missed_row(row: &Row) -> Result<ReadingRow, ColumnName> {
    let missed = reason_and_detail(column(row, "reason")?, &column::<String>(row, "detail")?);
    let raw = column::<Option<Vec<u8>>>(row, "raw")?.unwrap_or_default();
    Ok(ReadingRow { missed: Some(missed), raw, ..common_columns(row)? })
}

/// Why a slot was missed, for people.
fn reason_and_detail(reason: String, detail: &str) -> String {
    if detail.is_empty() { reason } else { format!("{reason}: {detail}") }
}
