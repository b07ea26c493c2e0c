//! The statements of a building: what each account owes for each home, and how that differs from an earlier run.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use rust_decimal::Decimal;

use crate::balance::balances;
use crate::days::Days;
use crate::households::Households;
use crate::place::Place;
use crate::tariffs::{Tariff, money};
use crate::units::{Counter, rounded};
use crate::usage::{Slice, Terms, usage};

const PERIODS_DECIMALS: u32 = 6;

/// `rows` and `households` are of one building. A place that nobody pays for has a statement only to show its problem.
pub fn statements(
    terms: Terms<'_>,
    rows: &[api::BillRow],
    households: &Households,
) -> (Vec<api::Statement>, Vec<api::Balance>) {
    let mut by_place = BTreeMap::<Place, Vec<&api::BillRow>>::new();
    for row in rows {
        by_place.entry(Place::of(&row.labels)).or_default().push(row);
    }
    let mut by_account = BTreeMap::<(&Place, &str), Vec<Slice<'_>>>::new();
    let slices = usage(terms, &by_place, households);
    let balances = balances(terms, &slices);
    for mut slice in slices.into_iter().filter(|slice| slice.is_charged() || !slice.problems.is_empty()) {
        if !slice.is_charged() {
            (slice.tariff, slice.joules) = (None, BTreeMap::new());
        }
        by_account.entry((slice.place, slice.account)).or_default().push(slice);
    }
    (by_account.values().filter_map(|slices| statement(terms, slices)).collect(), balances)
}

fn statement(terms: Terms<'_>, slices: &[Slice<'_>]) -> Option<api::Statement> {
    let (first, last) = (slices.first()?, slices.last()?);
    let mut problems: Vec<Message> = Vec::new();
    for problem in slices.iter().flat_map(|slice| slice.problems.iter().cloned().chain(problem(terms, slice))) {
        if !problems.contains(&problem) {
            problems.push(problem);
        }
    }
    let currencies: BTreeSet<&str> =
        slices.iter().filter_map(|slice| Some(slice.tariff?.message.currency.as_str())).collect();
    problems.extend((currencies.len() > 1).then(|| coded!(remark::CurrenciesDiffer)));
    let key = first.place.statement_key(first.account);
    let issued: Vec<_> = terms.issued.iter().filter(|other| other.key == key).collect();
    let charges: Vec<_> =
        slices.chunk_by(|one, next| one.tariff == next.tariff).flat_map(|slices| charges(slices, &issued)).collect();
    let kwh = |counter| slices.iter().map(|slice| slice.kwh(counter)).sum::<Decimal>().normalize().to_string();
    let currency = currencies.first();
    Some(api::Statement {
        key,
        place: first.place.labels(),
        path: first.place.path(),
        account: first.account.to_owned(),
        name: last.name.to_owned(),
        from: first.days.from.to_string(),
        to: last.days.to.to_string(),
        days: slices.iter().map(|slice| slice.days.count().unsigned_abs()).sum(),
        area: last.area.map(|area| area.to_string()).unwrap_or_default(),
        heat_kwh: kwh(Counter::Energy),
        cooling_kwh: kwh(Counter::CoolingEnergy),
        status: slices.iter().map(|slice| slice.status).max()?.name().to_owned(),
        currency: currency.copied().unwrap_or_default().to_owned(),
        amount: currency.map(|currency| money(sum(&charges), currency).to_string()).unwrap_or_default(),
        charges,
        problems: problems.into_iter().map(remark).collect(),
        meter_ids: slices
            .iter()
            .flat_map(|slice| &slice.meters)
            .copied()
            .collect::<BTreeSet<_>>()
            .into_iter()
            .collect(),
        shares: slices.iter().flat_map(|slice| &slice.shares).cloned().collect(),
        ..api::Statement::default()
    })
}

pub fn remark(Message { code, parameters, text }: Message) -> api::BillRemark {
    api::BillRemark { code, text, parameters }
}

