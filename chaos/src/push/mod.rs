//! Gateways post the encrypted telegrams of very many meters to three nodes: how soon each batch is acknowledged, whether every
//! reading is stored, and how much memory that takes.
//!
//! ```text
//!   import of meters and keys | load | spools empty | check of all rows
//! ```

mod check;
mod feed;
mod load;
mod report;
mod traffic;

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use clap::{Args, value_parser};
use mysql_async::Conn;
use mysql_async::prelude::Queryable as _;
use tokio::time::{Instant, sleep};

pub use report::Report;
use traffic::Traffic;

use crate::clock::Stamp;
use crate::programs::{Cluster, MariaDb, Node, cpu_time, peak_bytes};
use crate::radio::Flood;

const NODES: usize = 3;
/// What a heartbeat says of a spool may be so old, ms.
const REPORT_AGE_MS: u64 = 1_000;
/// For the cluster to form, to take the plant, and to empty its spools.
const LIMIT: Duration = Duration::from_secs(900);
const LOOK_EVERY: Duration = Duration::from_millis(500);

#[derive(Debug, Clone, Copy, Args)]
pub struct Options {
    /// How many meters, each with its own key
    #[arg(long, default_value_t = 500_000, value_parser = value_parser!(u32).range(1..=10_000_000))]
    pub meters: u32,
    /// Telegrams a second that they send together
    #[arg(long, default_value_t = 20_000, value_parser = value_parser!(u32).range(1..=1_000_000))]
    pub rate: u32,
    /// How many gateways deliver each telegram, each to another node
    #[arg(long, default_value_t = 2, value_parser = value_parser!(u32).range(1..=3))]
    pub copies: u32,
    /// For how long
    #[arg(long, default_value_t = 600, value_parser = value_parser!(u32).range(1..=86_400))]
    pub seconds: u32,
    /// Telegrams in one request
    #[arg(long, default_value_t = 200, value_parser = value_parser!(u32).range(1..=10_000))]
    pub batch: u32,
    /// Seconds between the slots of a meter
    #[arg(long, default_value_t = 900, value_parser = value_parser!(u32).range(1..))]
    pub interval_s: u32,
    /// The buffer pool of the private server, MiB
    #[arg(long, default_value_t = 1024)]
    pub pool_mib: u32,
    /// Let a second source send as much as the nodes take
    #[arg(long)]
    pub flood: bool,
    /// Also push the feed to a webhook, and then read it from its beginning
    #[arg(long)]
    pub feed: bool,
    /// The bound for the 99th percentile of the time to the acknowledgement
    #[arg(long)]
    pub p99_ms: Option<f64>,
    /// The bound for each node's peak memory
    #[arg(long)]
    pub mb_max: Option<u64>,
}

/// Measures in `dir`, which must be empty.
pub async fn run(hearth: &Path, options: &Options, seed: u64, dir: &Path) -> Result<Report> {
    let Options { meters, rate, seconds, .. } = *options;
    ensure!(meters >= rate, "--meters {meters}: use at least --rate {rate}, since no meter sends twice in a second");
    let server = MariaDb::running(&dir.join("database"), options.pool_mib).await?;
    let settings = format!("\n[mysql]\nendpoints = [\"{}\"]\n", server.url());
    let mut cluster = Cluster::start_with(hearth, dir, &vec![settings; NODES]).await?;
    cluster.until_all_vote(LIMIT).await?;
    let token = register(&cluster, &server, options, seed).await?;
    let flood = if options.flood { Some(Flood::register(&cluster).await?) } else { None };
    let receiver = if options.feed { Some(feed::Receiver::add_to(&cluster).await?) } else { None };
    eprintln!("chaos: {meters} meters send {rate} telegrams a second for {seconds} s");
    let (traffic, cpu_before) = (Traffic::new(*options, seed), cpu_seconds(&cluster, &server));
    let load = load::run(&traffic, &cluster, &token);
    let load = if let Some(flood) = flood { flood.during(load).await? } else { load.await? };
    let cpu_s =
        cpu_seconds(&cluster, &server).into_iter().zip(cpu_before).map(|((name, now), (_, then))| (name, now - then));
    let (cpu_s, ended) = (cpu_s.collect(), Stamp::now());
    until("the spools are empty", async || is_drained(&mut cluster, ended).await).await?;
    let drain_s = ended.elapsed().as_secs_f64();
    let feed = match receiver {
        Some(receiver) => Some(receiver.measure(hearth, &cluster, &server.url()).await?),
        None => None,
    };
    let peak = |node: &Node| Some((node.name.clone(), peak_bytes(node.pid()?)? / 1_000_000));
    let peak_mb = cluster.nodes().iter().map(peak).collect::<Option<_>>().context("a node has ended: see its log")?;
    let rows = check::run(&traffic, &server.url()).await?;
    Ok(Report::new(options, &load, rows, drain_s, cpu_s, peak_mb).with_feed(feed))
}

/// Gives the delivery token, once the database has all meters.
async fn register(cluster: &Cluster, server: &MariaDb, options: &Options, seed: u64) -> Result<String> {
    let node = cluster.nodes().first().context("a cluster without nodes")?;
    let token = traffic::source(options, seed).register(node.console()).await?;
    let mut conn = Conn::from_url(server.url()).await.context("the database")?;
    let count = "SELECT LEAST((SELECT COUNT(*) FROM duty), (SELECT COUNT(*) FROM meter))";
    let has_all = async || Ok(conn.query_first(count).await.ok().flatten() >= Some(options.meters));
    until("the database has all meters", has_all).await?;
    Ok(token)
}

/// Whether every node has said, since the load `ended`, that its spool is empty.
async fn is_drained(cluster: &mut Cluster, ended: Stamp) -> Result<bool> {
    if let Some(text) = cluster.ended() {
        bail!(text);
    }
    let (since_ms, nodes) = (ended.elapsed().as_millis() as u64, cluster.status().await.unwrap_or_default().nodes);
    let fresh = nodes.iter().filter(|node| node.heard_ms_ago.is_some_and(|ago| ago + REPORT_AGE_MS < since_ms));
    Ok(fresh.filter_map(|node| node.report.as_ref()).filter(|report| report.spool_records == 0).count() == NODES)
}

async fn until(what: &str, mut is_so: impl AsyncFnMut() -> Result<bool>) -> Result<()> {
    let began = Instant::now();
    while !is_so().await? {
        ensure!(began.elapsed() < LIMIT, "{what}: not within {LIMIT:?}");
        sleep(LOOK_EVERY).await;
    }
    Ok(())
}

fn cpu_seconds(cluster: &Cluster, server: &MariaDb) -> Vec<(String, f64)> {
    let others = [("database".to_owned(), server.cpu_time()), ("gateways".to_owned(), cpu_time(std::process::id()))];
    let all = cluster.nodes().iter().map(|node| (node.name.clone(), node.cpu_time())).chain(others);
    all.map(|(name, time)| (name, time.unwrap_or_default().as_secs_f64())).collect()
}
