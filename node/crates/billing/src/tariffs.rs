//! A tariff: the prices of some days and some homes.

use std::collections::{BTreeMap, HashMap};

use api_messages::admin as api;
use jiff::ToSpan as _;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::classes::HomeSelector;
use crate::cycle::{Cycle, Per};
use crate::days::Days;
use crate::item::Item;
use crate::price_list::{Basis, ListedCharge, PRICE_DECIMALS, PRICE_MAX, named_charges, with_charge_prices};
use crate::rules::{Preset, Rules};
use crate::units::{Counter, Unit, rounded};
use crate::{facts, input};

const TAX_DECIMALS: u32 = 4;
/// The currencies of ISO 4217 whose smallest unit is not a hundredth.
const WITHOUT_DECIMALS: &str = "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF";
const WITH_THREE_DECIMALS: &str = "BHD IQD JOD KWD LYD OMR TND";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Allocation {
    None,
    Meters,
    Area,
}

impl Allocation {
    const ALL: [Self; 3] = [Self::None, Self::Meters, Self::Area];

    pub const fn name(self) -> &'static str {
        match self {
            Self::None => "",
            Self::Meters => "meters",
            Self::Area => "area",
        }
    }
}

#[derive(Debug, Clone, PartialEq)]
pub struct Tariff {
    /// The tariff as it is stored and shown.
    pub message: api::Tariff,
    pub days: Days,
    pub selector: HomeSelector,
    /// The cycle of its plain prices and its cap.
    pub(crate) cycle: Cycle,
    /// Its plain prices, and then those of its price list.
    pub(crate) charges: Vec<ListedCharge>,
    /// Its information, with that of its preset.
    pub(crate) information: BTreeMap<String, String>,
    pub(crate) cap: Option<Decimal>,
    pub(crate) unit: Unit,
    pub(crate) allocation: Allocation,
    /// Its rules, if it shares the costs of whole buildings.
    pub(crate) rules: Option<Rules>,
    pub tax: Option<TaxRate>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TaxRate {
    pub percent: Decimal,
    /// The prices have it already.
    pub is_included: bool,
}

impl Tariff {
    /// Returns the tag of all that is stored of it.
    pub fn etag(&self) -> String {
        let maps = [&self.message.rules, &self.message.information].map(BTreeMap::from_iter);
        let rest = api::Tariff { rules: HashMap::new(), information: HashMap::new(), ..self.message.clone() };
        api_messages::etag::of(&(rest, maps))
    }

