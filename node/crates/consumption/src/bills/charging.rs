//! From the rows of some buildings to their statements: for a draft, and for an issued run that is calculated again to compare.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use billing::{
    BUILDING, Balance, Cost, CostKind, Counter, DailyPower, Days, Decimal, Households, IssuedPrices, LeftOut, Place,
    PlaceKey, Row, Run, Statement, Tariffs, Terms,
};
use billing_store::BillingStore;
use plant_state::registry::PLACES;
use reading_store::DatabaseError;

use super::Calculator;
use super::meters::by_key;

/// What the statements of one building are calculated from.
#[derive(Debug, Default)]
pub(super) struct Building {
    pub rows: Vec<Row>,
    pub households: Households,
    /// Fuel is cut to the period already.
    pub costs: Vec<Cost>,
    /// Its statements of the runs that share a term, without their lapsed lines.
    pub capped: Vec<Statement>,
    /// The prices of those of them that begin after the period begins.
    pub later_prices: Vec<IssuedPrices>,
    pub power: Vec<(Place, DailyPower)>,
    pub left_out: LeftOut,
}

impl Building {
    /// Returns the days of the calculator's period that are left to be billed in it.
    fn period(&self, calculator: &Calculator) -> Days {
        self.left_out.remaining(calculator.period).unwrap_or(calculator.period)
    }

    pub fn terms<'a>(&'a self, calculator: &'a Calculator, below: &'a [Balance]) -> Terms<'a> {
        let terms = Terms::new(self.period(calculator), &calculator.tariffs, calculator.has_whole_buildings());
        Terms {
            below,
            issued: &self.capped,
            later_prices: &self.later_prices,
            costs: &self.costs,
            power: &self.power,
            outdoor: &calculator.outdoor,
            left_out: &self.left_out,
            ..terms
        }
    }
}

impl Calculator {
    /// The number of levels of a place that it selects by. `None` if it selects by something else, too.
    pub(super) fn selected_levels(&self) -> Option<usize> {
        let mut levels = self.selector.names().map(|name| PLACES.iter().position(|level| *level == name));
        levels.try_fold(0, |deepest, level| Some(deepest.max(level? + 1)))
    }

    /// Whether it selects every meter and home of its buildings.
    pub(super) fn has_whole_buildings(&self) -> bool {
        self.selected_levels().is_some_and(|levels| levels <= BUILDING)
    }

    /// Loads what the statements of `buildings` are calculated from. `rows` are all of theirs. `others` are the runs in force, without this
    /// one and the one that it corrects.
    pub(super) async fn buildings(
        &self,
        store: &mut BillingStore,
        buildings: &[PlaceKey],
        rows: Vec<Row>,
        others: &[&Run],
    ) -> Result<BTreeMap<PlaceKey, Building>, DatabaseError> {
        let mut all = BTreeMap::<PlaceKey, Building>::new();
        let mut metered = BTreeSet::new();
        for row in rows {
            let place = row.place();
            all.entry(place.building_key()).or_default().rows.push(row);
            metered.insert(place);
        }
        for (place, household) in store.households_in(buildings).await? {
            let is_of_building = !household.has_tenancies() && all.contains_key(&place.building_key());
            if metered.contains(&place) || place.is_selected_by(&self.selector) || is_of_building {
                all.entry(place.building_key()).or_default().households.insert(place, household);
            }
        }
        for (key, left_out) in self.left_out(store, buildings).await? {
            all.entry(key).or_default().left_out = left_out;
        }
        // A run of the next term may have carried a late reading of this one.
        let may_amend = |other: &Run| {
            other.totals.carried > 0 && self.period.to < other.period.to && self.tariffs.have_term_charges(self.period)
        };
        for run in
            others.iter().filter(|other| self.tariffs.share_a_term(self.period, other.period) || may_amend(other))
        {
            let statements = store.statements_of_buildings(run.id, buildings).await?;
            let is_later = |statement: &Statement| self.period.from < statement.period.from;
            let as_drafted =
                if statements.iter().any(is_later) { store.tariffs_as_drafted(run).await? } else { Vec::new() };
            let tariffs = Arc::new(Tariffs { all: as_drafted, classes: Arc::clone(&self.tariffs.classes) });
            for mut statement in statements {
                let Some(building) = all.get_mut(&statement.place.building_key()) else { continue };
                statement.remove_lapsed_lines(&self.tariffs, &building.households);
                if is_later(&statement) {
                    building.later_prices.extend(IssuedPrices::of(&statement, &tariffs));
                }
                building.capped.push(statement);
            }
        }
        for (key, costs) in by_key(store.costs_of(buildings).await?, |cost| cost.building.building_key()) {
            let Some(building) = all.get_mut(&key) else { continue };
            let period = building.period(self);
            let has_stock = costs.iter().any(|cost| cost.kind == CostKind::Stock);
            let is_stored = |cost: &Cost| has_stock && cost.is_stored();
            for cost in costs.into_iter().filter(|cost| cost.days.meets(period) || is_stored(cost)) {
                let has_other_days = cost.days.cut([period.from, period.to]).len() > 1;
                let is_divided = cost.kind == CostKind::Fuel && has_other_days && !is_stored(&cost);
                building.costs.push(if is_divided {
                    Self { period, ..self.clone() }.part_of_fuel(store, &cost, &building.rows, others).await?
                } else {
                    cost
                });
            }
        }
        for building in all.values_mut() {
            building.power = self.daily_power(store, &building.rows).await?;
        }
        Ok(all)
    }

