//! The costs of a building in a period, and how they are divided between heating and hot water.

use std::collections::BTreeMap;

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use super::co2::{self, Emissions};
use super::items;
use super::pools::Pool;
use super::stays::Stay;
use crate::allocation::allocate_in;
use crate::costs::{Cost, CostKind, CostPart};
use crate::days::Days;
use crate::facts::{DISTRICT_HEAT, HEAT_PUMP, HEATED_BY};
use crate::item::Item;
use crate::prices::{Portion, Pricing};
use crate::profile::Profile;
use crate::row::Row;
use crate::rules::{Conversion, HotWater, Rules};
use crate::slice::Terms;
use crate::statement::Charge;
use crate::tariffs::{Tariff, money};
use crate::units::{Counter, Unit, rounded};

const YEAR_DAYS: i64 = 365;
const AREA_DECIMALS: u32 = 2;
const KWH_DECIMALS: u32 = 3;

/// What the costs of a building are calculated from.
#[derive(Debug, Clone, Copy)]
pub(super) struct Building<'a> {
    pub terms: Terms<'a>,
    /// Its facts, with its last tariff.
    pub profile: Profile<'a>,
    /// The rules of all its tariffs.
    pub rules: &'a Rules,
    pub stays: &'a [Stay<'a>],
    /// The rows of its main meters; `None` without any.
    pub mains: Option<&'a [&'a Row]>,
}

#[derive(Debug)]
pub(super) struct Costs<'a> {
    building: Building<'a>,
    /// The message, without its parts.
    pub message: api::CostSharing,
    /// The items that are shared per home or per device.
    pub by_count: Vec<Cost>,
    /// The other costs by part, without the landlord's share of the CO2 costs.
    amounts: BTreeMap<CostPart, Decimal>,
    /// What the tariffs charge for heat.
    heat_charge: Decimal,
    /// The heat of the main meters.
    main_kwh: Option<Decimal>,
    /// The energy of a boiler's fuel, or why that is not known.
    fuel_kwh: Option<Result<Decimal, Message>>,
    /// That which divides joint costs, and its part for hot water.
    whole_kwh: Decimal,
    hot_water_kwh: Decimal,
    /// The heating of a month without a main meter, where it is calculated.
    calculated_heating: Option<Decimal>,
    /// Whether the heat divides nothing, since no cost is joint.
    is_apart: bool,
}

pub(super) fn joules<'a>(rows: impl IntoIterator<Item = &'a &'a Row>) -> Decimal {
    rows.into_iter().map(|row| Decimal::from(row.used.unwrap_or(0))).sum()
}

fn shown(kwh: Decimal) -> Decimal {
    rounded(kwh, KWH_DECIMALS).normalize()
}

impl Building<'_> {
    fn currency(&self) -> &str {
        &self.profile.tariff.message.currency
    }

    fn meter_missing(&self) -> Message {
        coded!(remark::BuildingMeterMissing { tariff: self.profile.tariff.name() })
    }

    /// The mean of all its homes together.
    fn area(&self, days: Days) -> Decimal {
        let area_days = |stay: &Stay<'_>| Some(stay.area * Decimal::from(stay.days.shared_with(days)?.count()));
        let area_days: Decimal = self.stays.iter().filter_map(area_days).sum();
        rounded(area_days / Decimal::from(days.count()), AREA_DECIMALS).normalize()
    }

    fn main_joules(&self, days: Days) -> Option<Decimal> {
        Some(joules(self.mains?.iter().filter(|row| days.contains(row.days.from))))
    }

    /// Returns what `tariff` charges the building for `days`, as one customer with the area of all its homes.
    fn charges(&self, days: Days, tariff: &Tariff) -> Result<Vec<Charge>, Message> {
        if tariff.has(Item::Heat) && self.mains.is_none() {
            return Err(coded!(remark::BuildingMeterMissing { tariff: tariff.name() }));
        }
        let seasons = days.split(days.month_starts(), |day| tariff.season(day));
        let counted = |days: Days| BTreeMap::from_iter(self.main_joules(days).map(|joules| (Counter::Energy, joules)));
        let seasons = Vec::from_iter(seasons.into_iter().map(|(days, _)| (days, counted(days))));
        let portions = seasons.iter().map(|(days, counted)| Portion {
            days: *days,
            area: Some(self.area(*days)),
            counted,
            hot_water: None,
        });
        let mut problems = Vec::new();
        let pricing = Pricing { tariff, household: self.profile.building, power: None };
        let charges = pricing.lines(&Vec::from_iter(portions), &mut problems);
        problems.pop().map_or(Ok(charges), Err)
    }
}

