//! The registers that can be billed, and their units. Stored values are joules and millilitres.

use message_codes::Message;
use message_codes::coded;
use rust_decimal::prelude::ToPrimitive as _;
use rust_decimal::{Decimal, RoundingStrategy};

use crate::input;

const WATT_HOUR: i64 = 3_600;
const LITRE: i64 = 1_000;
/// The joules of a megacalorie of the international steam table.
const MEGACALORIE: i64 = 4_186_800;
/// The greatest value of a register, J or mL: a thousand times as much would not fit into 64 bits.
const VALUE_MAX: i64 = 9_000_000_000_000_000;
const DECIMALS_MAX: u32 = 9;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum Counter {
    #[default]
    Energy,
    CoolingEnergy,
    Volume,
    /// An allocator's units, in thousandths.
    AllocatorUnits,
    /// The open time of a valve, in seconds.
    OpenTime,
}

impl Counter {
    pub const ALL: [Self; 5] = [Self::Energy, Self::CoolingEnergy, Self::Volume, Self::AllocatorUnits, Self::OpenTime];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Energy => "energy",
            Self::CoolingEnergy => "cooling_energy",
            Self::Volume => "volume",
            Self::AllocatorUnits => "allocator_units",
            Self::OpenTime => "open_time",
        }
    }

    pub const fn is_energy(self) -> bool {
        matches!(self, Self::Energy | Self::CoolingEnergy)
    }

    /// Finds a register by its name; energy for an empty one.
    pub fn named(name: &str) -> Result<Self, Message> {
        let found = Self::ALL.into_iter().find(|counter| name.is_empty() || counter.name() == name);
        let choices = || Self::ALL.map(Self::name).join(", ");
        found.ok_or_else(|| coded!(error::CounterNotBillable { counter: name, choices: choices() }))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Unit {
    name: &'static str,
    /// Its size, in joules or millilitres.
    size: i64,
    /// Amounts have at most so many: to the Wh, the kcal or the litre. GJ and MJ go to 100 J, which shows whole Wh exactly.
    decimals: u32,
}

impl Unit {
    pub const KWH: Self = Self::new("kWh", 1_000 * WATT_HOUR, 3);
    pub const M3: Self = Self::new("m3", 1_000 * LITRE, 3);
    const UNITS: Self = Self::new("units", 1_000, 3);
    const HOURS: Self = Self::new("h", 3_600, 3);
    const GJ: Self = Self::new("GJ", 1_000_000_000, 7);
    const GCAL: Self = Self::new("Gcal", 1_000 * MEGACALORIE, 6);
    const ENERGY: [Self; 6] = [
        Self::KWH,
        Self::new("MWh", 1_000_000 * WATT_HOUR, 6),
        Self::GJ,
        Self::new("MJ", 1_000_000, 4),
        Self::new("Wh", WATT_HOUR, 0),
        Self::GCAL,
    ];
    const VOLUME: [Self; 2] = [Self::M3, Self::new("L", LITRE, 0)];

    const fn new(name: &'static str, size: i64, decimals: u32) -> Self {
        Self { name, size, decimals }
    }

    /// The unit in which an energy register counts, if the `joules` that it showed fit only one.
    pub fn of_register(joules: &[i64]) -> Option<Self> {
        let fits = |step: i64| joules.iter().all(|value| value % step == 0);
        match (fits(WATT_HOUR), fits(1_000_000), fits(MEGACALORIE)) {
            (_, false, true) => Some(Self::GCAL),
            (true, false, false) => Some(Self::KWH),
            (false, ..) if fits(1_000) => Some(Self::GJ),
            _ => None,
        }
    }

    /// Returns kWh, MJ or Mcal, whichever is of its family: a thousandth of that is the step in which heat is shared.
    pub(crate) const fn sharing(self) -> Self {
        match self.name.as_bytes() {
            [.., b'J'] => Self::new("MJ", 1_000_000, 3),
            [.., b'l'] => Self::new("Mcal", MEGACALORIE, 3),
            _ => Self::KWH,
        }
    }

    /// The register's usual one for an empty name.
    pub fn named(name: &str, counter: Counter) -> Result<Self, Message> {
        let units: &[Self] = match counter {
            Counter::Energy | Counter::CoolingEnergy => &Self::ENERGY,
            Counter::Volume => &Self::VOLUME,
            Counter::AllocatorUnits => &[Self::UNITS],
            Counter::OpenTime => &[Self::HOURS],
        };
        input::choice("unit", name, &units.iter().map(|unit| (unit.name, *unit)).collect::<Vec<_>>())
    }

    /// The unit in which `counter` is shown where energy is shown in this one.
    pub const fn showing(self, counter: Counter) -> Self {
        match counter {
            Counter::Energy | Counter::CoolingEnergy => self,
            Counter::Volume => Self::M3,
            Counter::AllocatorUnits => Self::UNITS,
            Counter::OpenTime => Self::HOURS,
        }
    }

    pub const fn name(self) -> &'static str {
        self.name
    }

    /// Joules or millilitres in this unit.
    pub fn amount(self, value: impl Into<Decimal>) -> Decimal {
        rounded(value.into() / Decimal::from(self.size), self.decimals).normalize()
    }

    /// The opposite, without rounding.
    pub(crate) fn exact(self, amount: Decimal) -> Decimal {
        amount * Decimal::from(self.size)
    }

    /// Writes a value in this unit; empty for `None`.
    pub fn text(self, value: Option<i64>) -> String {
        value.map(|value| self.amount(value).to_string()).unwrap_or_default()
    }

    /// Converts `amount` of this unit to joules or millilitres. `None` if it is negative, or more than any register shows.
    pub fn value(self, amount: Decimal) -> Option<i64> {
        let value = rounded(amount.checked_mul(self.size.into())?, 0).to_i64()?;
        (0..=VALUE_MAX).contains(&value).then_some(value)
    }

    /// Parses a typed number of this unit into joules or millilitres.
    pub fn parse(self, field: &str, text: &str) -> Result<i64, Message> {
        let amount = input::decimal(field, text, (VALUE_MAX / self.size).unsigned_abs(), DECIMALS_MAX)?;
        Ok(self.value(amount).expect("it is within the limits"))
    }
}

