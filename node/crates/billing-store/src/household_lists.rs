//! Pages of households, and the homes that lack either an entry or a meter.

use std::collections::{HashMap, HashSet};
use std::hash::BuildHasher as _;

use billing::Place;
use mysql_async::{Row, Value};
use plant_state::registry::PLACES;
use sql::connection::{DatabaseError, cell};

use super::entry_groups::{EntryGroups, newest};
use super::households::{IN_EFFECT, path, place};
use super::ranking::Ranking;
use crate::cells::{containing, key_list};
use crate::store::BillingStore;
use reading_store::MeterCondition;
use reading_store::Page;
use reading_store::{Columns, Order};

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

/// The labels of a place in one column, so that the node decodes one value for each row.
const LABELS: &str = "CONCAT_WS(_utf8mb4 X'00', region, station, community, building, unit, household)";

/// By hashes of their [`LABELS`]. Of a million homes, two share one once in 30 million lists.
#[derive(Debug, Default)]
struct Homes(HashSet<u64>);

impl Homes {
    /// Adds the home in the first column, and returns its labels if it is new.
    fn add(&mut self, row: &mut Row) -> Option<Option<Vec<u8>>> {
        let labels: Vec<u8> = row.take_opt(0)?.ok()?;
        Some(self.0.insert(self.0.hasher().hash_one(&labels)).then_some(labels))
    }
}

fn entered() -> String {
    format!("household_entry m USE INDEX () WHERE {IN_EFFECT}")
}

impl BillingStore {
    /// A page of their places, and the number of all.
    pub async fn find_households(
        &mut self,
        conditions: &[MeterCondition],
        filter: HouseholdFilter,
        search: &str,
        order: Order,
        page: Page,
    ) -> Result<(Vec<Place>, u64), DatabaseError> {
        let (selected, values) = MeterCondition::together(conditions);
        let searched = |columns: &str| {
            let (found, text) = containing(columns, search);
            (format!("{selected} AND {found}"), [values.clone(), vec![text]].concat())
        };
        let of_entries = searched(&format!("account, name, {}", path()));
        let ranking = Ranking::new(order.is_descending, page);
        let having = match filter {
            HouseholdFilter::All => None,
            HouseholdFilter::Vacant => Some(IS_VACANT),
            HouseholdFilter::NotEntered => {
                let matched = self.homes_in(&entered(), conditions).await?;
                return self.homes_except(matched, METERED, searched(&path()), ranking).await;
            }
            HouseholdFilter::NoMeter => {
                let matched = self.homes_in(METERED, conditions).await?;
                return self
                    .homes_except(matched, &format!("{} AND household <> ''", entered()), of_entries, ranking)
                    .await;
            }
        };
        let (sought, values) = of_entries;
        let is_narrowed = !conditions.is_empty() || !search.trim().is_empty();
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

    /// For each selection: the homes, by their entries or their meters, and the customers with a whole building, for which all its
    /// conditions hold. Each table is read once.
    pub async fn count_homes(&mut self, selections: &[Vec<MeterCondition>]) -> Result<Vec<u64>, DatabaseError> {
        if selections.is_empty() {
            return Ok(Vec::new());
        }
        let (tests, values): (Vec<_>, Vec<_>) = selections
            .iter()
            .map(|it| MeterCondition::together(it))
            .map(|(sql, values)| (format!("({sql})"), values))
            .unzip();
        let count = |(homes, counts): &mut (Homes, Vec<u64>), mut row: Row| {
            if homes.add(&mut row)?.is_some() {
                let digits: Vec<u8> = row.take_opt(1)?.ok()?;
                counts.iter_mut().zip(digits).for_each(|(count, digit)| *count += u64::from(digit == b'1'));
            }
            Some(())
        };
        let mut counted = (Homes::default(), vec![0; selections.len()]);
        for rows in [&entered(), METERED] {
            let sql = format!("SELECT {LABELS}, CONCAT({}) FROM {rows} AND ({})", tests.join(", "), tests.join(" OR "));
            counted = self.session.fold(&sql, [values.concat(), values.concat()].concat(), counted, count).await?;
        }
        Ok(counted.1)
    }

    async fn homes_in(&mut self, rows: &str, conditions: &[MeterCondition]) -> Result<Homes, DatabaseError> {
        let (selected, values) = MeterCondition::together(conditions);
        let add = |homes: &mut Homes, mut row: Row| homes.add(&mut row).map(drop);
        self.session.fold(&format!("SELECT {LABELS} FROM {rows} AND {selected}"), values, Homes::default(), add).await
    }

    /// A page of the homes in `rows` that are sought and not `matched`, by place.
    async fn homes_except(
        &mut self,
        matched: Homes,
        rows: &str,
        (sought, values): (String, Vec<Value>),
        ranking: Ranking<Place>,
    ) -> Result<(Vec<Place>, u64), DatabaseError> {
        let rank = |(seen, ranking): &mut (Homes, Ranking<Place>), mut row: Row| {
            if let Some(labels) = seen.add(&mut row)? {
                let home = Place::of(PLACES.iter().zip(str::from_utf8(&labels).ok()?.split('\0')));
                ranking.add(Some(home.sort_key()), Vec::new(), home);
            }
            Some(())
        };
        let sql = format!("SELECT {LABELS} FROM {rows} AND {sought}");
        let (page, total) = self.session.fold(&sql, values, (matched, ranking), rank).await?.1.finish();
        Ok((page.into_iter().map(|(_, home)| home).collect(), total))
    }
}
