//! Slots have a partition for each day of UTC: made ahead of time, dropped when it was kept long enough.
//!
//! ```text
//!                 today - retention                today
//!                        v                           v
//!   slot  [dropped] | first day | day | day | ... | day | day made ahead | p_future
//!                       ^ takes older rows, too              takes later rows ^
//! ```
//!
//! Rows in `p_future` move when the partition of their day is made. A row is never deleted by itself.
//!
//! A partition is named after its last day. A table that keeps many years gets new partitions by the month, so that it stays below
//! the servers' limit for centuries, and no rows have to be copied.

use std::time::Duration;

use jiff::civil::Date;
use jiff::{Timestamp, ToSpan};
use mysql_async::Value;
use plant_state::UnixMillis;

use super::lock::SchemaLock;
use super::progress::{progress, set_progress};
use crate::connection::{DatabaseError, PARTITIONED_TABLES, Session, only};

/// The name of a day's partition.
const NAME: &str = "p%Y%m%d";

/// Makes the partitions that are missing between yesterday and `partitions_ahead` days from `now`.
pub async fn make_partitions(session: &mut Session, now: UnixMillis) -> Result<(), DatabaseError> {
    let today = day_of(now);
    for table in PARTITIONED_TABLES {
        if let Some(statement) = missing(session, table, today).await? {
            let lock = SchemaLock::take(session).await?;
            let made = make(session, table, today, &statement).await;
            lock.release(session, made).await?;
        }
    }
    Ok(())
}

/// Looks again under the lock: another node may just have made them.
async fn make(session: &mut Session, table: &str, today: Date, planned: &str) -> Result<(), DatabaseError> {
    match missing(session, table, today).await? {
        Some(statement) if statement == planned => session.execute_slow(&statement).await,
        Some(_) => Err(DatabaseError::Retry(session.fault("another node is making partitions"))),
        None => Ok(()),
    }
}

async fn missing(session: &mut Session, table: &str, today: Date) -> Result<Option<String>, DatabaseError> {
    let days = partitioned_days(session, table).await?;
    let by_month = days.len() >= session.settings.daily_partitions_max;
    Ok(statement_for_missing(table, &days, today, session.settings.partitions_ahead, by_month))
}

/// The days that have a partition, oldest first. Partitions of other names are nobody's business here.
pub async fn partitioned_days(session: &mut Session, table: &str) -> Result<Vec<Date>, DatabaseError> {
    let sql = "SELECT partition_name FROM information_schema.partitions \
               WHERE table_schema = DATABASE() AND table_name = ? ORDER BY partition_ordinal_position";
    let rows = session.query(sql, vec![table]).await?;
    let names = rows.iter().filter_map(|row| only::<Option<String>>(row).flatten());
    Ok(names.filter_map(|name| Date::strptime(NAME, name).ok()).collect())
}

/// The statement that makes the days missing between yesterday and `ahead` days from `today`, if any are.
fn statement_for_missing(table: &str, partitioned: &[Date], today: Date, ahead: u32, by_month: bool) -> Option<String> {
    let yesterday = today.saturating_sub(1.day());
    let end = today.saturating_add(i64::from(ahead).days());
    // A month's partition is not split again when the table has become shorter.
    let in_month = partitioned.last() == Some(&end.last_of_month());
    let end = if by_month || in_month { end.last_of_month() } else { end };
    let last = partitioned.iter().filter(|day| **day <= end).max();
    let first = last.map_or(yesterday, |last| last.saturating_add(1.day()).max(yesterday));
    let ends_partition = |day: &Date| !by_month || *day == day.last_of_month();
    let days: Vec<_> =
        first.series(1.day()).take_while(|day| *day <= end).filter(ends_partition).map(definition).collect();
    // A clock that was ahead has left later days: the first of them holds the missing ones.
    let (split, rest) = match partitioned.iter().filter(|day| **day > end).min() {
        Some(later) => (later.strftime(NAME).to_string(), definition(*later)),
        None => ("p_future".to_owned(), "PARTITION p_future VALUES LESS THAN (MAXVALUE)".to_owned()),
    };
    (!days.is_empty())
        .then(|| format!("ALTER TABLE {table} REORGANIZE PARTITION {split} INTO ({}, {rest})", days.join(", ")))
}

pub fn partition_name(day: Date) -> String {
    day.strftime(NAME).to_string()
}

fn definition(day: Date) -> String {
    format!("PARTITION {} VALUES LESS THAN ('{} 00:00:00')", partition_name(day), day.saturating_add(1.day()))
}

