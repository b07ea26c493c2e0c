//! How a cluster carries many meters that have nothing to say: import, rest, the death of its leader, a restart.
//!
//! ```text
//!   three hearth processes, no database --import--> held --rest--> leader killed --> held by others --> started again
//!           |------------- leaders that were lost by themselves ---------|
//! ```
//!
//! Every meter is read at midnight only, so that polling is not what is measured: do not let it come while this runs.
//!
//! The aims are in `docs/develop/benchmarks.md`.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use api_messages::admin::{LineSpec, MeterSpec, StatusReply};
use serde::Serialize;
use tokio::time::sleep;

use crate::programs::{Cluster, LOOK_EVERY, Node};

/// How many nodes there are.
const NODES: u8 = 3;
/// For anything that is waited for.
const LIMIT: Duration = Duration::from_secs(600);
/// After the import, before the rest is measured.
const SETTLE: Duration = Duration::from_secs(10);
/// How long the rest is measured.
const REST: Duration = Duration::from_secs(20);

/// What to measure.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Options {
    /// The `hearth` program.
    pub hearth: PathBuf,
    /// How many meters there are, one cluster for each number.
    pub meters: Vec<u32>,
}

impl Options {
    /// The same, with the binary's whole path. Refuses what cannot be measured.
    pub fn checked(self) -> Result<Self> {
        let Self { hearth, meters } = &self;
        ensure!(hearth.is_file(), "hearth binary {}: no such file: build it, or name it by --hearth", hearth.display());
        ensure!(meters.iter().all(|meters| *meters > 0), "--meters 0 measures nothing: ask for at least 1");
        let hearth = hearth.canonicalize().with_context(|| format!("hearth binary {}", hearth.display()))?;
        Ok(Self { hearth, ..self })
    }
}

/// Measures in `dir`, which must be empty.
pub async fn run(options: &Options, dir: &Path) -> Result<Report> {
    let mut rows = Vec::new();
    for meters in &options.meters {
        let dir = dir.join(meters.to_string());
        let row = measure(&options.hearth, &dir, Plant::of(*meters)).await;
        let row = row.with_context(|| format!("{meters} meters"))?;
        eprintln!("{}", row.in_words());
        rows.push(row);
    }
    Ok(Report { rows })
}

async fn measure(hearth: &Path, dir: &Path, plant: Plant) -> Result<Row> {
    let mut cluster = Cluster::start(hearth, dir, NODES).await?;
    cluster.until_all_vote(LIMIT).await?;
    let first_term = status(&cluster).await?.term;
    let began = Instant::now();
    plant.import(&cluster).await?;
    let imported = began.elapsed();
    until_held(&cluster, &plant).await?;
    let held = began.elapsed();
    sleep(SETTLE).await;
    let cpu_percent = cpu_at_rest(&cluster).await;
    let resident_bytes = cluster.up().filter_map(Node::resident_bytes).max().unwrap_or(0);
    let before = status(&cluster).await?;
    let leader = leader(&before)?;
    cluster.node(&leader)?.kill().await?;
    let began = Instant::now();
    until_held(&cluster, &plant).await?;
    let taken_over = began.elapsed();
    let began = Instant::now();
    cluster.node(&leader)?.start()?;
    until_knows(cluster.node(&leader)?, &plant).await?;
    Ok(Row {
        meters: plant.meters,
        lines: plant.lines,
        leaders_lost: before.term - first_term,
        import_s: imported.as_secs_f64(),
        held_s: held.as_secs_f64(),
        resident_bytes,
        cpu_percent,
        taken_over_s: taken_over.as_secs_f64(),
        restart_s: began.elapsed().as_secs_f64(),
    })
}

/// What a node says of the cluster.
pub async fn status(cluster: &Cluster) -> Result<StatusReply> {
    let began = Instant::now();
    loop {
        if let Some(status) = cluster.status().await.filter(|status| status.leader > 0) {
            return Ok(status);
        }
        ensure!(began.elapsed() < LIMIT, "no node knows a leader for {LIMIT:?}: see the nodes' logs");
        sleep(LOOK_EVERY).await;
    }
}

/// The name of the leading node.
pub fn leader(status: &StatusReply) -> Result<String> {
    let leader = status.nodes.iter().find(|node| node.id == status.leader);
    Ok(leader.context("a leader that is no node")?.name.clone())
}

/// Waits until nodes that run hold all lines.
pub async fn until_held(cluster: &Cluster, plant: &Plant) -> Result<()> {
    let began = Instant::now();
    loop {
        let nodes = cluster.status().await.unwrap_or_default().nodes;
        let runs = |name: &str| cluster.up().any(|node| node.name == name);
        let held: u32 = nodes.iter().filter(|node| runs(&node.name)).map(|node| node.lines_held).sum();
        if held == plant.lines {
            return Ok(());
        }
        ensure!(
            began.elapsed() < LIMIT,
            "{held} of {} lines are held after {LIMIT:?}: see the nodes' logs",
            plant.lines
        );
        sleep(LOOK_EVERY).await;
    }
}

