//! The figures of an invoice for fuel, held against each other and against the main meter. The bounds are wide: they find a slip of the
//! decimal mark or of the unit, and no dear supplier.

use std::ops::RangeInclusive;

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use super::differ;
use crate::costs::{Cost, CostKind};
use crate::facts::{CO2_KG_PER_KWH, CO2_PRICE, GAS, GAS_NET, HEAT_PUMP, OIL};
use crate::place::BUILDING;
use crate::profile::Profile;
use crate::rules::Rules;
use crate::statement::Statement;
use crate::units::rounded;

type Bounds = RangeInclusive<Decimal>;

const fn hundredths(low: u32, high: u32) -> Bounds {
    Decimal::from_parts(low, 0, 0, false, 2)..=Decimal::from_parts(high, 0, 0, false, 2)
}

/// The currency in which prices have bounds.
const EURO: &str = "EUR";
/// The kg of CO2 in a kWh: of gas, which has 0.18 to 0.20, of oil, which has 0.27, and of anything else.
const KG_PER_KWH_OF_GAS: Bounds = hundredths(12, 30);
const KG_PER_KWH_OF_OIL: Bounds = hundredths(18, 40);
const KG_PER_KWH: Bounds = hundredths(1, 80);
const EUROS_PER_TONNE: Bounds = hundredths(1_000, 30_000);
const EUROS_PER_KWH: Bounds = hundredths(1, 60);
/// The heat of the main meter for each kWh that was bought.
const HEAT_PER_FUEL: Bounds = hundredths(40, 125);
/// The factor by which a calorific value may differ from the usual one.
const CALORIFIC_SPREAD: Decimal = Decimal::from_parts(14, 0, 0, false, 1);
const PRICE_DECIMALS: u32 = 4;

/// One invoice, or a stock, of a building.
#[derive(Debug, Clone, Copy)]
struct Invoice<'a> {
    cost: &'a Cost,
    building: &'a str,
    /// Empty if it is not known.
    heated_by: &'a str,
}

/// Returns the doubts about the fuel in `sharing`, which is that of `statement`.
pub(super) fn check(statement: &Statement, sharing: &api::CostSharing) -> Vec<Message> {
    let building = statement.place.top(BUILDING).path();
    let heated_by = statement.information.as_ref().map_or("", |it| it.heated_by.as_str());
    let mut fuel = Vec::from_iter(sharing.costs.iter().filter_map(|cost| Cost::parse(cost).ok()));
    fuel.retain(|cost| matches!(cost.kind, CostKind::Fuel | CostKind::Stock) || cost.details.co2_kg.is_some());
    let mut doubts = Vec::new();
    for cost in fuel.iter().filter(|cost| cost.amount > Decimal::ZERO) {
        let invoice = Invoice { cost, building: &building, heated_by };
        doubts.extend(invoice.calorific_value().or_else(|| invoice.price()));
        if sharing.co2.is_some() {
            doubts.extend(invoice.emissions().into_iter().chain(invoice.co2_price()));
        }
    }
    if doubts.is_empty() && heated_by != HEAT_PUMP {
        doubts.extend(against_main_meter(&fuel, sharing, &building));
    }
    doubts
}

impl Invoice<'_> {
    fn kwh(self) -> Option<Decimal> {
        self.cost.details.kwh().filter(|kwh| *kwh > Decimal::ZERO)
    }

    fn calorific_value(self) -> Option<Message> {
        let Self { cost, building, heated_by } = self;
        let unit = cost.details.unit;
        let kwh = cost.details.kwh_per_unit?;
        let usual = Rules::usual().kwh_per_unit(heated_by, unit)?;
        differ(kwh, usual, CALORIFIC_SPREAD)
            .then(|| coded!(remark::CalorificValueUnusual { name: cost.name, building, kwh, unit, usual }))
    }

    fn price(self) -> Option<Message> {
        let Self { cost, building, .. } = self;
        let kwh = self.kwh().filter(|_| cost.currency == EURO)?;
        let price = rounded(cost.amount / kwh, PRICE_DECIMALS).normalize();
        let kwh = kwh.round();
        (!EUROS_PER_KWH.contains(&price))
            .then(|| coded!(remark::FuelPriceUnusual { name: cost.name, building, kwh, amount: cost.amount, price }))
    }

    fn emissions(self) -> Option<Message> {
        let Self { cost, building, heated_by } = self;
        let kwh = self.kwh()?;
        let kg = cost.details.co2_kg?;
        let usual = match heated_by {
            GAS | GAS_NET => KG_PER_KWH_OF_GAS,
            OIL => KG_PER_KWH_OF_OIL,
            _ if kg.is_zero() => return None,
            _ => KG_PER_KWH,
        };
        let [low, high] = [usual.start(), usual.end()].map(|factor| (factor * kwh).round());
        (!usual.contains(&(kg / kwh)))
            .then(|| coded!(remark::Co2PerKwhUnusual { name: cost.name, building, kg, kwh: kwh.round(), low, high }))
    }

    fn co2_price(self) -> Option<Message> {
        let Self { cost, building, .. } = self;
        let paid = cost.details.co2_cost.filter(|_| cost.currency == EURO)?;
        let kg = cost.details.co2_kg.filter(|kg| !kg.is_zero() || !paid.is_zero())?;
        let price = rounded(paid * Decimal::ONE_THOUSAND / kg.max(Decimal::ONE), 0);
        let [low, high] = [EUROS_PER_TONNE.start(), EUROS_PER_TONNE.end()].map(Decimal::normalize);
        (!EUROS_PER_TONNE.contains(&price))
            .then(|| coded!(remark::Co2PriceUnusual { name: cost.name, building, price, low, high }))
    }
}

fn against_main_meter(fuel: &[Cost], sharing: &api::CostSharing, building: &str) -> Option<Message> {
    let heat: Decimal = sharing.heat_kwh.parse().ok()?;
    let is_counted =
        |cost: &&Cost| cost.details.quantity.is_some() || cost.amount > Decimal::ZERO && !cost.is_standing_charge(fuel);
    let bought: Decimal = fuel.iter().filter(is_counted).map(|cost| cost.details.kwh()).sum::<Option<_>>()?;
    // Heat that a tariff prices has come beside that of the invoices.
    let is_comparable = sharing.charges.is_empty() && bought > Decimal::ZERO;
    (is_comparable && !HEAT_PER_FUEL.contains(&(heat / bought)))
        .then(|| coded!(remark::FuelUnlikeHeat { building, fuel: bought.round(), heat: heat.round() }))
}

/// Returns a doubt for an emission factor or a price of CO2 that was entered in another unit.
pub(crate) fn unusual_co2_information(profile: Profile<'_>) -> Vec<Message> {
    let is_in_euros = profile.tariff.message.currency == EURO;
    let bounds = [(CO2_KG_PER_KWH, KG_PER_KWH)].into_iter().chain(is_in_euros.then_some((CO2_PRICE, EUROS_PER_TONNE)));
    let doubt = |(name, usual): (&str, Bounds)| {
        let value = profile.number(name).filter(|value| !value.is_zero() && !usual.contains(value))?;
        let [low, high] = [usual.start(), usual.end()].map(Decimal::normalize);
        Some(coded!(remark::Co2InformationUnusual { name, value, tariff: profile.tariff.name(), low, high }))
    };
    bounds.filter_map(doubt).collect()
}
