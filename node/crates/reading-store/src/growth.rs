//! How fast the database grows, and how much room it has. The sizes are the server's estimates.

use std::path::Path;

use base::config;
use jiff::civil::Date;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, cell, only};
use sql::schema::partitions::{partition_name, partitioned_days};

use crate::plant_zone::PlantZone;

const SIZE: &str = "CAST(COALESCE(SUM(data_length + index_length), 0) AS UNSIGNED)";
/// The partitions whose mean is the growth.
const PARTITIONS_MEASURED: usize = 8;
/// A day leaves the database within so many days after its time is over.
const LEAVES_WITHIN_DAYS: u64 = 3;
const DAY_S: u64 = 86_400;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Growth {
    pub bytes: u64,
    /// Bytes and rows of readings and missed slots, as the mean of the whole days of the last week; `None` before the first.
    pub daily: Option<(u64, u64)>,
    /// For how many past days it has readings.
    pub days_held: u64,
    /// By how much it can still grow, if that is known.
    pub free_bytes: Option<u64>,
}

impl Growth {
    /// The bytes that it gains a day; 0 if a retention or the archive stops that before the disk is full.
    pub fn threatening_daily_bytes(&self, settings: &config::Mysql) -> u64 {
        let (daily, _) = self.daily.unwrap_or_default();
        let stay = settings.readings_stay().as_secs() / DAY_S;
        // Days that are overdue wait for an approval or for the archive.
        let is_bounded = stay > 0 && self.days_held <= stay + LEAVES_WITHIN_DAYS;
        let to_come = daily.saturating_mul(stay.saturating_sub(self.days_held).max(1));
        if is_bounded && self.free_bytes.map_or(self.days_held >= stay, |free| to_come < free) { 0 } else { daily }
    }
}

pub async fn growth(session: &mut Session, now: UnixMillis) -> Result<Growth, DatabaseError> {
    let all = format!("SELECT {SIZE} FROM information_schema.tables WHERE table_schema = DATABASE()");
    let bytes = session.query(&all, ()).await?.first().and_then(only).unwrap_or(0);
    let today = PlantZone::utc().day_of(now);
    let mut past = partitioned_days(session, "reading").await?;
    past.retain(|day| *day < today);
    let days_held = past.first().map_or(0, |first| days_between(*first, today));
    let daily = daily(session, &past).await?;
    let free_bytes = match session.settings.disk_size.as_u64() {
        0 => free_on_server(session).await?,
        size => Some(size.saturating_sub(bytes)),
    };
    Ok(Growth { bytes, daily, days_held, free_bytes })
}

fn days_between(first: Date, last: Date) -> u64 {
    (last - first).get_days().unsigned_abs().into()
}

/// The mean bytes and rows of a day in the newest of the partitions that are `past`.
async fn daily(session: &mut Session, past: &[Date]) -> Result<Option<(u64, u64)>, DatabaseError> {
    let Some(newest) = past.rchunks(PARTITIONS_MEASURED).next() else { return Ok(None) };
    let sql = format!(
        "SELECT partition_name AS name, {SIZE} AS bytes, CAST(SUM(table_rows) AS UNSIGNED) AS n \
         FROM information_schema.partitions WHERE table_schema = DATABASE() AND table_name IN ('reading', 'missed') \
         AND partition_name BETWEEN ? AND ? GROUP BY partition_name HAVING n > 0 ORDER BY partition_name DESC"
    );
    let bounds = [newest.first(), newest.last()].into_iter().flatten().copied().map(partition_name);
    let rows = session.query(&sql, Vec::from_iter(bounds)).await?;
    let mut days = 0;
    let mut sums = [0_u64; 2];
    // The oldest one may be the day on which the readings began.
    for row in rows.iter().take(rows.len().saturating_sub(1).max(1)) {
        let name: Option<String> = cell(row, "name");
        let pair = past.array_windows().rfind(|[_, day]| Some(partition_name(*day)) == name);
        days += pair.map_or(1, |[before, day]| days_between(*before, *day));
        sums[0] += cell::<u64>(row, "bytes").unwrap_or(0);
        sums[1] += cell::<u64>(row, "n").unwrap_or(0);
    }
    Ok((days > 0).then(|| (sums[0] / days, sums[1] / days)))
}

/// The free bytes of the server's data directory, if the server runs on this machine. SQL has no word for them.
async fn free_on_server(session: &mut Session) -> Result<Option<u64>, DatabaseError> {
    let rows = session.query("SELECT @@hostname AS host, @@datadir AS folder", ()).await?;
    let local = rows.first().filter(|row| cell(row, "host") == Some(base::machine::host_name()));
    let folder = local.and_then(|row| cell::<String>(row, "folder"));
    Ok(folder.and_then(|folder| base::disk::free_bytes(Path::new(&folder))))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn growth_is_a_threat_unless_readings_leave_before_the_disk_is_full() {
        let threat = |stay_days: u64, days_held, free_bytes| {
            let settings = config::Mysql { retention: Duration::from_secs(stay_days * DAY_S), ..Default::default() };
            Growth { bytes: 0, daily: Some((100, 1)), days_held, free_bytes }.threatening_daily_bytes(&settings)
        };
        assert_eq!([threat(0, 10, Some(1_000_000)), threat(0, 10, None)], [100, 100], "kept for ever");
        assert_eq!([threat(30, 10, Some(2_001)), threat(30, 10, Some(1_999)), threat(30, 10, None)], [0, 100, 100]);
        assert_eq!([threat(30, 31, Some(500)), threat(30, 31, None), threat(30, 31, Some(50))], [0, 0, 100]);
        assert_eq!(threat(30, 40, Some(500)), 100, "the days do not leave");
    }
}
