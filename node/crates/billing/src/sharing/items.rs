//! The cost items that a period has of a building, with the energy and the CO2 of their fuel.

use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use super::stock::Store;
use crate::costs::{Cost, CostKind};
use crate::facts::{HEAT_PUMP, HEATED_BY};
use crate::profile::Profile;
use crate::rules::Rules;
use crate::slice::Terms;

/// Whether its quantity is energy that heats the building.
fn is_fuel(cost: &Cost, building: Profile<'_>) -> bool {
    let drives_heat_pump =
        cost.kind == CostKind::Electricity && cost.details.quantity.is_some() && building.boiler() == Some(HEAT_PUMP);
    matches!(cost.kind, CostKind::Fuel | CostKind::Stock) || drives_heat_pump
}

/// The kg of so many kWh and their cost, with tax if the costs have that.
pub(super) fn co2_of(building: Profile<'_>, kwh: Decimal) -> Option<[Decimal; 2]> {
    let [kg, net] = building.co2_of(kwh)?;
    Some([kg, if building.tariff.tax.is_some_and(|tax| tax.is_included) { building.with_tax(net) } else { net }])
}

/// Returns `cost` with the usual calorific value, and the CO2 of its energy, where the invoice has none.
fn completed(cost: &Cost, rules: &Rules, building: Profile<'_>) -> Cost {
    let mut details = cost.details;
    if is_fuel(cost, building) {
        let usual = || rules.kwh_per_unit(building.text(HEATED_BY)?, details.unit);
        details.kwh_per_unit = details.kwh_per_unit.or_else(usual);
        if let Some([kg, co2_cost]) =
            details.kwh().filter(|_| details.co2_kg.is_none()).and_then(|kwh| co2_of(building, kwh))
        {
            details.co2_kg = Some(kg);
            details.co2_cost = Some(co2_cost);
        }
    }
    Cost { details: details.times(Decimal::ONE, &cost.currency), ..cost.clone() }
}

pub(super) fn of_period(terms: Terms<'_>, rules: &Rules, building: Profile<'_>) -> Result<Vec<Cost>, Message> {
    let all = Vec::from_iter(terms.costs.iter().map(|cost| completed(cost, rules, building)));
    let store = Store::of(&all, terms.period, rules.reading_days);
    let is_apart = |cost: &&Cost| cost.kind != CostKind::Stock && (store.is_none() || !cost.is_stored());
    let mut items = store.as_ref().map_or(Ok(Vec::new()), |store| store.lines(terms.period))?;
    items.extend(all.iter().filter(is_apart).filter_map(|cost| cost.within(terms.period)));
    Ok(items)
}

/// The energy of all fuel among `items`. A credit and a standing charge need no quantity.
pub(super) fn fuel_kwh(items: &[Cost], building: Profile<'_>) -> Result<Decimal, Message> {
    let mut sum = Decimal::ZERO;
    for item in items.iter().filter(|item| is_fuel(item, building)) {
        let is_credit = item.amount <= Decimal::ZERO && item.details.quantity.is_none();
        let kwh = item.details.kwh().or((is_credit || item.is_standing_charge(items)).then_some(Decimal::ZERO));
        sum += kwh.ok_or_else(|| coded!(remark::FuelQuantityMissing { name: item.name }))?;
    }
    if sum > Decimal::ZERO { Ok(sum.round_dp(3).normalize()) } else { Err(coded!(remark::FuelUnknown)) }
}