    /// Returns the period's part of an invoice that also has other days. `rows` are of its building.
    async fn part_of_fuel(
        &self,
        store: &mut BillingStore,
        invoice: &Cost,
        rows: &[Row],
        others: &[&Run],
    ) -> Result<Cost, DatabaseError> {
        let mut billed = Vec::new();
        for run in others.iter().filter(|run| run.period.meets(invoice.days) && !run.period.meets(self.period)) {
            let statements = store.statements_of_buildings(run.id, &[invoice.building.building_key()]).await?;
            billed.extend(statements.iter().find_map(|statement| invoice.part_in(statement.sharing.as_ref()?)));
        }
        let cuts: Vec<_> =
            billed.iter().map(|part| part.days).chain([self.period]).flat_map(|days| [days.from, days.to]).collect();
        let parts = invoice.days.cut(cuts);
        let by_season =
            || parts.iter().map(|days| self.tariffs.season(&invoice.building, self.period.from, *days)).collect();
        let weights = self.heat_of_main_meters(store, rows, &parts).await?.unwrap_or_else(by_season);
        Ok(invoice.part_by(self.period, &Vec::from_iter(parts.iter().copied().zip(weights)), &billed))
    }

    /// Returns the heat of the main meters in each of `parts`, which follow one another. `None` unless they were read all that time.
    async fn heat_of_main_meters(
        &self,
        store: &mut BillingStore,
        rows: &[Row],
        parts: &[Days],
    ) -> Result<Option<Vec<Decimal>>, DatabaseError> {
        let ids: BTreeSet<u64> = billing::main_rows(rows).map(|row| row.meter_id).collect();
        let Some((first, last)) = parts.first().zip(parts.last()).filter(|_| !ids.is_empty()) else { return Ok(None) };
        let calculator = Self { period: Days { from: first.from, to: last.to }, ..self.of_all_meters() };
        let meters = calculator.meters(store, &Vec::from_iter(ids)).await?;
        let cuts = Vec::from_iter(parts.iter().map(|days| days.from));
        let bills = calculator.bills(store, &Vec::from_iter(&meters), Counter::Energy, &cuts).await?;
        let rows: Vec<&Row> = bills.iter().flat_map(|bill| &bill.rows).map(|(row, _)| row).collect();
        let counted = |row: &&Row| {
            let is_whole = row.status != vee::Status::Held && !row.is_first_read() && !row.is_last_read();
            row.used.filter(|_| is_whole).map(Decimal::from)
        };
        let heat = |days: &Days| {
            let mut own = rows.iter().filter(|row| days.contains(row.days.from)).peekable();
            own.peek()?;
            own.map(counted).sum::<Option<Decimal>>()
        };
        Ok(parts
            .iter()
            .map(heat)
            .collect::<Option<Vec<_>>>()
            .filter(|heat| heat.iter().any(|joules| !joules.is_zero())))
    }
}
