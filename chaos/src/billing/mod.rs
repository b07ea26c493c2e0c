//! How long a billing run takes, how much memory its node needs for it, and whether its total is right: for a month of heat meters,
//! or for a year of allocators, whose statements are then written as PDF files.
//!
//! ```text
//!   one node and a private MariaDB --> meters, households, a tariff, readings --> DraftRun, timed --> totals against the truth
//! ```
//!
//! The aims are in `docs/develop/benchmarks.md`.

mod estate;
mod plant;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use estate::Estate;
use mysql_async::prelude::Queryable as _;
use plant::{Plant, Truth, connect};
use protocol::api::admin::{
    DraftRunRequest, ExportRunRequest, ImportFileRequest, LineSpec, MeterSpec, RunTotals, Tariff,
};
use serde::Serialize;
use tokio::time::{interval, sleep, timeout};

use crate::pages::{Pages, Times};
use crate::programs::{Cluster, LOOK_EVERY, MariaDb, Node};
use crate::town::analysis::until_idle;

/// For anything that is waited for.
const LIMIT: Duration = Duration::from_secs(600);
/// Between two lines of progress.
const PROGRESS_EVERY: Duration = Duration::from_secs(2);
/// That are timed.
const PDF_FILES: u64 = 10_000;
/// How often each call for a home is made.
const CALL_ROUNDS: usize = 5;
/// A silent meter needs neighbours, and the households have to fit into one file.
const METERS: std::ops::RangeInclusive<i64> = 100..=500_000;

#[derive(Debug, Clone, clap::Args)]
pub struct Options {
    /// How many meters; one node and database for each number
    #[arg(long, value_delimiter = ',', default_values_t = [10_000, 100_000], value_parser = clap::value_parser!(u32).range(METERS))]
    meters: Vec<u32>,
    /// In place of those meters, so many homes with five allocators each
    #[arg(long, conflicts_with = "meters", value_parser = clap::value_parser!(u32).range(METERS))]
    homes: Option<u32>,
    /// Fail if 10,000 of their PDF files take longer
    #[arg(long, value_name = "SECONDS", requires = "homes")]
    pdf_seconds_max: Option<f64>,
    /// The buffer pool of the private server, MiB
    #[arg(long, default_value_t = 1024)]
    pool_mib: u32,
    /// Fail if a run takes longer
    #[arg(long, value_name = "SECONDS")]
    seconds_max: Option<f64>,
    /// Fail if the node's peak memory is higher
    #[arg(long, value_name = "MB")]
    mb_max: Option<u64>,
    /// Fail if the last run takes more than so many times as long as the first
    #[arg(long, value_name = "RATIO")]
    ratio_max: Option<f64>,
}

#[derive(Debug, Clone, Serialize)]
pub struct Report {
    rows: Vec<Row>,
    /// The last run's time by the first one's.
    ratio: f64,
    /// Wrong totals and missed aims.
    failures: Vec<String>,
}

#[derive(Debug, Clone, Serialize)]
struct Row {
    meters: u32,
    seconds: f64,
    /// Of the node during the run, and how much more that is than before it.
    peak_mb: u64,
    rise_mb: u64,
    progress_messages: u64,
    totals: RunTotals,
    /// Of the first statements.
    pdf: Option<Files>,
    /// The search and the page of a home, after the run.
    calls: Times,
}

#[derive(Debug, Clone, Copy, Serialize)]
struct Files {
    count: u64,
    seconds: f64,
    bytes: usize,
}

/// Measures in `dir`, which must be empty.
pub async fn run(hearth: &Path, options: &Options, dir: &Path) -> Result<Report> {
    let hearth: PathBuf = hearth
        .canonicalize()
        .with_context(|| format!("hearth binary {}: build it, or name it by --hearth", hearth.display()))?;
    let (mut rows, mut failures) = (Vec::new(), Vec::new());
    for meters in options.homes.map_or_else(|| options.meters.clone(), |homes| vec![homes]) {
        let dir = dir.join(meters.to_string());
        let mut database = MariaDb::running(&dir.join("database"), options.pool_mib).await?;
        let settings = format!("\n[mysql]\nendpoints = [\"{}\"]\n", database.url());
        let mut cluster = Cluster::start_with(&hearth, &dir, &[settings]).await?;
        let measured = if options.homes.is_some() {
            share(&cluster, meters, database.url()).await
        } else {
            bill(&cluster, meters, database.url()).await
        };
        let (row, truth) = measured.with_context(|| format!("size {meters}"))?;
        failures.extend(row.failures(truth, options));
        rows.push(row);
        cluster.kill_all().await?;
        database.stop().await?;
    }
    let ratio = rows.first().zip(rows.last()).map_or(1.0, |(first, last)| last.seconds / first.seconds);
    failures.extend(options.ratio_max.filter(|most| ratio > *most).map(|most| format!("the ratio is above {most}")));
    Ok(Report { rows, ratio, failures })
}

