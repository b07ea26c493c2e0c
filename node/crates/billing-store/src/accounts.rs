//! Accounts: their homes from `household_entry`, and the tables `account_contact` and `resident_link`.

use std::collections::{BTreeMap, BTreeSet};

use base::clock::cluster_now;
use billing::{Account, Contact, Place};
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, OnDuplicate, Table, cell, only};
use sql::row;

use super::entry_groups::{EntryGroups, newest};
use super::households::{path, place};
use crate::cells::{containing, places_for};
use crate::store::BillingStore;
use reading_store::MeterCondition;
use reading_store::Page;
use reading_store::{Columns, Order};

const CONTACTS: Table = Table { name: "account_contact", on_duplicate: OnDuplicate::Replace { key_columns: 1 } };
const LINKS: Table = Table { name: "resident_link", on_duplicate: OnDuplicate::Keep };
/// Accounts that one query names.
pub(super) const ACCOUNTS_AT_ONCE: usize = 1_000;
const KEY: &str = "m.account";
const CONTACTS_JOINED: &str = "LEFT JOIN account_contact c ON c.account = m.account";
/// Each with the table that it needs.
pub const ACCOUNT_COLUMNS: &Columns<(&str, &str)> = &[
    ("account", (KEY, "")),
    ("name", (concat!("NULLIF(LOWER(", newest!("name"), "), '')"), "")),
    ("place", ("MIN(m.sort_key)", "")),
    ("email", ("NULLIF(LOWER(MIN(c.email)), '')", CONTACTS_JOINED)),
    ("address", ("NULLIF(LOWER(MIN(LEFT(c.address, 100))), '')", CONTACTS_JOINED)),
];

impl BillingStore {
    /// Of those that have one.
    pub async fn contacts(&mut self, accounts: &[&str]) -> Result<BTreeMap<String, Contact>, DatabaseError> {
        let read = |row: &Row| {
            let contact = Contact {
                address: cell(row, "address")?,
                email: cell(row, "email")?,
                language: cell(row, "language")?,
                is_erased: cell(row, "is_erased")?,
                link_generation: cell(row, "link_generation")?,
            };
            Some((cell::<String>(row, "account")?, contact))
        };
        let mut contacts = BTreeMap::new();
        for accounts in accounts.chunks(ACCOUNTS_AT_ONCE) {
            let (places, values) = places_for(accounts);
            contacts.extend(
                self.select_if_there(
                    &format!("SELECT * FROM account_contact WHERE account IN ({places})"),
                    values,
                    read,
                )
                .await?,
            );
        }
        Ok(contacts)
    }

    /// Every place for which one of `accounts` was ever entered.
    pub(super) async fn homes_of(
        &mut self,
        accounts: &[&str],
    ) -> Result<BTreeMap<String, BTreeSet<Place>>, DatabaseError> {
        let (places, values) = places_for(accounts);
        let mut homes = BTreeMap::<String, BTreeSet<Place>>::new();
        let sql = format!(
            "SELECT account, region, station, community, building, unit, household FROM household_entry \
             WHERE account IN ({places}) AND account <> ''"
        );
        for (account, place) in self.select(&sql, values, |row| cell(row, "account").zip(place(row))).await? {
            homes.entry(account).or_default().insert(place);
        }
        Ok(homes)
    }

    /// Those of `numbers` that were ever entered for a household.
    pub async fn accounts(&mut self, numbers: &[&str]) -> Result<BTreeMap<String, Account>, DatabaseError> {
        let mut accounts = BTreeMap::new();
        for numbers in numbers.chunks(ACCOUNTS_AT_ONCE) {
            let homes = self.homes_of(numbers).await?;
            let mut contacts = self.contacts(numbers).await?;
            let households = self.households_at(&Vec::from_iter(homes.values().flatten().map(Place::key))).await?;
            for (number, homes) in homes {
                let contact = contacts.remove(&number).unwrap_or_default();
                let account = Account { contact, ..Account::new(&number, Vec::from_iter(homes), &households) };
                accounts.insert(number, account);
            }
        }
        Ok(accounts)
    }

    pub async fn account(&mut self, number: &str) -> Result<Option<Account>, DatabaseError> {
        Ok(self.accounts(&[number]).await?.remove(number))
    }

