//! The percentages and rules by which a tariff shares a building's costs. `presets.toml` has the usual sets of them.

use std::collections::{BTreeMap, HashMap};
use std::sync::LazyLock;

use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;
use serde::Deserialize;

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
/// The rules that a tariff has only if it or its preset names them, since a node of feature level 6 refuses them.
const NEW_NAMES: [&str; 8] = [
    "use_percent_min",
    "group_use_percent",
    "hot_water_by_source",
    "fuel_kwh",
    "co2_from",
    "co2_steps",
    "co2_other_percent",
    "co2_restricted_percents",
];
/// The preset that has the properties of fuels, and the weights of months, for a tariff that lacks them.
const USUAL_PRESET: &str = "germany-2023";
/// The word in place of a percentage by which the tariff's charge for heat goes by use.
const HEAT_PRICE: &str = "heat-price";
/// What can measure the heating of a home.
pub(crate) const HEATING_DEVICES: [(&str, Counter); 3] =
    [("meters", Counter::Energy), ("allocators", Counter::AllocatorUnits), ("open-time", Counter::OpenTime)];
const DECIMALS: u32 = 4;
const NUMBER_MAX: u64 = 10_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Rules {
    /// The share of heating that goes by use. With `None`, that is the charge for heat.
    pub heating_use_percent: Option<Decimal>,
    /// The register by which heating is shared; `None` for whatever the homes have.
    pub heating_by: Option<Counter>,
    /// The rules for hot water; `None` if the building makes none.
    pub hot_water: Option<HotWater>,
    /// The share of the area that may be estimated. With more, a part goes by area alone.
    pub estimated_area_percent: Option<Decimal>,
    /// The weight of each month. `None`: all days weigh the same.
    degree_days: Option<[Decimal; 12]>,
    /// A reading counts for a day that is at most so many days away.
    pub reading_days: i32,
    /// A lower percentage by use is a doubt.
    pub use_percent_min: Option<Decimal>,
    /// The share that is divided among groups by their heat; `None` if homes with different devices are not shared as groups.
    pub group_use_percent: Option<Decimal>,
    /// The conversion of hot water's heat, by what heats a building.
    hot_water_by_source: BTreeMap<String, Conversion>,
    /// The usual calorific values, by what heats a building, and the unit of its fuel.
    fuel_kwh: BTreeMap<[String; 2], Decimal>,
    pub co2: Option<Co2Rule>,
}

/// The factor from the heat of hot water to what is bought for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Conversion {
    Times(Decimal),
    Over(Decimal),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Co2Rule {
    /// The first day on which a period may begin for the rule to apply.
    pub from: Date,
    /// The landlord's percentage from so many kg per m2 and year on.
    pub steps: BTreeMap<Decimal, Decimal>,
    /// The landlord's percentage of a building that is not mainly for living.
    pub other_percent: Decimal,
    /// What is left of the landlord's percentage with one restriction, and with two.
    pub restricted_percents: Vec<Decimal>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct HotWater {
    pub use_percent: Decimal,
    /// The degrees by which the water is warmed.
    pub kelvin: Decimal,
    pub kwh_per_m3_kelvin: Decimal,
    /// The heat for each m2 in a year.
    pub kwh_per_m2: Decimal,
    pub divisor: Decimal,
}

#[derive(Debug, Clone, Default, Deserialize)]
pub struct Preset {
    /// Its rules; empty if it shares no costs.
    #[serde(flatten)]
    pub rules: HashMap<String, String>,
    #[serde(default)]
    pub information: BTreeMap<String, String>,
}

/// Returns the presets by name.
pub fn presets() -> &'static BTreeMap<String, Preset> {
    static PRESETS: LazyLock<BTreeMap<String, Preset>> =
        LazyLock::new(|| toml::from_str(include_str!("presets.toml")).expect("the presets are tested"));
    &PRESETS
}

impl Preset {
    /// Finds a preset; for an empty name, one without anything.
    pub(crate) fn named(name: &str) -> Result<Self, Message> {
        let names =
            [("", None)].into_iter().chain(presets().iter().map(|(name, preset)| (name.as_str(), Some(preset))));
        Ok(input::choice("preset", name, &Vec::from_iter(names))?.cloned().unwrap_or_default())
    }

    /// Returns every rule, with its value in `given` or else here. So a later change of the preset changes no stored tariff.
    pub(crate) fn completed(&self, given: &HashMap<String, String>) -> Result<HashMap<String, String>, Message> {
        let names = [NAMES.as_slice(), &NEW_NAMES].concat();
        if let Some(text) = given.keys().find(|name| !names.contains(&name.as_str())) {
            return Err(coded!(error::BillingValueWrong { field: "rule", text, choices: names.join(", ") }));
        }
        let rule = |name: &str| {
            let value = given.get(name).or_else(|| self.rules.get(name)).map(|value| value.trim());
            Some((name.to_owned(), value.or((!Rules::is_new(name)).then_some(""))?.to_owned()))
        };
        Ok(names.into_iter().filter_map(rule).collect())
    }
}

