//! Hearth's tables as the judge sees them: all SQL of the judge.
//!
//! ```text
//!   reading (meter_id, slot, kind) -> values, read_at, node_id, epoch      meter (meter_id) -> name
//!   missed  (meter_id, slot, kind) -> reason
//!   duty    (meter_id, due_from) -> schedule_id                           schedule_slot (schedule_id, slot) -> ends
//! ```
//!
//! Times are Unix milliseconds whatever the session's zone. Meters without a name appear under their number. Rows of node 0 are
//! the made-up past of a town, and are left out.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use anyhow::{Context, Result};
use metering_model::meter::Quality;
use mysql_async::prelude::Queryable;
use mysql_async::{Conn, Opts};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::time::timeout;

use super::schedules::{Duty, Schedules};
use crate::ledger::Values;

/// `reading.kind` of a reading that answers a slot.
pub const SCHEDULED: u8 = 1;
/// The longest the database may take to connect, and for each table.
pub const DATABASE_WITHIN: Duration = Duration::from_secs(120);

const READINGS: &str = "SELECT COALESCE(m.name, CONCAT('#', r.meter_id)) AS meter, \
     TIMESTAMPDIFF(MICROSECOND, '1970-01-01', r.slot) DIV 1000 AS slot_ms, r.kind AS kind, \
     TIMESTAMPDIFF(MICROSECOND, '1970-01-01', r.read_at) DIV 1000 AS read_at_ms, r.node_id AS node, r.epoch AS epoch, \
     r.energy_joule, r.cooling_energy_joule, r.volume_millilitre, r.power_milliwatt, r.flow_millilitre_per_hour, \
     r.supply_milli_celsius, r.return_milli_celsius, r.difference_millikelvin, r.operating_seconds, r.on_seconds, \
     r.valve AS valve, r.quality, r.extra, r.meter_id, r.line_id, COALESCE(r.command_id, 0) AS command_id, r.attempts, \
     r.error_flags, COALESCE(DATE_FORMAT(r.meter_time, '%Y-%m-%dT%T'), '') AS meter_time, r.identity, HEX(r.raw) AS raw \
     FROM reading r LEFT JOIN meter m ON m.meter_id = r.meter_id WHERE r.node_id <> 0 \
     ORDER BY r.meter_id, r.slot, r.kind";
const MISSED: &str = "SELECT COALESCE(m.name, CONCAT('#', x.meter_id)) AS meter, \
     TIMESTAMPDIFF(MICROSECOND, '1970-01-01', x.slot) DIV 1000 AS slot_ms, x.kind AS kind, x.reason AS reason \
     FROM missed x LEFT JOIN meter m ON m.meter_id = x.meter_id";

const DUTIES: &str = "SELECT COALESCE(m.name, CONCAT('#', d.meter_id)) AS meter, d.schedule_id AS schedule, \
     TIMESTAMPDIFF(MICROSECOND, '1970-01-01', d.due_from) DIV 1000 AS due_from, \
     TIMESTAMPDIFF(MICROSECOND, '1970-01-01', d.due_until) DIV 1000 AS due_until \
     FROM duty d LEFT JOIN meter m ON m.meter_id = d.meter_id ORDER BY d.meter_id, d.due_from";
const SLOTS: &str = "SELECT schedule_id AS schedule, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', slot) DIV 1000 AS slot, \
     TIMESTAMPDIFF(MICROSECOND, '1970-01-01', ends) DIV 1000 AS ends FROM schedule_slot WHERE slot <= UTC_TIMESTAMP(3)";

/// One row of `reading`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    /// The meter's name.
    pub meter: String,
    /// Unix ms.
    pub slot_ms: i64,
    /// 1 scheduled, 2 on demand.
    pub kind: u8,
    /// Unix ms.
    pub read_at_ms: i64,
    /// The node that read it.
    pub node: i64,
    /// The line's ownership under which it was read.
    pub epoch: i64,
    /// The values; their valve is unused.
    pub values: Values,
    /// 1 open, 2 closed, 3 fault.
    pub valve: Option<u8>,
    pub details: Details,
    /// The column `extra`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub extra: BTreeMap<String, Value>,
}

/// The columns of `reading` that say where a row comes from.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Details {
    pub meter_id: u64,
    pub line_id: u64,
    /// 0 unless it was read on demand.
    pub command_id: u64,
    pub attempts: u32,
    pub quality: u32,
    pub error_flags: Option<i64>,
    /// ISO 8601; empty if the meter does not tell it.
    pub meter_time: String,
    pub identity: String,
    /// The telegram, in hex.
    pub raw: String,
}

impl Row {
    /// The primary key.
    pub const fn key(&self) -> (u64, i64, u8) {
        (self.details.meter_id, self.slot_ms, self.kind)
    }

    /// Whether it is flagged as lacking a later telegram.
    pub fn is_incomplete(&self) -> bool {
        Quality(self.details.quality).has(Quality::INCOMPLETE)
    }

    /// The row without what the leader adds: the flags of a change, and `extra`.
    #[must_use]
    pub fn as_spooled(&self) -> Self {
        let mut row = Self { extra: BTreeMap::new(), ..self.clone() };
        row.details.quality &= !Quality::CHANGES.0;
        row
    }
}

