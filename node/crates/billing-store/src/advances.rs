//! The table `advance_entry`.

use billing::{Advance, Days, PlaceKey, money};
use mysql_async::Row;
use sql::connection::{DatabaseError, OnDuplicate, Table, cell, day_cell, day_value, only};
use sql::row;

use super::households::{path, place};
use crate::cells::{containing, decimal_cell, key_list, places_for};
use crate::store::{Author, BillingStore};
use reading_store::MeterCondition;
use reading_store::Page;
use reading_store::{Columns, Order};

const ENTRIES: Table = Table { name: "advance_entry", on_duplicate: OnDuplicate::Keep };
const COLUMNS: &str = "region, station, community, building, unit, household, account, day, currency, amount";
const IN_EFFECT: &str = "advance_entry m WHERE amount <> 0 AND NOT EXISTS (SELECT 1 FROM advance_entry n \
    WHERE n.statement_key = m.statement_key AND n.day = m.day AND n.entry_id > m.entry_id)";
const ORDER: &str = "account, day DESC, statement_key";
pub const ADVANCE_COLUMNS: &Columns = &[
    ("account", "account"),
    (
        "place",
        "(SELECT MIN(h.sort_key) FROM household_entry h WHERE h.account = m.account AND h.building_key = m.building_key)",
    ),
    ("day", "day"),
    ("amount", "amount"),
];

/// The advances for some days that were entered after a moment, Unix ms.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct AdvanceSpan {
    pub days: Days,
    pub entered_after: u64,
}

fn advance(row: &Row) -> Option<Advance> {
    let currency: String = cell(row, "currency")?;
    let amount = money(decimal_cell(row, "amount")??, &currency);
    let day = day_cell(row, "day")?;
    Some(Advance { place: place(row)?, account: cell(row, "account")?, day, currency, amount })
}

impl BillingStore {
    pub async fn add_advances(&mut self, advances: &[Advance], author: &Author) -> Result<(), DatabaseError> {
        let now = self.keep_new(ENTRIES.name, "entered_at").await?;
        let row = |advance: &Advance| {
            let Advance { place, account, day, currency, amount } = advance;
            let [region, station, community, building, unit, household] = &place.0;
            row! {
                statement_key: advance.statement_key(), building_key: place.building_key(),
                region, station, community, building, unit, household, account, day: day_value(*day), currency,
                amount: amount.to_string(), author: &author.name, reason: &author.reason, entered_at: &now,
            }
        };
        ENTRIES.insert(&mut self.session, advances.iter().map(row).collect()).await
    }

    pub async fn advances_of(&mut self, buildings: &[PlaceKey], days: Days) -> Result<Vec<Advance>, DatabaseError> {
        let buildings = key_list(buildings);
        let sql = format!(
            "SELECT {COLUMNS} FROM {IN_EFFECT} AND building_key IN ({buildings}) AND day >= ? AND day < ? ORDER BY day"
        );
        self.select_if_there(&sql, vec![day_value(days.from), day_value(days.to)], advance).await
    }

    /// The keys of the statements with an entry in one of `spans`, also one that removes an advance. `None`: in all buildings.
    pub async fn keys_with_advances(
        &mut self,
        spans: &[AdvanceSpan],
        buildings: Option<&[PlaceKey]>,
    ) -> Result<Vec<String>, DatabaseError> {
        let mut conditions = vec!["FALSE".to_owned()];
        for AdvanceSpan { days: Days { from, to }, entered_after } in spans {
            let after = self.session.moment(*entered_after)?.as_sql(false);
            conditions.push(format!("day >= '{from}' AND day < '{to}' AND entered_at > {after}"));
        }
        let within =
            buildings.map(|buildings| format!(" AND building_key IN ({})", key_list(buildings))).unwrap_or_default();
        let sql =
            format!("SELECT DISTINCT statement_key FROM advance_entry WHERE ({}){within}", conditions.join(" OR "));
        self.select_if_there(&sql, Vec::new(), only).await
    }

    /// The newest first.
    pub async fn advances_of_statements(&mut self, keys: &[String], limit: u32) -> Result<Vec<Advance>, DatabaseError> {
        let (places, values) = places_for(keys);
        let sql =
            format!("SELECT {COLUMNS} FROM {IN_EFFECT} AND statement_key IN ({places}) ORDER BY {ORDER} LIMIT {limit}");
        self.select_if_there(&sql, values, advance).await
    }

    /// A page, and the number of all.
    pub async fn find_advances(
        &mut self,
        conditions: &[MeterCondition],
        search: &str,
        order: Order,
        page: Page,
    ) -> Result<(Vec<Advance>, u64), DatabaseError> {
        let (selected, mut values) = MeterCondition::together(conditions);
        let (found, text) = containing(&format!("account, {}", path()), search);
        values.push(text);
        let from = format!("FROM {IN_EFFECT} AND {selected} AND {found}");
        self.page(COLUMNS, (&from, values), &order.sql(ORDER), page, advance).await
    }
}
