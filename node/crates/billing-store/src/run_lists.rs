//! Pages of the rows, statements and balances of a run: filtered, sorted, and compared with the period before.
//!
//! The server sorts by what has a column. For anything else the node reads one number of each row, and sorts those.

use std::collections::HashMap;

use api_messages::admin as api;
use billing::{Balance, Run, RunRow, Statement, Use, usual_change};
use mysql_async::{Row, Value};
use prost::Message as _;
use sql::connection::{DatabaseError, cell, only};

use super::stored::Stored;
use crate::cells::{containing, key_list, places_for};
use crate::statement_numbers::StatementNumber;
use crate::store::BillingStore;
use reading_store::Page;
use reading_store::meter_sets::list;
use reading_store::{Columns, Order};

/// Messages that are in memory at once.
const MESSAGES_AT_ONCE: usize = 10_000;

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

#[derive(Debug, Clone, Copy)]
pub enum RunColumn {
    Sql(&'static str),
    /// From the stored message.
    Field(fn(&[u8]) -> Option<f64>),
    /// From the use, the earlier use, and the usual change.
    Compared(fn(Use, Use, f64) -> Option<f64>),
}

use RunColumn::{Compared, Field, Sql};

const EARLIER: (&str, RunColumn) = ("earlier", Compared(|_, earlier, _| Some(earlier.amount)));
const CHANGE: (&str, RunColumn) = ("change", Compared(|now, earlier, _| now.change_from(earlier)));
const UNEXPECTED: (&str, RunColumn) = ("unexpected", Compared(Use::unexpected));

pub const ROW_COLUMNS: &Columns<RunColumn> = &[
    ("place", Sql("sort_key")),
    ("meter", Sql("meter")),
    ("account", Sql("NULLIF(account, '')")),
    ("begin", Field(|bytes| Some(RowFields::decode(bytes).ok()?.row?.begin? as f64))),
    ("end", Sql("end_value")),
    ("used", Sql("used")),
    ("status", Sql("FIELD(status, 'measured', 'manual', 'estimated', 'held')")),
    ("previous", Field(|bytes| Some(RowFields::decode(bytes).ok()?.previous_used? as f64))),
    EARLIER,
    CHANGE,
    UNEXPECTED,
];
pub const STATEMENT_COLUMNS: &Columns<RunColumn> = &[
    ("place", Sql("sort_key")),
    ("account", Sql("NULLIF(account, '')")),
    ("name", Sql("NULLIF(LOWER(name), '')")),
    ("days", Sql("days")),
    ("area", Field(|bytes| StatementFields::decode(bytes).ok()?.area.parse().ok())),
    ("heat", Sql("heat_kwh")),
    (
        "kwh-per-m2",
        Field(|bytes| StatementFields::decode(bytes).ok().and_then(|it| kwh_per_m2(&it.heat_kwh, &it.area))),
    ),
    ("amount", Sql("amount")),
    ("status", Field(|bytes| StatementFields::decode(bytes).ok()?.urgency())),
    ("previous", Sql("amount - difference")),
    ("difference", Sql("difference")),
    EARLIER,
    CHANGE,
    UNEXPECTED,
];
pub const BALANCE_COLUMNS: &Columns<RunColumn> = &[
    ("place", Sql("sort_key")),
    ("metered", Sql("metered_kwh")),
    ("billed", Sql("billed_kwh")),
    ("losses", Sql("losses_kwh")),
    ("vacant", Sql("vacant_kwh")),
    ("not-billed", Sql("not_billed_kwh")),
];

/// Of [`api::RunRow`]: decoding skips the rest.
#[derive(prost::Message)]
struct RowFields {
    #[prost(message, optional, tag = "1")]
    row: Option<BillRowFields>,
    #[prost(sint64, optional, tag = "4")]
    previous_used: Option<i64>,
}

#[derive(prost::Message)]
struct BillRowFields {
    #[prost(sint64, optional, tag = "8")]
    begin: Option<i64>,
}

/// Of [`api::Statement`].
#[derive(prost::Message)]
struct StatementFields {
    #[prost(string, tag = "9")]
    area: String,
    #[prost(string, tag = "10")]
    heat_kwh: String,
    #[prost(string, tag = "12")]
    status: String,
    #[prost(bytes = "vec", repeated, tag = "16")]
    problems: Vec<Vec<u8>>,
}

impl StatementFields {
    fn urgency(&self) -> Option<f64> {
        let status = vee::Status::ALL.iter().position(|status| status.name() == self.status);
        (!self.problems.is_empty()).then_some(vee::Status::ALL.len()).or(status).map(|rank| rank as f64)
    }
}

fn kwh_per_m2(heat_kwh: &str, area: &str) -> Option<f64> {
    Some(heat_kwh.parse::<f64>().ok()? / area.parse().ok().filter(|area: &f64| *area > 0.0)?)
}

struct Listed {
    table: &'static str,
    searched: &'static str,
    /// What is the same in every run, and the index and column by which it is found.
    subject: &'static str,
    index: (&'static str, &'static str),
    amount: &'static str,
    days: &'static str,
}

const ROWS: Listed = Listed {
    table: "billing_row",
    searched: "meter, account, place",
    subject: "CONCAT(meter_id, counter)",
    index: ("PRIMARY", "meter_id"),
    amount: "used",
    days: "DATEDIFF(to_day, from_day)",
};
const STATEMENTS: Listed = Listed {
    table: "billing_statement",
    searched: "account, name, place",
    subject: "statement_key",
    index: ("by_key", "statement_key"),
    amount: "heat_kwh",
    days: "days",
};
const BALANCES: Listed =
    Listed { table: "billing_balance", searched: "place", subject: "place", amount: "metered_kwh", days: "1", ..ROWS };

/// What is asked of a run.
#[derive(Debug, Clone, Copy)]
pub struct RunQuery<'a> {
    pub run: &'a Run,
    pub search: &'a str,
    pub order: Order<RunColumn>,
    pub page: Page,
}

