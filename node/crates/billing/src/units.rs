//! The registers that can be billed, and their units. Stored values are joules and millilitres.

use protocol::coded;
use protocol::codes::Message;
use rust_decimal::prelude::ToPrimitive as _;
use rust_decimal::{Decimal, RoundingStrategy};

use crate::input;

const WATT_HOUR: i64 = 3_600;
const LITRE: i64 = 1_000;
/// No register shows more, J or mL: a thousand times as much would not fit into 64 bits.
const VALUE_MAX: i64 = 9_000_000_000_000_000;
const DECIMALS_MAX: u32 = 9;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Counter {
    Energy,
    CoolingEnergy,
    Volume,
}

impl Counter {
    pub const ALL: [Self; 3] = [Self::Energy, Self::CoolingEnergy, Self::Volume];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Energy => "energy",
            Self::CoolingEnergy => "cooling_energy",
            Self::Volume => "volume",
        }
    }

    /// Energy for an empty name.
    pub fn named(name: &str) -> Result<Self, Message> {
        let found = Self::ALL.into_iter().find(|counter| name.is_empty() || counter.name() == name);
        let choices = || Self::ALL.map(Self::name).join(", ");
        found.ok_or_else(|| coded!(error::CounterNotBillable { counter: name, choices: choices() }))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Unit {
    name: &'static str,
    /// In joules or millilitres.
    size: i64,
    /// Amounts are rounded to this many joules or millilitres, whatever their unit.
    step: i64,
}

impl Unit {
    pub const KWH: Self = Self::energy("kWh", 3_600_000);
    pub const M3: Self = Self { name: "m3", size: 1_000_000, step: LITRE };
    const ENERGY: [Self; 5] = [
        Self::KWH,
        Self::energy("MWh", 3_600_000_000),
        Self::energy("GJ", 1_000_000_000),
        Self::energy("MJ", 1_000_000),
        Self::energy("Wh", WATT_HOUR),
    ];
    const VOLUME: [Self; 2] = [Self::M3, Self { name: "L", size: LITRE, step: LITRE }];

    const fn energy(name: &'static str, size: i64) -> Self {
        Self { name, size, step: WATT_HOUR }
    }

    /// kWh or m3 for an empty name.
    pub fn named(name: &str, counter: Counter) -> Result<Self, Message> {
        let units = if counter == Counter::Volume { Self::VOLUME.as_slice() } else { Self::ENERGY.as_slice() };
        input::choice("unit", name, &units.iter().map(|unit| (unit.name, *unit)).collect::<Vec<_>>())
    }

    /// The unit in which `counter` is shown where energy is shown in this one.
    pub fn showing(self, counter: Counter) -> Self {
        if counter == Counter::Volume { Self::M3 } else { self }
    }

    pub const fn name(self) -> &'static str {
        self.name
    }

    /// Joules or millilitres in this unit, to the nearest Wh or litre.
    pub fn amount(self, value: i64) -> Decimal {
        let steps = rounded(Decimal::from(value) / Decimal::from(self.step), 0);
        (steps * Decimal::from(self.step) / Decimal::from(self.size)).normalize()
    }

    pub(crate) fn of_kwh(self, kwh: Decimal) -> Decimal {
        (kwh * Decimal::from(Self::KWH.size) / Decimal::from(self.size)).normalize()
    }

    /// Empty for `None`.
    pub fn text(self, value: Option<i64>) -> String {
        value.map(|value| self.amount(value).to_string()).unwrap_or_default()
    }

    /// `amount` of this unit in joules or millilitres. `None` if it is negative, or more than any register shows.
    pub fn value(self, amount: Decimal) -> Option<i64> {
        let value = rounded(amount.checked_mul(self.size.into())?, 0).to_i64()?;
        (0..=VALUE_MAX).contains(&value).then_some(value)
    }

    /// A typed number of this unit in joules or millilitres.
    pub fn parse(self, field: &str, text: &str) -> Result<i64, Message> {
        let amount = input::decimal(field, text, (VALUE_MAX / self.size).unsigned_abs(), DECIMALS_MAX)?;
        Ok(self.value(amount).expect("it is within the limits"))
    }
}

/// Half away from zero, as merchants do.
pub(crate) fn rounded(number: Decimal, decimals: u32) -> Decimal {
    number.round_dp_with_strategy(decimals, RoundingStrategy::MidpointAwayFromZero)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_amount_is_rounded_to_the_watt_hour_in_every_unit() {
        let texts = [3_600_000, 1_000_000, -1, -5_400_000].map(|joules| Unit::KWH.text(Some(joules)));
        assert_eq!(texts, ["1", "0.278", "0", "-1.5"]);
        let shown = |name| Unit::named(name, Counter::Energy).expect("known").text(Some(10_800_003_600));
        assert_eq!(["gj", "MWh", ""].map(shown), ["10.8000036", "3.000001", "3000.001"]);
        assert_eq!(Unit::KWH.showing(Counter::Volume).text(Some(1_500_400)), "1.5");
    }

    #[test]
    fn a_unit_has_to_fit_its_register() {
        assert_eq!(Unit::named("GJ", Counter::CoolingEnergy).expect("known").parse("value", "1.5"), Ok(1_500_000_000));
        assert!(Unit::named("kWh", Counter::Volume).expect_err("wrong").contains("m3, L"));
        assert!(Unit::KWH.parse("value", "2500000001").expect_err("wrong").contains("0 to 2500000000"));
        assert!(Counter::named("power").expect_err("wrong").contains("energy, cooling_energy, volume"));
    }
}
