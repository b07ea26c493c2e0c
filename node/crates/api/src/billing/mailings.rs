//! The outbox, and the messages of one mailing: listed, previewed, sent or printed.

use api_messages::admin as api;
use billing::{Days, Mailing, MessageState, Reach, Run};
use billing_store::{BillingStore, Messages};
use delivery::files::Format;
use delivery::letters::{Letters, compared_months};
use message_codes::coded;
use message_codes::{Message, escaped};
use plant_state::inventory::InventoryChange;
use plant_state::level::FeatureLevel;
use plant_state::{Entry, State, UnixMillis};
use tonic::Status;

use super::printing::PrintJob;
use super::shared::{everything, failed, page, run_failed};
use crate::Admin;
use crate::client_stream::ClientStream;
use crate::download::PARTS_QUEUED;
use crate::sorting::order;

/// Runs that the outbox lists, and months.
const LISTED: usize = 24;
/// Statements whose issuers are looked up at once.
const PAGE_STATEMENTS: usize = 1_000;
const UNDELIVERED: [MessageState; 3] = [MessageState::NoAddress, MessageState::Refused, MessageState::Unknown];

fn states(names: &[String]) -> Result<Vec<MessageState>, Status> {
    let given = names.iter().filter(|name| !name.is_empty());
    given.map(|name| MessageState::parse(name).map_err(Message::invalid_argument)).collect()
}

/// Those that `request` names; without any account or state, those in the `usual` states.
fn chosen(all: Messages, request: &api::MailingRequest, usual: &[MessageState]) -> Result<Messages, Status> {
    let (named, states) = (request.account.trim().to_owned(), states(&request.states)?);
    Ok(Messages { states: if named.is_empty() && states.is_empty() { usual.to_vec() } else { states }, named, ..all })
}

fn none_of(messages: &Messages) -> Status {
    let (mailing, states) =
        (messages.mailing, Vec::from_iter(messages.states.iter().map(|state| state.name())).join(", "));
    match messages.named.as_str() {
        "" => coded!(error::MessagesNone { mailing, states }),
        name => coded!(error::MessageMissing { mailing, name: escaped(name) }),
    }
    .not_found()
}

impl Admin {
    pub(super) async fn outbox(&self, _: api::GetOutboxRequest) -> Result<api::Outbox, Status> {
        let (state, mut store) = (self.read().await?.state, self.billing_store().await?);
        let summary = |mailing: Mailing, Days { from, to }| {
            let [mailing, from, to] = [mailing.to_string(), from.to_string(), to.to_string()];
            api::MailingSummary { mailing, from, to, ..Default::default() }
        };
        let runs = store.runs().await.map_err(failed)?;
        let runs = runs.iter().filter(|run| run.state == billing::RunState::Issued && self.covers(&run.selector()));
        let mut mailings = Vec::from_iter(runs.take(LISTED).map(|run| summary(Mailing::Run(run.id), run.period)));
        let counted = if self.area().is_some() { mailings.len() } else { usize::MAX };
        let months =
            store.mailings().await.map_err(failed)?.into_iter().rev().filter_map(|(mailing, row)| match mailing {
                Mailing::Month(month) if row.is_calculated => Some(summary(mailing, Days::month(month))),
                _ => None,
            });
        mailings.extend(months.take(LISTED));
        let counted = counted.min(mailings.len());
        store.count_outbox(mailings.split_at_mut(counted).0).await.map_err(failed)?;
        mailings.sort_by(|one, other| other.to.cmp(&one.to));
        let (mail, server) = (&state.inventory.mail, self.config.mail.server.clone().unwrap_or_default());
        Ok(api::Outbox { is_on: mail.is_on, information_from: mail.information_from.clone(), server, mailings })
    }

    /// The answer has no mailings, so that mail can be turned off while the database is away.
    pub(super) async fn turn_mail(&self, request: api::SwitchMailRequest) -> Result<api::Outbox, Status> {
        let (is_on, server) = (request.is_on, self.config.mail.server.clone().unwrap_or_default());
        if !request.information_from.is_empty() {
            billing::month(&request.information_from).map_err(Message::invalid_argument)?;
        }
        let state = self.read().await?.state;
        // Nodes below this level forget the month when mail is turned off, and all nodes have to agree.
        let is_forgotten = !is_on && state.level < FeatureLevel::V9;
        let information_from = match request.information_from {
            _ if request.stop_information || is_forgotten => String::new(),
            month if month.is_empty() => state.inventory.mail.information_from.clone(),
            month => month,
        };
        if is_on && server.is_empty() {
            return Err(coded!(error::MailServerMissing).failed_precondition());
        }
        let change = InventoryChange::SwitchMail { is_on, information_from: information_from.clone() };
        self.propose(Entry::ChangeInventory { term: None, change }).await?;
        Ok(api::Outbox { is_on, information_from, server, mailings: Vec::new() })
    }

