//! The messages of a mailing: each statement or monthly use of an account, with its contact and its row in the outbox.

use std::collections::HashMap;

use api_messages::admin as api;
use billing::{Mailing, MessageState, Run};
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, as_ms, cell, only};

use crate::cells::containing;
use crate::store::BillingStore;
use crate::versions::{HAS_EMAIL, has_reached, in_outbox};
use reading_store::MeterCondition;
use reading_store::Page;
use reading_store::{Columns, Order};

/// Which messages are meant. What is empty leaves out none.
#[derive(Debug, Clone)]
pub struct Messages {
    pub mailing: Mailing,
    /// By labels of places; only for a month.
    pub conditions: Vec<MeterCondition>,
    pub states: Vec<MessageState>,
    /// An account, or a key.
    pub named: String,
    pub search: String,
    pub needs_email: bool,
}

pub const MESSAGE_COLUMNS: &Columns = &[
    ("place", "m.sort_key"),
    ("account", "m.account"),
    ("name", "NULLIF(LOWER(m.name), '')"),
    ("email", "NULLIF(LOWER(c.email), '')"),
    ("state", "shown"),
    ("at", "o.state_at"),
];

impl Messages {
    pub const fn of(mailing: Mailing) -> Self {
        Self {
            mailing,
            conditions: Vec::new(),
            states: Vec::new(),
            named: String::new(),
            search: String::new(),
            needs_email: false,
        }
    }
}

/// The parts of a query for messages.
struct Query {
    /// The clause FROM with its conditions.
    from: String,
    values: Vec<Value>,
    /// The expression for the state of a message.
    state: String,
}

/// Returns the condition that the statement is unchanged since one of the `corrected` runs for which the condition `holds`.
fn is_unchanged_since(corrected: &[&Run], holds: impl Fn(&Run) -> String) -> String {
    let since = |earlier: String, run: &&Run| {
        format!(
            "({} OR {earlier} AND EXISTS (SELECT 1 FROM billing_statement e \
             WHERE e.run_id = {} AND e.statement_key = m.statement_key AND NOT e.changed))",
            holds(run),
            run.id
        )
    };
    format!("(NOT m.changed AND {})", corrected.iter().fold("FALSE".to_owned(), since))
}

fn may_have_reached(run: &Run) -> String {
    in_outbox(run, "p.state = 'unknown'")
}

/// Returns the condition that a correction of the `corrected` runs owes the account a letter. It does not if the account has got the same
/// statement, or has got none and has nothing to pay for a home that it never had.
fn is_owed(corrected: &[&Run]) -> String {
    let got_any =
        Vec::from_iter(corrected.iter().flat_map(|run| [has_reached(run), may_have_reached(run)])).join(" OR ");
    format!("NOT {} AND (m.days > 0 OR m.amount <> 0 OR {got_any})", is_unchanged_since(corrected, has_reached))
}

impl BillingStore {
    async fn of_messages(&mut self, messages: &Messages) -> Result<Query, DatabaseError> {
        let Messages { mailing, conditions, states, named, search, needs_email } = messages;
        let (selected, mut values) = MeterCondition::together(conditions);
        let runs = if matches!(mailing, Mailing::Run(_)) { self.runs().await? } else { Vec::new() };
        let run = runs.iter().find(|run| Mailing::Run(run.id) == *mailing);
        let corrected = run.map(|run| run.corrected(&runs)).unwrap_or_default();
        let (table, own) = match *mailing {
            Mailing::Month(month) => ("monthly_use", format!("m.month = '{month}'")),
            Mailing::Run(run) => ("billing_statement", format!("m.run_id = {run} AND m.account <> ''")),
        };
        let special = match mailing {
            Mailing::Month(_) => "WHEN m.heating_kwh IS NULL THEN 'no-figures'".to_owned(),
            Mailing::Run(_) => format!("WHEN {} THEN 'unknown'", is_unchanged_since(&corrected, may_have_reached)),
        };
        let state = format!(
            "CASE WHEN o.state IS NOT NULL THEN o.state {special} WHEN {HAS_EMAIL} THEN 'unsent' ELSE 'no-address' END"
        );
        let mut all = vec![own, selected];
        if !named.is_empty() {
            all.push("(m.account = ? OR m.statement_key = ?)".to_owned());
            values.extend([named, named].map(Value::from));
        } else if !corrected.is_empty() {
            all.push(format!("(o.state IS NOT NULL OR {})", is_owed(&corrected)));
        }
        if !search.is_empty() {
            let (found, text) = containing("m.account, m.name, m.place", search);
            all.push(found);
            values.push(text);
        }
        let states = Vec::from_iter(states.iter().map(|state| state.name())).join("', '");
        all.extend((!states.is_empty()).then(|| format!("{state} IN ('{states}')")));
        all.extend(needs_email.then(|| HAS_EMAIL.to_owned()));
        let from = format!(
            "FROM {table} m LEFT JOIN account_contact c ON c.account = m.account \
             LEFT JOIN outbox o ON o.mailing = '{mailing}' AND o.statement_key = m.statement_key WHERE {}",
            all.join(" AND ")
        );
        Ok(Query { from, values, state })
    }

    /// In the order of places.
    pub async fn message_keys(&mut self, messages: &Messages) -> Result<Vec<String>, DatabaseError> {
        let Query { from, values, .. } = self.of_messages(messages).await?;
        self.select(&format!("SELECT m.statement_key {from} ORDER BY m.sort_key"), values, only).await
    }

    /// By state.
    pub async fn count_messages(&mut self, messages: &Messages) -> Result<HashMap<String, u64>, DatabaseError> {
        let Query { from, values, state } = self.of_messages(messages).await?;
        let sql = format!("SELECT {state} AS shown, COUNT(*) AS count {from} GROUP BY shown");
        Ok(self.select(&sql, values, |row| cell(row, "shown").zip(cell(row, "count"))).await?.into_iter().collect())
    }

    /// A page, and the number of all.
    pub async fn find_messages(
        &mut self,
        messages: &Messages,
        order: Order,
        page: Page,
    ) -> Result<(Vec<api::MailMessage>, u64), DatabaseError> {
        let Query { from, values, state } = self.of_messages(messages).await?;
        let columns = format!(
            "m.statement_key, m.place, m.account, m.name, {state} AS shown, COALESCE(o.answer, {}) AS answer, {}, \
             COALESCE(IF(o.state = 'waiting', NULL, NULLIF(o.email, '')), c.email, '') AS email",
            if matches!(messages.mailing, Mailing::Month(_)) { "m.problem" } else { "''" },
            as_ms("o.state_at")
        );
        let read = |row: &Row| {
            Some(api::MailMessage {
                key: cell(row, "statement_key")?,
                path: cell(row, "place")?,
                account: cell(row, "account")?,
                name: cell(row, "name")?,
                email: cell(row, "email")?,
                state: cell(row, "shown")?,
                answer: cell(row, "answer")?,
                at: cell::<Option<u64>>(row, "state_at_ms")?.unwrap_or(0),
            })
        };
        self.page(&columns, (&from, values), &order.sql("m.sort_key"), page, read).await
    }
}
