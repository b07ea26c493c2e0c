//! An open console: the calls behind its pages, again and again, and how long they take.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::BoxFuture;
use serde::Serialize;
use tokio::time::{Instant, sleep};

use crate::aim::Aim;

/// From one round of all pages to the next.
const EVERY: Duration = Duration::from_secs(10);

/// Begins the name of a question across the whole plant that is no part of daily work.
const RARE: &str = "rare: ";
const RARE_MS_MAX: u64 = 20_000;
/// The aim for every other call.
const DAILY_MS_MAX: u64 = 1_000;

/// Makes the call of a page.
type Call = Box<dyn Fn() -> BoxFuture<'static, Result<(), tonic::Status>> + Send + Sync>;

/// How long each call of each page took, ms; `None`: it failed.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Times(pub BTreeMap<String, Vec<Option<u64>>>);

pub struct Pages(Vec<(String, Call)>);

macro_rules! call {
    ($client:expr, $method:ident, $request:expr) => {{
        let (client, request) = ($client, $request);
        Box::new(move || {
            let (mut client, request) = (client.clone(), Clone::clone(&request));
            futures::FutureExt::boxed(async move { client.$method(request).await.map(drop) })
        }) as $crate::pages::Call
    }};
}

mod billing;
mod heat;
mod homes;
mod ledger;
mod meters;

impl Pages {
    #[must_use]
    pub fn and(mut self, more: Self) -> Self {
        self.0.extend(more.0);
        self
    }

    pub async fn open_once(&self, times: &mut Times) {
        for (page, call) in &self.0 {
            let began = Instant::now();
            let answered = call().await.inspect_err(|status| eprintln!("chaos: the call for {page} failed: {status}"));
            let took = answered.ok().map(|()| began.elapsed().as_millis() as u64);
            times.0.entry(page.clone()).or_default().push(took);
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

    /// The pages of which a call failed, or took longer. Rare questions have their own limit.
    pub fn slower_than(&self, most_ms: u64) -> impl Iterator<Item = &String> {
        let limit = move |page: &str| if page.starts_with(RARE) { RARE_MS_MAX } else { most_ms };
        self.0.keys().filter(move |page| self.longest(page).is_none_or(|ms| ms > limit(page)))
    }

    /// Returns a failure for each page of which a call failed.
    pub fn failures(&self) -> impl Iterator<Item = String> {
        self.0.keys().filter(|page| self.longest(page).is_none()).map(|page| format!("the call for {page} failed"))
    }

    /// Returns the slowest call of daily work and the slowest rare question, each with its aim.
    pub(crate) fn aims(&self) -> impl Iterator<Item = Aim> {
        [(false, DAILY_MS_MAX), (true, RARE_MS_MAX)].into_iter().filter_map(|(is_rare, most_ms)| {
            let pages = self.0.keys().filter(|page| page.starts_with(RARE) == is_rare);
            let (longest_ms, page) = pages.filter_map(|page| Some((self.longest(page)?, page))).max()?;
            Some(Aim::at_most(&format!("the slowest call, {page}"), longest_ms as f64, most_ms as f64, "ms"))
        })
    }

    /// For people.
    pub fn table(&self) -> Vec<String> {
        let row = |(page, all): (&String, &Vec<Option<u64>>)| {
            let mut took: Vec<u64> = all.iter().flatten().copied().collect();
            took.sort_unstable();
            let [median, longest] = [took.get(took.len() / 2), took.last()].map(|ms| ms.copied().unwrap_or(0));
            format!(
                "  {page:<42} median {median} ms   longest {longest} ms   failed {} of {}",
                all.len() - took.len(),
                all.len()
            )
        };
        self.0.iter().map(row).collect()
    }
}
