//! The costs of a building in a period, and how they are divided between heating and hot water.

use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use rust_decimal::Decimal;

use super::stays::Stay;
use crate::costs::{Cost, CostPart};
use crate::days::Days;
use crate::prices::{by_time, charge};
use crate::row::Row;
use crate::rules::HotWater;
use crate::slice::Terms;
use crate::statement::{Charge, Item};
use crate::tariffs::{Tariff, money};
use crate::units::{Unit, rounded};

const YEAR_DAYS: i64 = 365;
const AREA_DECIMALS: u32 = 2;
const KWH_DECIMALS: u32 = 3;

#[derive(Debug)]
pub(super) struct Costs {
    /// Without its parts.
    pub message: api::CostSharing,
    items: Vec<Cost>,
    currency: String,
    tariff: String,
    /// What the tariffs charge, and what of that for heat.
    charged: Decimal,
    heat_charge: Decimal,
    /// `None` without a main meter.
    kwh: Option<Decimal>,
    hot_water_kwh: Decimal,
    is_information: bool,
}

fn joules<'a>(rows: impl IntoIterator<Item = &'a &'a Row>) -> Decimal {
    rows.into_iter().map(|row| Decimal::from(row.used.unwrap_or(0))).sum()
}

/// The building is charged as one customer with the area of all its homes.
fn charges(days: Days, tariff: &Tariff, stays: &[Stay<'_>], mains: Option<&[&Row]>) -> Result<Vec<Charge>, Message> {
    let within = |stay: &Stay<'_>| Days::new(stay.days.from.max(days.from), stay.days.to.min(days.to)).ok();
    let area_days: Decimal =
        stays.iter().filter_map(|stay| Some(stay.area * Decimal::from(within(stay)?.count()))).sum();
    let area = rounded(area_days / Decimal::from(days.count()), AREA_DECIMALS).normalize();
    let mut charges = Vec::new();
    charges.extend(tariff.fixed.map(|price| by_time(tariff, Item::Fixed, days, (Decimal::ONE, ""), price)));
    charges.extend(tariff.area_price.map(|price| by_time(tariff, Item::Area, days, (area, "m2"), price)));
    if let Some(price) = tariff.heat_price {
        let mains = mains.ok_or_else(|| coded!(remark::BuildingMeterMissing { tariff: tariff.name() }))?;
        let quantity = tariff.unit.amount(joules(mains.iter().filter(|row| days.contains(row.days.from))));
        charges.push(charge(tariff, Item::Heat, days, (quantity, tariff.unit.name()), price, quantity * price));
    }
    Ok(charges)
}

impl Costs {
    /// All of them are heating until they are [divided](Self::divide). `tariffs` are at least one, and have the same rules.
    pub fn new(
        terms: Terms<'_>,
        tariffs: &[(Days, &Tariff)],
        stays: &[Stay<'_>],
        mains: Option<&[&Row]>,
    ) -> Result<Self, Message> {
        let (_, last) = tariffs.last().filter(|_| !stays.is_empty()).ok_or_else(|| coded!(remark::HomesMissing))?;
        let (currency, tariff) = (last.message.currency.clone(), last.name().to_owned());
        let items: Vec<_> = terms.costs.iter().filter_map(|cost| cost.within(terms.period)).collect();
        if let Some(cost) = items.iter().find(|cost| cost.currency != currency) {
            return Err(coded!(remark::CostCurrencyDiffers { name: cost.name, currency: cost.currency, tariff }));
        }
        let has_hot_water = last.rules.as_ref().is_some_and(|rules| rules.hot_water.is_some());
        if let Some(cost) = items.iter().find(|cost| cost.part == CostPart::HotWater && !has_hot_water) {
            return Err(coded!(remark::HotWaterUnshared { meters: cost.name, tariff }));
        }
        let all =
            tariffs.iter().filter(|_| !terms.is_information).map(|(days, tariff)| charges(*days, tariff, stays, mains));
        let all = all.collect::<Result<Vec<_>, _>>()?.concat();
        if all.is_empty() && items.is_empty() && !terms.is_information {
            return Err(coded!(remark::CostsMissing { tariff }));
        }
        let charged: Decimal = all.iter().map(|charge| charge.amount).sum();
        let heat_charge = all.iter().filter(|charge| charge.item == Item::Heat).map(|charge| charge.amount).sum();
        let kwh = mains.map(|rows| Unit::KWH.amount(joules(rows)));
        let message = api::CostSharing {
            charges: all.iter().map(Charge::message).collect(),
            costs: items.iter().map(Cost::message).collect(),
            total: money(charged + items.iter().map(|cost| cost.amount).sum::<Decimal>(), &currency).to_string(),
            heat_kwh: kwh.map(|kwh| kwh.to_string()).unwrap_or_default(),
            ..Default::default()
        };
        let (hot_water_kwh, is_information) = (Decimal::ZERO, terms.is_information);
        Ok(Self { message, items, currency, tariff, charged, heat_charge, kwh, hot_water_kwh, is_information })
    }

    /// The heat of hot water is that of its `meters`; or it follows from its `volume` in m3, or else from the floor area.
    pub fn divide(
        &mut self,
        rule: HotWater,
        meters: &[&Row],
        volume: Option<Decimal>,
        stays: &[Stay<'_>],
    ) -> Result<(), Message> {
        let main = self.kwh.ok_or_else(|| coded!(remark::BuildingMeterMissing { tariff: self.tariff }))?;
        let HotWater { kelvin, kwh_per_m3_kelvin, kwh_per_m2, divisor, .. } = rule;
        let shown = |number: Decimal| rounded(number, KWH_DECIMALS).normalize();
        let (by, formula, kwh) = match volume.map(shown) {
            _ if meters.iter().any(|row| row.used.is_some()) => {
                ("meter", String::new(), Unit::KWH.amount(joules(meters)))
            }
            Some(volume) => (
                "volume",
                format!("{kwh_per_m3_kelvin} × {volume} m³ × {kelvin} K ÷ {divisor}"),
                kwh_per_m3_kelvin * volume * kelvin / divisor,
            ),
            None => {
                let area = shown(stays.iter().map(Stay::area_days).sum::<Decimal>() / Decimal::from(YEAR_DAYS));
                ("area", format!("{kwh_per_m2} × {area} m² ÷ {divisor}"), kwh_per_m2 * area / divisor)
            }
        };
        // In summer all heat is for hot water, and the formula may give more.
        self.hot_water_kwh = if self.is_information { shown(kwh).min(main) } else { shown(kwh) };
        if self.hot_water_kwh > main {
            return Err(coded!(remark::HotWaterAboveMain { amount: kwh.round(), main: main.round() }));
        }
        let message = &mut self.message;
        (message.hot_water_kwh, message.hot_water_by) = (self.hot_water_kwh.to_string(), by.to_owned());
        message.hot_water_formula = formula;
        Ok(())
    }

    /// The heat of `part`.
    pub fn kwh(&self, part: CostPart) -> Decimal {
        if part == CostPart::HotWater { self.hot_water_kwh } else { self.kwh.unwrap_or_default() - self.hot_water_kwh }
    }

    /// What `part` has of a joint `amount`.
    fn of_joint(&self, part: CostPart, amount: Decimal) -> Decimal {
        let hot_water = (amount * self.hot_water_kwh).checked_div(self.kwh.unwrap_or_default()).unwrap_or_default();
        let hot_water = money(hot_water, &self.currency);
        money(if part == CostPart::HotWater { hot_water } else { amount - hot_water }, &self.currency)
    }

    fn items(&self, part: CostPart) -> Decimal {
        self.items.iter().filter(|cost| cost.part == part).map(|cost| cost.amount).sum()
    }

    pub fn joint(&self) -> Decimal {
        money(self.charged + self.items(CostPart::Joint), &self.currency)
    }

    /// What `part` has of the joint costs, and its own items.
    pub fn amounts(&self, part: CostPart) -> [Decimal; 2] {
        [self.of_joint(part, self.joint()), money(self.items(part), &self.currency)]
    }

    /// What `part` has of the charge for heat.
    pub fn heat_charge(&self, part: CostPart) -> Decimal {
        self.of_joint(part, self.heat_charge)
    }
}
