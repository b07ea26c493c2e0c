//! What people have said about meters: the tables `billing_edit` and `imported_reading`.

use api_messages::admin as api;
use billing::{Counter, Days, Labels};
use message_codes::Message;
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, OnDuplicate, Table, as_ms, cell, day_cell, day_value, millis, only};
use sql::row;

use crate::store::{Author, BillingStore};
use reading_store::extra::json_cell;
use reading_store::meter_sets::list;
use reading_store::{Order, Page};

const IMPORTED: Table = Table { name: "imported_reading", on_duplicate: OnDuplicate::Keep };
/// Imported readings that are made into values at once.
const IMPORT_ROWS: usize = 10_000;
const NEWEST_FIRST: &str = "e.edit_id DESC";

pub const EDIT_COLUMNS: &reading_store::Columns =
    &[("what", "CONCAT_WS(' ', e.kind, m.name)"), ("author", "e.author"), ("entered", "e.entered_at")];

/// What an edit does. Times are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Change {
    Reading {
        at: u64,
        value: i64,
    },
    Correction {
        at: u64,
        value: i64,
    },
    /// Both are included.
    Void {
        from: u64,
        to: u64,
    },
    Exchange {
        at: u64,
        last: i64,
        first: i64,
    },
    Import,
    Assignment {
        days: Days,
        labels: Labels,
    },
    /// Of the row for these days and the device with this number in them, from 0.
    Settlement {
        days: Days,
        device: u32,
        /// `None`: the device has failed.
        amount: Option<i64>,
        calculated: Option<i64>,
        /// The last good reading, if `calculated` was an estimate from there on.
        unread_since: Option<u64>,
    },
}

#[derive(Debug, Clone, PartialEq)]
pub struct StoredEdit {
    pub change: Change,
    pub message: api::Edit,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImportedReading {
    pub meter: u64,
    /// The name of a [`Counter`], or of a [`billing::TemperatureSeries`].
    pub counter: &'static str,
    /// Unix ms.
    pub at: u64,
    pub value: i64,
    /// At most 128 characters.
    pub identity: String,
}

/// The columns that a change fills.
#[derive(Default)]
struct Columns<'a> {
    kind: &'static str,
    times: [Option<u64>; 2],
    days: Option<Days>,
    device: Option<u32>,
    values: [Option<i64>; 2],
    labels: Option<&'a Labels>,
}

impl Change {
    fn columns(&self) -> Columns<'_> {
        let at_once = |kind, at, values| Columns { kind, times: [Some(at), None], values, ..Columns::default() };
        match *self {
            Self::Reading { at, value } => at_once("reading", at, [Some(value), None]),
            Self::Correction { at, value } => at_once("correction", at, [Some(value), None]),
            Self::Exchange { at, last, first } => at_once("exchange", at, [Some(last), Some(first)]),
            Self::Void { from, to } => Columns { kind: "void", times: [Some(from), Some(to)], ..Columns::default() },
            Self::Import => Columns { kind: "import", ..Columns::default() },
            Self::Assignment { days, ref labels } => {
                Columns { kind: "assignment", days: Some(days), labels: Some(labels), ..Columns::default() }
            }
            Self::Settlement { days, device, amount, calculated, unread_since } => Columns {
                kind: "settlement",
                times: [unread_since, None],
                days: Some(days),
                device: Some(device),
                values: [amount, calculated],
                ..Columns::default()
            },
        }
    }

    fn of(kind: &str, row: &Row) -> Option<Self> {
        let at = || cell(row, "from_at_ms");
        let value = || cell(row, "value");
        let days = || Some(Days { from: day_cell(row, "from_day")?, to: day_cell(row, "to_day")? });
        Some(match kind {
            "reading" => Self::Reading { at: at()?, value: value()? },
            "correction" => Self::Correction { at: at()?, value: value()? },
            "void" => Self::Void { from: at()?, to: cell(row, "to_at_ms")? },
            "exchange" => Self::Exchange { at: at()?, last: value()?, first: cell(row, "other_value")? },
            "import" => Self::Import,
            "assignment" => Self::Assignment { days: days()?, labels: json_cell(row, "labels")? },
            "settlement" => Self::Settlement {
                days: days()?,
                device: cell(row, "device")?,
                amount: cell(row, "value")?,
                calculated: cell(row, "other_value")?,
                unread_since: cell(row, "from_at_ms")?,
            },
            _ => return None,
        })
    }
}

