//! The leader hands the messages of the outbox to the mail server, one at a time.
//!
//! ```text
//!   link --> mail server --> the message's state and the mailing's count, in one transaction --> that count, into the Raft log
//! ```
//!
//! A leader that dies between the second step and the third leaves one message that is sent again.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use base::config::{Config, mail_address, name_and_address};
use billing::{Mailing, MessageState};
use billing_store::{Attempt, BillingStore, MailingRow, Queued};
use message_codes::coded;
use plant_state::Entry;
use plant_state::inventory::InventoryChange;
use smtp::{Refusal, Session, TokenCache};
use status::leader_status::LeaderStatus;
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;

use crate::letters::{Letter, Letters};
use crate::pace::Pace;
use crate::plant::Plant;
use crate::triage::{LetterAction, Triage};
use crate::{links, mail, outbox};

const LOOK_EVERY: Duration = Duration::from_secs(1);
/// Messages of one connection. Some mail servers take no more.
const BATCH: usize = 20;
const ANSWER_LIMIT: Duration = Duration::from_secs(300);
/// For the message that is under way when the leadership ends.
const STOP_LIMIT: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub struct Sender {
    plant: Plant,
    leader_status: LeaderStatus,
    store: Option<BillingStore>,
    /// Those of the last batch.
    letters: Option<Letters>,
    /// The database was away when the mail server had answered.
    unrecorded: Option<(Queued, Attempt)>,
    /// The last change of billing data after which it has looked for corrected runs.
    seen_change: Option<u64>,
    tokens: TokenCache,
    pace: Pace,
    triage: Triage,
}

fn attempt(state: MessageState, email: &str, answer: &str) -> Attempt {
    Attempt { state, email: email.to_owned(), answer: answer.to_owned(), deferral: None }
}

impl Sender {
    pub fn new(plant: Plant, leader_status: LeaderStatus) -> Self {
        Self {
            pace: Pace::new(plant.config.mail.messages_per_minute),
            plant,
            leader_status,
            store: None,
            letters: None,
            unrecorded: None,
            seen_change: None,
            tokens: TokenCache::default(),
            triage: Triage::default(),
        }
    }

    pub async fn run(mut self, stop: CancellationToken) {
        let work = async {
            let mut failure = String::new();
            while !stop.is_cancelled() {
                let looked = self.look(&stop).await.map_err(|error| format!("{error:#}"));
                let is_on = self.plant.state().inventory.mail.is_on;
                self.leader_status.set_outbox_error(looked.clone().err().filter(|_| is_on));
                let pause = match looked {
                    Ok(true) => Duration::ZERO,
                    Ok(false) => LOOK_EVERY,
                    Err(error) => {
                        if std::mem::replace(&mut failure, error.clone()) != error {
                            tracing::warn!(error, "mail to residents waits: retrying");
                        }
                        self.plant.config.mail.retry_pause
                    }
                };
                stop.run_until_cancelled(sleep(pause)).await;
            }
        };
        let overdue = async {
            stop.cancelled().await;
            sleep(STOP_LIMIT).await;
        };
        tokio::select! {
            () = work => {}
            () = overdue => {}
        }
        self.leader_status.set_outbox_error(None);
    }

    /// Returns whether anything was due.
    async fn look(&mut self, stop: &CancellationToken) -> anyhow::Result<bool> {
        let (state, letters) = (self.plant.state(), self.letters.take());
        let mail = &state.inventory.mail;
        if !mail.is_on && mail.sent.is_empty() && self.unrecorded.is_none() {
            return Ok(false);
        }
        // It is kept only if all goes well.
        let mut store = self.plant.whole_store(self.store.take()).await?;
        self.doubt_forgotten(&mut store).await?;
        self.record(&mut store).await?;
        if self.seen_change != Some(state.inventory.last_change) {
            withdraw_corrected(&mut store).await?;
            self.seen_change = Some(state.inventory.last_change);
        }
        let mut due = if mail.is_on { store.due_messages(BATCH).await? } else { Vec::new() };
        if due.is_empty() {
            self.triage = Triage::default();
        }
        due.truncate(self.pace.room(Instant::now()));
        if due.iter().any(|queued| queued.since < mail.restored_at.0) {
            store.doubt_messages(mail.restored_at.0).await?;
        } else if let Some(mailing) = due.first().map(|first| first.mailing) {
            self.letters = self.letters_of(&mut store, mailing, letters).await?;
            let batch = Vec::from_iter(due.iter().filter(|queued| queued.mailing == mailing).cloned());
            self.send(&mut store, batch, stop).await?;
        }
        self.store = Some(store);
        Ok(!due.is_empty())
    }

