//! The rows and statements of billing runs.

use billing::{Counter, Decimal, PlaceKey, Row, Run, RunRow, Statement, Unit};
use mysql_async::Value;
use prost::Message as _;
use sql::connection::{DatabaseError, OnDuplicate, Table, cell, day_value, only};
use sql::row;

use super::balances::BALANCES;
use super::stored::Stored;
use crate::cells::{decimal_cell, key_list, places_for};
use crate::store::BillingStore;
use reading_store::meter_sets::list;

const ROWS: Table = Table { name: "billing_row", on_duplicate: OnDuplicate::Replace { key_columns: 4 } };
const STATEMENTS: Table = Table { name: "billing_statement", on_duplicate: OnDuplicate::Replace { key_columns: 2 } };
/// Rows that one statement deletes.
const DELETE_ROWS: u64 = 5_000;

pub(super) fn row_sort_key(row: &Row) -> Vec<u8> {
    let mut key = row.place().sort_key();
    key.extend(row.meter_id.to_be_bytes());
    key.extend(row.counter.name().bytes().take(1));
    key.extend(row.part.to_be_bytes());
    key
}

pub(super) fn statement_sort_key(statement: &Statement) -> Vec<u8> {
    [statement.place.sort_key(), statement.period.from.to_string().into(), statement.key.clone().into()].concat()
}

impl BillingStore {
    pub async fn add_rows(&mut self, run_id: u64, rows: &[RunRow], calculated_at: u64) -> Result<(), DatabaseError> {
        let calculated_at = &self.session.moment(calculated_at)?;
        let values = |whole: &RunRow| {
            let row = &whole.row;
            let place = whole.row.place();
            row! {
                run_id, meter_id: row.meter_id, counter: row.counter.name(), part: row.part,
                building_key: place.building_key(), sort_key: row_sort_key(row), place: place.path(),
                meter: &row.meter, account: &row.account,
                from_day: day_value(row.days.from), to_day: day_value(row.days.to),
                end_value: row.end, used: row.used, status: row.status.name(), changed: whole.changed, calculated_at,
                message: whole.message(Unit::KWH).encode_to_vec(),
            }
        };
        ROWS.insert(&mut self.session, rows.iter().map(values).collect()).await
    }

    pub async fn add_statements(&mut self, run_id: u64, statements: &[Statement]) -> Result<(), DatabaseError> {
        let or_zero = |number: Option<Decimal>| number.unwrap_or_default().to_string();
        let values = |it: &Statement| {
            let message = it.message();
            let correction = it.correction;
            row! {
                run_id, sort_key: statement_sort_key(it), statement_key: &it.key,
                building_key: it.place.building_key(), place: &message.path, is_home: it.place.is_home(),
                account: &it.account, name: &it.name, from_day: &message.from, to_day: &message.to, days: it.days,
                heat_kwh: &message.heat_kwh, cooling_kwh: &message.cooling_kwh,
                currency: &message.currency, amount: or_zero(it.amount.as_ref().map(|money| money.amount)),
                heat_difference_kwh: or_zero(correction.map(|it| it.heat_difference_kwh)),
                difference: or_zero(correction.and_then(|it| it.difference)),
                changed: message.changed, has_problem: !it.problems.is_empty(), message: message.encode_to_vec(),
            }
        };
        STATEMENTS.insert(&mut self.session, statements.iter().map(values).collect()).await
    }

