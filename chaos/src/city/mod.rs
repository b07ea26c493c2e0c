//! The real job: three nodes read a city with the console open, and lose their leader once.
//!
//! ```text
//!   dense load | import, catch-up | first half | kill, restart, catch-up | second half | rules, now | check of all rows | all meters silent | outage
//! ```
//!
//! Latency, CPU and pages are those of the two halves. Memory is the peak from the import to the end of the second half.

mod every_minute;
pub mod growth;
mod now;
mod outage;
mod report;
mod rules;

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::ops::Range;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use clap::Args;
pub use report::Report;
use report::{Failover, Silence};
use tokio::time::{Instant, sleep};

use crate::clock::Stamp;
use crate::pages::{Pages, Times};
use crate::programs::{Node, peak_bytes};
use crate::steady::plant::Plant;
use crate::steady::rig::Rig;
use crate::steady::usage::{self, Usage};
use crate::webhook::AlarmReceiver;
use crate::{scale, steady};

/// For all meters to fall silent.
const SILENCE_LIMIT: Duration = Duration::from_secs(600);
const LOOK_EVERY: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, Copy, Args)]
pub struct Options {
    /// How many meters, 50 on a line
    #[arg(long, default_value_t = 1_000_000)]
    pub meters: u32,
    /// Seconds between their slots
    #[arg(long, default_value_t = 900)]
    pub interval_s: u32,
    /// How long they are read, with the failover
    #[arg(long, default_value_t = 45)]
    pub minutes: u64,
    /// Seconds of the dense load that CPU time is compared with; 0: it is not
    #[arg(long, default_value_t = 60)]
    pub dense_seconds: u64,
    /// For how many slots all nodes are down at the end; 0: they are not
    #[arg(long, default_value_t = 0)]
    pub outage_slots: u32,
    /// For how many slots the leader runs without alarm rules and "now", and then with them; 0: that is not measured
    #[arg(long, default_value_t = 1)]
    pub now_slots: u32,
    /// The buffer pool of the private server, MiB
    #[arg(long, default_value_t = 4096)]
    pub pool_mib: u32,
}

/// Measures in `dir`, which must be empty.
pub async fn run(hearth: &Path, options: &Options, seed: u64, dir: &Path) -> Result<Report> {
    let plant = Plant::city(options.meters, options.interval_s, seed);
    plant.check()?;
    let dense_us = dense(hearth, options.dense_seconds, seed, &dir.join("dense")).await?;
    let receiver = AlarmReceiver::listen(Ipv4Addr::LOCALHOST.into()).await?;
    let settings = format!("[alarms.webhook]\nurl = \"{}\"\n", receiver.url());
    let mut rig = Rig::start(hearth, plant, &settings, options.pool_mib, dir).await?;
    rig.until_calm().await?;
    eprintln!("chaos: {} meters are read for {} minutes", options.meters, options.minutes);
    let (began, whole) = (Instant::now(), Duration::from_secs(options.minutes * 60));
    let (mut pages, mut peaks) = (Times::default(), BTreeMap::new());
    let (first, first_usage) = watch(&rig, began + whole / 2, &mut pages).await?;
    note_peaks(&rig, &mut peaks);
    let failover = fail_over(&mut rig).await?;
    let (second, second_usage) = watch(&rig, (began + whole).max(Instant::now() + whole / 10), &mut pages).await?;
    note_peaks(&rig, &mut peaks);
    let now = now::measure(&mut rig, &receiver, options.now_slots).await?;
    let last_over = Stamp::now().wall / 1_000 - i64::from(options.interval_s) * 1_000;
    let outcome = rig.finish(rig.imported.wall / 1_000..last_over).await?;
    let spans = [first, second];
    let nodes_s: f64 = first_usage.nodes().chain(second_usage.nodes()).map(|node| node.cpu_s).sum();
    Ok(Report {
        meters: options.meters,
        lines: plant.lines(),
        latency: outcome.latency(&spans),
        cpu_us: nodes_s * 1e6 / outcome.given(&spans).max(1) as f64,
        dense_us,
        row_bytes: rig.database.bytes().await? / outcome.counts.stored.max(1),
        counts: outcome.counts,
        peaks,
        failover,
        pages,
        now,
        silence: silence(&rig).await.inspect_err(|error| eprintln!("chaos: {error:#}")).ok(),
        outage: match options.outage_slots {
            0 => None,
            slots => Some(outage::run(&mut rig, slots).await.map_err(|error| format!("{error:#}"))),
        },
    })
}

