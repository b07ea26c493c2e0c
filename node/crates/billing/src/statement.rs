//! What an account owes for one home, and what became of the heat of a building. `billing.proto` describes each field.

use std::collections::BTreeSet;

use api_messages::admin as api;
use message_codes::{Message, remark};
use rust_decimal::Decimal;
use vee::Status;

use crate::costs::CostPart;
use crate::days::Days;
use crate::issued_days::IssuedDays;
use crate::item::Item;
use crate::place::Place;
use crate::row::Row;
use crate::tariffs::{Allocation, TaxRate, money};
use crate::units::Counter;

/// The unit of a charge by floor area.
pub(crate) const AREA_UNIT: &str = "m2";

/// An amount, rounded to the smallest unit of its currency.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Money {
    pub amount: Decimal,
    pub currency: String,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Statement {
    pub key: String,
    /// Where its home is now. `key` is of this place too.
    pub place: Place,
    /// The place that it was issued for, if that has been renamed since.
    pub issued_place: Option<Place>,
    pub account: String,
    pub name: String,
    pub period: Days,
    /// The days of `period` on which the account had the home. 0: it only takes back a statement of the corrected run.
    pub days: u32,
    pub area: Option<Decimal>,
    pub heat_kwh: Decimal,
    pub cooling_kwh: Decimal,
    pub status: Status,
    pub charges: Vec<Charge>,
    /// The sum of its charges; `None` without a tariff.
    pub amount: Option<Money>,
    pub problems: Vec<Message>,
    pub meter_ids: BTreeSet<u64>,
    pub shares: Vec<Share>,
    /// How the building's costs were divided.
    pub sharing: Option<api::CostSharing>,
    pub correction: Option<Correction>,
    /// Its number; empty until its run numbers it.
    pub number: String,
    pub taxes: Vec<Tax>,
    pub advances: Option<Decimal>,
    /// The part of `advances` that is for days of other runs.
    pub late_advances: Option<Decimal>,
    pub doubts: Vec<Message>,
    pub first_billed_meters: Vec<String>,
    /// What it shows beside its charges.
    pub information: Option<Box<api::StatementInformation>>,
    pub left_out: Vec<IssuedDays>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tax {
    pub rate: TaxRate,
    pub days: Days,
    pub net: Decimal,
    pub tax: Decimal,
}

/// What the corrected run had. Amounts are in the statement's currency.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Correction {
    pub changed: bool,
    pub previous_heat_kwh: Decimal,
    pub heat_difference_kwh: Decimal,
    pub previous_amount: Option<Decimal>,
    pub difference: Option<Decimal>,
    pub previous_balance: Option<Decimal>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Charge {
    pub item: Item,
    pub tariff: String,
    pub days: Days,
    pub quantity: Decimal,
    pub unit: String,
    pub price: Decimal,
    /// So many months, years or terms, and which of these.
    pub periods: Option<(Decimal, String)>,
    pub amount: Decimal,
    /// The amount and the quantity of all homes, for shared costs.
    pub pool: Option<(Decimal, Decimal)>,
    pub remarks: Vec<Message>,
    pub name: String,
    pub band_amount: Option<Decimal>,
    pub zone_from: Option<Decimal>,
    pub fraction: String,
    pub is_by_degree_days: bool,
    pub peak_days: Vec<api::PeakDay>,
    pub term: Option<Box<api::TermCharge>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Share {
    pub counter: Counter,
    pub days: Days,
    pub by: String,
    pub building_kwh: Decimal,
    pub weight: Decimal,
    pub all_weights: Decimal,
    pub share_kwh: Decimal,
}

/// The balance of a building in kWh: metered = billed + losses + vacant + not billed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Balance {
    pub place: Place,
    pub counter: Counter,
    pub metered: Decimal,
    pub billed: Decimal,
    pub vacant: Decimal,
    pub not_billed: Decimal,
    pub repeated: Decimal,
    pub unbilled_meters: BTreeSet<String>,
}

/// A statement of a run in force.
#[derive(Debug, Clone)]
pub struct Issued {
    pub run: u64,
    /// The period of the run.
    pub period: Days,
    pub statement: Statement,
}

impl Money {
    pub fn new(amount: Decimal, currency: &str) -> Self {
        Self { amount: money(amount, currency), currency: currency.to_owned() }
    }
}

impl Charge {
    /// Returns a charge without a quantity or an amount.
    pub(crate) fn new(item: Item, tariff: &str, days: Days) -> Self {
        Self {
            item,
            tariff: tariff.to_owned(),
            days,
            quantity: Decimal::ZERO,
            unit: String::new(),
            price: Decimal::ZERO,
            periods: None,
            amount: Decimal::ZERO,
            pool: None,
            remarks: Vec::new(),
            name: String::new(),
            band_amount: None,
            zone_from: None,
            fraction: String::new(),
            is_by_degree_days: false,
            peak_days: Vec::new(),
            term: None,
        }
    }

    pub(crate) fn is_by_area(&self) -> bool {
        self.unit == AREA_UNIT
    }

    pub(crate) fn has_peak_from_few_days(&self) -> bool {
        self.remarks.iter().any(|it| it.code == remark::PeakFromFewDays::CODE)
    }
}

impl Share {
    pub(crate) fn is_by_area(&self) -> bool {
        self.by == Allocation::Area.name()
    }
}

impl Item {
    pub const ALL: [Self; 20] = [
        Self::Fixed,
        Self::Area,
        Self::Heat,
        Self::Cooling,
        Self::Cap,
        Self::HeatingUse,
        Self::HeatingArea,
        Self::HotWaterUse,
        Self::HotWaterArea,
        Self::HeatDifference,
        Self::CoolingDifference,
        Self::Water,
        Self::WaterDifference,
        Self::Capacity,
        Self::Temperature,
        Self::BonusDifference,
        Self::HotWater,
        Self::HotWaterDifference,
        Self::PerHome,
        Self::PerDevice,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Fixed => "fixed",
            Self::Area => "area",
            Self::Heat => "heat",
            Self::Cooling => "cooling",
            Self::Cap => "cap",
            Self::HeatingUse => "heating-use",
            Self::HeatingArea => "heating-area",
            Self::HotWaterUse => "hot-water-use",
            Self::HotWaterArea => "hot-water-area",
            Self::HeatDifference => "heat-difference",
            Self::CoolingDifference => "cooling-difference",
            Self::Water => "water",
            Self::WaterDifference => "water-difference",
            Self::Capacity => "capacity",
            Self::Temperature => "temperature",
            Self::BonusDifference => "bonus-difference",
            Self::HotWater => "hot-water",
            Self::HotWaterDifference => "hot-water-difference",
            Self::PerHome => "per-home",
            Self::PerDevice => "per-device",
        }
    }

    /// The item by which a later statement amends this one.
    pub(crate) const fn difference(self) -> Option<Self> {
        match self {
            Self::Heat => Some(Self::HeatDifference),
            Self::Cooling => Some(Self::CoolingDifference),
            Self::Water => Some(Self::WaterDifference),
            Self::HotWater => Some(Self::HotWaterDifference),
            Self::Temperature => Some(Self::BonusDifference),
            _ => None,
        }
    }

    /// Returns the part of a building's costs that it is a share of.
    pub(crate) const fn cost_part(self) -> Option<CostPart> {
        match self {
            Self::HeatingUse | Self::HeatingArea => Some(CostPart::Heating),
            Self::HotWaterUse | Self::HotWaterArea => Some(CostPart::HotWater),
            _ => None,
        }
    }

    pub(crate) const fn is_difference(self) -> bool {
        matches!(
            self,
            Self::HeatDifference
                | Self::CoolingDifference
                | Self::WaterDifference
                | Self::HotWaterDifference
                | Self::BonusDifference
        )
    }

    /// Returns the item that it amends, or else itself.
    pub(crate) fn amended(self) -> Self {
        Self::ALL.into_iter().find(|item| item.difference() == Some(self)).unwrap_or(self)
    }
}

