//! Bits of a node's spool change on its disk while readings wait there.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use mysql_async::prelude::Queryable as _;
use tokio::time::sleep;

use super::site::{LOOK_EVERY, PATIENCE};
use super::{Checks, Scenario, Setup, Site, SitePlan};
use crate::programs::{Node, flip_spool_bits};
use crate::random::Random;

/// See the claim.
pub const SCENARIO: Scenario = Scenario {
    name: "damaged-spool",
    claim: "whatever bit of a spool changes on the disk, no false reading is stored; what is damaged is told and accounted for, and \
            the rest is delivered",
    own_network: false,
    run: |setup, checks| Box::pin(run(setup, checks)),
};

/// How often the node is killed, damaged and started again.
const ROUNDS: usize = 6;
/// Bits that change each time.
const BITS: usize = 16;
/// Readings that wait for the database before that.
const WAITING: u64 = 150;
/// For the last readings to reach the tables.
const SETTLING: Duration = Duration::from_secs(5);
/// So that what nobody accounted for is marked while the scenario runs.
const LEDGER: &str = "[lease]\nclock_warning = \"1s\"\nclock_limit = \"2s\"\n\n[raft]\npropose_timeout = \"2s\"\n\n\
                      [ledger]\nevery = \"1s\"\ngrace = \"4s\"\n";

async fn run(setup: &Setup, checks: &mut Checks) -> Result<()> {
    let plan = SitePlan { nodes: vec![LEDGER.to_owned()], lines: 8, meters: 48, ..SitePlan::default() };
    let mut site = Site::start(setup, &plan).await?;
    let mut lock = site.administrator().await?;
    lock.query_drop("FLUSH TABLES WITH READ LOCK").await.context("the database is not to take rows")?;
    let mut random = Random::new(setup.seed);
    until_waiting(&site, |records| records >= WAITING).await?;
    for _ in 0..ROUNDS {
        let node = site.cluster.node("node-1")?;
        node.kill().await?;
        flip_spool_bits(&node.data_dir(), BITS, &mut random)?;
        node.start()?;
        until_up(node).await?;
    }
    lock.disconnect().await.context("the database is to take rows again")?;
    until_waiting(&site, |records| records < WAITING / 3).await?;
    let unaccounted = until_accounted(&site).await?;
    checks.add("every slot is accounted for", unaccounted == 0, format!("{unaccounted} are not"));
    let problems = site.cluster.status().await.unwrap_or_default().problems;
    let report = site.compared(SETTLING).await?;
    let seen = format!("stored {}, wrong {}, doubled {}", report.stored, report.wrong, report.doubled);
    checks.add("every stored row is what a meter said", report.wrong + report.doubled == 0 && report.stored > 0, seen);
    let told = problems.into_iter().find(|problem| problem.code == "spool-damaged").unwrap_or_default();
    let damaged: u64 = told.parameters.get("records").and_then(|records| records.parse().ok()).unwrap_or(0);
    let seen = format!("{} readings lost, {damaged} damaged records told", report.missing);
    checks.add("no reading is lost without a word", report.missing as u64 <= damaged, seen);
    checks.add("the status names the node", damaged > 0 && told.what.contains("node 1 (node-1)"), told.what);
    Ok(())
}

/// Waits until the node leads and tells of itself.
async fn until_up(node: &Node) -> Result<()> {
    let began = Instant::now();
    loop {
        let status = node.status(false).await.unwrap_or_default();
        if status.nodes.iter().filter_map(|node| node.report.as_ref()).any(|report| report.started_at > 0) {
            return Ok(());
        }
        ensure!(
            began.elapsed() < PATIENCE,
            "a node with a damaged spool does not start within {PATIENCE:?}: see its log"
        );
        sleep(LOOK_EVERY).await;
    }
}

/// Waits until so many records wait in the spool.
async fn until_waiting(site: &Site, is_enough: impl Fn(u64) -> bool) -> Result<()> {
    let began = Instant::now();
    loop {
        let nodes = site.cluster.status().await.unwrap_or_default().nodes;
        let waiting = nodes.into_iter().find_map(|node| node.report).map(|report| report.spool_records);
        if waiting.is_some_and(&is_enough) {
            return Ok(());
        }
        ensure!(began.elapsed() < PATIENCE, "{waiting:?} records wait after {PATIENCE:?}: see the node's log");
        sleep(LOOK_EVERY).await;
    }
}

/// Waits until the accounts have passed this moment; how many slots before it have neither a reading nor a mark.
async fn until_accounted(site: &Site) -> Result<i64> {
    let began = Instant::now();
    let now = site.number("SELECT UNIX_TIMESTAMP()").await?.context("the database's clock")?;
    let horizon = "SELECT CAST(TIMESTAMPDIFF(SECOND, '1970-01-01', horizon) AS SIGNED) FROM ledger_horizon";
    while site.number(horizon).await?.unwrap_or(0) < now {
        ensure!(began.elapsed() < PATIENCE, "slots are not accounted for within {PATIENCE:?}: see the node's log");
        sleep(LOOK_EVERY).await;
    }
    let unaccounted = site.number("SELECT COUNT(*) FROM slot_ledger WHERE outcome = 'unaccounted'").await?;
    unaccounted.context("view slot_ledger")
}
