//! What became of slots, and whether that is final, in SQL.

use sql::connection::{DatabaseError, Session};

/// The SQL sum of the readings `r` that were on time for their slots `s`. Here and in the next two sums, 4096 is `Quality::BACKFILLED`.
pub const ON_TIME: &str = "SUM((r.quality & 4096) = 0 AND r.read_at <= s.on_time_until)";
pub const LATE: &str = "SUM((r.quality & 4096) = 0 AND r.read_at > s.on_time_until)";
pub const BACKFILLED: &str = "SUM((r.quality & 4096) <> 0)";

/// A query that returns a row if the horizon has passed a span, and no due slot that began in it ends after the horizon. Values: end,
/// begin, end.
const IS_CLOSED: &str = "SELECT 1 FROM ledger_horizon h WHERE h.id = 1 AND h.horizon >= ? AND NOT EXISTS \
    (SELECT 1 FROM schedule_slot s WHERE s.slot >= ? AND s.slot < ? AND s.ends > h.horizon AND EXISTS \
    (SELECT 1 FROM duty d WHERE d.schedule_id = s.schedule_id AND d.due_from <= s.slot \
    AND (d.due_until IS NULL OR s.slot < d.due_until)))";

/// Returns whether all slots that began between two moments are closed.
pub async fn is_closed(session: &mut Session, begin: u64, end: u64) -> Result<bool, DatabaseError> {
    let begin = session.moment(begin)?;
    let end = session.moment(end)?;
    Ok(!session.query(IS_CLOSED, vec![end.clone(), begin, end]).await?.is_empty())
}
