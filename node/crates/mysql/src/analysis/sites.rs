//! The sites of the meters that any selector finds. A site is a place without its unit and household.

use std::collections::BTreeMap;

use billing::Place;
use mysql_async::Row;
use sql::connection::{DatabaseError, cell, only};

use super::days::at;
use super::places::LEVELS;
use crate::bills::BillingStore;
use crate::bills::households::place;
use crate::read::places::list;
use crate::selection::MeterCondition;

#[derive(Debug)]
pub struct SelectedSite {
    pub id: u64,
    pub place: Place,
    /// The ids of each selected meter, and of its place.
    pub members: Vec<(u64, u64)>,
    /// It is a building, and has no other meter.
    pub is_whole: bool,
}

impl BillingStore {
    /// Those with a meter for which all conditions hold.
    pub async fn sites_with(&mut self, conditions: &[MeterCondition]) -> Result<Vec<SelectedSite>, DatabaseError> {
        let mut members = self.members_by_site(conditions).await?;
        let statement = |ids: &[u64]| {
            let sql = format!(
                "SELECT m.place_id, {LEVELS}, (SELECT COUNT(*) FROM heat_meter h WHERE h.site_id = m.place_id) AS count \
                 FROM heat_place m FORCE INDEX (PRIMARY) WHERE m.place_id IN ({})",
                list(ids)
            );
            (sql, Vec::new())
        };
        let ids = Vec::from_iter(members.keys().copied());
        let read = |row: &Row| Some((cell(row, "place_id")?, place(row)?, cell(row, "count")?));
        let sites = self.select_at_once(ids.chunks(self.share_of(ids.len())).map(statement).collect(), read).await?;
        let site = |(id, place, count): (u64, Place, usize)| {
            let members = members.remove(&id).unwrap_or_default();
            SelectedSite { id, is_whole: place.has_building() && members.len() == count, place, members }
        };
        Ok(sites.into_iter().map(site).collect())
    }

    /// It may read every meter, so each session takes a range of them.
    async fn members_by_site(
        &mut self,
        conditions: &[MeterCondition],
    ) -> Result<BTreeMap<u64, Vec<(u64, u64)>>, DatabaseError> {
        let last = self.select("SELECT COALESCE(MAX(meter_id), 0) FROM heat_meter", Vec::new(), only::<usize>).await?;
        let (end, (selected, values)) = (last.first().map_or(0, |last| last + 1), MeterCondition::together(conditions));
        let share = self.share_of(end);
        let statement = |first: usize| {
            let sql = format!(
                "SELECT h.site_id, h.meter_id, h.place_id FROM meter m LEFT JOIN line l ON l.line_id = m.line_id \
                 STRAIGHT_JOIN heat_meter h ON h.meter_id = m.meter_id WHERE m.meter_id >= {first} AND m.meter_id < {} AND {selected}",
                first + share
            );
            (sql, values.clone())
        };
        let (read, mut sites) =
            (|row: &Row| Some((at(row, 0)?, (at(row, 1)?, at(row, 2)?))), BTreeMap::<_, Vec<_>>::new());
        for (site, member) in self.select_at_once((0..end).step_by(share).map(statement).collect(), read).await? {
            sites.entry(site).or_default().push(member);
        }
        Ok(sites)
    }
}