/// A plant without any tariff bills consumption only.
fn problem(terms: Terms<'_>, slice: &Slice<'_>) -> Option<Message> {
    let Some(tariff) = slice.tariff else {
        let is_unpaid = !terms.tariffs.0.is_empty() && slice.joules.values().any(|joules| !joules.is_zero());
        return is_unpaid.then(|| coded!(remark::NoTariff { from: slice.days.from, to: slice.days.to }));
    };
    let needs_area = tariff.area_price.or(tariff.cap).is_some();
    (needs_area && slice.area.is_none()).then(|| coded!(remark::AreaUnknown { tariff: tariff.name() }))
}

/// Zero for an empty text.
pub fn number(text: &str) -> Decimal {
    text.parse().unwrap_or_default()
}

fn sum(charges: &[api::Charge]) -> Decimal {
    charges.iter().map(|charge| number(&charge.amount)).sum()
}

/// `slices` have one tariff. Its cap holds for them and the `issued` statements of its term together, so that the runs of a term add
/// up to what one run would charge.
fn charges(slices: &[Slice<'_>], issued: &[&api::Statement]) -> Vec<api::Charge> {
    let Some((tariff, first, last)) =
        slices.first().zip(slices.last()).and_then(|(first, last)| Some((first.tariff?, first, last)))
    else {
        return Vec::new();
    };
    let (mut charges, mut caps) = (Vec::new(), Vec::new());
    for slice in slices {
        let by_area =
            |item, price: Option<Decimal>| Some(by_time(tariff, item, slice.days, (slice.area?, "m2"), price?));
        let by_energy = |item, counter, price: Option<Decimal>| {
            let quantity = tariff.unit.amount(*slice.joules.get(&counter)?);
            Some(charge(tariff, item, slice.days, (quantity, tariff.unit.name()), price?, quantity * price?))
        };
        charges.extend(tariff.fixed.map(|price| by_time(tariff, "fixed", slice.days, (Decimal::ONE, ""), price)));
        charges.extend(by_area("area", tariff.area_price));
        charges.extend(by_energy("heat", Counter::Energy, tariff.heat_price));
        charges.extend(by_energy("cooling", Counter::CoolingEnergy, tariff.cooling_price));
        caps.extend(by_area("cap", tariff.cap));
    }
    let Some(cap) = caps.last() else { return charges };
    let days = Days { from: first.days.from, to: last.days.to };
    let before = Capped::of(tariff, days.from, issued);
    let most = sum(&caps) + money(before.most, &tariff.message.currency);
    let amount = -(sum(&charges) + before.charged - most).max(Decimal::ZERO) - before.taken_off;
    if !amount.is_zero() {
        let amount = money(amount, &tariff.message.currency).to_string();
        let periods = shown_periods(tariff.periods(days).times(Decimal::ONE) + before.periods);
        charges.push(api::Charge { from: days.from.to_string(), periods, amount, ..cap.clone() });
    }
    charges
}

/// What issued statements have under a tariff in one of its terms.
#[derive(Debug, Default)]
struct Capped {
    charged: Decimal,
    /// Negative.
    taken_off: Decimal,
    /// The share of the cap for their days, and that of the term.
    most: Decimal,
    periods: Decimal,
}

impl Capped {
    fn of(tariff: &Tariff, day: Date, issued: &[&api::Statement]) -> Self {
        let (term, mut capped) = (tariff.term_of(day), Self::default());
        for statement in issued {
            let own = statement.charges.iter().filter(|charge| charge.tariff == tariff.name());
            let dated = own.filter_map(|charge| Some((charge, Days::parse(&charge.from, &charge.to).ok()?)));
            let dated: Vec<_> = dated.filter(|(_, days)| tariff.days.contains(days.from)).collect();
            // A cap that it shared with another term cannot be taken apart.
            if dated.iter().any(|(_, days)| days.from < term.from || term.to < days.to) {
                continue;
            }
            let mut areas = BTreeMap::<Days, Decimal>::new();
            for (charge, days) in dated {
                if charge.item == "cap" {
                    capped.taken_off += number(&charge.amount);
                    continue;
                }
                capped.charged += number(&charge.amount);
                let area = areas.entry(days).or_insert_with(|| number(&statement.area));
                if charge.item == "area" {
                    *area = number(&charge.quantity);
                }
            }
            for (days, area) in areas {
                capped.most += tariff.periods(days).times(area * tariff.cap.unwrap_or_default());
                capped.periods += tariff.periods(days).times(Decimal::ONE);
            }
        }
        capped
    }
}

fn shown_periods(periods: Decimal) -> String {
    rounded(periods, PERIODS_DECIMALS).normalize().to_string()
}

fn by_time(tariff: &Tariff, item: &str, days: Days, quantity: (Decimal, &str), price: Decimal) -> api::Charge {
    let charge = charge(tariff, item, days, quantity, price, tariff.periods(days).times(quantity.0 * price));
    api::Charge {
        periods: shown_periods(tariff.periods(days).times(Decimal::ONE)),
        per: tariff.message.per.clone(),
        ..charge
    }
}

fn charge(
    tariff: &Tariff,
    item: &str,
    days: Days,
    (quantity, unit): (Decimal, &str),
    price: Decimal,
    amount: Decimal,
) -> api::Charge {
    api::Charge {
        item: item.to_owned(),
        tariff: tariff.name().to_owned(),
        from: days.from.to_string(),
        to: days.to.to_string(),
        quantity: quantity.to_string(),
        unit: unit.to_owned(),
        price: price.to_string(),
        amount: money(amount, &tariff.message.currency).to_string(),
        ..api::Charge::default()
    }
}

/// Adds the differences to `corrected`, and an empty statement for each account that has none any more.
pub fn compare(statements: &mut Vec<api::Statement>, corrected: Vec<api::Statement>) {
    // A statement without days only took back an earlier one.
    let mut corrected: BTreeMap<_, _> =
        corrected.into_iter().filter(|old| old.days > 0).map(|old| (old.key.clone(), old)).collect();
    for new in statements.iter_mut() {
        let old = corrected.remove(&new.key);
        note_difference(new, &old.unwrap_or_default());
    }
    for old in corrected.into_values() {
        let api::Statement { key, place, path, account, name, from, to, area, status, meter_ids, .. } = old.clone();
        let (heat_kwh, cooling_kwh) = ("0".to_owned(), "0".to_owned());
        let mut new = api::Statement {
            key,
            place,
            path,
            account,
            name,
            from,
            to,
            area,
            status,
            meter_ids,
            heat_kwh,
            cooling_kwh,
            ..Default::default()
        };
        note_difference(&mut new, &old);
        statements.push(new);
    }
}

fn note_difference(new: &mut api::Statement, old: &api::Statement) {
    if new.currency.is_empty() && !old.currency.is_empty() {
        (new.amount, new.currency) = (money(Decimal::ZERO, &old.currency).to_string(), old.currency.clone());
    }
    if !old.currency.is_empty() && old.currency != new.currency {
        new.problems.push(remark(coded!(remark::CurrenciesDiffer)));
    }
    let (heat, amount) = (number(&new.heat_kwh) - number(&old.heat_kwh), number(&new.amount) - number(&old.amount));
    new.changed = !heat.is_zero() || !amount.is_zero() || number(&new.cooling_kwh) != number(&old.cooling_kwh);
    (new.previous_heat_kwh, new.heat_difference_kwh) =
        (number(&old.heat_kwh).to_string(), heat.normalize().to_string());
    if !new.currency.is_empty() {
        [new.previous_amount, new.difference] =
            [number(&old.amount), amount].map(|amount| money(amount, &new.currency).to_string());
    }
}