    async fn doubt_forgotten(&self, store: &mut BillingStore) -> anyhow::Result<()> {
        let (state, rows) = (self.plant.state(), store.mailings().await?);
        for (name, sent) in &state.inventory.mail.sent {
            let Ok(mailing) = Mailing::parse(name) else { continue };
            let row = rows.get(&mailing).copied().unwrap_or_default();
            // A month that was lost with its messages is looked at once it is calculated again.
            if row.sent < *sent && (row.is_calculated || matches!(mailing, Mailing::Run(_))) {
                outbox::lock(store, &state.inventory.mail, mailing).await?;
                store.commit().await?;
            }
        }
        Ok(())
    }

    /// `None` for a run that was corrected meanwhile: its messages leave the outbox.
    async fn letters_of(
        &self,
        store: &mut BillingStore,
        mailing: Mailing,
        last: Option<Letters>,
    ) -> anyhow::Result<Option<Letters>> {
        let run = match mailing {
            Mailing::Month(month) => return Ok(Some(Letters::of_month(store, month).await?)),
            Mailing::Run(run) => store.run(run).await?.filter(billing::Run::is_in_force),
        };
        Ok(match (run, last.filter(|last| last.mailing == mailing)) {
            (None, _) => store.withdraw_messages(mailing).await.map(|()| None)?,
            (Some(_), Some(last)) => Some(last),
            (Some(run), None) => Some(Letters::of_run(&self.plant, store, &run).await?),
        })
    }

    async fn send(
        &mut self,
        store: &mut BillingStore,
        batch: Vec<Queued>,
        stop: &CancellationToken,
    ) -> anyhow::Result<()> {
        let Some(letters) = &self.letters else { return Ok(()) };
        let letters = letters.with_keys(store, &Vec::from_iter(batch.iter().map(|queued| queued.key.clone()))).await?;
        let config = Arc::clone(&self.plant.config);
        let mut session = None;
        for queued in batch {
            if stop.is_cancelled() || !self.plant.state().inventory.mail.is_on {
                break;
            }
            let (attempt, failure) = match letters.iter().find(|letter| letter.key == queued.key) {
                None => {
                    (attempt(MessageState::Refused, "", "its figures are outdated: calculate the month again"), None)
                }
                Some(Letter { has_other_holder: true, account, .. }) => (
                    attempt(MessageState::Refused, "", &coded!(error::AccountHasSeveralHolders { account }).text),
                    None,
                ),
                Some(letter) if letter.email.is_empty() => (attempt(MessageState::NoAddress, "", ""), None),
                Some(letter) => match self.hand_over(&config, store, &mut session, &queued, letter).await {
                    Ok(attempt) => (attempt, None),
                    Err(error) => (attempt(MessageState::Waiting, "", &format!("{error:#}")), Some(error)),
                },
            };
            self.unrecorded = Some((queued, attempt));
            self.record(store).await?;
            failure.map_or(Ok(()), Err)?;
        }
        if let Some(session) = session {
            let _ = timeout(STOP_LIMIT, session.close()).await;
        }
        Ok(())
    }

