//! The lines of the charges for a whole term, in all statements of one account and home.
//!
//! Each line keeps what its days add to the term. Its amount is what all days of the term come to, less what other lines have charged. So
//! the runs of a term add up to what one run would charge. A line that carries a late reading keeps what that reading adds.

use api_messages::admin as api;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::{Decimal, RoundingStrategy};

use crate::days::Days;
use crate::households::Household;
use crate::later_prices::IssuedPrices;
use crate::place::Place;
use crate::price_list::ListedCharge;
use crate::slice::Slice;
use crate::statement::Charge;
use crate::tariff_choice::Tariffs;
use crate::tariffs::{Tariff, money};
use crate::temperatures::{COVERAGE_MIN_PERCENT, NeededMeans};
use crate::term_charges::{PricedDays, Sums, due};
use crate::units::Unit;

#[derive(Debug, Clone, Copy)]
pub(crate) struct TermLedger<'a> {
    pub tariffs: &'a Tariffs,
    pub place: &'a Place,
    /// The lines of its statements in other runs.
    pub issued: &'a [&'a Charge],
    /// The prices at which those of later days were issued.
    pub later_prices: &'a [&'a IssuedPrices],
}

impl Charge {
    /// Returns it as a line for a whole term that adds `sums`, and has no amount yet.
    pub(crate) fn with_sums(self, sums: Sums) -> Self {
        Self { term: Some(Box::new(api::TermCharge { own: Some(sums.message()), ..Default::default() })), ..self }
    }

    /// Returns the line that takes it back.
    pub(crate) fn reversed(&self, remark: Message) -> Self {
        let line = Self { quantity: -self.quantity, amount: -self.amount, remarks: vec![remark], ..self.clone() };
        match Sums::of_line(self) {
            Some(sums) => line.with_sums(sums.negated()),
            None => line,
        }
    }

    /// Returns its charge for a whole term in `tariff`.
    pub(crate) fn term_charge_in<'t>(&self, tariff: &'t Tariff) -> Option<&'t ListedCharge> {
        let is_it = |charge: &&ListedCharge| {
            charge.is_by_term() && charge.name == self.name && charge.item() == self.item.amended()
        };
        tariff.charges.iter().find(is_it)
    }

    /// Whether it is a line of the same charge for a whole term as `line`, with days in `term`.
    fn adds_to(&self, line: &Self, term: Days) -> bool {
        let is_same_charge = self.name == line.name && self.item.amended() == line.item.amended();
        self.term.is_some() && is_same_charge && term.contains(self.days.from)
    }
}

impl<'a> TermLedger<'a> {
    /// Returns the lines for `slices`, which have `tariff`. `all` are the slices of the statement, and `earlier` its lines before these.
    pub fn lines(
        self,
        tariff: &Tariff,
        slices: &[Slice<'_>],
        all: &[Slice<'_>],
        earlier: &[Charge],
        problems: &mut Vec<Message>,
    ) -> Vec<Charge> {
        let mut lines = Vec::new();
        for charge in tariff.charges.iter().filter(|charge| charge.is_by_term()) {
            let counts = |slice: &&Slice<'_>| {
                charge.applies_on(slice.days.from) && slice.portion().counted_for(charge).is_some()
            };
            let counted = Vec::from_iter(slices.iter().filter(counts));
            for of_term in counted.chunk_by(|one, next| charge.season(one.days.from) == charge.season(next.days.from)) {
                let Some(days) = of_term.iter().map(|slice| slice.days).reduce(Days::spanning) else { continue };
                let own = of_term.iter().map(|slice| Sums::of(charge, tariff, slice)).fold(Sums::default(), Sums::plus);
                let line = charge.line(tariff, days).with_sums(own);
                let term = charge.cycle.around(days.from);
                // Only the statement's last line of the term answers for later runs. So each tariff's days have the amount, and the tax,
                // that they would have in a run of their own.
                let is_later = |day: &Date| (days.to..term.to).contains(day) && self.applies(&line, *day);
                let is_continued = all.iter().any(|slice| is_later(&slice.days.from));
                let counted = if is_continued { Days { to: days.from, ..term } } else { term };
                match self.settle(&line, counted, earlier) {
                    Ok(line) => lines.push(line),
                    Err(problem) => problems.push(problem),
                }
            }
        }
        lines
    }

    /// Adds the `amendments` of issued lines to the `lines` of a statement, and gives them their amounts. The statement's own lines of the
    /// same terms are settled again, also where `lines` already take a carried line back.
    pub fn amend(self, lines: &mut Vec<Charge>, amendments: Vec<Charge>) -> Result<(), Message> {
        for amendment in amendments {
            let Some(term) = self.term_of(&amendment) else { continue };
            let own = lines.iter().filter(|line| !line.item.is_difference() && line.adds_to(&amendment, term));
            let first_own = own.map(|line| line.days.from).filter(|from| amendment.days.from < *from).min();
            let settled = self.settle(&amendment, Days { to: first_own.unwrap_or(term.to), ..term }, &*lines)?;
            lines.push(settled);
        }
        for nth in 0..lines.len() {
            let Some(line) = lines.get(nth).filter(|line| line.term.is_some() && !line.item.is_difference()) else {
                continue;
            };
            let Some(term) = self.term_of(line) else { continue };
            let others = lines.iter().enumerate().filter(|(other, _)| *other != nth).map(|(_, other)| other);
            let mut own = others.clone().filter(|other| !other.item.is_difference() && other.adds_to(line, term));
            let is_continued = own.any(|other| line.days.to <= other.days.from);
            let counted = if is_continued { Days { to: line.days.from, ..term } } else { term };
            let settled = self.settle(line, counted, others)?;
            lines.splice(nth..=nth, [settled]);
        }
        Ok(())
    }

    /// Returns a doubt for each term that `lines` end, if too little of its water has the temperatures that it is charged by.
    pub fn sparse_terms(self, lines: &[Charge], household: Option<&Household>, account: &str) -> Vec<Message> {
        let doubt = |line: &Charge| {
            let rule = self.listed(line, line.days.from)?.temperature_rule()?;
            let needed = NeededMeans { supply: rule.needs_supply(), back: rule.needs_return() };
            let term = self.term_of(line).filter(|_| needed.supply || needed.back)?;
            let rest = Days { from: line.days.to, ..term };
            let changes = rest.month_starts().chain(self.tariffs.dates(self.place)).chain([rest.from]);
            let has_home = |day: Date| household.and_then(|it| it.on(day)).map_or("", |it| &it.account) == account;
            if changes.filter(|day| rest.contains(*day)).any(|day| has_home(day) && self.applies(line, day)) {
                return None;
            }
            let all = self.issued.iter().copied().chain(lines).filter(|other| other.adds_to(line, term));
            let days = all.clone().map(|other| other.days).reduce(Days::spanning)?;
            let sums = Sums::of_lines(all);
            let percent = needed.coverage(sums.temperatures, Unit::M3.value(sums.water_m3)?);
            (percent < COVERAGE_MIN_PERCENT).then(|| {
                coded!(remark::TermTemperaturesSparse {
                    percent,
                    home: self.place.path(),
                    from: days.from,
                    to: days.to,
                    charge: line.name,
                    least: COVERAGE_MIN_PERCENT
                })
            })
        };
        lines.iter().filter(|line| line.term.is_some()).filter_map(doubt).collect()
    }

    /// Returns the charge of `line` in the tariff of `day`.
    fn listed(self, line: &Charge, day: Date) -> Option<&'a ListedCharge> {
        line.term_charge_in(self.tariffs.on(self.place, day)?)
    }

