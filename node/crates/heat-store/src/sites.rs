//! The sites of the meters that any selector finds. A site is a place without its unit and household.

use std::collections::{BTreeMap, BTreeSet};

use billing::Place;
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, cell, only};

use super::days::at;
use super::places::LEVELS;
use crate::store::HeatStore;
use billing_store::place;
use reading_store::MeterCondition;
use reading_store::meter_sets::list;
use reading_store::meter_sets::{MeterBits, WORD, around};

/// If one meter in so many is selected, reading the sites of all is faster than looking up theirs.
const DENSE: usize = 5;
const METERS_PER_STATEMENT: usize = 5_000;

#[derive(Debug)]
pub struct SelectedSite {
    pub id: u64,
    pub place: Place,
    /// The ids of each selected meter, and of its place. A whole site may have none.
    pub members: Vec<(u64, u64)>,
    /// It is a building without other meters, whose own sums will do.
    pub is_whole: bool,
}

impl HeatStore {
    /// Those with a meter for which all conditions hold. If the caller `needs_members` of each, none is whole.
    pub async fn sites_with(
        &mut self,
        conditions: &[MeterCondition],
        needs_members: bool,
    ) -> Result<Vec<SelectedSite>, DatabaseError> {
        let last = self.select("SELECT COALESCE(MAX(meter_id), 0) FROM heat_meter", Vec::new(), only::<usize>).await?;
        let end = last.first().map_or(0, |last| last + 1);
        let (condition, values) = MeterCondition::together(conditions);
        let tables = "meter m LEFT JOIN line l ON l.line_id = m.line_id";
        let statements = self.bitmaps(end, tables, "", (&condition, &values));
        let mut selected = self.select_at_once(statements, MeterBits::of).await?;
        let count: usize = selected.iter().map(|it| it.bits.count_ones() as usize).sum();
        let mut whole = BTreeMap::new();
        if !needs_members && count * DENSE >= end {
            whole = self.take_whole_buildings(end, &mut selected).await?;
        }
        let mut members = self.members_by_site(&selected).await?;
        members.retain(|site, _| !whole.contains_key(site));
        let count = "(SELECT COUNT(*) FROM heat_meter h WHERE h.site_id = m.place_id)";
        let others = self.places_of_sites(&Vec::from_iter(members.keys().copied()), count).await?;
        let others = others.into_iter().map(|(id, place, count)| {
            let members = members.remove(&id).unwrap_or_default();
            let is_whole = !needs_members && place.has_building() && members.len() == count;
            SelectedSite { id, place, members, is_whole }
        });
        let whole =
            whole.into_iter().map(|(id, place)| SelectedSite { id, place, members: Vec::new(), is_whole: true });
        Ok(whole.chain(others).collect())
    }

    /// Statements for the meters `m` below `end`, grouped by `keys` too. They may read every meter, so each session takes a range.
    fn bitmaps(
        &self,
        end: usize,
        tables: &str,
        keys: &str,
        (condition, values): (&str, &[Value]),
    ) -> Vec<(String, Vec<Value>)> {
        let share = self.share_of(end).next_multiple_of(WORD as usize);
        let meters = MeterBits::columns("m");
        let statement = |first: usize| {
            let range = format!("m.meter_id >= {first} AND m.meter_id < {}", first + share);
            format!(
                "SELECT {meters}{keys} FROM {tables} WHERE {range} AND {condition} GROUP BY word{keys} ORDER BY NULL"
            )
        };
        (0..end).step_by(share).map(|first| (statement(first), values.to_vec())).collect()
    }

    /// The buildings whose meters are all `selected`. Leaves only those selected that are or were at another site.
    async fn take_whole_buildings(
        &mut self,
        end: usize,
        selected: &mut Vec<MeterBits>,
    ) -> Result<BTreeMap<u64, Place>, DatabaseError> {
        let statements = self.bitmaps(end, "heat_meter m FORCE INDEX (PRIMARY)", ", site_id", ("TRUE", &[]));
        let all: Vec<(MeterBits, u64)> =
            self.select_at_once(statements, |row| MeterBits::of(row).zip(at(row, 2))).await?;
        let words = BTreeMap::from_iter(selected.drain(..).map(|it| (it.word, it.bits)));
        let selected_of = |it: MeterBits| MeterBits { bits: it.bits & words.get(&it.word).unwrap_or(&0), ..it };
        let mut sites = BTreeSet::from_iter(all.iter().map(|(_, site)| *site));
        for (_, site) in all.iter().filter(|(meters, _)| selected_of(*meters) != *meters) {
            sites.remove(site);
        }
        let places = self.places_of_sites(&Vec::from_iter(sites), "0").await?.into_iter();
        let whole =
            BTreeMap::from_iter(places.filter_map(|(id, place, _)| place.has_building().then_some((id, place))));
        selected.extend(all.iter().filter(|(_, site)| !whole.contains_key(site)).map(|(it, _)| selected_of(*it)));
        Ok(whole)
    }

    /// Each with its id, and the value of the expression `count`.
    async fn places_of_sites(&mut self, ids: &[u64], count: &str) -> Result<Vec<(u64, Place, usize)>, DatabaseError> {
        let statement = |ids: &[u64]| {
            let rows = format!("heat_place m FORCE INDEX (PRIMARY) WHERE m.place_id IN ({})", list(ids));
            (format!("SELECT m.place_id, {LEVELS}, {count} AS count FROM {rows}"), Vec::new())
        };
        let read = |row: &Row| Some((cell(row, "place_id")?, place(row)?, cell(row, "count")?));
        let statements = ids.chunks(self.share_of(ids.len())).map(statement).collect();
        self.select_at_once(statements, read).await
    }

    async fn members_by_site(&mut self, meters: &[MeterBits]) -> Result<BTreeMap<u64, Vec<(u64, u64)>>, DatabaseError> {
        let mut ids = Vec::from_iter(meters.iter().flat_map(|it| it.ids()));
        let mut sites = BTreeMap::<_, Vec<_>>::new();
        ids.sort_unstable();
        ids.dedup();
        let statement = |ids: &[u64]| {
            let rows = format!("heat_meter FORCE INDEX (PRIMARY) WHERE meter_id {}", around(ids));
            (format!("SELECT site_id, meter_id, place_id FROM {rows}"), Vec::new())
        };
        for ids in ids.chunks(METERS_PER_STATEMENT * (1 + self.extra_sessions.len())) {
            let statements = ids.chunks(self.share_of(ids.len())).map(statement).collect();
            let rows = self.select_at_once(statements, |row| Some((at(row, 0)?, at(row, 1)?, at(row, 2)?))).await?;
            for (site, meter, place) in rows.into_iter().filter(|(_, meter, _)| ids.binary_search(meter).is_ok()) {
                sites.entry(site).or_default().push((meter, place));
            }
        }
        Ok(sites)
    }
}
