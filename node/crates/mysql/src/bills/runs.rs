//! The table `billing_run`.
//!
//! ```text
//!   drafting --> draft --> issued
//!      ^-----------+-----> discarded
//! ```
//!
//! Whoever changes a run or its contents locks its row first, and looks at its state and version.

use billing::{Days, money, number};
use mysql_async::{Row, Value};
use prost::Message as _;
use protocol::api::admin as api;

use super::{BillingStore, day_value, message_cell};
use crate::connection::{DatabaseError, cell, millis};

fn query(condition: &str) -> String {
    format!(
        "SELECT run_id, CAST(from_day AS CHAR), CAST(to_day AS CHAR), selector, state, version, corrects, \
         (SELECT COALESCE(MAX(c.run_id), 0) FROM billing_run c WHERE c.corrects = r.run_id AND c.state = 'issued'), \
         drafted_by, {}, issued_by, COALESCE({}, 0), totals FROM billing_run r WHERE {condition}",
        millis("drafted_at"),
        millis("issued_at")
    )
}

fn run(row: &Row) -> Option<api::Run> {
    Some(api::Run {
        id: cell(row, 0)?,
        from: cell(row, 1)?,
        to: cell(row, 2)?,
        selector: cell(row, 3)?,
        state: cell(row, 4)?,
        version: cell(row, 5)?,
        corrects: cell(row, 6)?,
        corrected_by: cell(row, 7)?,
        drafted_by: cell(row, 8)?,
        drafted_at: cell(row, 9)?,
        issued_by: cell(row, 10)?,
        issued_at: cell(row, 11)?,
        totals: Some(message_cell(row, 12)?),
    })
}

impl BillingStore {
    /// In the state drafting. Without a number `id`, it gets the table's next.
    pub async fn add_run(
        &mut self,
        id: Option<u64>,
        period: Days,
        selector: &str,
        corrects: u64,
    ) -> Result<u64, DatabaseError> {
        let sql = "INSERT INTO billing_run (run_id, from_day, to_day, selector, state, version, corrects, drafted_by, drafted_at, totals) \
                   VALUES (?, ?, ?, ?, 'drafting', 0, ?, '', UTC_TIMESTAMP(3), '')";
        let values = vec![id.into(), day_value(period.from), day_value(period.to), selector.into(), corrects.into()];
        self.session.execute_with(sql, values).await?;
        match id {
            Some(id) => Ok(id),
            None => self.last_id().await,
        }
    }

    /// 0 without any.
    pub async fn last_run(&mut self) -> Result<u64, DatabaseError> {
        self.number("SELECT COALESCE(MAX(run_id), 0) FROM billing_run", Vec::new()).await
    }

    /// Stores all that can change of a run.
    pub async fn update_run(&mut self, run: &api::Run) -> Result<(), DatabaseError> {
        let sql = "UPDATE billing_run SET state = ?, version = ?, drafted_by = ?, drafted_at = ?, issued_by = ?, issued_at = ?, totals = ? \
                   WHERE run_id = ? AND state <> 'issued'";
        if run.state == "issued" {
            self.keep_run(run.id);
        }
        let issued_at = if run.issued_at == 0 { Value::NULL } else { self.session.moment(run.issued_at)? };
        let totals = run.totals.as_ref().map(api::RunTotals::encode_to_vec).unwrap_or_default();
        let mut values = vec![run.state.as_str().into(), run.version.into(), run.drafted_by.as_str().into()];
        values.extend([
            self.session.moment(run.drafted_at)?,
            run.issued_by.as_str().into(),
            issued_at,
            totals.into(),
            run.id.into(),
        ]);
        self.session.execute_with(sql, values).await
    }

    pub async fn run(&mut self, id: u64) -> Result<Option<api::Run>, DatabaseError> {
        Ok(self.select(&query("run_id = ?"), vec![id.into()], run).await?.pop())
    }

    /// The newest first.
    pub async fn runs(&mut self) -> Result<Vec<api::Run>, DatabaseError> {
        self.select_if_there(&query("TRUE ORDER BY run_id DESC"), Vec::new(), run).await
    }

    /// Begins a transaction in which nobody else changes this run; with `None`, any run.
    pub async fn lock_runs(&mut self, id: Option<u64>) -> Result<(), DatabaseError> {
        self.begin().await?;
        let which = id.map(|id| format!(" WHERE run_id = {id}")).unwrap_or_default();
        // `state` is in no index, so that the rows themselves are locked.
        self.session.execute(&format!("SELECT state FROM billing_run{which} FOR UPDATE")).await
    }

