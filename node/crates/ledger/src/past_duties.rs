//! Notices duties that change which slots were due at a time whose slots are already counted. Moments are Unix ms.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use base::clock::cluster_now;
use jiff::ToSpan as _;
use mysql_async::Row;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, as_ms, cell};

use super::duty_row::DutyRow;
use crate::clock::LedgerClock;
use crate::{day_counts, quarter_counts};
use reading_store::count_marks::{BLOCK, outdate_days};
use reading_store::meter_sets::among;

/// Marks the stored counts that `duties` change as outdated. It has to run in the transaction that is about to write them.
pub async fn outdate_counts(session: &mut Session, duties: &[DutyRow]) -> Result<(), DatabaseError> {
    let counted = reading_store::count_marks::quarters(session).await?.unwrap_or_default();
    let duties = Vec::from_iter(duties.iter().filter(|duty| duty.from < counted.end));
    if duties.is_empty() {
        return Ok(());
    }
    let from = as_ms("due_from");
    let until = as_ms("due_until");
    let meters = among(duties.iter().map(|duty| &duty.meter));
    let sql = format!("SELECT meter_id, {from}, {until}, schedule_id FROM duty WHERE meter_id {meters}");
    let read = |row: &Row| {
        let it = |column| cell::<u64>(row, column);
        Some(((it("meter_id")?, it("due_from_ms")?), (it("due_until_ms").unwrap_or(u64::MAX), it("schedule_id")?)))
    };
    let former = BTreeMap::from_iter(session.select(&sql, Vec::new(), read).await?);
    let mut blocks = BTreeMap::new();
    let mut changes = Vec::new();
    for duty in duties {
        let time = changed_time(duty, former.get(&(duty.meter, duty.from)).copied());
        if !time.is_empty() && time.start < counted.end {
            let all = blocks.entry(duty.meter / BLOCK).or_insert_with(|| time.clone());
            *all = all.start.min(time.start)..all.end.max(time.end);
            changes.push((duty.meter, time.start..time.end.min(counted.end)));
        }
    }
    for (block, time) in blocks {
        quarter_counts::outdate_block(session, block, time).await?;
    }
    outdate_meters(session, &changes).await
}

/// Marks the counts of the closed days that `changes` touch as outdated. Each change is a meter, and the time in which other slots are due
/// now.
async fn outdate_meters(session: &mut Session, changes: &[(u64, Range<u64>)]) -> Result<(), DatabaseError> {
    if changes.is_empty() {
        return Ok(());
    }
    let Some(zone) = day_counts::zone(session).await? else { return Ok(()) };
    let Some(clock) = LedgerClock::read(session).await? else { return Ok(()) };
    let mut days = BTreeSet::new();
    for (meter, time) in changes {
        let first = zone.day_of(UnixMillis(time.start.max(clock.begins)));
        // The present day is counted once it is closed.
        let is_changed = |day: &_| zone.bounds(*day).0 < time.end && zone.bounds(*day).1 <= clock.horizon;
        days.extend(first.series(1.day()).take_while(is_changed).map(|day| (day, *meter)));
    }
    outdate_days(session, &zone, &days, cluster_now()).await
}

/// Returns the time in which `duty` changes which slots are due. `former` is the end and the schedule that its row has had.
fn changed_time(duty: &DutyRow, former: Option<(u64, u64)>) -> Range<u64> {
    let until = duty.until.unwrap_or(u64::MAX);
    let (former_until, schedule) = former.unwrap_or((duty.from, duty.schedule));
    let from = if schedule == duty.schedule { until.min(former_until) } else { duty.from };
    from..until.max(former_until)
}
