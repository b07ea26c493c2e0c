//! Pages of households, and the homes that lack either an entry or a meter.

use std::collections::HashSet;

use billing::Place;
use raft_store::state::registry::PLACES;
use sql::connection::DatabaseError;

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
        let tenancy = if is_vacant || order.by != "sort_key" {
            let [account, name, area] = ["account", "name", "area_m2"].map(newest);
            format!(", {account} AS newest_account, {name} AS newest_name, {area} AS newest_area")
        } else {
            String::new()
        };
        let from = format!(
            "FROM (SELECT MIN(sort_key) AS sort_key, MIN(entry_id) AS first_id {tenancy} FROM household_entry m \
             WHERE {selected} AND {IN_EFFECT} GROUP BY place_key HAVING MAX({found})) homes WHERE {}",
            if is_vacant { "COALESCE(newest_account, '') = ''" } else { "TRUE" }
        );
        let (ids, total): (Vec<u64>, _) =
            self.page("first_id", (&from, values), &order.sql("sort_key"), page, sql::connection::only).await?;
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
        let of = |table: &str, condition: &str| {
            format!("SELECT {} FROM {table} m WHERE household <> '' AND {selected} AND {condition}", PLACES.join(", "))
        };
        let (metered, entered) = (of("meter", "removed_at IS NULL"), of("household_entry", IN_EFFECT));
        let (wanted, matched, searched) = match filter {
            HouseholdFilter::NotEntered => (metered, entered, path()),
            _ => (entered, metered, format!("account, name, {}", path())),
        };
        let mut seen =
            HashSet::<_>::from_iter(self.select(&matched, values.clone(), |row| Some(place(row)?.key())).await?);
        let (found, text) = containing(&searched, search);
        let mut homes = self.select(&format!("{wanted} AND {found}"), [values, vec![text]].concat(), place).await?;
        homes.retain(|home| seen.insert(home.key()));
        Ok(homes)
    }
}
