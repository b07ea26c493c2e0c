//! One page of an export: rows of one table in the order of the primary key.

use api_messages::peer::SpooledValue;
use archive::Reading;
use metering_model::meter::{PointValue, Quantity};
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, as_ms, cell, millis, moment};

use super::export_spans::ExportSpan;
use super::{METER_TIME, reason_and_detail};
use crate::archive::{ArchiveQuery, archived, merged, meter_time, quantities};
use crate::extra::{self, Extra};
use crate::slot_key::SlotKey;
use crate::write::QUANTITIES;

/// A reading, or a missed slot. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ExportedRow {
    pub meter_id: u64,
    pub slot: u64,
    /// 1 scheduled, 2 on-demand.
    pub kind: u8,
    /// When it was read or given up.
    pub at: u64,
    pub line_id: u64,
    /// The values, in the order of [`Quantity::ALL`].
    pub values: [Option<i64>; Quantity::ALL.len()],
    /// Those that have no column, numbered as in a spool record.
    pub extra_values: Vec<SpooledValue>,
    pub points: Vec<PointValue>,
    /// Of the values of a due date.
    pub due_date: String,
    /// The identity in the answer; of a missed slot, that of the meter that answered instead.
    pub identity: String,
    /// The meter's own clock, ISO 8601; empty where it gave none.
    pub meter_time: String,
    /// 1 open, 2 closed, 3 fault; 0: no valve.
    pub valve: u8,
    /// `None` for a missed slot.
    pub quality: Option<u32>,
    /// Why the slot was missed; `None` for a reading.
    pub missed: Option<String>,
}

impl ExportedRow {
    pub const fn key(&self) -> SlotKey {
        SlotKey { meter: self.meter_id, slot: self.slot, kind: self.kind }
    }

    /// Each value with the number of its quantity.
    pub fn numbered_values(&self) -> impl Iterator<Item = SpooledValue> {
        let numbered = |(quantity, value): (Quantity, Option<i64>)| {
            Some(SpooledValue { quantity: quantity.number(), value: value? })
        };
        Quantity::ALL.into_iter().zip(self.values).filter_map(numbered).chain(self.extra_values.iter().copied())
    }

    fn set_extra(&mut self, extra: &Extra) {
        self.extra_values = extra::values(extra);
        self.points = extra::points(extra);
        self.due_date = extra::due_date(extra);
    }
}

#[derive(Debug)]
pub struct ExportPage<'a> {
    /// `reading` or `missed`.
    pub table: &'static str,
    pub span: ExportSpan,
    /// Of these meters; `None`: of all.
    pub meters: Option<&'a [u64]>,
    /// Only rows behind this key.
    pub after: Option<SlotKey>,
    /// Only rows up to this key, and that one.
    pub up_to: Option<SlotKey>,
    /// Rows, at most.
    pub rows: usize,
}

impl ExportPage<'_> {
    pub async fn select(&self, session: &mut Session) -> Result<Vec<ExportedRow>, DatabaseError> {
        let is_missed = self.table == "missed";
        let (conditions, values) = self.conditions().map_err(|text| DatabaseError::BadRow(session.fault(text)))?;
        let sql = format!(
            "SELECT {} FROM {} t FORCE INDEX (PRIMARY) WHERE {conditions} \
             ORDER BY t.meter_id, t.slot, t.kind LIMIT {}",
            if is_missed { missed_columns() } else { reading_columns() },
            self.table,
            self.rows
        );
        let rows = session.query(&sql, values).await?;
        let rows = session.read_all(self.table, &rows, |row| exported_row(row, is_missed))?;
        if is_missed { Ok(rows) } else { self.with_archived(session, rows).await }
    }

    async fn with_archived(
        &self,
        session: &mut Session,
        stored: Vec<ExportedRow>,
    ) -> Result<Vec<ExportedRow>, DatabaseError> {
        let (ExportSpan { from, to, .. }, after) = (self.span, self.after.map(|key| (key.meter, key.slot, key.kind)));
        let archived =
            archived(session, &ArchiveQuery { meters: self.meters, from, to, after, limit: self.rows }).await?;
        let within = archived.iter().map(archived_row).filter(|row| self.up_to.is_none_or(|up_to| row.key() <= up_to));
        let mut rows = merged(within.collect(), stored, ExportedRow::key);
        rows.truncate(self.rows);
        Ok(rows)
    }

    fn conditions(&self) -> Result<(String, Vec<Value>), String> {
        let mut conditions = "t.slot >= ?".to_owned();
        let mut values = vec![moment("slot", self.span.from)?];
        if let Some(to) = self.span.to {
            conditions.push_str(" AND t.slot < ?");
            values.push(moment("slot", to)?);
        }
        if let Some(meters) = self.meters {
            conditions.push_str(&format!(" AND t.meter_id IN ({})", vec!["?"; meters.len()].join(", ")));
            values.extend(meters.iter().map(|meter| Value::UInt(*meter)));
        }
        for (key, operator) in [(self.after, ">"), (self.up_to, "<=")] {
            let Some(key) = key else { continue };
            let (condition, own) = key.condition(operator)?;
            conditions.push_str(&condition);
            values.extend(own);
        }
        Ok((conditions, values))
    }
}

pub(crate) fn archived_row(reading: &Reading) -> ExportedRow {
    let (meter_id, slot, kind) = reading.key();
    let mut row = ExportedRow {
        meter_id,
        slot,
        kind,
        at: reading.unsigned("read_at"),
        line_id: reading.unsigned("line_id"),
        values: quantities(reading),
        identity: reading.text("identity"),
        meter_time: meter_time(reading),
        valve: reading.unsigned("valve") as u8,
        quality: Some(reading.unsigned("quality") as u32),
        ..ExportedRow::default()
    };
    row.set_extra(&extra::parse(Some(reading.bytes("extra"))).unwrap_or_default());
    row
}

fn common_columns(at: &str) -> String {
    format!("t.meter_id, {}, t.kind, {} AS at_ms, t.line_id, t.identity", as_ms("t.slot"), millis(at))
}

fn missed_columns() -> String {
    format!("{}, t.reason, t.detail", common_columns("t.at"))
}

pub(crate) fn reading_columns() -> String {
    let quantities = QUANTITIES.map(|column| format!("t.{column}")).join(", ");
    format!("{}, {quantities}, {METER_TIME} AS meter_time, t.valve, t.quality, t.extra", common_columns("t.read_at"))
}

pub(crate) fn exported_row(row: &Row, is_missed: bool) -> Option<ExportedRow> {
    let mut it = ExportedRow {
        meter_id: cell(row, "meter_id")?,
        slot: cell(row, "slot_ms")?,
        kind: cell(row, "kind")?,
        at: cell(row, "at_ms")?,
        line_id: cell(row, "line_id")?,
        identity: cell(row, "identity")?,
        ..ExportedRow::default()
    };
    if is_missed {
        it.missed = Some(reason_and_detail(cell(row, "reason")?, &cell::<String>(row, "detail")?));
        return Some(it);
    }
    for (value, column) in it.values.iter_mut().zip(QUANTITIES) {
        *value = cell(row, column)?;
    }
    it.meter_time = cell::<Option<String>>(row, "meter_time")?.unwrap_or_default();
    it.valve = cell::<Option<u8>>(row, "valve")?.unwrap_or_default();
    if let Some(text) = cell::<Option<Vec<u8>>>(row, "extra")? {
        it.set_extra(&extra::parse(Some(&text)).unwrap_or_default());
    }
    Some(ExportedRow { quality: Some(cell(row, "quality")?), ..it })
}