#[derive(Debug)]
pub struct RunPage<T> {
    /// Each with its use in the earlier period: a row's in its register's fixed unit, a statement's in kWh.
    pub items: Vec<(T, Option<Use>)>,
    pub total: u64,
    pub earlier: Option<api::EarlierPeriod>,
}

/// The rows of a table that are listed.
struct Selected<'a> {
    of: &'a Listed,
    run: u64,
    condition: String,
    values: Vec<Value>,
}

impl<'a> Selected<'a> {
    fn new(of: &'a Listed, query: &RunQuery<'_>, filter: &str) -> Self {
        let (found, text) = containing(of.searched, query.search);
        let (condition, values) = match query.search {
            "" => (filter.to_owned(), Vec::new()),
            _ => (format!("{filter} AND {found}"), vec![text]),
        };
        Self { of, run: query.run.id, condition, values }
    }

    fn from(&self) -> String {
        format!("FROM {} WHERE run_id = {} AND {}", self.of.table, self.run, self.condition)
    }
}

impl Listed {
    fn use_columns(&self) -> String {
        format!("{} AS subject, {} + 0E0 AS use_amount, {} + 0E0 AS use_days", self.subject, self.amount, self.days)
    }
}

/// The inner `None`: it has no amount.
fn used(row: &Row) -> Option<(String, Option<Use>)> {
    let days = cell(row, "use_days")?;
    Some((cell(row, "subject")?, cell::<Option<f64>>(row, "use_amount")?.map(|amount| Use { amount, days })))
}

/// The keys of a page.
fn sorted(mut all: Vec<(Option<f64>, Vec<u8>)>, is_descending: bool, page: Page) -> Vec<Vec<u8>> {
    let rank = |value: Option<f64>| value.map_or(f64::INFINITY, |value| if is_descending { -value } else { value });
    all.sort_unstable_by(|one, other| rank(one.0).total_cmp(&rank(other.0)).then_with(|| one.1.cmp(&other.1)));
    all.into_iter().skip(page.offset as usize).take(page.limit as usize).map(|(_, key)| key).collect()
}

impl RunPage<Statement> {
    pub fn reply(self) -> api::ListStatementsReply {
        let shown = |(statement, earlier): (Statement, Option<Use>)| {
            let it = statement.message();
            let now = Use { amount: it.heat_kwh.parse().unwrap_or_default(), days: it.days.into() };
            let comparison = api::Comparison {
                earlier: earlier.map(|earlier| earlier.amount.to_string()).unwrap_or_default(),
                change: earlier.and_then(|earlier| now.change_from(earlier)),
                kwh_per_m2: kwh_per_m2(&it.heat_kwh, &it.area),
            };
            (it, comparison)
        };
        let (statements, comparisons) = self.items.into_iter().map(shown).unzip();
        api::ListStatementsReply { statements, comparisons, total: self.total, earlier: self.earlier }
    }
}

