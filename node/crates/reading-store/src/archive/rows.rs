//! Rows of the table that is being archived, as the archive has them.

use std::sync::LazyLock;

use archive::{COLUMNS, Column, Field, Kind, Reading};
use jiff::Timestamp;
use mysql_async::prelude::FromValue as _;
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Insert, OnDuplicate, Session, millis, only};

use super::STAGING;
use super::query::ArchiveQuery;
use crate::meter_sets::list;
use crate::slot_key::SlotKey;
use crate::write::QUANTITIES;

/// The next rows in the order of their key, at most `query.limit`.
pub async fn staged(session: &mut Session, query: &ArchiveQuery<'_>) -> Result<Vec<Reading>, DatabaseError> {
    let columns = COLUMNS.map(|column| match (column.name, column.kind) {
        ("meter", _) => "m.name".to_owned(),
        (name, Kind::Moment | Kind::CivilTime) => millis(&format!("t.{name}")),
        (name, _) => format!("t.{name}"),
    });
    let (mut condition, mut values) = ("t.slot >= ?".to_owned(), vec![session.moment(query.from)?]);
    if let Some(to) = query.to {
        condition += " AND t.slot < ?";
        values.push(session.moment(to)?);
    }
    if let Some(meters) = query.meters {
        condition += &format!(" AND t.meter_id IN ({})", list(meters));
    }
    if let Some((meter, slot, kind)) = query.after {
        let after = SlotKey { meter, slot, kind }.condition(">");
        let (after, own) = after.map_err(|text| DatabaseError::BadRow(session.fault(text)))?;
        condition += &after;
        values.extend(own);
    }
    let sql = format!(
        "SELECT STRAIGHT_JOIN {} FROM {STAGING} t FORCE INDEX (PRIMARY) LEFT JOIN meter m ON m.meter_id = t.meter_id \
         WHERE {condition} ORDER BY t.meter_id, t.slot, t.kind LIMIT {}",
        columns.join(", "),
        query.limit.min(i64::MAX as usize)
    );
    let readings = session.query(&sql, values).await?.into_iter().map(reading).collect::<Option<_>>();
    readings.ok_or_else(|| session.unexpected("table", STAGING))
}

fn reading(row: Row) -> Option<Reading> {
    let mut reading = Reading::default();
    for ((field, column), value) in reading.0.iter_mut().zip(COLUMNS).zip(row.unwrap()) {
        *field = match (value, column.kind) {
            (Value::NULL, _) => Field::Null,
            (value, Kind::Text | Kind::Bytes) => Field::Bytes(Vec::from_value_opt(value).ok()?),
            (Value::UInt(number), _) => Field::Number(number.cast_signed()),
            (value, _) => Field::Number(i64::from_value_opt(value).ok()?),
        };
    }
    Some(reading)
}

/// Writes those that the table `reading` lacks.
pub async fn insert(session: &mut Session, readings: &[Reading]) -> Result<(), DatabaseError> {
    static NAMES: LazyLock<Vec<&str>> =
        LazyLock::new(|| COLUMNS.iter().map(|column| column.name).filter(|name| *name != "meter").collect());
    let value = |(field, column): (&Field, Column)| match (field, column.kind) {
        (Field::Null, _) => Value::NULL,
        (Field::Bytes(bytes), _) => Value::Bytes(bytes.clone()),
        (Field::Number(ms), Kind::Moment | Kind::CivilTime) => {
            Timestamp::from_millisecond(*ms).ok().map(|time| time.strftime("%F %T%.3f").to_string()).into()
        }
        (Field::Number(number), _) if QUANTITIES.contains(&column.name) => Value::Int(*number),
        (Field::Number(number), _) => Value::UInt(number.cast_unsigned()),
    };
    let row = |reading: &Reading| -> Vec<Value> {
        reading.0.iter().zip(COLUMNS).filter(|(_, column)| column.name != "meter").map(value).collect()
    };
    let insert = Insert { table: "reading", columns: NAMES.as_slice(), on_duplicate: OnDuplicate::Keep };
    insert.insert(session, readings.iter().map(row).collect()).await
}

/// A column that somebody has added to `reading` would be lost.
pub async fn refuse_unknown_columns(session: &mut Session) -> Result<(), DatabaseError> {
    let sql =
        "SELECT column_name FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 'reading'";
    let names = session.query(sql, ()).await?.into_iter().filter_map(|row| only::<String>(&row));
    let Some(unknown) = names.into_iter().find(|name| COLUMNS.iter().all(|column| column.name != name)) else {
        return Ok(());
    };
    let fault = session.fault(format!("table reading has the column {unknown}, which the archive has not"));
    Err(DatabaseError::Refused { fault, remedy: "move it to a table of your own" })
}

/// In the order of [`QUANTITIES`].
pub fn quantities(reading: &Reading) -> [Option<i64>; QUANTITIES.len()] {
    QUANTITIES.map(|name| reading.number(name))
}

/// The meter's own clock as `read::METER_TIME` gives it.
pub fn meter_time(reading: &Reading) -> String {
    let time = reading.number("meter_time").and_then(|ms| Timestamp::from_millisecond(ms).ok());
    let of_no_calendar = || {
        let extra: serde_json::Value = serde_json::from_slice(reading.bytes("extra")).ok()?;
        Some(extra.get("meter_time")?.as_str()?.to_owned())
    };
    time.map(|time| time.strftime("%Y-%m-%dT%H:%M:%S").to_string()).or_else(of_no_calendar).unwrap_or_default()
}
