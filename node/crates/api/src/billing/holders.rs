//! Stores the entries of households. Every way of entering one ends here, so that no account gets a second holder unnoticed.

use std::collections::BTreeMap;

use billing::{HolderChange, HolderConflict, Holders, HouseholdEntry, Names, Place};
use billing_store::BillingStore;
use jiff::civil::Date;
use message_codes::Message;
use tonic::Status;

use super::shared::failed;
use crate::Admin;

/// The accounts of which the caller says that their holders are one person.
#[derive(Debug, Clone, Copy)]
pub(super) enum SamePerson<'a> {
    All,
    Of(&'a [String]),
}

impl SamePerson<'_> {
    fn covers(self, account: &str) -> bool {
        match self {
            Self::All => true,
            Self::Of(accounts) => accounts.iter().any(|named| named.trim() == account),
        }
    }
}

impl Admin {
    /// Adds `entries` unless an account forbids that. The caller has begun the transaction with [`BillingStore::begin_change`].
    pub(super) async fn enter_households(
        &self,
        store: &mut BillingStore,
        entries: &[HouseholdEntry],
        same_person: SamePerson<'_>,
        act: &Message,
    ) -> Result<(), Status> {
        self.check_accounts_of(store, entries, act).await?;
        for (holders, change) in store.holder_changes(entries).await.map_err(failed)? {
            match change {
                HolderChange::Conflict(conflict) if !same_person.covers(&holders.account) => {
                    return Err(self.conflict_message(&holders, *conflict).failed_precondition());
                }
                change => follow_change(store, &holders, change, same_person).await.map_err(failed)?,
            }
        }
        store.add_household_entries(entries, &self.author()).await.map_err(failed)
    }

    /// Returns why [`Self::enter_households`] would refuse `entries`, each with the position of the entry that causes it.
    pub(super) async fn holder_faults(
        &self,
        store: &mut BillingStore,
        entries: &[HouseholdEntry],
        same_person: SamePerson<'_>,
    ) -> Result<Vec<(usize, Message)>, Status> {
        let changes = store.holder_changes(entries).await.map_err(failed)?;
        let positions = Positions::from_iter(entries.iter().map(|entry| (&entry.place, entry.from)).zip(0..));
        let mut faults = Vec::new();
        for (holders, change) in changes {
            let HolderChange::Conflict(conflict) = change else { continue };
            if !same_person.covers(&holders.account) {
                faults.push((cause(&positions, &conflict), self.conflict_message(&holders, *conflict)));
            }
        }
        Ok(faults)
    }

    /// Words `conflict`, without the names of an account that was entered outside the caller's area.
    fn conflict_message(&self, holders: &Holders, mut conflict: HolderConflict) -> Message {
        if !holders.entries.keys().all(|home| self.has_place(home)) {
            conflict.others = Names::default();
        }
        conflict.message()
    }
}

/// The positions of entries, by their homes and days.
type Positions<'a> = BTreeMap<(&'a Place, Option<Date>), usize>;

/// Returns the position of the entry that causes `conflict`: that of its tenancy, or else an earlier one of its home.
fn cause(positions: &Positions<'_>, conflict: &HolderConflict) -> usize {
    let of_home = (&conflict.place, None)..=(&conflict.place, conflict.from);
    positions.range(of_home).next_back().map_or(0, |(_, position)| *position)
}

/// Stores what follows from an accepted `change` for the names, addresses and links of an account.
async fn follow_change(
    store: &mut BillingStore,
    holders: &Holders,
    change: HolderChange,
    same_person: SamePerson<'_>,
) -> Result<(), reading_store::DatabaseError> {
    let Holders { account, contact, .. } = holders;
    match change {
        HolderChange::None => Ok(()),
        HolderChange::Conflict(conflict) => {
            let known = holders.known_names();
            let names = known.iter().chain(conflict.others.iter()).collect();
            store.confirm_holder(account, &names).await
        }
        HolderChange::Reused if same_person.covers(account) => Ok(()),
        HolderChange::Reused => {
            store.confirm_holder(account, &Names::default()).await?;
            store.set_contacts(&[(account, contact.cleared())]).await
        }
        HolderChange::Parted(lost) => {
            // Addresses that are older than the holder who leaves are those of the one who stays.
            let may_be_leavers = store.has_contact_since(holders, &lost).await?;
            let contact = if may_be_leavers { contact.cleared() } else { contact.with_links_revoked() };
            store.set_contacts(&[(account, contact)]).await
        }
    }
}
