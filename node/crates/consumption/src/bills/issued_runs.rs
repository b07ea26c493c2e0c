//! Finds where issued runs differ from what would be calculated now. To calculate all of them again would take too long, so:
//!
//! ```text
//!   candidates: rows that were not measured, edits and entries since --> their rows, again --> homes with other amounts --> statements
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use billing::{Difference, Issued, Place, PlaceKey, Row, Run, RunState, Statement, Tariff};
use billing_store::{BillingStore, BuildingEntry};
use reading_store::{DatabaseError, MeterCondition};

use super::histories::{FAR_DAYS, NEAR_DAYS, widened};
use super::meters::by_key;
use super::{Calculator, PAGE_METERS};

/// The most days after which a reading still arrives by itself; the longest run is as long.
const LATE_DAYS_MAX: i32 = 732;

/// What may have changed in one building of an issued run.
#[derive(Debug, Clone, Default)]
pub(super) struct Candidate {
    pub meters: BTreeSet<u64>,
    /// A household, a cost or a tariff.
    pub is_whole: bool,
}

pub(super) type Candidates = BTreeMap<PlaceKey, Candidate>;

/// The issued runs of the plant.
#[derive(Debug)]
pub struct IssuedRuns {
    /// The newest period first.
    issued: Vec<Run>,
    /// The run that the draft corrects, whose statements count no longer; 0: none.
    corrected: u64,
    candidates: Mutex<BTreeMap<u64, Arc<Candidates>>>,
}

/// What one issued run has come to in some buildings.
#[derive(Debug, Default)]
pub(super) struct Recalculation {
    pub differences: Vec<Difference>,
    /// The meters that began the run with another value, so that the run before has ended wrongly too.
    pub other_begins: Candidates,
}

impl IssuedRuns {
    pub fn new(mut runs: Vec<Run>, corrected: u64) -> Self {
        runs.retain(|run| run.state == RunState::Issued);
        runs.sort_by_key(|run| std::cmp::Reverse(run.period.to));
        Self { issued: runs, corrected, candidates: Mutex::default() }
    }

    /// Returns the issued runs, also those that were corrected.
    pub(super) fn issued(&self) -> &[Run] {
        &self.issued
    }

    pub(super) const fn is_correcting(&self) -> bool {
        self.corrected != 0
    }

    pub fn in_force(&self) -> impl DoubleEndedIterator<Item = &Run> {
        self.issued.iter().filter(|run| run.is_in_force() && run.id != self.corrected)
    }

    /// The statements in force with these keys. With `only_carrying`, those that amend other runs.
    pub(super) async fn statements(
        &self,
        store: &mut BillingStore,
        keys: &[String],
        only_carrying: bool,
    ) -> Result<Vec<Issued>, DatabaseError> {
        let runs: Vec<u64> =
            self.in_force().filter(|run| !only_carrying || run.totals.carried > 0).map(|run| run.id).collect();
        if runs.is_empty() || keys.is_empty() {
            return Ok(Vec::new());
        }
        let issued = |(run, statement): (u64, Statement)| {
            let period = self.issued.iter().find(|it| it.id == run)?.period;
            (!only_carrying || statement.carries()).then_some(Issued { run, period, statement })
        };
        Ok(store.statements_in_runs(&runs, keys).await?.into_iter().filter_map(issued).collect())
    }

