//! The units that each kind of quantity may have in a file, and how they become the unit in which it is stored.

use billing::Decimal;

use crate::table::{Fit, unit_key};

/// A converted number is rounded to so many decimals.
const DECIMALS: u32 = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Unit {
    pub name: &'static str,
    /// The others, as [`unit_key`] writes them.
    spellings: &'static str,
    /// One of it is `times` over `over` of this unit.
    pub stored: &'static str,
    times: u32,
    over: u32,
}

impl Unit {
    const fn new(name: &'static str, spellings: &'static str) -> Self {
        Self { name, spellings, stored: name, times: 1, over: 1 }
    }

    const fn is(self, times: u32, over: u32, stored: &'static str) -> Self {
        Self { stored, times, over, ..self }
    }

    pub fn convert(self, number: Decimal) -> Decimal {
        if self.times == self.over {
            return number;
        }
        (number.saturating_mul(self.times.into()) / Decimal::from(self.over)).round_dp(DECIMALS)
    }
}

/// The units of one kind of quantity.
#[derive(Debug, Clone, Copy)]
pub(super) struct Measure(&'static [Unit]);

impl Measure {
    pub fn unit(self, text: &str) -> Option<Unit> {
        let text = unit_key(text);
        let is_it = |unit: &&Unit| {
            unit.name.to_lowercase() == text || unit.spellings.split_whitespace().any(|spelling| spelling == text)
        };
        self.0.iter().find(is_it).copied()
    }

    pub fn fit(self, text: &str) -> Option<Fit> {
        self.unit(text).map(|_| Fit::Good)
    }

    pub fn names(self) -> String {
        Vec::from_iter(self.0.iter().map(|unit| unit.name)).join(", ")
    }
}

const KILOGRAM: Unit = Unit::new("kg", "kilo kilogramm kilogram kilograms 千克 公斤");
const TONNE: Unit = Unit::new("t", "to tonne tonnen tonnes 吨");

pub(super) const AREA: Measure = Measure(&[Unit::new("m2", "qm sqm sq.m m^2 quadratmeter 平方米 平米")]);
pub(super) const POWER: Measure = Measure(&[
    Unit::new("kW", "kilowatt 千瓦"),
    Unit::new("W", "watt 瓦").is(1, 1_000, "kW"),
    Unit::new("MW", "megawatt 兆瓦").is(1_000, 1, "kW"),
]);
pub(super) const FLOW: Measure = Measure(&[
    Unit::new("m3/h", "m3h m3_h cbm/h 立方米/小时"),
    Unit::new("l/h", "liter/h 升/小时").is(1, 1_000, "m3/h"),
    Unit::new("l/min", "").is(60, 1_000, "m3/h"),
    Unit::new("l/s", "").is(3_600, 1_000, "m3/h"),
]);
pub(super) const FACTOR: Measure = Measure(&[Unit::new("%", "").is(1, 100, "")]);
pub(super) const CELSIUS: Measure = Measure(&[Unit::new("°C", "c degc celsius gradc degreesc 摄氏度 度 °")]);
pub(super) const VOLUME_DEGREES: Measure =
    Measure(&[Unit::new("m3·°C", "m3c m3°c m3degc m3xc m3x°c m3×°c m3*°c m3*degc m3*c m3·c m3_c")]);
pub(super) const EMISSIONS: Measure =
    Measure(&[KILOGRAM, TONNE.is(1_000, 1, "kg"), Unit::new("g", "gramm 克").is(1, 1_000, "kg")]);
pub(super) const FUEL: Measure = Measure(&[
    Unit::new("l", "ltr liter liters litre litres 升"),
    Unit::new("hl", "hektoliter").is(100, 1, "l"),
    KILOGRAM,
    TONNE,
    Unit::new("m3", "cbm kubikmeter 立方米"),
    Unit::new("kWh", "千瓦时 度"),
    Unit::new("MWh", "兆瓦时"),
    Unit::new("GJ", "吉焦").is(10_000, 36, "kWh"),
    Unit::new("MJ", "兆焦").is(10, 36, "kWh"),
    Unit::new("Gcal", "吉卡").is(1_163, 1, "kWh"),
]);
/// Each is stored as kWh for the unit of fuel that `stored` names; an empty one stands for that of its row.
pub(super) const CALORIFIC_VALUE: Measure = Measure(&[
    Unit::new("kWh", "kwh/unit kwh/einheit").is(1, 1, ""),
    Unit::new("MJ", "").is(10, 36, ""),
    Unit::new("kWh/l", "kwh/liter kwh/litre").is(1, 1, "l"),
    Unit::new("MJ/l", "mj/liter mj/litre").is(10, 36, "l"),
    Unit::new("kWh/m3", "kwh/cbm").is(1, 1, "m3"),
    Unit::new("MJ/m3", "mj/cbm").is(10, 36, "m3"),
    Unit::new("kWh/kg", "").is(1, 1, "kg"),
    Unit::new("MJ/kg", "").is(10, 36, "kg"),
    Unit::new("kWh/t", "").is(1, 1, "t"),
    Unit::new("MWh/t", "").is(1_000, 1, "t"),
    Unit::new("GJ/t", "").is(10_000, 36, "t"),
]);
