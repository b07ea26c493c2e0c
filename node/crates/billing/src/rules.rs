//! The percentages and rules by which a tariff shares a building's costs. `presets.toml` has the usual sets of them.

use std::collections::{BTreeMap, HashMap};

use jiff::ToSpan as _;
use protocol::coded;
use protocol::codes::Message;
use rust_decimal::Decimal;

use crate::days::Days;
use crate::input;
use crate::units::Counter;

const NAMES: [&str; 11] = [
    "heating_use_percent",
    "heating_by",
    "hot_water_use_percent",
    "estimated_area_percent",
    "degree_days",
    "reading_days",
    "hot_water_celsius",
    "cold_water_celsius",
    "hot_water_kwh_per_m3_kelvin",
    "hot_water_kwh_per_m2",
    "hot_water_divisor",
];
/// In place of a percentage: what the tariff charges for heat goes by use.
const HEAT_PRICE: &str = "heat-price";
/// What can measure the heating of a home.
pub(crate) const HEATING_DEVICES: [(&str, Counter); 3] =
    [("meters", Counter::Energy), ("allocators", Counter::AllocatorUnits), ("open-time", Counter::OpenTime)];
const DECIMALS: u32 = 4;
const NUMBER_MAX: u64 = 10_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Rules {
    /// `None`: the charge for heat goes by use, and the rest by area.
    pub heating_use_percent: Option<Decimal>,
    /// `None`: whatever the homes have.
    pub heating_by: Option<Counter>,
    /// `None`: the building makes none.
    pub hot_water: Option<HotWater>,
    /// With more of the area estimated, a part goes by area alone.
    pub estimated_area_percent: Option<Decimal>,
    /// The weight of each month. `None`: all days weigh the same.
    degree_days: Option<[Decimal; 12]>,
    /// A reading counts for a day that is at most so many days away.
    pub reading_days: i32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct HotWater {
    pub use_percent: Decimal,
    /// By which the water is warmed.
    pub kelvin: Decimal,
    pub kwh_per_m3_kelvin: Decimal,
    /// In a year.
    pub kwh_per_m2: Decimal,
    pub divisor: Decimal,
}

/// The rules of each, by its name.
pub fn presets() -> BTreeMap<String, HashMap<String, String>> {
    toml::from_str(include_str!("presets.toml")).expect("the presets are tested")
}

/// Every rule, with its value in `given` or else in the `preset`. So a later change of the preset changes no stored tariff.
pub(crate) fn completed(preset: &str, given: &HashMap<String, String>) -> Result<HashMap<String, String>, Message> {
    let presets = presets();
    let names = [("", None)].into_iter().chain(presets.iter().map(|(name, rules)| (name.as_str(), Some(rules))));
    let preset = input::choice("preset", preset, &names.collect::<Vec<_>>())?;
    if let Some(text) = given.keys().find(|name| !NAMES.contains(&name.as_str())) {
        return Err(coded!(error::BillingValueWrong { field: "rule", text, choices: NAMES.join(", ") }));
    }
    let value = |name: &str| given.get(name).or_else(|| preset?.get(name)).map_or("", |value| value.trim()).to_owned();
    Ok(NAMES.into_iter().map(|name| (name.to_owned(), value(name))).collect())
}

impl Rules {
    pub(crate) fn parse(rules: &HashMap<String, String>) -> Result<Self, Message> {
        let text = |name: &str| rules.get(name).map_or("", String::as_str);
        let optional = |name: &str, most: u64| {
            (!text(name).is_empty()).then(|| input::decimal(name, text(name), most, DECIMALS)).transpose()
        };
        let needed = |field: &str, most: u64| {
            optional(field, most)?.ok_or_else(|| coded!(error::BillingFieldMissing { field: format!("rule {field}") }))
        };
        let above = |rule: &str, least: Decimal| {
            let value = Some(needed(rule, NUMBER_MAX)?).filter(|value| *value > least);
            value.ok_or_else(|| coded!(error::RuleTooLow { rule, text: text(rule), least }))
        };
        let hot_water = |use_percent| {
            let cold = needed("cold_water_celsius", 100)?;
            Ok::<_, Message>(HotWater {
                use_percent,
                kelvin: above("hot_water_celsius", cold)? - cold,
                kwh_per_m3_kelvin: needed("hot_water_kwh_per_m3_kelvin", NUMBER_MAX)?,
                kwh_per_m2: needed("hot_water_kwh_per_m2", NUMBER_MAX)?,
                divisor: above("hot_water_divisor", Decimal::ZERO)?,
            })
        };
        let (percent, by) = ("heating_use_percent", text("heating_by"));
        Ok(Self {
            heating_use_percent: (text(percent) != HEAT_PRICE).then(|| needed(percent, 100)).transpose()?,
            heating_by: (!by.is_empty()).then(|| input::choice("heating_by", by, &HEATING_DEVICES)).transpose()?,
            hot_water: optional("hot_water_use_percent", 100)?.map(hot_water).transpose()?,
            estimated_area_percent: optional("estimated_area_percent", 100)?,
            degree_days: Some(text("degree_days")).filter(|text| !text.is_empty()).map(months).transpose()?,
            reading_days: above("reading_days", Decimal::ZERO)?.ceil().try_into().unwrap_or(i32::MAX),
        })
    }

    /// How much heating these days stand for.
    pub(crate) fn season(&self, days: Days) -> Decimal {
        let Some(weights) = self.degree_days else { return days.count().into() };
        let firsts = days.from.first_of_month().series(1.month()).take_while(|day| *day < days.to);
        let weight = |part: Days| {
            let month = weights.get(usize::from(part.from.month().unsigned_abs()) - 1).copied().unwrap_or_default();
            month * Decimal::from(part.count()) / Decimal::from(part.from.days_in_month())
        };
        days.cut(firsts).into_iter().map(weight).sum()
    }
}

fn months(text: &str) -> Result<[Decimal; 12], Message> {
    let weight = |text| input::decimal("", text, NUMBER_MAX, DECIMALS).ok().filter(|weight| !weight.is_zero());
    let weights: Option<Vec<_>> = text.split_whitespace().map(weight).collect();
    weights.and_then(|weights| weights.try_into().ok()).ok_or_else(|| coded!(error::DegreeDaysWrong { text }))
}
