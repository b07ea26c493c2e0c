//! The wall clock of the leader is set an hour ahead, and another node dies.

use std::collections::BTreeMap;
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use api_messages::admin::{Node, StatusReply};
use tokio::time::sleep;

use super::site::{LOOK_EVERY, PATIENCE};
use super::{Checks, Scenario, Setup, Site, SitePlan};
use crate::programs::WallClock;

/// See the claim.
pub const SCENARIO: Scenario = Scenario {
    name: "leader-clock-off",
    claim: "a leader whose clock is an hour ahead marks no slot of the future, hands its leadership over, and the lines of \
            a node that dies go to the node whose clock is right",
    run: |setup, checks| Box::pin(run(setup, checks)),
    own_network: false,
};

const AHEAD_S: i64 = 3_600;

async fn run(setup: &Setup, checks: &mut Checks) -> Result<()> {
    let (mut site, clocks) = start(setup).await?;
    let status = site.cluster.status().await.context("no node tells its status")?;
    let leader = status.nodes.iter().find(|node| node.id == status.leader).context("no leader")?;
    set_ahead(&clocks, leader, AHEAD_S)?;
    let wanted = "another node leads, and the node whose clock is off has no lines";
    let status = until(&site, wanted, |status| {
        status.leader != 0 && status.leader != leader.id && lines_of(status, leader.id) == 0
    });
    let status = status.await?;
    check_blame(checks, &site, leader).await?;
    let is_right = |id: u64| id != leader.id && id != status.leader;
    let dying = status.nodes.iter().find(|node| is_right(node.id)).context("no third node")?;
    site.cluster.node(&dying.name)?.kill().await?;
    let all = u32::try_from(site.config.lines.len()).context("lines")?;
    until(&site, "one node holds all lines", |now| lines_of(now, status.leader) == all).await?;
    check_blame(checks, &site, leader).await?;
    check_all_read(checks, &site, "by the node whose clock is right").await?;
    check_future(checks, &site).await?;
    // What it had accepted is in its spool, and is delivered when it is back.
    site.cluster.node(&dying.name)?.start()?;
    site.judged(checks).await?;
    Ok(())
}

const FUTURE: &str = "SELECT COUNT(*) FROM (SELECT slot FROM reading UNION ALL SELECT slot FROM missed) every \
                      WHERE slot > UTC_TIMESTAMP(3) + INTERVAL 1 SECOND";

/// The clock of each node, by its name.
type Clocks = BTreeMap<String, WallClock>;

/// A site whose nodes have wall clocks of their own.
async fn start(setup: &Setup) -> Result<(Site, Clocks)> {
    let plan = SitePlan::default();
    let names = (1..=plan.nodes.len()).map(|number| format!("node-{number}"));
    let clock = |name: String| Ok((name.clone(), WallClock::new(setup.dir.join(format!("clock-of-{name}")))?));
    let clocks = names.map(clock).collect::<Result<Clocks>>()?;
    let enter = clocks.values().map(WallClock::enter).collect();
    Ok((Site::start(setup, &SitePlan { enter, ..plan }).await?, clocks))
}

/// Sets the wall clock of `node` so many seconds ahead.
fn set_ahead(clocks: &Clocks, node: &Node, seconds: i64) -> Result<()> {
    clocks.get(&node.name).with_context(|| format!("{} has no clock of its own", node.name))?.set_ahead(seconds)
}

/// Waits for a status in which `holds`.
async fn until(site: &Site, wanted: &str, holds: impl Fn(&StatusReply) -> bool) -> Result<StatusReply> {
    let began = Instant::now();
    loop {
        if let Some(status) = site.cluster.status().await.filter(&holds) {
            return Ok(status);
        }
        ensure!(began.elapsed() < PATIENCE, "{wanted}: not so within {PATIENCE:?}");
        sleep(LOOK_EVERY).await;
    }
}

/// How many lines a node holds.
fn lines_of(status: &StatusReply, node: u64) -> u32 {
    status.nodes.iter().filter(|one| one.id == node).map(|one| one.lines_held).sum()
}

/// The nodes whose clocks the status calls wrong.
fn blamed(status: &StatusReply) -> Vec<&str> {
    let clocks = status.problems.iter().filter(|problem| problem.code.starts_with("clock-"));
    clocks.filter_map(|problem| problem.parameters.get("name")).map(String::as_str).collect()
}

/// The status names the clock of `node`, and no other. A leader that was just elected has to hear of clocks first.
async fn check_blame(checks: &mut Checks, site: &Site, node: &Node) -> Result<()> {
    let status = until(site, "a clock is called wrong", |status| !blamed(status).is_empty()).await?;
    let blamed = blamed(&status);
    checks.add(
        format!("status names the clock of {} and no other", node.name),
        blamed == [&node.name],
        blamed.join(", "),
    );
    Ok(())
}

/// No reading and no mark is of a slot that has not begun, by the clock of the database.
async fn check_future(checks: &mut Checks, site: &Site) -> Result<()> {
    let slots = site.number(FUTURE).await?.context("the tables of readings")?;
    checks.add("no slot of the future is in the tables", slots == 0, slots);
    Ok(())
}

/// Every meter is read again in a slot that begins from now on, and soon.
async fn check_all_read(checks: &mut Checks, site: &Site, when: &str) -> Result<()> {
    /// A healthy site takes a few seconds; a line that waits for a slot a minute ahead takes longer.
    const SOON_S: u64 = 30;
    let began = Instant::now();
    let now = site.number("SELECT TIMESTAMPDIFF(SECOND, '1970-01-01', UTC_TIMESTAMP)").await?.context("the time")?;
    let silent = format!(
        "SELECT COUNT(*) FROM meter m WHERE NOT EXISTS (SELECT 1 FROM reading r WHERE r.meter_id = m.meter_id \
         AND r.slot BETWEEN '1970-01-01' + INTERVAL {now} SECOND AND UTC_TIMESTAMP(3))"
    );
    let mut left = site.number(&silent).await?;
    while left != Some(0) && began.elapsed().as_secs() < SOON_S {
        sleep(LOOK_EVERY).await;
        left = site.number(&silent).await?;
    }
    let seen = format!("{} silent after {:.1} s", left.unwrap_or(-1), began.elapsed().as_secs_f64());
    checks.add(format!("every meter is read {when}"), left == Some(0), seen);
    Ok(())
}
