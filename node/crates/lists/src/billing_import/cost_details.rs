//! What a row of costs has beside its amount: its fuel, its CO2, and the labour and taxes that the amount includes.

use api_messages::admin as api;
use billing::{Decimal, Money};
use message_codes::Message;
use message_codes::coded;

use super::money::Amounts;
use super::quantities::Quantities;
use super::{Options, Report, measures};
use crate::table::{Row, Table};

/// For each unit of fuel, the least and the most kWh of the usual fuels: from wet wood to propane. A m3 is of gas, or of wood.
const CALORIFIC_RANGES: [(&str, u32, u32); 5] =
    [("l", 4, 13), ("kg", 1, 15), ("t", 1_000, 15_000), ("m3", 4, 30), ("m3", 400, 3_500)];

pub(super) struct CostDetails<'a> {
    fuel: Quantities<'a>,
    calorific_values: Quantities<'a>,
    emissions: Quantities<'a>,
    /// `co2_cost`, `labour` and `included_taxes`.
    parts: [Amounts<'a>; 3],
}

fn text(number: Option<Decimal>) -> String {
    number.map(|number| number.normalize().to_string()).unwrap_or_default()
}

impl<'a> CostDetails<'a> {
    pub fn new(table: &'a Table, options: &Options) -> Result<Self, Message> {
        let marks = options.marks(&["amount"]);
        Ok(Self {
            fuel: Quantities::new(table, "fuel_quantity", measures::FUEL, marks)?,
            calorific_values: Quantities::new(table, "kwh_per_unit", measures::CALORIFIC_VALUE, marks)?,
            emissions: Quantities::new(table, "co2_kg", measures::EMISSIONS, marks)?,
            parts: ["co2_cost", "labour", "included_taxes"].map(|column| Amounts::new(table, column, marks)),
        })
    }

    /// Returns a cost with nothing but the details of a row whose amount is `whole`. `None` after an error.
    pub fn read(&self, row: Row<'a>, whole: &Money, report: &mut Report) -> Option<api::Cost> {
        let beside = report.check(row, "fuel_unit", row.cell("fuel_unit").text())?;
        let fuel = report.check(row, "fuel_quantity", self.fuel.with_unit(row, &beside))?;
        let unit = fuel.map_or(beside.as_str(), |(_, unit)| unit.unwrap_or_default());
        let kwh_per_unit = report.check(row, "kwh_per_unit", self.calorific_value(row, unit));
        let co2_kg = report.check(row, "co2_kg", self.emissions.read(row));
        let [co2_cost, labour, taxes] =
            self.parts.each_ref().map(|parts| report.check(row, parts.column, parts.part_of(row, whole)));
        Some(api::Cost {
            quantity: text(fuel.map(|(quantity, _)| quantity)),
            unit: unit.to_owned(),
            kwh_per_unit: text(kwh_per_unit?),
            co2_kg: text(co2_kg?),
            co2_cost: text(co2_cost?),
            labour: text(labour?),
            taxes: text(taxes?),
            ..api::Cost::default()
        })
    }

    /// Returns the kWh of one `unit` of fuel. A value without a unit of its own has to be that of a usual fuel.
    fn calorific_value(&self, row: Row<'_>, unit: &str) -> Result<Option<Decimal>, Message> {
        let Some((value, per)) = self.calorific_values.with_unit(row, "")? else { return Ok(None) };
        let ranges = Vec::from_iter(CALORIFIC_RANGES.iter().filter(|(of, ..)| *of == unit));
        let is_usual =
            ranges.iter().any(|(_, least, most)| (Decimal::from(*least)..=Decimal::from(*most)).contains(&value));
        match (per.filter(|per| !per.is_empty() && *per != unit), unit) {
            // A quantity of energy needs none.
            _ if ranges.is_empty() => Ok(Some(value)),
            (Some("kg"), "t") => Ok(Some(value.saturating_mul(Decimal::ONE_THOUSAND))),
            (Some("t"), "kg") => Ok(Some(value / Decimal::ONE_THOUSAND)),
            (Some(per), _) => Err(coded!(file::UnitsDiffer { one: unit, other: per })),
            (None, _) if is_usual || per.is_some_and(|per| !per.is_empty()) => Ok(Some(value)),
            (None, _) => Err(coded!(file::CalorificValueImplausible { value, unit })),
        }
    }
}
