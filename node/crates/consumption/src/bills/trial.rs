//! What a tariff that is not stored yet would have charged some homes, beside what they were charged.

use std::collections::BTreeSet;

use api_messages::admin as api;
use billing::{Classes, Days, Decimal, Place, Run, Statement, Tariff, Tariffs};
use billing_store::BillingStore;
use jiff::ToSpan as _;
use jiff::civil::Date;
use reading_store::DatabaseError;

use super::{Calculator, PAGE_METERS};

const HOMES: usize = 6;

impl Calculator {
    /// Calculates what `tariff` would have charged some homes. The calculator has the selector of `tariff`, and a period that ends before
    /// today.
    pub async fn try_tariff(
        mut self,
        store: &mut BillingStore,
        tariff: &Tariff,
    ) -> Result<api::TariffTrial, DatabaseError> {
        let classes = if tariff.selector.class.is_some() { store.classes().await? } else { Classes::default() };
        let class_day = tariff.days.from;
        let is_selected = |place: &Place| tariff.selector.selects(place, classes.on(place, class_day));
        let mut ids = self.meter_ids(store).await?;
        if tariff.selector.class.is_some() {
            let mut of_class = Vec::new();
            for page in ids.chunks(PAGE_METERS) {
                let meters = store.meters(page).await?.into_iter();
                of_class.extend(meters.filter(|meter| is_selected(&Place::of(&meter.labels))).map(|meter| meter.id));
                if of_class.len() >= HOMES {
                    break;
                }
            }
            ids = of_class;
        }
        let sample = Vec::from_iter(ids.iter().copied().step_by(ids.len().div_ceil(HOMES).max(1)));
        let meters = self.meters(store, &sample).await?;
        let places = BTreeSet::from_iter(meters.iter().filter_map(|meter| Some(meter.places().last()?.1)));
        let buildings = Vec::from_iter(BTreeSet::from_iter(places.iter().map(Place::building_key)));
        let runs = store.runs().await?;
        let in_force = Vec::from_iter(runs.iter().filter(|run| run.is_in_force()).map(|run| run.id));
        let billing = if in_force.is_empty() || buildings.is_empty() {
            Vec::new()
        } else {
            store.runs_with_buildings(&in_force, &buildings).await?
        };
        let mut runs = Vec::from_iter(runs.iter().filter(|run| billing.iter().any(|(id, _)| *id == run.id)));
        let year_ago = runs.iter().map(|run| run.period.to).max().map(|end| end.saturating_sub(1.year()));
        runs.retain(|run| year_ago.is_some_and(|year_ago| year_ago < run.period.to));
        self.period = runs.iter().map(|run| run.period).reduce(Days::spanning).unwrap_or(self.period);
        let mut tried = tariff.moved_to(self.period).unwrap_or_else(|_| tariff.clone());
        // The homes may have got their class since.
        tried.selector.class = None;
        self.period = self.period.shared_with(tried.days).unwrap_or(self.period);
        self.tariffs = Tariffs::new(vec![tried]);
        let mut statements = Vec::new();
        for key in buildings {
            let own = || places.iter().filter(|place| place.building_key() == key);
            let Some(selector) = own().next().map(Place::building_selector) else { continue };
            let calculator = Self { selector, ..self.clone() };
            let ids = BTreeSet::from_iter(calculator.meter_ids(store).await?);
            let mut rows = calculator.rows_of(store, &ids).await?;
            rows.retain(|row| row.place().building_key() == key);
            for building in calculator.buildings(store, &[key], rows, &[]).await?.values() {
                let (mut all, _) =
                    billing::statements(building.terms(&calculator, &[]), &building.rows, &building.households);
                all.retain(|statement| is_selected(&statement.place));
                // The sampled homes first; a main meter stands for any home of its building.
                all.sort_by_key(|statement| {
                    (own().all(|place| *place != statement.place), statement.account.is_empty())
                });
                statements.extend(all.into_iter().take(own().count()));
            }
        }
        let mut homes = Vec::new();
        for statement in statements {
            homes.push(beside_paid(store, &runs, &statement).await?);
        }
        let day = |day: Date| day.to_string();
        Ok(api::TariffTrial { tariff: None, from: day(self.period.from), to: day(self.period.to), homes })
    }
}

async fn beside_paid(
    store: &mut BillingStore,
    runs: &[&Run],
    statement: &Statement,
) -> Result<api::TrialHome, DatabaseError> {
    let mut issued = Vec::new();
    for run in runs.iter().filter(|run| run.period.meets(statement.period)) {
        issued.extend(store.statements_with_keys(run.id, &[&statement.key]).await?);
    }
    let currency = |it: &Statement| it.amount.as_ref().map(|money| money.currency.clone());
    let has_same_days = issued.iter().map(|it| it.days).sum::<u32>() == statement.days;
    let is_comparable = has_same_days && issued.iter().all(|it| currency(it) == currency(statement));
    let paid = issued.iter().map(Statement::total).sum::<Option<Decimal>>().filter(|_| is_comparable);
    let difference =
        statement.total().zip(paid).filter(|_| statement.problems.is_empty()).map(|(total, paid)| total - paid);
    let text = |amount: Option<Decimal>| amount.map(|amount| amount.to_string()).unwrap_or_default();
    Ok(api::TrialHome { statement: Some(statement.message()), paid: text(paid), difference: text(difference) })
}
