//! Charges that only a whole term tells: a bonus or surcharge by a mean temperature, and bands of heat or water.
//!
//! Each line keeps what its days add to the term. Its amount is what all days of the term come to, less what other lines have charged. So
//! the runs of a term add up to what one run would charge.

use jiff::civil::Date;
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use rust_decimal::{Decimal, RoundingStrategy};

use crate::days::Days;
use crate::place::Place;
use crate::price_list::{Basis, ListedCharge, Measure, TemperatureRule};
use crate::slice::Slice;
use crate::statement::{Charge, Statement};
use crate::tariffs::{Tariff, Tariffs, money};
use crate::temperatures::{Temperatures, WeightedSum};
use crate::units::{Counter, Unit, rounded};

/// The greatest possible cooling, K. With more, the volume is wrong.
const COOLING_MAX: i64 = 130;
/// The decimals that a mean is rounded to. A division leaves an error in the last digits, which must not decide how an amount or a limit is
/// rounded.
const EXACT_DECIMALS: u32 = 16;
const SHOWN_DECIMALS: u32 = 2;

#[derive(Debug, Clone, Copy, Default)]
struct Sums {
    /// J, or mL for a charge for water.
    quantity: Decimal,
    heat_charge: Decimal,
    water_m3: Decimal,
    temperatures: Temperatures,
}

impl Sums {
    fn of(charge: &ListedCharge, tariff: &Tariff, slice: &Slice<'_>) -> Self {
        let counted = |counter: Counter| slice.joules.get(&counter).copied().unwrap_or_default();
        let quantity = counted(charge.counter());
        let Some(rule) = charge.temperature_rule() else { return Self { quantity, ..Self::default() } };
        let temperatures = slice.rows_of(Counter::Volume).filter_map(|row| row.temperatures);
        Self {
            quantity,
            heat_charge: tariff.heat_charge(&rule.percent_of, slice.days.from, quantity).unwrap_or_default(),
            water_m3: Unit::M3.amount(counted(Counter::Volume)),
            temperatures: temperatures.fold(Temperatures::default(), Temperatures::plus),
        }
    }

    fn plus(self, other: Self) -> Self {
        Self {
            quantity: self.quantity + other.quantity,
            heat_charge: self.heat_charge + other.heat_charge,
            water_m3: self.water_m3 + other.water_m3,
            temperatures: self.temperatures.plus(other.temperatures),
        }
    }

    fn message(self) -> api::TermSums {
        api::TermSums {
            quantity: self.quantity.normalize().to_string(),
            heat_charge: self.heat_charge.normalize().to_string(),
            water_m3: self.water_m3.normalize().to_string(),
            temperatures: Some(self.temperatures.message()),
        }
    }

    fn of_line(line: &Charge) -> Option<Self> {
        let own = line.term.as_ref()?.own.as_ref()?;
        Some(Self {
            quantity: own.quantity.parse().ok()?,
            heat_charge: own.heat_charge.parse().ok()?,
            water_m3: own.water_m3.parse().ok()?,
            temperatures: Temperatures::read(own.temperatures.as_ref()?)?,
        })
    }
}

/// What a term comes to.
#[derive(Debug, Default)]
struct Due {
    /// The amount, not rounded.
    amount: Decimal,
    price: Decimal,
    band_amount: Option<Decimal>,
    /// The message, with the figures of a temperature.
    message: api::TermCharge,
}

fn shown(number: Decimal) -> String {
    rounded(number, SHOWN_DECIMALS).normalize().to_string()
}

/// Returns what `sums` come to in the term of `day`.
fn due(charge: &ListedCharge, sums: Sums, day: Date) -> Result<Due, Message> {
    if let Some(rule) = charge.temperature_rule() {
        let month = day.strftime("%Y-%m");
        return due_by_temperature(rule, sums, day)
            .ok_or_else(|| coded!(remark::ReferenceMissing { charge: charge.name, month }));
    }
    let quantity = charge.metered_unit().unwrap_or(Unit::KWH).amount(sums.quantity);
    let band = charge.band(quantity);
    let band_amount = Some(band.amount).filter(|amount| !amount.is_zero());
    Ok(Due { amount: band.amount + quantity * band.price, price: band.price, band_amount, ..Due::default() })
}

