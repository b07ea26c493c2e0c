//! A tariff beside the one that it follows.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;

use crate::input;
use crate::item::Item;
use crate::price_list::ListedCharge;
use crate::tariff_choice::Tariffs;
use crate::tariffs::Tariff;

impl Tariffs {
    /// The one that `new` replaces or follows: by its name, or else by its selector.
    pub fn followed_by(&self, new: &api::Tariff) -> Option<&api::Tariff> {
        let from = input::day("from", &new.from).ok()?;
        let last = |fits: &dyn Fn(&api::Tariff) -> bool| {
            self.all.iter().filter(|it| it.days.from <= from && fits(&it.message)).max_by_key(|it| it.days.from)
        };
        last(&|it| it.name == new.name.trim()).or_else(|| last(&|it| it.selector == new.selector)).map(|it| &it.message)
    }
}

/// Returns `given`, with the values of `followed` where it has none. An end that has passed is not kept.
pub fn with_rest_of(given: api::Tariff, followed: &api::Tariff) -> api::Tariff {
    let or = |given: String, kept: &String| if given.is_empty() { kept.clone() } else { given };
    let kept_rules = if given.preset.is_empty() { followed.rules.clone() } else { HashMap::new() };
    api::Tariff {
        to: if followed.to > given.from { or(given.to, &followed.to) } else { given.to },
        selector: or(given.selector, &followed.selector),
        currency: or(given.currency, &followed.currency),
        per: or(given.per, &followed.per),
        fixed: or(given.fixed, &followed.fixed),
        area_price: or(given.area_price, &followed.area_price),
        heat_price: or(given.heat_price, &followed.heat_price),
        cooling_price: or(given.cooling_price, &followed.cooling_price),
        unit: or(given.unit, &followed.unit),
        cap: or(given.cap, &followed.cap),
        allocation: or(given.allocation, &followed.allocation),
        preset: or(given.preset, &followed.preset),
        rules: kept_rules.into_iter().chain(given.rules).collect(),
        is_tax_included: if given.tax_percent.is_empty() { followed.is_tax_included } else { given.is_tax_included },
        tax_percent: or(given.tax_percent, &followed.tax_percent),
        price_list: or(given.price_list, &followed.price_list),
        information: followed.information.clone().into_iter().chain(given.information).collect(),
        ..given
    }
}

/// Refuses a change that gives one price in a new unit or for a new period, and would keep another with its old number.
pub fn check_kept_units(given: &api::Tariff, followed: &api::Tariff) -> Result<(), Message> {
    let by_unit = [
        ("heat price", &given.heat_price, &followed.heat_price),
        ("cooling price", &given.cooling_price, &followed.cooling_price),
    ];
    let by_time = [
        ("fixed price", &given.fixed, &followed.fixed),
        ("area price", &given.area_price, &followed.area_price),
        ("cap", &given.cap, &followed.cap),
    ];
    for (prices, before, now) in [(&by_unit[..], &followed.unit, &given.unit), (&by_time, &followed.per, &given.per)] {
        let is_changed = !now.is_empty() && !now.eq_ignore_ascii_case(before);
        let has_new_price = prices.iter().any(|(_, given, _)| !given.is_empty());
        let kept = prices.iter().find(|(_, given, kept)| given.is_empty() && !kept.is_empty());
        if let Some((field, _, price)) = kept.filter(|_| is_changed && has_new_price) {
            return Err(coded!(error::KeptPriceOtherUnit { field, price, before, now }));
        }
    }
    Ok(())
}

impl Tariff {
    /// Returns a named charge that it has kept from `before`, beside which it has a new plain price for the same thing.
    pub(crate) fn doubled_charge(&self, before: &Self) -> Option<&ListedCharge> {
        let has_plain =
            |tariff: &Self, item: Item| tariff.charges.iter().any(|it| it.name.is_empty() && it.item() == item);
        let is_kept = |charge: &ListedCharge| before.charges.iter().any(|it| it.name == charge.name);
        let mut named = self.charges.iter().filter(|charge| !charge.name.is_empty() && is_kept(charge));
        named.find(|charge| has_plain(self, charge.item()) && !has_plain(before, charge.item()))
    }

