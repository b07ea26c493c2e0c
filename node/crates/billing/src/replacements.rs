//! What new entries take the place of. An entry for the same thing and day replaces the stored one, and whoever makes it is told.

use std::collections::BTreeMap;

// The API has one message for a changed field of any entry, and names it after tariffs.
use api_messages::admin::TariffChange as FieldChange;

use crate::advance_entry::Advance;
use crate::costs::Cost;
use crate::households::{Household, HouseholdEntry, Households};

/// One entry that replaces other values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replacement {
    /// The entry, as a person would look for it.
    pub what: String,
    /// The fields that get another value; at least one.
    pub changes: Vec<FieldChange>,
}

impl Replacement {
    /// Returns `None` if there are no `changes`: an entry that repeats the stored one replaces nothing.
    fn new(what: String, changes: impl IntoIterator<Item = FieldChange>) -> Option<Self> {
        let changes = Vec::from_iter(changes);
        (!changes.is_empty()).then_some(Self { what, changes })
    }
}

/// Returns the change of `field`; `None` if its value stays.
fn field_change(field: &str, before: String, now: String) -> Option<FieldChange> {
    (before != now).then(|| FieldChange { field: field.to_owned(), before, now })
}

/// Returns what the `new` advances replace among the `stored` ones of the same home, account and day.
pub fn replaced_advances(stored: &[Advance], new: &[Advance]) -> Vec<Replacement> {
    let stored = BTreeMap::from_iter(stored.iter().map(|old| ((&old.place, &old.account, old.day), old)));
    let mut replacements = Vec::new();
    for advance in new {
        if let Some(old) = stored.get(&(&advance.place, &advance.account, advance.day)) {
            replacements.extend(advance_replacement(old, advance));
        }
    }
    replacements
}

/// Compares the amounts of two advances. The change has their day as its field.
fn advance_replacement(old: &Advance, new: &Advance) -> Option<Replacement> {
    let before = format!("{} {}", old.amount, old.currency);
    let now = format!("{} {}", new.amount, new.currency);
    Replacement::new(format!("{}, {}", new.account, new.day), field_change(&new.day.to_string(), before, now))
}

/// Returns what the `new` costs replace among the `stored` ones of the same building, name and first day.
pub fn replaced_costs(stored: &[Cost], new: &[Cost]) -> Vec<Replacement> {
    let stored = BTreeMap::from_iter(stored.iter().map(|old| ((&old.building, &old.name, old.days.from), old)));
    let mut replacements = Vec::new();
    for cost in new {
        if let Some(old) = stored.get(&(&cost.building, &cost.name, cost.days.from)) {
            replacements.extend(cost_replacement(old, cost));
        }
    }
    replacements
}

fn cost_replacement(old: &Cost, new: &Cost) -> Option<Replacement> {
    let pairs = cost_values(old).into_iter().zip(cost_values(new));
    let changes = pairs.filter_map(|((field, before), (_, now))| field_change(field, before, now));
    Replacement::new(format!("{}, {}, {}", new.building.path(), new.name, new.days.from), changes)
}

/// Returns the values of `cost` that an entry can replace, by the names of the command line's options.
fn cost_values(cost: &Cost) -> [(&'static str, String); 10] {
    let cost = cost.message();
    [
        ("amount", format!("{} {}", cost.amount, cost.currency)),
        ("to", cost.to),
        ("part", cost.part),
        ("kind", cost.kind),
        ("quantity", format!("{} {}", cost.quantity, cost.unit).trim().to_owned()),
        ("kwh-per-unit", cost.kwh_per_unit),
        ("co2-kg", cost.co2_kg),
        ("co2-cost", cost.co2_cost),
        ("labour", cost.labour),
        ("taxes", cost.taxes),
    ]
}

/// Returns what the `new` entries replace among the values that the `stored` households have from the same day on.
pub fn replaced_household_values(stored: &Households, new: &[HouseholdEntry]) -> Vec<Replacement> {
    let entries = new.iter().filter(|entry| !entry.cancels);
    entries.filter_map(|entry| household_replacement(stored.get(&entry.place)?, entry)).collect()
}

/// Compares `entry` with the values of `household` that begin on its day. Filling an empty field replaces nothing.
fn household_replacement(household: &Household, entry: &HouseholdEntry) -> Option<Replacement> {
    let before = household.values_from(entry.from);
    let entered = entered_values(entry, before.get("account").map(String::as_str));
    let changes = entered.into_iter().filter_map(|(field, now)| field_change(field, before.get(field)?.clone(), now));
    Replacement::new(entry.place.path(), changes)
}

/// Returns the values that `entry` sets, by field. Another account than `stored_account` does not inherit the name, which becomes `-`.
fn entered_values<'e>(entry: &'e HouseholdEntry, stored_account: Option<&str>) -> Vec<(&'e str, String)> {
    let has_other_account = entry.account.as_deref().zip(stored_account).is_some_and(|(new, old)| new != old);
    let name = entry.name.clone().or_else(|| has_other_account.then(|| "-".to_owned()));
    let mut values = Vec::new();
    values.extend(entry.account.clone().map(|account| ("account", account)));
    values.extend(name.map(|name| ("name", name)));
    values.extend(entry.area.map(|area| ("area", area.to_string())));
    values.extend(entry.facts.iter().map(|(fact, value)| (fact.as_str(), value.clone())));
    values
}