/// Returns the bonus or the surcharge for `sums`; `None` for a month that has no reference.
fn due_by_temperature(rule: &TemperatureRule, sums: Sums, day: Date) -> Option<Due> {
    let heat = rule.unit.amount(sums.quantity);
    let exact = |number: Decimal| rounded(number, EXACT_DECIMALS);
    let mean_return = sums.temperatures.back.mean().map(exact);
    let supply = sums.temperatures.supply.mean().map(exact).filter(|_| rule.needs_supply());
    let (measure, figure) = match rule.measure {
        Measure::Return => ("return", mean_return),
        Measure::Cooling(constant) => {
            let cooling = (heat * constant).checked_div(sums.water_m3);
            ("cooling", cooling.map(exact).filter(|cooling| *cooling <= COOLING_MAX.into()))
        }
    };
    let mut due =
        Due { message: api::TermCharge { measure: measure.to_owned(), ..Default::default() }, ..Due::default() };
    let Some(figure) = figure.filter(|_| supply.is_some() || !rule.needs_supply()) else { return Some(due) };
    let reference = rule.reference.on(day, supply)?;
    due.message.figure = shown(figure);
    due.message.reference = shown(reference);
    due.message.supply = supply.map(shown).unwrap_or_default();
    if let Some(verdict) = rule.judge(figure, reference, mean_return) {
        due.amount = verdict.amount(heat, sums.heat_charge);
        due.price = verdict.side.rate;
        due.message.degrees = shown(verdict.degrees);
        due.message.is_limited = verdict.is_limited();
        due.message.heat_charge = if verdict.side.is_percent { shown(sums.heat_charge) } else { String::new() };
    }
    Some(due)
}

/// The statement of one account for one home, while it is being calculated.
#[derive(Debug, Clone, Copy)]
pub(crate) struct TermLedger<'a> {
    pub tariffs: &'a Tariffs,
    /// All its slices.
    pub slices: &'a [Slice<'a>],
    /// Its statements in other runs.
    pub issued: &'a [&'a Statement],
}

