//! One price of a tariff, applied to a quantity.

use rust_decimal::Decimal;

use crate::days::Days;
use crate::statement::{Charge, Item};
use crate::tariffs::{Tariff, money};
use crate::units::rounded;

const PERIODS_DECIMALS: u32 = 6;

pub(crate) fn shown_periods(tariff: &Tariff, periods: Decimal) -> Option<(Decimal, String)> {
    Some((rounded(periods, PERIODS_DECIMALS).normalize(), tariff.message.per.clone()))
}

pub(crate) fn by_time(tariff: &Tariff, item: Item, days: Days, quantity: (Decimal, &str), price: Decimal) -> Charge {
    let charge = charge(tariff, item, days, quantity, price, tariff.periods(days).times(quantity.0 * price));
    Charge { periods: shown_periods(tariff, tariff.periods(days).times(Decimal::ONE)), ..charge }
}

pub(crate) fn charge(
    tariff: &Tariff,
    item: Item,
    days: Days,
    (quantity, unit): (Decimal, &str),
    price: Decimal,
    amount: Decimal,
) -> Charge {
    let amount = money(amount, &tariff.message.currency);
    Charge {
        item,
        tariff: tariff.name().to_owned(),
        days,
        quantity,
        unit: unit.to_owned(),
        price,
        periods: None,
        amount,
        pool: None,
        remarks: Vec::new(),
    }
}
