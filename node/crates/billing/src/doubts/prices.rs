//! The prices, kinds of charge and tax of a statement, beside those of the one before or of the other tariffs.

use std::collections::BTreeMap;

use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use super::differ;
use crate::cycle::Per;
use crate::item::Item;
use crate::price_list::ListedCharge;
use crate::statement::{Charge, Statement};
use crate::tariff_choice::Tariffs;
use crate::tariffs::{Tariff, TaxRate};
use crate::units::{Counter, Unit, rounded};

/// The factor by which a price may change against the statement before. Slips of the decimal mark, the unit or the period are factors of
/// 3.6 and more.
pub(super) const CHANGE: Decimal = Decimal::from_parts(175, 0, 0, false, 2);
/// The factor by which a price may differ from those of other homes, and of earlier days of the same statement.
pub(super) const SPREAD: Decimal = Decimal::from_parts(35, 0, 0, false, 1);
const PRICED: [Item; 4] = [Item::Fixed, Item::Area, Item::Heat, Item::Cooling];
const DECIMALS: u32 = 4;

/// The prices of days with one tariff: per kWh, or per month, whatever the tariff counts in.
#[derive(Debug, Clone)]
struct Prices {
    from: Date,
    tariff: String,
    by_item: BTreeMap<Item, Decimal>,
}

fn comparable(charge: &Charge) -> Option<Decimal> {
    let price = match &charge.periods {
        None => per_kwh(charge.price, Unit::named(&charge.unit, Counter::Energy).ok()?),
        Some((_, per)) if per == Per::Month.name() => charge.price,
        Some((_, per)) if per == Per::Year.name() => charge.price / Decimal::from(12),
        Some((_, per)) if per == Per::Day.name() => charge.price * Decimal::from(365) / Decimal::from(12),
        Some((terms, _)) => charge.price * terms * Decimal::from(365) / Decimal::from(12 * charge.days.count()),
    };
    Some(rounded(price, DECIMALS).normalize())
}

fn prices_of(charges: &[Charge]) -> Option<Prices> {
    let by_item = charges.iter().filter_map(|charge| Some((charge.item, comparable(charge)?))).collect();
    let first = charges.first()?;
    Some(Prices { from: first.days.from, tariff: first.tariff.clone(), by_item })
}

/// Returns the plain prices of `statement` in the order of time. Where costs are shared, those of the building.
fn prices(statement: &Statement) -> Vec<Prices> {
    let of_building = statement.sharing.iter().flat_map(|sharing| &sharing.charges).cloned().filter_map(Charge::read);
    let charges: Vec<Charge> = of_building
        .chain(statement.charges.iter().cloned())
        .filter(|it| PRICED.contains(&it.item) && it.name.is_empty())
        .collect();
    charges.chunk_by(|one, next| one.days == next.days).filter_map(prices_of).collect()
}

/// Returns the sum of the tariff's prices for heat on `day`, per kWh. Of bands, the first counts.
pub(super) fn heat_price(tariff: &Tariff, day: Date) -> Option<Decimal> {
    let price = |charge: &ListedCharge| Some(per_kwh(charge.bands.first()?.price, charge.metered_unit()?));
    let prices = tariff.heat_charges(&[]).filter(|charge| charge.applies_on(day)).filter_map(price);
    Some(rounded(prices.sum(), DECIMALS).normalize()).filter(|sum| !sum.is_zero())
}

pub(super) fn per_kwh(price: Decimal, unit: Unit) -> Decimal {
    price * Unit::KWH.exact(Decimal::ONE) / unit.exact(Decimal::ONE)
}

const fn unit(item: Item) -> &'static str {
    match item {
        Item::Fixed => "month",
        Item::Area => "m² · month",
        _ => "kWh",
    }
}

fn tax_text(tax: Option<TaxRate>) -> String {
    tax.map_or("0 %".to_owned(), |tax| {
        format!("{}{} %", if tax.is_included { "incl. " } else { "+" }, tax.percent.normalize())
    })
}

