//! The slots of closed days, added up over the meters that share a building, a line, a model and a schedule: rows of `slot_sum`.
//!
//! ```text
//!   a day is closed -------------------------> its due slots and tallies are added, a page of meters at a time
//!   tallies are replaced --------------------> the difference is added
//!   a place or a past duty changes -> request -> the meter's days go from its former groups to its present ones
//! ```
//!
//! Up to their progress, the sums are always those of `summed_duty` and `slot_tally`: whatever changes one of these locks the row
//! of the progress, and changes the sums in the same transaction. Queries do without the sums while a request waits.

mod changes;
mod duties;
mod span;

use std::collections::BTreeSet;

use base::clock::cluster_now;
use billing::Days;
use changes::{Changes, DaySlots};
use duties::Duties;
pub use duties::{present_duties, store_groups};
use jiff::ToSpan as _;
use jiff::civil::Date;
use raft_store::state::UnixMillis;
pub use span::SumSpan;
use sql::connection::{DatabaseError, NamedRow, Session, Table, day_value, millis, only};
use sql::schema::{Progress, progress, set_progress};

use super::block::BLOCK;
use super::plant_zone::PlantZone;
use super::requests::{Requests, RollupSpan, lock_unchanged, next_requests, remove_requests, request};
use super::slot_total::outdate_block;
use crate::read::places::list;

/// The key of `keeper_progress`. The migration that makes the tables writes its row last.
pub const PROGRESS_KEY: &str = "summed";
/// Stands for the zone of the days until the tables are emptied.
const NO_ZONE: &str = "-";
/// A request is about all days.
const NO_DAY: Date = jiff::civil::date(1970, 1, 1);
const REQUESTS: RollupSpan = RollupSpan::SlotsOfMeter;
/// Meters whose whole past changes in one transaction.
const REGROUPED_AT_ONCE: usize = 40;

/// The first day that the sums lack, and the zone of their days. `None`: they cannot be used now.
pub async fn usable_until(session: &mut Session) -> Result<Option<(Date, PlantZone)>, DatabaseError> {
    let Some(summed) = begun(session).await? else { return Ok(None) };
    let waiting = session.query("SELECT 1 FROM rollup_due WHERE span = ? LIMIT 1", vec![REQUESTS as u8]).await?;
    Ok(waiting.is_empty().then(|| (summed.day, PlantZone::new(&summed.zone))))
}

/// Has the sums made anew.
pub async fn forget(session: &mut Session) -> Result<(), DatabaseError> {
    let sql = "UPDATE keeper_progress SET day = ?, after_meter = 0, zone = ? WHERE duty = ?";
    session.execute_with(sql, vec![day_value(NO_DAY), NO_ZONE.into(), PROGRESS_KEY.into()]).await
}

/// Belongs to the transaction that has written these meters or their duties.
pub async fn request_changed(session: &mut Session, meters: &[u64]) -> Result<(), DatabaseError> {
    if meters.is_empty() || begun(session).await?.is_none() {
        return Ok(());
    }
    // A request that is being worked on has to come again, also if this change takes the last one back.
    let meters = among(meters);
    let sql = format!("SELECT meter_id FROM rollup_due WHERE span = ? AND day = ? AND meter_id {meters}");
    let waiting: Vec<u64> = session.select(&sql, vec![(REQUESTS as u8).into(), day_value(NO_DAY)], only).await?;
    let closed = ledger_moment(session, "begins").await?..ledger_moment(session, "horizon").await?;
    let mut changed = Duties::of(session, &meters).await?.changed_within(&closed);
    changed.extend(waiting);
    request_meters(session, changed).await
}

/// Replaces the rows that `meters` have in the table of `tallies` on a day, in the caller's transaction.
pub(super) async fn replace_tallies(
    session: &mut Session,
    (day, zone): (Date, &PlantZone),
    meters: &[u64],
    (tallies, rows): (&Table, Vec<NamedRow>),
) -> Result<(), DatabaseError> {
    let summed = lock(session).await?.filter(|summed| summed.zone == zone.name());
    let is_summed = |meter: &&u64| summed.as_ref().is_some_and(|summed| has(summed, day, **meter));
    let in_sums = Vec::from_iter(meters.iter().filter(is_summed).copied());
    let former = DaySlots::tallied(session, zone, day, &among(&in_sums)).await?;
    let delete = format!("DELETE FROM {} WHERE day = ? AND meter_id {}", tallies.name, among(meters));
    session.execute_with(&delete, vec![day_value(day)]).await?;
    tallies.insert(session, rows).await?;
    if in_sums.is_empty() {
        return Ok(());
    }
    let duties = duties::summed(session, &among(&in_sums)).await?;
    let mut changes = Changes::default();
    changes.add(&former, &duties, -1);
    changes.add(&DaySlots::tallied(session, zone, day, &among(&in_sums)).await?, &duties, 1);
    changes.store(session).await
}

/// Does a part of the work for the days before `closed_until`. Returns false where there was none.
pub(super) async fn sum_up(
    session: &mut Session,
    zone: &PlantZone,
    closed_until: Date,
    now: UnixMillis,
) -> Result<bool, DatabaseError> {
    let begins = ledger_moment(session, "begins").await?;
    let first = zone.day_of(UnixMillis(begins));
    if first >= closed_until {
        return Ok(false);
    }
    session.begin().await?;
    let worked = async {
        let Some(summed) = lock(session).await? else { return Ok(false) };
        if summed.zone != zone.name() {
            begin_anew(session, zone, first).await?;
        } else if let Some(requests) = next_requests(session, REQUESTS, now).await? {
            regroup(session, zone, first, &summed, requests).await?;
        } else if summed.day < closed_until {
            add_page(session, zone, begins, &summed).await?;
        } else {
            return Ok(false);
        }
        Ok(true)
    };
    let worked = worked.await;
    session.end_transaction(worked).await
}

