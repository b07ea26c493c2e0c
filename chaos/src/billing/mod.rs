//! How long a billing run takes, how much memory its node needs for it, and whether its total is right: for a month of heat meters,
//! or for a year of allocators, whose statements are then written as PDF files.
//!
//! ```text
//!   one node and a private MariaDB --> meters, households, tariffs, readings --> a year of issued runs
//!                                      --> DraftRun, timed --> totals against the truth
//! ```
//!
//! The aims are in `docs/develop/benchmarks.md`.

mod estate;
mod history;
mod plant;
mod report;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use api_messages::admin::{DraftRunRequest, ExportRunRequest, ImportFileRequest, LineSpec, MeterSpec, Tariff};
use estate::Estate;
use mysql_async::prelude::Queryable as _;
use plant::{Plant, Truth, connect};
pub use report::Report;
use report::{Files, Row};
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
    /// Fail if the node's memory rises by more during a run
    #[arg(long, value_name = "MB")]
    rise_mb_max: Option<u64>,
    /// Fail if the last run takes more than so many times as long as the first
    #[arg(long, value_name = "RATIO")]
    ratio_max: Option<f64>,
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

/// Wraps a change that the audit log needs a reason for.
fn with_reason<T>(message: T) -> tonic::Request<T> {
    let mut request = tonic::Request::new(message);
    request.metadata_mut().insert_bin("hearth-reason-bin", tonic::metadata::MetadataValue::from_bytes(b"benchmark"));
    request
}

async fn bill(cluster: &Cluster, meters: u32, url: String) -> Result<(Row, Truth)> {
    let plant = Plant::new(meters, url.clone()).await?;
    prepare(
        cluster,
        &url,
        (plant.lines(), plant.meters()),
        vec![("households", plant.households_csv())],
        plant.tariffs(),
    )
    .await?;
    plant.store_readings().await?;
    history::issue(node(cluster)?, plant.earlier_periods()).await?;
    let (mut row, run) = draft(node(cluster)?, plant.period(), meters).await?;
    let console = node(cluster)?.console();
    let calls = Pages::of_runs(&console).and(Pages::of_homes(&console, run).await?);
    for _ in 0..CALL_ROUNDS {
        calls.open_once(&mut row.calls).await;
    }
    Ok((row, plant.truth()))
}

async fn share(cluster: &Cluster, homes: u32, url: String) -> Result<(Row, Truth)> {
    let estate = Estate::new(homes, url.clone()).await?;
    prepare(cluster, &url, (estate.lines(), estate.meters()), estate.files(), vec![estate.tariff()]).await?;
    estate.store_readings().await?;
    history::issue(node(cluster)?, [estate.earlier_period()]).await?;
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
    tariffs: Vec<Tariff>,
) -> Result<()> {
    let meters = specs.len();
    eprintln!("{meters} meters: importing");
    cluster.choose_zone("UTC").await?;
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
        let request = with_reason(ImportFileRequest {
            kind,
            file: text.into(),
            file_name: file_name.clone(),
            ..Default::default()
        });
        if let Some(error) =
            billing.import_file(request).await.with_context(|| file_name.clone())?.into_inner().errors.first()
        {
            bail!("{file_name}: row {}: {}", error.row, error.message);
        }
    }
    for tariff in tariffs {
        billing.set_tariff(tariff).await.context("the tariff")?;
    }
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
