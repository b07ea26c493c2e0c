//! How far each part of the table maintenance is, in `keeper_progress`: whoever goes on begins there.

use jiff::civil::Date;
use mysql_async::Row;

use crate::connection::{DatabaseError, Session, cell, day_cell};

#[derive(Debug)]
pub struct Progress {
    /// Everything before this day is done.
    pub day: Date,
    /// Of this day the meters up to this id are done.
    pub after_meter: u64,
    /// The zone whose days these are.
    pub zone: String,
}

/// `duty` is a key of the table, such as `rolled`.
pub async fn progress(session: &mut Session, duty: &str) -> Result<Option<Progress>, DatabaseError> {
    let read = |row: &Row| {
        Some(Progress { day: day_cell(row, "day")?, after_meter: cell(row, "after_meter")?, zone: cell(row, "zone")? })
    };
    Ok(session.select("SELECT * FROM keeper_progress WHERE duty = ?", vec![duty.into()], read).await?.pop())
}

pub async fn set_progress(
    session: &mut Session,
    duty: &str,
    (day, after_meter): (Date, u64),
    zone: &str,
) -> Result<(), DatabaseError> {
    let sql = "REPLACE INTO keeper_progress (duty, day, after_meter, zone) VALUES (?, ?, ?, ?)";
    let row = vec![duty.into(), day.to_string().into(), after_meter.into(), zone.into()];
    session.execute_with(sql, row).await
}
