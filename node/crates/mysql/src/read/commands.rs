//! Commands that have ended, for the console.

use mysql_async::{Row, Value};
use serde::Deserialize;
use sql::connection::{DatabaseError, Session, as_ms, cell, moment, only};

use super::Reader;
use crate::CommandRow;

/// Which commands are asked for. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CommandQuery {
    /// The one with this id.
    pub id: Option<u64>,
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
    /// Rows, at most.
    pub limit: u32,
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
    /// Commands that have ended, the newest first.
    pub async fn commands(&self, query: &CommandQuery) -> Result<Vec<StoredCommand>, DatabaseError> {
        self.connection.run(async |session| commands(session, query).await).await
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
    let sql = format!(
        "SELECT c.command_id, c.meter_id, COALESCE(m.name, '') AS meter, c.line_id, c.action, c.argument, c.idempotency_key, \
         {requested}, {deadline}, {ended}, c.state, c.detail, c.starts, c.batch_id, c.asked_by \
         FROM command c LEFT JOIN meter m ON m.meter_id = c.meter_id WHERE {conditions} \
         ORDER BY c.command_id DESC LIMIT {}",
        query.limit
    );
    let rows = session.query(&sql, values).await?;
    let rows: Option<_> = rows.iter().map(stored_command).collect();
    rows.ok_or_else(|| session.unexpected("table", "command"))
}

fn conditions(query: &CommandQuery) -> Result<(String, Vec<Value>), String> {
    let (mut conditions, mut values) = ("1 = 1".to_owned(), Vec::new());
    let CommandQuery { id, meters, state, from, to, asked_by, batch, before, limit: _ } = query;
    let numbers = [("c.command_id =", id), ("c.batch_id =", batch), ("c.command_id <", before)];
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
    if let Some(meters) = meters {
        // Numbers, and as text: a statement has at most 65,535 places for values.
        let list: Vec<_> = meters.iter().map(u64::to_string).collect();
        let list = if list.is_empty() { "NULL".to_owned() } else { list.join(",") };
        conditions.push_str(&format!(" AND c.meter_id IN ({list})"));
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
