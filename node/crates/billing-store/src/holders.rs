//! The holders of accounts: their names in entries and statements, and the table `account_holder`.

use std::collections::{BTreeMap, BTreeSet};

use billing::{EntriesByHome, HolderChange, Holders, HouseholdEntry, Names, Place, RunState};
use mysql_async::Row;
use reading_store::meter_sets::list;
use sql::connection::{DatabaseError, OnDuplicate, Table, cell, only};
use sql::row;

use crate::accounts::ACCOUNTS_AT_ONCE;
use crate::cells::{key_list, places_for};
use crate::store::BillingStore;

const CONFIRMED: Table = Table { name: "account_holder", on_duplicate: OnDuplicate::Replace { key_columns: 1 } };
const HOLDER_MIGRATION: u32 = 38;
/// The accounts that can have several names: by their own entries, or by a name that was entered without an account.
const CANDIDATES: &str = "SELECT account FROM household_entry WHERE account <> '' AND name <> '' GROUP BY account HAVING COUNT(DISTINCT name) > 1 \
    UNION SELECT a.account FROM household_entry n STRAIGHT_JOIN household_entry a ON a.place_key = n.place_key \
    WHERE COALESCE(n.account, '') = '' AND n.name <> '' AND a.account <> '' ORDER BY 1";

impl BillingStore {
    /// Returns the holders of those of `numbers` that were ever entered for a household.
    pub async fn holders(&mut self, numbers: &[&str]) -> Result<BTreeMap<String, Holders>, DatabaseError> {
        let mut all = BTreeMap::new();
        for numbers in numbers.chunks(ACCOUNTS_AT_ONCE) {
            let homes = self.homes_of(numbers).await?;
            all.extend(self.holders_of_homes(homes).await?);
        }
        Ok(all)
    }

    /// Returns the accounts with several holders, in the order of their numbers.
    pub async fn accounts_with_several_holders(&mut self) -> Result<Vec<String>, DatabaseError> {
        let candidates: Vec<String> = self.select_if_there(CANDIDATES, Vec::new(), only).await?;
        let mut found = Vec::new();
        for numbers in candidates.chunks(ACCOUNTS_AT_ONCE) {
            let holders = self.holders(&Vec::from_iter(numbers.iter().map(String::as_str))).await?;
            found.extend(holders.into_values().filter(|it| !it.several().is_empty()).map(|it| it.account));
        }
        Ok(found)
    }

    /// Returns the accounts whose holders `entries` would change, each as it would be then.
    pub async fn holder_changes(
        &mut self,
        entries: &[HouseholdEntry],
    ) -> Result<Vec<(Holders, HolderChange)>, DatabaseError> {
        let concerns_holder =
            |entry: &&HouseholdEntry| entry.account.is_some() || entry.name.is_some() || entry.cancels;
        let new = billing::entries_by_home(entries.iter().filter(concerns_holder).cloned());
        let stored = self.entries_of_homes(new.keys().collect()).await?;
        let mut touched = BTreeMap::<&str, BTreeSet<Place>>::new();
        for (place, entries) in stored.iter().chain(&new) {
            for account in billing::named_accounts(entries) {
                touched.entry(account).or_default().insert(place.clone());
            }
        }
        let mut changes = Vec::new();
        for numbers in Vec::from_iter(touched.keys().copied()).chunks(ACCOUNTS_AT_ONCE) {
            let mut homes = self.homes_of(numbers).await?;
            let entered = BTreeSet::from_iter(homes.keys().cloned());
            for number in numbers {
                homes.entry((*number).to_owned()).or_default().extend(touched.remove(number).unwrap_or_default());
            }
            for holders in self.holders_of_homes(homes).await?.into_values() {
                match holders.change(&new) {
                    HolderChange::None => {}
                    HolderChange::Reused if !entered.contains(&holders.account) => {}
                    change => changes.push((holders.after(&new), change)),
                }
            }
        }
        Ok(changes)
    }

    /// Notes that `names` are those of one holder. Before its migration nothing is noted, and the account is reported afterwards.
    pub async fn confirm_holder(&mut self, account: &str, names: &Names) -> Result<(), DatabaseError> {
        if !self.has_migration(HOLDER_MIGRATION).await? {
            return Ok(());
        }
        let changed_at = self.keep_new(CONFIRMED.name, "changed_at").await?;
        let names = Vec::from_iter(names.iter()).join("\n");
        CONFIRMED.insert(&mut self.session, vec![row! { account, names, changed_at }]).await
    }

