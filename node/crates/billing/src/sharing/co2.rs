//! How the CO2 costs of a building are divided between its landlord and its tenants.

use api_messages::admin as api;
use jiff::ToSpan as _;
use rust_decimal::Decimal;

use crate::days::Days;
use crate::facts::{BUILDING_USE, CO2_LANDLORD_PERCENT, CO2_RESTRICTIONS, OTHER_USE, OWNERS_USE};
use crate::profile::Profile;
use crate::rules::Co2Rule;
use crate::tariffs::money;
use crate::units::rounded;

const YEAR_DAYS: i64 = 365;
const SHOWN_DECIMALS: u32 = 2;

#[derive(Debug, Clone, Copy)]
pub(super) struct Emissions<'a> {
    pub kg: Decimal,
    pub cost: Decimal,
    pub currency: &'a str,
    /// The m2 of all homes, also the vacant ones.
    pub area: Decimal,
    pub period: Days,
}

/// Divides the CO2 costs, and returns the division with what is taken off the building's costs.
pub(super) fn divide(rule: &Co2Rule, building: Profile<'_>, emissions: Emissions<'_>) -> (api::Co2Division, Decimal) {
    let Emissions { kg, cost, currency, area, period } = emissions;
    let mut kg_per_m2 = rounded(kg.checked_div(area).unwrap_or_default(), 1);
    kg_per_m2.rescale(1);
    let is_year = period.from.saturating_add(1.year()) == period.to;
    let days = Decimal::from(if is_year { YEAR_DAYS } else { period.count().into() });
    let bound = |yearly: &Decimal| yearly * days / Decimal::from(YEAR_DAYS);
    let shown = |number: Decimal| rounded(number, SHOWN_DECIMALS).normalize().to_string();
    let mut division =
        api::Co2Division { kg: shown(kg), area: shown(area), kg_per_m2: kg_per_m2.to_string(), ..Default::default() };
    let mut percent = Decimal::ZERO;
    if building.text(BUILDING_USE) == Some(OTHER_USE) {
        percent = rule.other_percent;
        "other-use".clone_into(&mut division.exception);
    } else {
        for (from, of_step) in &rule.steps {
            if kg_per_m2 < bound(from) {
                division.step_to = shown(bound(from));
                break;
            }
            percent = *of_step;
            division.step += 1;
            division.step_from = shown(bound(from));
        }
    }
    let restrictions = building.text(CO2_RESTRICTIONS).and_then(|count| count.parse::<usize>().ok()?.checked_sub(1));
    if let Some(left) = restrictions.and_then(|nth| rule.restricted_percents.get(nth)) {
        percent = percent * left / Decimal::ONE_HUNDRED;
        "restrictions".clone_into(&mut division.exception);
    }
    if let Some(entered) = building.number(CO2_LANDLORD_PERCENT) {
        percent = entered;
        "entered".clone_into(&mut division.exception);
    }
    let cost = money(cost, currency);
    let landlord = money(cost * percent / Decimal::ONE_HUNDRED, currency);
    division.landlord_percent = percent.normalize().to_string();
    division.cost = cost.to_string();
    division.landlord = landlord.to_string();
    division.tenants = money(cost - landlord, currency).to_string();
    division.is_only_shown = building.text(BUILDING_USE) == Some(OWNERS_USE);
    let taken_off = if division.is_only_shown { Decimal::ZERO } else { landlord };
    (division, taken_off)
}
