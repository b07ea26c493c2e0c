//! The record of who changed what, for the console.

use std::ops::Range;

use message_codes::Message;
use mysql_async::{Row, Value};
use plant_state::UnixMillis;
use plant_state::record::{Act, RecordedAct};
use sql::connection::{DatabaseError, Session, as_ms, cell, moment};

use super::Reader;
use crate::extra::json_cell;
use crate::{ActRow, Order};

/// Which acts are asked for. Moments are Unix ms.
#[derive(Debug, Clone, Default)]
pub struct ActQuery {
    /// Only of this user.
    pub user: Option<String>,
    /// Only those whose text contains this.
    pub contains: Option<String>,
    /// Only those that were refused.
    pub refused: bool,
    pub from: Option<u64>,
    /// Before this moment.
    pub to: Option<u64>,
    /// Only numbers below this one.
    pub before: Option<u64>,
    /// By a column of the table; `None`: the newest first.
    pub order: Option<Order>,
    /// Rows, at most.
    pub limit: u32,
}

impl ActQuery {
    /// Whether an act that is not in the table yet is asked for.
    pub fn takes(&self, number: u64, act: &RecordedAct) -> bool {
        self.user.as_ref().is_none_or(|user| *user == act.act.by)
            && self.contains.as_ref().is_none_or(|text| act.act.what.contains(text.as_str()))
            && (!self.refused || !act.is_done)
            && self.from.is_none_or(|from| act.at.0 >= from)
            && self.to.is_none_or(|to| act.at.0 < to)
            && self.before.is_none_or(|before| number < before)
    }
}

impl Reader {
    pub async fn acts(&self, query: &ActQuery) -> Result<Vec<ActRow>, DatabaseError> {
        self.connection.run(async |session| acts(session, query).await).await
    }

    /// Returns the result and the reason of each act that was done in one of these spans of time and has a reason, the oldest first.
    pub async fn reasons_during(&self, spans: &[Range<u64>]) -> Result<Vec<(String, String)>, DatabaseError> {
        let during = " OR at >= ? AND at < ?".repeat(spans.len());
        let sql = format!(
            "SELECT result, reason FROM audit WHERE (FALSE{during}) AND is_done AND reason <> '' ORDER BY act_id"
        );
        let select = async |session: &mut Session| {
            let bounds = spans.iter().flat_map(|span| [span.start, span.end]);
            let values = bounds.map(|bound| session.moment(bound)).collect::<Result<_, _>>()?;
            session.select(&sql, values, |row| cell(row, "result").zip(cell(row, "reason"))).await
        };
        self.connection.run(select).await
    }
}

async fn acts(session: &mut Session, query: &ActQuery) -> Result<Vec<ActRow>, DatabaseError> {
    let ActQuery { user, contains, refused, from, to, before, order, limit } = query;
    let (mut conditions, mut values) = ("1 = 1".to_owned(), Vec::<Value>::new());
    let mut add = |condition: &str, value: Value| {
        conditions.push_str(&format!(" AND {condition}"));
        values.push(value);
    };
    if let Some(user) = user {
        add("user = ?", user.as_str().into());
    }
    if let Some(text) = contains {
        add("LOCATE(?, what) > 0", text.as_str().into());
    }
    if *refused {
        add("is_done = ?", Value::UInt(0));
    }
    for (condition, bound) in [("at >= ?", from), ("at < ?", to)] {
        if let Some(bound) = bound {
            add(condition, moment("at", *bound).map_err(|text| DatabaseError::BadRow(session.fault(text)))?);
        }
    }
    if let Some(before) = before {
        add("act_id < ?", Value::UInt(*before));
    }
    let by = |Order { by, is_descending }: Order| format!("{by}{}, ", if is_descending { " DESC" } else { "" });
    let (at, order) = (as_ms("at"), order.map(by).unwrap_or_default());
    let sql = format!("SELECT audit.*, {at} FROM audit WHERE {conditions} ORDER BY {order}act_id DESC LIMIT {limit}");
    let rows = session.query(&sql, values).await?;
    let rows: Option<_> = rows.iter().map(act).collect();
    rows.ok_or_else(|| session.unexpected("table", "audit"))
}

/// Rows and tables from before feature level 6 have no code.
fn text(row: &Row, column: &str) -> Option<Message> {
    let text: String = cell(row, column)?;
    let Some(code) = cell(row, &format!("{column}_code")).flatten() else { return Some(Message::uncoded(text)) };
    Some(Message { code, parameters: json_cell(row, &format!("{column}_parameters"))?, text })
}

fn act(row: &Row) -> Option<ActRow> {
    let act = Act {
        by: cell(row, "user")?,
        from: cell(row, "address")?,
        what: text(row, "what")?,
        reason: cell(row, "reason")?,
    };
    let (at, is_done) = (UnixMillis(cell(row, "at_ms")?), cell::<u8>(row, "is_done")? == 1);
    let act = RecordedAct { at, act, is_done, result: text(row, "result")?, times: cell(row, "times")? };
    Some(ActRow { number: cell(row, "act_id")?, act })
}