    pub async fn totals(&mut self, run: &api::Run) -> Result<api::RunTotals, DatabaseError> {
        let mut totals = api::RunTotals::default();
        let sql = "SELECT status, COUNT(*) FROM billing_row WHERE run_id = ? GROUP BY status";
        for (status, rows) in
            self.select(sql, vec![run.id.into()], |row| Some((cell::<String>(row, 0)?, cell::<u64>(row, 1)?))).await?
        {
            totals.rows += rows;
            *match status.as_str() {
                "measured" => &mut totals.measured,
                "manual" => &mut totals.manual,
                "estimated" => &mut totals.estimated,
                _ => &mut totals.held,
            } += rows;
        }
        let sums = ["heat_kwh", "cooling_kwh", "heat_difference_kwh", "amount", "difference"]
            .map(|column| format!("CAST(SUM({column}) AS CHAR)"));
        let sql = format!(
            "SELECT currency, COUNT(*), COUNT(NULLIF(has_problem, 0)), COUNT(NULLIF(changed, 0)), {} FROM billing_statement WHERE run_id = ? GROUP BY currency",
            sums.join(", ")
        );
        let read = |row: &Row| {
            let sums = [4, 5, 6, 7, 8].map(|index| number(&cell::<String>(row, index).unwrap_or_default()));
            Some((cell::<String>(row, 0)?, [cell::<u64>(row, 1)?, cell(row, 2)?, cell(row, 3)?], sums))
        };
        let add = |sum: &mut String, more: billing::Decimal| *sum = (number(sum) + more).normalize().to_string();
        (totals.heat_kwh, totals.cooling_kwh) = ("0".to_owned(), "0".to_owned());
        for (currency, [statements, problems, changed], sums) in self.select(&sql, vec![run.id.into()], read).await? {
            let [heat, cooling, heat_difference, amount, difference] = sums;
            (totals.statements, totals.problems, totals.changed) =
                (totals.statements + statements, totals.problems + problems, totals.changed + changed);
            add(&mut totals.heat_kwh, heat);
            add(&mut totals.cooling_kwh, cooling);
            let in_currency =
                |sum| (!currency.is_empty()).then(|| (currency.clone(), money(sum, &currency).to_string()));
            totals.amounts.extend(in_currency(amount));
            if run.corrects != 0 {
                add(&mut totals.heat_difference_kwh, heat_difference);
                totals.differences.extend(in_currency(difference));
            }
        }
        totals.balances = billing::sum_balances(&self.balances(run.id).await?);
        for balance in &totals.balances {
            let is_heat = balance.counter == billing::Counter::Energy.name();
            add(if is_heat { &mut totals.heat_kwh } else { &mut totals.cooling_kwh }, -number(&balance.repeated_kwh));
        }
        Ok(totals)
    }

    /// Whether people have changed something that the run was calculated from, or a finding would hold one of its rows now.
    /// Readings that arrive later do not count.
    pub async fn is_stale(&mut self, run: &api::Run) -> Result<bool, DatabaseError> {
        let (id, drafted) = (run.id, self.session.moment(run.drafted_at)?.as_sql(false));
        let faults = heat::Kind::MISCOUNTING.map(heat::Kind::name).join("', '");
        let changed = "COALESCE(e.withdrawn_at, e.entered_at)";
        let in_run =
            |table| format!("EXISTS (SELECT 1 FROM {table} WHERE run_id = {id} AND building_key = h.building_key)");
        let newer = [
            format!("billing_edit e WHERE kind IN ('import', 'assignment') AND {changed} > {drafted}"),
            format!(
                "billing_edit e STRAIGHT_JOIN billing_row r ON r.run_id = {id} AND r.meter_id = e.meter_id WHERE {changed} > r.calculated_at"
            ),
            format!(
                "household_entry h WHERE entered_at > {drafted} AND ({} OR {})",
                in_run("billing_row"),
                in_run("billing_statement")
            ),
            format!(
                "finding f STRAIGHT_JOIN billing_row r ON r.run_id = {id} AND r.meter_id = f.meter_id \
                 WHERE f.is_open = 1 AND f.kind IN ('{faults}') AND f.since_day < r.to_day AND r.status <> 'held' \
                 AND (r.status <> 'manual' OR f.opened_at > r.calculated_at)"
            ),
            format!("tariff_entry WHERE entered_at > {drafted}"),
            format!("outdoor_day WHERE entered_at > {drafted}"),
        ];
        let sql = format!("SELECT {}", newer.map(|newer| format!("EXISTS (SELECT 1 FROM {newer})")).join(" OR "));
        Ok(self.number(&sql, Vec::new()).await? != 0)
    }

    /// A meter or a home that both runs bill for the same day.
    pub async fn overlap(&mut self, run: u64, other: u64) -> Result<Option<String>, DatabaseError> {
        for (table, name, key, days) in [
            ("billing_row", "meter", "meter_id", ""),
            ("billing_statement", "place", "statement_key", " AND a.days > 0 AND b.days > 0"),
        ] {
            let sql = format!(
                "SELECT a.{name} FROM {table} a STRAIGHT_JOIN {table} b ON b.run_id = ? AND b.{key} = a.{key} \
                 WHERE a.run_id = ? AND b.from_day < a.to_day AND a.from_day < b.to_day{days} LIMIT 1"
            );
            if let Some(found) = self.select(&sql, vec![other.into(), run.into()], |row| cell(row, 0)).await?.pop() {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }
}
