//! The units of quantities: the fixed one of stored integers, and those in which people read and write them.

use crate::amount::Dimension;

/// A unit that people read or write.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShownUnit {
    /// Such as `m³/h`.
    pub symbol: &'static str,
    /// How many of the fixed unit it is.
    pub size: u32,
}

/// The units of one kind of quantity.
#[derive(Debug, PartialEq, Eq)]
pub struct Measure {
    /// What the unit of an amount on the wire has to measure.
    pub dimension: Dimension,
    /// The unit of the stored integers.
    pub fixed: &'static str,
    /// The unit in which values are shown and exported.
    pub shown: ShownUnit,
    /// The symbol of `shown` in the headings of exports.
    pub ascii: &'static str,
    /// The decimals that the command line shows.
    pub decimals: u32,
    /// Further units that users may write.
    pub others: &'static [ShownUnit],
}

const fn unit(symbol: &'static str, size: u32) -> ShownUnit {
    ShownUnit { symbol, size }
}

/// A number that is stored as it is shown.
pub(super) const PLAIN: Measure =
    Measure { dimension: Dimension::Plain, fixed: "", shown: unit("", 1), ascii: "", decimals: 0, others: &[] };

/// The joule is the only unit in which both the Wh and the J families are whole. The fixed units of volume, power, flow and
/// temperature are the finest steps of EN 13757-3.
pub(super) const ENERGY: Measure = Measure {
    dimension: Dimension::Energy,
    fixed: "J",
    shown: unit("kWh", 3_600_000),
    ascii: "kWh",
    decimals: 3,
    ..PLAIN
};
pub(super) const VOLUME: Measure = Measure {
    dimension: Dimension::Volume,
    fixed: "mL",
    shown: unit("m³", 1_000_000),
    ascii: "m3",
    decimals: 3,
    ..PLAIN
};
pub(super) const POWER: Measure = Measure {
    dimension: Dimension::Power,
    fixed: "mW",
    shown: unit("kW", 1_000_000),
    ascii: "kW",
    decimals: 3,
    others: &[unit("W", 1_000), unit("MW", 1_000_000_000)],
};
pub(super) const FLOW: Measure = Measure {
    dimension: Dimension::Flow,
    fixed: "mL/h",
    shown: unit("m³/h", 1_000_000),
    ascii: "m3/h",
    decimals: 3,
    others: &[unit("m3/h", 1_000_000), unit("L/h", 1_000), unit("l/h", 1_000)],
};
pub(super) const CELSIUS: Measure = Measure {
    dimension: Dimension::Temperature,
    fixed: "m°C",
    shown: unit("°C", 1_000),
    ascii: "degC",
    decimals: 2,
    others: &[unit("C", 1_000), unit("℃", 1_000)],
};
pub(super) const KELVIN: Measure = Measure {
    dimension: Dimension::Difference,
    fixed: "mK",
    shown: unit("K", 1_000),
    ascii: "K",
    decimals: 2,
    others: &[unit("°C", 1_000)],
};
pub(super) const PRESSURE: Measure = Measure {
    dimension: Dimension::Pressure,
    fixed: "Pa",
    shown: unit("bar", 100_000),
    ascii: "bar",
    decimals: 2,
    others: &[unit("mbar", 100), unit("kPa", 1_000), unit("MPa", 1_000_000)],
};
pub(super) const SECONDS: Measure =
    Measure { dimension: Dimension::Duration, fixed: "s", shown: unit("s", 1), ascii: "s", ..PLAIN };
/// An allocator's units compare radiators, and have no physical unit.
pub(super) const UNITS: Measure = Measure { fixed: "mHCA", shown: unit("", 1_000), decimals: 1, ..PLAIN };
pub(super) const HUMIDITY: Measure =
    Measure { fixed: "m%RH", shown: unit("%", 1_000), ascii: "%", decimals: 1, ..PLAIN };
pub(super) const PERCENT: Measure = Measure { fixed: "%", shown: unit("%", 1), ascii: "%", ..PLAIN };
pub(super) const VOLUME_CELSIUS: Measure =
    Measure { fixed: "L°C", shown: unit("m³·°C", 1_000), ascii: "m3*degC", decimals: 3, ..PLAIN };
