//! The retention guard. In normal operation each retention setting deletes one more day every day. One that would delete more than
//! a week at once waits for a person: both clocks may be wrong, or the setting mistyped.

use std::ops::Range;
use std::time::Duration;

use api_messages::admin::Deletion;
use base::config;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, if_table_exists, millis, only};
use sql::schema::partitions::has_day_before;
use sql::schema::progress;

use crate::plant_zone::PlantZone;

const DAY_MS: u64 = 86_400_000;
/// The longest span of data that is deleted without approval.
const UNAPPROVED_MS: u64 = 7 * DAY_MS;

/// What a retention setting deletes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Retention {
    Readings,
    Missed,
    Frames,
    Audit,
    Ledger,
}

impl Retention {
    pub const ALL: [Self; 5] = [Self::Readings, Self::Missed, Self::Frames, Self::Audit, Self::Ledger];

    pub const fn setting(self) -> &'static str {
        match self {
            Self::Readings => "mysql.retention",
            Self::Missed => "mysql.missed_retention",
            Self::Frames => "mysql.raw_retention",
            Self::Audit => "mysql.audit_retention",
            Self::Ledger => "ledger.keep",
        }
    }

    /// How long it keeps its data; 0: for ever.
    pub const fn kept(self, settings: &config::Mysql, ledger: &config::Ledger) -> Duration {
        match self {
            Self::Readings => settings.unless_archived(settings.retention),
            Self::Missed => settings.missed_retention,
            Self::Frames => settings.unless_archived(settings.raw_retention),
            Self::Audit => settings.audit_retention,
            Self::Ledger => ledger.keep,
        }
    }

    const fn table_and_time(self) -> (&'static str, &'static str) {
        match self {
            Self::Readings | Self::Frames => ("reading", "slot"),
            Self::Missed => ("missed", "slot"),
            Self::Audit => ("audit", "at"),
            Self::Ledger => ("schedule_slot", "slot"),
        }
    }

    /// Counts its rows from the moments `within`, up to `most`.
    pub async fn count(self, session: &mut Session, within: Range<u64>, most: u64) -> Result<u64, DatabaseError> {
        let (table, column) = self.table_and_time();
        let sql = format!(
            "SELECT COUNT(*) FROM (SELECT 1 FROM {table} WHERE {column} >= ? AND {column} < ? LIMIT {most}) found"
        );
        let rows = session.query(&sql, vec![session.moment(within.start)?, session.moment(within.end)?]).await?;
        Ok(rows.first().and_then(only).unwrap_or_default())
    }

    /// What it would delete at `now`, if that has to wait for a person. `approved`: up to when deletion is approved, by setting.
    pub async fn held(
        self,
        session: &mut Session,
        ledger: &config::Ledger,
        now: UnixMillis,
        approved: &[(String, UnixMillis)],
    ) -> Result<Option<Deletion>, DatabaseError> {
        let kept = self.kept(&session.settings, ledger);
        let (table, column) = self.table_and_time();
        let before = now.0.saturating_sub(u64::try_from(kept.as_millis()).unwrap_or(u64::MAX));
        let usual = before.saturating_sub(UNAPPROVED_MS);
        // An approval that reaches into the future was given by a wrong clock.
        let covers =
            |(setting, upto): &(String, UnixMillis)| setting == self.setting() && (usual..=now.0).contains(&upto.0);
        if kept == Duration::ZERO || approved.iter().any(covers) {
            return Ok(None);
        }
        let is_partitioned = matches!(self, Self::Readings | Self::Missed | Self::Frames);
        if is_partitioned && !has_day_before(session, table, UnixMillis(before)).await? {
            return Ok(None);
        }
        let emptied = if self == Self::Frames { progress(session, "raw").await? } else { None };
        let since = emptied.map_or(0, |emptied| PlantZone::utc().bounds(emptied.day).0);
        let mut from = oldest(session, table, column, since..usual).await?;
        // The days of these tables take the ledger's slots with them, also where they have no row.
        if from.is_none() && matches!(self, Self::Readings | Self::Missed) {
            from = oldest(session, "schedule_slot", "slot", 0..usual).await?;
        }
        Ok(from.map(|from| Deletion { setting: self.setting().to_owned(), from, before }))
    }
}

async fn oldest(
    session: &mut Session,
    table: &str,
    column: &str,
    within: Range<u64>,
) -> Result<Option<u64>, DatabaseError> {
    let sql = format!(
        "SELECT {} FROM {table} WHERE {column} >= ? AND {column} < ? ORDER BY {column} LIMIT 1",
        millis(column)
    );
    let rows = session.query(&sql, vec![session.moment(within.start)?, session.moment(within.end)?]).await?;
    Ok(rows.first().and_then(only))
}

/// Whether the database lists files of the archive.
pub async fn has_archived_days(session: &mut Session) -> Result<bool, DatabaseError> {
    let listed = if_table_exists(session.query("SELECT 1 FROM archive_file WHERE is_verified = 1 LIMIT 1", ()).await)?;
    Ok(listed.is_some_and(|rows| !rows.is_empty()))
}