impl Statement {
    /// Returns its amount with taxes.
    pub fn total(&self) -> Option<Decimal> {
        let Money { amount, currency } = self.amount.as_ref()?;
        let added: Decimal = self.taxes.iter().filter(|tax| !tax.rate.is_included).map(|tax| tax.tax).sum();
        Some(money(amount + added, currency))
    }

    /// What is left to pay after the advances.
    pub fn balance(&self) -> Option<Decimal> {
        Some(money(self.total()? - self.advances.unwrap_or_default(), &self.amount.as_ref()?.currency))
    }

    /// Returns its kWh, and the part of them that is a share of its building's hot water. Where a boiler has no main meter, they are of
    /// fuel.
    pub fn heat_with_hot_water(&self) -> (Decimal, Option<Decimal>) {
        let number = |text: &str| text.parse::<Decimal>().ok();
        let of_information = |it: &api::StatementInformation| number(&it.heating_kwh).zip(number(&it.hot_water_kwh));
        let Some(sharing) = &self.sharing else { return (self.heat_kwh, None) };
        if let Some((heating, hot_water)) = self.information.as_deref().and_then(of_information) {
            return (heating + hot_water, Some(hot_water));
        }
        let share_by = |item: Item| {
            let own = self.charges.iter().filter(|charge| charge.item == item);
            own.filter_map(|charge| charge.amount.checked_div(charge.pool?.0)).reduce(|sum, more| sum + more)
        };
        let share = share_by(Item::HotWaterUse).or_else(|| share_by(Item::HotWaterArea));
        (self.heat_kwh, share.zip(number(&sharing.hot_water_kwh)).map(|(share, kwh)| (share * kwh).min(self.heat_kwh)))
    }

    /// Returns the place that it shows.
    pub fn shown_place(&self) -> &Place {
        self.issued_place.as_ref().unwrap_or(&self.place)
    }

    /// Returns the key that it shows.
    pub fn issued_key(&self) -> String {
        self.issued_place.as_ref().map_or_else(|| self.key.clone(), |place| place.statement_key(&self.account))
    }

    /// What it has in `run`, also without a serial number.
    pub fn number_in(&self, run: u64) -> String {
        if self.number.is_empty() { format!("{run}-{}", self.issued_key()) } else { self.number.clone() }
    }

    /// Whether it was calculated from `row`, which is of one of its meters.
    pub fn rests_on(&self, row: &Row) -> bool {
        let (place, is_shared) =
            (row.place(), |share: &Share| share.counter == row.counter && share.days.meets(row.days));
        let is_of_building = self.sharing.is_some() || self.shares.iter().any(is_shared);
        place == self.place && row.account == self.account || !place.is_home() && is_of_building
    }
}

impl Balance {
    pub fn losses(&self) -> Decimal {
        self.metered - self.billed - self.vacant - self.not_billed
    }
}