    /// Returns what may have changed in each building of `run`. `calculator` is that of the run.
    pub(super) async fn candidates(
        &self,
        store: &mut BillingStore,
        calculator: &Calculator,
        run: &Run,
    ) -> Result<Arc<Candidates>, DatabaseError> {
        let known = || self.candidates.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(candidates) = known().get(&run.id) {
            return Ok(Arc::clone(candidates));
        }
        let newest = self.issued.first().map_or(run.period.to, |newest| newest.period.to);
        let may_get_readings = billing::Days { from: run.period.to, to: newest }.count() <= LATE_DAYS_MAX;
        let mut meters = if may_get_readings { store.unmeasured_meters(run.id).await? } else { Vec::new() };
        // No bill loads readings of later days.
        let reach = widened(run.period, FAR_DAYS + NEAR_DAYS).to;
        for edited in Vec::from_iter(store.meters_edited_since(run, reach, &calculator.zone).await?).chunks(PAGE_METERS)
        {
            meters.extend(store.buildings_of_meters(run.id, edited).await?);
            // It may have been given to a home of the run, or have got readings of its days.
            for meter in calculator.meters(store, edited).await? {
                meters.extend(meter.places().map(|(_, place)| (place.building_key(), meter.place.id)));
            }
        }
        let mut candidates = Candidates::new();
        for (building, meter) in meters {
            candidates.entry(building).or_default().meters.insert(meter);
        }
        let mut buildings = Vec::new();
        for kind in [BuildingEntry::Tenancy, BuildingEntry::Cost] {
            buildings.extend(store.buildings_entered_since(run, kind).await?.into_iter().map(|(building, _)| building));
        }
        for tariff in store.tariffs_entered_since(run).await? {
            buildings.extend(buildings_with(store, run, &tariff).await?);
        }
        buildings.into_iter().for_each(|building| candidates.entry(building).or_default().is_whole = true);
        let candidates = Arc::new(candidates);
        known().insert(run.id, Arc::clone(&candidates));
        Ok(candidates)
    }

    /// Recalculates the `candidates` of `run`, and compares them with what it issued. `calculator` is that of `run`.
    pub(super) async fn examine(
        &self,
        store: &mut BillingStore,
        calculator: &Calculator,
        run: &Run,
        candidates: &Candidates,
    ) -> Result<Recalculation, DatabaseError> {
        let is_candidate = |row: &Row| candidates.contains_key(&row.place().building_key());
        let meters: BTreeSet<u64> = candidates.values().flat_map(|candidate| &candidate.meters).copied().collect();
        let stored = store.rows_of_meters(run.id, &Vec::from_iter(meters.iter().copied())).await?;
        let issued: Vec<Row> = stored.into_iter().map(|row| row.row).filter(is_candidate).collect();
        let mut now = calculator.rows_of(store, &meters).await?;
        now.retain(is_candidate);
        let keys: BTreeSet<String> =
            issued.iter().chain(&now).map(|row| row.place().statement_key(&row.account)).collect();
        let carriers = self.statements(store, &Vec::from_iter(keys), true).await?;
        let mut places = billing::changed_places(run.period, &issued, &now, &carriers);
        // Neither the highest days before the run nor a mean temperature shows in the amounts of its rows.
        let has_other_means = |row: &Row| row.temperatures.is_some() && !issued.contains(row);
        let may_differ = |row: &&Row| has_other_means(row) || calculator.peak_window(&row.place()).is_some();
        places.extend(now.iter().filter(may_differ).map(Row::place));
        let mut recalculation =
            Recalculation { other_begins: other_begins(run, &issued, &now), ..Recalculation::default() };
        let is_whole =
            |place: &Place| candidates.get(&place.building_key()).is_some_and(|candidate| candidate.is_whole);
        let whole = candidates.iter().filter(|(_, candidate)| candidate.is_whole).map(|(building, _)| *building);
        let buildings = Vec::from_iter(whole.chain(places.iter().map(Place::building_key)).collect::<BTreeSet<_>>());
        if buildings.is_empty() {
            return Ok(recalculation);
        }
        let mut rows: Vec<Row> =
            store.rows_of_buildings(run.id, &buildings).await?.into_iter().map(|row| row.row).collect();
        let is_changed = |place: &Place| is_whole(place) || places.contains(place);
        let further = rows.iter().filter(|row| !meters.contains(&row.meter_id) && is_changed(&row.place()));
        let further: BTreeSet<u64> = further.map(|row| row.meter_id).collect();
        now.extend(calculator.rows_of(store, &further).await?);
        rows.retain(|row| !meters.contains(&row.meter_id) && !further.contains(&row.meter_id));
        rows.extend(now.into_iter().filter(|row| buildings.contains(&row.place().building_key())));
        let others: Vec<&Run> = self.issued.iter().filter(|other| other.is_in_force() && other.id != run.id).collect();
        let mut calculated = Vec::new();
        let mut statements = store.statements_of_buildings(run.id, &buildings).await?;
        for (key, mut building) in calculator.buildings(store, &buildings, rows, &others).await? {
            // What the run has carried for other days is a part of the terms that its own lines were settled by.
            let own =
                statements.iter().filter(|statement| statement.carries() && statement.place.building_key() == key);
            building.capped.extend(own.map(Statement::with_only_carried_lines));
            calculated
                .extend(billing::statements(building.terms(calculator, &[]), &building.rows, &building.households).0);
        }
        // The other homes have their issued rows here, without what was carried for them.
        let is_compared = |it: &Statement| is_changed(&it.place) || it.sharing.is_some() || !it.shares.is_empty();
        let compared: BTreeSet<String> =
            statements.iter().chain(&calculated).filter(|it| is_compared(it)).map(|it| it.key.clone()).collect();
        statements.retain(|it| compared.contains(&it.key));
        calculated.retain(|it| compared.contains(&it.key));
        let carriers = self.statements(store, &Vec::from_iter(compared), true).await?;
        recalculation.differences = billing::differences(run, &calculator.tariffs, &statements, &calculated, &carriers);
        Ok(recalculation)
    }
}

