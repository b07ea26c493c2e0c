//! What all derived tables have in common: each can be compared with its source, and what differs can be marked as outdated. The leader
//! then rebuilds that, as it does after a late record.
//!
//! A comparison takes no lock and no snapshot. So it looks for marks last, and a difference counts only if a second comparison finds it too.

use std::collections::BTreeSet;

use billing::Days;
use jiff::civil::{Date, DateTime};
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, NamedRow, Session, cell, day_value, if_table_exists, only};

use crate::count_marks::is_in_block;
use crate::meter_sets::among;
use crate::plant_zone::PlantZone;
use crate::rollup::RollupSpan;

/// The part of a table that is compared at once.
#[derive(Debug, Clone, Copy)]
pub struct Scope<'a> {
    /// All within one month.
    pub days: Days,
    /// Of meter ids.
    pub block: u64,
    pub zone: &'a PlantZone,
}

/// What is rebuilt as a whole: a day with the id of a meter or a place, or with the beginning of a quarter or an hour in Unix ms.
pub type Entry = (Date, u64);

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Comparison {
    pub entries: u64,
    /// These differ, and are marked as outdated.
    pub outdated: u64,
    /// These differ, and nothing would rebuild them.
    pub wrong: BTreeSet<Entry>,
}

impl Comparison {
    /// Of so many `entries` of a day, some are `differing`.
    pub fn add(&mut self, day: Date, entries: usize, differing: &BTreeSet<u64>, outdated: &BTreeSet<u64>) {
        self.entries += entries as u64;
        self.outdated += differing.intersection(outdated).count() as u64;
        self.wrong.extend(differing.difference(outdated).map(|id| (day, *id)));
    }
}

impl Scope<'_> {
    /// Its meters, in the pages in which they are rolled up.
    pub async fn meter_pages(&self, session: &mut Session) -> Result<Vec<Vec<u64>>, DatabaseError> {
        let sql = format!("SELECT meter_id FROM meter WHERE meter_id {} ORDER BY meter_id", is_in_block(self.block));
        let meters: Vec<u64> = session.select(&sql, Vec::new(), only).await?;
        Ok(meters.chunks(session.settings.rollup_meters).map(<[u64]>::to_vec).collect())
    }
}

/// The blocks that have meters.
pub async fn blocks(session: &mut Session) -> Result<Vec<u64>, DatabaseError> {
    let sql =
        format!("SELECT DISTINCT meter_id DIV {} FROM meter UNION SELECT 0 ORDER BY 1", crate::count_marks::BLOCK);
    session.select(&sql, Vec::new(), only).await
}

/// The first day that any derived table may have. `None`: there is none.
pub async fn first_day(session: &mut Session) -> Result<Option<Date>, DatabaseError> {
    let mut days = Vec::new();
    for sql in [
        "SELECT MIN(day) AS day FROM reading_day",
        "SELECT DATE(MIN(slot)) - INTERVAL 1 DAY AS day FROM reading",
        "SELECT DATE(MIN(begins)) - INTERVAL 1 DAY AS day FROM ledger_horizon",
        "SELECT MIN(from_day) AS day FROM heat_analysis",
    ] {
        let found = session.select(sql, Vec::new(), |row| sql::connection::optional_day(row, "day")).await;
        days.extend(if_table_exists(found)?.into_iter().flatten().flatten());
    }
    Ok(days.into_iter().min())
}

/// Those of `meters` that have a request in `rollup_due`.
pub async fn requested(
    session: &mut Session,
    span: RollupSpan,
    day: Date,
    meters: &[u64],
) -> Result<BTreeSet<u64>, DatabaseError> {
    let sql = format!("SELECT meter_id FROM rollup_due WHERE span = ? AND day = ? AND meter_id {}", among(meters));
    Ok(session.select(&sql, vec![(span as u8).into(), day_value(day)], only).await?.into_iter().collect())
}

/// Rows of a table, and those that should be there.
#[derive(Debug)]
pub struct Rows {
    stored: BTreeSet<(u64, Vec<String>)>,
    expected: BTreeSet<(u64, Vec<String>)>,
}

impl Rows {
    /// `from` follows FROM, and selects the stored rows. The column `id` says which entry a row belongs to.
    pub async fn read(
        session: &mut Session,
        from: &str,
        values: Vec<Value>,
        id: &str,
        expected: Vec<NamedRow>,
    ) -> Result<Self, DatabaseError> {
        let columns = expected.first().map_or(&[][..], |(columns, _)| *columns);
        let read = |row: &Row| {
            let cells = columns.iter().map(|column| cell::<Value>(row, column).as_ref().map(text));
            Some((cell(row, id)?, cells.collect::<Option<_>>()?))
        };
        let stored = session.select(&format!("SELECT * FROM {from}"), values, read).await?.into_iter().collect();
        let position = columns.iter().position(|column| *column == id);
        let of_values = |(_, values): &NamedRow| {
            let cells = Vec::from_iter(values.iter().map(text));
            Some((cells.get(position?)?.parse().ok()?, cells))
        };
        let expected = expected.iter().map(of_values).collect::<Option<_>>();
        Ok(Self { stored, expected: expected.ok_or_else(|| session.unexpected("column", id))? })
    }

    /// The entries with a row that is missing or has other values.
    pub fn lacking(&self) -> BTreeSet<u64> {
        self.expected.difference(&self.stored).map(|(id, _)| *id).collect()
    }

    /// Those too that have a row too many.
    pub fn differing(&self) -> BTreeSet<u64> {
        self.expected.symmetric_difference(&self.stored).map(|(id, _)| *id).collect()
    }
}

/// The same for equal values, whichever type the driver or a writer has given them.
fn text(value: &Value) -> String {
    match value {
        Value::Date(year, month, day, hour, minute, second, micros) => {
            format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}.{micros:06}")
        }
        Value::Bytes(bytes) => {
            let text = String::from_utf8_lossy(bytes).into_owned();
            // Eight digits without a hyphen are a number.
            let moment = text.parse::<DateTime>().ok().filter(|_| text.contains('-'));
            moment.map_or(text, |moment| moment.strftime("%F %T%.6f").to_string())
        }
        other => other.as_sql(false),
    }
}