    /// Deletes some of the rows, statements and balances. Returns false once there were none.
    pub async fn delete_some_contents(&mut self, run: u64) -> Result<bool, DatabaseError> {
        let mut were_any = false;
        for table in [ROWS.name, STATEMENTS.name, BALANCES.name] {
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
        for table in [STATEMENTS.name, BALANCES.name] {
            let sql = format!("DELETE FROM {table} WHERE run_id = {run} AND building_key IN ({})", key_list(buildings));
            self.session.execute(&sql).await?;
        }
        Ok(())
    }

    pub(super) async fn messages<T: Stored>(
        &mut self,
        table: &str,
        run: u64,
        rest: &str,
        values: Vec<Value>,
    ) -> Result<Vec<T>, DatabaseError> {
        let sql = format!("SELECT message FROM {table} WHERE run_id = {run} AND {rest}");
        self.select(&sql, values, T::of).await
    }

    pub async fn rows_of_meters(&mut self, run: u64, meters: &[u64]) -> Result<Vec<RunRow>, DatabaseError> {
        self.messages(
            ROWS.name,
            run,
            &format!("meter_id IN ({}) ORDER BY meter_id, counter, part", list(meters)),
            Vec::new(),
        )
        .await
    }

    pub async fn rows_of_buildings(&mut self, run: u64, buildings: &[PlaceKey]) -> Result<Vec<RunRow>, DatabaseError> {
        let table = "billing_row FORCE INDEX (by_building)";
        self.messages(table, run, &format!("building_key IN ({})", key_list(buildings)), Vec::new()).await
    }

    pub async fn statements_of_buildings(
        &mut self,
        run: u64,
        buildings: &[PlaceKey],
    ) -> Result<Vec<Statement>, DatabaseError> {
        let table = "billing_statement FORCE INDEX (by_building)";
        self.messages(table, run, &format!("building_key IN ({})", key_list(buildings)), Vec::new()).await
    }

    pub async fn statements_with_keys(
        &mut self,
        run: u64,
        keys: &[impl AsRef<str> + Sync],
    ) -> Result<Vec<Statement>, DatabaseError> {
        Ok(self.statements_in_runs(&[run], keys).await?.into_iter().map(|(_, statement)| statement).collect())
    }

    /// Each with its run.
    pub async fn statements_in_runs(
        &mut self,
        runs: &[u64],
        keys: &[impl AsRef<str> + Sync],
    ) -> Result<Vec<(u64, Statement)>, DatabaseError> {
        let (places, values) = places_for(keys);
        let runs = list(runs);
        let sql = format!(
            "SELECT run_id, message FROM billing_statement FORCE INDEX (by_key) WHERE run_id IN ({runs}) AND statement_key IN ({places})"
        );
        self.select(&sql, values, |row| cell(row, "run_id").zip(Statement::of(row))).await
    }

    /// In the order of places.
    pub async fn statement_keys(&mut self, run: u64) -> Result<Vec<String>, DatabaseError> {
        self.select(
            "SELECT statement_key FROM billing_statement WHERE run_id = ? ORDER BY sort_key",
            vec![run.into()],
            only,
        )
        .await
    }

    /// The statement with this key, or those of this account.
    pub async fn statements_named(&mut self, run: u64, name: &str) -> Result<Vec<Statement>, DatabaseError> {
        match self.statements_with_keys(run, &[name]).await? {
            none if none.is_empty() => {
                // After a rename, only the message has the key that it was issued with. That is its first field.
                let condition = "(account = ? OR SUBSTRING(message, 3, 16) = ?) ORDER BY sort_key";
                self.messages(STATEMENTS.name, run, condition, vec![name.into(), name.into()]).await
            }
            found => Ok(found),
        }
    }

    /// The next ones in the order of places.
    pub async fn rows_after(
        &mut self,
        run: u64,
        after: Option<&Row>,
        limit: u32,
    ) -> Result<Vec<RunRow>, DatabaseError> {
        self.after("billing_row FORCE INDEX (by_order)", run, after.map(row_sort_key), limit).await
    }

    /// The next ones in the order of places.
    pub async fn statements_after(
        &mut self,
        run: u64,
        after: Option<&Statement>,
        limit: u32,
    ) -> Result<Vec<Statement>, DatabaseError> {
        self.after("billing_statement FORCE INDEX (PRIMARY)", run, after.map(statement_sort_key), limit).await
    }

    async fn after<T: Stored>(
        &mut self,
        table: &str,
        run: u64,
        sort_key: Option<Vec<u8>>,
        limit: u32,
    ) -> Result<Vec<T>, DatabaseError> {
        let rest = format!("sort_key > {} ORDER BY sort_key LIMIT {limit}", key_list([sort_key.unwrap_or_default()]));
        self.messages(table, run, &rest, Vec::new()).await
    }

    /// The buildings that a run has rows or statements in, each with bytes that sort it.
    pub async fn buildings_of(&mut self, run: u64) -> Result<Vec<(Vec<u8>, PlaceKey)>, DatabaseError> {
        let of = |table| {
            format!(
                "SELECT MIN(sort_key) AS first_key, building_key FROM {table} WHERE run_id = {run} GROUP BY building_key"
            )
        };
        let sql = format!("{} UNION ALL {}", of(ROWS.name), of(STATEMENTS.name));
        self.select(&sql, Vec::new(), |row| Some((cell(row, "first_key")?, cell(row, "building_key")?))).await
    }

    /// With which value each register of these meters ended in a run, by meter and counter. Of several, the last one counts.
    pub async fn end_values(&mut self, run: &Run, meters: &[u64]) -> Result<Vec<((u64, Counter), i64)>, DatabaseError> {
        let sql = format!(
            "SELECT meter_id, counter, end_value FROM billing_row WHERE run_id = ? AND meter_id IN ({}) AND to_day = ? \
             AND end_value IS NOT NULL ORDER BY meter_id, counter, part",
            list(meters)
        );
        self.select(&sql, vec![run.id.into(), day_value(run.period.to)], |row| {
            let counter = Counter::named(&cell::<String>(row, "counter")?).ok()?;
            Some(((cell(row, "meter_id")?, counter), cell(row, "end_value")?))
        })
        .await
    }

    /// What a home of the run used in a day, kWh, of those with an account and any heat. `None` with fewer than `least` such homes,
    /// kWh a day of the homes that have used any. `None` if that would tell something of a single one.
    pub async fn average_heat(&mut self, run: u64) -> Result<Option<Decimal>, DatabaseError> {
        let homes =
            format!("FROM billing_statement WHERE run_id = {run} AND is_home AND account <> '' AND heat_kwh > 0");
        let sql = format!(
            "SELECT SUM(heat_kwh) AS heat, SUM(days) AS all_days, LEAST(COUNT(DISTINCT place), COUNT(DISTINCT account)) AS accounts, \
             (SELECT SUM(own) FROM (SELECT SUM(heat_kwh) AS own {homes} GROUP BY place ORDER BY own DESC LIMIT 2) largest) AS largest_two \
             {homes} HAVING accounts > 0"
        );
        let read = |row: &_| {
            let heat = decimal_cell(row, "heat")??;
            let is_safe = billing::hides_each_home(cell(row, "accounts")?, decimal_cell(row, "largest_two")??, heat);
            Some(heat.checked_div(decimal_cell(row, "all_days")??).filter(|_| is_safe))
        };
        Ok(self.select(&sql, Vec::new(), read).await?.pop().flatten())
    }
}
