//! What a statement is compared with: the same account's heat in the period before and a year earlier, and the average home.

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use billing::{Counter, Days, Decimal, Run, Statement, Unit};
use billing_store::BillingStore;
use reading_store::DatabaseError;
use vee::{Remark, Status};

use super::Calculator;

/// What the account used in some of the days of an earlier period.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EarlierUse {
    pub days: Days,
    pub kwh: Decimal,
    /// A part of `kwh`; `None` where it has no figure of its own.
    pub hot_water_kwh: Option<Decimal>,
}

/// What a statement is compared with; `None` where it is not known.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Comparison {
    pub period_before: Option<EarlierUse>,
    pub year_before: Option<EarlierUse>,
    /// kWh in as many days as the statement has.
    pub average_home: Option<Decimal>,
}

/// Returns a comparison for each of `statements`, which are of the calculator's period. `daily_average` is that of a home of their run,
/// and `in_force` are the runs to compare with. No comparison depends on the other statements.
pub async fn comparisons(
    store: &mut BillingStore,
    calculator: &Calculator,
    in_force: &[&Run],
    statements: &[Statement],
    daily_average: Option<Decimal>,
) -> Result<Vec<Comparison>, DatabaseError> {
    let period_before =
        heat_in(store, calculator, in_force, calculator.period.before(), &Vec::from_iter(statements)).await?;
    let mut by_days = BTreeMap::<Days, Vec<&Statement>>::new();
    statements.iter().for_each(|statement| by_days.entry(statement.period).or_default().push(statement));
    let mut year_before = BTreeMap::new();
    for (period, statements) in by_days {
        year_before.extend(
            heat_a_year_earlier(store, &Calculator { period, ..calculator.clone() }, in_force, &statements).await?,
        );
    }
    let comparison = |statement: &Statement| Comparison {
        period_before: period_before.get(&statement.key).copied(),
        year_before: year_before.get(&statement.key).copied(),
        average_home: daily_average.map(|daily| (daily * Decimal::from(statement.days)).round_dp(3).normalize()),
    };
    Ok(statements.iter().map(comparison).collect())
}

/// Returns the heat of the same days a year earlier. All `statements` have the days of the calculator, which may be a part of a run.
async fn heat_a_year_earlier(
    store: &mut BillingStore,
    calculator: &Calculator,
    in_force: &[&Run],
    statements: &[&Statement],
) -> Result<BTreeMap<String, EarlierUse>, DatabaseError> {
    let heat = heat_in(store, calculator, in_force, calculator.period.a_year_earlier(), statements).await?;
    let lacks_year = |it: &&Statement| it.sharing.is_some() && it.information.is_some() && !heat.contains_key(&it.key);
    let lacking = Vec::from_iter(statements.iter().copied().filter(lacks_year));
    let mut shares = shares_a_year_earlier(store, calculator, &lacking).await?;
    shares.retain(|key, _| lacking.iter().any(|statement| statement.key == *key));
    Ok(shares.into_iter().chain(heat).collect())
}

/// Returns, by their keys, why `statements` of `run` differ from those that were issued for the same days a year earlier.
pub async fn year_changes(
    store: &mut BillingStore,
    run: &Run,
    statements: &[Statement],
) -> Result<BTreeMap<String, api::YearChange>, DatabaseError> {
    let by_key = BTreeMap::from_iter(statements.iter().filter(|it| it.days > 0).map(|it| (it.key.as_str(), it)));
    let keys = Vec::from_iter(by_key.keys().copied());
    let mut changes = BTreeMap::new();
    let runs = store.runs().await?;
    for other in run.in_force_at_issue(&runs) {
        if other.period == run.period.a_year_earlier() {
            let earlier = store.statements_with_keys(other.id, &keys).await?;
            let change = |earlier: &Statement| {
                let now =
                    by_key.get(earlier.key.as_str()).filter(|now| now.period.a_year_earlier() == earlier.period)?;
                Some((now.key.clone(), billing::year_change(now, earlier)?))
            };
            changes.extend(earlier.iter().filter(|it| it.days > 0).filter_map(change));
        }
    }
    Ok(changes)
}

