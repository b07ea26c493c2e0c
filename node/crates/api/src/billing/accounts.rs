//! The contacts, links and advances of accounts. A user with an area has the accounts whose homes are all within it.

use std::cmp::Reverse;

use api_messages::admin as api;
use base::spelling::Spellings;
use billing::{Account, Advance, Contact, Holders, Place, Reach, Run, RunState};
use billing_store::BillingStore;
use message_codes::Message;
use message_codes::coded;
use plant_state::level::FeatureLevel;
use reading_store::Page;
use tonic::Status;

use super::replacements;
use super::shared::{PAGE_MAX, Store, failed, page};
use crate::Admin;
use crate::sorting::order;

async fn holders_of(store: &mut BillingStore, account: &Account) -> Result<Holders, Status> {
    Ok(store.holders(&[&account.number]).await.map_err(failed)?.remove(&account.number).unwrap_or_default())
}

/// Gives those of `accounts` their names that have several holders. One of which only the number is shown gets none.
async fn add_holders(store: &mut BillingStore, accounts: &mut [api::Account]) -> Result<(), Status> {
    let numbers = Vec::from_iter(accounts.iter().filter(|it| !it.homes.is_empty()).map(|it| it.account.as_str()));
    let holders = store.holders(&numbers).await.map_err(failed)?;
    for account in accounts {
        let names = holders.get(&account.account).map(Holders::several).unwrap_or_default();
        account.holders = names.iter().map(str::to_owned).collect();
    }
    Ok(())
}

impl Admin {
    pub(super) async fn account_history(&self, request: api::AccountRequest) -> Result<api::AccountHistory, Status> {
        let mut store = self.billing_store().await?;
        let account = self.visible_account(&mut store, &request.account).await?;
        let keys = Vec::from_iter(account.entered.iter().map(|home| home.statement_key(&account.number)));
        let statements = self.statements_with_keys(&mut store, &keys).await?;
        let households = store.households_at(&Vec::from_iter(account.homes().map(Place::key))).await.map_err(failed)?;
        let advances = store.advances_of_statements(&keys, PAGE_MAX).await.map_err(failed)?;
        let mut shown = [account.message(self.today())];
        add_holders(&mut store, &mut shown).await?;
        Ok(api::AccountHistory {
            account: shown.into_iter().next(),
            households: households.iter().map(|(place, household)| household.message(place)).collect(),
            statements,
            advances: advances.iter().map(Advance::message).collect(),
        })
    }

    /// Returns the statements with these keys in the issued runs and drafts that the caller sees, the newest period first.
    pub(crate) async fn statements_with_keys(
        &self,
        store: &mut BillingStore,
        keys: &[String],
    ) -> Result<Vec<api::StatementOfRun>, Status> {
        let mut runs = store.runs().await.map_err(failed)?;
        runs.retain(|run| matches!(run.state, RunState::Draft | RunState::Issued) && self.covers(&run.selector()));
        runs.sort_by_key(|run| Reverse((run.period.to, run.id)));
        let ids = Vec::from_iter(runs.iter().map(|run| run.id));
        let found = store.statements_in_runs(&ids, keys).await.map_err(failed)?;
        let of_run = |run: &Run| {
            let statements =
                found.iter().filter(|(id, _)| *id == run.id).map(|(_, statement)| Some(statement.message()));
            let run = Some(api::Run { totals: None, ..run.clone().into() });
            Vec::from_iter(statements.map(|statement| api::StatementOfRun { run: run.clone(), statement }))
        };
        Ok(runs.iter().flat_map(of_run).collect())
    }

    /// Begins a transaction.
    async fn account_to_change(&self, number: &str) -> Result<(Store, Account), Status> {
        let mut store = self.billing_store().await?;
        store.begin_change().await.map_err(failed)?;
        let account = self.visible_account(&mut store, number).await?;
        Ok((store, account))
    }

