//! The days of a period that other runs have issued for a place, as a final bill does. A run leaves them out.

use crate::days::Days;
use crate::issued_days::{IssuedDays, open_parts};
use crate::place::Place;
use crate::statement::Statement;

/// The days that a run leaves out in one building.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LeftOut {
    /// Those of single places.
    of_places: Vec<(Place, IssuedDays)>,
    /// Those of all its places: a building whose heat or costs are shared is billed whole.
    of_building: Vec<IssuedDays>,
}

impl LeftOut {
    pub const NONE: &Self = &Self { of_places: Vec::new(), of_building: Vec::new() };

    /// Notes that a run has a row or a statement at `place`.
    pub fn add_place(&mut self, place: Place, issued: IssuedDays) {
        let entry = (place, issued);
        if !self.of_places.contains(&entry) {
            self.of_places.push(entry);
        }
    }

    /// Notes an issued `statement`.
    pub fn add_statement(&mut self, statement: &Statement, issued: IssuedDays) {
        let is_shared = statement.sharing.is_some() || !statement.shares.is_empty();
        if is_shared && !self.of_building.contains(&issued) {
            self.of_building.push(issued);
        }
        self.add_place(statement.place.clone(), issued);
    }

    /// Returns every place with the days that a run has of it.
    pub fn places(&self) -> &[(Place, IssuedDays)] {
        &self.of_places
    }

    /// Returns the days that are left out for `place`, in the order of time.
    pub(crate) fn of(&self, place: &Place) -> Vec<IssuedDays> {
        let own = self.of_places.iter().filter(|(other, _)| other == place).map(|(_, issued)| issued);
        let mut all = Vec::from_iter(own.chain(&self.of_building).copied());
        all.sort_unstable();
        all.dedup();
        all
    }

    /// Returns the parts of `days` that are still to be billed for `place`.
    pub fn open_days(&self, place: &Place, days: Days) -> Vec<Days> {
        open_parts(days, &self.of(place))
    }

    /// Returns `period` without the days at its ends for which the whole building is billed; `None` if that leaves nothing.
    pub fn remaining(&self, period: Days) -> Option<Days> {
        open_parts(period, &self.of_building).into_iter().reduce(Days::spanning)
    }
}

impl Statement {
    /// Whether it and `other` both bill some day.
    pub fn overlaps(&self, other: &Self) -> bool {
        let issued = [self.left_out.as_slice(), &other.left_out].concat();
        self.period.shared_with(other.period).is_some_and(|both| !open_parts(both, &issued).is_empty())
    }
}