impl RunPage<RunRow> {
    /// Without the readings of its rows.
    pub fn reply(self, energy: billing::Unit) -> api::ListRunRowsReply {
        let shown = |(whole, earlier): (RunRow, Option<Use>)| {
            let now = whole.row.used.map(|used| Use { amount: used as f64, days: whole.row.days.count().into() });
            let unit = energy.showing(whole.row.counter);
            let comparison = api::Comparison {
                earlier: earlier.map(|earlier| unit.amount(earlier.amount as i64).to_string()).unwrap_or_default(),
                change: now.zip(earlier).and_then(|(now, earlier)| now.change_from(earlier)),
                kwh_per_m2: None,
            };
            (RunRow { readings: Vec::new(), ..whole }.message(energy), comparison)
        };
        let (rows, comparisons) = self.items.into_iter().map(shown).unzip();
        api::ListRunRowsReply { rows, comparisons, total: self.total, earlier: self.earlier }
    }
}

impl BillingStore {
    pub async fn find_rows(
        &mut self,
        query: RunQuery<'_>,
        filter: RowFilter,
    ) -> Result<RunPage<RunRow>, DatabaseError> {
        let filter = match filter {
            RowFilter::All => "TRUE".to_owned(),
            RowFilter::Status(status) => format!("status = '{status}'"),
            RowFilter::Changed => "changed".to_owned(),
        };
        self.compared_page(&Selected::new(&ROWS, &query, &filter), query).await
    }

    pub async fn find_statements(
        &mut self,
        query: RunQuery<'_>,
        filter: StatementFilter,
    ) -> Result<RunPage<Statement>, DatabaseError> {
        let filter = match filter {
            StatementFilter::All => "TRUE",
            StatementFilter::Problems => "has_problem",
            StatementFilter::Changed => "changed",
        };
        let selected = match StatementNumber::parse(query.search).filter(|number| number.run == query.run.id) {
            Some(number) => {
                let numbered = format!("{filter} AND {}", number.condition());
                Selected::new(&STATEMENTS, &RunQuery { search: "", ..query }, &numbered)
            }
            None => Selected::new(&STATEMENTS, &query, filter),
        };
        self.compared_page(&selected, query).await
    }

    /// A page, and the number of all.
    pub async fn find_balances(&mut self, query: RunQuery<'_>) -> Result<(Vec<Balance>, u64), DatabaseError> {
        let selected = Selected::new(&BALANCES, &query, "TRUE");
        let (keys, _) = self.page_keys(&selected, query, &[]).await?;
        Ok((self.with_keys(&selected, &keys, "message", Balance::of).await?, self.count(&selected).await?))
    }

    async fn count(&mut self, selected: &Selected<'_>) -> Result<u64, DatabaseError> {
        self.number(&format!("SELECT COUNT(*) {}", selected.from()), selected.values.clone()).await
    }

    async fn compared_page<T: Stored>(
        &mut self,
        selected: &Selected<'_>,
        query: RunQuery<'_>,
    ) -> Result<RunPage<T>, DatabaseError> {
        let of = selected.of;
        let runs = self.runs().await?;
        let before = query.run.earlier(&runs);
        let ids = Vec::from_iter(before.iter().map(|run| run.id));
        let (keys, usual_change) = self.page_keys(selected, query, &ids).await?;
        let columns = format!("message, {} AS subject, CONCAT({}) AS indexed", of.subject, of.index.1);
        let read = |row: &Row| Some((T::of(row)?, cell::<String>(row, "subject")?, cell::<String>(row, "indexed")?));
        let items = self.with_keys(selected, &keys, &columns, read).await?;
        let uses = self.uses(of, &ids, Some(&Vec::from_iter(items.iter().map(|(.., it)| it.as_str())))).await?;
        let days = before.iter().map(|run| run.period).min_by_key(|period| period.from);
        Ok(RunPage {
            items: items.into_iter().map(|(item, subject, _)| (item, uses.get(&subject).copied())).collect(),
            total: self.count(selected).await?,
            earlier: days.map(|it| api::EarlierPeriod {
                from: it.from.to_string(),
                to: it.to.to_string(),
                usual_change,
            }),
        })
    }

    /// In the order of `keys`. Only keys are sorted: the messages may be too large for the server's buffer.
    async fn with_keys<T>(
        &mut self,
        Selected { of, run, .. }: &Selected<'_>,
        keys: &[Vec<u8>],
        columns: &str,
        read: impl Fn(&Row) -> Option<T>,
    ) -> Result<Vec<T>, DatabaseError> {
        let table = of.table;
        let listed = key_list(keys);
        let sql = format!("SELECT sort_key, {columns} FROM {table} WHERE run_id = {run} AND sort_key IN ({listed})");
        let found = self.select(&sql, Vec::new(), |row| cell::<Vec<u8>>(row, "sort_key").zip(read(row))).await?;
        let mut found = HashMap::<_, _>::from_iter(found);
        Ok(keys.iter().filter_map(|key| found.remove(key)).collect())
    }

