//! Stored telegrams, a page of one meter at a time, and the rows that change when they are decoded again.
//!
//! A corrected row keeps what it first had in `extra`, as `decoded_before`. Its day is requested for a rollup in the same
//! transaction.

use std::collections::BTreeMap;

use api_messages::peer::spool_record::Content;
use api_messages::peer::{SpoolRecord, SpooledMiss, SpooledReading, SpooledValue};
use base::clock::cluster_now;
use base::config;
use meter_protocols::exchange::LineFault;
use metering_model::meter::Quality;
use mysql_async::{Row, Value};
use serde_json::{Map, Value as Json};
use sql::connection::checkpoint::require_checkpoint;
use sql::connection::{DatabaseError, as_ms, cell, millis};

use super::rollup::{RollupSpan, days_over, request};
use super::write::{QUANTITIES, RecordWriter, update_last_readings};
use crate::meter_sets::list;
use crate::plant_zone::PlantZone;
use crate::slot_key::SlotKey;
use crate::{extra, feed, flagged};

/// Rows of a page, and so of a transaction.
const PAGE_ROWS: usize = 1_000;
/// How far back a meter's newest missed slot is looked for: a meter may be read once a month.
const NEWEST_MISSED_MS: u64 = 35 * feed::DAY_MS;
const BACKFILLED: u32 = Quality::BACKFILLED.0;

/// Slots from one moment on and before another, Unix ms. `None`: open.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct SlotSpan {
    pub from: Option<u64>,
    pub to: Option<u64>,
}

/// A row of `reading` or `missed`.
#[derive(Debug, Clone, PartialEq)]
pub struct StoredRecord {
    pub record: SpoolRecord,
    extra: Map<String, Json>,
}

/// A row, and the reading that takes its place.
#[derive(Debug, Clone, PartialEq)]
pub struct Correction {
    pub before: StoredRecord,
    pub after: SpoolRecord,
}

/// One connection to the server that takes writes.
#[derive(Debug)]
pub struct TelegramStore {
    writer: RecordWriter,
    zone: PlantZone,
}

impl TelegramStore {
    /// Refuses a server that lacks the cluster's last `checkpoint`.
    pub async fn connect(config: &config::Mysql, checkpoint: u64, zone: &str) -> Result<Self, DatabaseError> {
        let mut writer = RecordWriter::connect(&config::Mysql { connections: 1, ..config.clone() }).await?;
        require_checkpoint(&mut writer.session, checkpoint).await?;
        writer.set_zone(zone);
        Ok(Self { writer, zone: PlantZone::new(zone) })
    }

    /// The next rows of `span` behind the row `after`: readings, and slots that were missed for lack of the main register.
    pub async fn page(
        &mut self,
        meter: u64,
        span: SlotSpan,
        after: Option<&SpoolRecord>,
    ) -> Result<Vec<StoredRecord>, DatabaseError> {
        let (mut condition, mut values) = self.within(meter, span)?;
        if let Some(after) = after {
            let slot = self.writer.session.moment(after.slot)?;
            condition.push_str(" AND slot >= ? AND (slot > ? OR kind > ?)");
            values.extend([slot.clone(), slot, after.kind.into()]);
        }
        let order = format!("ORDER BY slot, kind LIMIT {PAGE_ROWS}");
        let mut rows = self.readings(&format!("{condition} {order}"), values.clone()).await?;
        let sql = format!("{} FROM missed WHERE {condition} AND {} {order}", select_missed(), is_recoverable());
        rows.extend(self.records(&sql, values, missed_record).await?);
        rows.sort_by_key(|row| (row.record.slot, row.record.kind));
        rows.truncate(PAGE_ROWS);
        Ok(rows)
    }

    /// The newest row of each of `meters` that has one, of the same kinds as in a [page](Self::page).
    pub async fn newest(&mut self, meters: &[u64]) -> Result<BTreeMap<u64, StoredRecord>, DatabaseError> {
        let meters = list(meters);
        let sql = format!(
            "{} FROM (SELECT meter_id AS m, slot AS s, kind AS k FROM reading_latest WHERE meter_id IN ({meters})) newest \
             STRAIGHT_JOIN reading FORCE INDEX (PRIMARY) ON meter_id = m AND slot = s AND kind = k",
            select_readings()
        );
        let mut rows = self.records(&sql, Vec::new(), reading_record).await?;
        let since = self.writer.session.moment(cluster_now().0.saturating_sub(NEWEST_MISSED_MS))?;
        let is_recoverable = is_recoverable();
        let sql = format!(
            "{} FROM (SELECT meter_id AS m, MAX(slot) AS s FROM missed FORCE INDEX (PRIMARY) \
             WHERE meter_id IN ({meters}) AND slot >= ? AND {is_recoverable} GROUP BY meter_id) newest \
             STRAIGHT_JOIN missed FORCE INDEX (PRIMARY) ON meter_id = m AND slot = s WHERE {is_recoverable}",
            select_missed()
        );
        rows.extend(self.records(&sql, vec![since], missed_record).await?);
        rows.sort_by_key(|row| row.record.slot);
        Ok(rows.into_iter().map(|row| (row.record.meter, row)).collect())
    }

