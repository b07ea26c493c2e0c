//! The database's clock as a second opinion on the cluster's time, and the repair of what a clock that was ahead has left in the
//! future. No repair deletes a reading or a mark: the clocks that ask for it may be the wrong ones.

use base::clock::cluster_now;
use mysql_async::Value;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, millis, only};

use super::flagged::{self, IndexedTable};

/// Clocks that differ by no more than this agree.
pub const CLOCK_TOLERANCE_MS: u64 = 10 * 60_000;

/// Two clocks at one moment, Unix ms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Clocks {
    pub cluster: u64,
    pub database: u64,
}

impl Clocks {
    pub async fn read(session: &mut Session) -> Result<Self, DatabaseError> {
        let rows = session.query(&format!("SELECT {}", millis("UTC_TIMESTAMP(3)")), ()).await?;
        let database = rows.first().and_then(only);
        let database = database.ok_or_else(|| session.unexpected("function", "UTC_TIMESTAMP"))?;
        Ok(Self { cluster: cluster_now().0, database })
    }

    /// The cluster's time, if the database agrees with it.
    pub fn agreed(self) -> Option<u64> {
        (self.cluster.abs_diff(self.database) <= CLOCK_TOLERANCE_MS).then_some(self.cluster)
    }

    /// A moment that has come by both clocks.
    pub fn reached(self) -> UnixMillis {
        UnixMillis(self.agreed().unwrap_or(self.cluster.min(self.database)))
    }

    /// The moment after which rows lie in the future. `None` where the clocks disagree, or show a time before the database was
    /// set up.
    pub async fn future(self, session: &mut Session) -> Result<Option<Value>, DatabaseError> {
        let Some(now) = self.agreed() else { return Ok(None) };
        let future = session.moment(now + CLOCK_TOLERANCE_MS)?;
        let later = session.query("SELECT 1 FROM database_owner WHERE since > ?", vec![future.clone()]).await?;
        Ok(later.is_empty().then_some(future))
    }
}

/// Points the rows of `reading_latest` that lie in the future at the newest reading that does not. Returns whether there were any.
pub async fn repair_latest(session: &mut Session, clocks: Clocks) -> Result<bool, DatabaseError> {
    let Some(future) = clocks.future(session).await? else { return Ok(false) };
    let rows = session.query("SELECT meter_id FROM reading_latest WHERE slot > ?", vec![future.clone()]).await?;
    for rows in rows.chunks(session.settings.rollup_meters) {
        session.begin().await?;
        let repaired = async {
            for row in rows {
                let meter = Value::from(only::<u64>(row));
                session.execute_with("DELETE FROM reading_latest WHERE meter_id = ?", vec![meter.clone()]).await?;
                let newest = "INSERT INTO reading_latest (meter_id, slot, kind) SELECT meter_id, slot, kind FROM reading \
                              WHERE meter_id = ? AND slot <= ? ORDER BY slot DESC LIMIT 1";
                session.execute_with(newest, vec![meter, future.clone()]).await?;
            }
            Ok(())
        };
        let repaired: Result<(), DatabaseError> = repaired.await;
        session.end_transaction(repaired).await?;
    }
    Ok(!rows.is_empty())
}

/// Takes table maintenance back to the present where it has counted future days as done.
pub async fn repair_progress(session: &mut Session, clocks: Clocks) -> Result<(), DatabaseError> {
    let Some(future) = clocks.future(session).await? else { return Ok(()) };
    let now = session.moment(clocks.cluster)?;
    let requests = "UPDATE rollup_due SET marked_at = ? WHERE marked_at > ?";
    session.execute_with(requests, vec![now.clone(), future.clone()]).await?;
    // The plant's day may be one ahead of that of UTC.
    let ahead = "SELECT duty FROM keeper_progress WHERE day > DATE(?) + INTERVAL 1 DAY";
    for row in session.query(ahead, vec![future]).await? {
        let duty: String = only(&row).ok_or_else(|| session.unexpected("table", "keeper_progress"))?;
        if let Some(table) = IndexedTable::ALL.into_iter().find(|table| table.progress_key() == duty) {
            flagged::rebuild(session, table).await?;
            continue;
        }
        let day = match duty.as_str() {
            flagged::ARCHIVE_KEY => continue,
            "rolled" => "SELECT MAX(day) FROM reading_day WHERE day < DATE(?)",
            "tallied" => "SELECT MAX(day) FROM slot_tally WHERE day < DATE(?)",
            _ => "SELECT DATE(MIN(slot)) FROM reading WHERE slot < DATE(?)",
        };
        let sql = format!(
            "UPDATE keeper_progress SET after_meter = 0, day = COALESCE(({day}), DATE(?) - INTERVAL 1 DAY) WHERE duty = ?"
        );
        session.execute_with(&sql, vec![now.clone(), now.clone(), duty.into()]).await?;
    }
    Ok(())
}

/// Ends now the duties that end in the future, and drops those that begin there. Returns false if the clocks cannot be trusted.
pub async fn repair_duties(session: &mut Session, clocks: Clocks) -> Result<bool, DatabaseError> {
    let Some(future) = clocks.future(session).await? else { return Ok(false) };
    let now = session.moment(clocks.cluster)?;
    session.execute_with("DELETE FROM duty WHERE due_from > ?", vec![future.clone()]).await?;
    session
        .execute_with("UPDATE duty SET due_until = GREATEST(due_from, ?) WHERE due_until > ?", vec![now, future])
        .await?;
    Ok(true)
}
