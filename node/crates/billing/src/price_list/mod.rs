//! The charges of a tariff (docs/reference/price-lists.md).
//!
//! ```text
//!   file: the text --> written: its tables, as typed --> ListedCharge, with a TemperatureRule or a PeakRule
//! ```

mod file;
mod new_prices;
mod syntax;
mod temperature_rule;
#[cfg(test)]
mod tests;
mod written;

pub use file::{read_price_list, write_price_list};
use jiff::civil::Date;
pub(crate) use new_prices::with_charge_prices;
use rust_decimal::Decimal;
pub(crate) use temperature_rule::{Measure, Side, TemperatureRule};
pub(crate) use written::named_charges;

use crate::cycle::Cycle;
use crate::days::Days;
use crate::item::Item;
use crate::units::Unit;

pub(crate) const PRICE_MAX: u64 = 100_000_000;
pub(crate) const PRICE_DECIMALS: u32 = 8;

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct ListedCharge {
    /// Its name; empty for the tariff's four plain prices.
    pub name: String,
    pub basis: Basis,
    /// Its bands, which rise; the last has no bound. A single price is one band. A charge by temperature has none.
    pub bands: Vec<Band>,
    pub cycle: Cycle,
    /// The months of the year in which it applies, from 1; empty for all.
    pub months: Vec<i8>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Basis {
    Time,
    Area,
    Heat(Unit),
    Cooling(Unit),
    /// m3 through the heat meter.
    Water,
    /// m3 of hot tap water.
    HotWater,
    /// kW, as entered or from the highest days.
    Capacity(Option<PeakRule>),
    /// m3/h, as entered.
    FlowCapacity,
    Temperature(Box<TemperatureRule>),
}

/// A band or a zone: a range of quantities, each of which costs `amount` plus `price` for each unit above `from`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Band {
    /// The greatest quantity of the band.
    pub up_to: Option<Decimal>,
    /// 0 in a band. In a zone, the end of the zone before; `amount` then includes all zones below.
    pub from: Decimal,
    pub amount: Decimal,
    pub price: Decimal,
}

impl Band {
    /// Returns what is added to its price times the whole quantity.
    pub fn offset(self) -> Decimal {
        (self.amount - self.from * self.price).normalize()
    }
}

/// How a capacity is calculated: as the mean power of the highest `days` in the `months` before each renewal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PeakRule {
    pub days: usize,
    pub months: i32,
    pub renewal: Cycle,
}

impl ListedCharge {
    pub fn plain(basis: Basis, price: Decimal, cycle: Cycle) -> Self {
        let bands = vec![Band { price, ..Band::default() }];
        Self { name: String::new(), basis, bands, cycle, months: Vec::new() }
    }

    pub const fn item(&self) -> Item {
        match self.basis {
            Basis::Time => Item::Fixed,
            Basis::Area => Item::Area,
            Basis::Heat(_) => Item::Heat,
            Basis::Cooling(_) => Item::Cooling,
            Basis::Water => Item::Water,
            Basis::HotWater => Item::HotWater,
            Basis::Capacity(_) | Basis::FlowCapacity => Item::Capacity,
            Basis::Temperature(_) => Item::Temperature,
        }
    }

    /// Returns the unit of what a meter counts for it.
    pub fn metered_unit(&self) -> Option<Unit> {
        match &self.basis {
            Basis::Heat(unit) | Basis::Cooling(unit) => Some(*unit),
            Basis::Water | Basis::HotWater => Some(Unit::M3),
            Basis::Temperature(rule) => Some(rule.unit),
            Basis::Time | Basis::Area | Basis::Capacity(_) | Basis::FlowCapacity => None,
        }
    }

    /// Whether it is not in proportion to what is counted, so that only its whole term tells the amount.
    pub fn is_by_term(&self) -> bool {
        self.metered_unit().is_some() && self.price().is_none()
    }

    /// Returns its single price; `None` if it has bands.
    pub fn price(&self) -> Option<Decimal> {
        match self.bands.as_slice() {
            [only] if only.amount.is_zero() => Some(only.price),
            _ => None,
        }
    }

    pub fn band(&self, quantity: Decimal) -> Band {
        self.bands.iter().copied().find(|band| band.up_to.is_none_or(|most| quantity <= most)).unwrap_or_default()
    }

    pub fn applies_on(&self, day: Date) -> bool {
        self.months.is_empty() || self.months.contains(&day.month())
    }

    /// Returns the term for which it counts the use of `day`, if it does. Rows are cut where this changes.
    pub fn season(&self, day: Date) -> Option<Days> {
        let counts = self.metered_unit().is_some() && self.applies_on(day);
        counts.then(|| if self.is_by_term() { self.cycle.around(day) } else { self.cycle.term })
    }

    pub fn has_seasons(&self) -> bool {
        self.is_by_term() || self.metered_unit().is_some() && !self.months.is_empty()
    }

    pub fn temperature_rule(&self) -> Option<&TemperatureRule> {
        if let Basis::Temperature(rule) = &self.basis { Some(rule) } else { None }
    }

    pub const fn peak_rule(&self) -> Option<PeakRule> {
        if let Basis::Capacity(rule) = self.basis { rule } else { None }
    }
}
