//! Finds a floor area that may be a typing error, when it is entered.

use std::collections::HashMap;

use jiff::civil::Date;
use rust_decimal::Decimal;

use crate::doubts::UsualArea;
use crate::households::{HouseholdEntry, Households};
use crate::place::Place;

/// The floor areas of the homes of one building, with new entries.
#[derive(Debug)]
pub struct EnteredAreas<'a> {
    stored: HashMap<&'a Place, Decimal>,
    /// The median area of all homes; of two, the smaller.
    usual: Option<UsualArea>,
}

impl<'a> EnteredAreas<'a> {
    pub fn new(households: &'a Households, entries: impl Iterator<Item = &'a HouseholdEntry>, today: Date) -> Self {
        let stored = households.iter().filter_map(|(place, household)| Some((place, household.area_on(today)?)));
        let stored: HashMap<_, _> = stored.collect();
        let mut all = stored.clone();
        all.extend(entries.filter_map(|entry| Some((&entry.place, entry.area?))));
        let mut areas = Vec::from_iter(all.into_iter().filter(|(place, _)| place.is_home()).map(|(_, area)| area));
        areas.sort_unstable();
        let median = areas.get(areas.len().saturating_sub(1) / 2);
        Self { stored, usual: median.copied().map(UsualArea) }
    }

    /// Returns the area that would be usual for the home of `entry`, if its new one is far from that: the area of the building's usual
    /// home, or else its own so far.
    pub fn usual_instead_of(&self, entry: &HouseholdEntry) -> Option<Decimal> {
        let area = entry.area.filter(|_| entry.place.is_home())?;
        let own = self.stored.get(&entry.place).copied();
        // Among enough others, an area that is far from its own so far but usual is a correction.
        let has_few_others = self.stored.len() <= 2;
        let candidates = self.usual.into_iter().chain(own.filter(|_| has_few_others).map(UsualArea));
        candidates.filter(|_| own != Some(area)).find(|usual| usual.is_far_from(area)).map(|usual| usual.0)
    }
}
