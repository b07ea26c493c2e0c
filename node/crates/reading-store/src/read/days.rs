//! The days of one meter, as the leader has made them from its readings: for years at once.

use jiff::civil::Date;
use mysql_async::Row;
use sql::connection::{DatabaseError, Session, as_ms, cell, day_cell, millis};

use super::Reader;
use crate::rollup::late;

/// Days that one question may answer: 30 years.
const DAYS_MAX: u32 = 11_000;

/// A day with at least one reading.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MeterDay {
    pub day: Date,
    pub readings: u64,
    /// When energy, cooling energy and volume were read last, Unix ms.
    pub read_at: [u64; 3],
    /// What they showed then.
    pub counters: [Option<i64>; 3],
    /// Least, mean and most of supply, return, difference and flow.
    pub ranges: [[Option<i64>; 3]; 4],
    /// Who answered last; empty where the meter did not say.
    pub identity: String,
    /// How often a counter was less than before.
    pub steps_back: u64,
}

impl Reader {
    /// The days from `from` up to before `to`, in order, and before them the last one with a reading.
    pub async fn days_of(&self, meter: u64, from: Date, to: Date) -> Result<Vec<MeterDay>, DatabaseError> {
        let ranges = ["supply_@_milli_celsius", "return_@_milli_celsius", "difference_@_millikelvin"];
        let ranges = ranges.into_iter().chain(["flow_@_millilitre_per_hour"]);
        let ranges: Vec<_> = ranges.flat_map(|name| ["min", "mean", "max"].map(|of| name.replace('@', of))).collect();
        let sql = format!(
            "SELECT day, readings, {} AS energy_ms, {}, energy_last_joule, cooling_energy_last_joule, \
             volume_last_millilitre, identity_last, steps_back, {} FROM reading_day WHERE meter_id = ? AND day < ? \
             AND day >= COALESCE((SELECT MAX(day) FROM reading_day WHERE meter_id = ? AND day < ?), ?) \
             ORDER BY day DESC LIMIT {DAYS_MAX}",
            millis("COALESCE(energy_last_slot, last_slot)"),
            as_ms("last_slot"),
            ranges.join(", ")
        );
        let query = async |session: &mut Session| {
            let [from, to] = [from, to].map(|day| day.to_string());
            let rows = session.query(&sql, (meter, to, meter, from.clone(), from)).await?;
            let days: Option<Vec<_>> = rows.iter().rev().map(|row| day(row, &ranges)).collect();
            let mut days = days.ok_or_else(|| session.unexpected("table", "reading_day"))?;
            let slots = || days.iter().flat_map(|day| day.read_at);
            let span = (slots().min().unwrap_or(0), slots().max().unwrap_or(0) + 1);
            let sparse = Vec::from_iter(days.iter().any(|day| day.readings < late::HOURLY).then_some(meter));
            let late = late::times(session, &[meter], &sparse, span).await?;
            for at in days.iter_mut().flat_map(|day| &mut day.read_at) {
                *at = late.get(&(meter, *at)).copied().unwrap_or(*at);
            }
            Ok(days)
        };
        self.connection.run(query).await
    }
}

fn day(row: &Row, range_columns: &[String]) -> Option<MeterDay> {
    let mut ranges = [[None; 3]; 4];
    for (name, value) in range_columns.iter().zip(ranges.as_flattened_mut()) {
        *value = cell(row, name)?;
    }
    let last: u64 = cell(row, "last_slot_ms")?;
    Some(MeterDay {
        day: day_cell(row, "day")?,
        readings: cell(row, "readings")?,
        read_at: [cell(row, "energy_ms")?, last, last],
        counters: [
            cell(row, "energy_last_joule")?,
            cell(row, "cooling_energy_last_joule")?,
            cell(row, "volume_last_millilitre")?,
        ],
        identity: cell(row, "identity_last")?,
        steps_back: cell(row, "steps_back")?,
        ranges,
    })
}