    /// The last polled reading before `slot`.
    pub async fn reading_before(&mut self, meter: u64, slot: u64) -> Result<Option<StoredRecord>, DatabaseError> {
        let (condition, values) = self.within(meter, SlotSpan { from: None, to: Some(slot) })?;
        Ok(self
            .readings(
                &format!("{condition} AND quality & {BACKFILLED} = 0 ORDER BY slot DESC, kind DESC LIMIT 1"),
                values,
            )
            .await?
            .pop())
    }

    /// The first polled reading from `slot` on.
    pub async fn reading_from(&mut self, meter: u64, slot: u64) -> Result<Option<StoredRecord>, DatabaseError> {
        let (condition, values) = self.within(meter, SlotSpan { from: Some(slot), to: None })?;
        Ok(self
            .readings(&format!("{condition} AND quality & {BACKFILLED} = 0 ORDER BY slot, kind LIMIT 1"), values)
            .await?
            .pop())
    }

    /// The identities in the readings of `span`, each with its number of readings.
    pub async fn identities(&mut self, meter: u64, span: SlotSpan) -> Result<Vec<(String, u64)>, DatabaseError> {
        let (condition, values) = self.within(meter, span)?;
        let sql = format!(
            "SELECT identity, COUNT(*) AS count FROM reading WHERE {condition} AND identity <> '' GROUP BY identity ORDER BY MIN(slot)"
        );
        self.writer.session.select(&sql, values, |row| cell(row, "identity").zip(cell(row, "count"))).await
    }

    /// Writes corrections of one meter, which are in key order.
    pub async fn write(&mut self, corrections: &[Correction]) -> Result<(), DatabaseError> {
        let (read, missed): (Vec<_>, Vec<_>) =
            corrections.iter().partition(|correction| reading_of(&correction.before.record).is_some());
        if !read.is_empty() {
            self.writer.session.begin().await?;
            let updated = self.update(&read).await;
            self.writer.session.end_transaction(updated).await?;
            let changes = read.iter().map(|correction| [&correction.before.record, &correction.after]);
            // The writer may have set the bits of a polled reading that is about to replace a backfilled one.
            let changes = changes.filter(|[before, _]| !is_backfilled(before)).collect();
            flagged::clear_lost(&mut self.writer.session, changes).await?;
        }
        let recovered: Vec<_> = missed.iter().map(|correction| &correction.after).collect();
        let Some(last) = recovered.last() else { return Ok(()) };
        self.writer.write(&recovered, |_| false).await?;
        let kind = u8::try_from(last.kind).unwrap_or_default();
        update_last_readings(&mut self.writer.session, &[(last.meter, last.slot, kind)]).await
    }

    async fn update(&mut self, corrections: &[&Correction]) -> Result<(), DatabaseError> {
        let session = &mut self.writer.session;
        let mut rows = Vec::with_capacity(corrections.len());
        for Correction { before, after } in corrections {
            let (Some(old), Some(new)) = (reading_of(&before.record), reading_of(after)) else { continue };
            let mut row: Vec<Value> = columns(new).map(|(_, value)| value.into()).collect();
            let valve = Some(new.valve).filter(|valve| *valve > 0);
            row.extend([valve.into(), new.quality.into(), new.shape.into(), extra(before, old, new).into()]);
            row.extend([after.meter.into(), session.moment(after.slot)?, after.kind.into(), session.moment(after.at)?]);
            rows.push(row);
        }
        let quantities = QUANTITIES.map(|column| format!("{column} = ?")).join(", ");
        // `read_at` differs where a polled reading has replaced a backfilled one meanwhile.
        let sql = format!(
            "UPDATE reading SET {quantities}, valve = ?, quality = ?, shape = ?, extra = ? \
             WHERE meter_id = ? AND slot = ? AND kind = ? AND read_at = ?"
        );
        session.execute_for_each(&sql, rows).await?;
        let records: Vec<_> = corrections.iter().map(|correction| &correction.after).collect();
        flagged::note(session, &records).await?;
        let slots = corrections.iter().map(|correction| (correction.after.meter, correction.after.slot));
        let now = cluster_now();
        request(session, RollupSpan::Day, days_over(&self.zone, now, slots), now).await?;
        feed::append(session, &Vec::from_iter(records.into_iter().filter_map(SlotKey::of))).await
    }

    fn within(&self, meter: u64, span: SlotSpan) -> Result<(String, Vec<Value>), DatabaseError> {
        let (mut condition, mut values) = ("meter_id = ?".to_owned(), vec![meter.into()]);
        for (comparison, bound) in [(" AND slot >= ?", span.from), (" AND slot < ?", span.to)] {
            if let Some(bound) = bound {
                condition.push_str(comparison);
                values.push(self.writer.session.moment(bound)?);
            }
        }
        Ok((condition, values))
    }

