//! The ledger of a large plant with a year's history: how long read rates and the lists of unread meters take.
//!
//! ```text
//!   one node and a private MariaDB --> yesterday and today, written by SQL --> counted by the node
//!                                      --> yesterday's counts, copied to a year --> pages, timed
//! ```
//!
//! The plant's zone is one in which it is 22:00, when today has the most slots.

mod past;

use std::path::Path;
use std::time::Instant;

use anyhow::{Context as _, Result, ensure};
use api_messages::admin as api;
use serde::Serialize;

use crate::aim;
use crate::clock::Stamp;
use crate::pages::{Pages, Times};
use crate::programs::{Cluster, MariaDb, Node};
use crate::town::DAY_S;
use past::{Past, YEAR_DAYS};

const METERS_IN_A_BUILDING: u32 = 40;
const HOUR_S: i64 = 3_600;
const LOCAL_HOUR: i64 = 22;
const PAGE_ROUNDS: usize = 5;

#[derive(Debug, Clone, clap::Args)]
pub struct Options {
    /// How many meters: 40 to a building and its line, four buildings to a station, in two regions
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(5_000..=1_000_000))]
    meters: u32,
    /// Slots of each meter in a day
    #[arg(long, default_value_t = 96, value_parser = clap::value_parser!(u32).range(1..=96))]
    slots: u32,
    /// The buffer pool of the private server, MiB
    #[arg(long, default_value_t = 6144)]
    pool_mib: u32,
    /// Fail if the data of a page of daily work take longer, or a rare question takes over 20 s
    #[arg(long, value_name = "MS")]
    page_ms_max: Option<u64>,
}

#[derive(Debug, Clone, Serialize)]
pub struct Report {
    meters: u32,
    /// For the node to count both days.
    count_seconds: u64,
    pages: Times,
    too_slow: Vec<String>,
}

/// Measures in `dir`, which must be empty.
pub async fn run(hearth: &Path, options: &Options, dir: &Path) -> Result<Report> {
    let hearth =
        hearth.canonicalize().with_context(|| format!("{}: build it, or name it by --hearth", hearth.display()))?;
    let mut database = MariaDb::running(&dir.join("database"), options.pool_mib).await?;
    let url = database.url();
    let mut cluster = Cluster::start_with(&hearth, dir, &[format!("\n[mysql]\nendpoints = [\"{url}\"]\n")]).await?;
    let hour = Stamp::now().wall / 1_000_000 / HOUR_S;
    let (midnight, ahead) = ((hour - LOCAL_HOUR) * HOUR_S, (LOCAL_HOUR - hour + 12).rem_euclid(24) - 12);
    let zone = format!("Etc/GMT{:+}", -ahead);
    eprintln!("importing {} meters", options.meters);
    register(&cluster, options.meters, &zone).await?;
    let mut past = Past::open(&url, options, midnight, ahead).await?;

    eprintln!("writing two days");
    cluster.kill_all().await?;
    past.write(&zone).await?;
    eprintln!("counting them");
    cluster.start_all()?;
    let began = Instant::now();
    past.until_counted().await?;
    let count_seconds = began.elapsed().as_secs();
    eprintln!("copying yesterday");
    past.lengthen().await?;

    let node = cluster.up().next().context("no node runs")?;
    let (all, mut pages) = (Pages::of_ledger(&node.console(), midnight.cast_unsigned() * 1_000), Times::default());
    for _ in 0..PAGE_ROUNDS {
        all.open_once(&mut pages).await;
    }
    ensure!(pages.failures().next().is_none(), "the call of a page has failed: see above");
    // Without a selector, and with one.
    for selector in ["", "unit=*"] {
        check_year(node, options, midnight, selector).await?;
    }
    let too_slow = options.page_ms_max.into_iter().flat_map(|most| pages.slower_than(most)).cloned().collect();
    cluster.kill_all().await?;
    database.stop().await?;
    Ok(Report { meters: options.meters, count_seconds, pages, too_slow })
}

/// The meters are disabled, and their lines require a label that the node lacks: all slots are the benchmark's.
async fn register(cluster: &Cluster, meters: u32, zone: &str) -> Result<()> {
    cluster.choose_zone(zone).await?;
    let line = |n: u32| {
        let place = [("region", n / 4 % 2), ("station", n / 4), ("community", n / 4), ("building", n % 4)];
        api::LineSpec {
            name: format!("line-{n}"),
            endpoint: format!("tcp://127.1.{}.{}:1", n / 256, n % 256),
            requires: [("site".to_owned(), "nowhere".to_owned())].into(),
            labels: place.map(|(level, number)| (level.to_owned(), number.to_string())).into(),
            ..Default::default()
        }
    };
    let meter = |n: u32| api::MeterSpec {
        name: format!("meter-{n}"),
        line: format!("line-{}", n / METERS_IN_A_BUILDING),
        dialect: "mbus".to_owned(),
        address: (n % METERS_IN_A_BUILDING + 1).to_string(),
        interval_s: 900,
        disabled: true,
        labels: [("unit", n / 20 % 2), ("floor", n / 2 % 10), ("household", n % METERS_IN_A_BUILDING)]
            .map(|(label, number)| (label.to_owned(), number.to_string()))
            .into(),
        ..Default::default()
    };
    cluster.import_lines((0..meters.div_ceil(METERS_IN_A_BUILDING)).map(line).collect()).await?;
    cluster.import_meters((0..meters).map(meter).collect()).await
}

/// A fast answer counts only if it has every slot.
async fn check_year(node: &Node, options: &Options, midnight: i64, selector: &str) -> Result<()> {
    let [from, to] = [-YEAR_DAYS * DAY_S, DAY_S / 2].map(|seconds| (midnight + seconds).cast_unsigned() * 1_000);
    let (span, by) = (
        Some(api::LedgerSpan { from, to, selector: selector.to_owned(), ..Default::default() }),
        vec!["station".to_owned()],
    );
    let reply = node.ledger().summary(api::LedgerSummaryRequest { span, by, ..Default::default() }).await?.into_inner();
    let (total, slots) = (reply.total.unwrap_or_default(), u64::from(options.slots));
    let due = u64::from(options.meters) * (YEAR_DAYS.cast_unsigned() * slots + slots.div_ceil(2));
    ensure!(total.due == due && total.read + total.missed == due, "{due} slots were due, but the ledger has {total:?}");
    Ok(())
}

impl Report {
    /// The report for people.
    pub fn table(&self) -> String {
        let Self { meters, count_seconds, pages, too_slow } = self;
        let too_slow = String::from_iter(too_slow.iter().map(|page| format!("too slow: {page}\n")));
        let table = pages.table().join("\n");
        let aims = aim::lines(pages.aims());
        format!("{meters} meters: two days counted in {count_seconds} s\n\n{table}\n\n{aims}{too_slow}")
    }

    pub const fn is_kept(&self) -> bool {
        self.too_slow.is_empty()
    }
}
