//! All issued statements of an account add up to what one run over their whole time would charge. Where the past turns out otherwise
//! than it was issued, the next statement carries the difference, or a correction has to.
//!
//! A carried charge has the days and the price of the charge that it amends. So what an issued period has come to is its own charges
//! and all carried ones with its days, whichever run has them.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use protocol::coded;
use protocol::codes::Message;
use rust_decimal::Decimal;
use vee::Status;

use crate::days::Days;
use crate::devices::rating_factor;
use crate::item::Item;
use crate::place::Place;
use crate::row::Row;
use crate::run::Run;
use crate::statement::{Charge, Money, Statement};
use crate::tariffs::{Tariffs, TaxRate, money};
use crate::taxes::taxes;
use crate::units::{Counter, Unit};

/// A statement of a run in force.
#[derive(Debug, Clone)]
pub struct Issued {
    pub run: u64,
    /// The period of the run.
    pub period: Days,
    pub statement: Statement,
}

/// How one statement of an issued run differs from what would be calculated now, beyond what others have carried.
#[derive(Debug, Clone, PartialEq)]
pub struct Difference {
    pub run: u64,
    pub key: String,
    pub place: Place,
    /// The amount at stake, with tax. `None` where there is no price, or the building cannot be calculated any more.
    pub stake: Option<Money>,
    /// The charges that carry it; `None` if only a correction can put it right.
    pub charges: Option<Vec<Charge>>,
}

/// The charges of `carriers` that amend days of `period` for the statement with `key`.
fn carried<'a>(carriers: &'a [Issued], key: &'a str, period: Days) -> impl Iterator<Item = (&'a Issued, &'a Charge)> {
    let own = carriers.iter().filter(move |carrier| carrier.statement.key == key);
    let charges = own.flat_map(|carrier| carrier.statement.charges.iter().map(move |charge| (carrier, charge)));
    charges.filter(move |(_, charge)| charge.item.is_difference() && period.contains(charge.days.from))
}

/// The places at which `now` has other amounts than the `issued` rows of the same meters with what was carried since. This is quick, and
/// may name too many.
pub fn changed_places(period: Days, issued: &[Row], now: &[Row], carriers: &[Issued]) -> BTreeSet<Place> {
    /// The value of a row without an amount, which is unlike any amount.
    const NONE: i64 = i64::MIN / 2;
    let mut open = BTreeMap::<(Place, String, Counter, Date), Decimal>::new();
    for (rows, sign) in [(now, Decimal::ONE), (issued, Decimal::NEGATIVE_ONE)] {
        for row in rows {
            let amount = Unit::KWH.showing(row.counter).amount(row.used.unwrap_or(NONE));
            let weight = amount * rating_factor(&row.labels).unwrap_or_default();
            *open.entry((row.place(), row.account.clone(), row.counter, row.days.from)).or_default() += sign * weight;
        }
    }
    let accounts: BTreeSet<(Place, String)> =
        open.keys().map(|(place, account, ..)| (place.clone(), account.clone())).collect();
    let mut named = BTreeSet::new();
    for (place, account) in accounts {
        for (_, charge) in carried(carriers, &place.statement_key(&account), period) {
            let counter = if charge.item == Item::CoolingDifference { Counter::CoolingEnergy } else { Counter::Energy };
            // Several named charges may have carried the same heat, or none of them.
            if !charge.name.is_empty() {
                named.insert(place.clone());
                continue;
            }
            let unit = Unit::named(&charge.unit, counter).unwrap_or(Unit::KWH);
            let kwh = Unit::KWH.amount(unit.exact(charge.quantity));
            *open.entry((place.clone(), account.clone(), counter, charge.days.from)).or_default() -= kwh;
        }
    }
    open.into_iter().filter(|(_, amount)| !amount.is_zero()).map(|((place, ..), _)| place).chain(named).collect()
}

