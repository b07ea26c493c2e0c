//! The statements of a building: what each account owes for each home, and how that differs from an earlier run.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::advances::deduct;
use crate::balance::balances;
use crate::days::Days;
use crate::households::Households;
use crate::information;
use crate::issued_days::is_among;
use crate::item::Item;
use crate::later_prices::IssuedPrices;
use crate::place::Place;
use crate::price_list::Band;
use crate::prices::{Pricing, by_time, shown_periods};
use crate::row::Row;
use crate::slice::{Slice, Terms};
use crate::statement::{AREA_UNIT, Balance, Charge, Correction, Money, Statement};
use crate::tariffs::{Tariff, money};
use crate::taxes::taxes;
use crate::term_ledger::TermLedger;
use crate::units::{Counter, Unit};
use crate::usage::{by_place, usage};

/// The most that the meter of a suspended home counts without a doubt: heat creeps in from the risers.
const SUSPENDED_KWH_A_DAY: i32 = 1;

/// Calculates the statements and the balances of one building from its `rows` and `households`. A place that nobody pays for has a
/// statement only to show its problem.
pub fn statements(terms: Terms<'_>, rows: &[Row], households: &Households) -> (Vec<Statement>, Vec<Balance>) {
    let by_place = by_place(rows);
    let mut by_account = BTreeMap::<(&Place, &str), Vec<Slice<'_>>>::new();
    let slices = usage(terms, &by_place, households);
    let balances = balances(terms, &slices);
    for mut slice in slices.into_iter().filter(|slice| slice.is_charged() || !slice.problems.is_empty()) {
        if !slice.is_charged() {
            slice.tariff = None;
            slice.joules.clear();
        }
        by_account.entry((slice.place, slice.account)).or_default().push(slice);
    }
    let mut statements: Vec<_> = by_account.values().filter_map(|slices| statement(terms, slices)).collect();
    information::add(terms, households, &Vec::from_iter(by_account.values().map(Vec::as_slice)), &mut statements);
    deduct(terms, households, &mut statements);
    (statements, balances)
}

/// The statement of one account for one home, while it is being calculated.
#[derive(Debug, Clone, Copy)]
struct Billing<'a> {
    ledger: TermLedger<'a>,
    /// All its slices.
    slices: &'a [Slice<'a>],
    /// Its statements in other runs.
    issued: &'a [&'a Statement],
}

fn statement(terms: Terms<'_>, slices: &[Slice<'_>]) -> Option<Statement> {
    let (first, last) = (slices.first()?, slices.last()?);
    let key = first.place.statement_key(first.account);
    let issued: Vec<_> = terms.issued.iter().filter(|other| other.key == key).collect();
    let left_out = terms.left_out.of(first.place);
    // This calculation has its own days whole, so what other runs have carried for them does not count.
    let amends_own_days = |line: &&Charge| {
        line.item.is_difference() && terms.period.contains(line.days.from) && !is_among(&left_out, line.days.from)
    };
    let issued_lines = issued.iter().flat_map(|other| &other.charges).filter(|line| !amends_own_days(line));
    let issued_lines = Vec::from_iter(issued_lines);
    let period = Days { from: first.days.from, to: last.days.to };
    let later_prices = IssuedPrices::after(terms.later_prices, &key, period);
    let ledger =
        TermLedger { tariffs: terms.tariffs, place: first.place, issued: &issued_lines, later_prices: &later_prices };
    let billing = Billing { ledger, slices, issued: &issued };
    let own_problems = |slice: &Slice<'_>| Vec::from_iter(slice.problems.iter().cloned().chain(problem(terms, slice)));
    let mut found = Vec::from_iter(slices.iter().flat_map(own_problems));
    let mut charges = Vec::new();
    for slices in slices.chunk_by(|one, next| one.tariff == next.tariff) {
        let more = charges_under_one_tariff(terms, billing, slices, &charges, &mut found);
        charges.extend(more);
    }
    let mut problems: Vec<Message> = Vec::new();
    for problem in found {
        if !problems.contains(&problem) {
            problems.push(problem);
        }
    }
    let currencies: BTreeSet<&str> =
        slices.iter().filter_map(|slice| Some(slice.tariff?.message.currency.as_str())).collect();
    problems.extend((currencies.len() > 1).then(|| coded!(remark::CurrenciesDiffer)));
    let mut doubts = ledger.sparse_terms(&charges, first.household, first.account);
    doubts.extend(heat_while_suspended(slices));
    let kwh = |counter| slices.iter().map(|slice| slice.kwh(counter)).sum::<Decimal>().normalize();
    Some(Statement {
        key,
        place: first.place.clone(),
        issued_place: None,
        account: first.account.to_owned(),
        name: last.name.to_owned(),
        period,
        days: slices.iter().map(|slice| slice.days.count().unsigned_abs()).sum(),
        area: last.area,
        heat_kwh: kwh(Counter::Energy),
        cooling_kwh: kwh(Counter::CoolingEnergy),
        status: slices.iter().map(|slice| slice.status).max()?,
        amount: currencies.first().map(|currency| Money::new(sum(&charges), currency)),
        taxes: currencies
            .first()
            .map(|currency| taxes(terms.tariffs, first.place, &charges, currency))
            .unwrap_or_default(),
        charges,
        problems,
        meter_ids: slices.iter().flat_map(|slice| &slice.meters).copied().collect(),
        shares: slices.iter().flat_map(|slice| &slice.shares).cloned().collect(),
        sharing: slices.iter().find_map(|slice| slice.sharing.clone()),
        correction: None,
        number: String::new(),
        advances: None,
        late_advances: None,
        doubts,
        first_billed_meters: Vec::new(),
        information: None,
        left_out,
    })
}