/// Waits until a node that was started knows all meters and a leader.
pub async fn until_knows(node: &Node, plant: &Plant) -> Result<()> {
    let began = Instant::now();
    loop {
        let status = node.status(true).await.unwrap_or_default();
        if status.leader > 0 && status.meters == u64::from(plant.meters) {
            return Ok(());
        }
        ensure!(began.elapsed() < LIMIT, "{} does not know its meters after {LIMIT:?}: see its log", node.name);
        sleep(LOOK_EVERY).await;
    }
}

/// What the busiest node takes of one processor, percent.
async fn cpu_at_rest(cluster: &Cluster) -> f64 {
    let spent = || cluster.up().map(|node| node.cpu_time().unwrap_or_default()).collect::<Vec<_>>();
    let (began, before) = (Instant::now(), spent());
    sleep(REST).await;
    let passed = began.elapsed().as_secs_f64();
    let shares = spent().into_iter().zip(before).map(|(after, before)| after.saturating_sub(before).as_secs_f64());
    shares.fold(0.0, f64::max) * 100.0 / passed
}

/// Meters on one line.
const METERS_ON_A_LINE: u32 = 10;
/// Rows of one import.
const ROWS: usize = 5_000;
/// Ports of one address that lines are behind.
const PORTS: u32 = 10_000;
const FIRST_PORT: u32 = 20_000;

/// How many there are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Plant {
    /// Lines.
    pub lines: u32,
    /// Meters on them.
    pub meters: u32,
}

impl Plant {
    /// So many meters, on a tenth as many lines.
    pub const fn of(meters: u32) -> Self {
        Self { lines: meters.div_ceil(METERS_ON_A_LINE), meters }
    }

    /// Tells the cluster of all of them, a part at a time.
    pub async fn import(self, cluster: &Cluster) -> Result<()> {
        let numbers: Vec<u32> = (0..self.lines).collect();
        for part in numbers.chunks(ROWS) {
            cluster.import_lines(part.iter().map(|number| line(*number)).collect()).await?;
        }
        let numbers: Vec<u32> = (0..self.meters).collect();
        for part in numbers.chunks(ROWS) {
            cluster.import_meters(part.iter().map(|number| meter(*number)).collect()).await?;
        }
        Ok(())
    }
}

fn line(number: u32) -> LineSpec {
    let (host, port) = (number / PORTS, FIRST_PORT + number % PORTS);
    LineSpec {
        name: format!("line-{number:06}"),
        endpoint: format!("tcp://gateway-{host}.invalid:{port}"),
        baud: 2_400,
        parity: "even".to_owned(),
        ..LineSpec::default()
    }
}

fn meter(number: u32) -> MeterSpec {
    MeterSpec {
        name: format!("meter-{number:07}"),
        line: format!("line-{:06}", number / METERS_ON_A_LINE),
        dialect: "mbus".to_owned(),
        address: (number % METERS_ON_A_LINE + 1).to_string(),
        schedule: "daily 00:00".to_owned(),
        ..MeterSpec::default()
    }
}

/// All numbers of meters.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Report {
    /// In the order in which they were measured.
    pub rows: Vec<Row>,
}

/// One cluster.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Row {
    /// Meters.
    pub meters: u32,
    /// Lines they are on.
    pub lines: u32,
    /// Terms that began during import and rest: none was to begin.
    pub leaders_lost: u64,
    /// Until the last row was imported.
    pub import_s: f64,
    /// From the beginning of the import until every line had an owner.
    pub held_s: f64,
    /// Memory of the node that takes most, bytes.
    pub resident_bytes: u64,
    /// What the busiest node takes of one processor at rest.
    pub cpu_percent: f64,
    /// From the kill of the leader until all lines were held by the others.
    pub taken_over_s: f64,
    /// From its start until it knew all meters and a leader.
    pub restart_s: f64,
}

const HEAD: &str = "| meters | lines | leaders lost | import s | all held s | memory MB | processor at rest % | taken over s | restart s |\n\
                    |---:|---:|---:|---:|---:|---:|---:|---:|---:|\n";

impl Row {
    /// As a row of the table.
    pub fn in_words(&self) -> String {
        let Self { meters, lines, leaders_lost, import_s, held_s, cpu_percent, taken_over_s, restart_s, .. } = self;
        let memory = self.resident_bytes / 1_000_000;
        format!(
            "| {meters} | {lines} | {leaders_lost} | {import_s:.1} | {held_s:.1} | {memory} | {cpu_percent:.1} | \
             {taken_over_s:.1} | {restart_s:.1} |"
        )
    }
}

impl Report {
    /// The report for people.
    pub fn table(&self) -> String {
        let rows: String = self.rows.iter().map(|row| row.in_words() + "\n").collect();
        HEAD.to_owned() + &rows
    }

    /// Whether no leader was lost.
    pub fn is_kept(&self) -> bool {
        self.rows.iter().all(|row| row.leaders_lost == 0)
    }
}
