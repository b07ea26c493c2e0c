//! What the issued runs mean for some buildings of a draft: statements to compare with, differences to carry, and advances to deduct.

use std::collections::{BTreeMap, BTreeSet};

use billing::{Advance, Baseline, Days, Difference, Issued, IssuedTerms, Place, PlaceKey, Row, Run, Statement};
use billing_store::{AdvanceSpan, BillingStore};
use jiff::civil::Date;
use message_codes::remark;
use plant_state::planted::Bug;
use reading_store::DatabaseError;

use super::Calculator;
use super::charging::Building;
use super::histories::{NEAR_DAYS, widened};
use super::issued_runs::{Candidates, IssuedRuns};
use super::meters::by_key;

/// The issued runs that have statements in some buildings.
#[derive(Debug)]
pub(super) struct RunsOfBuildings<'a> {
    issued_runs: &'a IssuedRuns,
    buildings: BTreeMap<u64, Vec<PlaceKey>>,
}

impl<'a> RunsOfBuildings<'a> {
    pub async fn load(
        store: &mut BillingStore,
        issued_runs: &'a IssuedRuns,
        buildings: &[PlaceKey],
    ) -> Result<Self, DatabaseError> {
        let runs: Vec<u64> = issued_runs.issued().iter().map(|run| run.id).collect();
        let mut by_run = BTreeMap::<u64, Vec<PlaceKey>>::new();
        if !runs.is_empty() {
            for (run, building) in store.runs_with_buildings(&runs, buildings).await? {
                by_run.entry(run).or_default().push(building);
            }
        }
        Ok(Self { issued_runs, buildings: by_run })
    }