/// Parses a rule such as `oil l 10, pellets kg 5`. `entry` gets the words of each.
fn entries<T, C: FromIterator<T>>(rule: &str, text: &str, entry: impl Fn(&[&str]) -> Option<T>) -> Result<C, Message> {
    let parts = text.split(',').filter(|part| !part.trim().is_empty());
    let all: Option<C> = parts.map(|part| entry(&Vec::from_iter(part.split_whitespace()))).collect();
    let example = || presets().get(USUAL_PRESET).and_then(|preset| preset.rules.get(rule)).cloned().unwrap_or_default();
    all.ok_or_else(|| coded!(error::RuleWrong { rule, text, example: example() }))
}

fn number(text: &str, most: u64) -> Option<Decimal> {
    input::decimal("", text, most, DECIMALS).ok()
}

fn conversion(words: &[&str]) -> Option<(String, Conversion)> {
    let [source, operation] = words else { return None };
    let (sign, factor) = operation.split_at_checked(1)?;
    let factor = number(factor, NUMBER_MAX).filter(|factor| !factor.is_zero())?;
    let conversion = match sign {
        "*" => Conversion::Times(factor),
        "/" => Conversion::Over(factor),
        _ => return None,
    };
    Some(((*source).to_owned(), conversion))
}

fn calorific_value(words: &[&str]) -> Option<([String; 2], Decimal)> {
    let [source, unit, kwh] = words else { return None };
    Some(([*source, *unit].map(str::to_owned), number(kwh, NUMBER_MAX)?))
}

fn step(words: &[&str]) -> Option<(Decimal, Decimal)> {
    let [kg, percent] = words else { return None };
    number(kg, NUMBER_MAX).zip(number(percent, 100))
}

impl Rules {
    pub(crate) fn is_new(name: &str) -> bool {
        NEW_NAMES.contains(&name)
    }

    pub(crate) fn usual() -> &'static Self {
        static USUAL: LazyLock<Rules> = LazyLock::new(|| {
            Preset::named(USUAL_PRESET).and_then(|preset| Rules::parse(&preset.rules)).expect("the presets are tested")
        });
        &USUAL
    }

    /// Returns the factor for the heat of hot water; `None` if that counts as it is.
    pub(crate) fn conversion(&self, heated_by: &str) -> Option<Conversion> {
        let rules = if self.hot_water_by_source.is_empty() { Self::usual() } else { self };
        rules.hot_water_by_source.get(heated_by).copied()
    }

    pub(crate) fn kwh_per_unit(&self, heated_by: &str, unit: &str) -> Option<Decimal> {
        let rules = if self.fuel_kwh.is_empty() { Self::usual() } else { self };
        rules.fuel_kwh.get(&[heated_by, unit].map(str::to_owned)).copied()
    }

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
        let co2 = |steps| {
            let restricted = "co2_restricted_percents";
            let percents =
                text(restricted).split_whitespace().map(|text| input::decimal(restricted, text, 100, DECIMALS));
            Ok::<_, Message>(Co2Rule {
                from: input::day("co2_from", text("co2_from"))?,
                steps,
                other_percent: needed("co2_other_percent", 100)?,
                restricted_percents: percents.collect::<Result<_, _>>()?,
            })
        };
        let steps: BTreeMap<_, _> = entries("co2_steps", text("co2_steps"), step)?;
        let (percent, by) = ("heating_use_percent", text("heating_by"));
        Ok(Self {
            use_percent_min: optional("use_percent_min", 100)?,
            group_use_percent: optional("group_use_percent", 100)?,
            hot_water_by_source: entries("hot_water_by_source", text("hot_water_by_source"), conversion)?,
            fuel_kwh: entries("fuel_kwh", text("fuel_kwh"), calorific_value)?,
            co2: (!steps.is_empty()).then(|| co2(steps)).transpose()?,
            heating_use_percent: (text(percent) != HEAT_PRICE).then(|| needed(percent, 100)).transpose()?,
            heating_by: (!by.is_empty()).then(|| input::choice("heating_by", by, &HEATING_DEVICES)).transpose()?,
            hot_water: optional("hot_water_use_percent", 100)?.map(hot_water).transpose()?,
            estimated_area_percent: optional("estimated_area_percent", 100)?,
            degree_days: Some(text("degree_days")).filter(|text| !text.is_empty()).map(months).transpose()?,
            reading_days: above("reading_days", Decimal::ZERO)?.ceil().try_into().unwrap_or(i32::MAX),
        })
    }

    pub(crate) const fn has_degree_days(&self) -> bool {
        self.degree_days.is_some()
    }

    /// How much heating these days stand for.
    pub(crate) fn season(&self, days: Days) -> Decimal {
        let Some(weights) = self.degree_days else { return days.count().into() };
        let weight = |part: Days| {
            let month = weights.get(usize::from(part.from.month().unsigned_abs()) - 1).copied().unwrap_or_default();
            month * Decimal::from(part.count()) / Decimal::from(part.from.days_in_month())
        };
        days.cut(days.month_starts()).into_iter().map(weight).sum()
    }
}

fn months(text: &str) -> Result<[Decimal; 12], Message> {
    let weight = |text| input::decimal("", text, NUMBER_MAX, DECIMALS).ok().filter(|weight| !weight.is_zero());
    let weights: Option<Vec<_>> = text.split_whitespace().map(weight).collect();
    weights.and_then(|weights| weights.try_into().ok()).ok_or_else(|| coded!(error::DegreeDaysWrong { text }))
}
