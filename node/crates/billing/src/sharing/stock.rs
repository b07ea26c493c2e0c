//! The fuel that a period has used of a store: its first stock, plus deliveries, less its last stock. The oldest fuel is used first.

use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::cost_details::CostDetails;
use crate::costs::{Cost, CostKind};
use crate::days::Days;
use crate::tariffs::money;

const KWH_DECIMALS: u32 = 6;

/// The stocks and deliveries of one building, each in the order of time.
#[derive(Debug)]
pub(super) struct Store<'a> {
    stocks: Vec<&'a Cost>,
    deliveries: Vec<&'a Cost>,
    /// A stock counts for a day that is at most so many days away.
    near_days: i32,
}

fn quantity(cost: &Cost) -> Decimal {
    cost.details.quantity.unwrap_or_default()
}

impl<'a> Store<'a> {
    /// Finds the store among `costs`. `None` if it has no stock yet, or was empty before `period` and has stayed so.
    pub fn of(costs: &'a [Cost], period: Days, near_days: i32) -> Option<Self> {
        let mut stored = Vec::from_iter(costs.iter().filter(|cost| cost.is_stored()));
        stored.sort_by_key(|cost| cost.days.from);
        let (stocks, deliveries): (Vec<&Cost>, Vec<&Cost>) =
            stored.into_iter().partition(|it| it.kind == CostKind::Stock);
        let last = stocks.last()?;
        let has_begun = Days { from: period.to, to: stocks.first()?.days.from }.count() <= near_days;
        let is_given_up = quantity(last).is_zero() && deliveries.iter().all(|it| it.days.from < last.days.from);
        let has_ended = is_given_up && Days { from: period.from, to: last.days.from }.count() <= near_days;
        (has_begun && !has_ended).then_some(Self { stocks, deliveries, near_days })
    }

    /// The first stock, the deliveries, and the last stock with negative figures.
    pub fn lines(&self, period: Days) -> Result<Vec<Cost>, Message> {
        let first = self.stock_at(period.from)?;
        let last = self.stock_at(period.to)?;
        if let Some(other) = self.stocks.iter().chain(&self.deliveries).find(|it| it.details.unit != first.details.unit)
        {
            return Err(coded!(remark::StockUnitsDiffer {
                name: other.name,
                unit: other.details.unit,
                other: first.details.unit
            }));
        }
        let days = Days { from: first.days.from, to: last.days.from };
        let deliveries = self.deliveries.iter().filter(|it| days.contains(it.days.from)).map(|it| (*it).clone());
        let mut lines = Vec::from_iter([self.valued(first)?].into_iter().chain(deliveries));
        if lines.iter().map(quantity).sum::<Decimal>() < quantity(last) {
            return Err(coded!(remark::StockTooLarge { day: last.days.from }));
        }
        let left = self.valued(last)?;
        let details = left.details.times(Decimal::NEGATIVE_ONE, &left.currency);
        lines.push(Cost { amount: money(-left.amount, &left.currency), details, ..left });
        Ok(lines)
    }

    fn stock_at(&self, day: Date) -> Result<&'a Cost, Message> {
        let distance = |stock: &&Cost| Days { from: day, to: stock.days.from }.count().abs();
        let nearest =
            self.stocks.iter().copied().filter(|stock| distance(stock) <= self.near_days).min_by_key(distance);
        nearest.ok_or_else(|| coded!(remark::StockMissing { day }))
    }

    /// Returns `stock` with the figures of the newest fuel that makes it up. Only the very first stock has figures of its own.
    fn valued(&self, stock: &Cost) -> Result<Cost, Message> {
        let day = stock.days.from;
        let Some(oldest) = self.stocks.first().copied().filter(|oldest| oldest.days.from < day) else {
            let lacks_value = stock.amount.is_zero() && !quantity(stock).is_zero();
            return if lacks_value { Err(coded!(remark::StockUnvalued { day })) } else { Ok(stock.clone()) };
        };
        let delivered = self.deliveries.iter().copied().filter(|it| (oldest.days.from..day).contains(&it.days.from));
        let mut left = quantity(stock);
        let mut layers = Vec::new();
        for layer in delivered.rev().chain([oldest]).filter(|layer| !quantity(layer).is_zero()) {
            let taken = left.min(quantity(layer));
            left -= taken;
            layers.extend((!taken.is_zero()).then(|| (layer, taken / quantity(layer))));
        }
        if !left.is_zero() {
            return Err(coded!(remark::StockTooLarge { day }));
        }
        let sum = |figure: fn(&Cost) -> Option<Decimal>| {
            layers.iter().filter_map(|(layer, share)| Some(figure(layer)? * share)).reduce(|sum, more| sum + more)
        };
        let amount = money(sum(|it| Some(it.amount)).unwrap_or_default(), &stock.currency);
        if !stock.amount.is_zero() && (stock.amount - amount).abs() > Decimal::ONE {
            return Err(coded!(remark::StockValueDiffers { day, entered: stock.amount, amount }));
        }
        let kwh_per_unit = sum(|it| it.details.kwh()).and_then(|kwh| kwh.checked_div(quantity(stock)));
        let details = CostDetails {
            kwh_per_unit: kwh_per_unit.map(|kwh| kwh.round_dp(KWH_DECIMALS).normalize()).or(stock.details.kwh_per_unit),
            co2_kg: sum(|it| it.details.co2_kg),
            co2_cost: sum(|it| it.details.co2_cost),
            taxes: sum(|it| it.details.taxes),
            ..stock.details
        };
        Ok(Cost { amount, details: details.times(Decimal::ONE, &stock.currency), ..stock.clone() })
    }
}