    /// The newest period first.
    pub fn in_force(&self) -> Vec<&'a Run> {
        self.issued_runs.in_force().filter(|run| self.buildings.contains_key(&run.id)).collect()
    }

    fn of(&self, run: &Run) -> &[PlaceKey] {
        self.buildings.get(&run.id).map_or(&[], Vec::as_slice)
    }

    /// Makes `statements`, which are of `buildings`, go on from the issued ones. `corrected` are those that they replace.
    pub async fn follow(
        &self,
        store: &mut BillingStore,
        calculator: &Calculator,
        buildings: &BTreeMap<PlaceKey, Building>,
        mut statements: Vec<Statement>,
        corrected: &[Statement],
    ) -> Result<Vec<Statement>, DatabaseError> {
        let period = calculator.period;
        if self.issued_runs.is_correcting() {
            self.take_back_carried(store, calculator, &mut statements).await?;
        }
        // A run that overlaps the period may have the days next to it, whichever of the two was issued first.
        let mut earlier = self.in_force();
        earlier.retain(|run| run.period.from < period.from || calculator.follows(run));
        let mut later = self.in_force();
        later.retain(|run| period.to < run.period.to);
        later.sort_by_key(|run| run.period);
        let before = self.nearest(store, earlier, &statements).await?;
        let after = self.nearest(store, later, &statements).await?;
        let earlier_rows = self.rows_to_compare(store, calculator, buildings).await?;

        let mut differences = self.differences_to_carry(store, calculator, buildings, corrected).await?;
        differences.extend(self.deduct_late_advances(store, period, &before, &mut statements).await?);
        if !calculator.has_whole_buildings() {
            differences.retain(|difference| statements.iter().any(|it| it.place == difference.place));
        }
        let of_terms = differences.iter().filter(|difference| difference.amends_a_term());
        let keys: BTreeSet<String> = of_terms.map(|difference| difference.key.clone()).collect();
        let mut issued = self.issued_runs.statements(store, &Vec::from_iter(keys), false).await?;
        for Issued { statement, .. } in &mut issued {
            let Some(building) = buildings.get(&statement.place.building_key()) else { continue };
            statement.remove_lapsed_lines(&calculator.tariffs, &building.households);
        }
        let mut differences = by_key(differences, |difference| difference.place.building_key());

        let mut followed = Vec::new();
        for (key, mut own) in by_key(statements, |statement| statement.place.building_key()) {
            let later_prices = buildings.get(&key).map_or(&[][..], |building| &building.later_prices);
            let terms = IssuedTerms { statements: &issued, later_prices };
            billing::carry(&calculator.tariffs, differences.remove(&key).unwrap_or_default(), terms, &mut own);
            if let Some(building) = buildings.get(&key) {
                let baseline = Baseline {
                    before: before.get(&key).map_or(&[], Vec::as_slice),
                    after: after.get(&key).map_or(&[], Vec::as_slice),
                    earlier_rows: earlier_rows.get(&key).map_or(&[], Vec::as_slice),
                };
                billing::add_doubts(building.terms(calculator, &[]), &building.rows, baseline, &mut own);
            }
            if Bug::GapUnnoticed.is_planted() {
                own.iter_mut().for_each(|it| it.doubts.retain(|doubt| doubt.code != remark::DaysUnbilled::CODE));
            }
            followed.extend(own);
        }
        Ok(followed)
    }

    /// Takes back, in the `statements` of a correction, what other runs have carried for its days.
    async fn take_back_carried(
        &self,
        store: &mut BillingStore,
        calculator: &Calculator,
        statements: &mut [Statement],
    ) -> Result<(), DatabaseError> {
        let keys: Vec<String> = statements.iter().map(|statement| statement.key.clone()).collect();
        let mut carriers = self.issued_runs.statements(store, &keys, true).await?;
        if Bug::DifferenceTwice.is_planted() {
            carriers.clear();
        }
        for statement in statements {
            statement.take_back_carried(&calculator.tariffs, calculator.period, &carriers);
        }
        Ok(())
    }

    /// Returns what earlier runs have billed wrongly in `buildings`, with the charges that carry it where all nodes can read those.
    async fn differences_to_carry(
        &self,
        store: &mut BillingStore,
        calculator: &Calculator,
        buildings: &BTreeMap<PlaceKey, Building>,
        corrected: &[Statement],
    ) -> Result<Vec<Difference>, DatabaseError> {
        let mut candidates = Candidates::new();
        for row in buildings.values().flat_map(|building| &building.rows).filter(|row| row.begin_differs()) {
            candidates.entry(row.place().building_key()).or_default().meters.insert(row.meter_id);
        }
        let mut differences = self.differences_of_earlier_runs(store, calculator, candidates, corrected).await?;
        if Bug::DifferenceDropped.is_planted() {
            differences.clear();
        }
        Ok(differences)
    }

    /// Deducts the advances that issued runs have missed from `statements`, and doubts those that no run will deduct. Returns what only
    /// a correction can deduct.
    async fn deduct_late_advances(
        &self,
        store: &mut BillingStore,
        period: Days,
        before: &BTreeMap<PlaceKey, Vec<Issued>>,
        statements: &mut [Statement],
    ) -> Result<Vec<Difference>, DatabaseError> {
        let mut keys = self.keys_with_late_advances(store, period).await?;
        if self.issued_runs.is_correcting() {
            keys.extend(statements.iter().map(|statement| statement.key.clone()));
        }
        if Bug::LateAdvanceLost.is_planted() {
            keys.clear();
        }
        keys.extend(new_keys_with_earlier_advances(store, period, statements, before).await?);
        let mut late = Vec::new();
        for account in self.issued_runs.accounts(store, &Vec::from_iter(keys)).await? {
            late.extend(billing::late_advances(&account.advances, &account.issued, Some(period)));
            billing::doubt_early_advances(&account.advances, &account.issued, period, statements);
        }
        Ok(billing::deduct_late(late, period, statements))
    }

    /// Returns the rows of a year earlier that the shares of `buildings` are compared with, by building.
    async fn rows_to_compare(
        &self,
        store: &mut BillingStore,
        calculator: &Calculator,
        buildings: &BTreeMap<PlaceKey, Building>,
    ) -> Result<BTreeMap<PlaceKey, Vec<Row>>, DatabaseError> {
        let needed = |building: &Building| billing::earlier_meters(building.terms(calculator, &[]), &building.rows);
        let meters: BTreeSet<u64> = buildings.values().flat_map(needed).collect();
        let rows = buildings.values().flat_map(|building| &building.rows);
        let compared: Vec<&Row> = rows.filter(|row| meters.contains(&row.meter_id)).collect();
        Ok(by_key(self.earlier_rows(store, calculator, &compared).await?, |row| row.place().building_key()))
    }

    /// Returns the statements of each home in the first of `runs` that has it, by building.
    async fn nearest(
        &self,
        store: &mut BillingStore,
        runs: Vec<&Run>,
        statements: &[Statement],
    ) -> Result<BTreeMap<PlaceKey, Vec<Issued>>, DatabaseError> {
        let mut wanted: BTreeSet<&Place> = statements.iter().map(|statement| &statement.place).collect();
        let mut found = Vec::new();
        for run in runs {
            let mut buildings: BTreeSet<PlaceKey> = wanted.iter().map(|place| place.building_key()).collect();
            buildings.retain(|building| self.of(run).contains(building));
            if buildings.is_empty() {
                continue;
            }
            let mut own = store.statements_of_buildings(run.id, &Vec::from_iter(buildings)).await?;
            own.retain(|statement| statement.days > 0 && wanted.contains(&statement.place));
            wanted.retain(|place| own.iter().all(|statement| statement.place != **place));
            found.extend(own.into_iter().map(|statement| Issued { run: run.id, period: run.period, statement }));
        }
        Ok(by_key(found, |issued| issued.statement.place.building_key()))
    }

    /// Recalculates earlier issued runs, and returns what they billed too much or too little. `candidates` are meters whose first reading
    /// differs from the last one that was billed. What the `corrected` statements have carried is open again.
    async fn differences_of_earlier_runs(
        &self,
        store: &mut BillingStore,
        calculator: &Calculator,
        mut candidates: Candidates,
        corrected: &[Statement],
    ) -> Result<Vec<Difference>, DatabaseError> {
        let mut differences = Vec::new();
        for run in self.in_force().into_iter().filter(|run| calculator.follows(run)) {
            let calculator = calculator.of_run(run, self.issued_runs.issued());
            let known = self.issued_runs.candidates(store, &calculator, run).await?;
            let mut own = Candidates::new();
            for building in self.of(run) {
                let mut candidate = known.get(building).cloned().unwrap_or_default();
                candidate.meters.extend(candidates.get(building).into_iter().flat_map(|passed| &passed.meters));
                let mut replaced =
                    corrected.iter().filter(|old| old.carries() && old.place.building_key() == *building);
                candidate.is_whole |= replaced.any(|old| old.amended_days().any(|day| run.period.contains(day)));
                own.extend((candidate.is_whole || !candidate.meters.is_empty()).then_some((*building, candidate)));
            }
            if !own.is_empty() {
                let recalculation = self.issued_runs.examine(store, &calculator, run, &own).await?;
                differences.extend(recalculation.differences);
                // Another run of the same days may have other meters of the building.
                let ended = store
                    .buildings_of_meters(run.id, &Vec::from_iter(own.values().flat_map(|it| &it.meters).copied()))
                    .await?;
                for (building, meter) in ended {
                    candidates.entry(building).or_default().meters.remove(&meter);
                }
                for (building, passed) in recalculation.other_begins {
                    candidates.entry(building).or_default().meters.extend(passed.meters);
                }
            }
        }
        Ok(differences)
    }

    /// Returns the keys with an advance that was entered after the run of its day, or is for a day between the last run and the end of
    /// `period`.
    async fn keys_with_late_advances(
        &self,
        store: &mut BillingStore,
        period: Days,
    ) -> Result<BTreeSet<String>, DatabaseError> {
        let runs: Vec<&Run> =
            self.issued_runs.issued().iter().filter(|run| self.buildings.contains_key(&run.id)).collect();
        if runs.is_empty() {
            return Ok(BTreeSet::new());
        }
        let since = |run: &&Run| AdvanceSpan { days: until(run.period.to), entered_after: run.drafted_at };
        let mut spans: BTreeSet<AdvanceSpan> = runs.iter().map(since).collect();
        let buildings: BTreeSet<PlaceKey> = self.buildings.values().flatten().copied().collect();
        // A later run has taken the advances of these days for its own.
        let to = if runs.iter().any(|run| period.to <= run.period.from) { period.to } else { period.from };
        for building in &buildings {
            let ends = runs.iter().filter(|run| self.of(run).contains(building)).map(|run| run.period.to);
            let between = ends.filter(|end| *end <= period.from).max().and_then(|from| Days::new(from, to).ok());
            spans.extend(between.map(|days| AdvanceSpan { days, entered_after: 0 }));
        }
        Ok(store
            .keys_with_advances(&Vec::from_iter(spans), Some(&Vec::from_iter(buildings)))
            .await?
            .into_iter()
            .collect())
    }

    /// The rows that `meters` had a year before the period of `calculator`: as they were issued, or else by their readings.
    async fn earlier_rows(
        &self,
        store: &mut BillingStore,
        calculator: &Calculator,
        meters: &[&Row],
    ) -> Result<Vec<Row>, DatabaseError> {
        let period = calculator.period.a_year_earlier();
        let mut wanted: BTreeSet<u64> = meters.iter().map(|row| row.meter_id).collect();
        let mut rows = Vec::new();
        for run in self.in_force().into_iter().filter(|run| run.period == period && !meters.is_empty()) {
            let buildings: BTreeSet<PlaceKey> = meters.iter().map(|row| row.place().building_key()).collect();
            rows.extend(
                store.rows_of_buildings(run.id, &Vec::from_iter(buildings)).await?.into_iter().map(|row| row.row),
            );
        }
        let billed: BTreeSet<PlaceKey> = rows.iter().map(|row| row.place().building_key()).collect();
        for row in meters.iter().filter(|row| billed.contains(&row.place().building_key())) {
            wanted.remove(&row.meter_id);
        }
        // A meter without a reading at the begin would be looked for in all later ones.
        let begin = widened(Days { from: period.from, to: period.from }, NEAR_DAYS);
        let mut read = BTreeSet::new();
        for (counter, rows) in by_key(meters.iter().filter(|row| wanted.contains(&row.meter_id)), |row| row.counter) {
            let ids: BTreeSet<u64> = rows.iter().map(|row| row.meter_id).collect();
            read.extend(
                store
                    .registers(counter, &Vec::from_iter(ids), begin, &calculator.zone)
                    .await?
                    .iter()
                    .map(|it| it.meter),
            );
        }
        rows.extend(Calculator { period, ..calculator.clone() }.rows_of(store, &read).await?);
        Ok(rows)
    }
}

