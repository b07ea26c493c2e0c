//! Writes the staged rows to files, and reads each one back.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use archive::{FileWriter, ParquetError, Reading, Store, StoreError, read_file};
use bytes::Bytes;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session};
use tokio::task::spawn_blocking;

use super::catalogue::{self, ArchiveFile};
use super::query::ArchiveQuery;
use super::{DAY_MS, rows, unusable};
use crate::plant_zone::PlantZone;

/// Rows of one query, and at most of one row group.
const PAGE_ROWS: usize = 10_000;

/// A file that is being written.
struct OpenFile {
    writer: FileWriter,
    meters: (u64, u64),
    readings: u64,
    /// Of the rows as the database gave them.
    digest: DefaultHasher,
}

/// By the number of their day since 1970. There are several only where late readings have come.
type OpenFiles = BTreeMap<u64, OpenFile>;

/// Returns how many readings there were.
pub async fn write_staged(session: &mut Session, store: &Store, attempt: u64) -> Result<u64, DatabaseError> {
    let (mut after, mut count, mut number) = (None, 0, 0);
    let file_readings = session.settings.archive.file_readings;
    loop {
        let (mut open, mut left) = (OpenFiles::new(), file_readings);
        while left > 0 {
            let query = ArchiveQuery { after, limit: left.min(PAGE_ROWS), ..ArchiveQuery::EVERYTHING };
            let page = rows::staged(session, &query).await?;
            let Some(last) = page.last() else { break };
            (after, left) = (Some(last.key()), left - page.len());
            open = in_a_thread(store, move || add(open, page)).await.map_err(|error| unusable(session, &error))?;
        }
        if open.is_empty() {
            return Ok(count);
        }
        for (day, file) in open {
            (count, number) = (count + file.readings, number + 1);
            store_file(session, store, (day, attempt, number), file).await?;
        }
    }
}

fn add(mut open: OpenFiles, page: Vec<Reading>) -> Result<OpenFiles, ParquetError> {
    let mut by_day = BTreeMap::<u64, Vec<Reading>>::new();
    page.into_iter().for_each(|reading| by_day.entry(reading.key().1 / DAY_MS).or_default().push(reading));
    for (day, readings) in by_day {
        let meter = |reading: Option<&Reading>| reading.map_or(0, |reading| reading.key().0);
        let file = match open.entry(day) {
            Entry::Occupied(file) => file.into_mut(),
            Entry::Vacant(place) => {
                let meters = (meter(readings.first()), 0);
                place.insert(OpenFile { writer: FileWriter::new()?, meters, readings: 0, digest: DefaultHasher::new() })
            }
        };
        file.writer.add(&readings)?;
        readings.iter().for_each(|reading| reading.hash(&mut file.digest));
        (file.meters.1, file.readings) = (meter(readings.last()), file.readings + readings.len() as u64);
    }
    Ok(open)
}

async fn store_file(
    session: &mut Session,
    store: &Store,
    (day, attempt, number): (u64, u64, u32),
    OpenFile { writer, meters: (first_meter, last_meter), readings, digest }: OpenFile,
) -> Result<(), DatabaseError> {
    let bytes = writer.finish().map_err(|error| unusable(session, &store.failed(error)))?;
    let day = PlantZone::utc().day_of(UnixMillis(day * DAY_MS));
    let crc32c = crc32c::crc32c(&bytes);
    let path = ArchiveFile::path(day, attempt, number, crc32c);
    let file = ArchiveFile { path, day, first_meter, last_meter, readings, bytes: bytes.len() as u64, crc32c, attempt };
    catalogue::add(session, &file, false).await?;
    put_and_verify(store, &file, bytes, digest.finish()).await.map_err(|error| unusable(session, &error))
}

async fn put_and_verify(store: &Store, file: &ArchiveFile, bytes: Bytes, digest: u64) -> Result<(), StoreError> {
    store.put(&file.path, bytes).await?;
    let stored = store.get(&file.path).await?;
    if crc32c::crc32c(&stored) == file.crc32c && in_a_thread(store, move || digest_of(stored)).await? == digest {
        return Ok(());
    }
    Err(store.failed(format!("{} does not read back as it was written", file.path)))
}

fn digest_of(file: Bytes) -> Result<u64, ParquetError> {
    let mut digest = DefaultHasher::new();
    let take = |group: Vec<Reading>| {
        group.iter().for_each(|reading| reading.hash(&mut digest));
        true
    };
    read_file(file, |_| true, take)?;
    Ok(digest.finish())
}

/// Compression must not hold up the tasks of lines.
async fn in_a_thread<T: Send + 'static>(
    store: &Store,
    work: impl FnOnce() -> Result<T, ParquetError> + Send + 'static,
) -> Result<T, StoreError> {
    spawn_blocking(work).await.map_err(|error| store.failed(error))?.map_err(|error| store.failed(error))
}
