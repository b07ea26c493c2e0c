//! Pages of a list that has one row for each group of household entries: for each home, or for each account.
//!
//! ```text
//!   a selector or a search:  all entries, in the table's order --> the keys that are found -+
//!   a column to sort by:     the groups, in the order of their index --> their values ------+--> one page
//! ```
//!
//! No step makes the server sort, so each takes about a second for a million entries.

use std::collections::HashSet;
use std::hash::{BuildHasher as _, RandomState};

use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, only};

use super::ranking::Ranking;
use crate::cells::key_list;
use crate::store::BillingStore;
use reading_store::Order;
use reading_store::Page;

/// So many groups are looked up by their keys.
const FEW_KEYS: usize = 2_000;

/// SQL about the entries `m`.
#[derive(Debug)]
pub(super) struct EntryGroups<'a> {
    /// The column that the entries of a group share. Sorting by it is the usual order.
    pub(super) key: &'a str,
    /// It begins with `key`, and has all columns of the aggregates.
    pub(super) index: &'a str,
    /// What `order` needs besides the entries.
    pub(super) join: &'a str,
    /// Which entries count.
    pub(super) counted: &'a str,
    /// Which groups are listed, by aggregates; `None`: all.
    pub(super) having: Option<&'a str>,
    /// Queries for keys, with their values. If there are any, one of them has to find a group.
    pub(super) searches: Vec<(String, Vec<Value>)>,
}

/// The keys of the groups that are sought.
#[derive(Debug)]
struct FoundKeys {
    hasher: RandomState,
    /// Of a million keys, two share one once in 30 million searches.
    hashes: HashSet<u64>,
    /// The first [`FEW_KEYS`].
    first: Vec<Vec<u8>>,
    by_key: Ranking<()>,
}

impl FoundKeys {
    fn add(&mut self, mut row: Row) -> Option<()> {
        let key: Vec<u8> = row.take_opt(0)?.ok()?;
        if self.hashes.insert(self.hasher.hash_one(&key)) {
            self.first.extend((self.first.len() < FEW_KEYS).then(|| key.clone()));
            self.by_key.add(Some(key.clone()), key, ());
        }
        Some(())
    }

    fn has(&self, key: &Vec<u8>) -> bool {
        self.hashes.contains(&self.hasher.hash_one(key))
    }
}

fn keys(ranking: Ranking<()>) -> (Vec<Vec<u8>>, u64) {
    let (page, total) = ranking.finish();
    (page.into_iter().map(|(key, ())| key).collect(), total)
}

impl BillingStore {
    /// The keys of a page, and the number of all. `order.by` is the key, or an aggregate that is compared as bytes.
    pub(super) async fn page_of_groups(
        &mut self,
        EntryGroups { key, index, join, counted, having, searches }: EntryGroups<'_>,
        Order { by, is_descending }: Order<&str>,
        page: Page,
    ) -> Result<(Vec<Vec<u8>>, u64), DatabaseError> {
        let needs_values = by != key || having.is_some();
        let mut found = None;
        if !searches.is_empty() {
            let by_key = Ranking::new(is_descending, page);
            let mut all = FoundKeys { hasher: RandomState::new(), hashes: HashSet::new(), first: Vec::new(), by_key };
            for (sql, values) in searches {
                all = self.session.fold(&sql, values, all, FoundKeys::add).await?;
            }
            if !needs_values {
                return Ok(keys(all.by_key));
            }
            found = Some(all);
        }
        let few = found.as_ref().filter(|found| found.hashes.len() <= FEW_KEYS);
        let few = few.map_or(String::new(), |found| format!("AND {key} IN ({})", key_list(&found.first)));
        let having = having.map_or(String::new(), |having| format!("HAVING {having}"));
        let groups = format!(
            "FROM household_entry m FORCE INDEX ({index}) {join} WHERE {counted} {few} GROUP BY {key} {having}"
        );
        if !needs_values {
            let rows = format!("SELECT {key} {groups} ORDER BY {key} {}", if is_descending { "DESC" } else { "" });
            let count = format!("SELECT COUNT(*) FROM (SELECT 1 {groups}) g");
            return self.page_counted_by(&count, (&rows, Vec::new()), page, only).await;
        }
        let rank = |(found, ranking): &mut (Option<FoundKeys>, Ranking<()>), mut row: Row| {
            let key = row.take_opt(0)?.ok()?;
            let value = row.take_opt(1)?.ok()?;
            if found.as_ref().is_none_or(|found| found.has(&key)) {
                ranking.add(value, key, ());
            }
            Some(())
        };
        let sql = format!("SELECT {key}, {by} {groups}");
        let ranking = Ranking::new(is_descending, page);
        Ok(keys(self.session.fold(&sql, Vec::new(), (found, ranking), rank).await?.1))
    }
}

/// The aggregate for the last value of a column, as text. Its first day and its id go before each value, as one number of 19 digits.
macro_rules! newest {
    ($column:literal) => {
        concat!(
            "SUBSTRING(MAX(CONCAT((1000000 + COALESCE(TO_DAYS(m.from_day), 0)) * 1000000000000 + m.entry_id, m.",
            $column,
            ")), 20)"
        )
    };
}
pub(super) use newest;
