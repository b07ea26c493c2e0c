//! The contents of a billing run: first the rows of its meters with their evidence, then the statements of its buildings.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use api_messages::admin::RunTotals;
use billing::{Balance, Counter, PlaceKey, Row, Run, RunRow, RunState, RunningTotals, Statement, Terms, Unit};
use billing_store::BillingStore;
use message_codes::coded;
use metering_model::meter::Quality;
use reading_store::{DatabaseError, MeterCondition};

use super::continuation::RunsOfBuildings;
use super::duplicate_devices::{self, DeviceIndex};
use super::histories::POLLED;
use super::issued_runs::IssuedRuns;
use super::meters::by_key;
use super::{Calculator, MeterBill};

#[derive(Debug)]
pub struct Draft {
    pub calculator: Calculator,
    run: u64,
    /// The run that it corrects; 0 for none.
    corrects: u64,
    issued_runs: IssuedRuns,
    devices: DeviceIndex,
    running: Mutex<RunningTotals>,
    /// The last serial number of its statements; `None` where release 0.2.0 has changed the draft, and so lost it.
    last_serial: Option<AtomicU32>,
}

/// The statements and balances of some buildings.
#[derive(Debug, Default)]
pub struct Charged {
    pub statements: Vec<Statement>,
    pub balances: Vec<Balance>,
}

impl Calculator {
    /// The name of the zone in which its days begin.
    pub fn zone_name(&self) -> &str {
        &self.state.plant.calendar.zone
    }

    /// Whether nobody has chosen that zone, and none of these `runs` has been issued in it.
    pub fn doubts_zone(&self, runs: &[Run]) -> bool {
        self.state.has_default_zone() && !runs.iter().any(|run| run.state == RunState::Issued)
    }

    /// The rows of `bills` with the readings and telegrams that they rest on.
    pub async fn with_evidence(
        store: &mut BillingStore,
        bills: &[MeterBill],
        counter: Counter,
    ) -> Result<Vec<RunRow>, DatabaseError> {
        let unit = Unit::KWH.showing(counter);
        let mut rows = Vec::new();
        let mut polled = BTreeSet::new();
        for MeterBill { meter, registers, rows: parts, .. } in bills {
            for (row, calculated) in parts {
                let times = calculated.part.evidence(&registers.history);
                let readings: Vec<_> = times.into_iter().flat_map(|at| registers.judged((at, at), unit)).collect();
                polled.extend(
                    readings
                        .iter()
                        .filter(|reading| reading.source == POLLED)
                        .map(|reading| (*meter, registers.slot_of(reading.at))),
                );
                rows.push(RunRow { row: row.clone(), readings, changed: false, previous_used: None });
            }
        }
        let telegrams = store.telegrams(counter, &Vec::from_iter(polled)).await?;
        let telegrams: BTreeMap<_, _> =
            telegrams.into_iter().map(|(read, raw)| ((read.meter, read.at, read.value), (read.quality, raw))).collect();
        for row in &mut rows {
            let meter = row.row.meter_id;
            for reading in row.readings.iter_mut().filter(|reading| reading.source == POLLED) {
                if let Some((flags, raw)) = telegrams.get(&(meter, reading.at, reading.value)) {
                    reading.flags = Quality(*flags).words();
                    reading.raw.clone_from(raw);
                }
            }
        }
        Ok(rows)
    }
}

impl Draft {
    pub async fn new(store: &mut BillingStore, calculator: Calculator, run: &Run) -> Result<Self, DatabaseError> {
        let issued_runs = IssuedRuns::new(store.runs().await?, run.corrects);
        let running =
            Mutex::new(RunningTotals::new(&run.totals, issued_runs.issued().iter().map(|issued| &issued.totals)));
        let last_serial = Some(run.totals.last_serial).filter(|last| *last > 0 || run.state == RunState::Drafting);
        Ok(Self {
            calculator: calculator.of_run(run, issued_runs.issued()),
            run: run.id,
            corrects: run.corrects,
            issued_runs,
            devices: DeviceIndex::default(),
            running,
            last_serial: last_serial.map(AtomicU32::new),
        })
    }

