//! Notices duties that change which slots were due in quarters that `slot_total` already has. Moments are Unix ms.

use std::collections::BTreeMap;
use std::ops::Range;

use mysql_async::Row;
use sql::connection::{DatabaseError, Session, as_ms, cell};

use super::duty_row::DutyRow;
use crate::rollup::block::BLOCK;
use crate::rollup::slot_sum::among;
use crate::rollup::slot_total;

/// Belongs to the transaction that is about to write these `duties`.
pub async fn outdate_totals(session: &mut Session, duties: &[DutyRow]) -> Result<(), DatabaseError> {
    let totalled = slot_total::quarters(session).await?.unwrap_or_default();
    let duties = Vec::from_iter(duties.iter().filter(|duty| duty.from < totalled.end));
    if duties.is_empty() {
        return Ok(());
    }
    let (from, until, meters) = (as_ms("due_from"), as_ms("due_until"), among(duties.iter().map(|duty| &duty.meter)));
    let sql = format!("SELECT meter_id, {from}, {until}, schedule_id FROM duty WHERE meter_id {meters}");
    let read = |row: &Row| {
        let it = |column| cell::<u64>(row, column);
        Some(((it("meter_id")?, it("due_from_ms")?), (it("due_until_ms").unwrap_or(u64::MAX), it("schedule_id")?)))
    };
    let (former, mut blocks) = (BTreeMap::from_iter(session.select(&sql, Vec::new(), read).await?), BTreeMap::new());
    for duty in duties {
        let time = changed_time(duty, former.get(&(duty.meter, duty.from)).copied());
        if !time.is_empty() && time.start < totalled.end {
            let all = blocks.entry(duty.meter / BLOCK).or_insert_with(|| time.clone());
            *all = all.start.min(time.start)..all.end.max(time.end);
        }
    }
    for (block, time) in blocks {
        slot_total::outdate_block(session, block, time).await?;
    }
    Ok(())
}

/// `former` is the end and the schedule that its row has had.
fn changed_time(duty: &DutyRow, former: Option<(u64, u64)>) -> Range<u64> {
    let (until, (former_until, schedule)) =
        (duty.until.unwrap_or(u64::MAX), former.unwrap_or((duty.from, duty.schedule)));
    let from = if schedule == duty.schedule { until.min(former_until) } else { duty.from };
    from..until.max(former_until)
}
