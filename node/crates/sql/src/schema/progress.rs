//! How far each part of the table maintenance is, in `keeper_progress`: whoever goes on begins there.

use std::str::FromStr;

use jiff::civil::Date;

use crate::connection::{DatabaseError, Session};

#[derive(Debug)]
pub struct Progress {
    /// Everything before this day is done.
    pub day: Date,
    /// Of this day the meters up to this id are done.
    pub after_meter: u64,
    /// The zone whose days these are.
    pub zone: String,
}

/// `duty` is a key of the table: `flagged`, `kept`, `raw`, `rolled` or `tallied`.
pub async fn progress(session: &mut Session, duty: &str) -> Result<Option<Progress>, DatabaseError> {
    let sql = "SELECT DATE_FORMAT(day, '%Y-%m-%d'), after_meter, zone FROM keeper_progress WHERE duty = ?";
    let rows = session.query(sql, vec![duty]).await?;
    let Some(row) = rows.into_iter().next() else { return Ok(None) };
    let row = mysql_async::from_row_opt::<(String, u64, String)>(row).ok();
    let progress =
        row.and_then(|(day, after_meter, zone)| Some(Progress { day: Date::from_str(&day).ok()?, after_meter, zone }));
    progress.ok_or_else(|| session.unexpected("column", "day")).map(Some)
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
