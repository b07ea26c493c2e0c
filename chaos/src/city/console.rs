//! An open console: the calls behind its pages, again and again, and how long they take.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use protocol::api::admin::list_lines_request::Order;
use protocol::api::admin::{
    LedgerSpan, LedgerSummaryRequest, ListLinesRequest, ListPlacesRequest, ListReadingsRequest, RecentRequest,
    StatusRequest,
};
use serde::Serialize;
use tokio::time::{Instant, sleep};

use crate::clock::Stamp;
use crate::programs::Node;

const DAY_MS: u64 = 86_400_000;
/// From one round of all pages to the next.
const EVERY: Duration = Duration::from_secs(10);

/// Makes the call of a page.
type Call = Box<dyn Fn() -> BoxFuture<'static, Result<(), tonic::Status>> + Send + Sync>;

/// How long each call of each page took, ms; `None`: it failed.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Times(pub BTreeMap<&'static str, Vec<Option<u64>>>);

pub struct Pages(Vec<(&'static str, Call)>);

macro_rules! call {
    ($client:expr, $method:ident, $request:expr) => {{
        let (client, request) = ($client, $request);
        Box::new(move || {
            let (mut client, request) = (client.clone(), Clone::clone(&request));
            async move { client.$method(request).await.map(drop) }.boxed()
        }) as Call
    }};
}

fn midnight() -> u64 {
    Stamp::now().wall.cast_unsigned() / 1_000 / DAY_MS * DAY_MS
}

impl Pages {
    /// Today, Lines, and Plant with its last seven days, as `node` serves them.
    pub fn daily(node: &Node) -> Self {
        let worst = ListLinesRequest { order: Order::Worst.into(), limit: 50, ..ListLinesRequest::default() };
        let flagged =
            ListReadingsRequest { from: midnight(), flagged: true, limit: 100, ..ListReadingsRequest::default() };
        let span = Some(LedgerSpan { from: midnight() - 6 * DAY_MS, ..LedgerSpan::default() });
        let week = LedgerSummaryRequest { span, by: vec!["day".to_owned()], zone: String::new() };
        Self(vec![
            ("status", call!(node.cluster(), status, StatusRequest::default())),
            ("slots of today", call!(node.ledger(), recent, RecentRequest::default())),
            ("flagged readings", call!(node.readings(), list, flagged)),
            ("lines", call!(node.lines(), list, worst)),
            ("places", call!(node.meters(), list_places, ListPlacesRequest::default())),
            ("ledger of the plant", call!(node.ledger(), summary, week)),
        ])
    }

    pub async fn open_once(&self, times: &mut Times) {
        for (page, call) in &self.0 {
            let began = Instant::now();
            let answered = call().await.inspect_err(|status| eprintln!("chaos: the call for {page} failed: {status}"));
            let took = answered.ok().map(|()| began.elapsed().as_millis() as u64);
            times.0.entry(page).or_default().push(took);
        }
    }

    /// Never ends.
    pub async fn keep_open(&self, times: &mut Times) {
        loop {
            self.open_once(times).await;
            sleep(EVERY).await;
        }
    }
}

impl Times {
    /// `None` if a call of `page` failed.
    pub fn longest(&self, page: &str) -> Option<u64> {
        self.0.get(page)?.iter().try_fold(0, |longest, took| Some(longest.max((*took)?)))
    }

    /// For people.
    pub fn table(&self) -> Vec<String> {
        let row = |(page, all): (&&str, &Vec<Option<u64>>)| {
            let mut took: Vec<u64> = all.iter().flatten().copied().collect();
            took.sort_unstable();
            let [median, longest] = [took.get(took.len() / 2), took.last()].map(|ms| ms.copied().unwrap_or(0));
            format!(
                "  {page:<20} median {median} ms   longest {longest} ms   failed {} of {}",
                all.len() - took.len(),
                all.len()
            )
        };
        self.0.iter().map(row).collect()
    }
}