    /// An error would be the same for any other message.
    async fn hand_over<'a>(
        &mut self,
        config: &'a Config,
        store: &mut BillingStore,
        session: &mut Option<Session<'a>>,
        queued: &Queued,
        letter: &Letter,
    ) -> anyhow::Result<Attempt> {
        let email = &letter.email;
        let ((name, from), server) = sender(config)?;
        let Some(to) = mail_address(email) else {
            return Ok(attempt(MessageState::Refused, email, "no mail server takes such an address"));
        };
        let session = match session {
            Some(session) => session,
            None => {
                let opened = Session::open(config.mail.mail_server(), &from, &mut self.tokens);
                session.insert(answered(server, opened).await?)
            }
        };
        let link = self.link(store, letter).await?;
        let message = match mail::message(config, (name, &from), &to, queued, letter, link.as_deref())? {
            Ok(message) => message,
            Err(lacking) => {
                let answer = format!("the fonts of its PDF file lack the character {lacking}: print it from HTML");
                return Ok(attempt(MessageState::Refused, email, &answer));
            }
        };
        let handed = async {
            let delivery = session.send(&from, std::slice::from_ref(&to), &message).await?;
            match delivery.refused.first().or(delivery.rejected.as_ref()) {
                Some(refusal) => self.refused(queued, email, refusal),
                None => Ok(self.accepted(email, &delivery.answer)),
            }
        };
        // The error becomes an alarm, which an erasure of the account does not reach.
        let unnamed = async { handed.await.map_err(|error| error.replace(&to.to_string(), "recipient")) };
        answered(server, unnamed).await
    }

    fn accepted(&mut self, email: &str, answer: &str) -> Attempt {
        self.pace.count(Instant::now());
        self.triage.accepted();
        self.leader_status.set_outbox_error(None);
        attempt(MessageState::Sent, email, answer)
    }

    fn refused(&mut self, queued: &Queued, email: &str, refusal: &Refusal) -> Result<Attempt, String> {
        let has_sent_others = self.plant.state().inventory.mail.sent_of(&queued.mailing.to_string()) > 0;
        let waiting = attempt(MessageState::Waiting, email, &refusal.to_string());
        match self.triage.judge(queued, refusal, has_sent_others) {
            LetterAction::Refuse => Ok(Attempt { state: MessageState::Refused, ..waiting }),
            LetterAction::Defer(deferral) => Ok(Attempt { deferral: Some(deferral), ..waiting }),
            LetterAction::Retry => Ok(waiting),
            LetterAction::Pause(why) => Err(why),
        }
    }

    async fn link(&self, store: &mut BillingStore, letter: &Letter) -> anyhow::Result<Option<String>> {
        let account = store.account(&letter.account).await?.unwrap_or_default();
        ensure!(account.contact.email == letter.email, "the address of account {} has just changed", letter.account);
        if !links::is_mailed(&self.plant.config, &account, self.plant.today()) {
            return Ok(None);
        }
        Ok(Some(links::create(store, &self.plant, &account).await?.url))
    }

    async fn record(&mut self, store: &mut BillingStore) -> anyhow::Result<()> {
        let Some((queued, attempt)) = &self.unrecorded else { return Ok(()) };
        let (mailing, is_sent) = (queued.mailing, attempt.state == MessageState::Sent);
        let row = store.lock_mailing(mailing).await?;
        if row.sent < self.plant.state().inventory.mail.sent_of(&mailing.to_string()) {
            // It becomes unknown with the rest.
            self.unrecorded = None;
            bail!("the database has gone back");
        }
        let sent = row.sent + u64::from(is_sent);
        store.record_attempt(queued, attempt).await?;
        store.update_mailing(mailing, MailingRow { sent, ..row }).await?;
        store.commit().await?;
        self.unrecorded = None;
        if is_sent {
            let change = InventoryChange::MailSent { mailing: mailing.to_string(), sent };
            self.plant.cluster.propose(Entry::ChangeInventory { term: None, change }).await?;
        }
        Ok(())
    }
}

/// Takes the messages of corrected runs out of the outbox, also those that are deferred.
async fn withdraw_corrected(store: &mut BillingStore) -> anyhow::Result<()> {
    for run in store.runs().await? {
        if run.corrected_by > 0 {
            store.withdraw_messages(Mailing::Run(run.id)).await?;
        }
    }
    Ok(())
}

/// Logs in to the mail server of residents' letters, and sends nothing.
pub async fn try_mail_server(config: &Config) -> anyhow::Result<()> {
    let ((_, from), server) = sender(config)?;
    let mut tokens = TokenCache::default();
    answered(server, Session::open(config.mail.mail_server(), &from, &mut tokens)).await?.close().await;
    Ok(())
}

/// Returns the name and the address that letters come from, and their mail server.
fn sender(config: &Config) -> anyhow::Result<((&str, lettre::Address), &String)> {
    let sender = name_and_address(&config.mail.from).zip(config.mail.server.as_ref());
    sender.context("mail.server is not set: see `hearth config set`")
}

async fn answered<T>(server: &str, exchange: impl Future<Output = Result<T, String>>) -> anyhow::Result<T> {
    let answer = timeout(ANSWER_LIMIT, exchange).await.unwrap_or_else(|_| Err("it does not answer".to_owned()));
    answer.map_err(|error| anyhow::anyhow!("mail server {server}: {error}"))
}
