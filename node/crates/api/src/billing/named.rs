//! Whether an account, a run, an issuer or a tariff that a request names is within the caller's area.

use std::collections::BTreeMap;

use billing::{Account, HouseholdEntry, Reach};
use billing_store::BillingStore;
use message_codes::coded;
use message_codes::{Message, escaped};
use tonic::Status;

use super::shared::failed;
use crate::Admin;

impl Admin {
    pub(crate) fn reach(&self, account: &Account) -> Reach {
        self.area().map_or(Reach::Inside, |area| account.reach(area))
    }

    /// Those that the caller has, without their entries outside the area. One that the caller has only in part is an error.
    pub(super) async fn visible_accounts(
        &self,
        store: &mut BillingStore,
        numbers: &[&str],
    ) -> Result<BTreeMap<String, Account>, Status> {
        let mut accounts = store.accounts(numbers).await.map_err(failed)?;
        let Some(area) = self.area() else { return Ok(accounts) };
        if let Some(shared) = accounts.values().find(|account| account.reach(area) == Reach::Spanning) {
            return Err(coded!(error::AccountSpansAreas { account: shared.number, area }).permission_denied());
        }
        accounts.retain(|_, account| account.reach(area) == Reach::Inside);
        accounts.values_mut().for_each(|account| account.entered.retain(|home| home.is_selected_by(area)));
        Ok(accounts)
    }

    pub(super) async fn visible_account(&self, store: &mut BillingStore, number: &str) -> Result<Account, Status> {
        let account = self.visible_accounts(store, &[number.trim()]).await?.into_values().next();
        account.ok_or_else(|| coded!(error::AccountMissing { account: escaped(number) }).not_found())
    }

    /// The accounts that `entries` name, for [`Self::account_fault`]; none for a caller without an area.
    pub(super) async fn accounts_of_entries(
        &self,
        store: &mut BillingStore,
        entries: &[HouseholdEntry],
    ) -> Result<BTreeMap<String, Account>, Status> {
        let numbers = entries.iter().filter_map(|entry| entry.account.as_deref()).filter(|_| self.area().is_some());
        store.accounts(&Vec::from_iter(numbers)).await.map_err(failed)
    }

    /// Why the caller may not give a home to the account of `entry`. A number that is new is free, and so is one whose entries were all
    /// taken back and that has no address.
    pub(super) fn account_fault(
        &self,
        entry: &HouseholdEntry,
        accounts: &BTreeMap<String, Account>,
    ) -> Option<Message> {
        let area = self.area().filter(|_| !entry.cancels)?;
        let account = accounts.get(entry.account.as_deref()?)?;
        let is_free = account.residences.is_empty() && !account.contact.has_address();
        let is_allowed =
            is_free || account.reach(area) == Reach::Inside || account.homes().any(|home| *home == entry.place);
        (!is_allowed).then(|| coded!(error::AccountOutsideArea { account: account.number, area }))
    }

    /// In a transaction that no other change overtakes.
    pub(super) async fn check_accounts_of(
        &self,
        store: &mut BillingStore,
        entries: &[HouseholdEntry],
        act: &Message,
    ) -> Result<(), Status> {
        let accounts = self.accounts_of_entries(store, entries).await?;
        let Some(why) = entries.iter().find_map(|entry| self.account_fault(entry, &accounts)) else { return Ok(()) };
        self.cluster.refusals().note(&self.caller, act, &why);
        Err(why.permission_denied())
    }

    pub(crate) async fn check_account(&self, number: &str) -> Result<(), Status> {
        self.visible_account(&mut *self.billing_store().await?, number).await.map(drop)
    }

    pub(crate) async fn check_run(&self, run: u64) -> Result<(), Status> {
        self.visible_run(&mut *self.billing_store().await?, run).await.map(drop)
    }

    pub(crate) async fn check_issuer(&self, act: &Message, name: &str) -> Result<(), Status> {
        let issuers = self.billing_store().await?.issuers().await.map_err(failed)?.at(None).in_force;
        if issuers.iter().any(|issuer| issuer.message.name == name && !self.covers(&issuer.selector)) {
            return Err(self.outside_area(act, &format!("issuer {name}")));
        }
        Ok(())
    }

    /// A name belongs to others if all its tariffs do. Another one under it could take the first day that they need next.
    pub(crate) async fn check_tariff(&self, act: &Message, name: &str) -> Result<(), Status> {
        let tariffs = self.billing_store().await?.tariffs().await.map_err(failed)?.all;
        let mut named = tariffs.iter().filter(|tariff| tariff.message.name == name).peekable();
        if named.peek().is_some() && named.all(|tariff| self.excludes(&tariff.selector.places)) {
            return Err(self.outside_area(act, &format!("tariff {name}")));
        }
        Ok(())
    }
}
