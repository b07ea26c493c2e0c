//! The accounts, floor areas and other facts of a household over time, from the entries that people have made.

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::class_names::CLASS;
use crate::days::Days;
use crate::facts::{CLIMATE_FACTOR, Facts, checked_facts};
use crate::input;
use crate::place::{BUILDING, Place};

const AREA_MAX: u64 = 10_000_000;
const AREA_DECIMALS: u32 = 2;

pub type Households = BTreeMap<Place, Household>;

/// What is `None` stays as it was.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct HouseholdEntry {
    pub place: Place,
    /// The day from which it holds; `None` for the beginning.
    pub from: Option<Date>,
    pub account: Option<String>,
    pub name: Option<String>,
    pub area: Option<Decimal>,
    pub facts: Facts,
    /// It takes back the earlier entries for `from`.
    pub cancels: bool,
}

impl HouseholdEntry {
    pub fn parse(request: &api::SetHouseholdRequest) -> Result<Self, Message> {
        let text = |field, text: &Option<String>| text.as_deref().map(|text| input::text(field, text)).transpose();
        let area = request.area.as_deref().map(|area| input::decimal("area", area, AREA_MAX, AREA_DECIMALS));
        let place = crate::parse_place(&request.place)?;
        let entry = Self {
            facts: checked_facts(&request.facts, place.depth() == BUILDING)?,
            place,
            from: input::optional_day("from", &request.from)?,
            account: text("account", &request.account)?,
            name: text("name", &request.name)?,
            area: area.transpose()?,
            cancels: request.cancel || request.remove,
        };
        if !entry.cancels && !entry.is_of_tenancy() && entry.facts.is_empty() {
            return Err(coded!(error::BillingFieldMissing { field: "account, name or area" }));
        }
        // The class of a building would seem to be that of its homes.
        if !entry.place.is_home() && entry.account.is_none() && entry.facts.contains_key(CLASS) {
            return Err(coded!(error::ClassOfBuilding { path: entry.place.path() }));
        }
        if entry.from.is_none() && entry.facts.contains_key(CLIMATE_FACTOR) {
            return Err(coded!(error::BillingFieldMissing { field: "from" }));
        }
        Ok(entry)
    }