/// Makes one partition of those of `days`, which follow each other. It is that of the last, and keeps the rows of all.
pub async fn merge_days(session: &mut Session, table: &str, days: &[Date]) -> Result<(), DatabaseError> {
    let [_, .., last] = days else { return Ok(()) };
    let names = days.iter().copied().map(partition_name).collect::<Vec<_>>().join(", ");
    session
        .execute_slow(&format!("ALTER TABLE {table} REORGANIZE PARTITION {names} INTO ({})", definition(*last)))
        .await
}

/// Whether `table` has the partition of a day that was over at `moment`.
pub async fn has_day_before(session: &mut Session, table: &str, moment: UnixMillis) -> Result<bool, DatabaseError> {
    Ok(partitioned_days(session, table).await?.first().is_some_and(|first| *first < day_of(moment)))
}

/// Drops days that were kept long enough at `now`, at most `retention_drops` of them. Returns how many.
pub async fn drop_old_days(session: &mut Session, now: UnixMillis) -> Result<usize, DatabaseError> {
    let settings = session.settings.clone();
    let mut dropped = 0;
    for (table, retention) in
        [("reading", settings.unless_archived(settings.retention)), ("missed", settings.missed_retention)]
    {
        let Some(first_kept) = first_kept(now, retention) else { continue };
        let old = partitioned_days(session, table).await?.into_iter().filter(|day| *day < first_kept);
        for day in old.take(settings.retention_drops.saturating_sub(dropped)) {
            let lock = SchemaLock::take(session).await?;
            let done = drop_day(session, table, day).await;
            lock.release(session, done).await?;
            dropped += 1;
        }
    }
    Ok(dropped)
}

async fn drop_day(session: &mut Session, table: &str, day: Date) -> Result<(), DatabaseError> {
    // Looks again under the lock: another leader may just have dropped it.
    if !partitioned_days(session, table).await?.contains(&day) {
        return Ok(());
    }
    if table == "reading" {
        retire_readings(session, day).await?;
    } else {
        forget_slots_before(session, day.saturating_add(1.day())).await?;
    }
    session.execute_slow(&format!("ALTER TABLE {table} DROP PARTITION {}", day.strftime(NAME))).await
}

/// Comes before the readings up to `day` leave the table: their slots would count as unaccounted for, and a rollup must not be made
/// again from what is left of its day.
pub async fn retire_readings(session: &mut Session, day: Date) -> Result<(), DatabaseError> {
    let next = day.saturating_add(1.day());
    forget_slots_before(session, next).await?;
    let kept = progress(session, "kept").await?.map_or(next, |kept| kept.day.max(next));
    set_progress(session, "kept", (kept, 0), "UTC").await
}

/// Takes the slots before the day `first` out of the ledger, `batch_rows` in a transaction. Slots of such days
/// that are not closed yet never will be: nobody could tell any more what became of them.
async fn forget_slots_before(session: &mut Session, first: Date) -> Result<(), DatabaseError> {
    let first = Value::from(format!("{first} 00:00:00"));
    loop {
        session.begin().await?;
        let forgotten = forget_some_slots(session, &first).await;
        session.end_transaction(forgotten).await?;
        let left = session.query("SELECT 1 FROM schedule_slot WHERE slot < ? LIMIT 1", vec![first.clone()]).await?;
        if left.is_empty() {
            return Ok(());
        }
    }
}

async fn forget_some_slots(session: &mut Session, first: &Value) -> Result<(), DatabaseError> {
    // Whoever changes the ledger locks this row first.
    session.query("SELECT id FROM ledger_horizon WHERE id = 1 FOR UPDATE", ()).await?;
    let begin = "UPDATE ledger_horizon SET begins = GREATEST(begins, ?), horizon = GREATEST(horizon, ?) WHERE id = 1";
    session.execute_with(begin, vec![first.clone(), first.clone()]).await?;
    // So that they are not generated again.
    let generated = "UPDATE schedule SET made_to = ? WHERE made_to < ?";
    session.execute_with(generated, vec![first.clone(), first.clone()]).await?;
    let delete = format!("DELETE FROM schedule_slot WHERE slot < ? LIMIT {}", session.settings.batch_rows);
    session.execute_with(&delete, vec![first.clone()]).await
}

