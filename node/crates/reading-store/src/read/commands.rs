//! Commands that have ended, for the console.

use metering_model::meter::Action;
use mysql_async::{Row, Value};
use serde::Deserialize;
use sql::connection::{DatabaseError, Session, as_ms, cell, moment, only};

use super::Reader;
use crate::{CommandRow, Order};

/// Which commands are asked for. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CommandQuery {
    /// Only these.
    pub ids: Option<Vec<u64>>,
    /// Only to these meters.
    pub meters: Option<Vec<u64>>,
    /// Only those that ended so.
    pub state: Option<String>,
    /// Asked for from this moment on.
    pub from: Option<u64>,
    /// Asked for before this moment.
    pub to: Option<u64>,
    /// Only what this person asked for.
    pub asked_by: Option<String>,
    /// Only those of this batch.
    pub batch: Option<u64>,
    /// Only ids below this one.
    pub before: Option<u64>,
    /// Without those that only read a meter.
    pub is_change: bool,
    /// Ties and `None`: the newest first.
    pub order: Option<Order<CommandColumn>>,
    /// Rows, at most.
    pub limit: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CommandColumn {
    Id,
    /// The bytes of its name.
    Meter,
    /// The position of its state among these.
    State(&'static [&'static str]),
    Ended,
}

/// The ended commands of one submission that have the same state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CommandCount {
    /// The first command of the submission.
    pub first: u64,
    pub state: String,
    pub count: u32,
    /// One of these commands.
    pub example: u64,
    pub action: String,
    pub asked_by: String,
    /// Unix ms.
    pub requested_at: u64,
}

/// A command with the name of its meter, which may have been removed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredCommand {
    pub command: CommandRow,
    pub meter: String,
}

#[derive(Deserialize)]
struct Start {
    at: u64,
    node: u64,
    epoch: u64,
}

impl Reader {
    /// Commands that have ended.
    pub async fn commands(&self, query: &CommandQuery) -> Result<Vec<StoredCommand>, DatabaseError> {
        self.connection.run(async |session| commands(session, query).await).await
    }

    /// Of all commands that `query` selects, whatever its order and limit.
    pub async fn command_counts(&self, query: &CommandQuery) -> Result<Vec<CommandCount>, DatabaseError> {
        self.connection.run(async |session| counts(session, query).await).await
    }

    /// The ids of all meters that have or had this name.
    pub async fn meters_named(&self, name: &str) -> Result<Vec<u64>, DatabaseError> {
        let sql = "SELECT meter_id FROM meter WHERE name = ? ORDER BY meter_id";
        self.connection.run(async |session| session.select(sql, vec![name.into()], only).await).await
    }
}

async fn commands(session: &mut Session, query: &CommandQuery) -> Result<Vec<StoredCommand>, DatabaseError> {
    let (conditions, values) = conditions(query).map_err(|text| DatabaseError::BadRow(session.fault(text)))?;
    let [requested, deadline, ended] = ["c.requested_at", "c.deadline", "c.ended_at"].map(as_ms);
    let order = query.order.map_or(String::new(), |Order { by, is_descending }| {
        let by = match by {
            CommandColumn::Id => "c.command_id".to_owned(),
            CommandColumn::Meter => "CAST(COALESCE(m.name, CONCAT('#', c.meter_id)) AS BINARY)".to_owned(),
            CommandColumn::State(states) => format!("FIELD(c.state, '{}')", states.join("', '")),
            CommandColumn::Ended => "c.ended_at".to_owned(),
        };
        format!("{by} {}, ", if is_descending { "DESC" } else { "ASC" })
    });
    let sql = format!(
        "SELECT c.command_id, c.meter_id, COALESCE(m.name, '') AS meter, c.line_id, c.action, c.argument, c.idempotency_key, \
         {requested}, {deadline}, {ended}, c.state, c.detail, c.starts, c.batch_id, c.asked_by \
         FROM command c LEFT JOIN meter m ON m.meter_id = c.meter_id WHERE {conditions} \
         ORDER BY {order}c.command_id DESC LIMIT {}",
        query.limit
    );
    let rows = session.query(&sql, values).await?;
    let rows: Option<_> = rows.iter().map(stored_command).collect();
    rows.ok_or_else(|| session.unexpected("table", "command"))
}

