//! The bonus or surcharge for a return temperature or a cooling.

use std::collections::BTreeMap;

use jiff::civil::Date;
use rust_decimal::Decimal;

use crate::units::{Unit, rounded};

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct TemperatureRule {
    pub measure: Measure,
    /// The unit of heat.
    pub unit: Unit,
    pub reference: Reference,
    /// Degrees count from the edge of the neutral zone, or else from the reference.
    pub counts_from_edge: bool,
    pub bonus: Option<Side>,
    pub surcharge: Option<Side>,
    /// There is no surcharge with a mean return of at most this.
    pub exempt_return: Option<Decimal>,
    /// The charges for heat that a percentage is of; empty: all.
    pub percent_of: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Measure {
    Return,
    /// Heat in the rule's unit, times this constant, over m3.
    Cooling(Decimal),
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Reference {
    Constant(Decimal),
    /// Beyond its ends, the end holds. Between two entries the nearer one does, unless it `interpolates`.
    BySupply {
        table: BTreeMap<Decimal, Decimal>,
        interpolates: bool,
    },
    /// A table by the first day of each month.
    ByMonth(BTreeMap<Date, Decimal>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Side {
    /// The rate for each K: per cent of the charge for heat, or else money for each unit of heat.
    pub rate: Decimal,
    pub is_percent: bool,
    /// The width of the neutral zone, K.
    pub neutral: Decimal,
    /// The limit of the rate times the degrees.
    pub limit: Option<Decimal>,
}

/// The bonus or the surcharge that a temperature figure comes to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct TemperatureAdjustment {
    pub side: Side,
    /// The degrees that count; negative for a bonus.
    pub degrees: Decimal,
}

impl Reference {
    /// Returns the reference on `day`. `None` for a month that it lacks, or without the supply that it needs.
    pub fn on(&self, day: Date, supply: Option<Decimal>) -> Option<Decimal> {
        match self {
            Self::Constant(reference) => Some(*reference),
            Self::ByMonth(months) => months.get(&day.first_of_month()).copied(),
            Self::BySupply { table, interpolates } => {
                let supply = supply?;
                let below = table.range(..=supply).next_back();
                let above = table.range(supply..).next();
                let (low, at_low) = below.or(above)?;
                let (high, at_high) = above.or(below)?;
                let share = (supply - low).checked_div(high - low).unwrap_or_default();
                Some(at_low + (at_high - at_low) * if *interpolates { share } else { rounded(share, 0) })
            }
        }
    }
}

impl TemperatureRule {
    pub fn needs_return(&self) -> bool {
        self.measure == Measure::Return || self.exempt_return.is_some()
    }

    pub const fn needs_supply(&self) -> bool {
        matches!(self.reference, Reference::BySupply { .. })
    }

    /// Returns the side and the degrees that `figure` comes to; `None` for neither bonus nor surcharge.
    pub fn judge(
        &self,
        figure: Decimal,
        reference: Decimal,
        mean_return: Option<Decimal>,
    ) -> Option<TemperatureAdjustment> {
        let worse_by = if self.measure == Measure::Return { figure - reference } else { reference - figure };
        let is_worse = worse_by > Decimal::ZERO;
        let is_exempt = self.exempt_return.is_some_and(|most| mean_return.is_none_or(|mean| mean <= most));
        let side = if is_worse { self.surcharge.filter(|_| !is_exempt) } else { self.bonus }?;
        let degrees = worse_by.abs() - if self.counts_from_edge { side.neutral } else { Decimal::ZERO };
        (worse_by.abs() > side.neutral)
            .then_some(TemperatureAdjustment { side, degrees: if is_worse { degrees } else { -degrees } })
    }
}

impl TemperatureAdjustment {
    pub fn is_limited(self) -> bool {
        self.side.limit.is_some_and(|limit| (self.degrees * self.side.rate).abs() > limit)
    }

    /// Returns the bonus or the surcharge. `heat` is in the rule's unit.
    pub fn amount(self, heat: Decimal, heat_charge: Decimal) -> Decimal {
        let rate = self.degrees * self.side.rate;
        let rate = self.side.limit.map_or(rate, |limit| rate.clamp(-limit, limit));
        if self.side.is_percent { heat_charge * rate / Decimal::ONE_HUNDRED } else { heat * rate }
    }
}
