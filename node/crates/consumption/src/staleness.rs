//! Whether people have changed something that a draft was calculated from, and what. Readings that arrive later do not count: the next
//! run carries what they change.

use billing::Run;
use billing_store::{BillingStore, BuildingEntry};
use message_codes::Message;
use message_codes::coded;
use reading_store::DatabaseError;

use crate::bills::{Calculator, DeviceIndex, PAGE_METERS, buildings_with};

pub(crate) fn stale(run: u64, cause: &str, what: &str) -> Message {
    coded!(error::RunStale { run, cause, what })
}

/// Returns what has changed since the draft was calculated. `calculator` is that of `run`, and `runs` are all.
pub(crate) async fn cause(
    store: &mut BillingStore,
    calculator: &Calculator,
    run: &Run,
    runs: &[Run],
) -> Result<Option<Message>, DatabaseError> {
    let found = |cause: &str, what: &str| Ok(Some(stale(run.id, cause, what)));
    let zone = calculator.zone_name();
    // The draft of an earlier release names no zone, and lacks the doubt about it.
    let has_other_zone =
        if run.totals.zone.is_empty() { calculator.doubts_zone(runs) } else { run.totals.zone != zone };
    if has_other_zone {
        return found("time zone", zone);
    }
    if let Some(place) = store.renamed_since(run).await? {
        return Ok(Some(coded!(error::RunBeforeRename { run: run.id, path: place.path() })));
    }
    if let Some(meter) = store.row_edited_since(run).await? {
        return found("meter", &meter);
    }
    for meters in store.meters_imported_or_assigned_since(run).await?.chunks(PAGE_METERS) {
        if let Some(meter) = calculator.meters(store, meters).await?.first() {
            return found("meter", &meter.place.name);
        }
    }
    for (kind, cause) in [
        (BuildingEntry::Household, "household"),
        (BuildingEntry::Cost, "cost"),
        (BuildingEntry::Advance, "advance of account"),
    ] {
        if let Some((_, entry)) = store.buildings_entered_since(run, kind).await?.first() {
            return found(cause, entry);
        }
    }
    for tariff in store.tariffs_entered_since(run).await? {
        // Once a plant has a tariff, a home without one has a problem.
        if run.totals.amounts.is_empty() || !buildings_with(store, run, &tariff).await?.is_empty() {
            return found("tariff", &tariff.message.name);
        }
    }
    if let Some(day) = store.weather_entered_since(run).await? {
        return found("outdoor temperature of", &day);
    }
    if let Some(meter) = store.row_with_new_finding(run).await? {
        return found("finding of meter", &meter);
    }
    if store.device_labels(run.id).await? != run.totals.device_labels {
        return found("label", "measures, rating_factor, due_date");
    }
    for other in runs.iter().filter(|other| other.is_in_force() && other.issued_at > run.drafted_at) {
        if depends_on(store, calculator, run, other, runs).await? {
            return found("issue of run", &other.id.to_string());
        }
    }
    Ok(None)
}

/// Whether the draft would be another, had it known of `other`. Months that follow one another can be drafted together.
async fn depends_on(
    store: &mut BillingStore,
    calculator: &Calculator,
    run: &Run,
    other: &Run,
    runs: &[Run],
) -> Result<bool, DatabaseError> {
    if other.period.meets(run.period) && share_a_device(store, run, other).await? {
        return Ok(true);
    }
    if !store.share_a_building(run.id, other.id).await? {
        return Ok(false);
    }
    let amends = |it: &Run| it.totals.carried > 0 || it.corrects != 0;
    let has_doubts = run.totals.doubts.iter().any(|doubt| doubt.confirmed_by.is_empty());
    let shares_term = !run.period.meets(other.period) && calculator.tariffs().share_a_term(run.period, other.period);
    if amends(run) || amends(other) || has_doubts || shares_term {
        return Ok(true);
    }
    if store.share_fuel(run, other).await? {
        return Ok(true);
    }
    let is_before = other.period.to <= run.period.from;
    if !is_before && other.period.from < run.period.to {
        return Ok(false);
    }
    // Days between the two have to be noticed.
    let adjoins = |it: &&Run| {
        it.is_in_force() && if is_before { it.period.to == run.period.from } else { it.period.from == run.period.to }
    };
    for neighbour in runs.iter().filter(adjoins) {
        if neighbour.id == other.id || store.share_a_building(run.id, neighbour.id).await? {
            return Ok(false);
        }
    }
    Ok(true)
}

async fn share_a_device(store: &mut BillingStore, run: &Run, other: &Run) -> Result<bool, DatabaseError> {
    let with_other = DeviceIndex::default();
    with_other.add_run(store, other.id).await?;
    let duplicates = with_other.add_run(store, run.id).await?;
    Ok(duplicates > 0 && duplicates > DeviceIndex::default().add_run(store, run.id).await?)
}
