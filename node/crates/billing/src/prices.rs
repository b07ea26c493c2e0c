//! The charges of a tariff, applied to what one customer had and used. Those for a whole term are in `term_charges`.

use std::collections::BTreeMap;

use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::capacity::{Capacity, DailyPower, capacity};
use crate::cycle::Cycle;
use crate::days::Days;
use crate::households::Household;
use crate::item::Item;
use crate::price_list::{Band, Basis, ListedCharge};
use crate::statement::{AREA_UNIT, Charge};
use crate::tariffs::{Tariff, money};
use crate::units::{Counter, rounded};

const PERIODS_DECIMALS: u32 = 6;

/// The days within one season of a tariff, on which a customer has one area.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Portion<'a> {
    pub days: Days,
    pub area: Option<Decimal>,
    /// What was counted, by register: J or mL.
    pub counted: &'a BTreeMap<Counter, Decimal>,
    /// Its hot tap water, mL.
    pub hot_water: Option<Decimal>,
}

impl Portion<'_> {
    /// Returns what was counted for `charge`; `None` without such a meter.
    pub fn counted_for(&self, charge: &ListedCharge) -> Option<Decimal> {
        let counter = match charge.basis {
            Basis::HotWater => return self.hot_water,
            Basis::Cooling(_) => Counter::CoolingEnergy,
            Basis::Water => Counter::Volume,
            _ => Counter::Energy,
        };
        self.counted.get(&counter).copied()
    }
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Pricing<'a> {
    pub tariff: &'a Tariff,
    pub household: Option<&'a Household>,
    pub power: Option<&'a DailyPower>,
}

pub(crate) fn shown_periods(cycle: Cycle, periods: Decimal) -> Option<(Decimal, String)> {
    Some((rounded(periods, PERIODS_DECIMALS).normalize(), cycle.per.name().to_owned()))
}

impl ListedCharge {
    /// Returns its line for `days`, without a quantity or an amount.
    pub(crate) fn line(&self, tariff: &Tariff, days: Days) -> Charge {
        let unit = match self.basis {
            Basis::Area => AREA_UNIT,
            Basis::Capacity(_) => "kW",
            Basis::FlowCapacity => "m3/h",
            _ => self.metered_unit().map_or("", |unit| unit.name()),
        };
        Charge { name: self.name.clone(), unit: unit.to_owned(), ..Charge::new(self.item(), tariff.name(), days) }
    }
}

/// Prices `line` for `quantity` in each month, year or term of its days.
pub(crate) fn by_time(line: Charge, cycle: Cycle, band: Band, quantity: Decimal, currency: &str) -> Charge {
    let periods = cycle.periods(line.days);
    Charge {
        quantity,
        price: band.price,
        band_amount: Some(band.offset()).filter(|amount| !amount.is_zero()),
        zone_from: Some(band.from).filter(|from| !from.is_zero()),
        periods: shown_periods(cycle, periods.times(Decimal::ONE)),
        fraction: periods.fraction(),
        amount: money(periods.times(band.offset() + quantity * band.price), currency),
        ..line
    }
}

/// Joins adjacent parts where `join` takes the later into the earlier.
fn joined<T>(parts: Vec<(Days, T)>, join: impl Fn(&mut T, &T) -> bool) -> Vec<(Days, T)> {
    let mut all: Vec<(Days, T)> = Vec::new();
    for (days, value) in parts {
        let last = all.last_mut().filter(|(before, _)| before.to == days.from);
        if last.and_then(|(before, own)| join(own, &value).then(|| before.to = days.to)).is_none() {
            all.push((days, value));
        }
    }
    all
}

impl Pricing<'_> {
    /// Returns the lines for `portions`, which are in the order of time. A plain price has a line for each, and a named charge as few as it
    /// can.
    pub fn lines(self, portions: &[Portion<'_>], problems: &mut Vec<Message>) -> Vec<Charge> {
        let charges = self.tariff.charges.iter().filter(|charge| !charge.is_by_term());
        let (plain, named): (Vec<_>, Vec<_>) = charges.partition(|charge| charge.name.is_empty());
        let plain = portions.chunks(1).flat_map(|portion| plain.iter().map(move |charge| (*charge, portion)));
        let mut lines = Vec::new();
        for (charge, portions) in plain.chain(named.into_iter().map(|charge| (charge, portions))) {
            match charge.metered_unit() {
                Some(_) => lines.extend(self.metered(charge, portions)),
                None => lines.extend(self.timed(charge, portions).map_err(|it| problems.push(it)).unwrap_or_default()),
            }
        }
        lines
    }

    fn metered(self, charge: &ListedCharge, portions: &[Portion<'_>]) -> Vec<Charge> {
        let counted = |portion: &Portion<'_>| Some((portion.days, portion.counted_for(charge)?));
        let parts = portions.iter().filter(|portion| charge.applies_on(portion.days.from)).filter_map(counted);
        let add = |sum: &mut Decimal, more: &Decimal| {
            *sum += more;
            true
        };
        let line = |(days, counted): (Days, Decimal)| {
            let quantity = charge.metered_unit()?.amount(counted);
            let price = charge.price()?;
            let amount = money(quantity * price, &self.tariff.message.currency);
            Some(Charge { quantity, price, amount, ..charge.line(self.tariff, days) })
        };
        joined(parts.collect(), add).into_iter().filter_map(line).collect()
    }

    fn timed(self, charge: &ListedCharge, portions: &[Portion<'_>]) -> Result<Vec<Charge>, Message> {
        let is_constant = charge.months.is_empty() && charge.item() != Item::Capacity;
        let mut parts = Vec::new();
        for portion in portions {
            let changes = portion.days.month_starts().chain(self.household.into_iter().flat_map(Household::fact_dates));
            let pieces = if is_constant { vec![portion.days] } else { portion.days.cut(changes) };
            for days in pieces.into_iter().filter(|days| charge.applies_on(days.from)) {
                let plain = |quantity| Capacity { quantity, ..Capacity::default() };
                let level = match charge.basis {
                    Basis::Time => Some(plain(Decimal::ONE)),
                    Basis::Area => portion.area.map(plain),
                    _ => Some(capacity(charge, self.household, self.power, days.from)?),
                };
                parts.extend(level.map(|level| (days, level)));
            }
        }
        let line = |(days, level): (Days, Capacity)| {
            let remarks = Vec::from_iter(level.is_from_few_days.then(|| coded!(remark::PeakFromFewDays)));
            let line = Charge { peak_days: level.peak_days, remarks, ..charge.line(self.tariff, days) };
            by_time(line, charge.cycle, charge.band(level.quantity), level.quantity, &self.tariff.message.currency)
        };
        Ok(joined(parts, |one, next| one == next).into_iter().map(line).collect())
    }
}
