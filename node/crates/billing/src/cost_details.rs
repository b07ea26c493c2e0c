//! What a cost has beside its amount: the quantity of fuel, its CO2, the labour and taxes that the amount includes, and its own key.

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::input;
use crate::tariffs::{money, parse_money};
use crate::units::rounded;

const QUANTITY_MAX: u64 = 10_000_000_000;
const QUANTITY_DECIMALS: u32 = 3;
const KWH_PER_UNIT_MAX: u64 = 20_000;
const KWH_PER_UNIT_DECIMALS: u32 = 6;
/// The units of fuel, each with its kWh if it is a unit of energy.
const UNITS: [(&str, Option<i64>); 6] =
    [("l", None), ("kg", None), ("t", None), ("m3", None), ("kWh", Some(1)), ("MWh", Some(1_000))];
const STORED_UNITS: [&str; 3] = ["l", "kg", "t"];

/// What a cost is shared by in equal parts, where it does not go by use and area.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SharedBy {
    Home,
    Device,
}

impl SharedBy {
    pub const ALL: [Self; 2] = [Self::Home, Self::Device];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Home => "home",
            Self::Device => "device",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct CostDetails {
    pub shared_by: Option<SharedBy>,
    pub(crate) quantity: Option<Decimal>,
    /// The unit of the quantity; empty without one.
    pub(crate) unit: &'static str,
    pub(crate) kwh_per_unit: Option<Decimal>,
    pub(crate) co2_kg: Option<Decimal>,
    pub(crate) co2_cost: Option<Decimal>,
    pub(crate) labour: Option<Decimal>,
    pub(crate) taxes: Option<Decimal>,
}

impl CostDetails {
    /// Parses the details of a cost with this `amount`. Those of a credit are negative like it, whether or not they are typed so.
    pub fn parse(given: &api::Cost, amount: Decimal, currency: &str) -> Result<Self, Message> {
        let signed = |number: Decimal| if amount.is_sign_negative() && !number.is_zero() { -number } else { number };
        let quantity = |field: &str, text: &str| {
            let digits = text.strip_prefix('-').filter(|_| amount.is_sign_negative()).unwrap_or(text);
            (!text.is_empty())
                .then(|| input::decimal(field, digits, QUANTITY_MAX, QUANTITY_DECIMALS).map(signed))
                .transpose()
        };
        let part = |field: &str, text: &str| {
            let Some(part) = (!text.is_empty()).then(|| parse_money(text, currency)).transpose()? else {
                return Ok(None);
            };
            if part.abs() > amount.abs() {
                return Err(coded!(error::CostPartTooLarge { field, part, amount }));
            }
            Ok(Some(signed(part.abs())))
        };
        let kwh_per_unit = |text: &str| input::decimal("kwh_per_unit", text, KWH_PER_UNIT_MAX, KWH_PER_UNIT_DECIMALS);
        let unit = given.unit.trim().replace('³', "3");
        let keys = SharedBy::ALL.map(|key| (key.name(), key));
        let shared_by = Some(given.shared_by.trim()).filter(|key| !key.is_empty());
        let details = Self {
            shared_by: shared_by.map(|key| input::choice("shared_by", key, &keys)).transpose()?,
            quantity: quantity("quantity", &given.quantity)?,
            unit: if unit.is_empty() {
                ""
            } else {
                input::choice("unit", &unit, &UNITS.map(|(name, _)| (name, name)))?
            },
            kwh_per_unit: (!given.kwh_per_unit.is_empty()).then(|| kwh_per_unit(&given.kwh_per_unit)).transpose()?,
            co2_kg: quantity("co2_kg", &given.co2_kg)?,
            co2_cost: part("co2_cost", &given.co2_cost)?,
            labour: part("labour", &given.labour)?,
            taxes: part("taxes", &given.taxes)?,
        };
        details.missing_field().map_or(Ok(details), |field| Err(coded!(error::BillingFieldMissing { field })))
    }

    const fn missing_field(&self) -> Option<&'static str> {
        match (self.quantity.is_some(), self.unit.is_empty(), self.co2_kg.is_some(), self.co2_cost.is_some()) {
            (true, true, ..) => Some("unit"),
            (false, false, ..) => Some("quantity"),
            (.., true, false) => Some("co2_cost"),
            (.., false, true) => Some("co2_kg"),
            _ => None,
        }
    }

    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Whether it is a quantity that a tank or a store can hold.
    pub(crate) fn is_storable(&self) -> bool {
        STORED_UNITS.contains(&self.unit)
    }

    pub(crate) fn kwh(&self) -> Option<Decimal> {
        let of_unit = UNITS.into_iter().find(|(name, _)| *name == self.unit)?.1.map(Decimal::from);
        Some(self.quantity? * of_unit.or(self.kwh_per_unit)?)
    }

    #[must_use]
    pub(crate) fn times(self, share: Decimal, currency: &str) -> Self {
        let quantity =
            |whole: Option<Decimal>| whole.map(|whole| rounded(whole * share, QUANTITY_DECIMALS).normalize());
        let part = |whole: Option<Decimal>| whole.map(|whole| money(whole * share, currency));
        Self {
            quantity: quantity(self.quantity),
            co2_kg: quantity(self.co2_kg),
            co2_cost: part(self.co2_cost),
            labour: part(self.labour),
            taxes: part(self.taxes),
            ..self
        }
    }

    /// Returns the message of a cost that has only these details.
    pub fn message(&self) -> api::Cost {
        let text = |number: Option<Decimal>| number.map(|number| number.to_string()).unwrap_or_default();
        api::Cost {
            shared_by: self.shared_by.map_or("", SharedBy::name).to_owned(),
            quantity: text(self.quantity),
            unit: self.unit.to_owned(),
            kwh_per_unit: text(self.kwh_per_unit),
            co2_kg: text(self.co2_kg),
            co2_cost: text(self.co2_cost),
            labour: text(self.labour),
            taxes: text(self.taxes),
            ..api::Cost::default()
        }
    }
}
