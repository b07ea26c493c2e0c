//! Heat monitoring of a large town: how long the analysis and the pages take, and whether the planted faults are found.
//!
//! ```text
//!   one node and a private MariaDB --> a town with a past --> all days analysed --> findings against the planted faults
//!                                      --> yesterday analysed again, timed, while some lines are read
//!                                      --> a month drafted, the past made a year long --> pages, timed
//! ```
//!
//! The aims are in `docs/develop/benchmarks.md`.

mod delay;
mod detection;
mod past;

use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use api_messages::admin::{DraftRunRequest, LineSpec, MeterSpec};
use serde::Serialize;
use tokio::time::sleep;

use crate::aim::{self, Aim};
use crate::clock::Stamp;
use crate::field::Field;
use crate::field::config::Config;
use crate::field::generate::{self, Numbers};
use crate::pages::{Pages, Times};
use crate::programs::{Cluster, MariaDb, Node};
use crate::town::analysis::request_analysis;
use crate::town::history::History;
use crate::town::{Climate, DAY_S, Town, date};
use delay::Delay;
use detection::Detection;

const METERS_IN_A_BUILDING: u32 = 40;
/// No two meters with the custom label share a building.
const LABELLED_ONE_IN: usize = 43;
/// These lines are really read, so many seconds apart.
const LIVE_LINES: usize = 5;
const INTERVAL_S: u32 = 10;
/// The aim for the analysis of one day.
const DAY_SECONDS_MAX: f64 = 600.0;
/// How long readings are watched while nothing is analysed.
const REST: Duration = Duration::from_secs(20);
/// How often each call of a page is made. The longest counts.
const PAGE_ROUNDS: usize = 3;
/// For the meters to be in the database.
const READY_LIMIT: Duration = Duration::from_secs(600);

#[derive(Debug, Clone, clap::Args)]
pub struct Options {
    /// How many meters, 40 to a building
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(200..=400_000))]
    meters: u32,
    /// Days of readings
    #[arg(long, default_value_t = 60, value_parser = clap::value_parser!(u32).range(14..=365))]
    days: u32,
    /// Hours from reading to reading in these days
    #[arg(long, default_value_t = 24, value_parser = clap::value_parser!(u32).range(1..=24))]
    hours_apart: u32,
    /// The faults begin so many days before the last analysed midnight, or up to one day earlier
    #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..=7))]
    fault_days: u32,
    /// The buffer pool of the private server, MiB
    #[arg(long, default_value_t = 4096)]
    pool_mib: u32,
    /// Fail if a day's analysis takes longer
    #[arg(long, value_name = "SECONDS")]
    seconds_max: Option<f64>,
    /// Fail if the data of a page take longer
    #[arg(long, value_name = "MS")]
    page_ms_max: Option<u64>,
    /// Fail if fewer of the planted faults are found
    #[arg(long, value_name = "PERCENT")]
    found_percent_min: Option<f64>,
}

#[derive(Debug, Clone, Serialize)]
pub struct Report {
    meters: u32,
    /// To analyse all days.
    history_seconds: f64,
    day_seconds: f64,
    at_rest: Delay,
    during_analysis: Delay,
    pages: Times,
    detection: Detection,
    /// Failed calls, missed slots and passed bounds.
    failures: Vec<String>,
}

/// Measures in `dir`, which must be empty.
pub async fn run(hearth: &Path, options: &Options, seed: u64, dir: &Path) -> Result<Report> {
    let hearth =
        hearth.canonicalize().with_context(|| format!("{}: build it, or name it by --hearth", hearth.display()))?;
    let mut database = MariaDb::running(&dir.join("database"), options.pool_mib).await?;
    let url = database.url();
    let mut cluster = Cluster::start_with(&hearth, dir, &[format!("\n[mysql]\nendpoints = [\"{url}\"]\n")]).await?;
    let field = field(options.meters, seed, dir)?;
    let faults_days_ago = f64::from(options.fault_days)..f64::from(options.fault_days + 1);
    let town = Arc::new(Town::settle(field, Climate::Winter, Stamp::now(), options.days, faults_days_ago));
    let live = Config { lines: town.config.lines.iter().take(LIVE_LINES).cloned().collect(), ..town.config.clone() };
    let field = Field::open(&live).await?;
    eprintln!("importing {} meters", options.meters);
    register(&cluster, &town, field.endpoints()).await?;
    let mut report = measure(cluster.up().next().context("no node runs")?, &town, &url, options).await?;
    report.failures = report.failures(options);
    cluster.kill_all().await?;
    database.stop().await?;
    Ok(report)
}

fn field(meters: u32, seed: u64, dir: &Path) -> Result<Config> {
    let (dir, lines, call) = (dir.join("field"), meters.div_ceil(METERS_IN_A_BUILDING), Vec::new());
    let (serial, dialin, silent, baud, interval_s) = (0, 0, 0, 9600, INTERVAL_S);
    generate::config(&Numbers { dir, lines, meters, serial, dialin, call, silent, baud, interval_s, seed })
}