    pub fn parse(given: &api::Tariff) -> Result<Self, Message> {
        let name = input::text("name", &given.name)?;
        if name.is_empty() {
            return Err(coded!(error::BillingFieldMissing { field: "name" }));
        }
        let to = input::optional_day("to", &given.to)?;
        let days = Days::new(input::day("from", &given.from)?, to.unwrap_or(Date::MAX))?;
        let selector = HomeSelector::parse(&given.selector)?;
        let currency = input::currency(&given.currency)?;
        let per = input::choice("per", &given.per, &Per::NAMED)?;
        if per == Per::Term && to.is_none() {
            return Err(coded!(error::TariffTermOpen));
        }
        if per == Per::Day && !given.cap.is_empty() {
            return Err(coded!(error::BillingValueWrong { field: "per", text: per.name(), choices: Per::OF_TERMS }));
        }
        let price = |field, text: &str| {
            (!text.is_empty()).then(|| input::decimal(field, text, PRICE_MAX, PRICE_DECIMALS)).transpose()
        };
        let unit = Unit::named(&given.unit, Counter::Energy)?;
        let preset = Preset::named(&given.preset)?;
        let rules = sharing_rules(given, &preset)?;
        let cycle = Cycle::new(per, days);
        let plain = [
            (Basis::Time, price("fixed", &given.fixed)?),
            (Basis::Area, price("area price", &given.area_price)?),
            (Basis::Heat(unit), price("heat price", &given.heat_price)?),
            (Basis::Cooling(unit), price("cooling price", &given.cooling_price)?),
        ];
        let plain = plain.into_iter().filter_map(|(basis, price)| Some(ListedCharge::plain(basis, price?, cycle)));
        let price_list = with_charge_prices(given.price_list.trim(), &given.charge_prices)?;
        let own_information = facts::checked_information(&given.information)?;
        let information = preset.information.into_iter().chain(own_information.clone()).collect::<BTreeMap<_, _>>();
        let tariff = Self {
            charges: plain.chain(named_charges(&price_list, cycle)?).collect(),
            information: information.into_iter().filter(|(_, value)| !value.is_empty()).collect(),
            cap: price("cap", &given.cap)?,
            allocation: input::choice("allocation", &given.allocation, &Allocation::ALL.map(|it| (it.name(), it)))?,
            rules: rules.as_ref().map(Rules::parse).transpose()?,
            tax: tax_rate(given)?,
            message: api::Tariff {
                rules: rules.unwrap_or_default(),
                preset: given.preset.to_ascii_lowercase(),
                name,
                currency,
                selector: selector.to_string(),
                per: per.name().to_owned(),
                price_list,
                information: own_information.into_iter().collect(),
                unit: unit.name().to_owned(),
                allocation: given.allocation.to_ascii_lowercase(),
                homes: None,
                etag: String::new(),
                changes: Vec::new(),
                charge_prices: HashMap::new(),
                ..given.clone()
            },
            days,
            selector,
            cycle,
            unit,
        };
        if tariff.selector.class.is_some() && (tariff.shares_costs() || tariff.allocation != Allocation::None) {
            return Err(coded!(error::ClassNotShared));
        }
        tariff.charges.iter().try_for_each(|charge| tariff.check_charge(charge))?;
        Ok(tariff)
    }

    /// Whether `charge` goes with the rest of the tariff.
    fn check_charge(&self, charge: &ListedCharge) -> Result<(), Message> {
        let is_for_hot_water = charge.basis == Basis::HotWater;
        let needs_own_meter = charge.is_by_term() || charge.basis == Basis::Water || charge.peak_rule().is_some();
        let is_shared = self.shares_costs() || self.allocation != Allocation::None;
        let has_no_pool = is_for_hot_water || charge.item() == Item::Cooling;
        if is_shared && needs_own_meter && !is_for_hot_water || self.shares_costs() && has_no_pool {
            return Err(coded!(error::ChargeNotShared { charge: charge.name }));
        }
        let Some(rule) = charge.temperature_rule() else { return Ok(()) };
        let is_percent = rule.bonus.iter().chain(&rule.surcharge).any(|side| side.is_percent);
        let base = Vec::from_iter(self.heat_charges(&rule.percent_of));
        let is_known = base.len() >= rule.percent_of.len().max(1) && base.iter().all(|heat| heat.price().is_some());
        if is_percent && !is_known { Err(coded!(error::PercentOfNothing { charge: charge.name })) } else { Ok(()) }
    }

    /// Returns its charges for heat with these `names`, or all of them without any.
    pub(crate) fn heat_charges<'a>(&'a self, names: &'a [String]) -> impl Iterator<Item = &'a ListedCharge> {
        let is_named = |charge: &&ListedCharge| names.is_empty() || names.contains(&charge.name);
        self.charges.iter().filter(|charge| charge.item() == Item::Heat).filter(is_named)
    }

    /// What its charges for heat with these `names` make of `joules` on `day`, without rounding. `None` if it has none with a single price.
    pub(crate) fn heat_charge(&self, names: &[String], day: Date, joules: Decimal) -> Option<Decimal> {
        let amount = |charge: &ListedCharge| charge.metered_unit()?.amount(joules).checked_mul(charge.price()?);
        self.heat_charges(names)
            .filter(|charge| charge.applies_on(day))
            .filter_map(amount)
            .reduce(|sum, more| sum + more)
    }

