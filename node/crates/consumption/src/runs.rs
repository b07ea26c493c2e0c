//! The course of a billing run. The caller authorises each step, and records and commits what is left in a transaction.
//!
//! A whole draft is written in many transactions. Each first checks the run's version, so that of two calculations only the later
//! one goes on.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering};

use billing::{Row, Run, RunState};
use billing_store::BillingStore;
use futures::future::try_join;
use message_codes::Message;
use message_codes::coded;
use plant_state::planted::Bug;
use plant_state::{State, UnixMillis};
use reading_store::PlantZone;
use vee::Part;

use crate::bills::{Calculated, Calculator, Draft, PAGE_METERS, is_as_reviewed};
use crate::error::RunError;
use crate::staleness::{self, stale};

/// The number of buildings that each connection charges together. Their rows and statements set the peak of a draft's memory.
const PAGE_BUILDINGS: usize = 16;
/// How long after midnight a reading is still the value at that boundary, ms.
const BOUNDARY_MS: u64 = 3_600_000;

/// Begins a transaction, unless somebody else has taken the run over.
async fn go_on(store: &mut BillingStore, run: &Run) -> Result<(), RunError> {
    store.lock_runs(Some(run.id)).await?;
    let is_same = store.run(run.id).await?.is_some_and(|stored| stored.version == run.version);
    if is_same { Ok(()) } else { Err(RunError::Changed(run.id)) }
}