/// Calculates the shares of a year that hearth has not billed, from its readings and by today's rules.
async fn shares_a_year_earlier(
    store: &mut BillingStore,
    calculator: &Calculator,
    statements: &[&Statement],
) -> Result<BTreeMap<String, EarlierUse>, DatabaseError> {
    let period = calculator.period.a_year_earlier();
    let tariffs = calculator.tariffs.reaching_back(calculator.period, period);
    let mut shares = BTreeMap::new();
    for (key, place) in BTreeMap::from_iter(statements.iter().map(|it| (it.place.building_key(), &it.place))) {
        let calculator =
            Calculator { period, tariffs: tariffs.clone(), selector: place.building_selector(), ..calculator.clone() };
        let meters = calculator.meter_ids(store).await?;
        for used in calculator.monthly_uses(store, &[key], &meters, None).await? {
            let kwh = used.heating_kwh.map(|heating| heating + used.hot_water_kwh.unwrap_or_default());
            shares.extend(
                kwh.map(|kwh| (used.key(), EarlierUse { days: used.days, kwh, hot_water_kwh: used.hot_water_kwh })),
            );
        }
    }
    Ok(shares)
}

/// Returns the heat of `period`: what was billed, or else what the meters counted. It goes by the key of a statement, so that nobody is
/// shown a former tenant's heat.
async fn heat_in(
    store: &mut BillingStore,
    calculator: &Calculator,
    in_force: &[&Run],
    period: Days,
    statements: &[&Statement],
) -> Result<BTreeMap<String, EarlierUse>, DatabaseError> {
    let keys: Vec<&str> = statements.iter().map(|statement| statement.key.as_str()).collect();
    let mut heat = BTreeMap::new();
    for run in in_force {
        if run.period == period {
            let billed =
                store.statements_with_keys(run.id, &keys).await?.into_iter().filter(|statement| statement.days > 0);
            heat.extend(billed.map(|statement| {
                let (kwh, hot_water_kwh) = statement.heat_with_hot_water();
                (statement.key, EarlierUse { days: statement.period, kwh, hot_water_kwh })
            }));
        }
    }
    let unbilled = statements.iter().filter(|statement| {
        statement.shares.is_empty() && statement.sharing.is_none() && !heat.contains_key(&statement.key)
    });
    let own_meters = BTreeMap::from_iter(unbilled.map(|statement| (statement.key.as_str(), &statement.meter_ids)));
    let ids: BTreeSet<u64> = own_meters.values().copied().flatten().copied().collect();
    let calculator = Calculator { period, ..calculator.clone() };
    let meters = calculator.meters(store, &Vec::from_iter(ids)).await?;
    let meters: Vec<_> = meters.iter().filter(|meter| meter.has(Counter::Energy)).collect();
    let mut counted = BTreeMap::<String, (Days, Option<Decimal>)>::new();
    for (row, calculated) in
        calculator.bills(store, &meters, Counter::Energy, &[]).await?.into_iter().flat_map(|bill| bill.rows)
    {
        let key = row.place().statement_key(&row.account);
        if !own_meters.get(key.as_str()).is_some_and(|own| own.contains(&row.meter_id)) {
            continue;
        }
        let is_whole = row.status != Status::Held
            && !calculated.part.remarks.iter().any(|remark| matches!(remark, Remark::FirstRead { .. }));
        let (days, sum) = counted.entry(key).or_insert((row.days, Some(Decimal::ZERO)));
        *days = days.spanning(row.days);
        *sum = sum.zip(row.used.filter(|_| is_whole)).map(|(sum, used)| sum + Unit::KWH.amount(used));
    }
    let known = |(key, (days, kwh)): (String, (Days, Option<Decimal>))| {
        Some((key, EarlierUse { days, kwh: kwh?.normalize(), hot_water_kwh: None }))
    };
    Ok(counted.into_iter().filter_map(known).chain(heat).collect())
}
