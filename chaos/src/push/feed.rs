//! The feed beside the load: how soon a webhook has each reading after its commit, and how fast one reader catches up afterwards.

use std::net::Ipv4Addr;
use std::path::Path;
use std::process::Stdio;
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context as _, Result, ensure};
use api_messages::admin as api;
use api_messages::admin::outlets_client::OutletsClient;
use mysql_async::Conn;
use mysql_async::prelude::Queryable as _;
use serde::{Deserialize, Serialize};
use tokio::io::AsyncReadExt as _;

use super::until;
use crate::aim::Aim;
use crate::clock::Stamp;
use crate::programs::{CONTEXTS_VARIABLE, Cluster, peak_bytes};
use crate::webhook::Webhook;

/// The aims for a webhook, and for a reader that catches up.
const P99_MS_MAX: f64 = 2_000.0;
const READINGS_PER_SECOND_MIN: f64 = 50_000.0;

/// A batch of the feed, and so many of its keys.
type Position = (u64, u64);

pub(super) struct Receiver {
    _webhook: Webhook,
    arrivals: Arc<Mutex<Vec<Arrival>>>,
}

#[derive(Debug, Clone, Copy)]
struct Arrival {
    upto: Position,
    /// Unix ms.
    at: i64,
}

#[derive(Deserialize)]
struct Delivery {
    cursor: String,
}

#[derive(Debug, Serialize)]
pub(super) struct Figures {
    /// From the commit of a reading until the webhook had it.
    webhook_p50_ms: i64,
    webhook_p99_ms: i64,
    /// Of `hearth reading feed` from the oldest reading on.
    caught_up: u64,
    caught_up_per_second: f64,
    reader_peak_mb: u64,
}

impl Receiver {
    pub(super) async fn add_to(cluster: &Cluster) -> Result<Self> {
        let arrivals = Arc::<Mutex<Vec<Arrival>>>::default();
        let noted = Arc::clone(&arrivals);
        let takes = move |body: &[u8]| {
            let upto = serde_json::from_slice(body).ok().and_then(|Delivery { cursor }| position(&cursor));
            let arrival = upto.map(|upto| Arrival { upto, at: Stamp::now().wall / 1_000 });
            noted.lock().unwrap_or_else(PoisonError::into_inner).extend(arrival);
            arrival.is_some()
        };
        let webhook = Webhook::listen(Ipv4Addr::LOCALHOST.into(), takes).await?;
        let settings = Some(api::OutletSettings { url: Some(webhook.url()), ..Default::default() });
        let request = api::AddOutletRequest { name: "bench".to_owned(), settings, start: "oldest".to_owned() };
        let mut outlets = OutletsClient::new(cluster.nodes().first().context("a cluster without nodes")?.console());
        until("the outlet is added", async || Ok(outlets.add(request.clone()).await.is_ok())).await?;
        Ok(Self { _webhook: webhook, arrivals })
    }

    /// Once all readings are in the database at `url`.
    pub(super) async fn measure(self, hearth: &Path, cluster: &Cluster, url: &str) -> Result<Figures> {
        let sql = "SELECT number, readings, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', committed_at) DIV 1000 FROM feed_batch \
                   WHERE number > 0 ORDER BY number";
        let batches: Vec<(u64, u64, i64)> = Conn::from_url(url).await?.query(sql).await?;
        let end = batches.last().map(|(number, readings, _)| (*number, *readings)).context("the feed is empty")?;
        let arrivals = || self.arrivals.lock().unwrap_or_else(PoisonError::into_inner).clone();
        until("the webhook has all readings", async || Ok(arrivals().last().is_some_and(|last| last.upto >= end)))
            .await?;
        let arrivals = arrivals();
        // Each reading counts with the last one of its batch.
        let mut delays = Vec::new();
        for (number, readings, committed_at) in batches {
            let arrival = arrivals
                .iter()
                .find(|arrival| arrival.upto >= (number, readings))
                .context("a batch has not arrived")?;
            delays.extend(std::iter::repeat_n(arrival.at - committed_at, readings as usize));
        }
        delays.sort_unstable();
        let percentile = |percent: usize| delays.get((delays.len() * percent).div_ceil(100) - 1).copied().unwrap_or(0);
        let began = Stamp::now();
        let (caught_up, reader_peak_mb) = catch_up(hearth, cluster).await?;
        let caught_up_per_second = caught_up as f64 / began.elapsed().as_secs_f64();
        Ok(Figures {
            webhook_p50_ms: percentile(50),
            webhook_p99_ms: percentile(99),
            caught_up,
            caught_up_per_second,
            reader_peak_mb,
        })
    }
}

/// By docs/develop/formats.md.
fn position(cursor: &str) -> Option<Position> {
    let mut numbers = cursor.split('-').skip(1).map(|field| u64::from_str_radix(field, 16).ok());
    numbers.next()?.zip(numbers.next()?)
}

/// The lines that the command prints, and its peak memory in MB.
async fn catch_up(hearth: &Path, cluster: &Cluster) -> Result<(u64, u64)> {
    let mut command = tokio::process::Command::new(hearth);
    command.args(["reading", "feed", "--cursor-file"]).arg(cluster.contexts().with_file_name("feed.cursor"));
    let mut reader =
        command.env(CONTEXTS_VARIABLE, cluster.contexts()).stdout(Stdio::piped()).kill_on_drop(true).spawn()?;
    let pid = reader.id().context("the reader has ended")?;
    let mut stdout = reader.stdout.take().context("the reader has no output")?;
    let mut buffer = vec![0; 1 << 20];
    let mut lines = 0;
    let mut peak = 0;
    while let read @ 1.. = stdout.read(&mut buffer).await? {
        lines += buffer.iter().take(read).filter(|byte| **byte == b'\n').count() as u64;
        peak = peak_bytes(pid).unwrap_or(peak);
    }
    ensure!(reader.wait().await?.success(), "hearth reading feed has failed");
    Ok((lines, peak / 1_000_000))
}

impl Figures {
    pub(super) fn failure(&self, stored: u64) -> Option<String> {
        (self.caught_up < stored).then(|| format!("the feed has {} of {stored} readings", self.caught_up))
    }

    pub(super) fn aims(&self) -> [Aim; 2] {
        [
            Aim::at_most("p99 from the commit to the webhook", self.webhook_p99_ms as f64, P99_MS_MAX, "ms"),
            Aim::at_least("one reader", self.caught_up_per_second, READINGS_PER_SECOND_MIN, "readings/s"),
        ]
    }

    pub(super) fn lines(&self) -> String {
        let Self { webhook_p50_ms, webhook_p99_ms, caught_up, caught_up_per_second, reader_peak_mb } = self;
        format!(
            "webhook        p50 {webhook_p50_ms} ms   p99 {webhook_p99_ms} ms after the commit\n\
             reader         {caught_up} readings   {caught_up_per_second:.0} a second   peak {reader_peak_mb} MB\n"
        )
    }
}