/// Replaces the contents of `run`, and commits. `report` gets the phase, and how many of how many are done. With a second
/// connection, the database works for one page while the node calculates another. Returns the number of buildings.
pub async fn calculate<F: Future<Output = ()>>(
    [store, second]: [&mut BillingStore; 2],
    draft: &Draft,
    run: &mut Run,
    report: impl Fn(&'static str, usize, usize) -> F,
) -> Result<usize, RunError> {
    let meters = draft.calculator.meter_ids(store).await?;
    report("meters", 0, meters.len()).await;
    draft.load_issued_devices(store).await?;
    let mut has_contents = true;
    while has_contents {
        go_on(store, run).await?;
        has_contents = store.delete_some_contents(run.id).await?;
        store.commit().await?;
    }
    let (done, (front, back)) = (
        AtomicUsize::new(0),
        meters.split_at(meters.len().min(meters.len().div_ceil(2).next_multiple_of(PAGE_METERS))),
    );
    let add = |more: usize| report("meters", done.fetch_add(more, Ordering::Relaxed) + more, meters.len());
    try_join(store_rows(store, draft, run, front, &add), store_rows(second, draft, run, back, &add)).await?;
    draft.forget_devices();
    let (buildings, mut done) = (draft.buildings(store).await?, 0);
    for pages in buildings.chunks(2 * PAGE_BUILDINGS) {
        let (front, back) = pages.split_at(pages.len().min(PAGE_BUILDINGS));
        let (front, back) = try_join(draft.charged(store, front, &[]), draft.charged(second, back, &[])).await?;
        go_on(store, run).await?;
        for mut charged in [front, back] {
            draft.number(&mut charged.statements, &[]);
            charged.store(store, run.id).await?;
        }
        store.commit().await?;
        done += pages.len();
        report("buildings", done, buildings.len()).await;
    }
    go_on(store, run).await?;
    draft.reconcile_networks(store).await?;
    run.totals.device_labels = store.device_labels(run.id).await?;
    draft.calculator.zone_name().clone_into(&mut run.totals.zone);
    (run.totals, run.state) = (draft.totals(store, run).await?, RunState::Draft);
    store.update_run(run).await?;
    store.commit().await?;
    Ok(buildings.len())
}

async fn store_rows<F: Future<Output = ()>>(
    store: &mut BillingStore,
    draft: &Draft,
    run: &Run,
    meters: &[u64],
    add: &impl Fn(usize) -> F,
) -> Result<(), RunError> {
    for page in meters.chunks(PAGE_METERS) {
        let rows = draft.rows(store, page).await?;
        go_on(store, run).await?;
        store.add_rows(run.id, &rows, run.drafted_at).await?;
        store.commit().await?;
        add(page.len()).await;
    }
    Ok(())
}

/// What the readings alone say of `row` now, since the stored row may be settled already: its number among the rows of the same days,
/// and its part. `accepts`: the stored amount is to be billed.
pub async fn unsettled(
    store: &mut BillingStore,
    draft: &Draft,
    (run, row): (u64, &Row),
    accepts: bool,
) -> Result<(u32, Part), RunError> {
    let meters = draft.calculator.meters(store, &[row.meter_id]).await?;
    let bills = draft.calculator.bills(store, &Vec::from_iter(&meters), row.counter, &[]).await?;
    let mut same_days = (0..).zip(bills.iter().flat_map(|bill| &bill.rows).filter(|(other, _)| other.days == row.days));
    match same_days.find(|(_, (other, _))| other.part == row.part) {
        // Otherwise an estimate that late readings have replaced would be billed in their place.
        Some((device, (now, Calculated { part, is_held })))
            if !accepts || is_as_reviewed(row.used, now.used, *is_held) =>
        {
            Ok((device, part.clone()))
        }
        _ => Err(RunError::Refused(stale(run, "meter", &row.meter))),
    }
}

/// Replaces the `stored` rows of one meter, and the statements of its buildings.
pub async fn recalculate(
    store: &mut BillingStore,
    draft: &Draft,
    run: &mut Run,
    stored: &[Row],
) -> Result<(), RunError> {
    let Some(meter) = stored.first().map(|row| row.meter_id) else { return Ok(()) };
    let now = store.now().await?;
    let mut rows = draft.rows(store, &[meter]).await?;
    // Only a whole draft sees the other meter.
    for (row, old) in rows.iter_mut().zip(stored).filter(|(row, old)| row.row.identity == old.identity) {
        row.row.remarks.extend(old.duplicate_remarks().cloned());
    }
    store.delete_rows(run.id, meter).await?;
    store.add_rows(run.id, &rows, now).await?;
    let places = stored.iter().chain(rows.iter().map(|row| &row.row));
    let buildings = Vec::from_iter(places.map(|row| row.place().building_key()).collect::<BTreeSet<_>>());
    draft.replace(store, &buildings, &[]).await?;
    draft.reconcile_networks(store).await?;
    (run.totals, run.version) = (draft.totals(store, run).await?, run.version + 1);
    Ok(store.update_run(run).await?)
}

/// Whether a complete draft may be issued. All runs have to be locked. `bills_again`: a lost run with the same days does not count.
pub async fn check_issue(
    store: &mut BillingStore,
    state: &State,
    calculator: &Calculator,
    run: &Run,
    bills_again: bool,
) -> Result<(), RunError> {
    check_inventory(state, run, bills_again).map_err(RunError::Refused)?;
    let runs = store.runs().await?;
    for other in &runs {
        let counts = other.is_in_force() && other.id != run.corrects && !Bug::BillOverlap.is_planted();
        if counts
            && other.period.meets(run.period)
            && let Some(what) = store.overlap(run.id, other.id).await?
        {
            return Err(RunError::Refused(coded!(error::RunOverlaps { what, other: other.id })));
        }
    }
    let totals = &run.totals;
    let open: Vec<_> =
        totals.doubts.iter().filter(|doubt| doubt.confirmed_by.is_empty()).flat_map(|doubt| &doubt.what).collect();
    Err(RunError::Refused(if let Some(cause) = staleness::cause(store, calculator, run, &runs).await? {
        cause
    } else if totals.held + totals.problems > 0 {
        coded!(error::RunNotReviewed { run: run.id, held: totals.held, problems: totals.problems })
    } else if let Some(first) = open.first() {
        coded!(error::RunDoubted { run: run.id, doubts: open.len(), first: first.text })
    } else if totals.rows + totals.statements == 0 {
        match totals.left_out.first() {
            Some(issued) => coded!(error::RunOverlaps { what: issued.path, other: issued.run }),
            None => coded!(error::RunEmpty { run: run.id }),
        }
    } else {
        return Ok(());
    }))
}

/// Refuses a draft from before the last restore: the history that is lost may have issued it.
pub fn check_number(state: &State, run: &Run) -> Result<(), Message> {
    let Some(restore) = state.restores.last.filter(|restore| run.id <= restore.last_old_run) else { return Ok(()) };
    let day = PlantZone::new(&state.plant.calendar.zone).day_of(restore.at);
    Err(coded!(error::RunDraftedBeforeRestore { run: run.id, day }))
}

/// What the database cannot know against issuing `run`.
fn check_inventory(state: &State, run: &Run, bills_again: bool) -> Result<(), Message> {
    let inventory = &state.inventory;
    let zone = PlantZone::new(&state.plant.calendar.zone);
    if inventory.runs.contains_key(&run.id) {
        return Err(coded!(error::RunNumberUsed { run: run.id }));
    }
    check_number(state, run)?;
    let begin = UnixMillis(zone.bounds(run.period.from).0);
    if let Some(restore) = state.restores.hiding_runs(begin).filter(|_| !bills_again) {
        return Err(coded!(error::LaterRunsMayExist { day: zone.day_of(restore.at) }));
    }
    for (other, lost) in inventory.runs.iter().filter(|(_, other)| other.is_lost && !bills_again) {
        if billing::Days::parse(&lost.from, &lost.to)?.meets(run.period) {
            return Err(coded!(error::RunDaysWereBilled { other, from: lost.from, to: lost.to }));
        }
    }
    let end = zone.bounds(run.period.to).0;
    let waiting = inventory.undelivered.iter().find(|(_, records)| records.since.0 < end + BOUNDARY_MS);
    waiting.map_or(Ok(()), |(node, _)| Err(coded!(error::RunReadingsUndelivered { node })))
}