impl<'a> Costs<'a> {
    /// Gathers the costs of the period. All of them are heating until they are [divided](Self::divide). `tariffs` have the same rules.
    pub fn new(building: Building<'a>, tariffs: &[(Days, &Tariff)]) -> Result<Self, Message> {
        let Building { terms, profile, rules, stays, .. } = building;
        if stays.is_empty() {
            return Err(coded!(remark::HomesMissing));
        }
        let tariff = profile.tariff.name();
        let items = items::of_period(terms, rules, profile)?;
        let (by_count, pooled): (Vec<&Cost>, Vec<&Cost>) = items.iter().partition(|it| it.details.shared_by.is_some());
        if let Some(cost) = items.iter().find(|cost| cost.currency != building.currency()) {
            return Err(coded!(remark::CostCurrencyDiffers { name: cost.name, currency: cost.currency, tariff }));
        }
        if let Some(cost) = items.iter().find(|cost| cost.part == CostPart::HotWater && rules.hot_water.is_none()) {
            return Err(coded!(remark::HotWaterUnshared { meters: cost.name, tariff }));
        }
        let charges =
            tariffs.iter().filter(|_| !terms.is_information).map(|(days, tariff)| building.charges(*days, tariff));
        let charges = charges.collect::<Result<Vec<_>, _>>()?.concat();
        if charges.is_empty() && items.is_empty() && !terms.is_information {
            return Err(coded!(remark::CostsMissing { tariff }));
        }
        let mut amounts =
            BTreeMap::from([(CostPart::Joint, charges.iter().map(|charge| charge.amount).sum::<Decimal>())]);
        pooled.iter().for_each(|cost| *amounts.entry(cost.part).or_default() += cost.amount);
        let main_kwh = building.main_joules(terms.period).map(|joules| Unit::KWH.amount(joules));
        let message = api::CostSharing {
            charges: charges.iter().map(Charge::message).collect(),
            costs: items.iter().map(Cost::message).collect(),
            total: money(amounts.values().chain(by_count.iter().map(|cost| &cost.amount)).sum(), building.currency())
                .to_string(),
            heat_kwh: main_kwh.map(|kwh| kwh.to_string()).unwrap_or_default(),
            ..Default::default()
        };
        let has_invoice = items.iter().any(|cost| cost.kind == CostKind::Fuel);
        // The supplier's invoice stands for the main meter of a building that buys its heat.
        let goes_by_invoice = main_kwh.is_none() && has_invoice && profile.text(HEATED_BY) == Some(DISTRICT_HEAT);
        let goes_by_fuel = (profile.boiler().is_some() || goes_by_invoice) && !terms.is_information;
        let has_joint = !charges.is_empty() || pooled.iter().any(|cost| cost.part == CostPart::Joint);
        let lacks_fuel = profile.boiler().is_some() && !has_invoice;
        let mut costs = Self {
            building,
            by_count: by_count.into_iter().cloned().collect(),
            message,
            amounts,
            heat_charge: charges.iter().filter(|charge| charge.item == Item::Heat).map(|charge| charge.amount).sum(),
            main_kwh,
            fuel_kwh: goes_by_fuel.then(|| items::fuel_kwh(&items, profile)),
            whole_kwh: main_kwh.unwrap_or_default(),
            hot_water_kwh: Decimal::ZERO,
            calculated_heating: None,
            is_apart: !has_joint && !lacks_fuel && !terms.is_information,
        };
        if let (None, Some(Ok(fuel_kwh))) = (main_kwh, &costs.fuel_kwh) {
            costs.divide_by_fuel(*fuel_kwh);
        }
        costs.take_off_co2(&items, tariffs);
        Ok(costs)
    }