fn node(cluster: &Cluster) -> Result<&Node> {
    cluster.up().next().context("no node runs")
}

async fn bill(cluster: &Cluster, meters: u32, url: String) -> Result<(Row, Truth)> {
    let plant = Plant::new(meters, url.clone()).await?;
    prepare(
        cluster,
        &url,
        (plant.lines(), plant.meters()),
        vec![("households", plant.households_csv())],
        plant.tariff(),
    )
    .await?;
    plant.store_readings().await?;
    let (mut row, run) = draft(node(cluster)?, plant.period(), meters).await?;
    let calls = Pages::of_homes(&node(cluster)?.console(), run).await?;
    for _ in 0..CALL_ROUNDS {
        calls.open_once(&mut row.calls).await;
    }
    Ok((row, plant.truth()))
}

async fn share(cluster: &Cluster, homes: u32, url: String) -> Result<(Row, Truth)> {
    let estate = Estate::new(homes, url.clone()).await?;
    prepare(cluster, &url, (estate.lines(), estate.meters()), estate.files(), estate.tariff()).await?;
    estate.store_readings().await?;
    let (row, run) = draft(node(cluster)?, estate.period(), homes).await?;
    Ok((Row { pdf: Some(write_files(node(cluster)?, run).await?), ..row }, estate.truth()))
}

async fn write_files(node: &Node, run: u64) -> Result<Files> {
    let (request, began) = (ExportRunRequest { run, format: "zip".to_owned(), ..Default::default() }, Instant::now());
    let (mut parts, mut files) =
        (node.billing().export_run(request).await?.into_inner(), Files { count: 0, seconds: 0.0, bytes: 0 });
    while let Some(part) = parts.message().await.context("the PDF files")?.filter(|part| part.done <= PDF_FILES) {
        files =
            Files { count: part.done, seconds: began.elapsed().as_secs_f64(), bytes: files.bytes + part.data.len() };
    }
    Ok(files)
}

async fn prepare(
    cluster: &Cluster,
    url: &str,
    (lines, specs): (Vec<LineSpec>, Vec<MeterSpec>),
    files: Vec<(&str, String)>,
    tariff: Tariff,
) -> Result<()> {
    let meters = specs.len();
    eprintln!("{meters} meters: importing");
    cluster.import_lines(lines).await?;
    cluster.import_meters(specs).await?;
    let is_ready = format!(
        "SELECT COUNT(*) = {meters} AND (SELECT COUNT(*) > 1 FROM information_schema.partitions \
         WHERE table_schema = DATABASE() AND table_name = 'reading') FROM meter"
    );
    let (mut conn, began) = (connect(url).await?, Instant::now());
    // Until the node has made its tables, the question fails.
    while !matches!(conn.query_first(&is_ready).await, Ok(Some(true))) {
        ensure!(began.elapsed() < LIMIT, "the meters are not in the database after {LIMIT:?}: see the node's log");
        sleep(10 * LOOK_EVERY).await;
    }
    let mut billing = node(cluster)?.billing();
    for (kind, text) in files {
        let (kind, file_name) = (kind.to_owned(), format!("{kind}.csv"));
        let mut request = tonic::Request::new(ImportFileRequest {
            kind,
            file: text.into(),
            file_name: file_name.clone(),
            ..Default::default()
        });
        request
            .metadata_mut()
            .insert_bin("hearth-reason-bin", tonic::metadata::MetadataValue::from_bytes(b"benchmark"));
        if let Some(error) =
            billing.import_file(request).await.with_context(|| file_name.clone())?.into_inner().errors.first()
        {
            bail!("{file_name}: row {}: {}", error.row, error.message);
        }
    }
    billing.set_tariff(tariff).await.context("the tariff")?;
    // Beside statements that fill whole partitions, its queries would scan all rows newer than their snapshot, once for each meter.
    timeout(LIMIT, until_idle(&mut node(cluster)?.heat())).await.context("the analysis of the new meters")??;
    Ok(())
}