    pub(crate) fn has(&self, item: Item) -> bool {
        self.charges.iter().any(|charge| charge.item() == item)
    }

    /// Whether its statements have to have this information.
    pub(crate) fn requires(&self, name: &str) -> bool {
        self.information.get(facts::REQUIRED).is_some_and(|required| required.split_whitespace().any(|it| it == name))
    }

    /// Whether it charges by the volume of heat meters.
    pub fn needs_water(&self) -> bool {
        self.has(Item::Water) || self.has(Item::Temperature)
    }

    /// Whether it charges by the volume of hot-water meters.
    pub fn charges_hot_water(&self) -> bool {
        self.has(Item::HotWater)
    }

    /// Returns the seasons of its charges on `day`. They are equal on two days unless rows are cut between them.
    pub(crate) fn season(&self, day: Date) -> Vec<Option<Days>> {
        self.charges.iter().filter(|charge| charge.has_seasons()).map(|charge| charge.season(day)).collect()
    }

    /// The same, as if it had been in force in `period`. One with a term moves back by whole years.
    pub fn moved_to(&self, period: Days) -> Result<Self, Message> {
        let has_term = self.cycle.per == Per::Term || self.charges.iter().any(|charge| charge.cycle.per == Per::Term);
        let mut days = Days { from: period.from.min(self.days.from), to: Date::MAX };
        if has_term {
            days = self.days;
            while days.to > period.to && days.from > period.from {
                days = Days { from: days.from.saturating_sub(1.year()), to: days.to.saturating_sub(1.year()) };
            }
        }
        let to = if has_term { days.to.to_string() } else { String::new() };
        Self::parse(&api::Tariff { from: days.from.to_string(), to, ..self.message.clone() })
    }

    pub const fn shares_costs(&self) -> bool {
        self.rules.is_some()
    }

    pub(crate) fn name(&self) -> &str {
        &self.message.name
    }

    /// The month, year or term that `day` is in, as far as this tariff covers it.
    pub(crate) fn term_of(&self, day: Date) -> Days {
        let Days { from, to } = self.cycle.around(day);
        Days { from: from.max(self.days.from), to: to.min(self.days.to) }
    }
}

fn tax_rate(given: &api::Tariff) -> Result<Option<TaxRate>, Message> {
    match (given.tax_percent.as_str(), given.is_tax_included) {
        ("", false) => Ok(None),
        ("", true) => Err(coded!(error::BillingFieldMissing { field: "tax" })),
        (text, is_included) => {
            Ok(Some(TaxRate { percent: input::decimal("tax", text, 100, TAX_DECIMALS)?, is_included }))
        }
    }
}

/// Returns all rules of a tariff; `None` if it does not share costs.
fn sharing_rules(given: &api::Tariff, preset: &Preset) -> Result<Option<HashMap<String, String>>, Message> {
    if preset.rules.is_empty() && given.rules.is_empty() {
        return Ok(None);
    }
    let others = [("allocation", &given.allocation), ("cap", &given.cap), ("cooling price", &given.cooling_price)];
    if let Some((field, _)) = others.into_iter().find(|(_, value)| !value.is_empty()) {
        return Err(coded!(error::SharingExcludes { field }));
    }
    preset.completed(&given.rules).map(Some)
}

/// Rounds `amount` to the smallest unit of `currency`, and gives it all its decimals.
pub fn money(amount: Decimal, currency: &str) -> Decimal {
    let is_among = |list: &str| list.split(' ').any(|other| other == currency);
    let decimals = if is_among(WITHOUT_DECIMALS) { 0 } else { 2 + u32::from(is_among(WITH_THREE_DECIMALS)) };
    let mut money = rounded(amount, decimals).normalize();
    money.rescale(decimals);
    money
}

/// Parses an amount as a person has typed it.
pub(crate) fn parse_money(text: &str, currency: &str) -> Result<Decimal, Message> {
    Ok(money(input::signed(text, money(Decimal::ZERO, currency).scale())?, currency))
}