/// Empties the raw frames of some readings that were kept longer than `mysql.raw_retention` at `now`. Returns false
/// where there is nothing left to do.
pub async fn empty_old_frames(session: &mut Session, now: UnixMillis) -> Result<bool, DatabaseError> {
    let retention = session.settings.unless_archived(session.settings.raw_retention);
    let Some(first_kept) = first_kept(now, retention) else { return Ok(false) };
    let progress = progress(session, "raw").await?;
    let from = progress.as_ref().map_or(Date::MIN, |progress| progress.day);
    let days = partitioned_days(session, "reading").await?;
    let Some(day) = days.into_iter().find(|day| *day >= from && *day < first_kept) else { return Ok(false) };
    let after = progress.filter(|progress| progress.day == day).map_or(0, |progress| progress.after_meter);
    let last = empty_frames_after(session, day, after).await?;
    let next = last.map_or((day.saturating_add(1.day()), 0), |last| (day, last));
    set_progress(session, "raw", next, "UTC").await?;
    Ok(true)
}

/// Empties the frames of the next meters of a day. Returns the last of them, `None` at the end of the day.
async fn empty_frames_after(session: &mut Session, day: Date, after: u64) -> Result<Option<u64>, DatabaseError> {
    let partition = day.strftime(NAME);
    let next_meters = format!(
        "SELECT MAX(meter_id) FROM (SELECT meter_id FROM reading PARTITION ({partition}) \
         WHERE meter_id > ? ORDER BY meter_id LIMIT {}) AS next_meters",
        session.settings.batch_rows
    );
    let rows = session.query(&next_meters, vec![after]).await?;
    let Some(last) = rows.first().and_then(only::<Option<u64>>).flatten() else { return Ok(None) };
    let empty = format!(
        "UPDATE reading PARTITION ({partition}) SET raw = '' WHERE meter_id > ? AND meter_id <= ? AND raw <> ''"
    );
    session.execute_with(&empty, vec![Value::UInt(after), Value::UInt(last)]).await?;
    Ok(Some(last))
}

/// The first day that is kept; `None` where all are.
pub fn first_kept(now: UnixMillis, retention: Duration) -> Option<Date> {
    let days = i64::try_from(retention.as_secs() / (24 * 3600)).ok().filter(|days| *days > 0)?;
    Some(day_of(now).saturating_sub(days.days()))
}

/// The day of UTC.
fn day_of(now: UnixMillis) -> Date {
    let moment = i64::try_from(now.0).ok().and_then(|millis| Timestamp::from_millisecond(millis).ok());
    jiff::tz::Offset::UTC.to_datetime(moment.unwrap_or(Timestamp::UNIX_EPOCH)).date()
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    #[test]
    fn only_missing_days_from_yesterday_to_as_far_ahead_as_asked_are_made() {
        let today = date(2026, 12, 31);
        let first = statement_for_missing("reading", &[], today, 1, false).expect("days are missing");
        let expected = "ALTER TABLE reading REORGANIZE PARTITION p_future INTO \
            (PARTITION p20261230 VALUES LESS THAN ('2026-12-31 00:00:00'), \
            PARTITION p20261231 VALUES LESS THAN ('2027-01-01 00:00:00'), \
            PARTITION p20270101 VALUES LESS THAN ('2027-01-02 00:00:00'), \
            PARTITION p_future VALUES LESS THAN (MAXVALUE))";
        assert_eq!(first, expected);
        let partitioned = [today, date(2027, 1, 1)];
        let next =
            statement_for_missing("reading", &partitioned, date(2027, 1, 1), 1, false).expect("a day is missing");
        assert!(next.contains("p20270102") && !next.contains("p20270101 "), "{next}");
        assert_eq!(statement_for_missing("reading", &partitioned, today, 1, false), None);
        let after_a_gap =
            statement_for_missing("reading", &[date(2025, 1, 1)], today, 0, false).expect("days are missing");
        assert!(after_a_gap.contains("INTO (PARTITION p20261230 "), "one partition takes the gap: {after_a_gap}");
    }

    #[test]
    fn a_century_without_a_retention_stays_below_the_servers_limit_and_copies_no_rows() {
        let settings = base::config::Mysql::default();
        let mut partitioned: Vec<Date> = Vec::new();
        for today in date(2027, 1, 1).series(5.days()).take(7_305) {
            let by_month = partitioned.len() >= settings.daily_partitions_max;
            let statement = statement_for_missing("reading", &partitioned, today, settings.partitions_ahead, by_month);
            if let Some(statement) = statement {
                assert!(statement.contains("REORGANIZE PARTITION p_future"), "{statement}");
                partitioned.extend(statement.split(' ').filter_map(|word| Date::strptime(NAME, word).ok()));
            }
            assert!(partitioned.last().is_some_and(|last| *last > today));
        }
        assert!(partitioned.len() < 4_800, "{} of 8,192", partitioned.len());
    }
}
