//! All issued statements of an account add up to what one run over their whole time would charge. Where the past turns out otherwise
//! than it was issued, the next statement carries the difference, or a correction has to.
//!
//! A carried charge has the days and the price of the charge that it amends. So what an issued period has come to is its own charges
//! and all carried ones with its days, whichever run has them.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;
use vee::Status;

use crate::days::Days;
use crate::devices::rating_factor;
use crate::issued_days::{IssuedDays, is_among};
use crate::item::Item;
use crate::later_prices::IssuedPrices;
use crate::place::Place;
use crate::row::Row;
use crate::run::Run;
use crate::statement::{Charge, Issued, Money, Statement};
use crate::tariff_choice::Tariffs;
use crate::tariffs::{TaxRate, money};
use crate::taxes::taxes;
use crate::term_charges::Sums;
use crate::term_ledger::TermLedger;
use crate::units::{Counter, Unit};

/// How one statement of an issued run differs from what would be calculated now, beyond what others have carried.
#[derive(Debug, Clone, PartialEq)]
pub struct Difference {
    pub run: u64,
    pub key: String,
    pub place: Place,
    /// The amount at stake, with tax. `None` where there is no price, or the building cannot be calculated any more.
    pub stake: Option<Money>,
    /// What carries it; `None` if only a correction can put it right.
    pub carrying: Option<Carrying>,
}

/// The lines by which a later statement carries a difference.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Carrying {
    /// The lines that have their amounts.
    charges: Vec<Charge>,
    /// The lines that add to a whole term. Their amounts depend on all its other lines.
    of_terms: Vec<Charge>,
}

/// The statements in force that a term is settled against when a line is carried.
#[derive(Debug, Clone, Copy)]
pub struct IssuedTerms<'a> {
    /// The statements of each difference that [amends a term](Difference::amends_a_term).
    pub statements: &'a [Issued],
    /// The prices of the statements that are later than the carrying run.
    pub later_prices: &'a [IssuedPrices],
}

impl Difference {
    /// Whether it is carried by a line of a charge for a whole term.
    pub fn amends_a_term(&self) -> bool {
        self.carrying.iter().flat_map(|it| it.charges.iter().chain(&it.of_terms)).any(|line| line.term.is_some())
    }

    /// Whether it changes only the sums of a term, and no money yet.
    pub fn is_free(&self) -> bool {
        self.amends_a_term() && self.stake.as_ref().is_some_and(|stake| stake.amount.is_zero())
    }
}