    fn running(&self) -> MutexGuard<'_, RunningTotals> {
        self.running.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Numbers them in the order of places, and counts them in the totals. Those that are among `replaced` keep their numbers.
    pub fn number(&self, statements: &mut [Statement], replaced: &[Statement]) {
        let mut running = self.running();
        replaced.iter().for_each(|old| running.remove(old));
        statements.sort_by_cached_key(|statement| (statement.place.sort_key(), statement.period.from));
        for statement in statements {
            let kept = replaced.iter().find(|old| old.key == statement.key).map(|old| old.number.clone());
            let next =
                || Some(format!("{}-{:06}", self.run, self.last_serial.as_ref()?.fetch_add(1, Ordering::Relaxed) + 1));
            statement.number = kept.or_else(next).unwrap_or_default();
            running.add(statement);
        }
    }

    pub async fn totals(&self, store: &mut BillingStore, run: &Run) -> Result<RunTotals, DatabaseError> {
        let last_serial = self.last_serial.as_ref().map_or(0, |last| last.load(Ordering::Relaxed));
        let of_tables = store.totals(run).await?;
        let zone = run.totals.zone.clone();
        let totals = RunTotals { last_serial, device_labels: run.totals.device_labels, zone, ..of_tables };
        Ok(self.running().complete(totals, self.calculator.doubts_zone(self.issued_runs.issued())))
    }

    /// Comes before the rows of a whole draft, so that they are held against those that other runs have billed for the same days.
    pub async fn load_issued_devices(&self, store: &mut BillingStore) -> Result<(), DatabaseError> {
        for run in self.issued_runs.in_force().filter(|run| run.period.meets(self.calculator.period)) {
            self.devices.add_run(store, run.id).await?;
        }
        Ok(())
    }

    /// Frees what was kept to find a device under two names. Comes after the last rows of a whole draft.
    pub fn forget_devices(&self) {
        self.devices.clear();
    }

    pub async fn rows(&self, store: &mut BillingStore, ids: &[u64]) -> Result<Vec<RunRow>, DatabaseError> {
        let mut rows = Vec::new();
        for (counter, bills) in self.calculator.billed(store, ids).await? {
            rows.extend(Calculator::with_evidence(store, &bills, counter).await?);
        }
        for RunRow { row, .. } in &mut rows {
            if let Some(other) = self.devices.add(row) {
                let remark = duplicate_devices::remark(store, row, other).await?;
                row.remarks.push(remark);
            }
        }
        let adjoins = |run: &&Run| self.calculator.period.contains(run.period.to) && self.calculator.follows(run);
        let before: Vec<&Run> = self.issued_runs.in_force().filter(adjoins).collect();
        for run in before {
            let ends: BTreeMap<_, _> = store.end_values(run, ids).await?.into_iter().collect();
            let mut seen = BTreeSet::new();
            let is_first = |row: &&mut Row| row.days.from == run.period.to && seen.insert((row.meter_id, row.counter));
            for row in rows.iter_mut().map(|row| &mut row.row).filter(is_first) {
                let unit = Unit::KWH.showing(row.counter);
                let restarts = row.counter == Counter::AllocatorUnits;
                let differs = |(begin, end): (i64, &i64)| {
                    !(unit.amount(begin.saturating_sub(*end)).is_zero() || restarts && begin == 0)
                };
                if row.begin.zip(ends.get(&(row.meter_id, row.counter))).is_some_and(differs) {
                    row.remarks.push(coded!(remark::BeginDiffers { run: run.id }));
                }
            }
        }
        if self.corrects != 0 {
            compare(&mut rows, store.rows_of_meters(self.corrects, ids).await?);
        }
        Ok(rows)
    }

    /// Returns the buildings that may have a statement, in their order. The rows have to be stored.
    pub async fn buildings(&self, store: &mut BillingStore) -> Result<Vec<PlaceKey>, DatabaseError> {
        let mut buildings = store.buildings_of(self.run).await?;
        buildings.extend(store.buildings_of(self.corrects).await?);
        if self.calculator.selected_levels().is_some() {
            buildings.extend(store.household_buildings(&MeterCondition::all_of(&self.calculator.selector)).await?);
        }
        buildings.sort_unstable();
        let mut seen = BTreeSet::new();
        Ok(buildings.into_iter().map(|(_, key)| key).filter(|key| seen.insert(*key)).collect())
    }

