//! The telegrams that wait in the table `missed` for a key or a format.

use meter_protocols::MissReason;
use sql::connection::{DatabaseError, Session, as_ms, cell};

use crate::meter_sets::list;

/// Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeptRow {
    pub meter: u64,
    pub slot: u64,
    pub heard_at: u64,
    pub raw: Vec<u8>,
    /// It lacked no key.
    pub lacks_format: bool,
}

/// At most `limit` of those of `meters` whose slots began from `since` on, by meter and slot, behind the row `after`.
pub async fn kept_telegrams(
    session: &mut Session,
    meters: &[u64],
    since: u64,
    after: Option<(u64, u64)>,
    limit: usize,
) -> Result<Vec<KeptRow>, DatabaseError> {
    let reasons = MissReason::KEPT.map(|reason| format!("'{}'", reason.name())).join(", ");
    let (meter, slot) = after.unwrap_or((0, since));
    let sql = format!(
        "SELECT meter_id, {}, {}, raw, reason FROM missed FORCE INDEX (PRIMARY) \
         WHERE meter_id IN ({}) AND slot >= ? AND (meter_id > {meter} OR meter_id = {meter} AND slot > ?) \
         AND reason IN ({reasons}) AND raw IS NOT NULL ORDER BY meter_id, slot LIMIT {limit}",
        as_ms("slot"),
        as_ms("at"),
        list(meters)
    );
    let bounds = vec![session.moment(since)?, session.moment(slot)?];
    let kept = |row: &_| {
        let lacks_format = cell::<String>(row, "reason")? == MissReason::FormatUnknown.name();
        let (meter, slot, heard_at) = (cell(row, "meter_id")?, cell(row, "slot_ms")?, cell(row, "at_ms")?);
        Some(KeptRow { meter, slot, heard_at, raw: cell(row, "raw")?, lacks_format })
    };
    session.select(&sql, bounds, kept).await
}