    /// Takes `kwh` for the heating of a month that no main meter counted. [Dividing](Self::divide) adds hot water to it.
    pub fn set_calculated_heating(&mut self, kwh: Decimal) {
        self.calculated_heating = Some(kwh);
        self.set_heat(kwh);
    }

    fn set_heat(&mut self, kwh: Decimal) {
        self.whole_kwh = shown(kwh);
        self.main_kwh = Some(self.whole_kwh);
        self.message.heat_kwh = self.whole_kwh.to_string();
    }

    fn divide_by_fuel(&mut self, kwh: Decimal) {
        self.whole_kwh = kwh;
        self.message.fuel_kwh = kwh.to_string();
    }

    /// The landlord's share leaves each part as the CO2 costs came into it.
    fn take_off_co2(&mut self, items: &[Cost], tariffs: &[(Days, &Tariff)]) {
        let Building { terms, profile, rules, .. } = self.building;
        let Some(rule) = rules.co2.as_ref().filter(|rule| rule.from <= terms.period.from) else { return };
        let of_heat = |(days, tariff): &(Days, &Tariff)| {
            let kwh = Unit::KWH.amount(self.building.main_joules(*days).filter(|_| tariff.has(Item::Heat))?);
            Some((CostPart::Joint, items::co2_of(Profile { tariff, day: days.from, ..profile }, kwh)?))
        };
        let of_items =
            items.iter().filter_map(|item| Some((item.part, [item.details.co2_kg?, item.details.co2_cost?])));
        let sources = Vec::from_iter(tariffs.iter().filter_map(of_heat).chain(of_items));
        if sources.is_empty() {
            return;
        }
        let of_part =
            |part: CostPart| sources.iter().filter(|(own, _)| *own == part).map(|(_, [_, cost])| cost).sum::<Decimal>();
        let emissions = Emissions {
            kg: sources.iter().map(|(_, [kg, _])| kg).sum(),
            cost: CostPart::ALL.map(of_part).iter().sum(),
            currency: self.building.currency(),
            area: self.building.area(terms.period),
            period: terms.period,
        };
        let (division, taken_off) = co2::divide(rule, profile, emissions);
        let shares = allocate_in(taken_off.scale(), taken_off, &CostPart::ALL.map(of_part)).unwrap_or_default();
        for (part, share) in CostPart::ALL.into_iter().zip(shares) {
            *self.amounts.entry(part).or_default() -= share;
        }
        self.message.co2 = Some(division);
    }

    /// Returns the factor for the heat of hot water; `None` if that counts as the formula gives it.
    fn conversion(&self, rule: HotWater) -> Result<Option<Conversion>, Message> {
        let Building { terms, profile, rules, .. } = self.building;
        let is_required = profile.tariff.requires(HEATED_BY) && !terms.is_information;
        match profile.text(HEATED_BY) {
            None if is_required => Err(coded!(remark::HeatSourceMissing { tariff: profile.tariff.name() })),
            None => Ok(Some(Conversion::Over(rule.divisor))),
            // A month has no fuel, and the main meter has the heat behind the boiler.
            Some(_) if terms.is_information && profile.boiler().is_some() => Ok(None),
            Some(source) => Ok(rules.conversion(source)),
        }
    }

