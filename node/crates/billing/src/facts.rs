//! What is known of a home or a building beside its account and area, and the information that a tariff puts on statements.

use std::collections::{BTreeMap, HashMap};

use protocol::coded;
use protocol::codes::Message;

use crate::input;

pub type Facts = BTreeMap<String, String>;

pub(crate) const CAPACITY: &str = "capacity";
pub(crate) const FLOW_CAPACITY: &str = "flow_capacity";
pub(crate) const HEATED_BY: &str = "heated_by";
pub(crate) const DISTRICT_HEAT: &str = "district-heat";
pub(crate) const HEAT_PUMP: &str = "heat-pump";
pub(crate) const CLIMATE_FACTOR: &str = "climate_factor";
pub(crate) const REQUIRED: &str = "required";
const TEXT_CHARACTERS_MAX: usize = 500;
const TEXT_LINES_MAX: usize = 6;
const DECIMALS: u32 = 8;

#[derive(Debug, Clone, Copy)]
enum Form {
    /// From 0 to this.
    Number(u64),
    Choice(&'static [&'static str]),
    Text,
}

const OF_HOMES: [(&str, Form); 2] = [(CAPACITY, Form::Number(10_000_000)), (FLOW_CAPACITY, Form::Number(100_000))];
const OF_BUILDINGS: [(&str, Form); 5] = [
    (HEATED_BY, Form::Choice(&[DISTRICT_HEAT, "gas", "gas-net", "oil", "pellets", HEAT_PUMP])),
    ("building_use", Form::Choice(&["residential", "other", "owners"])),
    ("co2_restrictions", Form::Choice(&["0", "1", "2"])),
    ("co2_landlord_percent", Form::Number(100)),
    (CLIMATE_FACTOR, Form::Number(3)),
];
/// A tariff has them, and a building or a home may have its own.
const INFORMATION: [(&str, Form); 13] = [
    ("energy_sources", Form::Text),
    ("renewable_percent", Form::Number(100)),
    ("greenhouse_gases", Form::Text),
    ("primary_energy_factor", Form::Number(10)),
    ("levies", Form::Text),
    ("contacts", Form::Text),
    ("complaints", Form::Text),
    ("dispute_resolution", Form::Text),
    ("co2_kg_per_kwh", Form::Number(2)),
    ("co2_price", Form::Number(100_000)),
    ("average_kwh_per_m2", Form::Number(1_000)),
    ("base_load_percent", Form::Number(100)),
    ("area_fee", Form::Number(100_000_000)),
];
/// What `required` can name beside the information.
const FURTHER_REQUIRED: [&str; 4] = [HEATED_BY, "weather", "average", "metering"];

/// Without the spaces around it. An empty value is always right.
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
