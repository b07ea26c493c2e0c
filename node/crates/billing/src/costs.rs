//! The costs of a building beside those of its heat: fuel, maintenance, electricity, metering, or a credit.

use std::collections::BTreeMap;

use api_messages::admin as api;
use jiff::ToSpan as _;
use jiff::civil::date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::cost_details::CostDetails;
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

/// What was bought.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CostKind {
    /// Its invoices cover each day once, and are divided over time by heat.
    Fuel,
    Electricity,
    Maintenance,
    Metering,
    Other,
    /// The fuel in store at the beginning of a day.
    Stock,
}

/// The parts of a name that tell its kind. The first that fits counts: the maintenance of a gas boiler is no fuel.
#[rustfmt::skip]
const KIND_WORDS: [(CostKind, &[&str]); 4] = [
    (CostKind::Maintenance, &[
        "maintenance", "repair", "service", "cleaning", "chimney", "inspection", "insurance", "wartung", "reparatur", "reinigung",
        "schornstein", "kamin", "prüfung", "messung", "versicherung", "维护", "维修", "保养", "清洗",
    ]),
    (CostKind::Metering, &[
        "meter", "billing", "allocator", "zähler", "messdienst", "abrechnung", "ablesung", "miete", "erfassung", "eichung", "计量", "抄表",
    ]),
    (CostKind::Electricity, &["electric", "power", "strom", "电"]),
    (CostKind::Fuel, &["fuel", "pellet", "district heat", "brennstoff", "erdgas", "heizöl", "flüssiggas", "fernwärme", "燃", "煤", "天然气"]),
];
/// The names of fuels that count only as whole words, since they are also parts of other words.
const FUEL_NAMES: [&str; 6] = ["gas", "oil", "öl", "coal", "wood", "gasrechnung"];
/// The parts of a name that tell a standing charge.
const STANDING_WORDS: [&str; 8] =
    ["standing", "capacity", "grundpreis", "grundgebühr", "leistungspreis", "messpreis", "基本", "容量"];