async fn counts(session: &mut Session, query: &CommandQuery) -> Result<Vec<CommandCount>, DatabaseError> {
    let (conditions, values) = conditions(query).map_err(|text| DatabaseError::BadRow(session.fault(text)))?;
    let sql = format!(
        "SELECT g.first_id, g.count, e.state, e.command_id, CONCAT_WS('=', e.action, NULLIF(e.argument, '')) AS action, e.asked_by, {} \
         FROM (SELECT IF(c.batch_id = 0, c.command_id, c.batch_id) AS first_id, COUNT(*) AS count, MIN(c.command_id) AS example \
         FROM command c WHERE {conditions} GROUP BY first_id, c.state) g STRAIGHT_JOIN command e ON e.command_id = g.example",
        as_ms("e.requested_at")
    );
    let read = |row: &Row| {
        Some(CommandCount {
            first: cell(row, "first_id")?,
            state: cell(row, "state")?,
            count: cell(row, "count")?,
            example: cell(row, "command_id")?,
            action: cell(row, "action")?,
            asked_by: cell(row, "asked_by")?,
            requested_at: cell(row, "requested_at_ms")?,
        })
    };
    session.select(&sql, values, read).await
}

fn conditions(query: &CommandQuery) -> Result<(String, Vec<Value>), String> {
    let (mut conditions, mut values) = ("1 = 1".to_owned(), Vec::new());
    let CommandQuery { ids, meters, state, from, to, asked_by, batch, before, is_change, order: _, limit: _ } = query;
    if *is_change {
        conditions.push_str(&format!(" AND c.action <> '{}'", Action::ReadNow.name()));
    }
    let numbers = [("c.batch_id =", batch), ("c.command_id <", before)];
    for (condition, number) in numbers {
        if let Some(number) = number {
            conditions.push_str(&format!(" AND {condition} ?"));
            values.push(Value::UInt(*number));
        }
    }
    for (column, text) in [("c.state", state), ("c.asked_by", asked_by)] {
        if let Some(text) = text {
            conditions.push_str(&format!(" AND {column} = ?"));
            values.push(text.as_str().into());
        }
    }
    for (operator, bound) in [(">=", from), ("<", to)] {
        if let Some(bound) = bound {
            conditions.push_str(&format!(" AND c.requested_at {operator} ?"));
            values.push(moment("requested_at", *bound)?);
        }
    }
    for (column, numbers) in [("c.command_id", ids), ("c.meter_id", meters)] {
        if let Some(numbers) = numbers {
            conditions.push_str(&format!(" AND {column} IN ({})", crate::meter_sets::list(numbers)));
        }
    }
    Ok((conditions, values))
}

fn stored_command(row: &Row) -> Option<StoredCommand> {
    let starts: Vec<Start> = serde_json::from_str(&cell::<String>(row, "starts")?).ok()?;
    let command = CommandRow {
        id: cell(row, "command_id")?,
        meter: cell(row, "meter_id")?,
        line: cell(row, "line_id")?,
        action: cell(row, "action")?,
        argument: cell(row, "argument")?,
        key: cell(row, "idempotency_key")?,
        requested_at: cell(row, "requested_at_ms")?,
        deadline: cell(row, "deadline_ms")?,
        ended_at: cell(row, "ended_at_ms")?,
        state: cell(row, "state")?,
        detail: cell(row, "detail")?,
        starts: starts.into_iter().map(|Start { at, node, epoch }| (at, node, epoch)).collect(),
        batch: cell(row, "batch_id")?,
        asked_by: cell(row, "asked_by")?,
    };
    Some(StoredCommand { command, meter: cell(row, "meter")? })
}
