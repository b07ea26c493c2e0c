//! What new entries take the place of. An entry for the same thing and day replaces the stored one, and whoever makes it is told.

use std::collections::BTreeMap;

use protocol::api::admin as api;

use crate::advance_entry::Advance;
use crate::costs::Cost;
use crate::households::{HouseholdEntry, Households};

/// One entry that replaces other values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replacement {
    /// The entry, as a person would look for it.
    pub what: String,
    /// Never empty.
    pub changes: Vec<api::TariffChange>,
}

fn change(field: &str, before: String, now: String) -> Option<api::TariffChange> {
    (before != now).then(|| api::TariffChange { field: field.to_owned(), before, now })
}

impl Replacement {
    fn new(what: String, changes: impl IntoIterator<Item = api::TariffChange>) -> Option<Self> {
        Some(Self { what, changes: changes.into_iter().collect() }).filter(|it| !it.changes.is_empty())
    }
}

/// Returns those of `new` that replace one of `stored`. The field of each change is its day.
pub fn replaced_advances(stored: &[Advance], new: &[Advance]) -> Vec<Replacement> {
    let stored = BTreeMap::from_iter(stored.iter().map(|it| ((&it.place, &it.account, it.day), it)));
    let amount = |it: &Advance| format!("{} {}", it.amount, it.currency);
    let replacement = |new: &Advance| {
        let old = stored.get(&(&new.place, &new.account, new.day))?;
        Replacement::new(
            format!("{}, {}", new.account, new.day),
            change(&new.day.to_string(), amount(old), amount(new)),
        )
    };
    new.iter().filter_map(replacement).collect()
}

/// Returns those of `new` that replace one of `stored`. Fields have the names of the command line's options.
pub fn replaced_costs(stored: &[Cost], new: &[Cost]) -> Vec<Replacement> {
    let stored = BTreeMap::from_iter(stored.iter().map(|it| ((&it.building, &it.name, it.days.from), it)));
    let values = |cost: &Cost| {
        let it = cost.message();
        [
            ("amount", format!("{} {}", it.amount, it.currency)),
            ("to", it.to),
            ("part", it.part),
            ("kind", it.kind),
            ("quantity", format!("{} {}", it.quantity, it.unit).trim().to_owned()),
            ("kwh-per-unit", it.kwh_per_unit),
            ("co2-kg", it.co2_kg),
            ("co2-cost", it.co2_cost),
            ("labour", it.labour),
            ("taxes", it.taxes),
        ]
    };
    let replacement = |new: &Cost| {
        let old = stored.get(&(&new.building, &new.name, new.days.from))?;
        let pairs = values(old).into_iter().zip(values(new));
        let changes = pairs.filter_map(|((field, before), (_, now))| change(field, before, now));
        Replacement::new(format!("{}, {}, {}", new.building.path(), new.name, new.days.from), changes)
    };
    new.iter().filter_map(replacement).collect()
}

/// Returns those of `new` that replace a value which the `stored` households have from the same day on.
pub fn replaced_household_values(stored: &Households, new: &[HouseholdEntry]) -> Vec<Replacement> {
    let replacement = |entry: &HouseholdEntry| {
        let before = stored.get(&entry.place).filter(|_| !entry.cancels)?.values_from(entry.from);
        // Another account does not inherit the name.
        let drops_name = entry.account.as_ref().zip(before.get("account")).is_some_and(|(new, old)| new != old);
        let of_tenancy = [
            ("account", entry.account.clone()),
            ("name", entry.name.clone().or_else(|| drops_name.then(|| "-".to_owned()))),
            ("area", entry.area.map(|it| it.to_string())),
        ];
        let facts = entry.facts.iter().map(|(name, value)| (name.as_str(), Some(value.clone())));
        let changed = |(field, now): (&str, Option<String>)| change(field, before.get(field)?.clone(), now?);
        Replacement::new(entry.place.path(), of_tenancy.into_iter().chain(facts).filter_map(changed))
    };
    new.iter().filter_map(replacement).collect()
}