    /// Calculates the statements of `buildings` from the stored rows. `below` is for a [network](billing::Place::is_network), and empty for
    /// buildings.
    pub async fn charged(
        &self,
        store: &mut BillingStore,
        buildings: &[PlaceKey],
        below: &[Balance],
    ) -> Result<Charged, DatabaseError> {
        if buildings.is_empty() {
            return Ok(Charged::default());
        }
        let calculator = &self.calculator;
        let issued = RunsOfBuildings::load(store, &self.issued_runs, buildings).await?;
        let rows = store.rows_of_buildings(self.run, buildings).await?.into_iter().map(|row| row.row).collect();
        let all = calculator.buildings(store, buildings, rows, &issued.in_force()).await?;
        let advances =
            by_key(store.advances_of(buildings, calculator.period).await?, |advance| advance.place.building_key());
        let mut charged = Charged::default();
        for (key, building) in &all {
            let terms =
                Terms { advances: advances.get(key).map_or(&[], Vec::as_slice), ..building.terms(calculator, below) };
            let (statements, balances) = billing::statements(terms, &building.rows, &building.households);
            self.running().add_left_out(&building.left_out);
            charged.statements.extend(statements);
            charged.balances.extend(balances);
        }
        if self.corrects == 0 {
            charged.statements = issued.follow(store, calculator, &all, charged.statements, &[]).await?;
        } else {
            let corrected = store.statements_of_buildings(self.corrects, buildings).await?;
            // First for the statements of accounts that have none any more, which may have to take something back.
            billing::compare(&mut charged.statements, corrected.clone());
            charged.statements = issued.follow(store, calculator, &all, charged.statements, &corrected).await?;
            billing::compare(&mut charged.statements, corrected);
        }
        Ok(charged)
    }

    /// Stores the statements and balances of `buildings` in place of those that they have.
    pub async fn replace(
        &self,
        store: &mut BillingStore,
        buildings: &[PlaceKey],
        below: &[Balance],
    ) -> Result<Charged, DatabaseError> {
        let mut charged = self.charged(store, buildings, below).await?;
        self.number(&mut charged.statements, &store.statements_of_buildings(self.run, buildings).await?);
        store.delete_statements(self.run, buildings).await?;
        charged.store(store, self.run).await?;
        Ok(charged)
    }

    /// The meter of a station or a community is compared with the buildings below it, once their balances are stored.
    pub async fn reconcile_networks(&self, store: &mut BillingStore) -> Result<(), DatabaseError> {
        let mut balances = store.balances(self.run).await?;
        let networks = balances.iter().map(|balance| &balance.place).filter(|place| place.is_network());
        let networks: BTreeSet<_> = networks.map(|place| (Reverse(place.depth()), place.clone())).collect();
        for (_, network) in networks {
            let below = billing::sum_balances(balances.iter().filter(|balance| balance.place.is_within(&network)));
            let charged = self.replace(store, &[network.building_key()], &below).await?;
            balances.retain(|balance| balance.place != network);
            balances.extend(charged.balances);
        }
        Ok(())
    }
}

impl Charged {
    pub async fn store(&self, store: &mut BillingStore, run: u64) -> Result<(), DatabaseError> {
        store.add_statements(run, &self.statements).await?;
        store.add_balances(run, &self.balances).await
    }
}

fn compare(rows: &mut [RunRow], corrected: Vec<RunRow>) {
    let key = |row: &Row| (row.meter_id, row.part, row.counter, row.days, row.place(), row.account.clone());
    let corrected: BTreeMap<_, _> = corrected.into_iter().map(|old| (key(&old.row), old.row.used)).collect();
    for new in rows {
        let shown = |used: Option<i64>| used.map(|used| Unit::KWH.showing(new.row.counter).amount(used));
        let previous = corrected.get(&key(&new.row));
        new.previous_used = previous.copied().flatten();
        new.changed = previous.is_none() || shown(new.previous_used) != shown(new.row.used);
    }
}