impl TermLedger<'_> {
    /// Returns the lines for `slices`, which have `tariff`. `earlier` are the statement's lines before them.
    pub fn lines(
        self,
        tariff: &Tariff,
        slices: &[Slice<'_>],
        earlier: &[Charge],
        problems: &mut Vec<Message>,
    ) -> Vec<Charge> {
        let mut lines = Vec::new();
        for charge in tariff.charges.iter().filter(|charge| charge.is_by_term()) {
            let counts =
                |slice: &&Slice<'_>| charge.applies_on(slice.days.from) && slice.joules.contains_key(&charge.counter());
            let counted = Vec::from_iter(slices.iter().filter(counts));
            for of_term in counted.chunk_by(|one, next| charge.season(one.days.from) == charge.season(next.days.from)) {
                let Some(days) = of_term.iter().map(|slice| slice.days).reduce(Days::spanning) else { continue };
                let own = of_term.iter().map(|slice| Sums::of(charge, tariff, slice)).fold(Sums::default(), Sums::plus);
                match self.settle(charge, charge.line(tariff, days), own, earlier) {
                    Ok(line) => lines.push(line),
                    Err(problem) => problems.push(problem),
                }
            }
        }
        lines
    }

    fn listed(&self, place: &Place, day: Date, line: &Charge) -> Option<&ListedCharge> {
        let is_it =
            |charge: &&ListedCharge| charge.is_by_term() && charge.name == line.name && charge.item() == line.item;
        self.tariffs.on(place, day)?.charges.iter().find(is_it)
    }

    fn settle(self, charge: &ListedCharge, line: Charge, own: Sums, earlier: &[Charge]) -> Result<Charge, Message> {
        let Some(first) = self.slices.first() else { return Ok(line) };
        let currency =
            self.tariffs.on(first.place, line.days.from).map_or("", |tariff| tariff.message.currency.as_str());
        let term = charge.cycle.around(line.days.from);
        // Only the statement's last line of the term answers for later runs. So each tariff's days have the amount, and the tax, that they
        // would have in a run of their own.
        let is_continued = |slice: &Slice<'_>| {
            let is_later = line.days.to <= slice.days.from && slice.days.from < term.to;
            is_later
                && self.listed(slice.place, slice.days.from, &line).is_some_and(|it| it.applies_on(slice.days.from))
        };
        let until = if self.slices.iter().any(is_continued) { line.days.from } else { term.to };
        let is_of_term = |other: &&Charge| {
            other.term.is_some()
                && other.name == line.name
                && other.item == line.item
                && (term.from..until).contains(&other.days.from)
        };
        let others = self.issued.iter().flat_map(|statement| &statement.charges).chain(earlier);
        let others = Vec::from_iter(others.filter(is_of_term));
        let sums = others.iter().filter_map(|other| Sums::of_line(other)).fold(own, Sums::plus);
        let days = others.iter().map(|other| other.days).fold(line.days, Days::spanning);
        let last_begin = others.iter().map(|other| other.days.from).fold(line.days.from, Date::max);
        let due = due(self.listed(first.place, last_begin, &line).unwrap_or(charge), sums, line.days.from)?;
        let amount = rounded_due(charge, due.amount, currency);
        let billed: Decimal = others.iter().map(|other| other.amount).sum();
        let unit = charge.metered_unit().unwrap_or(Unit::KWH);
        let term = api::TermCharge {
            from: days.from.to_string(),
            to: days.to.to_string(),
            due: amount.to_string(),
            billed: money(billed, currency).to_string(),
            quantity: unit.amount(sums.quantity).to_string(),
            own: Some(own.message()),
            ..due.message
        };
        Ok(Charge {
            quantity: unit.amount(own.quantity),
            price: due.price,
            band_amount: due.band_amount,
            amount: money(amount - billed, currency),
            term: Some(Box::new(term)),
            ..line
        })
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

/// A day on which a meter takes more water than its heat needs. Coolings are K.
#[derive(Debug, Clone, Copy)]
pub struct PoorCooling {
    pub cooling: Decimal,
    pub target: Decimal,
    pub excess_m3: Decimal,
}

impl Tariffs {
    /// What that day costs the customer more than one at its target, before tax. `None` unless the tariff charges for water or temperatures.
    pub fn cost_of_poor_cooling(&self, place: &Place, day: Date, poor: PoorCooling) -> Option<Decimal> {
        let tariff = self.on(place, day).filter(|tariff| tariff.needs_water())?;
        let lost = Some(poor.target - poor.cooling).filter(|lost| *lost > Decimal::ZERO)?;
        let water_m3 = poor.excess_m3 * poor.target / lost;
        let joules = water_m3 * poor.cooling * Decimal::from(4_186_800);
        let cost = |charge: &ListedCharge| match &charge.basis {
            Basis::Water => Some(poor.excess_m3 * charge.bands.first()?.price),
            Basis::Temperature(rule) => {
                let heat_charge = tariff.heat_charge(&rule.percent_of, day, joules).unwrap_or_default();
                let sums =
                    |water_m3: Decimal, temperatures| Sums { quantity: joules, heat_charge, water_m3, temperatures };
                let amount = |sums: Sums| due_by_temperature(rule, sums, day).map(|due| due.amount);
                // A finding does not know the supply: the return at its target is taken to be the rule's reference.
                let supply = Decimal::from(70);
                let at_target = if rule.measure == Measure::Return {
                    rule.reference.on(day, Some(supply))?
                } else {
                    supply - poor.target
                };
                let means = |back: Decimal| Temperatures {
                    supply: WeightedSum { m3: Decimal::ONE, sum: supply },
                    back: WeightedSum { m3: Decimal::ONE, sum: back },
                    ..Temperatures::default()
                };
                Some(
                    amount(sums(water_m3, means(at_target + lost)))?
                        - amount(sums(water_m3 - poor.excess_m3, means(at_target)))?,
                )
            }
            _ => None,
        };
        let costs = tariff.charges.iter().filter(|charge| charge.applies_on(day)).filter_map(cost);
        Some(money(costs.sum(), &tariff.message.currency))
    }
}
