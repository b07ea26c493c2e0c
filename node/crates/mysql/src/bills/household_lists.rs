//! Pages of households, and the homes that lack either an entry or a meter.

use std::collections::{HashMap, HashSet};

use billing::{Place, PlaceKey};
use mysql_async::{Row, Value};
use raft_store::state::registry::PLACES;
use sql::connection::{DatabaseError, cell};

use super::entry_groups::{EntryGroups, newest};
use super::households::{IN_EFFECT, path, place};
use super::order::{Columns, Order};
use super::ranking::Ranking;
use super::{BillingStore, Page, containing, key_list};
use crate::selection::MeterCondition;

const KEY: &str = "m.sort_key";
pub const HOUSEHOLD_COLUMNS: &Columns = &[
    ("place", KEY),
    ("account", concat!("NULLIF(", newest!("account"), ", '')")),
    ("name", concat!("IF(", newest!("account"), " <> '', NULLIF(LOWER(", newest!("name"), "), ''), NULL)")),
    ("area", concat!("LPAD(", newest!("area_m2"), ", 13, '0')")),
];
const IS_VACANT: &str = concat!("COALESCE(", newest!("account"), ", '') = ''");
const METERED: &str = "meter m WHERE household <> '' AND removed_at IS NULL";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HouseholdFilter {
    All,
    Vacant,
    NotEntered,
    NoMeter,
}

/// By [`Place::id`], which takes half the memory of a key.
type Homes = HashSet<u64>;

/// Of a row that has just the levels.
fn levels(row: Row) -> Option<Place> {
    let mut place = Place::default();
    for (level, value) in place.0.iter_mut().zip(row.unwrap()) {
        *level = mysql_async::from_value_opt(value).ok()?;
    }
    Some(place)
}

fn entered() -> String {
    format!("household_entry m USE INDEX () WHERE {IN_EFFECT}")
}

impl BillingStore {
    /// A page of their places, and the number of all.
    pub async fn find_households(
        &mut self,
        (conditions, filter): (&[MeterCondition], HouseholdFilter),
        search: &str,
        (order, page): (Order, Page),
    ) -> Result<(Vec<Place>, u64), DatabaseError> {
        let (selected, values) = MeterCondition::together(conditions);
        let searched = |columns: &str| {
            let (found, text) = containing(columns, search);
            (format!("{selected} AND {found}"), [values.clone(), vec![text]].concat())
        };
        let (of_entries, ranking) =
            (searched(&format!("account, name, {}", path())), Ranking::new(order.is_descending, page));
        let having = match filter {
            HouseholdFilter::All => None,
            HouseholdFilter::Vacant => Some(IS_VACANT),
            HouseholdFilter::NotEntered => {
                let matched = self.entered_homes(conditions).await?;
                return self.homes_except(matched, METERED, searched(&path()), ranking).await;
            }
            HouseholdFilter::NoMeter => {
                let matched = self.with_metered_homes(Homes::new(), conditions).await?;
                return self
                    .homes_except(matched, &format!("{} AND household <> ''", entered()), of_entries, ranking)
                    .await;
            }
        };
        let ((sought, values), is_narrowed) = (of_entries, !conditions.is_empty() || !search.trim().is_empty());
        let searches =
            Vec::from_iter(is_narrowed.then(|| (format!("SELECT {KEY} FROM {} AND {sought}", entered()), values)));
        let groups = EntryGroups { key: KEY, index: "homes_in_order", join: "", counted: IN_EFFECT, having, searches };
        let (keys, total) = self.page_of_groups(groups, order, page).await?;
        let sql = format!(
            "SELECT sort_key, {} FROM household_entry WHERE sort_key IN ({})",
            PLACES.join(", "),
            key_list(&keys)
        );
        let places = self.select(&sql, Vec::new(), |row| cell::<Vec<u8>>(row, "sort_key").zip(place(row))).await?;
        let mut places = HashMap::<_, _>::from_iter(places);
        Ok((keys.iter().filter_map(|key| places.remove(key)).collect(), total))
    }

    /// The homes, by their entries or their meters, and the customers with a whole building, for which all conditions hold.
    pub async fn count_homes(&mut self, conditions: &[MeterCondition]) -> Result<u64, DatabaseError> {
        let entered = self.entered_homes(conditions).await?;
        Ok(self.with_metered_homes(entered, conditions).await?.len() as u64)
    }

    async fn entered_homes(&mut self, conditions: &[MeterCondition]) -> Result<Homes, DatabaseError> {
        let (selected, values) = MeterCondition::together(conditions);
        let add = |homes: &mut Homes, mut row: Row| {
            homes.insert(Place::id_of(&row.take_opt::<PlaceKey, _>(0)?.ok()?));
            Some(())
        };
        self.session
            .fold(&format!("SELECT place_key FROM {} AND {selected}", entered()), values, Homes::new(), add)
            .await
    }

    async fn with_metered_homes(
        &mut self,
        homes: Homes,
        conditions: &[MeterCondition],
    ) -> Result<Homes, DatabaseError> {
        let (selected, values) = MeterCondition::together(conditions);
        let add = |homes: &mut Homes, row| {
            homes.insert(levels(row)?.id());
            Some(())
        };
        self.session
            .fold(&format!("SELECT {} FROM {METERED} AND {selected}", PLACES.join(", ")), values, homes, add)
            .await
    }

    /// A page of the homes in `rows` that are sought and not `matched`, by place.
    async fn homes_except(
        &mut self,
        matched: Homes,
        rows: &str,
        (sought, values): (String, Vec<Value>),
        ranking: Ranking<Place>,
    ) -> Result<(Vec<Place>, u64), DatabaseError> {
        let rank = |(seen, ranking): &mut (Homes, Ranking<Place>), row| {
            let home = levels(row)?;
            if seen.insert(home.id()) {
                ranking.add(Some(home.sort_key()), Vec::new(), home);
            }
            Some(())
        };
        let sql = format!("SELECT {} FROM {rows} AND {sought}", PLACES.join(", "));
        let (page, total) = self.session.fold(&sql, values, (matched, ranking), rank).await?.1.finish();
        Ok((page.into_iter().map(|(_, home)| home).collect(), total))
    }
}