/// Also returns the number of the run.
async fn draft(node: &Node, (from, to): (String, String), meters: u32) -> Result<(Row, u64)> {
    eprintln!("drafting");
    let resident = || node.resident_bytes().context("the node has ended: see its log");
    let (before, began) = (resident()?, Instant::now());
    let request = DraftRunRequest { from, to, ..Default::default() };
    let mut steps = node.billing().draft_run(request).await.context("the draft")?.into_inner();
    let (mut peak, mut progress_messages, mut told_at, mut looks) = (before, 0, began, interval(LOOK_EVERY));
    let run = loop {
        tokio::select! {
            _ = looks.tick() => peak = peak.max(resident()?),
            step = steps.message() => {
                let step = step.context("the draft")?.context("the draft ended without a run")?;
                if let Some(run) = step.run {
                    break run;
                }
                progress_messages += 1;
                if told_at.elapsed() >= PROGRESS_EVERY {
                    eprintln!("  {:.0} s: {} of {} {}", began.elapsed().as_secs_f64(), step.done, step.total, step.phase);
                    told_at = Instant::now();
                }
            }
        }
    };
    let (seconds, peak) = (began.elapsed().as_secs_f64(), peak.max(resident()?));
    let [peak_mb, rise_mb] = [peak, peak - before].map(|bytes| bytes / 1_000_000);
    Ok((
        Row {
            meters,
            seconds,
            peak_mb,
            rise_mb,
            progress_messages,
            totals: run.totals.unwrap_or_default(),
            pdf: None,
            calls: Times::default(),
        },
        run.id,
    ))
}

impl Row {
    fn amount(&self) -> &str {
        self.totals.amounts.get("EUR").map_or("", String::as_str)
    }

    fn failures(&self, truth: Truth, options: &Options) -> Vec<String> {
        let Self { meters, totals, .. } = self;
        let compared = [
            ("heat in kWh", totals.heat_kwh.clone(), truth.heat_kwh.to_string()),
            ("amount", self.amount().to_owned(), format!("{}.{:02}", truth.cents / 100, truth.cents % 100)),
            ("number of statements", totals.statements.to_string(), truth.statements.to_string()),
            ("number of estimated rows", totals.estimated.to_string(), truth.silent.to_string()),
            ("number of held rows and problems", (totals.held + totals.problems).to_string(), "0".to_owned()),
        ];
        let wrong = compared.iter().filter(|(_, found, right)| found != right);
        let wrong = wrong.map(|(what, found, right)| format!("the {what} is {found}, not {right}"));
        let missed = [
            (self.progress_messages == 0).then(|| "there was no progress to see".to_owned()),
            options.seconds_max.filter(|most| self.seconds > *most).map(|most| format!("it took more than {most} s")),
            options.mb_max.filter(|most| self.peak_mb > *most).map(|most| format!("it took more than {most} MB")),
            options
                .pdf_seconds_max
                .filter(|most| self.pdf.is_none_or(|pdf| pdf.seconds > *most))
                .map(|most| format!("its PDF files took more than {most} s")),
        ];
        let failed = self.calls.slower_than(u64::MAX).map(|call| format!("the call for {call} failed"));
        wrong
            .chain(failed)
            .chain(missed.into_iter().flatten())
            .map(|failure| format!("size {meters}: {failure}"))
            .collect()
    }
}

impl Report {
    /// The report for people.
    pub fn table(&self) -> String {
        let head = "| meters or homes | run s | peak memory MB | rise MB | estimated rows | heat kWh | amount EUR |\n\
                    |---:|---:|---:|---:|---:|---:|---:|\n";
        let line = |row: &Row| {
            let (Row { meters, seconds, peak_mb, rise_mb, totals, .. }, amount) = (row, row.amount());
            let RunTotals { estimated, heat_kwh, .. } = totals;
            format!("| {meters} | {seconds:.1} | {peak_mb} | {rise_mb} | {estimated} | {heat_kwh} | {amount} |\n")
        };
        let rows: String = self.rows.iter().map(line).collect();
        let verdict = if self.is_kept() { "all totals are right".to_owned() } else { self.failures.join("\n") };
        let files = |Files { count, seconds, bytes }| {
            format!("{count} PDF files took {seconds:.1} s, and have {} MB\n", bytes / 1_000_000)
        };
        let files: String = self.rows.iter().filter_map(|row| row.pdf).map(files).collect();
        let calls =
            String::from_iter(self.rows.last().into_iter().flat_map(|row| row.calls.table()).map(|line| line + "\n"));
        format!(
            "{head}{rows}\n{files}{calls}the last run took {:.1} times as long as the first\n{verdict}\n",
            self.ratio
        )
    }

    pub const fn is_kept(&self) -> bool {
        self.failures.is_empty()
    }
}
