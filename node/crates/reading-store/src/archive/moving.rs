//! Moves the oldest day out of the database. It may be interrupted anywhere: the next attempt begins that day's files anew.
//!
//! An attempt begins and completes under the schema lock, and only the last one that began completes. So a leader that was frozen
//! meanwhile drops nothing.

use archive::Store;
use jiff::ToSpan as _;
use jiff::civil::Date;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, day_value, if_table_exists, only};
use sql::schema::partitions::{first_kept, merge_days, partition_name, partitioned_days, retire_readings};
use sql::schema::{SchemaLock, progress};

use super::catalogue::{self, ArchiveState};
use super::{STAGING, mark, rows, staging, unusable, writing};
use crate::rollup::RollupSpan;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ArchivedDay {
    /// Late readings of earlier days may be among the readings.
    pub day: Date,
    pub readings: u64,
}

/// `None` if no day is due at `now`. The archive has to be [marked](super::mark_archive).
pub async fn archive_next_day(session: &mut Session, now: UnixMillis) -> Result<Option<ArchivedDay>, DatabaseError> {
    let Some(first_kept) = first_kept(now, session.settings.archive.after) else { return Ok(None) };
    let store = mark::open(session)?;
    store.require_mark().await.map_err(|error| unusable(session, &error))?;
    let lock = SchemaLock::take(session).await?;
    let begun = begin(session, first_kept, now).await;
    lock.release(session, begun.clone().map(drop)).await?;
    let Some(state) = begun? else { return Ok(None) };
    delete_unverified(session, &store, state.attempt).await?;
    let readings = writing::write_staged(session, &store, state.attempt).await?;
    let staged = count_staged(session).await?;
    store.require_mark().await.map_err(|error| unusable(session, &error))?;
    let lock = SchemaLock::take(session).await?;
    let completed = complete(session, state, readings, staged).await;
    lock.release(session, completed).await?;
    Ok(Some(ArchivedDay { day: state.before_day.saturating_sub(1.day()), readings }))
}

/// What attempts before this one have left.
async fn delete_unverified(session: &mut Session, store: &Store, attempt: u64) -> Result<(), DatabaseError> {
    for file in catalogue::files(session, "is_verified = 0 AND attempt < ?", vec![attempt.into()]).await? {
        store.delete(&file.path).await.map_err(|error| unusable(session, &error))?;
        session.execute_with("DELETE FROM archive_file WHERE path = ?", vec![file.path.into()]).await?;
    }
    Ok(())
}

/// Begins an attempt on what is staged, or else stages the next day.
async fn begin(
    session: &mut Session,
    first_kept: Date,
    now: UnixMillis,
) -> Result<Option<ArchiveState>, DatabaseError> {
    let last = catalogue::state(session).await?;
    let attempt = now.0.max(last.map_or(0, |last| last.attempt + 1));
    if let Some(last) = last
        && has_rows(session, STAGING).await?
        && !is_archived(session, last.attempt).await?
    {
        let state = ArchiveState { attempt, ..last };
        return catalogue::set_state(session, state).await.map(|()| Some(state));
    }
    if last.is_none() && has_rows(session, STAGING).await? {
        return Err(session.unexpected("table", "archive_state"));
    }
    session.execute_slow(&format!("DROP TABLE IF EXISTS {STAGING}")).await?;
    let Some(day) = next_day(session, first_kept).await? else { return Ok(None) };
    rows::refuse_unknown_columns(session).await?;
    let next = day.saturating_add(1.day());
    let state = ArchiveState { attempt, before_day: last.map_or(next, |last| last.before_day.max(next)) };
    catalogue::set_state(session, state).await?;
    retire_readings(session, day).await?;
    staging::stage(session, &partition_name(day)).await?;
    Ok(Some(state))
}

/// The oldest partition with rows, if it is old enough and rolled up. Empty ones before it become one: dropping them could lose a
/// late reading.
async fn next_day(session: &mut Session, first_kept: Date) -> Result<Option<Date>, DatabaseError> {
    let (mut empty, mut next) = (Vec::new(), None);
    for day in partitioned_days(session, "reading").await?.into_iter().take_while(|day| *day < first_kept) {
        if has_rows(session, &format!("reading PARTITION ({})", partition_name(day))).await? {
            next = Some(day);
            break;
        }
        empty.push(day);
    }
    merge_days(session, "reading", &empty).await?;
    let Some(day) = next else { return Ok(None) };
    // A day of the plant may end on the next day of UTC.
    let last_touched = day.saturating_add(1.day());
    let is_requested = progress(session, "rolled").await?.is_some_and(|rolled| rolled.day > last_touched);
    let sql = "SELECT 1 FROM rollup_due WHERE span = ? AND day <= ? LIMIT 1";
    let waiting = session.query(sql, vec![(RollupSpan::Day as u8).into(), day_value(last_touched)]).await?;
    Ok((is_requested && waiting.is_empty()).then_some(day))
}

async fn has_rows(session: &mut Session, table: &str) -> Result<bool, DatabaseError> {
    let rows = if_table_exists(session.query_text(format!("SELECT 1 FROM {table} LIMIT 1")).await)?;
    Ok(rows.is_some_and(|rows| !rows.is_empty()))
}

async fn count_staged(session: &mut Session) -> Result<u64, DatabaseError> {
    let sql = format!("SELECT COUNT(*) FROM {STAGING}");
    let rows = session.query_within(session.settings.migrate_timeout, &sql, ()).await?;
    rows.first().and_then(only).ok_or_else(|| session.unexpected("table", STAGING))
}

/// Whether `attempt` was interrupted only before its last step.
async fn is_archived(session: &mut Session, attempt: u64) -> Result<bool, DatabaseError> {
    let files = catalogue::files(session, "is_verified = 1 AND attempt = ?", vec![attempt.into()]).await?;
    Ok(!files.is_empty() && files.iter().map(|file| file.readings).sum::<u64>() == count_staged(session).await?)
}

async fn complete(session: &mut Session, state: ArchiveState, written: u64, staged: u64) -> Result<(), DatabaseError> {
    if catalogue::state(session).await? != Some(state) {
        return Err(DatabaseError::Retry(session.fault("another node has begun to archive this day")));
    }
    if written != staged {
        let text =
            format!("the table {STAGING} has {staged} readings, and its files {written}: they are written again");
        return Err(DatabaseError::Retry(session.fault(text)));
    }
    let verify = "UPDATE archive_file SET is_verified = 1 WHERE is_verified = 0 AND attempt = ?";
    session.execute_with(verify, vec![state.attempt.into()]).await?;
    session.execute_slow(&format!("DROP TABLE {STAGING}")).await
}
