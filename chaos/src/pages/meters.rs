//! The calls about lines, meters and their slots.

use api_messages::admin as api;
use api_messages::admin::cluster_client::ClusterClient;
use api_messages::admin::commands_client::CommandsClient;
use api_messages::admin::ledger_client::LedgerClient;
use api_messages::admin::lines_client::LinesClient;
use api_messages::admin::list_lines_request::Order;
use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::readings_client::ReadingsClient;

use super::Pages;
use crate::clock::Stamp;
use crate::programs::Console;

pub(super) const DAY_MS: u64 = 86_400_000;

fn midnight() -> u64 {
    Stamp::now().wall.cast_unsigned() / 1_000 / DAY_MS * DAY_MS
}

fn week() -> Option<api::LedgerSpan> {
    Some(api::LedgerSpan { from: midnight() - 6 * DAY_MS, ..Default::default() })
}

impl Pages {
    /// Today, Lines, and Plant with its last seven days: what stays open all day.
    pub fn daily(console: &Console) -> Self {
        let ledger = || LedgerClient::new(console.clone());
        let worst = api::ListLinesRequest { order: Order::Worst.into(), limit: 50, ..Default::default() };
        let flagged = api::ListReadingsRequest { from: midnight(), flagged: true, limit: 100, ..Default::default() };
        let week = api::LedgerSummaryRequest { span: week(), by: vec!["day".to_owned()], ..Default::default() };
        let calls = [
            ("status", call!(ClusterClient::new(console.clone()), status, api::StatusRequest::default())),
            ("slots of today", call!(ledger(), recent, api::RecentRequest::default())),
            ("flagged readings", call!(ReadingsClient::new(console.clone()), list, flagged)),
            ("lines", call!(LinesClient::new(console.clone()), list, worst)),
            ("places", call!(MetersClient::new(console.clone()), list_places, api::ListPlacesRequest::default())),
            ("ledger of the plant", call!(ledger(), summary, week)),
        ];
        Self(calls.map(|(name, call)| (name.to_owned(), call)).into())
    }

    /// Missing, the search, and lists that are sorted.
    pub fn of_meters(console: &Console) -> Self {
        let (ledger, meters) = (|| LedgerClient::new(console.clone()), || MetersClient::new(console.clone()));
        let reasons = api::LedgerSummaryRequest { span: week(), by: vec!["reason".to_owned()], ..Default::default() };
        let unread = api::UnreadRequest { span: week(), limit: 200, only_missed: true, ..Default::default() };
        let silent = |sort: &str| api::ListSilentRequest { sort: sort.to_owned(), limit: 500, ..Default::default() };
        let lines = api::ListLinesRequest { sort: "-meters".to_owned(), limit: 50, ..Default::default() };
        let meter = api::ListMetersRequest { search: "nowhere 12".to_owned(), limit: 8, ..Default::default() };
        let place = api::ListPlacesRequest { search: "nowhere 12".to_owned(), ..Default::default() };
        let calls = [
            ("missed slots by reason", call!(ledger(), summary, reasons)),
            ("unread meters", call!(ledger(), unread, unread)),
            ("silent meters", call!(meters(), list_silent, silent(""))),
            ("silent meters by place", call!(meters(), list_silent, silent("place"))),
            ("lines by meters", call!(LinesClient::new(console.clone()), list, lines)),
            (
                "commands",
                call!(CommandsClient::new(console.clone()), list_submissions, api::ListSubmissionsRequest::default()),
            ),
            ("search for a meter", call!(meters(), list, meter)),
            ("search for a place", call!(meters(), list_places, place)),
        ];
        Self(calls.map(|(name, call)| (name.to_owned(), call)).into())
    }
}
