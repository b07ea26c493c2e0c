//! Compares the days, months and last readings of meters with their sources. A row whose readings are gone is never wrong: it may be
//! all that is left of them.

use std::collections::BTreeSet;

use base::clock::cluster_now;
use billing::Days;
use jiff::civil::Date;
use mysql_async::Row;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session, as_ms, cell, day_value, only};
use sql::schema::progress;

use super::counter_days::{self, COUNTERS};
use super::requests::{RollupSpan, request};
use super::{counter_months, day, day_samples, month_rows, unnoted_late_slots};
use crate::derived::{Comparison, Entry, Rows, Scope, requested};
use crate::meter_sets::{among, list};
use crate::write::update_last_readings;

/// Of `reading_day`, `counter_day` and `late_reading`, by meter.
pub async fn compare_days(session: &mut Session, scope: Scope<'_>) -> Result<Comparison, DatabaseError> {
    let mut comparison = Comparison::default();
    let rolled = progress(session, "rolled").await?.filter(|rolled| rolled.zone == scope.zone.name());
    let Some(rolled) = rolled else { return Ok(comparison) };
    let pages = scope.meter_pages(session).await?;
    for day in scope.days.each().filter(|day| *day < rolled.day) {
        let bounds = scope.zone.bounds(day);
        for meters in &pages {
            let samples = day_samples(session, scope.zone, day, &list(meters)).await?;
            if samples.is_empty() {
                continue;
            }
            let days = samples.iter().map(|(meter, samples)| day::row(*meter, day, bounds, samples)).collect();
            let firsts = samples.iter().flat_map(|(meter, samples)| day::first_counters(*meter, samples)).collect();
            let firsts = counter_days::rows(session, day, firsts)?;
            let mut differing = BTreeSet::new();
            for (table, rows) in [("reading_day", days), ("counter_day", firsts)] {
                let from = format!("{table} WHERE day = ? AND meter_id {}", among(meters));
                differing.extend(Rows::read(session, &from, vec![day_value(day)], "meter_id", rows).await?.lacking());
            }
            differing.extend(unnoted_late_slots(session, bounds, &samples).await?.iter().map(|(meter, ..)| meter));
            comparison.add(day, samples.len(), &differing, &requested(session, RollupSpan::Day, day, meters).await?);
        }
    }
    Ok(comparison)
}

pub async fn outdate_days(session: &mut Session, wrong: &BTreeSet<Entry>) -> Result<(), DatabaseError> {
    request(session, RollupSpan::Day, wrong.clone(), cluster_now()).await
}

/// Of `reading_month` and `counter_month`, by meter.
pub async fn compare_months(session: &mut Session, scope: Scope<'_>) -> Result<Comparison, DatabaseError> {
    let mut comparison = Comparison::default();
    let Days { from: month, to } = Days::month(scope.days.from);
    for meters in scope.meter_pages(session).await? {
        let sql = format!(
            "SELECT DISTINCT meter_id FROM reading_day WHERE meter_id {} AND day >= ? AND day < ?",
            among(&meters)
        );
        let meters: Vec<u64> = session.select(&sql, vec![day_value(month), day_value(to)], only).await?;
        let months = month_rows(session, month, &list(&meters)).await?.into_values().collect();
        let mut counters = Vec::new();
        for counter in COUNTERS {
            counters.extend(counter_months::rows(session, counter, &meters, month).await?);
        }
        let mut differing = BTreeSet::new();
        for (table, rows) in [("reading_month", months), ("counter_month", counters)] {
            let from = format!("{table} WHERE month = ? AND meter_id {}", among(&meters));
            differing.extend(Rows::read(session, &from, vec![day_value(month)], "meter_id", rows).await?.lacking());
        }
        comparison.add(month, meters.len(), &differing, &requested(session, RollupSpan::Month, month, &meters).await?);
    }
    Ok(comparison)
}

/// `counter_month` has no requests, and is rebuilt at once.
pub async fn outdate_months(session: &mut Session, wrong: &BTreeSet<Entry>) -> Result<(), DatabaseError> {
    for (month, meter) in wrong {
        counter_months::update(session, *month, &COUNTERS.map(|counter| (counter, *meter))).await?;
    }
    request(session, RollupSpan::Month, wrong.clone(), cluster_now()).await
}

/// Of `reading_latest`, by meter: no reading of these days may be newer than the one that it names.
pub async fn compare_last_readings(session: &mut Session, scope: Scope<'_>) -> Result<Comparison, DatabaseError> {
    let mut comparison = Comparison::default();
    let from = scope.zone.bounds(scope.days.from).0;
    let to = scope.zone.bounds(scope.days.to).0.min(cluster_now().0);
    for meters in scope.meter_pages(session).await? {
        let sql = format!(
            "SELECT r.meter_id, {}, COALESCE(l.slot < r.slot, TRUE) AS is_behind FROM (SELECT meter_id, MAX(slot) AS slot FROM reading \
             WHERE meter_id {} AND slot >= ? AND slot < ? GROUP BY meter_id) r LEFT JOIN reading_latest l ON l.meter_id = r.meter_id",
            as_ms("r.slot"),
            among(&meters)
        );
        let read = |row: &Row| {
            let day = scope.zone.day_of(UnixMillis(cell(row, "slot_ms")?));
            let entry: (Date, u64) = (day, cell(row, "meter_id")?);
            Some(cell::<bool>(row, "is_behind")?.then_some(entry))
        };
        let found = session.select(&sql, vec![session.moment(from)?, session.moment(to)?], read).await?;
        comparison.entries += found.len() as u64;
        comparison.wrong.extend(found.into_iter().flatten());
    }
    Ok(comparison)
}

/// `reading_latest` has no requests.
pub async fn rebuild_last_readings(session: &mut Session, wrong: &BTreeSet<Entry>) -> Result<(), DatabaseError> {
    let sql = format!(
        "SELECT {}, kind FROM reading WHERE meter_id = ? AND slot <= ? ORDER BY slot DESC LIMIT 1",
        as_ms("slot")
    );
    for (_, meter) in wrong {
        let read = |row: &Row| Some((*meter, cell(row, "slot_ms")?, cell(row, "kind")?));
        let last = session.select(&sql, vec![meter.into(), session.moment(cluster_now().0)?], read).await?;
        update_last_readings(session, &last).await?;
    }
    Ok(())
}
