//! Readings that have left the table `reading`. Ask for them after that table, and let them replace its rows of the same key: of two
//! readings for one slot the first counts.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use archive::{Reading, StoreError, read_file};
use bytes::Bytes;
use jiff::civil::Date;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, day_value, if_table_exists};
use tokio::task::spawn_blocking;

use super::catalogue::{self, ArchiveFile};
use super::query::{ArchiveQuery, Key};
use super::{DAY_MS, rows, unusable};
use crate::plant_zone::PlantZone;

/// A query that can go to the thread that decodes.
#[derive(Debug, Clone)]
struct Wanted {
    /// In order.
    meters: Option<Vec<u64>>,
    slots: std::ops::Range<u64>,
    after: Option<Key>,
    limit: usize,
}

impl Wanted {
    fn of(query: &ArchiveQuery<'_>) -> Self {
        let mut meters = query.meters.map(<[u64]>::to_vec);
        meters.iter_mut().for_each(|meters| meters.sort_unstable());
        Self { meters, slots: query.from..query.to.unwrap_or(u64::MAX), after: query.after, limit: query.limit }
    }

    fn has_any(&self, range: &RangeInclusive<u64>) -> bool {
        let first = self.after.map_or(0, |(meter, ..)| meter).max(*range.start());
        let next =
            self.meters.as_ref().map_or(Some(&first), |all| all.get(all.partition_point(|meter| *meter < first)));
        next.is_some_and(|next| next <= range.end())
    }

    fn has(&self, key: Key) -> bool {
        self.slots.contains(&key.1) && Some(key) > self.after && self.has_any(&(key.0..=key.0))
    }

    fn select(&self, file: Bytes) -> Result<Vec<Reading>, archive::ParquetError> {
        let mut found = Vec::new();
        let take = |group: Vec<Reading>| {
            found.extend(group.into_iter().filter(|reading| self.has(reading.key())));
            found.len() < self.limit
        };
        read_file(file, |meters| self.has_any(&meters), take)?;
        Ok(found)
    }
}

async fn select(session: &mut Session, file: &ArchiveFile, wanted: Wanted) -> Result<Vec<Reading>, StoreError> {
    let (store, bytes) = session.archive.get(&session.settings, &file.path, file.crc32c).await?;
    let found = spawn_blocking(move || wanted.select(bytes)).await.map_err(|error| store.failed(error))?;
    found.map_err(|error| store.failed(format!("{}: {error}", file.path)))
}

/// In the order of their keys.
pub async fn archived(session: &mut Session, query: &ArchiveQuery<'_>) -> Result<Vec<Reading>, DatabaseError> {
    let Some(state) = catalogue::state(session).await? else { return Ok(Vec::new()) };
    let utc = PlantZone::utc();
    let to = query.to.unwrap_or(u64::MAX).min(utc.bounds(state.before_day).0);
    if to <= query.from {
        return Ok(Vec::new());
    }
    let staged = if_table_exists(rows::staged(session, query).await)?.unwrap_or_default();
    // With the attempt that archived each; attempts rise with time.
    let mut found: BTreeMap<Key, (u64, Reading)> = staged.into_iter().map(|it| (it.key(), (u64::MAX, it))).collect();
    let wanted = Wanted::of(query);
    for file in files(session, &wanted, [query.from, to - 1].map(|at| utc.day_of(UnixMillis(at)))).await? {
        if found.len() >= wanted.limit && found.last_key_value().is_some_and(|(key, _)| key.0 < file.first_meter) {
            break;
        }
        let readings = select(session, &file, wanted.clone()).await;
        for reading in readings.map_err(|error| unusable(session, &error))? {
            if found.get(&reading.key()).is_none_or(|(attempt, _)| file.attempt < *attempt) {
                found.insert(reading.key(), (file.attempt, reading));
            }
        }
        while found.len() > wanted.limit {
            found.pop_last();
        }
    }
    Ok(found.into_values().map(|(_, reading)| reading).collect())
}

/// Both in the order of `key`; of rows with one key the archived one. Without archived rows nothing changes.
pub fn merged<T, K: Ord>(mut archived: Vec<T>, stored: Vec<T>, key: impl Fn(&T) -> K) -> Vec<T> {
    if archived.is_empty() {
        return stored;
    }
    archived.extend(stored);
    archived.sort_by_key(&key);
    archived.dedup_by_key(|row| key(row));
    archived
}

async fn files(session: &mut Session, wanted: &Wanted, days: [Date; 2]) -> Result<Vec<ArchiveFile>, DatabaseError> {
    let ends = wanted.meters.as_ref().and_then(|meters| meters.first().zip(meters.last()));
    let (first, last) = ends.map_or((0, i64::MAX.cast_unsigned()), |(first, last)| (*first, *last));
    let condition = "is_verified = 1 AND day BETWEEN ? AND ? AND last_meter >= ? AND first_meter <= ?";
    let values = days.map(day_value).into_iter().chain([first.into(), last.into()]).collect();
    let mut files = catalogue::files(session, condition, values).await?;
    files.retain(|file| wanted.has_any(&(file.first_meter..=file.last_meter)));
    Ok(files)
}

/// The bounds of each day in the archive, Unix ms, with its readings; the oldest first. The day that is moving counts none.
pub async fn archived_days(session: &mut Session) -> Result<Vec<((u64, u64), u64)>, DatabaseError> {
    let Some(state) = catalogue::state(session).await? else { return Ok(Vec::new()) };
    let utc = PlantZone::utc();
    let mut days: Vec<_> = catalogue::days(session).await?.into_iter().map(|(day, it)| (utc.bounds(day), it)).collect();
    let end = utc.bounds(state.before_day).0;
    if days.last().is_none_or(|((_, last), _)| *last < end) {
        days.push(((end.saturating_sub(DAY_MS), end), 0));
    }
    Ok(days)
}