    fn applies(self, line: &Charge, day: Date) -> bool {
        self.listed(line, day).is_some_and(|charge| charge.applies_on(day))
    }

    fn term_of(self, line: &Charge) -> Option<Days> {
        Some(self.listed(line, line.days.from)?.cycle.around(line.days.from))
    }

    /// Gives `line` its amount. The issued lines and those `of_statement` count with it, as far as they begin in the `counted` days.
    fn settle<'l>(
        self,
        line: &Charge,
        counted: Days,
        of_statement: impl IntoIterator<Item = &'l Charge>,
    ) -> Result<Charge, Message> {
        let tariff = self.tariffs.on(self.place, line.days.from);
        let Some((charge, tariff)) = self.listed(line, line.days.from).zip(tariff) else { return Ok(line.clone()) };
        let currency = &tariff.message.currency;
        let mut others = self.issued.to_vec();
        for other in of_statement {
            others.push(other);
        }
        others.retain(|other| other.adds_to(line, counted));
        let all = || others.iter().copied().chain([line]);
        let due = due(&self.by_price(all().collect(), charge))?;
        let amount = rounded_due(charge, due.amount, currency);
        let billed: Decimal = others.iter().map(|other| other.amount).sum();
        let unit = charge.metered_unit().unwrap_or(Unit::KWH);
        let days = all().map(|it| it.days).fold(line.days, Days::spanning);
        let own = Sums::of_lines([line]);
        let term = api::TermCharge {
            from: days.from.to_string(),
            to: days.to.to_string(),
            due: amount.to_string(),
            billed: money(billed, currency).to_string(),
            quantity: unit.amount(Sums::of_lines(all()).quantity).to_string(),
            own: Some(own.message()),
            ..due.message
        };
        Ok(Charge {
            quantity: unit.amount(own.quantity),
            price: due.price,
            band_amount: due.band_amount,
            zone_from: due.zone_from,
            amount: money(amount - billed, currency),
            term: Some(Box::new(term)),
            ..line.clone()
        })
    }

    /// Joins the `lines` of one term that follow one another with the same price. One of a later statement has the price that it was
    /// issued at, and another whose tariff is gone has that of `present`.
    fn by_price(self, mut lines: Vec<&Charge>, present: &'a ListedCharge) -> Vec<PricedDays<'a>> {
        lines.sort_by_key(|line| line.days);
        let mut parts = Vec::<PricedDays<'a>>::new();
        for line in lines {
            let as_issued = self.later_prices.iter().find_map(|prices| prices.charge(self.place, line));
            let charge = as_issued.or_else(|| self.listed(line, line.days.from)).unwrap_or(present);
            let sums = Sums::of_lines([line]);
            match parts.last_mut().filter(|last| last.charge.basis == charge.basis && last.charge.bands == charge.bands)
            {
                Some(last) => {
                    *last = PricedDays { charge, days: last.days.spanning(line.days), sums: last.sums.plus(sums) }
                }
                None => parts.push(PricedDays { charge, days: line.days, sums }),
            }
        }
        parts
    }
}

/// Rounds what a term comes to. Half a cent of a bonus or a surcharge goes to the even cent.
fn rounded_due(charge: &ListedCharge, amount: Decimal, currency: &str) -> Decimal {
    if charge.temperature_rule().is_none() {
        return money(amount, currency);
    }
    let decimals = money(Decimal::ZERO, currency).scale();
    money(amount.round_dp_with_strategy(decimals, RoundingStrategy::MidpointNearestEven), currency)
}