fn query(index: Option<&str>, condition: &str) -> String {
    let [entered, from, to] = ["e.entered_at", "e.from_at", "e.to_at"].map(as_ms);
    let withdrawn = millis("e.withdrawn_at");
    format!(
        "SELECT e.edit_id, e.kind, e.meter_id, COALESCE(m.name, '') AS meter, e.counter, e.what, e.what_code, e.what_parameters, \
         e.author, e.reason, {entered}, COALESCE({withdrawn}, 0) AS withdrawn_ms, \
         COALESCE(e.withdrawn_by, '') AS withdrawer, COALESCE(e.withdrawn_reason, '') AS withdrawn_why, \
         {from}, {to}, e.from_day, e.to_day, e.device, e.value, e.other_value, e.labels \
         FROM billing_edit e {} LEFT JOIN meter m ON m.meter_id = e.meter_id WHERE {condition}",
        index.map(|index| format!("FORCE INDEX ({index})")).unwrap_or_default()
    )
}

fn edit(row: &Row) -> Option<StoredEdit> {
    let message = api::Edit {
        id: cell(row, "edit_id")?,
        kind: cell(row, "kind")?,
        meter_id: cell(row, "meter_id")?,
        meter: cell(row, "meter")?,
        counter: cell(row, "counter")?,
        what: Some(api::BillRemark {
            text: cell(row, "what")?,
            code: cell(row, "what_code")?,
            parameters: json_cell(row, "what_parameters")?,
        }),
        author: cell(row, "author")?,
        reason: cell(row, "reason")?,
        entered_at: cell(row, "entered_at_ms")?,
        withdrawn_at: cell(row, "withdrawn_ms")?,
        withdrawn_by: cell(row, "withdrawer")?,
        withdrawn_reason: cell(row, "withdrawn_why")?,
    };
    Some(StoredEdit { change: Change::of(&message.kind, row)?, message })
}

impl BillingStore {
    /// `meter` is 0 for an import. An import and an assignment have no `counter`.
    pub async fn add_edit(
        &mut self,
        meter: u64,
        counter: Option<Counter>,
        change: &Change,
        what: &Message,
        author: &Author,
    ) -> Result<api::Edit, DatabaseError> {
        let Columns { kind, times, days, device, values: [value, other], labels } = change.columns();
        let mut values: Vec<Value> = vec![kind.into(), meter.into(), counter.map_or("", Counter::name).into()];
        for time in times {
            values.push(time.map_or(Ok(Value::NULL), |time| self.session.moment(time))?);
        }
        values.extend(days.map_or([Value::NULL, Value::NULL], |days| [days.from, days.to].map(day_value)));
        values.extend([
            device.into(),
            value.into(),
            other.into(),
            labels.map(|labels| serde_json::json!(labels).to_string()).into(),
        ]);
        let parameters = serde_json::json!(what.parameters).to_string();
        values.extend([&what.text, &what.code, &parameters, &author.name, &author.reason].map(Value::from));
        let sql = "INSERT INTO billing_edit (kind, meter_id, counter, from_at, to_at, from_day, to_day, device, value, other_value, labels, \
                   what, what_code, what_parameters, author, reason, entered_at) \
                   VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, UTC_TIMESTAMP(3))";
        self.session.execute_with(sql, values).await?;
        let id = self.last_id().await?;
        self.keep("billing_edit", format!("edit_id = {id}"));
        let added = self.edit(id).await?.ok_or_else(|| self.session.unexpected("table", "billing_edit"))?;
        Ok(added.message)
    }