impl CostKind {
    pub const ALL: [Self; 6] =
        [Self::Fuel, Self::Electricity, Self::Maintenance, Self::Metering, Self::Other, Self::Stock];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Fuel => "fuel",
            Self::Electricity => "electricity",
            Self::Maintenance => "maintenance",
            Self::Metering => "metering",
            Self::Other => "other",
            Self::Stock => "stock",
        }
    }

    /// The kind that is given, or else the one that the `name` of the cost tells.
    pub fn of(kind: &str, name: &str) -> Result<Self, Message> {
        if kind.trim().is_empty() {
            return Ok(Self::told_by(name));
        }
        input::choice("kind", kind, &Self::ALL.map(|kind| (kind.name(), kind)))
    }

    pub fn told_by(name: &str) -> Self {
        let name = name.to_lowercase();
        let told = KIND_WORDS.iter().find(|(_, words)| words.iter().any(|word| name.contains(word)));
        let is_fuel = name.split(|sign: char| !sign.is_alphabetic()).any(|word| FUEL_NAMES.contains(&word));
        told.map_or(if is_fuel { Self::Fuel } else { Self::Other }, |(kind, _)| *kind)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cost {
    pub building: Place,
    pub name: String,
    pub days: Days,
    pub part: CostPart,
    pub kind: CostKind,
    pub currency: String,
    /// The amount; negative for a credit.
    pub amount: Decimal,
    pub details: CostDetails,
}

impl Cost {
    pub fn parse(given: &api::Cost) -> Result<Self, Message> {
        let name = input::text("name", &given.name)?;
        if name.is_empty() {
            return Err(coded!(error::BillingFieldMissing { field: "name" }));
        }
        let currency = input::currency(&given.currency)?;
        let kind = CostKind::of(&given.kind, &name)?;
        let amount = parse_money(
            if kind == CostKind::Stock && given.amount.is_empty() { "0" } else { &given.amount },
            &currency,
        )?;
        let details = CostDetails::parse(given, amount, &currency)?;
        if kind == CostKind::Stock && !details.is_storable() {
            return Err(coded!(error::BillingFieldMissing { field: "quantity in l, kg or t" }));
        }
        // A quantity whose name tells nothing is fuel.
        let kind = if given.kind.is_empty() && kind == CostKind::Other && details.quantity.is_some() {
            CostKind::Fuel
        } else {
            kind
        };
        let is_energy =
            matches!(kind, CostKind::Fuel | CostKind::Stock) || details.quantity.or(details.co2_kg).is_some();
        if details.shared_by.is_some() && is_energy {
            return Err(coded!(error::FuelSharedEqually { name }));
        }
        let from = input::day("from", &given.from)?;
        let is_of_one_day = kind == CostKind::Stock || given.to.is_empty() && details.is_storable();
        Ok(Self {
            building: Self::building(&given.place)?,
            kind,
            name,
            details,
            days: if is_of_one_day {
                Days { from, to: from.saturating_add(1.day()) }
            } else {
                Days::parse(&given.from, &given.to)?
            },
            part: input::choice("part", &given.part, &CostPart::ALL.map(|part| (part.name(), part)))?,
            amount,
            currency,
        })
    }

    pub fn building(labels: &std::collections::HashMap<String, String>) -> Result<Place, Message> {
        if labels.get("building").is_none_or(|building| building.trim().is_empty()) {
            return Err(coded!(error::BillingFieldMissing { field: "building" }));
        }
        let place = crate::parse_place(labels)?;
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
            kind: self.kind.name().to_owned(),
            ..self.details.message()
        }
    }

    /// Returns its message for a list, with its tag. A statement holds it without one.
    pub fn tagged_message(&self) -> api::Cost {
        api::Cost { etag: self.etag(), ..self.message() }
    }

    pub fn etag(&self) -> String {
        api_messages::etag::of(&api::Cost { place: Default::default(), ..self.message() })
    }

    /// Whether it is a stock, or a delivery into one.
    pub fn is_stored(&self) -> bool {
        matches!(self.kind, CostKind::Fuel | CostKind::Stock)
            && self.details.is_storable()
            && self.amount >= Decimal::ZERO
    }

    /// Whether it is a charge for fuel that has no quantity of its own. Its name says so, or else invoices among `all` have the quantities
    /// of its days, and at least twice its amount.
    pub(crate) fn is_standing_charge(&self, all: &[Self]) -> bool {
        if self.kind != CostKind::Fuel || self.details.quantity.is_some() {
            return false;
        }
        let name = self.name.to_lowercase();
        let is_measured = |cost: &&Self| cost.kind == CostKind::Fuel && cost.details.quantity.is_some();
        let invoices = || all.iter().filter(is_measured).filter(|cost| cost.days.meets(self.days));
        let parts = self.days.cut(invoices().flat_map(|cost| [cost.days.from, cost.days.to]));
        let is_covered = parts.iter().all(|part| invoices().any(|cost| cost.days.meets(*part)));
        let is_small = self.amount * Decimal::TWO <= invoices().map(|cost| cost.amount).sum();
        STANDING_WORDS.iter().any(|word| name.contains(word)) || is_covered && is_small
    }

    /// Returns the part of it for `days`, which costs `amount`.
    fn part(&self, days: Days, amount: Decimal) -> Self {
        let by_days = Decimal::from(days.count()) / Decimal::from(self.days.count());
        let details = self.details.times(amount.checked_div(self.amount).unwrap_or(by_days), &self.currency);
        Self { days, amount, details, ..self.clone() }
    }

    /// Returns its part in `period`, by days. Those of adjacent periods add up to it.
    pub(crate) fn within(&self, period: Days) -> Option<Self> {
        let days = Days::new(self.days.from.max(period.from), self.days.to.min(period.to)).ok()?;
        let until = |to| {
            let past = Decimal::from(Days { to, ..self.days }.count());
            money(self.amount * past / Decimal::from(self.days.count()), &self.currency)
        };
        Some(self.part(days, until(days.to) - until(days.from)))
    }

    /// Finds its part among the costs that an issued run has shared.
    pub fn part_in(&self, sharing: &api::CostSharing) -> Option<Self> {
        let part = |cost: &api::Cost| {
            let days = Days::parse(&cost.from, &cost.to)
                .ok()
                .filter(|days| self.days.from <= days.from && days.to <= self.days.to)?;
            Some(Self { days, amount: cost.amount.parse().ok()?, ..self.clone() })
        };
        sharing.costs.iter().filter(|cost| cost.name == self.name).find_map(part)
    }

    /// Returns its part for `period`: of what the `billed` parts have left, by the `weights` of its days. So the last part makes it whole.
    #[must_use]
    pub fn part_by(&self, period: Days, weights: &[(Days, Decimal)], billed: &[Self]) -> Self {
        let open = || weights.iter().filter(|(days, _)| billed.iter().all(|part| !part.days.meets(*days)));
        let has_weight = open().any(|(_, weight)| !weight.is_zero());
        let weight = |(days, weight): &(Days, Decimal)| if has_weight { *weight } else { days.count().into() };
        let own: Decimal = open().filter(|(days, _)| days.meets(period)).map(weight).sum();
        let left = self.amount - billed.iter().map(|part| part.amount).sum::<Decimal>();
        let amount = (left * own).checked_div(open().map(weight).sum()).unwrap_or_default();
        let days = Days { from: self.days.from.max(period.from), to: self.days.to.min(period.to) };
        self.part(days, money(amount, &self.currency))
    }
}

/// Adds up `costs` for each building, calendar year and currency; the newest year of a building first.
pub fn yearly_sums(costs: &[Cost]) -> Vec<api::CostSum> {
    let mut sums = BTreeMap::<(Vec<u8>, String, &str), BTreeMap<i16, Decimal>>::new();
    for cost in costs.iter().filter(|cost| cost.kind != CostKind::Stock) {
        let years = sums.entry((cost.building.sort_key(), cost.building.path(), &cost.currency)).or_default();
        for year in cost.days.from.year()..=cost.days.to.year() {
            let first = date(year, 1, 1);
            let days = Days { from: first, to: first.last_of_year().tomorrow().unwrap_or(first) };
            cost.within(days).into_iter().for_each(|part| *years.entry(year).or_default() += part.amount);
        }
    }
    let mut messages = Vec::new();
    for ((_, path, currency), years) in sums {
        let text = |amount: &Decimal| money(*amount, currency).to_string();
        messages.extend(years.iter().rev().map(|(year, amount)| api::CostSum {
            path: path.clone(),
            year: year.unsigned_abs().into(),
            currency: currency.to_owned(),
            amount: text(amount),
            earlier: years.get(&(year - 1)).map(text).unwrap_or_default(),
        }));
    }
    messages
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_of_a_cost_tells_its_kind() {
        let names = [
            "Gas 2026",
            "Heizöl",
            "天然气",
            "Wartung Gaskessel",
            "gas meter rent",
            "Betriebsstrom",
            "boiler room",
            "gasket",
        ];
        let kinds = ["fuel", "fuel", "fuel", "maintenance", "metering", "electricity", "other", "other"];
        assert_eq!(names.map(|name| CostKind::told_by(name).name()), kinds);
    }
}
