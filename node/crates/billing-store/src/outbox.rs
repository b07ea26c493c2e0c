//! The tables `mailing` and `outbox`. Their times are the cluster's.

use std::collections::BTreeMap;
use std::time::Duration;

use api_messages::admin as api;
use base::clock::cluster_now;
use billing::{Mailing, MessageState};
use mysql_async::Row;
use sql::connection::{DatabaseError, OnDuplicate, Table, as_ms, cell};
use sql::row;

use crate::store::BillingStore;

const MAILINGS: Table = Table { name: "mailing", on_duplicate: OnDuplicate::Keep };
const OUTBOX: Table = Table {
    name: "outbox",
    on_duplicate: OnDuplicate::Assign(
        "resent = outbox.resent + (outbox.state IN ('sent', 'printed')), state = {new:state}, deferrals = 0, answer = '', \
         state_at = {new:state_at}, due_at = {new:due_at}",
    ),
};
/// Messages that are made into values at once.
const QUEUE_ROWS: usize = 5_000;
/// Of a mail server's answer.
const ANSWER_CHARACTERS: usize = 500;

/// The columns of `mailing`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct MailingRow {
    pub sent: u64,
    pub version: u64,
    pub is_calculated: bool,
    pub is_queued: bool,
}

/// A message that waits.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Queued {
    pub mailing: Mailing,
    pub key: String,
    pub resent: u32,
    pub deferrals: u32,
    /// Unix ms.
    pub since: u64,
}

/// What came of an attempt to send a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attempt {
    pub state: MessageState,
    pub email: String,
    pub answer: String,
    /// The mail server has deferred it, and it waits for so long.
    pub deferral: Option<Duration>,
}

fn mailing(row: &Row) -> Option<Mailing> {
    Mailing::parse(&cell::<String>(row, "mailing")?).ok()
}

fn mailing_row(row: &Row) -> Option<MailingRow> {
    let is_calculated = cell(row, "is_calculated")?;
    let is_queued = cell(row, "is_queued")?;
    Some(MailingRow { sent: cell(row, "sent")?, version: cell(row, "version")?, is_calculated, is_queued })
}

impl BillingStore {
    pub async fn mailings(&mut self) -> Result<BTreeMap<Mailing, MailingRow>, DatabaseError> {
        let found =
            self.select_if_there("SELECT * FROM mailing", Vec::new(), |row| mailing(row).zip(mailing_row(row))).await?;
        Ok(found.into_iter().collect())
    }

    /// Begins a transaction in which nobody else changes it.
    pub async fn lock_mailing(&mut self, mailing: Mailing) -> Result<MailingRow, DatabaseError> {
        self.begin().await?;
        MAILINGS.insert(&mut self.session, vec![row! { mailing: mailing.to_string() }]).await?;
        let sql = "SELECT * FROM mailing WHERE mailing = ? FOR UPDATE";
        Ok(self.select(sql, vec![mailing.to_string().into()], mailing_row).await?.pop().unwrap_or_default())
    }

    pub async fn update_mailing(&mut self, mailing: Mailing, row: MailingRow) -> Result<(), DatabaseError> {
        let sql = "UPDATE mailing SET sent = ?, version = ?, is_calculated = ?, is_queued = ? WHERE mailing = ?";
        let MailingRow { sent, version, is_calculated, is_queued } = row;
        let values =
            vec![sent.into(), version.into(), is_calculated.into(), is_queued.into(), mailing.to_string().into()];
        self.session.execute_with(sql, values).await
    }

    /// Gives these messages a row with this state.
    pub async fn put_messages(
        &mut self,
        mailing: Mailing,
        keys: &[String],
        state: MessageState,
    ) -> Result<(), DatabaseError> {
        let mailing = &mailing.to_string();
        let now = &self.session.moment(cluster_now().0)?;
        // The counts of a mailing tell after a restore what was sent, but not what was printed.
        if state == MessageState::Printed {
            let rows = format!("mailing = '{mailing}' AND state = 'printed' AND state_at = {}", now.as_sql(false));
            self.keep(OUTBOX.name, rows);
        }
        for keys in keys.chunks(QUEUE_ROWS) {
            let row = |statement_key: &String| {
                row! {
                    mailing, statement_key, state: state.name(), resent: 0_u32, deferrals: 0_u32, email: "", answer: "",
                    state_at: now, due_at: now,
                }
            };
            OUTBOX.insert(&mut self.session, keys.iter().map(row).collect()).await?;
        }
        Ok(())
    }

