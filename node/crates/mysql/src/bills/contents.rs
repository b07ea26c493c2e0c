//! The rows and statements of billing runs.

use billing::{Decimal, Place, PlaceKey, number};
use mysql_async::Value;
use prost::Message as _;
use protocol::api::admin as api;

use super::balances::BALANCES;
use super::{BillingStore, Page, containing, key_list, message_cell};
use crate::connection::{DatabaseError, Insert, OnDuplicate, cell};
use crate::read::places::list;

const ROWS: Insert = Insert {
    table: "billing_row",
    columns: &[
        "run_id",
        "meter_id",
        "counter",
        "part",
        "building_key",
        "sort_key",
        "place",
        "meter",
        "account",
        "from_day",
        "to_day",
        "end_value",
        "used",
        "status",
        "changed",
        "calculated_at",
        "message",
    ],
    on_duplicate: OnDuplicate::Replace { key_columns: 4 },
};
const STATEMENTS: Insert = Insert {
    table: "billing_statement",
    columns: &[
        "run_id",
        "sort_key",
        "statement_key",
        "building_key",
        "place",
        "is_home",
        "account",
        "name",
        "from_day",
        "to_day",
        "days",
        "heat_kwh",
        "cooling_kwh",
        "currency",
        "amount",
        "heat_difference_kwh",
        "difference",
        "changed",
        "has_problem",
        "message",
    ],
    on_duplicate: OnDuplicate::Replace { key_columns: 2 },
};
/// Rows that one statement deletes.
const DELETE_ROWS: u64 = 5_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RowFilter {
    All,
    Status(&'static str),
    Changed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StatementFilter {
    All,
    Problems,
    Changed,
}

fn row_sort_key(row: &api::BillRow) -> Vec<u8> {
    let mut key = Place::of(&row.labels).sort_key();
    key.extend(row.meter_id.to_be_bytes());
    key.extend(row.counter.bytes().take(1));
    key.extend(row.part.to_be_bytes());
    key
}

fn statement_sort_key(statement: &api::Statement) -> Vec<u8> {
    let mut key = Place::of(&statement.place).sort_key();
    key.extend(statement.from.bytes().chain(statement.key.bytes()));
    key
}

impl BillingStore {
    pub async fn add_rows(&mut self, run: u64, rows: &[api::RunRow], calculated_at: u64) -> Result<(), DatabaseError> {
        let calculated_at = self.session.moment(calculated_at)?;
        let values = |whole: &api::RunRow| {
            let row = whole.row.as_ref()?;
            let mut values: Vec<Value> =
                vec![run.into(), row.meter_id.into(), row.counter.as_str().into(), row.part.into()];
            values.extend([Place::of(&row.labels).building_key().into(), row_sort_key(row).into()]);
            values.extend([&row.path, &row.meter, &row.account, &row.from, &row.to].map(Value::from));
            values.extend([row.end.into(), row.used.into(), row.status.as_str().into(), whole.changed.into()]);
            values.extend([calculated_at.clone(), whole.encode_to_vec().into()]);
            Some(values)
        };
        ROWS.insert(&mut self.session, rows.iter().filter_map(values).collect()).await
    }

    pub async fn add_statements(&mut self, run: u64, statements: &[api::Statement]) -> Result<(), DatabaseError> {
        let decimal = |text: &String| Value::from(number(text).to_string());
        let values = |statement: &api::Statement| {
            let api::Statement { key, path, account, name, from, to, currency, .. } = statement;
            let place = Place::of(&statement.place);
            let mut values: Vec<Value> = vec![run.into(), statement_sort_key(statement).into(), key.into()];
            values.extend([place.building_key().into(), path.into(), place.is_home().into()]);
            values.extend([account, name, from, to].map(Value::from));
            values.extend([
                statement.days.into(),
                decimal(&statement.heat_kwh),
                decimal(&statement.cooling_kwh),
                currency.into(),
            ]);
            values.extend([&statement.amount, &statement.heat_difference_kwh, &statement.difference].map(decimal));
            values.extend([
                statement.changed.into(),
                (!statement.problems.is_empty()).into(),
                statement.encode_to_vec().into(),
            ]);
            values
        };
        STATEMENTS.insert(&mut self.session, statements.iter().map(values).collect()).await
    }

    /// Deletes some of the rows, statements and balances. Returns false once there were none.
    pub async fn delete_some_contents(&mut self, run: u64) -> Result<bool, DatabaseError> {
        let mut were_any = false;
        for table in [ROWS.table, STATEMENTS.table, BALANCES.table] {
            // A DELETE that finds nothing would lock the gap into which another run is being written.
            if self.number(&format!("SELECT 1 FROM {table} WHERE run_id = ? LIMIT 1"), vec![run.into()]).await? == 1 {
                self.session.execute(&format!("DELETE FROM {table} WHERE run_id = {run} LIMIT {DELETE_ROWS}")).await?;
                were_any = true;
            }
        }
        Ok(were_any)
    }

    pub async fn delete_rows(&mut self, run: u64, meter: u64) -> Result<(), DatabaseError> {
        self.session.execute(&format!("DELETE FROM billing_row WHERE run_id = {run} AND meter_id = {meter}")).await
    }

    /// With their balances.
    pub async fn delete_statements(&mut self, run: u64, buildings: &[PlaceKey]) -> Result<(), DatabaseError> {
        for table in [STATEMENTS.table, BALANCES.table] {
            let sql = format!("DELETE FROM {table} WHERE run_id = {run} AND building_key IN ({})", key_list(buildings));
            self.session.execute(&sql).await?;
        }
        Ok(())
    }

    async fn messages<T: prost::Message + Default>(
        &mut self,
        table: &str,
        run: u64,
        rest: &str,
        values: Vec<Value>,
    ) -> Result<Vec<T>, DatabaseError> {
        let sql = format!("SELECT message FROM {table} WHERE run_id = {run} AND {rest}");
        self.select(&sql, values, |row| message_cell(row, 0)).await
    }

    pub async fn rows_of_meters(&mut self, run: u64, meters: &[u64]) -> Result<Vec<api::RunRow>, DatabaseError> {
        self.messages(
            ROWS.table,
            run,
            &format!("meter_id IN ({}) ORDER BY meter_id, counter, part", list(meters)),
            Vec::new(),
        )
        .await
    }

    pub async fn rows_of_buildings(
        &mut self,
        run: u64,
        buildings: &[PlaceKey],
    ) -> Result<Vec<api::RunRow>, DatabaseError> {
        let table = "billing_row FORCE INDEX (by_building)";
        self.messages(table, run, &format!("building_key IN ({})", key_list(buildings)), Vec::new()).await
    }

    pub async fn statements_of_buildings(
        &mut self,
        run: u64,
        buildings: &[PlaceKey],
    ) -> Result<Vec<api::Statement>, DatabaseError> {
        let table = "billing_statement FORCE INDEX (by_building)";
        self.messages(table, run, &format!("building_key IN ({})", key_list(buildings)), Vec::new()).await
    }

    pub async fn statements_with_keys(
        &mut self,
        run: u64,
        keys: &[&str],
    ) -> Result<Vec<api::Statement>, DatabaseError> {
        let places = keys.iter().map(|_| "?, ").collect::<String>();
        let table = "billing_statement FORCE INDEX (by_key)";
        self.messages(table, run, &format!("statement_key IN ({places}NULL)"), keys.iter().map(Value::from).collect())
            .await
    }

    /// The statement with this key, or those of this account.
    pub async fn statements_named(&mut self, run: u64, name: &str) -> Result<Vec<api::Statement>, DatabaseError> {
        match self.statements_with_keys(run, &[name]).await? {
            none if none.is_empty() => {
                self.messages(STATEMENTS.table, run, "account = ? ORDER BY sort_key", vec![name.into()]).await
            }
            found => Ok(found),
        }
    }

    /// The next ones in the order of places.
    pub async fn rows_after(
        &mut self,
        run: u64,
        after: Option<&api::BillRow>,
        limit: u32,
    ) -> Result<Vec<api::RunRow>, DatabaseError> {
        self.after("billing_row FORCE INDEX (by_order)", run, after.map(row_sort_key), limit).await
    }

    /// The next ones in the order of places.
    pub async fn statements_after(
        &mut self,
        run: u64,
        after: Option<&api::Statement>,
        limit: u32,
    ) -> Result<Vec<api::Statement>, DatabaseError> {
        self.after("billing_statement FORCE INDEX (PRIMARY)", run, after.map(statement_sort_key), limit).await
    }

    async fn after<T: prost::Message + Default>(
        &mut self,
        table: &str,
        run: u64,
        sort_key: Option<Vec<u8>>,
        limit: u32,
    ) -> Result<Vec<T>, DatabaseError> {
        let rest = format!("sort_key > {} ORDER BY sort_key LIMIT {limit}", key_list([sort_key.unwrap_or_default()]));
        self.messages(table, run, &rest, Vec::new()).await
    }

    /// A page in the order of places, and the number of all.
    pub async fn find_rows(
        &mut self,
        run: u64,
        filter: RowFilter,
        search: &str,
        page: Page,
    ) -> Result<(Vec<api::RunRow>, u64), DatabaseError> {
        let filter = match filter {
            RowFilter::All => "TRUE".to_owned(),
            RowFilter::Status(status) => format!("status = '{status}'"),
            RowFilter::Changed => "changed".to_owned(),
        };
        self.find((ROWS.table, "meter, account, place"), run, (&filter, search), page).await
    }

    /// A page in the order of places, and the number of all.
    pub async fn find_statements(
        &mut self,
        run: u64,
        filter: StatementFilter,
        search: &str,
        page: Page,
    ) -> Result<(Vec<api::Statement>, u64), DatabaseError> {
        let filter = match filter {
            StatementFilter::All => "TRUE",
            StatementFilter::Problems => "has_problem",
            StatementFilter::Changed => "changed",
        };
        self.find((STATEMENTS.table, "account, name, place"), run, (filter, search), page).await
    }

    pub(super) async fn find<T: prost::Message + Default>(
        &mut self,
        (table, searched): (&str, &str),
        run: u64,
        (filter, search): (&str, &str),
        Page { offset, limit }: Page,
    ) -> Result<(Vec<T>, u64), DatabaseError> {
        let (found, text) = containing(searched, search);
        let (found, values) =
            if search.is_empty() { (String::new(), Vec::new()) } else { (format!(" AND {found}"), vec![text]) };
        let from = format!("FROM {table} WHERE run_id = {run} AND {filter}{found}");
        let total = self.number(&format!("SELECT COUNT(*) {from}"), values.clone()).await?;
        // Only the keys are sorted: the messages may be too large for the server's buffer.
        let sql = format!("SELECT sort_key {from} ORDER BY sort_key LIMIT {offset}, {limit}");
        let keys: Vec<Vec<u8>> = self.select(&sql, values, |row| cell(row, 0)).await?;
        let page = self
            .messages(table, run, &format!("sort_key IN ({}) ORDER BY sort_key", key_list(keys)), Vec::new())
            .await?;
        Ok((page, total))
    }

    /// The buildings that a run has rows or statements in, each with bytes that sort it.
    pub async fn buildings_of(&mut self, run: u64) -> Result<Vec<(Vec<u8>, PlaceKey)>, DatabaseError> {
        let of = |table| {
            format!("SELECT MIN(sort_key), building_key FROM {table} WHERE run_id = {run} GROUP BY building_key")
        };
        let sql = format!("{} UNION ALL {}", of(ROWS.table), of(STATEMENTS.table));
        self.select(&sql, Vec::new(), |row| Some((cell(row, 0)?, cell(row, 1)?))).await
    }

    /// With which value each register of these meters ended in a run, by meter and counter. Of several, the last one counts.
    pub async fn end_values(
        &mut self,
        run: &api::Run,
        meters: &[u64],
    ) -> Result<Vec<((u64, String), i64)>, DatabaseError> {
        let sql = format!(
            "SELECT meter_id, counter, end_value FROM billing_row WHERE run_id = ? AND meter_id IN ({}) AND to_day = ? \
             AND end_value IS NOT NULL ORDER BY meter_id, counter, part",
            list(meters)
        );
        self.select(&sql, vec![run.id.into(), run.to.as_str().into()], |row| {
            Some(((cell(row, 0)?, cell(row, 1)?), cell(row, 2)?))
        })
        .await
    }

    /// What a home of the run used in a day, kWh. `None` with fewer than `least` homes.
    pub async fn average_heat(&mut self, run: u64, least: u32) -> Result<Option<Decimal>, DatabaseError> {
        let sql = "SELECT CAST(SUM(heat_kwh) AS CHAR), CAST(SUM(days) AS CHAR) FROM billing_statement WHERE run_id = ? AND is_home \
                   HAVING COUNT(DISTINCT place) >= ?";
        let read = |row: &_| Some(number(&cell::<String>(row, 0)?).checked_div(number(&cell::<String>(row, 1)?)));
        Ok(self.select(sql, vec![run.into(), least.into()], read).await?.pop().flatten())
    }
}