impl fmt::Display for Row {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { meter, slot_ms, kind, read_at_ms, .. } = self;
        write!(f, "meter {meter}, slot {slot_ms} ms, kind {kind}, read at {read_at_ms} ms")
    }
}

/// One row of `missed`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Missed {
    /// The meter's name.
    pub meter: String,
    /// Unix ms.
    pub slot_ms: i64,
    /// 1 scheduled, 2 on demand.
    pub kind: u8,
    /// Why.
    pub reason: String,
}

/// The tables.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tables {
    /// `reading`.
    pub rows: Vec<Row>,
    /// `missed`.
    pub missed: Vec<Missed>,
    /// `duty` and `schedule_slot`.
    pub schedules: Schedules,
}

/// Reads both tables from the database at `url`.
pub async fn read(url: &str) -> Result<Tables> {
    let options = Opts::from_url(url).context("database URL")?;
    let mut conn = within(Conn::new(options)).await.context("database: connect")?;
    let rows = within(conn.query_map(READINGS, |found| row(&found))).await.context("table reading")?;
    let missed = within(conn.query_map(MISSED, |found| mark(&found))).await.context("table missed")?;
    let duties = within(conn.query_map(DUTIES, |found| duty(&found))).await.context("table duty")?;
    let slots = within(conn.query_map(SLOTS, |found| slot(&found))).await.context("table schedule_slot")?;
    // Everything was read: how the connection ends changes nothing.
    let _ = within(conn.disconnect()).await;
    let rows = rows.into_iter().collect::<Result<_>>().context("table reading")?;
    let missed = missed.into_iter().collect::<Result<_>>().context("table missed")?;
    let mut schedules = Schedules::default();
    for duty in duties {
        let (meter, duty) = duty.context("table duty")?;
        schedules.duties.entry(meter).or_default().push(duty);
    }
    for slot in slots {
        let (schedule, begin, end) = slot.context("table schedule_slot")?;
        schedules.slots.entry(schedule).or_default().insert(begin, end);
    }
    Ok(Tables { rows, missed, schedules })
}

async fn within<T>(work: impl Future<Output = mysql_async::Result<T>>) -> Result<T> {
    Ok(timeout(DATABASE_WITHIN, work).await.context("no answer in time")??)
}

fn row(row: &mysql_async::Row) -> Result<Row> {
    let number = |name| column::<Option<i64>>(row, name);
    let extra = column::<Option<String>>(row, "extra")?.map(|json| serde_json::from_str(&json)).transpose();
    Ok(Row {
        meter: column(row, "meter")?,
        slot_ms: column(row, "slot_ms")?,
        kind: column(row, "kind")?,
        read_at_ms: number("read_at_ms")?.unwrap_or(0),
        node: number("node")?.unwrap_or(0),
        epoch: number("epoch")?.unwrap_or(0),
        valve: column(row, "valve")?,
        details: Details {
            meter_id: column(row, "meter_id")?,
            line_id: column(row, "line_id")?,
            command_id: column(row, "command_id")?,
            attempts: column(row, "attempts")?,
            quality: column(row, "quality")?,
            error_flags: number("error_flags")?,
            meter_time: column(row, "meter_time")?,
            identity: column(row, "identity")?,
            raw: column(row, "raw")?,
        },
        extra: extra.context("column extra")?.unwrap_or_default(),
        values: Values {
            energy_joule: number("energy_joule")?,
            cooling_energy_joule: number("cooling_energy_joule")?,
            volume_millilitre: number("volume_millilitre")?,
            power_milliwatt: number("power_milliwatt")?,
            flow_millilitre_per_hour: number("flow_millilitre_per_hour")?,
            supply_milli_celsius: number("supply_milli_celsius")?,
            return_milli_celsius: number("return_milli_celsius")?,
            difference_millikelvin: number("difference_millikelvin")?,
            operating_seconds: number("operating_seconds")?,
            on_seconds: number("on_seconds")?,
            valve: None,
        },
    })
}

fn duty(row: &mysql_async::Row) -> Result<(String, Duty)> {
    let until = column::<Option<i64>>(row, "due_until")?.unwrap_or(i64::MAX);
    Ok((column(row, "meter")?, Duty { from: column(row, "due_from")?, until, schedule: column(row, "schedule")? }))
}

fn slot(row: &mysql_async::Row) -> Result<(u64, i64, i64)> {
    Ok((column(row, "schedule")?, column(row, "slot")?, column(row, "ends")?))
}

fn mark(row: &mysql_async::Row) -> Result<Missed> {
    Ok(Missed {
        meter: column(row, "meter")?,
        slot_ms: column(row, "slot_ms")?,
        kind: column(row, "kind")?,
        reason: column(row, "reason")?,
    })
}

fn column<T: mysql_async::prelude::FromValue>(row: &mysql_async::Row, name: &str) -> Result<T> {
    let value = row.get_opt(name).with_context(|| format!("column {name}: not there"))?;
    value.with_context(|| format!("column {name}: not of its type"))
}
