//! Charges that only a whole term tells: a bonus or surcharge by a mean temperature, and bands of heat or water.
//!
//! The term's quantity chooses the band, and its mean gives the degrees. Each day's heat keeps the price of its own tariff. `term_ledger`
//! divides the result among the lines of statements.

use api_messages::admin as api;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::days::Days;
use crate::place::Place;
use crate::price_list::{Basis, ListedCharge, Measure, TemperatureRule};
use crate::slice::Slice;
use crate::statement::Charge;
use crate::tariff_choice::Tariffs;
use crate::tariffs::{Tariff, money};
use crate::temperatures::{Temperatures, WeightedSum};
use crate::units::{Counter, Unit, rounded};

/// The greatest possible cooling, K. With more, the volume is wrong.
const COOLING_MAX: i64 = 130;
/// The decimals that a mean is rounded to. A division leaves an error in the last digits, which must not decide how an amount or a limit is
/// rounded.
const EXACT_DECIMALS: u32 = 16;
const SHOWN_DECIMALS: u32 = 2;

/// What some days add to their term.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Sums {
    /// J, or mL for a charge for water.
    pub quantity: Decimal,
    heat_charge: Decimal,
    pub water_m3: Decimal,
    pub temperatures: Temperatures,
}

impl Sums {
    pub fn of(charge: &ListedCharge, tariff: &Tariff, slice: &Slice<'_>) -> Self {
        let counted = |counter: Counter| slice.joules.get(&counter).copied().unwrap_or_default();
        let quantity = slice.portion().counted_for(charge).unwrap_or_default();
        let Some(rule) = charge.temperature_rule() else { return Self { quantity, ..Self::default() } };
        let temperatures = slice.rows_of(Counter::Volume).filter_map(|row| row.temperatures);
        Self {
            quantity,
            heat_charge: tariff.heat_charge(&rule.percent_of, slice.days.from, quantity).unwrap_or_default(),
            water_m3: Unit::M3.amount(counted(Counter::Volume)),
            temperatures: temperatures.fold(Temperatures::default(), Temperatures::plus),
        }
    }

    pub fn plus(self, other: Self) -> Self {
        Self {
            quantity: self.quantity + other.quantity,
            heat_charge: self.heat_charge + other.heat_charge,
            water_m3: self.water_m3 + other.water_m3,
            temperatures: self.temperatures.plus(other.temperatures),
        }
    }

    pub fn negated(self) -> Self {
        Self {
            quantity: -self.quantity,
            heat_charge: -self.heat_charge,
            water_m3: -self.water_m3,
            temperatures: self.temperatures.negated(),
        }
    }

    pub fn is_zero(self) -> bool {
        let Temperatures { supply, back, .. } = self.temperatures;
        let numbers = [self.quantity, self.heat_charge, self.water_m3, supply.m3, supply.sum, back.m3, back.sum];
        numbers.iter().all(Decimal::is_zero)
    }

    /// Adds up the sums of those `lines` that have any.
    pub fn of_lines<'a>(lines: impl IntoIterator<Item = &'a Charge>) -> Self {
        lines.into_iter().filter_map(Self::of_line).fold(Self::default(), Self::plus)
    }

    pub fn message(self) -> api::TermSums {
        api::TermSums {
            quantity: self.quantity.normalize().to_string(),
            heat_charge: self.heat_charge.normalize().to_string(),
            water_m3: self.water_m3.normalize().to_string(),
            temperatures: Some(self.temperatures.message()),
        }
    }

    pub fn of_line(line: &Charge) -> Option<Self> {
        let own = line.term.as_ref()?.own.as_ref()?;
        Some(Self {
            quantity: own.quantity.parse().ok()?,
            heat_charge: own.heat_charge.parse().ok()?,
            water_m3: own.water_m3.parse().ok()?,
            temperatures: Temperatures::read(own.temperatures.as_ref()?)?,
        })
    }
}

/// The days of a term on which a charge has one price.
#[derive(Debug, Clone, Copy)]
pub(crate) struct PricedDays<'a> {
    pub charge: &'a ListedCharge,
    pub days: Days,
    pub sums: Sums,
}