/// The buildings of `run` that have a home or a meter which `tariff` selects.
pub(crate) async fn buildings_with(
    store: &mut BillingStore,
    run: &Run,
    tariff: &Tariff,
) -> Result<Vec<PlaceKey>, DatabaseError> {
    let all: BTreeSet<PlaceKey> = store.buildings_of(run.id).await?.into_iter().map(|(_, building)| building).collect();
    let conditions = MeterCondition::all_of(&tariff.selector.places);
    if conditions.is_empty() {
        return Ok(all.into_iter().collect());
    }
    let mut selected: BTreeSet<PlaceKey> =
        store.household_buildings(&conditions).await?.into_iter().map(|(_, it)| it).collect();
    for meters in Vec::from_iter(store.meter_ids(&conditions, 0).await?).chunks(PAGE_METERS) {
        selected.extend(store.buildings_of_meters(run.id, meters).await?.into_iter().map(|(building, _)| building));
    }
    Ok(all.intersection(&selected).copied().collect())
}

fn other_begins(run: &Run, issued: &[Row], now: &[Row]) -> Candidates {
    let is_first = |row: &&Row| row.part == 1 && row.days.from == run.period.from;
    let issued = by_key(issued.iter().filter(is_first), |row| (row.meter_id, row.counter));
    let mut candidates = Candidates::new();
    for row in now.iter().filter(is_first) {
        if issued.get(&(row.meter_id, row.counter)).into_iter().flatten().any(|old| old.begin != row.begin) {
            candidates.entry(row.place().building_key()).or_default().meters.insert(row.meter_id);
        }
    }
    candidates
}

impl Calculator {
    /// Returns the rows of `meters` as a run would have them.
    pub(super) async fn rows_of(
        &self,
        store: &mut BillingStore,
        meters: &BTreeSet<u64>,
    ) -> Result<Vec<Row>, DatabaseError> {
        let mut rows = Vec::new();
        for page in Vec::from_iter(meters.iter().copied()).chunks(PAGE_METERS) {
            let bills = self.billed(store, page).await?.into_iter().flat_map(|(_, bills)| bills);
            rows.extend(bills.flat_map(|bill| bill.rows).map(|(row, _)| row));
        }
        Ok(rows)
    }
}