    /// Divides the heat between heating and hot water. That of hot water is what its `meters` counted; or it follows from its `volume`
    /// in m3, or else from the area that is `supplied`.
    pub fn divide(
        &mut self,
        rule: HotWater,
        meters: &[&Row],
        volume: Option<Decimal>,
        supplied: &[Stay<'_>],
    ) -> Result<(), Message> {
        let is_metered = meters.iter().any(|row| row.used.is_some());
        // Heat cannot be set against the electricity of a heat pump.
        let needs_main = is_metered && (self.main_kwh.is_some() || self.building.profile.boiler() == Some(HEAT_PUMP));
        let HotWater { kelvin, kwh_per_m3_kelvin, kwh_per_m2, .. } = rule;
        let (by, formula, kwh) = match volume.map(shown) {
            _ if is_metered => ("meter", String::new(), Unit::KWH.amount(joules(meters))),
            Some(volume) => (
                "volume",
                format!("{kwh_per_m3_kelvin} × {volume} m³ × {kelvin} K"),
                kwh_per_m3_kelvin * volume * kelvin,
            ),
            None => {
                let area = shown(supplied.iter().map(Stay::area_days).sum::<Decimal>() / Decimal::from(YEAR_DAYS));
                ("area", format!("{kwh_per_m2} × {area} m²"), kwh_per_m2 * area)
            }
        };
        let (formula, kwh) = match if is_metered { None } else { self.conversion(rule)? } {
            Some(Conversion::Times(factor)) => (format!("{formula} × {factor}"), kwh * factor),
            Some(Conversion::Over(divisor)) => (format!("{formula} ÷ {divisor}"), kwh / divisor),
            None => (formula, kwh),
        };
        if let Some(heating) = self.calculated_heating {
            self.set_heat(heating + kwh);
        }
        match (self.fuel_kwh.clone().filter(|_| !needs_main), self.main_kwh) {
            (Some(Ok(fuel_kwh)), _) => self.divide_by_fuel(fuel_kwh),
            (None, Some(main_kwh)) => self.whole_kwh = main_kwh,
            (_, None) if self.is_apart => return Ok(()),
            (Some(Err(unknown)), _) => return Err(unknown),
            (None, None) => return Err(self.building.meter_missing()),
        }
        // In summer all heat is for hot water, and the formula may give more.
        self.hot_water_kwh =
            if self.building.terms.is_information { shown(kwh).min(self.whole_kwh) } else { shown(kwh) };
        if self.hot_water_kwh > self.whole_kwh {
            return Err(coded!(remark::HotWaterAboveMain { amount: kwh.round(), main: self.whole_kwh.round() }));
        }
        self.message.hot_water_kwh = self.hot_water_kwh.to_string();
        by.clone_into(&mut self.message.hot_water_by);
        self.message.hot_water_formula = formula;
        Ok(())
    }

    /// Returns what `part` has of a `whole`. The share of hot water is rounded by `round`.
    fn part_of(&self, part: CostPart, whole: Decimal, round: impl Fn(Decimal) -> Decimal) -> Decimal {
        let hot_water = round((whole * self.hot_water_kwh).checked_div(self.whole_kwh).unwrap_or_default());
        round(if part == CostPart::HotWater { hot_water } else { whole - hot_water })
    }

    /// Returns the pool of heating, or of hot water.
    pub fn pool(&self, part: CostPart) -> Pool {
        let in_money = |amount: Decimal| money(amount, self.building.currency());
        let amount_of = |part: CostPart| in_money(self.amounts.get(&part).copied().unwrap_or_default());
        let joint = amount_of(CostPart::Joint);
        let of_joint = self.part_of(part, joint, in_money);
        Pool {
            part,
            amount: of_joint + amount_of(part),
            heat_charge: self.part_of(part, self.heat_charge, in_money),
            kwh: self.part_of(part, self.main_kwh.unwrap_or(self.whole_kwh), shown),
            message: api::SharedPart {
                part: part.name().to_owned(),
                joint: joint.to_string(),
                kwh: self.part_of(part, self.whole_kwh, shown).to_string(),
                of_joint: of_joint.to_string(),
                own: amount_of(part).to_string(),
                ..Default::default()
            },
        }
    }
}