    async fn readings(&mut self, condition: &str, values: Vec<Value>) -> Result<Vec<StoredRecord>, DatabaseError> {
        let sql = format!("{} FROM reading WHERE {condition}", select_readings());
        self.records(&sql, values, reading_record).await
    }

    async fn records(
        &mut self,
        sql: &str,
        values: Vec<Value>,
        record: fn(&Row) -> Option<StoredRecord>,
    ) -> Result<Vec<StoredRecord>, DatabaseError> {
        let rows = self.writer.session.query(sql, values).await?;
        rows.iter().map(record).collect::<Option<_>>().ok_or_else(|| self.writer.session.unexpected("table", "reading"))
    }
}

fn select_readings() -> String {
    format!(
        "SELECT {}, identity, DATE_FORMAT(meter_time, '%Y-%m-%dT%H:%i:%s') AS time_text, valve, quality, shape, extra, {}",
        common_columns("read_at"),
        QUANTITIES.join(", ")
    )
}

fn select_missed() -> String {
    format!("SELECT {}, reason, detail", common_columns("at"))
}

/// The condition for missed slots whose telegram may give a reading by another profile.
fn is_recoverable() -> String {
    let reasons = [LineFault::NoMainRegister, LineFault::MeterError].map(LineFault::name).join("', '");
    format!("reason IN ('{reasons}')")
}

fn common_columns(at: &str) -> String {
    format!("meter_id, {}, kind, {} AS at_ms, node_id, line_id, epoch, attempts, raw", as_ms("slot"), millis(at))
}

/// The record with the `content` that is made of its telegram.
fn record(row: &Row, content: impl FnOnce(Vec<u8>) -> Option<Content>) -> Option<SpoolRecord> {
    Some(SpoolRecord {
        meter: cell(row, "meter_id")?,
        slot: cell(row, "slot_ms")?,
        kind: cell(row, "kind")?,
        at: cell(row, "at_ms")?,
        node: cell(row, "node_id")?,
        line: cell(row, "line_id")?,
        epoch: cell(row, "epoch")?,
        attempts: cell(row, "attempts")?,
        content: Some(content(cell::<Option<Vec<u8>>>(row, "raw")?.unwrap_or_default())?),
        ..SpoolRecord::default()
    })
}

fn missed_record(row: &Row) -> Option<StoredRecord> {
    let (reason, detail) = (cell(row, "reason")?, cell(row, "detail")?);
    let record = record(row, |raw| Some(Content::Miss(SpooledMiss { reason, detail, raw, identity: String::new() })))?;
    Some(StoredRecord { record, extra: Map::new() })
}

fn reading_record(row: &Row) -> Option<StoredRecord> {
    let mut values = Vec::new();
    for (column, quantity) in QUANTITIES.iter().zip(1..) {
        values.extend(cell::<Option<i64>>(row, column)?.map(|value| SpooledValue { quantity, value }));
    }
    let extra = extra::parse(cell::<Option<Vec<u8>>>(row, "extra")?.as_deref())?;
    values.extend(extra::values(&extra));
    let record = record(row, |raw| {
        Some(Content::Reading(SpooledReading {
            values,
            meter_time: cell::<Option<String>>(row, "time_text")?.unwrap_or_default(),
            valve: cell::<Option<u32>>(row, "valve")?.unwrap_or_default(),
            quality: cell(row, "quality")?,
            raw,
            identity: cell(row, "identity")?,
            shape: cell(row, "shape")?,
            due_date: extra::due_date(&extra),
            points: extra::points(&extra).into_iter().map(Into::into).collect(),
            ..SpooledReading::default()
        }))
    })?;
    Some(StoredRecord { record, extra })
}

const fn reading_of(record: &SpoolRecord) -> Option<&SpooledReading> {
    match &record.content {
        Some(Content::Reading(reading)) => Some(reading),
        _ => None,
    }
}

fn is_backfilled(record: &SpoolRecord) -> bool {
    reading_of(record).is_some_and(|reading| reading.quality & BACKFILLED != 0)
}

/// Each column of a quantity, with its value.
fn columns(reading: &SpooledReading) -> impl Iterator<Item = (&'static str, Option<i64>)> {
    let value = |quantity| reading.values.iter().find(|value| value.quantity == quantity).map(|value| value.value);
    QUANTITIES.into_iter().zip(1..).map(move |(column, quantity)| (column, value(quantity)))
}

fn extra(stored: &StoredRecord, old: &SpooledReading, new: &SpooledReading) -> Option<String> {
    let mut extra = stored.extra.clone();
    if !columns(old).eq(columns(new)) {
        let values = columns(old).filter_map(|(column, value)| Some((column.to_owned(), value?.into())));
        extra.entry("decoded_before").or_insert_with(|| Json::Object(values.collect()));
    }
    extra::replace_values(&mut extra, new);
    (!extra.is_empty()).then(|| Json::Object(extra).to_string())
}