/// The lines without a live endpoint require a label that the node lacks, so it never connects to them.
async fn register(cluster: &Cluster, town: &Town, live: &[String]) -> Result<()> {
    let unused = (1_u32..).map(u32::to_be_bytes).map(|[_, a, b, c]| format!("tcp://127.{a}.{b}.{c}:1"));
    let endpoints: Vec<_> = live.iter().cloned().chain(unused).take(town.config.lines.len()).collect();
    let mut lines = town.lines(&endpoints);
    let out_of_reach = |line: &mut LineSpec| line.requires = [("site".to_owned(), "nowhere".to_owned())].into();
    lines.iter_mut().skip(live.len()).for_each(out_of_reach);
    let mut meters = town.meters();
    let daily = |meter: &mut MeterSpec| (meter.interval_s, meter.schedule) = (0, "daily 00:00".to_owned());
    meters.chunk_by_mut(|one, next| one.line == next.line).skip(live.len()).flatten().for_each(daily);
    for meter in meters.iter_mut().step_by(LABELLED_ONE_IN) {
        meter.labels.insert("pilot".to_owned(), "yes".to_owned());
    }
    cluster.import_lines(lines).await?;
    cluster.import_meters(meters).await
}

async fn measure(node: &Node, town: &Arc<Town>, url: &str, options: &Options) -> Result<Report> {
    let (today, from, mut heat) = (town.today, town.today - i64::from(options.days) * DAY_S, node.heat());
    let mut history = open_history(town, url).await?;
    eprintln!("writing {} days of readings", options.days);
    history.partition(from).await?;
    let apart = options.hours_apart as usize * 3_600;
    let moments: Vec<_> = (from..today).step_by(apart).chain([today]).collect();
    history.write(&moments).await?;
    town.enter(node.billing(), from).await?;

    eprintln!("analysing them");
    let began = Instant::now();
    town.until_analysed(&mut heat, from).await?;
    let history_seconds = began.elapsed().as_secs_f64();
    let detection = Detection::of(&mut heat, town).await?;

    eprintln!("analysing yesterday again");
    let (at_rest, ()) = Delay::during(url, sleep(REST)).await?;
    let began = Instant::now();
    request_analysis(&mut heat, today - DAY_S).await?;
    let (during_analysis, analysed) = Delay::during(url, town.until_analysed(&mut heat, from)).await?;
    let day_seconds = analysed.map(|()| began.elapsed().as_secs_f64())?;

    eprintln!("drafting a run, and copying the past");
    let run = draft(node, today - i64::from(options.days.min(30)) * DAY_S..today).await?;
    past::lengthen(url, options.days).await?;
    let (console, mut pages) = (node.console(), Times::default());
    let all = Pages::daily(&console).and(Pages::of_meters(&console)).and(Pages::of_billing(&console, run));
    let all = all.and(Pages::of_heat(&console).await?);
    for _ in 0..PAGE_ROUNDS {
        all.open_once(&mut pages).await;
    }
    Ok(Report {
        meters: options.meters,
        history_seconds,
        day_seconds,
        at_rest,
        during_analysis,
        pages,
        detection,
        failures: Vec::new(),
    })
}

async fn draft(node: &Node, days: Range<i64>) -> Result<u64> {
    let request = DraftRunRequest { from: date(days.start), to: date(days.end), ..Default::default() };
    let mut steps = node.billing().draft_run(request).await.context("the draft")?.into_inner();
    loop {
        if let Some(run) = steps.message().await.context("the draft")?.context("the draft ended without a run")?.run {
            return Ok(run.id);
        }
    }
}

async fn open_history(town: &Arc<Town>, url: &str) -> Result<History> {
    let began = Instant::now();
    loop {
        if let Some(history) = History::open(town, url).await? {
            return Ok(history);
        }
        ensure!(began.elapsed() < READY_LIMIT, "the meters are not in the database after {READY_LIMIT:?}");
        sleep(Duration::from_secs(1)).await;
    }
}

impl Report {
    fn failures(&self, options: &Options) -> Vec<String> {
        let slow = options.page_ms_max.into_iter().flat_map(|most| self.pages.slower_than(most));
        let missed = [
            options.seconds_max.filter(|most| self.day_seconds > *most).map(|most| format!("a day took over {most} s")),
            (self.during_analysis.missed_slots > 0).then(|| "slots were missed during the analysis".to_owned()),
            (options.found_percent_min.filter(|least| self.detection.found_percent() < *least))
                .map(|least| format!("under {least} % of the faults were found")),
        ];
        slow.map(|page| format!("too slow: {page}"))
            .chain(self.pages.failures())
            .chain(missed.into_iter().flatten())
            .collect()
    }

    /// The report for people.
    pub fn table(&self) -> String {
        let Self { meters, history_seconds, day_seconds, at_rest, during_analysis, detection, .. } = self;
        let verdict = if self.is_kept() { "kept".to_owned() } else { self.failures.join("\n") };
        let day = Aim::at_most("the analysis of one day", *day_seconds, DAY_SECONDS_MAX, "s");
        let aims = aim::lines(self.pages.aims().chain([day]));
        format!(
            "{meters} meters: all days analysed in {history_seconds:.0} s, one day in {day_seconds:.1} s\n\
             readings at rest: {at_rest}\nreadings during the analysis: {during_analysis}\n\n{}\n\n{detection}\n{aims}{verdict}\n",
            self.pages.table().join("\n")
        )
    }

    pub const fn is_kept(&self) -> bool {
        self.failures.is_empty()
    }
}