    pub const fn is_of_tenancy(&self) -> bool {
        self.account.is_some() || self.name.is_some() || self.area.is_some()
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Tenancy {
    pub from: Option<Date>,
    /// The account; empty while the home is vacant.
    pub account: String,
    pub name: String,
    pub area: Option<Decimal>,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Household {
    /// Its tenancies in the order of time; each lasts until the next.
    tenancies: Vec<Tenancy>,
    /// Its facts by name, and by the day from which each value holds.
    facts: BTreeMap<String, BTreeMap<Option<Date>, String>>,
}

/// Builds the households from `entries`, which are in the order in which they were made.
pub fn households(entries: Vec<HouseholdEntry>) -> Households {
    let mut by_place = BTreeMap::<Place, Vec<HouseholdEntry>>::new();
    for entry in entries {
        let kept = by_place.entry(entry.place.clone()).or_default();
        if entry.cancels { kept.retain(|earlier| earlier.from != entry.from) } else { kept.push(entry) }
    }
    let existing = by_place.into_iter().filter(|(_, entries)| !entries.is_empty());
    existing.map(|(place, entries)| (place, Household::new(entries))).collect()
}

impl Household {
    fn new(mut entries: Vec<HouseholdEntry>) -> Self {
        entries.sort_by_key(|entry| entry.from);
        let mut tenancies: Vec<Tenancy> = Vec::new();
        let mut facts = BTreeMap::<String, BTreeMap<Option<Date>, String>>::new();
        for entry in &entries {
            for (name, value) in &entry.facts {
                facts.entry(name.clone()).or_default().insert(entry.from, value.clone());
            }
        }
        for entry in entries.into_iter().filter(|entry| entry.is_of_tenancy() || entry.facts.is_empty()) {
            let before = tenancies.pop_if(|last| last.from == entry.from).or_else(|| tenancies.last().cloned());
            let before = before.unwrap_or_default();
            let account = entry.account.unwrap_or_else(|| before.account.clone());
            // A new account does not inherit the name of the former one.
            let name = entry.name.or((account == before.account || before.account.is_empty()).then_some(before.name));
            tenancies.push(Tenancy {
                from: entry.from,
                account,
                name: name.unwrap_or_default(),
                area: entry.area.or(before.area),
            });
        }
        Self { tenancies, facts }
    }

    /// Returns the value of a fact on `day`, and the day from which that holds.
    pub(crate) fn dated_fact(&self, name: &str, day: Date) -> Option<(Option<Date>, &str)> {
        let (from, value) = self.facts.get(name)?.range(..=Some(day)).next_back()?;
        (!value.is_empty()).then_some((*from, value.as_str()))
    }

    pub(crate) fn fact(&self, name: &str, day: Date) -> Option<&str> {
        self.dated_fact(name, day).map(|(_, value)| value)
    }

    /// Gives it the account of `entry` until its next move, to see what a new entry would do to its tenancies.
    pub fn set_account(&mut self, entry: &HouseholdEntry) {
        let Some(account) = &entry.account else { return };
        let position = self.tenancies.partition_point(|tenancy| tenancy.from <= entry.from);
        let before = position.checked_sub(1).and_then(|last| self.tenancies.get(last)).cloned().unwrap_or_default();
        let following = self.tenancies.iter_mut().skip(position).take_while(|it| it.account == before.account);
        following.for_each(|tenancy| tenancy.account.clone_from(account));
        self.tenancies.insert(position, Tenancy { from: entry.from, account: account.clone(), ..before });
    }

    /// Returns its values that begin with `from`, by name, without the empty ones.
    pub(crate) fn values_from(&self, from: Option<Date>) -> BTreeMap<&str, String> {
        let of_tenancy = |it: &Tenancy| {
            let area = it.area.map(|area| area.to_string()).unwrap_or_default();
            [("account", it.account.clone()), ("name", it.name.clone()), ("area", area)]
        };
        let tenancy = self.tenancies.iter().filter(|tenancy| tenancy.from == from).flat_map(of_tenancy);
        let facts = self.facts.iter().filter_map(|(name, values)| Some((name.as_str(), values.get(&from)?.clone())));
        tenancy.chain(facts).filter(|(_, value)| !value.is_empty()).collect()
    }

    /// The days on which a fact changes.
    pub(crate) fn fact_dates(&self) -> impl Iterator<Item = Date> {
        self.facts.values().flat_map(BTreeMap::keys).flatten().copied()
    }

    pub(crate) fn has_facts(&self) -> bool {
        !self.facts.is_empty()
    }

    pub(crate) fn tenancies(&self) -> &[Tenancy] {
        &self.tenancies
    }

    /// Whether it has a tenancy, and not only facts.
    pub fn has_tenancies(&self) -> bool {
        !self.tenancies.is_empty()
    }

    fn entry_days(&self) -> BTreeSet<Option<Date>> {
        let of_facts = self.facts.values().flat_map(BTreeMap::keys).copied();
        self.tenancies.iter().map(|tenancy| tenancy.from).chain(of_facts).collect()
    }

    pub fn dates(&self) -> impl Iterator<Item = Date> {
        self.tenancies.iter().filter_map(|tenancy| tenancy.from)
    }

    /// The entries that take all of it back.
    pub fn cancellations(&self, place: &Place) -> Vec<HouseholdEntry> {
        let cancel = |from| HouseholdEntry { place: place.clone(), from, cancels: true, ..HouseholdEntry::default() };
        self.entry_days().into_iter().map(cancel).collect()
    }

    /// Whether it has ever had an account. One that has not may have been entered for its floor area alone.
    pub fn has_had_account(&self) -> bool {
        self.tenancies.iter().any(|tenancy| !tenancy.account.is_empty())
    }

    pub fn has_entry(&self, from: Option<Date>) -> bool {
        self.entry_days().contains(&from)
    }

    /// Returns the tenancy of `day`; `None` before the first one.
    pub fn on(&self, day: Date) -> Option<&Tenancy> {
        self.tenancies.iter().rfind(|tenancy| tenancy.from <= Some(day))
    }

    /// The days on which the account of `day`, or the vacancy, began and ended; `None` where that is open.
    pub fn tenancy_of(&self, day: Date) -> (Option<Date>, Option<Date>) {
        let pairs = self.tenancies.iter().zip(self.tenancies.iter().skip(1));
        let moves = pairs.filter(|(one, next)| one.account != next.account).filter_map(|(_, next)| next.from);
        (moves.clone().rfind(|moved| *moved <= day), moves.clone().find(|moved| *moved > day))
    }

    /// When the account of `day` moved in, also if it is the first that was entered; `None` if it was always there.
    pub(crate) fn moved_in(&self, day: Date) -> Option<Date> {
        self.tenancy_of(day).0.or_else(|| self.tenancies.first()?.from)
    }

    /// The days on which `account` has it, each with its last name. Open ends are the earliest and the latest day.
    pub(crate) fn tenancies_of(&self, account: &str) -> Vec<(Days, String)> {
        let stays = self.tenancies.chunk_by(|one, next| one.account == next.account);
        let begin = |stay: &[Tenancy]| stay.first().and_then(|first| first.from).unwrap_or(Date::MIN);
        let own = |(stay, to): (&[Tenancy], Date)| {
            let last = stay.last().filter(|last| last.account == account)?;
            Some((Days { from: begin(stay), to }, last.name.clone()))
        };
        stays.clone().zip(stays.skip(1).map(begin).chain([Date::MAX])).filter_map(own).collect()
    }

    /// The first area that is known also holds for the time before.
    pub fn area_on(&self, day: Date) -> Option<Decimal> {
        self.on(day).and_then(|tenancy| tenancy.area).or_else(|| self.tenancies.iter().find_map(|tenancy| tenancy.area))
    }

    /// Returns the tag of all its entries.
    pub fn etag(&self) -> String {
        if *self == Self::default() { api_messages::etag::ABSENT.to_owned() } else { api_messages::etag::of(self) }
    }

    pub fn message(&self, place: &Place) -> api::Household {
        let day = |tenancy: &Tenancy| tenancy.from.map(|day| day.to_string()).unwrap_or_default();
        let ends = self.tenancies.iter().skip(1).map(day).chain([String::new()]);
        let tenancies = self.tenancies.iter().zip(ends).map(|(tenancy, to)| api::Tenancy {
            from: day(tenancy),
            to,
            account: tenancy.account.clone(),
            name: tenancy.name.clone(),
            area: self.area_on(tenancy.from.unwrap_or(Date::MIN)).map(|area| area.to_string()).unwrap_or_default(),
        });
        let mut facts = Vec::new();
        for (name, values) in &self.facts {
            facts.extend(values.iter().map(|(from, value)| api::DatedFact {
                from: from.map(|day| day.to_string()).unwrap_or_default(),
                name: name.clone(),
                value: value.clone(),
            }));
        }
        api::Household {
            place: place.labels(),
            path: place.path(),
            tenancies: tenancies.collect(),
            facts,
            etag: self.etag(),
            ..Default::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    fn shown(entries: &[HouseholdEntry]) -> Vec<String> {
        let all = households(entries.to_vec());
        let tenancies = all.iter().flat_map(|(place, household)| household.message(place).tenancies);
        tenancies.map(|t| format!("{}..{} {} {} {}", t.from, t.to, t.account, t.name, t.area)).collect()
    }

    #[test]
    fn an_entry_changes_what_it_names_from_its_day_on_and_can_be_cancelled() {
        let ada = HouseholdEntry { account: Some("A".into()), name: Some("Ada".into()), ..Default::default() };
        let ben = HouseholdEntry { from: Some(date(2026, 11, 15)), account: Some("B".into()), ..Default::default() };
        let area = HouseholdEntry { area: Some(90.into()), ..Default::default() };
        let mut entries = vec![ben.clone(), ada, area];
        assert_eq!(shown(&entries), ["..2026-11-15 A Ada 90", "2026-11-15.. B  90"]);
        entries.push(HouseholdEntry { cancels: true, ..ben });
        assert_eq!(shown(&entries), [".. A Ada 90"]);
        entries.push(HouseholdEntry { cancels: true, ..Default::default() });
        assert_eq!(shown(&entries), [""; 0]);
    }
}