/// CPU time of the nodes for one reading of `make bench-steady`, µs.
async fn dense(hearth: &Path, seconds: u64, seed: u64, dir: &Path) -> Result<Option<f64>> {
    if seconds == 0 {
        return Ok(None);
    }
    let plant = Plant { rate: 5_000, interval_s: 10, per_line: 100, mbus: false, city: None, seed };
    let (hearth, bounds) = (hearth.to_owned(), steady::report::Bounds::default());
    let report = steady::run(
        &steady::Options { hearth, plant, seconds, warm_up: 20, pool_mib: 1024, flood: false, bounds },
        dir,
    )
    .await?;
    let nodes_s: f64 = report.usage.nodes().map(|node| node.cpu_s).sum();
    Ok(Some(nodes_s * 1e6 / (report.rates.answered * report.usage.passed_s)))
}

async fn follower(rig: &Rig) -> Result<&Node> {
    let leader = rig.leader().await?;
    rig.cluster.up().find(|node| node.name != leader).context("no follower runs")
}

async fn watch(rig: &Rig, until: Instant, times: &mut Times) -> Result<(Range<Stamp>, Usage)> {
    let (pages, processes, from) = (Pages::daily(&follower(rig).await?.console()), rig.watched()?, Stamp::now());
    tokio::select! {
        usage = usage::watch(&processes, until) => Ok((from..Stamp::now(), usage?)),
        () = pages.keep_open(times) => anyhow::bail!("the console has closed"),
    }
}

fn note_peaks(rig: &Rig, peaks: &mut BTreeMap<String, u64>) {
    for node in rig.cluster.up() {
        let peak = peaks.entry(node.name.clone()).or_default();
        *peak = node.pid().and_then(peak_bytes).unwrap_or(0).max(*peak);
    }
}

async fn fail_over(rig: &mut Rig) -> Result<Failover> {
    let (leader, size) = (rig.leader().await?, scale::Plant { lines: rig.plant.lines(), meters: rig.plant.meters() });
    eprintln!("chaos: {leader} leads, and is killed");
    let killed = Instant::now();
    rig.cluster.node(&leader)?.kill().await?;
    scale::until_held(&rig.cluster, &size).await?;
    let (taken_over, restarted) = (killed.elapsed(), Instant::now());
    let node = rig.cluster.node(&leader)?;
    node.start()?;
    scale::until_knows(node, &size).await?;
    let restart_s = restarted.elapsed().as_secs_f64();
    rig.until_calm().await?;
    Ok(Failover { taken_over_s: taken_over.as_secs_f64(), restart_s, calm_s: killed.elapsed().as_secs_f64() })
}

/// The field has ended. A meter is silent once it has missed a slot, so a policy gives all of them one of a minute.
async fn silence(rig: &Rig) -> Result<Silence> {
    let node = follower(rig).await?;
    let began = Instant::now();
    every_minute::begin(node).await?;
    let policy_s = began.elapsed().as_secs_f64();
    loop {
        let counts = rig.status().await?.nodes.into_iter().filter_map(|node| node.report?.meters);
        if counts.map(|meters| meters.silent).sum::<u64>() >= rig.plant.meters().into() {
            break;
        }
        ensure!(began.elapsed() < SILENCE_LIMIT, "not all meters are silent after {SILENCE_LIMIT:?}");
        sleep(LOOK_EVERY).await;
    }
    every_minute::end(node).await?;
    rig.until_calm().await?;
    let (pages, mut times) = (Pages::daily(&node.console()).and(Pages::of_meters(&node.console())), Times::default());
    for _ in 0..5 {
        pages.open_once(&mut times).await;
        sleep(LOOK_EVERY).await;
    }
    let mut peaks = BTreeMap::new();
    note_peaks(rig, &mut peaks);
    Ok(Silence { policy_s, pages: times, peak: peaks.into_values().max().unwrap_or(0) })
}
