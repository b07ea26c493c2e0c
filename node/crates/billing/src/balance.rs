//! What became of the heat of a building: metered = billed + losses + vacant + not billed.

use std::collections::BTreeSet;

use protocol::api::admin as api;
use rust_decimal::Decimal;

use crate::charges::number;
use crate::nesting::Role;
use crate::place::{BUILDING, Place};
use crate::reconciliation::nested;
use crate::units::{Counter, Unit};
use crate::usage::{CHARGED, Slice, Terms};

/// Meters that a balance names.
const NAMED: usize = 20;

#[derive(Debug, Default)]
struct Amounts<'a> {
    metered: Decimal,
    billed: Decimal,
    vacant: Decimal,
    not_billed: Decimal,
    repeated: Decimal,
    unbilled_meters: BTreeSet<&'a str>,
}

impl Amounts<'_> {
    fn message(self, place: &Place, counter: Counter) -> api::Balance {
        let text = |kwh: Decimal| kwh.normalize().to_string();
        api::Balance {
            place: place.labels(),
            path: place.path(),
            counter: counter.name().to_owned(),
            metered_kwh: text(self.metered),
            billed_kwh: text(self.billed),
            losses_kwh: text(self.metered - self.billed - self.vacant - self.not_billed),
            vacant_kwh: text(self.vacant),
            not_billed_kwh: text(self.not_billed),
            not_billed_meters: self.unbilled_meters.into_iter().take(NAMED).map(str::to_owned).collect(),
            repeated_kwh: text(self.repeated),
        }
    }
}

/// One for each register that `slices` have. They are of one building.
pub(crate) fn balances(terms: Terms<'_>, slices: &[Slice<'_>]) -> Vec<api::Balance> {
    let Some(place) = slices.first().map(|slice| slice.place) else { return Vec::new() };
    let place = if place.has_building() { place.top(BUILDING) } else { place.clone() };
    CHARGED.into_iter().filter_map(|counter| Some(amounts(terms, slices, counter)?.message(&place, counter))).collect()
}

fn amounts<'a>(terms: Terms<'_>, slices: &[Slice<'a>], counter: Counter) -> Option<Amounts<'a>> {
    let places = Some(nested(terms, slices, counter)).filter(|places| !places.is_empty())?;
    let outer: Vec<&Slice<'_>> = slices.iter().filter(|slice| !slice.place.is_home()).collect();
    let mut amounts = Amounts::default();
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
                    .extend(slice.rows_of(counter).filter(|row| row.used != Some(0)).map(|row| row.meter.as_str()));
                &mut amounts.not_billed
            }
        };
        *sum += slice.kwh(counter);
    }
    Some(amounts)
}

/// One for each register that `balances` have.
pub fn sum_balances<'a>(balances: impl IntoIterator<Item = &'a api::Balance>) -> Vec<api::Balance> {
    let balances = Vec::from_iter(balances);
    let sum = |counter: Counter| {
        let mut parts = balances.iter().filter(|balance| balance.counter == counter.name()).peekable();
        parts.peek()?;
        let mut sum = Amounts::default();
        for part in parts {
            sum.metered += number(&part.metered_kwh);
            sum.billed += number(&part.billed_kwh);
            sum.vacant += number(&part.vacant_kwh);
            sum.not_billed += number(&part.not_billed_kwh);
            sum.repeated += number(&part.repeated_kwh);
            sum.unbilled_meters.extend(part.not_billed_meters.iter().map(String::as_str));
        }
        Some(sum.message(&Place::default(), counter))
    };
    CHARGED.into_iter().filter_map(sum).collect()
}