    async fn enter_contact(
        &self,
        mut store: Store,
        account: Account,
        contact: Contact,
        act: Message,
    ) -> Result<api::Account, Status> {
        store.set_contacts(&[(&account.number, contact.clone())]).await.map_err(failed)?;
        self.record_and_commit(&mut store, act).await?;
        Ok(Account { contact, ..account }.message(self.today()))
    }

    /// The audit log gets no address: it would outlast an erasure.
    pub(super) async fn change_account(&self, request: api::SetAccountRequest) -> Result<api::Account, Status> {
        let fields = [("address", &request.address), ("email", &request.email), ("language", &request.language)];
        let given = fields.into_iter().filter(|(_, value)| value.is_some()).map(|(name, _)| name);
        let fields = Vec::from_iter(given.chain(request.same_person.then_some("same person"))).join(", ");
        if fields.is_empty() {
            return Err(coded!(error::BillingFieldMissing { field: "address, email or language" }).invalid_argument());
        }
        if request.same_person
            && let Some(fault) = self.level_fault(FeatureLevel::V9, "confirming the holder of an account")
        {
            return Err(fault.failed_precondition());
        }
        let (mut store, account) = self.account_to_change(&request.account).await?;
        self.check_etag("account", &account.number, Some(account.contact.etag()))?;
        if request.same_person {
            let names = holders_of(&mut store, &account).await?.known_names();
            store.confirm_holder(&account.number, &names).await.map_err(failed)?;
        }
        let contact = account.contact.changed(&request).map_err(Message::invalid_argument)?;
        let act = coded!(act::AccountSet { account: account.number, fields });
        self.enter_contact(store, account, contact, act).await
    }

    pub(super) async fn drop_links(&self, request: api::AccountRequest) -> Result<api::Account, Status> {
        let (store, account) = self.account_to_change(&request.account).await?;
        let (contact, act) =
            (account.contact.with_links_revoked(), coded!(act::ResidentLinksRevoked { account: account.number }));
        self.enter_contact(store, account, contact, act).await
    }

    pub(super) async fn add_link(&self, request: api::AccountRequest) -> Result<api::ResidentLink, Status> {
        let (mut store, account) = self.account_to_change(&request.account).await?;
        if account.homes_on(self.today()).next().is_none() {
            return Err(coded!(error::AccountHasLeft { account: account.number }).failed_precondition());
        }
        if !holders_of(&mut store, &account).await?.several().is_empty() {
            return Err(coded!(error::AccountHasSeveralHolders { account: account.number }).failed_precondition());
        }
        let link = delivery::links::create(&mut store, &self.delivery_plant(), &account).await.map_err(failed)?;
        self.record_and_commit(&mut store, coded!(act::ResidentLinkCreated { account: account.number })).await?;
        Ok(link)
    }

    pub(super) async fn erase(&self, request: api::AccountRequest) -> Result<api::Account, Status> {
        let (mut store, account) = self.account_to_change(&request.account).await?;
        if let Some(home) = account.home_from(self.today()) {
            return Err(
                coded!(error::AccountHasHome { account: account.number, path: home.path() }).failed_precondition()
            );
        }
        // With the entries outside the area that were taken back: they have the name, too.
        let whole = store.account(&account.number).await.map_err(failed)?.unwrap_or_default();
        store.erase(&whole).await.map_err(failed)?;
        self.record_and_commit(&mut store, coded!(act::AccountErased { account: account.number })).await?;
        Ok(api::Account {
            name: String::new(),
            ..Account { contact: account.contact.erased(), ..account }.message(self.today())
        })
    }

