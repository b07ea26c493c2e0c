//! The named charges of a statement's tariffs beside those of the statement before. Tariffs are compared, not lines: a charge for the
//! winter is on no statement of the summer.

use jiff::ToSpan as _;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use super::differ;
use super::prices::{CHANGE, SPREAD, heat_price, per_kwh};
use crate::cycle::Per;
use crate::item::Item;
use crate::price_list::{Basis, ListedCharge, Side};
use crate::statement::Statement;
use crate::tariff_choice::Tariffs;
use crate::tariffs::Tariff;
use crate::units::{Unit, rounded};

const CAPACITY_CHANGE: Decimal = Decimal::TWO;
const DECIMALS: u32 = 4;

pub(super) fn check(tariffs: &Tariffs, statement: &Statement, before: Option<&Statement>) -> Vec<Message> {
    if tariffs.all.iter().all(|tariff| tariff.message.price_list.is_empty()) {
        return Vec::new();
    }
    // Each class has its own prices.
    let class_on = |day: Date| tariffs.classes.on(&statement.place, day);
    let of_first_class =
        |day| tariffs.on(&statement.place, day).filter(|_| class_on(day) == class_on(statement.period.from));
    let own = statement.period.split(tariffs.dates(&statement.place), of_first_class);
    let own = Vec::from_iter(own.into_iter().filter_map(|(_, tariff)| tariff));
    let issued = before.and_then(|before| tariffs.on(&before.place, before.period.to.saturating_sub(1.day())));
    let mut doubts = Vec::new();
    match issued {
        Some(issued) => {
            own.iter()
                .for_each(|now| doubts.extend(changes(issued, now, CHANGE).into_iter().chain(kinds(issued, now))));
        }
        None => own.iter().zip(own.iter().skip(1)).for_each(|(last, now)| doubts.extend(changes(last, now, SPREAD))),
    }
    doubts
        .extend(before.filter(|before| before.place == statement.place).and_then(|before| capacity(before, statement)));
    doubts
}

fn named(tariff: &Tariff) -> impl Iterator<Item = &ListedCharge> {
    tariff.charges.iter().filter(|charge| !charge.name.is_empty())
}

/// Returns its prices, whatever it counts in: per kWh, or per year.
fn prices(charge: &ListedCharge) -> Vec<Decimal> {
    let yearly = |price: Decimal| match charge.cycle.per {
        Per::Day => price * Decimal::from(365),
        Per::Month => price * Decimal::from(12),
        Per::Year => price,
        Per::Term => price * Decimal::from(365) / Decimal::from(charge.cycle.term.count()),
    };
    let bands = charge.bands.iter();
    match &charge.basis {
        Basis::Heat(unit) | Basis::Cooling(unit) => bands.map(|band| per_kwh(band.price, *unit)).collect(),
        Basis::Water | Basis::HotWater => bands.map(|band| band.price).collect(),
        Basis::Temperature(rule) => {
            let sides = [rule.bonus, rule.surcharge].into_iter();
            let rate = |side: Side| if side.is_percent { side.rate } else { per_kwh(side.rate, rule.unit) };
            sides.map(|side| side.map_or(Decimal::ZERO, rate)).collect()
        }
        _ => bands.flat_map(|band| [band.price, band.amount]).map(yearly).collect(),
    }
}

fn changes(last: &Tariff, now: &Tariff, factor: Decimal) -> Vec<Message> {
    let changed = |charge: &ListedCharge| {
        let before = named(last).find(|before| before.name == charge.name && before.item() == charge.item())?;
        let mut pairs = prices(before).into_iter().zip(prices(charge));
        let (before, price) = pairs.find(|(before, price)| differ(*before, *price, factor))?;
        let [before, price] = [before, price].map(|price| rounded(price, DECIMALS).normalize());
        Some(coded!(remark::NamedPriceChanged { tariff: now.name(), charge: charge.name, before, now: price }))
    };
    let mut doubts = Vec::from_iter(named(now).filter_map(changed));
    let doubled = now.doubled_charge(last);
    doubts.extend(doubled.map(|charge| coded!(remark::ChargeAdded { tariff: now.name(), item: charge.item().name() })));
    if doubts.is_empty() {
        doubts.extend(changed_sum(last, now, factor));
    }
    doubts
}

/// Returns a doubt if all prices for a kWh of heat together have changed by `factor`, in a month that both tariffs charge. Of bands,
/// the first counts. Tariffs with only a plain price are compared by their lines.
fn changed_sum(last: &Tariff, now: &Tariff, factor: Decimal) -> Option<Message> {
    let currency = &now.message.currency;
    let has_named = [last, now].into_iter().flat_map(named).any(|charge| charge.item() == Item::Heat);
    let months = now.days.from.series(1.month()).take(12).filter(|_| has_named && last.message.currency == *currency);
    let mut sums = months.filter_map(|day| heat_price(last, day).zip(heat_price(now, day)));
    let (before, price) = sums.find(|(before, price)| differ(*before, *price, factor))?;
    Some(coded!(remark::PriceChanged { tariff: now.name(), before, now: price, currency, per: Unit::KWH.name() }))
}

fn kinds(last: &Tariff, now: &Tariff) -> Vec<Message> {
    let lacks = |tariff: &Tariff, charge: &ListedCharge| {
        named(tariff).all(|it| it.name != charge.name || it.item() != charge.item())
    };
    let dropped = named(last).filter(|charge| lacks(now, charge));
    let dropped = dropped.map(|charge| coded!(remark::ChargeDropped { tariff: now.name(), item: charge.name }));
    let added = named(now).filter(|charge| lacks(last, charge));
    dropped.chain(added.map(|charge| coded!(remark::ChargeAdded { tariff: now.name(), item: charge.name }))).collect()
}

fn capacity(before: &Statement, statement: &Statement) -> Option<Message> {
    let last = before.charges.iter().rfind(|charge| charge.item == Item::Capacity)?;
    let mut own = statement.charges.iter().filter(|charge| charge.item == Item::Capacity && charge.name == last.name);
    let now = own.find(|charge| differ(last.quantity, charge.quantity, CAPACITY_CHANGE))?;
    let home = statement.place.path();
    Some(coded!(remark::CapacityChanged { home, before: last.quantity, now: now.quantity, unit: now.unit }))
}
