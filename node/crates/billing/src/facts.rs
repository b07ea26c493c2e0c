//! What is known of a home or a building beside its account and area, and the information that a tariff puts on statements.

use std::collections::{BTreeMap, HashMap};

use message_codes::Message;
use message_codes::coded;

use crate::class_names::{CLASS, checked_class};
use crate::input;

pub type Facts = BTreeMap<String, String>;

pub(crate) const CAPACITY: &str = "capacity";
pub(crate) const FLOW_CAPACITY: &str = "flow_capacity";
pub(crate) const HEATED_BY: &str = "heated_by";
pub(crate) const DISTRICT_HEAT: &str = "district-heat";
pub(crate) const HEAT_PUMP: &str = "heat-pump";
pub(crate) const CLIMATE_FACTOR: &str = "climate_factor";
pub(crate) const REQUIRED: &str = "required";
pub(crate) const GAS: &str = "gas";
pub(crate) const GAS_NET: &str = "gas-net";
pub(crate) const GAS_L: &str = "gas-l";
pub(crate) const LPG: &str = "lpg";
pub(crate) const OIL: &str = "oil";
pub(crate) const BUILDING_ADDRESS: &str = "building_address";
pub(crate) const BUILDING_USE: &str = "building_use";
pub(crate) const CO2_RESTRICTIONS: &str = "co2_restrictions";
pub(crate) const CO2_LANDLORD_PERCENT: &str = "co2_landlord_percent";
pub(crate) const ENERGY_SOURCES: &str = "energy_sources";
pub(crate) const GREENHOUSE_GASES: &str = "greenhouse_gases";
pub(crate) const PRIMARY_ENERGY_FACTOR: &str = "primary_energy_factor";
pub(crate) const LEVIES: &str = "levies";
pub(crate) const CO2_KG_PER_KWH: &str = "co2_kg_per_kwh";
pub(crate) const CO2_PRICE: &str = "co2_price";
pub(crate) const AVERAGE_KWH_PER_M2: &str = "average_kwh_per_m2";
pub(crate) const BASE_LOAD_PERCENT: &str = "base_load_percent";
pub(crate) const AREA_FEE: &str = "area_fee";
pub(crate) const WEATHER: &str = "weather";
pub(crate) const AVERAGE: &str = "average";
pub(crate) const METERING: &str = "metering";
pub(crate) const OTHER_USE: &str = "other";
pub(crate) const OWNERS_USE: &str = "owners";
/// The floor area by which a home shares hot water; 0 if it has none.
pub const HOT_WATER_AREA: &str = "hot_water_area";
/// The heat that a rated unit of a building stands for, until a run tells it.
pub(crate) const KWH_PER_UNIT: &str = "kwh_per_unit";
const TEXT_CHARACTERS_MAX: usize = 500;
const TEXT_LINES_MAX: usize = 6;
const DECIMALS: u32 = 8;

#[derive(Debug, Clone, Copy)]
enum Form {
    /// A number from 0 to this.
    Number(u64),
    Choice(&'static [&'static str]),
    Text,
    Class,
}

const OF_HOMES: [(&str, Form); 4] = [
    (CLASS, Form::Class),
    (HOT_WATER_AREA, Form::Number(10_000_000)),
    (CAPACITY, Form::Number(10_000_000)),
    (FLOW_CAPACITY, Form::Number(100_000)),
];
const OF_BUILDINGS: [(&str, Form); 7] = [
    (BUILDING_ADDRESS, Form::Text),
    (HEATED_BY, Form::Choice(&[DISTRICT_HEAT, GAS, GAS_NET, GAS_L, LPG, OIL, "pellets", "wood-chips", HEAT_PUMP])),
    (BUILDING_USE, Form::Choice(&["residential", OTHER_USE, OWNERS_USE])),
    (CO2_RESTRICTIONS, Form::Choice(&["0", "1", "2"])),
    (CO2_LANDLORD_PERCENT, Form::Number(100)),
    (CLIMATE_FACTOR, Form::Number(3)),
    (KWH_PER_UNIT, Form::Number(1_000)),
];
/// The information on statements. A tariff has it, and a building or a home may have its own.
const INFORMATION: [(&str, Form); 13] = [
    (ENERGY_SOURCES, Form::Text),
    ("renewable_percent", Form::Number(100)),
    (GREENHOUSE_GASES, Form::Text),
    (PRIMARY_ENERGY_FACTOR, Form::Number(10)),
    (LEVIES, Form::Text),
    ("contacts", Form::Text),
    ("complaints", Form::Text),
    ("dispute_resolution", Form::Text),
    (CO2_KG_PER_KWH, Form::Number(2)),
    (CO2_PRICE, Form::Number(100_000)),
    (AVERAGE_KWH_PER_M2, Form::Number(1_000)),
    (BASE_LOAD_PERCENT, Form::Number(100)),
    (AREA_FEE, Form::Number(100_000_000)),
];
/// What `required` can name beside the information.
const FURTHER_REQUIRED: [&str; 4] = [HEATED_BY, WEATHER, AVERAGE, METERING];

/// Checks the value of a fact, and returns it without the spaces around it. An empty value is always right.
fn checked(name: &str, value: &str, known: &[(&str, Form)]) -> Result<String, Message> {
    let names = || Vec::from_iter(known.iter().map(|(name, _)| *name)).join(", ");
    let form = known.iter().find(|(other, _)| *other == name);
    let (_, form) =
        form.ok_or_else(|| coded!(error::BillingValueWrong { field: "name", text: name, choices: names() }))?;
    let value = value.trim();
    match *form {
        _ if value.is_empty() => Ok(String::new()),
        Form::Number(most) => Ok(input::decimal(name, value, most, DECIMALS)?.to_string()),
        Form::Choice(choices) => {
            input::choice(name, value, &Vec::from_iter(choices.iter().map(|it| (*it, *it)))).map(str::to_owned)
        }
        Form::Class => checked_class(value),
        Form::Text => input::lines(name, value, TEXT_LINES_MAX, TEXT_CHARACTERS_MAX),
    }
}

pub(crate) fn checked_facts(given: &HashMap<String, String>, is_building: bool) -> Result<Facts, Message> {
    let known = [OF_HOMES.as_slice(), &OF_BUILDINGS, &INFORMATION].concat();
    let fact = |(name, value): (&String, &String)| {
        if !is_building && OF_BUILDINGS.iter().any(|(other, _)| other == name) {
            return Err(coded!(error::FactNotOfHome { field: name }));
        }
        Ok((name.clone(), checked(name, value, &known)?))
    };
    given.iter().map(fact).collect()
}

pub(crate) fn checked_information(given: &HashMap<String, String>) -> Result<Facts, Message> {
    let known = [INFORMATION.as_slice(), &[(REQUIRED, Form::Text)]].concat();
    let entry = |(name, value): (&String, &String)| Ok((name.clone(), checked(name, value, &known)?));
    let information: Facts = given.iter().map(entry).collect::<Result<_, Message>>()?;
    let names = Vec::from_iter(information_names().chain(FURTHER_REQUIRED).map(|name| (name, ())));
    let mut required = information.get(REQUIRED).into_iter().flat_map(|required| required.split_whitespace());
    required.try_for_each(|name| input::choice(REQUIRED, name, &names))?;
    drop(required);
    Ok(information)
}

pub(crate) fn information_names() -> impl Iterator<Item = &'static str> {
    INFORMATION.into_iter().map(|(name, _)| name)
}