    /// Lists the accounts with several holders that are within the caller's area.
    async fn accounts_with_several_holders(&self, page: Page) -> Result<api::ListAccountsReply, Status> {
        let mut store = self.billing_store().await?;
        let numbers = store.accounts_with_several_holders().await.map_err(failed)?;
        let mut all = store.accounts(&Vec::from_iter(numbers.iter().map(String::as_str))).await.map_err(failed)?;
        all.retain(|_, account| self.reach(account) == Reach::Inside);
        let listed = all.values().skip(page.offset as usize).take(page.limit as usize);
        let mut accounts = Vec::from_iter(listed.map(|account| account.message(self.today())));
        add_holders(&mut store, &mut accounts).await?;
        Ok(api::ListAccountsReply { accounts, total: all.len() as u64 })
    }

    pub(super) async fn accounts(&self, request: api::ListAccountsRequest) -> Result<api::ListAccountsReply, Status> {
        if request.several_holders {
            return self.accounts_with_several_holders(page(request.offset, request.limit)).await;
        }
        let Some(conditions) = self.place_conditions("")? else { return Ok(Default::default()) };
        let mut store = self.billing_store().await?;
        let found = store
            .find_accounts(
                &conditions,
                &request.search,
                (order(&request.sort, billing_store::ACCOUNT_COLUMNS)?, page(request.offset, request.limit)),
            )
            .await;
        let (numbers, total) = found.map_err(failed)?;
        let mut stored = store.accounts(&Vec::from_iter(numbers.iter().map(String::as_str))).await.map_err(failed)?;
        let search = Spellings::of(request.search.trim());
        let is_found_in = |text: &str| !search.text().is_empty() && search.is_in(&text.to_lowercase());
        // Of one that has a home outside the area, the number alone. A search does not tell its e-mail address either.
        let shown = |number: &String| {
            let account = stored.remove(number)?;
            if self.reach(&account) == Reach::Inside {
                return Some(account.message(self.today()));
            }
            let is_found_by_email = is_found_in(&account.contact.email) && !is_found_in(number);
            (!is_found_by_email).then(|| api::Account { account: account.number, ..Default::default() })
        };
        let mut accounts: Vec<api::Account> = numbers.iter().filter_map(shown).collect();
        add_holders(&mut store, &mut accounts).await?;
        let total = total.saturating_sub((numbers.len() - accounts.len()) as u64);
        Ok(api::ListAccountsReply { accounts, total })
    }

    pub(super) async fn add_advance(&self, request: api::Advance) -> Result<api::Advance, Status> {
        let (mut store, account) = self.account_to_change(&request.account).await?;
        let advances = Advance::parse_series(&request, &account).map_err(Message::invalid_argument)?;
        if let Some(first) = advances.first() {
            let stored = store.advances_of_statements(&[first.statement_key()], u32::MAX).await.map_err(failed)?;
            let same_day = stored.iter().find(|advance| advance.day == first.day);
            self.check_etag("advance of account", &account.number, same_day.map(Advance::etag))?;
        }
        let changes = replacements::changes(replacements::of_advances(&mut store, &advances).await?);
        store.add_advances(&advances, &self.author()).await.map_err(failed)?;
        let first = api::Advance {
            months: request.months,
            changes,
            ..advances.first().map(Advance::message).unwrap_or_default()
        };
        let api::Advance { account, path, day, currency, amount, months, .. } = &first;
        let act = match months {
            0 | 1 => coded!(act::AdvanceSet { account, path, day, amount, currency }),
            _ => coded!(act::AdvancesSet { account, path, day, amount, currency, months }),
        };
        self.record_and_commit(&mut store, act).await?;
        Ok(first)
    }

    pub(super) async fn advances(&self, request: api::ListAdvancesRequest) -> Result<api::ListAdvancesReply, Status> {
        let Some(conditions) = self.place_conditions("")? else { return Ok(Default::default()) };
        let mut store = self.billing_store().await?;
        let found = store
            .find_advances(
                &conditions,
                &request.search,
                order(&request.sort, billing_store::ADVANCE_COLUMNS)?,
                page(request.offset, request.limit),
            )
            .await;
        let (advances, total) = found.map_err(failed)?;
        Ok(api::ListAdvancesReply { advances: advances.iter().map(Advance::message).collect(), total })
    }
}
