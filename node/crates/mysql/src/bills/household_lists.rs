//! Pages of households, and the homes that lack either an entry or a meter.

use std::collections::HashSet;

use billing::Place;
use raft_store::state::registry::PLACES;
use sql::connection::{DatabaseError, only};

use super::households::{IN_EFFECT, newest, path, place};
use super::order::{Columns, Order};
use super::{BillingStore, Page, containing};
use crate::selection::MeterCondition;

pub const HOUSEHOLD_COLUMNS: &Columns = &[
    ("place", "sort_key"),
    ("account", "NULLIF(newest_account, '')"),
    ("name", "IF(newest_account <> '', LOWER(newest_name), NULL)"),
    ("area", "newest_area + 0"),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HouseholdFilter {
    All,
    Vacant,
    NotEntered,
    NoMeter,
}

impl BillingStore {
    /// A page of their places, and the number of all.
    pub async fn find_households(
        &mut self,
        (conditions, filter): (&[MeterCondition], HouseholdFilter),
        search: &str,
        (order, page): (Order, Page),
    ) -> Result<(Vec<Place>, u64), DatabaseError> {
        if let HouseholdFilter::NotEntered | HouseholdFilter::NoMeter = filter {
            let mut homes = self.unmatched_homes(conditions, filter, search).await?;
            homes.sort_by_cached_key(Place::sort_key);
            if order.is_descending {
                homes.reverse();
            }
            let total = homes.len() as u64;
            return Ok((homes.into_iter().skip(page.offset as usize).take(page.limit as usize).collect(), total));
        }
        let (selected, mut values) = MeterCondition::together(conditions);
        let (found, text) = containing(&format!("account, name, {}", path()), search);
        values.push(text);
        let is_vacant = filter == HouseholdFilter::Vacant;
        let needed = [("account", "newest_account"), ("name", "newest_name"), ("area_m2", "newest_area")].into_iter();
        let needed = needed.filter(|(column, name)| order.by.contains(name) || is_vacant && *column == "account");
        let tenancy: String = needed.map(|(column, name)| format!(", {} AS {name}", newest(column))).collect();
        // Sorting the entries is faster than following the index of their places.
        let entries = format!("household_entry m IGNORE INDEX (by_place) WHERE {selected} AND {IN_EFFECT}");
        // The newest values may be in entries that the search does not find.
        let homes = match tenancy.as_str() {
            "" => format!("AND {found} GROUP BY place_key"),
            _ => format!("GROUP BY place_key HAVING MAX({found})"),
        };
        let from = format!(
            "FROM (SELECT SQL_BIG_RESULT MIN(sort_key) AS sort_key, MIN(entry_id) AS first_id {tenancy} FROM {entries} \
             {homes}) homes WHERE {}",
            if is_vacant { "COALESCE(newest_account, '') = ''" } else { "TRUE" }
        );
        let count = match is_vacant {
            true => format!("SELECT COUNT(*) {from}"),
            false => format!("SELECT COUNT(DISTINCT place_key) FROM {entries} AND {found}"),
        };
        let rows = format!("SELECT first_id {from} ORDER BY {}", order.sql("sort_key"));
        let (ids, total): (Vec<u64>, _) = self.page_counted_by(&count, (&rows, values), page, only).await?;
        let (levels, ids) = (PLACES.join(", "), crate::read::places::list(&ids));
        let sql =
            format!("SELECT {levels} FROM household_entry WHERE entry_id IN ({ids}) ORDER BY FIELD(entry_id, {ids})");
        Ok((self.select(&sql, Vec::new(), place).await?, total))
    }

    async fn unmatched_homes(
        &mut self,
        conditions: &[MeterCondition],
        filter: HouseholdFilter,
        search: &str,
    ) -> Result<Vec<Place>, DatabaseError> {
        let (selected, values) = MeterCondition::together(conditions);
        let (levels, is_home) = (PLACES.join(", "), format!("household <> '' AND {selected}"));
        let metered = format!("FROM meter m WHERE {is_home} AND removed_at IS NULL");
        let entered = format!("FROM household_entry m WHERE {is_home} AND {IN_EFFECT}");
        let (wanted, searched, matched) = if filter == HouseholdFilter::NotEntered {
            (metered, path(), self.select(&format!("SELECT place_key {entered}"), values.clone(), only).await?)
        } else {
            let keys = self
                .select(&format!("SELECT {levels} {metered}"), values.clone(), |row| Some(place(row)?.key()))
                .await?;
            (entered, format!("account, name, {}", path()), keys)
        };
        let mut seen = HashSet::<_>::from_iter(matched);
        let (found, text) = containing(&searched, search);
        let mut homes =
            self.select(&format!("SELECT {levels} {wanted} AND {found}"), [values, vec![text]].concat(), place).await?;
        homes.retain(|home| seen.insert(home.key()));
        Ok(homes)
    }
}
