//! The messages of a mailing: each statement or monthly use of an account, with its contact and its row in the outbox.

use std::collections::HashMap;

use billing::{Mailing, MessageState};
use mysql_async::{Row, Value};
use protocol::api::admin as api;
use sql::connection::{DatabaseError, as_ms, cell, only};

use crate::cells::containing;
use crate::store::BillingStore;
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

const HAS_EMAIL: &str = "COALESCE(c.email, '') <> ''";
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

    fn state(&self) -> String {
        let figures = if matches!(self.mailing, Mailing::Month(_)) {
            "WHEN m.heating_kwh IS NULL THEN 'no-figures' "
        } else {
            ""
        };
        format!(
            "CASE WHEN o.state IS NOT NULL THEN o.state {figures}WHEN {HAS_EMAIL} THEN 'unsent' ELSE 'no-address' END"
        )
    }
}

/// The condition that the account has this statement already, from `run`, or else by the condition `earlier` from one before it.
/// Whoever has no e-mail address is taken to have got it on paper.
fn was_told(earlier: &str, run: u64) -> String {
    let outbox = format!("SELECT 1 FROM outbox p WHERE p.mailing = '{run}'");
    format!(
        "(EXISTS ({outbox} AND p.statement_key = m.statement_key AND p.state <> 'waiting') OR NOT {HAS_EMAIL} AND EXISTS ({outbox}) \
         OR {earlier} AND EXISTS (SELECT 1 FROM billing_statement e \
         WHERE e.run_id = {run} AND e.statement_key = m.statement_key AND NOT e.changed))"
    )
}

impl BillingStore {
    /// The clause FROM with its conditions, and their values.
    async fn of_messages(&mut self, messages: &Messages) -> Result<(String, Vec<Value>), DatabaseError> {
        let Messages { mailing, conditions, states, named, search, needs_email } = messages;
        let (selected, mut values) = MeterCondition::together(conditions);
        let (table, own) = match *mailing {
            Mailing::Month(month) => ("monthly_use", format!("m.month = '{month}'")),
            Mailing::Run(run) => ("billing_statement", format!("m.run_id = {run} AND m.account <> ''")),
        };
        let mut all = vec![own, selected];
        if !named.is_empty() {
            all.push("(m.account = ? OR m.statement_key = ?)".to_owned());
            values.extend([named, named].map(Value::from));
        } else if let Mailing::Run(run) = *mailing {
            let runs = self.runs().await?;
            let corrected =
                |run: &u64| runs.iter().find(|it| it.id == *run).map(|it| it.corrects).filter(|earlier| *earlier != 0);
            let chain = Vec::from_iter(std::iter::successors(corrected(&run), corrected));
            let told = chain.into_iter().rfold("FALSE".to_owned(), |earlier, run| was_told(&earlier, run));
            all.push(format!("(m.changed OR o.state IS NOT NULL OR NOT {told})"));
        }
        if !search.is_empty() {
            let (found, text) = containing("m.account, m.name, m.place", search);
            all.push(found);
            values.push(text);
        }
        let states = Vec::from_iter(states.iter().map(|state| state.name())).join("', '");
        all.extend((!states.is_empty()).then(|| format!("{} IN ('{states}')", messages.state())));
        all.extend(needs_email.then(|| HAS_EMAIL.to_owned()));
        let from = format!(
            "FROM {table} m LEFT JOIN account_contact c ON c.account = m.account \
             LEFT JOIN outbox o ON o.mailing = '{mailing}' AND o.statement_key = m.statement_key WHERE {}",
            all.join(" AND ")
        );
        Ok((from, values))
    }

    /// In the order of places.
    pub async fn message_keys(&mut self, messages: &Messages) -> Result<Vec<String>, DatabaseError> {
        let (from, values) = self.of_messages(messages).await?;
        self.select(&format!("SELECT m.statement_key {from} ORDER BY m.sort_key"), values, only).await
    }

    /// By state.
    pub async fn count_messages(&mut self, messages: &Messages) -> Result<HashMap<String, u64>, DatabaseError> {
        let (from, values) = self.of_messages(messages).await?;
        let sql = format!("SELECT {} AS shown, COUNT(*) AS count {from} GROUP BY shown", messages.state());
        Ok(self.select(&sql, values, |row| cell(row, "shown").zip(cell(row, "count"))).await?.into_iter().collect())
    }

    /// A page, and the number of all.
    pub async fn find_messages(
        &mut self,
        messages: &Messages,
        order: Order,
        page: Page,
    ) -> Result<(Vec<api::MailMessage>, u64), DatabaseError> {
        let (from, values) = self.of_messages(messages).await?;
        let columns = format!(
            "m.statement_key, m.place, m.account, m.name, {} AS shown, COALESCE(o.answer, {}) AS answer, {}, \
             COALESCE(IF(o.state = 'waiting', NULL, NULLIF(o.email, '')), c.email, '') AS email",
            messages.state(),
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
