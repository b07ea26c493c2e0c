//! The calls behind a resident's call: the search, and the page of a home.

use anyhow::{Context as _, Result};
use api_messages::admin as api;
use api_messages::admin::billing_client::BillingClient;
use api_messages::admin::homes_client::HomesClient;

use super::Pages;
use crate::programs::Console;

impl Pages {
    /// For the last home that has a statement in `run`.
    pub async fn of_homes(console: &Console, run: u64) -> Result<Self> {
        let request = api::ListStatementsRequest { run, sort: "-place".to_owned(), ..Default::default() };
        let listed = BillingClient::new(console.clone()).list_statements(request).await.context("statements")?;
        let last = listed.into_inner().statements.into_iter().find(|it| !it.account.is_empty());
        let statement = last.context("no account has a statement")?;
        let mut homes = HomesClient::new(console.clone());
        let request = api::FindHomesRequest { search: statement.number.clone(), limit: 0 };
        let found = homes.find_homes(request).await.context("the search")?.into_inner().homes.pop();
        let selector = found.context("the number of a statement finds no home")?.selector;
        let find = |search: &str| {
            call!(homes.clone(), find_homes, api::FindHomesRequest { search: search.to_owned(), limit: 0 })
        };
        let calls = [
            ("a home", call!(homes.clone(), get_home, api::GetHomeRequest { selector })),
            ("a home by a name that none has", find("Mueller")),
            ("a home by its name", find(&statement.name)),
            ("a home by its street and flat", find(&statement.path)),
            ("a home by its account", find(&statement.account)),
            ("a home by its statement", find(&statement.number)),
            ("a home by a serial number that none has", find("98765432")),
            ("a home by one letter", find("a")),
        ];
        Ok(Self(calls.map(|(name, call)| (name.to_owned(), call)).into()))
    }
}