    /// A page of their numbers, and the number of all.
    pub async fn find_accounts(
        &mut self,
        conditions: &[MeterCondition],
        search: &str,
        (Order { by: (by, join), is_descending }, page): (Order<(&str, &str)>, Page),
    ) -> Result<(Vec<String>, u64), DatabaseError> {
        let counted = "m.account <> ''";
        let (selected, values) = MeterCondition::together(conditions);
        let mut searches = Vec::new();
        let mut search_in = |rows: &str, columns: &str| {
            let (found, text) = containing(columns, search);
            searches.push((
                format!("SELECT {KEY} FROM {rows} AND {selected} AND {found}"),
                [values.clone(), vec![text]].concat(),
            ));
        };
        let is_search = !search.trim().is_empty();
        let is_selection = !conditions.is_empty();
        if is_search || is_selection {
            search_in(
                &format!("household_entry m USE INDEX () WHERE {counted}"),
                &format!("account, name, {}", path()),
            );
        }
        if is_search {
            let in_places = "account_contact c STRAIGHT_JOIN household_entry m ON m.account = c.account WHERE TRUE";
            search_in(if is_selection { in_places } else { "account_contact m WHERE TRUE" }, "email");
        }
        let groups = EntryGroups { key: KEY, index: "accounts_in_order", join, counted, having: None, searches };
        let (keys, total) = self.page_of_groups(groups, Order { by, is_descending }, page).await?;
        Ok((keys.iter().map(|key| String::from_utf8_lossy(key).into_owned()).collect(), total))
    }

    /// Returns the contacts of accounts that were erased or had links revoked: the `limit` that changed last, and none from before `since`.
    pub async fn contacts_with_withdrawals(
        &mut self,
        since: u64,
        limit: usize,
    ) -> Result<BTreeMap<String, Contact>, DatabaseError> {
        let sql = format!(
            "SELECT account FROM account_contact WHERE changed_at >= ? AND link_generation > 0 ORDER BY changed_at DESC LIMIT {limit}"
        );
        let since = self.session.moment(since)?;
        let accounts: Vec<String> = self.select(&sql, vec![since], only).await?;
        self.contacts(&Vec::from_iter(accounts.iter().map(String::as_str))).await
    }

    /// The contacts have to be read after [`Self::begin_change`].
    pub async fn set_contacts(&mut self, contacts: &[(&str, Contact)]) -> Result<(), DatabaseError> {
        let changed_at = &self.keep_new(CONTACTS.name, "changed_at").await?;
        let row = |(account, contact): &(&str, Contact)| {
            let Contact { address, email, language, is_erased, link_generation } = contact;
            row! { account, address, email, language, is_erased, link_generation, changed_at }
        };
        CONTACTS.insert(&mut self.session, contacts.iter().map(row).collect()).await
    }

    /// Some that have expired are deleted with it. `expires_at` is Unix ms.
    pub async fn add_link(
        &mut self,
        token_hash: [u8; 32],
        account: &Account,
        expires_at: u64,
    ) -> Result<(), DatabaseError> {
        let now = self.session.moment(cluster_now().0)?;
        self.session
            .execute_with(
                "DELETE FROM resident_link WHERE expires_at < ? ORDER BY expires_at, token_hash LIMIT 10",
                vec![now],
            )
            .await?;
        let link_generation = account.contact.link_generation;
        let expires_at = self.session.moment(expires_at)?;
        let row = row! { token_hash, account: &account.number, link_generation, expires_at };
        LINKS.insert(&mut self.session, vec![row]).await
    }

    /// Of the link with one of these hashes, unless that has expired or was revoked.
    pub async fn account_of_link(&mut self, token_hashes: &[[u8; 32]]) -> Result<Option<Account>, DatabaseError> {
        let places = vec!["?"; token_hashes.len()].join(", ");
        let sql = format!(
            "SELECT account, link_generation FROM resident_link WHERE token_hash IN ({places}) AND expires_at > ?"
        );
        let mut values: Vec<Value> = token_hashes.iter().copied().map(Value::from).collect();
        values.push(self.session.moment(cluster_now().0)?);
        let read = |row: &Row| cell::<String>(row, "account").zip(cell::<u32>(row, "link_generation"));
        let Some((number, generation)) = self.select_if_there(&sql, values, read).await?.pop() else { return Ok(None) };
        Ok(self.account(&number).await?.filter(|account| account.contact.link_generation == generation))
    }

    /// Whether any link has not expired.
    pub async fn has_links(&mut self) -> Result<bool, DatabaseError> {
        let now = self.session.moment(cluster_now().0)?;
        let sql = "SELECT 1 FROM resident_link WHERE expires_at > ? LIMIT 1";
        Ok(!self.select_if_there(sql, vec![now], |_| Some(())).await?.is_empty())
    }
}
