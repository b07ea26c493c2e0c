//! Takes the changes that only the database knows into the journal. A cluster that was restored lacks those since its backup, and would
//! not miss them when the database goes back later.
//!
//! ```text
//!   the journal's last change
//!   ...                        unknown
//!   the database's last one    stands for all of these: it is named, and suspends the links
//!   one for each account       repeats its erasure, or the revocation of its links
//!   a skip                     numbers continue from the time of the restore, so no dump of another history has them
//! ```

use base::clock::cluster_now;
use billing_store::BillingStore;
use cluster::Cluster;
use plant_state::inventory::{InventoryChange, JournalEntry};
use plant_state::{Entry, State};
use reading_store::CLOCK_TOLERANCE_MS;

use super::JournalError;
use super::withdrawals::{kept_withdrawn, unknown_changes};

/// The accounts that changed last. Further ones would push older changes out of the journal.
const ACCOUNTS_MAX: usize = 5_000;
const REDECODES_NAMED: usize = 10;

/// Whether there is something to adopt from a database whose last change is `last`.
pub(crate) fn is_due(state: &State, last: u64) -> bool {
    let known = state.inventory.last_change;
    last > known || (last == known && known < first_number(state))
}

/// The lowest number for changes after the last restore.
fn first_number(state: &State) -> u64 {
    state.restores.last.map_or(0, |restore| restore.at.0)
}

/// Adopts what is due, in a transaction of its own.
pub async fn adopt(cluster: &Cluster, store: &mut BillingStore) -> Result<(), JournalError> {
    store.begin().await?;
    adopt_in_transaction(cluster, store).await?;
    Ok(store.commit().await?)
}

/// Adopts what is due in the open transaction. No other change commits until that ends.
pub async fn adopt_in_transaction(cluster: &Cluster, store: &mut BillingStore) -> Result<(), JournalError> {
    let last = store.lock_last_change().await?;
    if !is_due(&cluster.state().state, last) {
        return Ok(());
    }
    // A change is in the log before it commits, but this node may not have applied it yet.
    let state = cluster.read().await?.state;
    if !is_due(&state, last) {
        return Ok(());
    }
    let is_ahead = last > state.inventory.last_change;
    let mut texts = if is_ahead { later_changes(store, &state).await? } else { Vec::new() };
    texts.push(JournalEntry::SKIP.to_owned());
    let first = if is_ahead { last } else { last + 1 };
    let last_change = first_number(&state).max(first + texts.len() as u64 - 1);
    let entries = texts.into_iter().map(|what| JournalEntry::without_file(cluster_now(), what)).collect();
    let change = InventoryChange::Adopt { first, entries, last_change };
    cluster.propose(Entry::ChangeInventory { term: None, change }).await?;
    Ok(store.pass_changes(last, last_change).await?)
}

/// The texts for what the database has had since the journal's last change.
async fn later_changes(store: &mut BillingStore, state: &State) -> Result<Vec<String>, JournalError> {
    let since = state.inventory.journal.get_max().map_or(0, |(_, entry)| entry.at.0);
    let redecodes = reading_store::inventory::redecodes_since(&mut store.session, since, REDECODES_NAMED).await?;
    let accounts = store.contacts_with_withdrawals(since.saturating_sub(CLOCK_TOLERANCE_MS), ACCOUNTS_MAX).await?;
    let withdrawals = accounts.iter().map(|(account, contact)| kept_withdrawn(account, contact));
    Ok(std::iter::once(unknown_changes(since, &redecodes)).chain(withdrawals).collect())
}
