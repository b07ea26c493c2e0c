//! The contents of a billing run: first the rows of its meters with their evidence, then the statements of its buildings.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU32, Ordering};

use billing::{BUILDING, Balance, Counter, Households, PlaceKey, Row, Run, RunRow, RunState, Statement, Terms, Unit};
use mysql::{BillingStore, DatabaseError, MeterCondition};
use protocol::api::admin::RunTotals;
use protocol::coded;
use protocol::meter::Quality;
use raft_store::state::registry::PLACES;

use super::meters::by_key;
use super::{Calculator, MeterBill};

#[derive(Debug)]
pub struct Draft {
    pub calculator: Calculator,
    run: u64,
    /// 0: none.
    corrects: u64,
    /// The issued runs that end where this one begins.
    before: Vec<Run>,
    /// The issued runs that share a cap with this one.
    capped: Vec<u64>,
    /// `None` where release 0.2.0 has changed the draft, and so lost it.
    last_serial: Option<AtomicU32>,
}

/// Of some buildings.
#[derive(Debug, Default)]
pub struct Charged {
    pub statements: Vec<Statement>,
    pub balances: Vec<Balance>,
}

impl Calculator {
    /// The rows of `bills` with the readings and telegrams that they rest on.
    pub async fn with_evidence(
        store: &mut BillingStore,
        bills: &[MeterBill],
        counter: Counter,
    ) -> Result<Vec<RunRow>, DatabaseError> {
        let (unit, mut rows, mut polled) = (Unit::KWH.showing(counter), Vec::new(), BTreeSet::new());
        for MeterBill { meter, registers, rows: parts, .. } in bills {
            for (row, calculated) in parts {
                let times = calculated.part.evidence(&registers.history);
                let readings: Vec<_> = times.into_iter().flat_map(|at| registers.judged((at, at), unit)).collect();
                polled.extend(
                    readings
                        .iter()
                        .filter(|reading| reading.source == "polled")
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
            for reading in row.readings.iter_mut().filter(|reading| reading.source == "polled") {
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
        let mut before = store.runs().await?;
        before.retain(Run::is_in_force);
        let capped = before.iter().filter(|other| calculator.tariffs.share_a_cap(run.period, other.period));
        let capped = capped.map(|other| other.id).collect();
        before.retain(|other| other.period.to == run.period.from);
        let last_serial = Some(run.totals.last_serial).filter(|last| *last > 0 || run.state == RunState::Drafting);
        Ok(Self {
            calculator,
            run: run.id,
            corrects: run.corrects,
            before,
            capped,
            last_serial: last_serial.map(AtomicU32::new),
        })
    }

    /// In the order of places. Those that are among `replaced` keep their numbers.
    pub fn number(&self, statements: &mut [Statement], replaced: &[Statement]) {
        statements.sort_by_cached_key(|statement| (statement.place.sort_key(), statement.period.from));
        for statement in statements {
            let kept = replaced.iter().find(|old| old.key == statement.key).map(|old| old.number.clone());
            let next =
                || Some(format!("{}-{:06}", self.run, self.last_serial.as_ref()?.fetch_add(1, Ordering::Relaxed) + 1));
            statement.number = kept.or_else(next).unwrap_or_default();
        }
    }

    pub async fn totals(&self, store: &mut BillingStore, run: &Run) -> Result<RunTotals, DatabaseError> {
        let last_serial = self.last_serial.as_ref().map_or(0, |last| last.load(Ordering::Relaxed));
        Ok(RunTotals { last_serial, device_labels: run.totals.device_labels, ..store.totals(run).await? })
    }

    pub async fn rows(&self, store: &mut BillingStore, ids: &[u64]) -> Result<Vec<RunRow>, DatabaseError> {
        let mut rows = Vec::new();
        for (counter, bills) in self.calculator.billed(store, ids).await? {
            rows.extend(Calculator::with_evidence(store, &bills, counter).await?);
        }
        for run in &self.before {
            let ends: BTreeMap<_, _> = store.end_values(run, ids).await?.into_iter().collect();
            for row in
                rows.iter_mut().map(|row| &mut row.row).filter(|row| row.part == 1 && row.days.from == run.period.to)
            {
                let (unit, restarts) = (Unit::KWH.showing(row.counter), row.counter == Counter::AllocatorUnits);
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

    /// The number of levels of a place that the run selects by. `None` if it selects by something else, too.
    fn selected_levels(&self) -> Option<usize> {
        let mut levels = self.calculator.selector.names().map(|name| PLACES.iter().position(|level| *level == name));
        levels.try_fold(0, |deepest, level| Some(deepest.max(level? + 1)))
    }

    /// Those that may have a statement, in their order. The rows have to be stored.
    pub async fn buildings(&self, store: &mut BillingStore) -> Result<Vec<PlaceKey>, DatabaseError> {
        let mut buildings = store.buildings_of(self.run).await?;
        buildings.extend(store.buildings_of(self.corrects).await?);
        if self.selected_levels().is_some() {
            buildings.extend(store.household_buildings(&MeterCondition::all_of(&self.calculator.selector)).await?);
        }
        buildings.sort_unstable();
        let mut seen = BTreeSet::new();
        Ok(buildings.into_iter().map(|(_, key)| key).filter(|key| seen.insert(*key)).collect())
    }

    /// From the stored rows. `below` is for a [network](billing::Place::is_network), and empty for buildings.
    pub async fn charged(
        &self,
        store: &mut BillingStore,
        buildings: &[PlaceKey],
        below: &[Balance],
    ) -> Result<Charged, DatabaseError> {
        let Calculator { period, tariffs, selector, .. } = &self.calculator;
        if buildings.is_empty() {
            return Ok(Charged::default());
        }
        let terms = Terms {
            below,
            ..Terms::new(*period, tariffs, self.selected_levels().is_some_and(|levels| levels <= BUILDING))
        };
        let (mut by_building, mut metered) = (BTreeMap::<PlaceKey, (Vec<Row>, Households)>::new(), BTreeSet::new());
        for RunRow { row, .. } in store.rows_of_buildings(self.run, buildings).await? {
            let place = row.place();
            by_building.entry(place.building_key()).or_default().0.push(row);
            metered.insert(place);
        }
        for (place, household) in store.households_in(buildings).await? {
            if metered.contains(&place) || place.is_selected_by(selector) {
                by_building.entry(place.building_key()).or_default().1.insert(place, household);
            }
        }
        let mut issued = Vec::new();
        for run in &self.capped {
            issued.extend(store.statements_of_buildings(*run, buildings).await?);
        }
        let issued = by_key(issued, |statement| statement.place.building_key());
        let costs = by_key(store.costs_of(buildings).await?, |cost| cost.building.building_key());
        let advances = by_key(store.advances_of(buildings, *period).await?, |advance| advance.place.building_key());
        let mut charged = Charged::default();
        for (building, (rows, households)) in &by_building {
            let terms = Terms {
                issued: issued.get(building).map_or(&[], Vec::as_slice),
                costs: costs.get(building).map_or(&[], Vec::as_slice),
                advances: advances.get(building).map_or(&[], Vec::as_slice),
                ..terms
            };
            let (statements, balances) = billing::statements(terms, rows, households);
            charged.statements.extend(statements);
            charged.balances.extend(balances);
        }
        if self.corrects != 0 {
            billing::compare(&mut charged.statements, store.statements_of_buildings(self.corrects, buildings).await?);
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
