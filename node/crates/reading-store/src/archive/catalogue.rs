//! The tables `archive_file` and `archive_state`.
//!
//! Readers lock what they select, only because that reads the newest rows even in a transaction with an older snapshot.

use jiff::civil::Date;
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, cell, day_cell, day_value, if_table_exists};

use super::FOLDER;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ArchiveFile {
    pub path: String,
    pub day: Date,
    pub first_meter: u64,
    pub last_meter: u64,
    pub readings: u64,
    pub bytes: u64,
    pub crc32c: u32,
    pub attempt: u64,
}

impl ArchiveFile {
    pub fn path(day: Date, attempt: u64, number: u32, crc32c: u32) -> String {
        format!("{FOLDER}/day={day}/{attempt}-{number:05}-{crc32c:08x}.parquet")
    }

    /// With what its path says. Files of release 0.2.0 have no checksum in theirs, and get 0.
    pub fn named(path: &str) -> Option<Self> {
        let (day, name) =
            path.strip_prefix(FOLDER)?.strip_prefix("/day=")?.strip_suffix(".parquet")?.split_once('/')?;
        let mut parts = name.split('-');
        let (attempt, _number) = (parts.next()?.parse().ok()?, parts.next()?);
        let crc32c = parts.next().map_or(Some(0), |digits| u32::from_str_radix(digits, 16).ok())?;
        let (path, day) = (path.to_owned(), day.parse().ok()?);
        Some(Self { path, day, first_meter: 0, last_meter: 0, readings: 0, bytes: 0, crc32c, attempt })
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ArchiveState {
    pub attempt: u64,
    pub before_day: Date,
}

/// `None` if nothing was ever archived.
pub async fn state(session: &mut Session) -> Result<Option<ArchiveState>, DatabaseError> {
    let sql = "SELECT attempt, before_day FROM archive_state WHERE id = 1 LOCK IN SHARE MODE";
    let Some(rows) = if_table_exists(session.query(sql, ()).await)? else { return Ok(None) };
    let state =
        |row: &Row| Some(ArchiveState { attempt: cell(row, "attempt")?, before_day: day_cell(row, "before_day")? });
    rows.first().map(|row| state(row).ok_or_else(|| session.unexpected("table", "archive_state"))).transpose()
}

pub async fn set_state(session: &mut Session, state: ArchiveState) -> Result<(), DatabaseError> {
    let sql = "REPLACE INTO archive_state (id, attempt, before_day) VALUES (1, ?, ?)";
    session.execute_with(sql, vec![state.attempt.into(), day_value(state.before_day)]).await
}

/// The files for which `condition` holds, by their first meter.
pub async fn files(
    session: &mut Session,
    condition: &str,
    values: Vec<Value>,
) -> Result<Vec<ArchiveFile>, DatabaseError> {
    let sql = format!(
        "SELECT path, day, first_meter, last_meter, readings, bytes, crc32c, attempt FROM archive_file \
         WHERE {condition} ORDER BY first_meter, attempt, path LOCK IN SHARE MODE"
    );
    let file = |row: &Row| {
        let (path, day, first_meter, last_meter) =
            (cell(row, "path")?, day_cell(row, "day")?, cell(row, "first_meter")?, cell(row, "last_meter")?);
        let (readings, bytes, crc32c, attempt) =
            (cell(row, "readings")?, cell(row, "bytes")?, cell(row, "crc32c")?, cell(row, "attempt")?);
        Some(ArchiveFile { path, day, first_meter, last_meter, readings, bytes, crc32c, attempt })
    };
    let files = session.query(&sql, values).await?.iter().map(file).collect::<Option<_>>();
    files.ok_or_else(|| session.unexpected("table", "archive_file"))
}

/// A new file is added before it is put, so that an attempt that fails leaves no file that nobody knows.
pub async fn add(session: &mut Session, file: &ArchiveFile, is_verified: bool) -> Result<(), DatabaseError> {
    let sql = "REPLACE INTO archive_file (path, day, first_meter, last_meter, readings, bytes, crc32c, attempt, is_verified) \
               VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)";
    let numbers = [
        file.first_meter,
        file.last_meter,
        file.readings,
        file.bytes,
        file.crc32c.into(),
        file.attempt,
        is_verified.into(),
    ];
    let values = [file.path.as_str().into(), day_value(file.day)].into_iter().chain(numbers.map(Value::from));
    session.execute_with(sql, values.collect()).await
}

/// Each day that has verified files, with their readings.
pub async fn days(session: &mut Session) -> Result<Vec<(Date, u64)>, DatabaseError> {
    let sql = "SELECT day, CAST(SUM(readings) AS UNSIGNED) AS total FROM archive_file WHERE is_verified = 1 \
               GROUP BY day ORDER BY day";
    let day = |row: &Row| Some((day_cell(row, "day")?, cell(row, "total")?));
    let days = session.query(sql, ()).await?.iter().map(day).collect::<Option<_>>();
    days.ok_or_else(|| session.unexpected("table", "archive_file"))
}
