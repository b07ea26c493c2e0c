//! The tax on a statement's charges, by the rates that their days have.

use rust_decimal::Decimal;

use crate::allocation::allocate_in;
use crate::days::Days;
use crate::item::Item;
use crate::place::Place;
use crate::statement::{Charge, Tax};
use crate::tariff_choice::Tariffs;
use crate::tariffs::{TaxRate, money};

/// Returns the tax for each rate, rounded once.
pub(crate) fn taxes(tariffs: &Tariffs, place: &Place, charges: &[Charge], currency: &str) -> Vec<Tax> {
    if tariffs.all.iter().all(|tariff| tariff.tax.is_none()) {
        return Vec::new();
    }
    let mut sums: Vec<(TaxRate, Days, Decimal)> = Vec::new();
    for (rate, days, amount) in charges.iter().flat_map(|charge| by_rate(tariffs, place, charge, currency)) {
        match sums.iter_mut().find(|(other, ..)| *other == rate) {
            Some((_, all, sum)) => {
                (*all, *sum) = (Days { from: all.from.min(days.from), to: all.to.max(days.to) }, *sum + amount);
            }
            None => sums.push((rate, days, amount)),
        }
    }
    let tax = |(rate, days, sum): (TaxRate, Days, Decimal)| {
        let whole = Decimal::ONE_HUNDRED + if rate.is_included { rate.percent } else { Decimal::ZERO };
        let tax = money(sum * rate.percent / whole, currency);
        Tax { rate, days, net: money(if rate.is_included { sum - tax } else { sum }, currency), tax }
    };
    sums.into_iter().map(tax).collect()
}

/// Divides `charge` among the tax rates of its days. Only a share of a building's costs can have several rates. It is divided as it is
/// between two users.
fn by_rate(tariffs: &Tariffs, place: &Place, charge: &Charge, currency: &str) -> Vec<(TaxRate, Days, Decimal)> {
    let parts = charge.days.split(tariffs.dates(place), |day| tariffs.on(place, day)?.tax);
    let rules = tariffs.on(place, charge.days.from).and_then(|tariff| tariff.rules.as_ref());
    let season = rules.filter(|_| matches!(charge.item, Item::HeatingUse | Item::HeatingArea));
    let weight = |(days, _): &(Days, _)| season.map_or(days.count().into(), |rules| rules.season(*days));
    let decimals = money(Decimal::ZERO, currency).scale();
    let amounts = allocate_in(decimals, charge.amount, &Vec::from_iter(parts.iter().map(weight))).unwrap_or_default();
    parts.into_iter().zip(amounts).filter_map(|((days, rate), amount)| Some((rate?, days, amount))).collect()
}
