//! Writes the changes that the database lacks into it again. Any node that has the next file may do so: the number of the last change
//! in the database lets only one succeed.

use std::time::Duration;

use base::clock::cluster_now;
use base::config::Config;
use billing_store::BillingStore;
use cluster::Cluster;
use plant_state::inventory::{InventoryChange, JournalEntry};
use plant_state::{Entry, State};
use reading_store::dump::DumpError;
use reading_store::{DatabaseError, SessionPurpose};
use tokio::time::sleep;

use super::files::JournalFiles;
use super::withdrawals::Withdrawal;
use super::{copies, is_awaited};

/// While another node has the next change.
const LOOK_EVERY: Duration = Duration::from_millis(200);

/// A change that the database lacks.
struct Step<'a> {
    /// The last change that the database has.
    last: u64,
    number: u64,
    entry: &'a JournalEntry,
}

pub(super) async fn run(cluster: &Cluster, config: &Config, files: &JournalFiles) -> anyhow::Result<()> {
    let mut store = BillingStore::from(reading_store::connect(&config.mysql, SessionPurpose::Write).await?);
    let mut put = Vec::new();
    while let state = cluster.state().state
        && is_awaited(&state)
    {
        store.require_checkpoint(state.database.checkpoint.number).await?;
        let last = store.last_change(0).await?;
        let next = next_step(&state, last, &put);
        let Some(step) = next.filter(|step| files.has(step.entry.file) || searches(cluster, &state, step.entry)) else {
            sleep(LOOK_EVERY).await;
            continue;
        };
        let change = match files.read(step.entry.file).await? {
            Some(change) => Some(change),
            None => copies::fetch(cluster, step.entry).await.map_err(|error| anyhow::anyhow!("{}", error.message()))?,
        };
        let written = match change {
            Some(change) => Some(store.put_back((last, step.number.max(last)), step.entry.run, &change).await),
            None => None,
        };
        match written {
            Some(Ok(())) => tracing::info!(what = step.entry.what, "a change is back in the database"),
            None => do_without_file(cluster, &mut store, &step).await?,
            Some(Err(DumpError::Database(error @ DatabaseError::BadRow(_)))) => {
                tracing::warn!(what = step.entry.what, %error, "the database refuses the rows of a change");
                // The old connection has its transaction open.
                store = reading_store::connect(&config.mysql, SessionPurpose::Write).await?.into();
                do_without_file(cluster, &mut store, &step).await?;
            }
            Some(Err(error)) => return Err(error.into()),
        }
        put.push(step.number);
    }
    Ok(())
}

/// A run may also be missing from a database that has all changes. This node has `put` some back already.
fn next_step<'a>(state: &'a State, last: u64, put: &[u64]) -> Option<Step<'a>> {
    let inventory = &state.inventory;
    let of_missing_run = || {
        let is_missing = |run: u64| run != 0 && inventory.missing.iter().any(|missing| missing.run == run);
        let mut entries = inventory.journal.iter().map(|(number, entry)| (*number, entry));
        entries.find(|(number, entry)| is_missing(entry.run) && !entry.is_lost && !put.contains(number))
    };
    inventory.next_change(last).or_else(of_missing_run).map(|(number, entry)| Step { last, number, entry })
}

/// Whether this node has to find the file, or find that it is gone: the node that wrote it does, and after its removal the leader.
fn searches(cluster: &Cluster, state: &State, entry: &JournalEntry) -> bool {
    let is_member = state.membership.members.contains_key(&entry.node);
    let searcher = if is_member { Some(entry.node) } else { cluster.present_leader() };
    searcher == Some(cluster.node())
}

/// What the change took away is taken away again, before anything else of it counts as lost.
async fn do_without_file(cluster: &Cluster, store: &mut BillingStore, step: &Step<'_>) -> anyhow::Result<()> {
    let propose = |change: InventoryChange| cluster.propose(Entry::ChangeInventory { term: None, change });
    let what = &step.entry.what;
    if step.entry.is_skip() {
        return Ok(store.pass_changes(step.last, step.number).await?);
    }
    let withdrawal = Withdrawal::of(what).filter(|_| step.number > step.last);
    if let Some(Withdrawal::OfAccount(account, action)) = &withdrawal {
        let reached = if action.is_whole_change() { step.number } else { step.last };
        store.begin_change().await?;
        if store.last_change(0).await? != step.last {
            return Ok(store.commit().await?);
        }
        action.repeat(store, account).await?;
        store.pass_changes(step.last, reached).await?;
        store.commit().await?;
        if action.is_whole_change() {
            tracing::info!(what, "a change is repeated without its file");
            return Ok(());
        }
    }
    if withdrawal == Some(Withdrawal::AnyLink) {
        propose(InventoryChange::SuspendLinks { at: cluster_now() }).await?;
    }
    tracing::warn!(what, "a change cannot be put back");
    propose(InventoryChange::Lost { number: step.number }).await?;
    Ok(())
}
