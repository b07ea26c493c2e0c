//! Dated prices, and which of them apply to a place.

use std::collections::HashMap;

use jiff::ToSpan as _;
use jiff::civil::Date;
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use protocol::labels::Selector;
use rust_decimal::Decimal;

use crate::days::Days;
use crate::households::Household;
use crate::input;
use crate::place::{BUILDING, Place, UNIT};
use crate::rules::{Rules, completed};
use crate::units::{Counter, Unit, rounded};

const PRICE_MAX: u64 = 100_000_000;
const PRICE_DECIMALS: u32 = 8;
const TAX_DECIMALS: u32 = 4;
/// The currencies of ISO 4217 whose smallest unit is not a hundredth.
const WITHOUT_DECIMALS: &str = "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF";
const WITH_THREE_DECIMALS: &str = "BHD IQD JOD KWD LYD OMR TND";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Per {
    Month,
    Year,
    Term,
}
const PERS: [(&str, Per); 3] = [("month", Per::Month), ("year", Per::Year), ("term", Per::Term)];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Allocation {
    None,
    Meters,
    Area,
}
const ALLOCATIONS: [(&str, Allocation); 3] =
    [("", Allocation::None), ("meters", Allocation::Meters), ("area", Allocation::Area)];

#[derive(Debug, Clone, PartialEq)]
pub struct Tariff {
    /// As it is stored and shown.
    pub message: api::Tariff,
    pub days: Days,
    pub selector: Selector,
    pub(crate) per: Per,
    pub(crate) fixed: Option<Decimal>,
    pub(crate) area_price: Option<Decimal>,
    pub(crate) heat_price: Option<Decimal>,
    pub(crate) cooling_price: Option<Decimal>,
    pub(crate) cap: Option<Decimal>,
    pub(crate) unit: Unit,
    pub(crate) allocation: Allocation,
    /// If it shares the costs of whole buildings.
    pub(crate) rules: Option<Rules>,
    pub tax: Option<TaxRate>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TaxRate {
    pub percent: Decimal,
    /// The prices have it already.
    pub is_included: bool,
}

/// A number of months, years or terms. A fraction, so that a price is divided last.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Periods {
    numerator: i64,
    denominator: i64,
}

impl Periods {
    pub(crate) fn times(self, price: Decimal) -> Decimal {
        price * Decimal::from(self.numerator) / Decimal::from(self.denominator)
    }

    fn plus(self, part: i32, whole: i32) -> Self {
        let (part, whole) = if part == whole { (1, 1) } else { (i64::from(part), i64::from(whole)) };
        Self { numerator: self.numerator * whole + part * self.denominator, denominator: self.denominator * whole }
    }
}

impl Tariff {
    pub fn parse(given: &api::Tariff) -> Result<Self, Message> {
        let name = input::text("name", &given.name)?;
        if name.is_empty() {
            return Err(coded!(error::BillingFieldMissing { field: "name" }));
        }
        let to = input::optional_day("to", &given.to)?;
        let days = Days::new(input::day("from", &given.from)?, to.unwrap_or(Date::MAX))?;
        let selector = Place::selector(&given.selector)?;
        let currency = input::currency(&given.currency)?;
        let per = input::choice("per", &given.per, &PERS)?;
        if per == Per::Term && to.is_none() {
            return Err(coded!(error::TariffTermOpen));
        }
        let price = |field, text: &str| {
            (!text.is_empty()).then(|| input::decimal(field, text, PRICE_MAX, PRICE_DECIMALS)).transpose()
        };
        let unit = Unit::named(&given.unit, Counter::Energy)?;
        let rules = sharing_rules(given)?;
        Ok(Self {
            fixed: price("fixed", &given.fixed)?,
            area_price: price("area price", &given.area_price)?,
            heat_price: price("heat price", &given.heat_price)?,
            cooling_price: price("cooling price", &given.cooling_price)?,
            cap: price("cap", &given.cap)?,
            allocation: input::choice("allocation", &given.allocation, &ALLOCATIONS)?,
            rules: rules.as_ref().map(Rules::parse).transpose()?,
            tax: tax_rate(given)?,
            message: api::Tariff {
                rules: rules.unwrap_or_default(),
                preset: given.preset.to_ascii_lowercase(),
                name,
                currency,
                selector: selector.to_string(),
                per: PERS.iter().filter(|(_, other)| *other == per).map(|(name, _)| *name).collect(),
                unit: unit.name().to_owned(),
                allocation: given.allocation.to_ascii_lowercase(),
                homes: None,
                changes: Vec::new(),
                ..given.clone()
            },
            days,
            selector,
            per,
            unit,
        })
    }

    pub const fn shares_costs(&self) -> bool {
        self.rules.is_some()
    }

    pub(crate) fn name(&self) -> &str {
        &self.message.name
    }

    /// The month, year or term that `day` is in, as far as this tariff covers it.
    pub(crate) fn term_of(&self, day: Date) -> Days {
        let (from, to) = match self.per {
            Per::Month => (day.first_of_month(), day.first_of_month().saturating_add(1.month())),
            Per::Year => (day.first_of_year(), day.first_of_year().saturating_add(1.year())),
            Per::Term => return self.days,
        };
        Days { from: from.max(self.days.from), to: to.min(self.days.to) }
    }

