//! The table `billing_run`.
//!
//! Whoever changes a run or its contents locks its row first, and looks at its state and version.

use api_messages::admin as api;
use billing::{Balance, Counter, Days, Decimal, PlaceKey, Run, RunState, money};
use mysql_async::{Row, Value};
use prost::Message as _;
use sql::connection::{DatabaseError, as_ms, cell, day_cell, day_value, only};
use vee::Status;

use crate::cells::{decimal_cell, key_list, message_cell};
use crate::store::BillingStore;

fn query(condition: &str) -> String {
    format!(
        "SELECT run_id, from_day, to_day, selector, state, version, corrects, drafted_by, issued_by, totals, {}, {}, \
         (SELECT COALESCE(MAX(c.run_id), 0) FROM billing_run c WHERE c.corrects = r.run_id AND c.state = 'issued') AS corrected_by \
         FROM billing_run r WHERE {condition}",
        as_ms("drafted_at"),
        as_ms("issued_at")
    )
}

fn run(row: &Row) -> Option<Run> {
    Some(Run {
        id: cell(row, "run_id")?,
        period: Days { from: day_cell(row, "from_day")?, to: day_cell(row, "to_day")? },
        selector: cell(row, "selector")?,
        state: RunState::named(&cell::<String>(row, "state")?)?,
        version: cell(row, "version")?,
        corrects: cell(row, "corrects")?,
        corrected_by: cell(row, "corrected_by")?,
        drafted_by: cell(row, "drafted_by")?,
        drafted_at: cell(row, "drafted_at_ms")?,
        issued_by: cell(row, "issued_by")?,
        issued_at: cell::<Option<u64>>(row, "issued_at_ms")?.unwrap_or(0),
        totals: message_cell(row, "totals")?,
    })
}

impl BillingStore {
    /// Adds the run `id`, in the state drafting.
    pub async fn add_run(
        &mut self,
        id: u64,
        period: Days,
        selector: &str,
        corrects: u64,
    ) -> Result<u64, DatabaseError> {
        let sql = "INSERT INTO billing_run (run_id, from_day, to_day, selector, state, version, corrects, drafted_by, drafted_at, totals) \
                   VALUES (?, ?, ?, ?, 'drafting', 0, ?, '', UTC_TIMESTAMP(3), '')";
        let values = vec![id.into(), day_value(period.from), day_value(period.to), selector.into(), corrects.into()];
        self.session.execute_with(sql, values).await?;
        Ok(id)
    }

    /// 0 without any.
    pub async fn last_run(&mut self) -> Result<u64, DatabaseError> {
        self.number("SELECT COALESCE(MAX(run_id), 0) FROM billing_run", Vec::new()).await
    }

    /// Stores all that can change of a run.
    pub async fn update_run(&mut self, run: &Run) -> Result<(), DatabaseError> {
        let sql = "UPDATE billing_run SET state = ?, version = ?, drafted_by = ?, drafted_at = ?, issued_by = ?, issued_at = ?, totals = ? \
                   WHERE run_id = ? AND state <> 'issued'";
        if run.state == RunState::Issued {
            self.keep_run(run.id);
        }
        let issued_at = if run.issued_at == 0 { Value::NULL } else { self.session.moment(run.issued_at)? };
        let totals = run.totals.encode_to_vec();
        let mut values = vec![run.state.name().into(), run.version.into(), run.drafted_by.as_str().into()];
        values.extend([
            self.session.moment(run.drafted_at)?,
            run.issued_by.as_str().into(),
            issued_at,
            totals.into(),
            run.id.into(),
        ]);
        self.session.execute_with(sql, values).await
    }

    pub async fn run(&mut self, id: u64) -> Result<Option<Run>, DatabaseError> {
        Ok(self.select(&query("run_id = ?"), vec![id.into()], run).await?.pop())
    }

    /// The newest first.
    pub async fn runs(&mut self) -> Result<Vec<Run>, DatabaseError> {
        self.select_if_there(&query("TRUE ORDER BY run_id DESC"), Vec::new(), run).await
    }

    /// Begins a transaction in which nobody else changes this run; with `None`, any run.
    pub async fn lock_runs(&mut self, id: Option<u64>) -> Result<(), DatabaseError> {
        self.begin().await?;
        let which = id.map(|id| format!(" WHERE run_id = {id}")).unwrap_or_default();
        // `state` is in no index, so that the rows themselves are locked.
        self.session.execute(&format!("SELECT state FROM billing_run{which} FOR UPDATE")).await
    }