    /// With the months that it is compared with, unless those are there.
    pub(super) async fn start_month(
        &self,
        request: api::MailingRequest,
    ) -> Result<ClientStream<api::DraftProgress>, Status> {
        let month = billing::month(&request.mailing).map_err(Message::invalid_argument)?;
        let act = coded!(act::MonthCalculated { month: Mailing::Month(month) });
        self.check_whole_plant(&act)?;
        self.check_over(Days::month(month))?;
        self.require_whole_database()?;
        let (permit, mut store) = (self.export_permit()?, self.billing_store().await?);
        let known = store.mailings().await.map_err(failed)?;
        self.record(act, None).await?;
        let admin = self.clone();
        Ok(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            let (_permit, sender) = (permit, &sender);
            let is_known = |other| known.get(&Mailing::Month(other)).is_some_and(|row| row.is_calculated);
            for other in Vec::from_iter(
                compared_months(month).into_iter().rev().filter(|other| *other == month || !is_known(*other)),
            ) {
                let report = |done, total| async move {
                    let (phase, done, total) = (Mailing::Month(other).to_string(), done as u64, total as u64);
                    let _ = sender.send(api::DraftProgress { phase, done, total, ..Default::default() }).await;
                };
                let calculator = admin.calculator(&mut store, Days::month(other), everything()).await?;
                calculator.store_month(&mut store, report).await.map_err(run_failed)?;
            }
            Ok(())
        }))
    }

    /// All of its messages that the caller may see, and its run.
    async fn mailing(&self, store: &mut BillingStore, name: &str) -> Result<(Messages, Option<Run>), Status> {
        let mailing = Mailing::parse(name.trim()).map_err(Message::invalid_argument)?;
        let Mailing::Run(run) = mailing else {
            let is_calculated =
                store.mailings().await.map_err(failed)?.get(&mailing).is_some_and(|row| row.is_calculated);
            let conditions = self.place_conditions("")?.filter(|_| is_calculated);
            let conditions =
                conditions.ok_or_else(|| coded!(error::MonthNotCalculated { month: mailing }).failed_precondition())?;
            return Ok((Messages { conditions, ..Messages::of(mailing) }, None));
        };
        Ok((Messages::of(mailing), Some(self.complete_run(store, run).await?)))
    }

    async fn letters(&self, store: &mut BillingStore, mailing: Mailing) -> Result<Letters, Status> {
        let mut letters = match mailing {
            Mailing::Month(month) => Letters::of_month(store, month).await.map_err(failed)?,
            Mailing::Run(run) => {
                let run = self.complete_run(store, run).await?;
                Letters::of_run(&self.delivery_plant(), store, &run).await.map_err(failed)?
            }
        };
        letters.area = self.area().cloned();
        Ok(letters)
    }

    /// Takes the addresses out of the messages to accounts that the caller may not see. A mail server's answer may quote one.
    async fn withhold_addresses(
        &self,
        store: &mut BillingStore,
        messages: &mut [api::MailMessage],
    ) -> Result<(), Status> {
        let numbers = messages.iter().map(|message| message.account.as_str()).filter(|_| self.area().is_some());
        let accounts = store.accounts(&Vec::from_iter(numbers)).await.map_err(failed)?;
        for message in messages {
            if accounts.get(&message.account).is_some_and(|account| self.reach(account) != Reach::Inside) {
                message.email.clear();
                message.answer.clear();
            }
        }
        Ok(())
    }

    /// Refuses a mailing about `period` if a restore may have lost that it was sent.
    fn refuse_lost_mail(&self, state: &State, period: Days) -> Result<(), Status> {
        let zone = self.zone();
        let Some(restore) = state.restores.hiding_mail(UnixMillis(zone.bounds(period.from).0)) else { return Ok(()) };
        Err(coded!(error::LaterMailMayExist { day: zone.day_of(restore.at) }).failed_precondition())
    }

    pub(super) async fn mail_messages(
        &self,
        request: api::ListMessagesRequest,
    ) -> Result<api::ListMessagesReply, Status> {
        let mut store = self.billing_store().await?;
        let (all, run) = self.mailing(&mut store, &request.mailing).await?;
        let counts = store.count_messages(&all).await.map_err(failed)?;
        let asked = Messages { states: states(&[request.state])?, search: request.search, ..all };
        let (mut messages, total) = store
            .find_messages(
                &asked,
                order(&request.sort, billing_store::MESSAGE_COLUMNS)?,
                page(request.offset, request.limit),
            )
            .await
            .map_err(failed)?;
        self.withhold_addresses(&mut store, &mut messages).await?;
        Ok(api::ListMessagesReply { messages, total, counts, corrected_by: run.map_or(0, |run| run.corrected_by) })
    }

    pub(super) async fn mail_preview(&self, request: api::MailingRequest) -> Result<api::MessagePreview, Status> {
        if request.account.trim().is_empty() {
            return Err(coded!(error::BillingFieldMissing { field: "account" }).invalid_argument());
        }
        let mut store = self.billing_store().await?;
        let asked = chosen(self.mailing(&mut store, &request.mailing).await?.0, &request, &[])?;
        let keys = store.message_keys(&asked).await.map_err(failed)?;
        let letters =
            self.letters(&mut store, asked.mailing).await?.with_keys(&mut store, &keys).await.map_err(failed)?;
        let letter = letters.first().ok_or_else(|| none_of(&asked))?;
        if letter.has_other_holder {
            return Err(coded!(error::AccountHasSeveralHolders { account: letter.account }).failed_precondition());
        }
        let account = store.account(&letter.account).await.map_err(failed)?.unwrap_or_default();
        let link = delivery::links::is_mailed(&self.config, &account, self.today())
            .then(|| delivery::links::url(&self.config, "…"));
        Ok(delivery::mail::preview(asked.mailing, letter, link.as_deref()))
    }

    pub(super) async fn queue_mailing(&self, request: api::MailingRequest) -> Result<api::SendMailingReply, Status> {
        self.require_whole_database()?;
        let mut store = self.billing_store().await?;
        let (all, run) = self.mailing(&mut store, &request.mailing).await?;
        if let Some(run) = run.as_ref().filter(|run| !run.is_in_force()) {
            return Err(coded!(error::RunNotMailable { run: run.id }).failed_precondition());
        }
        let asked = chosen(all, &request, &[MessageState::Unsent])?;
        if !asked.named.is_empty() && store.message_keys(&asked).await.map_err(failed)?.is_empty() {
            return Err(none_of(&asked));
        }
        let (mailing, state) = (asked.mailing, self.read().await?.state);
        let period = match mailing {
            Mailing::Month(month) => Some(Days::month(month)),
            Mailing::Run(_) => run.as_ref().map(|run| run.period),
        };
        period.filter(|_| !request.send_again).map_or(Ok(()), |period| self.refuse_lost_mail(&state, period))?;
        let (keys, _) = delivery::outbox::queue(&mut store, &state.inventory.mail, asked).await.map_err(failed)?;
        if let Some(run) = run {
            require_issuers(&mut store, &run, &keys).await?;
        }
        self.record_and_commit(&mut store, coded!(act::MailingSent { mailing, messages: keys.len() })).await?;
        Ok(api::SendMailingReply { queued: keys.len() as u64, is_on: state.inventory.mail.is_on })
    }

    pub(super) async fn start_printing(
        &self,
        request: api::MailingRequest,
    ) -> Result<ClientStream<api::ListPart>, Status> {
        self.require_whole_database()?;
        let (permit, mut store) = (self.export_permit()?, self.billing_store().await?);
        store.begin_export().await.map_err(failed)?;
        let asked = chosen(self.mailing(&mut store, &request.mailing).await?.0, &request, &UNDELIVERED)?;
        let keys = store.message_keys(&asked).await.map_err(failed)?;
        if keys.is_empty() {
            return Err(none_of(&asked));
        }
        let letters = self.letters(&mut store, asked.mailing).await?;
        // A message that is only named, and can still be mailed, is looked at.
        let mut states = if asked.states.is_empty() { UNDELIVERED.to_vec() } else { asked.states.clone() };
        states.retain(|state| ![MessageState::Sent, MessageState::Printed].contains(state));
        let posted = (!states.is_empty()).then_some(Messages { states, ..asked });
        let admin = self.clone();
        Ok(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            let _permit = permit;
            admin.send_letters(&mut store, PrintJob { letters, keys, format: Format::Pdf, posted }, &sender).await
        }))
    }
}

/// A bill has to say who it is from.
async fn require_issuers(store: &mut BillingStore, run: &Run, keys: &[String]) -> Result<(), Status> {
    let issuers = store.issuers().await.map_err(failed)?.at(Some(run.issued_at));
    if issuers.of(&billing::Place::default()).is_some() {
        return Ok(());
    }
    for keys in keys.chunks(PAGE_STATEMENTS) {
        let statements = store.statements_with_keys(run.id, keys).await.map_err(failed)?;
        if let Some(without) = statements.iter().find(|statement| issuers.of(&statement.place).is_none()) {
            return Err(coded!(error::IssuerNeeded { path: without.place.path() }).failed_precondition());
        }
    }
    Ok(())
}
