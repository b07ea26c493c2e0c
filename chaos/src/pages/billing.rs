//! The calls about households, accounts and a billing run.

use api_messages::admin as api;
use api_messages::admin::billing_client::BillingClient;
use api_messages::admin::delivery_client::DeliveryClient;

use super::Pages;
use crate::programs::Console;

const ROWS: u32 = 50;

impl Pages {
    /// The two calls of `hearth billing list`.
    pub fn of_runs(console: &Console) -> Self {
        let billing = || BillingClient::new(console.clone());
        let calls = [
            ("runs", call!(billing(), list_runs, api::ListRunsRequest {})),
            ("outdated runs", call!(billing(), list_outdated_runs, api::ListOutdatedRunsRequest::default())),
        ];
        Self(calls.map(|(name, call)| (name.to_owned(), call)).into())
    }

    pub fn of_billing(console: &Console, run: u64) -> Self {
        let (billing, delivery) = (|| BillingClient::new(console.clone()), || DeliveryClient::new(console.clone()));
        let households = |only: &str, search: &str, sort: &str| {
            let [only, search, sort] = [only, search, sort].map(str::to_owned);
            let request = api::ListHouseholdsRequest { only, search, sort, limit: ROWS, ..Default::default() };
            call!(billing(), list_households, request)
        };
        let accounts = |search: &str, sort: &str| {
            let [search, sort] = [search, sort].map(str::to_owned);
            call!(
                delivery(),
                list_accounts,
                api::ListAccountsRequest { several_holders: false, search, sort, offset: 0, limit: ROWS }
            )
        };
        let statements = |search: &str, sort: &str| {
            let [search, sort] = [search, sort].map(str::to_owned);
            let request = api::ListStatementsRequest { run, search, sort, limit: ROWS, ..Default::default() };
            call!(billing(), list_statements, request)
        };
        let rows = |sort: &str| {
            let request = api::ListRunRowsRequest { run, sort: sort.to_owned(), limit: ROWS, ..Default::default() };
            call!(billing(), list_run_rows, request)
        };
        let balances = api::ListBalancesRequest { run, sort: "-losses".to_owned(), limit: ROWS, ..Default::default() };
        let calls = [
            ("households", households("", "", "")),
            ("households by name", households("", "", "name")),
            ("households that are vacant", households("vacant", "", "")),
            ("households that are not entered", households("not-entered", "", "")),
            ("households without a meter", households("no-meter", "", "")),
            ("search for a household", households("", "Okafor", "")),
            ("accounts", accounts("", "")),
            ("accounts by name", accounts("", "name")),
            ("search for an account", accounts("Okafor", "")),
            ("search that finds all accounts", accounts("a", "")),
            ("accounts by e-mail", accounts("", "email")),
            ("runs", call!(billing(), list_runs, api::ListRunsRequest::default())),
            ("check of a run", call!(billing(), check_run, api::RunRequest { run, ..Default::default() })),
            ("tariffs", call!(billing(), list_tariffs, api::ListTariffsRequest::default())),
            ("statements", statements("", "")),
            ("statements by amount", statements("", "-amount")),
            ("statements that changed most", statements("", "-unexpected")),
            ("search for a statement", statements("Okafor", "")),
            ("rows of a run", rows("")),
            ("rows of a run by use", rows("-used")),
            ("balances by losses", call!(billing(), list_balances, balances)),
        ];
        Self(calls.map(|(name, call)| (name.to_owned(), call)).into())
    }
}