/// Returns all days before `to`.
fn until(to: Date) -> Days {
    Days { from: jiff::civil::date(1970, 1, 1), to }
}

/// The keys with an advance for a day before `period` and without a statement `before`, in the buildings where `statements` have such a key.
async fn new_keys_with_earlier_advances(
    store: &mut BillingStore,
    period: Days,
    statements: &[Statement],
    before: &BTreeMap<PlaceKey, Vec<Issued>>,
) -> Result<Vec<String>, DatabaseError> {
    let billed: BTreeSet<&String> = before.values().flatten().map(|issued| &issued.statement.key).collect();
    let new = statements.iter().filter(|statement| !billed.contains(&statement.key));
    let buildings: BTreeSet<PlaceKey> = new.map(|statement| statement.place.building_key()).collect();
    if buildings.is_empty() {
        return Ok(Vec::new());
    }
    let earlier = AdvanceSpan { days: until(period.from), entered_after: 0 };
    let mut keys = store.keys_with_advances(&[earlier], Some(&Vec::from_iter(buildings))).await?;
    keys.retain(|key| !billed.contains(key));
    Ok(keys)
}

/// What one account has paid for one home, and its statements in force.
#[derive(Debug)]
pub(super) struct AccountHistory {
    pub advances: Vec<Advance>,
    pub issued: Vec<Issued>,
}

impl IssuedRuns {
    /// Loads the history of each of the statement `keys`.
    pub(super) async fn accounts(
        &self,
        store: &mut BillingStore,
        keys: &[String],
    ) -> Result<Vec<AccountHistory>, DatabaseError> {
        let mut accounts = Vec::new();
        for keys in keys.chunks(super::PAGE_METERS) {
            let mut advances = by_key(store.advances_of_statements(keys, u32::MAX).await?, Advance::statement_key);
            let mut issued = by_key(self.statements(store, keys, false).await?, |issued| issued.statement.key.clone());
            accounts.extend(keys.iter().map(|key| AccountHistory {
                advances: advances.remove(key).unwrap_or_default(),
                issued: issued.remove(key).unwrap_or_default(),
            }));
        }
        Ok(accounts)
    }
}
