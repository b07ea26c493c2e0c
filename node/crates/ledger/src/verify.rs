//! Compares the three kinds of stored counts with the slots that they count. Moments are Unix ms.

use std::collections::BTreeSet;
use std::ops::Range;

use base::clock::cluster_now;
use prost::Message as _;
use reading_store::count_marks::{COUNTED_DAYS_KEY, quarters};
use reading_store::derived::{Comparison, Entry, Rows, Scope, requested};
use reading_store::meter_sets::{among, list};
use reading_store::rollup::requests::request;
use reading_store::{QUARTER_MS, RollupSpan};
use sql::connection::{DatabaseError, Session, day_value};
use sql::schema::progress;

use crate::clock::LedgerClock;
use crate::hour_slots::HourSlots;
use crate::packs::{self, Pack, PackBuilder};
use crate::{day_counts, quarter_counts};

async fn ledger_begins(session: &mut Session) -> Result<u64, DatabaseError> {
    Ok(LedgerClock::read(session).await?.map_or(u64::MAX, |clock| clock.begins))
}

async fn outdated_quarters(session: &mut Session, block: u64) -> Result<BTreeSet<u64>, DatabaseError> {
    let all = quarter_counts::outdated_blocks(session).await?;
    Ok(all.iter().filter(|it| it.block == block).map(|it| it.quarter).collect())
}

/// Compares `slot_tally` with the slots, by meter and day.
pub async fn compare_days(session: &mut Session, scope: Scope<'_>) -> Result<Comparison, DatabaseError> {
    let mut comparison = Comparison::default();
    let counted = progress(session, COUNTED_DAYS_KEY).await?.filter(|counted| counted.zone == scope.zone.name());
    let Some(counted) = counted else { return Ok(comparison) };
    let begins = ledger_begins(session).await?;
    let pages = scope.meter_pages(session).await?;
    for day in scope.days.each().filter(|day| *day < counted.day && begins <= scope.zone.bounds(*day).0) {
        for meters in &pages {
            let expected = day_counts::count(session, scope.zone, day, &list(meters)).await?;
            let entries = expected.len();
            let from = format!("slot_tally WHERE day = ? AND meter_id {}", among(meters));
            let expected = expected.into_values().flatten().collect();
            let rows = Rows::read(session, &from, vec![day_value(day)], "meter_id", expected).await?;
            let outdated = requested(session, RollupSpan::SlotsOfDay, day, meters).await?;
            comparison.add(day, entries, &rows.differing(), &outdated);
        }
    }
    Ok(comparison)
}

pub async fn outdate_days(session: &mut Session, wrong: &BTreeSet<Entry>) -> Result<(), DatabaseError> {
    request(session, RollupSpan::SlotsOfDay, wrong.clone(), cluster_now()).await
}

/// Compares `slot_total` with the slots, by quarter.
pub async fn compare_quarters(session: &mut Session, scope: Scope<'_>) -> Result<Comparison, DatabaseError> {
    let mut comparison = Comparison::default();
    let stored = quarters(session).await?.unwrap_or_default();
    let begins = ledger_begins(session).await?.max(stored.start);
    for day in scope.days.each() {
        let (from, to) = scope.zone.bounds(day);
        let all = Vec::from_iter((from..to.min(stored.end)).step_by(QUARTER_MS as usize).filter(|it| *it >= begins));
        let mut differing = BTreeSet::new();
        for &quarter in &all {
            let mut expected = quarter_counts::rows(session, quarter, scope.block).await?;
            // A block without due slots needs no row.
            expected.retain(|(_, values)| values.iter().rev().take(5).any(|count| *count != 0_u64.into()));
            let from = "slot_total WHERE begins = ? AND block = ? AND due + on_time + late + backfilled + missed > 0";
            let key = vec![session.moment(quarter)?, scope.block.into()];
            if !Rows::read(session, from, key, "block", expected).await?.differing().is_empty() {
                differing.insert(quarter);
            }
        }
        if !all.is_empty() {
            comparison.add(day, all.len(), &differing, &outdated_quarters(session, scope.block).await?);
        }
    }
    Ok(comparison)
}

pub async fn outdate_quarters(session: &mut Session, block: u64, wrong: &BTreeSet<Entry>) -> Result<(), DatabaseError> {
    for &(_, quarter) in wrong {
        quarter_counts::outdate_block(session, block, quarter..quarter + QUARTER_MS).await?;
    }
    Ok(())
}

/// Merges `packs` into one, without the moments that tell duties apart. Those depend on the zone in which a pack was made.
fn merged<'a>(packs: impl IntoIterator<Item = &'a Pack>, time: &Range<u64>) -> Pack {
    let mut builder = PackBuilder::new(time.end);
    packs.into_iter().for_each(|pack| builder.add_pack(pack, time));
    builder.finish(time)
}

/// Compares `slot_pack` with the slots, by hour. A day that is not the sum of its hours counts as its first hour.
pub async fn compare_packs(session: &mut Session, scope: Scope<'_>) -> Result<Comparison, DatabaseError> {
    let mut comparison = Comparison::default();
    let begins = ledger_begins(session).await?;
    for day in scope.days.each().filter(|day| begins < scope.zone.bounds(*day).1) {
        let mut hours = scope.zone.hours(day);
        let whole = scope.zone.bounds(day).0..scope.zone.bounds(day).1;
        hours.retain(|hour| begins <= hour.start);
        let stored = packs::read(session, scope.block, &hours, "").await?;
        let decoded = |counts: &[u8], time: &Range<u64>| Pack::decode(counts).ok().map(|pack| merged([&pack], time));
        let mut counted = Vec::new();
        let mut differing = BTreeSet::new();
        for hour in &hours {
            let Some(pack) = stored.get(&hour.end).filter(|pack| pack.is_final) else { continue };
            let expected = HourSlots::count(session, scope.block, hour.clone()).await?.pack(scope.zone);
            if decoded(&pack.counts, hour) != Some(merged([&expected], hour)) {
                differing.insert(hour.start);
            }
            counted.push(expected);
        }
        let of_day = packs::read(session, scope.block, std::slice::from_ref(&whole), "").await?.remove(&whole.end);
        let outdated = outdated_quarters(session, scope.block).await?;
        let is_whole = begins <= whole.start && counted.len() == hours.len();
        let of_day = of_day.filter(|pack| is_whole && pack.is_valid(&whole, &outdated));
        if differing.is_empty()
            && of_day.is_some_and(|pack| decoded(&pack.counts, &whole) != Some(merged(&counted, &whole)))
        {
            differing.insert(whole.start);
        }
        let has_late_record = |hour: &&Range<u64>| outdated.range((*hour).clone()).next().is_some();
        comparison.add(
            day,
            counted.len(),
            &differing,
            &hours.iter().filter(has_late_record).map(|hour| hour.start).collect(),
        );
    }
    Ok(comparison)
}

pub async fn outdate_packs(session: &mut Session, block: u64, wrong: &BTreeSet<Entry>) -> Result<(), DatabaseError> {
    for &(_, hour) in wrong {
        packs::outdate(session, block, &(hour..hour + 1)).await?;
    }
    Ok(())
}
