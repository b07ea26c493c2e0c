//! Who changed what, for administrators: from the database, and what is not there yet from the replicated state.

use api_messages::admin as api;
use api_messages::admin::audit_server::Audit;
use message_codes::coded;
use message_codes::{Message, act};
use reading_store::{ActQuery, ActRow, Columns, Order};
use tonic::Status;

use super::page::rows;
use super::{Admin, sorting};

/// All rows before a page are read.
const OFFSET_MAX: u32 = 100_000;
/// Each for the table, and for the acts that are not in it yet.
const COLUMNS: &Columns<(Option<&str>, sorting::Compare<(), ActRow>)> = &[
    ("", (None, |(), _, _| std::cmp::Ordering::Equal)),
    ("at", (Some("act_id"), |(), one, other| one.number.cmp(&other.number))),
    ("user", (Some("user"), |(), one, other| one.act.act.by.cmp(&other.act.act.by))),
    ("what", (Some("what"), |(), one, other| one.act.act.what.text.cmp(&other.act.act.what.text))),
    ("reason", (Some("reason"), |(), one, other| one.act.act.reason.cmp(&other.act.act.reason))),
    ("result", (Some("is_done"), |(), one, other| one.act.is_done.cmp(&other.act.is_done))),
];

impl Audit for Admin {
    calls! {
        list(api::ListActsRequest) -> api::ListActsReply = list_acts;
    }
}

impl Admin {
    async fn list_acts(&self, request: api::ListActsRequest) -> Result<api::ListActsReply, Status> {
        let (limit, offset) = (rows(request.limit, &self.config.admin)?, request.offset);
        let Order { by: (column, compare), is_descending } = sorting::order(&request.sort, COLUMNS)?;
        if offset > OFFSET_MAX {
            return Err(coded!(error::TooManyToSort { most: OFFSET_MAX }).invalid_argument());
        }
        let (text, number) = (|text: String| Some(text).filter(|t| !t.is_empty()), |n: u64| Some(n).filter(|n| *n > 0));
        let query = ActQuery {
            user: text(request.user),
            contains: text(request.contains),
            refused: request.refused_only,
            from: number(request.from),
            to: number(request.to),
            before: number(request.before),
            order: column.map(|by| Order { by, is_descending }),
            limit: offset + limit,
        };
        let state = self.read().await?.state;
        let newest = state.record.acts.iter().rev().filter(|(number, act)| query.takes(**number, act));
        let mut acts: Vec<_> = newest.map(|(number, act)| ActRow::of(*number, act)).collect();
        let mut history_error = String::new();
        if !self.config.mysql.endpoints.is_empty() {
            match self.reader.acts(&query).await {
                Ok(stored) => acts.extend(stored),
                Err(error) => history_error = error.to_string(),
            }
        }
        // Acts are in the database before they leave the state.
        acts.sort_by_key(|act| std::cmp::Reverse(act.number));
        acts.dedup_by_key(|act| act.number);
        let (page, _) = sorting::page(&(), &acts, Order { by: compare, is_descending }, (offset, limit as usize));
        Ok(api::ListActsReply { acts: page.into_iter().cloned().map(message).collect(), history_error })
    }
}

fn message(row: ActRow) -> api::Act {
    let ActRow { number, act: recorded } = row;
    let [what, result] = [recorded.act.what, recorded.result];
    let what = if what.code.is_empty() { Message::recovered(what.text, &[act::ALL]) } else { what };
    // A refusal says the same as the error that its user got.
    let result = if result.code.is_empty() { Message::recovered_result(result.text, recorded.is_done) } else { result };
    api::Act {
        number,
        at: recorded.at.0,
        user: recorded.act.by,
        address: recorded.act.from,
        what: what.text,
        reason: recorded.act.reason,
        done: recorded.is_done,
        result: result.text,
        times: recorded.times,
        code: what.code,
        parameters: what.parameters,
        result_code: result.code,
        result_parameters: result.parameters,
    }
}