    /// Each day counts as its share of its own month or year.
    pub(crate) fn periods(&self, days: Days) -> Periods {
        let none = Periods { numerator: 0, denominator: 1 };
        let (first, step) = match self.per {
            Per::Month => (days.from.first_of_month(), 1.month()),
            Per::Year => (days.from.first_of_year(), 1.year()),
            Per::Term => return none.plus(days.count(), self.days.count()),
        };
        days.cut(first.series(step).take_while(|day| *day < days.to)).into_iter().fold(none, |periods, part| {
            let whole =
                if self.per == Per::Month { part.from.days_in_month().into() } else { part.from.days_in_year() };
            periods.plus(part.count(), whole.into())
        })
    }
}

fn tax_rate(given: &api::Tariff) -> Result<Option<TaxRate>, Message> {
    match (given.tax_percent.as_str(), given.is_tax_included) {
        ("", false) => Ok(None),
        ("", true) => Err(coded!(error::BillingFieldMissing { field: "tax" })),
        (text, is_included) => {
            Ok(Some(TaxRate { percent: input::decimal("tax", text, 100, TAX_DECIMALS)?, is_included }))
        }
    }
}

/// `None` for a tariff that does not share costs.
fn sharing_rules(given: &api::Tariff) -> Result<Option<HashMap<String, String>>, Message> {
    if given.preset.is_empty() && given.rules.is_empty() {
        return Ok(None);
    }
    let others = [("allocation", &given.allocation), ("cap", &given.cap), ("cooling price", &given.cooling_price)];
    if let Some((field, _)) = others.into_iter().find(|(_, value)| !value.is_empty()) {
        return Err(coded!(error::SharingExcludes { field }));
    }
    completed(&given.preset, &given.rules).map(Some)
}

/// Rounded to the smallest unit of `currency`, with all its decimals.
pub fn money(amount: Decimal, currency: &str) -> Decimal {
    let is_among = |list: &str| list.split(' ').any(|other| other == currency);
    let decimals = if is_among(WITHOUT_DECIMALS) { 0 } else { 2 + u32::from(is_among(WITH_THREE_DECIMALS)) };
    let mut money = rounded(amount, decimals).normalize();
    money.rescale(decimals);
    money
}

/// As a person has typed it.
pub(crate) fn parse_money(text: &str, currency: &str) -> Result<Decimal, Message> {
    Ok(money(input::signed(text, money(Decimal::ZERO, currency).scale())?, currency))
}

/// In the order in which they were set.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Tariffs(pub Vec<Tariff>);

impl Tariffs {
    fn position(&self, place: &Place, day: Date) -> Option<usize> {
        let fitting = self
            .0
            .iter()
            .enumerate()
            .filter(|(_, tariff)| tariff.days.contains(day) && place.is_selected_by(&tariff.selector));
        fitting
            .max_by_key(|(_, tariff)| (tariff.selector.terms().count(), tariff.days.from))
            .map(|(position, _)| position)
    }

    pub(crate) fn on(&self, place: &Place, day: Date) -> Option<&Tariff> {
        self.0.get(self.position(place, day)?)
    }

    /// Whether the costs of the building at `place` are shared on `day`.
    pub fn share_costs(&self, place: &Place, day: Date) -> bool {
        self.on(place, day).is_some_and(Tariff::shares_costs)
    }

    /// How much heating `days` stand for, by the rules that `place` has on `day`.
    pub fn season(&self, place: &Place, day: Date, days: Days) -> Decimal {
        let rules = self.on(place, day).and_then(|tariff| tariff.rules.as_ref());
        rules.map_or(days.count().into(), |rules| rules.season(days))
    }

    /// What so many joules cost at a place on a day, with the currency. `None` where heat has no price.
    pub fn heat_cost(&self, place: &Place, day: Date, joules: i64) -> Option<(Decimal, &str)> {
        let tariff = self.on(place, day)?;
        let (amount, currency) =
            (tariff.unit.amount(joules).checked_mul(tariff.heat_price?)?, &tariff.message.currency);
        Some((money(amount, currency), currency))
    }

    /// Whether a cap makes the charges of `period` depend on those of a run for `other`.
    pub fn share_a_cap(&self, period: Days, other: Days) -> bool {
        let overlaps = |one: Days, other: Days| one.from < other.to && other.from < one.to;
        let mut capped = self.0.iter().filter(|tariff| tariff.cap.is_some() && overlaps(tariff.days, period));
        !overlaps(period, other)
            && capped.any(|tariff| overlaps(tariff.term_of(period.from.max(tariff.days.from)), other))
    }

    pub(crate) fn dates(&self) -> impl Iterator<Item = Date> {
        self.0.iter().flat_map(|tariff| [tariff.days.from, tariff.days.to])
    }

    /// `period`, cut where something changes that the charges of a place depend on: its account, its area, its tariff, or the one by
    /// which its building's meter is shared. Consumption is calculated for each of these parts.
    pub fn slices(&self, period: Days, place: &Place, household: Option<&Household>) -> Vec<Days> {
        let dates = || {
            self.dates()
                .chain(household.into_iter().flat_map(Household::dates))
                .filter(|day| period.from < *day && *day < period.to)
        };
        if dates().next().is_none() {
            return vec![period];
        }
        let places = [place.clone(), place.top(UNIT), place.top(BUILDING)];
        let terms = |day| {
            let tenancy =
                household.map(|household| (household.on(day).map(|tenancy| &tenancy.account), household.area_on(day)));
            let positions @ [own, _, of_building] = places.each_ref().map(|place| self.position(place, day));
            // A building's new price changes no share, and a cut would turn a year's reading into two estimates.
            let shared = own.filter(|_| own == of_building && place.is_home()).and_then(|own| self.0.get(own));
            (tenancy, shared.and_then(|tariff| tariff.rules.as_ref()).ok_or(positions))
        };
        period.split(dates(), terms).into_iter().map(|(days, _)| days).collect()
    }
}