/// Compares what `run` has issued with what would be calculated `now` for the same homes.
pub fn differences(
    run: &Run,
    tariffs: &Tariffs,
    issued: &[Statement],
    now: &[Statement],
    carriers: &[Issued],
) -> Vec<Difference> {
    let find = |statements: &'_ [Statement], key: &str| statements.iter().find(|it| it.key == key).cloned();
    let places: BTreeMap<&str, &Place> = issued.iter().chain(now).map(|it| (it.key.as_str(), &it.place)).collect();
    let difference = |(key, place): (&str, &Place)| {
        let pair = Pair {
            run,
            issued: find(issued, key),
            now: find(now, key),
            carried: carried(carriers, key, run.period).collect(),
        };
        pair.differs().then(|| Difference {
            run: run.id,
            key: key.to_owned(),
            place: place.clone(),
            stake: pair.stake(),
            charges: pair.reversals().or_else(|| pair.charges(tariffs)),
        })
    };
    places.into_iter().filter_map(difference).collect()
}

/// One statement, then and now.
struct Pair<'a> {
    run: &'a Run,
    issued: Option<Statement>,
    now: Option<Statement>,
    carried: Vec<(&'a Issued, &'a Charge)>,
}

impl Pair<'_> {
    /// Returns each charge that the days of the run have had so far, with its tax rate.
    fn charged(&self) -> Vec<(&Charge, Option<TaxRate>)> {
        let own = self.issued.iter().flat_map(Statement::taxed_charges);
        own.chain(self.carried.iter().map(|(carrier, charge)| (*charge, carrier.statement.tax_on(charge.days.from))))
            .collect()
    }

    fn due(&self) -> Vec<(&Charge, Option<TaxRate>)> {
        self.now.iter().flat_map(Statement::taxed_charges).collect()
    }

    fn currency(&self) -> Option<&str> {
        self.now.iter().chain(&self.issued).find_map(|it| Some(it.amount.as_ref()?.currency.as_str()))
    }

    fn differs(&self) -> bool {
        let used = |statement: &Option<Statement>| {
            statement.as_ref().map(|it| [it.heat_kwh, it.cooling_kwh]).unwrap_or_default()
        };
        match self.currency() {
            None => used(&self.issued) != used(&self.now),
            Some(_) => gross(&self.charged()) != gross(&self.due()),
        }
    }

    fn stake(&self) -> Option<Money> {
        let is_known = self.now.as_ref().is_none_or(|now| now.problems.is_empty());
        let currency = self.currency().filter(|_| is_known)?;
        Some(Money::new(gross(&self.due()) - gross(&self.charged()), currency))
    }

    /// Takes back what was carried, if the statement itself is right or has no days. A correction of the statement could not: it leaves that in place.
    fn reversals(&self) -> Option<Vec<Charge>> {
        let issued = self.issued.iter().flat_map(Statement::taxed_charges);
        let amounts = |(charge, tax): (&Charge, Option<TaxRate>)| (charge.item, charge.days, charge.amount, tax);
        issued.map(amounts).eq(self.due().into_iter().map(amounts)).then_some(())?;
        let mut all = Vec::<Charge>::new();
        for (_, carried) in &self.carried {
            let is_alike = |it: &&mut Charge| {
                it.item == carried.item
                    && it.name == carried.name
                    && it.days == carried.days
                    && it.price == carried.price
            };
            if let Some(reversal) = all.iter_mut().find(is_alike) {
                reversal.quantity -= carried.quantity;
                reversal.amount -= carried.amount;
            } else {
                let remarks = vec![coded!(remark::ReadingChanged { run: self.run.id })];
                all.push(Charge {
                    quantity: -carried.quantity,
                    amount: -carried.amount,
                    remarks,
                    ..(*carried).clone()
                });
            }
        }
        all.retain(|reversal| !reversal.amount.is_zero());
        (!all.is_empty()).then_some(all)
    }

    /// Returns the charges that carry the difference. `None` unless the home's own meters, and nothing else, have counted another amount
    /// that needs no review.
    fn charges(&self, tariffs: &Tariffs) -> Option<Vec<Charge>> {
        let (issued, now) = self.issued.as_ref().zip(self.now.as_ref())?;
        let is_own = |it: &Statement| it.sharing.is_none() && it.shares.is_empty();
        let has_cap = |charge: &Charge| tariffs.on(&now.place, charge.days.from).is_some_and(|it| it.cap.is_some());
        let joins_runs = now.charges.iter().any(|charge| has_cap(charge) || charge.term.is_some());
        let is_sound = now.status != Status::Held && now.problems.is_empty() && now.amount.is_some();
        let terms = |(charge, tax): (&Charge, Option<TaxRate>)| {
            let amount = charge.item.difference().is_none().then_some(charge.amount);
            (charge.item, charge.name.clone(), charge.days, charge.price, charge.unit.clone(), tax, amount)
        };
        let has_same_terms = issued.taxed_charges().map(terms).eq(now.taxed_charges().map(terms));
        (is_own(issued) && is_own(now) && !joins_runs && is_sound && has_same_terms).then_some(())?;
        let run = self.run.id;
        let reason = if issued.status == Status::Estimated {
            coded!(remark::EstimateReplaced { run })
        } else {
            coded!(remark::ReadingChanged { run })
        };
        let charged = self.charged();
        let amendment = |due: &Charge| {
            let item = due.item.difference()?;
            let before = charged
                .iter()
                .map(|(charge, _)| *charge)
                .filter(|it| it.days == due.days && it.name == due.name && [item, due.item].contains(&it.item));
            let quantity = (due.quantity - before.clone().map(|it| it.quantity).sum::<Decimal>()).normalize();
            let amount = due.amount - before.map(|it| it.amount).sum::<Decimal>();
            (!amount.is_zero()).then(|| Charge { item, quantity, amount, remarks: vec![reason.clone()], ..due.clone() })
        };
        Some(now.charges.iter().filter_map(amendment).collect())
    }
}