    /// Refuses a plain price that is added to the price list of the tariff that it follows. It is mostly meant to replace a named one.
    pub fn check_follows(&self, followed: &api::Tariff) -> Result<(), Message> {
        let before = Self::parse(followed).ok().filter(|before| before.name() == self.name());
        before.and_then(|before| self.doubled_charge(&before)).map_or(Ok(()), |charge| {
            Err(coded!(error::PriceBesideCharge {
                field: format!("{} price", charge.item().name()),
                charge: charge.name
            }))
        })
    }
}

/// Returns the values of `tariff` by the names of the command line's options, without those that it does not have.
fn values(tariff: &api::Tariff) -> BTreeMap<String, &str> {
    let fields = [
        ("for", &tariff.selector),
        ("currency", &tariff.currency),
        ("per", &tariff.per),
        ("fixed", &tariff.fixed),
        ("area-price", &tariff.area_price),
        ("heat-price", &tariff.heat_price),
        ("cooling-price", &tariff.cooling_price),
        ("unit", &tariff.unit),
        ("cap", &tariff.cap),
        ("allocation", &tariff.allocation),
        ("preset", &tariff.preset),
        (if tariff.is_tax_included { "tax-included" } else { "tax" }, &tariff.tax_percent),
    ];
    let fields = fields.into_iter().map(|(name, value)| (name.to_owned(), value.as_str()));
    let rules = tariff.rules.iter().map(|(name, value)| (format!("rule {name}"), value.as_str()));
    let information = tariff.information.iter().map(|(name, value)| (format!("information {name}"), value.as_str()));
    fields.chain(rules).chain(information).filter(|(_, value)| !value.is_empty()).collect()
}

pub fn tariff_changes(followed: &api::Tariff, new: &api::Tariff) -> Vec<api::TariffChange> {
    let [before, now] = [followed, new].map(values);
    let names: BTreeSet<&String> = before.keys().chain(now.keys()).collect();
    let change = |name: &String| {
        let [before, now] = [&before, &now].map(|values| values.get(name).copied().unwrap_or_default().to_owned());
        (before != now).then(|| api::TariffChange { field: name.clone(), before, now })
    };
    let has_other_end = followed.from == new.from && followed.to != new.to;
    let end = has_other_end.then(|| api::TariffChange {
        field: "to".to_owned(),
        before: followed.to.clone(),
        now: new.to.clone(),
    });
    end.into_iter().chain(names.into_iter().filter_map(change)).chain(charge_changes(followed, new)).collect()
}

/// Lists what differs in the price lists, by charge and key. A charge that only one of them has is one change.
fn charge_changes(followed: &api::Tariff, new: &api::Tariff) -> Vec<api::TariffChange> {
    let charges = |tariff: &api::Tariff| {
        let mut tables: BTreeMap<String, Vec<toml::Table>> = toml::from_str(&tariff.price_list).unwrap_or_default();
        let named = |table: toml::Table| Some((table.get("name")?.as_str()?.to_owned(), table));
        BTreeMap::from_iter(tables.remove("charge").into_iter().flatten().filter_map(named))
    };
    let [before, now] = [followed, new].map(charges);
    let mut changes = Vec::new();
    for name in BTreeSet::from_iter(before.keys().chain(now.keys())) {
        let tables = [before.get(name), now.get(name)];
        let keys = match tables {
            [Some(before), Some(now)] => BTreeSet::from_iter(before.keys().chain(now.keys()).map(String::as_str)),
            _ => BTreeSet::from(["basis"]),
        };
        for key in keys {
            let [before, now] =
                tables.map(|table| table.and_then(|it| it.get(key)).map(ToString::to_string).unwrap_or_default());
            changes.extend((before != now).then(|| api::TariffChange {
                field: format!("{key} of {name}"),
                before,
                now,
            }));
        }
    }
    changes
}
