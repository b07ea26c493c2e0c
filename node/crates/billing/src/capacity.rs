//! The capacity of a home on a day: as it was entered, or from its highest days.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use api_messages::admin as api;
use jiff::ToSpan as _;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::days::Days;
use crate::facts::{CAPACITY, FLOW_CAPACITY};
use crate::households::Household;
use crate::price_list::{Basis, ListedCharge, PeakRule};
use crate::tariffs::Tariff;
use crate::units::rounded;

/// The share of a window that has to be measured. With less of the window measured, an entered capacity counts, or else a person confirms
/// the calculated one.
const MEASURED_MIN_PERCENT: usize = 80;
const KW_DECIMALS: u32 = 3;

/// The mean power in kW of each day that was measured beyond doubt.
pub type DailyPower = BTreeMap<Date, Decimal>;

#[derive(Debug, Clone, PartialEq, Default)]
pub(crate) struct Capacity {
    pub quantity: Decimal,
    /// The days that it was calculated from; empty for one that was entered.
    pub peak_days: Vec<api::PeakDay>,
    pub is_from_few_days: bool,
}

impl PeakRule {
    fn window(self, day: Date) -> Days {
        let to = self.renewal.around(day).from;
        Days { from: to.saturating_sub(self.months.months()), to }
    }

    /// Calculates the capacity of `day` from the highest days of its window. Only days from `since` on count: those before were another
    /// customer's.
    fn capacity(self, power: &DailyPower, day: Date, since: Option<Date>) -> Option<Capacity> {
        let window = self.window(day);
        let mut days = Vec::from_iter(power.range(window.from..window.to).filter(|(day, _)| Some(**day) >= since));
        let is_from_few_days = days.len() * 100 < window.each().len() * MEASURED_MIN_PERCENT;
        days.sort_by_key(|(_, kw)| Reverse(**kw));
        let highest = days.get(..self.days)?;
        let shown = |kw: Decimal| rounded(kw, KW_DECIMALS).normalize();
        let peak_day =
            |(day, kw): &(&Date, &Decimal)| api::PeakDay { day: day.to_string(), kw: shown(**kw).to_string() };
        Some(Capacity {
            quantity: shown(highest.iter().map(|(_, kw)| **kw).sum::<Decimal>() / Decimal::from(self.days)),
            peak_days: highest.iter().map(peak_day).collect(),
            is_from_few_days,
        })
    }
}

impl Tariff {
    /// The days from which the capacities of `period` are calculated, if any are.
    pub fn peak_window(&self, period: Days) -> Option<Days> {
        let own = self.days.shared_with(period)?;
        let windows = |rule: PeakRule| rule.window(own.from).spanning(rule.window(own.to.saturating_sub(1.day())));
        self.charges.iter().filter_map(ListedCharge::peak_rule).map(windows).reduce(Days::spanning)
    }
}

/// Returns the capacity that `charge` is for on `day`: calculated, or as it was entered.
pub(crate) fn capacity(
    charge: &ListedCharge,
    household: Option<&Household>,
    power: Option<&DailyPower>,
    day: Date,
) -> Result<Capacity, Message> {
    let fact = if charge.basis == Basis::FlowCapacity { FLOW_CAPACITY } else { CAPACITY };
    let entered = household.and_then(|household| household.fact(fact, day)?.parse().ok());
    let entered = entered.map(|quantity| Capacity { quantity, ..Capacity::default() });
    let since = household.and_then(|household| household.moved_in(day));
    let calculated = charge.peak_rule().zip(power).and_then(|(rule, power)| rule.capacity(power, day, since));
    match calculated {
        Some(calculated) if !calculated.is_from_few_days || entered.is_none() => Ok(calculated),
        _ if charge.peak_rule().is_some() => entered.ok_or_else(|| coded!(remark::PeakUnknown { charge: charge.name })),
        _ => entered.ok_or_else(|| coded!(remark::CapacityUnknown { charge: charge.name, fact })),
    }
}