    /// With the usual change, if the order needed the `earlier` runs.
    async fn page_keys(
        &mut self,
        selected: &Selected<'_>,
        RunQuery { order: Order { by, is_descending }, page, .. }: RunQuery<'_>,
        earlier: &[u64],
    ) -> Result<(Vec<Vec<u8>>, Option<f64>), DatabaseError> {
        match by {
            Sql(by) => {
                let from = selected.from();
                let order = Order { by, is_descending }.sql("sort_key");
                let sql = format!("SELECT sort_key {from} ORDER BY {order} LIMIT {}, {}", page.offset, page.limit);
                Ok((self.select(&sql, selected.values.clone(), only).await?, None))
            }
            Field(field) => Ok((sorted(self.fields(selected, field).await?, is_descending, page), None)),
            Compared(value) => {
                let (all, usual) = self.comparisons(selected, earlier, value).await?;
                Ok((sorted(all, is_descending, page), usual))
            }
        }
    }

    async fn fields(
        &mut self,
        selected: &Selected<'_>,
        field: fn(&[u8]) -> Option<f64>,
    ) -> Result<Vec<(Option<f64>, Vec<u8>)>, DatabaseError> {
        let read = |row: &Row| Some((field(&cell::<Vec<u8>>(row, "message")?), cell(row, "sort_key")?));
        let mut all = Vec::<(_, Vec<u8>)>::new();
        loop {
            let from = selected.from();
            let after = key_list([all.last().map_or(&[][..], |(_, key)| key)]);
            let sql = format!(
                "SELECT sort_key, message {from} AND sort_key > {after} ORDER BY sort_key LIMIT {MESSAGES_AT_ONCE}"
            );
            let more = self.select(&sql, selected.values.clone(), read).await?;
            let is_last = more.len() < MESSAGES_AT_ONCE;
            all.extend(more);
            if is_last {
                return Ok(all);
            }
        }
    }

    /// The usual change is that of the whole run.
    async fn comparisons(
        &mut self,
        Selected { of, run, condition, values }: &Selected<'_>,
        earlier: &[u64],
        value: fn(Use, Use, f64) -> Option<f64>,
    ) -> Result<(Vec<(Option<f64>, Vec<u8>)>, Option<f64>), DatabaseError> {
        let uses = self.uses(of, earlier, None).await?;
        let columns = of.use_columns();
        let table = of.table;
        let sql =
            format!("SELECT IF({condition}, sort_key, NULL) AS listed, {columns} FROM {table} WHERE run_id = {run}");
        let read = |row: &Row| {
            let (subject, now) = used(row)?;
            Some((now.zip(uses.get(&subject).copied()), cell::<Option<Vec<u8>>>(row, "listed")?))
        };
        let all = self.select(&sql, values.clone(), read).await?;
        let changes = all.iter().filter_map(|(pair, _)| pair.and_then(|(now, earlier)| now.change_from(earlier)));
        let usual = usual_change(changes.collect());
        let valued = |(now, earlier)| value(now, earlier, usual.unwrap_or(0.0));
        Ok((all.into_iter().filter_map(|(pair, key)| Some((pair.and_then(valued), key?))).collect(), usual))
    }

    /// By subject: of all, or of those with these values in the indexed column.
    async fn uses(
        &mut self,
        of: &Listed,
        runs: &[u64],
        indexed: Option<&[&str]>,
    ) -> Result<HashMap<String, Use>, DatabaseError> {
        let table = of.table;
        let runs = list(runs);
        let (index, column) = of.index;
        let (from, values) = match indexed.map(places_for) {
            Some((places, values)) => {
                (format!("{table} FORCE INDEX ({index}) WHERE run_id IN ({runs}) AND {column} IN ({places})"), values)
            }
            None => (format!("{table} FORCE INDEX (PRIMARY) WHERE run_id IN ({runs})"), Vec::new()),
        };
        let mut uses = HashMap::<String, Use>::new();
        for (subject, part) in self.select(&format!("SELECT {} FROM {from}", of.use_columns()), values, used).await? {
            if let Some(Use { amount, days }) = part {
                let sum = uses.entry(subject).or_default();
                *sum = Use { amount: sum.amount + amount, days: sum.days + days };
            }
        }
        Ok(uses)
    }
}
