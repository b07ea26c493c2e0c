//! The heating of a month in a building without a main meter, for its information: what its devices counted, times the kWh that a
//! unit had in the last issued year.

use std::collections::BTreeMap;

use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use super::groups::Group;
use super::parts::Building;
use crate::costs::CostPart;
use crate::facts::KWH_PER_UNIT;
use crate::item::Item;
use crate::row::Row;
use crate::statement::{Issued, Statement};
use crate::units::Counter;

#[derive(Debug, Clone, Copy)]
pub(super) struct CalculatedHeat {
    pub kwh: Decimal,
    /// Whether heat meters of the homes or of their groups counted all of it.
    pub is_metered: bool,
}

/// Returns the heating of `building`; `None` unless a month's information needs it. `outer` are the rows that are of no home.
pub(super) fn of_month(
    building: Building<'_>,
    groups: &[Group<'_>],
    outer: &[&Row],
) -> Result<Option<CalculatedHeat>, Message> {
    let Some(last_year) = building.terms.last_year.filter(|_| building.mains.is_none()) else { return Ok(None) };
    if building.rules.hot_water.is_none() && groups.iter().all(|group| group.counter == Counter::Energy) {
        return Ok(None);
    }
    if let Some(kwh) = groups.iter().map(|group| group.metered_kwh(outer)).sum() {
        return Ok(Some(CalculatedHeat { kwh, is_metered: true }));
    }
    let by_units = || {
        let [group] = groups else { return None };
        let factor =
            kwh_per_unit(last_year, group.uses.meters.unit()).or_else(|| building.profile.number(KWH_PER_UNIT));
        Some(group.uses.measured_sum()? * factor?)
    };
    let kwh = by_units().ok_or_else(|| coded!(remark::HeatPerUnitUnknown))?;
    Ok(Some(CalculatedHeat { kwh, is_metered: false }))
}

/// Returns the heating of the `issued` runs over what all their devices counted in `unit`.
fn kwh_per_unit(issued: &[Issued], unit: &str) -> Option<Decimal> {
    let figures = |statement: &Statement| {
        let sharing = statement.sharing.as_ref().filter(|sharing| sharing.groups.is_empty())?;
        let heating = sharing.parts.iter().find(|part| part.part == CostPart::Heating.name())?;
        let by_use = statement.charges.iter().find(|it| it.item == Item::HeatingUse && it.unit == unit)?;
        let (_, units) = by_use.pool?;
        Some([heating.kwh.parse().ok().filter(|kwh: &Decimal| !kwh.is_zero())?, units])
    };
    let by_run = BTreeMap::from_iter(issued.iter().filter_map(|it| Some((it.run, figures(&it.statement)?))));
    let kwh: Decimal = by_run.values().map(|[kwh, _]| kwh).sum();
    kwh.checked_div(by_run.values().map(|[_, units]| units).sum())
}
