//! The table `flagged_slot`: which rows are readings in doubt, or missed slots with a frame.
//!
//! A key is written before its row, and stays when the row changes. So the table may name too many rows, but from its first day
//! on never too few.

use jiff::ToSpan;
use jiff::civil::Date;
use protocol::api::peer::SpoolRecord;
use protocol::api::peer::spool_record::Content;
use protocol::meter::Quality;
use raft_store::state::UnixMillis;
use sql::connection::{DatabaseError, OnDuplicate, Session, Table, millis, only};
use sql::row;
use sql::schema::{progress, set_progress};

use crate::rollup::PlantZone;

/// The key of `keeper_progress` with the first day of UTC that is complete. The migration that makes the table writes it last.
pub const PROGRESS_KEY: &str = "flagged";
/// Whole days that are kept before today, even if their readings have left the table.
const DAYS_KEPT: i64 = 8;

const KEYS: Table = Table { name: "flagged_slot", on_duplicate: OnDuplicate::Keep };

/// The moment from which the table names every such row, Unix ms.
pub async fn complete_from(session: &mut Session) -> Result<Option<u64>, DatabaseError> {
    Ok(progress(session, PROGRESS_KEY).await?.map(|first| PlantZone::utc().bounds(first.day).0))
}

fn is_flagged(record: &SpoolRecord) -> bool {
    match &record.content {
        Some(Content::Reading(reading)) => reading.quality & !Quality::HARMLESS.0 != 0,
        Some(Content::Miss(miss)) => !miss.raw.is_empty(),
        None => false,
    }
}

/// Comes before `records` are written.
pub async fn note(session: &mut Session, records: &[&SpoolRecord]) -> Result<(), DatabaseError> {
    let flagged: Vec<_> = records.iter().filter(|record| is_flagged(record)).collect();
    if flagged.is_empty() {
        return Ok(());
    }
    let Some(first) = complete_from(session).await? else { return Ok(()) };
    // A record whose key is none becomes no row either.
    let key = |record: &SpoolRecord| {
        let is_missed = u8::from(matches!(record.content, Some(Content::Miss(_))));
        let (slot, kind) = (session.moment(record.slot).ok()?, u8::try_from(record.kind).ok()?);
        Some(row! { is_missed, slot, meter_id: record.meter, kind })
    };
    let keys = flagged.into_iter().filter(|record| record.slot >= first).filter_map(|record| key(record)).collect();
    KEYS.insert(session, keys).await
}

/// Deletes some keys of days before the oldest reading. Returns false where there were none.
pub async fn forget_old_flags(session: &mut Session, now: UnixMillis) -> Result<bool, DatabaseError> {
    let Some(first) = progress(session, PROGRESS_KEY).await? else { return Ok(false) };
    let kept = first_needed(session, first.day, PlantZone::utc().day_of(now).saturating_sub(DAYS_KEPT.days())).await?;
    if first.day < kept {
        set_progress(session, PROGRESS_KEY, (kept, 0), "UTC").await?;
    }
    let old = format!(
        "FROM flagged_slot WHERE is_missed IN (0, 1) AND slot < '{kept}' LIMIT {}",
        session.settings.batch_rows
    );
    if session.query_text(format!("SELECT 1 {old}")).await?.is_empty() {
        return Ok(false);
    }
    session.execute(&format!("DELETE {old}")).await.map(|()| true)
}

/// The day of the oldest reading, but within `first` and `last`.
async fn first_needed(session: &mut Session, first: Date, last: Date) -> Result<Date, DatabaseError> {
    let (utc, sql) =
        (PlantZone::utc(), format!("SELECT {} FROM reading WHERE slot < ? ORDER BY slot LIMIT 1", millis("slot")));
    // The first day mostly has readings, which saves opening the partitions of all others.
    for day in [first, last].into_iter().filter(|_| first < last) {
        if let Some(oldest) = session.select(&sql, vec![session.moment(utc.bounds(day).1)?], only).await?.pop() {
            return Ok(utc.day_of(UnixMillis(oldest)).max(first));
        }
    }
    Ok(last)
}
