//! What a tariff requires on its statements, and nobody has entered. Each is a doubt of its period.

use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;

use super::weather::YEAR_DAYS_MIN;
use crate::costs::CostKind;
use crate::days::Days;
use crate::facts::{
    AVERAGE, AVERAGE_KWH_PER_M2, DISTRICT_HEAT, ENERGY_SOURCES, GAS, GAS_NET, GREENHOUSE_GASES, HEATED_BY, LEVIES,
    METERING, OIL, PRIMARY_ENERGY_FACTOR, WEATHER, information_names,
};
use crate::place::BUILDING;
use crate::profile::Profile;
use crate::statement::Statement;

/// What has a price for its CO2.
const FOSSIL: [&str; 4] = [DISTRICT_HEAT, GAS, GAS_NET, OIL];

pub(super) fn doubts(
    profile: Profile<'_>,
    period: Days,
    statement: &Statement,
    it: &api::StatementInformation,
) -> Vec<Message> {
    let tariff = profile.tariff;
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
    if lacks(AVERAGE, &it.average_kwh) {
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
        && lacks_co2(sharing)
    {
        doubts.push(coded!(remark::Co2Missing { building, from }));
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

fn lacks_co2(sharing: &api::CostSharing) -> bool {
    let is_fuel = |cost: &&api::Cost| [CostKind::Fuel, CostKind::Stock].iter().any(|kind| kind.name() == cost.kind);
    let is_bought = |cost: &&api::Cost| {
        super::number(&cost.amount).is_some_and(|amount| amount.is_sign_positive() && !amount.is_zero())
    };
    sharing.co2.is_none() || sharing.costs.iter().filter(is_fuel).filter(is_bought).any(|cost| cost.co2_kg.is_empty())
}