    /// Whether the contact of an account has changed since one of `names` was first entered for its homes.
    pub async fn has_contact_since(&mut self, holders: &Holders, names: &Names) -> Result<bool, DatabaseError> {
        let homes = key_list(holders.entries.keys().map(Place::key));
        let (places, mut values) = places_for(&Vec::from_iter(names.iter()));
        let sql = format!(
            "SELECT 1 FROM account_contact WHERE changed_at >= \
             (SELECT MIN(entered_at) FROM household_entry WHERE place_key IN ({homes}) AND name IN ({places})) AND account = ?"
        );
        values.push(holders.account.as_str().into());
        Ok(self.number(&sql, values).await? == 1)
    }

    async fn entries_of_homes(&mut self, homes: BTreeSet<&Place>) -> Result<EntriesByHome, DatabaseError> {
        let mut entries = Vec::new();
        for keys in Vec::from_iter(homes.into_iter().map(Place::key)).chunks(ACCOUNTS_AT_ONCE) {
            entries.extend(self.household_entries("by_place", "place_key", keys).await?);
        }
        Ok(billing::entries_by_home(entries))
    }

    /// Returns the holders of accounts, each of which is given with its homes.
    async fn holders_of_homes(
        &mut self,
        homes: BTreeMap<String, BTreeSet<Place>>,
    ) -> Result<BTreeMap<String, Holders>, DatabaseError> {
        let numbers = Vec::from_iter(homes.keys().map(String::as_str));
        let stored = self.entries_of_homes(homes.values().flatten().collect()).await?;
        let mut contacts = self.contacts(&numbers).await?;
        let mut confirmed = self.confirmed_names(&numbers).await?;
        let mut all = BTreeMap::new();
        for (account, places) in &homes {
            let with_entries = |place: &Place| (place.clone(), stored.get(place).cloned().unwrap_or_default());
            let holders = Holders {
                account: account.clone(),
                entries: places.iter().map(with_entries).collect(),
                confirmed: confirmed.remove(account).unwrap_or_default(),
                contact: contacts.remove(account).unwrap_or_default(),
                ..Holders::default()
            };
            all.insert(account.clone(), holders);
        }
        self.add_billed_names(&mut all).await?;
        Ok(all)
    }

    async fn confirmed_names(&mut self, numbers: &[&str]) -> Result<BTreeMap<String, Names>, DatabaseError> {
        let (places, values) = places_for(numbers);
        let sql = format!("SELECT account, names FROM account_holder WHERE account IN ({places})");
        let read = |row: &Row| Some((cell(row, "account")?, cell::<String>(row, "names")?.lines().collect()));
        Ok(self.select_if_there(&sql, values, read).await?.into_iter().collect())
    }

    async fn add_billed_names(&mut self, all: &mut BTreeMap<String, Holders>) -> Result<(), DatabaseError> {
        let mut runs = self.runs().await?;
        runs.retain(|run| run.state == RunState::Issued);
        if runs.is_empty() {
            return Ok(());
        }
        let issued = list(&Vec::from_iter(runs.iter().map(|run| run.id)));
        let in_force = list(&Vec::from_iter(runs.iter().filter(|run| run.is_in_force()).map(|run| run.id)));
        let keys = all.values().flat_map(|it| it.entries.keys().map(|home| home.statement_key(&it.account)));
        for keys in Vec::from_iter(keys).chunks(ACCOUNTS_AT_ONCE) {
            let (places, values) = places_for(keys);
            let sql = format!(
                "SELECT DISTINCT account, IF(days > 0 AND run_id IN ({in_force}), name, '') AS holder \
                 FROM billing_statement FORCE INDEX (by_key) WHERE run_id IN ({issued}) AND statement_key IN ({places})"
            );
            let read = |row: &Row| cell::<String>(row, "account").zip(cell::<String>(row, "holder"));
            for (account, name) in self.select(&sql, values, read).await? {
                let Some(holders) = all.get_mut(&account) else { continue };
                holders.was_billed = true;
                holders.billed.add(&name);
            }
        }
        Ok(())
    }
}
