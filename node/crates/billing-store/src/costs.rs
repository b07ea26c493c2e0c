//! The table `cost_entry`.

use billing::{Cost, CostDetails, CostKind, CostPart, Days, PlaceKey, Run, money};
use mysql_async::Row;
use prost::Message as _;
use sql::connection::{DatabaseError, OnDuplicate, Table, cell, day_cell, day_value};
use sql::row;

use super::households::place;
use crate::cells::{containing, decimal_cell, key_list, message_cell};
use crate::store::{Author, BillingStore};
use reading_store::MeterCondition;
use reading_store::Page;
use reading_store::{Columns, Order};

const ENTRIES: Table = Table { name: "cost_entry", on_duplicate: OnDuplicate::Keep };
/// The table has no `kind` and no `details` before their migrations.
const COLUMNS: &str = "m.*";
const IN_EFFECT: &str = "cost_entry m WHERE NOT removes AND NOT EXISTS (SELECT 1 FROM cost_entry n \
    WHERE n.building_key = m.building_key AND n.name = m.name AND n.from_day = m.from_day AND n.entry_id > m.entry_id)";
const ORDER: &str = "sort_key, from_day DESC, name";
pub const COST_COLUMNS: &Columns =
    &[("place", "sort_key"), ("name", "LOWER(name)"), ("from", "from_day"), ("part", "part"), ("amount", "amount")];

fn cost(row: &Row) -> Option<Cost> {
    let (part, currency): (String, String) = (cell(row, "part")?, cell(row, "currency")?);
    let name: String = cell(row, "name")?;
    let amount = money(decimal_cell(row, "amount")??, &currency);
    Some(Cost {
        details: CostDetails::parse(&message_cell(row, "details").unwrap_or_default(), amount, &currency).ok()?,
        building: place(row)?,
        kind: CostKind::of(&cell::<String>(row, "kind").unwrap_or_default(), &name).ok()?,
        name,
        days: Days { from: day_cell(row, "from_day")?, to: day_cell(row, "to_day")? },
        part: CostPart::ALL.into_iter().find(|known| known.name() == part)?,
        amount,
        currency,
    })
}

impl BillingStore {
    /// Sets `costs`, or `removes` them.
    pub async fn add_cost_entries(
        &mut self,
        costs: &[Cost],
        removes: bool,
        author: &Author,
    ) -> Result<(), DatabaseError> {
        let now = self.keep_new(ENTRIES.name, "entered_at").await?;
        let row = |Cost { building: place, name, days, part, kind, currency, amount, details }: &Cost| {
            let [region, station, community, building, unit, household] = &place.0;
            row! {
                building_key: place.building_key(), sort_key: place.sort_key(),
                region, station, community, building, unit, household,
                name, from_day: day_value(days.from), to_day: day_value(days.to), part: part.name(), currency,
                amount: amount.to_string(), removes, author: &author.name, reason: &author.reason, entered_at: &now,
                kind: kind.name(), details: (!details.is_empty()).then(|| details.message().encode_to_vec()),
            }
        };
        ENTRIES.insert(&mut self.session, costs.iter().map(row).collect()).await
    }

    pub async fn costs_of(&mut self, buildings: &[PlaceKey]) -> Result<Vec<Cost>, DatabaseError> {
        let sql =
            format!("SELECT {COLUMNS} FROM {IN_EFFECT} AND building_key IN ({}) ORDER BY {ORDER}", key_list(buildings));
        self.select_if_there(&sql, Vec::new(), cost).await
    }

    /// Whether an invoice for fuel of a building of `run` has days of both runs.
    pub async fn share_fuel(&mut self, run: &Run, other: &Run) -> Result<bool, DatabaseError> {
        let sql = format!(
            "SELECT {COLUMNS} FROM {IN_EFFECT} AND from_day < ? AND to_day > ? \
             AND EXISTS (SELECT 1 FROM billing_statement s WHERE s.run_id = ? AND s.building_key = m.building_key)"
        );
        let first_end = run.period.to.min(other.period.to);
        let last_begin = run.period.from.max(other.period.from);
        let costs =
            self.select_if_there(&sql, vec![day_value(first_end), day_value(last_begin), run.id.into()], cost).await?;
        Ok(costs.iter().any(|cost| cost.kind == CostKind::Fuel))
    }

    /// A page, and the number of all.
    pub async fn find_costs(
        &mut self,
        conditions: &[MeterCondition],
        search: &str,
        order: Order,
        page: Page,
    ) -> Result<(Vec<Cost>, u64), DatabaseError> {
        let (selected, mut values) = MeterCondition::together(conditions);
        let (found, text) = containing(&format!("name, {}", super::households::path()), search);
        values.push(text);
        let from = format!("FROM {IN_EFFECT} AND {selected} AND {found}");
        self.page(COLUMNS, (&from, values), &order.sql(ORDER), page, cost).await
    }
}
