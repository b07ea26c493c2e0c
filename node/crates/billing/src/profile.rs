//! The facts and the information that hold for a place on a day: its own, or else its building's, or else its tariff's.

use jiff::civil::Date;
use rust_decimal::Decimal;

use crate::facts::{CO2_KG_PER_KWH, CO2_PRICE, DISTRICT_HEAT, HEATED_BY};
use crate::households::{Household, Households};
use crate::place::{BUILDING, Place};
use crate::tariffs::Tariff;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Profile<'a> {
    pub own: Option<&'a Household>,
    pub building: Option<&'a Household>,
    pub tariff: &'a Tariff,
    pub day: Date,
}

impl<'a> Profile<'a> {
    pub fn new(households: &'a Households, place: &Place, tariff: &'a Tariff, day: Date) -> Self {
        Self { own: households.get(place), building: households.get(&place.top(BUILDING)), tariff, day }
    }

    pub fn text(self, name: &str) -> Option<&'a str> {
        let entered = [self.own, self.building].into_iter().flatten().find_map(|it| it.fact(name, self.day));
        entered.or_else(|| self.tariff.information.get(name).map(String::as_str))
    }

    pub fn number(self, name: &str) -> Option<Decimal> {
        self.text(name)?.parse().ok()
    }

    /// What heats the building, unless it buys its heat or has not said.
    pub fn boiler(self) -> Option<&'a str> {
        self.text(HEATED_BY).filter(|source| *source != DISTRICT_HEAT)
    }

    /// The kg of so many kWh, and their cost before tax, by the factor and the price that are given.
    pub fn co2_of(self, kwh: Decimal) -> Option<[Decimal; 2]> {
        let kg = kwh * self.number(CO2_KG_PER_KWH)?;
        Some([kg, kg * self.number(CO2_PRICE)? / Decimal::ONE_THOUSAND])
    }

    pub fn with_tax(self, net: Decimal) -> Decimal {
        net + self.tariff.tax.map_or(Decimal::ZERO, |tax| net * tax.percent / Decimal::ONE_HUNDRED)
    }
}