pub(super) fn check(tariffs: &Tariffs, statement: &Statement, before: Option<&Statement>) -> Vec<Message> {
    let Some(currency) = statement.amount.as_ref().map(|money| money.currency.as_str()) else { return Vec::new() };
    let before = before.filter(|before| before.amount.as_ref().is_some_and(|money| money.currency == currency));
    let own = prices(statement);
    // Each class has its own prices.
    let class_of = |prices: &Prices| tariffs.classes.on(&statement.place, prices.from);
    let first_class = tariffs.classes.on(&statement.place, statement.period.from);
    let mut doubts = taxes(tariffs, statement, before);
    let is_alike = |before: &&Statement| before.sharing.is_some() == statement.sharing.is_some();
    match before.filter(is_alike).and_then(|before| Some((before, prices(before).pop()?))) {
        Some((before, last)) => {
            for now in own.iter().filter(|now| class_of(now) == first_class) {
                doubts.extend(changes(&last, now, CHANGE, currency));
                doubts.extend(kinds(&last, now, [before, statement]));
            }
        }
        None => {
            let pairs = own.iter().zip(own.iter().skip(1)).filter(|(last, now)| class_of(last) == class_of(now));
            doubts.extend(pairs.flat_map(|(last, now)| changes(last, now, SPREAD, currency)));
            doubts.extend(statement.charges.iter().filter_map(|charge| unusual(tariffs, statement, charge, currency)));
        }
    }
    doubts
}

fn changes(last: &Prices, now: &Prices, factor: Decimal, currency: &str) -> Vec<Message> {
    let changed = |(item, price): (&Item, &Decimal)| {
        let before = last.by_item.get(item).filter(|before| differ(**before, *price, factor))?;
        Some(coded!(remark::PriceChanged { tariff: now.tariff, before, now: price, currency, per: unit(*item) }))
    };
    now.by_item.iter().filter_map(changed).collect()
}

/// Returns a doubt for each kind of charge that has come or gone. Heat and cooling are charged only where a meter has them.
fn kinds(last: &Prices, now: &Prices, statements: [&Statement; 2]) -> Vec<Message> {
    let could_have = |item: Item| match item {
        Item::Heat => statements.iter().all(|it| !it.heat_kwh.is_zero()),
        Item::Cooling => statements.iter().all(|it| !it.cooling_kwh.is_zero()),
        _ => true,
    };
    let has = |prices: &Prices, item: Item| prices.by_item.get(&item).is_some_and(|price| !price.is_zero());
    let changed = |item: Item| match (last.by_item.contains_key(&item), now.by_item.contains_key(&item)) {
        (true, false) if has(last, item) => {
            Some(coded!(remark::ChargeDropped { tariff: now.tariff, item: item.name() }))
        }
        (false, true) if has(now, item) => Some(coded!(remark::ChargeAdded { tariff: now.tariff, item: item.name() })),
        _ => None,
    };
    PRICED.into_iter().filter(|item| could_have(*item)).filter_map(changed).collect()
}

/// Returns a doubt for each change of the tax rate. Within a first statement, only a tax that ends is doubted: a new rate has a day, which
/// the clerk has just typed.
fn taxes(tariffs: &Tariffs, statement: &Statement, before: Option<&Statement>) -> Vec<Message> {
    let issued = before.and_then(|before| before.taxed_charges().max_by_key(|(charge, _)| charge.days.to));
    let mut last = issued.map(|(_, tax)| tax);
    let mut doubts = Vec::new();
    let class_on = |day: Date| tariffs.classes.on(&statement.place, day);
    let has_first_class = |charge: &Charge| class_on(charge.days.from) == class_on(statement.period.from);
    for (charge, tax) in statement.taxed_charges().filter(|(charge, _)| has_first_class(charge)) {
        if let Some(last) = last.filter(|last| *last != tax && (issued.is_some() || tax.is_none())) {
            doubts.push(coded!(remark::TaxChanged {
                tariff: charge.tariff,
                before: tax_text(last),
                now: tax_text(tax)
            }));
        }
        last = Some(tax);
    }
    doubts
}

/// Doubts a price for heat that is unlike that of every other tariff on the same day. Fixed charges differ with the size of the customer.
fn unusual(tariffs: &Tariffs, statement: &Statement, charge: &Charge, currency: &str) -> Option<Message> {
    let own = tariffs.on(&statement.place, charge.days.from).filter(|_| charge.item == Item::Heat)?;
    let now = heat_price(own, charge.days.from)?;
    let is_other = |it: &&Tariff| {
        it.selector != own.selector && it.message.currency == currency && it.days.contains(charge.days.from)
    };
    let others: Vec<Decimal> =
        tariffs.all.iter().filter(is_other).filter_map(|it| heat_price(it, charge.days.from)).collect();
    let usual = others.iter().min_by_key(|other| (**other - now).abs())?;
    let is_unusual = others.iter().all(|other| differ(now, *other, SPREAD));
    is_unusual.then(|| coded!(remark::PriceUnusual { tariff: charge.tariff, now, usual, currency }))
}
