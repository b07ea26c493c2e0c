//! The tables `heat_place` and `heat_meter`.

use std::collections::{BTreeMap, BTreeSet};

use billing::{BUILDING, Place};
use mysql_async::Value;
use sql::connection::{DatabaseError, Delete, OnDuplicate, Table, cell};
use sql::row;

use crate::store::HeatStore;
use billing_store::place;
use reading_store::MeterCondition;
use reading_store::meter_sets::list;

const PLACES: Table = Table { name: "heat_place", on_duplicate: OnDuplicate::Keep };
const MEMBERS: Table = Table { name: "heat_meter", on_duplicate: OnDuplicate::Keep };
const FORMER_MEMBERS: Delete = Delete { table: "heat_meter", key: &["meter_id", "place_id"], condition: "" };
/// Of a table `m`.
pub(super) const LEVELS: &str = "m.region, m.station, m.community, m.building, m.unit, m.household";

/// A heat meter, and a place where it is or was.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Member {
    pub meter: u64,
    pub place: Place,
}

#[derive(Debug, Clone, Copy)]
pub enum Members<'a> {
    OfMeters(&'a [u64]),
    /// At these places, and in their units and homes.
    OfSites(&'a [u64]),
    /// At these units, and in their homes.
    OfUnits(&'a [u64]),
    AtPlaces(&'a [u64]),
}

#[derive(Debug, Clone, Copy)]
pub enum Places<'a> {
    WithIds(&'a [u64]),
    /// Directly within these, without units and homes.
    Within(&'a [u64]),
    /// Of this depth, for which all conditions hold; these are about places.
    Selected(usize, &'a [MeterCondition]),
}

impl HeatStore {
    pub async fn heat_places(&mut self, places: Places<'_>) -> Result<Vec<Place>, DatabaseError> {
        let (index, condition, values) = match places {
            Places::WithIds(ids) => ("FORCE INDEX (PRIMARY)", format!("place_id IN ({})", list(ids)), Vec::new()),
            Places::Within(ids) => {
                ("FORCE INDEX (by_parent)", format!("parent_id IN ({}) AND depth <= {BUILDING}", list(ids)), Vec::new())
            }
            Places::Selected(depth, conditions) => {
                let (selected, values) = MeterCondition::together(conditions);
                // Most places are homes: without a building, by_depth would lead to nearly every row.
                let is_narrowed =
                    depth <= BUILDING + 1 || conditions.iter().any(|condition| condition.is_about("building"));
                let index = if is_narrowed { "FORCE INDEX (by_depth)" } else { "IGNORE INDEX (by_depth)" };
                (index, format!("depth = {depth} AND {selected}"), values)
            }
        };
        let sql = format!("SELECT {LEVELS} FROM heat_place m {index} WHERE {condition}");
        self.select(&sql, values, place).await
    }

    /// How many places lie directly within each of these.
    pub async fn count_places_within(&mut self, places: &[u64]) -> Result<BTreeMap<u64, usize>, DatabaseError> {
        let sql = format!(
            "SELECT parent_id, COUNT(*) AS count FROM heat_place FORCE INDEX (by_parent) WHERE parent_id IN ({}) GROUP BY parent_id",
            list(places)
        );
        Ok(self
            .select(&sql, Vec::new(), |row| cell(row, "parent_id").zip(cell(row, "count")))
            .await?
            .into_iter()
            .collect())
    }

    /// In the order of meters.
    pub async fn members(&mut self, members: Members<'_>) -> Result<Vec<Member>, DatabaseError> {
        // With stale statistics MySQL scans this table, even with FORCE INDEX. MariaDB does not, and ignores the hint.
        let select = format!("SELECT /*+ SET_VAR(eq_range_index_dive_limit = 0) */ h.meter_id, {LEVELS} FROM");
        let by = |column: &str, ids: &[u64]| {
            format!(
                "{select} heat_meter h STRAIGHT_JOIN heat_place m ON m.place_id = h.place_id WHERE h.{column} IN ({})",
                list(ids)
            )
        };
        let sql = match members {
            Members::OfMeters(ids) => by("meter_id", ids),
            Members::OfSites(ids) => by("site_id", ids),
            Members::AtPlaces(ids) => by("place_id", ids),
            Members::OfUnits(ids) => format!(
                "{} UNION ALL SELECT h.meter_id, {LEVELS} FROM heat_place m FORCE INDEX (by_parent) \
                 STRAIGHT_JOIN heat_meter h ON h.place_id = m.place_id WHERE m.parent_id IN ({})",
                by("place_id", ids),
                list(ids)
            ),
        } + " ORDER BY 1";
        self.select(&sql, Vec::new(), |row| Some(Member { meter: cell(row, "meter_id")?, place: place(row)? })).await
    }

    /// The heat meters that are in `community` now, and removed ones; each with its present place.
    pub async fn meters_of_community(&mut self, community: &Place) -> Result<Vec<Member>, DatabaseError> {
        let sql = format!(
            "SELECT m.meter_id, {LEVELS} FROM meter m WHERE m.region = ? AND m.station = ? AND m.community = ? \
             AND EXISTS (SELECT 1 FROM heat_meter h WHERE h.meter_id = m.meter_id)"
        );
        let values = community.0.iter().take(BUILDING - 1).map(Value::from).collect();
        self.select(&sql, values, |row| Some(Member { meter: cell(row, "meter_id")?, place: place(row)? })).await
    }

    /// With their places, and all places above these.
    pub async fn add_members(&mut self, members: &[&Member]) -> Result<(), DatabaseError> {
        let place_row = |place: Place| {
            let [region, station, community, building, unit, household] = &place.0;
            let place_id = place.id();
            let parent_id = place.parent().map(|parent| parent.id());
            row! { place_id, parent_id, depth: place.depth(), region, station, community, building, unit, household }
        };
        let places: BTreeSet<Place> = members.iter().flat_map(|member| member.place.lineage()).collect();
        PLACES.insert(&mut self.session, places.into_iter().map(place_row).collect()).await?;
        let row = |Member { meter, place }: &Member| row! { meter_id: meter, place_id: place.id(), site_id: place.top(BUILDING).id() };
        MEMBERS.insert(&mut self.session, members.iter().copied().map(row).collect()).await
    }

    /// Removes those of `members` that have no day at their place, and the places that are left empty.
    pub async fn remove_members_without_days(&mut self, members: &[&Member]) -> Result<(), DatabaseError> {
        let meters = list(members.iter().map(|member| &member.meter));
        let sql = format!("SELECT DISTINCT meter_id, place_id FROM heat_meter_day WHERE meter_id IN ({meters})");
        let with_days =
            self.select(&sql, Vec::new(), |row| Some([cell::<u64>(row, "meter_id")?, cell(row, "place_id")?])).await?;
        let keys =
            members.iter().map(|member| [member.meter, member.place.id()]).filter(|key| !with_days.contains(key));
        FORMER_MEMBERS.delete(&mut self.session, keys.map(|key| key.map(Value::from).to_vec()).collect()).await?;
        self.remove_empty_places(members.iter().map(|member| member.place.clone()).collect()).await
    }

    /// Removes those of `places` that have no meter and no place within, and then such places above them.
    async fn remove_empty_places(&mut self, mut places: Vec<Place>) -> Result<(), DatabaseError> {
        while !places.is_empty() {
            let sql = format!(
                "SELECT {LEVELS} FROM heat_place m WHERE place_id IN ({}) \
                 AND NOT EXISTS (SELECT 1 FROM heat_meter h WHERE h.place_id = m.place_id) \
                 AND NOT EXISTS (SELECT 1 FROM heat_place c WHERE c.parent_id = m.place_id)",
                list(&Vec::from_iter(places.iter().map(Place::id)))
            );
            let empty = self.select(&sql, Vec::new(), place).await?;
            let ids = list(&Vec::from_iter(empty.iter().map(Place::id)));
            for table in ["heat_unit_day", "heat_place_day", "heat_place"] {
                self.session.execute(&format!("DELETE FROM {table} WHERE place_id IN ({ids})")).await?;
            }
            places = empty.iter().filter_map(Place::parent).collect();
        }
        Ok(())
    }
}