    /// At most `most` of those that have been due longest.
    pub async fn due_messages(&mut self, most: usize) -> Result<Vec<Queued>, DatabaseError> {
        let sql = format!(
            "SELECT mailing, statement_key, resent, deferrals, {} FROM outbox FORCE INDEX (by_state) \
             WHERE state = 'waiting' AND due_at <= ? ORDER BY due_at LIMIT {most}",
            as_ms("state_at")
        );
        let read = |row: &Row| {
            let key = cell(row, "statement_key")?;
            let resent = cell(row, "resent")?;
            let deferrals = cell(row, "deferrals")?;
            Some(Queued { mailing: mailing(row)?, key, resent, deferrals, since: cell(row, "state_at_ms")? })
        };
        let now = self.session.moment(cluster_now().0)?;
        self.select(&sql, vec![now], read).await
    }

    /// One that still waits goes to the end of the queue. One without an address is withdrawn.
    pub async fn record_attempt(&mut self, message: &Queued, attempt: &Attempt) -> Result<(), DatabaseError> {
        let Attempt { state, email, answer, deferral } = attempt;
        let now = cluster_now().0;
        let key = vec![message.mailing.to_string().into(), message.key.as_str().into()];
        if *state == MessageState::NoAddress {
            return self
                .withdraw_waiting(&format!("mailing = '{}' AND statement_key = '{}'", message.mailing, message.key))
                .await;
        }
        let sql = "UPDATE outbox SET state = ?, email = ?, answer = ?, deferrals = ?, state_at = ?, due_at = ? \
                   WHERE mailing = ? AND statement_key = ?";
        let values = vec![
            state.name().into(),
            email.into(),
            answer.chars().take(ANSWER_CHARACTERS).collect::<String>().into(),
            (message.deferrals + u32::from(deferral.is_some())).into(),
            self.session.moment(if *state == MessageState::Waiting { message.since } else { now })?,
            self.session.moment(now + deferral.unwrap_or_default().as_millis() as u64)?,
        ];
        self.session.execute_with(sql, [values, key].concat()).await
    }

    /// Takes all that waits of `mailing` out of the outbox.
    pub async fn withdraw_messages(&mut self, mailing: Mailing) -> Result<(), DatabaseError> {
        self.withdraw_waiting(&format!("mailing = '{mailing}'")).await
    }

    /// Takes the messages that wait and meet `condition` out of the outbox. A repeat keeps its row: its letter has reached the account.
    async fn withdraw_waiting(&mut self, condition: &str) -> Result<(), DatabaseError> {
        let waiting = format!("{condition} AND state = 'waiting'");
        let repeats = format!("UPDATE outbox SET state = 'sent', answer = '' WHERE {waiting} AND resent > 0");
        self.session.execute_slow(&repeats).await?;
        self.session.execute_slow(&format!("DELETE FROM outbox WHERE {waiting}")).await
    }

    /// Of all that has waited since before this moment, Unix ms, it is unknown whether it was sent.
    pub async fn doubt_messages(&mut self, before: u64) -> Result<(), DatabaseError> {
        let before = self.session.moment(before)?.as_sql(false);
        self.session
            .execute_slow(&format!(
                "UPDATE outbox SET state = 'unknown' WHERE state = 'waiting' AND state_at < {before}"
            ))
            .await
    }

    /// Gives each its counts and its obstacle.
    pub async fn count_outbox(&mut self, summaries: &mut [api::MailingSummary]) -> Result<(), DatabaseError> {
        for summary in summaries {
            let mailing = vec![summary.mailing.as_str().into()];
            let sql = "SELECT state, COUNT(*) AS count FROM outbox WHERE mailing = ? GROUP BY state";
            let counts =
                self.select_if_there(sql, mailing.clone(), |row| cell(row, "state").zip(cell(row, "count"))).await?;
            summary.counts = counts.into_iter().collect();
            if summary.counts.contains_key(MessageState::Waiting.name()) {
                let sql = "SELECT answer FROM outbox WHERE mailing = ? AND state = 'waiting' AND answer <> '' ORDER BY due_at DESC LIMIT 1";
                summary.obstacle =
                    self.select(sql, mailing, |row| cell(row, "answer")).await?.pop().unwrap_or_default();
            }
        }
        Ok(())
    }
}