/// Deletes some former sums, and begins once none is left.
async fn begin_anew(session: &mut Session, zone: &PlantZone, first: Date) -> Result<(), DatabaseError> {
    if session.query("SELECT 1 FROM slot_sum LIMIT 1", ()).await?.is_empty() {
        return set_progress(session, PROGRESS_KEY, (first, 0), zone.name()).await;
    }
    forget(session).await?;
    session.execute(&format!("DELETE FROM slot_sum LIMIT {}", session.settings.batch_rows)).await
}

/// Adds the day of the next meters. It also notices changes of their past that nobody has requested.
async fn add_page(
    session: &mut Session,
    zone: &PlantZone,
    begins: u64,
    summed: &Progress,
) -> Result<(), DatabaseError> {
    let Progress { day, after_meter, .. } = *summed;
    let sql = format!(
        "SELECT meter_id FROM duty WHERE meter_id > ? ORDER BY meter_id LIMIT {}, 1",
        session.settings.batch_rows
    );
    let last: Option<u64> = session.select(&sql, vec![after_meter.into()], only).await?.pop();
    let meters = format!("BETWEEN {} AND {}", after_meter + 1, last.unwrap_or(u64::MAX));
    let duties = Duties::of(session, &meters).await?;
    let changed = duties.changed_within(&(begins..zone.bounds(day).0));
    if !changed.is_empty() {
        return request_meters(session, changed).await;
    }
    let slots = DaySlots::tallied(session, zone, day, &meters).await?.and_due(session, &[&duties.present]).await?;
    let mut changes = Changes::default();
    changes.add(&slots, &duties.present, 1);
    changes.store(session).await?;
    duties.store(session).await?;
    let next = last.map_or((day.saturating_add(1.day()), 0), |last| (day, last));
    set_progress(session, PROGRESS_KEY, next, zone.name()).await
}

async fn regroup(
    session: &mut Session,
    zone: &PlantZone,
    first: Date,
    summed: &Progress,
    mut requests: Requests,
) -> Result<(), DatabaseError> {
    requests.numbers = requests.numbers.into_iter().take(REGROUPED_AT_ONCE).collect();
    let meters = among(requests.numbers.keys());
    let duties = Duties::of(session, &meters).await?;
    let mut changes = Changes::default();
    for day in (Days { from: first, to: summed.day.saturating_add(1.day()).max(first) }).each() {
        let (begin, end) = zone.bounds(day);
        if duties.changed_within(&(begin..end)).is_empty() {
            continue;
        }
        let mut rescheduled = duties.rescheduled_within(&(begin..end));
        rescheduled.retain(|meter| has(summed, day, *meter));
        request_recount(session, (day, zone), &rescheduled).await?;
        let tallied = DaySlots::tallied(session, zone, day, &meters).await?;
        let slots = tallied.and_due(session, &[&duties.summed, &duties.present]).await?;
        for (duties, sign) in [(&duties.summed, -1), (&duties.present, 1)] {
            changes.add(&slots, duties.iter().filter(|duty| has(summed, day, duty.meter)), sign);
        }
    }
    changes.store(session).await?;
    duties.store(session).await?;
    let done = lock_unchanged(session, &requests).await?;
    remove_requests(session, &requests, &done).await
}

/// They need not settle.
async fn request_meters(session: &mut Session, meters: BTreeSet<u64>) -> Result<(), DatabaseError> {
    request(session, REQUESTS, meters.into_iter().map(|meter| (NO_DAY, meter)).collect(), UnixMillis(0)).await
}

fn has(summed: &Progress, day: Date, meter: u64) -> bool {
    (day, meter) <= (summed.day, summed.after_meter)
}

/// A condition for an id.
pub fn among<'a>(meters: impl IntoIterator<Item = &'a u64>) -> String {
    format!("IN ({})", list(meters))
}

async fn begun(session: &mut Session) -> Result<Option<Progress>, DatabaseError> {
    Ok(progress(session, PROGRESS_KEY).await?.filter(|summed| summed.zone != NO_ZONE))
}

/// Nobody else changes sums until the transaction ends. `None` until the tables are made.
pub async fn lock(session: &mut Session) -> Result<Option<Progress>, DatabaseError> {
    session.query("SELECT 1 FROM keeper_progress WHERE duty = ? FOR UPDATE", vec![PROGRESS_KEY]).await?;
    progress(session, PROGRESS_KEY).await
}

/// Unix ms; never, where the ledger has not begun.
async fn ledger_moment(session: &mut Session, column: &str) -> Result<u64, DatabaseError> {
    let sql = format!("SELECT {} FROM ledger_horizon WHERE id = 1", millis(column));
    Ok(session.select(&sql, Vec::new(), only).await?.pop().unwrap_or(u64::MAX))
}

/// Has the tallies and totals of a day made again, because these meters are due in other slots now. The packs follow the totals.
async fn request_recount(
    session: &mut Session,
    (day, zone): (Date, &PlantZone),
    meters: &BTreeSet<u64>,
) -> Result<(), DatabaseError> {
    let (begin, end) = zone.bounds(day);
    for block in BTreeSet::from_iter(meters.iter().map(|meter| meter / BLOCK)) {
        outdate_block(session, block, begin..end).await?;
    }
    request(session, RollupSpan::SlotsOfDay, meters.iter().map(|meter| (day, *meter)).collect(), cluster_now()).await
}