/// Returns why `slice` cannot be priced. A plant without any tariff bills consumption only.
fn problem(terms: Terms<'_>, slice: &Slice<'_>) -> Option<Message> {
    let Some(tariff) = slice.tariff else {
        let is_unpaid = !terms.tariffs.all.is_empty() && slice.joules.values().any(|joules| !joules.is_zero());
        return is_unpaid.then(|| coded!(remark::NoTariff { from: slice.days.from, to: slice.days.to }));
    };
    let needs_area = tariff.has(Item::Area) || tariff.cap.is_some();
    (needs_area && slice.area.is_none()).then(|| coded!(remark::AreaUnknown { tariff: tariff.name() }))
}

/// Returns a doubt if the home's own meters counted heat while its heating was suspended.
fn heat_while_suspended(slices: &[Slice<'_>]) -> Option<Message> {
    let suspended = || slices.iter().filter(|slice| slice.is_suspended());
    let rows = suspended().flat_map(|slice| slice.rows_of(Counter::Energy));
    let kwh = Unit::KWH.amount(rows.filter_map(|row| row.used).sum::<i64>()).round();
    let days: i32 = suspended().map(|slice| slice.days.count()).sum();
    let home = slices.first()?.place.path();
    (kwh > (days * SUSPENDED_KWH_A_DAY).into()).then(|| coded!(remark::HeatWhileSuspended { home, kwh, days }))
}

fn sum(charges: &[Charge]) -> Decimal {
    charges.iter().map(|charge| charge.amount).sum()
}

/// Returns the charges of `slices`, which have one tariff. `earlier` are the statement's charges before `slices`.
fn charges_under_one_tariff(
    terms: Terms<'_>,
    billing: Billing<'_>,
    slices: &[Slice<'_>],
    earlier: &[Charge],
    problems: &mut Vec<Message>,
) -> Vec<Charge> {
    let Some(first) = slices.first() else { return Vec::new() };
    let Some(tariff) = first.tariff else { return Vec::new() };
    if tariff.shares_costs() {
        return slices.iter().flat_map(|slice| slice.charges.clone()).collect();
    }
    let power = terms.power.iter().find(|(place, _)| place == first.place).map(|(_, power)| power);
    let portions = Vec::from_iter(slices.iter().map(Slice::portion));
    let mut charges = Pricing { tariff, household: first.household, power }.lines(&portions, problems);
    charges.extend(billing.ledger.lines(tariff, slices, billing.slices, earlier, problems));
    charges.extend(reduction_to_cap(tariff, slices, sum(&charges), billing.issued));
    charges
}

/// The cap holds for `slices` and the `issued` statements of its term together, so that the runs of a term add up to what one run would
/// charge.
fn reduction_to_cap(tariff: &Tariff, slices: &[Slice<'_>], charged: Decimal, issued: &[&Statement]) -> Option<Charge> {
    let band = Band { price: tariff.cap?, ..Band::default() };
    let currency = &tariff.message.currency;
    let of_slice = |slice: &Slice<'_>| {
        let line = Charge { unit: AREA_UNIT.to_owned(), ..Charge::new(Item::Cap, tariff.name(), slice.days) };
        Some(by_time(line, tariff.cycle, band, slice.area?, currency))
    };
    let caps = Vec::from_iter(slices.iter().filter_map(of_slice));
    let cap = caps.last()?;
    let days = slices.iter().map(|slice| slice.days).reduce(Days::spanning)?;
    let before = Capped::of(tariff, days.from, issued);
    let most = sum(&caps) + money(before.most, currency);
    let amount = -(charged + before.charged - most).max(Decimal::ZERO) - before.taken_off;
    (!amount.is_zero()).then(|| Charge {
        days: Days { from: days.from, ..cap.days },
        periods: shown_periods(tariff.cycle, tariff.cycle.periods(days).times(Decimal::ONE) + before.periods),
        fraction: String::new(),
        amount: money(amount, currency),
        ..cap.clone()
    })
}

/// What issued statements have under a tariff in one of its terms.
#[derive(Debug, Default)]
struct Capped {
    charged: Decimal,
    /// The reductions to the cap, which are negative.
    taken_off: Decimal,
    /// The share of the cap for their days, and that of the term.
    most: Decimal,
    periods: Decimal,
}

impl Capped {
    fn of(tariff: &Tariff, day: Date, issued: &[&Statement]) -> Self {
        let (term, mut capped) = (tariff.term_of(day), Self::default());
        for statement in issued {
            let own = statement
                .charges
                .iter()
                .filter(|charge| charge.tariff == tariff.name() && !charge.item.is_difference());
            let own: Vec<_> = own.filter(|charge| tariff.days.contains(charge.days.from)).collect();
            // A cap that it shared with another term cannot be taken apart.
            if own.iter().any(|charge| charge.days.from < term.from || term.to < charge.days.to) {
                continue;
            }
            let (reductions, own): (Vec<&Charge>, Vec<&Charge>) = own.into_iter().partition(|it| it.item == Item::Cap);
            capped.taken_off += reductions.iter().map(|charge| charge.amount).sum::<Decimal>();
            capped.charged += own.iter().map(|charge| charge.amount).sum::<Decimal>();
            for days in term.cut(own.iter().flat_map(|charge| [charge.days.from, charge.days.to])) {
                let covering = || own.iter().filter(|charge| charge.days.meets(days));
                if covering().next().is_some() {
                    let area = covering().find(|charge| charge.item == Item::Area).map(|charge| charge.quantity);
                    let area = area.or(statement.area).unwrap_or_default();
                    capped.most += tariff.cycle.periods(days).times(area * tariff.cap.unwrap_or_default());
                    capped.periods += tariff.cycle.periods(days).times(Decimal::ONE);
                }
            }
        }
        capped
    }
}

/// Adds the differences to `corrected`, and an empty statement for each account that has none any more.
pub fn compare(statements: &mut Vec<Statement>, corrected: Vec<Statement>) {
    // One that only took back an earlier statement stays too: its letter may not have reached the account yet.
    let mut corrected: BTreeMap<_, _> = corrected.into_iter().map(|old| (old.key.clone(), old)).collect();
    for new in statements.iter_mut() {
        note_difference(new, corrected.remove(&new.key).as_ref());
    }
    for old in corrected.into_values() {
        let (days, heat_kwh, cooling_kwh, charges, amount, problems, shares, sharing) = Default::default();
        let (number, taxes, advances, late_advances, doubts, first_billed_meters) = Default::default();
        let rest = Statement {
            number,
            taxes,
            advances,
            late_advances,
            doubts,
            first_billed_meters,
            information: None,
            issued_place: None,
            ..old.clone()
        };
        let mut new = Statement { days, heat_kwh, cooling_kwh, charges, amount, problems, shares, sharing, ..rest };
        note_difference(&mut new, Some(&old));
        statements.push(new);
    }
}

pub(crate) fn note_difference(new: &mut Statement, old: Option<&Statement>) {
    let (heat, cooling) = old.map(|old| (old.heat_kwh, old.cooling_kwh)).unwrap_or_default();
    let before = old.and_then(|old| old.amount.as_ref());
    if let Some(Money { currency, .. }) = before
        && new.amount.get_or_insert_with(|| Money::new(Decimal::ZERO, currency)).currency != *currency
        && !new.problems.contains(&coded!(remark::CurrenciesDiffer))
    {
        new.problems.push(coded!(remark::CurrenciesDiffer));
    }
    let [before, now] = [before, new.amount.as_ref()].map(|money| money.map_or(Decimal::ZERO, |money| money.amount));
    let in_currency = |amount| new.amount.as_ref().map(|own| money(amount, &own.currency));
    let [paid, to_pay] = [old, Some(&*new)].map(|it| it.and_then(Statement::balance).unwrap_or_default());
    new.correction = Some(Correction {
        changed: (heat, cooling, before, paid) != (new.heat_kwh, new.cooling_kwh, now, to_pay),
        previous_balance: in_currency(paid),
        previous_heat_kwh: heat,
        heat_difference_kwh: (new.heat_kwh - heat).normalize(),
        previous_amount: in_currency(before),
        difference: in_currency(now - before),
    });
}