/// Adds up `charges` with their tax, without rounding.
fn gross(charges: &[(&Charge, Option<TaxRate>)]) -> Decimal {
    let with_tax = |(charge, tax): &(&Charge, Option<TaxRate>)| {
        let added = tax.filter(|tax| !tax.is_included).map_or(Decimal::ZERO, |tax| tax.percent);
        charge.amount * (Decimal::ONE_HUNDRED + added) / Decimal::ONE_HUNDRED
    };
    charges.iter().map(with_tax).sum()
}

impl Statement {
    /// Takes back what other runs have carried for `period`, since its correction calculates these days whole.
    pub fn take_back_carried(&mut self, tariffs: &Tariffs, period: Days, carriers: &[Issued]) {
        let reversed = |(carrier, charge): (&Issued, &Charge)| Charge {
            quantity: -charge.quantity,
            amount: -charge.amount,
            remarks: vec![coded!(remark::BilledInOtherRun { run: carrier.run })],
            ..charge.clone()
        };
        let charges = carried(carriers, &self.key, period).map(reversed).collect();
        self.add_charges(tariffs, charges);
    }

    fn add_charges(&mut self, tariffs: &Tariffs, charges: Vec<Charge>) {
        let Some(Money { amount, currency }) = self.amount.clone().filter(|_| !charges.is_empty()) else { return };
        let added: Decimal = charges.iter().map(|charge| charge.amount).sum();
        self.charges
            .extend(charges.into_iter().map(|charge| Charge { amount: money(charge.amount, &currency), ..charge }));
        self.taxes = taxes(tariffs, &self.place, &self.charges, &currency);
        self.amount = Some(Money::new(amount + added, &currency));
    }

    /// The first day of each charge that amends an issued one.
    pub fn amended_days(&self) -> impl Iterator<Item = Date> {
        self.charges.iter().filter(|charge| charge.item.is_difference()).map(|charge| charge.days.from)
    }

