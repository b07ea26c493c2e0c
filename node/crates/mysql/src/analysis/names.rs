//! The tables `heat_name_day` and `heat_name_part`: the sums of the units or homes that share a name.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use billing::{BUILDING, Days, Place};
use heat::Sums;
use mysql_async::Value;
use sql::connection::{DatabaseError, OnDuplicate, Table, cell, only};
use sql::row;

use super::PlaceDay;
use super::places::LEVELS;
use crate::bills::BillingStore;
use crate::bills::households::place;

const NAME_DAYS: Table = Table { name: "heat_name_day", on_duplicate: OnDuplicate::Replace { key_columns: 2 } };
const STORED_PARTS: Table = Table { name: "heat_name_part", on_duplicate: OnDuplicate::Keep };
/// A change of one place makes only its part be added up again. Stored.
const PARTS: u64 = 32;

/// What a unit or a home is called, without the places above it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct PlaceName(Place);

impl PlaceName {
    pub fn of(place: &Place) -> Option<Self> {
        (place.depth() > BUILDING).then(|| Self(Place::of(place.levels().last())))
    }

    pub fn is_of_homes(&self) -> bool {
        self.0.is_home()
    }

    /// Their ids.
    pub fn parts(&self) -> RangeInclusive<u64> {
        let first = self.0.id() / PARTS * PARTS;
        first..=first + (PARTS - 1)
    }

    /// The id of the part that a unit or a home belongs to.
    pub(super) fn part_of(place: &Place) -> Option<u64> {
        Some(Self::of(place)?.parts().start() + place.id() % PARTS)
    }

    /// The rows of `heat_place` that have it, and the value for that.
    fn places(&self) -> (String, Vec<Value>) {
        let value = self.0.levels().map(|(_, name)| name.into()).collect();
        (format!("{} = ?", places_by_name(self.is_of_homes()).1), value)
    }
}

/// The column with the names, and a clause FROM that ends with that column. Units have the depth 5.
const fn places_by_name(of_homes: bool) -> (&'static str, &'static str) {
    if of_homes {
        ("household", "FROM heat_place m FORCE INDEX (by_household) WHERE household")
    } else {
        ("unit", "FROM heat_place m FORCE INDEX (by_depth) WHERE depth = 5 AND unit")
    }
}

impl BillingStore {
    /// The tables wait for their feature level during an upgrade.
    pub async fn has_names(&mut self) -> Result<bool, DatabaseError> {
        self.has_migration(20).await
    }

    /// Those that at least so many places have.
    pub async fn common_names(&mut self, places: usize) -> Result<Vec<PlaceName>, DatabaseError> {
        let mut names = Vec::new();
        for (column, from) in [false, true].map(places_by_name) {
            let sql = format!("SELECT {column} {from} > '' GROUP BY {column} HAVING COUNT(*) >= {places}");
            let read = |row: &_| Some(PlaceName(Place::of([(column, cell::<String>(row, column)?)])));
            names.extend(self.select(&sql, Vec::new(), read).await?);
        }
        Ok(names)
    }

    pub async fn count_places_named(&mut self, name: &PlaceName) -> Result<u64, DatabaseError> {
        let (from, values) = name.places();
        self.number(&format!("SELECT COUNT(*) {from}"), values).await
    }

    pub async fn places_of_part(&mut self, name: &PlaceName, part: u64) -> Result<Vec<Place>, DatabaseError> {
        let (from, values) = name.places();
        let sql = format!("SELECT {LEVELS} {from} AND place_id % {PARTS} = {}", part % PARTS);
        self.select(&sql, values, place).await
    }

    /// Those of all names that have been added up.
    pub async fn stored_parts(&mut self) -> Result<BTreeSet<u64>, DatabaseError> {
        let parts = self.select_if_there("SELECT place_id FROM heat_name_part", Vec::new(), only).await?;
        Ok(parts.into_iter().collect())
    }

    pub async fn part_days(&mut self, parts: &[u64], period: Days) -> Result<Vec<PlaceDay>, DatabaseError> {
        self.sums_in(&NAME_DAYS, parts, period).await
    }

    /// `days` are those of the period.
    pub async fn set_part_days(&mut self, part: u64, period: Days, days: Vec<Sums>) -> Result<(), DatabaseError> {
        let row = |(day, sums)| PlaceDay { place: part, day, sums }.values(period);
        NAME_DAYS.insert(&mut self.session, days.into_iter().enumerate().map(row).collect()).await?;
        STORED_PARTS.insert(&mut self.session, vec![row! { place_id: part }]).await
    }

    pub async fn remove_part(&mut self, part: u64) -> Result<(), DatabaseError> {
        for table in [STORED_PARTS.name, NAME_DAYS.name] {
            self.session.execute(&format!("DELETE FROM {table} WHERE place_id = {part}")).await?;
        }
        Ok(())
    }
}
