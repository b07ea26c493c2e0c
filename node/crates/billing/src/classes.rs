//! The class of a home, such as dwelling, shop or suspended. It is a fact of its household, and tariffs select by it.

use std::collections::{BTreeMap, HashMap};

use jiff::civil::Date;
use message_codes::Message;
use metering_model::labels::Selector;

use crate::class_names::{CLASS, DWELLING, SUSPENDED, checked_class};
use crate::days::Days;
use crate::households::{Household, Households};
use crate::place::Place;

/// The homes that a tariff is for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HomeSelector {
    pub places: Selector,
    /// `None` for every class.
    pub class: Option<String>,
}

impl HomeSelector {
    /// Parses a selector by labels of places, with at most one term for the class. An empty one selects all.
    pub fn parse(text: &str) -> Result<Self, Message> {
        let all: Selector = if text.is_empty() { Selector::from_iter([]) } else { text.parse()? };
        let mut class = None;
        let mut places = Vec::new();
        for (name, value) in all.terms() {
            if name == CLASS && class.is_none() {
                class = Some(checked_class(value)?);
            } else {
                Place::check_label(name)?;
                places.push((name.to_owned(), value.to_owned()));
            }
        }
        Ok(Self { places: places.into_iter().collect(), class })
    }

    pub fn selects(&self, place: &Place, class: &str) -> bool {
        self.class.as_ref().is_none_or(|own| own == class) && place.is_selected_by(&self.places)
    }

    /// Whether it is for a class other than that of ordinary homes.
    pub(crate) fn is_for_special_class(&self) -> bool {
        self.class.as_ref().is_some_and(|class| class != DWELLING)
    }

    pub(crate) fn names_a_household(&self) -> bool {
        self.places.names().any(|name| name == "household")
    }
}

impl std::fmt::Display for HomeSelector {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let terms = self.places.terms().chain(self.class.as_deref().map(|class| (CLASS, class)));
        let terms = Vec::from_iter(terms.map(|(name, value)| format!("{name}={value}")));
        f.write_str(&terms.join(","))
    }
}

impl Household {
    pub fn class_on(&self, day: Date) -> &str {
        self.fact(CLASS, day).unwrap_or(DWELLING)
    }

    pub fn is_suspended(&self, day: Date) -> bool {
        self.class_on(day) == SUSPENDED
    }

    /// Returns its classes with their days, in the order of time. They cover all time.
    pub fn classes(&self) -> Vec<(Days, &str)> {
        Days { from: Date::MIN, to: Date::MAX }.split(self.fact_dates(), |day| self.class_on(day))
    }

    /// Returns when the last move or suspension before `day` began or ended, and the next one; `None` where there is none.
    pub fn same_use_as(&self, day: Date) -> (Option<Date>, Option<Date>) {
        let (moved_in, moved_out) = self.tenancy_of(day);
        let suspensions = self.suspensions().into_iter().flat_map(|days| [days.from, days.to]);
        let changes = Vec::from_iter(
            suspensions.filter(|it| ![Date::MIN, Date::MAX].contains(it)).chain(moved_in).chain(moved_out),
        );
        (changes.iter().copied().filter(|it| *it <= day).max(), changes.iter().copied().filter(|it| *it > day).min())
    }

    /// Returns the spans in which its heating is suspended. Open ends are the earliest and the latest day.
    pub fn suspensions(&self) -> Vec<Days> {
        self.classes().into_iter().filter(|(_, class)| *class == SUSPENDED).map(|(days, _)| days).collect()
    }
}

/// The classes of all homes that are not dwellings all the time.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Classes(HashMap<Place, BTreeMap<Date, String>>);

impl Classes {
    pub fn of(households: &Households) -> Self {
        let by_first_day = |household: &Household| {
            household.classes().into_iter().map(|(days, it)| (days.from, it.to_owned())).collect()
        };
        Self(households.iter().map(|(place, household)| (place.clone(), by_first_day(household))).collect())
    }

    pub fn on(&self, place: &Place, day: Date) -> &str {
        let own = (!self.0.is_empty()).then(|| self.0.get(place)).flatten();
        own.and_then(|classes| classes.range(..=day).next_back()).map_or(DWELLING, |(_, class)| class)
    }

    /// Returns the days on which the class of `place` changes.
    pub(crate) fn dates(&self, place: &Place) -> impl Iterator<Item = Date> + use<'_> {
        let own = (!self.0.is_empty()).then(|| self.0.get(place)).flatten();
        own.into_iter().flat_map(BTreeMap::keys).skip(1).copied()
    }

    /// Returns the places that are no dwellings on `day`, each with its class.
    pub fn special_on(&self, day: Date) -> impl Iterator<Item = (&Place, &str)> {
        self.0.keys().map(move |place| (place, self.on(place, day))).filter(|(_, class)| *class != DWELLING)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_selector_has_the_class_as_a_household_stores_it() {
        let written = |text| HomeSelector::parse(text).map(|selector| selector.to_string()).ok();
        assert_eq!(written("class=停暖, community=Oak").as_deref(), Some("community=Oak,class=suspended"));
        assert_eq!(written("class=School").as_deref(), Some("class=school"));
        assert_eq!(["class=sh*", "class=a,class=b", "klass=a"].map(written), [None, None, None]);
    }
}