/// Rounds half away from zero, as merchants do.
pub(crate) fn rounded(number: Decimal, decimals: u32) -> Decimal {
    number.round_dp_with_strategy(decimals, RoundingStrategy::MidpointAwayFromZero)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_watt_hours_are_exact_in_every_unit() {
        let texts = [3_600_000, 1_000_000, -1, -5_400_000].map(|joules| Unit::KWH.text(Some(joules)));
        assert_eq!(texts, ["1", "0.278", "0", "-1.5"]);
        let shown = |name| Unit::named(name, Counter::Energy).expect("known").text(Some(10_800_003_600));
        assert_eq!(["gj", "MWh", ""].map(shown), ["10.8000036", "3.000001", "3000.001"]);
        assert_eq!(Unit::KWH.showing(Counter::Volume).text(Some(1_500_400)), "1.5");
    }

    #[test]
    fn a_register_keeps_its_unit() {
        assert_eq!([Unit::GJ.text(Some(12_340_000_000)), Unit::GCAL.text(Some(5_233_500_000))], ["12.34", "1.25"]);
        let unit = |values: [i64; 2]| Unit::of_register(&values).map(Unit::name);
        assert_eq!(unit([12_340_000_000, 13_040_000_000]), Some("GJ"));
        assert_eq!(unit([3_600_000, 7_200_000]), Some("kWh"));
        assert_eq!(unit([5_233_500_000, 8_373_600_000]), Some("Gcal"));
        assert_eq!(unit([900_000_000, 1_800_000_000]), None, "250 kWh is 0.9 GJ");
    }

    #[test]
    fn a_unit_has_to_fit_its_register() {
        assert_eq!(Unit::named("GJ", Counter::CoolingEnergy).expect("known").parse("value", "1.5"), Ok(1_500_000_000));
        assert!(Unit::named("kWh", Counter::Volume).expect_err("wrong").contains("m3, L"));
        assert!(Unit::KWH.parse("value", "2500000001").expect_err("wrong").contains("0 to 2500000000"));
        assert!(Counter::named("power").expect_err("wrong").contains("energy, cooling_energy, volume"));
    }
}
