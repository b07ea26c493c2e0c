//! What a tariff requires on its statements, and nobody has entered. Each is a doubt of its period.

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;

use super::weather::YEAR_DAYS_MIN;
use crate::costs::{Cost, CostKind};
use crate::days::Days;
use crate::facts::{
    AVERAGE, AVERAGE_KWH_PER_M2, DISTRICT_HEAT, ENERGY_SOURCES, GAS, GAS_L, GAS_NET, GREENHOUSE_GASES, HEATED_BY,
    LEVIES, LPG, METERING, OIL, PRIMARY_ENERGY_FACTOR, WEATHER, information_names,
};
use crate::place::BUILDING;
use crate::profile::Profile;
use crate::slice::Terms;
use crate::statement::Statement;

/// What has a price for its CO2.
const FOSSIL: [&str; 6] = [DISTRICT_HEAT, GAS, GAS_NET, GAS_L, LPG, OIL];
/// An amendment of the CO2KostAufG is reported to divide the costs of some fossil boilers differently from this year on.
const CO2_RULES_END_YEAR: i16 = 2028;

pub(super) fn doubts(
    profile: Profile<'_>,
    terms: Terms<'_>,
    statement: &Statement,
    it: &api::StatementInformation,
) -> Vec<Message> {
    let tariff = profile.tariff;
    let period = terms.period;
    let from = period.from;
    let is_known = |name: &str| match name {
        ENERGY_SOURCES | GREENHOUSE_GASES | PRIMARY_ENERGY_FACTOR if profile.boiler().is_some() => true,
        LEVIES if tariff.tax.is_some() || !it.building_taxes.is_empty() => true,
        _ => profile.text(name).is_some(),
    };
    let texts = information_names().filter(|name| tariff.requires(name) && !is_known(name));
    let mut doubts =
        Vec::from_iter(texts.map(|name| coded!(remark::InformationMissing { tariff: tariff.name(), name, from })));
    let building = statement.place.top(BUILDING).path();
    let lacks = |name: &str, value: &str| tariff.requires(name) && value.is_empty();
    if lacks(WEATHER, &it.weather_by) && period.count() >= YEAR_DAYS_MIN {
        doubts.push(coded!(remark::WeatherUnknown { tariff: tariff.name(), from }));
    }
    // A customer with a whole building has no average home to be compared with.
    let needs_benchmark = !statement.place.is_home() && lacks(WEATHER, &it.average_kwh);
    if lacks(AVERAGE, &it.average_kwh) || needs_benchmark {
        doubts.push(coded!(remark::InformationMissing { tariff: tariff.name(), name: AVERAGE_KWH_PER_M2, from }));
    }
    if lacks(HEATED_BY, &it.heated_by) {
        doubts.push(coded!(remark::HeatSourceUnknown { building, from }));
    }
    let Some((sharing, rules)) = statement.sharing.as_ref().zip(tariff.rules.as_ref()) else { return doubts };
    if lacks(METERING, &it.building_metering) {
        doubts.push(coded!(remark::MeteringCostsMissing { building, from }));
    }
    if rules.co2.as_ref().is_some_and(|rule| rule.from <= from)
        && FOSSIL.contains(&it.heated_by.as_str())
        && lacks_co2(sharing, terms.costs)
    {
        doubts.push(coded!(remark::Co2Missing { building, from }));
    }
    if tariff.requires(HEATED_BY) && !sharing.hot_water_formula.is_empty() {
        doubts.push(coded!(remark::HotWaterByFormula { building }));
    }
    if rules.co2.is_some() && profile.boiler().is_some_and(|fuel| FOSSIL.contains(&fuel)) && outlasts_co2_rules(period)
    {
        doubts.push(coded!(remark::Co2RulesOutdated { building, year: CO2_RULES_END_YEAR }));
    }
    let percents = rules
        .heating_use_percent
        .into_iter()
        .chain(rules.hot_water.map(|it| it.use_percent))
        .chain(rules.group_use_percent);
    if let Some((percent, least)) = percents.min().zip(rules.use_percent_min).filter(|(percent, least)| percent < least)
    {
        doubts.push(coded!(remark::UsePercentLow { tariff: tariff.name(), percent, least }));
    }
    doubts
}

fn lacks_co2(sharing: &api::CostSharing, costs: &[Cost]) -> bool {
    let is_fuel = |cost: &&api::Cost| [CostKind::Fuel, CostKind::Stock].iter().any(|kind| kind.name() == cost.kind);
    let is_bought = |cost: &&api::Cost| {
        super::number(&cost.amount).is_some_and(|amount| amount.is_sign_positive() && !amount.is_zero())
    };
    let is_standing = |cost: &api::Cost| costs.iter().any(|it| it.name == cost.name && it.is_standing_charge(costs));
    let mut invoices = sharing.costs.iter().filter(is_fuel).filter(is_bought).filter(|cost| !is_standing(cost));
    sharing.co2.is_none() || invoices.any(|cost| cost.co2_kg.is_empty())
}

fn outlasts_co2_rules(period: Days) -> bool {
    period.to > jiff::civil::date(CO2_RULES_END_YEAR, 1, 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::days::tests::days;

    #[test]
    fn the_co2_rules_are_doubted_for_a_period_with_a_day_of_2028() {
        let periods = [days("2027-01-01", "2028-01-01"), days("2027-01-02", "2028-01-02")];
        assert_eq!(periods.map(outlasts_co2_rules), [false, true]);
    }
}
