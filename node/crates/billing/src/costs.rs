//! The costs of a building beside those of its heat: maintenance, electricity, metering, or a credit.

use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use rust_decimal::Decimal;

use crate::days::Days;
use crate::input;
use crate::place::{BUILDING, Place};
use crate::tariffs::{money, parse_money};

/// What a cost is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum CostPart {
    /// It is divided between the other two by their heat.
    Joint,
    Heating,
    HotWater,
}

impl CostPart {
    pub const ALL: [Self; 3] = [Self::Joint, Self::Heating, Self::HotWater];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Joint => "joint",
            Self::Heating => "heating",
            Self::HotWater => "hot-water",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cost {
    pub building: Place,
    pub name: String,
    pub days: Days,
    pub part: CostPart,
    pub currency: String,
    /// Negative for a credit.
    pub amount: Decimal,
}

impl Cost {
    pub fn parse(given: &api::Cost) -> Result<Self, Message> {
        let name = input::text("name", &given.name)?;
        if name.is_empty() {
            return Err(coded!(error::BillingFieldMissing { field: "name" }));
        }
        let currency = input::currency(&given.currency)?;
        let amount = parse_money(&given.amount, &currency)?;
        Ok(Self {
            building: Self::building(&given.place)?,
            name,
            days: Days::parse(&given.from, &given.to)?,
            part: input::choice("part", &given.part, &CostPart::ALL.map(|part| (part.name(), part)))?,
            amount,
            currency,
        })
    }

    pub fn building(labels: &std::collections::HashMap<String, String>) -> Result<Place, Message> {
        if labels.get("building").is_none_or(|building| building.trim().is_empty()) {
            return Err(coded!(error::BillingFieldMissing { field: "building" }));
        }
        let place = Place::parse(labels)?;
        if place.depth() == BUILDING { Ok(place) } else { Err(coded!(error::CostNotOfBuilding { path: place.path() })) }
    }

    pub fn message(&self) -> api::Cost {
        api::Cost {
            place: self.building.labels(),
            path: self.building.path(),
            name: self.name.clone(),
            from: self.days.from.to_string(),
            to: self.days.to.to_string(),
            part: self.part.name().to_owned(),
            currency: self.currency.clone(),
            amount: self.amount.to_string(),
        }
    }

    /// Its part by days. Those of adjacent periods add up to it.
    pub(crate) fn within(&self, period: Days) -> Option<Self> {
        let days = Days::new(self.days.from.max(period.from), self.days.to.min(period.to)).ok()?;
        let until = |to| {
            let past = Decimal::from(Days { to, ..self.days }.count());
            money(self.amount * past / Decimal::from(self.days.count()), &self.currency)
        };
        Some(Self { days, amount: until(days.to) - until(days.from), ..self.clone() })
    }
}
