//! A cluster grows from three nodes and shrinks again, while it reads a city whose buses differ tenfold in speed.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use api_messages::admin::{DrainRequest, RemoveRequest};
use clap::Args;
use serde::Serialize;
use tokio::time::{Instant, sleep};

use crate::clock::Stamp;
use crate::programs::Host;
use crate::random::secret;
use crate::steady::check::Counts;
use crate::steady::plant::Plant;
use crate::steady::rig::Rig;
use crate::steady::usage;

const FIRST_NODES: u8 = 3;
const LOOK_EVERY: Duration = Duration::from_secs(2);
/// For lines to be balanced, and for a node to be empty.
const LIMIT: Duration = Duration::from_secs(240);
/// The fullest node may have so much more bus time than the emptiest.
const IMBALANCE_PERCENT_MAX: f64 = 10.0;

#[derive(Debug, Clone, Copy, Args)]
pub struct Options {
    /// The most nodes
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u8).range(4..=200))]
    pub nodes: u8,
    /// How many meters, 50 on a line
    #[arg(long, default_value_t = 100_000)]
    pub meters: u32,
    /// Seconds between their slots; each size is measured for as long
    #[arg(long, default_value_t = 300)]
    pub interval_s: u32,
    /// Raft's heartbeat; elections begin after three to five. With a node's default of 100, 50 idle nodes fill two cores
    #[arg(long, default_value_t = 300)]
    pub heartbeat_ms: u32,
}

/// The cluster at rest, at one size.
#[derive(Debug, Serialize)]
struct Size {
    nodes: usize,
    /// Of one core.
    leader_cpu_percent: f64,
    leader_bytes: u64,
    /// By the simulator's own answer times.
    imbalance_percent: f64,
    /// Of all lines together: each move adds one.
    epochs: u64,
}

#[derive(Debug, Serialize)]
pub struct Report {
    small: Size,
    large: Size,
    lines: u32,
    grown_s: f64,
    shrunk_s: f64,
    elections: u64,
    counts: Counts,
}

/// Measures in `dir`, which must be empty.
pub async fn run(hearth: &Path, options: &Options, seed: u64, dir: &Path) -> Result<Report> {
    let plant = Plant::city(options.meters, options.interval_s, seed);
    plant.check()?;
    let [heartbeat, min, max] = [1, 3, 5].map(|beats| u64::from(options.heartbeat_ms) * beats);
    let raft = format!("[raft]\nheartbeat = '{heartbeat}ms'\nelection_min = '{min}ms'\nelection_max = '{max}ms'\n");
    let mut rig = Rig::start(hearth, plant, &raft, 1024, dir).await?;
    rig.until_calm().await?;
    let (term, small) = (rig.status().await?.term, measure(&rig).await?);
    eprintln!("chaos: the cluster grows");
    let began = Instant::now();
    for number in FIRST_NODES + 1..=options.nodes {
        rig.cluster.grow(Host::here(number)?, &rig.settings).await?;
    }
    let grown_s = began.elapsed().as_secs_f64();
    let balanced_by = Instant::now() + LIMIT;
    while spread(&rig).await?.0 > IMBALANCE_PERCENT_MAX && Instant::now() < balanced_by {
        sleep(LOOK_EVERY).await;
    }
    let large = measure(&rig).await?;
    eprintln!("chaos: the cluster shrinks");
    let began = Instant::now();
    shrink(&mut rig).await?;
    let shrunk_s = began.elapsed().as_secs_f64();
    // Until the slot in which the last node left is over.
    let (now, interval) = (Stamp::now().wall / 1_000, i64::from(plant.interval_s) * 1_000);
    let last_slot = plant.slot_ms(0, now);
    sleep(Duration::from_millis((last_slot + interval - now).unsigned_abs()) + LOOK_EVERY).await;
    let elections = rig.status().await?.term - term;
    let counts = rig.finish(rig.imported.wall / 1_000..last_slot + 1).await?.counts;
    Ok(Report { small, large, lines: plant.lines(), grown_s, shrunk_s, elections, counts })
}

async fn measure(rig: &Rig) -> Result<Size> {
    let leader = rig.leader().await?;
    let usage =
        usage::watch(&rig.watched()?, Instant::now() + Duration::from_secs(rig.plant.interval_s.into())).await?;
    let taken = usage.nodes().find(|node| node.name == leader).context("the leader does not run")?;
    let (imbalance_percent, epochs) = spread(rig).await?;
    let leader_cpu_percent = taken.cpu_s * 100.0 / usage.passed_s;
    Ok(Size {
        nodes: usage.nodes().count(),
        leader_cpu_percent,
        leader_bytes: taken.last_bytes,
        imbalance_percent,
        epochs,
    })
}

