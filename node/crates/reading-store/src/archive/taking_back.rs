//! Lists files again that were written after the database's dump.
//!
//! Bills rest on the rollups, which such a database lacks for the days after its dump. So the readings of those days also go back into
//! the table, are rolled up, and are archived once more.

use std::collections::BTreeSet;

use archive::{Reading, read_file};
use base::clock::cluster_now;
use bytes::Bytes;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session};
use sql::schema::progress;
use tokio::task::spawn_blocking;

use super::catalogue::{self, ArchiveFile};
use super::faults::{FileFault, KnownFaults};
use super::{mark, rows, unusable};
use crate::plant_zone::PlantZone;
use crate::rollup::{RollupSpan, request};
use crate::slot_key::SlotKey;
use crate::{feed, flagged};

/// `paths` are [unlisted](super::ArchiveComparison::unlisted). Returns those that are damaged or cannot be read.
pub async fn take_back_files(
    session: &mut Session,
    known: &mut KnownFaults,
    paths: &[String],
) -> Result<Vec<FileFault>, DatabaseError> {
    let (store, mut faults) = (mark::open(session)?, Vec::new());
    for (path, named) in paths.iter().filter_map(|path| Some((path, ArchiveFile::named(path)?))) {
        store.require_mark().await.map_err(|error| unusable(session, &error))?;
        let day = named.day;
        let parse = async move |bytes| spawn_blocking(move || read(named, bytes)).await.ok().flatten();
        let (file, readings) = match known.read(&store, path, parse).await.map_err(|error| unusable(session, &error))? {
            Ok(sound) => sound,
            Err(fault) => {
                faults.push(FileFault { path: path.clone(), day, fault });
                continue;
            }
        };
        flagged::note_archived(session, &readings).await?;
        if catalogue::state(session).await?.is_none_or(|state| state.before_day <= file.day) {
            put_back(session, &readings).await?;
        }
        list_again(session, &file, &readings).await?;
        tracing::info!(path, "a file of the archive is listed again");
    }
    Ok(faults)
}

/// The feed has lost their keys with the rest of the database.
async fn list_again(session: &mut Session, file: &ArchiveFile, readings: &[Reading]) -> Result<(), DatabaseError> {
    let keys =
        Vec::from_iter(readings.iter().map(Reading::key).map(|(meter, slot, kind)| SlotKey { meter, slot, kind }));
    session.begin().await?;
    let listed = async {
        catalogue::add(session, file, true).await?;
        for keys in keys.chunks(session.settings.batch_rows) {
            feed::append(session, keys).await?;
        }
        Ok(())
    };
    let listed = listed.await;
    session.end_transaction(listed).await
}

/// `None` if it is damaged.
fn read(named: ArchiveFile, bytes: Bytes) -> Option<(ArchiveFile, Vec<Reading>)> {
    let (crc32c, size, mut readings) = (crc32c::crc32c(&bytes), bytes.len() as u64, Vec::new());
    if ![0, crc32c].contains(&named.crc32c) {
        return None;
    }
    let take = |group: Vec<Reading>| {
        readings.extend(group);
        true
    };
    read_file(bytes, |_| true, take).ok()?;
    let (first_meter, last_meter) = (readings.first()?.key().0, readings.last()?.key().0);
    Some((
        ArchiveFile { first_meter, last_meter, readings: readings.len() as u64, bytes: size, crc32c, ..named },
        readings,
    ))
}

async fn put_back(session: &mut Session, readings: &[Reading]) -> Result<(), DatabaseError> {
    for readings in readings.chunks(session.settings.batch_rows) {
        rows::insert(session, readings).await?;
    }
    // Days that are not rolled up yet will be, for all meters.
    let Some(rolled) = progress(session, "rolled").await? else { return Ok(()) };
    let zone = PlantZone::new(&rolled.zone);
    let days = readings.iter().map(Reading::key).map(|(meter, slot, _)| (zone.day_of(UnixMillis(slot)), meter));
    let days: BTreeSet<_> = days.filter(|(day, _)| *day <= rolled.day).collect();
    request(session, RollupSpan::Day, days, cluster_now()).await
}