    /// Whether it has a charge or an advance for the days of another run.
    pub fn carries(&self) -> bool {
        self.late_advances.is_some() || self.amended_days().next().is_some()
    }

    /// Returns the charges of its own days, each with its tax rate.
    pub(crate) fn taxed_charges(&self) -> impl Iterator<Item = (&Charge, Option<TaxRate>)> {
        let own = self.charges.iter().filter(|charge| !charge.item.is_difference());
        own.map(|charge| (charge, self.tax_on(charge.days.from)))
    }

    /// The days of a rate reach from its first to its last, so another's may lie within them.
    pub(crate) fn tax_on(&self, day: Date) -> Option<TaxRate> {
        self.taxes.iter().filter(|tax| tax.days.contains(day)).max_by_key(|tax| tax.days.from).map(|tax| tax.rate)
    }
}

/// Adds to the statements of one building what they can carry. The rest becomes a doubt for each issued run.
pub fn carry(tariffs: &Tariffs, differences: Vec<Difference>, statements: &mut [Statement]) {
    let mut by_key = BTreeMap::<String, Vec<Charge>>::new();
    let mut left = BTreeMap::<u64, Vec<Difference>>::new();
    for difference in differences {
        let currency = difference.stake.as_ref().map(|stake| &stake.currency);
        let can_carry =
            |it: &Statement| it.key == difference.key && it.amount.as_ref().map(|it| &it.currency) == currency;
        match difference.charges.clone().filter(|_| statements.iter().any(can_carry)) {
            Some(charges) => by_key.entry(difference.key).or_default().extend(charges),
            None => left.entry(difference.run).or_default().push(difference),
        }
    }
    for statement in statements.iter_mut() {
        let mut charges = by_key.remove(&statement.key).unwrap_or_default();
        charges.sort_by_key(|charge| charge.days);
        statement.add_charges(tariffs, charges);
    }
    for (run, differences) in left {
        let of_home = statements.iter().position(|statement| differences.iter().any(|it| it.place == statement.place));
        statements
            .get_mut(of_home.unwrap_or(0))
            .into_iter()
            .for_each(|it| it.doubts.extend(correction_needed(run, &differences)));
    }
}

fn correction_needed(run: u64, differences: &[Difference]) -> Option<Message> {
    let home = differences.first()?.place.path();
    let statements = differences.len();
    let stakes: Option<Vec<&Money>> = differences.iter().map(|difference| difference.stake.as_ref()).collect();
    Some(match stakes.as_deref() {
        Some(stakes @ [Money { currency, .. }, ..]) => {
            let amount = money(stakes.iter().map(|stake| stake.amount.abs()).sum(), currency);
            coded!(remark::CorrectionNeeded { run, home, statements, amount, currency })
        }
        _ => coded!(remark::CorrectionNeededUnpriced { run, home, statements }),
    })
}

/// The days between `other`, the nearest issued statement of the same home, and the `period` of `statement`. Days without a tariff,
/// such as the summer between two heating seasons, are nobody's to pay.
pub fn unbilled_days(tariffs: &Tariffs, period: Days, statement: &Statement, other: &Issued) -> Option<Message> {
    let gap = if other.period.to <= period.from {
        let is_continued = other.statement.period.to == other.period.to && statement.period.from == period.from;
        Days::new(other.period.to, period.from).ok().filter(|_| is_continued)?
    } else {
        let is_continued = statement.period.to == period.to && other.statement.period.from == other.period.from;
        Days::new(period.to, other.period.from).ok().filter(|_| is_continued)?
    };
    let is_priced = gap
        .split(tariffs.dates(), |day| tariffs.on(&statement.place, day).is_some())
        .iter()
        .any(|(_, is_priced)| *is_priced);
    let is_owed = is_priced || tariffs.0.is_empty();
    is_owed.then(|| coded!(remark::DaysUnbilled { from: gap.from, to: gap.to, run: other.run }))
}