/// How much more bus time the fullest node has than the emptiest, percent; and the sum of all epochs.
async fn spread(rig: &Rig) -> Result<(f64, u64)> {
    let mut loads: BTreeMap<u64, u64> = rig.status().await?.nodes.iter().map(|node| (node.id, 0)).collect();
    let numbers: BTreeMap<_, _> = (0..rig.plant.lines()).map(|line| (Plant::line_name(line), line)).collect();
    let lines = rig.cluster.lines().await.context("no node lists the lines")?;
    for line in &lines {
        let number =
            *line.spec.as_ref().and_then(|spec| numbers.get(&spec.name)).context("a line that is not the city's")?;
        let load = rig.plant.answer_ms(number) * rig.plant.meters_of(number).len() as u64;
        loads.entry(line.node).and_modify(|sum| *sum += load);
    }
    let (most, least) = (loads.values().max().unwrap_or(&0), loads.values().min().unwrap_or(&0));
    Ok(((most - least) as f64 * 100.0 / (*least).max(1) as f64, lines.iter().map(|line| line.epoch).sum()))
}

/// Drains all added nodes at once, and removes them when their spools are empty.
async fn shrink(rig: &mut Rig) -> Result<()> {
    let mut cluster = rig.cluster.up().next().context("no node runs")?.cluster();
    for node in rig.status().await?.nodes.iter().skip(FIRST_NODES.into()) {
        cluster.drain(DrainRequest { node: node.id, key: secret()? }).await.context("a drain")?;
    }
    let (deadline, mut had_lines) = (Instant::now() + LIMIT, true);
    let added = loop {
        let added = rig.status().await?.nodes.split_off(FIRST_NODES.into());
        // The report has to be newer than the last line.
        if !had_lines && added.iter().all(|node| node.report.as_ref().is_some_and(|it| it.spool_records == 0)) {
            break added;
        }
        had_lines = added.iter().any(|node| node.lines_held > 0);
        ensure!(Instant::now() < deadline, "the drained nodes are not empty after {LIMIT:?}");
        sleep(LOOK_EVERY).await;
    };
    for node in added.into_iter().rev() {
        cluster
            .remove(RemoveRequest { node: node.id, key: secret()?, accept_loss: false })
            .await
            .context("a removal")?;
        let process = rig.cluster.node(&node.name)?;
        if process.ended().is_none() {
            process.kill().await?;
        }
    }
    Ok(())
}

impl Report {
    fn failures(&self) -> Vec<String> {
        let mut failures = self.counts.faults_and_misses();
        failures.extend((self.elections > 0).then(|| format!("{} elections", self.elections)));
        let is_uneven = self.large.imbalance_percent > IMBALANCE_PERCENT_MAX;
        failures.extend(is_uneven.then(|| format!("bus time differs by more than {IMBALANCE_PERCENT_MAX} %")));
        failures
    }

    pub fn is_kept(&self) -> bool {
        self.failures().is_empty()
    }

    /// For people.
    pub fn table(&self) -> String {
        let Self { small, large, grown_s, shrunk_s, elections, .. } = self;
        let row = |size: &Size| {
            let Size { nodes, leader_cpu_percent: cpu, imbalance_percent: imbalance, .. } = size;
            let mb = size.leader_bytes / 1_000_000;
            format!("{nodes:>3} nodes    leader {cpu:.1} % of a core, {mb} MB   bus time differs by {imbalance:.1} %")
        };
        let added = (large.nodes - small.nodes) as f64;
        let cpu = (large.leader_cpu_percent - small.leader_cpu_percent) / added;
        let mb = (large.leader_bytes as f64 - small.leader_bytes as f64) / 1e6 / added;
        let fewest = f64::from(self.lines) * added / large.nodes as f64;
        let mut lines = vec![
            row(small),
            row(large),
            format!("each node    costs the leader {cpu:.2} % of a core and {mb:.2} MB"),
            format!("moves        {} while it grew; about {fewest:.0} are needed", large.epochs - small.epochs),
            format!("changes      joined in {grown_s:.0} s   left in {shrunk_s:.0} s   elections {elections}"),
            self.counts.table(),
        ];
        lines.extend(self.failures());
        lines.join("\n") + if self.is_kept() { "\nkept\n" } else { "\nbroken\n" }
    }
}