    pub async fn totals(&mut self, run: &Run) -> Result<api::RunTotals, DatabaseError> {
        let mut totals = api::RunTotals::default();
        let sql = "SELECT status, COUNT(*) AS count FROM billing_row WHERE run_id = ? GROUP BY status";
        let read = |row: &Row| Status::named(&cell::<String>(row, "status")?).zip(cell::<u64>(row, "count"));
        for (status, rows) in self.select(sql, vec![run.id.into()], read).await? {
            totals.rows += rows;
            *match status {
                Status::Measured => &mut totals.measured,
                Status::Manual => &mut totals.manual,
                Status::Estimated => &mut totals.estimated,
                Status::Held => &mut totals.held,
            } += rows;
        }
        let sql = "SELECT currency, COUNT(*) AS count, COUNT(NULLIF(has_problem, 0)) AS problems, \
                   COUNT(NULLIF(changed, 0)) AS changes, SUM(heat_kwh) AS heat, SUM(cooling_kwh) AS cooling, \
                   SUM(heat_difference_kwh) AS more_heat, SUM(amount) AS money, SUM(difference) AS more_money \
                   FROM billing_statement WHERE run_id = ? GROUP BY currency";
        let [mut heat, mut cooling, mut more_heat] = [Decimal::ZERO; 3];
        for row in self.session.query(sql, vec![run.id]).await? {
            let mut add = || {
                totals.statements += cell::<u64>(&row, "count")?;
                totals.problems += cell::<u64>(&row, "problems")?;
                totals.changed += cell::<u64>(&row, "changes")?;
                heat += decimal_cell(&row, "heat")??;
                cooling += decimal_cell(&row, "cooling")??;
                more_heat += decimal_cell(&row, "more_heat")??;
                let currency: String = cell(&row, "currency")?;
                let priced =
                    |sum| (!currency.is_empty()).then(|| (currency.clone(), money(sum, &currency).to_string()));
                totals.amounts.extend(priced(decimal_cell(&row, "money")??));
                totals.differences.extend(priced(decimal_cell(&row, "more_money")??).filter(|_| run.corrects != 0));
                Some(())
            };
            add().ok_or_else(|| self.session.unexpected("table", "billing_statement"))?;
        }
        let balances = billing::sum_balances(&self.balances(run.id).await?);
        for balance in &balances {
            *if balance.counter == Counter::Energy { &mut heat } else { &mut cooling } -= balance.repeated;
        }
        totals.balances = balances.iter().map(Balance::message).collect();
        [totals.heat_kwh, totals.cooling_kwh] = [heat, cooling].map(|kwh| kwh.normalize().to_string());
        let sql = "SELECT 1 FROM billing_row WHERE run_id = ? AND counter = ? LIMIT 1";
        let is_blank = heat.is_zero() && totals.rows > 0;
        if is_blank && self.number(sql, vec![run.id.into(), Counter::Energy.name().into()]).await? == 0 {
            totals.heat_kwh.clear();
        } else if run.corrects != 0 && totals.statements > 0 {
            totals.heat_difference_kwh = more_heat.normalize().to_string();
        }
        Ok(totals)
    }

    /// A checksum of the present labels that say what the run's devices are.
    pub async fn device_labels(&mut self, run: u64) -> Result<u32, DatabaseError> {
        let labels = billing::Device::LABELS.map(|label| format!("'$.{label}'")).join(", ");
        let sql = format!(
            "SELECT COALESCE(SUM(CRC32(CONCAT(m.meter_id, JSON_EXTRACT(m.labels, {labels})))), 0) % 4294967296 AS checksum FROM meter m \
             WHERE JSON_EXTRACT(m.labels, {labels}) IS NOT NULL \
             AND (SELECT 1 FROM billing_row r WHERE r.run_id = ? AND r.meter_id = m.meter_id LIMIT 1)"
        );
        let read = |row: &Row| decimal_cell(row, "checksum")??.try_into().ok();
        Ok(self.select(&sql, vec![run.into()], read).await?.pop().unwrap_or_default())
    }

    /// Each of `runs` with each of `buildings` in which it has a statement.
    pub async fn runs_with_buildings(
        &mut self,
        runs: &[u64],
        buildings: &[PlaceKey],
    ) -> Result<Vec<(u64, PlaceKey)>, DatabaseError> {
        let sql = format!(
            "SELECT DISTINCT run_id, building_key FROM billing_statement FORCE INDEX (by_building) WHERE run_id IN ({}) AND building_key IN ({})",
            reading_store::meter_sets::list(runs),
            key_list(buildings)
        );
        self.select(&sql, Vec::new(), |row| cell(row, "run_id").zip(cell(row, "building_key"))).await
    }

    /// A meter or a home that both runs bill for the same day.
    pub async fn overlap(&mut self, run: u64, other: u64) -> Result<Option<String>, DatabaseError> {
        let sql = |table: &str, key: &str, column: &str, rest: &str| {
            format!(
                "SELECT a.{column} FROM {table} a STRAIGHT_JOIN {table} b ON b.run_id = {other} AND b.{key} = a.{key} \
                 WHERE a.run_id = {run} AND b.from_day < a.to_day AND a.from_day < b.to_day {rest}"
            )
        };
        let meters = sql("billing_row", "meter_id", "meter", "LIMIT 1");
        if let Some(meter) = self.select(&meters, Vec::new(), only).await?.pop() {
            return Ok(Some(meter));
        }
        // One statement may have left out the days of the other in its middle.
        let keys = sql("billing_statement", "statement_key", "statement_key", "AND a.days > 0 AND b.days > 0");
        let keys: Vec<String> = self.select(&keys, Vec::new(), only).await?;
        for key in keys {
            let both = self.statements_in_runs(&[run, other], &[key]).await?;
            if let [(_, one), (_, second)] = both.as_slice()
                && one.overlaps(second)
            {
                return Ok(Some(one.place.path()));
            }
        }
        Ok(None)
    }
}
