//! Ends the transaction of a change. What has to last is first kept outside the database.

use base::clock::cluster_now;
use billing::Run;
use billing_store::BillingStore;
use control::journal::{self, JournalError, JournalFiles, copy_to_another_node};
use message_codes::coded;
use message_codes::{Message, act};
use plant_state::inventory::{InventoryChange, IssuedRun, JournalEntry};
use plant_state::numbering::run_delay;
use plant_state::{Entry, Reply};
use reading_store::dump::DumpError;
use tonic::Status;

use super::shared::failed;
use crate::Admin;
use crate::errors::{cluster_error, unexpected_reply};

/// Of the text by which the inventory names a change.
const WHAT_CHARACTERS: usize = 200;

impl Admin {
    /// Returns a number that no run has had.
    pub(super) async fn number_run(&self, store: &mut BillingStore) -> Result<u64, Status> {
        let change = InventoryChange::NumberRun { above: store.last_run().await.map_err(failed)? };
        let number = match self.propose(Entry::ChangeInventory { term: None, change }).await? {
            Reply::Applied(number) => u64::from(number),
            other => return Err(unexpected_reply(&other)),
        };
        tokio::time::sleep(run_delay(number, cluster_now())).await;
        Ok(number)
    }

    /// Ends the transaction in which `act` was done.
    pub(crate) async fn record_and_commit(&self, store: &mut BillingStore, act: Message) -> Result<(), Status> {
        self.commit(store, act, None).await
    }

    /// The same, where `act` may have issued a run.
    pub(super) async fn commit(
        &self,
        store: &mut BillingStore,
        act: Message,
        issued: Option<&Run>,
    ) -> Result<(), Status> {
        let journal_entry = self.prepare_commit(store, &act, issued).await?;
        self.finish_commit(store, act, journal_entry).await
    }

    /// The steps of a commit that may fail and leave nothing changed. Returns the entry for the journal, if that keeps the change.
    pub(super) async fn prepare_commit(
        &self,
        store: &mut BillingStore,
        act: &Message,
        issued: Option<&Run>,
    ) -> Result<Option<Entry>, Status> {
        let Some(change) = self.journal_change(store, act, issued).await? else { return Ok(None) };
        let entry = Box::new(Entry::ChangeInventory { term: None, change });
        Ok(Some(Entry::Recorded { at: cluster_now(), act: self.act(act.clone()), entry }))
    }

    /// Keeps what the open transaction has written in the journal's files. Returns the change of the inventory that names it.
    pub(super) async fn journal_change(
        &self,
        store: &mut BillingStore,
        act: &Message,
        issued: Option<&Run>,
    ) -> Result<Option<InventoryChange>, Status> {
        let is_kept = !plant_state::planted::Bug::JournalSkipped.is_planted();
        let change = if is_kept { store.change().await.map_err(not_kept)? } else { None };
        let Some(change) = change else { return Ok(None) };
        self.journal_entry(store, change, act, issued).await.map(Some)
    }

    /// Once the log has `journal_entry`, the change takes effect, whatever becomes of its transaction.
    pub(super) async fn finish_commit(
        &self,
        store: &mut BillingStore,
        act: Message,
        journal_entry: Option<Entry>,
    ) -> Result<(), Status> {
        match journal_entry {
            Some(entry) => self.propose(entry).await.map(drop)?,
            None => self.record(act.clone(), None).await?,
        }
        let Err(error) = store.commit().await else { return Ok(()) };
        let unknown = coded!(error::OutcomeUnknown { error });
        self.record(act, Some(unknown.clone())).await?;
        Err(unknown.status(tonic::Code::Unknown))
    }

    /// Has `act`, whose rows the journal does not keep, named by a restore that takes it back.
    pub(crate) async fn note_in_journal(&self, act: &Message) -> Result<(), Status> {
        let what = act.text.chars().take(WHAT_CHARACTERS).collect();
        journal::note(&self.cluster, &mut *self.billing_store().await?, what).await.map_err(journal_failed)
    }

    /// Takes the changes that only the database knows into the journal.
    pub(crate) async fn adopt_changes(&self) -> Result<(), Status> {
        if self.config.mysql.endpoints.is_empty() {
            return Ok(());
        }
        journal::adopt(&self.cluster, &mut *self.store().await?).await.map_err(journal_failed)
    }

    /// Writes the file of `change`, and numbers it.
    async fn journal_entry(
        &self,
        store: &mut BillingStore,
        change: Vec<u8>,
        act: &Message,
        issued: Option<&Run>,
    ) -> Result<InventoryChange, Status> {
        let file = self.write_on_two_nodes(change).await?;
        let at = cluster_now();
        let node = self.cluster.node();
        let what = without_name(act).chars().take(WHAT_CHARACTERS).collect();
        let entry = JournalEntry { at, node, file, what, run: issued.map_or(0, |run| run.id), is_lost: false };
        let run = issued.map(|run| {
            let (from, to) = (run.period.from.to_string(), run.period.to.to_string());
            IssuedRun { from, to, rows: run.totals.rows, statements: run.totals.statements, is_lost: false }
        });
        journal::adopt_in_transaction(&self.cluster, store).await.map_err(journal_failed)?;
        Ok(InventoryChange::Journal { number: store.number_change().await.map_err(failed)?, entry, run })
    }

    /// Writes the file of `change` here and on another node, and returns its name.
    async fn write_on_two_nodes(&self, change: Vec<u8>) -> Result<u64, Status> {
        let length = change.len();
        let file = JournalFiles::of(&self.config).add(change).await;
        let file = file.map_err(|error| coded!(error::JournalNotWritten { error }).failed_precondition())?;
        let copied = copy_to_another_node(&self.cluster, file, length).await;
        copied.map(|()| file).map_err(|error| coded!(error::JournalNotCopied { error: error.message() }).unavailable())
    }
}

/// The inventory is in every backup, where no erasure reaches.
fn without_name(act: &Message) -> &str {
    let values = act.parameter("values").filter(|_| act.code == act::HouseholdSet::CODE).unwrap_or_default();
    let from_name = values.find("name=").and_then(|at| values.get(at..)).unwrap_or_default();
    act.text.strip_suffix(from_name).unwrap_or(&act.text).trim_end_matches(", ")
}

fn journal_failed(error: JournalError) -> Status {
    match error {
        JournalError::Database(error) => failed(error),
        JournalError::Cluster(error) => cluster_error(error),
    }
}

fn not_kept(error: DumpError) -> Status {
    match error {
        DumpError::Database(error) => failed(error),
        error => coded!(error::JournalNotWritten { error }).failed_precondition(),
    }
}
