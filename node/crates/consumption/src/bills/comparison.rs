//! What a statement is compared with: the same account's heat in the period before and a year earlier, and the average home.

use std::collections::{BTreeMap, BTreeSet};

use billing::{Counter, Days, Decimal, Statement, Unit};
use billing_store::BillingStore;
use mysql::DatabaseError;
use vee::{Remark, Status};

use super::Calculator;

/// kWh of heat; `None` where it is not known.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Comparison {
    pub period_before: Option<Decimal>,
    pub year_before: Option<Decimal>,
    /// In as many days as the statement has.
    pub average_home: Option<Decimal>,
}

/// One for each of `statements`, which are of the calculator's period. `daily_average` is that of a home of their run.
pub async fn comparisons(
    store: &mut BillingStore,
    calculator: &Calculator,
    statements: &[Statement],
    daily_average: Option<Decimal>,
) -> Result<Vec<Comparison>, DatabaseError> {
    let period_before = heat_in(store, calculator, calculator.period.before(), statements).await?;
    let year_before = heat_in(store, calculator, calculator.period.a_year_earlier(), statements).await?;
    let comparison = |statement: &Statement| Comparison {
        period_before: period_before.get(&statement.key).copied(),
        year_before: year_before.get(&statement.key).copied(),
        average_home: daily_average.map(|daily| (daily * Decimal::from(statement.days)).round_dp(3).normalize()),
    };
    Ok(statements.iter().map(comparison).collect())
}

/// By the key of a statement, so that nobody is shown a former tenant's heat: what was billed, or else what its meters counted.
async fn heat_in(
    store: &mut BillingStore,
    calculator: &Calculator,
    period: Days,
    statements: &[Statement],
) -> Result<BTreeMap<String, Decimal>, DatabaseError> {
    let keys: Vec<&str> = statements.iter().map(|statement| statement.key.as_str()).collect();
    let mut heat = BTreeMap::new();
    for run in store.runs().await? {
        if run.is_in_force() && run.period == period {
            let billed =
                store.statements_with_keys(run.id, &keys).await?.into_iter().filter(|statement| statement.days > 0);
            heat.extend(billed.map(|statement| (statement.key, statement.heat_kwh)));
        }
    }
    let unbilled = statements.iter().filter(|statement| {
        statement.shares.is_empty() && statement.sharing.is_none() && !heat.contains_key(&statement.key)
    });
    let ids: BTreeSet<u64> = unbilled.flat_map(|statement| statement.meter_ids.iter().copied()).collect();
    let calculator = Calculator { period, ..calculator.clone() };
    let meters = calculator.meters(store, &Vec::from_iter(ids)).await?;
    let meters: Vec<_> = meters.iter().filter(|meter| meter.has(Counter::Energy)).collect();
    let mut counted = BTreeMap::<String, Option<Decimal>>::new();
    for (row, calculated) in
        calculator.bills(store, &meters, Counter::Energy, &[]).await?.into_iter().flat_map(|bill| bill.rows)
    {
        let is_whole = row.status != Status::Held
            && !calculated.part.remarks.iter().any(|remark| matches!(remark, Remark::FirstRead { .. }));
        let sum = counted.entry(row.place().statement_key(&row.account)).or_insert(Some(Decimal::ZERO));
        *sum = sum.zip(row.used.filter(|_| is_whole)).map(|(sum, used)| sum + Unit::KWH.amount(used));
    }
    Ok(counted.into_iter().filter_map(|(key, sum)| Some((key, sum?.normalize()))).chain(heat).collect())
}
