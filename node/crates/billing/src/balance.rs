//! What became of the heat of a building: metered = billed + losses + vacant + not billed.

use rust_decimal::Decimal;

use crate::nesting::Role;
use crate::place::BUILDING;
use crate::reconciliation::nested;
use crate::slice::{CHARGED, Slice, Terms};
use crate::statement::Balance;
use crate::units::{Counter, Unit};

/// Returns a balance for each register of `slices`, which are of one building.
pub(crate) fn balances(terms: Terms<'_>, slices: &[Slice<'_>]) -> Vec<Balance> {
    let Some(place) = slices.first().map(|slice| slice.place) else { return Vec::new() };
    let place = if place.has_building() { place.top(BUILDING) } else { place.clone() };
    CHARGED
        .into_iter()
        .filter_map(|counter| Some(Balance { place: place.clone(), ..amounts(terms, slices, counter)? }))
        .collect()
}

fn amounts(terms: Terms<'_>, slices: &[Slice<'_>], counter: Counter) -> Option<Balance> {
    let places = Some(nested(terms, slices, counter)).filter(|places| !places.is_empty())?;
    let outer: Vec<&Slice<'_>> = slices.iter().filter(|slice| !slice.place.is_home()).collect();
    let mut amounts = Balance { counter, ..Balance::default() };
    for (_, (_, nested)) in places.iter().filter(|(place, (_, nested))| place.is_network() && nested.role == Role::Main)
    {
        amounts.metered -= Unit::KWH.amount(nested.below.unwrap_or(0));
    }
    for slice in slices {
        let nested = places.get(slice.place).map(|(_, nested)| *nested);
        let own =
            Unit::KWH.amount(slice.rows_of(counter).map(|row| Decimal::from(row.used.unwrap_or(0))).sum::<Decimal>());
        if nested.is_some_and(|nested| nested.counts) {
            amounts.metered += own;
        }
        // Of a main meter and a meter below it that are both on statements, the one whose heat has a price counts, or else the main one.
        let is_included = outer
            .iter()
            .any(|outer| outer.includes(slice, counter) && (outer.is_priced(counter) || !slice.is_priced(counter)));
        let gives_way = || {
            slices.iter().any(|inner| {
                slice.includes(inner, counter) && inner.is_priced(counter) && inner.joules.contains_key(&counter)
            })
        };
        let is_repeated = is_included || !slice.place.is_home() && !slice.is_priced(counter) && gives_way();
        let is_its_own = nested.is_some_and(|nested| nested.below.is_none() || nested.role == Role::Contradicted);
        let sum = match (slice.is_charged(), slice.account.is_empty(), slice.is_entered) {
            (true, ..) if is_repeated => &mut amounts.repeated,
            (true, false, _) => &mut amounts.billed,
            (true, true, true) => &mut amounts.vacant,
            (false, ..) if is_repeated || !is_its_own || slice.is_shared && !slice.is_doubted => continue,
            _ => {
                amounts
                    .unbilled_meters
                    .extend(slice.rows_of(counter).filter(|row| row.used != Some(0)).map(|row| row.meter.clone()));
                &mut amounts.not_billed
            }
        };
        *sum += slice.kwh(counter);
    }
    Some(amounts)
}

/// Adds up `balances`, by register.
pub fn sum_balances<'a>(balances: impl IntoIterator<Item = &'a Balance>) -> Vec<Balance> {
    let balances = Vec::from_iter(balances);
    let sum = |counter: Counter| {
        let mut parts = balances.iter().filter(|balance| balance.counter == counter).peekable();
        parts.peek()?;
        let mut sum = Balance { counter, ..Balance::default() };
        for part in parts {
            sum.metered += part.metered;
            sum.billed += part.billed;
            sum.vacant += part.vacant;
            sum.not_billed += part.not_billed;
            sum.repeated += part.repeated;
            sum.unbilled_meters.extend(part.unbilled_meters.iter().cloned());
        }
        Some(sum)
    };
    CHARGED.into_iter().filter_map(sum).collect()
}
