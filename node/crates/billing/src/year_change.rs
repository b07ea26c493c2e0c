//! Why a statement's total differs from that of a year earlier: by use, by price, and the rest.
//!
//! Charges are compared by their item, not by their names, which a new price list may change. The price of an item is its mean price.

use std::collections::BTreeMap;

use api_messages::admin as api;
use rust_decimal::Decimal;

use crate::cycle::Per;
use crate::item::Item;
use crate::statement::{Charge, Statement};
use crate::tariffs::money;

/// What a statement charges for one item.
#[derive(Debug, Clone, PartialEq)]
struct Line<'a> {
    amount: Decimal,
    /// What the amount is in proportion to.
    quantity: Decimal,
    /// Two quantities can be compared only if this is the same.
    unit: &'a str,
}

const BY_USE: [Item; 6] = [Item::Heat, Item::Cooling, Item::Water, Item::HotWater, Item::HeatingUse, Item::HotWaterUse];
const BY_TIME: [Item; 5] = [Item::Fixed, Item::Area, Item::Capacity, Item::HeatingArea, Item::HotWaterArea];

/// Returns its quantity times its periods, where a year counts as twelve months.
fn extent(charge: &Charge) -> Decimal {
    let quantity = if charge.unit.is_empty() { Decimal::ONE } else { charge.quantity };
    let months = |(periods, per): &(Decimal, String)| match per.as_str() {
        year if year == Per::Year.name() => periods * Decimal::from(12),
        day if day == Per::Day.name() => periods * Decimal::from(12) / Decimal::from(365),
        _ => *periods,
    };
    quantity * charge.periods.as_ref().map_or(Decimal::ONE, months)
}

/// Returns `None` if the statement has no such charge, or has it in several units.
fn line(statement: &Statement, item: Item) -> Option<Line<'_>> {
    let charges = Vec::from_iter(statement.charges.iter().filter(|charge| charge.item == item));
    let unit = charges.first()?.unit.as_str();
    let amount = charges.iter().map(|charge| charge.amount).sum();
    match item {
        Item::Heat => return Some(Line { amount, quantity: statement.heat_kwh, unit: "" }),
        Item::Cooling => return Some(Line { amount, quantity: statement.cooling_kwh, unit: "" }),
        _ if charges.iter().any(|charge| charge.unit != unit) => return None,
        _ => {}
    }
    // Several charges may be for the same days, such as a base price and a meter's rent. Their quantity counts once.
    let mut by_days = BTreeMap::<_, Decimal>::new();
    for charge in &charges {
        let largest = by_days.entry(charge.days).or_default();
        *largest = extent(charge).max(*largest);
    }
    Some(Line { amount, quantity: by_days.values().sum(), unit })
}

/// Returns how much of the change of an item's amount is due to its quantity, at the earlier price, and how much to its price.
fn divided(now: &Statement, earlier: &Statement, item: Item) -> Option<[Decimal; 2]> {
    let now = line(now, item)?;
    let earlier = line(earlier, item).filter(|earlier| earlier.unit == now.unit)?;
    let at_earlier_price = (earlier.amount * now.quantity).checked_div(earlier.quantity).unwrap_or(now.amount);
    Some([at_earlier_price - earlier.amount, now.amount - at_earlier_price])
}

/// Returns `None` unless both have a total in one currency.
pub fn year_change(now: &Statement, earlier: &Statement) -> Option<api::YearChange> {
    let currency = &now.amount.as_ref()?.currency;
    earlier.amount.as_ref().filter(|amount| amount.currency == *currency)?;
    let earlier_total = earlier.total()?;
    let difference = now.total()? - earlier_total;
    let mut by_use = Decimal::ZERO;
    let mut by_price = Decimal::ZERO;
    for item in BY_USE.into_iter().chain(BY_TIME) {
        let Some([of_quantity, of_price]) = divided(now, earlier, item) else { continue };
        by_price += of_price;
        if BY_USE.contains(&item) {
            by_use += of_quantity;
        }
    }
    let [by_use, by_price] = [by_use, by_price].map(|amount| money(amount, currency));
    // A zero is written without a sign.
    let text = |amount: Decimal| money(if amount.is_zero() { Decimal::ZERO } else { amount }, currency).to_string();
    Some(api::YearChange {
        statement: now.issued_key(),
        from: earlier.period.from.to_string(),
        to: earlier.period.to.to_string(),
        earlier_total: text(earlier_total),
        difference: text(difference),
        by_use: text(by_use),
        by_price: text(by_price),
        rest: text(difference - by_use - by_price),
    })
}