/// The charges of `carriers` that amend days of `period` for the statement with `key`, which does not have the days that are `left_out`.
fn carried<'a>(
    carriers: &'a [Issued],
    key: &str,
    period: Days,
    left_out: &[IssuedDays],
) -> Vec<(&'a Issued, &'a Charge)> {
    let own = carriers.iter().filter(|carrier| carrier.statement.key == key);
    let charges = own.flat_map(|carrier| carrier.statement.charges.iter().map(move |charge| (carrier, charge)));
    let is_own_day = |day: Date| period.contains(day) && !is_among(left_out, day);
    charges.filter(|(_, charge)| charge.item.is_difference() && is_own_day(charge.days.from)).collect()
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
        for (_, charge) in carried(carriers, &place.statement_key(&account), period, &[]) {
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
        let issued = find(issued, key);
        let now = find(now, key);
        let left_out = issued.as_ref().or(now.as_ref()).map(|it| it.left_out.as_slice()).unwrap_or_default();
        let pair = Pair { run, carried: carried(carriers, key, run.period, left_out), issued, now };
        let carrying = || pair.reversals().or_else(|| pair.amendments(tariffs));
        let differs = pair.differs() || pair.has_other_sums() && carrying().is_some();
        differs.then(|| Difference {
            run: run.id,
            key: key.to_owned(),
            place: place.clone(),
            stake: pair.stake(),
            carrying: carrying(),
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
            // What a late reading changes of a term is taxed once, and does not move between the term's other lines.
            Some(_) if self.has_same_terms() => apart(&self.charged()) != apart(&self.due()),
            Some(_) => gross(&self.charged()) != gross(&self.due()),
        }
    }

    /// Whether the statement has the same lines then and now, but for what its meters counted.
    fn has_same_terms(&self) -> bool {
        let terms = |(charge, tax): (&Charge, Option<TaxRate>)| {
            let amount = charge.item.difference().is_none().then_some(charge.amount);
            let price = charge.term.is_none().then_some(charge.price);
            (charge.item, charge.name.clone(), charge.days, price, charge.unit.clone(), tax, amount)
        };
        let both = self.issued.as_ref().zip(self.now.as_ref());
        both.is_some_and(|(issued, now)| issued.taxed_charges().map(terms).eq(now.taxed_charges().map(terms)))
    }

    /// Returns the issued and the carried lines for the days and the charge of `due`.
    fn charged_for(&self, due: &Charge) -> Vec<&Charge> {
        let lines = self.charged().into_iter().map(|(charge, _)| charge);
        lines.filter(|it| it.days == due.days && it.name == due.name && it.item.amended() == due.item).collect()
    }

    /// Returns what `due` adds to its term beyond the lines so far; `None` if that is nothing.
    fn missing_sums(&self, due: &Charge) -> Option<Sums> {
        let missing = Sums::of_line(due)?.plus(Sums::of_lines(self.charged_for(due)).negated());
        (!missing.is_zero()).then_some(missing)
    }

    fn has_other_sums(&self) -> bool {
        self.due().into_iter().any(|(due, _)| self.missing_sums(due).is_some())
    }

    fn stake(&self) -> Option<Money> {
        let is_known = self.now.as_ref().is_none_or(|now| now.problems.is_empty());
        let currency = self.currency().filter(|_| is_known)?;
        Some(Money::new(gross(&self.due()) - gross(&self.charged()), currency))
    }

    /// Takes back what was carried, if the statement itself is right or has no days. A correction of the statement could not: it leaves that in place.
    fn reversals(&self) -> Option<Carrying> {
        let issued = self.issued.iter().flat_map(Statement::taxed_charges);
        let amounts = |(charge, tax): (&Charge, Option<TaxRate>)| {
            (charge.item, charge.days, charge.amount, tax, charge.term.as_ref().map(|term| term.own.clone()))
        };
        issued.map(amounts).eq(self.due().into_iter().map(amounts)).then_some(())?;
        let mut all = Vec::<Charge>::new();
        for (_, carried) in &self.carried {
            let is_alike = |it: &&mut Charge| {
                let has_same_price = it.price == carried.price || it.term.is_some();
                it.item == carried.item && it.name == carried.name && it.days == carried.days && has_same_price
            };
            let reversal = carried.reversed(coded!(remark::ReadingChanged { run: self.run.id }));
            let Some(alike) = all.iter_mut().find(is_alike) else {
                all.push(reversal);
                continue;
            };
            alike.quantity += reversal.quantity;
            alike.amount += reversal.amount;
            if alike.term.is_some() {
                *alike = alike.clone().with_sums(Sums::of_lines([&*alike, &reversal]));
            }
        }
        all.retain(|reversal| !reversal.amount.is_zero() || !Sums::of_lines([reversal]).is_zero());
        (!all.is_empty()).then_some(Carrying { charges: all, of_terms: Vec::new() })
    }

    /// Returns the lines that carry the difference. `None` unless the home's own meters, and nothing else, have counted another amount
    /// that needs no review.
    fn amendments(&self, tariffs: &Tariffs) -> Option<Carrying> {
        let (issued, now) = self.issued.as_ref().zip(self.now.as_ref())?;
        let is_own = |it: &Statement| it.sharing.is_none() && it.shares.is_empty();
        let is_sound = now.status != Status::Held && now.problems.is_empty() && now.amount.is_some();
        let is_capped = now.charges.iter().any(|charge| is_capped(tariffs, &now.place, charge));
        let is_explained = self.has_other_sums() || apart(&self.charged()).1 == apart(&self.due()).1;
        (is_own(issued) && is_own(now) && !is_capped && is_sound && is_explained && self.has_same_terms())
            .then_some(())?;
        let run = self.run.id;
        let reason = if issued.status == Status::Estimated {
            coded!(remark::EstimateReplaced { run })
        } else {
            coded!(remark::ReadingChanged { run })
        };
        let mut carrying = Carrying::default();
        for due in &now.charges {
            let Some(item) = due.item.difference() else { continue };
            let before = self.charged_for(due);
            let quantity = (due.quantity - before.iter().map(|it| it.quantity).sum::<Decimal>()).normalize();
            let amount = due.amount - before.iter().map(|it| it.amount).sum::<Decimal>();
            let line = Charge { item, quantity, amount, remarks: vec![reason.clone()], ..due.clone() };
            if due.term.is_some() {
                carrying.of_terms.extend(self.missing_sums(due).map(|sums| line.with_sums(sums)));
            } else if !amount.is_zero() {
                carrying.charges.push(line);
            }
        }
        Some(carrying)
    }
}

/// Whether a cap has `charge` in its sum, or may have the later lines of its term.
fn is_capped(tariffs: &Tariffs, place: &Place, charge: &Charge) -> bool {
    let has_cap = |day: Date| tariffs.on(place, day).is_some_and(|tariff| tariff.cap.is_some());
    let mut later_days = tariffs.dates(place).filter(|day| charge.term.is_some() && charge.days.from < *day);
    has_cap(charge.days.from) || later_days.any(has_cap)
}

/// Returns the sum of the ordinary `charges` with their tax, and that of the charges for a whole term without it.
fn apart(charges: &[(&Charge, Option<TaxRate>)]) -> (Decimal, Decimal) {
    let (of_terms, ordinary): (Vec<_>, Vec<_>) = charges.iter().copied().partition(|(charge, _)| charge.term.is_some());
    (gross(&ordinary), of_terms.iter().map(|(charge, _)| charge.amount).sum())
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
        let reversed = |(carrier, charge): (&Issued, &Charge)| {
            charge.reversed(coded!(remark::BilledInOtherRun { run: carrier.run }))
        };
        let charges = carried(carriers, &self.key, period, &self.left_out).into_iter().map(reversed).collect();
        self.add_carried(tariffs, Carrying { charges, of_terms: Vec::new() }, None);
    }

    /// Adds the lines of `carrying`. With its `issued` statements, the charges for a whole term are settled again.
    fn add_carried(&mut self, tariffs: &Tariffs, carrying: Carrying, issued: Option<IssuedTerms<'_>>) {
        let Some(Money { currency, .. }) = self.amount.clone().filter(|_| carrying != Carrying::default()) else {
            return;
        };
        let Carrying { mut charges, mut of_terms } = carrying;
        let amends_a_term = charges.iter().chain(&of_terms).any(|line| line.term.is_some());
        charges.sort_by_key(|charge| charge.days);
        of_terms.sort_by_key(|charge| charge.days);
        self.charges
            .extend(charges.into_iter().map(|charge| Charge { amount: money(charge.amount, &currency), ..charge }));
        if let Some(issued) = issued.filter(|_| amends_a_term) {
            let own = issued.statements.iter().filter(|other| other.statement.key == self.key);
            let lines = Vec::from_iter(own.flat_map(|other| &other.statement.charges));
            let later_prices = IssuedPrices::after(issued.later_prices, &self.key, self.period);
            let ledger = TermLedger { tariffs, place: &self.place, issued: &lines, later_prices: &later_prices };
            self.problems.extend(ledger.amend(&mut self.charges, of_terms).err());
        }
        self.taxes = taxes(tariffs, &self.place, &self.charges, &currency);
        self.amount = Some(Money::new(self.charges.iter().map(|charge| charge.amount).sum(), &currency));
    }

    /// Returns it without the charges of its own days.
    #[must_use]
    pub fn with_only_carried_lines(&self) -> Self {
        let charges = self.charges.iter().filter(|charge| charge.item.is_difference()).cloned().collect();
        Self { charges, ..self.clone() }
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
pub fn carry(tariffs: &Tariffs, differences: Vec<Difference>, issued: IssuedTerms<'_>, statements: &mut [Statement]) {
    let mut by_key = BTreeMap::<String, Carrying>::new();
    let mut left = BTreeMap::<u64, Vec<Difference>>::new();
    for difference in differences {
        let currency = difference.stake.as_ref().map(|stake| &stake.currency);
        let can_carry =
            |it: &Statement| it.key == difference.key && it.amount.as_ref().map(|it| &it.currency) == currency;
        match difference.carrying.clone().filter(|_| statements.iter().any(can_carry)) {
            Some(Carrying { charges, of_terms }) => {
                let all = by_key.entry(difference.key).or_default();
                all.charges.extend(charges);
                all.of_terms.extend(of_terms);
            }
            None if difference.is_free() => {}
            None => left.entry(difference.run).or_default().push(difference),
        }
    }
    for statement in statements.iter_mut() {
        statement.add_carried(tariffs, by_key.remove(&statement.key).unwrap_or_default(), Some(issued));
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
        .split(tariffs.dates(&statement.place), |day| tariffs.on(&statement.place, day).is_some())
        .iter()
        .any(|(_, is_priced)| *is_priced);
    let is_owed = is_priced || tariffs.all.is_empty();
    is_owed.then(|| coded!(remark::DaysUnbilled { from: gap.from, to: gap.to, run: other.run }))
}