    /// Adds `readings` to the import `edit`, and widens its times to include theirs.
    pub async fn add_imported(&mut self, edit: u64, readings: &[ImportedReading]) -> Result<(), DatabaseError> {
        for readings in readings.chunks(IMPORT_ROWS) {
            let row = |reading: &ImportedReading| {
                let ImportedReading { meter, counter, at, value, identity } = reading;
                Ok(
                    row! { meter_id: meter, counter: *counter, at: self.session.moment(*at)?, edit_id: edit, value, identity },
                )
            };
            let rows = readings.iter().map(row).collect::<Result<_, DatabaseError>>()?;
            IMPORTED.insert(&mut self.session, rows).await?;
        }
        self.keep("imported_reading", format!("edit_id = {edit}"));
        let mut assignments = String::new();
        let times = || readings.iter().map(|reading| reading.at);
        if let Some((first, last)) = times().min().zip(times().max()) {
            let first = self.session.moment(first)?.as_sql(false);
            let last = self.session.moment(last)?.as_sql(false);
            assignments = format!(
                "from_at = IF(from_at < {first}, from_at, {first}), to_at = IF(to_at > {last}, to_at, {last}), "
            );
        }
        // A draft that began meanwhile has not seen them.
        let sql = format!("UPDATE billing_edit SET {assignments}entered_at = UTC_TIMESTAMP(3) WHERE edit_id = {edit}");
        self.session.execute(&sql).await
    }

    /// Does nothing to an edit that is withdrawn already.
    pub async fn withdraw(&mut self, edit: u64, author: &Author) -> Result<(), DatabaseError> {
        self.keep("billing_edit", format!("edit_id = {edit}"));
        let sql = "UPDATE billing_edit SET withdrawn_at = UTC_TIMESTAMP(3), withdrawn_by = ?, withdrawn_reason = ? \
                   WHERE edit_id = ? AND withdrawn_at IS NULL";
        self.session
            .execute_with(sql, vec![author.name.as_str().into(), author.reason.as_str().into(), edit.into()])
            .await
    }

    pub async fn edit(&mut self, id: u64) -> Result<Option<StoredEdit>, DatabaseError> {
        Ok(self.select(&query(None, "e.edit_id = ?"), vec![id.into()], edit).await?.pop())
    }

    /// The meters that an import has readings of.
    pub async fn imported_meters(&mut self, edit: u64) -> Result<Vec<u64>, DatabaseError> {
        self.select("SELECT DISTINCT meter_id FROM imported_reading WHERE edit_id = ?", vec![edit.into()], only).await
    }

    /// Those that are not withdrawn, the oldest first; without imports.
    pub async fn edits_in_effect(&mut self, meters: &[u64]) -> Result<Vec<StoredEdit>, DatabaseError> {
        let sql = query(
            Some("by_meter"),
            &format!("e.meter_id IN ({}) AND e.withdrawn_at IS NULL ORDER BY e.edit_id", list(meters)),
        );
        self.select_if_there(&sql, Vec::new(), edit).await
    }

    /// The newest first unless there is an order, with the imports that have readings of these meters. `None`: of all meters.
    pub async fn edits(
        &mut self,
        meters: Option<&[u64]>,
        before: Option<u64>,
        (order, Page { offset, limit }): (Option<Order>, Page),
    ) -> Result<Vec<api::Edit>, DatabaseError> {
        let of_meters = meters.map(list).map_or("TRUE".to_owned(), |meters| {
            format!(
                "(e.meter_id IN ({meters}) OR e.kind = 'import' \
                 AND EXISTS (SELECT 1 FROM imported_reading r WHERE r.edit_id = e.edit_id AND r.meter_id IN ({meters})))"
            )
        });
        let order = order.map_or(NEWEST_FIRST.to_owned(), |order| order.sql(NEWEST_FIRST));
        let sql = query(None, &format!("{of_meters} AND e.edit_id < ? ORDER BY {order} LIMIT {offset}, {limit}"));
        self.select_if_there(&sql, vec![before.unwrap_or(u64::MAX).into()], |row| Some(edit(row)?.message)).await
    }
}