/// What a term, or a part of it, comes to.
#[derive(Debug, Default)]
pub(crate) struct Due {
    /// The amount, not rounded.
    pub amount: Decimal,
    pub price: Decimal,
    pub band_amount: Option<Decimal>,
    pub zone_from: Option<Decimal>,
    /// The message, with the figures of a temperature and the parts.
    pub message: api::TermCharge,
}

fn shown(number: Decimal) -> String {
    rounded(number, SHOWN_DECIMALS).normalize().to_string()
}

/// Returns what the `parts` of a term come to, with the price and the figures of the last one. They are in the order of time.
pub(crate) fn due(parts: &[PricedDays<'_>]) -> Result<Due, Message> {
    let term = parts.iter().map(|part| part.sums).fold(Sums::default(), Sums::plus);
    let mut whole = Due::default();
    let mut messages = Vec::new();
    for (nth, part) in parts.iter().enumerate() {
        let is_last = nth + 1 == parts.len();
        let share = part.sums.quantity.checked_div(term.quantity).unwrap_or(Decimal::from(u8::from(is_last)));
        let due = part.due(term, share)?;
        messages.push(part.message(&due));
        whole = Due { amount: whole.amount + due.amount, ..due };
    }
    if messages.len() > 1 {
        whole.message.parts = messages;
    }
    Ok(whole)
}

impl PricedDays<'_> {
    fn unit(&self) -> Unit {
        self.charge.metered_unit().unwrap_or(Unit::KWH)
    }

    /// Returns what these days come to. They have a `share` of the quantity of their `term`, and so of its band's amount.
    fn due(&self, term: Sums, share: Decimal) -> Result<Due, Message> {
        let Self { charge, days, sums } = *self;
        if let Some(rule) = charge.temperature_rule() {
            let month = days.from.strftime("%Y-%m");
            return due_by_temperature(rule, term, sums, days.from)
                .ok_or_else(|| coded!(remark::ReferenceMissing { charge: charge.name, month }));
        }
        let band = charge.band(self.unit().amount(term.quantity));
        let of_band = rounded(band.offset() * share, EXACT_DECIMALS).normalize();
        Ok(Due {
            amount: of_band + self.unit().amount(sums.quantity) * band.price,
            price: band.price,
            band_amount: Some(of_band).filter(|amount| !amount.is_zero()),
            zone_from: Some(band.from).filter(|from| !from.is_zero() && share == Decimal::ONE),
            ..Due::default()
        })
    }

    fn message(&self, due: &Due) -> api::TermPart {
        api::TermPart {
            from: self.days.from.to_string(),
            to: self.days.to.to_string(),
            quantity: self.unit().amount(self.sums.quantity).to_string(),
            unit: self.unit().name().to_owned(),
            price: due.price.to_string(),
            band_amount: due.band_amount.map(shown).unwrap_or_default(),
            degrees: due.message.degrees.clone(),
            heat_charge: due.message.heat_charge.clone(),
            is_limited: due.message.is_limited,
        }
    }
}

/// Returns the bonus or the surcharge for `own`, by the means of its `term`; `None` for a month that has no reference.
fn due_by_temperature(rule: &TemperatureRule, term: Sums, own: Sums, day: Date) -> Option<Due> {
    let heat = rule.unit.amount(term.quantity);
    let exact = |number: Decimal| rounded(number, EXACT_DECIMALS);
    let mean_return = term.temperatures.back.mean().map(exact);
    let supply = term.temperatures.supply.mean().map(exact).filter(|_| rule.needs_supply());
    let (measure, figure) = match rule.measure {
        Measure::Return => ("return", mean_return),
        Measure::Cooling(constant) => {
            let cooling = (heat * constant).checked_div(term.water_m3);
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
    if let Some(adjustment) = rule.judge(figure, reference, mean_return) {
        due.amount = adjustment.amount(rule.unit.amount(own.quantity), own.heat_charge);
        due.price = adjustment.side.rate;
        due.message.degrees = shown(adjustment.degrees);
        due.message.is_limited = adjustment.is_limited();
        due.message.heat_charge = if adjustment.side.is_percent { shown(own.heat_charge) } else { String::new() };
    }
    Some(due)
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
                let amount = |sums: Sums| due_by_temperature(rule, sums, sums, day).map(|due| due.amount);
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
